//! A key store or a trust store: a file in PEM or PKCS#12, and what has last been made of it.

use std::path::{Path, PathBuf};

use examples::settings::read_file;
use examples::text;
use p12_keystore::error::Error;
use p12_keystore::{Certificate, KeyStore, KeyStoreEntry, Pkcs12ImportPolicy};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use tracing::{error, info};

/// Java takes PKCS#12 under the type JKS too. Here, the file's first bytes always decide.
const TYPES: [&str; 3] = ["JKS", "PEM", "PKCS12"];

pub(super) struct Store<T> {
    pub(super) path: PathBuf,
    pub(super) value: T,
    password: String,
    make: Box<dyn Fn(Contents) -> Result<T, String> + Send>,
    /// The last read, so that each change is handled and logged once.
    seen: Result<Vec<u8>, String>,
}

pub(super) struct Contents {
    pub(super) key: Option<PrivateKeyDer<'static>>,
    /// The certificate of the key, and then its issuers.
    pub(super) chain: Vec<CertificateDer<'static>>,
    /// What the file lists as a trust store.
    pub(super) trusted: Vec<CertificateDer<'static>>,
}

impl<T> Store<T> {
    /// Opens the file of the settings that start with `name`.
    pub(super) fn open<'a>(
        name: &str,
        get: &mut impl FnMut(&str) -> Option<&'a str>,
        make: impl Fn(Contents) -> Result<T, String> + Send + 'static,
    ) -> Result<Self, String> {
        let is_known = |kind: &str| TYPES.iter().any(|known| kind.eq_ignore_ascii_case(known));
        if !get(&format!("{name}.type")).is_none_or(is_known) {
            return Err(format!("unsupported {name}.type; write PEM or PKCS12"));
        }
        let password = get(&format!("{name}.password")).unwrap_or_default().to_owned();
        let path = get(&format!("{name}.location")).map(PathBuf::from);
        let path = path
            .ok_or_else(|| format!("{name}.location is missing; name a file in PEM or PKCS#12"))?;

        let bytes = read_file(&path)?;
        let value = load(&path, &bytes, &password, &make)?;
        Ok(Self { path, value, password, make: Box::new(make), seen: Ok(bytes) })
    }

    /// Reads the file again, and returns whether there is a new value.
    pub(super) fn reload(&mut self) -> bool {
        let read = read_file(&self.path);
        if read == self.seen {
            return false;
        }
        self.seen = read.clone();

        match read.and_then(|bytes| load(&self.path, &bytes, &self.password, &self.make)) {
            Ok(value) => {
                info!("has read {} again", self.path.display());
                self.value = value;
                true
            }
            Err(error) => {
                error!("keeps what the file had before: {error}");
                false
            }
        }
    }

    /// Kafka's name for the file's format.
    pub(super) fn format(&self) -> &'static str {
        if self.seen.as_deref().is_ok_and(is_der) { "PKCS12" } else { "PEM" }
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
        [0xfe, 0xed, 0xfe, 0xed, ..] | [0xce, 0xce, 0xce, 0xce, ..] => Err(format!(
            "Java's own formats, JKS and JCEKS, are unsupported; convert the file with `keytool \
             -importkeystore -srckeystore {path} -destkeystore new.p12 -deststoretype PKCS12`"
        )),
        _ if is_der(bytes) => of_pkcs12(bytes, password),
        _ => of_pem(bytes),
    };
    contents.and_then(make).map_err(|error| format!("{path}: {error}"))
}

/// Whether the bytes start as a long sequence of ASN.1, which no text does.
fn is_der(bytes: &[u8]) -> bool {
    matches!(bytes, [0x30, 0x80..=0x84, ..])
}

fn of_pem(bytes: &[u8]) -> Result<Contents, String> {
    // The parser skips a block unless its first line is exact. That would drop a block that is
    // indented, or that follows a file without a last newline.
    let text = text::decode_or_latin1(bytes).replace('\u{feff}', "");
    let text = text.replace("----------BEGIN", "-----\n-----BEGIN");
    let text = Vec::from_iter(text.lines().map(str::trim)).join("\n");

    let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text.as_bytes()).collect();
    // The parser's error may quote a line of the key.
    let chain = chain.map_err(|_| "malformed PEM: a block does not end, or is not base64")?;
    if chain.is_empty() {
        return Err("expected a certificate, in PEM or PKCS#12".into());
    }
    let key = PrivateKeyDer::from_pem_slice(text.as_bytes()).ok();
    Ok(Contents { key, trusted: chain.clone(), chain })
}

fn of_pkcs12(bytes: &[u8], password: &str) -> Result<Contents, String> {
    let store = KeyStore::from_pkcs12(bytes, password, Pkcs12ImportPolicy::Strict);
    let store = store.map_err(|error| match error {
        Error::MacError(_) => "the store's password is missing or wrong".to_owned(),
        error => {
            format!("expected PEM, or PKCS#12 with one password for the store and its key: {error}")
        }
    })?;

    let der = |certificate: &Certificate| CertificateDer::from(certificate.as_der().to_vec());
    // As in Java, a key's own certificate is trusted, but not the rest of its chain.
    let trusted = store.entries().filter_map(|(_, entry)| match entry {
        KeyStoreEntry::Certificate(certificate) => Some(der(certificate)),
        KeyStoreEntry::PrivateKeyChain(own) => own.certs().first().map(der),
        KeyStoreEntry::Secret(_) => None,
    });
    let own = store.private_key_chain().map(|(_, own)| own);
    Ok(Contents {
        key: own.map(|own| PrivatePkcs8KeyDer::from(own.key().as_der().to_vec()).into()),
        chain: own.iter().flat_map(|own| own.certs()).map(der).collect(),
        trusted: trusted.collect(),
    })
}
