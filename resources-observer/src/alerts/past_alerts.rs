//! Reads the messages that earlier observers have published to the stream of alerts, and that the
//! engine's stored state lacks. A new, empty state lacks all of them.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use resources_core::bus::{Bus, CatchUp, Delivery, Link, Source, Start, Subscription};
use resources_core::service::{Failure, now_ms};
use resources_model::alerts::{ActiveAlerts, Raised};
use resources_model::contract::{
    Alert, AlertMessage, AlertState, Removal, Report, STREAM_PREFETCH,
};
use resources_model::decoded_report::{DecodedReport, ReportContent};
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::engine::LaterMessages;

/// If no message arrives for this long, the whole stream has been read. An empty stream is
/// recognized without this wait.
const QUIET_TIME: Duration = Duration::from_secs(3);

/// Reading starts this much earlier than needed, so that no message is missed: the broker finds the
/// starting point by its own clock, and in whole seconds.
const LOOK_BACK_MARGIN: Duration = Duration::from_secs(30);

/// A state of at most this age lacks only a few messages, so reading does not wait for
/// [`QUIET_TIME`].
const MAX_RECENT_AGE: Duration = Duration::from_secs(60);

/// The time from which messages may be this process's own: its start, or an earlier time to which
/// its clock was set back. A predecessor's alert from after that time may be raised again, which is
/// better than skipping a backlog. Clones share it, as the stream is read in another task.
#[derive(Debug, Clone, Default)]
pub(super) struct StartTime(Arc<AtomicU64>);

impl StartTime {
    pub(super) fn new(now_ms: u64) -> Self {
        Self(Arc::new(now_ms.into()))
    }

    pub(super) fn ms(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    pub(super) fn follow_clock(&self, now_ms: u64) {
        self.0.fetch_min(now_ms, Ordering::Relaxed);
    }
}

/// The alerts, removals and job reports of earlier observers that the stored state lacks.
#[derive(Debug, Default)]
pub(crate) struct PastAlerts {
    /// The state lacks the messages from this time, at which it was last stored, until `started`.
    /// `None` for a new state.
    lacking_ms: Option<u64>,
    started: StartTime,
    /// The periods after `lacking_ms` whose messages the state does have.
    known: Vec<Range<u64>>,
    /// Whether the stream is that of a process without a broker.
    pub(super) is_standalone: bool,
    /// Whether the state has moved from such a process to a broker, as from `make run` into a hub.
    /// The messages before `lacking_ms` are then those of another state.
    pub(super) has_moved: bool,
    active: ActiveAlerts<AlertMessage>,
    /// When the oldest alert that was read had been published.
    pub(super) since_ms: Option<u64>,
    pub(super) later: LaterMessages,
}

impl PastAlerts {
    /// For a state that was stored at `stored_ms`, in a process that has `started` since. The state
    /// lacks the messages between those times, except in the periods `known`.
    pub(super) fn after(stored_ms: u64, known: &[Range<u64>], started: StartTime) -> Self {
        Self { lacking_ms: Some(stored_ms + 1), started, known: known.to_vec(), ..Self::default() }
    }

    /// From where to read the stream at `now_ms`.
    pub(crate) fn start(&self, now_ms: u64) -> Start {
        let ago = |since_ms| Duration::from_millis(now_ms.saturating_sub(since_ms));
        self.lacking_ms
            .filter(|_| !self.has_moved)
            .map_or(Start::First, |since_ms| Start::Ago(ago(since_ms) + LOOK_BACK_MARGIN))
    }

    fn catch_up(&self) -> CatchUp {
        let is_short = |since_ms| {
            Duration::from_millis(self.started.ms().saturating_sub(since_ms)) <= MAX_RECENT_AGE
        };
        let catch_up = CatchUp::start();
        if !self.has_moved && self.lacking_ms.is_some_and(is_short) {
            catch_up
        } else {
            catch_up.with_quiet_time(QUIET_TIME)
        }
    }

    fn lacks(&self, timestamp_ms: u64) -> bool {
        self.lacking_ms.is_none_or(|since_ms| (since_ms..self.started.ms()).contains(&timestamp_ms))
            && !self.known.iter().any(|known| known.contains(&timestamp_ms))
    }

    /// Receives the next message of the stream. Invalid ones are ignored; the web server rejects
    /// them.
    pub(crate) fn receive(&mut self, Delivery { topic, body, .. }: &Delivery) {
        if let Ok(alert) = AlertMessage::decode(topic, body) {
            self.since_ms = Some(alert.timestamp_ms.min(self.since_ms.unwrap_or(u64::MAX)));
            self.detect_foreign_past(alert.timestamp_ms);
            self.receive_alert(alert);
        } else if &**topic == Report::KEY
            && let Ok(message) = DecodedReport::decode(body)
        {
            self.detect_foreign_past(message.report.timestamp_ms);
            if self.lacks(message.report.timestamp_ms) {
                self.receive_report(message);
            }
        }
    }

    fn detect_foreign_past(&mut self, message_ms: u64) {
        self.later.has_foreign_past |=
            self.has_moved && self.lacking_ms.is_some_and(|since_ms| message_ms < since_ms);
    }

    fn receive_alert(&mut self, alert: AlertMessage) {
        if !self.lacks(alert.timestamp_ms) {
            return;
        }
        if Alert::is_id_of_observer(&alert.id) {
            self.later.ids.extend(self.lacking_ms.is_some().then(|| alert.id.clone()));
            self.later.last_alert_ms = self.later.last_alert_ms.max(alert.timestamp_ms);
        }
        if alert.state == AlertState::Cleared {
            self.active.clear(&alert.id);
        } else if let Some(known) = self.active.get_mut(&alert.id).filter(|_| alert.is_update) {
            (known.percentage, known.is_marginal) = (alert.percentage, alert.is_marginal);
            known.details.clone_from(&alert.details);
            (known.timestamp_ms, known.progress) = (alert.timestamp_ms, alert.progress);
        // A new state does not take over an alert for which it has seen only an update. The stream
        // no longer has the message that raised that alert, so the web server and the notifier end
        // the alert themselves.
        } else if (self.lacking_ms.is_some() || !alert.is_update)
            && self.active.raise(&alert) != Raised::Ended
        {
            self.active.insert(alert);
        }
    }

    fn receive_report(&mut self, DecodedReport { report, content }: DecodedReport) {
        if self.lacking_ms.is_some() {
            self.later.known_since_ms = self.later.known_since_ms.max(report.known_since_ms);
        }
        match content {
            ReportContent::AlertUpdate(update) => {
                if !update.is_update {
                    self.since_ms.get_or_insert(update.timestamp_ms);
                }
                self.receive_alert(*update);
            }
            ReportContent::Removal(removal) => self.receive_removal(removal),
            ReportContent::Heartbeat(heartbeat) => {
                self.later.last_ms = self.later.last_ms.max(report.timestamp_ms);
                let evaluated_ms = heartbeat.evaluated_ms.unwrap_or(0).min(report.timestamp_ms);
                self.later.evaluated_ms = self.later.evaluated_ms.max(evaluated_ms);
            }
            ReportContent::Jobs(update) => self.later.receive_jobs(update),
            _ => {}
        }
    }

    fn receive_removal(&mut self, removal: Removal) {
        if let Some(successor) = &removal.successor {
            for mut alert in self.active.take_of_host(&removal.host) {
                alert.host = successor.clone();
                self.active.insert(alert);
            }
        }
        self.later.removals.extend(self.lacking_ms.is_some().then_some(removal));
    }

    pub(super) fn active(&self) -> Vec<AlertMessage> {
        self.active.values().cloned().collect()
    }
}

/// Reads the stream of alerts into `past` until it has caught up; `None` if `stop` came first.
///
/// Reading does not stop at the first message with a recent time, as further messages from just
/// before the restart may follow it.
pub(super) async fn read(
    bus: Bus,
    past: PastAlerts,
    stop: CancellationToken,
) -> Result<Option<PastAlerts>, Failure> {
    loop {
        let (begun, start) = (Instant::now(), past.start(now_ms()));
        let mut alerts = bus.subscribe(Source::Alerts(start), STREAM_PREFETCH);
        if stop.run_until_cancelled(alerts.ready()).await.is_none() {
            return Ok(None);
        }
        // `start` says how far to look back, and the broker counts that from the moment of the
        // connection. If connecting took long, reading would begin too late, so subscribe again
        // with a new `start`.
        if start == Start::First || begun.elapsed() < LOOK_BACK_MARGIN / 2 {
            let link = alerts.link();
            return read_past(&mut alerts, link, past, &stop).await;
        }
    }
}

/// Reads `alerts` into `past`. `link` is the state of their connection.
async fn read_past(
    alerts: &mut Subscription,
    mut link: watch::Receiver<Link>,
    mut past: PastAlerts,
    stop: &CancellationToken,
) -> Result<Option<PastAlerts>, Failure> {
    let mut catch_up = past.catch_up();
    loop {
        let is_up = link.borrow_and_update().state.is_up();
        tokio::select! {
            // Messages that have already arrived take precedence over the timeout.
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
            // While the connection is down, a pause does not mean that the stream has ended.
            Ok(()) = link.changed() => {
                catch_up = past.catch_up();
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
    use resources_core::bus::{BusConfig, LinkState, Message};
    use resources_model::contract::{Topic, TraceParent};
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
        let mut alerts = bus.subscribe(Source::Alerts(Start::First), STREAM_PREFETCH);
        let (link, seen) = watch::channel(Link::since_now(LinkState::Connecting));
        let stop = CancellationToken::new();
        raise(&bus, "first").await;
        let others = async {
            sleep(QUIET_TIME * 100).await;
            link.send_replace(Link::since_now(LinkState::Up));
            sleep(QUIET_TIME / 2).await;
            raise(&bus, "second").await;
            sleep(QUIET_TIME / 2).await;
            link.send_replace(Link::since_now(LinkState::Connecting));
            sleep(QUIET_TIME * 100).await;
            link.send_replace(Link::since_now(LinkState::Up));
            sleep(QUIET_TIME / 2).await;
            raise(&bus, "third").await;
        };
        let (read, ()) =
            tokio::join!(read_past(&mut alerts, seen, PastAlerts::default(), &stop), others);
        let mut ids: Vec<_> =
            read.unwrap().unwrap().active().into_iter().map(|it| it.alert.id).collect();
        ids.sort_unstable();
        assert_eq!(ids, ["first", "second", "third"].map(Into::into));
        bus.close().await;
    }

    #[test]
    fn an_alert_is_adopted_with_the_value_of_its_last_update() {
        let mut past = PastAlerts::default();
        for (percentage, is_update) in [(92.0, false), (97.0, true)] {
            let message = serde_json::json!({
                "id": "a", "host": "web", "resource": "cpu", "kind": "level", "state": "raised",
                "percentage": percentage, "is_update": is_update, "since_ms": 1, "timestamp_ms": 1,
            });
            past.receive_alert(serde_json::from_value(message).unwrap());
        }
        assert_eq!(Vec::from_iter(past.active().iter().map(|it| it.percentage)), [Some(97.0)]);
    }

    #[tokio::test(start_paused = true)]
    async fn an_empty_stream_is_read_at_once() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let begun = Instant::now();
        let past = read(bus.clone(), PastAlerts::default(), CancellationToken::new())
            .await
            .unwrap()
            .unwrap();
        assert_eq!((past.since_ms, past.active()), (None, Vec::new()));
        assert!(begun.elapsed() < QUIET_TIME);
        bus.close().await;
    }
}
