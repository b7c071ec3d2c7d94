//! TLS with a new certificate.

use std::fs;
use std::path::PathBuf;

use clap::Args;
use kafka_test_cluster::{Builder, Cluster};

#[derive(Debug, Args)]
pub(crate) struct Tls {
    /// Serve TLS, with a new self-signed certificate for localhost and the advertised hosts. The line on
    /// standard output has it. It holds for the listeners that ask for TLS, or else for all.
    #[arg(long)]
    tls: bool,
    /// Also write that certificate to this file, in PEM.
    #[arg(long, value_name = "FILE", requires = "tls")]
    write_certificate: Option<PathBuf>,
}

impl Tls {
    pub(crate) fn is_on(&self) -> bool {
        self.tls
    }

    pub(crate) fn apply(&self, builder: Builder) -> Builder {
        if self.tls { builder.tls() } else { builder }
    }

    /// Returns the certificate, after it has written its file.
    pub(crate) fn publish(&self, cluster: &Cluster) -> Result<Option<String>, String> {
        let certificate = cluster.certificate();
        if let (Some(path), Some(text)) = (&self.write_certificate, &certificate) {
            fs::write(path, text)
                .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
        }
        Ok(certificate)
    }
}
