//! Holds the state of one host, and tracks which parts of it browsers were sent.
//!
//! Browsers get two things about a host: a *row* with its metrics for each new sample, and its
//! *info*, the data that seldom changes, whenever that does change. Its *points* are the CPU values
//! of its sparkline.

use bytes::Bytes;
use resources_history::LatestCustomMetrics;
use resources_model::contract::{AnalysedSample, Analysis, Labels, Level, RuleThreshold};

use super::arrival::{Applied, Insertion, ReceiveTime};
use super::clock::ClockOffset;
use super::current::HostSnapshot;
use super::facts::Facts;
use super::host::{Age, Host};
use super::intermediate::IntermediateSamples;
use super::lists::Lists;
use super::points::Points;
use super::recent::{Recent, RecentSamples, Sample};
use super::row_metrics::row_metrics;
use super::thresholds::{fullest_disk, threshold_of};
use crate::protocol::{
    Changes, Detail, HostMetrics, Info, ItemCounts, LatestCustomMetric, RawAnalysis, Row,
    SERVER_VERSION, Series, Tracker,
};

/// A host's boot time is computed from each sample's timestamp and uptime. It varies a little,
/// because uptimes are in whole seconds and clocks get corrected now and then. So it is sent again
/// only when it changes by more than this.
const BOOTED_ACCURACY_MS: u64 = 5_000;

/// One host.
#[derive(Debug)]
pub(super) struct Entry {
    latest: Host,
    /// The JSON of the sample in `latest`.
    body: Bytes,
    /// The fleet's revision when this host last changed.
    revision: u64,
    metrics: HostMetrics,
    /// The metrics that were last sent; `None` before the first row.
    sent: Option<HostMetrics>,
    /// The number of the message that had the first row.
    introduced_in: u64,
    points: Points,
    recent: Recent,
    pub(super) intermediate: IntermediateSamples,
    facts: Facts,
    custom_metrics: LatestCustomMetrics,
    /// Whether `latest` comes from a script, because the host has no tracker.
    has_only_custom_metrics: bool,
    clock: ClockOffset,
    booted_ms: Option<u64>,
    /// The resources that cause the host's level.
    causes: Vec<Box<str>>,
    dropped_samples: u64,
    items: ItemCounts,
    /// Whether the newest sample has failed services.
    pub(super) has_failed_services: bool,
    /// Whether the host is in the fleet's list of changed hosts.
    is_changed: bool,
    /// Whether the next message to browsers must include the host's info.
    is_info_due: bool,
    /// Whether the next message to browsers must include a row.
    is_row_due: bool,
}

impl Entry {
    /// Creates the entry from a host's first analysis.
    pub(super) fn new(
        sample: &AnalysedSample,
        body: &Bytes,
        time: ReceiveTime,
        revision: u64,
    ) -> Self {
        let mut entry = Self {
            latest: Host::new(sample, time.received_ms),
            body: Bytes::new(),
            revision,
            metrics: HostMetrics::new(0, 0),
            sent: None,
            introduced_in: 0,
            points: Points::default(),
            recent: Recent::default(),
            intermediate: IntermediateSamples::default(),
            facts: Facts::default(),
            custom_metrics: LatestCustomMetrics::default(),
            has_only_custom_metrics: false,
            clock: ClockOffset::default(),
            booted_ms: None,
            causes: Vec::new(),
            dropped_samples: 0,
            items: ItemCounts::default(),
            has_failed_services: false,
            is_changed: false,
            is_info_due: true,
            is_row_due: true,
        };
        entry.custom_metrics.update(&sample.analysis);
        entry.apply_newest(sample, body, time, revision);
        entry
    }

    pub(super) const fn latest(&self) -> &Host {
        &self.latest
    }

    pub(super) const fn has_only_custom_metrics(&self) -> bool {
        self.has_only_custom_metrics
    }

    pub(super) fn tracker(&self) -> Option<Tracker> {
        if self.has_only_custom_metrics {
            return Some(Tracker::Absent);
        }
        Tracker::compare(self.facts.tracker_version()?, SERVER_VERSION)
    }

    /// A copy of the host's current state.
    pub(super) fn current(&self, lists: &Lists) -> HostSnapshot {
        let Host { ref host, received_ms, level, timestamp_ms, shared_load, .. } = self.latest;
        let named = self.facts.system.as_ref().and_then(|system| system.cores);
        let cores = named.map(|cores| cores.try_into().unwrap_or(u16::MAX));
        HostSnapshot {
            host: host.clone(),
            revision: self.revision,
            received_ms,
            interval_ms: self.latest.interval_ms,
            labels: self.facts.labels.clone(),
            level,
            is_offline: lists.is_offline(host.as_str()),
            is_off: false,
            display_name: None,
            lists: lists.of(host.as_str()).cloned().collect(),
            body: self.body.clone(),
            // In a container the load may be the underlying host's, so the number of cores that it
            // refers to is unknown, which is written as 0.
            cores: if shared_load { Some(0) } else { cores },
            processes: self.facts.processes.clone(),
            custom_metrics: self.custom_metrics.shown(timestamp_ms).unwrap_or_default(),
        }
    }

    /// Whether the newest sample was taken after `time_ms`, after correcting for a host clock that
    /// is ahead.
    pub(super) fn is_newer_than(&self, time_ms: u64) -> bool {
        let ahead_ms = self.clock.milliseconds().unwrap_or_default().max(0).unsigned_abs();
        self.latest.timestamp_ms.saturating_sub(ahead_ms) > time_ms
    }

    /// Applies a further analysis.
    pub(super) fn apply(
        &mut self,
        sample: &AnalysedSample,
        body: &Bytes,
        time: ReceiveTime,
        revision: u64,
    ) -> Applied {
        let analysis = &sample.analysis;
        // A script's sample never replaces a tracker's sample: it only updates the custom metrics.
        // A tracker's sample always replaces a script's.
        let age = match (self.has_only_custom_metrics, analysis.has_only_custom_metrics()) {
            (false, true) => {
                self.custom_metrics.update(analysis);
                self.revision = revision;
                return Applied::Late { has_changes: true };
            }
            (true, false) => Age::Newer,
            _ => self.latest.age_of(analysis, time.received_ms),
        };
        // Update the custom metrics whatever the sample's age. Several scripts may send in the same
        // millisecond, and a sample that looks like a duplicate then still has new metrics.
        self.custom_metrics.update(analysis);
        match age {
            Age::Same => Applied::Duplicate,
            Age::Newer => {
                self.apply_newest(sample, body, time, revision);
                Applied::Newest
            }
            Age::Older => self.apply_late(analysis, time, revision),
        }
    }

    /// Whether `analysis` and the latest sample come from different tracker processes: the tracker
    /// has restarted, or another host uses the same name.
    pub(super) fn is_of_other_run(&self, analysis: &Analysis) -> bool {
        !self.has_only_custom_metrics
            && !analysis.has_only_custom_metrics()
            && analysis.run != self.latest.run
    }

    /// Makes `sample` the latest one.
    pub(super) fn apply_newest(
        &mut self,
        sample: &AnalysedSample,
        body: &Bytes,
        time: ReceiveTime,
        revision: u64,
    ) {
        let analysis = &sample.analysis;
        self.intermediate.push(sample, revision, time.received_ms);
        self.points.push_newest(analysis.timestamp_ms, analysis.cpu_percentage);
        self.recent.push_newest(Sample::of(analysis));
        self.metrics = row_metrics(analysis, time.received_ms);
        if let Some(read_ms) = time.read_ms {
            self.clock.record(analysis.timestamp_ms, read_ms);
        }
        self.is_info_due |= self.has_only_custom_metrics != analysis.has_only_custom_metrics();
        self.has_only_custom_metrics = analysis.has_only_custom_metrics();
        self.count_dropped(analysis);
        self.update_boot_time(analysis);
        let causes = causes(analysis);
        self.is_info_due |= self.causes != causes;
        self.causes = causes;
        self.is_info_due |= self.facts.update(analysis);
        self.facts.update_processes(analysis);
        let in_info = |host: &Host| {
            (
                host.interval_ms,
                host.sample_interval_ms,
                host.memory.map(|memory| memory.total_bytes),
            )
        };
        self.is_info_due |=
            fullest_disk(&self.latest.resources) != fullest_disk(&analysis.resources);
        let before = in_info(&self.latest);
        self.latest.replace(sample, time.received_ms);
        self.is_info_due |= before != in_info(&self.latest);
        self.is_info_due |= self.latest.late.is_due(time.received_ms);
        self.is_row_due = true;
        self.body = body.clone();
        self.revision = revision;
    }

    fn apply_late(&mut self, analysis: &Analysis, time: ReceiveTime, revision: u64) -> Applied {
        let timestamp_ms = analysis.timestamp_ms;
        let point = self.points.insert_late(timestamp_ms, analysis.cpu_percentage);
        let sample = self.recent.insert_late(Sample::of(analysis));
        let either_is = |insertion| point == insertion || sample == insertion;
        if either_is(Insertion::Duplicate) || either_is(Insertion::Ahead) {
            return Applied::Duplicate;
        }
        // Only some samples carry the labels and system facts. After startup, a late sample may be
        // the first that does, so take them from it.
        if self.facts.are_older_than(analysis) {
            self.is_info_due |= self.facts.update(analysis);
            self.revision = revision;
        }
        // Add the number of samples that the tracker says it has dropped, but never twice. A sample
        // that is read again from the broker's stream (a replay) may have been counted before. It
        // is certainly new only if `points` or `recent` has just inserted it.
        if either_is(Insertion::Inserted) || !time.is_replay() {
            self.count_dropped(analysis);
        }
        if !time.is_replay() {
            self.latest.count_late(timestamp_ms, time.received_ms);
            self.is_info_due |= self.latest.late.is_due(time.received_ms);
        }
        Applied::Late { has_changes: self.is_info_due || point == Insertion::Inserted }
    }

    pub(super) fn restore_custom_metric(&mut self, metric: LatestCustomMetric, revision: u64) {
        self.custom_metrics.restore(metric);
        self.revision = revision;
    }

    /// Records a change of the host's lists.
    pub(super) fn set_items(&mut self, items: ItemCounts, revision: u64) {
        self.is_info_due |= std::mem::replace(&mut self.items, items) != items;
        self.revision = revision;
    }

    pub(super) const fn resend_info(&mut self) {
        self.is_info_due = true;
    }

    fn count_dropped(&mut self, analysis: &Analysis) {
        if let Some(dropped) = analysis.dropped.filter(|dropped| *dropped > 0) {
            self.dropped_samples = self.dropped_samples.saturating_add(dropped);
            self.is_info_due = true;
        }
    }

    fn update_boot_time(&mut self, analysis: &Analysis) {
        let up_ms = analysis.uptime_seconds.map(|seconds| seconds.saturating_mul(1_000));
        let booted_ms = up_ms.map(|up_ms| analysis.timestamp_ms.saturating_sub(up_ms));
        let is_same = match (self.booted_ms, booted_ms) {
            (Some(before), Some(now)) => before.abs_diff(now) <= BOOTED_ACCURACY_MS,
            (before, now) => before == now,
        };
        if !is_same {
            self.booted_ms = booted_ms;
            self.is_info_due = true;
        }
    }

    /// Marks the entry as changed. Returns `false` if it already was.
    pub(super) fn mark_changed(&mut self) -> bool {
        !std::mem::replace(&mut self.is_changed, true)
    }

    /// Whether a browser may know this host.
    pub(super) const fn was_sent(&self) -> bool {
        self.sent.is_some()
    }

    /// Whether a browser with all messages up to `number` knows this host.
    pub(super) const fn was_sent_by(&self, number: u64) -> bool {
        self.was_sent() && self.introduced_in <= number
    }

    /// Adds the unsent changes to `changes`, and marks them as sent.
    pub(super) fn take_changes(&mut self, index: u32, changes: &mut Changes) {
        let at_ms = changes.server_time_ms;
        self.is_changed = false;
        if std::mem::take(&mut self.is_info_due) {
            changes.hosts.push((index, self.info()));
        }
        if std::mem::take(&mut self.is_row_due) {
            let row = match &self.sent {
                None => {
                    self.introduced_in = changes.number;
                    Row::first(&self.metrics, index, at_ms)
                }
                Some(sent) => {
                    Row::since(&self.metrics, sent, index, self.latest.interval_ms, at_ms)
                }
            };
            changes.rows.push(row);
            self.sent = Some(self.metrics);
        }
        // The row already has the newest point.
        let in_row_ms = self.metrics.timestamp_ms();
        let unsent = self.points.take_unsent().filter(|point| point.timestamp_ms() != in_row_ms);
        changes.points.extend(unsent.map(|point| (index, point.timestamp_ms(), point.cpu)));
    }

    pub(super) fn label(&self, name: &str) -> Option<&str> {
        self.facts.labels.as_ref()?.get(name)
    }

    pub(super) fn labels(&self) -> Labels {
        self.facts.labels.as_ref().map(|labels| Labels::clone(labels)).unwrap_or_default()
    }

    /// See [`Info::thresholds`].
    pub(super) fn alert_thresholds(&self, rules: &[RuleThreshold]) -> [Option<f64>; 3] {
        let levels = self.facts.thresholds.as_deref().unwrap_or_default();
        [Some("cpu"), Some("memory"), fullest_disk(&self.latest.resources)]
            .map(|resource| threshold_of(resource?, rules, levels))
    }

    /// The host's data that seldom changes. The fleet adds the display name.
    pub(super) fn info(&self) -> Info {
        Info {
            host: self.latest.host.clone(),
            display_name: None,
            expected_offline: false,
            thresholds: None,
            interval_ms: self.latest.interval_ms,
            sample_interval_ms: self.latest.sample_interval_ms,
            labels: self.facts.labels.clone(),
            memory_total_bytes: self.latest.memory.map(|memory| memory.total_bytes),
            booted_ms: self.booted_ms,
            causes: self.causes.clone(),
            late_samples: self.latest.late.count(),
            late_ms: self.latest.late.last_ms(),
            dropped_samples: (self.dropped_samples > 0).then_some(self.dropped_samples),
            items: Some(self.items).filter(|items| *items != ItemCounts::default()),
            tracker: self.tracker(),
        }
    }

    /// A full row of the metrics that were last sent; `None` before the first row.
    pub(super) fn sent_row(&self, index: u32, server_time_ms: u64) -> Option<Row> {
        self.sent.map(|sent| Row::first(&sent, index, server_time_ms))
    }

    /// The points that were sent.
    pub(super) fn series(&self) -> Series {
        let mut before_ms = 0;
        let mut numbers = Vec::new();
        for point in self.points.sent() {
            numbers.push(point.timestamp_ms() - before_ms);
            numbers.push(point.cpu.into());
            before_ms = point.timestamp_ms();
        }
        Series(numbers)
    }

    pub(super) const fn revision(&self) -> u64 {
        self.revision
    }

    pub(super) fn detail(&self, server_time_ms: u64) -> Detail<RawAnalysis> {
        Detail {
            server_time_ms,
            host: self.latest.host.as_str().into(),
            analysis: Some(RawAnalysis(self.body.clone())),
            received_ms: Some(self.latest.received_ms),
            sample_interval_ms: self.latest.sample_interval_ms,
            system: self.facts.system.clone(),
            labels: self.facts.labels.clone(),
            thresholds: self.facts.thresholds.clone(),
            processes: self.facts.processes.clone(),
            figures: self.custom_metrics.shown(self.latest.timestamp_ms),
            clock_offset_ms: self.clock.milliseconds(),
            late_samples: Some(self.latest.late.count().unwrap_or_default()),
            dropped_samples: Some(self.dropped_samples),
            unreadable: self.latest.unreadable.clone(),
            shared_load: self.latest.shared_load.then_some(true),
            ..Detail::default()
        }
    }

    /// Drops the recent samples, because samples between them and the next one may be missing.
    pub(super) fn forget_recent(&mut self) {
        self.recent = Recent::default();
    }

    pub(super) fn recent(&self, from_ms: u64, to_ms: u64) -> RecentSamples {
        RecentSamples {
            interval_ms: self.latest.sample_interval_ms.or(self.latest.interval_ms),
            samples: self.recent.between(from_ms, to_ms),
        }
    }

    #[cfg(test)]
    pub(super) const fn metrics(&self) -> HostMetrics {
        self.metrics
    }

    #[cfg(test)]
    pub(super) fn point_times(&self) -> Vec<u64> {
        self.points.timestamps()
    }
}

/// The resources that cause the host's level. Empty when the level is LOW, or caused only by the
/// CPU.
fn causes(analysis: &Analysis) -> Vec<Box<str>> {
    if analysis.level == Level::Low {
        return Vec::new();
    }
    let has_level = analysis.resources.iter().filter(|resource| resource.level == analysis.level);
    let causes: Vec<Box<str>> = has_level.map(|resource| resource.name.clone()).collect();
    if causes.iter().all(|name| &**name == "cpu") { Vec::new() } else { causes }
}
