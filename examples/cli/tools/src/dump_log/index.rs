//! Reads index files and validates them against their segment.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufReader, Read, Write};
use std::mem;
use std::path::Path;

use bytes::Buf as _;
use kafka_wire::KafkaMessage as _;
use kafka_wire::messages::AbortedTxn;
use kafka_wire::records::RecordBatch;

use crate::dump_log::dump::DumpError;
use crate::dump_log::print::Printer;
use crate::dump_log::segment::{RawBatch, Segment, only_zeros, read_up_to};
use crate::dump_log::{Kind, file_name};

/// An entry of an index. Offsets are absolute.
#[derive(Debug, Clone)]
pub(crate) enum Entry {
    /// An offset index entry: the batch whose last offset is `offset` begins at byte `position` of
    /// the segment. Up to Kafka 4.0, followers and the cleaner index several batches together, so
    /// `position` can also be the start of an earlier batch (KAFKA-806).
    Position { offset: i64, position: u64 },
    /// A time index entry: `offset` is in the first batch whose maximum timestamp reaches
    /// `timestamp`. Kafka 2.8 to 3.6 can write the offset of the record with that timestamp,
    /// instead of the batch's last offset.
    Time { offset: i64, timestamp: i64 },
    /// A transaction index entry, which describes an aborted transaction.
    Aborted(AbortedTxn),
}

impl Entry {
    fn read(kind: Kind, mut bytes: &[u8], base: i64) -> Result<Self, String> {
        let absolute = |relative: i32| base.saturating_add(relative.into());
        Ok(match kind {
            Kind::Index => Self::Position {
                offset: absolute(bytes.get_i32()),
                position: bytes.get_u32().into(),
            },
            Kind::TimeIndex => {
                Self::Time { timestamp: bytes.get_i64(), offset: absolute(bytes.get_i32()) }
            }
            _ => {
                let version = bytes.get_i16();
                let aborted = AbortedTxn::from_slice(bytes, version);
                Self::Aborted(aborted.map_err(|error| error.to_string())?)
            }
        })
    }

    /// Returns the offset by which this entry is sorted in its index.
    pub(crate) fn offset(&self) -> i64 {
        match self {
            Self::Position { offset, .. } | Self::Time { offset, .. } => *offset,
            Self::Aborted(aborted) => aborted.last_offset,
        }
    }

    /// Returns the entry's fields as name-value pairs, as Kafka's dump tool prints them.
    pub(crate) fn fields(&self) -> Vec<(&'static str, i64)> {
        match *self {
            Self::Position { offset, position } => {
                vec![("offset", offset), ("position", position.cast_signed())]
            }
            Self::Time { offset, timestamp } => vec![("timestamp", timestamp), ("offset", offset)],
            Self::Aborted(ref aborted) => vec![
                ("version", 0),
                ("producerId", aborted.producer_id),
                ("firstOffset", aborted.first_offset),
                ("lastOffset", aborted.last_offset),
                ("lastStableOffset", aborted.last_stable_offset),
            ],
        }
    }

    /// Checks that this entry sorts after the previous entry, `before`. The first entry must not
    /// precede the segment's base offset.
    fn check_order(&self, before: Option<&Self>, base: i64) -> Result<(), String> {
        let offset = self.offset();
        match (before, self) {
            (None, _) if offset < base => {
                Err(format!("offset {offset} is below the segment's base offset"))
            }
            (Some(before), _) if offset <= before.offset() => {
                Err(format!("out of order: offset {offset} follows offset {}", before.offset()))
            }
            (Some(Self::Position { position: before, .. }), Self::Position { position, .. })
                if position <= before =>
            {
                Err(format!("out of order: position {position} follows position {before}"))
            }
            (Some(Self::Time { timestamp: before, .. }), Self::Time { timestamp, .. })
                if timestamp <= before =>
            {
                Err(format!("out of order: timestamp {timestamp} follows timestamp {before}"))
            }
            _ => Ok(()),
        }
    }
}

/// Checks and prints the entries of an index. Reports an incorrect entry and continues with the
/// next.
pub(crate) fn entries(
    mut input: impl Read,
    kind: Kind,
    path: &Path,
    out: &mut Printer<impl Write>,
) -> Result<(), DumpError> {
    let base = file_name::base_offset(path).ok_or_else(|| {
        DumpError::invalid_input("the name of an index must begin with its base offset")
    })?;
    let size = match kind {
        Kind::Index => 8,
        Kind::TimeIndex => 12,
        _ => 34,
    };
    let mut log = Log::for_index(path).map_err(DumpError::Read)?;
    let mut count = 0;
    let mut before = None;
    let mut next = read_up_to(&mut input, size)?;
    while !out.is_full() {
        let at = count * size;
        let located = |text| format!("{text} (the entry begins at byte {at})");
        let bytes = mem::replace(&mut next, read_up_to(&mut input, size)?);
        // The index of an active segment is preallocated with zeros. Timestamp 0 at the base offset
        // looks the same, but entries follow it.
        let is_time_zero = kind == Kind::TimeIndex && count == 0 && !is_zero(&next);
        if is_zero(&bytes) && !is_time_zero {
            match is_zero(&next) && only_zeros(&mut input)? {
                true => break,
                false => {
                    return Err(DumpError::Broken(located(
                        "unexpected entries after zero padding".into(),
                    )));
                }
            }
        }
        if bytes.len() < size {
            let text =
                format!("an entry is truncated: needed {size} bytes, {} remain", bytes.len());
            return Err(DumpError::Broken(located(text)));
        }
        let entry =
            Entry::read(kind, &bytes, base).map_err(|text| DumpError::Broken(located(text)))?;
        out.entry(&entry).map_err(DumpError::Write)?;
        let problem = match (entry.check_order(before.as_ref(), base), &mut log) {
            (Err(text), _) => Some(text),
            (Ok(()), Some(log)) => log.mismatch(&entry)?,
            (Ok(()), None) => None,
        };
        if let Some(text) = problem {
            out.broken(&located(text)).map_err(DumpError::Write)?;
        }
        (count, before) = (count + 1, Some(entry));
    }
    let note = if log.is_none() {
        ", not compared: no segment file was found next to the index"
    } else {
        ""
    };
    out.summary(format_args!("{count} entries{note}")).map_err(DumpError::Write)
}

fn is_zero(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| *byte == 0)
}

/// A reader for the segment that an index refers to. The segment and the index are both sorted by
/// offset, so they can be compared in one pass.
struct Log {
    segment: Segment<BufReader<File>>,
    batch: Option<Batch>,
    /// The positions of the batches that the next offset index entry may point to, in order.
    starts: VecDeque<u64>,
}

#[derive(Clone, Copy)]
struct Batch {
    position: u64,
    /// `None` in the old message formats, where only decompression reveals it.
    first_offset: Option<i64>,
    last_offset: i64,
    max_timestamp: i64,
    producer_id: i64,
    is_control: bool,
}

impl Log {
    fn for_index(index: &Path) -> io::Result<Option<Self>> {
        let Some(path) = file_name::segment_of(index) else { return Ok(None) };
        let segment = Segment::new(BufReader::new(File::open(path)?));
        Ok(Some(Self { segment, batch: None, starts: VecDeque::new() }))
    }

    /// Compares an entry with the batch that it points to, and describes any mismatch.
    fn mismatch(&mut self, entry: &Entry) -> Result<Option<String>, DumpError> {
        let offset = entry.offset();
        let batch = self.advance_to(entry).map_err(|stopped| match stopped {
            DumpError::Broken(text) => {
                DumpError::Broken(format!("the indexed segment is corrupt: {text}"))
            }
            other => other,
        })?;
        let has_offset = |batch: &Batch| match entry {
            Entry::Time { .. } => batch.first_offset.is_none_or(|first| first <= offset),
            _ => batch.last_offset == offset,
        };
        Ok(match (entry, batch.filter(has_offset)) {
            // A missing abort marker is not an error, because compaction may have removed it.
            // Kafka's dump tool does not look for the marker either.
            (Entry::Aborted(_), None) => None,
            (Entry::Time { .. }, None) => {
                Some(format!("no batch of the segment contains offset {offset}"))
            }
            (_, None) => Some(format!("no batch of the segment ends with offset {offset}")),
            (Entry::Position { position, .. }, Some(batch)) => {
                match self.starts.binary_search(position) {
                    Ok(index) => {
                        self.starts.drain(..=index);
                        None
                    }
                    Err(_) => Some(format!(
                        "offset {offset} is at position {}, not {position}",
                        batch.position
                    )),
                }
            }
            (Entry::Time { timestamp, .. }, Some(batch)) => (*timestamp != batch.max_timestamp)
                .then(|| {
                    format!(
                        "offset {offset} has timestamp {}, not {timestamp}",
                        batch.max_timestamp
                    )
                }),
            (Entry::Aborted(AbortedTxn { producer_id, .. }), Some(batch)) => (!batch.is_control
                || batch.producer_id != *producer_id)
                .then(|| format!("offset {offset} is not a marker of producer {producer_id}")),
        })
    }

    /// Advances to the first batch that ends at or after the offset of `entry`.
    fn advance_to(&mut self, entry: &Entry) -> Result<Option<Batch>, DumpError> {
        while self.batch.is_none_or(|batch| batch.last_offset < entry.offset()) {
            let Some(RawBatch { position, bytes }) = self.segment.next()? else { return Ok(None) };
            let batch = RecordBatch::from_bytes(&bytes)
                .map_err(|error| DumpError::Broken(format!("{error} (byte {position})")))?;
            if let Entry::Position { .. } = entry {
                self.starts.push_back(position);
            }
            self.batch = Some(Batch {
                position,
                first_offset: (batch.magic() >= 2).then(|| batch.base_offset()),
                last_offset: batch.last_offset(),
                max_timestamp: batch.max_timestamp(),
                producer_id: batch.producer_id(),
                is_control: batch.is_control(),
            });
        }
        Ok(self.batch)
    }
}
