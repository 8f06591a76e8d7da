//! The pure part: a measure and thresholds in, levels out.

use resources_core::contract::{Level, Levels, Measure, ResourceLevel, ResourceThresholds};

use crate::thresholds::{HostThresholds, Resource, ThresholdRules};

/// Gives every resource of `measure` its level by the thresholds that hold for its host.
///
/// A level follows from the exact percentage; `resources` has it rounded to 2 decimals. A CPU whose
/// usage is unknown is LOW and not in `resources`. The thresholds are only in the levels of a
/// measure with `system`.
#[must_use]
pub fn classify(measure: &Measure, thresholds: &ThresholdRules) -> Levels {
    let thresholds = thresholds.for_host(&measure.host);
    let level_of = |(resource, percentage)| level_of(resource, percentage, &thresholds);
    let resources: Vec<_> = usage(measure).map(level_of).collect();
    let cpu = resources.first().filter(|_| !measure.cpu_percentage.is_nan());
    let cpu_result = cpu.map_or(Level::Low, |cpu| cpu.level);
    let level = resources.iter().map(|resource| resource.level).max().unwrap_or(cpu_result);
    let thresholds_of = |(resource, _): (Resource<'_>, f64)| {
        ResourceThresholds::new(resource.name(), thresholds.of(resource))
    };
    let thresholds = match measure.system {
        Some(_) => usage(measure).map(thresholds_of).collect(),
        None => Vec::new(),
    };
    Levels { cpu_result, level, resources, thresholds }
}

/// Every known resource of `measure` with its exact percentage, the CPU first. The usage of a
/// resource of size 0 is unknown, not 0 %.
fn usage(measure: &Measure) -> impl Iterator<Item = (Resource<'_>, f64)> {
    let memory = measure.memory.iter().filter(|memory| memory.total_bytes > 0);
    let memory = memory.map(|memory| (Resource::Memory, memory.percentage()));
    let swap = measure.swap.iter().filter(|swap| swap.total_bytes > 0);
    let swap = swap.map(|swap| (Resource::Swap, swap.percentage()));
    let disks = measure.disks.iter().filter(|disk| disk.total_bytes > 0);
    let disks = disks.map(|disk| (Resource::Disk(&disk.mount_point), disk.percentage()));
    let cpu = Some((Resource::Cpu, measure.cpu_percentage)).filter(|(_, usage)| !usage.is_nan());
    cpu.into_iter().chain(memory).chain(swap).chain(disks)
}

fn level_of(
    resource: Resource<'_>,
    percentage: f64,
    thresholds: &HostThresholds<'_>,
) -> ResourceLevel {
    let level = thresholds.of(resource).level(percentage);
    ResourceLevel { name: resource.name(), percentage: (percentage * 100.0).round() / 100.0, level }
}

#[cfg(test)]
mod tests;
