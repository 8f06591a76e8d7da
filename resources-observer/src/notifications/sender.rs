//! Makes one attempt to send a notification. Each type of channel has a module here, and [`Sender`]
//! chooses between them. Each module's error says whether another attempt may succeed; for HTTP,
//! `endpoint` decides that by the response's status. `delivery` makes the retries.

mod email;
mod endpoint;
mod error;
mod exec;
mod headers;
mod preset;
mod publish;
mod template;
mod webhook;

use std::borrow::Cow;
use std::fmt;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use resources_core::bus::Publisher;
use resources_core::service::settings_file::SpannedError;
use resources_core::telemetry::{Span, StepError, metrics};
use resources_model::text::plain_line;
use serde::Deserialize;
use toml::Spanned;
use toml::de::DeValue;

use self::email::Email;
pub(super) use self::endpoint::{Access, Endpoint};
pub(super) use self::error::{ConnectFailure, FailureKind, Retry, SendError};
use self::exec::Exec;
use self::preset::Preset;
use self::publish::PublishTo;
pub(crate) use self::template::reads_environment;
use self::webhook::Webhook;
use super::notification::{ListedAlert, Notification};
use super::values::read;

/// Counts the failed attempts of all channels.
pub(super) static FAILED: LazyLock<metrics::Counter> = LazyLock::new(|| {
    metrics::counter("resources_reaction_failures_total", "Failed attempts to send a notification")
});

/// Lists the types of channels for an error message.
pub(super) fn types() -> String {
    let names: Vec<_> = Preset::names().chain(["webhook", "exec", "email", "publish"]).collect();
    format!("\"{}\" or \"log\"", names.join("\", \""))
}

/// The shortest `timeout` that a channel may have.
const MIN_TIMEOUT_MS: u64 = 100;

/// The part of a channel that depends on its `type`.
pub(super) enum Sender {
    Webhook(Box<Webhook>),
    /// A well-known service, such as ntfy or PagerDuty.
    Preset(Box<Preset>),
    Exec(Exec),
    Email(Box<Email>),
    Publish(Box<PublishTo>),
    Log,
}

/// Shows only where notifications go, as URLs, arguments and templates may hold secrets.
impl fmt::Debug for Sender {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.target())
    }
}

/// `type = "log"` takes no keys of its own.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LogTable {}

/// The result of a successful attempt.
#[derive(Debug)]
pub(crate) struct Sent {
    /// Says who accepted the notification, without secrets.
    pub(super) description: String,
    /// The beginning of the response, if there is one, without secrets.
    pub(super) response: String,
    /// The receiver asks not to be called again for this long.
    pub(super) pause: Option<Duration>,
}

impl From<String> for Sent {
    fn from(description: String) -> Self {
        Self { description, response: String::new(), pause: None }
    }
}

impl Sender {
    /// Parses the keys that only channels of the type `kind` take.
    ///
    /// This matches on the type by hand. An enum tagged by `type` would be shorter, but serde's
    /// errors would then lose their line numbers.
    pub(super) fn read(
        kind: &Spanned<String>,
        table: Spanned<DeValue<'_>>,
    ) -> Result<Self, SpannedError> {
        Ok(match kind.get_ref().to_ascii_lowercase().as_str() {
            "webhook" => Self::Webhook(Webhook::new(read(table)?)?.into()),
            "exec" => Self::Exec(Exec::new(read(table)?)?),
            "email" | "e-mail" | "mail" | "smtp" => Self::Email(Email::new(read(table)?)?.into()),
            "publish" => Self::Publish(PublishTo::new(read(table)?)?.into()),
            "log" => {
                let LogTable {} = read(table)?;
                Self::Log
            }
            other => match Preset::read(other, table)? {
                Some(preset) => Self::Preset(preset.into()),
                None => {
                    return Err(SpannedError::of(
                        kind,
                        format!("type is {}, not {other:?}", types()),
                    ));
                }
            },
        })
    }

    /// Whether `notification` is short enough for the service, as far as its limit is known.
    pub(super) fn fits(&self, notification: &Notification) -> bool {
        match self {
            Self::Preset(preset) => preset.fits(notification),
            _ => true,
        }
    }

    /// The body that is sent for `notification`, without secrets, to show after a test.
    pub(super) fn masked_body(&self, notification: &Notification) -> String {
        let body = match self {
            Self::Webhook(webhook) => webhook.masked_body(notification),
            Self::Preset(preset) => preset.masked_body(notification),
            _ => None,
        };
        body.unwrap_or_else(|| notification.text())
    }

    /// Sends `notification`, and records the attempt as a span in its trace. `address` is the index
    /// of the email address, and 0 for other types.
    pub(super) async fn send(
        &self,
        notification: &Notification,
        address: usize,
        publisher: &Publisher,
    ) -> Result<Sent, SendError> {
        let (begun, parent) = (Instant::now(), notification.trace());
        let span = Span::after(parent);
        // If this attempt has a span of its own, the notification carries that span's
        // `traceparent`, so that the receiver's spans become its children.
        let sent = match parent {
            Some(parent) if parent != span.trace() => {
                Cow::Owned(notification.with_trace(span.trace()))
            }
            _ => Cow::Borrowed(notification),
        };
        let (kind, mut outcome) = match self {
            Self::Webhook(webhook) => ("webhook", webhook.send(&sent).await),
            Self::Preset(preset) => ("webhook", preset.send(&sent).await),
            Self::Exec(exec) => ("exec", exec.send(&sent).await.map(Sent::from)),
            Self::Email(email) => ("email", email.send(&sent, address).await),
            Self::Publish(publish) => {
                ("publish", publish.send(&sent, publisher).await.map(Sent::from))
            }
            Self::Log => ("log", Ok(log(&sent).into())),
        };
        metrics::handler(kind).observe(begun.elapsed().as_secs_f64());
        if let Err(SendError { cause, advice, .. }) = &mut outcome {
            FAILED.inc();
            cause.extend(advice.map(|advice| format!("; {advice}")));
        }
        let failure = outcome.as_ref().err().map(|error| (error.kind.label(), &error.cause));
        let failure = failure.as_ref().map(|(class, cause)| StepError { class, cause });
        let channel = [("resources.reaction", notification.channel.to_string())];
        let other_traces = notification.alerts.iter().skip(1).filter_map(ListedAlert::trace);
        span.end_call(&format!("notify {kind}"), channel, other_traces, failure);
        outcome
    }

    /// The longest total time for one attempt at each of the channel's addresses; `None` if that
    /// depends on the broker.
    pub(super) fn max_attempt_time(&self) -> Option<Duration> {
        match self {
            Self::Webhook(webhook) => Some(webhook.endpoint.timeout),
            Self::Preset(preset) => Some(preset.endpoint.timeout),
            Self::Exec(exec) => Some(exec.timeout),
            Self::Email(email) => Some(email.max_attempt_time()),
            Self::Publish(_) => None,
            Self::Log => Some(Duration::ZERO),
        }
    }

    /// Describes where notifications go, without secrets.
    pub(super) fn target(&self) -> String {
        match self {
            Self::Webhook(webhook) => format!("webhook at {}", webhook.endpoint.server()),
            Self::Preset(preset) => format!("{} at {}", preset.name, preset.endpoint.server()),
            Self::Exec(exec) => format!("program {}", exec.program()),
            Self::Email(email) => email.target(),
            Self::Publish(publish) => format!("messages to the key {}", publish.source),
            Self::Log => "the log".to_owned(),
        }
    }

    /// The channel's `type` in the rules file.
    pub(super) fn kind(&self) -> &str {
        match self {
            Self::Webhook(_) => "webhook",
            Self::Preset(preset) => &preset.name,
            Self::Exec(_) => "exec",
            Self::Email(_) => "email",
            Self::Publish(_) => "publish",
            Self::Log => "log",
        }
    }

    /// The email address with this index; `None` for other types of channels.
    pub(super) fn email_address(&self, index: usize) -> Option<&str> {
        if let Self::Email(email) = self { email.addresses().nth(index) } else { None }
    }

    /// How often the service must be sent each raised alert again, if it forgets alerts.
    pub(super) fn resend_every(&self) -> Option<Duration> {
        if let Self::Preset(preset) = self { preset.resend_every() } else { None }
    }

    /// Whether the service keeps the state of each alert, and closes it at the first *end*, which
    /// is a message that clears the alert.
    pub(super) fn tracks_alerts(&self) -> bool {
        self.keeps_incidents_open() || self.resend_every().is_some()
    }

    /// Whether only people read the notifications. A program, in contrast, may rely on getting an
    /// end for each alert.
    pub(super) fn is_only_for_people(&self) -> bool {
        matches!(self, Self::Preset(_) | Self::Email(_)) && !self.tracks_alerts()
    }

    pub(super) const fn has_server(&self) -> bool {
        matches!(self, Self::Webhook(_) | Self::Preset(_) | Self::Email(_))
    }

    /// Whether the service, such as PagerDuty, keeps an incident open if its alert ends without a
    /// recovery, for example because another alert replaces it.
    pub(super) fn keeps_incidents_open(&self) -> bool {
        matches!(self, Self::Preset(preset) if preset.keeps_incidents_open())
    }
}

/// The beginning of `text` as one line.
fn one_line(text: &str, max_characters: usize) -> String {
    plain_line(text.trim()).chars().take(max_characters).collect()
}

fn log(notification: &Notification) -> String {
    tracing::info!(
        reaction = &*notification.channel,
        notification = &*notification.id,
        trace_id = notification.trace_id(),
        count = notification.group.count,
        "{}",
        notification.text()
    );
    "it is in the log".to_owned()
}
