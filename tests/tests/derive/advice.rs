//! Checks the advice of every error: following it to the letter gives code that compiles.
//!
//! Compiles each case of `ui` and `ui_rustc`, follows the advice of its errors at their spans, and
//! compiles the result, which must have no error left. If an error offers several ways out, tries
//! each.

mod compile;
mod source;
mod words;

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, slice};

use compile::{Mistake, Module, errors};
use source::{Edit, Source};

/// Cases with an error that only a person can fix, and why.
const BY_HAND: &[(&str, &str)] = &[
    ("ui/everything_at_once.rs", "an array of arrays"),
    ("ui/field_type/array_of_arrays.rs", "a struct is to be written"),
    ("ui/field_type/array_of_records.rs", "a struct is to be written"),
    ("ui/field_type/function.rs", "no type of Kafka's is near"),
    ("ui/field_type/map.rs", "a struct is to be written"),
    ("ui/field_type/tuple.rs", "a struct is to be written"),
    ("ui/field_type/without_size.rs", "no type of Kafka's is near"),
    ("ui/message/as_an_enum.rs", "a struct is to be written"),
    ("ui/records/on_a_struct.rs", "the records are to be written"),
    ("ui/records/option_behind_an_alias.rs", "what the alias stands for"),
    ("ui/requests/on_a_struct.rs", "the requests are to be written"),
    ("ui/shape/enum_of_strings.rs", "the field that holds the string is elsewhere"),
    ("ui/shape/enum_of_values.rs", "a struct is to be written"),
    ("ui/shape/on_enum_with_data.rs", "a struct is to be written"),
    ("ui/shape/union_of_numbers.rs", "a struct is to be written"),
    ("ui/shape/variant_numbered_by_code.rs", "what the code computes"),
    ("ui_rustc/behind_a_new_type.rs", "a struct is to be written"),
    ("ui_rustc/borrowed_struct_in_itself.rs", "what ends the recursion"),
    ("ui_rustc/crate_that_is_no_runtime.rs", "the path of the runtime"),
    ("ui_rustc/fallback_without_a_free_number.rs", "an error of rustc's own"),
    ("ui_rustc/map_behind_an_alias.rs", "a struct is to be written"),
    ("ui_rustc/mutually_recursive_structs.rs", "what ends the recursion"),
    ("ui_rustc/name_twice.rs", "an error of rustc's own"),
    ("ui_rustc/nested_struct_as_a_message.rs", "an error of rustc's own"),
    ("ui_rustc/not_derived.rs", "a type of another crate, and one that derives `Default` itself"),
    ("ui_rustc/not_derived_for_code_size.rs", "the same"),
    ("ui_rustc/number_in_the_option_of_a_parameter.rs", "an argument that can be null"),
    ("ui_rustc/own_type_behind_a_path.rs", "a type in another module"),
    ("ui_rustc/private_response.rs", "an error of rustc's own"),
    ("ui_rustc/range_behind_an_alias.rs", "a struct is to be written"),
    ("ui_rustc/records_that_are_none.rs", "a message is to be written"),
    ("ui_rustc/requests_as_a_field.rs", "an enum of requests is not a field"),
    ("ui_rustc/requests_that_are_none.rs", "a message is to be written"),
    ("ui_rustc/response_that_is_none.rs", "a message is to be written"),
    ("ui_rustc/response_to_another_request.rs", "an error of rustc's own"),
    ("ui_rustc/struct_in_itself_by_path.rs", "what ends the recursion"),
    ("ui_rustc/struct_in_itself_through_a_new_type.rs", "what ends the recursion"),
    ("ui_rustc/struct_in_itself_through_a_parameter_or_an_alias.rs", "what ends the recursion"),
    ("ui_rustc/type_not_in_scope.rs", "an error of rustc's own"),
    ("ui_rustc/undeclared_lifetime.rs", "an error of rustc's own"),
    ("ui_rustc/variant_beside_one_that_is_no_request.rs", "a message is to be written"),
    ("ui_rustc/with_parameters.rs", "one default for several types"),
];

/// Cases in which the advice leads to another error, and why the first run cannot report that error.
const TWO_ROUNDS: &[(&str, &str)] = &[
    ("ui/message/nested_as_data.rs", EXAMPLE),
    ("ui/records/records_without_a_number.rs", EXAMPLE),
    ("ui_rustc/many_rules_of_a_nested_struct.rs", "a constant's text is full, and counts the rest"),
    ("ui_rustc/nested_in_a_message_that_is_not_flexible.rs", "two messages share one struct"),
    ("ui_rustc/option_behind_an_alias.rs", TYPE_ALONE),
    ("ui_rustc/option_of_a_number_behind_an_alias.rs", TYPE_ALONE),
    ("ui_rustc/types_of_rust_behind_an_alias.rs", TYPE_ALONE),
    ("ui_rustc/wrong_keys_beside_wrong_pairs.rs", EXAMPLE),
];
const EXAMPLE: &str = "the macro gives an example, because it cannot see the other type";
const TYPE_ALONE: &str = "the error of a trait knows the type, but not the field around it";

/// A case after the advice followed so far.
struct Case {
    name: String,
    /// The index of the way out to take, if there are several.
    choice: usize,
    module: Module,
    mistakes: Vec<Mistake>,
}

#[test]
fn advice_that_is_followed_compiles() {
    let mut files = Vec::new();
    read(Path::new("ui"), &mut files);
    read(Path::new("ui_rustc"), &mut files);
    files.sort();
    let modules = files.iter().enumerate().map(|(number, (_, text))| Module::new(number, text));
    let modules: Vec<_> = modules.collect();
    let found = errors(&modules);

    let mut cases = Vec::new();
    let mut by_hand = BTreeSet::new();
    let mut contradictions = String::new();
    for (((name, _), module), mistakes) in files.iter().zip(&modules).zip(&found) {
        assert!(!mistakes.is_empty(), "{name} compiles");
        let source = Source::new(&module.text);
        if mistakes.iter().any(|mistake| ways(&source, mistake).is_empty()) {
            by_hand.insert(name.clone());
        }
        if let Some(mistake) = contradicted(&source, mistakes) {
            contradictions +=
                &format!("{name}: another error contradicts this one: {}\n", mistake.text);
        }
        cases.extend(Case::for_each_way(name, module, mistakes));
    }

    // One module can stop rustc before it finds all errors of another module. A case therefore fails
    // only if it also fails with the errors that it has alone.
    let failed: BTreeSet<_> = round(cases).into_iter().map(|case| case.name).collect();
    let mut cases = Vec::new();
    for ((name, _), module) in
        files.iter().zip(&modules).filter(|((name, _), _)| failed.contains(name))
    {
        if names(BY_HAND).contains(name) {
            by_hand.insert(name.clone());
        } else {
            cases.extend(Case::for_each_way(
                name,
                module,
                &errors(slice::from_ref(module)).concat(),
            ));
        }
    }
    let (again, mut wrong): (Vec<_>, _) =
        round(cases).into_iter().partition(|case| names(TWO_ROUNDS).contains(&case.name));
    let two_rounds: BTreeSet<_> = again.iter().map(|case| case.name.clone()).collect();
    wrong.extend(round(again));
    let wrong: String = wrong.iter().flat_map(Case::lines).chain([contradictions]).collect();
    assert!(wrong.is_empty(), "advice that does not work:\n{wrong}");
    assert_eq!(by_hand, names(BY_HAND), "cases that only a person can fix");
    assert_eq!(two_rounds, names(TWO_ROUNDS), "cases that take two rounds");
}

/// Follows the advice in all cases, and returns the cases that still have errors.
fn round(mut cases: Vec<Case>) -> Vec<Case> {
    cases.iter_mut().for_each(Case::follow);
    let modules: Vec<_> = cases.iter().map(|case| case.module.clone()).collect();
    for (case, mistakes) in cases.iter_mut().zip(errors(&modules)) {
        case.mistakes = mistakes;
    }
    cases.retain(|case| !case.mistakes.is_empty());
    cases
}

fn names(list: &[(&str, &str)]) -> BTreeSet<String> {
    list.iter().map(|(name, _)| (*name).to_owned()).collect()
}

/// Finds an error whose only advice conflicts with the only advice of another error on the same token.
fn contradicted<'m>(source: &Source<'_>, mistakes: &'m [Mistake]) -> Option<&'m Mistake> {
    let only = |mistake| <[_; 1]>::try_from(ways(source, mistake)).unwrap_or_default().concat();
    mistakes.iter().find(|one| {
        let others =
            mistakes.iter().filter(|other| other != one && other.span.start == one.span.start);
        others.flat_map(only).any(|edit| only(one).iter().any(|own| own.contradicts(&edit)))
    })
}

impl Case {
    /// Makes a case for each way out of the mistakes.
    fn for_each_way(name: &str, module: &Module, mistakes: &[Mistake]) -> Vec<Self> {
        let source = Source::new(&module.text);
        let most = mistakes.iter().map(|mistake| ways(&source, mistake).len()).max();
        let case = |choice| {
            let module = module.edited(choice, &module.text);
            Self { name: name.to_owned(), choice, module, mistakes: mistakes.to_vec() }
        };
        (0..most.unwrap_or(0)).map(case).collect()
    }

    /// Follows the advice of all mistakes at once.
    fn follow(&mut self) {
        let source = Source::new(&self.module.text);
        let chosen = self.mistakes.iter().filter_map(|mistake| {
            let ways = ways(&source, mistake);
            ways.get(self.choice).or(ways.last()).cloned()
        });
        self.module.text = source.edited(&chosen.collect::<Vec<_>>().concat());
    }

    /// Describes each mistake, with its line of code.
    fn lines(&self) -> impl Iterator<Item = String> {
        let text = &self.module.text;
        self.mistakes.iter().map(move |mistake| {
            let start = text[..mistake.span.start].rfind('\n').map_or(0, |at| at + 1);
            let line = text[start..].lines().next().unwrap_or_default().trim();
            format!("{} ({}): `{line}`: {}\n", self.name, self.choice, mistake.text)
        })
    }
}

/// Returns the edits for each way out of a mistake.
fn ways(source: &Source<'_>, mistake: &Mistake) -> Vec<Vec<Edit>> {
    let ways = words::advice(&mistake.text);
    ways.iter().filter_map(|way| source.edits(&mistake.span, way)).collect()
}

fn read(folder: &Path, cases: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).expect("the cases") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            read(&path, cases);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = fs::read_to_string(&path).expect("a case");
            cases.push((path.display().to_string(), text));
        }
    }
}
