//! Tests the comparison of a struct with Kafka's message.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::time::Duration;

use kafka_wire::evolution::{
    assert_matches_kafka, assert_matches_kafka_except, assert_matches_schema,
    differences_from_kafka, differences_from_schema,
};
use kafka_wire::messages::{self, SCHEMAS};
use kafka_wire::{
    DefaultValue, ErrorCode, FieldSchema, FieldType, KafkaMessage, MessageSchema, Millis,
    StructSchema, VersionRange,
};

use crate::random::Random;

fn lines(schema: &MessageSchema) -> Vec<String> {
    differences_from_kafka(schema).iter().map(ToString::to_string).collect()
}

/// A copy of a struct in which `change` has edited the fields of each struct, with the versions that have it.
fn copy(
    schema: &StructSchema,
    versions: VersionRange,
    change: &mut dyn FnMut(&mut Vec<FieldSchema>, VersionRange),
) -> StructSchema {
    let mut fields = schema.fields.to_vec();
    for field in &mut fields {
        let Some(nested) = field.ty.nested() else { continue };
        let nested = copy(nested, versions.intersect(field.versions), change);
        let nested = FieldType::Struct(Box::leak(Box::new(nested)));
        let is_array = matches!(field.ty, FieldType::Array(_));
        field.ty = if is_array { FieldType::Array(Box::leak(Box::new(nested))) } else { nested };
    }
    change(&mut fields, versions);
    let mut copy = *schema;
    copy.fields = fields.leak();
    copy
}

/// The message with names that say nothing, and without the keys that decide no byte.
fn renamed(upstream: &MessageSchema) -> MessageSchema {
    let (mut own, mut count) = (*upstream, 0);
    own.root = copy(&upstream.root, upstream.versions, &mut |fields, _| {
        for field in fields {
            count += 1;
            field.name = format!("f{count}_").leak();
            (field.schema_name, field.ignorable, field.map_key) = (field.name, false, false);
        }
    });
    if own.header_version(0).is_some() {
        own.root.name = "Own";
    }
    own
}

#[test]
fn renaming_fields_or_omitting_tagged_fields_is_not_reported_as_a_difference() {
    for upstream in SCHEMAS {
        let mut own = renamed(upstream);
        assert_eq!((lines(upstream), lines(&own)), (vec![], vec![]), "{}", upstream.name());

        own.root = copy(&own.root, own.versions, &mut |fields, _| {
            fields.retain(|field| field.tag.is_none() || field.tagged_versions != field.versions);
        });
        assert_eq!(lines(&own), [""; 0], "{}", upstream.name());
    }
}

/// Makes one mistake in field `at`, which exists in `here`. Returns words of the suggestion; `None` if that mistake
/// does not apply to the field.
type Mistake = fn(&mut Vec<FieldSchema>, usize, VersionRange) -> Option<&'static str>;

const MISTAKES: &[Mistake] = &[
    |fields, at, _| {
        fields[at].ty =
            if fields[at].ty == FieldType::Int64 { FieldType::Int32 } else { FieldType::Int64 };
        Some("; ")
    },
    |fields, at, here| {
        let field = Some(&mut fields[at]).filter(|field| field.tag.is_none())?;
        field.versions = VersionRange::new(here.min() + 1, field.versions.max());
        Some("; ")
    },
    |fields, at, _| {
        fields[at].tag.is_none().then(|| fields.remove(at))?;
        Some("; ")
    },
    |fields, at, _| {
        fields[at].tag = Some(fields[at].tag? + 100);
        Some("tagged = ")
    },
    |fields, at, here| {
        let field = Some(&mut fields[at]).filter(|field| field.is_nullable(here.max()))?;
        field.nullable_versions = VersionRange::NONE;
        Some("write an `Option`")
    },
    |fields, at, here| {
        let can_be_null = |field: &&mut FieldSchema| field.ty.width() == 0;
        let field =
            Some(&mut fields[at]).filter(can_be_null).filter(|it| !it.is_nullable(here.min()))?;
        field.nullable_versions = VersionRange::ALL;
        Some("can be null")
    },
    |fields, _, _| {
        let field = fields.iter_mut().find(|it| it.tag.is_some() && it.ty.range().is_some())?;
        field.default = DefaultValue::Int(77);
        Some("write `default = ")
    },
];

#[test]
fn reports_random_schema_mutations() {
    let (mut random, mut mistake_counts) = (Random(7), [0; MISTAKES.len()]);
    for upstream in SCHEMAS {
        for (kind, mistake) in MISTAKES.iter().enumerate().cycle().take(4 * MISTAKES.len()) {
            let (mut own, mut suggestion) = (renamed(upstream), None);
            own.root = copy(&own.root, own.versions, &mut |fields, versions| {
                if suggestion.is_none() && !fields.is_empty() && random.below(2) == 0 {
                    let at = random.below(fields.len());
                    let here = fields[at].versions.intersect(versions);
                    suggestion = (!here.is_empty()).then(|| mistake(fields, at, here)).flatten();
                }
            });

            let Some(suggestion) = suggestion else { continue };
            mistake_counts[kind] += 1;
            let lines = lines(&own);
            assert!(
                lines.iter().any(|line| line.contains(suggestion)),
                "{kind} in {}: {lines:?}",
                upstream.name()
            );
        }
    }
    assert!(mistake_counts.iter().all(|count| *count >= 5), "{mistake_counts:?}");
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 12, versions = "0-4", flexible = "4+")]
struct Beaten {
    error: ErrorCode,
    #[kafka(versions = "1+")]
    throttle: i32,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 12, versions = "0-4", flexible = "3+", response = Beaten)]
struct BeatRequest {
    group: String,
    generation: i32,
    member: String,
    #[kafka(versions = "2+")]
    instance: Option<String>,
}

#[test]
fn guide_quotes_the_actual_failure_message() {
    let failure = std::panic::catch_unwind(assert_matches_kafka::<BeatRequest>).unwrap_err();
    let text = failure.downcast_ref::<String>().unwrap();
    assert!(
        include_str!("../../../kafka-wire/docs/evolution.md").contains(&format!("\n{text}\n```")),
        "{text}"
    );
}

#[test]
fn each_difference_names_the_field_and_suggests_a_fix() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 1, versions = "11-15", flexible = "12+", response = kafka_wire::messages::FetchResponse)]
    struct ReadRequest {
        #[kafka(versions = "0-14", optional, default = 0)]
        replica: Option<i32>,
        max_wait: i64,
        min_bytes: i32,
        max_bytes: i32,
        session_id: i32,
        session_epoch: i32,
        topics: Vec<kafka_wire::messages::fetch::FetchTopic>,
        forgotten: Vec<kafka_wire::messages::fetch::ForgottenTopic>,
        #[kafka(flexible = "none")]
        rack: String,
        #[kafka(versions = "12+", tagged = 0)]
        cluster: String,
        #[kafka(versions = "15+", tagged = 1)]
        state: Option<kafka_wire::messages::fetch::ReplicaState>,
        #[kafka(versions = "15+", tagged = 2)]
        tier: bool,
    }

    assert_eq!(
        lines(ReadRequest::SCHEMA),
        [
            "ReadRequest.replica: encodes `None` as 0, but Kafka's ReplicaId has the default -1; to encode Kafka's default, write `default = -1`; \
             if 0 is intended, pass this path to `assert_matches_kafka_except`, or filter it out of `differences_from_schema`",
            "ReadRequest.max_wait: is int64, but Kafka's MaxWaitMs is int32; write `i32` as the wire type",
            "ReadRequest.rack: has a different length prefix from Kafka's RackId in versions 12-15; remove `flexible`",
            "ReadRequest.cluster: cannot hold the null that Kafka may send for ClusterId in versions 12-15; \
             write an `Option` with `nullable = \"12+\", default = null`",
            "ReadRequest.state: can be null in version 15, but Kafka's ReplicaState cannot; \
             add `optional` if `None` means absent, or remove the `Option`",
            "ReadRequest.tier: Kafka's schema has no matching field with tag 2 in version 15; \
             remove the field, or add `private_tags` to its struct if the tag is your own extension",
            "ReadRequest: is missing Kafka's IsolationLevel; add `isolation_level: i8` after `max_bytes`",
        ]
    );
    assert_eq!(lines(Beaten::SCHEMA), ["Beaten.throttle: is out of order; put it first"]);
}

#[test]
fn accepts_one_kafka_field_declared_as_two_with_disjoint_versions() {
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 12, versions = "0-9", flexible = "4+")]
    struct Split {
        #[kafka(versions = "0")]
        old_error: ErrorCode,
        #[kafka(versions = "1+")]
        throttle: i32,
        #[kafka(versions = "1+")]
        error: ErrorCode,
        #[kafka(versions = "5+")]
        later: bool,
    }

    assert_matches_kafka::<Split>();
}

#[test]
fn reports_a_message_unknown_to_kafka() {
    let changed = |name, change: fn(&mut MessageSchema)| {
        let mut own = *kafka_wire::messages::schema(name).unwrap();
        own.root.name = "Own";
        change(&mut own);
        lines(&own).concat()
    };

    let unknown = changed("HeartbeatRequest", |own| own.api_key = Some(999));
    assert_eq!(
        unknown,
        "Own: Kafka has no request with API key 999; write Kafka's number in `api_key`"
    );
    let apart = changed("FetchRequest", |own| own.versions = VersionRange::new(0, 3));
    assert!(apart.starts_with("Own: Kafka's FetchRequest has none of these versions"), "{apart}");
    let nameless = changed("ConsumerProtocolAssignment", |_| {});
    assert!(nameless.contains("write Kafka's name in `name"), "{nameless}");
    assert_eq!(changed("TransactionLogKey", |_| {}), "");
    let without_log = changed("TransactionLogKey", |own| own.log = None);
    assert!(
        without_log.contains("`log = \"__transaction_state\"` for TransactionLogKey"),
        "{without_log}"
    );
}

/// Declares a JoinGroup request with these two timeouts, and returns its differences.
macro_rules! join {
    ($versions:literal, $($timeouts:tt)*) => {{
        #[derive(KafkaMessage)]
        #[kafka(request, api_key = 11, versions = $versions, flexible = "none")]
        #[kafka(response = messages::JoinGroupResponse)]
        struct JoinRequest {
            group: String,
            $($timeouts)*
            member: String,
            kind: String,
            protocols: Vec<messages::join_group::JoinGroupRequestProtocol>,
        }
        lines(JoinRequest::SCHEMA)
    }};
}

#[test]
fn reports_an_adapter_that_cannot_represent_kafkas_default() {
    let expected =
        ["JoinRequest.rebalance: cannot hold -1, the default of Kafka's RebalanceTimeoutMs; \
         put the type into an `Option`, and write `none = -1` in place of any `default`"];
    assert_eq!(join!("1", session: i32, #[kafka(with = Millis)] rebalance: Duration,), expected);
    assert_eq!(
        join!("0-1", session: i32, #[kafka(versions = "1+", with = Millis)] rebalance: Duration,),
        expected
    );
    assert_eq!(
        join!("0-1", session: i32, #[kafka(versions = "1+", with = Millis, none = -1)] rebalance: Option<Duration>,),
        [""; 0]
    );
}

#[test]
fn accepts_a_different_default_for_a_field_present_in_every_version() {
    let differences = join!(
        "1-4",
        #[kafka(optional, default = -1)] session: Option<i32>,
        #[kafka(default = 60_000)] rebalance: i32,
    );
    assert_eq!(differences, [""; 0]);
}

#[test]
fn reports_swapped_fields() {
    assert_eq!(
        join!("1", rebalance_timeout_ms: i32, session_timeout_ms: i32,),
        [
            "JoinRequest.rebalance_timeout_ms: is swapped, so it is encoded as Kafka's SessionTimeoutMs; \
             move it to the position of `session_timeout_ms`",
            "JoinRequest.session_timeout_ms: is swapped, so it is encoded as Kafka's RebalanceTimeoutMs; \
             move it to the position of `rebalance_timeout_ms`",
        ]
    );
}

#[test]
fn struct_nesting_is_ignored_in_non_flexible_versions() {
    #[derive(KafkaMessage)]
    struct Timeouts {
        session: i32,
        #[kafka(versions = "1+")]
        rebalance: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "1-3", flexible = "9+", response = messages::MetadataResponse)]
    struct DescribeRequest {
        topics: Option<Vec<String>>,
    }

    assert_eq!(join!("1", timeouts: Timeouts,), [""; 0]);
    assert_eq!(
        join!("0-1", timeouts: Timeouts,),
        [
            "JoinRequest.timeouts.rebalance: has the default 0, but Kafka's RebalanceTimeoutMs has -1; write `default = -1`"
        ]
    );
    assert!(!join!("1", timeouts: Option<Timeouts>,).is_empty());

    assert_matches_kafka::<DescribeRequest>();
    let mut flexible = *DescribeRequest::SCHEMA;
    flexible.versions = VersionRange::new(9, 9);
    assert!(lines(&flexible)[0].starts_with("DescribeRequest.topics: is []string, but "));
}

#[test]
fn reports_a_request_field_that_decodes_null_as_empty() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-1", flexible = "9+", response = messages::MetadataResponse)]
    struct DescribeRequest {
        #[kafka(nullable = empty)]
        topics: Vec<String>,
    }

    assert_eq!(
        lines(DescribeRequest::SCHEMA),
        [
            "DescribeRequest.topics: decodes null as empty, but Kafka's Topics distinguishes null from empty in version 1; write an `Option` with `nullable = \"1+\", default = empty`"
        ]
    );
}

#[test]
fn reports_a_response_field_whose_null_may_differ_from_empty() {
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 25, versions = "0", flexible = "none")]
    struct Assigned<T> {
        #[kafka(nullable = empty)]
        active_tasks: Vec<T>,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 25, versions = "0", flexible = "none")]
    struct Upstream {
        active_tasks: Option<Vec<i32>>,
    }

    let found =
        kafka_wire::evolution::differences_from_schema(Assigned::<i32>::SCHEMA, Upstream::SCHEMA);
    assert!(found[0].to_string().contains("may distinguish null from empty"), "{found:?}");
}

#[test]
fn accepts_extra_private_tags() {
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 12, versions = "4", flexible = "4+", private_tags)]
    struct Forked {
        throttle: i32,
        error: ErrorCode,
        #[kafka(versions = "4+", tagged = 10000)]
        tier: i8,
    }

    assert_matches_kafka::<Forked>();
}

#[test]
fn does_not_suggest_private_tags_for_a_field_that_is_also_inline() {
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 12, versions = "3-4", flexible = "4+")]
    struct Forked {
        throttle: i32,
        error: ErrorCode,
        #[kafka(versions = "3+", tagged = 0, tagged_versions = "4+")]
        tier: i8,
    }

    assert_eq!(
        lines(Forked::SCHEMA),
        [
            "Forked.tier: Kafka's schema has no matching field with tag 0 in versions 3-4; remove the field"
        ]
    );
}

#[test]
fn assert_matches_kafka_except_ignores_only_the_listed_paths() {
    let failure = |accepted: &'static [&str]| {
        let result =
            std::panic::catch_unwind(|| assert_matches_kafka_except::<BeatRequest>(accepted));
        result.err().map(|text| *text.downcast::<String>().unwrap())
    };

    assert_eq!(failure(&["BeatRequest", "BeatRequest.instance"]), None);
    assert!(failure(&["BeatRequest"]).unwrap().contains("BeatRequest.instance: is inline"));
    let unused = failure(&["BeatRequest", "BeatRequest.instance", "BeatRequest.group"]).unwrap();
    assert!(
        unused.ends_with("BeatRequest.group: is listed as an exception, but has no difference; remove it from the list")
    );
}

#[test]
fn untagged_none_must_encode_as_kafkas_explicit_default() {
    #[derive(KafkaMessage)]
    struct Timeouts {
        session: i32,
        rebalance: i32,
    }

    for (differences, encoded) in [
        (join!("1", session: i32, #[kafka(optional, default = 0)] rebalance: Option<i32>,), 0),
        (join!("1", session: i32, #[kafka(none = 0)] rebalance: Option<i32>,), 0),
        (join!("1", session: i32, #[kafka(none = -2)] rebalance: Option<i32>,), -2),
        (join!("1", #[kafka(optional, default = empty)] timeouts: Option<Timeouts>,), 0),
    ] {
        let expected = format!(
            "rebalance: encodes `None` as {encoded}, but Kafka's RebalanceTimeoutMs has the default -1;"
        );
        assert!(differences.concat().contains(&expected), "{differences:?}");
    }
}

/// Declares a Heartbeat response with these attributes on its error code, and returns its schema.
macro_rules! heartbeat {
    ($($attributes:tt)*) => {{
        #[derive(KafkaMessage)]
        #[kafka(response, api_key = 12, versions = "0", flexible = "none")]
        struct Beat {
            #[kafka($($attributes)*)]
            failure: Option<ErrorCode>,
        }
        Beat::SCHEMA
    }};
}

#[test]
fn an_error_code_must_encode_none_as_success() {
    for (schema, fix) in [
        (heartbeat!(none = -1), "write `none = 0`"),
        (heartbeat!(optional, default = ErrorCode::UNKNOWN_SERVER_ERROR), "write `default = 0`"),
    ] {
        let report = lines(schema).concat();
        assert!(report.starts_with("Beat.failure: encodes `None` as -1,"), "{report}");
        assert!(report.contains(fix) && report.contains("if -1 is intended"), "{report}");
    }
    assert_eq!(lines(heartbeat!(none = ErrorCode::NONE)), [""; 0]);
    assert_eq!(lines(heartbeat!(optional, default = 0)), [""; 0]);
}

#[test]
fn none_must_encode_as_0_only_in_int16_fields_whose_name_ends_in_error_code() {
    for (name, ty, expected) in [
        ("AcknowledgeErrorCode", FieldType::Int16, 1),
        ("ErrorCodeCount", FieldType::Int16, 0),
        ("ErrorCode", FieldType::Int32, 0),
    ] {
        let mut own = *heartbeat!(none = -1);
        own.root = copy(&own.root, own.versions, &mut |fields, _| fields[0].ty = ty);
        let mut reference = own;
        reference.root.fields = vec![FieldSchema::new("code", name, ty)].leak();
        assert_eq!(differences_from_schema(&own, &reference).len(), expected, "{name}");
    }
}

#[test]
fn wrong_none_encoding_suggests_kafkas_default_or_excluding_the_field() {
    assert_eq!(
        join!("1", session: i32, #[kafka(none = 0)] rebalance: Option<i32>,),
        [
            "JoinRequest.rebalance: encodes `None` as 0, but Kafka's RebalanceTimeoutMs has the default -1; \
          to encode Kafka's default, write `none = -1`, or `optional, default = -1` if `Some(-1)` must be valid; \
          if 0 is intended, pass this path to `assert_matches_kafka_except`, or filter it out of `differences_from_schema`"
        ]
    );
}

#[test]
fn accepts_none_as_minus_one_for_offset_for_leader_epoch_replica_id() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 23, versions = "2-4", flexible = "4+")]
    #[kafka(response = messages::OffsetForLeaderEpochResponse)]
    struct EpochRequest {
        #[kafka(versions = "3+", none = -1)]
        replica: Option<i32>,
        topics: Vec<messages::offset_for_leader_epoch::OffsetForLeaderTopic>,
    }

    assert_matches_kafka::<EpochRequest>();
}

#[test]
fn untagged_none_may_be_any_value_if_kafka_declares_no_default() {
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 12, versions = "0-4", flexible = "4+")]
    struct Throttled {
        #[kafka(versions = "1+", none = -1)]
        throttle: Option<i32>,
        error: ErrorCode,
    }

    assert_matches_kafka::<Throttled>();
}

#[test]
fn detects_swapped_fields_named_without_the_ms_suffix() {
    let differences = join!("1", rebalance_timeout: i32, session_timeout: i32,);
    assert_eq!(differences.iter().filter(|line| line.contains("is swapped")).count(), 2);
    assert_eq!(join!("1", session_timeout: i32, rebalance_timeout: i32,), [""; 0]);
}

#[test]
fn assert_matches_schema_compares_with_the_supplied_schema() {
    assert_matches_schema::<BeatRequest>(BeatRequest::SCHEMA);
    let built_in = messages::HeartbeatRequest::SCHEMA;
    assert!(std::panic::catch_unwind(|| assert_matches_schema::<BeatRequest>(built_in)).is_err());

    let mut other_api = *built_in;
    other_api.api_key = Some(999);
    let differences = differences_from_schema(built_in, &other_api);
    assert!(differences[0].text.starts_with("the kind or API key differs"), "{differences:?}");
}

/// Makes every field with a stated default `optional`, in each single version. The check must pass
/// exactly if `None` produces the bytes of Kafka's default.
#[test]
fn reports_none_not_encoded_as_kafkas_explicit_default_in_every_api_and_version() {
    let mut checked = 0;
    for upstream in SCHEMAS {
        for version in upstream.versions.iter() {
            let (mut own, mut changed) = (**upstream, 0);
            own.versions = VersionRange::new(version, version);
            let mut with_none = |keeps_default: bool| {
                changed = 0;
                own.root = copy(&upstream.root, own.versions, &mut |fields, within| {
                    for field in fields
                        .iter_mut()
                        .filter(|it| !within.is_empty() && it.is_positional(version))
                    {
                        let is_stated = match field.default {
                            DefaultValue::Int(number) => number != 0,
                            other => other == DefaultValue::Bool(true),
                        };
                        if is_stated {
                            changed += 1;
                            *field = field.optional();
                            if !keeps_default {
                                field.default = DefaultValue::Unset;
                            }
                        }
                    }
                });
                lines(&own)
            };
            let (right, wrong) = (with_none(true), with_none(false));
            assert_eq!((right.len(), wrong.len()), (0, changed), "{right:?} {wrong:?}");
            checked += changed;
        }
    }
    assert!(checked > 300, "{checked}");
}
