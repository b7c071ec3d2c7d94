//! Tests what may follow the closing brace of a schema file.

use std::path::Path;

use kafka_wire::schemas::Schemas;

#[test]
fn text_after_a_schema_is_rejected_only_for_a_quote_outside_comments() {
    let schema = r#"{"type": "data", "name": "Table", "validVersions": "0",
        "flexibleVersions": "none", "fields": []}"#;
    for (rest, is_accepted) in [
        ("]}", true),
        ("]} // the \"end\"", true),
        ("} // \"one\"\n] /* \"two\"\n */ } /", true),
        ("]} // a comment\n, {\"name\": \"Total\"}", false),
        ("]} /* a comment */ \"name\"", false),
        ("]} / \"name\"", false),
    ] {
        let text = format!("{schema}{rest}");
        let schemas = Schemas::parse_each([(Path::new("Table.json"), text.as_str())]);
        assert_eq!(schemas.errors().is_empty(), is_accepted, "{rest}: {:?}", schemas.errors());
    }
}
