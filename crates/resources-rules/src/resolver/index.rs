//! Finds the settings that can apply to a *target*, which is a metric on a set of hosts, without
//! reading all settings.
//!
//! Listing the thresholds resolves one target for each setting. With a linear search that would
//! take seconds for a few thousand overrides.

use std::collections::BTreeMap;

use resources_model::glob::literal_prefix;
use resources_model::metric::MetricName;

use super::settings::Setting;
use super::types::ThresholdTarget;
use crate::scope::{Hosts, Scope};

/// Values that are stored under patterns, and found by the names that may match these.
#[derive(Debug, Default)]
struct ByPrefix<T>(BTreeMap<Box<str>, T>);

impl<T: Default> ByPrefix<T> {
    fn entry(&mut self, pattern: &str) -> &mut T {
        self.0.entry(literal_prefix(pattern).into()).or_default()
    }

    fn find<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a T> {
        let ends = name.char_indices().map(|(end, _)| end).chain([name.len()]);
        ends.filter_map(|end| self.0.get(&name[..end]))
    }
}

/// The positions of settings in their list, by their hosts and then by their metric.
#[derive(Debug, Default)]
pub(super) struct Index {
    by_host: ByPrefix<ByPrefix<Vec<usize>>>,
    /// The settings of groups that any name may match, by their first label's name and value.
    by_label: BTreeMap<(String, String), ByPrefix<Vec<usize>>>,
}

impl Index {
    pub(super) fn new(settings: &[Setting]) -> Self {
        let mut index = Self::default();
        for (position, Setting { target, entry, .. }) in settings.iter().enumerate() {
            let (names, labels) = names_and_labels(&target.scope, &Hosts::new());
            let has_any_name = names.iter().any(|name| literal_prefix(name).is_empty());
            match labels.into_iter().next().filter(|_| has_any_name) {
                Some(label) => {
                    index.by_label.entry(label).or_default().entry(entry.text()).push(position);
                }
                None => {
                    for name in names {
                        index.by_host.entry(name).entry(entry.text()).push(position);
                    }
                }
            }
        }
        index
    }

    /// The positions of all settings that may apply to `target`, in ascending order. The caller
    /// still has to match groups and patterns.
    pub(super) fn candidates(&self, target: &ThresholdTarget, hosts: &Hosts) -> Vec<usize> {
        let (names, labels) = names_and_labels(&target.scope, hosts);
        // A group with patterns includes another group only if they have the same ones, so the
        // first pattern finds it.
        let by_host = self.by_host.find(names[0]);
        let by_metric = by_host.chain(labels.iter().filter_map(|label| self.by_label.get(label)));
        // Look up both the name as written and the metric's own name. They differ for `iowait`,
        // whose metric is `cpu_iowait`.
        let own_name = MetricName::of_resource(&target.metric).to_string();
        let found = by_metric.flat_map(|it| it.find(&target.metric).chain(it.find(&own_name)));
        let mut positions: Vec<usize> = found.flatten().copied().collect();
        positions.sort_unstable();
        positions.dedup();
        positions
    }
}

/// The host names or patterns of `scope`, of which there is at least one, and its labels.
fn names_and_labels<'a>(scope: &'a Scope, hosts: &Hosts) -> (Vec<&'a str>, Vec<(String, String)>) {
    let (names, labels) = match scope {
        Scope::All => (vec!["*"], None),
        Scope::Group(group) if group.hosts.is_empty() => (vec!["*"], Some(&group.labels)),
        Scope::Group(group) => {
            (group.hosts.iter().map(String::as_str).collect(), Some(&group.labels))
        }
        Scope::Host { host } => (vec![host.as_str()], hosts.get(host)),
    };
    let labels = labels.into_iter().flat_map(|labels| labels.iter());
    (names, labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
}
