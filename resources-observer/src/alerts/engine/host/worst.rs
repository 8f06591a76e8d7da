//! One sample for machines that share a name, with the worse usage of each resource and all failed
//! services. A host has one alert for each resource, so a healthy machine must not outvote a sick one.

use std::borrow::Cow;

use resources_core::contract::{Analysis, FailedService, ResourceLevel};
use resources_rules::HostRules;

use super::Host;
use super::twins::with_twins;

impl Host {
    /// `analysis`, with the values of the twins of its machine where those are worse.
    pub(super) fn worst<'a>(&self, analysis: &'a Analysis) -> Cow<'a, Analysis> {
        let mut worst = Cow::Borrowed(analysis);
        for twin in with_twins(analysis, self.twins.as_deref(), self.run).skip(1) {
            take_worse(worst.to_mut(), twin, &self.rules);
        }
        worst
    }
}

fn take_worse(own: &mut Analysis, twin: &Analysis, rules: &HostRules) {
    let gravity = |usage: &ResourceLevel| {
        let rule = rules.metrics.of_usage(&usage.name);
        let exceeds = |was| rule.is_some_and(|rule| rule.is_exceeded_by_usage(was, usage));
        (exceeds(false), exceeds(true), usage.percentage)
    };
    merge(&mut own.resources, &twin.resources, |it| &it.name, |a, b| gravity(a) > gravity(b));
    merge(
        &mut own.disks,
        &twin.disks,
        |it| &it.mount_point,
        |a, b| a.percentage() > b.percentage(),
    );
    merge(&mut own.failed_services, &twin.failed_services, |it| &it.name, |_, _| false);
    own.failed_services
        .sort_by(|a, b| FailedService::order(&a.name).cmp(&FailedService::order(&b.name)));
    own.processes.extend_from_slice(&twin.processes);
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
