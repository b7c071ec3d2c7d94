//! Tests that no build reports the version of an earlier release.

fn parse(version: &str) -> Vec<u32> {
    version.split('.').map(|part| part.parse().expect("a version such as 0.1.4")).collect()
}

/// The version of the changelog section that starts with this commit.
fn version_of(commit: &str) -> &'static str {
    let start = format!("Commit `{}`", &commit[..8]);
    let sections = include_str!("../../../CHANGELOG.md").split("\n## ");
    let (version, _) = sections
        .filter_map(|section| section.split_once("\n\n"))
        .find(|(_, text)| text.starts_with(&start))
        .unwrap_or_else(|| panic!("no section of the changelog starts with: {start}"));
    version
}

#[test]
fn crate_version_is_greater_than_the_newest_release() {
    let current = env!("CARGO_PKG_VERSION");
    let newest = version_of(include_str!("../../../.ci/release"));
    assert!(parse(current) > parse(newest), "{newest} is released; raise the version {current}");
}
