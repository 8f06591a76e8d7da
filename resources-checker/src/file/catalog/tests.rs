use resources_service::reload::Format as _;
use resources_service::test_support::generated::keep_current;
use serde_json::{Value, json};

use super::*;
use crate::ChecksFile;
use crate::keys::common::ALWAYS;
use crate::keys::description::Field;
use crate::protocol::spec::{Port, ProtocolSpec};
use crate::protocol::tcp::STARTTLS;

/// The default of `key` in TOML.
fn default_of(key: &Key) -> Option<&'static str> {
    key.default.strip_prefix('`')?.split('`').next()
}

fn usual_scheme(protocol: &ProtocolSpec) -> &'static str {
    protocol.form.split_once("://").unwrap().0
}

/// Each wording of each key, with its heading.
fn descriptions() -> Vec<(&'static str, &'static Key)> {
    let groups = [&ALWAYS].into_iter().chain(PROTOCOLS.iter().flat_map(|it| it.groups));
    let keys = groups.flat_map(|group| group.keys.iter().map(|key| (group.heading, key)));
    let mut seen = HashSet::new();
    keys.filter(|(_, key)| seen.insert(key.meaning)).collect()
}

/// Replaces the rows of the first table after `heading`.
fn fill_table(page: &mut String, heading: &str, rows: impl Iterator<Item = String>) {
    const RULE: &str = "|---|\n";
    let section = page.find(&format!("# {heading}\n")).expect(heading);
    let start = section + page[section..].find(RULE).expect(heading) + RULE.len();
    let end = start + page[start - 1..].find("\n\n").expect(heading);
    page.replace_range(start..end, &rows.collect::<String>().replace("|  |", "| |"));
}

#[test]
fn generated_tables_are_current() {
    let protocol_row = |protocol: &ProtocolSpec| {
        let ports = protocol.schemes.iter().filter_map(|(scheme, port)| match port {
            Port::Standard(port) | Port::Assumed(port) => Some(format!("{port} for `{scheme}`")),
            Port::Required | Port::Unused => None,
        });
        let ports = ports.collect::<Vec<_>>().join(", ");
        format!("| `{}` | {ports} | {} |\n", protocol.form, protocol.summary)
    };
    let key_row = |(_, key): (_, &Key)| {
        let secret = if key.is_secret() { " Secret." } else { "" };
        let inherited = if key.is_inherited { " Also in `[default]`." } else { "" };
        format!("| `{}` | {} | {}{secret}{inherited} |\n", key.name, key.default, key.meaning)
    };
    let mut page = include_str!("../../../../docs/reference/checks.md").to_owned();
    fill_table(&mut page, "Check types", PROTOCOLS.iter().map(protocol_row));
    for (heading, _) in descriptions() {
        let keys = descriptions().into_iter().filter(|it| it.0 == heading);
        fill_table(&mut page, heading, keys.map(key_row));
    }
    keep_current("docs/reference/checks.md", &page);
    let names: String = all().flat_map(|key| [key.name, "\n"]).collect();
    keep_current("crates/resources-rules/src/checks/checker_keys.txt", &names);
}

#[test]
fn generated_form_is_current() {
    let write = |file, rows: Vec<Value>| {
        let rows: Vec<_> = rows.iter().map(|row| format!("  {row}")).collect();
        keep_current(file, &format!("[\n{}\n]\n", rows.join(",\n")));
    };
    let key = |(_, key): (_, &Key)| {
        let taking = PROTOCOLS.iter().filter(|it| it.keys().any(|it| it.meaning == key.meaning));
        let kinds: Vec<_> = taking.map(|it| it.schemes[0].0).collect();
        let mut described = json!({"key": key.name, "kinds": kinds, "is_address": key.is_address});
        if let Some(Field { section, input, label, hint }) = key.field {
            let default = default_of(key).unwrap_or_default().trim_matches('"');
            described["field"] = json!({
                "section": section, "input": input, "label": label, "hint": hint,
                "default": default, "is_secret": key.is_secret(),
            });
        }
        if key.name == "starttls" {
            described["field"]["choices"] = json!(STARTTLS.map(|(name, _)| name));
        }
        described
    };
    write("static/src/lib/checks/keys.json", descriptions().into_iter().map(key).collect());
    let protocol = |it: &ProtocolSpec| {
        let schemes: Vec<_> =
            it.schemes.iter().map(|it| it.0).chain(it.aliases().iter().map(|it| it.0)).collect();
        json!({
            "kind": schemes[0], "schemes": schemes, "scheme": usual_scheme(it), "label": it.label,
            "example": it.example, "hint": it.summary,
        })
    };
    write("static/src/lib/checks/protocols.json", PROTOCOLS.iter().map(protocol).collect());
}

#[test]
fn each_example_is_valid_and_the_stated_defaults_are_those_of_the_parser() {
    for protocol in PROTOCOLS {
        let rest = protocol.example.rsplit("://").next().unwrap();
        let plain = format!("[check.a]\nurl = '{}://{rest}'\n", usual_scheme(protocol));
        let parse = |text: &str| ChecksFile.parse("checks.toml", text).unwrap();
        for (name, default) in protocol.keys().filter_map(|it| Some((it.name, default_of(it)?))) {
            assert_eq!(parse(&format!("{plain}{name} = {default}")), parse(&plain), "{name}");
        }
    }
}

#[test]
fn a_key_is_protected_alike_in_all_protocols() {
    let protection = |key: &Key| (key.holds, key.is_address, key.is_inherited);
    for (_, key) in descriptions() {
        assert!(protection(key) == protection(find(key.name).unwrap()), "{}", key.name);
    }
}
