//! Readable messages for certificate errors. Most complete the sentence "the certificate …".

use std::io;
use std::sync::Arc;

use kafka_broker::kafka_wire::internal::truncated;
use tokio_rustls::rustls::{CertificateError, Error, OtherError};
use x509_parser::oid_registry::{OID_EC_P256, OID_NIST_EC_P384, OID_SIG_ED25519};
use x509_parser::parse_x509_certificate;
use x509_parser::public_key::PublicKey;
use x509_parser::time::ASN1Time;
use x509_parser::x509::{SubjectPublicKeyInfo, X509Version};

use super::subject::subject;

const KEY_TYPES: &str = "RSA with 2048 to 4096 bits, P-256, P-384 or Ed25519";
const REISSUE_HINT: &str = "create a new certificate with `openssl req -x509 -newkey rsa:2048 \
    -nodes -days 365 -subj /CN=NAME -addext subjectAltName=DNS:NAME \
    -addext basicConstraints=CA:FALSE -CA ca.crt -CAkey ca.key -keyout new.key -out new.crt`";

/// Checks a client certificate for problems that make rustls reject it regardless of its issuer,
/// such as an unsupported X.509 version or key type. Returns an explanation, or `None` if there is
/// no such problem.
pub(super) fn unsupported(der: &[u8]) -> Option<String> {
    let cause = match parse_x509_certificate(der) {
        Err(_) => "is malformed".into(),
        Ok((_, certificate)) if certificate.version() != X509Version::V3 => {
            format!(
                "is X.509 version {}, but client certificates must be version 3",
                certificate.version().0.saturating_add(1)
            )
        }
        Ok((_, certificate)) if !is_supported(certificate.public_key()) => {
            format!("has an unsupported key type, such as P-521 or DSA (supported: {KEY_TYPES})")
        }
        Ok(_) => return None,
    };
    Some(format!("{cause}; {REISSUE_HINT}"))
}

fn is_supported(key: &SubjectPublicKeyInfo<'_>) -> bool {
    let curve = key.algorithm.parameters.as_ref().and_then(|parameters| parameters.as_oid().ok());
    match key.parsed() {
        Ok(PublicKey::RSA(rsa)) => rsa.modulus.len() >= 2048 / 8,
        Ok(PublicKey::EC(_)) => {
            curve.is_some_and(|oid| oid == OID_EC_P256 || oid == OID_NIST_EC_P384)
        }
        _ => key.algorithm.algorithm == OID_SIG_ED25519,
    }
}

pub(super) fn out_of_date(der: &[u8]) -> Option<String> {
    let (_, certificate) = parse_x509_certificate(der).ok()?;
    let dates = certificate.validity();
    match ASN1Time::now() {
        now if now > dates.not_after => Some(format!("expired on {}", dates.not_after)),
        now if now < dates.not_before => Some(format!("is not valid before {}", dates.not_before)),
        _ => None,
    }
}

/// The error for a broker key that rustls cannot load.
pub(super) fn unusable_private_key() -> String {
    format!(
        "the private key is malformed or of an unsupported type, such as P-521 or DSA (supported: \
         {KEY_TYPES}); {REISSUE_HINT}"
    )
}

/// Explains why a client certificate does not chain to a trusted CA.
pub(super) fn chain(der: &[u8], error: &Error) -> String {
    use CertificateError::*;

    let Error::InvalidCertificate(error) = error else { return format!("was rejected: {error}") };
    let is_ca = parse_x509_certificate(der).is_ok_and(|(_, certificate)| certificate.is_ca());
    match error {
        // Never suggest trusting this certificate: its owner could then sign one for any principal.
        _ if is_ca => {
            format!("is a CA certificate (CA:TRUE), not a client certificate; {REISSUE_HINT}")
        }
        UnknownIssuer | BadSignature => {
            "is not in the truststore and does not chain to a CA in it; every issuer needs CA:TRUE, and \
             keyCertSign if it has a key usage".into()
        }
        UnsupportedSignatureAlgorithmContext { .. }
        | UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => format!(
            "has an unsupported signature in its chain, such as SHA-1 or P-521; switch to a CA whose \
             key is {KEY_TYPES}, then {REISSUE_HINT}"
        ),
        // rustls has no readable message for these errors.
        Other(_) | BadEncoding | UnhandledCriticalExtension => format!(
            "has an invalid chain: an issuer is not an X.509 version 3 CA (CA:TRUE), or a critical \
             extension is malformed or unknown; {REISSUE_HINT}"
        ),
        error => format!("was rejected: {error}"),
    }
}

/// Builds a rustls error that rejects the client certificate `der` for the reason `why`.
/// [`handshake`] later extracts the message.
pub(super) fn rejection(der: &[u8], why: &str) -> Error {
    let subject = truncated(&subject(der).unwrap_or_default());
    let text = io::Error::other(format!("the certificate {subject:?} {why}"));
    CertificateError::Other(OtherError(Arc::new(text))).into()
}

/// Gives a handshake error a readable message if it concerns the client certificate.
pub(super) fn handshake(error: io::Error) -> io::Error {
    let text = match error.get_ref().and_then(|cause| cause.downcast_ref()) {
        Some(Error::InvalidCertificate(CertificateError::Other(OtherError(cause)))) => {
            match cause.downcast_ref::<io::Error>() {
                Some(rejection) => rejection.to_string(),
                None => {
                    format!("the certificate has a malformed or unknown extension; {REISSUE_HINT}")
                }
            }
        }
        // A client also omits its certificate if its key supports none of the broker's signature
        // algorithms.
        Some(Error::NoCertificatesPresented) => format!(
            "the client sent no certificate; its certificate may be missing, come from an \
             untrusted issuer, or have an unsupported key type such as P-521 \
             (supported: {KEY_TYPES}); {REISSUE_HINT}"
        ),
        _ => return error,
    };
    io::Error::new(error.kind(), text)
}
