//! One sample for machines that share a name, with the worse value of each metric. A host has one
//! alert for each resource, so a healthy machine must not outvote a sick one.

use std::borrow::Cow;

use resources_core::contract::{Analysis, FailedService};

use super::Host;
use crate::alerts::engine::limits::traffic;
use crate::alerts::rules::HostRules;

impl Host {
    /// `analysis`, with the values of the twins of its machine where those are worse.
    pub(super) fn worst<'a>(&self, analysis: &'a Analysis) -> Cow<'a, Analysis> {
        let mut worst = Cow::Borrowed(analysis);
        for twin in self.samples_of_twins() {
            take_worse(worst.to_mut(), twin, &self.rules);
        }
        worst
    }
}

fn take_worse(own: &mut Analysis, twin: &Analysis, rules: &HostRules) {
    let is_worse = |resource: &str, theirs: f64, ours: f64| match rules.limits.of(resource) {
        Some(rule) if rule.is_for_low_values() => theirs < ours,
        _ => theirs > ours,
    };
    merge(&mut own.resources, &twin.resources, |it| &it.name, |a, b| a.percentage > b.percentage);
    merge(
        &mut own.disks,
        &twin.disks,
        |it| &it.mount_point,
        |a, b| a.percentage() > b.percentage(),
    );
    merge(
        &mut own.networks,
        &twin.networks,
        |it| &it.interface,
        |a, b| is_worse(&format!("network:{}", a.interface), traffic(a), traffic(b)),
    );
    merge(
        &mut own.temperatures,
        &twin.temperatures,
        |it| &it.label,
        |a, b| is_worse(&format!("temperature:{}", a.label), a.celsius, b.celsius),
    );
    merge(
        &mut own.figures,
        &twin.figures,
        |it| &it.name,
        |a, b| is_worse(&format!("figure:{}", a.name), a.value, b.value),
    );
    merge(&mut own.failed_services, &twin.failed_services, |it| &it.name, |_, _| false);
    own.failed_services
        .sort_by(|a, b| FailedService::order(&a.name).cmp(&FailedService::order(&b.name)));
    own.processes.extend_from_slice(&twin.processes);

    if let Some(theirs) = twin.cpu_modes_percentage
        && own
            .cpu_modes_percentage
            .is_none_or(|ours| is_worse("iowait", theirs.iowait, ours.iowait))
    {
        own.cpu_modes_percentage = Some(theirs);
    }
    if let Some(theirs) = load_per_core(twin)
        && load_per_core(own).is_none_or(|ours| is_worse("load", theirs, ours))
    {
        own.load_average = twin.load_average;
        own.cores_percentage.clone_from(&twin.cores_percentage);
    }
}

/// Adds the entries of `twin` that `own` lacks, and those that are worse than its own.
fn merge<T: Clone>(
    own: &mut Vec<T>,
    twin: &[T],
    name: impl Fn(&T) -> &str,
    is_worse: impl Fn(&T, &T) -> bool,
) {
    for theirs in twin {
        match own.iter_mut().find(|ours| name(ours) == name(theirs)) {
            Some(ours) if is_worse(theirs, ours) => ours.clone_from(theirs),
            Some(_) => {}
            None => own.push(theirs.clone()),
        }
    }
}

fn load_per_core(analysis: &Analysis) -> Option<f64> {
    let cores = u32::try_from(analysis.cores_percentage.len().max(1)).ok()?;
    analysis.load_average.map(|[load, ..]| load / f64::from(cores))
}
