//! Tests pasted text in various formats and encodings.

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use examples_support::hex::read;

use crate::explain::packets::{TcpFlow, pcap};
use crate::explain::text_formats::{DUMPS, LISTS, Print, STRINGS};
use crate::explain::{REQUEST, explain};

/// Random bytes, among them runs and what looks like hex, quotes and bars in a text column.
fn random(seed: u64) -> Vec<u8> {
    let mut state = seed;
    let mut below = |end: usize| {
        state =
            state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(state >> 33).expect("31 bits") % end
    };
    let any: Vec<u8> = (0..=255).collect();
    let sets: [&[u8]; 5] =
        [&any, &any, b"\0\0\0\x01\x09\x21", b"0123456789abcdef ", b"|*\\\"'[<: x"];
    let mut bytes = Vec::new();
    for _ in 0..=below(4) {
        let set = sets[below(sets.len())];
        match below(6) {
            0 => bytes.extend(vec![set[below(set.len())]; 4 + below(70)]),
            _ => bytes.extend((0..4 + below(20)).map(|_| set[below(set.len())])),
        }
    }
    bytes
}

fn framed(bytes: &[u8]) -> Vec<u8> {
    [&u32::try_from(bytes.len()).expect("small").to_be_bytes(), bytes].concat()
}

/// Bytes are read back unless the text is reported as ambiguous, which that of a frame seldom is.
fn round_trip(forms: &[(&str, Print)]) {
    for (name, print) in forms {
        let is_read = |bytes: Vec<u8>| {
            let text = print(&bytes);
            let read = read(&text);
            let is_ambiguous = read.as_ref().is_err_and(|error| error.contains("the text can be"));
            assert!(is_ambiguous || read == Ok(bytes), "{name}: {read:?}\n{text}");
            !is_ambiguous
        };
        let frames = (0..100).filter(|seed| is_read(framed(&random(*seed)))).count();
        let others = (100..200).filter(|seed| is_read([vec![1], random(*seed)].concat())).count();
        assert!(frames >= 95, "{name}: {frames} frames and {others} others");
    }
}

#[test]
fn parses_hex_dump_formats_back_to_the_original_bytes() {
    round_trip(&DUMPS);
}

#[test]
fn parses_byte_list_formats_back_to_the_original_bytes() {
    round_trip(&LISTS);
}

#[test]
fn parses_escaped_strings_back_to_the_original_bytes() {
    round_trip(&STRINGS);
}

#[test]
fn base64_input_gives_the_same_output_as_raw_bytes() {
    for seed in 0..6 {
        let bytes = framed(&random(seed));
        let shown = |input: &[u8]| explain(&["--show-secrets"], input).out;
        let wrapped: Vec<u8> =
            STANDARD.encode(&bytes).into_bytes().chunks(76).collect::<Vec<_>>().join(&b'\n');
        assert_eq!(shown(&wrapped), shown(&bytes), "seed {seed}");
        assert_eq!(
            shown(format!("\"{}\"", URL_SAFE_NO_PAD.encode(&bytes)).as_bytes()),
            shown(&bytes)
        );
    }
}

#[test]
fn all_text_formats_and_encodings_give_the_same_output() {
    let bytes = read(REQUEST).expect("hex");
    let expected = explain(&[], &bytes).out;
    for (name, print) in DUMPS.iter().chain(&LISTS).chain(&STRINGS) {
        let run = explain(&[], print(&bytes).as_bytes());
        assert_eq!((run.code, &run.out), (Some(0), &expected), "{name}: {}", run.err);
    }
    let dump = DUMPS[0].1(&bytes);
    let units = || "\u{feff}".encode_utf16().chain(dump.encode_utf16());
    for saved in [
        format!("\u{feff}{}", dump.replace('\n', "\r\n")).into_bytes(),
        dump.replace('\n', "\r").into_bytes(),
        dump.replace("00", "\x1b[1;37m00\x1b[0m").into_bytes(),
        units().flat_map(u16::to_le_bytes).collect(),
        units().flat_map(u16::to_be_bytes).collect(),
    ] {
        assert_eq!(explain(&[], &saved).out, expected, "{saved:?}");
    }
}

#[test]
fn reads_tshark_packet_dumps_and_base64_captures() {
    let mut flow = TcpFlow::new();
    flow.client(&read(REQUEST).expect("hex"), 10);
    let cooked = [8, 0, 0, 0, 0, 0, 0, 1, 0, 1, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0];
    let ethernet: Vec<Vec<u8>> = flow.segments.iter().map(|it| it.ethernet()).collect();
    let any: Vec<Vec<u8>> =
        flow.segments.iter().map(|it| [&cooked[..], &it.ip()].concat()).collect();
    let wireshark = DUMPS.iter().find(|(name, _)| *name == "Wireshark").expect("a form").1;
    let packet = |bytes: &Vec<u8>| {
        let joined = wireshark(b"bytes of several packets");
        format!("Frame (9 bytes):\n{}Reassembled TCP (24 bytes):\n{joined}\n", wireshark(bytes))
    };
    let tshark = |packets: &[Vec<u8>]| packets.iter().map(packet).collect::<String>();
    for text in [tshark(&ethernet), tshark(&any), STANDARD.encode(pcap(&ethernet, 1))] {
        let run = explain(&["--list"], text.as_bytes());
        assert_eq!(run.code, Some(0), "{}{text}", run.err);
        assert!(run.out.starts_with("packet 5, "), "{}", run.out);
        assert!(run.out.contains("EndQuorumEpochRequest v1, correlation id 7"), "{}", run.out);
    }
}

#[test]
fn parses_short_hex_and_decimal_snippets() {
    for (text, bytes) in [
        ("0x0, 0x3", &[0, 3][..]),
        ("0x00017FFF", &[0, 1, 0x7f, 0xff]),
        ("00:01:7f:ff", &[0, 1, 0x7f, 0xff]),
        (r"\x00 \x01", &[0, 1]),
        (r"\x0001", &[0, 1]),
        (r"\x00\x02ab", b"\0\x02ab"),
        ("0000 0001\n0002 0003", &[0, 0, 0, 1, 0, 2, 0, 3]),
        ("0000  0025  0001", &[0, 0, 0, 0x25, 0, 1]),
        ("0x0002 00 01", &[0, 2, 0, 1]),
        ("00000000 00 01", &[0, 0, 0, 0, 0, 1]),
        ("[0, 0, +10, 12]", &[0, 0, 10, 12]),
        ("{0, 10, 0x10}", &[0, 10, 16]),
        ("[1]", &[1]),
        ("0000000 01 02\n0000002 30 30 00", b"\x01\x0200\0"),
    ] {
        assert_eq!(read(text).as_deref(), Ok(bytes), "{text}");
    }
}

#[test]
fn parses_nodejs_buffer_json_as_decimal_bytes() {
    for text in [
        r#"{"type":"Buffer","data":[0,27]}"#,
        r#"{"data":[0,27],"type":"Buffer"}"#,
        r#"received {"value":{"type":"Buffer","data":[0,27]}}"#,
        "{\n  \"type\": \"Buffer\",\n  \"data\": [\n    0,\n    27\n  ]\n}",
        "{ type: 'Buffer', data: [ 0, 27 ] }",
        "<Buffer 00 1b>",
    ] {
        assert_eq!(read(text), Ok(vec![0, 27]), "{text}");
    }
    // Rust's `{:x?}` prints hex numbers in this form.
    assert!(read("Buffer { data: [0, 27] }").is_err_and(|error| error.contains("ambiguous")));
}

#[test]
fn rejects_malformed_text_instead_of_reading_it_as_binary() {
    for (text, problem) in [
        (&b"the broker closed the connection\n"[..], "line 1, column 1: 't' is not a hex digit"),
        (b"00 00 00 0e\n00 l2 00 00\n", "line 2, column 4: 'l' is not a hex digit"),
        (b"0000  00 00 00 0e\n0004  00 12 0O 00\n", "line 2, column 14: 'O' is not a hex digit"),
        (
            b"0000  00 00 00 0e\n0008  00 12 00 00\n",
            "line 2, column 1: this offset does not follow",
        ),
        (b"0000  00 00 00 0e\n*\n", "the last * must be followed by an offset"),
        (b"0000  00 00 00 0e\n*\nffffffff\n", "line 3, column 1: the dump has more than 64 MiB"),
        (b"0000000 0100 0302\n0000004\n", "can be bytes in order or words with swapped bytes"),
        (b"00000000: 64636261 68676665      abcdefgh\n", "the words are swapped"),
        (b"00000000  00 01\n    00000000  02 03\n", "line 2, column 5: the indentation changes"),
        (b"00 00 00 0e 00 12 00 00 00 00 00 07\n00 04 74 65 73 \x01 74\n", "line 2, column 16"),
        (b"[0, 0, 10, 12]", "can be decimal numbers or hex numbers"),
        (b"[0, 0, 300, 12]", "line 1, column 8: this number is not a byte"),
        (b"<Buffer 00 00 00 21 ... 12 more bytes>", "column 21: the list was truncated"),
        (br#"write(3, "\0\0\0!"..., 37)"#, "run strace with a larger -s"),
        (br"b'\x00\x0g'", "line 1, column 7: this escape"),
        (b"```\n```\n", "no byte values found in the text"),
    ] {
        let run = explain(&[], text);
        assert_eq!((run.code, run.out.as_str()), (Some(2), ""), "{}", text.escape_ascii());
        assert!(run.err.contains(problem), "{problem}: {}", run.err);
        assert!(run.err.contains("a list of numbers, an escaped string or base64"), "{}", run.err);
    }
    let run = explain(&[], b"Verbindung geschlo\xdfen\n");
    assert_eq!((run.code, run.out.as_str()), (Some(2), ""), "{}", run.err);
}

#[test]
fn latin1_and_utf16_without_a_bom_get_advice() {
    let unmarked: Vec<u8> = REQUEST.encode_utf16().flat_map(u16::to_be_bytes).collect();
    for saved in [unmarked, [b"# M\xfcller\n", REQUEST.as_bytes()].concat()] {
        let run = explain(&[], &saved);
        assert_eq!(
            run.err,
            "explain: standard input: line 1 is not valid UTF-8; save it as UTF-8\n"
        );
    }
}
