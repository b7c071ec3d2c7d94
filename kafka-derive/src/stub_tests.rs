//! Property test: for any item, the derive either reports an error or generates complete code.

use syn::DeriveInput;

use crate::diagnostic::{Diagnostics, Origin};
use crate::model::{Goal, Output, Shape};
use crate::{expand, parse, validate};

#[path = "../../tests/support/seeded.rs"]
mod seeded;

use seeded::Random;

/// Types that may be valid even though they appear to be missing a lifetime.
const OWN_TYPES: &[&str] = &[
    "self::IntArray",
    "IntArray",
    "Cow",
    "self::RecordsRef",
    "crate::own::LazyArray<i32>",
    "Cow::Milk",
    "Cow::<'a, str>",
    "Keyed<fn(&str)>",
    "Keyed<dyn for<'b> Fn(&'b str)>",
    "Padded<{ 3 & 1 }>",
    "<Cow as Animal>::Milk",
    "wire_type!(&Cow)",
];

const OTHER_TYPES: &[&str] = &[
    "i32",
    "f64",
    "String",
    "Topic",
    "&'a str",
    "&'b str",
    "&str",
    "RecordsRef",
    "str",
    "[u8]",
    "u64",
    "TaggedFields",
    "RequestFrame",
];

const CONTAINERS: &[&str] = &["#", "#", "#", "Vec<#>", "Option<#>", "Box<#>", "(#)"];

const STRUCT_KEYS: &[&str] = &[
    "",
    r#"data, versions = "0-2", flexible = "0+""#,
    r#"request, api_key = 1, versions = "0", flexible = "none", response = B"#,
    r#"versions = "1+", std_traits"#,
    "data, response = B",
    "colour",
];

const FIELD_KEYS: &[&str] = &[
    r#"versions = "1+""#,
    r#"versions = "none""#,
    r#"nullable = "1+", default = empty"#,
    r#"tagged_versions = "1+""#,
    "tagged = 0",
    "default = self::X",
    "none = -1",
    "nullable = empty",
    "skip",
    "name = 1",
    "fallback",
    "replaces",
];

impl Random {
    fn ty(&mut self) -> String {
        let types = self.pick(&[OWN_TYPES, OTHER_TYPES]);
        self.pick(CONTAINERS).replace('#', self.pick(types))
    }

    /// Generates one to three random fields or variants from the template `form`, where `N` is the
    /// name and `T` the type.
    fn members(&mut self, form: &str) -> String {
        let count = self.pick(&[1, 2, 3]);
        let member = |_| {
            let keys = self.pick(&[&[""][..], &[""], FIELD_KEYS]);
            let (keys, name) = (self.pick(keys), self.pick(&["a", "b", "c", "d", "e", "r#e"]));
            format!("#[kafka({keys})] {},", form.replace('N', name).replace('T', &self.ty()))
        };
        (0..count).map(member).collect()
    }

    fn item(&mut self) -> String {
        match self.pick(&["struct", "struct", "tuple", "requests", "records", "numbers", "data"]) {
            "struct" => {
                let keys = self.pick(STRUCT_KEYS);
                format!("#[kafka({keys})] struct ARequest<'a> {{ {} }}", self.members("N: T"))
            }
            "tuple" => format!("struct A<'a>({});", self.ty()),
            "numbers" => {
                format!("#[repr(i8)] enum A {{ {} #[kafka(fallback)] Z(i8) }}", self.members("N"))
            }
            "data" => {
                let fields = self.members("N: T");
                let ty = self.ty();
                format!(
                    "enum A<'a> {{ #[kafka(default)] X, #[kafka(tagged = 0)] Y {{ {fields} }}, \
                     #[kafka(tagged = 1)] Z({ty}) }}"
                )
            }
            list => format!("#[kafka({list})] enum A<'a> {{ {} }}", self.members("N(T)")),
        }
    }
}

/// Returns whether the derive accepts the item. If it does, asserts that the output covers every
/// field or variant.
fn is_accepted(source: &str) -> bool {
    let input: DeriveInput = syn::parse_str(source).expect(source);
    let mut errors = Diagnostics::default();
    let item = parse::item(&input, &mut errors);
    let analysis = validate::item(&item, Goal::CodeSize, &mut errors);
    if let Some(error) = errors.all().first() {
        let is_last_resort =
            matches!(error.origin, Origin::Derive(at) if at.file().ends_with("diagnostic.rs"));
        assert!(!is_last_resort, "no check says what is wrong in {source}");
        return false;
    }

    let Output::Impls(model) = &analysis.output else { panic!("stubs for {source}") };
    let members = match &model.shape {
        Shape::Struct(it) => {
            it.fields.len() + it.skipped.len() + it.unknown_tagged_fields.iter().len()
        }
        Shape::Newtype(_) => 1,
        Shape::Enum(it) => it.variants.len() + 1,
        Shape::DataEnum(it) => it.payloads.len() + 1 + it.fallback.iter().len(),
        Shape::Requests(it) => it.variants.len() + it.fallback.iter().len(),
        Shape::Records(it) => it.variants.len() + it.fallback.iter().len(),
    };
    assert_eq!(members, item.fields.len() + item.variants.len(), "{source}");

    let expansion = expand::item(&input, &analysis).to_string();
    assert!(!expansion.contains("unimplemented"), "{source}");
    true
}

#[test]
fn random_item_is_rejected_or_expands_without_stubs() {
    let mut random = Random(1);
    let accepted = (0..1000).filter(|_| is_accepted(&random.item())).count();
    assert!((200..800).contains(&accepted), "{accepted} of 1000 items have no error");
}

#[test]
fn accepts_types_that_only_appear_to_miss_a_lifetime() {
    for ty in OWN_TYPES {
        assert!(is_accepted(&format!("struct A<'a> {{ a: {ty} }}")), "{ty}");
    }
    assert!(is_accepted("#[kafka(requests)] enum A { One(self::Cow), Two(Cow::Milk) }"));
}
