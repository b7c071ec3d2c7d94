//! Keeps a `file://` store private to its owner, because it holds all records and SCRAM keys.

use std::fs::{DirBuilder, File};
use std::io::{self, ErrorKind};
use std::path::Path;

use kafka_broker::StoreError;
use url::Url;

/// If `url` is local, creates its subdirectory `name` and any missing parents with mode 0700.
/// `object_store` would let every user read them. Existing directories keep their modes.
pub async fn create_directory(url: &Url, name: &str) -> Result<(), StoreError> {
    let Some(root) = url.to_file_path().ok().filter(|_| url.scheme() == "file") else {
        return Ok(());
    };
    let path = root.join(name);
    let created = tokio::task::spawn_blocking(move || create(&path)).await?;
    created.map_err(|error| StoreError::failed(format!("cannot create the directory: {error}")))
}

fn create(path: &Path) -> io::Result<()> {
    let Some(parent) = path.parent().filter(|_| !path.exists()) else { return Ok(()) };
    create(parent)?;

    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    match builder.create(path) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        // `object_store` syncs only the directory entries that it creates itself.
        _ if cfg!(unix) => File::open(parent)?.sync_all(),
        _ => Ok(()),
    }
}
