//! Reads the broker's stream of analyses, applies them to the fleet (the live state of all hosts),
//! and hands them over to history. An analysis is a sample to which the analyzer has added levels.
//!
//! The live subscription begins two seconds in the past, so that the present is shown first. A
//! second subscription, the *replay*, then reads the five minutes before that. After a lost
//! connection, the replay reads everything that was missed. `restore` adds offline hosts from
//! history.

mod replay;
pub(crate) mod restore;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use bytes::Bytes;
use resources_core::bus::{Bus, Delivery, Position, Receipt, Source, Start, Subscription};
use resources_core::service::{Failure, now_ms, within};
use resources_core::telemetry::{Span, metrics};
use resources_history::handover::{Handover, Received};
use resources_model::contract::{
    Analysis, AnalysisMessage, Kind, Rejection, Removal, STREAM_PREFETCH,
};
use tokio::time::{Instant, MissedTickBehavior};
use tokio_util::sync::CancellationToken;

use crate::fleet::{Applied, Fleet, RECENT_MS, ReceiveTime};
use crate::live::Live;
use crate::pipeline::Arrivals;
use crate::rejecter::Rejecter;
use crate::service_metrics::METRICS;
use replay::Replay;

/// How far back the live subscription begins. A host that sends less often than this may first
/// appear with the replay. The time is short because reading the past is slow: a stream that was
/// written a few messages at a time is read back at only a few thousand messages per second.
const BEGIN_AGO: Duration = Duration::from_secs(2);

/// If the link (the connection to the broker) was down for longer than this, the live subscription
/// restarts at the present. If it continued, the missed messages would delay the newest ones.
const MAX_OUTAGE_MS: u64 = 2_000;

/// For this long after connecting, a live analysis may be an old one that waited in the stream. The
/// time at which it was received is then estimated from its timestamp.
const CATCH_UP_MS: u64 = 10_000;

/// How long acknowledging the last messages may take at shutdown.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// How often the counts of repeated errors are logged.
const SUMMARY_EVERY: Duration = Duration::from_secs(60);

/// Applies analyses until `stop`. `handover` is the queue that passes them on to history; it is
/// `None` when history is off.
///
/// # Errors
/// When the bus is closed before that.
pub(crate) async fn run(
    bus: Bus,
    live: Arc<Live>,
    arrivals: Arc<Arrivals>,
    handover: Option<Arc<Handover>>,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let mut analyses = subscribe(&bus);
    if stop.run_until_cancelled(analyses.ready()).await.is_none() {
        return Ok(());
    }
    let mut replay = Replay::of_recent_minutes(&bus);
    let mut feed = Feed::new(live, arrivals, handover);
    let mut rejecter = Rejecter::new(&bus);
    let mut summary = tokio::time::interval(SUMMARY_EVERY);
    summary.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            // Live analyses have priority over the replay.
            biased;
            () = stop.cancelled() => break,
            _ = summary.tick() => {
                rejecter.log_summary();
                feed.log_summary();
            }
            () = rejecter.progress() => {}
            chunk = analyses.next_chunk() => {
                let Some(chunk) = chunk else {
                    return Err(Failure::failed("the bus was closed while analyses were read"));
                };
                if let Some(receipt) = feed.apply_chunk(chunk, &mut replay, &mut rejecter).await {
                    // On a stream, an acknowledgement only asks for more messages.
                    analyses.acknowledge_through(receipt).await;
                } else {
                    // The link was down for a long time. Drop the rest of this chunk: the replay
                    // reads it again, together with everything else that was missed.
                    analyses = subscribe(&bus);
                    // Wait for the connection before restarting the replay. The replay lets the
                    // live subscription go first for a limited time, and a slow connection attempt
                    // must not use up that time.
                    stop.run_until_cancelled(analyses.ready()).await;
                    feed.restart(&mut replay);
                }
            }
            earlier = replay.next() => {
                if replay.continues(&earlier, feed.first_offset).await
                    && let Err(rejection) = feed.apply_replayed(&earlier, replay.since_ms())
                {
                    if replay.was_missed(&earlier) {
                        rejecter.reject(&earlier, rejection);
                    } else {
                        rejecter.skip();
                    }
                }
                // A long replay must not keep the browsers waiting.
                tokio::task::consume_budget().await;
            }
        }
    }
    rejecter.finish().await;
    within(FLUSH_TIMEOUT, "acknowledging", analyses.flush()).await;
    feed.log_summary();
    Ok(())
}

/// Starts the live subscription, a moment in the past.
fn subscribe(bus: &Bus) -> Subscription {
    bus.subscribe(Source::Analyses(Start::Ago(BEGIN_AGO)), STREAM_PREFETCH)
}

/// Applies the messages of the live subscription and of the replay to the fleet.
struct Feed {
    live: Arc<Live>,
    arrivals: Arc<Arrivals>,
    handover: Option<Arc<Handover>>,
    /// The stream offset of the first live analysis, at which the replay ends.
    first_offset: Option<u64>,
    /// `None` until the live subscription has delivered a message.
    last: Option<LastMessage>,
    /// Until this time an analysis may be old: from before startup, or from an outage of the link.
    catches_up_until_ms: u64,
    /// The earliest time that the next replayed analysis without a timestamp may be given.
    untimed_ms: u64,
    /// How many analyses were dropped since the last summary, because the fleet is full.
    dropped: u64,
}

/// The last message of the live subscription.
struct LastMessage {
    receipt: Receipt,
    offset: Option<u64>,
    /// After an outage of the link, the replay continues after this message, which it identifies by
    /// the offset and a fingerprint of the body. The body is kept so that the fingerprint need not
    /// be computed for every message.
    body: Bytes,
    /// When this server read the message.
    read_ms: u64,
}

/// The result of applying a valid live message.
struct Accepted {
    /// When its sender created it.
    timestamp_ms: u64,
    /// The decoded samples, so that history need not decode them again. `None` if the message is a
    /// removal, or if decoding had to fill in missing fields.
    decoded: Option<Box<AnalysisMessage>>,
    /// A message can carry earlier samples besides the newest. If one of them was invalid and was
    /// skipped, this says why.
    skipped_reason: Option<Rejection>,
}

impl Feed {
    fn new(live: Arc<Live>, arrivals: Arc<Arrivals>, handover: Option<Arc<Handover>>) -> Self {
        // Register the metrics before there is anything to count.
        LazyLock::force(&METRICS);
        Self {
            live,
            arrivals,
            handover,
            first_offset: None,
            last: None,
            catches_up_until_ms: 0,
            untimed_ms: 0,
            dropped: 0,
        }
    }

    /// Whether `delivery` is the first message after a long outage of the link.
    ///
    /// The length of the outage is measured in two ways: the time since the last message was read,
    /// and the age of `delivery` by its sender's timestamp. The second is needed after this host
    /// was suspended, because on waking the server first reads the messages that were buffered
    /// before the suspension, which makes the last read look recent.
    fn follows_outage(&self, delivery: &Delivery, now_ms: u64) -> bool {
        self.last.as_ref().is_some_and(|last| {
            let sent_ms = delivery.timestamp_ms.unwrap_or(now_ms);
            let missed_ms = now_ms.abs_diff(last.read_ms).max(now_ms.saturating_sub(sent_ms));
            !delivery.receipt.is_same_session(&last.receipt) && missed_ms > MAX_OUTAGE_MS
        })
    }

    /// Restarts the live view at the present, and has `replay` read everything since the last live
    /// analysis.
    fn restart(&mut self, replay: &mut Replay) {
        if let Some(LastMessage { offset, body, read_ms, .. }) = self.last.take() {
            replay.add_outage(offset.map(|offset| Position::of(offset, &body)), read_ms);
        }
        if let Some(handover) = &self.handover {
            handover.interrupt();
        }
        self.first_offset = None;
    }

    /// Applies live messages, and returns the receipt of the last one. Returns `None` when one of
    /// them follows a long outage of the link.
    async fn apply_chunk(
        &mut self,
        chunk: Vec<Delivery>,
        replay: &mut Replay,
        rejecter: &mut Rejecter,
    ) -> Option<Receipt> {
        for delivery in chunk {
            let read_ms = now_ms();
            if self.follows_outage(&delivery, read_ms) {
                return None;
            }
            let (decoded, rejection) = match self.apply(&delivery, read_ms) {
                Ok(Accepted { timestamp_ms, decoded, skipped_reason }) => {
                    replay.record_live_age(read_ms.saturating_sub(timestamp_ms));
                    (decoded, skipped_reason)
                }
                Err(rejection) => (None, Some(rejection)),
            };
            if let Some(rejection) = rejection {
                rejecter.reject(&delivery, rejection);
            }
            let Delivery { receipt, offset, .. } = delivery;
            self.last = Some(LastMessage { receipt, offset, body: delivery.body.clone(), read_ms });
            if let Some(handover) = &self.handover {
                handover.push(Received { decoded, ..delivery.into() }, read_ms);
            }
            tokio::task::consume_budget().await;
        }
        self.last.as_ref().map(|last| last.receipt)
    }

    /// Applies a live message, with a trace span and a measurement of the time taken.
    fn apply(&mut self, delivery: &Delivery, now_ms: u64) -> Result<Accepted, Rejection> {
        let (begun, span) = (Instant::now(), Span::after(delivery.trace));
        let shown = self.apply_live(delivery, now_ms);
        span.end_process(delivery, shown.as_ref().err().map(|rejection| rejection.kind().into()));
        METRICS.analysis_seconds.observe(begun.elapsed().as_secs_f64());
        shown
    }

    fn apply_live(&mut self, delivery: &Delivery, now_ms: u64) -> Result<Accepted, Rejection> {
        if self.first_offset.is_none() {
            self.first_offset = delivery.offset;
        }
        if self.last.as_ref().is_none_or(|last| !delivery.receipt.is_same_session(&last.receipt)) {
            self.catches_up_until_ms = now_ms + CATCH_UP_MS;
        }
        if is_removal(delivery) {
            let timestamp_ms = self.remove(delivery, now_ms)?;
            return Ok(Accepted { timestamp_ms, decoded: None, skipped_reason: None });
        }
        let (message, body) =
            AnalysisMessage::decode_received(&delivery.topic, &delivery.body, now_ms)?;
        let newest = &message.newest.analysis;
        let timestamp_ms = newest.timestamp_ms;
        self.arrivals.record(now_ms, newest.interval_ms);
        let received_ms = if now_ms < self.catches_up_until_ms {
            received_before(newest, now_ms.saturating_sub(RECENT_MS), now_ms)
        } else {
            now_ms
        };
        METRICS.analysis_lag.observe(metrics::seconds_between(timestamp_ms, now_ms));
        let time = ReceiveTime { received_ms, read_ms: Some(now_ms) };
        let applied = self.live.apply(&message, &body, time);
        self.count_dropped(applied, delivery);
        let skipped_reason = message.skipped.as_ref().map(|skipped| skipped.reason.clone());
        // Pass the decoded message to history only if decoding filled in no missing fields, such as
        // the timestamp. Otherwise history decodes the original body itself, so that it stores the
        // same values as when it is behind and reads the stream on its own.
        let is_as_sent = std::ptr::eq(body.as_ptr(), delivery.body.as_ptr());
        Ok(Accepted {
            timestamp_ms,
            decoded: is_as_sent.then(|| Box::new(message)),
            skipped_reason,
        })
    }

    /// Applies a replayed message, which the fleet may already have. `since_ms` is the earliest
    /// time at which it can have been received.
    fn apply_replayed(&mut self, delivery: &Delivery, since_ms: u64) -> Result<(), Rejection> {
        let now_ms = now_ms();
        if is_removal(delivery) {
            return self.remove(delivery, now_ms).map(drop);
        }
        // An analysis without a timestamp is dated by the time its sender published it, if known.
        let sent_ms = delivery.timestamp_ms.unwrap_or(since_ms).max(since_ms);
        // Each such analysis gets a later time than the previous one. But it never gets a time
        // after now, or it would count as newer than the live analyses that arrive next.
        let untimed_ms = sent_ms.max(self.untimed_ms).min(now_ms);
        let (message, body) =
            AnalysisMessage::decode_received(&delivery.topic, &delivery.body, untimed_ms)?;
        let newest = &message.newest.analysis;
        if newest.timestamp_ms == untimed_ms {
            // This analysis got `untimed_ms` as its timestamp. Give the next one a later time,
            // because two analyses with the same time would count as duplicates.
            self.untimed_ms = untimed_ms + 1;
        }
        let received_ms = received_before(newest, since_ms, now_ms);
        let time = ReceiveTime { received_ms, read_ms: None };
        let applied = self.live.apply(&message, &body, time);
        self.count_dropped(applied, delivery);
        message.skipped.map_or(Ok(()), |skipped| Err(skipped.reason))
    }

    /// Forgets a host that was removed. Returns the time of the message.
    fn remove(&self, delivery: &Delivery, now_ms: u64) -> Result<u64, Rejection> {
        let removal = Removal::decode(&delivery.topic, &delivery.body)?;
        self.live.remove(&removal.host, removal.successor.as_ref(), removal.until_ms(now_ms));
        let (host, successor) = (removal.host.clone(), removal.successor.clone());
        self.live
            .change_alerts(|board| board.record_removal(host, successor, removal.until_ms(now_ms)));
        Ok(removal.timestamp_ms)
    }

    fn count_dropped(&mut self, applied: Applied, delivery: &Delivery) {
        if applied != Applied::FleetFull {
            return;
        }
        METRICS.dropped_analyses.inc();
        if self.dropped == 0 {
            let hosts = self.live.fleet(Fleet::len);
            tracing::warn!(
                hosts,
                routing_key = ?delivery.topic,
                "the limit of {hosts} hosts is reached; allow more with --max-hosts"
            );
        }
        self.dropped += 1;
    }

    fn log_summary(&mut self) {
        let dropped = std::mem::take(&mut self.dropped);
        if dropped > 1 {
            tracing::warn!(dropped, "dropped {dropped} analyses of hosts beyond --max-hosts");
        }
    }
}

fn is_removal(delivery: &Delivery) -> bool {
    Kind::of_key(&delivery.topic) == Some(Kind::Removal)
}

/// Estimates when an analysis that is read late was first received, so that a host that has since
/// gone offline does not look alive. The result is not before `since_ms`, as the host's clock may
/// be wrong.
fn received_before(analysis: &Analysis, since_ms: u64, now_ms: u64) -> u64 {
    analysis.timestamp_ms.clamp(since_ms.min(now_ms), now_ms)
}
