//! Describes the rules for metrics, item states and lists, with the thresholds that the dashboard
//! draws in its charts.
//!
//! An *item* is a container, service or drive, and a *list* is all items of one collector. An
//! *entry* is one table of the rules file, or a built-in default. Each rule is described in one
//! *line*.

use std::collections::BTreeSet;

use resources_model::contract::{AlertKind, ItemState, RuleThreshold};
use resources_model::metric::MetricName;
use resources_model::quantity::amount;

use super::Line;
use crate::defaults::COLUMNS;
use crate::entries::Entries;
use crate::entry::{Entry, key_of};
use crate::findings::Findings;
use crate::host_rules::{HostRules, SERVICE};
use crate::threshold::{Threshold, ThresholdRule};
use crate::time_text::{hold_text, repeat_text};

const SERVICES: &str = "service:*";
const ALL_LISTS: &str = "*";

/// A metric, or a pattern of metrics, that is always described, even if the rules file does not
/// name it.
struct StandardMetric {
    pattern: &'static str,
    /// The key of its rule in the rules file.
    key: &'static str,
    title: &'static str,
    /// The title of the line that lists its notification channels.
    notification_title: &'static str,
    /// Replaces the `*` of the pattern in an example alert.
    example_item: &'static str,
}

const STANDARD_METRICS: [StandardMetric; 9] = [
    StandardMetric::new("cpu", "cpu"),
    StandardMetric::new("memory", "memory"),
    StandardMetric::new("swap", "swap"),
    StandardMetric {
        pattern: "disk:*",
        key: "disk",
        title: "each disk",
        notification_title: "disks",
        example_item: "/",
    },
    StandardMetric::new("load", "load"),
    StandardMetric::new("cpu_iowait", "iowait"),
    StandardMetric { example_item: "/", ..StandardMetric::new("inodes:*", "inodes") },
    StandardMetric::new("temperature", "temperature"),
    StandardMetric { example_item: "eth0", ..StandardMetric::new("network:*", "network") },
];

impl StandardMetric {
    /// A metric whose key also serves as its titles.
    const fn new(pattern: &'static str, key: &'static str) -> Self {
        Self { pattern, key, title: key, notification_title: key, example_item: "" }
    }

    fn find(pattern: &str) -> Option<&'static Self> {
        STANDARD_METRICS.iter().find(|standard| standard.pattern == pattern)
    }
}

/// The names and patterns of the metrics to describe, one in each line. Each standard metric is
/// followed by the other metrics of its kind, and all remaining kinds come last.
fn metrics_with_a_line<'a>(rules: &'a HostRules, findings: &'a Findings) -> Vec<&'a str> {
    let standard = STANDARD_METRICS.iter().map(|standard| standard.pattern);
    let written = entries_with_a_line(&rules.metrics.rules).map(Entry::text);
    let found = findings.metrics.keys().map(|name| &**name).filter(|name| *name != "iowait");
    let mut all: Vec<&str> = standard.chain(written).chain(found).collect();
    let kind = |text: &'a str| text.split(':').next();
    all.sort_by_key(|text| {
        let position = STANDARD_METRICS.iter().position(|it| kind(it.pattern) == kind(text));
        (position.unwrap_or(STANDARD_METRICS.len()), StandardMetric::find(text).is_none(), *text)
    });
    all.dedup();
    all
}

pub(super) fn metric_lines(rules: &HostRules, findings: &Findings) -> Vec<Line> {
    let patterns = metrics_with_a_line(rules, findings).into_iter();
    patterns.map(|pattern| metric_line(pattern, &rules.metrics.rules, findings)).collect()
}

/// The line of one metric name or pattern.
fn metric_line(pattern: &str, rules: &Entries, findings: &Findings) -> Line {
    // Find the pattern's rule by treating its text as a metric's name. That name matches the
    // pattern's own entry, and also every wider pattern from which the entry inherits.
    let name = MetricName::of_resource(pattern);
    let resource = name.resource();
    let entry = written_entries(rules).find(|entry| entry.text() == pattern);

    let found_unit = findings.metrics.get(&*resource).map(|(unit, _)| &**unit);
    let family_unit = name.family().filter(|it| it.kind != "figure").map(|it| it.unit);
    let unit = found_unit.or(family_unit).or_else(|| entry?.unit_of_metrics());
    let last = rules.entries().filter(|it| it.threshold.is_some() && it.matches(name)).last();
    let written_unit = last.and_then(|entry| entry.unit.as_ref()).map(|unit| &*unit.text);
    let default_unit = COLUMNS.iter().find(|it| it.pattern() == pattern).map(|it| it.unit);
    let shown_unit = unit.or(written_unit).or(default_unit).unwrap_or_default();

    let rule = rules.resolve(name, unit).unwrap_or(ThresholdRule::BASE);
    let text =
        describe_metric_rule(&rule, shown_unit, pattern) + &remarks(findings, rules, pattern);
    if let Some(standard) = StandardMetric::find(pattern) {
        let threshold = chart_threshold(&rule, resource.trim_end_matches(":*"));
        return Line::titled(standard.key, standard.title, text).with_chart(Some(threshold));
    }
    let is_one_metric = found_unit.is_some() || entry.is_some_and(Entry::is_for_one_name);
    let is_unit_certain = unit.is_some() || written_unit.is_none();
    // For a pattern from the file, `findings` has the matching metrics, and each gets its own line
    // with a threshold. A built-in pattern has no findings. So its own line carries the threshold,
    // and the dashboard applies that to each matching item.
    let is_default_pattern = default_unit == Some(shown_unit);
    let is_drawn = (is_one_metric && is_unit_certain) || is_default_pattern;
    Line::titled(&key_of("metrics", pattern), title(pattern), text)
        .with_chart(is_drawn.then(|| chart_threshold(&rule, &resource)))
}

/// An example alert for each enabled metric rule: a title, the alert's kind and its resource.
pub(super) fn metric_examples(rules: &HostRules) -> Vec<(String, AlertKind, Option<String>)> {
    let example = |pattern: &str| {
        let name = MetricName::of_resource(pattern);
        rules.metrics.rules.enabled_rule(name, None)?;
        let (title, item) = match StandardMetric::find(pattern) {
            Some(standard) => (standard.notification_title.to_owned(), standard.example_item),
            None => (title(pattern), "example"),
        };
        Some((title, AlertKind::Level, Some(name.resource().replace('*', item))))
    };
    metrics_with_a_line(rules, &Findings::default()).into_iter().filter_map(example).collect()
}

pub(super) fn has_rule_for_services(rules: &HostRules) -> bool {
    rules.states.enabled_rule(MetricName::new(SERVICE, Some("*"), None), None).is_some()
}

pub(super) fn has_rule_for_lists(rules: &HostRules) -> bool {
    rules.watched_list_rule("*").is_some()
        || written_entries(&rules.lists).any(|entry| rules.list_rule(entry.text()).is_some())
}

/// The lines for the states of items: systemd units, all other items, and then each pattern.
pub(super) fn state_lines(rules: &HostRules, findings: &Findings) -> Vec<Line> {
    const ALL_ITEMS: &str = "*:*";
    let describe = |pattern: &str| describe_pattern(pattern, &rules.states, rules, findings);
    let mut lines =
        vec![Line::new("services", describe(SERVICES)), Line::new("states", describe(ALL_ITEMS))];
    for pattern in other_patterns(&rules.states, &[SERVICES, ALL_ITEMS]) {
        let key = key_of("states", pattern.strip_suffix(":*").unwrap_or(pattern));
        lines.push(Line::titled(&key, format!("state {pattern}"), describe(pattern)));
    }
    lines
}

/// The lines for lists that are stale or cannot be read: all lists, and then each pattern.
pub(super) fn list_lines(rules: &HostRules, findings: &Findings) -> Vec<Line> {
    let describe = |pattern: &str| describe_pattern(pattern, &rules.lists, rules, findings);
    let mut lines = vec![Line::new("lists", describe(ALL_LISTS))];
    for pattern in other_patterns(&rules.lists, &[ALL_LISTS]) {
        let key = key_of("lists", pattern);
        lines.push(Line::titled(&key, format!("list {pattern}"), describe(pattern)));
    }
    lines
}

/// Describes the rule that results from `entries` for `pattern`. A pattern of items has the form
/// `kind:item`, and a pattern of lists is just `kind`.
fn describe_pattern(
    pattern: &str,
    entries: &Entries,
    rules: &HostRules,
    findings: &Findings,
) -> String {
    let (kind, item) = pattern.split_once(':').map_or((pattern, None), |(a, b)| (a, Some(b)));
    let (rule, subject) = match entries.enabled_rule(MetricName::new(kind, item, None), None) {
        None if pattern == ALL_LISTS => {
            (rules.watched_list_rule(kind), "a collector or item that used to work")
        }
        rule if pattern == SERVICES => (rule, "a systemd unit"),
        rule if item.is_none() => (rule, "its collector"),
        rule if kind == "*" => (rule, "a container, drive or other item"),
        rule => (rule, "it"),
    };
    let ignored = rules.ignored_services.texts.join(", ");
    let has_exceptions = pattern == SERVICES && !ignored.is_empty();
    let except = if has_exceptions { format!(", except {ignored}") } else { String::new() };
    let text = rule.map(|rule| describe_state_rule(&rule, subject, &except));
    text.unwrap_or_else(|| "no alert".into()) + &remarks(findings, entries, pattern)
}

/// The sorted patterns that get a line, apart from the `standard` ones.
fn other_patterns<'a>(rules: &'a Entries, standard: &[&str]) -> BTreeSet<&'a str> {
    let patterns = entries_with_a_line(rules).map(Entry::text);
    patterns.filter(|pattern| !standard.contains(pattern)).collect()
}

/// The title of a metric's line, such as `disk /var`. The name of an item's metric keeps its
/// colons: `container:db:memory`.
fn title(text: &str) -> String {
    match MetricName::of_resource(text).column {
        None => text.replacen(':', " ", 1),
        Some(_) => text.to_owned(),
    }
}

/// The entries from the file, and the built-in entries about lists, their items and their columns.
fn entries_with_a_line(rules: &Entries) -> impl Iterator<Item = &Entry> {
    let built_in = rules.entries().filter(|entry| entry.key.is_empty());
    let is_about_lists = |entry: &&Entry| entry.selector.is_some() && entry.families.is_empty();
    written_entries(rules).chain(built_in.filter(is_about_lists))
}

/// The entries from the file.
fn written_entries(rules: &Entries) -> impl Iterator<Item = &Entry> {
    rules.entries().filter(|entry| !entry.key.is_empty() && !entry.is_inherited)
}

/// A remark if the entries for the pattern `text` match nothing on this host, or have the wrong
/// unit.
fn remarks(findings: &Findings, rules: &Entries, text: &str) -> String {
    let entries = || written_entries(rules).filter(|entry| entry.text() == text);
    if entries().any(|entry| findings.lacks(entry)) {
        return "; matches nothing on this host so far".to_owned();
    }
    let unit_mismatch =
        entries().find_map(|it| Some((it.unit.as_ref()?, findings.unit_mismatches.get(&it.key)?)));
    unit_mismatch.map_or_else(String::new, |(written_unit, (metric, unit))| {
        let has = if unit.is_empty() { "has no unit".into() } else { format!("is in {unit}") };
        format!("; its threshold in {} does not apply to {metric}, which {has}", written_unit.text)
    })
}

/// The threshold of `rule`, as the chart of `resource` draws it.
fn chart_threshold(rule: &ThresholdRule, resource: &str) -> RuleThreshold {
    let plain = RuleThreshold { resource: resource.into(), ..RuleThreshold::default() };
    match rule.threshold.filter(|_| rule.enabled) {
        Some(Threshold::Values { upper, lower }) => RuleThreshold {
            from: upper.map(|it| it.raise),
            below: lower.map(|it| it.raise),
            ..plain
        },
        Some(Threshold::Levels { raise, .. }) => RuleThreshold { from_level: Some(raise), ..plain },
        _ => plain,
    }
}

fn describe_metric_rule(rule: &ThresholdRule, unit: &str, metric: &str) -> String {
    let [raise, clear] = match rule.threshold {
        _ if !rule.enabled => return "no alert".to_owned(),
        Some(Threshold::Levels { raise, clear }) => {
            [format!("at {raise}"), format!("at {clear} or lower")]
        }
        Some(Threshold::Values { upper, lower }) => {
            let sides = [(upper, "from", "below"), (lower, "below", "from")];
            let phrases = sides.into_iter().filter_map(|(bound, raised, cleared)| {
                let [raise, clear] = [bound?.raise, bound?.clear].map(|it| amount(it, unit));
                Some((format!("{raised} {raise}"), format!("{cleared} {clear}")))
            });
            let (raise, clear): (Vec<_>, Vec<_>) = phrases.unzip();
            [raise.join(" or "), clear.join(" and ")]
        }
        _ => return "no alert: it has no threshold".to_owned(),
    };
    let only = match rule.memory_above {
        0 if metric == "swap" => " however much memory is free".to_owned(),
        0 => String::new(),
        above => format!(" while memory is at {above}% or more"),
    };
    let (hold, clear_hold) = (hold_text(rule.hold_ms), hold_text(rule.clear_hold_ms));
    format!(
        "raised {raise} {hold}{only}, cleared {clear} {clear_hold}{}",
        repeat_text(rule.repeat_ms)
    )
}

fn describe_state_rule(rule: &ThresholdRule, subject: &str, except: &str) -> String {
    let state = match rule.threshold {
        Some(Threshold::State(ItemState::Unknown)) => "is stale or cannot be read",
        Some(Threshold::State(ItemState::Warning)) => "has a warning or is failed",
        _ => "is failed",
    };
    format!(
        "raised when {subject} {state} {}{except}{}",
        hold_text(rule.hold_ms),
        repeat_text(rule.repeat_ms)
    )
}
