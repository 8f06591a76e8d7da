//! Provides the terms and advice that differ between RabbitMQ and NATS in the doctor's findings.

use resources_core::bus::{BrokerUrl, Protocol};
use resources_model::remedy;

/// One broker's terms and advice.
#[derive(Debug)]
pub(super) struct BrokerTerms {
    /// The term for everything that the services declare.
    pub(super) topology: &'static str,
    /// The broker's term for what stores samples, rejected messages and events.
    pub(super) queue: &'static str,
    /// The term for the storage of a named listener's events.
    pub(super) named_queue: &'static str,
    /// Describes a queue, stream or exchange whose settings differ from those that the services
    /// declare.
    pub(super) differs: &'static str,
    /// The permission that a user needs to see a queue.
    pub(super) permission_to_see: &'static str,
    /// The words to put before a number of consumers, if that number is only a lower bound.
    pub(super) at_least: &'static str,
    /// The name of the check for whether the broker accepts messages.
    pub(super) flow_check: &'static str,
    /// The resources that the broker needs in order to accept messages.
    pub(super) resources: &'static str,
    /// Describes a broker that does not accept messages.
    pub(super) blocks: &'static str,
    pub(super) capacity_advice: &'static str,
    /// The advice for when measures are published but their queue stays empty.
    pub(super) queue_stays_empty: &'static str,
}

pub(super) const RABBITMQ: BrokerTerms = BrokerTerms {
    topology: "exchanges and queues",
    queue: "queue",
    named_queue: "queue",
    differs: "is declared with different arguments",
    permission_to_see: "write permission for it: rabbitmqctl set_permissions",
    at_least: "",
    flow_check: "alarm",
    resources: "memory and disk space",
    blocks: "is blocking publishers",
    capacity_advice: "free memory or disk space on its host",
    queue_stays_empty: "start resources-analyzer; if one runs, the queue has no leader: start the \
                        nodes of the broker that are down",
};

pub(super) const NATS: BrokerTerms = BrokerTerms {
    topology: "streams",
    queue: "stream",
    named_queue: "consumer",
    differs: "has different settings",
    permission_to_see: "that subject in their permissions",
    // NATS does not report how many programs read from one of its consumers.
    at_least: "at least ",
    flow_check: "store",
    resources: "disk space",
    blocks: "refuses messages",
    capacity_advice: "free disk space on its host, or raise max_file_store",
    queue_stays_empty: "see the check `store`, and start resources-analyzer",
};

impl BrokerTerms {
    pub(super) fn of(url: &BrokerUrl) -> &'static Self {
        if url.protocol() == Some(Protocol::Nats) { &NATS } else { &RABBITMQ }
    }
}

/// Splits a broker error into its cause and its remedy. An error without a remedy, such as most of
/// RabbitMQ's, gets `usual`.
pub(super) fn cause_and_remedy<'a>(reason: &'a str, usual: &'a str) -> (&'a str, &'a str) {
    let (cause, remedy) = remedy::split(reason);
    (cause, remedy.unwrap_or(usual))
}
