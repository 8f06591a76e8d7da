//! Decides the status of a host from its alerts. The analyzer's level of usage plays no part: a
//! busy host without an alert is healthy.

use resources_history::alerts::AlertEntry;
use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{AlertKind, Level};
use serde::{Deserialize, Serialize};

/// The status that a host's active alerts give it. Later variants are worse.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum HostStatus {
    /// Something needs attention, but works.
    Warning,
    /// Something is down, has failed, or is beyond its threshold.
    Critical,
    /// The host sends no samples, or its tracker was stopped.
    Offline,
}

impl HostStatus {
    /// The status that `alert` gives its host; `None` between two episodes of a recurring problem.
    pub(crate) fn of(alert: &AlertEntry) -> Option<Self> {
        let is_list = matches!(alert.subject(), AlertSubject::List(_));
        let status = match (alert.kind, alert.level) {
            _ if alert.is_dormant() => return None,
            (AlertKind::Silent | AlertKind::Stopped, _) => Self::Offline,
            // A list that cannot be read is unknown, and not known to have failed.
            _ if is_list => Self::Warning,
            (_, Some(Level::High)) => Self::Critical,
            (AlertKind::Unusual | AlertKind::Restarted | AlertKind::Clock, _) | (_, Some(_)) => {
                Self::Warning
            }
            (_, None) => Self::Critical,
        };
        Some(status)
    }
}

/// What is known about a host now.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct HostFacts {
    pub(crate) alerted: Option<HostStatus>,
    pub(crate) level: Option<Level>,
    pub(crate) is_paused: bool,
    pub(crate) is_late: bool,
    pub(crate) is_often_off: bool,
    /// Whether a service, drive or other item has failed or has a warning.
    pub(crate) has_item_problem: bool,
    /// Whether samples or alerts cannot reach the server.
    pub(crate) is_blocked: bool,
    /// Whether the observer is not known to run.
    pub(crate) is_unwatched: bool,
}

/// The status that users see. The dashboard works it out for itself, as it must also account for
/// its own connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum HostState {
    Ok,
    Warning,
    Critical,
    Offline,
    Unknown,
    Paused,
    Off,
}

impl HostFacts {
    pub(crate) fn state(self) -> HostState {
        let is_late = self.is_late && !self.is_blocked;
        let is_evaluated = self.level.is_some_and(|it| it != Level::High || !self.is_unwatched);
        match self.alerted {
            Some(HostStatus::Offline) => HostState::Offline,
            _ if self.is_paused => HostState::Paused,
            Some(HostStatus::Critical) => HostState::Critical,
            _ if is_late && self.is_often_off => HostState::Off,
            _ if is_late => HostState::Unknown,
            Some(HostStatus::Warning) => HostState::Warning,
            None if self.has_item_problem => HostState::Warning,
            None if is_evaluated && !self.is_blocked => HostState::Ok,
            None => HostState::Unknown,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn a_host_has_the_same_state_as_in_the_dashboard() {
        let cases = include_str!("../../../static/src/lib/cases/host-states.json");
        for (facts, state) in serde_json::from_str::<Vec<(HostFacts, _)>>(cases).unwrap() {
            assert_eq!(facts.state(), state, "{facts:?}");
        }
    }

    #[test]
    fn alerts_give_the_same_status_as_in_the_dashboard() {
        let cases = include_str!("../../../static/src/lib/cases/statuses.json");
        for (fields, status) in serde_json::from_str::<Vec<(Value, _)>>(cases).unwrap() {
            let mut alert = json!({"id": "a", "host": "nas", "since_ms": 1, "timestamp_ms": 1});
            alert.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
            assert_eq!(HostStatus::of(&serde_json::from_value(alert).unwrap()), status, "{fields}");
        }
    }
}
