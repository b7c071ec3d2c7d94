//! TLS with a certificate generated at startup.

pub(crate) use imp::Tls;

#[cfg(feature = "tls")]
mod imp {
    use std::sync::Arc;
    use std::{fmt, io};

    use base64::Engine;
    use base64::prelude::BASE64_STANDARD;
    use rcgen::{Certificate, CertificateParams, DnType, KeyPair};
    use tokio::net::TcpStream;
    use tokio_rustls::TlsAcceptor;
    use tokio_rustls::rustls::pki_types::PrivateKeyDer;
    use tokio_rustls::rustls::{ServerConfig, crypto};
    use tokio_rustls::server::TlsStream;
    use uuid::Uuid;

    #[derive(Clone)]
    pub(crate) struct Tls {
        acceptor: TlsAcceptor,
        pub(crate) certificate: String,
    }

    impl Tls {
        #[allow(deprecated, reason = "ring lacks post-quantum algorithms, but builds quickly")]
        pub(crate) fn new(mut names: Vec<String>) -> io::Result<Self> {
            names.insert(0, "localhost".into());
            let (certificate, key) = self_signed(names).map_err(io::Error::other)?;
            let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
            // Select the provider explicitly, because the application under test may link another
            // one.
            let config =
                ServerConfig::builder_with_provider(crypto::ring::default_provider().into())
                    .with_safe_default_protocol_versions()
                    .and_then(|config| {
                        config
                            .with_no_client_auth()
                            .with_single_cert(vec![certificate.der().clone()], key)
                    })
                    .map_err(io::Error::other)?;
            Ok(Self { acceptor: Arc::new(config).into(), certificate: pem(certificate.der()) })
        }

        pub(crate) async fn accept(&self, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
            self.acceptor.accept(stream).await
        }
    }

    fn self_signed(names: Vec<String>) -> Result<(Certificate, KeyPair), rcgen::Error> {
        let mut parameters = CertificateParams::new(names)?;
        // OpenSSL finds a trusted certificate by its subject, so each cluster needs its own.
        let subject = format!("kafka-test-cluster {}", Uuid::new_v4().simple());
        parameters.distinguished_name.push(DnType::CommonName, subject);

        let key = KeyPair::generate()?;
        Ok((parameters.self_signed(&key)?, key))
    }

    /// Encodes a DER certificate as PEM. Each line holds 48 bytes, or 64 characters (RFC 7468).
    fn pem(der: &[u8]) -> String {
        let lines: String =
            der.chunks(48).map(|line| BASE64_STANDARD.encode(line) + "\n").collect();
        format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n")
    }

    impl fmt::Debug for Tls {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.debug_struct("Tls").finish_non_exhaustive()
        }
    }
}

/// Uninhabited stand-in for builds without the `tls` feature.
#[cfg(not(feature = "tls"))]
mod imp {
    use tokio::net::TcpStream;

    #[derive(Debug, Clone)]
    pub(crate) enum Tls {}

    impl Tls {
        pub(crate) async fn accept(&self, _: TcpStream) -> std::io::Result<TcpStream> {
            match *self {}
        }
    }
}
