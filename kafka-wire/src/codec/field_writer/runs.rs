//! Writes adjacent fixed-width fields with a single capacity check.

use super::FieldWriter;
use crate::codec::{Codec, Field, MethodsOf};

/// Defines methods that write two to five adjacent fields at once. They fall back to one field at a
/// time if a field has a variable width or the buffer must grow.
macro_rules! runs {
    ($($name:ident: $first:ident $($type:ident)*, $first_value:ident $($value:ident)*;)*) => {$(
        /// Writes adjacent fields, starting at field `index`.
        #[inline]
        pub fn $name<'de, $first: Codec<'de>, $($type: Codec<'de>),*>(
            &mut self,
            $first_value: &$first,
            $($value: &$type,)*
            index: u16,
        ) {
            // Not inlined, so that the fast path needs no stack frame.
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
