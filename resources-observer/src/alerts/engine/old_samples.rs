//! Recognizes samples from a part of the stream that was evaluated before. Any host's clock may be
//! wrong, so a sample is compared only with those of its own host.

use resources_model::contract::Analysis;

use super::{Engine, Host};
use crate::defaults::ASSUMED_INTERVAL_MS;

/// How long samples are skipped at most, in case no known host ever sends a newer one.
const MAX_REREAD_MS: u64 = 120_000;

/// What each skipped sample adds to that limit, as a day of samples may take longer to read.
const REREAD_MS_PER_SAMPLE: u64 = 10;

/// A sample whose time is this close to the observer's is probably live.
const LIVE_WITHIN_MS: u64 = 5_000;

impl Engine {
    /// Records that the stream of samples, which was read up to `last_offset`, starts over. The
    /// broker may have lost it, and so the samples that were not read yet. After a power cut it has
    /// lost only the end, and delivers the rest again.
    pub(in crate::alerts) const fn record_lost_samples(&mut self, last_offset: u64, now_ms: u64) {
        self.fleet.rereading_since_ms = Some(now_ms);
        self.fleet.samples_lost_ms = now_ms;
        // A new stream may begin with known samples too, of any age, as trackers resend them. But
        // a newer one follows with a tracker's next interval, long before this offset.
        self.fleet.kept_from_offset = last_offset / 2;
    }

    /// Whether `sample`, at `offset`, is from a shortened stream that is delivered again. The
    /// samples of a tracker's former runs would look like restarts.
    pub(in crate::alerts) fn skips_as_reread(
        &mut self,
        sample: &Analysis,
        offset: Option<u64>,
        now_ms: u64,
    ) -> bool {
        let Some(since_ms) = self.fleet.rereading_since_ms else { return false };
        // A removed host has only the time of its removal, by the observer's clock.
        let host = self.hosts.get(&sample.host).filter(|host| !host.is_removed());
        let known_ms = host.map_or(0, Host::sampled_ms);
        let is_known =
            sample.timestamp_ms <= known_ms || host.is_some_and(|host| host.has_passed(sample));
        let is_newer = sample.run.is_some() && known_ms > 0 && !is_known;
        if is_newer || now_ms.abs_diff(since_ms) > MAX_REREAD_MS {
            self.fleet.rereading_since_ms = None;
            return false;
        }
        if is_live(sample, now_ms) {
            return false;
        }
        if is_known {
            self.fleet.rereading_since_ms = Some(now_ms.min(since_ms + REREAD_MS_PER_SAMPLE));
            if offset >= Some(self.fleet.kept_from_offset) {
                self.fleet.samples_lost_ms = 0;
            }
        }
        true
    }

    /// Whether `sample` may be from before a takeover, although its time is later. For a host with
    /// a wrong clock, only the end of the backlog shows that its samples are new.
    pub(super) fn may_precede_takeover(&self, sample: &Analysis, now_ms: u64) -> bool {
        self.fleet.is_before_takeover(0)
            && (sample.timestamp_ms > now_ms + LIVE_WITHIN_MS
                || self.hosts.get(&sample.host).is_some_and(Host::has_clock_alert))
    }

    /// Whether `sample` may be one of the last before an absence that a predecessor has reported.
    /// Until the backlog is read, only a sample after a gap shows that the host is back.
    pub(super) fn may_precede_adopted_absence(&self, sample: &Analysis, now_ms: u64) -> bool {
        let is_taking_over = self.fleet.predecessor_ms.is_some()
            && now_ms.saturating_sub(self.fleet.adopted_ms) <= MAX_REREAD_MS
            && !self.fleet.has_all_samples(now_ms);
        let may_precede = |host: &Host| match host.sampled_ms() {
            _ if !host.is_reported_absent() => false,
            0 => !is_live(sample, now_ms),
            known_ms => {
                sample.timestamp_ms.abs_diff(known_ms) < host.offline_after_ms(ASSUMED_INTERVAL_MS)
            }
        };
        is_taking_over && self.hosts.get(&sample.host).is_some_and(may_precede)
    }
}

/// Whether `sample` is live, although the newest one of its `host` has a later time. That happens
/// when the host boots with a clock that was set back. Such samples cannot show that other hosts are
/// offline, so they only postpone the pipeline alert for a short time, and do not end it.
pub(super) const fn only_seems_old(sample: &Analysis, host: &Host, now_ms: u64) -> bool {
    is_live(sample, now_ms)
        && host.sampled_ms() > now_ms + LIVE_WITHIN_MS
        && now_ms.saturating_sub(host.received_ms) <= MAX_REREAD_MS
}

const fn is_live(sample: &Analysis, now_ms: u64) -> bool {
    sample.timestamp_ms.abs_diff(now_ms) <= LIVE_WITHIN_MS
}
