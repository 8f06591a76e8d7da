//! Calls the heartbeat URL of the rules file regularly, so that an external heartbeat service, such
//! as healthchecks.io, notices when the observer or the hub itself is down, or can notify nobody.

use std::time::Duration;

use reqwest::Method;
use resources_core::bus::Link;
use resources_core::service::problems;
use resources_core::service::settings_file::SpannedError;
use resources_rules::bounded::DurationWithin;
use serde::Deserialize;
use tokio::sync::watch;
use tokio::time::{Instant, MissedTickBehavior, interval};
use toml::Spanned;

use super::secret::Secrets;
use super::sender::{Access, Endpoint, SendError};
use super::values::HttpUrl;

/// The calls keep failing after this many refusals in a row, or after failing for this long.
const LASTING_REFUSALS: u32 = 2;
const LASTING_FAILURE: Duration = Duration::from_secs(5 * 60);

/// How the calls of the heartbeat URL go.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Calls {
    #[default]
    Undecided,
    Work,
    /// They fail for this cause, so an outage of the hub may go unnoticed.
    KeepFailing(String),
}

/// `[heartbeat]`, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table with a url, as in [heartbeat]")]
pub(super) struct HeartbeatTable {
    url: HttpUrl,
    every: Option<DurationWithin<1_000, 86_400_000>>,
    proxy: Option<Spanned<HttpUrl>>,
}

#[derive(Debug)]
pub(super) struct HeartbeatUrl {
    pub(super) endpoint: Endpoint,
    pub(super) every: Duration,
}

impl HeartbeatUrl {
    pub(super) fn new(
        HeartbeatTable { url, every, proxy }: HeartbeatTable,
    ) -> Result<Self, SpannedError> {
        Ok(Self {
            endpoint: Endpoint::new(url.0, Access { timeout: None, proxy }, Secrets::default())?,
            every: every.map_or(Duration::from_secs(60), DurationWithin::duration),
        })
    }

    /// Calls the URL while the observer works: the notifier `can_notify`, the `link` to the broker
    /// is up, and no part of the process has a problem.
    pub(super) async fn run(
        &self,
        mut link: watch::Receiver<Link>,
        mut can_notify: watch::Receiver<bool>,
        calls: &watch::Sender<Calls>,
    ) {
        let mut beats = interval(self.every);
        beats.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (mut failing_since, mut refusals) = (None, 0);
        loop {
            beats.tick().await;
            if can_notify.wait_for(|can| *can).await.is_err()
                || link.wait_for(|link| link.state.is_up()).await.is_err()
            {
                return;
            }
            if !problems().is_empty() {
                continue;
            }
            let Err(error) = self.request().await else {
                if failing_since.take().is_some() {
                    tracing::info!("the heartbeat is sent again");
                }
                refusals = 0;
                calls.send_replace(Calls::Work);
                continue;
            };
            let cause = error.short_reason();
            let since = *failing_since.get_or_insert_with(|| {
                tracing::warn!("the heartbeat cannot be sent: {cause}");
                Instant::now()
            });
            refusals = if error.is_temporary() { 0 } else { refusals + 1 };
            if refusals >= LASTING_REFUSALS || since.elapsed() >= LASTING_FAILURE {
                calls.send_replace(Calls::KeepFailing(cause));
            }
        }
    }

    /// Calls the URL once. The error never quotes the response, as the URL may be the dashboard's.
    pub(super) async fn call(&self) -> Result<(), String> {
        self.request().await.map_err(|error| error.short_reason())
    }

    async fn request(&self) -> Result<(), SendError> {
        let request = self.endpoint.request(Method::GET, self.endpoint.url.clone());
        self.endpoint.call(request).await.map(drop)
    }
}
