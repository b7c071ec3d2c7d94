//! Parses text input: any format of `examples_support::hex`, base64, or a packet dump.

use std::io::{self, BufReader, Read};
use std::mem;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use bytes::Bytes;
use examples_support::hex::{self, Dump, Pasted};
use examples_support::text::{Lines, decode};

use crate::explain::capture::{Link, Packet, Segment, proxy_header};
use crate::explain::input::Reader;

/// Maximum size of text input, or of one line in a packet dump.
const LARGEST: usize = 64 << 20;
const TOO_LARGE: &str = "the text has more than 64 MiB; pass the raw bytes instead";
const FORMS: &str = "text is read as hex digits, a dump (xxd, hexdump, od, Wireshark, tcpdump -x, \
                     Netty, Format-Hex), a list of numbers, an escaped string or base64";

/// Parsed text input.
pub(crate) enum Text {
    Bytes(Pasted),
    Packets(PacketDump),
}

/// A partly read hex dump of packets, as `tcpdump -x` or `tshark -x` prints it. The lines up to the
/// first TCP segment have been read to detect the format.
pub(crate) struct PacketDump {
    read: String,
    rest: Lines<BufReader<ShortLines>>,
}

/// Whether the input looks like text rather than binary data, based on its first bytes. Text in an
/// unsupported encoding counts, so that the user gets an error about the encoding.
pub(crate) fn is_text(head: &[u8]) -> bool {
    // `head` may end in the middle of a character.
    let mut cuts =
        (0..if head.len() > 64 { 4 } else { 1 }).filter_map(|cut| head.get(..head.len() - cut));
    // Lines in a legacy code page, or with a stray control character, are text too.
    let is_plain = |byte: &&u8| byte.is_ascii_graphic() || byte.is_ascii_whitespace();
    let controls = head.iter().filter(|byte| byte.is_ascii() && !is_plain(byte)).count();
    let is_almost_text = head.iter().filter(is_plain).count() * 4 >= head.len() * 3
        && (controls == 0 || controls * 50 <= head.len() && head.contains(&b'\n'))
        && head.iter().take(4).all(|byte| *byte != 0)
        && proxy_header(head).is_none();
    // No frame alternates letters and zeros. Reading this as text fails with advice on the encoding.
    let is_half_plain =
        |pair: &[u8; 2]| pair.contains(&0) && pair.iter().any(|byte| is_plain(&byte));
    let is_wide = head.len() >= 16 && head.as_chunks::<2>().0.iter().all(is_half_plain);
    is_almost_text || is_wide || cuts.any(is_printable)
}

fn is_printable(bytes: &[u8]) -> bool {
    // Pasted terminal output can contain ESC.
    let is_binary = |c: char| c.is_control() && !matches!(c, '\n' | '\t' | '\x0c' | '\x1b');
    decode(bytes).is_ok_and(|text| !text.contains(is_binary))
}

/// Strips ANSI color codes.
fn without_colors(line: String) -> String {
    if !line.contains('\x1b') {
        return line;
    }
    let mut parts = line.split("\x1b[");
    let first = parts.next();
    let parts =
        parts.map(|part| part.split_once(char::is_alphabetic).map_or(part, |(_, rest)| rest));
    first.into_iter().chain(parts).collect()
}

/// Reads text to the end, or until it is recognized as a packet dump.
pub(crate) fn read(reader: Reader) -> io::Result<Text> {
    let mut lines = Lines::new(BufReader::new(ShortLines { reader, length: 0 }));
    let mut text = String::new();
    let mut dump = Some(Dump::default());
    while let Some(line) = lines.next().transpose()?.map(without_colors) {
        text += &line;
        if text.len() > LARGEST {
            return Err(io::Error::other(TOO_LARGE));
        }
        // Parse errors are reported later, by `bytes`.
        dump.take_if(|dump| dump.push(&line).is_err());
        if dump.as_ref().is_some_and(|dump| Link::of_dump(dump.bytes()).is_some()) {
            return Ok(Text::Packets(PacketDump { read: text, rest: lines }));
        }
    }
    bytes(&text).map(Text::Bytes)
}

/// Parses complete text input into bytes.
pub(crate) fn bytes(text: &str) -> io::Result<Pasted> {
    match hex::pasted(text).or_else(|error| base64(text).ok_or(error)) {
        Ok(pasted) if pasted.bytes.is_empty() => {
            Err(io::Error::other(format!("no byte values found in the text\n{FORMS}")))
        }
        result => result.map_err(unreadable),
    }
}

fn unreadable(error: hex::Error) -> io::Error {
    io::Error::other(format!("{error}\n{FORMS}"))
}

/// Decodes standard or URL-safe base64. Almost any word is valid base64, so short input is accepted
/// only if it ends with `=` or starts with `A`. Most Kafka messages start with a zero byte, which
/// encodes to `A`.
fn base64(text: &str) -> Option<Pasted> {
    let text = hex::unwrapped(text);
    let lines = text.trim().trim_matches(['"', '\'', '`']).lines().map(str::trim);
    let digits: String = lines.collect();
    let is_likely =
        digits.starts_with('A') && digits.len() >= 8 || digits.ends_with('=') || digits.len() >= 64;
    // Detect hex with a typo: in real base64, only about a third of the characters are hex digits.
    // Ignore `A`, because runs of zero bytes encode to it.
    let count =
        |is: fn(&u8) -> bool| digits.bytes().filter(|digit| *digit != b'A').filter(is).count();
    let is_mistyped_hex = count(u8::is_ascii_hexdigit) * 10 >= count(|_| true) * 9;
    if !is_likely || is_mistyped_hex || digits.contains(['-', '_']) && digits.contains(['+', '/']) {
        return None;
    }
    let digits = digits.replace('-', "+").replace('_', "/");
    let bytes = STANDARD_NO_PAD.decode(digits.trim_end_matches('=')).ok()?;
    Some(Pasted { bytes, note: Some("the text is read as base64".into()) })
}

impl PacketDump {
    /// Passes each packet to `emit` as soon as its last line of the dump is read. Stops when `emit`
    /// returns `false`.
    pub(crate) fn read(self, emit: &mut dyn FnMut(Packet) -> bool) -> io::Result<()> {
        let mut emit = |bytes: &[u8]| {
            let link = Link::of_dump(bytes).unwrap_or(Link::IP);
            emit(Packet { time: None, link, bytes: Bytes::copy_from_slice(bytes) })
        };
        let mut dump = Dump::default();
        // Whether the current block has been emitted; further rows can only be padding.
        let mut is_passed = false;
        // Whether the next block is data that tshark reassembled or decompressed, rather than a
        // packet.
        let mut is_derived = false;
        let read = self.read.lines().map(|line| Ok(line.to_owned()));
        for line in read.chain(self.rest) {
            let line = without_colors(line?);
            if line.trim_end().ends_with(" bytes):") {
                is_derived = !dump.bytes().is_empty()
                    && !line.contains("Frame (")
                    && !line.contains("Packet (");
            }
            if let Some(block) = dump.push(&line).map_err(unreadable)?
                && !mem::replace(&mut is_passed, mem::take(&mut is_derived))
                && !emit(&block.bytes)
            {
                return Ok(());
            }
            let segment =
                Link::of_dump(dump.bytes()).and_then(|link| Segment::read(link, dump.bytes()));
            if !is_passed && segment.is_some_and(|segment| segment.is_whole) {
                is_passed = true;
                if !emit(dump.bytes()) {
                    return Ok(());
                }
            }
        }
        if let Some(block) = dump.finish().map_err(unreadable)?.filter(|_| !is_passed) {
            emit(&block.bytes);
        }
        Ok(())
    }
}

/// A reader that limits line length to bound memory use.
struct ShortLines {
    reader: Reader,
    length: usize,
}

impl Read for ShortLines {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.reader.read(buffer)?;
        let ends_line = buffer.iter().take(count).any(|byte| matches!(byte, b'\n' | b'\r'));
        self.length = if ends_line { 0 } else { self.length + count };
        if self.length > LARGEST { Err(io::Error::other(TOO_LARGE)) } else { Ok(count) }
    }
}
