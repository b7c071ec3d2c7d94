//! Checks the per-thread buffer behind `to_bytes`, `to_segments` and `Writer::append_to`.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::cell::Cell;
use std::sync::mpsc::{Sender, channel};
use std::thread;

use bytes::BytesMut;
use kafka_wire::{Adapter, EncodeError};

use super::*;

/// The most that a thread keeps: its buffer, its list of segments, and their headers.
const KEPT: usize = (16 << 10) + 256;

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Chunks {
    chunks: Vec<Bytes>,
}

fn chunks(count: usize, length: usize) -> Chunks {
    let chunk = |byte| Bytes::from(vec![byte; length]);
    Chunks { chunks: (0..=u8::MAX).cycle().take(count).map(chunk).collect() }
}

fn encoded<M: kafka_wire::KafkaMessageOwned>(message: &M) -> Vec<u8> {
    let mut buf = Vec::new();
    message.encode_into(1, &mut buf).unwrap();
    buf
}

/// Counts and lengths around each limit, with small output after large.
const SHAPES: [(usize, usize); 12] = [
    (1, 50),
    (1, 4095),
    (1, 4096),
    (2, 4000),
    (1000, 900),
    (3, 3000),
    (0, 0),
    (1, 1 << 20),
    (500, 5000),
    (9, 1023),
    (9, 1024),
    (1, 1),
];

#[test]
fn each_call_gives_the_same_bytes_whatever_came_before() {
    for (count, length) in SHAPES {
        let message = chunks(count, length);
        let expected = encoded(&message);
        assert_eq!(message.to_bytes(1).unwrap(), expected);
        assert_eq!(message.to_segments(1).unwrap().concat(), expected);

        let mut buf = BytesMut::from("before");
        Writer::append_to(&mut buf, |writer| message.write(writer, 1)).unwrap();
        assert_eq!(buf.strip_prefix(b"before"), Some(&expected[..]));
    }
}

#[test]
fn thread_and_result_hold_little_memory() {
    let messages = SHAPES.map(|(count, length)| chunks(count, length));
    // Otherwise the first clone of each chunk would allocate its reference count.
    drop(messages.clone());
    let ((), used) = usage(|| {
        for message in &messages {
            let bytes = message.to_bytes(1).unwrap();
            assert!(BytesMut::from(bytes).capacity() <= 2 * encoded(message).len());
        }
        for message in &messages {
            message.to_segments(1).unwrap();
        }
    });
    assert!(used.held <= KEPT, "{used:?}");
    assert!(messages.iter().flat_map(|message| &message.chunks).all(Bytes::is_unique));
}

#[test]
fn small_and_mostly_shared_messages_take_one_allocation() {
    for message in [chunks(3, 100), chunks(3, 100_000)] {
        message.to_bytes(1).unwrap();
        let (bytes, used) = usage(|| message.to_bytes(1).unwrap());
        assert_eq!(used, Usage { peak: bytes.len(), held: bytes.len(), calls: 1 });
    }
}

#[test]
fn error_or_panic_leaves_nothing_for_the_next_call() {
    let message = chunks(2, 5000);
    let fail = |writer: &mut Writer| -> Result<(), EncodeError> {
        message.write(writer, 1)?;
        writer.put_str(&"x".repeat(40_000))
    };
    let assert_next_call_starts_empty = || {
        let segments = Writer::segments(|writer| {
            assert_eq!((writer.written(), writer.version(), writer.is_flexible()), (0, 0, false));
            Ok(())
        });
        assert!(segments.unwrap().concat().is_empty());
        assert!(message.chunks.iter().all(Bytes::is_unique));
    };

    Writer::segments(fail).unwrap_err();
    assert_next_call_starts_empty();

    catch_unwind(|| Writer::segments(|writer| fail(writer).map_err(|_| panic!()))).unwrap_err();
    assert_next_call_starts_empty();
}

#[test]
fn panic_in_an_adapter_releases_shared_values() {
    struct PanicsAtOne;

    impl Adapter<i8> for PanicsAtOne {
        type Wire = i8;

        fn to_wire(value: &i8) -> Result<i8, &'static str> {
            assert_ne!(*value, 1);
            Ok(*value)
        }
        fn from_wire(wire: i8) -> Result<i8, &'static str> {
            Ok(wire)
        }
        fn placeholder() -> i8 {
            0
        }
    }

    #[derive(KafkaMessage)]
    #[kafka(optimize_for = speed)]
    struct Row {
        #[kafka(with = PanicsAtOne)]
        value: i8,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+", optimize_for = speed)]
    struct Table {
        payload: Bytes,
        rows: Vec<Row>,
        #[kafka(versions = "1+", tagged = 0)]
        later: Vec<Row>,
    }

    let payload = Bytes::from(vec![7; 5000]);
    for (version, value, later) in [(0, 1, 0), (1, 1, 0), (1, 0, 1)] {
        let table = Table {
            payload: payload.clone(),
            rows: vec![Row { value }],
            later: (0..later).map(|_| Row { value: 1 }).collect(),
        };
        catch_unwind(move || table.to_bytes(version)).unwrap_err();
        assert!(payload.is_unique(), "version {version}");
    }
}

#[test]
fn adapter_can_call_to_bytes() {
    struct Embedded;

    impl Adapter<Chunks> for Embedded {
        type Wire = Bytes;

        fn to_wire(chunks: &Chunks) -> Result<Bytes, &'static str> {
            chunks.to_bytes(1).map_err(|_| "invalid chunks")
        }
        fn from_wire(bytes: Bytes) -> Result<Chunks, &'static str> {
            Chunks::from_bytes(&bytes, 1).map_err(|_| "invalid chunks")
        }
        fn placeholder() -> Chunks {
            Chunks::default()
        }
    }

    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "1", flexible = "none")]
    struct Outer {
        before: i8,
        #[kafka(with = Embedded)]
        inner: Chunks,
        after: i8,
    }

    for (count, length) in SHAPES {
        let outer = Outer { before: 1, inner: chunks(count, length), after: 2 };
        assert_eq!(Outer::from_bytes(&outer.to_bytes(1).unwrap(), 1), Ok(outer));
    }
}

#[test]
fn to_bytes_works_while_a_thread_exits() {
    struct Encode(Sender<Bytes>);

    impl Drop for Encode {
        fn drop(&mut self) {
            self.0.send(chunks(2, 10).to_bytes(1).unwrap()).unwrap();
        }
    }

    let (sender, receiver) = channel();
    thread::spawn(|| {
        thread_local!(static LAST: Cell<Option<Encode>> = const { Cell::new(None) });
        // Destructors run in reverse order, so this one runs after the buffer's.
        LAST.set(Some(Encode(sender)));
        chunks(1, 1).to_bytes(1).unwrap();
    });
    assert_eq!(receiver.recv().unwrap(), encoded(&chunks(2, 10)));
}
