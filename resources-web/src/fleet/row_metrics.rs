//! Extracts from an analysis the metrics that a row of the host table has.

use std::sync::LazyLock;

use resources_model::contract::Analysis;
use resources_model::metric::{Family, Sample};

use super::levels::{cpu_level, host_level};
use crate::protocol::{Field, HostMetrics};

/// The largest integer that JavaScript represents exactly.
const MAX_SAFE_INTEGER: f64 = 9_007_199_254_740_991.0;

/// A *fine* field repeats a small value with more precision, in millionths of the metric's unit.
const MILLION: f64 = 1e6;

/// The metric families in a row, other than the CPU.
static FAMILIES: LazyLock<[&Family; 7]> = LazyLock::new(|| {
    let names = [
        "memory",
        "swap",
        "disk:*",
        "load_1m",
        "temperature",
        "network:*:received",
        "network:*:transmitted",
    ];
    names.map(|name| Family::of(name).expect("a released metric").0)
});

/// The row metrics of `analysis`, which was received at `received_ms`.
pub(super) fn row_metrics(analysis: &Analysis, received_ms: u64) -> HostMetrics {
    let mut metrics = HostMetrics::new(analysis.timestamp_ms, received_ms);
    metrics.set(Field::Level, host_level(analysis).map(|level| level as i64));
    metrics.set(Field::CpuLevel, cpu_level(analysis).map(|level| level as i64));
    for resource in &analysis.resources {
        let level = match &*resource.name {
            "memory" => Field::MemoryLevel,
            "swap" => Field::SwapLevel,
            name if name.starts_with("disk:") => Field::DiskLevel,
            _ => continue,
        };
        // If there are several disks, the highest level counts.
        metrics.set(level, metrics.get(level).max(Some(resource.level as i64)));
    }
    let sample = Sample::from(analysis);
    let [memory, swap, disk, load, temperature, received, sent] = *FAMILIES;
    let highest = |family| {
        let mut highest = f64::NAN;
        sample.each_of(family, |metric| highest = highest.max(metric.value));
        highest
    };
    // Leave out the usage of a resource that has no level.
    let usage = |family, level| metrics.get(level).map_or(f64::NAN, |_| highest(family));
    let (memory, swap) = (usage(memory, Field::MemoryLevel), usage(swap, Field::SwapLevel));
    let disk = usage(disk, Field::DiskLevel);
    let total = |family| {
        let mut total = None;
        sample.each_of(family, |metric| {
            // Skip an interface whose traffic another one counts too, such as a bridge and its
            // ports.
            *total.get_or_insert(0.0) += if metric.is_duplicate { 0.0 } else { metric.value };
        });
        total.unwrap_or(f64::NAN)
    };
    for (value, units, field, fine_field) in [
        (analysis.cpu_percentage, 10.0, Field::Cpu, Field::FineCpu),
        (memory, 10.0, Field::Memory, Field::FineMemory),
        (swap, 10.0, Field::Swap, Field::FineSwap),
        (disk, 10.0, Field::Disk, Field::FineDisk),
        (highest(load), 100.0, Field::Load, Field::FineLoad),
        (total(received), 1.0, Field::ReceivedBytesPerSecond, Field::FineReceived),
        (total(sent), 1.0, Field::TransmittedBytesPerSecond, Field::FineTransmitted),
        (highest(temperature), 1.0, Field::Temperature, Field::FineTemperature),
    ] {
        if !value.is_nan() {
            metrics.set(field, Some(rounded(value * units)));
            metrics.set(fine_field, fine(value, units));
        }
    }
    metrics
}

/// A value below 10, rounded to three significant digits and given in millionths. Returns `None`
/// when the ordinary field, which counts `units` per unit of the metric, is just as exact.
fn fine(value: f64, units: f64) -> Option<i64> {
    let millionths = value * MILLION;
    let step = [1.0, 1e1, 1e2, 1e3, 1e4].into_iter().find(|step| millionths.abs() < step * 1e3)?;
    let fine = rounded((millionths / step).round() * step);
    (fine != rounded((value * units).round() * MILLION / units)).then_some(fine)
}

fn rounded(value: f64) -> i64 {
    #[expect(clippy::cast_possible_truncation, reason = "it is in range")]
    let rounded = value.round().clamp(-MAX_SAFE_INTEGER, MAX_SAFE_INTEGER) as i64;
    rounded
}

#[cfg(test)]
mod tests;
