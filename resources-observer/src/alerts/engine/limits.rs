//! Figures with a limit, and services that failed.
//!
//! A host may have hundreds of them, and nearly all are well. So only those have a state that are not,
//! or that were not a moment ago.

use std::borrow::Cow;

use resources_core::contract::{
    AlertDetails, AlertKind, Analysis, EndReason, FailedService, Network,
};
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use super::alert_slot::{Context, Subject};
use super::condition::{Condition, ConditionRule, Doubt};
use super::host::FORGET_AFTER_MS;
use crate::alerts::rules::{HostRules, LimitRule};

/// Most that have a state; further ones raise no alert.
const MOST: usize = 256;

/// A value that is older than the last one by less than this came late; by more, a clock was set back.
const LATE_MS: u64 = 3_600_000;

/// The figures and services of one host that have a state.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Limits(ThinVec<Watched>);

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Watched {
    /// The `resource` of its alerts.
    name: Box<str>,
    /// When the last sample with it was taken.
    sampled_ms: u64,
    condition: Condition,
    /// Only a figure of a script has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    last: Option<Box<LastValue>>,
    /// The hottest sensor when that was last too hot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    sensor: Option<Box<str>>,
}

/// What counts until a script sends again, which may be tomorrow.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct LastValue {
    value: f64,
    unit: Option<Box<str>>,
    /// By our clock.
    received_ms: u64,
}

/// The name of a resource in two parts, such as `network` and `eth0`, so that a sample in which all is
/// well builds none.
#[derive(Debug, Clone, Copy)]
struct Name<'a>(&'static str, &'a str);

impl Name<'_> {
    fn is(self, name: &str) -> bool {
        name.split_once(':').unwrap_or((name, "")) == (self.0, self.1)
    }

    fn text(self) -> Cow<'static, str> {
        if self.1.is_empty() { self.0.into() } else { format!("{}:{}", self.0, self.1).into() }
    }
}

/// One figure of a sample.
#[derive(Debug, Clone, Copy)]
struct Reading<'a> {
    name: Name<'a>,
    value: f64,
    unit: Option<&'a str>,
    sensor: Option<&'a str>,
}

impl Limits {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Judges a sample of a host with this many cores.
    pub(super) fn judge(
        &mut self,
        analysis: &Analysis,
        cores: u16,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let sampled_ms = analysis.timestamp_ms;
        self.follow(rules, context);
        each_reading(analysis, cores, rules, |reading, rule| {
            self.judge_reading(reading, rule, analysis, rules, context);
        });
        let listed = analysis.failed_services.iter().take(FailedService::MOST);
        for service in listed.filter(|service| is_watched(&service.name, rules)) {
            let Some(watched) = self.state(Name("service", &service.name), true) else { continue };
            watched.sampled_ms = sampled_ms;
            let rule = service_rule(&watched.name, rules);
            let rule = ConditionRule { since_ms: service.since_ms, ..rule };
            watched.condition.judge(true, sampled_ms, &rule, context);
        }
        self.0.retain_mut(|watched| {
            if watched.sampled_ms != sampled_ms {
                watched.judge_absent(analysis, rules, context);
            }
            !watched.condition.is_idle()
        });
    }

    fn judge_reading(
        &mut self,
        reading: Reading<'_>,
        rule: &LimitRule,
        analysis: &Analysis,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let Reading { name, value, unit, sensor } = reading;
        let Some(watched) = self.state(name, rule.is_exceeded(false, value)) else { return };
        let (sampled_ms, now_ms) = (analysis.timestamp_ms, context.now_ms);
        let holds = rule.is_exceeded(watched.condition.is_past_limit(), value);
        if name.0 == "figure" {
            if (1..LATE_MS).contains(&watched.sampled_ms.saturating_sub(sampled_ms)) {
                return;
            }
            let last = LastValue { value, unit: unit.map(Into::into), received_ms: now_ms };
            if let Some(before) = watched.last.replace(Box::new(last)) {
                let waited_ms = now_ms.saturating_sub(before.received_ms);
                watched.condition.skip_step([watched.sampled_ms, sampled_ms], waited_ms);
            }
        }
        if holds && watched.sensor.as_deref() != sensor {
            watched.sensor = sensor.map(Into::into);
        }
        // Other sensors that are cool say nothing about the hot one.
        let is_missing = |hot: &str| analysis.temperatures.iter().all(|one| *one.label != *hot);
        if watched.condition.is_active() && watched.sensor.as_deref().is_some_and(is_missing) {
            return;
        }
        watched.sampled_ms = sampled_ms;
        let Watched { name, condition, .. } = watched;
        context.with_details(
            || AlertDetails {
                value: Some(value),
                unit: unit.map(Into::into),
                sensor: sensor.map(Into::into),
                ..AlertDetails::default()
            },
            |context| condition.judge(holds, sampled_ms, &limit_rule(name, rule, rules), context),
        );
    }

    /// Judges the last values of scripts again: holds and quiet hours end between two of them.
    pub(super) fn tick(&mut self, rules: &HostRules, context: &mut Context<'_>) {
        self.0.retain_mut(|Watched { name, sampled_ms, condition, last, .. }| {
            let Some(rule) = rules.limits.of(name).filter(|_| is_of_script(name)) else {
                return true;
            };
            // An alert that was taken over has no value.
            let received_ms = last.as_ref().map_or(*sampled_ms, |last| last.received_ms);
            let age_ms = context.now_ms.saturating_sub(received_ms);
            if age_ms >= FORGET_AFTER_MS {
                condition.end(Subject::of(name), EndReason::Gone, context);
                return false;
            }
            let Some(LastValue { value, unit, .. }) = last.as_deref() else { return true };
            let holds = rule.is_exceeded(condition.is_past_limit(), *value);
            let rule = limit_rule(name, rule, rules);
            context.with_details(
                || AlertDetails {
                    value: Some(*value),
                    unit: unit.clone(),
                    ..AlertDetails::default()
                },
                |context| condition.judge(holds, *sampled_ms + age_ms, &rule, context),
            );
            !condition.is_idle()
        });
    }

    /// Whether [`tick`](Self::tick) has something to judge.
    pub(super) fn has_last_values(&self) -> bool {
        self.0.iter().any(|watched| is_of_script(&watched.name))
    }

    /// Drops what has no rule any more, and clears its alert.
    pub(super) fn follow(&mut self, rules: &HostRules, context: &mut Context<'_>) {
        self.0.retain_mut(|Watched { name, condition, .. }| {
            let has_rule = rule_of(name, rules).is_some();
            if !has_rule {
                condition.end(Subject::of(name), EndReason::RuleRemoved, context);
            }
            has_rule
        });
    }

    /// See [`Condition::shift`]. Scripts have clocks of their own.
    pub(super) fn shift(&mut self, by_ms: i64) {
        for watched in self.0.iter_mut().filter(|watched| !is_of_script(&watched.name)) {
            watched.condition.shift(by_ms);
        }
    }

    /// The last values of scripts do not age in the `away_ms` before `now_ms`.
    pub(super) fn resume(&mut self, away_ms: u64, now_ms: u64) {
        for last in self.0.iter_mut().filter_map(|watched| watched.last.as_mut()) {
            last.received_ms = last.received_ms.saturating_add(away_ms).min(now_ms);
        }
    }

    /// A new tracker runs on the same boot. It lists no service if it cannot read the list.
    pub(super) fn doubt_services(&mut self) {
        for watched in self.0.iter_mut().filter(|watched| watched.name.starts_with("service:")) {
            watched.condition.doubt_recovery(Doubt::Tracker);
        }
    }

    /// Whether the figure `name` is beyond its limit, or has an alert.
    pub(super) fn is_active(&self, name: &str) -> bool {
        self.0.iter().any(|watched| *watched.name == *name && watched.condition.is_active())
    }

    /// The state of `name`; a new one if it `is_needed` and there is room.
    fn state(&mut self, name: Name<'_>, is_needed: bool) -> Option<&mut Watched> {
        match self.0.iter().position(|watched| name.is(&watched.name)) {
            Some(at) => Some(&mut self.0[at]),
            None if is_needed => self.add(&name.text(), 0),
            None => None,
        }
    }

    fn add(&mut self, name: &str, sampled_ms: u64) -> Option<&mut Watched> {
        if self.0.len() >= MOST {
            return None;
        }
        self.0.reserve_exact(1);
        self.0.push(Watched {
            name: name.into(),
            sampled_ms,
            condition: Condition::default(),
            last: None,
            sensor: None,
        });
        self.0.last_mut()
    }

    /// The condition for an alert of an earlier engine, whose last message is of `message_ms`.
    pub(super) fn adopt(&mut self, name: &str, message_ms: u64) -> Option<&mut Condition> {
        self.add(name, message_ms).map(|watched| &mut watched.condition)
    }

    pub(super) fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        self.0.iter_mut().map(|watched| &mut watched.condition)
    }

    /// Clears all alerts.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut Context<'_>) {
        for Watched { name, mut condition, .. } in self.0.drain(..) {
            condition.end(Subject::of(&name), reason, context);
        }
    }
}

impl Watched {
    /// Judges a sample that does not have it.
    fn judge_absent(&mut self, analysis: &Analysis, rules: &HostRules, context: &mut Context<'_>) {
        let Self { name, condition, .. } = self;
        let sampled_ms = analysis.timestamp_ms;
        // The last value of a script counts until its next one, and a script knows no others.
        let is_expected = !is_of_script(name) && !analysis.has_only_figures();
        let Some(rule) = rule_of(name, rules).filter(|_| is_expected) else { return };
        let listed = &analysis.failed_services;
        match name.strip_prefix("service:") {
            Some(service) if FailedService::is_beyond(listed, service) => {
                condition.judge_unknown(sampled_ms);
            }
            Some(_) => {
                if !listed.is_empty() {
                    condition.trust_tracker();
                }
                condition.judge(false, sampled_ms, &rule, context);
            }
            None => condition.judge_absent(EndReason::Gone, sampled_ms, &rule, context),
        }
    }
}

pub(super) fn is_of_script(name: &str) -> bool {
    name.starts_with("figure:")
}

fn rule_of<'a>(name: &'a str, rules: &'a HostRules) -> Option<ConditionRule<'a>> {
    match name.strip_prefix("service:") {
        Some(service) => is_watched(service, rules).then(|| service_rule(name, rules)),
        None => rules.limits.of(name).map(|rule| limit_rule(name, rule, rules)),
    }
}

fn is_watched(service: &str, rules: &HostRules) -> bool {
    rules.services.enabled && !rules.services.ignored.match_name(service)
}

fn service_rule<'a>(name: &'a str, rules: &'a HostRules) -> ConditionRule<'a> {
    ConditionRule {
        subject: Subject::of(name),
        hold_ms: rules.services.hold_ms,
        clear_hold_ms: rules.services.clear_hold_ms,
        repeat_ms: rules.services.repeat_ms,
        ..ConditionRule::at_once(AlertKind::Failed, rules)
    }
}

fn limit_rule<'a>(name: &'a str, rule: &LimitRule, rules: &'a HostRules) -> ConditionRule<'a> {
    ConditionRule {
        subject: Subject::of(name),
        hold_ms: rule.hold_ms,
        clear_hold_ms: rule.clear_hold_ms,
        repeat_ms: rule.repeat_ms,
        ..ConditionRule::at_once(AlertKind::Level, rules)
    }
}

/// Calls `each` with every figure of `analysis` that has a limit.
fn each_reading(
    analysis: &Analysis,
    cores: u16,
    rules: &HostRules,
    mut each: impl FnMut(Reading<'_>, &LimitRule),
) {
    let limits = &rules.limits;
    let mut read = |name, value, unit, sensor, rule: &LimitRule| {
        if rule.is_on() {
            each(Reading { name, value, unit, sensor }, rule);
        }
    };
    if let (Some([load, ..]), 1..) = (analysis.load_average, cores) {
        read(Name("load", ""), load / f64::from(cores), Some("per core"), None, &limits.load);
    }
    if let Some(modes) = analysis.cpu_modes_percentage {
        read(Name("iowait", ""), modes.iowait, Some("%"), None, &limits.iowait);
    }
    for disk in analysis.disks.iter().take_while(|_| limits.inodes.is_on()) {
        if let Some(inodes) = disk.inodes.filter(|inodes| inodes.total > 0) {
            let name = Name("inodes", &disk.mount_point);
            read(name, inodes.percentage(), Some("%"), None, &limits.inodes);
        }
    }
    // A hot CPU has a sensor for each core, and is one problem.
    let mut hottest: Option<(f64, &str)> = None;
    for sensor in &analysis.temperatures {
        let (celsius, label) = (sensor.celsius, &*sensor.label);
        match limits.temperatures.get(label) {
            Some(own) => read(Name("temperature", label), celsius, Some("°C"), None, own),
            None if hottest.is_none_or(|(most, _)| celsius > most) => {
                hottest = Some((celsius, label));
            }
            None => {}
        }
    }
    if let Some((celsius, label)) = hottest {
        read(Name("temperature", ""), celsius, Some("°C"), Some(label), &limits.temperature);
    }
    let has_rules = limits.network.is_on() || !limits.networks.is_empty();
    for network in analysis.networks.iter().take_while(|_| has_rules) {
        let own = limits.networks.get(&network.interface);
        if let Some(rule) = own.or((!network.duplicate).then_some(&limits.network)) {
            let name = Name("network", &network.interface);
            read(name, traffic(network), Some("B/s"), None, rule);
        }
    }
    for figure in &analysis.figures {
        if let Some(rule) = limits.figures.get(&figure.name) {
            read(Name("figure", &figure.name), figure.value, figure.unit.as_deref(), None, rule);
        }
    }
}

/// That of the busier direction: each has the whole speed of the link.
pub(super) fn traffic(network: &Network) -> f64 {
    network.received_bytes_per_second.max(network.transmitted_bytes_per_second)
}
