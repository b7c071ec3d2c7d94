//! Zstandard, RFC 8878.

mod context;

use alloc::vec::Vec;

use zstd_safe::zstd_sys::{ZSTD_EndDirective, ZSTD_ErrorCode};
use zstd_safe::{CParameter, DCtx, DParameter, InBuffer, OutBuffer, ResetDirective};
use zstd_safe::{compress_bound, decompress_bound, get_error_name};

use super::{End, Fault};
use context::{with_compression_context, with_decompression_context};

/// Maximum expansion ratio: a four-byte RLE block yields up to 128 KiB.
const MOST_RATIO: usize = 32 << 10;

/// Decompresses all zstd frames in one pass. zstd uses the output buffer as its window, so no
/// separate window buffer is allocated, even if a frame requests a 128 MiB window.
pub(super) fn decompress(input: &[u8], out: &mut Vec<u8>, limit: usize) -> Result<(), Fault> {
    // An upper bound on the decompressed size, computed without decompressing.
    let bound = decompress_bound(input).map_err(|_| Fault::Malformed("corrupt frame"))?;
    let bound = usize::try_from(bound).unwrap_or(usize::MAX);
    // The bound comes from the sizes that the frames declare, which may be false.
    let bound = bound.min(input.len().saturating_mul(MOST_RATIO));
    let size = bound.min(limit);
    out.try_reserve_exact(size)
        .map_err(|_| Fault::Malformed("declared size is too large to allocate"))?;
    let capacity = out.capacity();
    match with_decompression_context(|context| context.decompress(out, input)) {
        Ok(_) if out.len() <= limit => Ok(()),
        Ok(_) => Err(Fault::Limit),
        // The limit was exceeded only if the capped buffer turned out to be too small. `bound` is
        // just an upper bound, so it may exceed the limit for valid data. Any other error means
        // malformed data.
        Err(code) if capacity < bound && is_too_small(code) => Err(Fault::Limit),
        Err(code) => Err(Fault::Discarded { reason: get_error_name(code), size }),
    }
}

/// How many bytes zstd-jni reads at a time.
const INPUT: usize = (128 << 10) + 3;

/// How many bytes Kafka's `ChunkedBytesStream` requests from the stream at a time.
const READ: usize = 16 << 10;

/// The base-2 logarithm of the largest window size that zstd and Kafka accept by default.
const MOST_WINDOW_LOG: u32 = 27;

/// Reproduces the output of zstd-jni's `ZstdInputStreamNoFinalizer` for malformed frames. `reason`
/// says why they are malformed.
pub(super) fn delivered(
    input: &[u8],
    out: &mut Vec<u8>,
    limit: usize,
    reason: &'static str,
) -> End {
    let window_log = limit.max(1).ilog2().saturating_add(1).clamp(10, MOST_WINDOW_LOG);
    let mut stream = Stream::new(input);
    if stream.context.set_parameter(DParameter::WindowLogMax(window_log)).is_err() {
        return End::Broken(reason);
    }
    let mut chunk = Vec::with_capacity(READ);
    while out.len() <= limit {
        match stream.read(&mut chunk) {
            Read::Some => out.extend_from_slice(&chunk),
            Read::End => return End::Reached,
            Read::Error => break,
        }
    }
    End::Broken(reason)
}

/// An emulation of zstd-jni's `ZstdInputStreamNoFinalizer`.
struct Stream<'a> {
    context: DCtx<'static>,
    /// The current input chunk, of which `at` bytes have been consumed.
    source: &'a [u8],
    at: usize,
    rest: &'a [u8],
    needs_source: bool,
    frame_finished: bool,
}

enum Read {
    Some,
    End,
    Error,
}

impl<'a> Stream<'a> {
    fn new(input: &'a [u8]) -> Self {
        Self {
            context: DCtx::create(),
            source: &[],
            at: 0,
            rest: input,
            needs_source: true,
            frame_finished: true,
        }
    }

    /// Performs one read into `chunk`, which may produce no bytes.
    fn read(&mut self, chunk: &mut Vec<u8>) -> Read {
        chunk.clear();
        loop {
            if self.needs_source && (!self.rest.is_empty() || chunk.is_empty()) {
                let (source, rest) = self.rest.split_at(self.rest.len().min(INPUT));
                (self.source, self.rest, self.at) = (source, rest, 0);
                match (source.is_empty(), self.frame_finished) {
                    (true, true) => return Read::End,
                    (true, false) => return Read::Error,
                    (false, _) => self.frame_finished = false,
                }
            }
            let before = chunk.len();
            let mut input = InBuffer { src: self.source, pos: self.at };
            let mut output = OutBuffer::around_pos(chunk, before);
            let Ok(hint) = self.context.decompress_stream(&mut output, &mut input) else {
                return Read::Error;
            };
            self.at = input.pos;
            if hint == 0 {
                self.frame_finished = true;
                self.needs_source = self.at == self.source.len();
                return Read::Some;
            }
            self.needs_source = chunk.len() < READ;
            if chunk.len() == READ || chunk.len() == before {
                return Read::Some;
            }
        }
    }
}

/// Whether `code` is zstd's "destination buffer is too small" error. zstd returns error codes
/// negated.
fn is_too_small(code: usize) -> bool {
    code.wrapping_neg() == ZSTD_ErrorCode::ZSTD_error_dstSize_tooSmall as usize
}

/// Compresses into one frame.
pub(super) fn compress(input: &[u8], out: &mut Vec<u8>, level: i32) -> Result<(), &'static str> {
    let start = out.len();
    out.reserve_exact(compress_bound(input.len()));
    let unwritten = with_compression_context(|context| {
        // An error may have left the last frame unfinished.
        context.reset(ResetDirective::SessionOnly)?;
        context.set_parameter(CParameter::CompressionLevel(level))?;
        let mut input = InBuffer::around(input);
        let mut out = OutBuffer::around_pos(out, start);
        context.compress_stream2(&mut out, &mut input, ZSTD_EndDirective::ZSTD_e_end)
    });
    match unwritten.map_err(get_error_name)? {
        0 => Ok(()),
        _ => Err("output buffer too small"),
    }
}
