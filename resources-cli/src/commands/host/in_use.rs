//! Finds the names that are already in use, so that two hosts never send under the same name.
//!
//! A name is in use if it is the hub's own, if it has credentials, or if a host has recently sent
//! samples under it. Such *senders* are found in the broker's stream of analyses, which holds the
//! recent samples of all hosts, and a message for each removed host.

use std::collections::BTreeMap;
use std::time::Duration;

use resources_core::bus::inspect::{Glimpse, Inspector};
use resources_core::bus::{Bus, BusConfig, CatchUp, Delivery, Source, Start};
use resources_core::service::{Failure, now_ms};
use resources_model::alert_subject::AlertOwner;
use resources_model::contract::{HostName, Kind, RoutingKey, STREAM_PREFETCH};
use tokio::time::timeout;

use crate::hub::credentials::{CredentialStore, RegisteredHost};

/// The stream is read in two passes. The first goes back this far, as most trackers send at least
/// once within this time. The second goes back further, to find hosts that are offline.
const RECENT: Duration = Duration::from_secs(15);

/// How far back to search at most. By default the dashboard shows an offline host for this long.
const MAX_LOOK_BACK: Duration = Duration::from_secs(24 * 3_600);

/// Roughly how many older analyses are read at most, so that a large fleet does not delay the
/// command.
const MAX_ANALYSES: u32 = 100_000;

/// The timeout for each pass over the stream.
const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// The hostnames of the Compose containers in which this command runs. They are not the hub's name.
const CONTAINERS: [&str; 2] = ["rabbitmq", "nats"];

const OTHER_CLUSTER: &str = "choose another name for the cluster";

/// The names of the hub and its hosts.
#[derive(Debug, Default)]
pub(super) struct NamesInUse {
    /// The hub's own hostname.
    hub: Option<String>,
    /// The hosts that have credentials.
    added: Vec<RegisteredHost>,
    /// The hosts whose samples are in the stream of analyses.
    senders: Senders,
}

/// For each host, the time of its newest sample and the time of its newest removal.
#[derive(Debug, Default)]
struct Senders(BTreeMap<HostName, [Option<u64>; 2]>);

/// The hub's own hostname, or `None` in a Compose container.
pub(super) fn hub_hostname() -> Option<String> {
    let hub = rustix::system::uname().nodename().to_string_lossy().into_owned();
    Some(hub).filter(|hub| !CONTAINERS.contains(&&**hub))
}

impl NamesInUse {
    /// Starts with the hub's name and the hosts that have credentials.
    pub(super) fn new(added: Vec<RegisteredHost>) -> Self {
        Self { hub: hub_hostname(), added, senders: Senders::default() }
    }

    /// Adds the hosts that have sent samples recently.
    pub(super) async fn read_senders(
        &mut self,
        config: &BusConfig,
        credentials: &CredentialStore,
    ) -> Result<(), Failure> {
        let unknown = |error| failure!("cannot see which hosts are reporting: {error}");
        // First look at the stream without subscribing, because a subscription would create a
        // missing stream. If there is no stream, no host has sent anything.
        let glimpse = credentials.between_reloads(async {
            let mut inspector = Inspector::connect(config).await?;
            let glimpse = inspector.glimpse(Duration::ZERO, 1).await;
            inspector.close().await;
            glimpse
        });
        let glimpse = glimpse.await.map_err(unknown)?;
        if let Glimpse::Denied(reason) = glimpse {
            tracing::info!("cannot see which hosts are reporting: {reason}");
            return Ok(());
        }
        let bus = Bus::open(config.clone());
        self.senders.read_all(&bus).await;
        bus.close().await;
        Ok(())
    }

    pub(super) fn has_credentials(&self, host: &HostName) -> bool {
        self.added.iter().any(|registered| registered.host == host.as_str())
    }

    /// The address from which a tracker is connected with the credentials of `host`.
    pub(super) fn connected_from(&self, host: &HostName) -> Option<&str> {
        self.added
            .iter()
            .find(|registered| registered.host == host.as_str())?
            .connected_from
            .as_deref()
    }

    /// Whether `host` is the hub's own hostname, with or without its domain.
    pub(super) fn is_hub(&self, host: &HostName) -> bool {
        self.hub.as_deref().is_some_and(|hub| {
            let short = hub.split('.').next().unwrap_or(hub);
            [hub, short].iter().any(|name| name.eq_ignore_ascii_case(host.as_str()))
        })
    }

    /// Rejects a `cluster` name that would revoke existing credentials, or let the nodes publish as
    /// a host outside of the cluster. `replaces` permits revoking, and ignores senders without
    /// credentials, which may be the cluster's own nodes.
    pub(super) fn check_cluster(&self, cluster: &HostName, replaces: bool) -> Result<(), String> {
        let prefix = format!("{cluster}.");
        let is_within = |name: &&str| name.starts_with(&prefix);
        if self.has_credentials(cluster) {
            let has_shared =
                self.added.iter().any(|it| it.is_shared && it.host == cluster.as_str());
            match (replaces, has_shared) {
                (false, _) => {
                    return Err(format!(
                        "{cluster} was added before; {OTHER_CLUSTER}, or add --replace"
                    ));
                }
                (true, true) => return Ok(()),
                (true, false) => {}
            }
        }
        let mut known =
            self.added.iter().map(|registered| &*registered.host).chain(self.hub.as_deref());
        if let Some(name) = known.find(is_within) {
            return Err(format!("each node could send as {name}; {OTHER_CLUSTER}"));
        }
        match self.senders.names().find(is_within).filter(|_| !replaces) {
            Some(name) => Err(format!(
                "{name} has reported recently; {OTHER_CLUSTER}, or add --replace if that is one \
                 of its nodes"
            )),
            None => Ok(()),
        }
    }

    /// Describes who else uses the name `host`. A host with credentials for exactly that name does
    /// not count.
    pub(super) fn conflict(&self, host: &HostName) -> Option<String> {
        match AlertOwner::of(host.as_str()) {
            AlertOwner::Hub => return Some(format!("{host} is the name of alerts about the hub")),
            AlertOwner::Checks => {
                return Some(format!("{host} is the name of alerts about checks"));
            }
            AlertOwner::Host => {}
        }
        if self.is_hub(host) {
            return Some(format!("{host} is the name of this hub"));
        }
        if self
            .added
            .iter()
            .any(|registered| registered.is_shared && registered.host == host.as_str())
        {
            return Some(format!("{host} is the name of a cluster"));
        }
        if self.has_credentials(host) {
            return None;
        }
        let is_same = |name: &&str| name.eq_ignore_ascii_case(host.as_str());
        let added = self.added.iter().map(|registered| &*registered.host).find(is_same);
        let sender = || self.senders.names().find(is_same);
        added.map(|name| format!("a host called {name} was added before")).or_else(|| {
            sender().map(|name| format!("a host called {name} has reported to this hub recently"))
        })
    }
}

impl Senders {
    /// Reads the last few seconds of the stream, and then as far back as the fleet's size allows.
    async fn read_all(&mut self, bus: &Bus) {
        let mut count = 0;
        // Keep the result of this first pass even after a timeout, as it is the best available.
        let _unfinished = timeout(READ_TIMEOUT, self.read(bus, RECENT, &mut count)).await;
        let look_back = (RECENT * (MAX_ANALYSES / count.max(1))).min(MAX_LOOK_BACK);
        let mut older = Self::default();
        // Discard the result of the second pass after a timeout. That pass reads the oldest
        // messages first, so it may have seen a host's samples but not yet the host's removal.
        if look_back > RECENT
            && timeout(READ_TIMEOUT, older.read(bus, look_back, &mut count)).await.is_ok()
        {
            older.0.append(&mut self.0);
            *self = older;
        }
    }

    async fn read(&mut self, bus: &Bus, look_back: Duration, count: &mut u32) {
        let mut analyses = bus.subscribe(Source::Analyses(Start::Ago(look_back)), STREAM_PREFETCH);
        if !analyses.ready().await {
            return;
        }
        let (mut catch_up, started_ms) = (CatchUp::start(), now_ms());
        loop {
            let chunk = tokio::select! {
                biased;
                chunk = analyses.next_chunk() => chunk.unwrap_or_default(),
                () = catch_up.until_quiet() => return,
            };
            let Some(last) = chunk.last() else { return };
            analyses.acknowledge_through(last.receipt).await;
            for delivery in &chunk {
                self.record(delivery);
                *count = count.saturating_add(1);
            }
            // Stop at the first sample that was taken after this read began. A timestamp in the
            // future comes from a wrong clock, and does not mark the end.
            let is_new =
                last.timestamp_ms.is_some_and(|at_ms| (started_ms..=now_ms()).contains(&at_ms));
            if !catch_up.received() || is_new {
                return;
            }
        }
    }

    fn record(&mut self, delivery: &Delivery) {
        let Ok(key) = delivery.topic.parse::<RoutingKey>() else { return };
        let times = self.0.entry(key.host).or_default();
        let time = &mut times[usize::from(key.kind == Kind::Removal)];
        *time = (*time).max(Some(delivery.timestamp_ms.unwrap_or_default()));
    }

    /// The hosts whose newest sample was taken after their last removal.
    fn names(&self) -> impl Iterator<Item = &str> {
        let sending = self.0.iter().filter(|(_, [sample, removal])| sample > removal);
        sending.map(|(host, _)| host.as_str())
    }
}

#[cfg(test)]
mod tests {
    use resources_core::bus::Message;
    use resources_model::contract::TraceParent;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_names_of_the_hub_and_of_senders_are_in_use_until_a_removal() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        for (key, at_ms) in [
            ("nas.analysis", 1),
            ("web.analysis", 1),
            ("prod.db.analysis", 1),
            ("old.analysis", 1),
            ("old.removal", 3),
            ("old.analysis", 2),
        ] {
            let at_ms = now_ms() - 600_000 + at_ms * 1_000;
            let message = Message::json(key.parse().unwrap(), &0, at_ms, TraceParent::begin());
            bus.publisher().publish_until_confirmed(&message.unwrap()).await.unwrap();
        }
        let added =
            vec![RegisteredHost { host: "web".into(), connected_from: None, is_shared: false }];
        let mut names =
            NamesInUse { hub: Some("hub.example.com".into()), added, ..NamesInUse::default() };
        names.senders.read_all(&bus).await;
        let is_used = |name| names.conflict(&HostName::new(name).unwrap()).is_some();
        for name in [
            "hub",
            "HUB.example.com",
            "nas",
            "NAS",
            "Web",
            "resources.pipeline",
            "resources.checks",
        ] {
            assert!(is_used(name), "{name}");
        }
        for name in ["web", "old", "nas.eu", "new"] {
            assert!(!is_used(name), "{name}");
        }
        for (cluster, replaces, is_free) in [
            ("prod", false, false),
            ("prod", true, true),
            ("web", false, false),
            ("web", true, true),
            ("hub", true, false),
            ("pro", false, true),
        ] {
            let checked = names.check_cluster(&HostName::new(cluster).unwrap(), replaces);
            assert_eq!(checked.is_ok(), is_free, "{cluster}: {checked:?}");
        }
        bus.close().await;
    }
}
