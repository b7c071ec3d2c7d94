//! Decoding limits.

/// Size and memory limits for decoding.
///
/// ```
/// use kafka_wire::DecodeOptions;
///
/// let options = DecodeOptions::default();
/// assert_eq!(options.memory_limit(62), 1 << 20);
/// assert_eq!(options.memory_limit(1 << 20), 16 << 20);
/// assert_eq!(options.with_memory_limit(4096).memory_limit(62), 4096);
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DecodeOptions {
    frame_limit: usize,
    memory_limit: Option<usize>,
    keep_misplaced_tags: bool,
}

impl Default for DecodeOptions {
    fn default() -> Self {
        Self::new()
    }
}

impl DecodeOptions {
    /// Creates the default options. The frame limit is 100 MiB as in Kafka, the memory limit
    /// depends on the input size, and a known tag is rejected in versions where its field is not
    /// tagged.
    #[must_use]
    pub const fn new() -> Self {
        Self { frame_limit: 100 << 20, memory_limit: None, keep_misplaced_tags: false }
    }

    /// The largest frame in bytes, without its size prefix. The default is 104857600, like Kafka's
    /// `socket.request.max.bytes`.
    #[must_use]
    pub const fn frame_limit(&self) -> usize {
        self.frame_limit
    }

    /// Sets [`frame_limit`](Self::frame_limit).
    #[must_use]
    pub const fn with_frame_limit(self, bytes: usize) -> Self {
        Self { frame_limit: bytes, ..self }
    }

    /// Maximum memory, in bytes, that may be allocated to decode `length` bytes. The default is 16
    /// times the length, and at least 1 MiB. Values that share or borrow the input do not count.
    /// An array element is charged for each `Box` field that can be absent, because an absent field
    /// still allocates its default.
    ///
    /// `inspect::read` and `json::decode` need more memory than derived code, so their default
    /// limit is six times higher. An explicit limit is not scaled, so these functions may reach it
    /// sooner than derived code. The limit covers everything that they build.
    #[must_use]
    pub const fn memory_limit(&self, length: usize) -> usize {
        match self.memory_limit {
            Some(limit) => limit,
            None if length <= 1 << 16 => 1 << 20,
            None => length.saturating_mul(16),
        }
    }

    /// The options for decoding `length` bytes into a tree, a dynamic value or JSON.
    #[cfg(feature = "inspect")]
    pub(crate) const fn by_schema(&self, length: usize) -> Self {
        match self.memory_limit {
            Some(_) => *self,
            None => self.with_memory_limit(self.memory_limit(length).saturating_mul(6)),
        }
    }

    /// Sets [`memory_limit`](Self::memory_limit) for inputs of any length.
    #[must_use]
    pub const fn with_memory_limit(self, bytes: usize) -> Self {
        Self { memory_limit: Some(bytes), ..self }
    }

    /// Whether to keep a misplaced tag as an unknown tagged field. A tag is misplaced if the struct
    /// declares it, but the field is not tagged in the version being decoded. By default a
    /// misplaced tag is an error, as in Kafka. Enable this option in a proxy that must forward such
    /// fields.
    #[must_use]
    pub const fn keep_misplaced_tags(&self) -> bool {
        self.keep_misplaced_tags
    }

    /// Sets [`keep_misplaced_tags`](Self::keep_misplaced_tags).
    #[must_use]
    pub const fn with_misplaced_tags_kept(self, keep: bool) -> Self {
        Self { keep_misplaced_tags: keep, ..self }
    }
}
