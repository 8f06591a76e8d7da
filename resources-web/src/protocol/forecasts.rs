//! Defines the response of `/api/v1/forecasts`.

use resources_model::forecast::DiskForecast;
use serde::Serialize;

/// The disks and pools that are full, or are growing steadily.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema, ts_rs::TS))]
pub struct Forecasts {
    /// The disk that will be full first comes first.
    pub disks: Vec<DiskForecast>,
}
