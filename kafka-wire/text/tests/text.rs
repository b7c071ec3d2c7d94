//! Also run under Miri: `cargo +nightly miri test -p kafka-text`.
#![allow(clippy::indexing_slicing, reason = "tests fail by panicking")]

use std::collections::hash_map::DefaultHasher;
use std::hash::{Hash, Hasher};

use kafka_text::{INLINE, Text, ascii, ascii_prefix};

/// Texts of every length around the inline limit, with characters of one to four bytes.
fn texts() -> Vec<String> {
    let mut texts = Vec::new();
    for characters in ["abcdefghijklmnopqrstuvwxyz", "äöü", "€漢字", "🦀", "a🦀bä€", "\0"]
    {
        let mut text = String::new();
        texts.push(text.clone());
        for character in characters.chars().cycle() {
            text.push(character);
            if text.len() > 40 {
                break;
            }
            // Miri is slow, so it tests only the lengths around which the code branches.
            if !cfg!(miri) || matches!(text.len(), 1 | 3 | 4 | 7..=9 | 16 | 17 | 22..=25) {
                texts.push(text.clone());
            }
        }
    }
    texts
}

#[test]
fn text_round_trips_through_str_and_string() {
    for text in texts() {
        let value = Text::from(text.as_str());
        assert_eq!(value.as_str(), text);
        assert_eq!(Text::from(text.clone()).as_str(), text);
        assert_eq!(String::from(value.clone()), text);
        let moved = [Some(value), None];
        assert_eq!(moved.iter().flatten().map(Text::as_str).collect::<Vec<_>>(), [text]);
    }
}

#[test]
fn from_static_does_not_copy_and_equals_an_owned_copy() {
    for text in ["", "short", "a text that is too long to be inline, with 🦀"] {
        let value = Text::from_static(text);
        let clone = value.clone();
        drop(value);
        assert!(std::ptr::eq(clone.as_str(), text));
        assert_eq!(clone, Text::from(text));
    }
}

#[test]
fn clones_outlive_their_originals() {
    for text in texts() {
        let first = Text::from(text.as_str());
        let second = first.clone();
        let third = second.clone();
        drop(first);
        assert_eq!(second.as_str(), text);
        drop(second);
        assert_eq!(third.as_str(), text);
    }
}

#[test]
fn clone_shares_long_text_and_copies_short_text() {
    let long = Text::from("a".repeat(INLINE + 1));
    assert_eq!(long.as_str().as_ptr(), long.clone().as_str().as_ptr());
    let short = Text::from("a".repeat(INLINE));
    assert_ne!(short.as_str().as_ptr(), short.clone().as_str().as_ptr());
}

#[test]
fn text_can_be_sent_and_cloned_across_threads() {
    for text in ["short".to_owned(), "long".repeat(20)] {
        let value = Text::from(text.as_str());
        std::thread::scope(|scope| {
            for _ in 0..3 {
                let value = value.clone();
                scope.spawn(move || assert_eq!(value.as_str().len(), value.clone().as_str().len()));
            }
            assert_eq!(value.as_str(), text);
        });
    }
}

#[test]
fn ascii_prefix_ignores_trailing_bytes() {
    for text in texts() {
        let trailing_lengths: &[usize] = if cfg!(miri) { &[0, 24] } else { &[0, 1, 8, 23, 24, 60] };
        for &trailing in trailing_lengths {
            for other in [0, b'a', 0xff] {
                let bytes = [text.as_bytes(), &vec![other; trailing]].concat();
                let is_eligible = bytes.len() >= 24 && text.is_ascii();
                let inline = (is_eligible && text.len() <= INLINE).then_some(text.as_str());
                let found = Text::from_ascii_prefix(&bytes, text.len());
                assert_eq!(found.as_ref().map(Text::as_str), inline);
                if let Some(found) = found {
                    assert_eq!(found, Text::from(text.as_str()));
                }
                let borrowed = (is_eligible && text.len() <= 24).then_some(text.as_str());
                assert_eq!(ascii_prefix(&bytes, text.len()), borrowed);
            }
        }
        let found = Text::from_utf8(text.as_bytes());
        assert_eq!(found, Some(Text::from(text.as_str())));
        assert_eq!(ascii(text.as_bytes()), text.is_ascii().then_some(text.as_str()));
    }
}

#[test]
fn from_utf8_rejects_a_truncated_multibyte_character() {
    for before in 0..=2 * INLINE {
        let text = "a".repeat(before) + "é";
        let found = Text::from_utf8(text.as_bytes());
        assert_eq!(found.as_ref().map(Text::as_str), Some(&*text));
        let mut cut = text.into_bytes();
        cut.pop();
        assert_eq!(Text::from_utf8(&cut), None);
    }
}

#[test]
fn ascii_prefix_rejects_out_of_range_length() {
    for length in [24, 25, 48, 49, usize::MAX] {
        assert_eq!(Text::from_ascii_prefix(&[b'a'; 23], length), None);
        assert_eq!(ascii_prefix(&[b'a'; 23], length), None);
    }
    assert_eq!(ascii_prefix(&[b'a'; 100], 25), None);
}

#[test]
fn ascii_prefix_rejects_non_ascii_byte_at_any_position() {
    for length in 0..24 {
        for bad in 0..24 {
            let mut bytes = [b'a'; 24];
            bytes[bad] = 0x80;
            assert_eq!(Text::from_ascii_prefix(&bytes, length).is_some(), bad >= length);
            assert_eq!(ascii_prefix(&bytes, length).is_some(), bad >= length);
        }
    }
}

#[test]
fn ascii_rejects_non_ascii_byte_anywhere_in_long_text() {
    for length in [15, 16, 17, 31, 32, 33, 63, 64, 65] {
        assert!(ascii(&vec![0x7f; length]).is_some());
        for bad in 0..length {
            let bytes: Vec<u8> = (0..length).map(|at| if at == bad { 0x80 } else { 0 }).collect();
            assert_eq!(ascii(&bytes), None);
        }
    }
}

#[test]
fn texts_compare_and_hash_as_str() {
    fn hash(value: &impl Hash) -> u64 {
        let mut hasher = DefaultHasher::new();
        value.hash(&mut hasher);
        hasher.finish()
    }
    let texts = texts();
    for (a, b) in texts.iter().zip(texts.iter().skip(1)) {
        let (x, y) = (Text::from(a.as_str()), Text::from(b.as_str()));
        assert_eq!(x == y, a == b);
        assert_eq!(x.cmp(&y), a.cmp(b));
        assert_eq!(hash(&x), hash(&a.as_str()));
        assert_eq!(format!("{x:?}"), format!("{a:?}"));
    }
    assert_eq!(Text::new(), Text::from(""));
    assert_eq!(Text::default().as_str(), "");
}
