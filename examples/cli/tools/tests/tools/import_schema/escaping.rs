//! Text in a schema cannot inject code or markup into the generated Rust.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "what is missing fails the test")]

use std::path::Path;

use examples_support::escape;
use kafka_wire_tools::import_schema::{Options, Schemas, output};
use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use serde_json::{Value, json};

use crate::import_schema::support::project::Project;
use crate::import_schema::support::schema::message;
use crate::import_schema::support::test_dir::{DISK, DISK_IN_RUST, TestDir};

#[rustfmt::skip]
const PIECES: &[&str] = &[
    " ", " ", " ", " ", "\n", "\r", "\t", "    ", "word", "1", "é", "```", "~~~", "`", "<script>", "</",
    "<!--", ">", "[a]", "(b)", "[^1]", "!", ":", "&lt;", "&#60;", "*", "_", "#", "-", "+", "=", "---", "1.",
    "2)", "|", "\\", "\"", "*/", "//!", "\0", "\x1b[2J", "\u{7f}", "\u{85}", "\u{9b}", "\u{2028}",
    "\u{202e}", "\u{2066}", "\u{feff}",
];

/// Texts from a fixed seed. Long words push the piece after them to the start of a line.
fn hostile_texts(count: usize) -> Vec<String> {
    let mut state = 0x2545_f491_u32;
    let mut below = move |limit: usize| {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (state >> 8) as usize % limit
    };
    let long = format!(" {} ", "x".repeat(92));
    let mut text = |_| -> String {
        let pieces = 1 + below(12);
        (0..pieces)
            .map(|_| PIECES.get(below(PIECES.len() + 12)).copied().unwrap_or(&long))
            .collect()
    };
    (0..count).map(&mut text).collect()
}

/// What rustdoc shows for a comment, which must be one paragraph of text.
fn rendered_text(comment: &str) -> String {
    use pulldown_cmark::Options as With;
    let like_rustdoc = With::ENABLE_TABLES
        | With::ENABLE_FOOTNOTES
        | With::ENABLE_STRIKETHROUGH
        | With::ENABLE_TASKLISTS;
    let text = |event| match event {
        Event::Text(text) => text.into_string(),
        Event::SoftBreak => " ".into(),
        Event::Start(Tag::Paragraph) | Event::End(TagEnd::Paragraph) => String::new(),
        markup => panic!("{markup:?} in {comment:?}"),
    };
    Parser::new_ext(comment, like_rustdoc).map(text).collect()
}

fn schemas(texts: &[String]) -> Schemas {
    let field = |(i, text): (usize, &String)| json!({"name": format!("F{i}"), "type": "string", "versions": "0+", "about": text, "default": text.replace('\\', "").replace(['"', '\n', '\r'], "")});
    let fields: Value = texts.iter().enumerate().map(field).collect();
    let schemas = Schemas::parse([(Path::new("m.json"), &*message("Report", fields).to_string())]);
    assert_eq!(schemas.errors(), []);
    schemas
}

#[test]
fn markup_in_about_text_renders_literally_and_compiles() {
    let project = Project::new("hostile_texts");
    let options = Options { out: project.src.join("messages"), ..Options::default() };
    let texts = hostile_texts(5000);
    let rust = schemas(&texts).files(&options).unwrap().swap_remove(0).text;
    assert_eq!(escape::lines(&rust), rust);
    let (_, fields) = rust.split_once("pub struct Report {\n").unwrap();
    let fields: Vec<&str> = fields.split(": KafkaString,\n").collect();
    assert_eq!(fields.len(), texts.len() + 1);
    for (text, field) in texts.iter().zip(fields) {
        let lines: Vec<&str> = field.lines().filter_map(|it| it.strip_prefix("    /// ")).collect();
        let words: Vec<&str> = text.split_whitespace().collect();
        assert_eq!(rendered_text(&lines.join("\n")), escape::line(&words.join(" ")), "{text:?}");
    }

    let few = schemas(&texts[..150]);
    output::write(&few.files(&options).unwrap()).unwrap();
    project.compiles("pub mod messages;\n");
    assert!(few.files(&options).unwrap().iter().all(|file| !file.differs()));
}

#[test]
fn reimport_escapes_html_from_the_schema_but_not_in_hand_edited_docs() {
    let dir = TestDir::new("stored_text");
    dir.write("schemas/DiskReport.json", &DISK.replace("Who reports.", "<script>"));
    for (stored, kept) in [("<script>", r"\<script\>"), ("`Mine`, <b>", "`Mine`, <b>")] {
        dir.write("rust/disk_report.rs", &DISK_IN_RUST.replace("Who reports.", stored));
        assert!(dir.import(&[]).status.success());
        assert_eq!(dir.read("rust/disk_report.rs"), DISK_IN_RUST.replace("Who reports.", kept));
    }
}

#[test]
fn only_flag_rejects_an_invalid_name_in_the_selected_module() {
    let dir = TestDir::new("hostile_name");
    dir.write("schemas/A.json", DISK);
    dir.write("schemas/B.json", &DISK.replace("DiskReport", "disk\\nreport"));
    assert_eq!(dir.import(&["--only", "DiskReport"]).status.code(), Some(1));
    assert!(!dir.path.join("rust").exists());
}
