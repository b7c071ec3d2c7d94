//! Version 1 of the EndQuorumEpoch request.

use bytes::Bytes;

use super::wire::{Cursor, Room, Wire, at, bytes_size, list_size};

pub struct Request {
    cluster_id: Option<Bytes>,
    topics: Vec<Topic>,
    leader_endpoints: Vec<Endpoint>,
}

impl Wire for Request {
    const MIN_SIZE: usize = 4;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let cluster_id = cursor.nullable_string()?;
        let topics = cursor.list()?;
        let leader_endpoints = cursor.list()?;
        cursor.skip_tags()?;
        Some(Self { cluster_id, topics, leader_endpoints })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        1 + bytes_size(self.cluster_id.as_ref())
            + list_size(Some(&self.topics))
            + list_size(Some(&self.leader_endpoints))
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.bytes(self.cluster_id.as_ref())
            .list(Some(&self.topics))
            .list(Some(&self.leader_endpoints))
            .no_tags()
    }
}

struct Topic {
    name: Bytes,
    partitions: Vec<Partition>,
}

impl Wire for Topic {
    const MIN_SIZE: usize = 3;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let name = cursor.string()?;
        let partitions = cursor.list()?;
        cursor.skip_tags()?;
        Some(Self { name, partitions })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        1 + bytes_size(Some(&self.name)) + list_size(Some(&self.partitions))
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.bytes(Some(&self.name)).list(Some(&self.partitions)).no_tags()
    }
}

struct Partition {
    index: i32,
    leader_id: i32,
    leader_epoch: i32,
    candidates: Vec<Candidate>,
}

impl Wire for Partition {
    const MIN_SIZE: usize = 14;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let block = cursor.array::<12>()?;
        let candidates = cursor.list()?;
        cursor.skip_tags()?;
        Some(Self {
            index: i32::from_be_bytes(at(block, 0)),
            leader_id: i32::from_be_bytes(at(block, 4)),
            leader_epoch: i32::from_be_bytes(at(block, 8)),
            candidates,
        })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        13 + list_size(Some(&self.candidates))
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.block::<12>(&[
            &self.index.to_be_bytes(),
            &self.leader_id.to_be_bytes(),
            &self.leader_epoch.to_be_bytes(),
        ])
        .list(Some(&self.candidates))
        .no_tags()
    }
}

struct Candidate {
    id: i32,
    directory_id: [u8; 16],
}

impl Wire for Candidate {
    const MIN_SIZE: usize = 21;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let block = cursor.array::<20>()?;
        cursor.skip_tags()?;
        Some(Self { id: i32::from_be_bytes(at(block, 0)), directory_id: at(block, 4) })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        21
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.block::<20>(&[&self.id.to_be_bytes(), &self.directory_id]).no_tags()
    }
}

struct Endpoint {
    name: Bytes,
    host: Bytes,
    port: u16,
}

impl Wire for Endpoint {
    const MIN_SIZE: usize = 5;

    #[inline(always)]
    fn get(cursor: &mut Cursor<'_>) -> Option<Self> {
        let name = cursor.string()?;
        let host = cursor.string()?;
        let port = u16::from_be_bytes(*cursor.array()?);
        cursor.skip_tags()?;
        Some(Self { name, host, port })
    }

    #[inline(always)]
    fn size(&self) -> usize {
        3 + bytes_size(Some(&self.name)) + bytes_size(Some(&self.host))
    }

    #[inline(always)]
    fn put<'b>(&self, out: Room<'b>) -> Room<'b> {
        out.bytes(Some(&self.name))
            .bytes(Some(&self.host))
            .block::<2>(&[&self.port.to_be_bytes()])
            .no_tags()
    }
}
