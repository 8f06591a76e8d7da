//! Decodes and validates an [`Analysis`], which is a sample with the level of each resource.

use std::fmt::Display;

use bytes::Bytes;
use serde::Deserialize;
use serde_json::{Map, json};

use super::decode::{host_of, not_null, object};
use super::join::joined;
use super::range::{PERCENTAGE, percentage, snap_to_bounds, text, thresholds};
use super::{Analysis, HostName, Kind, Level, Levels, Measure, Rejection, decode};

impl Analysis {
    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        decode::message(Kind::Analysis, key, body, |analysis: &Self| &analysis.host)?.checked()
    }

    /// Combines `measure` with its `levels`.
    pub(super) fn of(measure: Measure, levels: Levels) -> Self {
        Self {
            cpu_result: levels.cpu_result,
            level: levels.level,
            resources: levels.resources,
            thresholds: levels.thresholds,
            host: measure.host,
            run: measure.run,
            sequence: measure.sequence,
            timestamp_ms: measure.timestamp_ms,
            interval_ms: measure.interval_ms,
            dropped: measure.dropped,
            stopping: measure.stopping,
            cpu_percentage: measure.cpu_percentage,
            cores_percentage: measure.cores_percentage,
            cpu_modes_percentage: measure.cpu_modes_percentage,
            load_average: measure.load_average,
            memory: measure.memory,
            swap: measure.swap,
            disks: measure.disks,
            block_devices: measure.block_devices,
            networks: measure.networks,
            temperatures: measure.temperatures,
            uptime_seconds: measure.uptime_seconds,
            processes: measure.processes,
            failed_services: measure.failed_services,
            figures: measure.figures,
            system: measure.system,
            labels: measure.labels,
        }
    }

    /// Corrects rounding errors, and then validates the analysis.
    pub(super) fn checked(self) -> Result<Self, Rejection> {
        let mut analysis = self;
        let has_usage = !analysis.cpu_percentage.is_nan()
            || !analysis.resources.is_empty()
            || analysis.memory.is_some()
            || !analysis.disks.is_empty();
        if !has_usage && analysis.figures.is_empty() {
            return Err(Rejection::Malformed("missing field `cpu_percentage`".to_owned()));
        }
        analysis.snap_to_bounds();
        let levels = analysis.resources.iter_mut().map(|resource| &mut resource.percentage);
        let thresholds = analysis.thresholds.iter_mut();
        let thresholds = thresholds.flat_map(|pair| [&mut pair.medium, &mut pair.high]);
        snap_to_bounds(levels.chain(thresholds), PERCENTAGE);
        analysis.validate_levels()?;
        analysis.validate()?;
        Ok(analysis)
    }

    /// Like [`decode`](Self::decode), but also accepts a minimal message from another client that
    /// has little more than `cpu_result`. The host is then taken from the routing key, the time
    /// from `received_ms`, and `level` from `cpu_result`. A missing `cpu_percentage` stays unknown,
    /// which is NaN here.
    ///
    /// Also returns the body, completed with the missing host, time and level.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode_received(
        key: &str,
        body: &Bytes,
        received_ms: u64,
    ) -> Result<(Self, Bytes), Rejection> {
        match Self::decode(key, body) {
            // Complete the message and parse it again. This is rare, because analyzers send
            // complete analyses.
            Err(Rejection::Malformed(_)) => {}
            outcome => return outcome.map(|analysis| (analysis, body.clone())),
        }
        let minimal: MinimalAnalysis = object(body)?;
        let mut missing = Map::new();
        if minimal.host.is_none() {
            let host = host_of(key, Kind::Analysis, body)?;
            missing.insert("host".to_owned(), host.as_str().into());
        }
        if minimal.timestamp_ms.is_none() {
            missing.insert("timestamp_ms".to_owned(), received_ms.into());
        }
        if minimal.level.is_none() {
            missing.insert("level".to_owned(), json!(minimal.cpu_result));
        }
        let body = joined(&missing, body)?;
        let analysis = if minimal.cpu_percentage.is_some() {
            Self::decode(key, &body)?
        } else {
            // JSON has no NaN, so parse with a placeholder and replace it afterwards.
            let placeholder = json!({ "cpu_percentage": 0 });
            let analysis = Self::decode(key, &joined(&placeholder, &body)?)?;
            Self { cpu_percentage: f64::NAN, ..analysis }
        };
        Ok((analysis, body.into()))
    }

    fn validate_levels(&self) -> Result<(), Rejection> {
        for (i, resource) in self.resources.iter().enumerate() {
            resource_name(&resource.name, format_args!("resources[{i}].name"))?;
            percentage(resource.percentage, format_args!("resources[{i}].percentage"))?;
        }
        for (i, pair) in self.thresholds.iter().enumerate() {
            resource_name(&pair.resource, format_args!("thresholds[{i}].resource"))?;
            thresholds(pair.medium, pair.high, format_args!("thresholds[{i}]"))?;
        }
        Ok(())
    }
}

/// The fields of a minimal analysis. Only `cpu_result` is required.
#[derive(Deserialize)]
struct MinimalAnalysis {
    #[serde(default, deserialize_with = "not_null")]
    host: Option<HostName>,
    #[serde(default, deserialize_with = "not_null")]
    timestamp_ms: Option<u64>,
    #[serde(default, deserialize_with = "not_null")]
    level: Option<Level>,
    #[serde(default, deserialize_with = "not_null")]
    cpu_percentage: Option<f64>,
    cpu_result: Level,
}

/// Validates a resource name. The limit allows for `disk:` and the longest mount point.
fn resource_name(name: &str, field: impl Display) -> Result<(), Rejection> {
    text(name, 4200, "at most 4200 bytes", field)
}
