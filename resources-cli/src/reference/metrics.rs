//! Generates `metrics.md` and `collectors.md`, which describe the metrics that a host reports.

use resources_model::contract::{Column, Item, ItemState, List};
use resources_model::metric::Family;
use resources_service::test_support::generated::{Page, code, codes, escaped, link};
use resources_tracker::{Description, collector_descriptions};
use resources_web::{HostMetric, host_metrics};

pub(super) fn host_page() -> Page {
    let exported = host_metrics();
    let mut page = Page::new("Metrics of a host");
    page.text(
        "A metric has the same name in rules, alerts, history, the API and the dashboard. The \
         services' own metrics are in [Telemetry](telemetry.md).",
    );
    page.text("## Metrics of every sample");
    page.text(
        "A metric without history can still have a rule, and the dashboard shows its live value. \
         In `/metrics` every series also has the label `host`, and a `_ratio` is the percentage \
         divided by 100.",
    );
    let rows = Family::ALL.iter().map(|family| {
        let is_own =
            |one: &&HostMetric| one.family.is_some_and(|own| own.example() == family.example());
        let series = codes(exported.iter().filter(is_own).map(series));
        let history = if family.has_history { "yes" } else { "no" };
        [code(family.example()), family.unit.into(), history.into(), escaped(family.help), series]
    });
    page.table(["name", "unit", "history", "meaning", "in `/metrics`"], rows);
    page.text("## Metrics of lists");
    page.text(
        "[Collectors](collectors.md), scripts and exporters report containers, services, drives \
         and other things. The API calls all things of one kind a *list*, and each of them an \
         *item*. An item has the metric `<kind>:<item>:<column>` for each column, in that \
         column's unit. All of these metrics have history.",
    );
    page.text(&format!(
        "An item with a state also has `<kind>:<item>:{}`, whose average is its availability:",
        Column::STATE
    ));
    let states = [ItemState::Ok, ItemState::Warning, ItemState::Failed, ItemState::Unknown];
    let value =
        |state: ItemState| state.availability().map_or("none".into(), |value| format!("{value} %"));
    page.table(["state", "value"], states.map(|state| [word(state), value(state)]));
    let limits = [
        ("lists of a host", List::MAX_LISTS),
        ("items of a list", List::MAX_ITEMS),
        ("checks of a host", List::MAX_CHECKS),
        ("columns of a list", List::MAX_COLUMNS),
        ("facts of an item", Item::MAX_FACTS),
        ("characters of an item's name or text", Item::MAX_TEXT),
    ];
    page.table(["limit", "at most"], limits.map(|(what, max)| [what.into(), max.to_string()]));
    page.text(&format!("No list may have one of these kinds: {}.", codes(List::RESERVED_KINDS)));
    page.text("## Other series of a host in `/metrics`");
    let others = exported.iter().filter(|one| one.family.is_none());
    page.table(["name", "meaning"], others.map(|one| [code(series(one)), escaped(&one.help)]));
    page
}

/// The metric's name followed by its label names, such as `name{a,b}`.
fn series(metric: &HostMetric) -> String {
    match &*metric.labels {
        [] => metric.name.to_string(),
        labels => format!("{}{{{}}}", metric.name, labels.join(",")),
    }
}

fn word(state: ItemState) -> String {
    code(serde_json::json!(state).as_str().unwrap())
}

pub(super) fn collector_page() -> Page {
    let collectors = collector_descriptions();
    let mut page = Page::new("Collectors");
    page.text(
        "Each of the tracker's collectors reports [one kind of \
         thing](metrics.md#metrics-of-lists), such as containers or drives. All are enabled \
         unless `--collectors-include` or `--collectors-exclude` says otherwise. A collector \
         reports nothing on a host that lacks its data source.",
    );
    let overview = collectors.iter().map(|one| {
        let period = humantime::format_duration(one.period).to_string();
        [link(&code(one.kind)), one.title.into(), period]
    });
    page.table(["collector", "title", "interval"], overview);
    for Description { kind, help, columns, states, examples, .. } in &collectors {
        page.text(&format!("## `{kind}`"));
        page.text(&escaped(help));
        if !examples.is_empty() {
            page.text(&format!("Typical items: {}.", codes(*examples)));
        }
        let metric = |column: &str| code(format!("{kind}:<item>:{column}"));
        let columns =
            columns.iter().map(|one| [metric(one.name), one.unit.into(), escaped(one.help)]);
        page.table(["metric", "unit", "meaning"], columns);
        page.table(
            ["state", "when"],
            states.iter().map(|(state, when)| [word(*state), escaped(when)]),
        );
    }
    page
}
