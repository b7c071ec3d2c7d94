//! `sslmode` and `sslrootcert`, as libpq defines them.

use std::env;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use examples_support::secrets::check_no_pem;
use host::internal::may_sign;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{self, WebPkiSupportedAlgorithms, ring};
use rustls::pki_types::pem::{self, PemObject};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};
use tokio::task::spawn_blocking;
use tokio_postgres::config::SslMode::{self, Disable, Prefer, Require};
use tokio_postgres_rustls::MakeRustlsConnect;
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;
use x509_parser::parse_x509_certificate;
use x509_parser::x509::X509Version;

use crate::Failure;
use crate::parameters::Parameters;

#[derive(Clone)]
pub(crate) struct Tls {
    /// The modes to try for each connection, in order.
    pub(crate) attempts: &'static [SslMode],
    sslmode: String,
    sslrootcert: Option<PathBuf>,
}

#[derive(Debug)]
struct Verifier {
    /// The certificates of `sslrootcert`. Without that file, any server is accepted.
    listed: Option<Vec<CertificateDer<'static>>>,
    authorities: RootCertStore,
    checks_name: bool,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Tls {
    pub(crate) fn new(parameters: &Parameters) -> Result<Self, Failure> {
        let root = parameters.get("sslrootcert").filter(|root| !root.is_empty());
        let is_system = root == Some("system");
        let default = if is_system { "verify-full" } else { "prefer" };
        let mode = parameters.get("sslmode").unwrap_or(default);
        let attempts: &[SslMode] = match mode {
            "disable" => &[Disable],
            "allow" => &[Disable, Require],
            // Unlike libpq, never retry in plaintext: one dropped handshake would disable TLS.
            "prefer" => &[Prefer],
            "require" | "verify-ca" | "verify-full" => &[Require],
            _ => {
                let modes = "disable, allow, prefer, require, verify-ca or verify-full";
                return Err(format!("invalid sslmode; write {modes}").into());
            }
        };
        // Anyone can get a certificate from a public CA, so the hostname must be checked too.
        if is_system && mode != "verify-full" {
            return Err("sslrootcert=system needs sslmode=verify-full".into());
        }
        if parameters.get("sslnegotiation") == Some("direct") && attempts != [Require] {
            return Err("sslnegotiation=direct needs sslmode=require, or a stricter mode".into());
        }

        // Look for libpq's default file only once, so that losing it later cannot disable verification.
        let default_file = env::home_dir().map(|home| home.join(".postgresql/root.crt"));
        let sslrootcert =
            root.map(PathBuf::from).or_else(|| default_file.filter(|path| path.exists()));
        let tls = Self { attempts, sslmode: mode.into(), sslrootcert };
        // Report an unusable `sslrootcert` at startup.
        tls.load_connector()?;
        Ok(tls)
    }

    /// Returns a connector for one connection. Like libpq, this rereads `sslrootcert` every time, so
    /// a CA rotation needs no restart.
    pub(crate) async fn connector(&self) -> Result<MakeRustlsConnect, Failure> {
        let tls = self.clone();
        spawn_blocking(move || tls.load_connector()).await?
    }

    fn load_connector(&self) -> Result<MakeRustlsConnect, Failure> {
        let mode = self.sslmode.as_str();
        let listed = self
            .sslrootcert
            .as_deref()
            .filter(|_| mode != "disable")
            .map(read_roots)
            .transpose()?;
        if listed.is_none() && mode.starts_with("verify") {
            let hint = "set sslrootcert to the server's CA certificate file, or to `system`";
            return Err(format!("sslmode={mode} requires a root certificate; {hint}").into());
        }

        #[allow(deprecated, reason = "ring builds quickly, but has no post-quantum TLS")]
        let provider = Arc::new(ring::default_provider());
        let mut authorities = RootCertStore::empty();
        authorities.add_parsable_certificates(signers(listed.as_deref().unwrap_or_default()));
        let verifier = Verifier {
            listed,
            authorities,
            checks_name: mode == "verify-full",
            algorithms: provider.signature_verification_algorithms,
        };

        let mut config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_no_client_auth();
        // PostgreSQL requires ALPN with `sslnegotiation=direct`.
        config.alpn_protocols = vec![b"postgresql".into()];
        Ok(MakeRustlsConnect::new(config))
    }
}

/// Reads the certificates in `sslrootcert`.
fn read_roots(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    if path.as_os_str() == "system" {
        return Ok(rustls_native_certs::load_native_certs().certs);
    }

    match CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>) {
        Ok(listed) if !listed.is_empty() => Ok(listed),
        Ok(_) => Err(format!("sslrootcert {} contains no PEM certificate", path.display())),
        Err(pem::Error::Io(error)) => {
            check_no_pem(&path.to_string_lossy()).map_err(|hint| format!("sslrootcert: {hint}"))?;
            Err(format!("cannot read sslrootcert {}: {error}", path.display()))
        }
        // The parser's error quotes the file, which may include a private key.
        Err(_) => Err(format!(
            "sslrootcert {} is malformed PEM: a block is unterminated or is not valid base64",
            path.display()
        )),
    }
}

fn signers<'a>(certificates: &[CertificateDer<'a>]) -> Vec<CertificateDer<'a>> {
    certificates.iter().filter(|der| may_sign(der)).cloned().collect()
}

fn parse(der: &[u8]) -> Result<X509Certificate<'_>, Error> {
    Ok(parse_x509_certificate(der).map_err(|_| CertificateError::BadEncoding)?.1)
}

/// Checks that the certificate matches `host`, using libpq's rules. Unlike rustls, libpq falls back
/// to the common name if the certificate has no subject alternative name of the same type as `host`
/// (DNS name or IP address).
fn has_name(certificate: &X509Certificate<'_>, host: &str) -> bool {
    let address = host.parse::<IpAddr>().ok();
    let matches = |name: &str| match (name.strip_prefix("*."), host.split_once('.')) {
        (Some(domain), Some((_, parent))) => domain.eq_ignore_ascii_case(parent),
        _ => name.eq_ignore_ascii_case(host),
    };
    let Ok(alternatives) = certificate.subject_alternative_name() else { return false };

    let mut has_kind = false;
    for name in alternatives.iter().flat_map(|extension| &extension.value.general_names) {
        match (name, address) {
            (GeneralName::DNSName(name), _) if matches(name) => return true,
            (GeneralName::IPAddress(octets), Some(IpAddr::V4(ip))) if *octets == ip.octets() => {
                return true;
            }
            (GeneralName::IPAddress(octets), Some(IpAddr::V6(ip))) if *octets == ip.octets() => {
                return true;
            }
            (GeneralName::DNSName(_), None) | (GeneralName::IPAddress(_), Some(_)) => {
                has_kind = true;
            }
            _ => {}
        }
    }
    let common = certificate.subject().iter_common_name().next();
    !has_kind && common.is_some_and(|name| name.as_str().is_ok_and(matches))
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let Some(listed) = &self.listed else { return Ok(ServerCertVerified::assertion()) };
        let certificate = parse(leaf)?;
        let subject = certificate.subject();
        let reject = |why: &str| Err(Error::General(format!("the certificate {subject} {why}")));

        if !certificate.validity().is_valid() {
            return reject("has expired, or is not valid yet");
        }
        // A certificate in `sslrootcert` is trusted directly, because rustls rejects a self-signed
        // CA certificate as a server certificate.
        if !listed.contains(leaf) {
            if certificate.version() != X509Version::V3 {
                return reject(
                    "is older than X.509 version 3; reissue it, or add it to sslrootcert",
                );
            }
            let chain = verify_server_cert_signed_by_trust_anchor(
                &leaf.try_into()?,
                &self.authorities,
                &signers(intermediates),
                now,
                self.algorithms.all,
            );
            if let Err(error) = chain {
                return reject(&format!("has no valid chain to sslrootcert: {error}"));
            }
        }

        let host = host.to_str();
        if self.checks_name && !has_name(&certificate, &host) {
            return reject(&format!("does not match the host {host}"));
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        crypto::verify_tls12_signature(message, leaf, signature, &self.algorithms)
    }

    /// Verifies the handshake signature against the certificate's raw public key, so that X.509
    /// version 1 certificates work too.
    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = parse(leaf)?.tbs_certificate.subject_pki.raw.into();
        crypto::verify_tls13_signature_with_raw_key(message, &key, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
