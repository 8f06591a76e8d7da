//! Provides what the tests of every crate share: real brokers, a proxy that breaks connections to
//! them, waiting for a condition, and example messages. It needs the feature `test-support`, and is
//! never part of a service.
#![expect(clippy::expect_used, clippy::panic, reason = "a test whose setup fails has failed")]

mod exclusive_node;
mod metrics;
mod nats;
mod ports;
mod proxy;
mod rabbitmq;
mod server;
mod virtual_host;

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};

pub use exclusive_node::{EXCLUSIVE_BROKER_DIRECTORY, ExclusiveNode};
pub use metrics::served_metrics;
pub use nats::Nats;
pub use ports::free_port;
pub use proxy::{Mode, Proxy};
pub use rabbitmq::{RabbitMq, ServerTls};
pub use resources_model::test_support::full_measure;
pub use resources_service::test_support::{eventually, in_time, skip};
/// The former name of [`SHARED_BROKER_DIRECTORY`].
pub use virtual_host::SHARED_BROKER_DIRECTORY as SHARED_BROKER_FOLDER;
pub use virtual_host::{SHARED_BROKER_DIRECTORY, VirtualHost};

use crate::bus::{BrokerUrl, Bus, BusConfig, BusFiles, Delivery, Names, Subscription, TlsFiles};
use resources_model::contract::Report;

/// URL of a broker that tests share: the one in `RESOURCES_TEST_BROKER_URL`, or a node started for
/// them. Each test uses an exchange of its own, see [`unique_exchange`].
pub fn shared_broker() -> &'static str {
    static URL: OnceLock<String> = OnceLock::new();
    URL.get_or_init(|| {
        std::env::var("RESOURCES_TEST_BROKER_URL")
            .unwrap_or_else(|_| virtual_host::shared_node().url())
    })
}

/// Port of the [`shared_broker`].
pub fn shared_broker_port() -> u16 {
    let (_, rest) = shared_broker().rsplit_once(':').expect("a URL with a port");
    rest.split('/').next().and_then(|port| port.parse().ok()).expect("a port")
}

/// The name of an exchange no other test uses.
pub fn unique_exchange() -> String {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    let number = NEXT.fetch_add(1, Ordering::Relaxed);
    format!("test-{}-{number}-{:08x}", std::process::id(), fastrand::u32(..))
}

/// Settings of a bus to `url` over `exchange`.
pub fn bus_config(url: &str, exchange: &str) -> BusConfig {
    BusConfig {
        url: BrokerUrl::parse(url).expect("a broker URL"),
        tls: TlsFiles::default(),
        files: BusFiles::default(),
        names: Names::new(exchange).expect("an exchange name"),
        application: "test".to_owned(),
    }
}

/// A bus to `url` over `exchange`.
pub fn open_bus(url: &str, exchange: &str) -> Bus {
    Bus::open(bus_config(url, exchange))
}

/// The next message of the stream of alerts that is not a report of the observer.
pub async fn past_reports(alerts: &mut Subscription) -> Option<Delivery> {
    loop {
        let delivery = alerts.next().await?;
        if &*delivery.topic != Report::KEY {
            return Some(delivery);
        }
        alerts.acknowledge_through(delivery.receipt).await;
    }
}
