//! Loads the broker's certificate chain and private key.

use std::sync::Arc;

use tokio_rustls::rustls::pki_types::{PrivateKeyDer, PrivateSec1KeyDer};
use tokio_rustls::rustls::sign::CertifiedKey;
use x509_parser::parse_x509_certificate;
use yasna::{Tag, construct_der, parse_der};

use super::store::Contents;
use super::{explain, provider};

pub(super) fn identity(Contents { chain, key, .. }: Contents) -> Result<Arc<CertifiedKey>, String> {
    let leaf = chain.first().ok_or("expected a certificate with its private key")?;
    let (_, certificate) =
        parse_x509_certificate(leaf).map_err(|_| "the certificate is malformed")?;
    let public = certificate.public_key();
    let key = key.ok_or(
        "expected an unencrypted private key with the certificate; decrypt the key with `openssl pkey \
         -in old.key -out new.key`",
    )?;

    let key = with_public_key(&key, &public.subject_public_key.data).unwrap_or(key);
    let key = provider().key_provider.load_private_key(key);
    let key = key.map_err(|_| explain::unusable_private_key())?;
    // `CertifiedKey::from_der` makes the same check, but rejects X.509 version 1 certificates.
    if key.public_key().as_deref() != Some(public.raw) {
        return Err("the private key does not match the first certificate".into());
    }
    Ok(Arc::new(CertifiedKey::new(chain, key)))
}

/// Adds the certificate's public key to an EC private key. Java omits the public key when it stores
/// a private key, but the `ring` crate requires it, and checks that the two keys match. Returns
/// `None` for any other kind of key.
fn with_public_key(key: &PrivateKeyDer<'_>, public: &[u8]) -> Option<PrivateKeyDer<'static>> {
    // PKCS#8 has a version, the algorithm and the key (RFC 5208).
    let inner = parse_der(key.secret_der(), |der| {
        der.read_sequence(|fields| {
            fields.next().read_u8()?;
            fields.next().read_der()?;
            fields.next().read_bytes()
        })
    });
    // An EC key has a version, the secret, and optional fields (RFC 5915).
    let secret = parse_der(&inner.ok()?, |der| {
        der.read_sequence(|fields| {
            fields.next().read_u8()?;
            fields.next().read_bytes()
        })
    });
    let secret = secret.ok()?;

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
