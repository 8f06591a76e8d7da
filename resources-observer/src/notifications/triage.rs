//! Decides of which alerts people are notified, by the active alerts, silences and acknowledgements.
//! Pure: events and the time in, alerts out.

mod beginnings;
mod escalation;
mod incidents;
mod reboots;
mod rename;
mod revisions;
mod silences;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use resources_core::alerts::{ActiveAlert, ActiveAlerts, AlertKey, Cleared, MAX_ACTIVE, Raised};
use resources_core::contract::{
    Acknowledgement, Alert, AlertKind, AlertMessage, AlertState, EndReason, HostName, Report,
    SilenceMessage, TraceParent,
};
use resources_rules::condition::is_default;
use serde::{Deserialize, Serialize};

use self::incidents::Incidents;

pub(super) use self::beginnings::{Beginning, Beginnings};
pub(super) use self::silences::{MAX_SILENCES, Silences};

/// Longest that an alert takes to arrive. When our clock was set back, alerts made this long before
/// that is noticed still count.
const CLOCK_SLACK_MS: u64 = 60_000;

/// Reactions that were notified of a raised alert and are notified of its end, with how long that
/// may wait for other alerts, in milliseconds.
pub(super) type EndChannels = BTreeMap<Box<str>, u64>;

/// An alert of which people are notified.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct NotifiedAlert {
    pub(super) alert: AlertMessage,
    /// The message that raised it, when it is known and another one.
    pub(super) raised: Option<AlertMessage>,
    /// When it is cleared: who was notified that it was raised.
    pub(super) end_channels: EndChannels,
    /// When it is cleared: who received that.
    pub(super) beginnings: Beginnings,
    pub(super) trace: Option<TraceParent>,
    pub(super) occasion: Occasion,
    /// See [`Episode::first_host`].
    pub(super) first_host: Option<HostName>,
}

/// Why an alert is notified, which narrows down who gets it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Occasion {
    /// It began, changed or ended.
    Usual,
    /// It has waited for this long, and takes only the routes with this `after`.
    Escalation(u64),
    /// A second end, which only resolves the incidents that the first left open.
    EndOfIncident,
    /// An outage of a recurring alert is over. Only the receivers in `beginnings` have heard of it.
    EndOfOutage,
}

/// An alert that is active, or whose end a silence holds back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Episode {
    raised: AlertMessage,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trace: Option<Box<str>>,
    #[serde(rename = "told")]
    notified: Notified,
    #[serde(rename = "listeners", default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) end_channels: EndChannels,
    #[serde(default, skip_serializing_if = "Beginnings::is_empty")]
    pub(super) beginnings: Beginnings,
    #[serde(default)]
    acknowledged: bool,
    /// The time of the last acknowledgement, which may be published again after it has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    acknowledged_ms: Option<u64>,
    /// Number of its newest repeat.
    #[serde(default)]
    repeat: u64,
    /// The message that cleared it, while a silence holds it back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    cleared: Option<AlertMessage>,
    /// Its current text and values, if it has changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    revised: Option<Box<AlertMessage>>,
    /// The last `worse_revision` that was notified, or held back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    worse_revision: Option<u64>,
    /// Whether it became worse during a silence.
    #[serde(rename = "has_held_news", default, skip_serializing_if = "is_default")]
    worsened_in_silence: bool,
    /// Since when it waits for an acknowledgement, if not since it was raised.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    waiting_since_ms: Option<u64>,
    /// The longest `after` of a route that has passed.
    #[serde(default, skip_serializing_if = "is_default")]
    escalated_ms: u64,
    /// The receivers that were sent it as present, and no end of that outage since.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    announced: BTreeSet<Box<str>>,
    /// The name under which it was raised, if its host was renamed since and Alertmanager needs that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) first_host: Option<HostName>,
}

/// Whether people were notified of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Notified {
    /// Not at all: it was raised before the first start.
    #[serde(rename = "before")]
    Never,
    /// Not yet: a silence holds it back.
    #[serde(rename = "held")]
    HeldBack,
    #[serde(rename = "told")]
    Yes,
}

/// The trace of a message, when it is received, and where notifications go.
struct Context<'a> {
    trace: Option<TraceParent>,
    now_ms: u64,
    notified: &'a mut Vec<NotifiedAlert>,
}

impl ActiveAlert for Episode {
    fn key(&self) -> AlertKey<'_> {
        self.raised.key()
    }
}

/// Decides of which alerts people are notified.
#[derive(Debug, Default)]
pub(super) struct Triage {
    /// Alerts made before are never notified of.
    pub(super) since_ms: u64,
    /// That of the last report.
    known_since_ms: u64,
    /// When a host was last reported as restarted.
    restarted_ms: Option<u64>,
    /// The alert that was last replaced, until its successor begins.
    replaced: Option<Episode>,
    active: ActiveAlerts<Episode>,
    /// Cleared alerts whose end a silence holds back.
    held_back: HashMap<Box<str>, Episode>,
    pub(super) silences: Silences,
    pub(super) incidents: Incidents,
    pub(super) changes: Changes,
    /// The last message of each episode that has ended, until the notifier has counted it.
    pub(super) finished: Vec<AlertMessage>,
}

/// What changed since it was stored, by id.
#[derive(Debug, Default)]
pub(super) struct Changes {
    pub(super) episodes: BTreeSet<Box<str>>,
    pub(super) silences: BTreeSet<Box<str>>,
    pub(super) incidents: BTreeSet<HostName>,
    /// Alerts that ended, in their order.
    pub(super) cleared: Vec<Box<str>>,
}

impl Triage {
    /// People are notified of alerts made from `since_ms` on.
    pub(super) fn new(since_ms: u64) -> Self {
        Self { since_ms, ..Self::default() }
    }

    /// Moves the first start to before `now_ms`, so that no alert looks older after our clock was
    /// set back. Says whether it was.
    pub(super) fn rewind_to_clock(&mut self, now_ms: u64) -> bool {
        let was_set_back = now_ms < self.since_ms;
        if was_set_back {
            self.since_ms = now_ms.saturating_sub(CLOCK_SLACK_MS);
        }
        was_set_back
    }

    /// Receives an alert, and adds to `notified` what people are notified of.
    pub(super) fn alert(
        &mut self,
        alert: AlertMessage,
        trace: Option<TraceParent>,
        now_ms: u64,
        notified: &mut Vec<NotifiedAlert>,
    ) {
        self.rewind_to_clock(now_ms);
        let context = &mut Context { trace, now_ms, notified };
        if alert.is_update {
            return self.update(&alert, context);
        }
        if alert.state == AlertState::Cleared {
            match self.active.clear(&alert.id) {
                Cleared::Active(episode) => self.end(Some(episode), alert, context),
                Cleared::Unknown => self.end(None, alert, context),
                Cleared::Ended => {}
            }
            return;
        }
        // A first start reads the past of the stream late when the broker was away.
        let is_newer = |other: &AlertMessage| {
            other.timestamp_ms >= self.since_ms
                && (&other.resource, other.kind.slot()) == (&alert.resource, alert.kind.slot())
        };
        if alert.timestamp_ms < self.since_ms && self.raised_of(&alert.host).any(is_newer) {
            return;
        }
        match self.active.raise(&alert) {
            Raised::New { superseded } => {
                if let Some(older) = superseded {
                    let end = older.end_at(alert.timestamp_ms, EndReason::Replaced);
                    self.end(Some(older), end, context);
                }
                self.begin(alert, context);
            }
            Raised::Active => self.repeat(alert, context),
            Raised::Ended => {}
        }
    }

    /// Ends the alerts that the observer has forgotten, as nobody else will.
    pub(super) fn report(
        &mut self,
        report: &Report,
        now_ms: u64,
        notified: &mut Vec<NotifiedAlert>,
    ) {
        if report.known_since_ms
            <= std::mem::replace(&mut self.known_since_ms, report.known_since_ms)
        {
            return;
        }
        // The observer may know an alert by a reminder, whose time is not stored.
        let is_forgotten = |episode: &&Episode| {
            let Episode { raised, repeat, .. } = episode;
            *repeat == 0 && report.has_forgotten(&raised.id, raised.timestamp_ms)
        };
        let forgotten = self.active.values().filter(is_forgotten);
        let mut ends: Vec<_> =
            forgotten.map(|one| one.end_at(report.timestamp_ms, EndReason::Forgotten)).collect();
        ends.sort_unstable_by(|one, other| one.id.cmp(&other.id));
        ends.into_iter().for_each(|end| self.alert(end, None, now_ms, notified));
    }

    fn begin(&mut self, alert: AlertMessage, context: &mut Context<'_>) {
        let trace = context.trace;
        if alert.kind == AlertKind::Restarted {
            self.record_restart(alert.timestamp_ms.min(context.now_ms));
        }
        let notified = if alert.timestamp_ms < self.since_ms {
            Notified::Never
        } else if self.silences.cover(&alert, context.now_ms) {
            Notified::HeldBack
        } else {
            context.notified.push(NotifiedAlert::new(alert.clone(), trace));
            Notified::Yes
        };
        if self.active.len() + self.held_back.len() >= MAX_ACTIVE {
            return;
        }
        let waiting_since_ms = self.inherit_wait(&alert, context.now_ms);
        self.changes.episodes.insert(alert.id.clone());
        self.active.insert(Episode {
            trace: trace.map(|trace| trace.to_string().into()),
            notified,
            end_channels: EndChannels::new(),
            beginnings: Beginnings::default(),
            acknowledged: false,
            acknowledged_ms: None,
            repeat: alert.repeat.unwrap_or(0),
            cleared: None,
            revised: None,
            worse_revision: alert.progress().worse_revision,
            worsened_in_silence: false,
            waiting_since_ms: Some(waiting_since_ms),
            escalated_ms: 0,
            announced: BTreeSet::new(),
            first_host: None,
            raised: alert,
        });
    }

    /// Ends `episode`, which is no longer active, by `alert`.
    fn end(&mut self, episode: Option<Episode>, alert: AlertMessage, context: &mut Context<'_>) {
        let (id, trace) = (alert.id.clone(), context.trace);
        self.changes.cleared.push(id.clone());
        // The name of a removed host must not return to a summary.
        if episode.as_ref().is_none_or(|it| !it.current().progress().is_dormant())
            && alert.reason != Some(EndReason::HostRemoved)
        {
            self.finished.push(alert.clone());
        }
        self.update_incidents(episode.as_ref(), &alert, context);
        self.replaced = episode.clone().filter(|_| alert.reason == Some(EndReason::Replaced));
        let is_silenced = self.silences.cover(&alert, context.now_ms);
        let Some(mut episode) = episode else {
            // There was no room for it, and so people were notified that it was raised.
            if alert.since_ms >= self.since_ms && !is_silenced {
                context.notified.push(NotifiedAlert::new(alert, trace));
            }
            return;
        };
        self.changes.episodes.insert(id.clone());
        if episode.notified != Notified::Yes {
            return;
        }
        if is_silenced {
            episode.cleared = Some(alert);
            self.held_back.insert(id, episode);
        } else {
            context.notified.push(episode.ended(alert, trace));
        }
    }

    /// These reactions were notified of a raised alert, and are notified of its end.
    pub(super) fn add_end_channels(&mut self, id: &str, end_channels: EndChannels) {
        if let Some(episode) = self.episode_mut(id) {
            let before = episode.end_channels.len();
            episode.end_channels.extend(end_channels);
            if episode.end_channels.len() > before {
                self.changes.episodes.insert(id.into());
            }
        }
    }

    /// Somebody knows of an alert: its repeats are skipped. An acknowledgement that names another
    /// host is a mistake.
    pub(super) fn acknowledge(&mut self, acknowledgement: &Acknowledgement) {
        if let Some(episode) = self.active.get_mut(&acknowledgement.id)
            && episode.raised.host == acknowledgement.host
            && episode.acknowledged_ms != Some(acknowledgement.timestamp_ms)
        {
            (episode.acknowledged, episode.acknowledged_ms) =
                (true, Some(acknowledgement.timestamp_ms));
            self.changes.episodes.insert(acknowledgement.id.clone());
        }
    }

    /// Receives a silence, or its earlier end.
    pub(super) fn silence(&mut self, silence: impl Into<SilenceMessage>, now_ms: u64) {
        let silence = silence.into();
        let id = silence.id.clone();
        self.changes.silences.extend(self.silences.evict_for(&id));
        if self.silences.receive(silence, now_ms) {
            self.changes.silences.insert(id);
        }
    }

    /// Notifies of what silences held back that are over by now.
    pub(super) fn tick(&mut self, now_ms: u64, notified: &mut Vec<NotifiedAlert>) {
        self.rewind_to_clock(now_ms);
        let ended = self.silences.end_due(now_ms, &mut self.changes.silences);
        if ended.is_empty() {
            return;
        }
        let is_released = |episode: &&Episode| {
            ended.iter().any(|silence| silence.covers(&episode.raised))
                && !self.silences.cover(&episode.raised, now_ms)
        };
        let all = self.active.values().chain(self.held_back.values());
        let mut released: Vec<Episode> = all.filter(is_released).cloned().collect();
        // The tables have no order, and the same input gives the same output.
        released.sort_by_cached_key(|one| (one.raised.since_ms, one.raised.id.clone()));
        for mut episode in released {
            self.changes.episodes.insert(episode.raised.id.clone());
            let trace = episode.trace();
            if let Some(cleared) = episode.cleared.take() {
                self.held_back.remove(&cleared.id);
                notified.push(episode.ended(cleared, trace));
                continue;
            }
            if episode.current().progress().is_dormant() {
                notified.extend(episode.end_outage(trace));
            } else if episode.notified == Notified::HeldBack || episode.worsened_in_silence {
                let mut alert = episode.current().clone();
                if std::mem::take(&mut episode.worsened_in_silence)
                    && episode.notified == Notified::Yes
                {
                    alert.repeat = Some(episode.repeat);
                }
                notified.push(NotifiedAlert::new(alert, trace));
                episode.notified = Notified::Yes;
            }
            episode.waiting_since_ms = Some(now_ms);
            self.active.insert(episode);
        }
    }

    /// Whether the problem of the alert `id` is known to be absent.
    pub(super) fn is_over(&self, id: &str) -> bool {
        self.raised(id).map_or_else(|| self.active.has_ended(id), |it| it.progress().is_dormant())
    }

    pub(super) fn episode(&self, id: &str) -> Option<&Episode> {
        self.active.get(id).or_else(|| self.held_back.get(id))
    }

    fn episode_mut(&mut self, id: &str) -> Option<&mut Episode> {
        self.active.get_mut(id).or(self.held_back.get_mut(id))
    }

    /// The active alert `id` as it is now.
    pub(super) fn raised(&self, id: &str) -> Option<&AlertMessage> {
        self.active.get(id).map(Episode::current)
    }

    /// The messages that raised the active alerts of `host`.
    pub(super) fn raised_of(&self, host: &HostName) -> impl Iterator<Item = &AlertMessage> {
        self.active.of_host(host).map(|episode| &episode.raised)
    }

    /// All active alerts as they are now.
    pub(super) fn all_raised(&self) -> Vec<AlertMessage> {
        self.active.values().map(|episode| episode.current().clone()).collect()
    }

    /// The active alert `id`, unless it is held back or from before the first start.
    pub(super) fn notified(&self, id: &str) -> Option<&Episode> {
        self.active.get(id).filter(|episode| episode.notified == Notified::Yes)
    }

    /// Takes an episode from the store.
    pub(super) fn restore_episode(&mut self, episode: Episode) {
        if episode.cleared.is_some() {
            self.held_back.insert(episode.raised.id.clone(), episode);
        } else {
            self.active.insert(episode);
        }
    }

    /// Takes the id of an ended alert from the store; the oldest comes first.
    pub(super) fn restore_cleared(&mut self, id: &str) {
        self.active.insert_ended(id);
    }
}

impl NotifiedAlert {
    fn new(alert: AlertMessage, trace: Option<TraceParent>) -> Self {
        let (end_channels, beginnings) = Default::default();
        Self {
            alert,
            raised: None,
            end_channels,
            beginnings,
            trace,
            occasion: Occasion::Usual,
            first_host: None,
        }
    }
}

impl Episode {
    fn ended(self, cleared: AlertMessage, trace: Option<TraceParent>) -> NotifiedAlert {
        let Self { raised, end_channels, beginnings, first_host, .. } = self;
        NotifiedAlert {
            raised: Some(raised),
            first_host,
            end_channels,
            beginnings,
            ..NotifiedAlert::new(cleared, trace)
        }
    }

    /// The message that ends it, where the observer sends none. Its figures are not known.
    fn end_at(&self, timestamp_ms: u64, reason: EndReason) -> AlertMessage {
        let alert = Alert {
            percentage: None,
            details: None,
            repeat: None,
            timestamp_ms,
            ..self.raised.alert.clone()
        };
        let mut end = AlertMessage::cleared(alert, reason);
        (end.item, end.progress) = (self.current().item.clone(), self.current().progress.clone());
        end
    }

    fn trace(&self) -> Option<TraceParent> {
        self.trace.as_deref().and_then(|trace| trace.parse().ok())
    }
}

#[cfg(test)]
mod tests;
