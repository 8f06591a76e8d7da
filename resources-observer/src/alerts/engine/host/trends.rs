//! What changes over hours: disks that fill, and metrics that are unusual.

use resources_core::contract::{Analysis, List};
use resources_core::metric::Sample;
use resources_rules::alert_slot::Context;

use super::twins::with_twins;
use super::{Host, disk_of};
use crate::alerts::engine::unusual::{NewHour, Values, compares_occasional};

/// Trends are judged this seldom, as their state is mostly not in the cache of the CPU.
const EVERY_S: u32 = 10;

impl Host {
    /// The mount point of each disk, and the percentage that was used within the last minutes.
    pub(in super::super) fn disks(&self) -> impl Iterator<Item = (&str, f64)> {
        self.resources.iter().filter_map(|it| {
            Some((it.name.strip_prefix("disk:")?, it.filling.as_ref()?.used_percentage()?))
        })
    }

    pub(super) fn judge_trends(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        hours: &mut Vec<NewHour>,
        context: &mut Context<'_>,
    ) {
        let (rules, sampled_ms) = (&self.rules, analysis.timestamp_ms);
        let sampled_s = u32::try_from(sampled_ms / 1_000).unwrap_or(u32::MAX);
        let is_due = !analysis.has_only_figures() && sampled_s.abs_diff(self.trends_s) >= EVERY_S;
        if is_due {
            self.trends_s = sampled_s;
            for resource in &mut self.resources {
                let disk = disk_of(analysis, &resource.name);
                if disk.is_some() || resource.filling.is_some() {
                    let filling = resource.filling.get_or_insert_default();
                    let has_level_alert = resource.too_high.alert.is_raised();
                    filling.judge(
                        &resource.name,
                        disk,
                        has_level_alert,
                        sampled_ms,
                        rules,
                        context,
                    );
                }
            }
        }
        // A figure, a process or a list may come once an hour, so none of them is skipped.
        let has_occasional =
            !analysis.figures.is_empty() || !analysis.processes.is_empty() || !lists.is_empty();
        if is_due || (has_occasional && compares_occasional(rules)) {
            let values = Values {
                samples: with_twins(analysis, self.twins.as_deref(), self.run).map(Sample::from),
                lists,
                sampled_ms,
                is_due,
                longest_ms: self.longest_pause_ms().saturating_add(u64::from(EVERY_S) * 1_000),
            };
            self.unusual.judge(&values, rules, hours, context);
            self.is_unusual = self.unusual.conditions_mut().any(|condition| condition.is_active());
        }
    }
}
