//! The task that turns changes into messages to all browsers, at most one batch per push interval.

use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::service::now_ms;
use resources_store::SteadyClock;
use tokio::time::{Instant, MissedTickBehavior, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use super::{Live, States};
use crate::fleet::Fleet;
use crate::protocol::Message;

/// How often to look for hosts that have sent nothing for long enough to be forgotten.
const FORGET_EVERY: Duration = Duration::from_secs(60);

/// Sends changes to the browsers until `stop`, and forgets hosts from which nothing was
/// received for `forget_after`.
pub(super) async fn run(live: &Live, forget_after: Duration, stop: CancellationToken) {
    let States { mut link, mut history, mut pipeline } = live.states.clone();
    let forget_after_ms = u64::try_from(forget_after.as_millis()).unwrap_or(u64::MAX);
    let mut forget = tokio::time::interval(FORGET_EVERY);
    forget.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut clock = SteadyClock::default();
    let mut pushed_at: Option<Instant> = None;
    // Set while a batch waits for the push interval to pass.
    let mut due: Option<Instant> = None;
    loop {
        let expiry = live
            .fleet(Fleet::next_list_expiry_ms)
            .map(|expiry_ms| sleep(Duration::from_millis(expiry_ms.saturating_sub(now_ms()))));
        tokio::select! {
            () = stop.cancelled() => return,
            () = live.changed.notified(), if due.is_none() => {
                let now = Instant::now();
                due = pushed_at.map(|at| at + live.push_interval).filter(|due| *due > now);
                if due.is_none() {
                    push_batch(live);
                    pushed_at = Some(now);
                }
            }
            Some(()) = OptionFuture::from(due.map(sleep_until)) => {
                due = None;
                push_batch(live);
                pushed_at = Some(Instant::now());
            }
            Some(()) = OptionFuture::from(expiry) => {
                live.state().fleet.expire_lists(now_ms());
                live.changed.notify_one();
            }
            Ok(()) = link.changed() => live.push(|_, number| {
                let link = link.borrow_and_update().clone();
                Some(Message::Link { number, server_time_ms: now_ms(), link })
            }),
            Ok(()) = history.changed() => live.push(|_, number| {
                let history = history.borrow_and_update().clone();
                Some(Message::History { number, server_time_ms: now_ms(), history })
            }),
            Ok(()) = pipeline.changed() => live.push(|_, number| {
                let pipeline = *pipeline.borrow_and_update();
                Some(Message::Pipeline { number, server_time_ms: now_ms(), pipeline })
            }),
            _ = forget.tick() => {
                live.forget_unseen_since(clock.advance(now_ms()).saturating_sub(forget_after_ms));
            }
        }
    }
}

fn push_batch(live: &Live) {
    let server_time_ms = now_ms();
    live.push_changes(server_time_ms);
    live.push_alerts(server_time_ms);
}
