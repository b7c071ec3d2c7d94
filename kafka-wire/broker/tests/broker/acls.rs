//! Tests that the broker accepts an ACL only if it enforces it.

use kafka_broker::{Authorizer, Broker, MemoryStore, Operation, Target};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::DeleteAclsRequest;
use kafka_wire::messages::delete_acls::DeleteAclsFilter;
use kafka_wire::server::Context;

use crate::events::lines;
use crate::support::*;

struct AllowAll;

impl Authorizer for AllowAll {
    fn allows(&self, _: &Context, _: Operation, _: Target<'_>) -> bool {
        true
    }
}

#[tokio::test(start_paused = true)]
async fn without_enforcement_acls_can_be_listed_and_deleted_but_not_created() {
    for unenforced in [config(), with_acls(config()).with_authorizer(AllowAll)] {
        let store = MemoryStore::new();
        let enforcing = Broker::open(store.clone(), with_acls(config())).await.unwrap();
        let created = Client::of(&enforcing.server()).send(&create_acl("stored"), 3).await;
        assert_eq!(created.results[0].error_code, E::NONE);
        shut_down(enforcing).await;

        lines();
        let broker = Broker::open(store, unenforced).await.unwrap();
        assert!(lines().iter().any(|it| it.starts_with("WARN the stored ACLs are not enforced")));

        let mut client = Client::of(&broker.server());
        for version in 1..=3 {
            let result = client.send(&create_acl("new"), version).await.results.remove(0);
            assert_eq!(result.error_code, E::SECURITY_DISABLED);
            assert!(result.error_message.unwrap().contains("authorizer"));
        }
        let listed = client.send(&all_acls(), 3).await.resources;
        assert_eq!(Vec::from_iter(listed.iter().map(|it| &*it.resource_name)), ["stored"]);

        let filters = vec![DeleteAclsFilter {
            resource_type_filter: 1,
            resource_name_filter: None,
            pattern_type_filter: 1,
            principal_filter: None,
            host_filter: None,
            operation: 1,
            permission_type: 1,
            ..Default::default()
        }];
        client.send(&DeleteAclsRequest { filters, ..Default::default() }, 3).await;
        assert_eq!(client.send(&all_acls(), 3).await.resources, []);
    }
}
