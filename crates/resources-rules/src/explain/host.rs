//! Describes the rules of one host, with one line for each rule.

use resources_model::contract::{AlertKind, AlertMessage, RuleText};

use super::{Line, thresholds};
use crate::defaults::STATES;
use crate::entry::key_of;
use crate::findings::Findings;
use crate::host_rules::HostRules;
use crate::time_text::{duration_text, hold_text, repeat_text};

impl HostRules {
    /// One line for each rule. The `findings` say what the rules match on this host, so that a line
    /// can remark that its rule matches nothing.
    pub fn lines(&self, findings: &Findings) -> Vec<RuleText> {
        let name = self.display_name.iter();
        let mut lines: Vec<_> =
            name.map(|name| RuleText::new(RuleText::DISPLAY_NAME, name.as_str())).collect();
        if self.paused {
            lines.push(RuleText::new("paused", "no alert is raised until the host is resumed"));
            return lines;
        }
        lines.extend(alert_lines(self, findings).into_iter().map(|line| line.rule));
        lines.extend(self.depends_on.line());
        lines.extend(self.dismissed.keys().map(|item| RuleText::new(RuleText::DISMISSED, &**item)));
        if !self.quiet.is_empty() {
            let hours: Vec<String> = self.quiet.iter().map(ToString::to_string).collect();
            lines.push(RuleText::new("quiet", format!("no alert is raised {}", hours.join(", "))));
        }
        lines.extend(findings.lines());
        lines
    }

    /// An example alert for each enabled rule: a title, the alert's kind and its resource.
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
            (
                "services",
                Failed,
                "service:example.service",
                thresholds::has_rule_for_services(self),
            ),
            ("states", Failed, "container:example", self.item_rule("*", "*").is_some()),
            ("lists", Failed, "list:example", thresholds::has_rule_for_lists(self)),
            ("flapping", Flapping, "cpu", self.flapping.enabled),
            ("silent", Silent, "", self.offline.enabled && !expected_offline),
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
        let mut examples = thresholds::metric_examples(self);
        // Urgent kinds of items, such as a UPS, get their own example, as they are notified
        // differently: at once, without waiting to be grouped with other alerts.
        let urgent =
            STATES.iter().filter(|it| it.is_urgent && self.item_rule(it.kind, "*").is_some());
        let urgent = urgent.map(|it| {
            (format!("state {}", it.pattern()), Failed, Some(format!("{}:example", it.kind)))
        });
        examples.extend(fixed.chain(urgent).chain(events));
        examples
    }
}

/// The lines of the rules that raise alerts.
pub(super) fn alert_lines(rules: &HostRules, findings: &Findings) -> Vec<Line> {
    let mut lines = thresholds::metric_lines(rules, findings);
    lines.extend(trend_lines(rules));
    lines.extend(thresholds::state_lines(rules, findings));
    lines.extend(thresholds::list_lines(rules, findings));
    lines.extend(event_lines(rules));
    lines.extend(presence_lines(rules));
    lines.push(cut_off_line(rules));
    lines
}

fn trend_lines(rules: &HostRules) -> [Line; 2] {
    let HostRules { filling, unusual, .. } = rules;
    let filling_text = format!(
        "raised when a disk from {}% on would be full within {}, {}{}{}",
        filling.above_percentage,
        duration_text(filling.within_ms),
        hold_text(filling.hold_ms),
        repeat_text(filling.repeat_ms),
        if filling.has_forecast { "; a warning when its forecast falls to a week" } else { "" }
    );
    let unusual_text = format!(
        "raised when {} leaves its usual range or lacks its daily peak, {}{}",
        unusual.metrics.join(" or "),
        hold_text(unusual.hold_ms),
        repeat_text(unusual.repeat_ms)
    );
    [
        switchable("filling", filling.enabled, filling_text),
        switchable("unusual", unusual.enabled, unusual_text),
    ]
}

fn event_lines(rules: &HostRules) -> impl Iterator<Item = Line> {
    rules.events.iter().map(|(name, rule)| {
        Line::titled(&key_of("events", name), format!("event {name}"), rule.explain())
    })
}

fn cut_off_line(rules: &HostRules) -> Line {
    let rule = &rules.cut_off;
    let text = format!(
        "raised when it loses its network connection, or alone fails all of its checks, {}{}",
        hold_text(rule.hold_ms),
        repeat_text(rule.repeat_ms)
    );
    switchable("cut_off", rule.enabled, text)
}

fn presence_lines(rules: &HostRules) -> [Line; 6] {
    let HostRules { flapping, offline, stopped, restarted, clock, shared_name, .. } = rules;
    let recurring = match flapping.memory_ms {
        0 => String::new(),
        memory_ms => format!(
            "; so are all episodes from the third on, while they are less than {} apart",
            duration_text(memory_ms)
        ),
    };
    let flapping_text = if flapping.enabled {
        format!(
            "{} changes within {} are one alert, until there is none for {}{recurring}",
            flapping.changes,
            duration_text(flapping.window_ms),
            duration_text(flapping.calm_ms)
        )
    } else {
        "every change is an alert".to_owned()
    };
    let absent = |name, enabled, alert: String| {
        let expected = "no alert: it is expected to be off at times";
        switchable(name, enabled, if rules.expected_offline { expected.into() } else { alert })
    };
    let offline_text = format!(
        "raised after {} intervals without a sample, and at least {}, cleared by samples {}{}",
        offline.intervals,
        duration_text(offline.at_least_ms),
        hold_text(offline.clear_hold_ms),
        repeat_text(offline.repeat_ms)
    );
    let stopped_text = format!(
        "raised when its tracker was stopped and is not back within {}{}",
        duration_text(stopped.hold_ms),
        repeat_text(stopped.repeat_ms)
    );
    let restarted_text = format!(
        "raised when the host or its tracker restarted, cleared after {}",
        duration_text(restarted.clear_after_ms)
    );
    let clock_text = format!(
        "raised when its clock is off by more than {} for {}, cleared after {}{}",
        duration_text(clock.tolerance_ms),
        duration_text(clock.hold_ms),
        duration_text(clock.clear_hold_ms),
        repeat_text(clock.repeat_ms)
    );
    let shared_name_text = format!(
        "raised when several hosts send under its name{}",
        repeat_text(shared_name.repeat_ms)
    );
    [
        Line::new("flapping", flapping_text),
        absent("silent", offline.enabled, offline_text),
        absent("stopped", stopped.enabled, stopped_text),
        switchable("restarted", restarted.enabled, restarted_text),
        switchable("clock", clock.enabled, clock_text),
        Line::titled("shared_name", "name", if_enabled(shared_name.enabled, shared_name_text)),
    ]
}

/// The line of a rule that can be turned off.
fn switchable(key: &str, enabled: bool, text: String) -> Line {
    Line::new(key, if_enabled(enabled, text))
}

fn if_enabled(enabled: bool, text: String) -> String {
    if enabled { text } else { "no alert".to_owned() }
}
