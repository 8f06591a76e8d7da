//! Generates `rules.md`, which lists the defaults of the observer and the analyzer, and the keys of
//! their files.

use resources_analyzer::Resource;
use resources_observer::alerts::Rules;
use resources_observer::notifications::Channels;
use resources_service::test_support::generated::{Page, code, codes, escaped};

/// Tests of the observer keep the values in this file equal to the defaults.
const RULES: &str = include_str!("../../../resources-observer/rules.example.toml");

const THRESHOLDS: &str = include_str!("../../../resources-analyzer/thresholds.example.toml");

pub(super) fn page() -> Page {
    let mut page = Page::new("Rules and their defaults");
    page.text("## Built-in rules");
    page.text(
        "These rules apply unless the [rules file](#the-rules-file) changes them. `resources \
         observer check FILE --host NAME` prints the rules of one host.",
    );
    let rules = Rules::defaults().into_iter().map(|rule| [code(&rule.name), escaped(&rule.text)]);
    page.table(["rule", "default"], rules);
    page.text("## The rules file");
    page.code("toml", RULES);
    page.text("## Keys of notification channels");
    channel_keys(&mut page);
    page.text("## Thresholds of the analyzer");
    page.text(
        "A resource is MEDIUM or HIGH from these percentages. The dashboard shows the level as the \
               host's usage.",
    );
    let resources =
        [Resource::Cpu, Resource::Memory, Resource::Swap, Resource::Disk("<mount_point>")];
    let thresholds = resources.map(|resource| {
        let defaults = resource.default_thresholds();
        [code(resource.name()), defaults.medium().to_string(), defaults.high().to_string()]
    });
    page.table(["resource", "MEDIUM", "HIGH"], thresholds);
    page.text("An example of a file that changes them:");
    page.code("toml", THRESHOLDS);
    page
}

/// Lists the keys of each channel type. Only the parser knows them, so they are taken from its
/// error for an unknown key.
fn channel_keys(page: &mut Page) {
    let types = parse_error("[reaction.a]");
    let types = quoted(&types, '"');
    assert!(types.contains(&"webhook"), "{types:?}");
    let mut rows = Vec::new();
    let mut common = String::new();
    for kind in types {
        let reason = parse_error(&format!("[reaction.a]\ntype = '{kind}'\nzzz = 1"));
        // The last clause of the error lists the keys that every type takes.
        let (own, common_keys) = reason.rsplit_once("; ").expect(&reason);
        common = keys(common_keys);
        rows.push([code(kind), keys(own)]);
    }
    page.text(&format!(
        "Every `[reaction.NAME]` takes `type`, {common}, and the keys of its type:"
    ));
    page.table(["type", "keys"], rows);
    for (table, name) in [("[[route]]", "`route`"), ("[heartbeat]", "`heartbeat`")] {
        let reason = parse_error(&format!("{table}\nzzz = 1")).replace(name, "");
        page.text(&format!("`{table}` takes {}.", keys(&reason)));
    }
}

fn parse_error(file: &str) -> String {
    Channels::parse("rules.toml", file).expect_err("a mistake").to_string()
}

/// Extracts the valid keys that the error about the unknown key `zzz` lists.
fn keys(reason: &str) -> String {
    codes(quoted(reason, '`').into_iter().filter(|key| *key != "zzz"))
}

fn quoted(text: &str, quote: char) -> Vec<&str> {
    text.split(quote).skip(1).step_by(2).collect()
}
