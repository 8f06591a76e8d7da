//! Judges whether measures are analysed: the broker may hold messages back or refuse some, or an
//! analyzer may hang.

use std::collections::BTreeSet;
use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::inspect::Flow;
use resources_core::bus::{Bus, BusConfig, Pattern, Source};
use resources_core::contract::{Kind, Measure};
use resources_core::service::now_ms;
use resources_model::quantity::size;
use tokio::time::{Instant, timeout_at};

use super::finding::Findings;
use super::flow::AnalysisTimes;
use super::words::{Words, cause_and_remedy};

/// At most this many measures are received.
const MAX_MEASURES: NonZeroU16 = NonZeroU16::new(2_000).expect("above zero");

/// With less free disk space than this, the broker may soon block publishers, as its queues can
/// grow by gigabytes.
const LOW_MB: u64 = 1_000;

/// The measures that were published while [`receive`] was listening.
#[derive(Debug)]
pub(super) struct ReceivedMeasures {
    /// The host and the sampling time of each measure, in order of arrival.
    samples: Vec<(String, u64)>,
    until_ms: u64,
}

impl ReceivedMeasures {
    pub(super) const fn count(&self) -> usize {
        self.samples.len()
    }
}

/// Receives measures during the first half of `watch`, so that their analyses can arrive in the
/// second half. Returns `None` if this user may not subscribe to them.
pub(super) async fn receive(config: &BusConfig, watch: Duration) -> Option<ReceivedMeasures> {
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
pub(super) fn judge(
    measures: &ReceivedMeasures,
    analyses: &[AnalysisTimes],
    findings: &mut Findings,
) {
    let count = measures.count();
    let is_analysed = |(host, sampled_ms): &(String, u64)| {
        analyses.iter().any(|analysis| analysis.host == *host && analysis.sampled_ms >= *sampled_ms)
    };
    // After an outage the analyzers process older measures first, so any new analysis shows that
    // they work.
    let is_busy = analyses.iter().any(|analysis| analysis.received_ms > measures.until_ms);
    let last_analysed = measures.samples.iter().rposition(is_analysed);
    let had_their_turn = &measures.samples[..last_analysed.unwrap_or(0)];
    let mut left_out = had_their_turn.iter().filter(|sample| !is_analysed(sample));
    if count == 0 {
        findings.ok("measures", "no measure was published during the check");
    } else if let Some((host, _)) = left_out.next() {
        let others: BTreeSet<&String> =
            left_out.map(|(other, _)| other).filter(|other| *other != host).collect();
        let others = match others.len() {
            0 => String::new(),
            count => format!(" and {count} other hosts"),
        };
        findings.warning(
            "measures",
            format!(
                "measures of {host}{others} were published but not analysed, although later \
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
            format!("{count} were published, and none was analysed"),
            "read the log of the analyzers, or restart them",
        );
    }
}

/// Checks that the broker accepts messages. `free_mb` is the disk space that it can use before it
/// stops accepting them.
pub(super) fn judge_flow(
    flow: &Flow,
    free_mb: Option<u64>,
    words: &Words,
    findings: &mut Findings,
) {
    let Words { flow_check: check, room, holds_back, make_room, .. } = words;
    let left = |mb: u64| format!("{} of disk space are left", size(mb.saturating_mul(1_000_000)));
    match (flow, free_mb) {
        (Flow::Free, None) => findings.ok(
            check,
            format!("the broker accepts messages; how much {room} is left is unknown here"),
        ),
        (Flow::Free, Some(mb @ LOW_MB..)) => {
            findings.ok(check, format!("the broker accepts messages; {}", left(mb)));
        }
        (Flow::Free, Some(mb)) => findings.warning(
            check,
            format!("only {} until the broker {holds_back}", left(mb)),
            "free disk space on its host",
        ),
        (Flow::HeldBack(reason), _) => {
            let (cause, remedy) = cause_and_remedy(reason, make_room);
            findings.wrong(check, format!("the broker {holds_back}: {cause}"), remedy);
        }
        (Flow::Denied(reason), _) => findings.warning(
            check,
            format!("no permission to check whether the broker {holds_back}: {reason}"),
            "this is expected for a tracker; run this again with an analyzer's credentials",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::super::words::RABBITMQ;
    use super::*;

    fn status(judge: impl FnOnce(&mut Findings)) -> Status {
        let mut findings = Findings::default();
        judge(&mut findings);
        findings.all()[0].status
    }

    #[test]
    fn measures_without_any_analysis_are_wrong() {
        let analysis = |host: &str, sampled_ms, received_ms| AnalysisTimes {
            host: host.to_owned(),
            sampled_ms,
            received_ms,
            interval_ms: 1_000,
        };
        let received = |samples: &[(&str, u64)]| ReceivedMeasures {
            samples: samples.iter().map(|(host, at_ms)| ((*host).to_owned(), *at_ms)).collect(),
            until_ms: 100,
        };
        for (samples, analyses, expected) in [
            (&[][..], vec![], Status::Ok),
            (&[("a", 50)], vec![], Status::Wrong),
            (&[("a", 50)], vec![analysis("a", 50, 60)], Status::Ok),
            (&[("a", 50)], vec![analysis("a", 49, 60), analysis("b", 50, 60)], Status::Wrong),
            (&[("a", 50)], vec![analysis("b", 3, 101)], Status::Ok),
            (&[("a", 50), ("b", 51)], vec![analysis("b", 51, 60)], Status::Warning),
            (&[("a", 50), ("b", 51)], vec![analysis("a", 50, 60)], Status::Ok),
        ] {
            let judged = status(|findings| judge(&received(samples), &analyses, findings));
            assert_eq!(judged, expected, "{samples:?} {analyses:?}");
        }
    }

    #[test]
    fn an_alarm_is_wrong_and_an_unknown_one_a_warning() {
        let judged = |flow: Flow| status(|findings| judge_flow(&flow, None, &RABBITMQ, findings));
        assert_eq!(judged(Flow::Free), Status::Ok);
        assert_eq!(judged(Flow::HeldBack("low on memory".to_owned())), Status::Wrong);
        assert_eq!(judged(Flow::Denied("access refused".to_owned())), Status::Warning);
    }

    #[test]
    fn little_disk_space_is_a_warning_before_there_is_an_alarm() {
        let judged = |mb| status(|findings| judge_flow(&Flow::Free, Some(mb), &RABBITMQ, findings));
        assert_eq!(judged(20_000), Status::Ok);
        assert_eq!(judged(300), Status::Warning);
        assert_eq!(judged(0), Status::Warning);
    }
}
