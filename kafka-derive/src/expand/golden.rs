//! Compares the expansion of a three-field struct with golden files, so that reviews see changes.
//! `BLESS=1 cargo test -p kafka-derive golden` rewrites them.

use std::path::Path;

use crate::model::Goal;
use crate::validate::model_of;

fn expansion(goal: &str) -> String {
    let input = format!(
        "#[kafka(versions = \"1+\", optimize_for = {goal})]
        struct Epoch<'a> {{
            partition: i32,
            #[kafka(versions = \"2+\", nullable = \"3+\", default = \"none\")]
            leader: Option<&'a str>,
            #[kafka(tagged = 0, versions = \"2+\", default = -1)]
            offset: i64,
            unknown_tagged_fields: TaggedFields,
        }}"
    );
    let model = model_of(&input);
    let file = syn::parse2(super::imported(super::impls(&model), None)).expect("items");
    prettyplease::unparse(&file)
}

fn assert_matches_golden_file(goal: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("src/expand/golden/{goal}.txt"));
    let written = expansion(goal);
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(&path, &written).expect("a file to write");
    }
    let committed = std::fs::read_to_string(&path).expect("a file");
    assert!(written == committed, "{}: differs from the expansion:\n{written}", path.display());
}

#[test]
fn expansion_optimized_for_speed_equals_the_expected_file() {
    assert_matches_golden_file("speed");
}

#[test]
fn expansion_optimized_for_code_size_equals_the_expected_file() {
    assert_matches_golden_file("code_size");
}

/// The `cfg` condition keeps the straight-line items in release builds and drops them in debug
/// builds.
#[test]
fn default_expansion_omits_straight_line_code_in_debug_builds() {
    let condition = quote::quote!(#[cfg(not(debug_assertions))]).to_string();
    let mut model = model_of("struct Position { partition: i32, offset: i64 }");
    let speed = super::impls(&model).to_string();
    model.optimize_for = Goal::SpeedInRelease;
    let default = super::impls(&model).to_string();

    assert_eq!(default.replace(&format!("{condition} "), ""), speed);
    // `LAYOUT`, `from_block`, `to_block`, `decode` and `encode`
    assert_eq!(default.matches(&condition).count(), 5);
}
