//! Compares the alerts with what happened: threshold alerts with the analyses, and offline alerts
//! with the planned outages.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use resources_model::contract::AlertKind;
use serde::Deserialize;

use super::levels::BusyTime;
use super::{AlertEpisode, Alerts, Levels, NOTIFIER_ID_PREFIX};
use crate::faults::{Span, say};
use crate::settings::LONG_RUN;

/// As in [`RULES`](super::RULES).
const OFFLINE_AFTER_MS: u64 = 8_000;

/// That time counts from a host's last sample, which may be this much older than its outage.
const LAST_SEEN_BEFORE_MS: u64 = 1_000;

/// Links reconnect within 5 s of a fault, older samples may arrive after that, and the observer
/// checks for offline hosts once a second.
const RECOVERED_AFTER_MS: u64 = 12_000;

/// After this long without a fault, a busy time must have its alert.
const BUSY_NOTICED_AFTER_MS: u64 = RECOVERED_AFTER_MS + 8_000;

/// After a downtime, the observer compares the hosts' clocks with its own for this long from the end
/// of its backlog, before it reports any host as offline.
const COMPARING_MS: u64 = 30_000;

/// The observer checks once a second, and needs a later sample of another host.
const NOTICE_MS: u64 = 4_000;

/// Engine and notifier may both raise an alert about the pipeline within this time.
const SAME_TICK_MS: u64 = 1_000;

/// A fault's effects last this much longer, while links reconnect and waiting messages are read.
const AFTERMATH_MS: u64 = 30_000;

/// In a long run one in this many planned episodes must have an alert.
const SEEN_OF: usize = 4;

/// A planned episode, as `resources simulate --episode-list` writes it.
#[derive(Debug, Clone, Deserialize)]
struct Planned {
    host: String,
    kind: String,
    from_ms: u64,
    until_ms: u64,
}

/// The result of a run.
#[derive(Debug)]
pub(crate) struct Verdict {
    /// How often the pipeline alert, which covers all hosts, was raised.
    pub(crate) pipeline: usize,
}

/// Panics unless the alerts match what happened. `plan` lists the planned episodes, if any.
/// `faults` are the times at which analyses may not have reached the observer. The trackers were
/// stopped at `ended_ms`.
pub(crate) fn verify(
    alerts: &Alerts,
    levels: &Levels,
    plan: Option<&Path>,
    faults: &[Span],
    calms: &[Span],
    send_every: Duration,
    ended_ms: u64,
) -> Verdict {
    let planned = plan.map_or_else(Vec::new, |path| {
        let text = std::fs::read_to_string(path).expect("the list of episodes");
        text.lines().map(|line| serde_json::from_str(line).expect("a line of it")).collect()
    });
    let busy = verify_threshold_alerts(alerts, levels, plan.is_some().then_some(&planned), faults);
    let away = verify_offline_alerts(alerts, &planned, faults, calms, send_every, ended_ms);
    let pipeline = verify_pipeline_alerts(alerts, faults, ended_ms);
    for ((host, _, kind), episodes) in &alerts.episodes {
        let is_expected = ["Level", "Silent", "Pipeline"].contains(&kind.as_str());
        let is_last = kind == "Stopped" && episodes[0].raised.timestamp_ms >= ended_ms;
        assert!(is_expected || is_last, "nothing like that happened to {host}: {episodes:?}");
    }
    say(&format_args!(
        "alerts: {busy}; {away}; {pipeline} times one alert for all; {} messages came twice",
        alerts.repeated
    ));
    Verdict { pipeline }
}

/// Each busy time must have one alert, which is cleared no earlier than the busy time ends. No
/// other threshold alert may exist.
fn verify_threshold_alerts(
    alerts: &Alerts,
    levels: &Levels,
    planned: Option<&Vec<Planned>>,
    faults: &[Span],
) -> String {
    let mut count = 0;
    let hosts: BTreeSet<&String> =
        levels.hosts().chain(alerts.episodes.keys().map(|(host, ..)| host)).collect();
    for host in hosts {
        let episodes = alerts.of(host, AlertKind::Level);
        let busy_times = levels.busy_times(host);
        let raised: Vec<u64> = episodes.iter().map(|episode| episode.raised.since_ms).collect();
        let expected: Vec<u64> = busy_times.iter().map(|busy| busy.since_ms).collect();
        assert_eq!(raised, expected, "{host}: alerts and busy times");
        for (episode, busy) in episodes.iter().zip(busy_times) {
            let cleared_ms = episode.cleared.as_ref().map(|alert| alert.timestamp_ms);
            assert_eq!(cleared_ms.is_some(), busy.ended_ms.is_some(), "{episode:?} {busy:?}");
            assert!(cleared_ms >= busy.ended_ms, "cleared too early: {episode:?} {busy:?}");
        }
        count += episodes.len();
    }
    let Some(planned) = planned else { return format!("{count} busy times, one alert each") };
    let busy: Vec<&Planned> = planned.iter().filter(|planned| planned.kind == "busy").collect();
    let mut seen = 0;
    for planned in &busy {
        // The alert's start may be counted from before a gap in the samples.
        let is_within =
            |busy: &&BusyTime| (planned.from_ms..planned.until_ms).contains(&busy.raised_ms);
        let alert_count = levels.busy_times(&planned.host).iter().filter(is_within).count();
        let all = alerts.of(&planned.host, AlertKind::Level);
        assert!(alert_count <= 1, "{planned:?} has {alert_count} alerts");
        // An earlier alert stays active if no sample from the calm period arrived.
        let is_still_active = |episode: &AlertEpisode| {
            let cleared_ms = episode.cleared.as_ref().map(|alert| alert.timestamp_ms);
            episode.raised.since_ms < planned.from_ms
                && cleared_ms.is_none_or(|cleared_ms| cleared_ms > planned.from_ms)
        };
        let must_be_seen = longest_time_without_fault(planned, faults) >= BUSY_NOTICED_AFTER_MS
            && !all.iter().any(is_still_active);
        assert!(alert_count == 1 || !must_be_seen, "{planned:?} has no alert; faults {faults:?}");
        seen += alert_count;
    }
    assert_enough("busy", seen, &busy);
    assert_eq!(seen, count, "every alert belongs to a planned episode");
    format!("{seen} of {} busy times have one alert each, the others arrived too late", busy.len())
}

/// When a host that is offline since `from_ms` must have its alert, in a calm period that began at
/// `calm_ms`.
pub(crate) fn offline_due_ms(from_ms: u64, calm_ms: u64, send_every: Duration) -> u64 {
    // The last samples before an outage wait for one send period, the observer waits for another,
    // and the samples of other hosts for a third.
    let sending_ms = 3 * send_every.as_millis() as u64;
    (from_ms + OFFLINE_AFTER_MS).max(calm_ms + COMPARING_MS) + NOTICE_MS + sending_ms
}

/// An outage is *binding* if its alert is due within a calm period. Those must have one alert, and
/// the others at most one. No other host may be reported offline.
fn verify_offline_alerts(
    alerts: &Alerts,
    planned: &[Planned],
    faults: &[Span],
    calms: &[Span],
    send_every: Duration,
    ended_ms: u64,
) -> String {
    let is_binding = |absence: &Planned| {
        calms.iter().any(|calm| {
            // The only fault within a calm period is a stall of the test host.
            let before =
                faults.iter().filter(|it| it.from_ms < absence.until_ms.min(calm.until_ms));
            let calm_ms = before.map(|fault| fault.until_ms).fold(calm.from_ms, u64::max);
            offline_due_ms(absence.from_ms, calm_ms, send_every)
                <= absence.until_ms.min(calm.until_ms)
        })
    };
    let absences_of = |host: &str| {
        let is = |planned: &&Planned| planned.kind == "away" && planned.host == host;
        planned.iter().filter(is).cloned().collect::<Vec<_>>()
    };
    let hosts: BTreeSet<&str> = planned
        .iter()
        .map(|planned| planned.host.as_str())
        .chain(alerts.episodes.keys().map(|(host, ..)| host.as_str()))
        .collect();
    let is_after_a_fault = |at_ms: u64| {
        faults.iter().any(|fault| fault.touches(at_ms.saturating_sub(AFTERMATH_MS), at_ms))
    };
    let (mut seen, mut binding, mut all) = (0, 0, 0);
    for host in hosts {
        let absences = absences_of(host);
        let mut alert_counts = vec![0; absences.len()];
        for episode in alerts.of(host, AlertKind::Silent) {
            let at_ms = episode.raised.timestamp_ms;
            if at_ms >= ended_ms {
                continue;
            }
            // A fault that delays the samples before an outage makes the host appear offline
            // earlier.
            let soonest_ms = if is_after_a_fault(at_ms) { 0 } else { OFFLINE_AFTER_MS };
            // An observer that is behind raises the alert after the outage has ended.
            let index = absences.iter().rposition(|absence| {
                let earliest_ms = absence.from_ms - LAST_SEEN_BEFORE_MS;
                let last_seen_ms = episode.raised.since_ms.clamp(earliest_ms, absence.from_ms);
                absence.from_ms.max(last_seen_ms + soonest_ms) <= at_ms
                    && episode.raised.since_ms < absence.until_ms
                    && (at_ms <= absence.until_ms + 2_000 || is_after_a_fault(at_ms))
            });
            let cleared =
                episode.cleared.as_ref().unwrap_or_else(|| panic!("not cleared: {episode:?}"));
            let Some(index) = index else {
                // All hosts share one connection. When it is too slow, the newest samples go first.
                // These always come from the same hosts, so the others' samples do not arrive.
                let starved = faults
                    .iter()
                    .any(|fault| fault.starves && fault.touches(episode.raised.since_ms, at_ms));
                assert!(starved, "{host} was not away: {episode:?}; {absences:?}; {faults:?}");
                continue;
            };
            // Samples from before the outage that a fault delayed do not clear the alert.
            let is_back = cleared.timestamp_ms >= absences[index].until_ms;
            assert!(is_back, "cleared too early: {episode:?} {absences:?}; faults {faults:?}");
            alert_counts[index] += 1;
        }
        for (absence, alert_count) in absences.iter().zip(alert_counts) {
            assert!(alert_count <= 1, "{absence:?} has {alert_count} alerts");
            if is_binding(absence) {
                assert_eq!(alert_count, 1, "{absence:?} has no alert; calm periods {calms:?}");
                binding += 1;
            }
            seen += alert_count;
            all += 1;
        }
    }
    let away: Vec<&Planned> = planned.iter().filter(|planned| planned.kind == "away").collect();
    assert_enough("away", seen, &away);
    assert!(binding > 0 || planned.is_empty(), "no outage was binding; faults {faults:?}");
    format!("{seen} of {all} outages have one alert each, and {binding} were binding")
}

/// A run in which hardly any planned episode has an alert proves nothing.
fn assert_enough(kind: &str, seen: usize, planned: &[&Planned]) {
    let from_ms = planned.iter().map(|planned| planned.from_ms).min();
    let until_ms = planned.iter().map(|planned| planned.until_ms).max();
    let (Some(from_ms), Some(until_ms)) = (from_ms, until_ms) else { return };
    let is_long = Duration::from_millis(until_ms - from_ms) >= LONG_RUN;
    let floor = if is_long { planned.len().div_ceil(SEEN_OF) } else { 1 };
    assert!(seen >= floor, "only {seen} of {} {kind} episodes have an alert", planned.len());
}

fn longest_time_without_fault(planned: &Planned, faults: &[Span]) -> u64 {
    let mut during: Vec<&Span> =
        faults.iter().filter(|fault| fault.touches(planned.from_ms, planned.until_ms)).collect();
    during.sort_by_key(|fault| fault.from_ms);
    let (mut longest, mut at_ms) = (0, planned.from_ms);
    for fault in during {
        longest = longest.max(fault.from_ms.saturating_sub(at_ms));
        at_ms = at_ms.max(fault.until_ms);
    }
    longest.max(planned.until_ms.saturating_sub(at_ms))
}

/// A pipeline alert is justified only by a fault between all hosts and the observer.
fn verify_pipeline_alerts(alerts: &Alerts, faults: &[Span], ended_ms: u64) -> usize {
    let all = alerts.episodes.values().flatten();
    let episodes: Vec<_> = all
        .filter(|AlertEpisode { raised, .. }| raised.kind == AlertKind::Pipeline)
        .filter(|AlertEpisode { raised, .. }| raised.timestamp_ms < ended_ms)
        .collect();
    for episode in &episodes {
        let raised = &episode.raised;
        let (from_ms, until_ms) = (raised.since_ms - AFTERMATH_MS, raised.timestamp_ms);
        let has_cause = faults.iter().any(|fault| fault.touches(from_ms, until_ms));
        assert!(has_cause, "no fault explains {episode:?}");
        let cleared =
            episode.cleared.as_ref().unwrap_or_else(|| panic!("not cleared: {episode:?}"));
        if !raised.id.starts_with(NOTIFIER_ID_PREFIX) {
            let during = raised.timestamp_ms + SAME_TICK_MS..cleared.timestamp_ms;
            let second = episodes.iter().find(|other| during.contains(&other.raised.timestamp_ms));
            assert!(second.is_none(), "{second:?} during {episode:?}");
        }
    }
    episodes.len()
}
