//! The *replay* is a second subscription to the broker's stream of analyses (samples with levels),
//! beside the live subscription of `feed`. It reads older analyses: those from the minutes before
//! startup, or from a time when the link (the connection to the broker) was down.
//!
//! With a single subscription the newest analyses would arrive last, seconds later in a large
//! fleet. So the live subscription begins a moment ago, and the replay reads up to that point. The
//! replay starts only once the live subscription has caught up, because the two would slow each
//! other down.

use std::time::Duration;

use resources_core::bus::{Bus, Delivery, Position, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_model::contract::STREAM_PREFETCH;
use tokio::time::Instant;

use crate::fleet::RECENT_MS;

/// The maximum time that the replay waits for the live subscription to catch up.
const LIVE_FIRST: Duration = Duration::from_secs(2);

/// An analysis up to this age counts as current.
const CURRENT_MS: u64 = 1_000;

/// After this many current analyses in a row, the live subscription has caught up. One is not
/// enough, because an old analysis looks current if its host's clock is ahead.
const CAUGHT_UP: u32 = 20;

/// The subscription that reads older analyses.
#[derive(Debug)]
pub(super) struct Replay {
    bus: Bus,
    /// Where the replay begins or continues.
    start: Start,
    /// The earliest time at which the replayed analyses were received.
    since_ms: u64,
    /// Analyses after this offset arrived during an outage of the link.
    missed_after: Option<u64>,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    Waiting { until: Instant, current_in_a_row: u32 },
    Reading(Box<Subscription>),
    Over,
}

impl Stage {
    fn waiting() -> Self {
        Self::Waiting { until: Instant::now() + LIVE_FIRST, current_in_a_row: 0 }
    }
}

impl Replay {
    /// A replay of the last few minutes. The live subscription must already exist.
    pub(super) fn of_recent_minutes(bus: &Bus) -> Self {
        Self {
            bus: bus.clone(),
            start: Start::Ago(Duration::from_millis(RECENT_MS)),
            since_ms: now_ms().saturating_sub(RECENT_MS),
            missed_after: None,
            stage: Stage::waiting(),
        }
    }

    /// Extends the replay to an outage of the link: everything after `last`, which was read at
    /// `last_ms`.
    pub(super) fn add_outage(&mut self, last: Option<Position>, last_ms: u64) {
        let Some(last) = last else { return };
        if let Stage::Over = self.stage {
            self.start = Start::After(last);
            self.since_ms = last_ms;
            self.missed_after = Some(last.offset);
        } else {
            // A replay that is still running continues up to the new start of the live
            // subscription.
            self.missed_after.get_or_insert(last.offset);
        }
        self.stage = Stage::waiting();
    }

    /// Takes the age of a live analysis, to find out when the live subscription has caught up.
    pub(super) fn record_live_age(&mut self, age_ms: u64) {
        if let Stage::Waiting { current_in_a_row, .. } = &mut self.stage {
            *current_in_a_row = if age_ms < CURRENT_MS { *current_in_a_row + 1 } else { 0 };
            if *current_in_a_row >= CAUGHT_UP {
                self.begin();
            }
        }
    }

    fn begin(&mut self) {
        let analyses = self.bus.subscribe(Source::Analyses(self.start), STREAM_PREFETCH);
        self.stage = Stage::Reading(Box::new(analyses));
    }

    /// The next analysis. Never returns when there is none. Cancel-safe.
    pub(super) async fn next(&mut self) -> Delivery {
        if let Stage::Waiting { until, .. } = self.stage {
            tokio::time::sleep_until(until).await;
            self.begin();
        }
        if let Stage::Reading(analyses) = &mut self.stage
            && let Some(delivery) = analyses.next().await
        {
            return delivery;
        }
        // The bus was closed, which ends the live view too, or the replay is over.
        std::future::pending().await
    }

    /// Whether `delivery` was published during an outage of the link. This server has then never
    /// seen it, and must reject it if it is invalid. Other replayed messages were already rejected
    /// when they arrived.
    pub(super) fn was_missed(&self, delivery: &Delivery) -> bool {
        self.missed_after.is_some() && delivery.offset > self.missed_after
    }

    /// The earliest time at which the replayed analyses were received.
    pub(super) const fn since_ms(&self) -> u64 {
        self.since_ms
    }

    /// Whether `delivery` precedes the live subscription, which begins at `live_offset` if that is
    /// known. If so, this asks the broker for more messages. Otherwise the replay is over.
    pub(super) async fn continues(
        &mut self,
        delivery: &Delivery,
        live_offset: Option<u64>,
    ) -> bool {
        let is_over = live_offset.is_some() && delivery.offset >= live_offset;
        if is_over {
            self.stage = Stage::Over;
        } else if let Stage::Reading(analyses) = &mut self.stage {
            self.start = delivery.position().map_or(self.start, Start::After);
            analyses.acknowledge_through(delivery.receipt).await;
        }
        !is_over
    }
}

#[cfg(test)]
mod tests;
