//! The messages that say whether alerts are being raised and notifications sent.

use resources_model::contract::{ChannelStatus, ConfigError, PendingAlert};
use serde::{Deserialize, Serialize};

/// `GET /api/v1/alerting`: the state of the observer, according to its heartbeats.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Alerting {
    /// Whether the observer's heartbeats arrive.
    pub state: AlertingState,
    /// When the last heartbeat arrived. Present only while `state` is `off`, and only if this
    /// server has received a heartbeat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_sign_ms: Option<u64>,
    /// The state of the notification channels in the last heartbeat, with times by the observer's
    /// clock. Only admins get `last_failure`.
    pub targets: Vec<ChannelStatus>,
    /// The errors in settings files that the last heartbeat reported, if any. Only admins get their
    /// `cause`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mistakes: Option<Vec<ConfigError>>,
    /// The next alerts about CPU, memory, swap or a disk whose hold time was running at the last
    /// heartbeat; at most 32.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending: Option<Vec<PendingAlert>>,
}

/// Whether the observer's heartbeats arrive.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum AlertingState {
    /// The server is not connected to the broker; or it has just started or reconnected, and waits
    /// up to 45 s for a heartbeat.
    #[default]
    Unknown,
    /// Heartbeats arrive.
    On,
    /// No heartbeat has arrived for 45 s, so no alert is raised or cleared.
    Off,
}

impl Alerting {
    /// Removes the causes of failures, because they name servers, receivers and files.
    pub(crate) fn hide_causes(&mut self) {
        self.targets.iter_mut().for_each(|target| target.last_failure = None);
        self.mistakes.iter_mut().flatten().for_each(|error| error.cause = None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_access_link_learns_of_a_configuration_error_but_not_its_cause() {
        let mistakes = Some(vec![ConfigError::new("rules", "/etc/r.toml, line 2", "They stay")]);
        let mut alerting = Alerting { mistakes, ..Alerting::default() };
        alerting.hide_causes();
        let shown = serde_json::to_value(alerting).unwrap();
        assert_eq!(
            shown["mistakes"],
            serde_json::json!([{"settings": "rules", "effect": "They stay"}])
        );
    }
}
