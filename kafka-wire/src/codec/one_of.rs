//! Compile-time selection between two functions, which instantiates only the selected one.

/// Evaluates to the function `$first` if the constant `$condition` is true, and otherwise to
/// `$second`.
///
/// With a plain `if`, rustc would instantiate both functions and their callees before dropping the
/// dead branch. With a constant function pointer, it instantiates only the selected function, and
/// LLVM still emits a direct call.
macro_rules! one_of {
    ($condition:expr, $first:expr, $second:expr $(,)?) => {
        const { if $condition { $first } else { $second } }
    };
}
pub(crate) use one_of;
