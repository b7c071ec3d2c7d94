//! Version 17 of the Fetch response.

use bytes::Bytes;

use super::wire::{Cursor, Room, Wire, at, bytes_size, list_size};

pub struct Response {
    throttle_time_ms: i32,
    error_code: i16,
    session_id: i32,
    topics: Vec<Topic>,
}

impl Wire for Response {
    const MIN_SIZE: usize = 12;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let block = cursor.array::<10>()?;
        let topics = cursor.list()?;
        cursor.skip_tags()?;
        Some(Self {
            throttle_time_ms: i32::from_be_bytes(at(block, 0)),
            error_code: i16::from_be_bytes(at(block, 4)),
            session_id: i32::from_be_bytes(at(block, 6)),
            topics,
        })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        11 + list_size(Some(&self.topics))
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.block::<10>(&[
            &self.throttle_time_ms.to_be_bytes(),
            &self.error_code.to_be_bytes(),
            &self.session_id.to_be_bytes(),
        ])
        .list(Some(&self.topics))
        .no_tags()
    }
}

struct Topic {
    id: [u8; 16],
    partitions: Vec<Partition>,
}

impl Wire for Topic {
    const MIN_SIZE: usize = 18;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let id = *cursor.array()?;
        let partitions = cursor.list()?;
        cursor.skip_tags()?;
        Some(Self { id, partitions })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        17 + list_size(Some(&self.partitions))
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.block::<16>(&[&self.id]).list(Some(&self.partitions)).no_tags()
    }
}

struct Partition {
    index: i32,
    error_code: i16,
    high_watermark: i64,
    last_stable_offset: i64,
    log_start_offset: i64,
    aborted: Option<Vec<Aborted>>,
    preferred_read_replica: i32,
    records: Option<Bytes>,
}

impl Wire for Partition {
    const MIN_SIZE: usize = 37;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let block = cursor.array::<30>()?;
        let aborted = cursor.nullable_list()?;
        let preferred_read_replica = i32::from_be_bytes(*cursor.array()?);
        let records = cursor.nullable_bytes()?;
        cursor.skip_tags()?;
        Some(Self {
            index: i32::from_be_bytes(at(block, 0)),
            error_code: i16::from_be_bytes(at(block, 4)),
            high_watermark: i64::from_be_bytes(at(block, 6)),
            last_stable_offset: i64::from_be_bytes(at(block, 14)),
            log_start_offset: i64::from_be_bytes(at(block, 22)),
            aborted,
            preferred_read_replica,
            records,
        })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        35 + list_size(self.aborted.as_ref()) + bytes_size(self.records.as_ref())
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.block::<30>(&[
            &self.index.to_be_bytes(),
            &self.error_code.to_be_bytes(),
            &self.high_watermark.to_be_bytes(),
            &self.last_stable_offset.to_be_bytes(),
            &self.log_start_offset.to_be_bytes(),
        ])
        .list(self.aborted.as_ref())
        .block::<4>(&[&self.preferred_read_replica.to_be_bytes()])
        .bytes(self.records.as_ref())
        .no_tags()
    }
}

struct Aborted {
    producer_id: i64,
    first_offset: i64,
}

impl Wire for Aborted {
    const MIN_SIZE: usize = 17;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let block = cursor.array::<16>()?;
        cursor.skip_tags()?;
        Some(Self {
            producer_id: i64::from_be_bytes(at(block, 0)),
            first_offset: i64::from_be_bytes(at(block, 8)),
        })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        17
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.block::<16>(&[&self.producer_id.to_be_bytes(), &self.first_offset.to_be_bytes()])
            .no_tags()
    }
}
