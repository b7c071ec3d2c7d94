//! Generates the module index: the file that declares and re-exports the generated message modules.

use crate::import_schema::base::Inherited;
use crate::import_schema::docs::{self, Docs};
use crate::import_schema::group::Group;
use crate::import_schema::names;

/// The default doc comment of the generated module that declares the message files.
pub(crate) const MESSAGES_HEAD: &str = "Messages, imported from their schemas.";

/// The start of the statement that declares the schema list in a module index generated with
/// `--base`.
pub(crate) const SCHEMAS: &str = "pub static SCHEMAS: ";

/// Generates the module index for a user's crate.
pub(crate) fn module(groups: &[Group<'_>], docs: &Docs) -> String {
    let head = docs.module_or(MESSAGES_HEAD);
    if groups.is_empty() {
        return head;
    }
    format!("{head}\n{}\n{}", modules(groups, docs), exports(groups.iter()))
}

/// Generates the module for an import with `--base`. It also lists the schemas, for lookups by API
/// key.
pub(crate) fn over_base(
    groups: &[Group<'_>],
    inherited: &Inherited<'_>,
    runtime: &str,
    docs: &Docs,
) -> String {
    let from = &inherited.from;
    let head = docs.module_or(&format!("The messages of `{from}`, with those that changed since."));
    let reexport =
        |group: &Group<'_>| format!("pub use {from}::{};\n", names::ident(&group.module));
    let mut all_groups: Vec<&Group<'_>> = groups.iter().chain(&inherited.groups).collect();
    all_groups.sort_by_key(|group| &group.module);
    let about = match docs.of(&docs::Item::row("static")) {
        [] => String::from("/// The schemas of all messages in this module.\n"),
        lines => docs::lines("", "///", lines),
    };
    let rows = all_groups.iter().flat_map(|group| names_of(group));
    let rows: String = rows.map(|name| format!("    {name}::SCHEMA,\n")).collect();
    let blocks = [
        head,
        format!("use {runtime}::KafkaMessage as _;\n"),
        modules(groups, docs),
        inherited.groups.iter().map(reexport).collect(),
        exports(all_groups.iter().copied()),
        format!("{about}#[rustfmt::skip]\n{SCHEMAS}&[&{runtime}::MessageSchema] = &[\n{rows}];\n"),
    ];
    blocks.into_iter().filter(|block| !block.is_empty()).collect::<Vec<_>>().join("\n")
}

/// Generates the module that declares kafka-wire's built-in messages. It includes a macro that
/// `messages.rs` uses to generate code for each message.
pub(crate) fn catalogue(groups: &[Group<'_>], docs: &Docs) -> String {
    let head = docs.module_or("Kafka's messages, imported from its schemas.");
    format!("{head}\n{}\n{}", modules(groups, docs), for_each_message(groups))
}

fn modules(groups: &[Group<'_>], docs: &Docs) -> String {
    let module = |group: &Group<'_>| {
        let item = docs::Item { field: group.module.clone(), ..docs::Item::default() };
        docs::lines("", "///", docs.of(&item))
            + &format!("pub mod {};\n", names::ident(&group.module))
    };
    groups.iter().map(module).collect()
}

fn exports<'g>(groups: impl Iterator<Item = &'g Group<'g>>) -> String {
    let mut out = String::new();
    for group in groups {
        let module = names::ident(&group.module);
        let names = names_of(group);
        let line = match names.as_slice() {
            [name] => format!("pub use {module}::{name};\n"),
            names => format!("pub use {module}::{{{}}};\n", names.join(", ")),
        };
        match line.len() < 100 {
            true => out.push_str(&line),
            // Write one `pub use` per name, because rustfmt would split the combined line into
            // three.
            false => {
                names.iter().for_each(|name| out.push_str(&format!("pub use {module}::{name};\n")))
            }
        }
    }
    out
}

fn names_of(group: &Group<'_>) -> Vec<String> {
    let mut names: Vec<String> =
        group.messages.iter().map(|message| names::of_message(message)).collect();
    names.sort();
    names
}

fn for_each_message(groups: &[Group<'_>]) -> String {
    let mut out = String::from(
        "#[doc(hidden)]
#[macro_export]
macro_rules! __for_each_message {
    ($($callback:tt)+) => {
        $crate::__messages! { { $($callback)+ }
",
    );
    for group in groups {
        let names = names_of(group).join(" ");
        out.push_str(&format!("            {} {{ {names} }}\n", names::ident(&group.module)));
    }
    out + "        }\n    };\n}\n"
}
