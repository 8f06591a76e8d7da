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

/// After this long without a fault, an outage must have its alert, unless a backlog lasted longer.
const OUTAGE_NOTICED_AFTER_MS: u64 = RECOVERED_AFTER_MS + COMPARING_MS;

/// An alert that comes this much later than its sample can be sent shows a backlog.
const BEHIND_MS: u64 = 3_000;

/// A backlog that ends later than this after a fault excuses nothing.
const LONGEST_BACKLOG_MS: u64 = 60_000;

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
    send_every: Duration,
    ended_ms: u64,
) -> Verdict {
    let planned = plan.map_or_else(Vec::new, |path| {
        let text = std::fs::read_to_string(path).expect("the list of episodes");
        text.lines().map(|line| serde_json::from_str(line).expect("a line of it")).collect()
    });
    let busy = verify_threshold_alerts(alerts, levels, plan.is_some().then_some(&planned), faults);
    let backlogs = backlogs(alerts, levels, faults, send_every);
    let away = verify_offline_alerts(alerts, &planned, faults, &backlogs, send_every, ended_ms);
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

/// When faults left the observer behind: from each sample that raised or cleared a threshold alert
/// late, to that alert. How long a backlog outlasts its fault depends on the speed of the machine.
fn backlogs(alerts: &Alerts, levels: &Levels, faults: &[Span], send_every: Duration) -> Vec<Span> {
    let mut spans = Vec::new();
    for host in levels.hosts() {
        let episodes = alerts.of(host, AlertKind::Level);
        for (episode, busy) in episodes.iter().zip(levels.busy_times(host)) {
            spans.push((busy.raised_ms, episode.raised.timestamp_ms));
            spans.extend(busy.ended_ms.zip(episode.cleared.as_ref().map(|it| it.timestamp_ms)));
        }
    }
    let late_ms = BEHIND_MS + send_every.as_millis() as u64;
    let late = spans.into_iter().filter(|&(from_ms, until_ms)| {
        from_ms + late_ms < until_ms
            && faults.iter().any(|fault| fault.touches(until_ms - LONGEST_BACKLOG_MS, until_ms))
    });
    late.map(|(from_ms, until_ms)| Span { from_ms, until_ms, starves: false }).collect()
}

/// Each outage must have one alert, unless faults hid it. No other host may be reported offline.
fn verify_offline_alerts(
    alerts: &Alerts,
    planned: &[Planned],
    faults: &[Span],
    backlogs: &[Span],
    send_every: Duration,
    ended_ms: u64,
) -> String {
    // The last samples before an outage wait for one send period, and the observer waits for
    // another.
    let sending_ms = 2 * send_every.as_millis() as u64;
    let noticed_after_ms = OUTAGE_NOTICED_AFTER_MS + sending_ms;
    let noticed_after_backlog_ms = COMPARING_MS + 2 * BEHIND_MS + sending_ms;
    let disturbed = [faults, backlogs].concat();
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
            || backlogs.iter().any(|backlog| backlog.touches(at_ms - BEHIND_MS, at_ms))
    };
    let (mut seen, mut all) = (0, 0);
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
            let must_be_seen = longest_time_without_fault(absence, faults) >= noticed_after_ms
                && longest_time_without_fault(absence, &disturbed) >= noticed_after_backlog_ms;
            let is_seen = alert_count == 1;
            assert!(
                is_seen || !must_be_seen,
                "{absence:?} has no alert; faults {faults:?}; backlogs {backlogs:?}"
            );
            seen += alert_count;
            all += 1;
        }
    }
    let away: Vec<&Planned> = planned.iter().filter(|planned| planned.kind == "away").collect();
    assert_enough("away", seen, &away);
    format!("{seen} of {all} absences have one alert each, the others were hidden by faults")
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
