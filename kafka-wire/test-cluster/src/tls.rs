//! TLS with a certificate that is made at the start.

pub(crate) use imp::Tls;

#[cfg(feature = "tls")]
mod imp {
    use std::future::pending;
    use std::sync::Arc;
    use std::{fmt, io};

    use kafka_wire::server::Server;
    use tokio::net::TcpListener;
    use tokio_rustls::TlsAcceptor;
    use tokio_rustls::rustls::pki_types::PrivateKeyDer;
    use tokio_rustls::rustls::{ServerConfig, crypto};

    #[derive(Clone)]
    pub(crate) struct Tls {
        acceptor: TlsAcceptor,
        pub(crate) certificate: String,
    }

    impl Tls {
        #[allow(deprecated, reason = "ring lacks post-quantum algorithms, but builds quickly")]
        pub(crate) fn new(host: &str) -> io::Result<Self> {
            let names = ["localhost".to_owned(), host.to_owned()];
            let made = rcgen::generate_simple_self_signed(names).map_err(io::Error::other)?;
            let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
            // Named, because the program under test may have compiled in another provider too.
            let config =
                ServerConfig::builder_with_provider(crypto::ring::default_provider().into())
                    .with_safe_default_protocol_versions()
                    .and_then(|config| {
                        config
                            .with_no_client_auth()
                            .with_single_cert(vec![made.cert.der().clone()], key)
                    })
                    .map_err(io::Error::other)?;
            Ok(Self { acceptor: Arc::new(config).into(), certificate: made.cert.pem() })
        }

        pub(crate) async fn serve(self, server: Server, listener: TcpListener) {
            server.serve_with(listener, pending(), |stream| self.acceptor.accept(stream)).await;
        }
    }

    impl fmt::Debug for Tls {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.debug_struct("Tls").finish_non_exhaustive()
        }
    }
}

/// Without the feature, there is no such value.
#[cfg(not(feature = "tls"))]
mod imp {
    #[derive(Debug, Clone)]
    pub(crate) enum Tls {}

    impl Tls {
        pub(crate) async fn serve(self, _: kafka_wire::server::Server, _: tokio::net::TcpListener) {
            match self {}
        }
    }
}
