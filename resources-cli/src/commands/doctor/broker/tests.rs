use super::super::findings::Status;
use super::terms::{NATS, RABBITMQ};
use super::*;

fn part(part: Part, presence: Presence) -> PartState {
    PartState { part, name: "x".to_owned(), presence }
}

fn there(messages: u32, consumers: u32, declaration: Declaration) -> Presence {
    Presence::There { messages, consumers, declaration }
}

fn found(check: impl FnOnce(&mut Findings)) -> Vec<(&'static str, Status)> {
    let mut findings = Findings::default();
    check(&mut findings);
    findings.all().iter().map(|finding| (finding.check, finding.status)).collect()
}

#[test]
fn the_credential_of_a_tracker_is_a_warning() {
    let outcome = |url: &str| found(|f| check_user_name(&BrokerUrl::parse(url).unwrap(), f));
    assert_eq!(outcome("amqp://tracker-web-1:secret@hub"), [("login", Status::Warning)]);
    assert_eq!(outcome("amqp://resources:secret@hub"), []);
    assert_eq!(outcome("amqps://tracker-web-1@hub?auth_mechanism=external"), []);
}

#[test]
fn a_missing_queue_is_wrong_and_a_different_one_a_warning() {
    let outcome =
        |presence| found(|f| check_topology(&[part(Part::Measures, presence)], &[], &RABBITMQ, f));
    assert_eq!(outcome(Presence::Missing), [("topology", Status::Wrong)]);
    assert_eq!(outcome(there(0, 0, Declaration::Same)), [("topology", Status::Ok)]);
    let different = Declaration::Different("x-max-length".to_owned());
    assert_eq!(outcome(there(0, 0, different)), [("topology", Status::Warning)]);
    let forbidden = Declaration::Forbidden("refused".to_owned());
    assert_eq!(outcome(there(0, 0, forbidden)), [("permissions", Status::Warning)]);
    let hidden = Presence::Hidden("refused".to_owned());
    assert_eq!(outcome(hidden), [("permissions", Status::Warning)]);
}

#[test]
fn a_name_without_listeners_is_wrong() {
    let outcome = |presence| {
        let listener = ListenerName::new("pager").unwrap();
        found(|f| check_listeners(&part(Part::Named, presence), &listener, &RABBITMQ, f))
    };
    assert_eq!(outcome(Presence::Missing), [("listeners", Status::Wrong)]);
    let hidden = Presence::Hidden("refused".to_owned());
    assert_eq!(outcome(hidden), [("listeners", Status::Warning)]);
    assert_eq!(outcome(there(9, 0, Declaration::Same)), [("listeners", Status::Wrong)]);
    assert_eq!(outcome(there(9_000, 1, Declaration::Same)), [("listeners", Status::Warning)]);
    let different = Declaration::Different("x-max-length".to_owned());
    assert_eq!(outcome(there(0, 1, different)), [("listeners", Status::Warning)]);
    assert_eq!(outcome(there(9, 1, Declaration::Same)), [("listeners", Status::Ok)]);
}

#[test]
fn measures_without_an_analyzer_are_wrong_and_rejections_a_warning() {
    let outcome = |of, messages, consumers| {
        let presence = there(messages, consumers, Declaration::Same);
        found(|f| check_queues(&[part(of, presence)], &RABBITMQ, f))
    };
    assert_eq!(outcome(Part::Measures, 9, 0), [("analyzers", Status::Wrong)]);
    assert_eq!(outcome(Part::Measures, 0, 0), [], "it may have no leader now");
    assert_eq!(outcome(Part::Measures, 9, 1), [("analyzers", Status::Ok)]);
    assert_eq!(outcome(Part::Measures, 9_000, 1), [("analyzers", Status::Warning)]);
    assert_eq!(outcome(Part::Rejected, 0, 0), [("rejected", Status::Ok)]);
    assert_eq!(outcome(Part::Rejected, 1, 0), [("rejected", Status::Warning)]);
}

#[test]
fn a_hidden_queue_is_not_reported_as_empty() {
    let hidden = || Presence::Hidden("refused".to_owned());
    let parts = [part(Part::Measures, hidden()), part(Part::Rejected, hidden())];
    let mut findings = Findings::default();
    check_queues(&parts, &RABBITMQ, &mut findings);
    for (finding, check) in findings.all().iter().zip(["analyzers", "rejected"]) {
        assert_eq!((finding.check, finding.status), (check, Status::Warning));
        assert!(finding.text.contains("not allowed to see"), "{}", finding.text);
    }
    assert_eq!(findings.all().len(), 2);
}

#[test]
fn a_queue_without_a_leader_is_not_blamed_on_the_analyzers_alone() {
    let advice = |published, terms| {
        let mut findings = Findings::default();
        check_analyzers(Backlog { measures: 0, consumers: 0 }, published, terms, &mut findings);
        let finding = &findings.all()[0];
        assert_eq!(finding.status, Status::Wrong);
        finding.advice.clone().unwrap()
    };
    assert!(!advice(0, &RABBITMQ).contains("leader"));
    assert!(advice(7, &RABBITMQ).contains("has no leader"));
    assert!(advice(7, &NATS).contains("the check `store`"));
}

fn status(check: impl FnOnce(&mut Findings)) -> Status {
    let mut findings = Findings::default();
    check(&mut findings);
    findings.all()[0].status
}

#[test]
fn an_alarm_is_wrong_and_an_unknown_one_a_warning() {
    let outcome =
        |flow: Flow| status(|findings| check_accepts_messages(&flow, None, &RABBITMQ, findings));
    assert_eq!(outcome(Flow::Free), Status::Ok);
    assert_eq!(outcome(Flow::HeldBack("low on memory".to_owned())), Status::Wrong);
    assert_eq!(outcome(Flow::Denied("access refused".to_owned())), Status::Warning);
}

#[test]
fn little_disk_space_is_a_warning_before_there_is_an_alarm() {
    let outcome =
        |mb| status(|findings| check_accepts_messages(&Flow::Free, Some(mb), &RABBITMQ, findings));
    assert_eq!(outcome(20_000), Status::Ok);
    assert_eq!(outcome(300), Status::Warning);
    assert_eq!(outcome(0), Status::Warning);
}

#[test]
fn a_rabbitmq_before_4_0_3_is_a_warning() {
    for (name, version, expected) in [
        ("RabbitMQ", "3.10.8", Status::Warning),
        ("RabbitMQ", "4.0.2+1", Status::Warning),
        ("RabbitMQ", "4.0.3", Status::Ok),
        ("RabbitMQ", "4.1.0-rc.2", Status::Ok),
        ("RabbitMQ", "10.0.0", Status::Ok),
        ("RabbitMQ", "unknown", Status::Ok),
        ("LavinMQ", "2.4.1", Status::Ok),
    ] {
        let mut findings = Findings::default();
        check_product(
            &Product { name: name.to_owned(), version: version.to_owned() },
            &mut findings,
        );
        let finding = &findings.all()[0];
        assert_eq!(finding.status, expected, "{name} {version}");
        assert!(finding.text.contains(version), "{}", finding.text);
    }
}

#[test]
fn a_stream_that_is_down_is_wrong_and_a_missing_permission_a_warning() {
    let outcome = |reason: &str| found(|f| report_unreadable("alerts", "alerts", reason, "", f));
    assert_eq!(outcome("ACCESS_REFUSED"), [("alerts", Status::Warning)]);
    assert_eq!(outcome(&remedy::join("no replica", "add one")), [("reading", Status::Wrong)]);
}
