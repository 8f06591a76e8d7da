//! The rules in words, for `resources observer check`.

use std::fmt::Write as _;

use resources_model::contract::{AlertKind, AlertMessage, HostName, Labels, RuleText};

use super::Rules;
use super::checks::CheckRule;
use super::effective::HostRules;
use super::file::Table;
use super::findings::Findings;
use super::kinds::PipelineRule;
use super::words::{held, repeated, time};
use crate::defaults::STATES;

impl Rules {
    /// The rules that hold without a file, in words. The name of each is its key in the file.
    #[must_use]
    pub fn defaults() -> Vec<RuleText> {
        let mut lines = HostRules::default().lines(&Findings::default());
        for line in &mut lines {
            match &*line.name {
                "each disk" => line.name = "disk".into(),
                "name" => line.name = "shared_name".into(),
                name if name.starts_with("state ") => {
                    line.name = name.replace("state ", "states.").replace(":*", "").into();
                }
                "list check" => line.name = "lists.check".into(),
                name if name.contains(':') => line.name = format!("metrics.{name:?}").into(),
                _ => {}
            }
        }
        lines.push(RuleText::new("pipeline", PipelineRule::default().words()));
        let of_checks = CheckRule::default().lines().into_iter();
        let keys = ["check.NAME", "check.NAME.certificate"];
        lines.extend(of_checks.zip(keys).map(|(line, key)| RuleText::new(key, line.text)));
        lines
    }

    /// The rules of a host that no group names, and what each group and host changes.
    #[must_use]
    pub fn explain(&self) -> String {
        let usual = HostRules::of(std::iter::once(&self.file.default)).explain();
        let pipeline = line("pipeline", &self.pipeline().words());
        let mut text = format!(
            "Every host, unless a group or its own table says otherwise:\n{usual}{pipeline}"
        );
        let mut add = |hosts: &str, table: &Table| {
            let rules = HostRules::of([&self.file.default, table].into_iter()).explain();
            let changes = rules.lines().filter(|line| !usual.lines().any(|usual| usual == *line));
            write!(text, "\n{hosts}, where it differs:\n").ok();
            changes.for_each(|line| text.extend([line, "\n"]));
        };
        for group in &self.file.group {
            let group = group.get_ref();
            let patterns = group.hosts.iter().flat_map(|hosts| &hosts.0);
            let patterns = join(patterns.map(|pattern| pattern.glob().to_owned()), " or ");
            let labels = join(group.labels.iter().map(Labels::written), " and ");
            let with = if patterns.is_empty() || labels.is_empty() { "" } else { " with " };
            add(&format!("Hosts {patterns}{with}{labels}"), &group.rules);
        }
        for (host, table) in &self.file.host {
            add(&format!("Host {host}"), table);
        }
        text += &self.explain_checks();
        text += if self.jobs().is_empty() { "" } else { "\nJobs:\n" };
        for (name, job) in self.jobs() {
            text +=
                &line(name, &if job.runs.enabled { job.runs.explain() } else { "no alert".into() });
        }
        text + &self.explain_warnings(!self.event_names().is_empty())
    }

    /// The rules of a check that no table names, and what each table changes.
    fn explain_checks(&self) -> String {
        let lines = |rule: CheckRule| -> Vec<String> {
            rule.lines().iter().map(|RuleText { name, text, .. }| line(name, text)).collect()
        };
        let usual = lines(self.check_rule(|pattern| pattern.as_str() == "*"));
        let mut text =
            format!("\nEvery check, unless its table says otherwise:\n{}", usual.concat());
        for (pattern, _) in self.file.checks.0.iter().filter(|(it, _)| it.as_str() != "*") {
            let (name, many) = (pattern.as_str(), if pattern.is_literal() { "" } else { "s" });
            write!(text, "\nCheck{many} {name}, where it differs:\n").ok();
            let own = lines(self.check_rule(|other| other.as_str() == name || other.matches(name)));
            text.extend(own.into_iter().filter(|line| !usual.contains(line)));
        }
        text
    }

    fn explain_warnings(&self, has_events: bool) -> String {
        let mut text: String =
            self.warnings().iter().map(|warning| format!("\nWarning: {warning}\n")).collect();
        if has_events {
            text +=
                "\nEvents need a broker: `resources up` receives them only with --broker-url.\n";
        }
        text
    }

    /// The rules of one host with these labels, and the tables they come from.
    #[must_use]
    pub fn explain_host(&self, host: &HostName, labels: &Labels) -> String {
        let with = if labels.is_empty() { "" } else { " with " };
        let labels_text = join(labels.iter().map(Labels::written), ", ");
        let membership = self.membership(host, labels);
        let groups = membership.groups.iter().map(|number| format!("group {}", number + 1));
        let own = membership.own.then(|| format!("host.{host}"));
        let tables = join(["default".to_owned()].into_iter().chain(groups).chain(own), ", ");
        let rules = self.for_host(host, labels);
        let rules = rules.explain() + &self.explain_warnings(!rules.events.is_empty());
        format!("Host {host}{with}{labels_text} (from {tables}):\n{rules}")
    }
}

impl PipelineRule {
    fn words(&self) -> String {
        let alert =
            if self.enabled { "one alert" } else { "no alert, and no host is called offline" };
        format!("nothing from any host for {}: {alert}", time(self.after_ms))
    }
}

impl HostRules {
    fn explain(&self) -> String {
        self.lines(&Findings::default())
            .iter()
            .map(|RuleText { name, text, .. }| line(name, text))
            .collect()
    }

    /// One line for each rule, with its `findings` on one host.
    pub fn lines(&self, findings: &Findings) -> Vec<RuleText> {
        let name = self.display_name.iter();
        let mut lines: Vec<_> =
            name.map(|name| RuleText::new(RuleText::DISPLAY_NAME, name.as_str())).collect();
        if self.paused {
            lines.push(RuleText::new("paused", "no alert is raised until the host is resumed"));
            return lines;
        }
        lines.extend(self.lines_of_metrics(findings));
        lines.extend(self.lines_of_trends());
        lines.extend(self.lines_of_lists(findings));
        lines.extend(self.lines_of_events());
        lines.extend(self.lines_of_presence());
        lines.push(self.line_of_cut_off());
        lines.extend(self.depends_on.line());
        lines.extend(self.dismissed.keys().map(|item| RuleText::new(RuleText::DISMISSED, &**item)));
        if !self.quiet.is_empty() {
            let hours = join(self.quiet.iter().map(ToString::to_string), ", ");
            lines.push(RuleText::new("quiet", format!("no alert is raised {hours}")));
        }
        lines.extend(findings.lines());
        lines
    }

    /// An alert of each rule that is on: a name for it, its kind and its resource.
    pub fn examples(&self) -> Vec<(String, AlertKind, Option<String>)> {
        use AlertKind::{
            Clock, Failed, Filling, Flapping, Missing, Restarted, Silent, Stopped, Unusual,
        };
        if self.paused {
            return Vec::new();
        }
        let expected_offline = self.expected_offline;
        let unusual = self.unusual.metrics.first().map_or("", |name| name);
        let fixed = [
            ("filling", Filling, "disk:/", self.filling.enabled),
            ("unusual", Unusual, unusual, self.unusual.enabled),
            ("services", Failed, "service:example.service", self.has_rule_for_services()),
            ("states", Failed, "container:example", self.of_item("*", "*").is_some()),
            ("lists", Failed, "list:example", self.has_rule_for_lists()),
            ("flapping", Flapping, "cpu", self.flapping.enabled),
            ("silent", Silent, "", self.silent.enabled && !expected_offline),
            ("stopped", Stopped, "", self.stopped.enabled && !expected_offline),
            ("restarted", Restarted, "", self.restarted.enabled),
            ("clock", Clock, "", self.clock.enabled),
            ("name", Failed, AlertMessage::SHARED_NAME, self.shared_name.enabled),
            ("cut_off", Failed, AlertMessage::CUT_OFF, self.cut_off.enabled),
        ];
        let fixed =
            fixed.into_iter().filter(|(.., is_on)| *is_on).map(|(name, kind, resource, _)| {
                (name.to_owned(), kind, (!resource.is_empty()).then(|| resource.to_owned()))
            });
        let events = (self.events.keys())
            .map(|name| (format!("event {name}"), Missing, Some(format!("event:{name}"))));
        let mut examples = self.examples_of_metrics();
        // Their notifications differ from those of other states.
        let urgent =
            STATES.iter().filter(|it| it.is_urgent && self.of_item(it.kind, "*").is_some());
        let urgent = urgent.map(|it| {
            (format!("state {}", it.pattern()), Failed, Some(format!("{}:example", it.kind)))
        });
        examples.extend(fixed.chain(urgent).chain(events));
        examples
    }

    fn lines_of_trends(&self) -> [RuleText; 2] {
        let Self { filling, unusual, .. } = self;
        let is_filling = format!(
            "raised when a disk from {}% on would be full within {}, {}{}",
            filling.above_percentage,
            time(filling.within_ms),
            held(filling.hold_ms),
            repeated(filling.repeat_ms)
        );
        let is_unusual = format!(
            "raised when {} leaves the range of the last four weeks {}{}",
            unusual.metrics.join(" or "),
            held(unusual.hold_ms),
            repeated(unusual.repeat_ms)
        );
        [
            rule_text("filling", filling.enabled, is_filling),
            rule_text("unusual", unusual.enabled, is_unusual),
        ]
    }

    fn lines_of_events(&self) -> impl Iterator<Item = RuleText> {
        self.events
            .iter()
            .map(|(name, rule)| RuleText::new(format!("event {name}"), rule.explain()))
    }

    fn line_of_cut_off(&self) -> RuleText {
        let rule = &self.cut_off;
        let text = format!(
            "raised when it loses its network connection, or alone fails all of its checks, {}{}",
            held(rule.hold_ms),
            repeated(rule.repeat_ms)
        );
        rule_text("cut_off", rule.enabled, text)
    }

    fn lines_of_presence(&self) -> [RuleText; 6] {
        let Self { flapping, silent, stopped, restarted, clock, shared_name, .. } = self;
        let recurring = match flapping.memory_ms {
            0 => String::new(),
            memory_ms => format!(
                "; so are all episodes from the third on, while they are less than {} apart",
                time(memory_ms)
            ),
        };
        let flaps = if flapping.enabled {
            format!(
                "{} changes within {} are one alert, until there is none for {}{recurring}",
                flapping.changes,
                time(flapping.window_ms),
                time(flapping.calm_ms)
            )
        } else {
            "every change is an alert".to_owned()
        };
        let absent = |name, enabled, alert: String| {
            let expected = "no alert: it is expected to be off at times";
            rule_text(name, enabled, if self.expected_offline { expected.into() } else { alert })
        };
        let is_silent = format!(
            "raised after {} intervals without a sample, and at least {}, cleared by samples {}{}",
            silent.intervals,
            time(silent.at_least_ms),
            held(silent.clear_hold_ms),
            repeated(silent.repeat_ms)
        );
        let is_stopped = format!(
            "raised when its tracker was stopped and is not back within {}{}",
            time(stopped.hold_ms),
            repeated(stopped.repeat_ms)
        );
        let has_restarted = format!(
            "raised when the host or its tracker restarted, cleared after {}",
            time(restarted.clear_after_ms)
        );
        let is_off = format!(
            "raised when its clock is off by more than {} for {}, cleared after {}{}",
            time(clock.tolerance_ms),
            time(clock.hold_ms),
            time(clock.clear_hold_ms),
            repeated(clock.repeat_ms)
        );
        let is_shared = format!(
            "raised when several hosts send under its name{}",
            repeated(shared_name.repeat_ms)
        );
        [
            RuleText::new("flapping", flaps),
            absent("silent", silent.enabled, is_silent),
            absent("stopped", stopped.enabled, is_stopped),
            rule_text("restarted", restarted.enabled, has_restarted),
            rule_text("clock", clock.enabled, is_off),
            rule_text("name", shared_name.enabled, is_shared),
        ]
    }
}

fn rule_text(name: &str, enabled: bool, alert: String) -> RuleText {
    RuleText::new(name, if enabled { alert } else { "no alert".to_owned() })
}

fn line(name: &str, rule: &str) -> String {
    format!("  {name:<10} {rule}\n")
}

fn join(parts: impl Iterator<Item = String>, between: &str) -> String {
    parts.collect::<Vec<_>>().join(between)
}
