//! Keeps a misplaced private key out of errors and logs.

/// The start of a PEM block, as text and in base64. The base64 form depends on how many bytes
/// precede the block, modulo 3.
const PEM_MARKERS: [&str; 4] = ["-----BEGIN", "LS0tLS1CRUdJT", "LS0tLUJFR0lO", "LS0tQkVHSU4g"];

/// Checks that `text` is safe to print. PEM text is not, because it may be a private key.
///
/// # Errors
/// If `text` contains PEM text, plain or base64-encoded. The error is the message to print instead.
pub fn check_no_pem(text: &str) -> Result<(), &'static str> {
    match PEM_MARKERS.iter().any(|marker| text.contains(marker)) {
        true => {
            Err("found PEM text or its base64 form; put the PEM text in a file, and pass its path")
        }
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::check_no_pem;

    #[test]
    fn finds_base64_encoded_pem_at_every_alignment() {
        // `-----BEGIN EC PRIVATE KEY`, after zero, one and two newlines.
        for text in [
            "LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWQ==",
            "Ci0tLS0tQkVHSU4gRUMgUFJJVkFURSBLRVk=",
            "CgotLS0tLUJFR0lOIEVDIFBSSVZBVEUgS0VZ",
        ] {
            assert!(check_no_pem(text).is_err(), "{text}");
        }
        assert!(check_no_pem("/etc/kafka/BEGIN-----key.pem").is_ok());
    }
}
