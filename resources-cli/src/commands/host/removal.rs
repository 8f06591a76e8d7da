//! Revokes a host's credentials, and tells all services to forget the host.

use resources_core::bus::{BusConfig, Message};
use resources_core::service::{Failure, now_ms};
use resources_model::contract::{HostName, Kind, Removal, RoutingKey, Topic, TraceParent};
use tokio_util::sync::CancellationToken;

use crate::broker::Broker;
use crate::hub::credentials::CredentialStore;

#[derive(Debug, Clone, Copy)]
pub(super) struct Removed {
    pub(super) had_credentials: bool,
    /// Whether the credentials were shared by the nodes of a Kubernetes cluster.
    pub(super) is_shared: bool,
}

/// Revokes the credentials of `host`, and announces its removal.
pub(super) async fn remove(
    config: &BusConfig,
    credentials: &CredentialStore,
    host: &HostName,
    stop: &CancellationToken,
) -> Result<Removed, Failure> {
    let broker = Broker::open(config.clone());
    let work = async {
        credentials.between_reloads(broker.reach()).await?;
        let is_shared = credentials.is_shared(host)?;
        let had_credentials = credentials.remove(host).await?;
        announce(&broker, host, None).await?;
        Ok::<_, Failure>(Removed { had_credentials, is_shared })
    };
    let removed = tokio::select! {
        removed = work => removed,
        () = stop.cancelled() => Err(failure!("stopped; run this again to finish")),
    };
    broker.close().await;
    removed
}

/// Publishes the removal of `host`. For a rename, `successor` is the new name, and history moves to
/// that name instead of being deleted.
pub(super) async fn announce(
    broker: &Broker,
    host: &HostName,
    successor: Option<HostName>,
) -> Result<(), Failure> {
    let removal = Removal { host: host.clone(), successor, timestamp_ms: now_ms() };
    let topic = Topic::from(RoutingKey::new(host.clone(), Kind::Removal));
    let message = Message::json(topic, &removal, removal.timestamp_ms, TraceParent::begin());
    let message = message.map_err(Failure::failed)?;
    let publisher = broker.bus.publisher();
    tokio::select! {
        published = publisher.publish_until_confirmed(&message) => published.map_err(|error| {
            failure!("the services do not know that {host} is gone: {error}")
        }),
        failure = broker.refused() => Err(failure),
    }
}
