//! Generates `variables.md` from clap's flags and from `other_variables.md`, which describes the
//! environment variables that have no flag.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use resources_service::test_support::generated::{Page, code, codes};

use super::commands::{Flag, Named};

const OTHERS: &str = include_str!("other_variables.md");

/// The source text that precedes the name of an environment variable where one is read.
const BEFORE_A_NAME: [&str; 5] = ["var(\"", "var_os(\"", "variable(\"", "env = \"", "dir(\""];

/// A string literal with one of these prefixes counts as an environment variable wherever it
/// occurs.
const PREFIXES: [&str; 3] = ["RESOURCES_", "OTEL_", "RABBITMQ"];

/// Maps each environment variable of a flag to the commands that read it.
fn flag_variables(commands: &[Named]) -> BTreeMap<String, Vec<(&str, Flag)>> {
    let mut variables: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for (name, command) in commands {
        for flag in command.get_arguments().map(Flag::new).filter(|one| !one.variable.is_empty()) {
            variables.entry(flag.variable.clone()).or_default().push((&**name, flag));
        }
    }
    variables
}

pub(super) fn page(commands: &[Named]) -> Page {
    let mut page = Page::new("Environment variables");
    page.text(
        "Nearly every flag has an environment variable; [Commands](commands.md) has the full help \
         of each. The defaults here are those of the programs. The systemd units and the \
         container images override some of them, such as the paths in `/var/lib`.",
    );
    page.text("## Variables of flags");
    let rows = flag_variables(commands).into_iter().map(|(variable, readers)| {
        let (_, first) = &readers[0];
        let names: BTreeSet<&str> = readers.iter().map(|(_, flag)| &*flag.name).collect();
        [code(variable), codes(names), programs(&readers), defaults(&readers), summary(&first.help)]
    });
    page.table(["variable", "flag", "read by", "default", "meaning"], rows);
    page.text(OTHERS);
    page
}

/// The first paragraph of a flag's help, and the paragraphs about its default and possible values.
fn summary(help: &str) -> String {
    let mut paragraphs = help.split("\n\n");
    let first = paragraphs.next();
    let values =
        paragraphs.filter(|one| one.starts_with("By default") || one.starts_with("One of"));
    first.into_iter().chain(values).collect::<Vec<_>>().join(" ")
}

/// Lists the readers of a variable: services by their short names, then the commands of
/// `resources`. More than two commands are shown as just `resources`.
fn programs(readers: &[(&str, Flag)]) -> String {
    let names = readers.iter().map(|(name, _)| *name);
    let (services, mut commands): (Vec<_>, Vec<_>) =
        names.partition(|name| name.starts_with("resources-"));
    if commands.len() > 2 {
        commands = vec!["resources"];
    }
    let services = services.iter().map(|name| name.trim_start_matches("resources-").to_owned());
    services.chain(commands.iter().map(code)).collect::<Vec<_>>().join(", ")
}

/// Lists the default of the first command, then the defaults that differ from it.
fn defaults(readers: &[(&str, Flag)]) -> String {
    let mut shown = readers[0].1.default.clone();
    for (name, Flag { default, .. }) in readers {
        if !default.is_empty() && !shown.contains(default) {
            shown += &format!("{}`{name}`: {default}", if shown.is_empty() { "" } else { "; " });
        }
    }
    shown
}

/// The environment variables that occur in the programs' sources but not in the reference.
pub(super) fn undescribed(commands: &[Named]) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for sources in resources_service::test_support::source_directories() {
        collect_names(&sources, &mut names);
    }
    assert!(names.contains("NO_COLOR"), "the search finds nothing");
    let flag_variables = flag_variables(commands);
    names.retain(|name| !flag_variables.contains_key(name) && !OTHERS.contains(&code(name)));
    names
}

fn collect_names(path: &Path, names: &mut BTreeSet<String>) {
    let stem = path.file_stem().unwrap().to_string_lossy();
    if stem.contains("test") || stem == "reference" {
        return;
    }
    if path.is_dir() {
        fs::read_dir(path).unwrap().for_each(|entry| collect_names(&entry.unwrap().path(), names));
    } else if path.extension().is_some_and(|extension| extension == "rs") {
        let source = fs::read_to_string(path).unwrap();
        let lines = source.split("mod tests {").next().unwrap().lines();
        let source: String = lines.filter(|line| !line.trim_start().starts_with("//")).collect();
        for (at, _) in source.match_indices('"') {
            let (before, rest) = source.split_at(at + 1);
            let name = rest.split('"').next().unwrap();
            let is_name = name.ends_with(|last| last != '_')
                && name.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'_'));
            let is_variable = BEFORE_A_NAME.iter().any(|one| before.ends_with(one))
                || PREFIXES.iter().any(|one| name.starts_with(one));
            if is_name && is_variable {
                names.insert(name.to_owned());
            }
        }
    }
}
