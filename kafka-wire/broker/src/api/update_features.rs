//! UpdateFeatures. Feature levels are fixed at startup, so only no-op updates succeed.

use kafka_wire::ErrorCode;
use kafka_wire::messages::update_features::*;
use kafka_wire::server::{Context, Refused};

use crate::access::authorizer::{Operation, Target};
use crate::configs::features::features;
use crate::metadata::state::State;

/// The upgrade types: upgrade, safe downgrade and unsafe downgrade.
const TYPES: [i8; 3] = [1, 2, 3];

reads!(UpdateFeaturesRequest => respond);

fn respond(
    state: &State,
    request: UpdateFeaturesRequest,
    context: &Context,
) -> Result<UpdateFeaturesResponse, Refused> {
    state.permissions.check(context, Operation::Alter, Target::Cluster)?;

    // As in Kafka, one invalid update fails them all.
    let results = match request.feature_updates.iter().try_for_each(|update| check(state, update)) {
        Ok(()) => request.feature_updates.into_iter().map(|update| UpdatableFeatureResult {
            feature: update.feature,
            error_message: None,
            ..Default::default()
        }),
        Err(text) => return Err(Refused::new(ErrorCode::INVALID_UPDATE_VERSION, text)),
    };
    Ok(UpdateFeaturesResponse {
        error_message: None,
        results: results.collect(),
        ..Default::default()
    })
}

fn check(state: &State, update: &FeatureUpdateKey) -> Result<(), String> {
    let feature = features(&state.configs).into_iter().find(|(name, ..)| update.feature == *name);
    match feature {
        _ if !TYPES.contains(&update.upgrade_type) => Err("unknown upgrade type".into()),
        Some((.., level)) if level == update.max_version_level => Ok(()),
        Some((name, .., level)) => {
            Err(format!("{name} is fixed at level {level} while the broker is running"))
        }
        None => Err("the broker does not support this feature".into()),
    }
}
