//! The state of those metrics, items and lists of one host that have a problem, or recently had
//! one.
//!
//! A host may have thousands of metrics and items, and nearly all are healthy, so only the
//! unhealthy ones get a state. The module `fields` evaluates the metrics in a sample's own fields.
//! The module `lists` evaluates what collectors report: *lists* of *items*, such as containers, and
//! the metrics of those items.

use std::mem::discriminant;

use resources_model::contract::{
    AlertDetails, AlertItem, AlertKind, AlertMessage, EndReason, ItemState, Level, LogLines,
};
use resources_model::metric::MetricName;
use resources_rules::alert_slot::{AlertContext, RaisedAlert, Subject};
use resources_rules::condition::{Condition, ConditionRule, Unconfirmed, is_default};
use resources_rules::{HostRules, SERVICE, ThresholdRule, severity};
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use crate::defaults::{FORGET_AFTER_MS, MAX_PROBLEMS};

/// If a script's sample is older than the previous one by less than this, it has arrived late. If
/// it is older by more, the script's clock was set back.
pub(super) const LATE_MS: u64 = 3_600_000;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(from = "ThinVec<Problem>")]
pub(super) struct Problems(pub(super) ThinVec<Problem>);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Problem {
    /// The `resource` of its alerts.
    pub(super) name: Box<str>,
    #[serde(skip_serializing_if = "is_default")]
    pub(super) about: About,
    /// When the last sample that included it was taken.
    pub(super) sampled_ms: u64,
    pub(super) condition: Condition,
    /// Only set for a custom metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) last: Option<Box<LastValue>>,
    /// For `temperature`, the sensor that was hottest when the threshold was last exceeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) sensor: Option<Box<str>>,
    /// What the newest list says about it. `None` until a list arrives.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) listed: Option<Box<Listed>>,
    /// Whether the alert of an item is about a warning.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_warning: bool,
    /// How the item was described when it last had the problem. The alert's last message uses the
    /// same description.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) item: Option<Box<AlertItem>>,
}

/// The kind of thing that has the problem. This cannot be derived from the problem's `name`, as an
/// item's name may contain colons.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum About {
    /// A metric in the fields of a sample.
    #[default]
    Field,
    /// A metric of a list.
    Column,
    /// The state of an item, or of a unit in `failed_services`.
    Item,
    /// A list that is stale or cannot be read.
    List,
}

/// The last value of a custom metric. It counts until the script sends again, which may be
/// tomorrow.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct LastValue {
    pub(super) value: f64,
    pub(super) unit: Option<Box<str>>,
    /// When it was received, by the observer's clock.
    pub(super) received_ms: u64,
}

/// What the newest list says about a problem. It counts until the next list, or until the list is
/// stale.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Listed {
    #[serde(rename = "news")]
    pub(super) observation: Observation,
    /// Since when the observation has been the same, apart from values and texts, by the clock that
    /// times the condition.
    pub(super) changed_ms: u64,
    /// Identifies the tracker process that sent the list.
    pub(super) run: u64,
    /// Whether that tracker reported a value beyond the threshold. If so, a healthy host that sends
    /// under the same name must not override it.
    pub(super) is_exceeded: bool,
    /// Whether the list reports this systemd unit as failed although the sample's field
    /// `failed_services` lacks it. If so, only the list decides the unit's state.
    pub(super) is_only_listed: bool,
}

/// What a list says about one metric or item, or about itself.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Observation {
    Value {
        value: f64,
        unit: Box<str>,
    },
    State {
        state: ItemState,
        text: Option<Box<str>>,
        since_ms: Option<u64>,
        #[serde(default)]
        explanation: Explanation,
    },
    #[default]
    Unknown,
    /// The list was shortened, and lacks the item.
    Omitted,
    /// A complete list lacks the item or its value, or the list has ended.
    Gone,
}

impl Observation {
    pub(super) fn ok() -> Self {
        Self::State {
            state: ItemState::Ok,
            text: None,
            since_ms: None,
            explanation: Explanation::default(),
        }
    }

    /// Whether it equals `other`, apart from values and texts.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::State { state, .. }, Self::State { state: other, .. }) => state == other,
            _ => discriminant(self) == discriminant(other),
        }
    }
}

/// What a collector says about a state, in addition to its text.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Explanation {
    pub(super) item: Option<Box<AlertItem>>,
    pub(super) log_lines: LogLines,
    pub(super) severity: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) cause_code: Option<Box<str>>,
}

/// Why an item or a list has its state.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Cause<'a> {
    pub(super) code: Option<&'a str>,
    pub(super) text: Option<&'a str>,
}

impl Cause<'_> {
    /// Whether both are known to be the same cause. Without two codes the texts are compared, but
    /// never interpreted: a tracker copies one error to all lists and items that it affects, and
    /// older inspectors send no code.
    pub(super) fn is_same(self, other: Cause<'_>) -> bool {
        match self.code.zip(other.code) {
            Some((code, other_code)) => code == other_code,
            None => self.text.is_some() && self.text == other.text,
        }
    }
}

impl From<ThinVec<Problem>> for Problems {
    /// Upgrades the problems of earlier versions, which stored no `about`. Their only items were
    /// systemd units.
    fn from(mut stored: ThinVec<Problem>) -> Self {
        for problem in stored.iter_mut().filter(|problem| problem.about == About::Field) {
            if problem.name.split_once(':').is_some_and(|(kind, _)| kind == SERVICE) {
                problem.about = About::Item;
            }
        }
        Self(stored)
    }
}

impl Problems {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether any problem has an observation from a list.
    pub(super) fn has_listed(&self) -> bool {
        self.0.iter().any(|problem| problem.listed.is_some())
    }

    /// Whether there is no space for a further problem.
    pub(super) fn is_full(&self) -> bool {
        self.0.len() >= MAX_PROBLEMS && !self.0.iter().any(Problem::is_over)
    }

    pub(super) fn position(&self, about: About, name: MetricName<'_>) -> Option<usize> {
        self.0.iter().position(|problem| problem.about == about && name.has_resource(&problem.name))
    }

    /// The problem of `name`, which is added if it is new. If the table is full, a problem that is
    /// over is evicted. Returns `None` if the table is full and no problem is over.
    pub(super) fn get_or_add(
        &mut self,
        about: About,
        name: MetricName<'_>,
    ) -> Option<&mut Problem> {
        if let Some(at) = self.position(about, name) {
            return Some(&mut self.0[at]);
        }
        if self.0.len() >= MAX_PROBLEMS {
            let over = self.0.iter().position(Problem::is_over)?;
            self.0.remove(over);
        }
        self.0.reserve_exact(1);
        self.0.push(Problem { name: name.resource().into(), about, ..Problem::default() });
        self.0.last_mut()
    }

    /// *Adopts* `alert` about `resource`: takes it over from an earlier observer process.
    pub(super) fn adopt(
        &mut self,
        resource: &str,
        alert: &AlertMessage,
        raised: RaisedAlert,
        now_ms: u64,
    ) {
        let name = MetricName::of_resource(resource);
        let about = match alert.kind {
            AlertKind::Failed if resource.starts_with(AlertMessage::UNKNOWN_LIST) => About::List,
            AlertKind::Failed => About::Item,
            _ if name.family().is_some() => About::Field,
            _ => About::Column,
        };
        if let Some(problem) = self.get_or_add(about, name) {
            // A problem from a list is forgotten a week after `sampled_ms` if no such list arrives.
            // That week starts now, however old the alert is.
            problem.sampled_ms = if about == About::Field { raised.message_ms } else { now_ms };
            problem.is_warning =
                alert.kind == AlertKind::Failed && alert.level == Some(Level::Medium);
            problem.condition.adopt_value(raised, alert);
        }
    }

    /// See [`Condition::inherit`].
    pub(super) fn inherit(&mut self, former: Self, context: &mut AlertContext<'_>) {
        for former in former.0 {
            let is_same = |current: &&mut Problem| {
                current.about == former.about && current.name == former.name
            };
            if let Some(current) = self.0.iter_mut().find(is_same) {
                if former.condition.alert.is_open() {
                    (current.is_warning, current.item) = (former.is_warning, former.item);
                }
                let (subject, condition) = current.subject_and_condition();
                condition.inherit(former.condition, subject, context);
            } else {
                self.0.push(former);
            }
        }
    }

    /// Drops the problems whose rule is disabled, and clears their alerts.
    pub(super) fn end_disabled(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        self.0.retain_mut(|problem| {
            let has_rule = problem.rule(None, rules).is_some();
            if !has_rule {
                problem.end(EndReason::RuleRemoved, context);
            }
            has_rule
        });
    }

    /// See [`Condition::shift`]. Custom metrics are left out, as scripts have their own clocks.
    pub(super) fn shift(&mut self, by_ms: i64) {
        for problem in self.0.iter_mut().filter(|problem| !is_custom_metric(&problem.name)) {
            problem.condition.shift(by_ms);
            let changed_ms = problem.listed.as_mut().map(|listed| &mut listed.changed_ms);
            for time_ms in changed_ms.into_iter().chain([&mut problem.sampled_ms]) {
                *time_ms = time_ms.saturating_add_signed(by_ms);
            }
        }
    }

    /// Records that the tracker has restarted without a reboot. If the new tracker cannot read the
    /// systemd units, it lists none as failed, and that must not look like a recovery.
    pub(super) fn mark_services_unconfirmed(&mut self) {
        for problem in self.0.iter_mut().filter(|problem| problem.systemd_unit().is_some()) {
            problem.condition.mark_recovery_unconfirmed(Unconfirmed::NewTracker);
        }
    }

    /// Whether the metric `name` is beyond its threshold, or has an alert.
    pub(super) fn is_active(&self, name: &str) -> bool {
        self.0.iter().any(|problem| *problem.name == *name && problem.condition.is_active())
    }

    /// The problems that are about a threshold.
    pub(super) fn metrics(&self) -> impl Iterator<Item = &Problem> {
        self.0.iter().filter(|problem| matches!(problem.about, About::Field | About::Column))
    }

    pub(super) fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        self.0.iter_mut().map(|problem| &mut problem.condition)
    }

    /// Clears all alerts.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        self.0.drain(..).for_each(|mut problem| problem.end(reason, context));
    }

    /// Evaluates the last values of custom metrics again, as hold times and quiet hours may end
    /// between two values.
    pub(super) fn tick(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        self.0.retain_mut(|problem| {
            if is_custom_metric(&problem.name) {
                problem.evaluate_last_value(rules, context);
            }
            !is_custom_metric(&problem.name) || !problem.condition.is_idle()
        });
    }

    /// Whether [`tick`](Self::tick) has anything to evaluate.
    pub(super) fn has_last_values(&self) -> bool {
        self.0.iter().any(|problem| is_custom_metric(&problem.name))
    }

    /// Keeps the last values of custom metrics from ageing during a downtime of the observer.
    pub(super) fn resume(&mut self, downtime_ms: u64, now_ms: u64) {
        for last in self.0.iter_mut().filter_map(|problem| problem.last.as_mut()) {
            last.received_ms = last.received_ms.saturating_add(downtime_ms).min(now_ms);
        }
    }

    pub(super) fn has_unknown_list(&self, kind: &str) -> bool {
        self.0
            .iter()
            .any(|it| it.about == About::List && it.parts().kind == kind && it.condition.is_met)
    }

    /// Marks the problems from lists for which `is_gone` is true as gone.
    pub(super) fn mark_gone(&mut self, is_gone: impl Fn(&Problem) -> bool) {
        for problem in self.0.iter_mut().filter(|it| it.about != About::Field && is_gone(it)) {
            problem.listed.get_or_insert_default().observation = Observation::Gone;
        }
    }
}

impl Problem {
    /// Whether the problem is over, and only kept to notice that it recurs.
    fn is_over(&self) -> bool {
        !self.condition.is_active() && !self.condition.is_idle()
    }

    /// The name of its metric, item or list.
    pub(super) fn parts(&self) -> MetricName<'_> {
        let (kind, rest) = self.name.split_once(':').unwrap_or((&self.name, ""));
        match (self.about, rest.rsplit_once(':')) {
            (About::Field, _) => MetricName::of_resource(&self.name),
            (About::Column, Some((item, column))) => {
                MetricName::new(kind, Some(item), Some(column))
            }
            (About::Column | About::Item, _) => MetricName::new(kind, Some(rest), None),
            (About::List, _) => MetricName::new(rest, None, None),
        }
    }

    pub(super) fn systemd_unit(&self) -> Option<&str> {
        let name = (self.about == About::Item).then(|| self.parts())?;
        name.item.filter(|_| name.kind == SERVICE)
    }

    /// The problem's rule; `None` if it has none or the rule is disabled. The thresholds of a
    /// metric are converted to `unit`.
    pub(super) fn rule(&self, unit: Option<&str>, rules: &HostRules) -> Option<ThresholdRule> {
        let name = self.parts();
        match self.about {
            About::Field | About::Column => rules.metrics.rules.enabled_rule(name, unit),
            About::Item if self.is_dismissed(self.item.as_deref(), rules) => None,
            About::Item => rules.item_rule(name.kind, name.item?),
            About::List => rules.watched_list_rule(name.kind),
        }
    }

    /// Whether `item` has disappeared from the host, as a removed drive does, and an operator has
    /// dismissed the alert about that.
    pub(super) fn is_dismissed(&self, item: Option<&AlertItem>, rules: &HostRules) -> bool {
        item.is_some_and(|item| item.missing) && rules.dismissed.contains_key(&self.name)
    }

    /// The subject of its alerts, and its condition.
    pub(super) fn subject_and_condition(&mut self) -> (Subject<'_>, &mut Condition) {
        let level = self.is_warning.then_some(Level::Medium);
        (
            Subject { level, item: self.item.as_deref(), ..Subject::of(&self.name) },
            &mut self.condition,
        )
    }

    /// Clears the alert, which leaves the problem idle.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        let (subject, condition) = self.subject_and_condition();
        condition.end(subject, reason, context);
    }

    /// See [`Condition::apply_threshold`]. The last value of a custom metric is evaluated anyway.
    pub(super) fn apply_threshold(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        let unit = match self.listed.as_ref().map(|listed| &listed.observation) {
            Some(Observation::Value { unit, .. }) => Some(&**unit),
            _ => self.parts().family().map(|family| family.unit),
        };
        if unit.is_some()
            && !is_custom_metric(&self.name)
            && let Some(rule) = self.rule(unit, rules)
        {
            let (subject, condition) = self.subject_and_condition();
            condition.apply_threshold(&rule, subject, context);
        }
    }

    fn evaluate_last_value(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        // An adopted alert has no last value.
        let received_ms = self.last.as_ref().map_or(self.sampled_ms, |last| last.received_ms);
        let age_ms = context.now_ms.saturating_sub(received_ms);
        if age_ms >= FORGET_AFTER_MS {
            return self.end(EndReason::Gone, context);
        }
        let Some(LastValue { value, unit, .. }) = self.last.as_deref().cloned() else { return };
        let at_ms = self.sampled_ms + age_ms;
        self.evaluate_value(value, &unit.unwrap_or_default(), at_ms, rules, context);
    }

    /// Evaluates a value that arrived earlier, and still counts at `at_ms`.
    pub(super) fn evaluate_value(
        &mut self,
        value: f64,
        unit: &str,
        at_ms: u64,
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        let Some(rule) = self.rule(Some(unit), rules) else {
            return self.end(EndReason::RuleRemoved, context);
        };
        let severity = severity::of_value(&rule, &self.name, value, unit);
        let (subject, condition) = self.subject_and_condition();
        let subject = Subject { severity, ..subject };
        let exceeds = move |was_exceeded, value| rule.is_exceeded(was_exceeded, value);
        let rule = ConditionRule::of(AlertKind::Level, subject, &rule, rules);
        context.with_details(
            || details(value, unit),
            |context| condition.evaluate_value(value, exceeds, at_ms, &rule, context),
        );
    }

    /// The cause that its list gives for its state.
    pub(super) fn cause(&self) -> Cause<'_> {
        match self.listed.as_ref().map(|listed| &listed.observation) {
            Some(Observation::State { text, explanation, .. }) => {
                Cause { code: explanation.cause_code.as_deref(), text: text.as_deref() }
            }
            _ => Cause::default(),
        }
    }

    /// How long its list has been saying the same about it.
    pub(super) fn observation_age_ms(&self, at_ms: u64) -> u64 {
        at_ms.saturating_sub(self.listed.as_ref().map_or(0, |listed| listed.changed_ms))
    }
}

pub(super) fn is_custom_metric(name: &str) -> bool {
    name.starts_with("figure:")
}

/// The details of an alert about a metric.
pub(super) fn details(value: f64, unit: &str) -> AlertDetails {
    AlertDetails { value: Some(value), unit: named_unit(unit), ..AlertDetails::default() }
}

pub(super) fn named_unit(unit: &str) -> Option<Box<str>> {
    (!unit.is_empty()).then(|| unit.into())
}
