use resources_service::reload::Format as _;
use resources_service::test_support::generated::keep_current;
use serde_json::{Value, json};

use super::*;
use crate::ChecksFile;
use crate::file::kinds::STARTTLS;

/// The default of `key` in TOML.
fn default_of(key: &Key) -> Option<&'static str> {
    key.default.strip_prefix('`')?.split('`').next()
}

#[test]
fn generated_key_tables_are_current() {
    const HEAD: &str = "| Key | Default | Meaning |\n|---|---|---|\n";
    let row = |key: &Key| {
        let secret = if key.is_secret() { " Secret." } else { "" };
        let inherited = if key.is_inherited { " Also in `[default]`." } else { "" };
        let row = format!("| `{}` | {} | {}", key.name, key.default, key.meaning);
        format!("{row}{secret}{inherited} |").replace("|  |", "| |")
    };
    let mut page = include_str!("../../../../docs/reference/checks.md").to_owned();
    for group in GROUPS {
        let section = page.find(&format!("\n## {}\n", group.heading)).expect(group.heading);
        let start = section + page[section..].find(HEAD).expect(group.heading) + HEAD.len();
        let end = start + page[start..].find("\n\n").expect(group.heading);
        let rows: Vec<_> = group.keys.iter().map(row).collect();
        page.replace_range(start..end, &rows.join("\n"));
    }
    keep_current("docs/reference/checks.md", &page);
}

#[test]
fn generated_form_is_current() {
    let describe = |(key, schemes): (&Key, &[Scheme])| {
        let kinds: Vec<_> = schemes.iter().filter(|it| **it != Https).map(|it| it.name()).collect();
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
    let keys: Vec<_> = all().map(describe).map(|key: Value| format!("  {key}")).collect();
    keep_current("static/src/lib/checks/keys.json", &format!("[\n{}\n]\n", keys.join(",\n")));
}

#[test]
fn the_stated_defaults_are_those_of_the_parser() {
    for (key, schemes) in all() {
        let Some(default) = default_of(key) else { continue };
        let rest = if schemes[0] == Dns { "/a" } else { "" };
        let plain = format!("[check.a]\nurl = '{}://h{rest}'\n", schemes[0].name());
        let parse = |text: &str| ChecksFile.parse("checks.toml", text).unwrap();
        assert_eq!(
            parse(&format!("{plain}{} = {default}", key.name)),
            parse(&plain),
            "{}",
            key.name
        );
    }
}
