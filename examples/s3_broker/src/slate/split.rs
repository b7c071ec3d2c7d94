//! Presents a store that is split over two prefixes as one.
//!
//! SlateDB 0.18 wrote its write-ahead log and tables to a prefix's [twin](Bucket::twin). They stay
//! there, because a broker that still runs is fenced only through the log that it writes to.

use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use futures_util::stream::BoxStream;
use futures_util::{StreamExt, TryStreamExt};
use object_store::path::Path;
use object_store::{
    CopyOptions, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta, ObjectStore,
    PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};

use crate::bucket::Bucket;

const IN_TWIN: [&str; 2] = ["slatedb/wal", "slatedb/compacted"];

/// Returns the objects of `bucket` under the keys that SlateDB expects.
pub fn joined(bucket: &Bucket) -> Arc<dyn ObjectStore> {
    let twin = bucket.twin();
    if twin.prefix == bucket.prefix {
        return twin.objects;
    }
    let expected = IN_TWIN.map(|directory| bucket.key(directory));
    let stored = IN_TWIN.map(|directory| twin.key(directory));
    Arc::new(Split {
        objects: twin.objects,
        directories: Arc::new(Directories { expected, stored }),
    })
}

#[derive(Debug)]
struct Split {
    objects: Arc<dyn ObjectStore>,
    directories: Arc<Directories>,
}

#[derive(Debug)]
struct Directories {
    expected: [Path; 2],
    stored: [Path; 2],
}

impl Directories {
    fn stored_key(&self, key: &Path) -> Path {
        moved(key, &self.expected, &self.stored)
    }

    fn expected_key(&self, key: &Path) -> Path {
        moved(key, &self.stored, &self.expected)
    }

    fn expected_meta(&self, meta: ObjectMeta) -> ObjectMeta {
        ObjectMeta { location: self.expected_key(&meta.location), ..meta }
    }
}

fn moved(key: &Path, from: &[Path], to: &[Path]) -> Path {
    let in_directory =
        |(from, to): (&Path, &Path)| Some(to.parts().chain(key.prefix_match(from)?).collect());
    from.iter().zip(to).find_map(in_directory).unwrap_or_else(|| key.clone())
}

impl fmt::Display for Split {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.objects.fmt(f)
    }
}

/// A listing of a parent directory does not include the twin. SlateDB lists each directory separately.
#[async_trait]
impl ObjectStore for Split {
    async fn put_opts(
        &self,
        key: &Path,
        bytes: PutPayload,
        options: PutOptions,
    ) -> Result<PutResult> {
        self.objects.put_opts(&self.directories.stored_key(key), bytes, options).await
    }

    async fn put_multipart_opts(
        &self,
        key: &Path,
        options: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.objects.put_multipart_opts(&self.directories.stored_key(key), options).await
    }

    async fn get_opts(&self, key: &Path, options: GetOptions) -> Result<GetResult> {
        let mut object = self.objects.get_opts(&self.directories.stored_key(key), options).await?;
        object.meta.location = key.clone();
        Ok(object)
    }

    fn delete_stream(
        &self,
        keys: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        let directories = Arc::clone(&self.directories);
        let stored = keys.map_ok(move |key| directories.stored_key(&key)).boxed();
        let directories = Arc::clone(&self.directories);
        self.objects.delete_stream(stored).map_ok(move |key| directories.expected_key(&key)).boxed()
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        let directories = Arc::clone(&self.directories);
        let listed =
            self.objects.list(prefix.map(|prefix| directories.stored_key(prefix)).as_ref());
        listed.map_ok(move |meta| directories.expected_meta(meta)).boxed()
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        let prefix = prefix.map(|prefix| self.directories.stored_key(prefix));
        let mut listed = self.objects.list_with_delimiter(prefix.as_ref()).await?;
        let keys = listed.objects.iter_mut().map(|meta| &mut meta.location);
        for key in keys.chain(&mut listed.common_prefixes) {
            *key = self.directories.expected_key(key);
        }
        Ok(listed)
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        let [from, to] = [from, to].map(|key| self.directories.stored_key(key));
        self.objects.copy_opts(&from, &to, options).await
    }
}
