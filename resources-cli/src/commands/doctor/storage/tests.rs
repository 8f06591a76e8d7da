use serde_json::json;

use super::super::findings::Status;
use super::*;

fn alert(resource: &str, state: &str, note: &str) -> AlertMessage {
    let alert = json!({
        "id": resource, "host": Alert::PIPELINE, "resource": resource, "kind": "failed",
        "state": state, "since_ms": 1, "timestamp_ms": 2, "note": note,
    });
    serde_json::from_value(alert).unwrap()
}

#[test]
fn raised_alerts_about_the_hub_are_findings_with_their_remedy() {
    let alerts = [
        alert("hub-disk", "raised", "2 GB are free; make room"),
        alert("hub-database", "raised", "a.sqlite is damaged; run `resources repair`"),
        alert("hub-disk", "cleared", ""),
    ];
    let mut findings = Findings::default();
    check_alerts(&alerts, &mut findings);
    let damage = "wrong    database     a.sqlite is damaged; run `resources repair`\n";
    assert_eq!(findings.lines(), damage);
    check_alerts(&alerts[..2], &mut findings);
    let disk = "warning  hub disk     is nearly full: 2 GB are free; make room\n";
    assert_eq!(findings.lines(), [damage, disk].concat());
}

#[test]
fn a_problem_of_any_wording_is_reported_with_its_remedy() {
    let mut findings = Findings::default();
    let text = remedy::join("a.sqlite is corrupt; SQLite says so", "restore it");
    report(StorageProblemKind::Damaged, &text, &mut findings);
    report(StorageProblemKind::Damaged, &text, &mut findings);
    let [finding] = findings.all() else { panic!("{findings:?}") };
    assert_eq!(finding.text, "a.sqlite is corrupt; SQLite says so");
    assert_eq!(finding.advice.as_deref(), Some("restore it"));
}

fn history_status(response: &str) -> Status {
    history_findings(response).all()[0].status
}

fn history_findings(response: &str) -> Findings {
    let mut findings = Findings::default();
    check_history_state(Ok(serde_json::from_str(response).unwrap()), &mut findings);
    findings
}

#[test]
fn history_is_ok_only_when_it_is_on_and_keeps_up() {
    assert_eq!(history_status(r#"{"state":"on","hosts":3,"behind_ms":20}"#), Status::Ok);
    assert_eq!(history_status(r#"{"state":"on","hosts":3,"behind_ms":null}"#), Status::Ok);
    assert_eq!(history_status(r#"{"state":"on","hosts":3,"behind_ms":60000}"#), Status::Warning);
    assert_eq!(history_status(r#"{"state":"off","behind_ms":null}"#), Status::Warning);
    assert_eq!(history_status(r#"{"state":"lagging","reason":"disk full"}"#), Status::Wrong);
}

#[test]
fn the_extent_of_history_is_checked_when_the_server_reports_it() {
    let response = r#"{"state":"on","tiers":[],"is_above_limit":true,"left_out":[]}"#;
    assert_eq!(history_findings(response).all()[1].status, Status::Warning);
    assert_eq!(history_findings(r#"{"state":"on"}"#).all().len(), 1);
}

#[test]
fn how_far_history_is_behind_is_shown_only_when_it_is_known() {
    let text = |response| format!("{:?}", history_findings(response).all()[0]);
    let lagging = text(r#"{"state":"lagging","reason":"another program holds the database"}"#);
    assert!(lagging.contains("is lagging: another program"), "{lagging}");
    assert!(!lagging.contains("behind") && !lagging.contains("room"), "{lagging}");
    let lagging = text(r#"{"state":"lagging","reason":"disk full","behind_ms":7000}"#);
    assert!(lagging.contains("7 s behind: disk full"), "{lagging}");
    let on = text(r#"{"state":"on","hosts":3,"behind_ms":null}"#);
    assert!(on.contains("with nothing new since the server started"), "{on}");
}

fn lines(extent: &HistoryExtent) -> String {
    let mut findings = Findings::default();
    check_history_extent(extent, &mut findings);
    findings.lines()
}

fn left_out(host: &str, reason: LeftOutReason, resource: Option<&str>, count: u32) -> LeftOut {
    let resource = resource.map(Into::into);
    LeftOut { host: host.into(), reason, resource, count, timestamp_ms: 1 }
}

#[test]
fn a_whole_history_within_its_limit_is_no_finding() {
    assert_eq!(lines(&HistoryExtent { max_bytes: Some(1), ..HistoryExtent::default() }), "");
}

#[test]
fn a_migration_is_ok_and_a_history_above_its_limit_is_a_warning() {
    let extent = HistoryExtent {
        migrated_percentage: Some(40),
        is_above_limit: true,
        max_bytes: Some(20_000_000),
        ..HistoryExtent::default()
    };
    assert_eq!(
        lines(&extent),
        "ok       history      is being migrated to a new format in the background: 40%\n\
         warning  history      exceeds its size limit of 19.1 MiB, and the data is too new to delete; \
         raise --history-max-size, or store fewer hosts or metrics\n"
    );
}

#[test]
fn each_reason_for_omitted_samples_is_one_warning_with_its_hosts() {
    let crowd = (1..=6).map(|i| left_out(&format!("h{i}"), LeftOutReason::TooManyHosts, None, i));
    let others = [
        left_out("db", LeftOutReason::TooManyValues, Some("figure:x"), 3),
        left_out("old", LeftOutReason::ImpossibleTime, None, 2),
    ];
    let left_out = crowd.chain(others).collect();
    let text = lines(&HistoryExtent { left_out, ..HistoryExtent::default() });
    let [hosts, time, values] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert!(hosts.starts_with("warning  history      left out 1 sample of h1, 2 "), "{hosts}");
    assert!(hosts.contains("h5 and more from other hosts: "), "{hosts}");
    assert!(hosts.ends_with("; raise --max-hosts"), "{hosts}");
    assert!(time.contains("2 samples of old: their time"), "{time}");
    assert!(values.contains("figure:x and 2 more of db: a sample"), "{values}");
}
