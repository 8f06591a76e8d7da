//! The rules in words, for `resources observer check`.

use std::fmt::{Display, Write as _};
use std::time::Duration;

use resources_core::contract::{AlertKind, AlertMessage, HostName, Labels, RuleLimit, RuleText};

use super::effective::{HostRules, LevelRule};
use super::file::Table;
use super::limits::{Limit, LimitRule, LimitRules};
use super::values::Threshold;
use super::{PipelineRule, Rules};
use crate::amount::amount;

impl Rules {
    /// The rules of a host that no group names, and what each group and host changes.
    #[must_use]
    pub fn explain(&self) -> String {
        let usual = HostRules::of(std::iter::once(&self.file.default)).explain();
        let PipelineRule { enabled, after_ms } = self.pipeline();
        let alert = if enabled { "one alert" } else { "no alert, and no host is called silent" };
        let pipeline =
            line("pipeline", &format!("nothing from any host for {}: {alert}", time(after_ms)));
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
            let labels = join(group.labels.iter().map(label), " and ");
            let with = if patterns.is_empty() || labels.is_empty() { "" } else { " with " };
            add(&format!("Hosts {patterns}{with}{labels}"), &group.rules);
        }
        for (host, table) in &self.file.host {
            add(&format!("Host {host}"), table);
        }
        text + &self.explain_warnings(!self.event_names().is_empty())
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
        let labels_text = join(labels.iter().map(label), ", ");
        let membership = self.membership(host, labels);
        let groups = membership.groups.iter().map(|number| format!("group {}", number + 1));
        let own = membership.own.then(|| format!("host.{host}"));
        let tables = join(["default".to_owned()].into_iter().chain(groups).chain(own), ", ");
        let rules = self.for_host(host, labels);
        let rules = rules.explain() + &self.explain_warnings(!rules.events.is_empty());
        format!("Host {host}{with}{labels_text} (from {tables}):\n{rules}")
    }
}

impl HostRules {
    fn explain(&self) -> String {
        self.lines().iter().map(|RuleText { name, text, .. }| line(name, text)).collect()
    }

    /// One line for each rule.
    pub(crate) fn lines(&self) -> Vec<RuleText> {
        let mut lines = vec![
            self.cpu.line("cpu", "cpu"),
            self.memory.line("memory", "memory"),
            self.swap.line("swap", "swap"),
            self.disk.line("each disk", "disk"),
        ];
        for (mount_point, rule) in &self.disks {
            lines.push(rule.line(&format!("disk {mount_point}"), &format!("disk:{mount_point}")));
        }
        lines.extend(self.limits.lines());
        lines.extend(self.lines_of_trends());
        lines.extend(self.lines_of_jobs());
        lines.extend(self.lines_of_presence());
        if !self.quiet.is_empty() {
            let hours = join(self.quiet.iter().map(ToString::to_string), ", ");
            lines.push(RuleText::new("quiet", format!("no alert is raised {hours}")));
        }
        lines
    }

    /// An alert of each rule that is on: a name for it, its kind and its resource.
    pub(crate) fn examples(&self) -> Vec<(String, AlertKind, Option<String>)> {
        use AlertKind::{
            Clock, Failed, Filling, Flapping, Level, Missing, Restarted, Silent, Stopped, Unusual,
        };
        let Self { limits, expected_offline, .. } = self;
        let unusual = self.unusual.figures.first().map_or("", |name| name);
        let fixed = [
            ("cpu", Level, "cpu", self.cpu.enabled),
            ("memory", Level, "memory", self.memory.enabled),
            ("swap", Level, "swap", self.swap.enabled),
            ("disks", Level, "disk:/", self.disk.enabled),
            ("load", Level, "load", limits.load.is_on()),
            ("iowait", Level, "iowait", limits.iowait.is_on()),
            ("inodes", Level, "inodes:/", limits.inodes.is_on()),
            ("temperature", Level, "temperature", limits.temperature.is_on()),
            ("network", Level, "network:eth0", limits.network.is_on()),
            ("filling", Filling, "disk:/", self.filling.enabled),
            ("unusual", Unusual, unusual, self.unusual.enabled),
            ("services", Failed, "service:example.service", self.services.enabled),
            ("flapping", Flapping, "cpu", self.flapping.enabled),
            ("silent", Silent, "", self.silent.enabled && !expected_offline),
            ("stopped", Stopped, "", self.stopped.enabled && !expected_offline),
            ("restarted", Restarted, "", self.restarted.enabled),
            ("clock", Clock, "", self.clock.enabled),
            ("name", Failed, AlertMessage::SHARED_NAME, self.shared_name.enabled),
        ];
        let fixed =
            fixed.into_iter().filter(|(.., is_on)| *is_on).map(|(name, kind, resource, _)| {
                (name.to_owned(), kind, (!resource.is_empty()).then(|| resource.to_owned()))
            });
        let named = |prefix: &str, part: &str, kind| {
            (format!("{prefix} {part}"), kind, Some(format!("{prefix}:{part}")))
        };
        let mut examples: Vec<_> = fixed.collect();
        let disks = self.disks.iter().filter(|(_, rule)| rule.enabled);
        examples.extend(disks.map(|(mount_point, _)| named("disk", mount_point, Level)));
        for (prefix, rules) in [
            ("temperature", &limits.temperatures),
            ("network", &limits.networks),
            ("figure", &limits.figures),
        ] {
            let rules = rules.iter().filter(|(_, rule)| rule.is_on());
            examples.extend(rules.map(|(part, _)| named(prefix, part, Level)));
        }
        examples.extend(self.events.keys().map(|name| named("event", name, Missing)));
        examples
    }

    fn lines_of_trends(&self) -> [RuleText; 2] {
        let Self { filling, unusual, .. } = self;
        let is_filling = format!(
            "raised when a disk from {} % on would be full within {}, {}{}",
            filling.above_percentage,
            time(filling.within_ms),
            held(filling.hold_ms),
            repeated(filling.repeat_ms)
        );
        let is_unusual = format!(
            "raised when {} is far from the same hour of the last weeks {}{}",
            unusual.figures.join(" or "),
            held(unusual.hold_ms),
            repeated(unusual.repeat_ms)
        );
        [
            rule_text("filling", filling.enabled, is_filling),
            rule_text("unusual", unusual.enabled, is_unusual),
        ]
    }

    fn lines_of_jobs(&self) -> impl Iterator<Item = RuleText> {
        let services = &self.services;
        let ignored = services.ignored.texts.join(", ");
        let except = if ignored.is_empty() { "" } else { ", except " };
        let has_failed = format!(
            "raised when a unit of systemd is failed {}{except}{ignored}{}",
            held(services.hold_ms),
            repeated(services.repeat_ms)
        );
        let events = self.events.iter().map(|(name, rule)| {
            let text = format!(
                "raised when it does not come within {} and {} more{}",
                time(rule.every_ms),
                time(rule.grace_ms()),
                repeated(rule.repeat_ms)
            );
            RuleText::new(format!("event {name}"), text)
        });
        std::iter::once(rule_text("services", services.enabled, has_failed)).chain(events)
    }

    fn lines_of_presence(&self) -> [RuleText; 6] {
        let Self { flapping, silent, stopped, restarted, clock, shared_name, .. } = self;
        let flaps = if flapping.enabled {
            format!(
                "{} changes within {} are one alert, until there is none for {}",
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
            "raised when several machines send under its name{}",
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

impl LimitRules {
    fn lines(&self) -> Vec<RuleText> {
        let mut lines = vec![
            self.load.line("load", "per core"),
            self.iowait.line("iowait", "%"),
            self.inodes.line("inodes", "%"),
        ];
        for (name, for_all, named, unit) in [
            ("temperature", Some(&self.temperature), &self.temperatures, "°C"),
            ("network", Some(&self.network), &self.networks, "B/s"),
            ("figure", None, &self.figures, ""),
        ] {
            lines.extend(for_all.map(|rule| rule.line(name, unit)));
            for (part, rule) in named {
                lines.push(rule.line(&format!("{name}:{part}"), unit));
            }
        }
        lines
    }
}

impl LimitRule {
    fn line(&self, resource: &str, unit: &str) -> RuleText {
        let mut limit = RuleLimit { resource: resource.into(), ..RuleLimit::default() };
        match self.limit.filter(|_| self.enabled) {
            Some(Limit::Above { raise, .. }) => limit.from = Some(raise),
            Some(Limit::Below { raise, .. }) => limit.below = Some(raise),
            None => {}
        }
        let name = resource.replacen(':', " ", 1);
        RuleText { limit: Some(limit), ..RuleText::new(name, self.explain(unit)) }
    }

    fn explain(&self, unit: &str) -> String {
        let (raised, raise, cleared, clear) = match self.limit {
            _ if !self.enabled => return "no alert".to_owned(),
            None => return "no alert: it has no limit".to_owned(),
            Some(Limit::Above { raise, clear }) => ("from", raise, "below", clear),
            Some(Limit::Below { raise, clear }) => ("below", raise, "from", clear),
        };
        format!(
            "raised {raised} {} {}, cleared {cleared} {} {}{}",
            amount(raise, unit),
            held(self.hold_ms),
            amount(clear, unit),
            held(self.clear_hold_ms),
            repeated(self.repeat_ms)
        )
    }
}

impl LevelRule {
    fn line(&self, name: &str, resource: &str) -> RuleText {
        let mut limit = RuleLimit { resource: resource.into(), ..RuleLimit::default() };
        match self.raise {
            _ if !self.enabled => {}
            Threshold::Percentage(raise) => limit.from = Some(raise),
            Threshold::Level(raise) => limit.from_level = Some(raise),
        }
        RuleText { limit: Some(limit), ..RuleText::new(name, self.explain(resource)) }
    }

    fn explain(&self, resource: &str) -> String {
        if !self.enabled {
            return "no alert".to_owned();
        }
        let Self { raise, clear, .. } = self;
        let limits = match raise {
            Threshold::Percentage(_) => [format!("from {raise}"), format!("below {clear}")],
            Threshold::Level(_) => [format!("at {raise}"), format!("at {clear} or lower")],
        };
        let only = match self.memory_above {
            0 if resource == "swap" => " however much memory is free".to_owned(),
            0 => String::new(),
            above => format!(" while memory is at {above} % or more"),
        };
        format!(
            "raised {} {}{only}, cleared {} {}{}",
            limits[0],
            held(self.hold_ms),
            limits[1],
            held(self.clear_hold_ms),
            repeated(self.repeat_ms)
        )
    }
}

fn line(name: &str, rule: &str) -> String {
    format!("  {name:<10} {rule}\n")
}

fn label<T: Display>((name, value): (T, T)) -> String {
    format!("{name}={value}")
}

fn join(parts: impl Iterator<Item = String>, between: &str) -> String {
    parts.collect::<Vec<_>>().join(between)
}

fn repeated(repeat_ms: Option<u64>) -> String {
    repeat_ms.map_or_else(String::new, |ms| format!(", repeated every {}", time(ms)))
}

fn held(hold_ms: u64) -> String {
    if hold_ms == 0 { "at once".to_owned() } else { format!("for {}", time(hold_ms)) }
}

fn time(ms: u64) -> String {
    let (number, unit) = match ms {
        0 => (0, "s"),
        _ if ms.is_multiple_of(3_600_000) => (ms / 3_600_000, "h"),
        _ if ms.is_multiple_of(60_000) => (ms / 60_000, "min"),
        _ if ms.is_multiple_of(1000) => (ms / 1000, "s"),
        _ => return format!("{:?}", Duration::from_millis(ms)),
    };
    format!("{number} {unit}")
}
