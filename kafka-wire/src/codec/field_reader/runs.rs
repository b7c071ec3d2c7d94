//! Runs of fixed-width fields with a single bounds check.

use super::FieldReader;
use crate::codec::{Block, Codec, Field, MethodsOf};

/// Methods for two to five fields. If a field turns out to have no fixed width, or the bounds check fails,
/// they take the fields one by one.
macro_rules! runs {
    ($($name:ident: $first:ident $($type:ident)*, $first_value:ident $($value:ident)*;)*) => {$(
        /// Reads adjacent fields, of which the first has `index`.
        #[inline(never)]
        pub fn $name<$first: Codec<'de>, $($type: Codec<'de>),*>(
            &mut self,
            $first_value: &mut $first,
            $($value: &mut $type,)*
            index: u16,
        ) {
            // Out of line, so that the run needs no stack frame.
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
