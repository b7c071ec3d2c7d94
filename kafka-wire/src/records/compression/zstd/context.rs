//! Reuses zstd contexts, because creating one takes longer than processing a small batch.
//!
//! Each thread caches one compression context and one decompression context. They are thread-local
//! because a builder lives for only one batch, and a context per decompressor would cost a server
//! about 100 KiB per connection. Without `std`, each batch gets a new context.

#[cfg(feature = "std")]
use core::cell::Cell;

use zstd_safe::{CCtx, DCtx};

/// Maximum size of a cached context, in bytes. High compression levels need far more for large
/// batches; those contexts are freed after use.
#[cfg(feature = "std")]
const KEPT: usize = 8 << 20;

macro_rules! with_context {
    ($name:ident, $context:ident) => {
        #[cfg(feature = "std")]
        pub(super) fn $name<T>(work: impl FnOnce(&mut $context<'static>) -> T) -> T {
            thread_local! {
                static IDLE: Cell<Option<$context<'static>>> = const { Cell::new(None) };
            }
            // `try_with` fails only during thread teardown.
            let idle = IDLE.try_with(Cell::take).ok().flatten();
            let mut context = idle.unwrap_or_else($context::create);
            let result = work(&mut context);
            if context.sizeof() <= KEPT {
                let _ = IDLE.try_with(|idle| idle.set(Some(context)));
            }
            result
        }

        #[cfg(not(feature = "std"))]
        pub(super) fn $name<T>(work: impl FnOnce(&mut $context<'static>) -> T) -> T {
            work(&mut $context::create())
        }
    };
}

with_context!(with_compression_context, CCtx);
with_context!(with_decompression_context, DCtx);
