//! Finds the settings that can apply to a *target*, which is a metric on a set of hosts, without
//! reading all settings.
//!
//! Listing the thresholds resolves one target for each setting. With a linear search that would
//! take seconds for a few thousand overrides.

use std::collections::HashMap;

use resources_model::contract::HostName;
use resources_model::metric::MetricName;

use super::settings::Setting;
use super::types::ThresholdTarget;
use crate::scope::Scope;

/// The host and the metric that a setting names. The host is `None` for a group or for all hosts,
/// and the metric is `None` for a pattern.
type Key = (Option<HostName>, Option<String>);

/// The positions of settings in their list, by host and metric.
#[derive(Debug)]
pub(super) struct Index(HashMap<Key, Vec<usize>>);

impl Index {
    pub(super) fn new(settings: &[Setting]) -> Self {
        let mut positions: HashMap<Key, Vec<usize>> = HashMap::new();
        for (position, Setting { target, entry, .. }) in settings.iter().enumerate() {
            let metric = entry.is_for_one_name().then(|| entry.text().to_owned());
            positions.entry((single_host(&target.scope), metric)).or_default().push(position);
        }
        Self(positions)
    }

    /// The positions of all settings that may apply to `target`, in ascending order. The caller
    /// still has to match groups and patterns.
    pub(super) fn candidates(&self, target: &ThresholdTarget) -> Vec<usize> {
        // Look up both the name as written and the metric's own name. They differ for `iowait`,
        // whose metric is `cpu_iowait`.
        let names = [target.metric.clone(), MetricName::of_resource(&target.metric).to_string()];
        let mut positions: Vec<usize> = Vec::new();
        for host in [None, single_host(&target.scope)] {
            for metric in names.iter().cloned().map(Some).chain([None]) {
                positions.extend(self.0.get(&(host.clone(), metric)).into_iter().flatten());
            }
        }
        positions.sort_unstable();
        positions.dedup();
        positions
    }
}

fn single_host(scope: &Scope) -> Option<HostName> {
    match scope {
        Scope::Host { host } => Some(host.clone()),
        Scope::All | Scope::Group(_) => None,
    }
}
