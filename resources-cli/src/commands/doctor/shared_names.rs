//! Names the hosts whose name two machines use.

use std::collections::BTreeMap;

use resources_core::bus::Delivery;
use resources_core::contract::{Analysis, AnalysisMessage, HostName};

use super::finding::Findings;

/// Reports that two hosts use the name `host`, unless that is already reported.
pub(super) fn report(host: &HostName, findings: &mut Findings) {
    let text = format!("two hosts send under the name {host}, so their history is mixed");
    if !findings.has(|finding| finding.text == text) {
        let advice = "give one of them another name, with --host or RESOURCES_HOST of its tracker";
        findings.warning("names", text, advice);
    }
}

/// Finds names that two hosts use, by looking for two tracker runs whose samples overlap in time.
/// This needs neither an observer nor a web server. An earlier run's backlog does not count, as it
/// ends before the next run begins.
pub(super) fn judge(analyses: &[(u64, Delivery)], findings: &mut Findings) {
    let mut hosts: BTreeMap<HostName, BTreeMap<Box<str>, (u64, u64)>> = BTreeMap::new();
    let messages = analyses.iter().flat_map(|(_, it)| AnalysisMessage::decode(&it.topic, &it.body));
    let samples = messages.flat_map(AnalysisMessage::into_samples).map(|sample| sample.analysis);
    for analysis in samples.filter(|analysis| !analysis.has_only_figures()) {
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
            report(&host, findings);
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_core::bus::Message;
    use resources_core::contract::TraceParent;

    use super::*;

    fn is_shared(samples: &[(&str, u64)]) -> bool {
        let delivery = |(run, at_ms): &(&str, u64)| {
            let body = serde_json::json!({
                "host": "web", "run": run, "sequence": at_ms, "cpu_percentage": 1,
                "timestamp_ms": 1_800_000_000_000 + at_ms, "cpu_result": "LOW", "level": "LOW",
            });
            let message =
                Message::json("web.analysis".parse().unwrap(), &body, 1, TraceParent::begin());
            (1, Delivery::from(&message.unwrap()))
        };
        let mut findings = Findings::default();
        judge(&samples.iter().map(delivery).collect::<Vec<_>>(), &mut findings);
        findings.has(|finding| finding.text.contains("name web"))
    }

    #[test]
    fn one_message_of_each_machine_suffices_when_it_has_several_samples() {
        let delivery = |(run, at_ms): (&str, u64)| {
            let body = serde_json::json!({
                "host": "web", "run": run, "cpu_percentage": 1, "timestamp_ms": at_ms,
                "cpu_result": "LOW", "level": "LOW",
                "earlier": [{"run": run, "cpu_percentage": 1, "timestamp_ms": at_ms - 9}],
            });
            let message =
                Message::json("web.analysis".parse().unwrap(), &body, 1, TraceParent::begin());
            (1, Delivery::from(&message.unwrap()))
        };
        let mut findings = Findings::default();
        judge(&[("a", 10), ("b", 15)].map(delivery), &mut findings);
        assert!(findings.has(|finding| finding.text.contains("name web")));
    }

    #[test]
    fn two_runs_at_a_time_are_two_machines_and_a_backlog_is_not() {
        assert!(is_shared(&[("a", 10), ("b", 15), ("a", 20), ("b", 25)]));
        assert!(!is_shared(&[("new", 10), ("old", 1), ("new", 20), ("old", 2)]));
        assert!(!is_shared(&[("a", 10), ("by-hand", 15), ("a", 20)]));
    }
}
