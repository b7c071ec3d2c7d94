//! Tests the HTML of trees.

#![allow(clippy::indexing_slicing, reason = "a missing node fails the test")]

use std::{env, fs};

use kafka_wire::inspect::{Tree, sample_frame};
use kafka_wire::messages::{EndQuorumEpochRequest, EndQuorumEpochResponse};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::{DecodeOptions, KafkaMessage};

/// Extracts the text of each node.
fn nodes(html: &str) -> Vec<String> {
    let items = html.split("<p>").skip(1).filter_map(|item| item.split_once("</p>"));
    items.map(|(item, _)| text(item)).collect()
}

fn text(html: &str) -> String {
    let (mut text, mut in_tag) = (String::new(), false);
    for letter in html.chars() {
        match letter {
            '<' => in_tag = true,
            '>' => in_tag = false,
            letter if !in_tag => text.push(letter),
            _ => {}
        }
    }
    text.replace("&quot;", "\"").replace("&lt;", "<").replace("&amp;", "&")
}

#[test]
fn renders_request_as_hex_dump_and_field_tree() {
    let schema = EndQuorumEpochRequest::SCHEMA;
    let frame = sample_frame(schema, 1).expect("it has version 1");
    let tree = Tree::request_frame(schema, &frame, &DecodeOptions::default());
    let html = pages::bytes_and_tree(&tree).into_string();
    let nodes = nodes(&html);
    assert_eq!(nodes.len(), tree.nodes().len());
    assert_eq!(
        nodes[11],
        "Topics []TopicData 1 element 0x10, 39B Topics of the log that loses its leader: only \
         __cluster_metadata in Kafka"
    );

    let (_, hex) = html.split_once("<pre class=\"hex\">").expect("bytes");
    let (hex, _) = hex.split_once("</pre>").expect("their end");
    let rows: Vec<String> = text(hex).lines().map(str::to_owned).collect();
    assert_eq!(rows.len(), 5);
    assert_eq!(rows[0], "      0  1  2  3  4  5  6  7  8  9  A  B  C  D  E  F");
    assert_eq!(rows[1], "0000 00 00 00 3a 00 36 00 01 00 00 00 00 00 00 00 01");
    assert!(hex.contains("<i class=\"f\">00 00 00 3a</i> <i class=\"h\">00 36</i>"), "{hex}");
}

#[test]
fn rendered_end_quorum_epoch_trees_match_the_reference_layout() {
    let layout = include_str!("../../../tests/data/reference_layout.jsonl");
    let layout = layout.lines().map(|line| serde_json::from_str(line).expect("a line of JSON"));
    let layout: Vec<serde_json::Value> = layout.collect();
    let (request, response) = (EndQuorumEpochRequest::SCHEMA, EndQuorumEpochResponse::SCHEMA);
    let frames = [request, response].map(|schema| sample_frame(schema, 1).expect("a version"));
    let options = DecodeOptions::default();
    let trees = [
        Tree::request_frame(request, &frames[0], &options),
        Tree::response_frame(response, &frames[1], 1, &options),
    ];
    let html = trees.iter().map(|tree| pages::bytes_and_tree(tree).into_string());
    let ours: Vec<String> = html.flat_map(|html| nodes(&html)).collect();
    assert_eq!((ours.len(), layout.len()), (59, 59));
    for (ours, row) in ours.iter().zip(&layout) {
        let part = |key: &str, before: &str| {
            row[key].as_str().map_or_default(|text| format!("{before}{text}"))
        };
        let location =
            format!(" 0x{:02x}, {}B", row["offset"].as_u64().expect("a number"), row["size"]);
        let row =
            format!("{}{}{}{location}", part("name", ""), part("type", " "), part("value", " "));
        assert!(ours.starts_with(&row), "{ours}\n{row}");
    }
}

#[test]
fn marks_decode_error_at_offending_byte() {
    let schema = EndQuorumEpochResponse::SCHEMA;
    // The tag section announces a tag and ends.
    let bytes = [0, 74, 1, 1];
    let tree = Tree::body(schema, &bytes, 1, &DecodeOptions::default());
    let html = pages::bytes_and_tree(&tree).into_string();
    let nodes = nodes(&html);
    let error = format!("error: {}", tree.error().expect("it is cut short"));
    assert_eq!(nodes.last(), Some(&error));
    assert!(html.contains("><li class=\"e\"><p>error: "));
    assert!(html.contains("<i class=\"t\" data-bad>01</i>"), "{html}");

    let tree = Tree::body(schema, &[0, 74, 2, 2, 0xff, 1, 0], 1, &DecodeOptions::default());
    let html = pages::bytes_and_tree(&tree).into_string();
    let unread = "<i class=\"e\" data-bad>02</i> <i class=\"e\">ff 01 00</i>";
    assert!(html.contains(unread), "{html}");
    assert_eq!(html.matches("<ul").count(), html.matches("</ul>").count());
}

#[test]
fn batches_and_records_have_distinct_colors() {
    let mut batch = RecordBatchBuilder::new(BatchOptions::new()).expect("options");
    batch.append(0, None, Some(b"\xca\xfe"), &[]).expect("a record");
    let bytes = batch.build().expect("a batch");
    let html =
        pages::bytes_and_tree(&Tree::batches(&bytes, &DecodeOptions::default())).into_string();
    for expected in [
        r#"<span class="a">record batch</span> <span class="r">record</span>"#,
        r#"<li class="a"><p><b>Magic</b>"#,
        r#"<li class="r"><p><b>Value</b>"#,
        r#"<i class="r">04 ca fe</i>"#,
    ] {
        assert!(html.contains(expected), "{expected} in {html}");
    }
}

#[test]
fn escapes_html_in_title_and_field_values() {
    let schema = EndQuorumEpochRequest::SCHEMA;
    let bytes = b"\x12<img src=x onerr=\x01\x01\x00";
    let tree = Tree::body(schema, bytes, 1, &DecodeOptions::default());
    let page = pages::document("<b>", &pages::bytes_and_tree(&tree)).into_string();
    assert!(page.contains("&lt;img src=x"), "{page}");
    assert!(!page.contains("<img") && !page.contains("<b></"), "{page}");
}

#[test]
fn length_and_tagged_fields_rows_have_descriptions() {
    let schema = EndQuorumEpochRequest::SCHEMA;
    let frame = sample_frame(schema, 1).expect("it has version 1");
    let tree = Tree::request_frame(schema, &frame, &DecodeOptions::default());

    let nodes = nodes(&pages::bytes_and_tree(&tree).into_string());
    assert!(nodes[8].starts_with("tagged_fields uvarint 0 0x0e, 1B How many optional fields"));
    assert!(nodes[12].starts_with("length uvarint 2 (compact, n+1) 0x10, 1B How many elements"));
}

/// `BLESS=1 cargo test -p pages --test tree` draws the picture again.
#[test]
fn checked_in_svg_matches_the_rendered_end_quorum_epoch_frame() {
    // What a resigning leader among Kafka's own controllers sent.
    let frame = b"\0\0\0\x7f\0\x36\0\x01\0\0\0\x58\0\x0draft-client-1\0\
        \x17abcdefghijklmnopqrstuv\x02\x13__cluster_metadata\x02\0\0\0\0\0\0\0\x01\0\0\0\x03\x03\
        \0\0\0\x02\x43\x97\x17\x3c\x07\x72\x48\x91\xb3\x93\x21\x6f\x10\xfe\x12\xd1\0\
        \0\0\0\x03\x43\x97\x17\x3c\x07\x72\x48\x91\xb3\x93\x21\x6f\x10\xfe\x12\xd2\0\
        \0\0\x01\0";
    let tree = Tree::request_frame(EndQuorumEpochRequest::SCHEMA, frame, &DecodeOptions::default());
    assert_eq!(tree.error(), None);

    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/end-quorum-epoch.svg");
    let picture = pages::picture(&tree).into_string() + "\n";
    assert!(!picture.contains("var("), "librsvg draws a variable as black");
    if env::var_os("BLESS").is_some() {
        fs::write(path, &picture).expect("docs/ is writable");
    }
    let stored = fs::read_to_string(path).expect("the picture");
    assert!(stored == picture, "the picture is outdated; run this test with BLESS=1");
}
