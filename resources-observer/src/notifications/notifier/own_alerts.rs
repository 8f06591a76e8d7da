//! Alerts about alerting itself: a reaction that keeps failing, a broker that is away while the
//! engine has no host to miss, a full disk, a damaged state and an expiring certificate. They go to the
//! router at once, and to the stream when that is possible.

use std::collections::{BTreeMap, VecDeque};

use resources_core::contract::{
    Alert, AlertItem, AlertKind, AlertMessage, AlertState, EndReason, TraceParent,
};
use resources_model::alert_subject::{AlertSubject, hub_host};
use resources_store::{Disk, Displaced};
use serde::{Deserialize, Serialize};

use super::Notifier;
use super::status::{Status, note_of};
use crate::broker::BrokerState;
use crate::notifications::route::{Route, Target, targets_after};
use crate::notifications::sender::Sender;
use crate::notifications::summary::Ledger;

/// How their ids begin. The engine adopts no alert with such an id.
const ID_PREFIX: &str = "reactions-";

/// Most messages that wait for the broker. The oldest is dropped; people were notified of it.
const MAX_UNPUBLISHED: usize = 256;

/// Most ends of alerts that are published again after the broker lost its stream. The oldest is dropped.
const MAX_RECENT_ENDS: usize = 64;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(in crate::notifications) struct OwnAlerts {
    raised: Vec<AlertMessage>,
    unpublished: VecDeque<AlertMessage>,
    /// The last ends in the stream, of any alert.
    #[serde(default, skip_serializing_if = "VecDeque::is_empty")]
    recent_ends: VecDeque<AlertMessage>,
    /// What the next summary of each channel reports. It is stored in the same row.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) ledgers: BTreeMap<Box<str>, Ledger>,
    #[serde(skip)]
    pub(in crate::notifications) has_changes: bool,
}

impl OwnAlerts {
    pub(super) fn recent_end(&self, id: &str) -> Option<&AlertMessage> {
        self.recent_ends.iter().find(|end| &*end.id == id)
    }
}

/// Why such an alert is raised, for people.
#[derive(Debug, Clone, Copy)]
struct Cause<'a> {
    note: &'a str,
    /// The words after the name of its subject, if not the usual ones.
    problem: Option<&'a str>,
}

impl<'a> Cause<'a> {
    const fn of(note: &'a str) -> Self {
        Self { note, problem: None }
    }
}

/// The name of the reaction whose failure `alert` is about.
pub(super) fn failing_channel(alert: &Alert) -> Option<&str> {
    if let AlertSubject::Channel(name) = AlertSubject::of(alert) { Some(name) } else { None }
}

impl Notifier {
    /// Clears the alert of each channel that works again, or is no longer used.
    pub(super) fn clear_channel_alerts(&mut self, now_ms: u64) {
        let end_of = |alert: &AlertMessage| {
            let name = failing_channel(alert)?;
            let reason = match self.config.channels.iter().position(|it| *it.name == *name) {
                Some(index) if self.failing_since_ms(index).is_some() => return None,
                Some(index) if self.statuses_of(index).any(Status::works) => EndReason::Recovered,
                _ => EndReason::RuleRemoved,
            };
            Some((alert.alert.clone(), reason))
        };
        let ends: Vec<_> = self.own.raised.iter().filter_map(end_of).collect();
        ends.into_iter().for_each(|(alert, reason)| self.clear_own(alert, reason, now_ms));
    }

    /// Raises an alert for each channel that keeps failing. That needs a state that is up to date, as the
    /// stream may already have one.
    pub(super) fn raise_channel_alerts(&mut self, now_ms: u64) {
        for index in 0..self.config.channels.len() {
            let name = &*self.config.channels[index].name;
            if let Some(since_ms) = self.failing_since_ms(index)
                && !self.own.raised.iter().any(|alert| failing_channel(alert) == Some(name))
            {
                let resource = format!("{}{name}", AlertMessage::FAILING_REACTION).into();
                let cause = self.status_of(index).last_failure.unwrap_or_default();
                self.raise_own(
                    AlertKind::Failed,
                    Some(resource),
                    Cause::of(&cause),
                    since_ms,
                    now_ms,
                );
                // An earlier alert may have gone only to the reaction that has now failed.
                self.offer(self.own.raised.clone(), &[]);
            }
        }
    }

    /// Notes the state of the broker. When it has had a problem for `limit_ms` and the engine has
    /// raised no `pipeline` alert, raises one.
    pub(in crate::notifications) fn evaluate_broker(
        &mut self,
        state: BrokerState,
        limit_ms: Option<u64>,
        now_ms: u64,
    ) {
        let own = self.own.raised.iter().find(|alert| alert.kind == AlertKind::Pipeline);
        match (state, own) {
            (BrokerState::Problem(cause), own) => {
                // The wait begins after an alert of the engine, which may end before all links are up.
                let is_raised =
                    self.triage.raised_of(&hub_host()).any(|it| it.kind == AlertKind::Pipeline);
                let before = self.broker_problem.as_ref().filter(|_| !is_raised);
                let since_ms = before.map_or(now_ms, |(ms, _)| now_ms.min(*ms));
                let cause = note_of(&cause);
                self.broker_problem = Some((since_ms, cause.clone()));
                if own.is_none() && limit_ms.is_some_and(|limit_ms| now_ms - since_ms >= limit_ms) {
                    self.raise_own(AlertKind::Pipeline, None, Cause::of(&cause), since_ms, now_ms);
                }
            }
            (BrokerState::Works, Some(own)) => {
                let is_active = self.triage.raised(&own.id).is_some();
                let reason = if is_active { EndReason::Recovered } else { EndReason::Replaced };
                self.broker_problem = None;
                self.clear_own(own.alert.clone(), reason, now_ms);
            }
            (BrokerState::Works | BrokerState::Unknown, _) => self.broker_problem = None,
        }
    }

    /// Raises and clears the alerts about the observer's own `disk`, and about a state that is `displaced`.
    pub(in crate::notifications) fn evaluate_storage(
        &mut self,
        disk: Option<Disk>,
        displaced: &[Displaced],
        now_ms: u64,
    ) {
        // It ends well above its limit, or it would come and go with every temporary file.
        let lasts = disk.is_some_and(|disk| disk.free_bytes < disk.low_bytes() / 10 * 11);
        let low = disk
            .filter(Disk::is_low)
            .map(|disk| format!("{disk}; make room on the observer's host"));
        self.evaluate_own(AlertMessage::HUB_DISK, low.as_deref().map(Cause::of), lasts, now_ms);
        let cause = displaced.iter().find_map(|displaced| match displaced {
            Displaced::Damaged(note) => Some(Cause::of(note)),
            Displaced::Unwritable(note) => Some(Cause { note, problem: Some("cannot be written") }),
            Displaced::DiskFull => None,
        });
        self.evaluate_own(AlertMessage::HUB_DATABASE, cause, cause.is_some(), now_ms);
    }

    /// Raises and clears the alert about the hub's certificates.
    pub(in crate::notifications) fn evaluate_certificates(
        &mut self,
        problem: Option<&str>,
        now_ms: u64,
    ) {
        self.evaluate_own(
            AlertMessage::HUB_CERTIFICATE,
            problem.map(Cause::of),
            problem.is_some(),
            now_ms,
        );
    }

    /// Raises the alert of `resource` when there is a `cause`, and clears it unless it `lasts`.
    fn evaluate_own(&mut self, resource: &str, cause: Option<Cause<'_>>, lasts: bool, now_ms: u64) {
        let own = self.own.raised.iter().find(|alert| alert.resource.as_deref() == Some(resource));
        match (own, cause) {
            (None, Some(cause)) => {
                tracing::warn!("raising the alert {resource}: {}", cause.note);
                self.raise_own(AlertKind::Failed, Some(resource.into()), cause, now_ms, now_ms);
            }
            (Some(own), _) if !lasts => {
                self.clear_own(own.alert.clone(), EndReason::Recovered, now_ms);
            }
            _ => {}
        }
    }

    /// Gives an alert about missing samples the problem of the broker as its cause.
    pub(super) fn add_broker_problem(&self, alert: &mut AlertMessage) {
        if let Some((_, cause)) = &self.broker_problem
            && alert.state == AlertState::Raised
            && matches!(alert.kind, AlertKind::Pipeline | AlertKind::Silent)
        {
            alert.note = Some(cause.clone());
        }
    }

    /// Continues an alert that an earlier process has raised or cleared after this state was stored.
    pub(super) fn adopt_own(&mut self, alert: &AlertMessage) {
        let earlier = self.triage.since_ms..self.started_ms;
        if !alert.id.starts_with(ID_PREFIX) || !earlier.contains(&alert.timestamp_ms) {
            return;
        }
        if alert.state == AlertState::Cleared {
            self.own.raised.retain(|own| own.id != alert.id);
        } else if self.triage.raised(&alert.id).is_none() && !self.triage.is_over(&alert.id) {
            self.own.raised.push(alert.clone());
        }
        self.own.has_changes = true;
    }

    /// Clears the alerts that were raised with an earlier state, as nobody else will.
    pub(in crate::notifications) fn clear_orphans(&mut self, now_ms: u64) {
        let is_orphan = |alert: &&AlertMessage| {
            alert.id.starts_with(ID_PREFIX)
                && alert.timestamp_ms < self.triage.since_ms
                && !self.own.raised.iter().any(|own| own.id == alert.id)
        };
        let host = hub_host();
        let orphans: Vec<_> = self.triage.raised_of(&host).filter(is_orphan).cloned().collect();
        orphans.into_iter().for_each(|it| self.clear_own(it.alert, EndReason::Forgotten, now_ms));
    }

    /// The reactions that notify of `alert`. The failure of a reaction is never sent through that
    /// reaction, and when the routes lead it to no working reaction for people, it goes to all of those.
    pub(super) fn targets_of(
        &self,
        alert: &AlertMessage,
        raised: Option<&AlertMessage>,
    ) -> Vec<Target> {
        let (channels, routes) = (&self.config.channels, &self.config.routes);
        let mut found =
            targets_after(routes, &(0..=self.triage.escalated_ms(&alert.id)), alert, raised);
        let Some(failing) = failing_channel(alert) else { return found };
        found.retain(|target| *channels[target.channel].name != *failing);
        let mut hearing = found.iter().map(|target| target.channel).filter(|&channel| {
            !matches!(channels[channel].sender, Sender::Log)
                && self.failing_since_ms(channel).is_none()
        });
        let is_heard = hearing.clone().next().is_some();
        // A route of the page must not take this alert from the reactions of the operator.
        let is_heard_by_operator = hearing.any(|channel| !channels[channel].is_from_dashboard);
        if is_heard_by_operator || alert.state == AlertState::Cleared {
            return found;
        }
        for (channel, other) in channels.iter().enumerate() {
            // A program or a subscriber may act on whatever it gets, such as restart a service.
            let is_for_people = !matches!(other.sender, Sender::Exec(_) | Sender::Publish(_));
            let own_routes = routes.iter().filter(|route| route.to.contains(&channel));
            if let Some(group_ms) = own_routes.map(Route::usual_group_ms).min()
                && is_for_people
                && !(is_heard && other.is_from_dashboard)
                && *other.name != *failing
                && !found.iter().any(|target| target.channel == channel)
            {
                found.push(Target::new(channel, group_ms));
            }
        }
        found
    }

    /// The next of these alerts for the stream.
    pub(in crate::notifications) fn unpublished(&self) -> Option<&AlertMessage> {
        let again = || self.to_republish.iter().find_map(|id| self.triage.raised(id));
        self.own.unpublished.front().or_else(again)
    }

    pub(super) fn remember_end(&mut self, end: &AlertMessage) {
        if self.own.recent_end(&end.id).is_none() {
            let ends = &mut self.own.recent_ends;
            ends.truncate(MAX_RECENT_ENDS - 1);
            ends.push_front(end.clone());
            self.own.has_changes = true;
        }
    }

    /// Has the active alerts and the last ends published again: the dashboard may not have read them
    /// before the broker lost its stream.
    pub(super) fn republish(&mut self) {
        let raised = self.triage.all_raised().into_iter();
        self.to_republish = raised.map(|message| message.alert.id).collect();
        self.to_republish.sort_unstable();
        self.republished = self.to_republish.iter().cloned().collect();
        let capacity = MAX_UNPUBLISHED.saturating_sub(self.own.unpublished.len());
        for end in self.own.recent_ends.iter().take(capacity) {
            self.own.unpublished.push_front(end.clone());
        }
        (self.own.has_changes, self.has_changes) = (true, true);
    }

    /// Takes a message of the stream. A copy that an update has overtaken there is published once more,
    /// as the dashboard ignores the update of an alert that it does not know.
    pub(super) fn check_republished(&mut self, copy: &AlertMessage) {
        let is_outdated =
            |current: &AlertMessage| current.progress().revision > copy.progress().revision;
        if self.republished.contains(&copy.id)
            && self.triage.raised(&copy.id).is_some_and(is_outdated)
        {
            self.to_republish.push(copy.id.clone());
        } else {
            self.republished.remove(&copy.id);
        }
    }

    /// The broker has confirmed `alert`.
    pub(in crate::notifications) fn published(&mut self, alert: &AlertMessage) {
        if let Some(at) = self.to_republish.iter().position(|id| *id == alert.id) {
            self.to_republish.remove(at);
        }
        self.own.unpublished.retain(|other| other != alert);
        (self.own.has_changes, self.has_changes) = (true, true);
    }

    fn raise_own(
        &mut self,
        kind: AlertKind,
        resource: Option<Box<str>>,
        cause: Cause<'_>,
        since_ms: u64,
        now_ms: u64,
    ) {
        let mut alert = AlertMessage::from(Alert {
            id: format!("{ID_PREFIX}{}", TraceParent::begin().trace_id_text()).into(),
            host: hub_host(),
            resource,
            state: AlertState::Raised,
            kind,
            level: None,
            percentage: None,
            details: None,
            repeat: None,
            since_ms: since_ms.min(now_ms),
            timestamp_ms: now_ms,
        });
        alert.note = Some(note_of(cause.note)).filter(|note| !note.is_empty());
        if let Some(problem) = cause.problem {
            alert.item.insert(Box::<AlertItem>::default()).problem = Some(problem.into());
        }
        self.own.raised.push(alert.clone());
        self.announce(alert, now_ms);
    }

    fn clear_own(&mut self, raised: Alert, reason: EndReason, now_ms: u64) {
        self.own.raised.retain(|alert| alert.id != raised.id);
        let mut end = AlertMessage::cleared(Alert { timestamp_ms: now_ms, ..raised }, reason);
        // Whether samples arrive is not known here.
        if end.kind == AlertKind::Pipeline && reason.is_recovery() {
            end.note = Some("the broker works again".into());
        }
        self.announce(end, now_ms);
    }

    fn announce(&mut self, alert: AlertMessage, now_ms: u64) {
        if self.own.unpublished.len() >= MAX_UNPUBLISHED {
            self.own.unpublished.pop_front();
        }
        self.own.unpublished.push_back(alert.clone());
        (self.own.has_changes, self.has_changes) = (true, true);
        self.receive_alert(alert, None, now_ms);
    }
}
