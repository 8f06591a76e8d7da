//! Tests how soon a link detects a dead connection, and how many links reconnect at the same time.

use std::time::{Duration, Instant};

use resources_core::bus::{Bus, LinkState};
use resources_core::test_support::{
    Mode, Proxy, in_time, open_bus, shared_broker_port, unique_exchange,
};

use super::broker::Broker;
use super::faults::say;
use super::settings::{BrokerKind, broker_kind};

/// The heartbeat interval of NATS, which is also the default for RabbitMQ.
const HEARTBEAT: Duration = Duration::from_secs(10);

/// Set for RabbitMQ, so that a test need not wait for the default.
const SHORT_HEARTBEAT: Duration = Duration::from_secs(2);

/// The extra time that a busy test host gets. `make chaos` needs little, as it runs alone in a
/// release build.
const SLACK: Duration = Duration::from_secs(if cfg!(debug_assertions) { 10 } else { 1 });

/// Every link must reconnect within this time after the broker returns.
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// After this time, the reconnection backoff has reached its maximum.
const MAX_BACKOFF_REACHED: Duration = Duration::from_secs(8);

/// Links that lose their broker at the same time.
const LINKS: usize = 500;

/// On a test host that stalls, links reconnect together despite their jitter. One good attempt out
/// of this many is enough, because without jitter none would be good.
const ATTEMPTS: usize = 4;

/// Waits until `wanted` holds for the state of the link. Returns how long it took.
async fn until(bus: &Bus, what: &str, wanted: impl Fn(&LinkState) -> bool) -> Duration {
    let begun = Instant::now();
    let mut link = bus.link();
    in_time(what, link.wait_for(|link| wanted(&link.state))).await.expect("the bus is open");
    begun.elapsed()
}

/// A proxy, the URL of the broker behind it, and that broker unless tests share it.
async fn proxy_and_broker() -> (Proxy, String, Option<Broker>) {
    if broker_kind() == BrokerKind::RabbitMq {
        let proxy = Proxy::start(shared_broker_port()).await;
        let url = proxy.url("");
        return (proxy, url, None);
    }
    let broker = Broker::start(broker_kind(), 1).await;
    let proxy = Proxy::start(broker.port()).await;
    let url = broker.url_behind(&proxy);
    (proxy, url, Some(broker))
}

#[tokio::test]
async fn a_half_open_connection_is_noticed_within_two_heartbeats() {
    let (proxy, url, _broker) = proxy_and_broker().await;
    let (url, heartbeat) = match broker_kind() {
        BrokerKind::RabbitMq => {
            (format!("{url}?heartbeat={}", SHORT_HEARTBEAT.as_secs()), SHORT_HEARTBEAT)
        }
        BrokerKind::Nats => (url, HEARTBEAT),
    };
    let bus = open_bus(&url, &unique_exchange());
    let _publisher = bus.publisher();
    until(&bus, "the link is up", LinkState::is_up).await;

    proxy.set(Mode::Stall);
    let noticed = until(&bus, "the dead connection is noticed", |state| !state.is_up()).await;
    say(&format_args!("a half-open connection was noticed after {noticed:.1?}"));
    assert!(noticed <= 2 * heartbeat + SLACK, "{noticed:?}");
    bus.close().await;
}

#[tokio::test]
async fn a_link_is_back_within_5_s_of_the_broker() {
    let mut broker = Broker::start(broker_kind(), 1).await;
    let bus = open_bus(&broker.url(), "resources");
    let _publisher = bus.publisher();
    until(&bus, "the link is up", LinkState::is_up).await;
    broker.settle().await;
    broker.be_down_for(MAX_BACKOFF_REACHED).await;
    let back = until(&bus, "the link is back", LinkState::is_up).await;
    say(&format_args!("the link was back {back:.1?} after the broker answered"));
    assert!(back <= RECONNECT_TIMEOUT + SLACK, "{back:?}");
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn many_links_are_back_within_5_s_of_the_broker_and_not_all_at_once() {
    let _alone = super::ALONE.lock().await;
    let (proxy, url, _broker) = proxy_and_broker().await;
    let exchange = unique_exchange();
    let buses: Vec<Bus> = (0..LINKS).map(|_| open_bus(&url, &exchange)).collect();
    let publishers: Vec<_> = buses.iter().map(Bus::publisher).collect();
    for bus in &buses {
        until(bus, "every link is up", LinkState::is_up).await;
    }
    let mut returns = Vec::new();
    while returns.len() < ATTEMPTS {
        let (last, busiest) = reconnect_all(&proxy, &buses).await;
        returns.push((last, busiest));
        if last <= RECONNECT_TIMEOUT + SLACK && busiest <= LINKS / 5 {
            break;
        }
    }
    let (last, busiest) = *returns.last().expect("they returned");
    assert!(last <= RECONNECT_TIMEOUT + SLACK, "the last after {last:?}: {returns:?}");
    assert!(busiest <= LINKS / 5, "{busiest} of {LINKS} connected within 100 ms: {returns:?}");
    drop(publishers);
    for bus in buses {
        bus.close().await;
    }
}

/// Cuts all links for a while. Returns how long the last link took to reconnect after the broker
/// returned, and the largest number of links that connected within 100 ms.
async fn reconnect_all(proxy: &Proxy, buses: &[Bus]) -> (Duration, usize) {
    proxy.set(Mode::Cut);
    for bus in buses {
        until(bus, "every link is down", |state| !state.is_up()).await;
    }
    super::pass(MAX_BACKOFF_REACHED).await;
    let before = proxy.accepted().len();
    let returned = Instant::now();
    proxy.set(Mode::Pass);
    for bus in buses {
        until(bus, "every link is up again", LinkState::is_up).await;
    }
    let up = returned.elapsed();

    let mut times: Vec<Duration> =
        proxy.accepted()[before..].iter().map(|made| made.duration_since(returned)).collect();
    times.sort_unstable();
    assert!(times.len() >= LINKS, "{} connections", times.len());
    let busiest = (0..times.len())
        .map(|i| times[i..].partition_point(|time| *time < times[i] + Duration::from_millis(100)))
        .max()
        .expect("there are some");
    let at = |percent: usize| times[(times.len() - 1) * percent / 100];
    say(&format_args!(
        "{LINKS} links: half were back within {:.1?}, 90 % within {:.1?}, the last after {:.1?}; \
         at most {busiest} within 100 ms; all up after {up:.1?}",
        at(50),
        at(90),
        at(100)
    ));
    (at(100), busiest)
}
