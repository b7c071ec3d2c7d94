//! A reloadable keystore or truststore, in PEM or PKCS#12 format.

use std::path::{Path, PathBuf};

use examples_support::settings::{has_placeholder, read_file};
use examples_support::text;
use p12_keystore::error::Error;
use p12_keystore::{Certificate, CertificateBag, Pkcs12Archive};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use tracing::{error, info};
use x509_parser::parse_x509_certificate;

/// The accepted values of `ssl.keystore.type` and `ssl.truststore.type`. The actual format is
/// always detected from the file contents. `JKS` is accepted because Java also reads PKCS#12 files
/// under that type.
const TYPES: [&str; 3] = ["JKS", "PEM", "PKCS12"];

pub(super) struct Store<T> {
    pub(super) path: PathBuf,
    pub(super) value: T,
    password: String,
    make: Box<dyn Fn(Contents) -> Result<T, String> + Send>,
    /// The file's content at the last read, or the read error. It is kept so that each change is
    /// handled and logged only once.
    last_read: Result<Vec<u8>, String>,
}

pub(super) struct Contents {
    pub(super) key: Option<PrivateKeyDer<'static>>,
    /// The certificate of the private key, followed by its issuers' certificates.
    pub(super) chain: Vec<CertificateDer<'static>>,
    /// The certificates to trust if the file is used as a truststore.
    pub(super) trusted: Vec<CertificateDer<'static>>,
}

impl<T> Store<T> {
    /// Loads the file configured by the settings with the prefix `name`, such as `ssl.keystore`.
    pub(super) fn open<'a>(
        name: &str,
        get: &mut impl FnMut(&str) -> Option<&'a str>,
        make: impl Fn(Contents) -> Result<T, String> + Send + 'static,
    ) -> Result<Self, String> {
        // Look up every setting before failing, or the rest would be reported as unused.
        let password = get(&format!("{name}.password")).unwrap_or_default().to_owned();
        let path = get(&format!("{name}.location")).map(PathBuf::from);
        let is_known = |kind: &str| TYPES.iter().any(|known| kind.eq_ignore_ascii_case(known));
        if !get(&format!("{name}.type")).is_none_or(is_known) {
            return Err(format!("unsupported {name}.type; write PEM or PKCS12"));
        }
        let path = path.ok_or_else(|| {
            format!("{name}.location is missing; set it to a PEM or PKCS#12 file")
        })?;

        let bytes = read_file(&path).map_err(|error| format!("{name}.location: {error}"))?;
        let value = load(&path, &bytes, &password, &make)?;
        Ok(Self { path, value, password, make: Box::new(make), last_read: Ok(bytes) })
    }

    /// Rereads the file and returns whether `value` changed. An invalid file leaves `value`
    /// unchanged.
    pub(super) fn reload(&mut self) -> bool {
        let read = read_file(&self.path);
        if read == self.last_read {
            return false;
        }
        self.last_read = read.clone();

        match read.and_then(|bytes| load(&self.path, &bytes, &self.password, &self.make)) {
            Ok(value) => {
                info!("reloaded TLS certificates from {}", self.path.display());
                self.value = value;
                true
            }
            Err(error) => {
                error!("TLS reload failed; keeping the previous certificates: {error}");
                false
            }
        }
    }

    /// Kafka's name for the file's format.
    pub(super) fn format(&self) -> &'static str {
        if self.last_read.as_deref().is_ok_and(is_der) { "PKCS12" } else { "PEM" }
    }
}

fn load<T>(
    path: &Path,
    bytes: &[u8],
    password: &str,
    make: impl Fn(Contents) -> Result<T, String>,
) -> Result<T, String> {
    let path = path.display();
    let contents = match bytes {
        // Each file needs a separate destination, because keytool merges into an existing store.
        [0xfe, 0xed, 0xfe, 0xed, ..] | [0xce, 0xce, 0xce, 0xce, ..] => Err(format!(
            "the JKS and JCEKS formats are unsupported; convert the file with `keytool \
             -importkeystore -srckeystore {} -destkeystore {} -deststoretype PKCS12`",
            shell_quote(&path.to_string()),
            shell_quote(&format!("{path}.p12")),
        )),
        _ if is_der(bytes) => parse_pkcs12(bytes, password),
        _ => parse_pem(bytes),
    };
    contents.and_then(make).map_err(|error| format!("{path}: {error}"))
}

/// Quotes `path` if a shell could split or expand it.
fn shell_quote(path: &str) -> String {
    if path.chars().all(|char| char.is_alphanumeric() || "/._-".contains(char)) {
        path.into()
    } else if cfg!(windows) {
        format!("\"{path}\"")
    } else {
        format!("'{}'", path.replace('\'', r#"'"'"'"#))
    }
}

/// Whether `bytes` looks like binary DER rather than PEM text. Checks for a long-form ASN.1
/// sequence header, which is never valid UTF-8.
fn is_der(bytes: &[u8]) -> bool {
    matches!(bytes, [0x30, 0x80..=0x84, ..])
}

fn parse_pem(bytes: &[u8]) -> Result<Contents, String> {
    let text = text::decode(bytes)
        .map_err(|error| format!("expected a certificate in PEM or PKCS#12 format, but {error}"))?;

    // The PEM parser silently skips a block unless its BEGIN line is exact. Normalize indented
    // blocks, and files that were concatenated without a trailing newline.
    let text = text.replace('\u{feff}', "");
    let text = text.replace("----------BEGIN", "-----\n-----BEGIN");
    let text = Vec::from_iter(text.lines().map(str::trim)).join("\n");

    let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text.as_bytes()).collect();
    // The parser's error may quote a line of the key.
    let chain =
        chain.map_err(|_| "malformed PEM: a block is unterminated or is not valid base64")?;
    if chain.is_empty() {
        return Err("expected a certificate in PEM or PKCS#12 format".into());
    }
    let key = PrivateKeyDer::from_pem_slice(text.as_bytes()).ok();
    Ok(Contents { key, trusted: chain.clone(), chain })
}

fn parse_pkcs12(bytes: &[u8], password: &str) -> Result<Contents, String> {
    let archive = Pkcs12Archive::from_pkcs12(bytes, password).map_err(|error| match error {
        Error::MacError(_) if has_placeholder(password) => {
            "the password is a ${...} placeholder, but config providers are unsupported; set the \
             password itself"
                .to_owned()
        }
        Error::MacError(_) => "the password is missing or wrong".to_owned(),
        error => {
            format!("expected PEM, or PKCS#12 with one password for the file and its key: {error}")
        }
    })?;

    let identities = archive.keys.iter().filter_map(|key| {
        let id: &[u8] = key.local_key_id.as_ref()?.as_ref();
        let leaf = &archive.certs.iter().find(|bag| bag.local_key_id.as_deref() == Some(id))?.cert;
        let alias = key.friendly_name.as_deref().unwrap_or_else(|| leaf.subject());
        Some((alias, &key.key, leaf))
    });
    // As in Java, the certificate of a key entry is trusted, but the rest of its chain is not.
    let trusted = archive.certs.iter().filter(|bag| bag.trusted && bag.local_key_id.is_none());
    let trusted = trusted.map(|bag| &bag.cert).chain(identities.clone().map(|(.., leaf)| leaf));

    let first = identities.min_by_key(|(alias, ..)| *alias);
    let chain = first.into_iter().flat_map(|(.., leaf)| build_chain(leaf, &archive.certs));
    let der = |certificate: &Certificate| CertificateDer::from(certificate.as_der().to_vec());
    Ok(Contents {
        key: first.map(|(_, key, _)| PrivatePkcs8KeyDer::from(key.as_der().to_vec()).into()),
        chain: chain.map(der).collect(),
        trusted: trusted.map(der).collect(),
    })
}

/// Returns `leaf` followed by its issuers. PKCS#12 stores certificates in no particular order.
fn build_chain<'a>(leaf: &'a Certificate, bags: &'a [CertificateBag]) -> Vec<&'a Certificate> {
    let mut chain = vec![leaf];
    while let Some(last) = chain.last().filter(|cert| cert.issuer() != cert.subject())
        && let Some(issuer) = find_issuer(last, bags).filter(|cert| !chain.contains(cert))
    {
        chain.push(issuer);
    }
    chain
}

/// Finds the certificate that issued `child`. After a CA renewal, several certificates can have the
/// issuer's name. A certificate whose key signed `child` is preferred; among those, a currently
/// valid certificate is preferred.
fn find_issuer<'a>(child: &Certificate, bags: &'a [CertificateBag]) -> Option<&'a Certificate> {
    let (_, signed) = parse_x509_certificate(child.as_der()).ok()?;
    let candidates = bags.iter().filter(|bag| !bag.trusted && bag.cert.subject() == child.issuer());
    // Reversed, so that a tie goes to the first certificate in the file.
    candidates.map(|bag| &bag.cert).rev().max_by_key(|candidate| {
        let (_, issuer) = parse_x509_certificate(candidate.as_der()).ok()?;
        let has_signed = signed.verify_signature(Some(issuer.public_key())).is_ok();
        Some((has_signed, issuer.validity().is_valid()))
    })
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn loading_jks_fails_with_a_shell_quoted_conversion_command() {
        for (path, expected) in [
            ("/etc/kafka.keystore", "/etc/kafka.keystore -destkeystore /etc/kafka.keystore.p12 "),
            ("kafka.truststore", "kafka.truststore -destkeystore kafka.truststore.p12 "),
            ("my $keys.jks", "'my $keys.jks' -destkeystore 'my $keys.jks.p12' "),
            ("a'b", r#"'a'"'"'b' -destkeystore 'a'"'"'b.p12' "#),
        ] {
            let loaded = load(Path::new(path), &[0xfe, 0xed, 0xfe, 0xed], "", |_| Ok(()));
            let error = loaded.expect_err("JKS is unsupported");
            assert!(error.contains(expected), "{error}");
        }
    }
}
