//! Finds a classic queue of measures on a RabbitMQ cluster, which a hub's single node has joined.

use resources_core::bus::{BusConfig, MeasuresQueue, QueueType};

use crate::commands::doctor::findings::Findings;

pub(super) async fn check(config: &BusConfig, findings: &mut Findings) {
    let Some(virtual_host) = config.url.virtual_host() else { return };
    // The other checks report a connection that fails.
    let Ok(queue) = MeasuresQueue::connect(config).await else { return };
    let is_classic = queue.is(QueueType::Classic).await == Ok(true);
    queue.close().await;
    if is_classic && is_cluster(config).await {
        let name = config.names.measures();
        findings.warning(
            "topology",
            format!("`{name}` is a classic queue, so all samples stop when its node is lost"),
            &format!(
                "while an analyzer runs, which then creates a quorum queue, run `rabbitmqctl \
                 delete_queue --vhost {virtual_host} --if-empty {name}`"
            ),
        );
    }
}

/// AMQP does not say whether a node is in a cluster, so only the URL or `rabbitmqctl` can.
async fn is_cluster(config: &BusConfig) -> bool {
    #[cfg(unix)]
    if config.url.is_local() && !config.url.has_several_hosts() {
        return crate::hub::credentials::rabbitmq::services::is_in_cluster().await.unwrap_or(false);
    }
    config.url.has_several_hosts()
}
