//! The responses that help to diagnose one alert, or one range of time.

use resources_history::alerts::{AlertEntry, AlertEpisode};
use resources_history::read::MovedMetrics;
use resources_model::contract::AlertDelivery;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/alerts/{id}`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct AlertReport {
    /// The alert.
    pub alert: AlertEntry,
    /// The last log lines of whatever failed, such as a service, oldest first. Absent for viewers,
    /// because the lines may contain secrets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_lines: Option<Vec<Box<str>>>,
    /// The last 100 finished episodes of the same problem, including episodes of earlier alerts;
    /// the latest first.
    pub episodes: Vec<AlertEpisode>,
    /// The last 100 deliveries of notifications about this alert, the latest first.
    pub deliveries: Vec<AlertDelivery>,
}

/// `GET /api/v1/hosts/{host}/changes`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct HostChanges {
    /// The host's metrics that changed most.
    #[serde(flatten)]
    pub moved: MovedMetrics,
    /// The first 100 alerts of any host or check that began or recurred in the range.
    pub alerts: Vec<AlertEntry>,
}
