//! Reads capture files: pcap and pcapng.

use std::io::{Cursor, Read};
use std::time::Duration;

use bytes::Bytes;
use pcap_parser::traits::PcapReaderIterator;
use pcap_parser::{
    Block, InterfaceDescriptionBlock, LegacyPcapReader, Linktype, PcapBlockOwned, PcapError,
    PcapNGReader,
};

use super::{Link, Packet};

/// The size of the read buffer. A packet has at most 256 KiB, but other pcapng blocks can be
/// larger.
const BUFFER: usize = 1 << 20;

/// The first Unix time whose year has five digits.
const YEAR_10000: u64 = 253_402_300_800;
const CUT_SHORT: &str = "the capture is truncated";

/// The magic numbers that start a capture file. pcapng has one. pcap has four: two byte orders,
/// each with microsecond or nanosecond timestamps.
const MAGIC: [[u8; 4]; 5] = [
    [0x0a, 0x0d, 0x0d, 0x0a],
    [0xa1, 0xb2, 0xc3, 0xd4],
    [0xd4, 0xc3, 0xb2, 0xa1],
    [0xa1, 0xb2, 0x3c, 0x4d],
    [0x4d, 0x3c, 0xb2, 0xa1],
];

/// Whether a file starts like a capture.
pub(crate) fn is_capture(bytes: &[u8]) -> bool {
    bytes.first_chunk().is_some_and(|magic| MAGIC.contains(magic))
}

/// The link type and time format of an interface's packets.
#[derive(Debug, Clone, Copy)]
struct Interface {
    link: Linktype,
    /// Timestamp units per second.
    resolution: u128,
    /// The seconds to add to each timestamp.
    offset: i64,
}

impl Interface {
    /// Reads a pcapng interface block. Decodes the timestamp options here, because `pcap_parser`
    /// always reads the offset as little-endian and does not support power-of-two resolutions.
    fn of(block: &InterfaceDescriptionBlock<'_>, is_big_endian: bool) -> Self {
        let base: u128 = if block.if_tsresol < 0x80 { 10 } else { 2 };
        let resolution = base.checked_pow((block.if_tsresol & 0x7f).into()).unwrap_or(u128::MAX);
        let offset = if is_big_endian { block.if_tsoffset.swap_bytes() } else { block.if_tsoffset };
        Self { link: block.linktype, resolution, offset }
    }

    fn time(&self, units: u128) -> Option<Duration> {
        let nanos =
            u32::try_from(units % self.resolution * 1_000_000_000 / self.resolution).ok()?;
        let seconds =
            u64::try_from(units / self.resolution).ok()?.checked_add_signed(self.offset)?;
        (seconds < YEAR_10000).then(|| Duration::new(seconds, nanos))
    }

    fn packet(&self, units: Option<u128>, bytes: &[u8], length: u32) -> Packet {
        // The upper bits describe a trailing frame checksum, which the IP length already excludes.
        let link = Link(u16::try_from(self.link.0 & 0xffff).unwrap_or_default());
        let bytes = bytes.get(..length.try_into().unwrap_or(usize::MAX)).unwrap_or(bytes);
        let time = units.and_then(|units| self.time(units));
        Packet { time, link, bytes: Bytes::copy_from_slice(bytes) }
    }
}

/// Passes each packet to `emit` as soon as it is read, until `emit` returns `false`.
pub(crate) fn read(
    mut input: impl Read,
    mut emit: impl FnMut(Packet) -> bool,
) -> Result<(), String> {
    // The parser needs the whole header in its first read, which a pipe does not guarantee.
    let mut header = vec![0; 24];
    input.read_exact(&mut header).map_err(|_| CUT_SHORT)?;
    let length = match *header.as_slice() {
        [0x0a, _, _, _, a, b, c, d, 0x1a, ..] => Some(u32::from_be_bytes([a, b, c, d])),
        [0x0a, _, _, _, a, b, c, d, ..] => Some(u32::from_le_bytes([a, b, c, d])),
        _ => None,
    };
    let rest = u64::from(length.unwrap_or(0)).saturating_sub(24).min(BUFFER as u64);
    input.by_ref().take(rest).read_to_end(&mut header).map_err(|_| CUT_SHORT)?;
    let input = Cursor::new(header).chain(input);
    let mut reader: Box<dyn PcapReaderIterator> = match length {
        Some(_) => {
            Box::new(PcapNGReader::new(BUFFER, input).map_err(|error| describe_error(&error))?)
        }
        None => {
            Box::new(LegacyPcapReader::new(BUFFER, input).map_err(|error| describe_error(&error))?)
        }
    };
    let mut section = Section::default();
    loop {
        let consumed = match reader.next() {
            Ok((size, block)) => match section.packet(block)?.is_none_or(&mut emit) {
                true => Some(size),
                false => return Ok(()),
            },
            Err(PcapError::Eof) => return Ok(()),
            Err(PcapError::Incomplete(_)) => None,
            Err(error) => return Err(describe_error(&error)),
        };
        match consumed {
            Some(size) => reader.consume(size),
            None if reader.reader_exhausted() => return Err(CUT_SHORT.into()),
            None => reader.refill().map_err(|error| describe_error(&error))?,
        }
    }
}

fn describe_error(error: &PcapError<&[u8]>) -> String {
    match error {
        PcapError::UnexpectedEof | PcapError::Incomplete(_) => CUT_SHORT,
        PcapError::BufferTooSmall => "the capture has a block of more than 1 MiB",
        PcapError::ReadError => "the rest of the capture cannot be read",
        _ => "the capture is corrupt",
    }
    .into()
}

/// Byte order and interfaces of the current section of the file.
#[derive(Debug, Default)]
struct Section {
    is_big_endian: bool,
    interfaces: Vec<Interface>,
}

impl Section {
    fn packet(&mut self, block: PcapBlockOwned<'_>) -> Result<Option<Packet>, &'static str> {
        match block {
            PcapBlockOwned::LegacyHeader(header) => {
                let resolution =
                    if header.is_nanosecond_precision() { 1_000_000_000 } else { 1_000_000 };
                self.interfaces = vec![Interface { link: header.network, resolution, offset: 0 }];
            }
            PcapBlockOwned::NG(Block::SectionHeader(header)) => {
                *self = Self { is_big_endian: header.big_endian(), interfaces: Vec::new() };
            }
            PcapBlockOwned::NG(Block::InterfaceDescription(block)) => {
                self.interfaces.push(Interface::of(&block, self.is_big_endian));
            }
            PcapBlockOwned::Legacy(block) => {
                let interface = self.interface(0)?;
                let units =
                    u128::from(block.ts_sec) * interface.resolution + u128::from(block.ts_usec);
                return Ok(Some(interface.packet(Some(units), block.data, block.caplen)));
            }
            PcapBlockOwned::NG(Block::EnhancedPacket(block)) => {
                let units = u128::from(block.ts_high) << 32 | u128::from(block.ts_low);
                let interface = self.interface(block.if_id)?;
                return Ok(Some(interface.packet(Some(units), block.data, block.caplen)));
            }
            PcapBlockOwned::NG(Block::SimplePacket(block)) => {
                return Ok(Some(self.interface(0)?.packet(None, block.data, block.origlen)));
            }
            PcapBlockOwned::NG(_) => {}
        }
        Ok(None)
    }

    fn interface(&self, id: u32) -> Result<&Interface, &'static str> {
        let interface = usize::try_from(id).ok().and_then(|id| self.interfaces.get(id));
        interface.ok_or("the capture has a packet from an undeclared interface")
    }
}
