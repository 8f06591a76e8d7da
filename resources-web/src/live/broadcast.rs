//! The task that turns changes into messages to all browsers, at most one batch per push interval.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::service::now_ms;
use resources_store::SteadyClock;
use tokio::time::{Instant, MissedTickBehavior, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use super::message::{ServerMessage, text};
use super::{Live, State, States};
use crate::fleet::Fleet;
use crate::protocol::Message;

/// How often to look for hosts that have sent nothing for long enough to be forgotten.
const FORGET_EVERY: Duration = Duration::from_secs(60);

impl Live {
    /// Sends changes to the browsers until `stop`, and forgets hosts from which nothing was
    /// received for `forget_after`.
    pub(crate) async fn broadcast(
        self: Arc<Self>,
        forget_after: Duration,
        stop: CancellationToken,
    ) {
        let States { mut link, mut history, mut pipeline } = self.states.clone();
        let forget_after_ms = u64::try_from(forget_after.as_millis()).unwrap_or(u64::MAX);
        let mut forget = tokio::time::interval(FORGET_EVERY);
        forget.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut clock = SteadyClock::default();
        let mut pushed_at: Option<Instant> = None;
        // Set while a batch waits for the push interval to pass.
        let mut due: Option<Instant> = None;
        loop {
            let expiry = self
                .fleet(Fleet::next_list_expiry_ms)
                .map(|expiry_ms| sleep(Duration::from_millis(expiry_ms.saturating_sub(now_ms()))));
            tokio::select! {
                () = stop.cancelled() => return,
                () = self.changed.notified(), if due.is_none() => {
                    let now = Instant::now();
                    due = pushed_at.map(|at| at + self.push_interval).filter(|due| *due > now);
                    if due.is_none() {
                        self.push_batch(now_ms());
                        pushed_at = Some(now);
                    }
                }
                Some(()) = OptionFuture::from(due.map(sleep_until)) => {
                    due = None;
                    self.push_batch(now_ms());
                    pushed_at = Some(Instant::now());
                }
                Some(()) = OptionFuture::from(expiry) => {
                    self.state().fleet.expire_lists(now_ms());
                    self.changed.notify_one();
                }
                Ok(()) = link.changed() => self.push(|_, number| {
                    let link = link.borrow_and_update().clone();
                    Some(Message::Link { number, server_time_ms: now_ms(), link })
                }),
                Ok(()) = history.changed() => self.push(|_, number| {
                    let history = history.borrow_and_update().clone();
                    Some(Message::History { number, server_time_ms: now_ms(), history })
                }),
                Ok(()) = pipeline.changed() => self.push(|_, number| {
                    let pipeline = *pipeline.borrow_and_update();
                    Some(Message::Pipeline { number, server_time_ms: now_ms(), pipeline })
                }),
                _ = forget.tick() => {
                    self.forget_unseen_since(clock.follow(now_ms()).saturating_sub(forget_after_ms));
                }
            }
        }
    }

    fn push_batch(&self, server_time_ms: u64) {
        self.push_changes(server_time_ms);
        self.push_alerts(server_time_ms);
    }

    /// Sends every browser the changes of hosts since the last call.
    pub(super) fn push_changes(&self, server_time_ms: u64) {
        self.push(|state, number| {
            let has_changes = state.fleet.has_changes();
            has_changes.then(|| Message::Changes(state.fleet.take_changes(number, server_time_ms)))
        });
    }

    /// Sends every browser the message that `make` returns, if any. `make` may change the state,
    /// and gets the message's number.
    pub(super) fn push(&self, make: impl FnOnce(&mut State, u64) -> Option<ServerMessage>) {
        let end = self.state().push(make);
        if let Some(end) = end {
            self.wake_sessions(end);
        }
    }

    /// Wakes sessions that have read the whole journal, which now reaches to `end` or further.
    pub(super) fn wake_sessions(&self, end: u64) {
        self.end.send_if_modified(|known| {
            let is_new = *known < end;
            *known = end.max(*known);
            is_new
        });
    }

    /// Forgets hosts from which nothing was received since `before_ms`, unless they have an active
    /// alert.
    pub(super) fn forget_unseen_since(&self, before_ms: u64) {
        let mut state = self.state();
        let State { fleet, alerts, .. } = &mut *state;
        let forgotten = fleet.forget_unseen_since(before_ms, |host| alerts.has_alert(host));
        let hosts = fleet.len();
        drop(state);
        if forgotten > 0 {
            self.changed.notify_one();
            tracing::info!(forgotten, hosts, "forgot {forgotten} hosts that sent nothing");
        }
    }
}

impl State {
    /// Appends the message that `make` returns, if any, to the journal, and returns the journal's
    /// new end.
    ///
    /// Both happen under one lock. A snapshot between them would contain changes that the journal
    /// still lacks.
    pub(super) fn push(
        &mut self,
        make: impl FnOnce(&mut Self, u64) -> Option<ServerMessage>,
    ) -> Option<u64> {
        let message = make(self, self.journal.next_number())?;
        let end = self.journal.push(text(&message));
        self.drop_old_snapshot();
        Some(end)
    }
}
