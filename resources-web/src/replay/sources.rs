//! Finds the history series behind the metrics that a name or a pattern selects.
//!
//! Some metrics that can have thresholds are not stored, but are derived from others: the load per
//! core, the hottest sensor, the busier direction of an interface, and the bytes of disks, memory
//! and swap.

use resources_history::View;
use resources_history::read::{self, SeriesFilter};
use resources_model::contract::HostName;
use resources_model::metric::{Metric, MetricName};
use resources_rules::replay::Draft;

use crate::fleet::HostSnapshot;

/// How to compute one metric from the stored series in `parts`: take the largest of their values,
/// multiply it by `factor`, and add `offset`.
#[derive(Debug, PartialEq)]
pub(super) struct Source {
    pub(super) name: Box<str>,
    pub(super) parts: Vec<Box<str>>,
    pub(super) factor: f64,
    pub(super) offset: f64,
}

/// The selected metrics of one host.
#[derive(Debug, Default)]
pub(super) struct Found {
    pub(super) sources: Vec<Source>,
    /// Whether a selected metric is neither stored nor derivable.
    pub(super) lacks_history: bool,
    /// The time between the host's samples.
    pub(super) interval_ms: Option<u64>,
}

impl Source {
    pub(super) fn stored(name: &str) -> Self {
        Self { name: name.into(), parts: vec![name.into()], factor: 1.0, offset: 0.0 }
    }

    /// Whether the values are scaled by a current quantity, such as the size of a disk, which may
    /// have been different in the past.
    pub(super) fn is_estimated(&self) -> bool {
        self.factor != 1.0
    }

    /// Derives a metric that has no history of its own. `now` has all current metrics of its host.
    fn derived(name: MetricName<'_>, now: &[Metric<'_>], cores: u16) -> Option<Self> {
        let value = |kind: &str| {
            let found = now.iter().find(|it| it.name.kind == kind && it.name.item == name.item);
            found.map(|metric| metric.value)
        };
        let item = name.item.unwrap_or_default();
        let share = |of: &str, total: &str| Some((vec![of.to_owned()], value(total)? / 100.0));
        let (parts, factor) = match name.kind {
            "load" if cores > 0 => (vec!["load_1m".to_owned()], 1.0 / f64::from(cores)),
            "temperature" => {
                let sensors = now.iter().filter(|it| it.name.kind == name.kind && it.has_history());
                (sensors.map(|sensor| sensor.name.to_string()).collect(), 1.0)
            }
            "network" => {
                (["received", "transmitted"].map(|way| format!("{name}:{way}")).into(), 1.0)
            }
            "disk_used" | "disk_free" => share(&format!("disk:{item}"), "disk_total")?,
            "inodes_used" => share(&format!("inodes:{item}"), "inodes_total")?,
            "memory_used_bytes" => share("memory", "memory_total_bytes")?,
            "memory_cached_bytes" => share("memory_cached", "memory_total_bytes")?,
            "memory_free_bytes" => share("memory_free", "memory_total_bytes")?,
            "swap_used_bytes" => share("swap", "swap_total_bytes")?,
            _ => return None,
        };
        let (factor, offset) =
            if name.kind == "disk_free" { (-factor, 100.0 * factor) } else { (factor, 0.0) };
        let parts = parts.into_iter().map(String::into_boxed_str).collect();
        Some(Self { name: name.to_string().into(), parts, factor, offset })
    }
}

pub(super) fn sources(
    draft: &Draft,
    view: View<'_>,
    host: &HostName,
    current: Option<&HostSnapshot>,
) -> rusqlite::Result<Found> {
    let mut found = Found::default();
    let fields = current.and_then(HostSnapshot::last_fields);
    let (mut now, mut cores) = (Vec::new(), 0);
    if let Some(fields) = &fields {
        fields.sample().each_metric(|metric| now.push(metric));
        (found.interval_ms, cores) = (fields.interval_ms(), fields.cores());
    }
    // If the threshold has a pattern instead of one name, skip a metric that counts the same thing
    // as another, as the traffic of a bridge repeats that of its ports.
    let is_skipped = |metric: &Metric<'_>| metric.is_duplicate && draft.name().is_none();
    for metric in now.iter().filter(|it| !it.has_history() && draft.matches(it.name)) {
        match Source::derived(metric.name, &now, cores) {
            Some(_) if is_skipped(metric) => {}
            Some(source) => found.sources.push(source),
            None => found.lacks_history = true,
        }
    }
    if let Some(name) = draft.name() {
        let family = MetricName::of_resource(name).family();
        if family.is_none_or(|family| family.has_history) {
            found.sources.push(Source::stored(name));
        }
        return Ok(found);
    }
    // Match the pattern against the stored series, which include containers and other items that no
    // longer exist.
    let stored = read::series_of_host(view, host.clone(), SeriesFilter::ALL)?;
    for series in stored.into_iter().flat_map(|it| it.series) {
        let name = MetricName::of_resource(&series.resource);
        if draft.matches(name) && !now.iter().any(|it| it.name == name && is_skipped(it)) {
            found.sources.push(Source::stored(&series.resource));
        }
    }
    Ok(found)
}
