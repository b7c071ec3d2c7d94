//! Infers a file's kind and topic from its path.

use std::path::{Path, PathBuf};

use crate::dump_log::Kind;

/// Extensions that Kafka appends to a file that it replaces or deletes.
const LEFT_OVER: [&str; 3] = ["deleted", "swap", "cleaned"];
/// Suffixes of partition directories that Kafka has renamed, as in `orders-3.0a1b2c-delete`.
const LEFT_OVER_FOLDER: [&str; 3] = ["-delete", "-future", "-stray"];

/// Infers a file's kind from its extension, such as `.log` or `.log.deleted`.
pub(crate) fn kind(path: &Path) -> Option<Kind> {
    let name = path.file_name()?.to_str()?;
    let mut parts = name.rsplit('.').skip_while(|part| LEFT_OVER.contains(part));
    Some(match parts.next()? {
        "log" => Kind::Segment,
        "checkpoint" => Kind::Checkpoint,
        "snapshot" => Kind::ProducerSnapshot,
        "index" => Kind::Index,
        "timeindex" => Kind::TimeIndex,
        "txnindex" => Kind::TxnIndex,
        _ => return None,
    })
}

/// Whether the file is named like one of Kafka's log files. The extension is not enough, because
/// other programs use `.log` too.
pub(crate) fn is_kafka_file(path: &Path) -> bool {
    kind(path).is_some() && (base_offset(path).is_some() || path.ends_with("bootstrap.checkpoint"))
}

/// Parses the base offset at the start of the file name.
pub(crate) fn base_offset(path: &Path) -> Option<i64> {
    path.file_name()?.to_str()?.split(['.', '-']).next()?.parse().ok()
}

/// Returns the path of the segment file that belongs to an index file, or `None` if that segment
/// does not exist. For example, `7.index.deleted` maps to `7.log.deleted`.
pub(crate) fn segment_of(index: &Path) -> Option<PathBuf> {
    let mut parts = index.file_name()?.to_str()?.splitn(3, '.');
    let name = [parts.next()?, "log"].into_iter().chain(parts.nth(1)).collect::<Vec<_>>().join(".");
    Some(index.with_file_name(name)).filter(|path| path.is_file())
}

/// Infers the topic from the parent directory, canonicalizing the path if necessary.
pub(crate) fn topic(path: &Path) -> Option<String> {
    let of_file =
        |path: &Path| topic_of_directory(path.parent()?.file_name()?.to_str()?).map(str::to_owned);
    of_file(path).or_else(|| of_file(&path.canonicalize().ok()?))
}

/// Extracts the topic from a directory name such as `orders-3` or `orders-3.0a1b2c-delete`.
fn topic_of_directory(directory: &str) -> Option<&str> {
    let directory = match LEFT_OVER_FOLDER.iter().any(|end| directory.ends_with(end)) {
        true => directory.rsplit_once('.')?.0,
        false => directory,
    };
    let (topic, partition) = directory.rsplit_once('-')?;
    partition.parse::<u32>().is_ok().then_some(topic)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn infers_file_kind_from_extension() {
        for (name, expected) in [
            ("00000000000000000000.log", Some(Kind::Segment)),
            ("00000000000000000000.log.deleted", Some(Kind::Segment)),
            ("00000000000000000109-0000000011.checkpoint", Some(Kind::Checkpoint)),
            ("00000000000000000042.snapshot", Some(Kind::ProducerSnapshot)),
            ("00000000000000000042.index", Some(Kind::Index)),
            ("leader-epoch-checkpoint", None),
            ("log", Some(Kind::Segment)),
        ] {
            assert_eq!(kind(Path::new(name)), expected, "{name}");
        }
    }

    #[test]
    fn infers_topic_from_directory_name() {
        for (directory, expected) in [
            ("__cluster_metadata-0", Some("__cluster_metadata")),
            ("a.b-c-12", Some("a.b-c")),
            ("a.b-1.0a1b2c-delete", Some("a.b")),
            ("orders", None),
            ("orders-x", None),
        ] {
            assert_eq!(topic_of_directory(directory), expected, "{directory}");
        }
    }
}
