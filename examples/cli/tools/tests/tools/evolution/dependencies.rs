//! Tests `--crate` with each way to depend on the library. The library and `serde_json` are stubs,
//! and the registries are local directories, so the builds are small and need no network.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const SCHEMA: &str = r#"{"type": "data", "name": "Empty", "validVersions": "0",
    "flexibleVersions": "none", "fields": []}"#;
const LIBRARY_MANIFEST: &str = "[lib]\nname = 'kafka_wire'\n[features]\ninspect = []";
const LIBRARY: &str = r#"
    pub struct MessageSchema;
    impl MessageSchema { pub fn name(&self) -> &str { "Empty" } }
    pub static SCHEMAS: &[&MessageSchema] = &[&MessageSchema];
    #[cfg(feature = "inspect")]
    pub mod inspect { pub fn schema_json(_: &crate::MessageSchema) -> &str { JSON } }
"#;
const SERDE_JSON: &str = r#"
    pub fn to_string((a, b): &(&str, &str)) -> Option<String> { Some(format!("{:?}", [a, b])) }
"#;
const CONFIG: &str = "
    registries.private.index = 'sparse+https://registry.invalid/'
    [source]
    crates-io.replace-with = 'public-stub'
    public-stub.directory = 'public'
    private = { registry = 'sparse+https://registry.invalid/', replace-with = 'private-stub' }
    private-stub.directory = 'private'
";

/// A directory with the crate `user`, two registries, and the git repository `library`.
struct Project(PathBuf);

impl Project {
    fn new(name: &str) -> Self {
        let project = Self(Path::new(env!("CARGO_TARGET_TMPDIR")).join("dependencies").join(name));
        let _ = fs::remove_dir_all(&project.0);
        project.write(".cargo/config.toml", CONFIG);
        project.write("old/Empty.json", SCHEMA);
        project.package("public/serde_json", "serde_json", "", SERDE_JSON);
        project.package("public/unrelated", "kafka-wire", "", "");
        project.library("public/library", "acme-kafka-wire");
        project.library("private/library", "private-wire");
        project.library("library", "kafka-wire");
        project.git("init --initial-branch fix/a+é");
        project.git("add Cargo.toml src");
        project.git("commit -m first");
        project.git("tag v1+a");
        project
    }

    /// Writes a file, replacing `GIT` with the quoted URL of the repository.
    fn write(&self, path: &str, text: &str) {
        let url = format!("'file://{}/library'", self.0.display());
        let path = self.0.join(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text.replace("GIT", &url)).unwrap();
    }

    fn package(&self, path: &str, name: &str, tables: &str, code: &str) {
        let package = format!("[package]\nname = '{name}'\nversion = '1.0.0'\nedition = '2024'");
        self.write(&format!("{path}/Cargo.toml"), &format!("{package}\n{tables}"));
        self.write(&format!("{path}/src/lib.rs"), code);
        self.write(&format!("{path}/.cargo-checksum.json"), r#"{"files": {}}"#);
    }

    fn library(&self, path: &str, name: &str) {
        self.package(
            path,
            name,
            LIBRARY_MANIFEST,
            &LIBRARY.replace("JSON", &format!("{SCHEMA:?}")),
        );
    }

    /// Runs a program that must succeed, and returns its output.
    fn run(&self, program: &str, arguments: &str) -> String {
        let mut command = Command::new(program);
        command.args(arguments.split(' ')).current_dir(&self.0).env_remove("CARGO_NET_OFFLINE");
        command
            .env("CARGO_HOME", self.0.join("home"))
            .env("CARGO_TARGET_DIR", self.0.join("target"));
        let output = command.env("GIT_CONFIG_GLOBAL", self.0.join("gitconfig")).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    fn git(&self, arguments: &str) -> String {
        self.run("git", &format!("-C library -c user.name=test -c user.email=test {arguments}"))
    }

    fn compare(&self, dir: &str, library: &str) {
        let arguments = format!("evolution old --crate {dir} --schemas {library}::SCHEMAS");
        self.run(crate::PROGRAM, &arguments);
    }

    /// Checks a crate that has these dependencies and re-exports the schemas of `library`.
    fn check(&self, library: &str, dependencies: &str) {
        println!("{dependencies}");
        let tables = format!("[workspace]\n[dependencies]\n{dependencies}");
        self.package("user", "user", &tables, &format!("pub use {library}::SCHEMAS;"));
        self.compare("user", "user");
    }
}

#[test]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn schema_export_builds_with_git_dependency_by_branch_tag_or_rev() {
    let project = Project::new("git");
    let commit = project.git("rev-parse HEAD");
    let rev = |length: usize| format!(", rev = '{}'", &commit[..length]);
    for reference in ["", ", branch = 'fix/a+é'", ", tag = 'v1+a'", &rev(8), &rev(40)] {
        project.check("kafka_wire", &format!("kafka-wire = {{ git = GIT{reference} }}"));
    }
}

#[test]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn schema_export_uses_the_locked_commit_after_the_git_branch_moves() {
    let project = Project::new("moved");
    project.check("kafka_wire", "kafka-wire.git = GIT");
    project.write("library/src/lib.rs", "does not compile");
    project.git("commit -am second");
    project.compare("user", "user");
}

#[test]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn schema_export_finds_renamed_kafka_wire_by_path_or_registry() {
    let project = Project::new("renamed");
    project.check("kafka_wire", "acme-kafka-wire = '1'");
    project.check("kafka_wire", "acme-kafka-wire.path = '../public/library'");
    project.check("kafka_wire", "private-wire = { version = '1', registry = 'private' }");
    project.check("wire", "wire = { package = 'acme-kafka-wire', version = '1' }");
    project.write("public/Cargo.toml", "workspace.members = ['library']");
    project.compare("public/library", "kafka_wire");
}

#[test]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn schema_export_builds_with_both_git_and_registry_kafka_wire_dependencies() {
    let project = Project::new("others");
    project.check("wire", "kafka-wire = '1'\nwire = { package = 'kafka-wire', git = GIT }");
    let (tables, code) = ("[dependencies]\nkafka-wire.git = GIT", "pub use kafka_wire::*;");
    project.package("user/member", "member", tables, code);
    project.check("member", "member.path = 'member'\n[dev-dependencies]\nacme-kafka-wire = '1'");
    project.compare("user/member", "member");
}

#[test]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn patches_in_the_cargo_config_apply_to_the_schema_export_build() {
    let project = Project::new("patches");
    project.library("local", "kafka-wire");
    let patch = "[patch.GIT]\nwire = { package = 'kafka-wire', path = 'local' }";
    project.write(".cargo/config.toml", &format!("{CONFIG}{patch}"));
    project.check("kafka_wire", "kafka-wire.git = GIT");
}

#[test]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn schema_export_uses_vendored_git_dependency_without_its_repository() {
    let project = Project::new("vendored");
    project.check("kafka_wire", "kafka-wire.git = GIT\nserde_json = '1'");
    let config =
        project.run("cargo", "vendor --respect-source-config --manifest-path user/Cargo.toml");
    project.write(".cargo/config.toml", &config);
    for dir in ["library", "home"] {
        fs::remove_dir_all(project.0.join(dir)).unwrap();
    }
    project.compare("user", "user");
}

#[test]
#[cfg(unix)]
#[ignore = "runs cargo; part of `.ci/run crate-as-schemas`"]
fn schema_export_finds_the_crate_through_a_symlink() {
    let project = Project::new("symlink");
    project.check("kafka_wire", "kafka-wire.path = '../library'");
    std::os::unix::fs::symlink("user", project.0.join("link")).unwrap();
    project.compare("link", "user");
}
