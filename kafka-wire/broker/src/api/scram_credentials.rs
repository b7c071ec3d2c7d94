//! DescribeUserScramCredentials and AlterUserScramCredentials.

use kafka_wire::internal::sasl_mechanism;
use kafka_wire::messages::{alter_user_scram_credentials::*, describe_user_scram_credentials::*};
use kafka_wire::sasl::{PasswordMechanism, ScramCredential, ScramHash};
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use super::error_of;
use crate::access::authorizer::{Operation, Target};
use crate::metadata::draft::Draft;
use crate::metadata::state::State;
use crate::runtime::distinct::{distinct, repeated};

reads!(DescribeUserScramCredentialsRequest => describe);
changes!(AlterUserScramCredentialsRequest => alter);

fn describe(
    state: &State,
    request: DescribeUserScramCredentialsRequest,
    context: &Context,
) -> Result<DescribeUserScramCredentialsResponse, Refused> {
    state.permissions.check(context, Operation::Describe, Target::Cluster)?;
    let mut names: Vec<&KafkaString> =
        request.users.iter().flatten().map(|user| &user.name).collect();
    if names.is_empty() {
        names.extend(state.users.scram.keys());
    }
    let repeated = repeated(names.iter().copied());
    let results = distinct(&names, |name| name).map(|name| {
        let found = match repeated.contains(name) {
            true => Err(duplicate_user()),
            false => state.users.scram.get(*name).ok_or_else(not_found),
        };
        let infos = found.iter().copied().flatten().map(|(mechanism, credential)| CredentialInfo {
            mechanism: *mechanism,
            iterations: credential.iterations.cast_signed(),
            ..Default::default()
        });
        let credential_infos = infos.collect();
        let Refused { code: error_code, message: error_message } = error_of(found);
        DescribeUserScramCredentialsResult {
            user: (*name).clone(),
            error_code,
            error_message,
            credential_infos,
            ..Default::default()
        }
    });
    Ok(DescribeUserScramCredentialsResponse {
        error_message: None,
        results: results.collect(),
        ..Default::default()
    })
}

fn alter(
    state: &mut Draft<'_>,
    request: AlterUserScramCredentialsRequest,
    context: &Context,
) -> Result<AlterUserScramCredentialsResponse, Refused> {
    state.permissions.check(context, Operation::Alter, Target::Cluster)?;
    let deletions =
        request.deletions.iter().map(|deletion| (&deletion.name, deletion.mechanism, None));
    let upsertions = request
        .upsertions
        .iter()
        .map(|upsertion| (&upsertion.name, upsertion.mechanism, Some(upsertion)));
    let changes: Vec<_> = deletions.chain(upsertions).collect();
    let repeated = repeated(changes.iter().map(|(name, ..)| *name));
    let results = distinct(&changes, |(name, ..)| name).map(|&(name, mechanism, upsertion)| {
        let Refused { code: error_code, message: error_message } = match repeated.contains(name) {
            true => duplicate_user(),
            false => error_of(change(state, context, name, mechanism, upsertion)),
        };
        AlterUserScramCredentialsResult {
            user: name.clone(),
            error_code,
            error_message,
            ..Default::default()
        }
    });
    Ok(AlterUserScramCredentialsResponse { results: results.collect(), ..Default::default() })
}

/// Stores a credential, or deletes it if there is no `upsertion`.
fn change(
    state: &mut Draft<'_>,
    context: &Context,
    name: &str,
    mechanism: i8,
    upsertion: Option<&ScramCredentialUpsertion>,
) -> Result<(), Refused> {
    let unacceptable = |text| Refused::new(ErrorCode::UNACCEPTABLE_CREDENTIAL, text);
    if name.is_empty() {
        return Err(unacceptable("the username must not be empty"));
    }
    let hash = ScramHash::from_number(mechanism).ok_or(ErrorCode::UNSUPPORTED_SASL_MECHANISM)?;
    let Some(new) = upsertion else {
        state.users.credential(name, hash).ok_or_else(not_found)?;
        // Users who drop a mechanism that they do not use must not be locked out.
        let is_used =
            sasl_mechanism(context).is_some_and(|it| it == PasswordMechanism::Scram(hash).name());
        if context.principal() == Some(name) && !is_used {
            state.remove_scram(name, hash);
        } else {
            state.revoke_password(name, hash);
        }
        return Ok(());
    };

    if !(4096..=16_384).contains(&new.iterations) || new.salt.len() > 1000 {
        return Err(unacceptable(
            "expected 4096 to 16384 iterations, and a salt of at most 1000 bytes",
        ));
    }
    let credential = ScramCredential::from_salted_password(
        hash,
        new.salted_password.expose(),
        new.salt.expose(),
        new.iterations.cast_unsigned(),
    );
    state.set_scram(name, hash, credential)
}

fn duplicate_user() -> Refused {
    Refused::new(ErrorCode::DUPLICATE_RESOURCE, "the request names the user more than once")
}

fn not_found() -> Refused {
    Refused::new(ErrorCode::RESOURCE_NOT_FOUND, "the user has no such credential")
}
