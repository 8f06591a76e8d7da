//! Defines [`Channels`], through which the rest of the program uses the notification settings.

use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::{Link, Publisher};
use resources_core::service::Failure;
use resources_core::service::settings_file::SettingsFileError;
use resources_model::contract::{HostName, Labels, RuleText};
use resources_model::jobs::TokenDigest;
use resources_rules::{HostRules, Rules};
use resources_service::editing::Trial;
use tokio::sync::watch;

use super::config::{self, Channel, Config};
use super::sender::Sender;
use super::{explain, test_notification, warnings};

/// The contents of the last valid rules file.
#[derive(Debug, Clone)]
pub(crate) struct ActiveConfig {
    pub(crate) rules: Rules,
    /// `None` while the channels cannot be loaded, for example because a secret is missing.
    /// Notifications wait until they can.
    pub(crate) channels: Option<Channels>,
}

/// The notification channels and routes of a rules file.
#[derive(Debug, Clone, Default)]
pub struct Channels(pub(super) Arc<Config>);

/// The former name of [`Channels`].
pub type Reactions = Channels;

impl Channels {
    /// Reads the channels and routes from the `text` of a rules file. `path` is only for errors.
    ///
    /// # Errors
    /// When the text is invalid. The error names the file and the line, and says what is allowed
    /// there.
    pub fn parse(path: &str, text: &str) -> Result<Self, SettingsFileError> {
        Ok(Self(config::parse(path, text)?.into()))
    }

    /// Describes each channel and each route for people. The text is empty if there are none.
    #[must_use]
    pub fn explain(&self) -> String {
        explain::describe_all(&self.0)
    }

    /// Describes which channels get each kind of alert about `host`, under the default rules.
    #[must_use]
    pub fn explain_host(&self, host: &HostName) -> String {
        self.explain_host_with(host, &Labels::default(), &Rules::default())
    }

    /// Describes which channels get each kind of alert that `rules` can raise for `host`.
    #[must_use]
    pub fn explain_host_with(&self, host: &HostName, labels: &Labels, rules: &Rules) -> String {
        explain::describe_host(&self.0, host, labels, rules)
    }

    /// See [`explain::lines_of_host`].
    pub(crate) fn lines_of_host(
        &self,
        host: &HostName,
        labels: &Labels,
        rules: &HostRules,
    ) -> Vec<RuleText> {
        explain::lines_of_host(&self.0, host, labels, rules)
    }

    /// See [`warnings::all`].
    pub(crate) fn warnings(&self) -> Vec<String> {
        warnings::all(&self.0)
    }

    /// Sends an example alert through the channel `name`, at once and without retries. Returns a
    /// text that shows what was sent, and the response. A channel with `per_alert` is also sent the
    /// message that clears the alert, so that no incident stays open at a service such as
    /// PagerDuty. `resources observer test-reaction` sends its test notification with this.
    ///
    /// # Errors
    /// When there is no such channel, or the attempt failed for any of its receivers.
    pub async fn test(&self, name: &str, publisher: &Publisher) -> Result<String, Failure> {
        test_notification::for_operator(&self.0, name, publisher).await
    }

    /// See [`test_notification::for_dashboard`].
    pub(crate) fn test_for_dashboard(self, name: &str) -> Result<Trial, &'static str> {
        test_notification::for_dashboard(self.0, name)
    }

    /// See [`test_notification::of_heartbeat`].
    pub(crate) fn test_heartbeat_url(self) -> Trial {
        Box::pin(test_notification::of_heartbeat(self.0))
    }

    /// How long the [`test`](Self::test) of a channel takes at most; `None` if that depends on the
    /// broker.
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

    /// Whether the [`test`](Self::test) of a channel needs the broker.
    #[must_use]
    pub fn needs_broker(&self, name: &str) -> bool {
        self.find(name).is_some_and(|channel| matches!(channel.sender, Sender::Publish(_)))
    }

    pub(crate) fn job_token(&self, job: &str) -> Option<TokenDigest> {
        Some(self.0.job_tokens.get(job)?.token.0)
    }

    pub(crate) fn has_summaries(&self) -> bool {
        self.0.channels.iter().any(|channel| channel.summary.is_some())
    }

    /// Calls the heartbeat URL of the rules file, if it has one, while `link`, the connection to
    /// the broker, is up and the notifier `can_notify`. The results go to `calls`.
    pub(crate) async fn call_heartbeat_url(
        self,
        link: watch::Receiver<Link>,
        can_notify: watch::Receiver<bool>,
        calls: &watch::Sender<super::Calls>,
    ) {
        calls.send_replace(super::Calls::Undecided);
        if let Some(heartbeat) = &self.0.heartbeat {
            heartbeat.run(link, can_notify, calls).await;
        }
    }

    fn find(&self, name: &str) -> Option<&Channel> {
        self.0.channels.iter().find(|channel| *channel.name == *name)
    }
}
