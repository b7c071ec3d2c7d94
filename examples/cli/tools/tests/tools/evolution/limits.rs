//! Deep and wide schemas are either compared completely or rejected.

use kafka_wire::evolution::{Rule, compare};
use kafka_wire::schemas::OwnedMessage;
use serde_json::{Value, json};

use crate::evolution::support::owned;

fn field(name: &str, ty: &str) -> Value {
    json!({"name": name, "type": ty, "versions": "0+"})
}

fn message(fields: Vec<Value>, common: Vec<Value>) -> Value {
    json!({
        "type": "data", "name": "Report", "validVersions": "0", "flexibleVersions": "0+",
        "fields": fields, "commonStructs": common,
    })
}

/// A message with `depth` structs inside each other, which holds each of `held`.
fn chain(depth: usize, innermost: &str, held: &[usize]) -> Value {
    let link = |i: usize| {
        let ty = if i + 1 == depth { innermost.to_owned() } else { format!("S{}", i + 1) };
        json!({"name": format!("S{i}"), "versions": "0+", "fields": [field("Next", &ty)]})
    };
    let fields = held.iter().map(|i| field(&format!("F{i}"), &format!("S{i}")));
    message(fields.collect(), (0..depth).map(link).collect())
}

#[test]
fn compares_63_nesting_levels_and_rejects_more() {
    let [old, new] = ["int32", "string"].map(|ty| owned(&chain(63, ty, &[0])));
    assert_eq!(compare(&old, &new)[0].rule, Rule::Type);
    for deeper in [chain(64, "int32", &[0]), chain(64, "int32", &[40, 0]), chain(10_000, "S0", &[])]
    {
        let error = OwnedMessage::parse(&deeper.to_string()).unwrap_err();
        assert_eq!(error.reason, "structs can be nested at most 63 deep; flatten the message");
    }
}

#[test]
fn compare_detects_renames_and_moves_among_4000_fields() {
    let wide = |prefix: &str, numbers: &mut dyn Iterator<Item = usize>| {
        let fields = numbers.map(|i| field(&format!("{prefix}{i}"), "int32"));
        owned(&message(fields.collect(), Vec::new()))
    };
    let old = wide("F", &mut (0..4000));
    assert_eq!(compare(&old, &old), []);
    let renamed = compare(&old, &wide("G", &mut (0..4000)));
    assert_eq!(renamed.len(), 4000);
    assert_eq!((&*renamed[3999].field, &*renamed[3999].text), ("F3999", "was renamed to G3999"));
    let reversed = compare(&old, &wide("F", &mut (0..4000).rev()));
    assert_eq!(reversed.len(), 3999);
    assert!(reversed.iter().all(|it| it.rule == Rule::FieldMoved && it.text.ends_with(" others")));
}
