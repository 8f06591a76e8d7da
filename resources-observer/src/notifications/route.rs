//! Matches an alert against the routes of the rules file, to find its channels and their grouping
//! delays.

use std::ops::RangeInclusive;

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{Alert, AlertMessage, AlertState, Kind, RoutingKey};
use resources_rules::routes::{Gate, taken};
use serde_json::Value;

use crate::defaults::{self, GROUP_MS};
use crate::filter::Filter;

/// One `[[route]]`: the alerts that match `filter` go to the channels `to`.
#[derive(Debug, Clone)]
pub(super) struct Route {
    pub(super) filter: Filter,
    /// The indexes of the channels.
    pub(super) to: Vec<usize>,
    /// How long an alert waits for others, if the route sets that.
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

/// Whether `alert` says that a check, or all checks of a location, have just failed.
fn is_failed_check(alert: &Alert) -> bool {
    (alert.state, alert.repeat) == (AlertState::Raised, None)
        && matches!(AlertSubject::of(alert), AlertSubject::Check(_) | AlertSubject::CutOff)
}

/// Whether `alert` says that something urgent, such as a UPS, has just failed or become worse. An
/// item's alert has a `level` only if it is a mere warning, which is not urgent.
fn is_urgent(alert: &AlertMessage) -> bool {
    let AlertSubject::Item(kind, _) = AlertSubject::of(alert) else { return false };
    (alert.state, alert.level) == (AlertState::Raised, None)
        && (alert.repeat.is_none() || alert.progress().is_worse())
        && defaults::is_urgent(kind)
}

/// A channel that an alert goes to, and how long the alert waits there for others.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Target {
    pub(super) channel: usize,
    pub(super) group_ms: u64,
    /// The wait that is used instead of `group_ms` if another check has just failed and is still
    /// down.
    pub(super) busy_group_ms: u64,
    /// Whether no route sets the wait. Only such a wait may be extended after a host's reboot, to
    /// give the checks that failed with the host time to pass again.
    pub(super) is_flexible: bool,
    /// The `after` of the route.
    pub(super) after_ms: u64,
}

impl Target {
    pub(super) const fn new(channel: usize, group_ms: u64) -> Self {
        Self { channel, group_ms, busy_group_ms: group_ms, is_flexible: false, after_ms: 0 }
    }
}

/// The channels that `alert` goes to. Each is listed once, with its shortest wait.
///
/// A cleared alert takes the routes that it took when it was raised: filters see the values in
/// `raised`, the message that raised it. So a route with `level=HIGH` also gets the message that
/// clears the alert.
pub(super) fn targets(
    routes: &[Route],
    alert: &AlertMessage,
    raised: Option<&AlertMessage>,
) -> Vec<Target> {
    targets_after(routes, &(0..=u64::MAX), alert, raised)
}

/// Like [`targets`], but only for the routes whose `after` is within `waited_ms`.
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
    let gates =
        routes.iter().map(|it| Gate { filter: &it.filter, after_ms: it.after_ms, stop: it.stop });
    for route in taken(gates, &key, &fields, waited_ms).into_iter().map(|at| &routes[at]) {
        for &channel in &route.to {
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
    }
    targets
}

/// Selects the `notified` channels that also get the *end* of the raised `alert`: the message that
/// clears it. They are found by routing the alert as if it were cleared, so that a route with
/// `state=raised` gets no ends.
pub(super) fn end_targets(
    routes: &[Route],
    alert: &AlertMessage,
    notified: &[Target],
) -> Vec<Target> {
    let mut ends = targets(routes, &as_cleared(alert), None);
    ends.retain(|end| notified.iter().any(|target| target.channel == end.channel));
    ends
}

/// A copy of `alert` whose only change is that it is cleared.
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
mod tests;
