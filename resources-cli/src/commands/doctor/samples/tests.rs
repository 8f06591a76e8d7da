use resources_core::bus::Message;
use resources_model::contract::{TraceParent, UnreadableCode};
use serde_json::json;

use super::super::findings::{Finding, Status};
use super::*;

const NOW_MS: u64 = 1_800_000_000_000;

fn analysis(host: &str, sampled_ms: u64) -> AnalysisTimes {
    AnalysisTimes { host: host.to_owned(), sampled_ms, received_ms: NOW_MS, interval_ms: 1_000 }
}

fn flow_findings(analyses: &[AnalysisTimes]) -> Vec<(&'static str, Status, String)> {
    let mut findings = Findings::default();
    check_flow(analyses, NOW_MS, &mut findings);
    let parts = |finding: &Finding| {
        let advice = finding.advice.clone().unwrap_or_default();
        (finding.check, finding.status, format!("{} {advice}", finding.text))
    };
    findings.all().iter().map(parts).collect()
}

#[test]
fn new_analyses_are_ok() {
    let found = flow_findings(&[analysis("a", NOW_MS - 90_000), analysis("b", NOW_MS - 300)]);
    assert_eq!((found[0].0, found[0].1), ("flow", Status::Ok));
    assert_eq!((found[1].0, found[1].1), ("clock", Status::Ok));
}

#[test]
fn an_empty_or_old_stream_is_a_warning() {
    assert_eq!(flow_findings(&[])[0].1, Status::Warning);
    let found = flow_findings(&[analysis("a", NOW_MS - 90_000)]);
    assert_eq!(found[0].1, Status::Warning);
    assert!(found[0].2.contains("90 s old"), "{}", found[0].2);
    let slow = AnalysisTimes { interval_ms: 60_000, ..analysis("a", NOW_MS - 90_000) };
    assert_eq!(flow_findings(&[slow])[0].1, Status::Ok);
}

#[test]
fn samples_from_the_future_name_the_wrong_clock() {
    let one = flow_findings(&[
        analysis("a", NOW_MS + 9_000),
        analysis("b", NOW_MS),
        analysis("a", NOW_MS + 9_500),
    ]);
    assert_eq!((one[1].0, one[1].1), ("clock", Status::Wrong));
    assert!(one[1].2.starts_with("a is 9 s ahead") && one[1].2.contains("those hosts"));
    let all = flow_findings(&[analysis("a", NOW_MS + 9_000), analysis("b", NOW_MS + 9_000)]);
    assert!(all[1].2.contains("this host's clock is behind"), "{}", all[1].2);
}

fn status(check: impl FnOnce(&mut Findings)) -> Status {
    let mut findings = Findings::default();
    check(&mut findings);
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
        let found = status(|findings| check_analysed(&received(samples), &analyses, findings));
        assert_eq!(found, expected, "{samples:?} {analyses:?}");
    }
}

fn is_shared(samples: &[(&str, u64)]) -> bool {
    let delivery = |(run, at_ms): &(&str, u64)| {
        let body = json!({
            "host": "web", "run": run, "sequence": at_ms, "cpu_percentage": 1,
            "timestamp_ms": 1_800_000_000_000 + at_ms, "cpu_result": "LOW", "level": "LOW",
        });
        let message =
            Message::json("web.analysis".parse().unwrap(), &body, 1, TraceParent::begin());
        (1, Delivery::from(&message.unwrap()))
    };
    let mut findings = Findings::default();
    check_shared_names(&samples.iter().map(delivery).collect::<Vec<_>>(), &mut findings);
    findings.has(|finding| finding.text.contains("name web"))
}

#[test]
fn one_message_of_each_host_suffices_when_it_has_several_samples() {
    let delivery = |(run, at_ms): (&str, u64)| {
        let body = json!({
            "host": "web", "run": run, "cpu_percentage": 1, "timestamp_ms": at_ms,
            "cpu_result": "LOW", "level": "LOW",
            "earlier": [{"run": run, "cpu_percentage": 1, "timestamp_ms": at_ms - 9}],
        });
        let message =
            Message::json("web.analysis".parse().unwrap(), &body, 1, TraceParent::begin());
        (1, Delivery::from(&message.unwrap()))
    };
    let mut findings = Findings::default();
    check_shared_names(&[("a", 10), ("b", 15)].map(delivery), &mut findings);
    assert!(findings.has(|finding| finding.text.contains("name web")));
}

#[test]
fn two_runs_at_a_time_are_two_hosts_and_a_backlog_is_not() {
    assert!(is_shared(&[("a", 10), ("b", 15), ("a", 20), ("b", 25)]));
    assert!(!is_shared(&[("new", 10), ("old", 1), ("new", 20), ("old", 2)]));
    assert!(!is_shared(&[("a", 10), ("by-hand", 15), ("a", 20)]));
}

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
    check_unreadable(&samples, &mut findings);
    let refused = [Unreadable::from(UnreadableCode::DbusRefused)];
    report_unreadable([("g", &refused[..]), ("slow", &refused[..])].into_iter(), &mut findings);
    let [first, second] = findings.all() else { panic!("{findings:?}") };
    assert!(first.text.starts_with("on a, b, c, d, e and 2 more, failed services"), "{first:?}");
    assert_eq!(first.advice.as_deref(), Some(refused[0].remedy()));
    assert!(second.text.starts_with("on slow, failed services"), "{second:?}");
}
