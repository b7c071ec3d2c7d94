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
    pub(crate) flags: Flags,
}

/// The options that a reader keeps. They share one byte, so that a reader has no padding.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Flags(u8);

impl Flags {
    pub(crate) const KEEP_MISPLACED_TAGS: Self = Self(1);
    /// The memory limit is the default, which a message can raise.
    pub(crate) const DEFAULT_LIMIT: Self = Self(1 << 1);

    #[inline(always)]
    pub(crate) const fn has(self, flag: Self) -> bool {
        self.0 & flag.0 != 0
    }

    #[inline(always)]
    pub(crate) const fn with(self, flag: Self, is_set: bool) -> Self {
        Self(if is_set { self.0 | flag.0 } else { self.0 & !flag.0 })
    }
}

impl Default for DecodeOptions {
    fn default() -> Self {
        Self::new()
    }
}

impl DecodeOptions {
    /// No memory limit, for bytes that this process has encoded or already checked.
    pub(crate) const UNLIMITED: Self = Self::new().with_memory_limit(usize::MAX);

    /// Creates the default options. The frame limit is 100 MiB as in Kafka, the memory limit
    /// depends on the input size, and a known tag is rejected in versions where its field is not
    /// tagged.
    #[must_use]
    pub const fn new() -> Self {
        Self { frame_limit: 100 << 20, memory_limit: None, flags: Flags::DEFAULT_LIMIT }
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
    /// For a message that contains a set, a map or an enum with data, the default is eight times this
    /// value: 128 times the length. For example, a map of one entry allocates slots for eleven.
    ///
    /// `inspect::read` and `json::decode` need more memory than derived code, so their default
    /// limit is six times higher, and also grows with the number of an enum's variants. An explicit
    /// limit is not scaled, so these functions may reach it sooner than derived code. The limit
    /// covers everything that they build.
    #[must_use]
    pub const fn memory_limit(&self, length: usize) -> usize {
        match self.memory_limit {
            Some(limit) => limit,
            None if length <= 1 << 16 => 1 << 20,
            None => length.saturating_mul(16),
        }
    }

    /// Sets [`memory_limit`](Self::memory_limit) for inputs of any length.
    #[must_use]
    pub const fn with_memory_limit(self, bytes: usize) -> Self {
        Self {
            memory_limit: Some(bytes),
            flags: self.flags.with(Flags::DEFAULT_LIMIT, false),
            ..self
        }
    }

    /// Whether to keep a misplaced tag as an unknown tagged field. A tag is misplaced if the struct
    /// declares it, but the field is not tagged in the version being decoded. By default a
    /// misplaced tag is an error, as in Kafka. Enable this option in a proxy that must forward such
    /// fields.
    #[must_use]
    pub const fn keep_misplaced_tags(&self) -> bool {
        self.flags.has(Flags::KEEP_MISPLACED_TAGS)
    }

    /// Sets [`keep_misplaced_tags`](Self::keep_misplaced_tags).
    #[must_use]
    pub const fn with_misplaced_tags_kept(self, keep: bool) -> Self {
        Self { flags: self.flags.with(Flags::KEEP_MISPLACED_TAGS, keep), ..self }
    }
}
