//! The alert of one condition: raised, repeated, cleared, and never raised twice.

use resources_model::contract::{
    Alert, AlertDetails, AlertKind, AlertMessage, AlertState, EndReason, HostName, Level,
    is_in_seconds,
};
use resources_model::fingerprint;
use serde::{Deserialize, Serialize};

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
}

impl<'a> Subject<'a> {
    pub const fn of(resource: &'a str) -> Self {
        Self { resource: Some(resource), level: None, percentage: None, note: None }
    }
}

/// Holds at most one raised alert. Boxed, as mostly nothing is raised.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct AlertSlot(Option<Box<RaisedAlert>>);

/// An alert that was raised and is not cleared yet.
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
    fn publish(&mut self, raised: &RaisedAlert, end: Option<EndReason>, subject: Subject<'_>) {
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
        self.alerts.push(message);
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
        })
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
        self.0.as_ref().map(|raised| raised.kind)
    }

    /// When the newest message of the raised alert was made.
    pub fn message_ms(&self) -> Option<u64> {
        self.0.as_ref().map(|raised| raised.message_ms)
    }

    pub const fn is_raised(&self) -> bool {
        self.0.is_some()
    }

    /// Raises an alert unless one is raised already.
    pub fn raise(
        &mut self,
        kind: AlertKind,
        subject: Subject<'_>,
        since_ms: u64,
        context: &mut Context<'_>,
    ) {
        if self.is_raised() {
            return;
        }
        let id = new_id(kind, subject, since_ms, context);
        let raised = RaisedAlert { id, kind, since_ms, message_ms: context.now_ms, repeats: 0 };
        context.publish(&raised, None, subject);
        self.0 = Some(Box::new(raised));
    }

    /// Clears the raised alert, if there is one.
    pub fn clear(&mut self, subject: Subject<'_>, reason: EndReason, context: &mut Context<'_>) {
        if let Some(raised) = self.0.take() {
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
        if context.now_ms.saturating_sub(raised.message_ms) >= repeat_ms {
            raised.message_ms = context.now_ms;
            raised.repeats += 1;
            context.publish(raised, None, subject);
        }
    }

    /// Takes over an alert of an earlier engine, unless one is raised already.
    pub fn adopt(&mut self, raised: RaisedAlert) {
        self.0.get_or_insert(Box::new(raised));
    }

    /// Our clock was set back to `now_ms`: no message was made later.
    pub fn clock_set_back(&mut self, now_ms: u64) {
        if let Some(raised) = &mut self.0 {
            raised.message_ms = raised.message_ms.min(now_ms);
        }
    }
}
