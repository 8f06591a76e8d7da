//! Defines the [`Outcome`] of one attempt: its status, its timings and its certificate.

use std::time::Duration;

use resources_model::checks::{CauseCode, Expiry, Number};
use resources_model::contract::ItemState;

/// The result of one attempt.
#[derive(Debug, Clone, PartialEq)]
pub struct Outcome {
    /// Whether the attempt passed, and if not, why.
    pub status: Status,
    /// The response time without the DNS lookup, or for ping the mean round trip. `None` if nothing
    /// responded.
    pub duration: Option<Duration>,
    /// The times of the completed phases.
    pub phases: Phases,
    /// The certificate that is closest to its expiry alert, among all that were seen during the
    /// attempt. It is set even if verification fails.
    pub certificate: Option<Certificate>,
    /// When the domain of a domain check expires, in milliseconds since 1970.
    pub expires_ms: Option<u64>,
    /// When a refused password is sent again, in milliseconds since 1970.
    pub next_login_ms: Option<u64>,
    /// The percentage of pings without a reply.
    pub loss: Option<f64>,
    /// What happened, step by step, for `resources check`. It contains no secret and no part of a
    /// body.
    pub steps: Vec<String>,
}

impl Outcome {
    /// The value of the metric `number`, at `now_ms`.
    pub fn number(&self, number: Number, now_ms: u64) -> Option<f64> {
        let time = |time: Option<Duration>| time.map(|it| it.as_secs_f64() * 1_000.0);
        let value = match number {
            Number::Duration => time(self.duration),
            Number::Lookup => time(self.phases.lookup),
            Number::Connect => time(self.phases.connect),
            Number::Tls => time(self.phases.tls),
            Number::Answer => time(self.phases.response),
            Number::Transfer => time(self.phases.transfer),
            Number::CertificateLeft => self.certificate.map(|it| it.percent_left(now_ms)),
            Number::CertificateDays => self.certificate.map(|it| it.days_left(now_ms)),
            Number::Loss => self.loss,
            _ => None,
        }?;
        let scale = if value.abs() < 10.0 { 100.0 } else { 10.0 };
        Some((value * scale).round() / scale)
    }

    /// Whether the target responded at all, even with an error; `None` if the check could not be
    /// run. The hub derives the same information from the reported result, with
    /// [`Reach`](resources_model::checks::Reach).
    pub(crate) fn reaches(&self) -> Option<bool> {
        let Phases { connect, response, .. } = self.phases;
        match &self.status {
            // What is known of a domain may have been stored, so it proves no connection.
            status
                if self.expires_ms.is_some() || status.kind() == Some(CauseKind::Registration) =>
            {
                None
            }
            Status::Passed | Status::Degraded(_) => Some(true),
            Status::Failed(cause) => {
                Some(connect.or(response).is_some() || cause.kind == CauseKind::Refused)
            }
            Status::Unknown(_) => None,
        }
    }
}

impl From<Status> for Outcome {
    fn from(status: Status) -> Self {
        let phases = Phases::default();
        Self {
            status,
            duration: None,
            phases,
            certificate: None,
            expires_ms: None,
            next_login_ms: None,
            loss: None,
            steps: Vec::new(),
        }
    }
}

/// Whether an attempt passed. The texts are written for people, and contain no secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Status {
    /// The target responded as expected.
    Passed,
    /// The attempt passed with a warning, such as lost pings.
    Degraded(Cause),
    /// The target, or the network path to it, does not work.
    Failed(Cause),
    /// This host cannot run the check, so the target's state is unknown.
    Unknown(Cause),
}

impl Status {
    /// The kind of the cause; `None` if the check passed without a warning.
    pub(crate) const fn kind(&self) -> Option<CauseKind> {
        match self {
            Self::Passed => None,
            Self::Degraded(cause) | Self::Failed(cause) | Self::Unknown(cause) => Some(cause.kind),
        }
    }

    /// The code of the cause, if the hub bases a decision on it.
    pub(crate) fn cause_code(&self) -> Option<CauseCode> {
        match self.kind()? {
            CauseKind::Refused => Some(CauseCode::Refused),
            CauseKind::Disconnected => Some(CauseCode::Disconnected),
            CauseKind::Slow => Some(CauseCode::Slow),
            _ => None,
        }
    }

    /// The state that is reported to the hub for the check.
    pub const fn state(&self) -> ItemState {
        match self {
            Self::Passed => ItemState::Ok,
            Self::Degraded(_) => ItemState::Warning,
            Self::Failed(_) => ItemState::Failed,
            Self::Unknown(_) => ItemState::Unknown,
        }
    }

    /// The cause; `None` if the check passed without a warning.
    pub fn cause(&self) -> Option<&str> {
        match self {
            Self::Passed => None,
            Self::Degraded(cause) | Self::Failed(cause) | Self::Unknown(cause) => {
                Some(cause.as_str())
            }
        }
    }
}

/// Writes a phrase that can follow the check's name, such as `fails: refused`.
impl std::fmt::Display for Status {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Passed => formatter.write_str("passes"),
            Self::Degraded(cause) => write!(formatter, "passes, but: {cause}"),
            Self::Failed(cause) => write!(formatter, "fails: {cause}"),
            Self::Unknown(cause) => write!(formatter, "cannot run: {cause}"),
        }
    }
}

/// Why an attempt did not pass, or has a warning: a text for people, and a kind for decisions.
#[derive(Debug, Clone, Eq)]
pub struct Cause {
    text: Box<str>,
    pub(crate) kind: CauseKind,
    /// The command that removes the cause, for the dashboard's Copy button.
    pub(crate) command: Option<Box<str>>,
}

impl Cause {
    pub(crate) fn new(kind: CauseKind, text: impl Into<Box<str>>) -> Self {
        Self { text: text.into(), kind, command: None }
    }

    /// Adds the command that removes the cause. The text ends with it too, as notifications and
    /// older hubs show only the text.
    pub(crate) fn with_command(self, command: &str) -> Self {
        let text = format!("{}: {command}", self.text).into();
        Self { text, command: Some(command.into()), ..self }
    }

    /// The text for people.
    pub const fn as_str(&self) -> &str {
        &self.text
    }
}

/// Two causes are equal if their texts are. The kind only classifies the text.
impl PartialEq for Cause {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl From<&str> for Cause {
    fn from(text: &str) -> Self {
        Self::new(CauseKind::Other, text)
    }
}

impl From<String> for Cause {
    fn from(text: String) -> Self {
        Self::new(CauseKind::Other, text)
    }
}

impl std::fmt::Display for Cause {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(&self.text)
    }
}

/// The causes on which the checker or the hub bases a decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CauseKind {
    /// This host lacks the memory, address or permission to open a socket.
    LocalSocket,
    /// This host has lost its own network link or routes.
    Disconnected,
    NetworkUnreachable,
    /// The target refused the connection.
    Refused,
    ConnectionReset,
    /// The server closed the connection without a response.
    NoResponse,
    /// The server offers only TLS 1.1 or older.
    OldTls,
    /// The server rejected the protocol that was offered through ALPN.
    NoProtocol,
    NotHttp,
    /// The response has a status that the check does not accept.
    HttpStatus(u16),
    /// The response time is above the check's threshold.
    Slow,
    /// The server has refused a login in a way that may count towards a lockout.
    Password,
    /// A pooler has refused a database, and stalls logins to it that follow soon.
    PooledDatabase,
    /// PostgreSQL has no rule for this user with this use of TLS, and has not asked for a password.
    NoAccessRule,
    /// A domain's registry reports a problem other than its date.
    Registration,
    /// The check cannot run without this key.
    Needs(&'static str),
    Other,
}

/// The time of each phase, summed over redirects.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Phases {
    /// The DNS lookup.
    pub lookup: Option<Duration>,
    /// Establishing the connection.
    pub connect: Option<Duration>,
    /// The TLS handshake.
    pub tls: Option<Duration>,
    /// From sending the request to the start of the response.
    pub response: Option<Duration>,
    /// Reading the body.
    pub transfer: Option<Duration>,
}

/// The validity period of a certificate, in milliseconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Certificate {
    /// The start of the period.
    pub from_ms: u64,
    /// The end of the period.
    pub until_ms: u64,
}

impl Certificate {
    /// The percentage of its lifetime that is left at `now_ms`; negative once it has expired.
    pub fn percent_left(&self, now_ms: u64) -> f64 {
        let lifetime_ms = self.until_ms.saturating_sub(self.from_ms).max(1);
        (100.0 * self.left_ms(now_ms) / lifetime_ms as f64).clamp(-100.0, 100.0)
    }

    /// The days that are left at `now_ms`; negative once it has expired.
    pub fn days_left(&self, now_ms: u64) -> f64 {
        self.left_ms(now_ms) / 86_400_000.0
    }

    /// Computes the remaining lifetime. `days` is the check's `certificate_days`: the alert is
    /// raised when fewer days are left. That threshold is ignored if the certificate's whole
    /// lifetime is shorter, because the alert would then never end.
    pub(crate) fn expiry(&self, days: Option<u16>, now_ms: u64) -> Expiry {
        // Issuers backdate certificates by up to an hour, so do not count the first hour as part of
        // the lifetime.
        let usable_days = self.days_left(self.from_ms.saturating_add(3_600_000));
        Expiry {
            percent_left: self.percent_left(now_ms),
            days_left: Some(self.days_left(now_ms)),
            renew_days: days.map(f64::from).filter(|days| *days < usable_days),
        }
    }

    fn left_ms(&self, now_ms: u64) -> f64 {
        self.until_ms as f64 - now_ms as f64
    }
}
