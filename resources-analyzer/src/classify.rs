//! The pure part: a measure and thresholds in, levels out.

use resources_core::contract::{
    Level, Levels, Measure, ReceivedMeasure, ResourceLevel, ResourceThresholds,
};
use resources_core::metric::{Family, Sample};
use resources_rules::levels::{HostThresholds, Resource, ThresholdRules};

/// Gives every resource of `measure` its level by the thresholds that hold for its host.
///
/// A level follows from the exact percentage; `resources` has it rounded to 2 decimals. A CPU whose
/// usage is unknown is LOW and not in `resources`. The thresholds are only in the levels of a
/// measure with `system`.
#[must_use]
pub fn classify(measure: &Measure, thresholds: &ThresholdRules) -> Levels {
    let has_label = |name: &str, value: &str| measure.labels.get(name) == Some(value);
    levels(measure, &thresholds.for_labelled(&measure.host, has_label), measure.system.is_some())
}

/// The same for a whole message. Its earlier samples stay unread: readers get the thresholds, and
/// work out those levels themselves.
pub(crate) fn classify_message(
    received: &ReceivedMeasure<'_>,
    thresholds: &HostThresholds<'_>,
) -> Levels {
    let measure = received.measure();
    levels(measure, thresholds, measure.system.is_some() || received.has_earlier())
}

fn levels(measure: &Measure, thresholds: &HostThresholds<'_>, states_thresholds: bool) -> Levels {
    let (mut resources, mut stated) = (Vec::with_capacity(3 + measure.disks.len()), Vec::new());
    let sample = Sample::from(measure);
    for family in Family::WITH_LEVEL {
        sample.each_of(family, |metric| {
            let Some(resource) = Resource::of(metric.name) else { return };
            resources.push(level_of(resource, metric.value, thresholds));
            if states_thresholds {
                stated.push(ResourceThresholds::new(resource.name(), thresholds.of(resource)));
            }
        });
    }
    let cpu = resources.first().filter(|_| !measure.cpu_percentage.is_nan());
    let cpu_result = cpu.map_or(Level::Low, |cpu| cpu.level);
    let level = resources.iter().map(|resource| resource.level).max().unwrap_or(cpu_result);
    Levels { cpu_result, level, resources, thresholds: stated }
}

fn level_of(
    resource: Resource<'_>,
    percentage: f64,
    thresholds: &HostThresholds<'_>,
) -> ResourceLevel {
    let level = thresholds.of(resource).level(percentage);
    ResourceLevel::new(resource.name(), percentage, level)
}

#[cfg(test)]
mod tests;
