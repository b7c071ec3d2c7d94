//! Tests enums with data.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::collections::HashSet;
use std::mem::discriminant;
use std::time::Duration;

use kafka_wire::gateway::{NameValue, Refusal, rename_message};
use kafka_wire::inspect::{self, Tree, schema_json};
use kafka_wire::schemas::OwnedMessage;
use kafka_wire::values::{Values, assert_round_trip, assert_round_trip_keeps, example};
use kafka_wire::{
    DecodeOptions, EncodeErrorKind, ErrorCode, KafkaMessage, KafkaString, Millis, SecretBytes,
    TaggedFields, json,
};

use crate::encoding_checks::{assert_wire_bytes, encode_checked};

use crate::placeholders::breaks;

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
pub(crate) enum Place {
    #[kafka(default)]
    Nowhere,
    #[kafka(tagged = 0)]
    Memory,
    #[kafka(tagged = 1)]
    Local(i32),
    #[kafka(tagged = 2, versions = "1+")]
    Remote { bucket: KafkaString },
}

/// An earlier `Place`.
#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(name = "Place")]
enum OpenPlace {
    #[kafka(default)]
    Nowhere,
    #[kafka(tagged = 0)]
    Memory,
    #[kafka(fallback)]
    Other(TaggedFields),
}

/// `OpenPlace` without its default variant.
#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(name = "Place")]
pub(crate) enum BarePlace {
    #[kafka(tagged = 0)]
    Memory,
    #[kafka(fallback)]
    Other(TaggedFields),
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "0+", optimize_for = speed)]
struct One<T> {
    value: T,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "0+", optimize_for = code_size, name = "One")]
struct Walked<T> {
    value: T,
}

/// Decodes the enum in `hex` through both code paths and by its schema, which must all agree.
fn decode<T: for<'de> kafka_wire::Codec<'de> + PartialEq>(
    hex: &str,
    version: i16,
) -> Result<T, String> {
    let bytes = hex::decode(hex.replace(' ', "") + "00").unwrap();
    let value =
        One::from_slice(&bytes, version).map(|one| one.value).map_err(|error| error.to_string());
    let walked =
        Walked::from_slice(&bytes, version).map(|one| one.value).map_err(|error| error.to_string());
    assert!(value == walked);

    let (schema, options) = (One::<T>::SCHEMA, &DecodeOptions::new());
    let exported = OwnedMessage::parse(&schema_json(schema)).unwrap().leak();
    let errors = [schema, exported].into_iter().flat_map(|schema| {
        [
            inspect::read(schema, &bytes, version, options).err().map(|error| error.to_string()),
            Tree::body(schema, &bytes, version, options).error().map(|error| error.to_string()),
            json::View::new(schema, &bytes, version, options).err().map(|error| error.to_string()),
        ]
    });
    let reason = |error: &String| error.split_once(": ").unwrap().1.to_owned();
    for error in errors {
        assert_eq!(error.as_ref().map(reason), value.as_ref().err().map(reason));
    }
    value
}

#[test]
fn each_variant_is_one_tagged_field() {
    for (value, bytes) in [
        (Place::Nowhere, "00"),
        (Place::Memory, "01 00 01 01"),
        (Place::Local(0), "01 01 06 01 00000000 00"),
        (Place::Remote { bucket: "".into() }, "01 02 03 01 01 00"),
    ] {
        assert_wire_bytes(&Walked { value: value.clone() }, 1, &format!("{bytes} 00"));
        assert_wire_bytes(&One { value }, 1, &format!("{bytes} 00"));
    }
}

#[test]
fn tagged_field_with_its_default_is_no_variant() {
    assert_eq!(decode("02 00 01 00 01 01 00", 1), Ok(Place::Nowhere));
    assert_eq!(decode("02 00 01 00 01 06 01 00000007 00", 1), Ok(Place::Local(7)));
}

#[test]
fn unknown_variant_is_an_error_unless_a_fallback_keeps_it() {
    let error = "One.value: unknown variant: tag 9 (offset 0, version 1)";
    assert_eq!(decode::<Place>("01 09 01 01", 1).unwrap_err(), error);

    let value: OpenPlace = decode("01 01 06 01 00000007 00", 1).unwrap();
    assert_matches!(value, OpenPlace::Other(_));
    let kept = One { value };
    assert_wire_bytes(&kept, 1, "01 01 06 01 00000007 00 00");
    assert_eq!(One::from_bytes(&kept.to_bytes(1).unwrap(), 1), Ok(One { value: Place::Local(7) }));
}

#[test]
fn json_never_turns_an_unknown_variant_into_the_default() {
    let kept = One { value: decode::<OpenPlace>("01 09 01 01", 1).unwrap() };
    let text = json::to_string(&kept, 1).unwrap();
    assert_eq!(text, r#"{"value":{"unknownTag":9}}"#);
    let error = json::from_str::<One<OpenPlace>>(&text, 1).unwrap_err().to_string();
    assert!(error.contains("the bytes of each unknown variant"), "{error}");

    let mut whole = json::to_json(&kept, 1).unwrap();
    assert_eq!(whole.value.to_string(), text);
    assert_eq!(json::from_json::<One<OpenPlace>>(&whole, 1).unwrap(), kept);
    // Release 0.3.0 wrote the bytes without the key.
    let released = json::Json { value: serde_json::json!({"value": {}}), ..whole.clone() };
    assert_eq!(json::from_json::<One<OpenPlace>>(&released, 1).unwrap(), kept);
    whole.unknown_tagged_fields[0].tag = 8;
    assert!(json::from_json::<One<OpenPlace>>(&whole, 1).is_err());
}

#[test]
fn debug_prints_only_the_length_of_an_unknown_variant() {
    let value = decode::<OpenPlace>("01 09 02 6162", 1).unwrap();
    assert_eq!(format!("{value:?}"), "Other({9: 2 bytes})");
    let json = json::to_json(&One { value }, 1).unwrap();
    assert!(!format!("{json:?}").contains("6162"));
}

#[test]
fn fallback_without_tags_is_the_default_if_no_variant_is() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Optional {
        #[kafka(versions = "1+")]
        later: BarePlace,
        #[kafka(tagged = 0)]
        tagged: BarePlace,
    }

    assert_eq!(BarePlace::default(), BarePlace::Other(TaggedFields::new()));
    let unknown = BarePlace::Other([(9, &b"\x01"[..])].into_iter().collect());
    for (value, bytes) in [
        (BarePlace::default(), "00 00"),
        (BarePlace::Memory, "01 00 01 01 00"),
        (unknown.clone(), "01 09 01 01 00"),
    ] {
        assert_wire_bytes(&Walked { value: value.clone() }, 1, bytes);
        assert_wire_bytes(&One { value }, 1, bytes);
    }
    assert_eq!(decode("01 00 01 00", 1), Ok(BarePlace::default()));

    assert_wire_bytes(&Optional::default(), 0, "00");
    assert!(Optional { later: unknown.clone(), ..Optional::default() }.to_bytes(0).is_err());
    assert_wire_bytes(&Optional { tagged: unknown, ..Optional::default() }, 0, "01 00 04 01090101");
    assert_round_trip::<Optional>();
}

#[test]
fn fallback_must_hold_one_unknown_tag() {
    for tags in [&[][..], &[0], &[8, 9]] {
        let value = OpenPlace::Other(tags.iter().map(|tag| (*tag, &b"\x01"[..])).collect());
        assert!(One { value }.to_bytes(1).is_err(), "{tags:?}");
    }
}

#[test]
fn two_variants_are_an_error() {
    let error =
        |tags| format!("One.value: more than one variant: tags {tags} (offset 0, version 1)");
    assert_eq!(decode::<Place>("02 00 01 01 02 03 01 01 00", 1).unwrap_err(), error("0 and 2"));
    assert_eq!(decode::<OpenPlace>("02 00 01 01 09 00", 1).unwrap_err(), error("0 and 9"));
    assert_eq!(decode::<OpenPlace>("02 08 00 09 00", 1).unwrap_err(), error("8 and 9"));
}

#[test]
fn export_does_not_encode_two_variants() {
    let exported = OwnedMessage::parse(&schema_json(One::<Place>::SCHEMA)).unwrap().leak();
    let encode = |text| json::encode_str(exported, text, &[], 1).map_err(|error| error.to_string());
    assert!(encode(r#"{"value":{"memory":false,"local":{"value":1}}}"#).is_ok());
    let error = encode(r#"{"value":{"memory":true,"local":{"value":1}}}"#).unwrap_err();
    assert!(error.contains("more than one variant"), "{error}");
}

#[test]
fn variant_outside_its_versions_is_an_error() {
    let error = One { value: Place::Remote { bucket: "b".into() } }.to_bytes(0).unwrap_err();
    assert_matches!(error.kind(), EncodeErrorKind::FieldNotInVersion { .. });
    assert!(
        error.to_string().starts_with("One.value.Remote: the field exists only in versions 1+"),
        "{error}"
    );
    assert!(decode::<Place>("01 02 03 01 01 00", 0).is_err());
}

#[test]
fn error_in_a_variant_has_the_path_of_its_field() {
    let error = decode::<Place>("01 02 04 01 02 ff 00", 1).unwrap_err();
    assert!(error.starts_with("One.value.Remote (tag 2).bucket: invalid UTF-8"), "{error}");
    let error =
        One { value: Place::Remote { bucket: "a".repeat(40_000).into() } }.to_bytes(1).unwrap_err();
    assert_eq!(error.path().to_string(), "One.value.Remote (tag 2).bucket");
}

/// Not `Clone`, generic and borrowing, with every kind of field attribute.
#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(private_tags)]
enum Command<'a, T> {
    #[kafka(tagged = 7)]
    Put {
        #[kafka(entity = "topicName")]
        key: &'a str,
        value: T,
        #[kafka(versions = "1+", default = -1, ignorable)]
        epoch: i8,
        #[kafka(tagged = 0, with = Millis, none = -1)]
        expiry: Option<Duration>,
        #[kafka(skip)]
        attempts: usize,
        unknown_tagged_fields: TaggedFields,
    },
    #[kafka(default)]
    Nothing,
    #[kafka(tagged = 1, name = "Sleep")]
    Wait(#[kafka(with = Millis, default = 500)] Duration),
    #[kafka(tagged = 2)]
    Move(Box<Place>),
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "0+")]
struct Borrowing<'a> {
    value: Command<'a, i8>,
}

fn put<'a>(epoch: i8) -> Command<'a, i8> {
    Command::Put {
        key: "k",
        value: 5_i8,
        epoch,
        expiry: Some(Duration::from_millis(3)),
        attempts: 0,
        unknown_tagged_fields: [(4, &b"x"[..])].into_iter().collect(),
    }
}

#[test]
fn fields_of_a_variant_take_attributes_and_can_borrow() {
    let bytes = encode_checked(&One { value: put(9) }, 1);
    assert_eq!(hex::encode(&bytes), "01070f01026b05090200040000000304017800");
    assert_eq!(Borrowing::from_slice(&bytes, 1).unwrap().value, put(9));
    let old = One { value: put(9) }.to_bytes(0).unwrap();
    assert_eq!(Borrowing::from_slice(&old, 0).unwrap().value, put(-1));

    assert_round_trip::<One<Command<'_, String>>>();
    let others = [Command::Wait(Duration::ZERO), Command::Move(Box::new(Place::Local(1))), put(9)];
    assert_round_trip_keeps(others.map(|value| One { value }));
}

#[test]
fn many_default_variants_decode_within_the_default_memory_limit() {
    let places = One { value: vec![Place::Nowhere; 100_000] };
    assert!(One::from_bytes(&places.to_bytes(1).unwrap(), 1).unwrap() == places);
}

#[test]
fn many_values_of_a_wide_enum_can_be_read_by_schema() {
    macro_rules! wide {
        ($($name:ident $tag:tt)+) => {
            #[derive(Clone, KafkaMessage)]
            enum Wide {
                #[kafka(default)]
                Nothing,
                #[kafka(tagged = 0)]
                Flag,
                $(#[kafka(tagged = $tag)] $name { key: i8, old: i8, new: i8 },)+
            }
        };
    }
    wide!(A 1 B 2 C 3 D 4 E 5 F 6 G 7 H 8 I 9 J 10 K 11 L 12 M 13 N 14 O 15 P 16 Q 17 R 18 S 19 T 20);

    let (schema, options) = (One::<Vec<Wide>>::SCHEMA, &DecodeOptions::new());
    for value in [Wide::Nothing, Wide::Flag, Wide::T { key: 1, old: 2, new: 3 }] {
        let bytes = One { value: vec![value; 70_000] }.to_bytes(0).unwrap();
        assert_eq!(inspect::read(schema, &bytes, 0, options).err(), None);
        assert_eq!(Tree::body(schema, &bytes, 0, options).error(), None);
        assert!(json::decode(schema, &bytes, 0, options).is_ok());
    }
}

#[test]
fn generated_values_have_at_most_one_variant() {
    let exported = OwnedMessage::parse(&schema_json(One::<Place>::SCHEMA)).unwrap().leak();
    for schema in [One::<Place>::SCHEMA, exported] {
        let mut values = Values::new(1);
        let mut seen = HashSet::new();
        for _ in 0..100 {
            let bytes = values.bytes(schema, 1).unwrap();
            seen.insert(discriminant(&One::<Place>::from_slice(&bytes, 1).unwrap().value));
        }
        assert_eq!(seen.len(), 4);
        let bytes = inspect::write(schema, &example(schema, 1), 1).unwrap();
        assert_eq!(One::from_slice(&bytes, 1), Ok(One { value: Place::Memory }));
    }
}

#[test]
fn secret_in_a_variant_stays_hidden_with_the_export() {
    #[derive(KafkaMessage)]
    enum Login {
        #[kafka(default)]
        Anonymous,
        #[kafka(tagged = 0)]
        Bearer(SecretBytes),
    }

    let bytes = One { value: Login::Bearer("tiger".into()) }.to_bytes(0).unwrap();
    let exported = OwnedMessage::parse(&schema_json(One::<Login>::SCHEMA)).unwrap().leak();
    for schema in [One::<Login>::SCHEMA, exported] {
        let printed =
            format!("{:?}", inspect::read(schema, &bytes, 0, &DecodeOptions::new()).unwrap());
        assert!(printed.contains("LoginBearer") && !printed.contains("7469"), "{printed}");
    }
}

#[test]
fn renaming_reaches_a_variant_and_an_error_response_echoes_it() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    enum Target {
        #[kafka(default)]
        Cluster,
        #[kafka(tagged = 0)]
        Topic(#[kafka(entity = "topicName")] String),
    }
    #[derive(KafkaMessage)]
    struct Wanted {
        target: Target,
    }
    #[derive(KafkaMessage)]
    struct Outcome {
        target: Target,
        error_code: ErrorCode,
    }
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "0+", response = LockResponse)]
    struct LockRequest {
        locks: Vec<Wanted>,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "0+")]
    struct LockResponse {
        locks: Vec<Outcome>,
    }

    let mut request = LockRequest { locks: vec![Wanted { target: Target::Topic("a".into()) }] };
    rename_message(&mut request, 0, &mut |name| name.value = NameValue::Text("p.a".into()))
        .unwrap();
    let body =
        Refusal::new(ErrorCode::NOT_CONTROLLER, None).answer_message(&request, 0).unwrap().unwrap();
    let Outcome { target, error_code } =
        LockResponse::from_bytes(&body, 0).unwrap().locks.remove(0);
    assert_eq!((target, error_code), (Target::Topic("p.a".into()), ErrorCode::NOT_CONTROLLER));
}

#[test]
fn export_has_the_tags_of_an_enum_only_in_flexible_versions() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "1-2", flexible = "1+")]
    struct Move {
        from: Place,
        to: Place,
    }

    assert_eq!(breaks(Move::SCHEMA, Move::SCHEMA), [""; 0]);
}

#[test]
fn evolution_check_reports_changed_variants() {
    /// The breaks from an enum with the first variants to one with the second.
    macro_rules! breaks {
        ({ $($old:tt)+ } => { $($new:tt)+ }) => {{
            #[derive(KafkaMessage)]
            #[kafka(name = "Place")]
            enum Old { $($old)+ }
            #[derive(KafkaMessage)]
            #[kafka(name = "Place")]
            enum New { $($new)+ }
            #[derive(KafkaMessage)]
            #[kafka(data, versions = "0", flexible = "0+")]
            struct One { value: Vec<Old> }
            #[derive(KafkaMessage)]
            #[kafka(data, versions = "0-1", flexible = "0+", name = "One")]
            struct Next { value: Vec<New> }
            breaks(One::SCHEMA, Next::SCHEMA).join(", ").replace("One.Value", "")
        }};
    }

    let removed =
        breaks!({ #[kafka(default)] A, #[kafka(tagged = 0)] B } => { #[kafka(default)] A });
    assert_eq!(removed, ".B field-gone 0");
    let renumbered = breaks!(
        { #[kafka(default)] A, #[kafka(tagged = 0)] B, #[kafka(tagged = 1)] C }
        => { #[kafka(default)] A, #[kafka(tagged = 1)] B, #[kafka(tagged = 0)] C }
    );
    assert!(renumbered.contains(".B tag 0") && renumbered.contains(".C tag 0"), "{renumbered}");
    let retyped = breaks!(
        { #[kafka(default)] A, #[kafka(tagged = 0)] B(i32), #[kafka(tagged = 1)] C }
        => { #[kafka(default)] A, #[kafka(tagged = 0)] B(i64), #[kafka(tagged = 1)] C(i8) }
    );
    assert_eq!(retyped, ".B.Value type 0, .C type 0");
    let renamed = breaks!(
        { #[kafka(default)] A, #[kafka(tagged = 0)] Cancel(i64) }
        => { #[kafka(default)] A, #[kafka(tagged = 0)] Abort(i64) }
    );
    assert_eq!(renamed, ".Abort variant-new 0, .Abort tag-reused 0");
    let renamed_and_retyped = breaks!(
        { #[kafka(default)] A, #[kafka(tagged = 0)] Cancel(i64) }
        => { #[kafka(default)] A, #[kafka(tagged = 0)] Abort(String) }
    );
    assert_eq!(renamed_and_retyped, format!("{renamed}, .Abort.Value type 0"));
    let added = breaks!(
        { #[kafka(default)] A }
        => { #[kafka(default)] A, #[kafka(tagged = 0)] B, #[kafka(tagged = 1, versions = "1+")] C }
    );
    assert_eq!(added, ".B variant-new 0");
    let with_fallback = breaks!(
        { #[kafka(default)] A, #[kafka(fallback)] Other(TaggedFields) }
        => { #[kafka(tagged = 0)] A, #[kafka(default)] B }
    );
    assert_eq!(with_fallback, " default 0");
    assert_eq!(breaks(One::<OpenPlace>::SCHEMA, One::<Place>::SCHEMA), ["One.Value type 0-1"]);

    assert_eq!(breaks(One::<OpenPlace>::SCHEMA, One::<BarePlace>::SCHEMA), [""; 0]);
    let default_got_a_tag = breaks!(
        { #[kafka(default)] A, #[kafka(fallback)] Other(TaggedFields) }
        => { #[kafka(tagged = 0)] A, #[kafka(fallback)] Other(TaggedFields) }
    );
    assert_eq!(default_got_a_tag, " default 0");
}
