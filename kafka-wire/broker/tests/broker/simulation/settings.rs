//! An operator, who creates and deletes ACLs, users, configs and groups.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::alter_user_scram_credentials::{
    ScramCredentialDeletion, ScramCredentialUpsertion,
};
use kafka_wire::messages::delete_acls::DeleteAclsFilter;
use kafka_wire::messages::*;

use super::history::{ORDERS, Setting};
use super::link::Link;
use super::world::World;
use crate::support::{commit, create_acl, result, share_from_the_start};

/// Kafka's numbers for SCRAM-SHA-256, for any value in a filter, and for the deletion of a config.
const SHA_256: i8 = 1;
const ANY: i8 = 1;
const DELETE: i8 = 1;

pub(super) async fn run(world: Arc<World>) {
    let mut link = Link::new(&world);
    let (mut count, mut last_steps) = (world.history().first_number(), 0);
    while world.should_continue(&mut last_steps) {
        world.pause(0..600).await;
        count += 1;
        let kind = world.one_of(&[Setting::Acl, Setting::User, Setting::Config, Setting::Group]);
        let existing = {
            let history = world.history();
            let mut existing = history.settings.iter().filter(|(_, exists)| **exists == Some(true));
            existing.find(|((other, _), _)| *other == kind).map(|((_, name), _)| name.clone())
        };

        // Each request is sent once, because a copy that arrives late could undo the next.
        let (name, creates) = match existing.filter(|_| world.once_in(3)) {
            Some(name) => (name, false),
            None => (format!("setting-{count}."), true),
        };
        world.history().settings.insert((kind, name.clone()), None);
        let done = match creates {
            true => create(&mut link, kind, &name).await,
            false => delete(&mut link, kind, &name).await,
        };
        world.history().settings.insert((kind, name), done.ok().map(|()| creates));
    }
}

pub(super) async fn check(world: &Arc<World>) {
    let described = super::state::describe(world).await.concat();
    for ((_, name), exists) in &world.history().settings {
        assert!(
            exists.is_none_or(|it| it == described.contains(name)),
            "{name} exists: {exists:?}"
        );
    }
}

async fn create(link: &mut Link, kind: Setting, name: &str) -> Result<(), ErrorCode> {
    match kind {
        Setting::Acl => {
            link.send_once(&create_acl(name), 3, |it| result(it.results[0].error_code, ())).await
        }
        Setting::User => {
            let upsertions = vec![ScramCredentialUpsertion {
                name: name.into(),
                mechanism: SHA_256,
                iterations: 4096,
                salt: vec![1; 8].into(),
                salted_password: vec![2; 32].into(),
                ..Default::default()
            }];
            let request = AlterUserScramCredentialsRequest { upsertions, ..Default::default() };
            link.send_once(&request, 0, |it| result(it.results[0].error_code, ())).await
        }
        Setting::Config => {
            link.send_once(&share_from_the_start(name), 1, |it| {
                result(it.responses[0].error_code, ())
            })
            .await
        }
        Setting::Group => {
            let request = commit(name, ORDERS[0], 1);
            link.send_once(&request, 9, |it| result(it.topics[0].partitions[0].error_code, ()))
                .await
        }
    }
}

async fn delete(link: &mut Link, kind: Setting, name: &str) -> Result<(), ErrorCode> {
    match kind {
        Setting::Acl => {
            let filters = vec![DeleteAclsFilter {
                resource_type_filter: ANY,
                resource_name_filter: Some(name.into()),
                pattern_type_filter: ANY,
                principal_filter: None,
                host_filter: None,
                operation: ANY,
                permission_type: ANY,
                ..Default::default()
            }];
            let request = DeleteAclsRequest { filters, ..Default::default() };
            link.send_once(&request, 3, |it| result(it.filter_results[0].error_code, ())).await
        }
        Setting::User => {
            let user = ScramCredentialDeletion {
                name: name.into(),
                mechanism: SHA_256,
                ..Default::default()
            };
            let request =
                AlterUserScramCredentialsRequest { deletions: vec![user], ..Default::default() };
            link.send_once(&request, 0, |it| result(it.results[0].error_code, ())).await
        }
        Setting::Config => {
            let mut request = share_from_the_start(name);
            request.resources[0].configs[0].config_operation = DELETE;
            link.send_once(&request, 1, |it| result(it.responses[0].error_code, ())).await
        }
        Setting::Group => {
            let request =
                DeleteGroupsRequest { groups_names: vec![name.into()], ..Default::default() };
            link.send_once(&request, 2, |it| result(it.results[0].error_code, ())).await
        }
    }
}
