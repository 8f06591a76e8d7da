//! Judges how old the newest analysis is, and whether clocks agree.

use std::collections::BTreeMap;

use resources_core::bus::Delivery;
use resources_core::contract::Analysis;

use super::finding::Findings;

/// A host's clock counts as wrong if it is further ahead than this.
const CLOCK_TOLERANCE_MS: u64 = 2_000;

/// The flow has stopped if the newest analysis is older than this, and older than three intervals.
const STOPPED_MS: u64 = 60_000;

/// The times of one analysis, in milliseconds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct AnalysisTimes {
    pub(super) host: String,
    /// When it was sampled, by its host's clock.
    pub(super) sampled_ms: u64,
    /// When it was received, by this host's clock.
    pub(super) received_ms: u64,
    pub(super) interval_ms: u64,
}

/// The times of the analyses among `received`.
pub(super) fn times(received: &[(u64, Delivery)]) -> Vec<AnalysisTimes> {
    received
        .iter()
        .filter_map(|(received_ms, delivery)| {
            let analysis = Analysis::decode(&delivery.topic, &delivery.body).ok()?;
            Some(AnalysisTimes {
                host: analysis.host.to_string(),
                sampled_ms: analysis.timestamp_ms,
                received_ms: *received_ms,
                interval_ms: analysis.interval_ms.unwrap_or(0),
            })
        })
        .collect()
}

/// Checks the age of the newest analysis, and the hosts' clocks.
pub(super) fn judge(analyses: &[AnalysisTimes], now_ms: u64, findings: &mut Findings) {
    let Some(newest) = analyses.iter().max_by_key(|analysis| analysis.sampled_ms) else {
        findings.warning(
            "flow",
            "the stream holds no analysis",
            "start a tracker and an analyzer, then run this again",
        );
        return;
    };
    let age_ms = now_ms.saturating_sub(newest.sampled_ms);
    if age_ms > STOPPED_MS.max(3 * newest.interval_ms) {
        findings.warning(
            "flow",
            format!("the newest analysis is {} s old, of {}", age_ms / 1000, newest.host),
            "check that trackers run and reach the broker, and the clock of this host",
        );
    } else {
        findings.ok("flow", format!("the newest analysis is {} ms old", age_ms));
    }
    judge_clocks(analyses, findings);
}

/// Finds clocks that are ahead. Clocks that are behind cannot be detected here, because an old
/// sample may simply be late.
fn judge_clocks(analyses: &[AnalysisTimes], findings: &mut Findings) {
    let ahead_ms = |analysis: &AnalysisTimes| {
        (analysis.host.clone(), analysis.sampled_ms.saturating_sub(analysis.received_ms))
    };
    let hosts: BTreeMap<String, u64> = analyses.iter().map(ahead_ms).collect();
    let ahead = || hosts.iter().filter(|(_, ahead_ms)| **ahead_ms > CLOCK_TOLERANCE_MS);
    let Some((host, ahead_ms)) = ahead().next() else {
        findings.ok("clock", "no host is ahead of this host's clock");
        return;
    };
    let text = format!(
        "{} of the hosts are ahead of this host's clock, such as {host} by {} s",
        ahead().count(),
        ahead_ms / 1000
    );
    let advice = if ahead().count() == hosts.len() {
        "most likely this host's clock is behind: check its time service"
    } else {
        "check the time service of those hosts"
    };
    findings.wrong("clock", text, advice);
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

    const NOW_MS: u64 = 1_800_000_000_000;

    fn analysis(host: &str, sampled_ms: u64) -> AnalysisTimes {
        AnalysisTimes { host: host.to_owned(), sampled_ms, received_ms: NOW_MS, interval_ms: 1_000 }
    }

    fn judged(analyses: &[AnalysisTimes]) -> Vec<(&'static str, Status, String)> {
        let mut findings = Findings::default();
        judge(analyses, NOW_MS, &mut findings);
        let parts = |finding: &super::super::finding::Finding| {
            let advice = finding.advice.clone().unwrap_or_default();
            (finding.check, finding.status, format!("{} {advice}", finding.text))
        };
        findings.all().iter().map(parts).collect()
    }

    #[test]
    fn new_analyses_are_ok() {
        let found = judged(&[analysis("a", NOW_MS - 90_000), analysis("b", NOW_MS - 300)]);
        assert_eq!((found[0].0, found[0].1), ("flow", Status::Ok));
        assert_eq!((found[1].0, found[1].1), ("clock", Status::Ok));
    }

    #[test]
    fn an_empty_or_old_stream_is_a_warning() {
        assert_eq!(judged(&[])[0].1, Status::Warning);
        let found = judged(&[analysis("a", NOW_MS - 90_000)]);
        assert_eq!(found[0].1, Status::Warning);
        assert!(found[0].2.contains("90 s old"), "{}", found[0].2);
        let slow = AnalysisTimes { interval_ms: 60_000, ..analysis("a", NOW_MS - 90_000) };
        assert_eq!(judged(&[slow])[0].1, Status::Ok);
    }

    #[test]
    fn samples_from_the_future_name_the_wrong_clock() {
        let one = judged(&[
            analysis("a", NOW_MS + 9_000),
            analysis("b", NOW_MS),
            analysis("a", NOW_MS + 9_500),
        ]);
        assert_eq!((one[1].0, one[1].1), ("clock", Status::Wrong));
        assert!(one[1].2.contains("1 of the hosts") && one[1].2.contains("those hosts"));
        let all = judged(&[analysis("a", NOW_MS + 9_000), analysis("b", NOW_MS + 9_000)]);
        assert!(all[1].2.contains("this host's clock is behind"), "{}", all[1].2);
    }
}
