//! TLS from PEM files, by Kafka's settings.

use std::fmt::Display;
use std::io;
use std::sync::Arc;

use kafka_broker::kafka_wire::server::Peer;
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::server::danger::ClientCertVerifier;
use tokio_rustls::rustls::version::{TLS12, TLS13};
use tokio_rustls::rustls::{RootCertStore, ServerConfig};
use tokio_rustls::server::TlsStream;

use crate::subject::subject;

/// `get` returns the value of a setting for one listener.
pub(crate) fn acceptor<'a>(
    get: &mut impl FnMut(&str) -> Option<&'a str>,
) -> Result<TlsAcceptor, String> {
    let versions = get("ssl.enabled.protocols").unwrap_or("TLSv1.2,TLSv1.3").split(',');
    let versions = versions.map(|name| match name.trim() {
        "TLSv1.2" => Ok(&TLS12),
        "TLSv1.3" => Ok(&TLS13),
        _ => Err(format!("unsupported {name:?} in ssl.enabled.protocols; write TLSv1.2,TLSv1.3")),
    });
    let versions = versions.collect::<Result<Vec<_>, _>>()?;

    let (file, chain) = certificates(get, "ssl.keystore")?;
    let key = PrivateKeyDer::from_pem_file(file);
    let key =
        key.map_err(|error| format!("{file}: expected an unencrypted private key: {error}"))?;

    #[allow(deprecated, reason = "AWS-LC has post-quantum TLS, but builds slowly")]
    let provider = Arc::new(ring::default_provider());
    let verifier = verifier(get, Arc::clone(&provider))?;
    let config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&versions)
        .and_then(|it| it.with_client_cert_verifier(verifier).with_single_cert(chain, key));
    Ok(TlsAcceptor::from(Arc::new(config.map_err(about(file))?)))
}

/// Shakes hands, and names the client after its certificate.
pub(crate) async fn accept(
    acceptor: TlsAcceptor,
    stream: TcpStream,
    peer: Peer,
) -> io::Result<(TlsStream<TcpStream>, Peer)> {
    let stream = acceptor.accept(stream).await?;
    let peer = match stream.get_ref().1.peer_certificates() {
        Some([certificate, ..]) => peer.with_principal(subject(certificate)?),
        _ => peer,
    };
    Ok((stream, peer))
}

fn verifier<'a>(
    get: &mut impl FnMut(&str) -> Option<&'a str>,
    provider: Arc<CryptoProvider>,
) -> Result<Arc<dyn ClientCertVerifier>, String> {
    let is_required = match get("ssl.client.auth").map(str::to_lowercase).as_deref() {
        None | Some("none") => return Ok(WebPkiClientVerifier::no_client_auth()),
        Some("requested") => false,
        Some("required") => true,
        Some(_) => return Err("invalid ssl.client.auth; write required, requested or none".into()),
    };

    let (file, authorities) = certificates(get, "ssl.truststore")?;
    let mut roots = RootCertStore::empty();
    authorities.into_iter().try_for_each(|it| roots.add(it)).map_err(about(file))?;
    let builder = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider);
    let builder = if is_required { builder } else { builder.allow_unauthenticated() };
    builder.build().map_err(about(file))
}

/// The file of a key store or a trust store, and the certificates in it.
fn certificates<'a>(
    get: &mut impl FnMut(&str) -> Option<&'a str>,
    store: &str,
) -> Result<(&'a str, Vec<CertificateDer<'static>>), String> {
    if get(&format!("{store}.type")).is_some_and(|kind| !kind.eq_ignore_ascii_case("PEM")) {
        return Err(format!("unsupported {store}.type; convert the file, and write PEM"));
    }
    let file = get(&format!("{store}.location"));
    let file = file.ok_or_else(|| format!("{store}.location is missing; name a PEM file"))?;

    let all = CertificateDer::pem_file_iter(file).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    match all.map_err(about(file))? {
        all if all.is_empty() => Err(format!("{file}: expected a certificate as PEM")),
        all => Ok((file, all)),
    }
}

fn about<E: Display>(file: &str) -> impl Fn(E) -> String {
    move |error| format!("{file}: {error}")
}
