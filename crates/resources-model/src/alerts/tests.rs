use super::*;
use crate::contract::AlertState;

fn alert(id: &str, host: &str, resource: Option<&str>, kind: AlertKind) -> Alert {
    Alert {
        id: id.into(),
        host: HostName::new(host).unwrap(),
        resource: resource.map(Into::into),
        state: AlertState::Raised,
        kind,
        level: None,
        percentage: None,
        details: None,
        repeat: None,
        since_ms: 1,
        timestamp_ms: 1,
    }
}

fn silent(id: &str) -> Alert {
    alert(id, "web", None, AlertKind::Silent)
}

#[test]
fn an_alert_is_active_from_its_first_message_until_it_is_cleared() {
    let mut alerts = ActiveAlerts::default();
    assert_eq!(alerts.raise(&silent("a")), Raised::New { superseded: None });
    assert!(alerts.insert(silent("a")));
    assert_eq!(alerts.raise(&silent("a")), Raised::Active);
    assert_eq!(alerts.of_host(&silent("a").host).count(), 1);
    assert_eq!(alerts.clear("a"), Cleared::Active(silent("a")));
    assert_eq!(alerts.clear("a"), Cleared::Ended);
    assert_eq!(alerts.raise(&silent("a")), Raised::Ended);
    assert!(alerts.is_empty() && alerts.hosts().next().is_none());
}

#[test]
fn an_alert_that_was_cleared_before_it_was_raised_stays_ended() {
    let mut alerts = ActiveAlerts::<Alert>::default();
    assert_eq!(alerts.clear("a"), Cleared::Unknown);
    assert_eq!(alerts.raise(&silent("a")), Raised::Ended);
}

#[test]
fn a_newer_alert_supersedes_the_one_it_excludes() {
    use AlertKind::{Flapping, Level, Restarted, Silent, Stopped};
    let cpu = Some("cpu");
    for (older, newer, supersedes) in [
        (alert("a", "web", cpu, Level), alert("b", "web", cpu, Flapping), true),
        (alert("a", "web", None, Stopped), alert("b", "web", None, Silent), true),
        (alert("a", "web", None, Silent), alert("b", "web", None, Restarted), false),
        (alert("a", "web", cpu, Level), alert("b", "web", Some("swap"), Level), false),
        (alert("a", "web", cpu, Level), alert("b", "db", cpu, Level), false),
    ] {
        let mut alerts = ActiveAlerts::default();
        alerts.insert(older.clone());
        let superseded = supersedes.then(|| older.clone());
        assert_eq!(alerts.raise(&newer), Raised::New { superseded });
        assert_eq!(alerts.raise(&older) == Raised::Ended, supersedes, "{newer:?}");
    }
}

#[test]
fn active_and_ended_alerts_are_both_limited() {
    let mut alerts = ActiveAlerts::default();
    let numbered = |number: usize| {
        alert(&number.to_string(), &format!("host-{number}"), None, AlertKind::Silent)
    };
    for number in 0..MAX_ACTIVE {
        assert!(alerts.insert(numbered(number)));
    }
    assert!(!alerts.insert(numbered(MAX_ACTIVE)));
    assert!(alerts.insert(numbered(0)), "one that is held is replaced");
    (0..=MAX_ENDED).for_each(|number| drop(alerts.clear(&number.to_string())));
    assert_eq!(alerts.clear("0"), Cleared::Unknown, "the oldest is dropped");
    assert_eq!(alerts.clear(&MAX_ENDED.to_string()), Cleared::Ended);
}
