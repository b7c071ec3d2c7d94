//! `Debug` formatting helpers for byte buffers.

use core::fmt;

/// The number of bytes to print.
const SHOWN: usize = 16;

/// Prints the length and the first few bytes: `3 bytes 010203`.
pub(crate) struct Brief<'a>(pub(crate) &'a [u8]);

impl fmt::Display for Brief<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Length(self.0.len()).fmt(f)?;
        let (shown, more) = self.0.split_at_checked(SHOWN).unwrap_or((self.0, &[]));
        if !shown.is_empty() {
            // One number is several times faster to format than each byte.
            let number = shown.iter().fold(0, |number, byte| number << 8 | u128::from(*byte));
            write!(f, " {number:0width$x}", width = 2 * shown.len())?;
        }
        f.write_str(if more.is_empty() { "" } else { "…" })
    }
}

impl fmt::Debug for Brief<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Prints only the length of a buffer, such as `3 bytes`. Use it when the contents may be secret.
pub(crate) struct Length(pub(crate) usize);

impl fmt::Display for Length {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} byte{}", self.0, if self.0 == 1 { "" } else { "s" })
    }
}

impl fmt::Debug for Length {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
