//! Which reactions notify of an alert.

use std::ops::RangeInclusive;

use resources_core::contract::{Alert, AlertMessage, AlertState, Kind, RoutingKey};
use resources_model::alert_subject::AlertSubject;
use serde_json::Value;

use crate::defaults::{self, GROUP_MS};
use crate::filter::Filter;

/// Leads alerts to reactions.
#[derive(Debug, Clone)]
pub(super) struct Route {
    pub(super) filter: Filter,
    /// The indexes of the reactions.
    pub(super) to: Vec<usize>,
    /// How long an alert waits for others, if the file says so.
    pub(super) group_ms: Option<u64>,
    /// How long an alert must stay unacknowledged before it takes this route.
    pub(super) after_ms: u64,
    /// Whether later routes are skipped.
    pub(super) stop: bool,
}

impl Route {
    /// How long an alert that is not urgent waits for others.
    pub(super) fn usual_group_ms(&self) -> u64 {
        self.group_ms.unwrap_or(GROUP_MS)
    }

    fn target(&self, channel: usize, alert: &AlertMessage) -> Target {
        let is_flexible = self.group_ms.is_none();
        let usual = Target { is_flexible, ..Target::new(channel, self.usual_group_ms()) };
        match self.group_ms {
            group_ms if self.after_ms > 0 => {
                Target { after_ms: self.after_ms, ..Target::new(channel, group_ms.unwrap_or(0)) }
            }
            None if is_urgent(alert) => Target::new(channel, 0),
            None if is_failed_check(alert) => Target { group_ms: 0, ..usual },
            _ => usual,
        }
    }
}

/// Whether `alert` says that a check, or all checks of a place, have just failed.
fn is_failed_check(alert: &Alert) -> bool {
    (alert.state, alert.repeat) == (AlertState::Raised, None)
        && matches!(AlertSubject::of(alert), AlertSubject::Check(_) | AlertSubject::CutOff)
}

/// Whether `alert` says that an item of an urgent kind has just failed or become worse. A warning has a level.
fn is_urgent(alert: &AlertMessage) -> bool {
    let AlertSubject::Item(kind, _) = AlertSubject::of(alert) else { return false };
    (alert.state, alert.level) == (AlertState::Raised, None)
        && (alert.repeat.is_none() || alert.progress().is_worse())
        && defaults::is_urgent(kind)
}

/// A reaction that notifies of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Target {
    pub(super) channel: usize,
    pub(super) group_ms: u64,
    /// Its wait while another check is down that has just failed.
    pub(super) busy_group_ms: u64,
    /// Whether no route sets that wait, so that it may be longer after a reboot.
    pub(super) is_flexible: bool,
    /// That of its route.
    pub(super) after_ms: u64,
}

impl Target {
    pub(super) const fn new(channel: usize, group_ms: u64) -> Self {
        Self { channel, group_ms, busy_group_ms: group_ms, is_flexible: false, after_ms: 0 }
    }
}

/// The reactions that notify of `alert`, each once, with its shortest wait.
///
/// A cleared alert takes the routes that it took when it was `raised`: filters see its figures of
/// that time, so that a route with `level=HIGH` also leads to the notification that it is over.
pub(super) fn targets(
    routes: &[Route],
    alert: &AlertMessage,
    raised: Option<&AlertMessage>,
) -> Vec<Target> {
    targets_after(routes, &(0..=u64::MAX), alert, raised)
}

/// The same by the routes whose `after` is within `waited_ms`.
pub(super) fn targets_after(
    routes: &[Route],
    waited_ms: &RangeInclusive<u64>,
    alert: &AlertMessage,
    raised: Option<&AlertMessage>,
) -> Vec<Target> {
    if routes.is_empty() {
        return Vec::new();
    }
    let key = RoutingKey::new(alert.host.clone(), Kind::Alert).to_string();
    let fields = fields(alert, raised);
    let mut targets: Vec<Target> = Vec::new();
    for route in routes {
        if !route.filter.matches(&key, &fields) {
            continue;
        }
        for &channel in route.to.iter().filter(|_| waited_ms.contains(&route.after_ms)) {
            let new = route.target(channel, alert);
            match targets.iter_mut().find(|target| target.channel == channel) {
                Some(known) => {
                    known.group_ms = known.group_ms.min(new.group_ms);
                    known.is_flexible &= new.is_flexible;
                    known.after_ms = known.after_ms.min(new.after_ms);
                    known.busy_group_ms = known.busy_group_ms.min(new.busy_group_ms);
                }
                None => targets.push(new),
            }
        }
        // A route that is still waiting must not keep the alert from everybody else.
        if route.stop && route.after_ms <= *waited_ms.end() {
            break;
        }
    }
    targets
}

/// Of the reactions that `notified` of a raised alert, those that notify of its end: where routes
/// lead the same alert once it is cleared, so that `state=raised` leaves out ends.
pub(super) fn end_targets(
    routes: &[Route],
    alert: &AlertMessage,
    notified: &[Target],
) -> Vec<Target> {
    let mut ends = targets(routes, &as_cleared(alert), None);
    ends.retain(|end| notified.iter().any(|target| target.channel == end.channel));
    ends
}

/// `alert` with all its fields, once it is cleared.
pub(super) fn as_cleared(alert: &AlertMessage) -> AlertMessage {
    let mut end = alert.clone();
    end.state = AlertState::Cleared;
    end
}

/// The fields that filters see.
fn fields(alert: &AlertMessage, raised: Option<&AlertMessage>) -> Value {
    let fields = match (alert.state, raised) {
        (AlertState::Cleared, Some(raised)) => {
            let mut end = as_cleared(raised);
            end.timestamp_ms = alert.timestamp_ms;
            serde_json::to_value(end)
        }
        _ => serde_json::to_value(alert),
    };
    fields.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use resources_core::contract::AlertKind;

    use resources_core::contract::Labels;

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
        let routes =
            [Route { group_ms: None, ..route("", &[0], 0, false) }, route("", &[1], 7, false)];
        assert_eq!(names(&routes, &failed("ups:main"), None), [(0, 0), (1, 7)]);
        let end = Alert { state: AlertState::Cleared, ..failed("ups:main") };
        let of_checks = |it| Alert { host: Alert::CHECKS.parse().unwrap(), ..failed(it) };
        for urgent in [of_checks("check:shop"), failed("cut-off")] {
            let waits = targets(&routes, &urgent.into(), None).into_iter();
            let waits: Vec<_> = waits.map(|it| (it.group_ms, it.busy_group_ms)).collect();
            assert_eq!(waits, [(0, GROUP_MS), (7, 7)]);
        }
        for usual in
            [end, failed("container:ups"), failed("check:shop"), of_checks("certificate:shop")]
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
}
