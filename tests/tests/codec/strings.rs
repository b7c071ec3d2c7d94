//! Checks that all string types have the same encoding and the same errors, wherever they are in a
//! frame: a faster code path handles short ASCII text that is followed by more bytes.

use std::borrow::Cow;

use kafka_wire::{KafkaMessage, KafkaString};

macro_rules! message {
    ($name:ident $(<$de:lifetime>)?, $text:ty) => {
        #[derive(Debug, PartialEq, KafkaMessage)]
        #[kafka(data, versions = "0-1", flexible = "1+")]
        struct $name $(<$de>)? {
            #[kafka(name = "First")]
            first: $text,
            #[kafka(name = "Second")]
            second: Option<$text>,
            #[kafka(name = "Last")]
            last: $text,
        }
    };
}

message!(Inline, KafkaString);
message!(Owned, String);
message!(Borrowed<'a>, &'a str);
message!(Either<'a>, Cow<'a, str>);

/// Texts of lengths around those that the code treats specially, ASCII or not.
fn texts() -> Vec<String> {
    let lengths = [0, 1, 2, 3, 4, 7, 8, 9, 15, 16, 17, 22, 23, 24, 25, 31, 36, 125, 126, 127, 300];
    let mut texts: Vec<String> =
        lengths.iter().map(|length| "abcdefg".repeat(50)[..*length].into()).collect();
    texts.extend(
        ["ä", "aä", "€uro", "0123456789abcdefghijkä", "0123456789abcdefghijklä"].map(Into::into),
    );
    texts.extend(["\0", "a\0", "\u{7f}"].map(Into::into));
    texts
}

#[test]
fn all_string_types_encode_and_decode_the_same() {
    let texts = texts();
    for first in &texts {
        for last in &texts {
            for (version, second) in [(0, Some(last)), (1, None), (1, Some(first))] {
                let second = second.map(String::as_str);
                let owned = Owned {
                    first: first.clone(),
                    second: second.map(Into::into),
                    last: last.clone(),
                };
                let inline = Inline {
                    first: first.as_str().into(),
                    second: second.map(Into::into),
                    last: last.as_str().into(),
                };
                let bytes = owned.to_bytes(version).expect("it encodes");
                assert_eq!(inline.to_bytes(version), Ok(bytes.clone()));
                assert_eq!(inline.encoded_len(version), Ok(bytes.len()));
                assert_eq!(Inline::from_bytes(&bytes, version), Ok(inline));
                assert_eq!(Owned::from_bytes(&bytes, version), Ok(owned));
                let borrowed = Borrowed { first, second, last };
                assert_eq!(borrowed.to_bytes(version), Ok(bytes.clone()));
                assert_eq!(Borrowed::from_bytes(&bytes, version), Ok(borrowed));
            }
        }
    }
}

/// Inline text is written as a block that is larger than the text.
#[test]
fn encode_into_does_not_grow_a_buffer_with_enough_capacity() {
    let texts = texts();
    for first in &texts {
        for last in &texts {
            let (first, last) = (first.as_str().into(), last.as_str().into());
            let message = Inline { first, second: None, last };
            for version in [0, 1] {
                let Ok(bytes) = message.to_bytes(version) else { continue };
                for spare in [0, 1, 24, 25, 26, 200] {
                    let mut buf = Vec::with_capacity(bytes.len() + spare);
                    let capacity = buf.capacity();
                    message.encode_into(version, &mut buf).expect("it encodes");
                    assert_eq!(buf, bytes);
                    assert_eq!(buf.capacity(), capacity);
                }
            }
        }
    }
}

#[test]
fn all_string_types_agree_on_corrupt_and_truncated_input() {
    for text in ["", "c", "orders", "0123456789abcdefghijklmn", "ä"] {
        for version in 0..=1 {
            let message =
                Owned { first: "topic".into(), second: Some(text.into()), last: text.into() };
            let whole = message.to_bytes(version).expect("it encodes").to_vec();
            for at in 0..whole.len() {
                for other in [0, 1, 0x30, 0x7f, 0x80, 0xc3, 0xff] {
                    let mut changed = whole.clone();
                    if let Some(byte) = changed.get_mut(at) {
                        *byte = other;
                    }
                    assert_string_types_agree(&changed, version);
                }
                assert_string_types_agree(whole.get(..at).unwrap_or_default(), version);
            }
        }
    }
}

/// With enough bytes after it, the first byte of a longer length must not pass for a whole one.
#[test]
fn all_string_types_agree_on_padded_negative_and_huge_lengths() {
    let text = vec![1; 70_000];
    let lengths: [&[u8]; 7] =
        [&[0], &[0x80, 0], &[0x81, 0], &[0x80, 1], &[0x81, 0x80, 2], &[0xff, 0xfe], &[0xff, 0xff]];
    for length in lengths {
        for (version, before) in [(0, &[][..]), (0, &[0, 0]), (1, &[]), (1, &[1])] {
            assert_string_types_agree(&[before, length, &text].concat(), version);
        }
    }
    let padded_null = Inline::from_slice(&[1, 0x80, 0, 1, 0], 1).expect("Kafka accepts it");
    assert_eq!(padded_null.second, None);
}

/// Checks that all types decode the same text, or return the same error.
fn assert_string_types_agree(bytes: &[u8], version: i16) {
    fn debug_without_name(value: &impl std::fmt::Debug, name: &str) -> String {
        format!("{value:?}").replace(name, "")
    }
    let expected =
        debug_without_name(&Owned::from_slice(bytes, version).map_err(|e| e.to_string()), "Owned");
    let inline = Inline::from_slice(bytes, version).map_err(|e| e.to_string());
    assert_eq!(debug_without_name(&inline, "Inline"), expected, "{bytes:?}");
    let borrowed = Borrowed::from_slice(bytes, version).map_err(|e| e.to_string());
    assert_eq!(debug_without_name(&borrowed, "Borrowed"), expected, "{bytes:?}");
    let either = Either::from_slice(bytes, version).map_err(|e| e.to_string());
    assert_eq!(debug_without_name(&either, "Either"), expected, "{bytes:?}");
}

#[test]
fn option_of_kafka_string_has_no_size_overhead() {
    assert_eq!(size_of::<KafkaString>(), 24);
    assert_eq!(size_of::<Option<KafkaString>>(), 24);
}
