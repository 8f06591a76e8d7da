//! Names the sources that trackers cannot read, each with its remedy.

use std::collections::{BTreeMap, BTreeSet};

use resources_core::bus::Delivery;
use resources_core::contract::{Analysis, Coverage, Unreadable};

use super::finding::{Findings, some_of};

/// Reports unreadable data sources from each tracker's newest sample in `analyses`. This needs no
/// web server.
pub(super) fn judge_analyses(analyses: &[(u64, Delivery)], findings: &mut Findings) {
    let mut newest: BTreeMap<String, (u64, Coverage)> = BTreeMap::new();
    for (_, Delivery { topic, body, .. }) in analyses {
        let Ok(analysis) = Analysis::decode(topic, body) else { continue };
        let known = newest.entry(analysis.host.to_string()).or_default();
        if !analysis.has_only_figures() && analysis.timestamp_ms >= known.0 {
            *known = (analysis.timestamp_ms, Coverage::of_body(body));
        }
    }
    judge(newest.iter().map(|(host, (_, coverage))| (&**host, &*coverage.unreadable)), findings);
}

/// Reports each unreadable data source once, with the affected hosts and the remedy. Hosts that an
/// earlier call has reported are skipped.
pub(super) fn judge<'a>(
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
        let text = format!("on {}, {problem}", some_of(&Vec::from_iter(hosts)));
        findings.warning("trackers", text, remedy);
    }
}

#[cfg(test)]
mod tests {
    use resources_core::bus::Message;
    use resources_core::contract::{TraceParent, UnreadableCode};
    use serde_json::json;

    use super::*;

    fn sample(host: &str, at_ms: u64, is_refused: bool) -> (u64, Delivery) {
        let unreadable = if is_refused { json!([{"code": "dbus_refused"}]) } else { json!([]) };
        let body = json!({
            "host": host, "timestamp_ms": 1_800_000_000_000 + at_ms, "cpu_percentage": 1,
            "cpu_result": "LOW", "level": "LOW", "coverage": { "unreadable": unreadable },
        });
        let topic = format!("{host}.analysis").parse().unwrap();
        (1, Delivery::from(&Message::json(topic, &body, 1, TraceParent::begin()).unwrap()))
    }

    #[test]
    fn hosts_with_one_problem_share_a_line_and_are_named_once() {
        let mut samples = vec![sample("mended", 2, false), sample("mended", 1, true)];
        samples.extend(["a", "b", "c", "d", "e", "f", "g"].map(|host| sample(host, 1, true)));
        let mut findings = Findings::default();
        judge_analyses(&samples, &mut findings);
        let refused = [Unreadable::from(UnreadableCode::DbusRefused)];
        judge([("g", &refused[..]), ("slow", &refused[..])].into_iter(), &mut findings);
        let [first, second] = findings.all() else { panic!("{findings:?}") };
        assert!(
            first.text.starts_with("on a, b, c, d, e and 2 more, failed services"),
            "{first:?}"
        );
        assert_eq!(first.advice.as_deref(), Some(refused[0].remedy()));
        assert!(second.text.starts_with("on slow, failed services"), "{second:?}");
    }
}
