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
use tokio::time::{MissedTickBehavior, interval};
use toml::Spanned;

use super::secret::Secrets;
use super::sender::{Access, Endpoint};
use super::values::HttpUrl;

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
    ) {
        let mut beats = interval(self.every);
        beats.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut has_failed = false;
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
            let outcome = self.call().await;
            match (&outcome, std::mem::replace(&mut has_failed, outcome.is_err())) {
                (Err(error), false) => tracing::warn!("the heartbeat cannot be sent: {error}"),
                (Ok(()), true) => tracing::info!("the heartbeat is sent again"),
                _ => {}
            }
        }
    }

    /// Calls the URL once. The error never quotes the response, as the URL may be the dashboard's.
    pub(super) async fn call(&self) -> Result<(), String> {
        let request = self.endpoint.request(Method::GET, self.endpoint.url.clone());
        self.endpoint.call(request).await.map(drop).map_err(|error| error.short_reason())
    }
}
