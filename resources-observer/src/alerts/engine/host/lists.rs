//! Evaluates the lists of a host: the states and metrics of their items, and whether each list is
//! still readable. A *list* is what one collector reports, such as all containers, and an *item* is
//! one of them. A list is *stale* if the next one is long overdue, and *unknown* if it is stale or
//! has an error.
//!
//! Only an unhealthy item, metric or list has a state, which is called a [`Problem`]. When a list
//! arrives, each problem keeps what the list says about it. Every later sample of the host
//! evaluates that again, until the list is stale. So a hold time can elapse between two lists,
//! which may be a day apart.

mod evaluation;
mod watched;

use resources_model::contract::{
    AlertItem, AlertMessage, FailedService, Item, ItemState, List, has_all_running,
    may_omit_problems,
};
use resources_model::metric::MetricName;
use resources_rules::alert_slot::AlertContext;
use resources_rules::condition::is_default;
use resources_rules::defaults::SOURCE_KINDS;
use resources_rules::{HostRules, SERVICE};
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

pub(super) use self::evaluation::Evaluation;
use self::watched::Watched;
use super::problems::{About, Cause, Explanation, LATE_MS, Listed, Observation, Problem, Problems};
use super::shares::{self, Share};
use crate::alerts::engine::unreadable;
use crate::defaults::FORGET_AFTER_MS;

/// The newest list of each kind, such as `container` or `service`, without its items.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Lists(ThinVec<LatestList>);

#[derive(Debug, Clone, Serialize, Deserialize)]
struct LatestList {
    kind: Box<str>,
    /// When its sample was taken.
    sampled_ms: u64,
    /// When it becomes stale, by the same clock as [`Origin::at_ms`].
    stale_ms: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    error: Option<Box<str>>,
    /// Whether the collector has said that it no longer sends this list. An ended list is kept, so
    /// that a late sample does not bring it back.
    #[serde(default, skip_serializing_if = "is_default")]
    ended: bool,
    /// Whether the list was shortened so much that even an item with a problem may be missing.
    #[serde(default, skip_serializing_if = "is_default")]
    may_omit_problems: bool,
    #[serde(default)]
    watched: Watched,
    /// The tracker process that sent it, or 0 for a script.
    #[serde(default, skip_serializing_if = "is_default")]
    run: u64,
    /// The items that use most CPU and memory. They are not stored, as the next list has them
    /// again.
    #[serde(skip)]
    shares: ThinVec<Share>,
}

/// The sample with which lists have arrived.
#[derive(Debug, Clone, Copy)]
pub(super) struct Origin<'a> {
    pub(super) order: Order,
    /// When the sample was taken, by its sender's clock. This decides which list is the newest.
    pub(super) sampled_ms: u64,
    /// The time from which the lists age. It is by the tracker's clock, or by the observer's if the
    /// host has no tracker. So it differs from `sampled_ms` for a script's sample.
    pub(super) at_ms: u64,
    /// How much later than its period the next list may arrive, as it has to wait for a sample.
    pub(super) slack_ms: u64,
    /// Identifies the tracker process that sent the sample.
    pub(super) run: u64,
    /// The host's *twins*, which are other hosts that send under the same name. Like `run`, each
    /// number identifies a tracker process.
    pub(super) twins: &'a [u64],
}

/// How a sample relates to those that arrived before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    /// The newest sample of its sender.
    Newest,
    /// A sample from a backlog. Its lists still count: after an outage, a list that is sent once a
    /// day may only be in the backlog.
    Late,
    /// A sample from a script. Such samples have no sequence numbers, so their times decide the
    /// order.
    Script,
}

/// Whether a list is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Status<'a> {
    Known,
    Error(&'a str),
    Stale,
    /// The list has ended, or has never arrived.
    Absent,
}

impl LatestList {
    /// Whether a rule asks for an alert when this list is unknown. A list that has never worked may
    /// just lack a permission, so it needs a rule that names it.
    fn has_rule(&self, rules: &HostRules) -> bool {
        if self.watched.has_worked {
            rules.watched_list_rule(&self.kind)
        } else {
            rules.list_rule(&self.kind)
        }
        .is_some()
    }

    fn status(&self, at_ms: u64) -> Status<'_> {
        match &self.error {
            _ if self.ended => Status::Absent,
            // The list of hanging disks or sensors only exists while it has items. If it stops
            // arriving, nothing hangs any more, so it does not count as stale.
            _ if at_ms > self.stale_ms && unreadable::is_kind(&self.kind) => Status::Known,
            _ if at_ms > self.stale_ms => Status::Stale,
            Some(error) => Status::Error(error),
            None => Status::Known,
        }
    }

    /// Adds a problem for this list if it is unknown or has unknown items. Returns false if the
    /// list has been stale for so long that it is forgotten.
    fn review(&mut self, evaluation: Evaluation<'_>, problems: &mut Problems) -> bool {
        let Evaluation { sample, at_ms, rules, .. } = evaluation;
        if let Some(sample) = sample
            && at_ms > self.stale_ms
            && unreadable::is_kind(&self.kind)
        {
            self.watched.end_unreadable(&self.kind, sample);
        }
        if at_ms.saturating_sub(self.stale_ms) >= FORGET_AFTER_MS {
            problems.mark_gone(|problem| problem.parts().kind == &*self.kind);
            return false;
        }
        let is_unknown = matches!(self.status(at_ms), Status::Error(_) | Status::Stale);
        if (is_unknown || self.watched.has_unknown_items()) && self.has_rule(rules) {
            let is_explained =
                rules.list_rule(&self.kind).is_none() && is_cause_alerted(problems, self);
            let prefix = AlertMessage::UNKNOWN_LIST.trim_end_matches(':');
            let problem =
                problems.get_or_add(About::List, MetricName::new(prefix, Some(&self.kind), None));
            if let Some(problem) =
                problem.filter(|it| is_explained && !it.condition.alert.is_raised())
            {
                // Another alert already names the cause. Keep restarting the hold time, so that
                // this list raises no second alert.
                problem.condition.since_ms = at_ms;
            }
        }
        true
    }
}

impl Lists {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The kinds of the lists that have not ended.
    pub(super) fn kinds(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter(|latest| !latest.ended).map(|latest| &*latest.kind)
    }

    /// The items that use most CPU and memory, from the lists that are known at `at_ms`. Each comes
    /// with the kind of its list.
    pub(super) fn shares(&self, at_ms: u64) -> impl Iterator<Item = (&str, &Share)> {
        let known = self.0.iter().filter(move |latest| latest.status(at_ms) == Status::Known);
        known.flat_map(|latest| latest.shares.iter().map(|share| (&*latest.kind, share)))
    }

    /// A copy of the lists that are unknown, or have unknown items.
    pub(super) fn unknown(&self, problems: &Problems) -> Self {
        Self(
            self.0
                .iter()
                .filter(|latest| problems.has_unknown_list(&latest.kind))
                .cloned()
                .collect(),
        )
    }

    /// Continues to monitor the [`unknown`](Self::unknown) lists from the host's `former` name.
    pub(super) fn inherit(&mut self, former: Self) {
        for former in former.0 {
            if let Some(current) = self.0.iter_mut().find(|current| current.kind == former.kind) {
                current.watched.inherit(&former.watched);
            } else if self.0.len() < List::MAX_LISTS {
                self.0.push(former);
            }
        }
    }

    /// Records `list`, unless a newer one of its kind is known. Returns false if there is no space
    /// for a further kind.
    pub(super) fn record(
        &mut self,
        list: &List,
        origin: Origin<'_>,
        problems: &mut Problems,
        rules: &HostRules,
    ) -> bool {
        let Origin { order, sampled_ms, at_ms, slack_ms, .. } = origin;
        let mut new = LatestList {
            kind: list.kind.clone(),
            sampled_ms,
            stale_ms: at_ms.saturating_add(list.stale_after_ms()).saturating_add(slack_ms),
            error: list.error.as_ref().map(|it| it.chars().take(AlertMessage::MAX_NOTE).collect()),
            ended: list.ended,
            may_omit_problems: may_omit_problems(list),
            watched: Watched::default(),
            run: if order == Order::Script { 0 } else { origin.run },
            shares: shares::largest(list),
        };
        if let Some(latest) = self.0.iter_mut().find(|latest| latest.kind == list.kind) {
            let is_old = match order {
                Order::Newest => false,
                Order::Late => sampled_ms <= latest.sampled_ms,
                Order::Script => {
                    (1..LATE_MS).contains(&latest.sampled_ms.saturating_sub(sampled_ms))
                }
            };
            if is_old {
                return true;
            }
            new.watched = std::mem::take(&mut latest.watched);
            *latest = new;
        } else if self.0.len() < List::MAX_LISTS {
            if problems.has_unknown_list(&list.kind) {
                new.watched = Watched::for_adopted_alert(list);
            }
            self.0.reserve_exact(1);
            self.0.push(new);
        } else {
            // All slots are taken, so an ended or stale list is evicted.
            let unused = self.0.iter_mut().filter(|latest| latest.ended || at_ms > latest.stale_ms);
            let Some(latest) = unused.min_by_key(|latest| (!latest.ended, latest.stale_ms)) else {
                return list.ended;
            };
            *latest = new;
        }
        if let Some(latest) = self.0.iter_mut().find(|latest| latest.kind == list.kind) {
            latest.watched.record(list, rules);
        }
        update_problems(problems, list, origin);
        if list.error.is_none() && !list.ended {
            add_new_problems(problems, list, origin, rules);
        }
        true
    }

    /// Evaluates all problems that come from lists, by what the newest lists say.
    pub(super) fn evaluate(
        &mut self,
        evaluation: Evaluation<'_>,
        problems: &mut Problems,
        context: &mut AlertContext<'_>,
    ) {
        self.0.retain_mut(|latest| latest.review(evaluation, problems));
        let failed = evaluation.sample.map(|sample| &*sample.failed_services);
        for unit in failed.unwrap_or_default().iter().take(FailedService::MAX_COUNT) {
            if evaluation.rules.item_rule(SERVICE, &unit.name).is_some() {
                problems.get_or_add(About::Item, MetricName::new(SERVICE, Some(&unit.name), None));
            }
        }
        problems.0.retain_mut(|problem| {
            if problem.about == About::Field {
                return true;
            }
            let kind = problem.parts().kind;
            let latest = self.0.iter().find(|latest| *latest.kind == *kind);
            evaluation.evaluate(problem, latest, context);
            !problem.condition.is_idle()
        });
    }

    /// See [`Condition::shift`](resources_rules::condition::Condition::shift). No list ages in a
    /// gap.
    pub(super) fn shift(&mut self, by_ms: i64) {
        self.0
            .iter_mut()
            .for_each(|latest| latest.stale_ms = latest.stale_ms.saturating_add_signed(by_ms));
    }
}

/// Whether a raised alert already names the reason why the list `latest` is unknown.
///
/// There are two cases. An exporter or a job of the inspector is an item that is named after the
/// list it produces, so its alert is found by name. Any other failed source, such as a container
/// engine that is down, is an item with the same [`Cause`] as the lists and items that it makes
/// unknown.
fn is_cause_alerted(problems: &Problems, latest: &LatestList) -> bool {
    let cause = match latest.error.as_deref() {
        Some(error) => Cause { code: None, text: Some(error) },
        None => latest.watched.cause(),
    };
    let mut raised =
        problems.0.iter().filter(|it| it.about == About::Item && it.condition.alert.is_raised());
    raised.any(|problem| {
        let name = problem.parts();
        let is_source = SOURCE_KINDS.contains(&name.kind);
        (is_source && name.item == Some(&latest.kind))
            || (problem.cause().is_same(cause) && (is_source || name.kind == &*latest.kind))
    })
}

/// Updates the existing problems of this kind of list with what `list` says about them.
fn update_problems(problems: &mut Problems, list: &List, origin: Origin<'_>) {
    for problem in problems.0.iter_mut().filter(|problem| problem.about != About::Field) {
        let name = problem.parts();
        let is_from_twin = problem.listed.as_ref().is_some_and(|it| origin.twins.contains(&it.run));
        if name.kind == &*list.kind && !is_from_twin {
            let observation = observe(name, list);
            record(problem, observation, origin);
        }
    }
}

/// Adds problems for the items and metrics of `list` that are beyond their threshold.
fn add_new_problems(problems: &mut Problems, list: &List, origin: Origin<'_>, rules: &HostRules) {
    let metric_rules = rules.metrics.rules.for_list(&list.kind);
    for item in &list.items {
        let is_exceeded = |state| {
            let rule = || rules.item_rule(&list.kind, &item.name);
            state >= ItemState::Warning && rule().is_some_and(|it| it.is_exceeded_by_state(state))
        };
        if item.state.is_some_and(is_exceeded) {
            let name = MetricName::new(&list.kind, Some(&item.name), None);
            add_problem(problems, About::Item, name, state_of(list, item), origin);
        }
        if metric_rules.is_empty() {
            continue;
        }
        list.each_metric_of(item, |metric| {
            let (value, unit) = (metric.value, metric.unit);
            if metric_rules.metric_rule(&metric).is_some_and(|rule| rule.is_exceeded(false, value))
            {
                add_problem(
                    problems,
                    About::Column,
                    metric.name,
                    Observation::Value { value, unit: unit.into() },
                    origin,
                );
            }
        });
    }
}

fn add_problem(
    problems: &mut Problems,
    about: About,
    name: MetricName<'_>,
    observation: Observation,
    origin: Origin<'_>,
) {
    let Some(problem) = problems.get_or_add(about, name) else { return };
    let is_new = problem.listed.is_none();
    let is_from_twin = |listed: &Listed| listed.is_exceeded && origin.twins.contains(&listed.run);
    if !problem.listed.as_deref().is_some_and(is_from_twin) {
        let listed = record(problem, observation, origin);
        listed.is_exceeded = true;
        listed.is_only_listed |= is_new;
    }
}

/// Stores in `problem` what the newest list says about it.
fn record<'a>(
    problem: &'a mut Problem,
    observation: Observation,
    origin: Origin<'_>,
) -> &'a mut Listed {
    problem.sampled_ms = origin.at_ms;
    let listed = problem.listed.get_or_insert_default();
    if !listed.observation.is_like(&observation) {
        listed.changed_ms = origin.at_ms;
    }
    (listed.observation, listed.run, listed.is_exceeded) = (observation, origin.run, false);
    listed.is_only_listed |= origin.order == Order::Script;
    listed
}

/// What `list` says about the metric or item `name`, or about itself.
fn observe(name: MetricName<'_>, list: &List) -> Observation {
    let item = list.items.iter().find(|item| Some(&*item.name) == name.item);
    match item {
        _ if list.ended => Observation::Gone,
        _ if list.error.is_some() || name.item.is_none() => Observation::Unknown,
        None if has_all_running(list) => Observation::Gone,
        None => Observation::Omitted,
        Some(item) if name.column.is_none() => state_of(list, item),
        Some(item) => {
            // If the item lacks this value, the metric is gone, as a stopped container's memory is.
            // But if the item's state is unknown, so is the value.
            let mut observation = if item.state == Some(ItemState::Unknown) {
                Observation::Unknown
            } else {
                Observation::Gone
            };
            list.each_metric_of(item, |metric| {
                if metric.name.column == name.column {
                    observation =
                        Observation::Value { value: metric.value, unit: metric.unit.into() };
                }
            });
            observation
        }
    }
}

fn state_of(list: &List, item: &Item) -> Observation {
    match item.state {
        None => Observation::Gone,
        Some(ItemState::Unknown) => Observation::Unknown,
        Some(state) => {
            let text = item.text.clone().filter(|text| !text.trim().is_empty());
            let explanation = Explanation {
                item: AlertItem::of(list, item),
                log_lines: item.log_lines.clone(),
                severity: item.severity,
                cause_code: item.cause_code().map(Into::into),
            };
            Observation::State { state, text, since_ms: item.since_ms, explanation }
        }
    }
}
