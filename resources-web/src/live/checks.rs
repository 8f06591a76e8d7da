//! Notifies all browsers when a vote on a check has changed.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::mem::discriminant;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::bus::LinkState;
use resources_core::checks::Verdict;
use resources_core::service::now_ms;
use tokio::time::sleep;

use super::Live;
use crate::checks::Places;
use crate::protocol::{Check, CheckCounts, Message, PipelineState};

/// Least time between two messages about checks.
const PUSH_EVERY: Duration = Duration::from_secs(1);

impl Live {
    /// The places as they are at `now_ms`. They are joined without the lock.
    pub(crate) fn places(&self, now_ms: u64) -> Places {
        let linked_ms = self.states.link.borrow().up_since_ms().unwrap_or_default();
        let (closed, state) = (self.closed_way(), self.state());
        let (all, quorums) = (state.fleet.places(), state.alerts.quorums());
        Places { all, quorums, closed, linked_ms, now_ms }
    }

    /// Why no sample can reach this server, if it knows a reason.
    pub(crate) fn closed_way(&self) -> Option<&'static str> {
        if self.states.link.borrow().state != LinkState::Up {
            return Some("the hub has no connection to its broker");
        }
        let state = self.states.pipeline.borrow().state;
        matches!(state, PipelineState::NoAnalyzer | PipelineState::Stalled)
            .then_some("no analyzer of the hub works")
    }

    /// Sends the counts whenever a vote has changed. Never ends.
    pub(crate) async fn watch_checks(self: Arc<Self>) {
        // All that changes a vote is also a message to browsers, except a place that becomes late.
        let mut messages = self.end.subscribe();
        let (mut known, mut sent) = (Places::default(), fingerprint(&[]));
        loop {
            messages.mark_unchanged();
            let places = self.places(now_ms());
            if !places.is_same(&known) {
                let checks = places.checks();
                let now = fingerprint(&checks);
                if std::mem::replace(&mut sent, now) != now {
                    self.push_checks(&checks);
                }
            }
            known = places;
            sleep(PUSH_EVERY).await;
            let until = |at_ms: u64| sleep(Duration::from_millis(at_ms.saturating_sub(now_ms())));
            tokio::select! {
                _ = messages.changed() => {}
                Some(()) = OptionFuture::from(known.next_late_ms().map(until)) => {}
            }
        }
    }

    fn push_checks(&self, checks: &[Check]) {
        let count = |verdict| checks.iter().map(|it| u32::from(it.verdict == verdict)).sum();
        let [up, down, unknown] = [Verdict::Up, Verdict::Down, Verdict::Unknown].map(count);
        self.push(|state, number| {
            state.checks = CheckCounts { revision: state.checks.revision + 1, up, down, unknown };
            Some(Message::Checks { number, server_time_ms: now_ms(), checks: state.checks })
        });
    }
}

/// Changes with the checks, their places, votes and rules; not with numbers and texts.
fn fingerprint(checks: &[Check]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for check in checks {
        (&check.name, discriminant(&check.verdict), check.places_needed, check.places.len())
            .hash(&mut hasher);
        for place in &check.places {
            (place.host.as_str(), discriminant(&place.vote)).hash(&mut hasher);
        }
    }
    hasher.finish()
}
