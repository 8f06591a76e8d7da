use resources_model::contract::AlertKind;

use resources_model::contract::Labels;

use super::*;
use crate::notifications::notification::Notification;

fn route(filter: &str, to: &[usize], group_ms: u64, stop: bool) -> Route {
    let filter = if filter.is_empty() { Filter::default() } else { filter.parse().unwrap() };
    Route { filter, to: to.to_vec(), group_ms: Some(group_ms), after_ms: 0, stop }
}

fn names(routes: &[Route], alert: &Alert, raised: Option<&Alert>) -> Vec<(usize, u64)> {
    let raised = raised.cloned().map(AlertMessage::from);
    let found = targets(routes, &alert.clone().into(), raised.as_ref());
    found.iter().map(|target| (target.channel, target.group_ms)).collect()
}

#[test]
fn a_ups_on_battery_or_a_check_waits_for_other_alerts_only_if_its_route_says_so() {
    let any = Notification::example("x", 0, None, false).alerts.remove(0).alert.alert;
    let failed = |resource: &str| Alert {
        resource: Some(resource.into()),
        kind: AlertKind::Failed,
        level: None,
        ..any.clone()
    };
    let routes = [Route { group_ms: None, ..route("", &[0], 0, false) }, route("", &[1], 7, false)];
    assert_eq!(names(&routes, &failed("ups:main"), None), [(0, 0), (1, 7)]);
    let end = Alert { state: AlertState::Cleared, ..failed("ups:main") };
    let check_alert = |it| Alert { host: Alert::CHECKS.parse().unwrap(), ..failed(it) };
    for urgent in [check_alert("check:shop"), failed("cut-off")] {
        let waits = targets(&routes, &urgent.into(), None).into_iter();
        let waits: Vec<_> = waits.map(|it| (it.group_ms, it.busy_group_ms)).collect();
        assert_eq!(waits, [(0, GROUP_MS), (7, 7)]);
    }
    for usual in
        [end, failed("container:ups"), failed("check:shop"), check_alert("certificate:shop")]
    {
        assert_eq!(names(&routes, &usual, None), [(0, GROUP_MS), (1, 7)]);
    }
}

#[test]
fn an_alert_takes_every_route_up_to_one_that_stops() {
    let high = Notification::example("x", 0, None, false).alerts.remove(0).alert.alert;
    let low = Alert { level: None, percentage: Some(3.0), ..high.clone() };
    let cleared = Alert { state: AlertState::Cleared, ..low.clone() };
    let routes = [
        route("level=HIGH", &[0], 5, false),
        route("host=example-*", &[1, 0], 3, true),
        route("", &[2], 0, false),
    ];
    assert_eq!(names(&routes, &high, None), [(0, 3), (1, 3)]);
    assert_eq!(names(&routes, &low, None), [(1, 3), (0, 3)]);
    assert_eq!(names(&routes, &cleared, Some(&high)), [(0, 3), (1, 3)], "as it was raised");
    let other = Alert { host: "other".parse().unwrap(), ..low };
    assert_eq!(names(&routes, &other, None), [(2, 0)]);
    let raised_only = [route("state=raised", &[0], 0, false)];
    assert_eq!(names(&raised_only, &cleared, Some(&high)), []);
    assert_eq!(names(&raised_only, &high, None).len(), 1);
}

#[test]
fn a_route_chooses_by_the_labels_that_a_host_had_when_its_alert_was_raised() {
    let plain = Notification::example("x", 0, None, false).alerts.remove(0).alert;
    let mut raised = plain.clone();
    raised.labels = Some(Labels::parse(["role=db", "k8s.io/zone=a"]).unwrap().into());
    let routes = ["labels.role=db", "labels.role=web", "labels.k8s.io/zone=a"];
    let routes: Vec<_> = (0..).zip(routes).map(|(to, it)| route(it, &[to], 0, false)).collect();
    assert!(routes.iter().all(|route| route.filter.check_for(Kind::Alert).is_ok()));
    let expected = [Target::new(0, 0), Target::new(2, 0)];
    assert_eq!(targets(&routes, &raised, None), expected);
    assert_eq!(targets(&routes, &as_cleared(&plain), Some(&raised)), expected);
    assert_eq!(targets(&routes, &plain, None), []);
}
