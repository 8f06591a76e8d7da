//! One alert for all hosts while nothing can be received from any of them.

use resources_core::contract::{AlertKind, AlertMessage, EndReason};
use resources_rules::alert_slot::{Context, Subject};

use super::{Engine, mark_changed};

/// Hosts are only counted once nothing was received for this long, in milliseconds.
const STALLED_MS: u64 = 5_000;

/// The broker is probed once nothing was received for this long, before a host can be called silent.
const PROBE_AFTER_MS: u64 = 2_000;

/// Without a link nobody knows whether hosts send, so these replace the usual words of the alert.
const LINK_LOST: &str = "alerting lost its connection to the broker";
const LINK_BACK: &str = "alerting is connected to the broker again";

impl Engine {
    /// Whether a host is late while no other one sends, so that the broker may be the cause.
    pub(in crate::alerts) fn suspects_broker(&self, now_ms: u64) -> bool {
        self.fleet.quiet_ms(now_ms) >= PROBE_AFTER_MS
            && self.hosts.values().any(|host| host.is_live() && host.is_late(&self.fleet, now_ms))
    }

    pub(in crate::alerts) const fn has_pipeline_alert(&self) -> bool {
        self.fleet.pipeline.is_raised()
    }

    /// Notes whether the broker takes no messages, as under a disk or memory alarm.
    pub(in crate::alerts) fn broker(&mut self, is_failing: bool, now_ms: u64) {
        let has_recovered =
            std::mem::replace(&mut self.fleet.is_broker_failing, is_failing) && !is_failing;
        // Hosts get time to send again. Without an alert only once, or a broker that often fails for a
        // moment would hide a dead host.
        let is_first = self.fleet.listening_since_ms <= self.fleet.received_ms;
        if has_recovered
            && (self.fleet.pipeline.is_raised() || (is_first && self.suspects_broker(now_ms)))
        {
            self.fleet.listening_since_ms = now_ms;
        }
    }

    /// A host sent something new at `now_ms`.
    pub(super) fn pipeline_works(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        self.fleet.received_ms = self.fleet.received_ms.max(now_ms);
        if self.fleet.pipeline.is_raised() && self.fleet.link_down_ms.is_none() {
            self.fleet.listening_since_ms = now_ms;
            self.clear_pipeline(EndReason::Recovered, now_ms, alerts);
        }
    }

    /// Raises the alert when the link is down, or when nothing was received for a while and most of
    /// several hosts are late. An absence of this program raises none: the samples wait in the stream.
    pub(super) fn judge_pipeline(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        let after_ms = self.rules.pipeline().after_ms;
        let is_long_ago = |since_ms: &u64| now_ms.saturating_sub(*since_ms) >= after_ms;
        if let Some(away_ms) = self.fleet.absence_ms(now_ms) {
            for (name, host) in &mut self.hosts {
                host.resume(away_ms, now_ms);
                mark_changed(&mut self.changed, name, host);
            }
            self.checks.resume(away_ms, now_ms);
        }
        self.fleet.tick(now_ms);
        if self.fleet.is_pipeline_published && !self.rules.pipeline().enabled {
            // It goes on unpublished, so that no host is called silent in its place.
            let raised = self.fleet.pipeline.clone();
            self.clear_pipeline(EndReason::RuleRemoved, now_ms, alerts);
            (self.fleet.pipeline, self.fleet.is_pipeline_published) = (raised, false);
        }
        let stalled_since_ms = self.stalled_since_ms(now_ms).filter(|_| !self.fleet.is_catching_up);
        let fleet = &self.fleet;
        if fleet.pipeline.is_raised()
            && fleet.live <= 1
            && fleet.link_down_ms.is_none()
            && !fleet.is_broker_failing
            && !fleet.is_catching_up
            && is_long_ago(&fleet.listening_since_ms)
            && let Some(reason) = self.end_without_samples(now_ms)
        {
            self.clear_pipeline(reason, now_ms, alerts);
        }
        if let Some(since_ms) = self.fleet.link_down_ms.or(stalled_since_ms).filter(is_long_ago)
            && self.hosts.values().any(|host| !host.is_removed() && !host.rules.may_be_off(now_ms))
        {
            self.raise_pipeline(since_ms, now_ms, alerts);
        }
    }

    /// Why the alert ends although nothing arrives, while at most one host should send; `None` when
    /// it stays.
    fn end_without_samples(&self, now_ms: u64) -> Option<EndReason> {
        let hosts = || self.hosts.values();
        let mut expected = hosts().filter(|host| host.is_live() && !host.rules.expected_offline);
        if let Some(host) = expected.clone().find(|host| !host.rules.is_quiet(now_ms)) {
            // One host alone may be silent itself. Its alert follows in the same tick.
            let is_replaced = host.may_be_called_silent();
            let reason = if is_replaced { EndReason::Replaced } else { EndReason::RuleRemoved };
            return host.is_overdue(&self.fleet, now_ms).then_some(reason);
        }
        if self.fleet.is_pipeline_of_link {
            Some(EndReason::Recovered)
        } else if expected.next().is_some() || self.fleet.received_ms == 0 {
            // Quiet hours began, or the alert was taken over and no host is known yet.
            None
        } else if hosts().any(|host| host.is_live()) {
            Some(EndReason::RuleRemoved)
        } else if hosts().any(|host| host.is_removed()) {
            Some(EndReason::HostRemoved)
        } else if hosts().any(|host| host.has_absence_alert()) {
            Some(EndReason::Replaced)
        } else {
            Some(EndReason::Forgotten)
        }
    }

    /// Since when nothing is received although most of several hosts should have sent, or the only
    /// one while the broker fails.
    fn stalled_since_ms(&mut self, now_ms: u64) -> Option<u64> {
        let since_ms = self.fleet.received_ms.max(self.fleet.listening_since_ms);
        if now_ms.saturating_sub(since_ms) < STALLED_MS {
            self.fleet.live = usize::MAX;
            return None;
        }
        let live = self.hosts.values().filter(|host| host.is_live());
        let live = live.filter(|host| !host.rules.may_be_off(now_ms));
        let (mut live_count, mut late_count) = (0, 0);
        for host in live {
            live_count += 1;
            late_count += usize::from(host.is_late(&self.fleet, now_ms));
        }
        self.fleet.live = live_count;
        let is_held_up = live_count == 1 && late_count == 1 && self.fleet.is_broker_failing;
        (is_held_up || (late_count >= 2 && late_count * 2 >= live_count)).then_some(since_ms)
    }

    fn raise_pipeline(&mut self, since_ms: u64, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        let is_of_link = self.fleet.link_down_ms.is_some();
        let was_of_link = std::mem::replace(&mut self.fleet.is_pipeline_of_link, is_of_link);
        // A link that is cut without a reset looks like a stall until its heartbeat fails, and a
        // stall may outlast a lost link.
        let is_corrected = is_of_link != was_of_link && self.fleet.pipeline.is_raised();
        if !self.fleet.pipeline.is_raised() {
            self.fleet.is_pipeline_published = self.rules.pipeline().enabled;
        }
        let mut unpublished = Vec::new();
        let alerts = if self.fleet.is_pipeline_published { alerts } else { &mut unpublished };
        let context = &mut Context { host: &self.pipeline, now_ms, alerts };
        let note = self.fleet.is_pipeline_of_link.then_some(LINK_LOST);
        let subject = Subject { note, ..Subject::default() };
        self.fleet.pipeline.raise(AlertKind::Pipeline, subject, since_ms, context);
        self.fleet.pipeline.repeat(subject, is_corrected.then_some(0), context);
    }

    pub(super) fn clear_pipeline(
        &mut self,
        reason: EndReason,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let mut unpublished = Vec::new();
        let alerts = if self.fleet.is_pipeline_published { alerts } else { &mut unpublished };
        let context = &mut Context { host: &self.pipeline, now_ms, alerts };
        let note = (self.fleet.is_pipeline_of_link && reason.is_recovery()).then_some(LINK_BACK);
        self.fleet.pipeline.clear(Subject { note, ..Subject::default() }, reason, context);
    }
}
