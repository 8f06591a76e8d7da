//! Which alerts are active, by their stream: for an engine that has no state.

use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::alerts::{ActiveAlerts, Raised};
use resources_core::bus::{Bus, CatchUp, Delivery, Link, LinkState, Source, Start, Subscription};
use resources_core::contract::{AlertMessage, AlertState, Report, ReportMessage};
use resources_core::service::Failure;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// Alerts on their way from the broker at a time.
const PREFETCH: NonZeroU16 = NonZeroU16::new(1_000).expect("not zero");

/// After a pause this long the whole stream is read. An empty stream takes less.
const PAUSE: Duration = Duration::from_secs(3);

/// What the stream says of the alerts of earlier observers.
#[derive(Debug, Default)]
pub(crate) struct Past {
    active: ActiveAlerts<AlertMessage>,
    /// When the oldest alert in it was published.
    pub(super) since_ms: Option<u64>,
}

impl Past {
    /// Receives the next message of the stream. The web server rejects invalid ones.
    pub(crate) fn receive(&mut self, delivery: &Delivery) {
        if let Ok(alert) = AlertMessage::decode(&delivery.topic, &delivery.body) {
            self.since_ms = Some(alert.timestamp_ms.min(self.since_ms.unwrap_or(u64::MAX)));
            if alert.state == AlertState::Cleared {
                self.active.clear(&alert.id);
            } else if self.active.raise(&alert) != Raised::Ended {
                self.active.insert(alert);
            }
        } else if &*delivery.topic == Report::KEY
            && let Ok(report) = ReportMessage::decode(&delivery.body)
            && let Some(update) = report.alert_update
            && let Some(known) = self.active.get_mut(&update.id)
        {
            (known.timestamp_ms, known.progress) = (update.timestamp_ms, update.progress);
        }
    }

    pub(super) fn into_active(self) -> Vec<AlertMessage> {
        self.active.into_values().collect()
    }
}

/// Reads the stream of alerts up to now; `None` when `stop` came first.
///
/// A message of now is not the end, as one from just before a restart may have others behind it.
pub(super) async fn read(
    bus: &Bus,
    start: Start,
    stop: &CancellationToken,
) -> Result<Option<Past>, Failure> {
    let mut alerts = bus.subscribe(Source::Alerts(start), PREFETCH);
    let link = alerts.link();
    read_past(&mut alerts, link, stop).await
}

/// Reads `alerts`, which arrive over `link`.
async fn read_past(
    alerts: &mut Subscription,
    mut link: watch::Receiver<Link>,
    stop: &CancellationToken,
) -> Result<Option<Past>, Failure> {
    let mut past = Past::default();
    // Up once the stream is being read.
    let ready = link.wait_for(|link| link.state.is_up() || link.state == LinkState::Closed);
    if stop.run_until_cancelled(ready).await.is_none() {
        return Ok(None);
    }
    let mut catch_up = CatchUp::start().with_quiet_time(PAUSE);
    loop {
        let is_up = link.borrow_and_update().state.is_up();
        tokio::select! {
            // Messages that are here already count before the time does.
            biased;
            () = stop.cancelled() => return Ok(None),
            delivery = alerts.next() => {
                let closed = || Failure::failed("the bus was closed while alerts were read");
                let delivery = delivery.ok_or_else(closed)?;
                past.receive(&delivery);
                alerts.acknowledge_through(delivery.receipt).await;
                if !catch_up.received() {
                    break;
                }
            }
            // While the link is down a pause does not mean that this was all.
            Ok(()) = link.changed() => {
                catch_up = CatchUp::start().with_quiet_time(PAUSE);
                catch_up.received();
            }
            () = catch_up.until_quiet(), if is_up => break,
        }
    }
    if catch_up.timed_out() {
        tracing::warn!(
            "the stream of alerts was not read to its end within 30 s: alerts raised in the rest of \
             it are not cleared by this observer"
        );
    }
    alerts.flush().await;
    Ok(Some(past))
}

#[cfg(test)]
mod tests {
    use resources_core::bus::{BusConfig, Message};
    use resources_core::contract::{Topic, TraceParent};
    use tokio::time::sleep;

    use super::*;

    async fn raise(bus: &Bus, id: &str) {
        let body = serde_json::json!({
            "id": id, "host": id, "kind": "silent", "state": "raised", "since_ms": 1,
            "timestamp_ms": 1,
        });
        let topic = Topic::new(&format!("{id}.alert")).unwrap();
        let message = Message::json(topic, &body, 1, TraceParent::begin()).unwrap();
        bus.publisher().publish_until_confirmed(&message).await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn neither_a_pause_nor_a_broken_link_ends_the_reading() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let mut alerts = bus.subscribe(Source::Alerts(Start::First), PREFETCH);
        let (link, seen) = watch::channel(Link::since_now(LinkState::Connecting));
        let stop = CancellationToken::new();
        raise(&bus, "first").await;
        let others = async {
            sleep(PAUSE * 100).await;
            link.send_replace(Link::since_now(LinkState::Up));
            sleep(PAUSE / 2).await;
            raise(&bus, "second").await;
            sleep(PAUSE / 2).await;
            link.send_replace(Link::since_now(LinkState::Connecting));
            sleep(PAUSE * 100).await;
            link.send_replace(Link::since_now(LinkState::Up));
            sleep(PAUSE / 2).await;
            raise(&bus, "third").await;
        };
        let (read, ()) = tokio::join!(read_past(&mut alerts, seen, &stop), others);
        let mut ids: Vec<_> =
            read.unwrap().unwrap().into_active().into_iter().map(|it| it.alert.id).collect();
        ids.sort_unstable();
        assert_eq!(ids, ["first", "second", "third"].map(Into::into));
        bus.close().await;
    }

    #[tokio::test(start_paused = true)]
    async fn an_empty_stream_is_read_at_once() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let begun = tokio::time::Instant::now();
        let past = read(&bus, Start::First, &CancellationToken::new()).await.unwrap().unwrap();
        assert_eq!((past.since_ms, past.into_active()), (None, Vec::new()));
        assert!(begun.elapsed() < PAUSE);
        bus.close().await;
    }
}
