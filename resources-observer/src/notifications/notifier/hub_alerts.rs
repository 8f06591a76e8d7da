//! Raises and clears the alerts about the hub itself, which the engine cannot raise.
//!
//! They cover a channel or a heartbeat that keeps failing, a full disk, a damaged database, an
//! expiring certificate, a second observer and a broker that is down. The engine reports a broker's outage
//! too, but only while it expects samples from some host. The methods here return the messages.
//! The notifier notifies of them at once, and publishes them when it can.

use resources_model::alert_subject::{AlertSubject, hub_host};
use resources_model::contract::{
    Alert, AlertEdit, AlertItem, AlertKind, AlertMessage, AlertState, EndReason, TraceParent,
};
use resources_model::remedy;
use resources_store::{Disk, FallbackReason};
use serde::{Deserialize, Serialize};

use super::other_observers::ObserverCount;
use super::receivers::Receivers;
use super::status::as_note;
use crate::broker::BrokerState;
use crate::notifications::config::Config;
use crate::notifications::heartbeat_url::Calls;
use crate::notifications::hub_certificates::CertificateProblem;
use crate::notifications::triage::{Episodes, Triage};

/// The prefix of the ids of these alerts. When the engine takes over alerts from the stream after a
/// start, it skips those with such an id.
const ID_PREFIX: &str = "reactions-";

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct HubAlerts {
    raised: Vec<AlertMessage>,
    /// Since when the broker has a problem, and its description.
    #[serde(skip)]
    broker_problem: Option<(u64, Box<str>)>,
    /// How to restart the broker; `None` without one.
    #[serde(skip)]
    pub(super) restart_advice: Option<String>,
    #[serde(skip)]
    pub(super) has_changes: bool,
}

/// Why an alert about the hub is raised.
#[derive(Debug, Clone, Copy)]
struct Cause<'a> {
    note: &'a str,
    /// The words that describe the problem in the alert's title, such as "cannot be written".
    /// `None` gives the default wording.
    problem: Option<&'a str>,
}

impl<'a> Cause<'a> {
    const fn of(note: &'a str) -> Self {
        Self { note, problem: None }
    }

    fn describe(self, alert: &mut AlertMessage) {
        alert.note = Some(as_note(self.note)).filter(|note| !note.is_empty());
        alert.item = None;
        if let Some(problem) = self.problem {
            alert.item.insert(Box::<AlertItem>::default()).problem = Some(problem.into());
        }
    }
}

/// The name of the channel whose failure `alert` is about, if it is such an alert.
pub(super) fn failing_channel(alert: &Alert) -> Option<&str> {
    if let AlertSubject::Channel(name) = AlertSubject::of(alert) { Some(name) } else { None }
}

impl HubAlerts {
    pub(super) fn raised(&self) -> &[AlertMessage] {
        &self.raised
    }

    /// Raises an alert if the channel with this index keeps failing and has none yet.
    pub(super) fn raise_channel_alert(
        &mut self,
        channel: usize,
        receivers: &Receivers,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        let since_ms = receivers.failing_since_ms(channel)?;
        let status = receivers.status_of(channel);
        if self.raised.iter().any(|alert| failing_channel(alert) == Some(&*status.name)) {
            return None;
        }
        let resource = format!("{}{}", AlertMessage::FAILING_CHANNEL, status.name).into();
        let cause = status.last_failure.unwrap_or_default();
        Some(self.raise(AlertKind::Failed, Some(resource), Cause::of(&cause), since_ms, now_ms))
    }

    /// Clears the alert of each channel that works again or is no longer used.
    pub(super) fn clear_channel_alerts(
        &mut self,
        config: &Config,
        receivers: &Receivers,
        now_ms: u64,
    ) -> Vec<AlertMessage> {
        let end_of = |alert: &AlertMessage| {
            let name = failing_channel(alert)?;
            let reason = match config.channels.iter().position(|channel| *channel.name == *name) {
                Some(channel) if receivers.failing_since_ms(channel).is_some() => return None,
                Some(channel) if receivers.any_works(channel) => EndReason::Recovered,
                _ => EndReason::RuleRemoved,
            };
            Some((alert.alert.clone(), reason))
        };
        let ends: Vec<_> = self.raised.iter().filter_map(end_of).collect();
        let clear = |(alert, reason)| match reason {
            EndReason::RuleRemoved => self.clear_by_edit(alert, AlertEdit::Route, now_ms),
            _ => self.clear(alert, reason, now_ms),
        };
        ends.into_iter().map(clear).collect()
    }

    /// Raises or clears the alert about the heartbeat URL. `calls` is `None` without such a URL.
    pub(super) fn evaluate_heartbeat(
        &mut self,
        calls: Option<&Calls>,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        let resource = AlertMessage::HUB_HEARTBEAT;
        match calls {
            Some(Calls::Undecided) => None,
            Some(Calls::Work) => self.evaluate(resource, None, false, now_ms),
            Some(Calls::KeepFailing(note)) => {
                self.evaluate(resource, Some(Cause::of(note)), true, now_ms)
            }
            None => {
                let raised =
                    self.raised.iter().find(|it| it.resource.as_deref() == Some(resource))?;
                Some(self.clear_by_edit(raised.alert.clone(), AlertEdit::Removal, now_ms))
            }
        }
    }

    /// Raises a `pipeline` alert, which says that no samples can arrive, when the broker has had a
    /// problem for `hold_ms` and the engine has not raised such an alert itself. `hold_ms` is
    /// `None` if no alert may be raised. Clears the alert when the broker is working again.
    pub(super) fn evaluate_broker(
        &mut self,
        state: BrokerState,
        hold_ms: Option<u64>,
        episodes: &Episodes,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        let is_pipeline = |alert: &&AlertMessage| alert.kind == AlertKind::Pipeline;
        let raised = self.raised.iter().find(is_pipeline);
        let before = self.broker_problem.take();
        match state {
            BrokerState::Problem(cause) => {
                // The hold time starts anew while the engine has its own alert. That alert may end
                // before all connections to the broker are up again, and this one must not be
                // raised at that moment.
                let is_reported = episodes.raised_of(&hub_host()).any(|alert| is_pipeline(&alert));
                let before = before.filter(|_| !is_reported);
                let since_ms = before.map_or(now_ms, |(since_ms, _)| now_ms.min(since_ms));
                let note = as_note(&cause);
                self.broker_problem = Some((since_ms, note.clone()));
                let is_due = raised.is_none() && now_ms - since_ms >= hold_ms?;
                let cause = Cause::of(&note);
                is_due.then(|| self.raise(AlertKind::Pipeline, None, cause, since_ms, now_ms))
            }
            BrokerState::Works => {
                let raised = raised?.alert.clone();
                let is_active = episodes.current(&raised.id).is_some();
                let reason = if is_active { EndReason::Recovered } else { EndReason::Replaced };
                Some(self.clear(raised, reason, now_ms))
            }
            BrokerState::Unknown => None,
        }
    }

    /// Gives an alert about missing samples the broker's current problem as its cause.
    pub(super) fn add_broker_problem(&self, alert: &mut AlertMessage) {
        if let Some((_, cause)) = &self.broker_problem
            && alert.state == AlertState::Raised
            && matches!(alert.kind, AlertKind::Pipeline | AlertKind::Silent)
        {
            alert.note = Some(cause.clone());
        }
    }

    /// Adds the advice to restart the broker to the alert that no samples arrive. The observer cannot
    /// tell whether the broker is the cause, as NATS may stop one stream and serve the others.
    pub(super) fn add_restart_advice(&self, alert: &mut AlertMessage) {
        let is_stalled = (alert.kind, alert.state) == (AlertKind::Pipeline, AlertState::Raised);
        let Some(advice) = self.restart_advice.as_ref().filter(|_| is_stalled) else { return };
        if let Some(cause) = &alert.note {
            alert.note = Some(as_note(&remedy::join(&format!("{cause:.300}"), advice)));
        } else {
            let note = &remedy::join("check the analyzer and the network", advice);
            Cause { note, problem: Some("receives no samples") }.describe(alert);
        }
    }

    /// Raises or clears the alert about a second observer. Either observer may raise it, and the one
    /// that stays clears it.
    pub(super) fn evaluate_observers(
        &mut self,
        count: &ObserverCount,
        episodes: &Episodes,
        now_ms: u64,
    ) -> Vec<AlertMessage> {
        let host = hub_host();
        let known = episodes.raised_of(&host).chain(&self.raised).map(|it| it.alert.clone());
        let mut open: Vec<_> =
            known.filter(|alert| AlertSubject::of(alert) == AlertSubject::HubObservers).collect();
        open.dedup_by(|one, other| one.id == other.id);
        match count {
            ObserverCount::Several(note) if open.iter().all(|it| episodes.is_over(&it.id)) => {
                self.raised.retain(|alert| AlertSubject::of(alert) != AlertSubject::HubObservers);
                let cause = Some(Cause::of(note));
                Vec::from_iter(self.evaluate(AlertMessage::HUB_OBSERVERS, cause, true, now_ms))
            }
            ObserverCount::Several(_) => Vec::new(),
            ObserverCount::One => {
                open.into_iter().map(|it| self.clear(it, EndReason::Recovered, now_ms)).collect()
            }
        }
    }

    /// Raises or clears the alert about the disk that holds the observer's state.
    pub(super) fn evaluate_disk(
        &mut self,
        disk: Option<Disk>,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        // The alert only clears when the free space is 10 % above the threshold. Otherwise it would
        // come and go with every temporary file.
        let lasts = disk.is_some_and(|disk| disk.free_bytes < disk.low_bytes() / 10 * 11);
        let low = disk.filter(Disk::is_low).map(|disk| {
            remedy::join(&disk.to_string(), "free up disk space on the observer's host")
        });
        self.evaluate(AlertMessage::HUB_DISK, low.as_deref().map(Cause::of), lasts, now_ms)
    }

    /// Raises or clears the alert about databases that are damaged or cannot be written.
    pub(super) fn evaluate_databases(
        &mut self,
        displaced: &[FallbackReason],
        now_ms: u64,
    ) -> Option<AlertMessage> {
        let cause = displaced.iter().find_map(|displaced| match displaced {
            FallbackReason::Damaged(note) => Some(Cause::of(note)),
            FallbackReason::Unwritable(note) => {
                Some(Cause { note, problem: Some("cannot be written") })
            }
            FallbackReason::DiskFull => None,
        });
        self.evaluate(AlertMessage::HUB_DATABASE, cause, cause.is_some(), now_ms)
    }

    /// Raises or clears the alert about the hub's certificates. Notifies again when the problem
    /// changes, as when a certificate that was about to expire has expired.
    pub(super) fn evaluate_certificates(
        &mut self,
        problem: Option<&CertificateProblem>,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        let cause = problem.map(|it| Cause { note: &it.note, problem: it.failure });
        let mut raised = self.raised.iter_mut();
        let raised = raised.find(|alert| AlertSubject::of(alert) == AlertSubject::HubCertificate);
        if let Some((alert, cause)) = raised.zip(cause)
            && alert.note != Some(as_note(cause.note))
        {
            cause.describe(alert);
            (alert.repeat, alert.timestamp_ms) = (Some(alert.repeat.unwrap_or(0) + 1), now_ms);
            let progress = alert.progress.get_or_insert_default();
            progress.revision += 1;
            progress.worse_revision =
                cause.problem.map(|_| progress.revision).or(progress.worse_revision);
            self.has_changes = true;
            return Some(alert.clone());
        }
        self.evaluate(AlertMessage::HUB_CERTIFICATE, cause, cause.is_some(), now_ms)
    }

    /// Raises the alert about `resource` if there is a `cause`. Clears a raised alert if `lasts` is
    /// false.
    fn evaluate(
        &mut self,
        resource: &str,
        cause: Option<Cause<'_>>,
        lasts: bool,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        let raised = self.raised.iter().find(|alert| alert.resource.as_deref() == Some(resource));
        match (raised, cause) {
            (None, Some(cause)) => {
                tracing::warn!("raising the alert {resource}: {}", cause.note);
                Some(self.raise(AlertKind::Failed, Some(resource.into()), cause, now_ms, now_ms))
            }
            (Some(raised), _) if !lasts => {
                Some(self.clear(raised.alert.clone(), EndReason::Recovered, now_ms))
            }
            _ => None,
        }
    }

    /// Takes over an `alert` from the stream, if an earlier process raised or cleared it and our
    /// stored state may be too old to know.
    pub(super) fn adopt(&mut self, alert: &AlertMessage, triage: &Triage, started_ms: u64) {
        let earlier_runs = triage.since_ms..started_ms;
        if !alert.id.starts_with(ID_PREFIX) || !earlier_runs.contains(&alert.timestamp_ms) {
            return;
        }
        let episodes = &triage.episodes;
        if alert.state == AlertState::Cleared {
            self.raised.retain(|raised| raised.id != alert.id);
        } else if episodes.current(&alert.id).is_none() && !episodes.is_over(&alert.id) {
            self.raised.push(alert.clone());
        }
        self.has_changes = true;
    }

    /// Clears *orphans*: alerts about the hub that an earlier process raised, whose state has been
    /// lost. Nobody else would clear them.
    pub(super) fn clear_orphans(&mut self, triage: &Triage, now_ms: u64) -> Vec<AlertMessage> {
        let is_orphan = |alert: &&AlertMessage| {
            alert.id.starts_with(ID_PREFIX)
                && alert.timestamp_ms < triage.since_ms
                && !self.raised.iter().any(|raised| raised.id == alert.id)
        };
        let host = hub_host();
        let orphans: Vec<_> = triage.episodes.raised_of(&host).filter(is_orphan).cloned().collect();
        orphans.into_iter().map(|it| self.clear(it.alert, EndReason::Forgotten, now_ms)).collect()
    }

    fn raise(
        &mut self,
        kind: AlertKind,
        resource: Option<Box<str>>,
        cause: Cause<'_>,
        since_ms: u64,
        now_ms: u64,
    ) -> AlertMessage {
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
        cause.describe(&mut alert);
        self.raised.push(alert.clone());
        self.has_changes = true;
        alert
    }

    fn clear_by_edit(&mut self, raised: Alert, edit: AlertEdit, now_ms: u64) -> AlertMessage {
        let mut end = self.clear(raised, EndReason::RuleRemoved, now_ms);
        end.progress.get_or_insert_default().edit = Some(edit);
        end
    }

    fn clear(&mut self, raised: Alert, reason: EndReason, now_ms: u64) -> AlertMessage {
        self.raised.retain(|alert| alert.id != raised.id);
        self.has_changes = true;
        let mut end = AlertMessage::cleared(Alert { timestamp_ms: now_ms, ..raised }, reason);
        // The default text says that samples arrive again, which the notifier cannot know.
        if end.kind == AlertKind::Pipeline && reason.is_recovery() {
            end.note = Some("the broker is working again".into());
        }
        end
    }
}
