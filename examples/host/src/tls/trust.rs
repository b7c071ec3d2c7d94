//! Verifies client certificates. As in Java, every certificate in the truststore is trusted
//! directly, but only CA certificates may sign others.

use std::collections::BTreeSet;
use std::sync::Arc;

use tokio_rustls::rustls::client::danger::HandshakeSignatureValid;
use tokio_rustls::rustls::crypto::{
    WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
};
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use tokio_rustls::rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, RootCertStore,
    SignatureScheme,
};
use tracing::warn;
use x509_parser::parse_x509_certificate;
use x509_parser::x509::X509Version;

use super::{explain, provider};

#[derive(Debug)]
pub(super) struct ClientVerifier {
    trusted: Vec<CertificateDer<'static>>,
    /// The verifier for certificates that chain to a CA in the truststore. `None` if the truststore
    /// contains no CA.
    authorities: Option<Arc<dyn ClientCertVerifier>>,
    /// The issuer names sent in the handshake. Clients use them to choose a certificate.
    issuers: Vec<DistinguishedName>,
    algorithms: WebPkiSupportedAlgorithms,
    is_required: bool,
}

impl ClientVerifier {
    pub(super) fn new(
        trusted: Vec<CertificateDer<'static>>,
        is_required: bool,
    ) -> Result<Self, String> {
        if trusted.is_empty() {
            return Err("expected a trusted certificate; add one with `keytool -importcert`".into());
        }

        let mut roots = RootCertStore::empty();
        let mut issuers = BTreeSet::new();
        for der in &trusted {
            let (_, certificate) =
                parse_x509_certificate(der).map_err(|_| "a certificate is malformed")?;
            if may_sign(der) {
                if certificate.version() == X509Version::V1 {
                    warn!(
                        subject = certificate.subject().to_string(),
                        "treating a self-signed X.509 version 1 certificate as a CA; if it belongs to \
                         a client, remove it from the truststore"
                    );
                }
                let unusable = |error| format!("cannot use {}: {error}", certificate.subject());
                roots.add(der.clone()).map_err(unusable)?;
                issuers.insert(certificate.subject().as_raw().to_vec());
            } else {
                issuers.insert(certificate.issuer().as_raw().to_vec());
            }
        }

        let authorities = (!roots.is_empty())
            .then(|| WebPkiClientVerifier::builder_with_provider(roots.into(), provider()).build());
        Ok(Self {
            trusted,
            authorities: authorities.transpose().map_err(|error| error.to_string())?,
            issuers: issuers.into_iter().map(DistinguishedName::from).collect(),
            algorithms: provider().signature_verification_algorithms,
            is_required,
        })
    }
}

/// Whether a DER certificate is a CA certificate that may sign other certificates.
///
/// Use this function to filter both trust anchors and intermediate certificates. That is necessary
/// because rustls accepts any certificate as a trust anchor, and ignores the key usage of
/// intermediates.
#[must_use]
pub fn may_sign(der: &[u8]) -> bool {
    let Ok((_, certificate)) = parse_x509_certificate(der) else { return false };
    // Version 1 has no extensions. Java and OpenSSL treat it as a CA if it is self-signed.
    if certificate.version() == X509Version::V1 {
        return certificate.subject().as_raw() == certificate.issuer().as_raw();
    }
    let usage = certificate.key_usage();
    certificate.is_ca()
        && usage.is_ok_and(|usage| usage.is_none_or(|extension| extension.value.key_cert_sign()))
}

impl ClientCertVerifier for ClientVerifier {
    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        if let Some(why) = explain::unsupported(leaf).or_else(|| explain::out_of_date(leaf)) {
            return Err(explain::rejection(leaf, &why));
        }
        if self.trusted.iter().any(|trusted| trusted == leaf) {
            return Ok(ClientCertVerified::assertion());
        }

        let signers = Vec::from_iter(intermediates.iter().filter(|der| may_sign(der)).cloned());
        let verified = match &self.authorities {
            Some(authorities) => authorities.verify_client_cert(leaf, &signers, now),
            None => Err(CertificateError::UnknownIssuer.into()),
        };
        verified.map_err(|error| explain::rejection(leaf, &explain::chain(leaf, &error)))
    }

    fn client_auth_mandatory(&self) -> bool {
        self.is_required
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &self.issuers
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, leaf, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, leaf, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
