//! Tests suggested fixes by applying each one to the source and validating the result.

use std::ops::Range;
use std::path::Path;

use proc_macro2::{TokenStream, TokenTree};
use syn::spanned::Spanned;
use syn::{Attribute, Data, DeriveInput, Item, Meta, Type, parse_quote};

use crate::diagnostic::{Diagnostic, Diagnostics, Fix};
use crate::keys::Key;
use crate::model::{Goal, Kind};
use crate::{parse, validate};

fn diagnose(input: &DeriveInput) -> Diagnostics {
    let mut errors = Diagnostics::default();
    validate::item(&parse::item(input, &mut errors), Goal::Speed, &mut errors);
    errors
}

fn range(tokens: &impl Spanned) -> Range<usize> {
    tokens.span().byte_range()
}

/// Returns the attributes of the innermost item, variant or field at byte offset `at`. For a field
/// or a newtype, also returns its type.
fn owner(input: &mut DeriveInput, at: usize) -> (&mut Vec<Attribute>, Option<&mut Type>) {
    let (fields, attrs) = match &mut input.data {
        Data::Struct(data) => (Some(&mut data.fields), &mut input.attrs),
        Data::Enum(data) => {
            match data.variants.iter_mut().find(|variant| range(variant).contains(&at)) {
                Some(variant) => (Some(&mut variant.fields), &mut variant.attrs),
                None => (None, &mut input.attrs),
            }
        }
        Data::Union(_) => (None, &mut input.attrs),
    };
    let mut fields: Vec<_> = fields.into_iter().flatten().collect();
    match fields.iter().position(|field| range(field).contains(&at)) {
        Some(index) => {
            let field = fields.swap_remove(index);
            (&mut field.attrs, Some(&mut field.ty))
        }
        None => {
            (attrs, fields.pop().filter(|field| field.ident.is_none()).map(|field| &mut field.ty))
        }
    }
}

/// Removes all `#[kafka(…)]` attributes and returns their entries.
fn take_entries(attrs: &mut Vec<Attribute>) -> Vec<TokenStream> {
    let mut entries = Vec::new();
    attrs.retain(|attr| {
        let Meta::List(list) = &attr.meta else { return true };
        let tokens: Vec<_> = list.tokens.clone().into_iter().collect();
        let parts =
            tokens.split(|token| matches!(token, TokenTree::Punct(sign) if sign.as_char() == ','));
        let is_ours = list.path.is_ident("kafka");
        entries.extend(parts.filter(|_| is_ours).map(|part| part.iter().cloned().collect()));
        !is_ours
    });
    entries
}

fn has_key(entry: &TokenStream, key: Key) -> bool {
    let mut tokens = entry.clone().into_iter();
    let name = tokens.next().map_or_default(|name| name.to_string());
    Key::named(&name, tokens.next().is_some()) == Some(key)
}

/// The edits that apply a fix; empty if it is not machine-applicable.
fn edits_of(fix: &Fix) -> &[Fix] {
    if let Fix::Sentence(_, edits) = fix { edits } else { std::slice::from_ref(fix) }
}

/// Applies `edits` to `input`, which was parsed from `source`. `at` is the error's byte range.
fn apply(edits: &[Fix], at: &Range<usize>, source: &str, input: &mut DeriveInput) {
    let is_for_struct = matches!(edits, [Fix::Set(Key::PrivateTags, _)]);
    let (attrs, mut ty) = owner(input, if is_for_struct { usize::MAX } else { at.start });
    let mut entries = take_entries(attrs);
    let here = entries.iter().position(|entry| range(entry).contains(&at.start));
    for edit in edits {
        match edit {
            Fix::Set(key, value) => {
                entries.retain(|entry| !has_key(entry, *key));
                entries.push(key.entry(value).parse().expect("an entry"));
            }
            Fix::Remove(key) => entries.retain(|entry| !has_key(entry, *key)),
            Fix::RemoveEntry => _ = entries.remove(here.expect("an entry at the error")),
            Fix::Rename(key) => {
                let value =
                    entries.remove(here.expect("an entry at the error")).into_iter().skip(1);
                entries.push(
                    format!("{key} {}", value.collect::<TokenStream>()).parse().expect("an entry"),
                );
            }
            Fix::ChangeType(new) => {
                let ty = ty.as_deref_mut().expect("a field at the error");
                let whole = range(ty);
                let part = if whole.contains(&at.start) { at } else { &whole };
                let text =
                    [&source[whole.start..part.start], new, &source[part.end..whole.end]].concat();
                *ty = syn::parse_str(&text).expect("a type");
            }
            Fix::Sentence(..) => unreachable!("sentences do not nest"),
        }
    }
    attrs.extend(entries.iter().map(|entry| -> Attribute { parse_quote!(#[kafka(#entry)]) }));
}

/// Collects the source of each struct and enum.
fn declarations(items: &[Item], file: &str, found: &mut Vec<String>) {
    for item in items {
        match item {
            Item::Struct(_) | Item::Enum(_) => found.push(file[range(item)].to_owned()),
            Item::Mod(module) => {
                module.content.iter().for_each(|(_, items)| declarations(items, file, found))
            }
            _ => {}
        }
    }
}

#[test]
fn each_fix_in_the_compile_fail_cases_removes_its_error() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/compile-fail/ui");
    let mut sources = Vec::new();
    for entry in std::fs::read_dir(directory).expect("the cases") {
        let path = entry.expect("a file").path();
        if path.extension().is_some_and(|extension| extension == "rs") {
            let file = std::fs::read_to_string(path).expect("a case");
            declarations(&syn::parse_file(&file).expect("Rust").items, &file, &mut sources);
        }
    }
    let (mut applied, mut failures) = (0, String::new());
    for source in &sources {
        let input: DeriveInput = syn::parse_str(source).expect("a type");
        let errors = diagnose(&input);
        for error in errors.all() {
            for fix in error.fixes.iter().filter(|fix| !edits_of(fix).is_empty()) {
                let mut fixed = input.clone();
                apply(edits_of(fix), &range(&error.at), source, &mut fixed);
                applied += 1;
                // Fixing a type may reveal the same kind of error in its inner type.
                let is_same = |other: &&Diagnostic| {
                    other.origin == error.origin
                        && (!matches!(fix, Fix::ChangeType(_))
                            || other.at.to_string() == error.at.to_string())
                };
                let count = |errors: &Diagnostics| errors.all().iter().filter(is_same).count();
                if count(&diagnose(&fixed)) >= count(&errors) {
                    failures += &format!("\n{source}\n{error}\nstays after {fix:?}\n");
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures}");
    assert!(applied > 500, "only {applied} fixes");
}

/// Returns all edits suggested for the declaration `source`, in order.
fn edits(source: &str) -> Vec<Fix> {
    let errors = diagnose(&syn::parse_str(source).expect("a type"));
    errors.all().iter().flat_map(|error| &error.fixes).flat_map(edits_of).cloned().collect()
}

fn set(key: Key, value: &str) -> Fix {
    Fix::Set(key, value.to_owned())
}

#[test]
fn attribute_and_type_errors_suggest_the_corrected_key_value_or_type() {
    let change = |ty: &str| Fix::ChangeType(ty.to_owned());
    for (field, expected) in [
        (r#"#[kafka(verisons = "1+")] a: i32"#, vec![Fix::Rename(Key::Versions)]),
        (
            r#"#[kafka(nullableVersions = "1+")] a: Option<String>"#,
            vec![Fix::Rename(Key::Nullable)],
        ),
        ("#[kafka(tag = 0)] a: i32", vec![Fix::Rename(Key::Tagged)]),
        ("#[kafka(since = 2)] a: i32", vec![Fix::RemoveEntry, set(Key::Versions, "\"2+\"")]),
        ("#[kafka(until = 2)] a: i32", vec![Fix::RemoveEntry, set(Key::Versions, "\"0-2\"")]),
        ("#[kafka(versions = 0..=3)] a: i32", vec![set(Key::Versions, "\"0-3\"")]),
        (r#"#[kafka(entity = "broker")] a: i32"#, vec![set(Key::Entity, "\"brokerId\"")]),
        ("#[kafka(default = None)] a: Option<String>", vec![set(Key::Default, "null")]),
        (r#"#[kafka(default = "null")] a: Option<String>"#, vec![set(Key::Default, "null")]),
        (r#"#[kafka(default = "-1")] a: i32"#, vec![set(Key::Default, "-1")]),
        ("#[kafka(ignore)] a: i32", vec![Fix::Rename(Key::Skip), Fix::Rename(Key::Ignorable)]),
        ("#[kafka(tagged = 10000)] a: i32", vec![set(Key::Tagged, "0"), set(Key::PrivateTags, "")]),
        ("#[kafka(tagged(3))] a: i32", vec![set(Key::Tagged, "3")]),
        ("#[kafka(versions(0..=3))] a: i32", vec![set(Key::Versions, "\"0-3\"")]),
        ("#[kafka(default)] a: String", vec![Fix::Remove(Key::Default)]),
        (
            "#[kafka(nullable)] a: Vec<i32>",
            vec![Fix::Remove(Key::Nullable), set(Key::Nullable, "empty")],
        ),
        (
            "#[kafka(nullable = true)] a: Option<String>",
            vec![Fix::Remove(Key::Nullable), set(Key::Nullable, "empty")],
        ),
        (r#"#[kafka(default = "010")] a: i32"#, vec![set(Key::Default, "8")]),
        (r#"#[kafka(default = "-010")] a: i32"#, vec![set(Key::Default, "-8")]),
        (r#"#[kafka(default = "0x7f")] a: i8"#, vec![set(Key::Default, "0x7f")]),
        (r#"#[kafka(default = "NaN")] a: f64"#, vec![set(Key::Default, "NaN")]),
        ("#[kafka(default = 010)] a: i32", vec![set(Key::Default, "8"), set(Key::Default, "10")]),
        ("a: [u8; 16]", vec![change("kafka_wire::uuid::Uuid")]),
        ("a: Vec<u64>", vec![change("i64")]),
        ("a: Option<i32>", vec![set(Key::Optional, ""), change("i32")]),
        (
            "#[kafka(none = Uuid::nil())] a: Option<Uuid>",
            vec![set(Key::NoneValue, "\"AAAAAAAAAAAAAAAAAAAAAA\"")],
        ),
        ("#[kafka(optional, default = Some(-1))] a: Option<i32>", vec![set(Key::Default, "-1")]),
        (
            r#"#[kafka(default = Some("a b".into()))] a: Option<String>"#,
            vec![set(Key::Default, r#""a b""#)],
        ),
        (
            "#[kafka(with = Millis, default = Duration::from_secs(30))] a: Duration",
            vec![set(Key::Default, "30000")],
        ),
        ("#[kafka(default = 1 << 20)] a: i32", vec![]),
        (
            r#"#[kafka(optional = "1+")] a: Option<String>"#,
            vec![Fix::RemoveEntry, set(Key::Optional, ""), set(Key::Versions, "\"1+\"")],
        ),
        ("#[kafka(min_version = 2)] a: i32", vec![Fix::RemoveEntry, set(Key::Versions, "\"2+\"")]),
        (
            "#[kafka(default = NO_LEADER)] a: i32",
            vec![set(Key::Default, "self::NO_LEADER"), set(Key::Default, "Self::NO_LEADER")],
        ),
        ("a: HashSet<Topic>", vec![change("Vec<Topic>")]),
    ] {
        assert_eq!(edits(&format!("struct A {{ {field} }}")), expected, "{field}");
    }
    let not_flexible = r#"#[kafka(data, versions = "0-1", flexible = false)] struct A;"#;
    assert_eq!(edits(not_flexible), [set(Key::Flexible, "\"none\"")]);
    let without_kind = r#"#[kafka(api_key = 1, response = B)] struct A;"#;
    assert_eq!(edits(without_kind), [set(Key::Kind(Kind::Request), "")]);
}

#[test]
fn fix_text_reuses_written_values_and_never_guesses_a_tag_or_api_key() {
    let suggestion = |source: &str| {
        let errors = diagnose(&syn::parse_str(source).expect("a type"));
        let [error] = errors.all() else { panic!("not one error in {source}") };
        error.fixes.first().expect("a fix").to_string()
    };
    for (keys, expected) in [
        (
            "since = 1, until = 2",
            r#"write `versions = "1-2"` instead of both, if version 2 is included"#,
        ),
        (r#"versions: "1+", "tag": 0, "mapKey": false"#, r#"write `versions = "1+", tagged = 0`"#),
        (r#"ignorable, "nullableVersions" = "2+""#, r#"write `nullable = "2+"`"#),
        ("tagged = TAG", "write `tagged = <tag>` with the field's tag from the schema"),
    ] {
        assert_eq!(
            suggestion(&format!("struct A {{ #[kafka({keys})] a: Option<String> }}")),
            expected
        );
    }

    for key in ["api_key = ApiKey::HEARTBEAT", "api_key = -1", "api_key", ""] {
        let suggestion = suggestion(&format!(
            r#"#[kafka(response, versions = "0", flexible = "none", {key})] struct A;"#
        ));
        assert!(!suggestion.contains(|c: char| c.is_ascii_digit()), "{suggestion}");
    }
}

#[test]
fn suggests_placeholder_when_value_cannot_be_inferred() {
    for (message, field, placeholder) in [
        ("", "a: Option<i32>", "`none = <value>`"),
        ("", "#[kafka(none = -1)] a: Option<u32>", "`none = <value>`"),
        ("", "#[kafka(none = -1)] a: Option<String>", "`none = <value>`"),
        ("", "#[kafka(none = Id::from(1))] a: Option<Id>", "`none = <value>`"),
        ("", "#[kafka(default = null)] a: i32", "`default = <integer>`"),
        ("", "#[kafka(default = true)] a: f64", "`default = <number>`"),
        (
            "",
            "#[kafka(default = Some(String::default()))] a: Option<String>",
            "`default = <value>`",
        ),
        ("", "#[kafka(tagged)] a: i32", "`tagged = <tag>`"),
        ("", "#[kafka(tagged = -1)] a: i32", "`tagged = <tag>`"),
        ("", "#[kafka(tagged = 0)] a: i32, #[kafka(tagged = 0)] b: i32", "`tagged = <tag>`"),
        (r#"data, flexible = "0+""#, "", "<first>-<last>"),
        (r#"data, versions = "0+", flexible = "0+""#, "", "<first>-<last>"),
        (r#"data, versions = "0", flexible = true"#, "", "<first>+"),
        (r#"data, versions = "0""#, "#[kafka(tagged = 0)] a: i32", "<first>+"),
    ] {
        let source = format!("#[kafka({message})] struct A {{ {field} }}");
        let text = suggestions(&source);
        assert!(text.contains(placeholder), "{source}: {text}");
        let has_value = |edit: &Fix| matches!(edit, Fix::Set(_, value) if !value.is_empty());
        assert!(!edits(&source).iter().any(has_value), "{source}: {text}");
    }
}

#[test]
fn suggests_the_zero_uuid_as_the_none_sentinel_of_an_optional_uuid() {
    let zero = r#""AAAAAAAAAAAAAAAAAAAAAA""#;
    let field =
        |keys: &str| suggestions(&format!("struct A {{ #[kafka({keys})] a: Option<Uuid> }}"));
    for keys in [
        "",
        "none = 0",
        "none = nil",
        r#"none = "0""#,
        "none = Uuid::ZERO",
        "none = Uuid::default()",
        "none = [0; 16]",
    ] {
        let text = field(keys);
        assert!(text.contains("`none = <value>`") && text.contains(zero), "{keys}: {text}");
    }
    assert_eq!(field(&format!("none = {zero}")), "");
    assert!(!suggestions("struct A { a: Option<i32> }").contains(zero));
    let error_code = "struct A { #[kafka(none = ErrorCode(0))] a: Option<ErrorCode> }";
    assert!(!suggestions(error_code).contains(zero));
}

#[test]
fn skip_serializing_if_suggests_optional_only_for_tagged_fields_that_are_not_nullable() {
    let text =
        suggestions(r#"struct A { #[kafka(tagged = 0, skip_serializing_if = "f")] a: Option<B> }"#);
    assert!(text.contains("`optional` only to a tagged field that is not nullable"), "{text}");
}

#[test]
fn no_suggestion_names_an_unsupported_integer() {
    for field in [
        "a: Arc<T>",
        "a: Vec<Option<T>>",
        "a: Option<Option<T>>",
        "a: [T; 2]",
        "a: Box<[T]>",
        "#[kafka(optional)] a: T",
        "#[kafka(none = 0)] a: T",
    ] {
        for integer in ["u8", "u64", "usize"] {
            let text = suggestions(&format!("struct A {{ {} }}", field.replace('T', integer)));
            assert!(!text.is_empty() && !text.contains(integer), "{field}: {text}");
        }
    }
}

fn suggestions(source: &str) -> String {
    let errors = diagnose(&syn::parse_str(source).expect("a type"));
    errors.all().iter().flat_map(|error| &error.fixes).map(ToString::to_string).collect()
}

#[test]
fn invalid_attribute_or_value_causes_exactly_one_error() {
    for source in [
        r#"#[kafka(data, versions = "0-1", flexibel = "0+")] struct A { #[kafka(tagged = 0)] a: i32 }"#,
        r#"#[kafka(dta, versions = "0-1", flexible = "0+")] struct A;"#,
        r#"#[kafka(data, versions = "0-1" flexible = "0+")] struct A;"#,
        r#"#[kafka("type": "data", "validVersions": "0-1")] struct A;"#,
        r#"#[kafka(data, versions = "0-2", flexible = "1+")] struct A { #[kafka(tagged = 0, since = 1)] a: i32 }"#,
        r#"struct A { #[kafka(tagged = "0")] a: i32, #[kafka(tagged = 1)] b: i32 }"#,
        r#"struct A { #[kafka(nullable = "1+", default = -1)] a: Option<usize> }"#,
        "#[repr(i8)] enum A { One, #[kafka(falback)] Other(i8) }",
        "#[kafka(request)] enum A { Fetch(FetchRequest) }",
    ] {
        assert_eq!(diagnose(&syn::parse_str(source).expect("a type")).all().len(), 1, "{source}");
    }
}
