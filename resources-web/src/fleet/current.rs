//! A copy of one host's current state, from which requests read its metrics without holding the
//! fleet's lock.
//!
//! It combines the newest sample with the data that only some samples carry, such as processes,
//! lists (of containers, services and so on) and custom metrics.

use std::sync::Arc;

use bytes::Bytes;
use resources_model::contract::{Analysis, CustomMetric, HostName, Labels, Level, Process};
use resources_model::metric::{Metric, Sample};

use super::cached_list::{CachedList, insert};
use super::row_metrics::row_metrics;
use crate::protocol::{Detail, HostMetrics, LatestCustomMetric, Metrics, SampleValues};

/// A cheap copy of one host, which can be read while the fleet keeps changing.
#[derive(Debug)]
pub(crate) struct HostSnapshot {
    pub(crate) host: HostName,
    /// Changes whenever any other field does.
    pub(crate) revision: u64,
    pub(crate) received_ms: u64,
    pub(crate) interval_ms: Option<u64>,
    pub(crate) labels: Option<Arc<Labels>>,
    pub(crate) level: Option<Level>,
    /// Whether the observer reports the host as offline. Its level and metrics are then unknown.
    pub(crate) is_offline: bool,
    /// Whether the host is switched off, with the same effect. Only `Live::each_host` sets it.
    pub(crate) is_off: bool,
    /// Only `Live::each_host` sets it.
    pub(crate) display_name: Option<Box<str>>,
    /// Sorted by kind.
    pub(crate) lists: Vec<CachedList>,
    /// The newest analysis, as it arrived.
    pub(super) body: Bytes,
    /// The number of cores to which the load average refers; `None` to use the sample's own.
    pub(super) cores: Option<u16>,
    pub(super) processes: Option<Arc<[Process]>>,
    pub(super) custom_metrics: Vec<LatestCustomMetric>,
}

/// The parsed metrics of a host, except the metrics in its lists.
#[derive(Debug)]
pub(crate) struct ParsedSample {
    analysis: Analysis,
    cores: Option<u16>,
}

impl ParsedSample {
    fn new(mut analysis: Analysis, cores: Option<u16>) -> Self {
        if !analysis.cpu_percentage.is_nan() {
            // Drop the CPU's entry in `resources`. The analyzer has rounded that value, and
            // `cpu_percentage` has the exact one.
            analysis.resources.retain(|resource| &*resource.name != "cpu");
        }
        Self { analysis, cores }
    }

    /// The values as a row of the dashboard's host table has them.
    pub(crate) fn row_metrics(&self, received_ms: u64) -> HostMetrics {
        row_metrics(&self.analysis, received_ms)
    }

    pub(crate) const fn uptime_seconds(&self) -> Option<u64> {
        self.analysis.uptime_seconds
    }

    /// The time between the host's messages, if the tracker states one.
    pub(crate) const fn interval_ms(&self) -> Option<u64> {
        self.analysis.interval_ms
    }

    /// The number of cores to which the load average refers; 0 if that is unknown.
    pub(crate) fn cores(&self) -> u16 {
        let Analysis { system, cores_percentage, .. } = &self.analysis;
        let named = system.as_ref().and_then(|system| system.cores);
        let named = named.unwrap_or(cores_percentage.len() as u64);
        self.cores.unwrap_or_else(|| named.try_into().unwrap_or(u16::MAX))
    }

    pub(crate) fn sample(&self) -> Sample<'_> {
        let sample = Sample::from(&self.analysis);
        self.cores.map_or(sample, |cores| sample.with_cores(cores))
    }
}

impl HostSnapshot {
    /// Parses the newest analysis; `None` while the host is offline or off.
    pub(crate) fn fields(&self) -> Option<ParsedSample> {
        (!self.is_offline && !self.is_off).then(|| self.last_fields()).flatten()
    }

    /// The newest analysis, with the newest processes and custom metrics, even while the host is
    /// offline.
    pub(crate) fn last_analysis(&self) -> Option<Analysis> {
        let mut analysis: Analysis = serde_json::from_slice(&self.body).ok()?;
        analysis.processes = self.processes.as_deref().unwrap_or_default().to_vec();
        let to_sent_form =
            |LatestCustomMetric { name, value, unit, .. }| CustomMetric { name, value, unit };
        analysis.figures = self.custom_metrics.iter().cloned().map(to_sent_form).collect();
        Some(analysis)
    }

    pub(crate) fn last_fields(&self) -> Option<ParsedSample> {
        Some(ParsedSample::new(self.last_analysis()?, self.cores))
    }

    /// Calls `each` with every metric that is known now.
    pub(crate) fn each_metric(&self, mut each: impl FnMut(Metric<'_>)) {
        if let Some(fields) = self.fields() {
            fields.sample().each_metric(&mut each);
        }
        self.lists.iter().for_each(|cached| cached.each_metric(&mut each));
    }

    /// The values of `analysis`, which is one of the host's earlier samples.
    pub(crate) fn values_of(&self, analysis: &Analysis) -> SampleValues {
        let mut metrics = Metrics::new();
        let fields = ParsedSample::new(analysis.clone(), self.cores);
        fields.sample().each_metric(|metric| insert(&mut metrics, metric));
        let values = metrics.into_iter().map(|(name, metric)| (name, metric.value)).collect();
        SampleValues { timestamp_ms: analysis.timestamp_ms, sequence: analysis.sequence, values }
    }

    /// Adds the host's metrics to `detail`, and the lists that changed after the revision `known`.
    pub(crate) fn complete<A>(&self, detail: &mut Detail<A>, known: Option<u64>) {
        detail.metrics = self.last_fields().map(|fields| {
            let mut metrics = Metrics::new();
            fields.sample().each_metric(|metric| insert(&mut metrics, metric));
            metrics
        });
        let kinds: Vec<_> = self.lists.iter().map(|cached| cached.list.kind.clone()).collect();
        let changed = self.lists.iter().filter(|cached| Some(cached.revision) > known);
        let changed: Vec<_> = changed.map(CachedList::message).collect();
        detail.list_kinds = (!kinds.is_empty()).then_some(kinds);
        detail.lists = (!changed.is_empty()).then_some(changed);
    }
}
