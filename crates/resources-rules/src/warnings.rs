//! Warns about rules that are valid but can never raise an alert, or that do not mean what they
//! seem to.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::{HostName, MAX_INTEGER};
use resources_model::glob::literal_prefix;

use super::Rules;
use super::entries::Entries;
use super::entry::Entry;
use super::file::Table;
use super::host_rules::HostRules;
use super::selector::Selector;
use super::threshold::Threshold;

/// The range of values that a sample may have for a temperature.
const CELSIUS: (f64, f64) = (-273.15, 10_000.0);
/// The range of values that a custom metric may have.
const CUSTOM_METRIC: (f64, f64) = (-(MAX_INTEGER as f64), MAX_INTEGER as f64);

/// See [`Rules::warnings`].
pub(crate) fn all(rules: &Rules) -> Vec<String> {
    let file = &*rules.file;
    let groups = file
        .group
        .iter()
        .zip(1..)
        .map(|(group, number)| (format!("[[group]] {number}"), &group.get_ref().rules, None));
    let hosts = file.host.iter().map(|(host, table)| (format!("[host.{host}]"), table, Some(host)));
    let tables =
        [("[default]".to_owned(), &file.default, None)].into_iter().chain(groups).chain(hosts);
    let (mut warnings, mut default_warnings) = (Vec::new(), BTreeSet::new());
    let built_in = Entries::built_in_metrics();
    let metrics = file.tables().map(|table| &table.entries.metrics);
    let thresholds = Thresholds::of([&built_in].into_iter().chain(metrics));
    let is_unusual_on = file.tables().any(|table| table.unusual.enabled == Some(true));
    for (number, (name, table, host)) in tables.enumerate() {
        let mut found = never_met(&HostRules::without_entries([&file.default, table]), host);
        found.extend(without_effect(table, &thresholds, is_unusual_on));
        found.extend(table.quiet.iter().flatten().filter_map(|quiet| quiet.warning()));
        found.retain(|warning| !default_warnings.contains(warning));
        warnings.extend(found.iter().map(|warning| format!("{name}: {warning}")));
        if number == 0 {
            default_warnings.extend(found);
        }
    }
    warnings
}

/// See [`Rules::warnings_without_broker`].
pub(crate) fn without_broker(rules: &Rules) -> Vec<String> {
    const REMEDY: &str = "start with --broker-url, or delete the rule";
    let events = rules.event_names().into_iter().map(|name| {
            format!("the event {name} cannot arrive without a broker, and will be reported as missing; {REMEDY}")
        });
    let entries = rules.file.tables().flat_map(|table| table.entries.metrics.entries());
    let custom_metrics: BTreeSet<_> =
        entries.filter_map(|it| it.text().strip_prefix("figure:")).collect();
    let custom_metrics = custom_metrics
        .into_iter()
        .map(|name| format!("no script can send the metric {name} without a broker; {REMEDY}"));
    events.chain(custom_metrics).collect()
}

/// The selectors of all entries that set a threshold, by their *anchor*, which is the text
/// before their first wildcard. Two selectors overlap only if one's anchor begins with the other's.
struct Thresholds<'a>(BTreeMap<&'a str, BTreeMap<&'a str, &'a Selector>>);

impl<'a> Thresholds<'a> {
    fn of(tables: impl Iterator<Item = &'a Entries>) -> Self {
        let mut by_anchor = BTreeMap::<_, BTreeMap<_, _>>::new();
        let entries = tables.flat_map(Entries::entries).filter(|entry| entry.threshold.is_some());
        for selector in entries.filter_map(|entry| entry.selector.as_ref()) {
            let anchor = literal_prefix(&selector.text);
            by_anchor.entry(anchor).or_default().insert(&*selector.text, selector);
        }
        Self(by_anchor)
    }

    fn any_overlaps(&self, selector: &Selector) -> bool {
        let anchor = literal_prefix(&selector.text);
        let shorter = anchor.char_indices().filter_map(|(end, _)| self.0.get(&anchor[..end]));
        let longer = self.0.range(anchor..).take_while(|(other, _)| other.starts_with(anchor));
        let near = shorter.chain(longer.map(|(_, selectors)| selectors));
        near.flat_map(BTreeMap::values).any(|other| other.overlaps(selector))
    }
}

/// Warnings about rules in `table` that can match nothing, or that only work with a key that no
/// table sets, such as a threshold or `enabled`.
fn without_effect(table: &Table, thresholds: &Thresholds<'_>, is_unusual_on: bool) -> Vec<String> {
    let metric_entries = table.entries.metrics.entries().filter(|entry| !entry.is_inherited);
    let mut found: Vec<String> =
        metric_entries.filter_map(|entry| entry_warning(entry, thresholds)).collect();
    let list_entries = table
        .entries
        .lists
        .entries()
        .filter(|entry| !crate::defaults::UNREADABLE_KINDS.contains(&entry.text()))
        .map(|entry| (entry, !entry.text().contains(':')));
    for (entry, is_whole) in table.entries.states.entries().map(|it| (it, true)).chain(list_entries)
    {
        if !is_whole || !entry.selector.as_ref().is_some_and(Selector::has_kind_of_list) {
            found.push(format!(
                "{} can never match, as no collector has this kind; write one such as container",
                entry.key
            ));
        }
    }
    if table.unusual.has_keys() && table.unusual.enabled.is_none() && !is_unusual_on {
        found.push("unusual is off by default and raises no alert; add enabled = true".into());
    }
    found
}

/// Warnings about `rules` that can never raise their alert. `host` is set for the rules of a single
/// host.
fn never_met(rules: &HostRules, host: Option<&HostName>) -> Vec<String> {
    let mut found = Vec::new();
    for name in rules.events.keys() {
        let Some(host) = host else { break };
        if let Some(rest) = name.strip_prefix(&format!("{host}.")) {
            found.push(format!(
                "the event {name} would have the key {host}.{name}; write events.{rest:?}, without the host"
            ));
        }
    }
    if rules.ignored_services.texts.iter().any(|text| text.trim() == "*") {
        found.push("services ignores every unit; name the units, or write enabled = false".into());
    }
    if rules.restarted.enabled && rules.restarted.clear_after_ms == 0 {
        found.push("restarted is never raised with clear_after = \"0s\"; write a longer time, or enabled = false".into());
    }
    if rules.flapping.enabled && rules.flapping.window_ms.min(rules.flapping.calm_ms) == 0 {
        found.push("flapping is never noticed with a window or calm of 0s; write a longer time, or enabled = false".into());
    }
    found
}

/// A warning if an entry for metrics can raise no alert.
fn entry_warning(entry: &Entry, thresholds: &Thresholds<'_>) -> Option<String> {
    let (key, selector) = (&entry.key, entry.selector.as_ref()?);
    if selector.is_name() && selector.text.contains(['*', '?']) {
        return Some(format!(
            "{key} matches nothing; write the exact name, not a pattern, or metrics.{:?}",
            selector.text
        ));
    }
    if let Some(remedy) = selector.why_no_metric_matches() {
        return Some(format!("{key} can never match; {remedy}"));
    }
    if entry.keys.enabled == Some(false) {
        return None;
    }
    if entry.threshold.is_none() && !thresholds.any_overlaps(selector) {
        return Some(format!(
            "{key} has no threshold and raises no alert; add raise or raise_below"
        ));
    }
    if let Some((written, unit)) = entry.unit.as_ref().zip(selector.unit_of_column())
        && entry.threshold_in(unit).is_none()
    {
        let remedy = if unit.is_empty() {
            "has no unit; write a plain number".to_owned()
        } else {
            format!("is in {unit}; write it in such a unit")
        };
        return Some(format!(
            "{key} raises no alert with a threshold in {}, as the metric {remedy}",
            written.text
        ));
    }
    let (least, most) = match &*entry.families {
        [family] if family.kind == "temperature" => CELSIUS,
        [family] if family.kind == "figure" && entry.unit.is_none() => CUSTOM_METRIC,
        _ => return None,
    };
    let Some(Threshold::Values { upper, lower }) = entry.threshold else { return None };
    (upper.is_some_and(|it| it.raise > most) || lower.is_some_and(|it| it.raise <= least))
        .then(|| format!("{key} never reaches its threshold; write one from {least} to {most}"))
}
