//! Checks the samples that pass through the broker: whether they keep arriving and are analysed,
//! and whether they reveal a wrong clock, a name that two hosts share, or a data source that a
//! tracker cannot read.
//!
//! A *measure* is a sample as a tracker sends it. An analyzer adds the levels, and publishes it as
//! an *analysis*.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::{Bus, BusConfig, Delivery, Pattern, Source};
use resources_core::service::now_ms;
use resources_model::contract::{
    Analysis, AnalysisMessage, Coverage, HostName, Kind, Measure, Unreadable,
};
use resources_model::quantity::counted;
use tokio::time::{Instant, timeout_at};

use super::findings::{Findings, list_some};
use crate::output::were;

/// A host's clock counts as wrong if it is further ahead than this.
const CLOCK_TOLERANCE_MS: u64 = 2_000;

/// Samples count as no longer arriving if the newest analysis is older than this, and also older
/// than three of its host's sampling intervals.
const STOPPED_MS: u64 = 60_000;

/// At most this many measures are received.
const MAX_MEASURES: NonZeroU16 = NonZeroU16::new(2_000).expect("above zero");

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
pub(super) fn analysis_times(received: &[(u64, Delivery)]) -> Vec<AnalysisTimes> {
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
pub(super) fn check_flow(analyses: &[AnalysisTimes], now_ms: u64, findings: &mut Findings) {
    let Some(newest) = analyses.iter().max_by_key(|analysis| analysis.sampled_ms) else {
        findings.warning(
            "flow",
            "the stream contains no analyses",
            "start a tracker and an analyzer, then run this again",
        );
        return;
    };
    let age_ms = now_ms.saturating_sub(newest.sampled_ms);
    if age_ms > STOPPED_MS.max(3 * newest.interval_ms) {
        findings.warning(
            "flow",
            format!("the newest analysis is {} s old (from {})", age_ms / 1000, newest.host),
            "check that trackers are running and can reach the broker, and check this host's clock",
        );
    } else {
        findings.ok("flow", format!("the newest analysis is {} ms old", age_ms));
    }
    check_clocks_ahead(analyses, findings);
}

/// Finds clocks that are ahead. Clocks that are behind cannot be detected here, because an old
/// sample may simply be late.
fn check_clocks_ahead(analyses: &[AnalysisTimes], findings: &mut Findings) {
    let ahead_ms = |analysis: &AnalysisTimes| {
        (analysis.host.clone(), analysis.sampled_ms.saturating_sub(analysis.received_ms))
    };
    let hosts: BTreeMap<String, u64> = analyses.iter().map(ahead_ms).collect();
    let ahead = || hosts.iter().filter(|(_, ahead_ms)| **ahead_ms > CLOCK_TOLERANCE_MS);
    let Some((host, ahead_ms)) = ahead().next() else {
        findings.ok("clock", "no host is ahead of this host's clock");
        return;
    };
    let others = match ahead().count() - 1 {
        0 => String::new(),
        count => format!(", like {}", counted(count, "other host")),
    };
    let text = format!("{host} is {} s ahead of this host's clock{others}", ahead_ms / 1000);
    let advice = if ahead().count() == hosts.len() {
        "most likely this host's clock is behind: check its time service"
    } else {
        "check the time service of those hosts"
    };
    findings.wrong("clock", text, advice);
}

/// The measures that were published while [`receive_measures`] was listening.
#[derive(Debug)]
pub(super) struct ReceivedMeasures {
    /// The host and the sampling time of each measure, in order of arrival.
    samples: Vec<(String, u64)>,
    /// When the listening ended.
    until_ms: u64,
}

impl ReceivedMeasures {
    pub(super) const fn count(&self) -> usize {
        self.samples.len()
    }
}

/// Receives measures during the first half of `watch`, so that their analyses can arrive in the
/// second half. Returns `None` if this user may not subscribe to them.
pub(super) async fn receive_measures(
    config: &BusConfig,
    watch: Duration,
) -> Option<ReceivedMeasures> {
    let end = Instant::now() + watch / 2;
    let pattern = Pattern::new(Kind::Measure.pattern()).ok()?;
    let bus = Bus::open(config.clone());
    let mut measures = bus.subscribe(Source::Patterns(vec![pattern]), MAX_MEASURES);
    let is_listening = timeout_at(end, measures.ready()).await.is_ok_and(|is_ready| is_ready);
    let mut samples = Vec::new();
    while samples.len() < usize::from(MAX_MEASURES.get())
        && let Ok(Some(delivery)) = timeout_at(end, measures.next()).await
    {
        if let Ok(measure) = Measure::decode(&delivery.topic, &delivery.body, now_ms()) {
            samples.push((measure.host.to_string(), measure.timestamp_ms));
        }
    }
    let received = ReceivedMeasures { samples, until_ms: now_ms() };
    bus.close().await;
    is_listening.then_some(received)
}

/// Checks that the received measures were analysed. The broker may have refused some, or an
/// analyzer may hang.
pub(super) fn check_analysed(
    measures: &ReceivedMeasures,
    analyses: &[AnalysisTimes],
    findings: &mut Findings,
) {
    let count = measures.count();
    let is_analysed = |(host, sampled_ms): &(String, u64)| {
        analyses.iter().any(|analysis| analysis.host == *host && analysis.sampled_ms >= *sampled_ms)
    };
    // After an outage, the analyzers work through older measures first, and may not have reached
    // the received ones yet. So any analysis that arrived after the listening ended shows that they
    // are working.
    let is_busy = analyses.iter().any(|analysis| analysis.received_ms > measures.until_ms);
    let last_analysed = measures.samples.iter().rposition(is_analysed);
    let had_their_turn = &measures.samples[..last_analysed.unwrap_or(0)];
    let mut left_out = had_their_turn.iter().filter(|sample| !is_analysed(sample));
    if count == 0 {
        findings.ok("measures", "no measures were published during the check");
    } else if let Some((host, _)) = left_out.next() {
        let others: BTreeSet<&String> =
            left_out.map(|(other, _)| other).filter(|other| *other != host).collect();
        let others = match others.len() {
            0 => String::new(),
            count => format!(" and {}", counted(count, "other host")),
        };
        findings.warning(
            "measures",
            format!(
                "measures from {host}{others} were published but not analysed, although later \
                     ones were"
            ),
            "if this persists, see the logs of their trackers, whose measures the broker may \
             refuse, and of the analyzers, one of which may be stuck",
        );
    } else if is_busy || measures.samples.iter().any(is_analysed) {
        findings.ok("measures", "new measures are being analysed");
    } else {
        findings.wrong(
            "measures",
            format!("{} published, but nothing was analysed", were(count, "measure")),
            "the broker does not store them, or the analyzers hang: read the logs of both",
        );
    }
}

/// Reports that two hosts use the name `host`, unless that is already reported.
pub(super) fn report_shared_name(host: &HostName, findings: &mut Findings) {
    let text = format!("two hosts use the name {host}, so their history is mixed");
    if !findings.has(|finding| finding.text == text) {
        let advice = "give one of them another name, with --host or RESOURCES_HOST of its tracker";
        findings.warning("names", text, advice);
    }
}

/// Finds names that two hosts use. This needs neither an observer nor a web server.
///
/// Each start of a tracker begins a *run*, whose id is in every sample. If the samples of two runs
/// with one host name overlap in time, two trackers use that name. A restarted tracker may still
/// send buffered samples of its previous run, but it is not mistaken for two hosts, because those
/// samples were all taken before the new run began.
pub(super) fn check_shared_names(analyses: &[(u64, Delivery)], findings: &mut Findings) {
    let mut hosts: BTreeMap<HostName, BTreeMap<Box<str>, (u64, u64)>> = BTreeMap::new();
    let messages = analyses.iter().flat_map(|(_, it)| AnalysisMessage::decode(&it.topic, &it.body));
    let samples = messages.flat_map(AnalysisMessage::into_samples).map(|sample| sample.analysis);
    for analysis in samples.filter(|analysis| !analysis.has_only_custom_metrics()) {
        let Analysis { host, run: Some(run), timestamp_ms: at_ms, .. } = analysis else { continue };
        let (first_ms, last_ms) =
            hosts.entry(host).or_default().entry(run).or_insert((at_ms, at_ms));
        (*first_ms, *last_ms) = (at_ms.min(*first_ms), at_ms.max(*last_ms));
    }
    for (host, runs) in hosts {
        // Ignore a run with a single sample, which may have been sent by hand.
        let mut times: Vec<_> = runs.into_values().filter(|(first, last)| first < last).collect();
        times.sort_unstable();
        if times.windows(2).any(|pair| pair[1].0 < pair[0].1) {
            report_shared_name(&host, findings);
        }
    }
}

/// Reports unreadable data sources from each tracker's newest sample in `analyses`. This needs no
/// web server.
pub(super) fn check_unreadable(analyses: &[(u64, Delivery)], findings: &mut Findings) {
    let mut newest: BTreeMap<String, (u64, Coverage)> = BTreeMap::new();
    for (_, Delivery { topic, body, .. }) in analyses {
        let Ok(analysis) = Analysis::decode(topic, body) else { continue };
        let known = newest.entry(analysis.host.to_string()).or_default();
        if !analysis.has_only_custom_metrics() && analysis.timestamp_ms >= known.0 {
            *known = (analysis.timestamp_ms, Coverage::of_body(body));
        }
    }
    report_unreadable(
        newest.iter().map(|(host, (_, coverage))| (&**host, &*coverage.unreadable)),
        findings,
    );
}

/// Reports each unreadable data source once, with the affected hosts and the remedy. Hosts that an
/// earlier call has reported are skipped.
pub(super) fn report_unreadable<'a>(
    hosts: impl Iterator<Item = (&'a str, &'a [Unreadable])>,
    findings: &mut Findings,
) {
    let mut problems: BTreeMap<(String, &str), BTreeSet<&str>> = BTreeMap::new();
    for (host, sources) in hosts.filter(|(_, sources)| !sources.is_empty()) {
        if findings.hosts_with_unreadable.insert(host.to_owned()) {
            for source in sources {
                problems.entry((source.problem(), source.remedy())).or_default().insert(host);
            }
        }
    }
    for ((problem, remedy), hosts) in problems {
        let text = format!("on {}, {problem}", list_some(&Vec::from_iter(hosts)));
        findings.warning("trackers", text, remedy);
    }
}

#[cfg(test)]
mod tests;
