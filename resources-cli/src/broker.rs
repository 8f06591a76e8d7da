//! Connects a command to the broker, and turns connection problems into errors that name the
//! broker.

use std::time::Duration;

use resources_core::bus::{BrokerUrl, Bus, BusArgs, BusConfig, LinkState, Protocol};
use resources_core::service::{self, Failure};
use resources_model::contract::Topic;

/// How long a command waits for its connections to close cleanly. It is short because the user is
/// waiting for the prompt.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(3);

/// How long a command waits for a broker that it cannot work without.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The file in which a hub stores its broker's URL. Only root can read it.
pub(crate) const HUB_URL_FILE: &str = "/etc/resources/broker-url";

/// The default value of `--broker-url`.
const DEFAULT_URL: &str = "amqp://guest:guest@localhost:5672/%2f";

/// Whether the user chose a broker with a flag or an environment variable.
pub(crate) fn is_named(args: &BusArgs) -> bool {
    args.broker_url != DEFAULT_URL || args.broker_url_file.is_some()
}

/// Returns the settings for an external broker. If the user chose none and this host is a hub, the
/// hub's broker is used. The in-process broker `memory:` is an error.
pub(crate) fn config(args: &BusArgs) -> Result<BusConfig, Failure> {
    let mut args = args.clone();
    if !is_named(&args) && std::fs::File::open(HUB_URL_FILE).is_ok() {
        args.broker_url_file = Some(HUB_URL_FILE.into());
    }
    let config = args.config(crate::NAME).map_err(Failure::settings)?;
    match config.url.protocol() {
        Some(_) => Ok(config),
        None => Err(settings_failure!(
            "the broker memory: exists only inside one process; name a broker with --broker-url \
             amqp://… or nats://…",
        )),
    }
}

/// The error for a subscription that ended because the bus was closed.
pub(crate) fn closed() -> Failure {
    failure!("the link to the broker was closed")
}

/// An open bus together with its URL, which error messages quote.
#[derive(Debug)]
pub(crate) struct Broker {
    pub(crate) bus: Bus,
    pub(crate) url: BrokerUrl,
}

impl Broker {
    pub(crate) fn open(config: BusConfig) -> Self {
        Self { url: config.url.clone(), bus: Bus::open(config) }
    }

    /// Waits until the broker has accepted the credentials.
    pub(crate) async fn reach(&self) -> Result<(), Failure> {
        let publisher = self.bus.publisher();
        let mut link = publisher.link();
        tokio::select! {
            // This cannot fail: the channel's sender lives as long as the publisher.
            _up = link.wait_for(|link| link.state.is_up()) => Ok(()),
            failure = self.refused() => Err(failure),
            () = tokio::time::sleep(CONNECT_TIMEOUT) => Err(self.unreachable(CONNECT_TIMEOUT)),
        }
    }

    /// Resolves when the broker rejects the credentials, or is unusable for another permanent
    /// reason.
    pub(crate) async fn refused(&self) -> Failure {
        let reason = self.bus.refused().await;
        failure!("the broker at {} refused: {reason}", self.url)
    }

    /// The error for a broker that was not reached within `timeout`.
    pub(crate) fn unreachable(&self, timeout: Duration) -> Failure {
        let reason = self.problem().unwrap_or_else(|| "it does not respond".to_owned());
        let url = &self.url;
        failure!("cannot reach the broker at {url} within {timeout:?}: {reason}")
    }

    /// The message for a routing key that no queue, stream or subscriber receives.
    pub(crate) fn unroutable(&self, topic: &Topic) -> String {
        match self.url.protocol() {
            Some(Protocol::Nats) => format!("no subscriber or stream receives `{topic}`"),
            _ => format!("no queue receives `{topic}`"),
        }
    }

    /// Why the bus is not connected, or `None` if it is.
    pub(crate) fn problem(&self) -> Option<String> {
        problem(&self.bus.link().borrow().state)
    }

    pub(crate) async fn close(&self) {
        service::within(CLOSE_TIMEOUT, "closing the links to the broker", self.bus.close()).await;
    }
}

/// Why a connection to the broker is not usable, or `None` if it is.
pub(crate) fn problem(link: &LinkState) -> Option<String> {
    match link {
        LinkState::Up => None,
        LinkState::Connecting => Some("it does not respond".to_owned()),
        LinkState::Blocked { reason } => Some(format!("it accepts no messages now: {reason}")),
        LinkState::Down { reason } | LinkState::Refused { reason } => Some(reason.clone()),
        LinkState::Closed => Some("the link was closed".to_owned()),
    }
}
