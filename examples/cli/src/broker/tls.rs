//! TLS with a generated self-signed certificate.

use std::fs;
use std::path::PathBuf;

use clap::Args;
use examples_support::secrets::check_no_pem;
use kafka_test_cluster::{Builder, Cluster};

#[derive(Debug, Args)]
pub(crate) struct Tls {
    /// Enable TLS on the listeners configured for TLS. If no listener is configured for TLS, enable
    /// it on all listeners. Generates a self-signed certificate for localhost and the advertised
    /// hosts, and includes it in the JSON line on standard output.
    #[arg(long)]
    tls: bool,
    /// Also write the generated certificate to this file, in PEM format.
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

    /// Returns the certificate, and writes it to the `--write-certificate` file if there is one.
    pub(crate) fn publish(&self, cluster: &Cluster) -> Result<Option<String>, String> {
        let certificate = cluster.certificate();
        if let (Some(path), Some(text)) = (&self.write_certificate, &certificate) {
            check_no_pem(&path.to_string_lossy())
                .map_err(|hint| format!("--write-certificate: {hint}"))?;
            fs::write(path, text)
                .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
        }
        Ok(certificate)
    }
}
