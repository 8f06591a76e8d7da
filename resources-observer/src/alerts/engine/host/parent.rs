//! A host as a parent, a dependent or a place: since when it is away, and when it was last seen.

use super::Host;
use crate::alerts::engine::fleet::Fleet;
use crate::defaults::{ASSUMED_INTERVAL_MS, PARENT_MARGIN_MS};

/// Which alerts of a host wait, as a parent may be the cause.
#[derive(Debug, Clone, Copy, Default)]
pub(in super::super) struct Held {
    /// That it is silent or stopped.
    pub(in super::super) absence: bool,
    /// That an event is missing.
    pub(in super::super) events: bool,
}

impl Host {
    /// Whether it can be called silent or stopped at all.
    pub(in super::super) const fn has_tracker(&self) -> bool {
        self.run != 0 || self.has_absence_alert()
    }

    /// Since when it is known to be silent or stopped, with or without an alert.
    pub(in super::super) fn absent_since_ms(&self) -> Option<u64> {
        let stopped_ms = self.stopped_ms.map(std::num::NonZeroU64::get);
        self.silent.holds.then_some(self.silent.since_ms).or(stopped_ms)
    }

    /// By when it failed at the latest, if it sends nothing and has no alert for that.
    pub(in super::super) fn failed_ms(&self, fleet: &Fleet, now_ms: u64) -> Option<u64> {
        let period_ms = self.interval_or(0).saturating_add(self.wait_ms());
        let is_away = self.absent_since_ms().is_some() || self.is_late(fleet, now_ms);
        (is_away && !self.has_absence_alert())
            .then(|| self.quiet_since_ms(fleet).saturating_add(period_ms))
    }

    /// Whether it took a sample after `time_ms`, by our clock, and still runs.
    pub(in super::super) fn is_seen_after(&self, time_ms: u64) -> bool {
        let taken_ms = self.timestamp_ms.saturating_add_signed(self.delay_ms.unwrap_or_default());
        taken_ms > time_ms && self.stopped_ms.is_none()
    }

    /// How long after its end an alert says that it is away; 0 if none does.
    pub(in super::super) fn absence_alert_within_ms(&self) -> u64 {
        let is_stopped = self.stopped_ms.is_some();
        let after_ms = match &self.rules.stopped {
            stopped if is_stopped && stopped.enabled && !self.rules.expected_offline => {
                stopped.hold_ms
            }
            _ if !is_stopped && self.may_be_called_silent() => {
                self.silent_after_ms(ASSUMED_INTERVAL_MS)
            }
            _ => return 0,
        };
        after_ms.saturating_add(PARENT_MARGIN_MS)
    }

    /// By how much its next list may be later than the period of that list says.
    pub(in super::super) fn list_slack_ms(&self) -> u64 {
        self.longest_pause_ms().saturating_add(self.wait_ms())
    }
}
