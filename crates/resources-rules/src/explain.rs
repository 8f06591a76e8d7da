//! Describes the rules in sentences, for `resources observer check`, the dashboard and the
//! reference.
//!
//! This module lays out the text of a whole file. `host` and `thresholds` write the single lines.

mod host;
mod thresholds;

use std::fmt::Write as _;

use resources_model::contract::{HostName, Labels, RuleText, RuleThreshold};

use super::Rules;
use super::checks::CheckRule;
use super::file::Table;
use super::findings::Findings;
use super::host_rules::HostRules;
use super::kinds::PipelineRule;
use super::time_text::duration_text;

/// The description of one rule.
struct Line {
    /// The rule's key in the rules file, such as `disk`.
    key: String,
    /// Its `name` is the title that people read, such as `each disk`.
    rule: RuleText,
}

impl Line {
    /// A line whose key also serves as its title.
    fn new(key: &str, text: impl Into<Box<str>>) -> Self {
        Self::titled(key, key, text)
    }

    fn titled(key: &str, title: impl Into<Box<str>>, text: impl Into<Box<str>>) -> Self {
        Self { key: key.to_owned(), rule: RuleText::new(title, text) }
    }

    /// Adds the threshold that charts draw.
    fn with_chart(mut self, drawn: Option<RuleThreshold>) -> Self {
        self.rule.limit = drawn;
        self
    }
}

/// See [`Rules::defaults`].
pub(crate) fn default_rules() -> Vec<RuleText> {
    let host_lines = host::alert_lines(&HostRules::default(), &Findings::default()).into_iter();
    let mut lines: Vec<_> =
        host_lines.map(|Line { key, rule }| RuleText { name: key.into(), ..rule }).collect();
    lines.push(RuleText::new("pipeline", describe_pipeline(&PipelineRule::default())));
    let check_lines = CheckRule::default().lines().into_iter();
    let keys = ["check.NAME", "check.NAME.certificate"];
    lines.extend(check_lines.zip(keys).map(|(line, key)| RuleText::new(key, line.text)));
    lines
}

/// See [`Rules::explain`].
pub(crate) fn whole_file(rules: &Rules) -> String {
    let has_events = !rules.event_names().is_empty();
    [hosts_section(rules), checks_section(rules), jobs_section(rules), footer(rules, has_events)]
        .concat()
}

/// See [`Rules::explain_host`].
pub(crate) fn one_host(rules: &Rules, host: &HostName, labels: &Labels) -> String {
    let with = if labels.is_empty() { "" } else { " with " };
    let labels_text = join(labels.iter().map(Labels::written), ", ");
    let membership = rules.membership(host, labels);
    let groups = membership.groups.iter().map(|number| format!("group {}", number + 1));
    let host_table = membership.has_host_table.then(|| format!("host.{host}"));
    let tables = join(["default".to_owned()].into_iter().chain(groups).chain(host_table), ", ");
    let host_rules = rules.for_host(host, labels);
    let text = host_text(&host_rules) + &footer(rules, !host_rules.events.is_empty());
    format!("Host {host}{with}{labels_text} (from {tables}):\n{text}")
}

/// Describes the default rules of hosts, and then how each `[[group]]` and `[host.NAME]` table
/// differs from them.
fn hosts_section(rules: &Rules) -> String {
    let file = &rules.file;
    let usual = host_text(&HostRules::of(std::iter::once(&file.default)));
    let pipeline = line("pipeline", &describe_pipeline(&rules.pipeline()));
    let mut text =
        format!("Every host, unless a group or its own table says otherwise:\n{usual}{pipeline}");
    let mut add_differences = |hosts: &str, table: &Table| {
        let all = host_text(&HostRules::of([&file.default, table].into_iter()));
        let changes = all.lines().filter(|line| !usual.lines().any(|usual| usual == *line));
        write!(text, "\n{hosts}, where it differs:\n").ok();
        changes.for_each(|line| text.extend([line, "\n"]));
    };
    for group in &file.group {
        let group = group.get_ref();
        let patterns = group.hosts.iter().flat_map(|hosts| &hosts.0);
        let patterns = join(patterns.map(|pattern| pattern.glob().to_owned()), " or ");
        let labels = join(group.labels.iter().map(Labels::written), " and ");
        let with = if patterns.is_empty() || labels.is_empty() { "" } else { " with " };
        add_differences(&format!("Hosts {patterns}{with}{labels}"), &group.rules);
    }
    for (host, table) in &file.host {
        add_differences(&format!("Host {host}"), table);
    }
    text
}

/// Describes the default rule of checks, and then how each `[check.NAME]` table differs from it.
fn checks_section(rules: &Rules) -> String {
    let lines = |rule: CheckRule| -> Vec<String> {
        rule.lines().iter().map(|RuleText { name, text, .. }| line(name, text)).collect()
    };
    let usual = lines(rules.check_rule(|pattern| pattern.as_str() == "*"));
    let mut text = format!("\nEvery check, unless its table says otherwise:\n{}", usual.concat());
    for (pattern, _) in rules.file.checks.0.iter().filter(|(it, _)| it.as_str() != "*") {
        let (name, many) = (pattern.as_str(), if pattern.is_literal() { "" } else { "s" });
        write!(text, "\nCheck{many} {name}, where it differs:\n").ok();
        let specific =
            lines(rules.check_rule(|other| other.as_str() == name || other.matches(name)));
        text.extend(specific.into_iter().filter(|line| !usual.contains(line)));
    }
    text
}

fn jobs_section(rules: &Rules) -> String {
    let mut text = if rules.jobs().is_empty() { String::new() } else { "\nJobs:\n".to_owned() };
    for (name, job) in rules.jobs() {
        text += &line(name, &if job.runs.enabled { job.runs.explain() } else { "no alert".into() });
    }
    text
}

/// The warnings about the file, and a hint if a rule waits for a user's events, which need a
/// broker.
fn footer(rules: &Rules, has_events: bool) -> String {
    let mut text: String =
        rules.warnings().iter().map(|warning| format!("\nWarning: {warning}\n")).collect();
    if has_events {
        text += "\nEvents need a broker: `resources up` receives them only with --broker-url.\n";
    }
    text
}

fn describe_pipeline(rule: &PipelineRule) -> String {
    let alert = if rule.enabled { "one alert" } else { "no alert, and no host is called offline" };
    format!("nothing from any host for {}: {alert}", duration_text(rule.after_ms))
}

fn host_text(rules: &HostRules) -> String {
    let lines = rules.lines(&Findings::default());
    lines.iter().map(|RuleText { name, text, .. }| line(name, text)).collect()
}

fn line(name: &str, rule: &str) -> String {
    format!("  {name:<10} {rule}\n")
}

fn join(parts: impl Iterator<Item = String>, between: &str) -> String {
    parts.collect::<Vec<_>>().join(between)
}
