//! Notifies people and programs of alerts, as the reactions and routes of a rules file say.
//!
//! A notification goes through these steps:
//!
//! 1. `router` decides whether an alert needs a notification: not while it is silenced, say.
//!    `route` finds the reactions that send it.
//! 2. `outbox` forms the notification. Alerts that arrive together share one.
//! 3. `notifier/store` writes it to disk, in one transaction with the position in the stream of alerts.
//! 4. `delivery` sends it and retries. What cannot be sent is rejected: it goes to the queue
//!    `resources.rejected`. `sender` makes one attempt: a web hook, a program, an e-mail.
//! 5. The outbox deletes it. If it was not delivered, its alerts that are still raised go to step 2
//!    again (`notifier/resend`).
//!
//! `notifier` runs the steps 1 to 3 and 5 on a thread of its own.
//!
//! **No alert is sent twice.** Steps 2 and 5 belong to transactions, so a restart neither forms a
//! notification again nor forgets one. Only those that were being sent when the process ended are
//! sent again, with the same id, by which receivers drop repeats (`Idempotency-Key`).

mod active_config;
mod config;
mod delivery;
mod dispatcher;
mod explain;
mod heartbeat_url;
mod job_tokens;
mod message;
mod metrics;
mod notification;
mod notifier;
mod outbox;
mod route;
pub(crate) mod secret;
mod sender;
mod service;
mod summary;
mod test_notification;
#[cfg(feature = "test-support")]
pub(crate) mod test_support;
mod triage;
mod values;
mod warnings;

use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::Link;
use resources_core::service::settings_file::{self, SettingsFileError};
use resources_model::jobs::TokenDigest;
use tokio::sync::watch;

pub(crate) use self::active_config::ActiveConfig;
pub(crate) use self::config::FROM_DASHBOARD_KEY;
use self::config::{Channel, Config};
pub(crate) use self::notifier::REPAIR;
use self::sender::Sender;
pub(crate) use self::sender::reads_environment;
pub use self::service::run;
pub(crate) use self::service::{Wiring, run_with};

/// The reactions and routes of a rules file.
#[derive(Debug, Clone, Default)]
pub struct Channels(Arc<Config>);

/// Whether notifications are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    /// Send them.
    Act,
    /// Only log them.
    DryRun,
}

/// The former name of [`Channels`].
pub type Reactions = Channels;

impl Channels {
    /// Reads the reactions and routes of a rules file; `path` names it in errors.
    ///
    /// # Errors
    /// Names the file, the line and what is allowed there.
    pub fn parse(path: &str, text: &str) -> Result<Self, SettingsFileError> {
        Ok(Self(settings_file::parse(path, text, config::parse)?.into()))
    }

    pub(crate) fn job_token(&self, job: &str) -> Option<TokenDigest> {
        Some(self.0.job_tokens.get(job)?.token.0)
    }

    pub(crate) fn has_summaries(&self) -> bool {
        self.0.channels.iter().any(|channel| channel.summary.is_some())
    }

    /// Sends the heartbeat of the rules file, if it has one, while `link` is up.
    pub(crate) async fn send_heartbeats(self, link: watch::Receiver<Link>) {
        if let Some(heartbeat) = &self.0.heartbeat {
            heartbeat.run(link).await;
        }
    }

    /// How long the [`test`](Self::test) of a reaction takes at most; `None` when that depends on the broker.
    #[must_use]
    pub fn max_test_time(&self, name: &str) -> Option<Duration> {
        let Channel { sender, limits, .. } = self.find(name)?;
        Some(sender.max_attempt_time()? * if limits.per_alert { 2 } else { 1 })
    }

    /// The former name of [`max_test_time`](Self::max_test_time).
    #[must_use]
    pub fn longest_try(&self, name: &str) -> Option<Duration> {
        self.max_test_time(name)
    }

    /// Whether a reaction needs the broker to be tested.
    #[must_use]
    pub fn needs_broker(&self, name: &str) -> bool {
        self.find(name).is_some_and(|channel| matches!(channel.sender, Sender::Publish(_)))
    }

    fn find(&self, name: &str) -> Option<&Channel> {
        self.0.channels.iter().find(|channel| *channel.name == *name)
    }
}
