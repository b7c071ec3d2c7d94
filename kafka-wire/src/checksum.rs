//! Checksums: CRC-32C for record batches of magic 2 and snapshots, CRC-32 for older formats.
//!
//! With `std`, both checksums use hardware instructions, which are detected at run time. Without
//! `std`, CRC-32 (`crc32fast`) uses only the instructions that the target is known to have, and
//! CRC-32C uses a lookup table. The `crc-fast` feature computes CRC-32C with SIMD carry-less
//! multiplication.

/// CRC-32C (Castagnoli).
#[cfg(feature = "std")]
pub(crate) fn crc32c(bytes: &[u8]) -> u32 {
    #[cfg(feature = "crc-fast")]
    if prefers_crc_fast(bytes) {
        return crc_fast::crc32_iscsi(bytes);
    }
    crc32c::crc32c(bytes)
}

/// CRC-32C (Castagnoli).
#[cfg(not(feature = "std"))]
pub(crate) fn crc32c(bytes: &[u8]) -> u32 {
    static CRC_32C: crc::Crc<u32> = crc::Crc::<u32>::new(&crc::CRC_32_ISCSI);
    CRC_32C.checksum(bytes)
}

/// Computes the CRC-32C of `first` followed by `second`.
#[cfg(feature = "std")]
pub(crate) fn crc32c_of_two(first: &[u8], second: &[u8]) -> u32 {
    #[cfg(feature = "crc-fast")]
    if prefers_crc_fast(second) {
        let mut digest = crc_fast::Digest::new(crc_fast::CrcAlgorithm::Crc32Iscsi);
        digest.update(first);
        digest.update(second);
        #[allow(clippy::cast_possible_truncation, reason = "the checksum has 32 bits")]
        return digest.finalize() as u32;
    }
    crc32c::crc32c_append(crc32c::crc32c(first), second)
}

/// Whether to use `crc-fast` for this input. On x86 without AVX-512, `crc-fast` is faster than the
/// `crc32c` crate only for short input.
#[cfg(feature = "crc-fast")]
fn prefers_crc_fast(bytes: &[u8]) -> bool {
    #[cfg(any(target_arch = "x86", target_arch = "x86_64"))]
    let has_vectors = is_x86_feature_detected!("avx512vl");
    #[cfg(not(any(target_arch = "x86", target_arch = "x86_64")))]
    let has_vectors = true;
    has_vectors || bytes.len() <= 256
}

/// Computes the CRC-32C of `first` followed by `second`.
#[cfg(not(feature = "std"))]
pub(crate) fn crc32c_of_two(first: &[u8], second: &[u8]) -> u32 {
    static CRC_32C: crc::Crc<u32> = crc::Crc::<u32>::new(&crc::CRC_32_ISCSI);
    let mut digest = CRC_32C.digest();
    digest.update(first);
    digest.update(second);
    digest.finalize()
}

/// The bits that flip in a CRC-32C if its input's prefix changes from `old` to `new`. Both have the
/// same length, and `following` bytes come after them, which must be less than 4 GiB.
///
/// A CRC is linear, so the following bytes only multiply the change by x^8 each.
pub(crate) fn crc32c_change(old: &[u8], new: &[u8], following: usize) -> u32 {
    /// The factors for 1, 2, 4, … following bytes.
    const FACTORS: [u32; 32] = {
        let mut factors = [0; 32];
        let mut rest: &mut [u32] = &mut factors;
        let mut factor = 1 << (31 - 8);
        while let [first, others @ ..] = rest {
            *first = factor;
            factor = multiply(factor, factor);
            rest = others;
        }
        factors
    };
    let factors = FACTORS.iter().enumerate().filter(|(bit, _)| following >> bit & 1 == 1);
    factors.fold(crc32c(old) ^ crc32c(new), |change, (_, factor)| multiply(*factor, change))
}

/// Multiplies modulo CRC-32C's polynomial. The highest bit is the coefficient of x^0.
const fn multiply(mut left: u32, mut right: u32) -> u32 {
    const POLYNOMIAL: u32 = 0x82f6_3b78;
    let mut product = 0;
    while left != 0 {
        product ^= right * (left >> 31);
        right = (right >> 1) ^ (POLYNOMIAL * (right & 1));
        left <<= 1;
    }
    product
}

/// CRC-32 (IEEE 802.3).
pub(crate) fn crc32(bytes: &[u8]) -> u32 {
    crc32fast::hash(bytes)
}
