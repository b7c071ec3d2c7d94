//! The string type.

use alloc::string::String;
use alloc::sync::Arc;
use core::cmp::Ordering;
use core::fmt;
use core::hash::{Hash, Hasher};
use core::num::NonZero;
use core::ptr::{from_ref, slice_from_raw_parts};

use crate::buffer::Buffer;
use crate::prefix::ascii;
use crate::words::{BLOCK, all, is_ascii, prefix};

/// The maximum length of inline text, in bytes.
pub const INLINE: usize = 23;

/// UTF-8 text that is cheap to clone: up to [`INLINE`] bytes are inline, and longer text is
/// reference-counted.
///
/// Both `Text` and `Option<Text>` are 24 bytes.
///
/// Inline text occupies the first 23 bytes of the struct, padded with zeros. Otherwise, `head`
/// holds the pointer from an `Arc<str>` or a `&'static str`, and `middle` holds the length.
#[repr(C)]
pub struct Text {
    head: Head,
    middle: u64,
    tail: Tail,
}

#[derive(Clone, Copy)]
#[repr(C)]
union Head {
    bytes: u64,
    /// A pointer, not an integer, so that it keeps its provenance.
    shared: *const u8,
}

/// The last word of a `Text`: seven data bytes followed by a tag byte. The tag is the inline length
/// plus 1, or [`SHARED`]. It is never 0, which leaves a niche for `None`.
///
/// This is a single integer because LLVM would need four stores for an array and a byte.
#[derive(Clone, Copy, PartialEq)]
#[repr(transparent)]
struct Tail(NonZero<u64>);

const SHARED: u8 = u8::MAX;

impl Tail {
    const EMPTY: Self = Self::of_tag(1);
    /// The tail of a `Text` that points to a `&'static str`. It has the same tag byte, `SHARED`, as
    /// reference-counted text, so a single comparison tells whether a `Text` is inline.
    const STATIC: Self = Self(NonZero::<u64>::MAX);
    const SHARED: Self = Self::of_tag(SHARED);

    const fn of_tag(tag: u8) -> Self {
        Self(
            NonZero::new(u64::from_ne_bytes([0, 0, 0, 0, 0, 0, 0, tag]))
                .expect("the tag byte must not be 0"),
        )
    }

    /// Returns the tag. A byte load is cheaper than loading the word and shifting it.
    #[inline(always)]
    fn tag(&self) -> u8 {
        // SAFETY: the integer consists of eight initialized bytes.
        let [.., tag] = unsafe { &*from_ref(self).cast::<[u8; 8]>() };
        *tag
    }
}

const _: () = assert!(size_of::<Text>() == 24 && size_of::<Option<Text>>() == 24);

impl Text {
    /// Creates an empty text.
    #[must_use]
    pub const fn new() -> Self {
        Self { head: Head { bytes: 0 }, middle: 0, tail: Tail::EMPTY }
    }

    /// Borrows a static `text` of any length without copying.
    #[must_use]
    pub const fn from_static(text: &'static str) -> Self {
        let head = Head { shared: text.as_ptr() };
        Self { head, middle: text.len() as u64, tail: Tail::STATIC }
    }

    /// Copies the first `length` bytes if they are ASCII, `length` is at most [`INLINE`], and
    /// `bytes` has at least 24 bytes. `None` does not imply invalid text.
    #[must_use]
    #[inline(always)]
    pub fn from_ascii_prefix(bytes: &[u8], length: usize) -> Option<Self> {
        if length > INLINE {
            return None;
        }
        let words = prefix(bytes, length)?;
        // SAFETY: `prefix` zero-pads after `length` bytes, which are ASCII and at most `INLINE`.
        is_ascii(words).then(|| unsafe { Self::inline(words, length) })
    }

    /// Copies all of `bytes`, if they are UTF-8.
    #[must_use]
    #[inline(never)]
    pub fn from_utf8(bytes: &[u8]) -> Option<Self> {
        if bytes.len() > INLINE {
            return Self::from_long_utf8(bytes);
        }
        let words = all(bytes);
        // SAFETY: `all` puts zeros after the bytes, and they are UTF-8.
        (is_ascii(words) || str::from_utf8(bytes).is_ok())
            .then(|| unsafe { Self::inline(words, bytes.len()) })
    }

    /// Appends a length prefix and then the text to `buf`. `size` builds the prefix from the text's
    /// length. Returns `false` and appends nothing if the text is not inline, or if `buf` lacks
    /// spare capacity for the prefix plus 24 bytes.
    ///
    /// This always copies 24 bytes, because a fixed-size copy takes a few instructions, while a
    /// variable-length copy calls `memcpy`.
    #[must_use]
    #[inline(always)]
    pub fn append_inline<const SIZE: usize>(
        &self,
        buf: &mut Buffer,
        size: impl FnOnce(u8) -> [u8; SIZE],
    ) -> bool {
        if self.tail.tag() == SHARED {
            return false;
        }
        let tag = self.tail.tag();
        let Some(spare) = buf.spare_ptr(SIZE + BLOCK) else { return false };
        // SAFETY: the spare capacity holds at least `SIZE` bytes and is not aliased.
        unsafe { spare.copy_from_nonoverlapping(size(tag - 1).as_ptr(), SIZE) };
        let text = from_ref(self).cast::<u8>();
        let spare = spare.wrapping_add(SIZE);
        // SAFETY: `BLOCK` bytes of capacity remain, and inline text is fully initialized.
        unsafe { spare.copy_from_nonoverlapping(text, BLOCK) };
        // SAFETY: the capacity covers `SIZE` plus at most `INLINE` bytes, all initialized.
        unsafe { buf.initialized(SIZE + usize::from(tag) - 1) };
        true
    }

    /// Creates inline text from three words.
    ///
    /// # Safety
    /// With the words read in little-endian order, the first `length` bytes must be UTF-8 and the
    /// remaining bytes must be zero. `length` must be at most [`INLINE`].
    #[inline(always)]
    unsafe fn inline([head, middle, tail]: [u64; 3], length: usize) -> Self {
        let tail = (tail | (length as u64 + 1) << 56).to_le();
        Self {
            head: Head { bytes: head.to_le() },
            middle: middle.to_le(),
            // SAFETY: the tag is at least 1.
            tail: Tail(unsafe { NonZero::new_unchecked(tail) }),
        }
    }

    /// Validates and allocates text that is too long to store inline. This is a separate function
    /// so that the short path does not have to save registers.
    #[inline(never)]
    fn from_long_utf8(bytes: &[u8]) -> Option<Self> {
        let text = ascii(bytes).or_else(|| str::from_utf8(bytes).ok())?;
        Some(Self::shared(text.into()))
    }

    #[inline]
    fn shared(text: Arc<str>) -> Self {
        let middle = text.len() as u64;
        let shared = Arc::into_raw(text).cast();
        Self { head: Head { shared }, middle, tail: Tail::SHARED }
    }

    /// Returns the text as a string slice.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        let text = match self.tail.tag() {
            // SAFETY: the tag says that the text is not inline.
            SHARED => unsafe { self.pointer() },
            tag => {
                let length = usize::from(tag) - 1;
                slice_from_raw_parts(from_ref(self).cast::<u8>(), length) as *const str
            }
        };
        // SAFETY: `text` points to a static string, to an `Arc<str>` that `self` keeps alive, or to
        // the inline bytes, which `inline` requires to be UTF-8.
        unsafe { &*text }
    }

    /// Returns the pointer to static or shared text.
    ///
    /// # Safety
    /// The text must be static or shared.
    #[inline(always)]
    unsafe fn pointer(&self) -> *const str {
        // SAFETY: the caller guarantees that `head` holds the pointer.
        let start = unsafe { self.head.shared };
        #[allow(clippy::cast_possible_truncation, reason = "made from the length of a text")]
        let length = self.middle as usize;
        slice_from_raw_parts(start, length) as *const str
    }
}

// SAFETY: it owns nothing except an `Arc<str>`, which is `Send` and `Sync`.
unsafe impl Send for Text {}
// SAFETY: same as for `Send`.
unsafe impl Sync for Text {}

/// Dropping inline text costs only a tag check. Other text calls an out-of-line function to release
/// its reference.
impl Drop for Text {
    #[inline(always)]
    fn drop(&mut self) {
        if self.tail.tag() == SHARED {
            // SAFETY: the tag says that the text is not inline.
            let text = unsafe { self.pointer() };
            // SAFETY: unless the text is static, `self` owns the strong reference that this
            // releases.
            unsafe { release(text, self.tail) };
        }
    }
}

/// Releases one reference to shared text. Does nothing for static text.
///
/// `extern "C"` tells other crates that this cannot unwind. Otherwise, every struct's destructor
/// would need an unwind cleanup path after each string field.
///
/// # Safety
/// Unless `tail` is `Tail::STATIC`, `text` must meet the requirements of
/// [`Arc::decrement_strong_count`].
#[inline(never)]
#[allow(improper_ctypes_definitions, reason = "only Rust calls it")]
unsafe extern "C" fn release(text: *const str, tail: Tail) {
    if tail != Tail::STATIC {
        // SAFETY: the caller owns a strong reference to `text`.
        unsafe { Arc::decrement_strong_count(text) };
    }
}

impl Clone for Text {
    #[inline]
    fn clone(&self) -> Self {
        if self.tail.tag() == SHARED && self.tail != Tail::STATIC {
            // SAFETY: the tag says that the text is not inline.
            let text = unsafe { self.pointer() };
            // SAFETY: the pointer is from `Arc::into_raw`, and `self` holds a strong reference. The
            // clone owns the new reference.
            unsafe { Arc::increment_strong_count(text) };
        }
        Self { ..*self }
    }
}

impl Default for Text {
    #[inline(always)]
    fn default() -> Self {
        Self::new()
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        match text.len() {
            // SAFETY: the text is UTF-8, and `all` puts zeros after it.
            length @ ..=INLINE => unsafe { Self::inline(all(text.as_bytes()), length) },
            _ => Self::shared(text.into()),
        }
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        text.as_str().into()
    }
}

impl From<Text> for String {
    fn from(text: Text) -> Self {
        text.as_str().into()
    }
}

impl PartialEq for Text {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        self.as_str() == other.as_str()
    }
}

impl Eq for Text {}

impl PartialOrd for Text {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Text {
    fn cmp(&self, other: &Self) -> Ordering {
        self.as_str().cmp(other.as_str())
    }
}

impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_str().hash(state);
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}
