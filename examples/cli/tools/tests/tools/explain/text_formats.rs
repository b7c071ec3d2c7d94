//! Formats bytes the way various tools and languages print them.

use crate::explain::hex;

/// Prints bytes in one form.
pub(crate) type Print = fn(&[u8]) -> String;

pub(crate) const DUMPS: [(&str, Print); 15] = [
    ("xxd", |bytes| {
        rows(bytes, |at, row| format!("{at:08x}: {:<39}  {}", groups(row, 2), text(row)))
    }),
    ("xxd -g4 -u -s 4100", |bytes| {
        let row = |at, row: &[u8]| {
            format!("{:08x}: {:<35}  {}", at + 4100, groups(row, 4).to_uppercase(), text(row))
        };
        rows(bytes, row)
    }),
    ("xxd, spaces collapsed", |bytes| {
        let row = |at, row: &[u8]| format!("{at:08x}: {} {}", groups(row, 2), text(row));
        rows(bytes, |at, bytes| row(at, bytes).split_whitespace().collect::<Vec<_>>().join(" "))
    }),
    ("hexdump -C", |bytes| {
        let row = |row: &[u8]| format!("  {:<48}  |{}|", halves(row), text(row));
        starred(bytes, |at| format!("{at:08x}"), row)
    }),
    ("hexdump", |bytes| {
        let word = |word: &[u8]| format!(" {:02x}{:02x}", word.get(1).unwrap_or(&0), word[0]);
        starred(bytes, |at| format!("{at:07x}"), |row| row.chunks(2).map(word).collect())
    }),
    ("od -tx1", |bytes| {
        starred(bytes, |at| format!("{at:07o}"), |row| format!(" {}", groups(row, 1)))
    }),
    ("od -Ad -tx1z", |bytes| {
        starred(
            bytes,
            |at| format!("{at:07}"),
            |row| format!(" {:<47}  >{}<", groups(row, 1), text(row)),
        )
    }),
    ("od -Ax -tx1", |bytes| {
        starred(bytes, |at| format!("{at:06x}"), |row| format!(" {}", groups(row, 1)))
    }),
    ("Wireshark", |bytes| {
        rows(bytes, |at, row| format!("{at:04x}   {:<47}   {}", groups(row, 1), text(row)))
    }),
    ("Wireshark's stream", |bytes| {
        let texts = |row: &[u8]| row.chunks(8).map(text).collect::<Vec<_>>().join(" ");
        rows(bytes, |at, row| format!("    {at:08X}  {:<48}   {}", halves(row), texts(row)))
    }),
    ("Netty", |bytes| {
        let row = |at, row: &[u8]| format!("|{at:08x}| {:<47} |{:<16}|", groups(row, 1), text(row));
        let ruler = "         |  0  1  2  3  4  5  6  7  8  9  a  b  c  d  e  f |";
        let line = "+--------+-------------------------------------------------+----------------+";
        format!("12:00:01 [id: 0x1f] WRITE: 37B\n{ruler}\n{line}\n{}{line}\n", rows(bytes, row))
    }),
    ("Format-Hex of PowerShell 5", |bytes| {
        let row = |at, row: &[u8]| {
            format!("{at:08X}   {:<47}  {}", groups(row, 1).to_uppercase(), text(row))
        };
        let ruler = groups(&(0..16).collect::<Vec<u8>>(), 1).to_uppercase();
        format!(
            "PS C:\\> Format-Hex a.bin\n\n  Path: C:\\a.bin\n\n           {ruler}\n\n{}",
            rows(bytes, row)
        )
    }),
    ("Format-Hex of PowerShell 7", |bytes| {
        let shown = |byte: &u8| match byte {
            0 => ' ',
            1..32 | 127..160 => '\u{fffd}',
            _ => char::from(*byte),
        };
        let row = |at, row: &[u8]| {
            let text: String = row.iter().map(shown).collect();
            format!("{at:016X} {:<47} {text}", groups(row, 1).to_uppercase())
        };
        let ruler = groups(&(0..16).collect::<Vec<u8>>(), 1).to_uppercase();
        format!("  Offset Bytes    Ascii\n         {ruler}\n  ------ -----\n{}", rows(bytes, row))
    }),
    ("librdkafka", |bytes| {
        let row = |at, row: &[u8]| format!("{at:08x}: {:<48} {:<16}", groups(row, 1), text(row));
        format!("buffer hexdump ({} bytes):\n{}", bytes.len(), rows(bytes, row))
    }),
    ("decimal offsets in a fence", |bytes| {
        format!(
            "```text\n$ dump\n{}```\n",
            rows(bytes, |at, row| format!("{at}: {}", groups(row, 1)))
        )
    }),
];

pub(crate) const LISTS: [(&str, Print); 15] = [
    ("digits", hex),
    ("wrapped digits", |bytes| {
        let digits = hex(bytes).into_bytes();
        digits.chunks(61).map(|line| String::from_utf8_lossy(line) + "\n").collect()
    }),
    ("printf %x", |bytes| list(bytes, " ", |byte| format!("{byte:x}"))),
    ("Go", |bytes| format!("[{}]", list(bytes, " ", |byte| byte.to_string()))),
    ("Go's source", |bytes| {
        format!("[]byte{{{}}}", list(bytes, ", ", |byte| format!("{byte:#x}")))
    }),
    ("Java", |bytes| {
        let list = list(bytes, ", ", |byte| byte.cast_signed().to_string());
        format!("[2026-01-01 12:00:00,123] DEBUG (main) sent [{list}]")
    }),
    ("Java's source", |bytes| {
        format!("new byte[] {{ {} }};", list(bytes, ", ", |byte| format!("(byte) {byte:#04x}")))
    }),
    ("Rust", |bytes| format!("let frame: [u8; {}] = {bytes:#?};", bytes.len())),
    ("Rust in hex", |bytes| format!("{bytes:02x?}")),
    ("C", |bytes| {
        let list = list(bytes, ",\n", |byte| format!("{byte:#04x}"));
        format!("char a[] = {{ /* Packet 4 */\n{list} // end\n}};\nint a_len = {};", bytes.len())
    }),
    ("padded decimals", |bytes| list(bytes, " ", |byte| format!("{byte:03}"))),
    (".NET", |bytes| list(bytes, "-", |byte| format!("{byte:02X}"))),
    ("Node", |bytes| format!("<Buffer {}>", groups(bytes, 1))),
    ("Node's JSON", |bytes| format!("{{\"type\":\"Buffer\",\"data\":{bytes:?}}}")),
    ("Erlang", |bytes| format!("{{ok,<<{}>>}}", list(bytes, ",", |byte| byte.to_string()))),
];

pub(crate) const STRINGS: [(&str, Print); 5] = [
    ("Python", |bytes| format!(">>> frame\nit's b'{}'", bytes.escape_ascii())),
    ("Python in lines", |bytes| {
        bytes.chunks(9).map(|part| format!("    b'{}'\n", part.escape_ascii())).collect()
    }),
    ("Rust", |bytes| format!("{:?}", bytes::Bytes::copy_from_slice(bytes))),
    ("strace", |bytes| {
        let escape = |(at, &byte): (usize, &u8)| match byte {
            b'\t'..=b'\n' | b' '..=b'~' => byte.escape_ascii().to_string(),
            _ if bytes.get(at + 1).is_some_and(u8::is_ascii_digit) => format!("\\{byte:03o}"),
            _ => format!("\\{byte:o}"),
        };
        let text: String = bytes.iter().enumerate().map(escape).collect();
        format!("sendto(3, \"{text}\", {}, 0, {{sin_addr=inet_addr(\"::1\")}}) = 9", bytes.len())
    }),
    ("bare escapes", |bytes| list(bytes, "", |byte| format!("\\x{byte:02x}"))),
];

fn list(bytes: &[u8], between: &str, print: impl Fn(u8) -> String) -> String {
    bytes.iter().copied().map(print).collect::<Vec<_>>().join(between)
}

fn rows(bytes: &[u8], print: impl Fn(usize, &[u8]) -> String) -> String {
    bytes.chunks(16).enumerate().map(|(row, bytes)| print(16 * row, bytes) + "\n").collect()
}

/// Prints a `*` for rows like the one before, and the offset of the end.
fn starred(
    bytes: &[u8],
    offset: impl Fn(usize) -> String,
    print: impl Fn(&[u8]) -> String,
) -> String {
    let mut text = String::new();
    for (at, row) in (0..).step_by(16).zip(bytes.chunks(16)) {
        match at > 0 && bytes[at - 16..at] == *row {
            true if text.ends_with("*\n") => {}
            true => text += "*\n",
            false => text += &format!("{}{}\n", offset(at), print(row)),
        }
    }
    text + &offset(bytes.len())
}

fn groups(row: &[u8], size: usize) -> String {
    row.chunks(size).map(hex).collect::<Vec<_>>().join(" ")
}

fn halves(row: &[u8]) -> String {
    row.chunks(8).map(|half| groups(half, 1)).collect::<Vec<_>>().join("  ")
}

fn text(row: &[u8]) -> String {
    row.iter().map(|&byte| if (32..127).contains(&byte) { char::from(byte) } else { '.' }).collect()
}
