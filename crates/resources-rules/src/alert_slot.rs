//! The alert of one condition: raised, repeated, cleared, and never raised twice.
//!
//! `episodes` keeps the alert of a recurring problem open, and `news` follows its text and its severity.

mod episodes;
mod news;
mod rule;

use resources_model::contract::{
    Alert, AlertDetails, AlertItem, AlertKind, AlertMessage, AlertProgress, AlertState, EndReason,
    HostName, Level, LogLines, is_in_seconds,
};
use resources_model::fingerprint;
use serde::{Deserialize, Serialize};

use self::episodes::Episodes;
use self::news::Published;
pub use self::rule::ConditionRule;

/// The host that is judged, the time by our clock, and where its alerts go.
#[derive(Debug)]
pub struct Context<'a> {
    pub host: &'a HostName,
    pub now_ms: u64,
    pub alerts: &'a mut Vec<AlertMessage>,
}

/// What an alert is about beside its host; the default is the host as a whole.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subject<'a> {
    pub resource: Option<&'a str>,
    pub level: Option<Level>,
    pub percentage: Option<f64>,
    pub note: Option<&'a str>,
    pub item: Option<&'a AlertItem>,
    pub log_lines: Option<&'a LogLines>,
    /// See [`severity`](crate::severity).
    pub severity: f64,
}

impl<'a> Subject<'a> {
    pub const fn of(resource: &'a str) -> Self {
        Self {
            resource: Some(resource),
            level: None,
            percentage: None,
            note: None,
            item: None,
            log_lines: None,
            severity: 0.0,
        }
    }
}

/// Holds at most one open alert, or the memory of the last one. Boxed, as it is mostly empty.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct AlertSlot(Option<Box<RaisedAlert>>);

/// An alert that was raised.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RaisedAlert {
    id: u64,
    pub kind: AlertKind,
    since_ms: u64,
    /// When its newest message was made.
    #[serde(rename = "told_ms")]
    pub message_ms: u64,
    #[serde(default)]
    repeats: u64,
    #[serde(default, skip_serializing_if = "is_default")]
    phase: Phase,
    #[serde(default, skip_serializing_if = "is_default")]
    progress: AlertProgress,
    #[serde(default)]
    episodes: Episodes,
    /// `None` for an alert that was adopted, or stored by an earlier version.
    #[serde(default)]
    published: Option<Published>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Phase {
    #[default]
    Failing,
    /// The problem is absent, and the alert stays open for its next episode.
    Dormant,
    /// Only its episodes are remembered.
    Cleared,
}

impl Context<'_> {
    /// Runs `judge`, and adds `details` to the alerts that follow from it. Mostly none does, so they
    /// are only made then.
    pub fn with_details(
        &mut self,
        details: impl FnOnce() -> AlertDetails,
        judge: impl FnOnce(&mut Self),
    ) {
        let before = self.alerts.len();
        judge(self);
        if self.alerts.len() > before {
            let details =
                Some(Box::new(details())).filter(|some| **some != AlertDetails::default());
            self.alerts[before..].iter_mut().for_each(|alert| alert.details.clone_from(&details));
        }
    }

    /// Raises or repeats an alert, or clears it for the reason `end`.
    fn publish(
        &mut self,
        raised: &RaisedAlert,
        end: Option<EndReason>,
        subject: Subject<'_>,
    ) -> &mut AlertMessage {
        let is_repeat = end.is_none() && raised.repeats > 0;
        let mut message = AlertMessage::from(Alert {
            id: id_text(raised.id).into(),
            host: self.host.clone(),
            resource: subject.resource.map(Into::into),
            state: if end.is_some() { AlertState::Cleared } else { AlertState::Raised },
            kind: raised.kind,
            level: subject.level,
            percentage: subject.percentage,
            details: None,
            repeat: is_repeat.then_some(raised.repeats),
            // Readers would reject the time of a host whose clock began at 1970.
            since_ms: if is_in_seconds(raised.since_ms) {
                raised.message_ms
            } else {
                raised.since_ms
            },
            timestamp_ms: self.now_ms,
        });
        (message.reason, message.note) = (end, subject.note.map(Into::into));
        message.item = subject.item.cloned().map(Box::new);
        message.log_lines = subject.log_lines.cloned().unwrap_or_default();
        message.progress = (!is_default(&raised.progress)).then(|| raised.progress.into());
        self.alerts.push_mut(message)
    }
}

impl RaisedAlert {
    /// An alert from the stream; `None` when no engine has raised it.
    pub fn read(alert: &Alert, now_ms: u64) -> Option<Self> {
        let id = u64::from_str_radix(&alert.id, 16).ok()?;
        Alert::is_id_of_observer(&alert.id).then_some(Self {
            id,
            kind: alert.kind,
            since_ms: alert.since_ms,
            // The clock of another observer may be ahead of ours.
            message_ms: alert.timestamp_ms.min(now_ms),
            repeats: alert.repeat.unwrap_or(0),
            phase: Phase::Failing,
            progress: AlertProgress::default(),
            episodes: Episodes::default(),
            published: None,
        })
    }

    fn new(kind: AlertKind, subject: Subject<'_>, since_ms: u64, context: &Context<'_>) -> Self {
        Self {
            id: new_id(kind, subject, since_ms, context),
            kind,
            since_ms,
            message_ms: context.now_ms,
            repeats: 0,
            phase: Phase::Failing,
            progress: AlertProgress::default(),
            episodes: Episodes::default(),
            published: Some(Published::new(subject)),
        }
    }

    /// Revisions follow our clock, so they also grow after the state was lost.
    fn revise(&mut self, now_ms: u64) {
        self.progress.revision = now_ms.max(self.progress.revision + 1);
    }

    /// Publishes its current state without notifying anybody.
    fn update<'a>(
        &mut self,
        subject: Subject<'_>,
        context: &'a mut Context<'_>,
    ) -> &'a mut AlertMessage {
        self.revise(context.now_ms);
        let update = context.publish(self, None, subject);
        update.is_update = true;
        update
    }

    /// Notifies again. A message that `is_worse` also ends an acknowledgement.
    fn notify(&mut self, is_worse: bool, subject: Subject<'_>, context: &mut Context<'_>) {
        (self.message_ms, self.repeats) = (context.now_ms, self.repeats + 1);
        if is_worse || !is_default(&self.progress) {
            self.revise(context.now_ms);
        }
        if is_worse {
            self.progress.worse_revision = Some(self.progress.revision);
        }
        context.publish(self, None, subject);
    }
}

fn id_text(id: u64) -> String {
    format!("{id:016x}")
}

/// The time is in it, so that an engine that lost its state gives no id a second time.
fn new_id(kind: AlertKind, subject: Subject<'_>, since_ms: u64, context: &Context<'_>) -> u64 {
    let parts = [
        context.host.as_str().as_bytes(),
        b"\0",
        subject.resource.unwrap_or_default().as_bytes(),
        b"\0",
        &serde_json::to_vec(&kind).unwrap_or_default(),
        &since_ms.to_be_bytes(),
        &context.now_ms.to_be_bytes(),
    ];
    fingerprint(parts.into_iter().flatten())
}

impl AlertSlot {
    /// The kind of the raised alert.
    pub fn kind(&self) -> Option<AlertKind> {
        self.0.as_ref().filter(|_| self.is_raised()).map(|raised| raised.kind)
    }

    /// When the newest message of the raised alert was made.
    pub fn message_ms(&self) -> Option<u64> {
        self.0.as_ref().filter(|_| self.is_raised()).map(|raised| raised.message_ms)
    }

    /// Whether it has an alert whose problem is present.
    pub const fn is_raised(&self) -> bool {
        matches!(&self.0, Some(alert) if matches!(alert.phase, Phase::Failing))
    }

    /// Whether it has an alert, perhaps between two episodes.
    pub const fn is_open(&self) -> bool {
        matches!(&self.0, Some(alert) if !matches!(alert.phase, Phase::Cleared))
    }

    /// Whether there is nothing to store.
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Raises an alert that has no episodes, unless one is open already.
    pub fn raise(
        &mut self,
        kind: AlertKind,
        subject: Subject<'_>,
        since_ms: u64,
        context: &mut Context<'_>,
    ) {
        if self.is_open() {
            return;
        }
        let raised = RaisedAlert::new(kind, subject, since_ms, context);
        context.publish(&raised, None, subject);
        self.0 = Some(Box::new(raised));
    }

    /// Clears the open alert, if there is one, and forgets its episodes.
    pub fn clear(&mut self, subject: Subject<'_>, reason: EndReason, context: &mut Context<'_>) {
        if let Some(raised) = self.0.take().filter(|alert| alert.phase != Phase::Cleared) {
            context.publish(&raised, Some(reason), subject);
        }
    }

    /// Repeats the raised alert when `repeat_ms` have passed since its last message.
    pub fn repeat(
        &mut self,
        subject: Subject<'_>,
        repeat_ms: Option<u64>,
        context: &mut Context<'_>,
    ) {
        let (Some(raised), Some(repeat_ms)) = (&mut self.0, repeat_ms) else { return };
        if raised.phase == Phase::Failing
            && context.now_ms.saturating_sub(raised.message_ms) >= repeat_ms
        {
            raised.notify(false, subject, context);
        }
    }

    /// Takes over an alert of an earlier engine, unless one is raised already.
    pub fn adopt(&mut self, raised: RaisedAlert) {
        if !self.is_open() {
            self.0 = Some(Box::new(raised));
        }
    }

    /// Drops the alert without a message if its id `has_changed`. Returns whether it did.
    pub fn forget_outdated(&mut self, has_changed: &dyn Fn(&str) -> bool) -> bool {
        self.0.take_if(|alert| has_changed(&id_text(alert.id))).is_some()
    }

    /// Our clock was set back to `now_ms`: no message was made later.
    pub fn clock_set_back(&mut self, now_ms: u64) {
        if let Some(raised) = &mut self.0 {
            raised.message_ms = raised.message_ms.min(now_ms);
        }
    }
}

pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
