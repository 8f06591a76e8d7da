//! Computes the levels (LOW, MEDIUM or HIGH) of a measure, which is a tracker's sample, from its
//! host's thresholds. This module does no I/O and reads no clock.

use resources_model::contract::{
    Level, Levels, Measure, ReceivedMeasure, ResourceLevel, ResourceThresholds,
};
use resources_model::metric::{Family, Sample};
use resources_rules::levels::{HostLevelRules, LevelRules, Resource};

/// Gives every resource of `measure` a level, according to its host's thresholds.
///
/// A level is computed from the exact percentage, although the result's field `resources` has the
/// percentage rounded to 2 decimals. A CPU with unknown usage is LOW, and is left out of that
/// field. The result includes the thresholds only if the measure has the field `system`, which a
/// tracker sends once a minute.
pub fn classify(measure: &Measure, thresholds: &LevelRules) -> Levels {
    let has_label = |name: &str, value: &str| measure.labels.get(name) == Some(value);
    levels(measure, &thresholds.for_labelled(&measure.host, has_label), measure.system.is_some())
}

/// Like [`classify`], for a whole message. If the message also has older samples, they are not
/// parsed. Instead the result includes the thresholds, from which readers compute the levels of
/// those samples.
pub(crate) fn classify_message(
    received: &ReceivedMeasure<'_>,
    thresholds: &HostLevelRules<'_>,
) -> Levels {
    let measure = received.measure();
    levels(measure, thresholds, measure.system.is_some() || received.has_earlier())
}

fn levels(measure: &Measure, thresholds: &HostLevelRules<'_>, states_thresholds: bool) -> Levels {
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
    thresholds: &HostLevelRules<'_>,
) -> ResourceLevel {
    let level = thresholds.of(resource).level(percentage);
    ResourceLevel::new(resource.name(), percentage, level)
}

#[cfg(test)]
mod tests;
