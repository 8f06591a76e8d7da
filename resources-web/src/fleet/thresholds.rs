//! Picks the reported thresholds that the bars of the host table mark.

use resources_model::contract::{Level, ResourceLevel, ResourceThresholds, RuleThreshold};

/// The name of the disk that the host table shows.
pub(super) fn fullest_disk(resources: &[ResourceLevel]) -> Option<&str> {
    let disks = resources.iter().filter(|it| it.name.starts_with("disk:"));
    disks.max_by(|one, other| one.percentage.total_cmp(&other.percentage)).map(|it| &*it.name)
}

/// The percentage from which `resource` raises an alert. `levels` is for a rule that names a level.
pub(super) fn threshold_of(
    resource: &str,
    rules: &[RuleThreshold],
    levels: &[ResourceThresholds],
) -> Option<f64> {
    let named = |name: &str| rules.iter().find(|rule| *rule.resource == *name);
    let rule = named(resource).or_else(|| named(resource.split_once(':')?.0))?;
    let levels = || levels.iter().find(|it| *it.resource == *resource);
    match rule.from_level {
        None => rule.from,
        Some(Level::Low) => Some(0.0),
        Some(Level::Medium) => Some(levels()?.medium),
        Some(Level::High) => Some(levels()?.high),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_resource_has_its_own_threshold_or_that_of_its_kind() {
        let rules: Vec<_> = from_value(json!([
            {"resource": "cpu", "from_level": "HIGH"},
            {"resource": "disk", "from": 90},
            {"resource": "disk:/tank", "from": 95},
            {"resource": "disk:/off"},
        ]))
        .unwrap();
        let levels = [ResourceThresholds { resource: "cpu".into(), medium: 25.0, high: 75.0 }];
        let found = ["cpu", "memory", "disk:/", "disk:/tank", "disk:/off"]
            .map(|resource| threshold_of(resource, &rules, &levels));
        assert_eq!(found, [Some(75.0), None, Some(90.0), Some(95.0), None]);
    }
}
