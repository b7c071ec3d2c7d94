//! The broker's own certificate with its key.

use std::sync::Arc;

use tokio_rustls::rustls::pki_types::{PrivateKeyDer, PrivateSec1KeyDer};
use tokio_rustls::rustls::sign::CertifiedKey;
use x509_parser::parse_x509_certificate;
use yasna::{Tag, construct_der, parse_der};

use super::store::Contents;
use super::{explain, provider};

pub(super) fn identity(Contents { chain, key, .. }: Contents) -> Result<Arc<CertifiedKey>, String> {
    let own = chain.first().ok_or("expected a certificate with its private key")?;
    if let Some(flaw) = explain::flaw(own) {
        return Err(format!("the certificate {flaw}"));
    }
    let key = key.ok_or(
        "expected an unencrypted private key beside the certificate; decrypt one with `openssl pkey \
         -in old.key -out new.key`",
    )?;

    let key = with_public_key(&key, own).unwrap_or(key);
    CertifiedKey::from_der(chain, key, &provider()).map(Arc::new).map_err(explain::own_key)
}

/// Java writes an elliptic key without its public half, which ring needs. This takes that half from the
/// certificate, and ring checks that the two fit. `None` for any other key.
fn with_public_key(key: &PrivateKeyDer<'_>, certificate: &[u8]) -> Option<PrivateKeyDer<'static>> {
    // PKCS#8 has a version, the algorithm and the key (RFC 5208).
    let inner = parse_der(key.secret_der(), |der| {
        der.read_sequence(|fields| {
            fields.next().read_u8()?;
            fields.next().read_der()?;
            fields.next().read_bytes()
        })
    });
    // An elliptic key has a version, the secret, and optional fields (RFC 5915).
    let secret = parse_der(&inner.ok()?, |der| {
        der.read_sequence(|fields| {
            fields.next().read_u8()?;
            fields.next().read_bytes()
        })
    });
    let secret = secret.ok()?;

    let (_, certificate) = parse_x509_certificate(certificate).ok()?;
    let public = &certificate.public_key().subject_public_key.data;
    let whole = construct_der(|der| {
        der.write_sequence(|fields| {
            fields.next().write_u8(1);
            fields.next().write_bytes(&secret);
            fields.next().write_tagged(Tag::context(1), |der| {
                der.write_bitvec_bytes(public, public.len() * 8);
            });
        });
    });
    Some(PrivateSec1KeyDer::from(whole).into())
}
