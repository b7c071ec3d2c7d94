//! Formats a certificate subject as Java does (RFC 2253), so that principals match ACLs written for
//! Kafka.

use std::io;

use x509_parser::parse_x509_certificate;
use yasna::models::TaggedDerValue;
use yasna::tags::{TAG_BMPSTRING, TAG_TELETEXSTRING};
use yasna::{ASN1Result, BERReader, parse_der};

const KEYWORDS: [(&str, &str); 9] = [
    ("2.5.4.3", "CN"),
    ("2.5.4.6", "C"),
    ("2.5.4.7", "L"),
    ("2.5.4.8", "ST"),
    ("2.5.4.9", "STREET"),
    ("2.5.4.10", "O"),
    ("2.5.4.11", "OU"),
    ("0.9.2342.19200300.100.1.1", "UID"),
    ("0.9.2342.19200300.100.1.25", "DC"),
];

pub(super) fn subject(certificate: &[u8]) -> io::Result<String> {
    let (_, certificate) = parse_x509_certificate(certificate).map_err(io::Error::other)?;
    let parts = parse_der(certificate.subject().as_raw(), |name| {
        name.collect_sequence_of(|part| Ok(part.collect_set_of(attribute)?.join("+")))
    });
    let mut parts =
        parts.map_err(|error| io::Error::other(format!("malformed subject: {error}")))?;
    parts.reverse();
    Ok(parts.join(","))
}

fn attribute(reader: BERReader<'_, '_>) -> ASN1Result<String> {
    reader.read_sequence(|pair| {
        let oid = pair.next().read_oid()?.to_string();
        let der = pair.next().read_der()?;
        let keyword = KEYWORDS.iter().find(|(known, _)| *known == oid).map(|(_, word)| *word);
        let text =
            keyword.and(text(&parse_der(&der, |value_reader| value_reader.read_tagged_der())?));
        let hex = || der.iter().map(|byte| format!("{byte:02x}")).collect::<String>();
        let value = text.map_or_else(|| format!("#{}", hex()), |text| escape(&text));
        Ok(format!("{}={value}", keyword.unwrap_or(&oid)))
    })
}

fn text(value: &TaggedDerValue) -> Option<String> {
    match value.tag() {
        TAG_BMPSTRING => {
            let units = value.value().as_chunks().0.iter().map(|unit| u16::from_be_bytes(*unit));
            char::decode_utf16(units).collect::<Result<_, _>>().ok()
        }
        TAG_TELETEXSTRING => Some(value.value().iter().map(|byte| char::from(*byte)).collect()),
        _ => String::from_utf8(value.value().to_vec()).ok(),
    }
}

/// Escapes special characters, so that one value cannot impersonate several attributes.
fn escape(text: &str) -> String {
    let inner = text.len() - text.trim_start_matches(' ').len()..text.trim_end_matches(' ').len();
    let mut escaped = String::new();
    for (index, char) in text.char_indices() {
        if ",=+<>#;\"\\".contains(char) || !inner.contains(&index) {
            escaped.push('\\');
        }
        escaped.push(char);
    }
    escaped
}
