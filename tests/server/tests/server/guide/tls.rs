use std::error::Error;
use std::io;
use std::sync::Arc;

use kafka_broker::Broker;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::crypto::CryptoProvider;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use tokio_rustls::rustls::{RootCertStore, ServerConfig};

/// `pem` contains the certificate chain and private key. With `authorities`, each client needs a
/// certificate signed by one of those CAs.
pub async fn serve(
    broker: Broker,
    listener: TcpListener,
    shutdown: impl Future<Output = ()>,
    pem: &[u8],
    provider: Arc<CryptoProvider>,
    authorities: Option<Arc<RootCertStore>>,
) -> Result<(), Box<dyn Error>> {
    let verifier = match authorities {
        Some(all) => WebPkiClientVerifier::builder_with_provider(all, provider.clone()).build()?,
        None => WebPkiClientVerifier::no_client_auth(),
    };
    let chain = CertificateDer::pem_slice_iter(pem).collect::<Result<_, _>>()?;
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_client_cert_verifier(verifier)
        .with_single_cert(chain, PrivateKeyDer::from_pem_slice(pem)?)?;
    // Session resumption skips the verifier, so it would accept an expired client certificate.
    config.session_storage = Arc::new(NoServerSessionStorage {});
    let acceptor = TlsAcceptor::from(Arc::new(config));

    let server = broker.server();
    let serving = server.serve_with_peer(listener, shutdown, |stream, mut peer| {
        let handshake = acceptor.accept(stream);
        async move {
            let stream = handshake.await?;
            if let Some([certificate, ..]) = stream.get_ref().1.peer_certificates() {
                peer = peer.with_principal(client_name(certificate)?);
            }
            Ok((stream, peer))
        }
    });
    Ok(broker.run(serving).await?)
}

/// The certificate's first DNS name. A missing name is an error, because the client would otherwise
/// be anonymous and bypass its DENY rules.
fn client_name(certificate: &CertificateDer<'_>) -> io::Result<String> {
    let certificate = webpki::EndEntityCert::try_from(certificate).map_err(io::Error::other)?;
    let name = certificate.valid_dns_names().next().map(String::from);
    name.ok_or_else(|| io::Error::other("client certificate has no DNS name; add a subjectAltName"))
}
