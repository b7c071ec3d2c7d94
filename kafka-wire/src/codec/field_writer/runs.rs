//! Runs of fixed-width fields with a single bounds check.

use super::FieldWriter;
use crate::codec::{Codec, Field, MethodsOf};

/// Methods for two to five fields. If a field turns out to have no fixed width, or the bounds check fails,
/// they take the fields one by one.
macro_rules! runs {
    ($($name:ident: $first:ident $($type:ident)*, $first_value:ident $($value:ident)*;)*) => {$(
        /// Writes adjacent fields, of which the first has `index`.
        #[inline(never)]
        pub fn $name<'de, $first: Codec<'de>, $($type: Codec<'de>),*>(
            &mut self,
            $first_value: &$first,
            $($value: &$type,)*
            index: u16,
        ) {
            // Out of line, so that the run needs no stack frame.
            #[cold]
            #[inline(never)]
            fn one_by_one<'de, $first: Codec<'de>, $($type: Codec<'de>),*>(
                $first_value: &$first,
                $($value: &$type,)*
                fields: &mut FieldWriter,
                mut index: u16,
            ) {
                $first_value.write(fields, index);
                $(
                    index += 1;
                    $value.write(fields, index);
                )*
            }

            if const { $first::WIDTH > 0 $(&& $type::WIDTH > 0)* }
                && self.writer.put_block(
                    const { $first::WIDTH $(+ $type::WIDTH)* },
                    |block| {
                        $first::TO_BLOCK($first_value, block);
                        $($type::TO_BLOCK($value, block);)*
                    },
                )
            {
                return;
            }
            one_by_one($first_value, $($value,)* self, index);
        }
    )*};
}

impl FieldWriter {
    runs! {
        run_2: A B, a b;
        run_3: A B C, a b c;
        run_4: A B C D, a b c d;
        run_5: A B C D E, a b c d e;
    }
}
