//! TLS for a listener, configured by Kafka's `ssl.*` settings. Certificates reload without a
//! restart.

use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use examples_support::settings::Errors;
use kafka_broker::kafka_wire::server::Peer;
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::server::NoServerSessionStorage;
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::version::{TLS12, TLS13};
use tokio_rustls::rustls::{ServerConfig, SupportedProtocolVersion};
use tokio_rustls::server::TlsStream;
use tracing::{error, warn};
use x509_parser::parse_x509_certificate;

mod explain;
mod handshake;
mod identity;
mod reload_thread;
mod store;
mod subject;
mod trust;

pub(crate) use handshake::Handshakes;
use identity::identity;
pub(crate) use reload_thread::check_reload_thread;
use store::{Contents, Store};
use subject::subject;
use trust::ClientVerifier;
pub use trust::may_sign;

/// How often the keystore and truststore files are reread. Their content is compared, because
/// checking modification times would miss a swapped symlink, and file system events do not work on
/// network mounts.
const RELOAD_INTERVAL: Duration = Duration::from_secs(1);

/// The TLS state of one listener.
#[derive(Clone)]
pub(crate) struct Tls {
    files: Arc<Mutex<Files>>,
    /// The acceptor for new connections.
    acceptor: watch::Sender<TlsAcceptor>,
    expiry: watch::Sender<Option<i64>>,
    handshakes: Arc<Handshakes>,
}

/// A listener's keystore and truststore. They reload independently, so an invalid key does not
/// block a truststore update.
struct Files {
    versions: Vec<&'static SupportedProtocolVersion>,
    keys: Store<Arc<CertifiedKey>>,
    trust: Option<Store<Arc<ClientVerifier>>>,
    /// Whether a warning about the current certificate's validity period has been logged.
    has_warned: bool,
}

impl Tls {
    /// Reads a listener's TLS configuration and loads its certificates. `get` looks up a setting
    /// for that listener. The first TLS listener starts `handshakes`, and the others share it.
    pub(crate) fn new<'a>(
        get: &mut impl FnMut(&str) -> Option<&'a str>,
        handshakes: &mut Option<Arc<Handshakes>>,
        errors: &mut Errors,
    ) -> Option<Self> {
        let versions = errors.check(protocol_versions(get("ssl.enabled.protocols")));

        // Accepted but not needed: keytool protects a PKCS#12 key with the keystore password.
        get("ssl.key.password");
        let keys = errors.check(Store::open("ssl.keystore", get, identity));

        let trust = match get("ssl.client.auth").map(str::to_lowercase).as_deref() {
            None | Some("none") => Ok(None),
            Some(mode @ ("required" | "requested")) => {
                let is_required = mode == "required";
                let trust = move |contents: Contents| {
                    ClientVerifier::new(contents.trusted, is_required).map(Arc::new)
                };
                Store::open("ssl.truststore", get, trust).map(Some)
            }
            Some(mode) => {
                Err(format!("invalid ssl.client.auth {mode:?}; write required, requested or none"))
            }
        };
        let trust = errors.check(trust);

        let mut files =
            Files { versions: versions?, keys: keys?, trust: trust?, has_warned: false };
        files.check_dates();
        let acceptor = watch::Sender::new(errors.check(files.acceptor())?);
        let expiry = watch::Sender::new(files.expiry());
        if handshakes.is_none() {
            *handshakes = errors.check(Handshakes::start()).map(Arc::new);
        }
        let handshakes = handshakes.clone()?;
        Some(Self { files: Arc::new(Mutex::new(files)), acceptor, expiry, handshakes })
    }

    /// When the broker's current certificate expires, in Unix seconds.
    pub(crate) fn expiry(&self) -> watch::Receiver<Option<i64>> {
        self.expiry.subscribe()
    }

    /// The detected file formats, as `ssl.*.type` settings for DescribeConfigs.
    pub(crate) fn types(&self) -> Vec<(&'static str, &'static str)> {
        let files = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        let trust = files.trust.as_ref().map(|store| ("ssl.truststore.type", store.format()));
        [("ssl.keystore.type", files.keys.format())].into_iter().chain(trust).collect()
    }

    /// Performs the TLS handshake. If the client presents a certificate, its subject becomes the
    /// connection's principal.
    pub(crate) fn accept(
        &self,
        stream: TcpStream,
        peer: Peer,
    ) -> impl Future<Output = io::Result<(TlsStream<TcpStream>, Peer)>> + use<> {
        let acceptor = self.acceptor.borrow().clone();
        let handshakes = Arc::clone(&self.handshakes);
        async move {
            let stream = handshakes.accept(acceptor, stream).await.map_err(explain::handshake)?;
            let peer = match stream.get_ref().1.peer_certificates() {
                Some([certificate, ..]) => peer.with_principal(subject(certificate)?),
                _ => peer,
            };
            Ok((stream, peer))
        }
    }

    /// Polls the keystore and truststore for changes. Never returns.
    pub(crate) async fn watch_files(&self) {
        loop {
            sleep(RELOAD_INTERVAL).await;
            self.refresh().await;
        }
    }

    /// Reloads the keystore and truststore if their files have changed.
    pub(crate) async fn refresh(&self) {
        let files = Arc::clone(&self.files);
        let acceptor = self.acceptor.clone();
        let expiry = self.expiry.clone();
        let refreshed = spawn_blocking(move || {
            let mut files = files.lock().unwrap_or_else(PoisonError::into_inner);
            if files.reload() {
                acceptor.send_replace(files.acceptor()?);
                expiry.send_replace(files.expiry());
            }
            files.check_dates();
            Ok(())
        });
        if let Err(error) = refreshed.await.unwrap_or_else(|error| Err(error.to_string())) {
            error!("TLS reload failed: {error}");
        }
    }
}

impl Files {
    /// Reloads the keystore and truststore, and returns whether either changed.
    fn reload(&mut self) -> bool {
        let has_new_keys = self.keys.reload();
        let has_new_trust = self.trust.as_mut().is_some_and(Store::reload);
        self.has_warned &= !has_new_keys;
        has_new_keys || has_new_trust
    }

    fn expiry(&self) -> Option<i64> {
        let (_, leaf) = parse_x509_certificate(self.keys.value.cert.first()?).ok()?;
        Some(leaf.validity().not_after.timestamp())
    }

    fn check_dates(&mut self) {
        let leaf = self.keys.value.cert.first();
        if !self.has_warned
            && let Some(why) = leaf.and_then(|der| explain::out_of_date(der))
        {
            warn!(
                "the certificate in {} {why}, so clients will reject it",
                self.keys.path.display()
            );
            self.has_warned = true;
        }
    }

    fn acceptor(&self) -> Result<TlsAcceptor, String> {
        let builder = ServerConfig::builder_with_provider(provider());
        let builder =
            builder.with_protocol_versions(&self.versions).map_err(|error| error.to_string())?;
        let builder = match &self.trust {
            Some(trust) => builder.with_client_cert_verifier(trust.value.clone()),
            None => builder.with_no_client_auth(),
        };
        let keys = SingleCertAndKey::from(Arc::clone(&self.keys.value));
        let mut config = builder.with_cert_resolver(Arc::new(keys));
        if self.trust.is_some() {
            // Session resumption skips the verifier, so it would accept an expired client certificate.
            config.session_storage = Arc::new(NoServerSessionStorage {});
            config.send_tls13_tickets = 0;
        }
        Ok(Arc::new(config).into())
    }
}

/// Parses `ssl.enabled.protocols`. Obsolete protocol versions are skipped with a warning instead of
/// rejected, because Kafka's documentation lists some of them.
fn protocol_versions(list: Option<&str>) -> Result<Vec<&'static SupportedProtocolVersion>, String> {
    const DEFAULT: &str = "TLSv1.2,TLSv1.3";
    let mut versions = Vec::new();
    for name in list.unwrap_or(DEFAULT).split(',').map(str::trim) {
        match name {
            "TLSv1.2" => versions.push(&TLS12),
            "TLSv1.3" => versions.push(&TLS13),
            "SSLv2" | "SSLv2Hello" | "SSLv3" | "TLSv1" | "TLSv1.1" => {
                warn!("ignoring the obsolete protocol {name} in ssl.enabled.protocols");
            }
            _ => return Err(format!("unknown {name:?} in ssl.enabled.protocols; write {DEFAULT}")),
        }
    }
    if versions.is_empty() {
        return Err(format!(
            "ssl.enabled.protocols lists only obsolete protocols; write {DEFAULT}"
        ));
    }
    Ok(versions)
}

fn provider() -> Arc<CryptoProvider> {
    #[allow(deprecated, reason = "AWS-LC has post-quantum TLS, but builds slowly")]
    Arc::new(ring::default_provider())
}
