//! The evolution check, against parsing the two schemas that it compares.

use std::hint::black_box;

use ours::evolution::compare;
use ours::schemas::OwnedMessage;
use peers::row::{Input, Row, SCALES, is_wanted};

const CALL: &str = "evolution::compare";


pub fn time() {
    check("a tagged field is added", |fields| schema("Field", fields + 1));
    check("every field is renamed", |fields| schema("Renamed", fields));
}

fn check(name: &'static str, changed: fn(usize) -> String) {
        if !is_wanted(CALL, name) {
        return;
    }
    for scale in SCALES {
        let texts = [schema("Field", 10 * scale), changed(10 * scale)];
        let parse = || black_box(&texts).each_ref().map(|text| OwnedMessage::parse(text).unwrap());
        let [old, new] = parse();
        let input = Input { name, scale, bytes: texts[0].len() };
        Row::new(CALL, input, || compare(black_box(&old), &new))
            .against("parsing both schemas", parse)
            .print();
    }
}

/// A message with `count` fields, of which every second one is tagged.
fn schema(prefix: &str, count: usize) -> String {
    let field = |number: usize| {
        let tag = match number % 2 {
            0 => format!(r#", "taggedVersions": "0+", "tag": {}"#, number / 2),
            _ => String::new(),
        };
        format!(r#"{{"name": "{prefix}{number}", "type": "int32", "versions": "0+"{tag}}}"#)
    };
    let fields: Vec<String> = (0..count).map(field).collect();
    format!(
        r#"{{"type": "data", "name": "Wide", "validVersions": "0-3", "flexibleVersions": "0+", "fields": [{}]}}"#,
        fields.join(",\n")
    )
}
