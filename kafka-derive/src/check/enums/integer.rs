//! The integer of an enum.

use proc_macro2::Ident;
use syn::{DataEnum, DeriveInput, Lit, Variant};

use super::{holds_data, is_marked, repr, text_in_the_fallback, unmarked_fallback};
use crate::attr;
use crate::ctxt::Ctxt;
use crate::types::{Int, Kind, classify};

/// The integer in `repr`, and the one that it contains or suggests.
pub(super) fn repr_is_an_integer_of_kafka(
    errors: &Ctxt,
    input: &DeriveInput,
    data: &DataEnum,
) -> (Option<Ident>, Int) {
    let words = repr::words(&input.attrs);
    if let Some((word, int)) =
        words.iter().find_map(|word| Some((word, Int::named(&word.to_string())?)))
    {
        return (Some(word.clone()), int);
    }
    let int = stated(input, data).unwrap_or_else(|| narrowest(input, data));
    let name = int.rust();
    let such = if is_a_guess(input, data) { "the schema's integer, such as " } else { "" };
    match words.iter().find(|word| word.to_string().starts_with(['i', 'u'])) {
        Some(word) => {
            let width = match word == "u8" && name != "i8" {
                true => {
                    " (for one byte on the wire: `i8`, with 256 subtracted from numbers above 127)"
                }
                false => "",
            };
            let why =
                format!("`{word}` is not an integer of Kafka's (i8, i16, i32, i64, u16, u32)");
            errors.error(word, format!("{why}; write {such}`{name}`{width}"));
        }
        None => {
            let text = format!(
                "an enum says which integer it is on the wire; add {such}`#[repr({name})]`"
            );
            errors.error(&input.ident, text);
        }
    }
    (None, int)
}

/// If the suggested integer is a guess, says so in each error after the first `count` that repeats it.
pub(super) fn mark_as_an_example(
    errors: &Ctxt,
    count: usize,
    input: &DeriveInput,
    data: &DataEnum,
) {
    if !is_a_guess(input, data) {
        return;
    }
    let int = narrowest(input, data).rust();
    let mut found = errors.take_back(count);
    for report in &mut found {
        if [format!("({int})`"), format!("write `{int}`")].iter().any(|it| report.text.contains(it))
        {
            report.text += " (if `repr` gets another integer, the fallback holds that integer)";
        }
    }
    errors.put_back(found);
}

/// Whether the enum has `#[repr(u8)]`.
pub(super) fn is_u8(input: &DeriveInput) -> bool {
    repr::words(&input.attrs).iter().any(|word| word == "u8")
}

/// Whether only the author knows how wide the enum is on the wire.
fn is_a_guess(input: &DeriveInput, data: &DataEnum) -> bool {
    let is_a_byte = || is_u8(input) && narrowest(input, data).rust() == "i8";
    stated(input, data).is_none() && !is_a_byte()
}

/// The integer that the enum has, or that its error suggests; `None` if the enum is not meant as a number.
pub(in crate::check) fn integer_meant(input: &DeriveInput, data: &DataEnum) -> Option<Int> {
    let is_a_number = !holds_data(input, data) && text_in_the_fallback(input, data).is_none();
    is_a_number.then(|| stated(input, data).unwrap_or_else(|| narrowest(input, data)))
}

/// The integer that the author has stated, even in the wrong place or with the wrong sign.
fn stated(input: &DeriveInput, data: &DataEnum) -> Option<Int> {
    let words = repr::words(&input.attrs);
    let given = words.iter().find_map(|word| Int::named(&word.to_string()));
    let is_wide = words.iter().any(|word| ["u64", "u128", "i128"].iter().any(|wide| word == wide));
    let given = given.or_else(|| attr::integer(&input.attrs)).or_else(|| int_of_the_fallback(data));
    given.or_else(|| is_wide.then_some(Int::WIDEST))
}

/// The first of Kafka's integers that can hold the numbers of all variants.
fn narrowest(input: &DeriveInput, data: &DataEnum) -> Int {
    let mut next = Some(0);
    let numbers = data.variants.iter().filter_map(|variant| {
        let number = match &variant.discriminant {
            Some((_, expr)) => match attr::literal_of(expr)? {
                (negative, Lit::Int(literal)) => attr::int(negative, &literal),
                (false, Lit::Str(text)) => text.value().parse().ok(),
                _ => None,
            },
            None => attr::number_of_variant(&variant.attrs).or(next),
        };
        next = number?.checked_add(1);
        number
    });
    let numbers: Vec<_> = numbers.collect();
    // A `u8` stays one byte on the wire, unless Rust may have to count from 127 to 128.
    let stays_a_byte = is_u8(input)
        && numbers.iter().all(|number| u8::try_from(*number).is_ok())
        && !numbers.windows(2).any(|pair| pair == [127, 128]);
    if let Some(byte) = Int::named("i8").filter(|_| stays_a_byte) {
        return byte;
    }
    let holds = |int: &Int| numbers.iter().all(|number| int.range().contains(number));
    // Rust has no `repr` for Kafka's other integers, which are structs.
    let mut reprs = Int::of_rust();
    reprs.find(holds).unwrap_or(Int::WIDEST)
}

/// The integer in the variant that keeps unknown numbers.
fn int_of_the_fallback(data: &DataEnum) -> Option<Int> {
    let unmarked = unmarked_fallback(data);
    let is_fallback = |variant: &&Variant| is_marked(variant) || unmarked == Some(&variant.ident);
    let field = data.variants.iter().find(is_fallback)?.fields.iter().next()?;
    match classify(&field.ty) {
        Kind::Int(int) => Some(int),
        _ => None,
    }
}
