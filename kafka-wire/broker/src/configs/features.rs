//! Cluster features (KIP-584). Their levels are fixed at startup.

use crate::configs::Configs;

/// Returns each feature's name and its minimum, maximum and finalized level.
pub(crate) fn features(configs: &Configs) -> [(&'static str, i16, i16, i16); 4] {
    [
        ("group.version", 0, 1, 1),
        ("metadata.version", 7, 33, 33),
        ("share.version", 0, 1, 1),
        ("transaction.version", 0, 2, configs.number("transaction.version")),
    ]
}
