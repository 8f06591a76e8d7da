//! The pipeline alert: one alert for all hosts while nothing can be received from any of them.
//!
//! The *pipeline* is the path of the samples: the broker, the analyzer, and the observer's *link*,
//! which is its connection to the broker. The alert's state is part of the [`Fleet`]. While the
//! alert is raised, no host is reported as offline. A host is *late* if its next sample should have
//! arrived, but it does not count as offline yet.

use resources_model::contract::{AlertKind, EndReason};
use resources_rules::alert_slot::{AlertContext, AlertSlot, Subject};

use super::fleet::Fleet;
use super::hosts::{Hosts, Source};
use super::step::{HUB_HOST, Step};

/// Late hosts are only counted once nothing has been received for this long, as that takes a pass
/// over all hosts.
const STALLED_MS: u64 = 5_000;

/// The broker is probed once nothing has been received for this long, which is before any host can
/// be offline.
const PROBE_AFTER_MS: u64 = 2_000;

/// These notes replace the alert's usual text when the link is the cause, as it is then unknown
/// whether hosts are sending.
const LINK_LOST: &str = "alerting lost its connection to the broker";
const LINK_BACK: &str = "alerting is connected to the broker again";

/// Whether a host is late while no other host sends, so that the broker may be the cause.
pub(super) fn suspects_broker(hosts: &Hosts, fleet: &Fleet, now_ms: u64) -> bool {
    fleet.quiet_ms(now_ms) >= PROBE_AFTER_MS
        && hosts.values().any(|host| host.is_live() && host.is_late(fleet, now_ms))
}

/// Records whether the broker refuses messages, as under a disk or memory alarm.
pub(super) fn set_broker_failing(is_failing: bool, hosts: &Hosts, fleet: &mut Fleet, now_ms: u64) {
    let has_recovered = std::mem::replace(&mut fleet.is_broker_failing, is_failing) && !is_failing;
    // Setting `listening_since_ms` restarts the time after which hosts count as offline, so that
    // they can send again after the broker has recovered. Without a pipeline alert, that is done
    // only once until the next sample arrives. Otherwise a broker that often fails for a moment
    // would hide a dead host.
    let is_first = fleet.listening_since_ms <= fleet.received_ms;
    if has_recovered
        && (fleet.pipeline.is_raised() || (is_first && suspects_broker(hosts, fleet, now_ms)))
    {
        fleet.listening_since_ms = now_ms;
    }
}

/// Records that a current sample has arrived, which clears the alert unless an earlier process has
/// evaluated the sample.
pub(super) fn record_sample(source: Source, was_evaluated: bool, step: &mut Step<'_>) {
    if source == Source::Script {
        // A script's sample only clears the alert on a hub to which no tracker has ever sent, as
        // nothing else could clear it there.
        if !was_evaluated && step.fleet.received_ms == 0 {
            clear(EndReason::Recovered, step);
        }
        return;
    }
    step.fleet.received_ms = step.fleet.received_ms.max(step.now_ms);
    if !was_evaluated && step.fleet.pipeline.is_raised() && step.fleet.link_down_ms.is_none() {
        step.fleet.listening_since_ms = step.now_ms;
        clear(EndReason::Recovered, step);
    }
}

/// Raises the alert if the link is down, or if nothing was received for a while and most hosts are
/// late. A downtime of the observer raises none, as the samples wait in the stream.
pub(super) fn evaluate(hosts: &Hosts, step: &mut Step<'_>) {
    let (rule, now_ms) = (step.rules.pipeline(), step.now_ms);
    let is_long_ago = |since_ms: &u64| now_ms.saturating_sub(*since_ms) >= rule.after_ms;
    if step.fleet.is_pipeline_published && !rule.enabled {
        // The rule was disabled. Readers see the alert end, but it stays raised internally, so that
        // no host is reported as offline instead.
        let raised = step.fleet.pipeline.clone();
        clear(EndReason::RuleRemoved, step);
        (step.fleet.pipeline, step.fleet.is_pipeline_published) = (raised, false);
    }
    let stalled_since_ms =
        stalled_since_ms(hosts, step.fleet, now_ms).filter(|_| !step.fleet.is_catching_up);
    let fleet = &*step.fleet;
    if fleet.pipeline.is_raised()
        && fleet.live <= 1
        && fleet.link_down_ms.is_none()
        && !fleet.is_broker_failing
        && !fleet.is_catching_up
        && is_long_ago(&fleet.listening_since_ms)
        && let Some(reason) = end_without_samples(hosts, fleet, now_ms)
    {
        clear(reason, step);
    }
    if let Some(since_ms) = step.fleet.link_down_ms.or(stalled_since_ms).filter(is_long_ago)
        && hosts.values().any(|host| !host.is_removed() && !host.rules.may_be_off(now_ms))
    {
        raise(since_ms, step);
    }
}

/// The reason to end the alert although no sample has arrived, while at most one host should be
/// sending. `None` if the alert stays.
fn end_without_samples(hosts: &Hosts, fleet: &Fleet, now_ms: u64) -> Option<EndReason> {
    let mut expected = hosts.values().filter(|host| host.is_live() && !host.rules.expected_offline);
    if let Some(host) = expected.clone().find(|host| !host.rules.is_quiet(now_ms)) {
        // A single host may just be offline. Its own alert follows in the same tick.
        let is_replaced = host.has_offline_rule();
        let reason = if is_replaced { EndReason::Replaced } else { EndReason::RuleRemoved };
        return host.is_overdue(fleet, now_ms).then_some(reason);
    }
    if fleet.is_pipeline_of_link {
        Some(EndReason::Recovered)
    } else if expected.next().is_some() || fleet.received_ms == 0 {
        // Either quiet hours have begun, or the alert was taken over from an earlier process and no
        // host is known yet.
        None
    } else if hosts.values().any(|host| host.is_live()) {
        Some(EndReason::RuleRemoved)
    } else if hosts.values().any(|host| host.is_removed()) {
        Some(EndReason::HostRemoved)
    } else if hosts.values().any(|host| host.has_absence_alert()) {
        Some(EndReason::Replaced)
    } else {
        Some(EndReason::Forgotten)
    }
}

/// Since when nothing is received, if at least two and at least half of the hosts are late, or the
/// only host is late while the broker fails. Also updates [`Fleet::live`].
fn stalled_since_ms(hosts: &Hosts, fleet: &mut Fleet, now_ms: u64) -> Option<u64> {
    let since_ms = fleet.received_ms.max(fleet.listening_since_ms);
    if now_ms.saturating_sub(since_ms) < STALLED_MS {
        fleet.live = usize::MAX;
        return None;
    }
    let (mut live_count, mut late_count) = (0, 0);
    for host in hosts.values().filter(|host| host.is_live() && !host.rules.may_be_off(now_ms)) {
        live_count += 1;
        late_count += usize::from(host.is_late(fleet, now_ms));
    }
    fleet.live = live_count;
    let is_blocked = live_count == 1 && late_count == 1 && fleet.is_broker_failing;
    (is_blocked || (late_count >= 2 && late_count * 2 >= live_count)).then_some(since_ms)
}

fn raise(since_ms: u64, step: &mut Step<'_>) {
    let fleet = &mut *step.fleet;
    let is_about_link = fleet.link_down_ms.is_some();
    let was_about_link = std::mem::replace(&mut fleet.is_pipeline_of_link, is_about_link);
    // The cause can change. A link that is cut without a TCP reset looks as if hosts had merely
    // stopped sending, until its heartbeat fails. And samples may still be missing after a lost
    // link is back. The alert is then repeated with the right cause.
    let has_new_cause = is_about_link != was_about_link && fleet.pipeline.is_raised();
    if !fleet.pipeline.is_raised() {
        fleet.is_pipeline_published = step.rules.pipeline().enabled;
    }
    let subject = Subject { note: is_about_link.then_some(LINK_LOST), ..Subject::default() };
    change_alert(step, |alert, context| {
        alert.raise(AlertKind::Pipeline, subject, since_ms, context);
        alert.repeat(subject, has_new_cause.then_some(0), context);
    });
}

fn clear(reason: EndReason, step: &mut Step<'_>) {
    let note = (step.fleet.is_pipeline_of_link && reason.is_recovery()).then_some(LINK_BACK);
    let subject = Subject { note, ..Subject::default() };
    change_alert(step, |alert, context| alert.clear(subject, reason, context));
}

/// Applies `change` to the alert. Its messages are discarded if the alert is not published.
fn change_alert(step: &mut Step<'_>, change: impl FnOnce(&mut AlertSlot, &mut AlertContext<'_>)) {
    let mut discarded = Vec::new();
    let alerts = if step.fleet.is_pipeline_published { &mut *step.alerts } else { &mut discarded };
    change(&mut step.fleet.pipeline, &mut AlertContext::new(&HUB_HOST, step.now_ms, alerts));
}
