//! Compile-time selection between two functions, which instantiates only the selected one.

/// Selects the first function if the constant condition holds, and otherwise the second. With a
/// plain `if`, rustc would instantiate both functions and their callees before dropping the dead
/// arm. A constant function pointer instantiates only one, and LLVM still emits a direct call.
macro_rules! one_of {
    ($condition:expr, $first:expr, $second:expr $(,)?) => {
        const { if $condition { $first } else { $second } }
    };
}
pub(crate) use one_of;
