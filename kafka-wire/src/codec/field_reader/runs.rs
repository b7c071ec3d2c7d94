//! Reads adjacent fixed-width fields with a single bounds check.

use super::FieldReader;
use crate::codec::{Block, Codec, Field, MethodsOf};

/// Defines methods that read two to five adjacent fields at once. They fall back to one field at a
/// time if a field has a variable width or the input is too short.
macro_rules! runs {
    ($($name:ident: $first:ident $($type:ident)*, $first_value:ident $($value:ident)*;)*) => {$(
        /// Reads adjacent fields, starting at field `index`.
        #[inline(never)]
        pub fn $name<$first: Codec<'de>, $($type: Codec<'de>),*>(
            &mut self,
            $first_value: &mut $first,
            $($value: &mut $type,)*
            index: u16,
        ) {
            // Not inlined, so that the fast path needs no stack frame.
            #[cold]
            #[inline(never)]
            fn one_by_one<'de, $first: Codec<'de>, $($type: Codec<'de>),*>(
                $first_value: &mut $first,
                $($value: &mut $type,)*
                fields: &mut FieldReader<'de>,
                mut index: u16,
            ) {
                $first_value.read(fields, index);
                $(
                    index += 1;
                    $value.read(fields, index);
                )*
            }

            if const { $first::WIDTH > 0 $(&& $type::WIDTH > 0)* }
                && let Some((run, rest)) = self
                    .reader
                    .peek()
                    .split_at_checked(const { $first::WIDTH $(+ $type::WIDTH)* })
            {
                self.reader.set_rest(rest);
                let mut block = Block::new(run);
                *$first_value = $first::FROM_BLOCK(&mut block);
                $(*$value = $type::FROM_BLOCK(&mut block);)*
                return;
            }
            one_by_one($first_value, $($value,)* self, index);
        }
    )*};
}

impl<'de> FieldReader<'de> {
    runs! {
        run_2: A B, a b;
        run_3: A B C, a b c;
        run_4: A B C D, a b c d;
        run_5: A B C D E, a b c d e;
    }
}
