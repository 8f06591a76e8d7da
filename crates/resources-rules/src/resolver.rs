//! Resolves which threshold applies to a metric on some hosts, where it is set, and which edit
//! changes it.
//!
//! This serves the settings API, for alert thresholds and for levels. The dashboard only displays
//! these results, and computes none itself.
//!
//! A *target* is a metric, or a pattern of metrics, on a set of hosts (its *scope*). An *entry* is
//! one table of a settings file that sets keys for a target, such as `cpu` under `[host.db-1]`. A
//! `Setting` is an entry together with its target and its keys as they are written.

mod index;
mod offline;
mod settings;
mod types;

use std::collections::HashSet;

use resources_model::glob;
use resources_model::metric::MetricName;
use resources_service::editing::{Edit, EditError, Part};
use serde_json::{Value, json};

use self::index::Index;
pub use self::offline::{OfflineAlerts, OfflineSettings};
use self::settings::{Setting, sets_threshold};
pub use self::types::{
    EffectiveThreshold, SettingSource, ThresholdDetail, ThresholdTarget, Values,
};
use crate::Rules;
use crate::file::METRIC_ALIASES;
use crate::levels::LevelRules;
use crate::routes::Route;
use crate::scope::{Hosts, Scope};
use crate::selector::{Selector, is_pattern};
use crate::threshold_table::BOUNDS;

/// The contents of the two settings files: the operator's, which is edited by hand, and the one
/// that the dashboard writes.
#[derive(Debug, Clone)]
pub struct Tables {
    pub operator: Value,
    pub dashboard: Value,
}

impl Tables {
    /// The rules that the observer reads from the two files.
    pub fn rules(&self) -> Result<Rules, EditError> {
        Ok(settings::read_rules(&self.operator, &self.dashboard)?.0)
    }

    /// The routes that the observer reads from the two files.
    pub fn routes(&self) -> Result<Vec<Route>, EditError> {
        settings::read_routes(&self.operator, &self.dashboard)
    }

    /// The levels that the analyzer reads from the two files.
    pub fn levels(&self) -> Result<LevelRules, EditError> {
        Ok(settings::read_levels(&self.operator, &self.dashboard)?.0)
    }
}

/// Resolves either the thresholds of the alert rules, or those of the levels.
#[derive(Debug)]
pub struct Resolver<'a> {
    part: Part,
    tables: Tables,
    hosts: &'a Hosts,
    /// All settings, in the order in which they apply.
    settings: Vec<Setting>,
    index: Index,
}

impl<'a> Resolver<'a> {
    pub fn new(part: Part, tables: Tables, hosts: &'a Hosts) -> Result<Self, EditError> {
        let settings = match part {
            Part::Levels => settings::read_levels(&tables.operator, &tables.dashboard)?.1,
            _ => settings::read_rules(&tables.operator, &tables.dashboard)?.1,
        };
        Ok(Self { part, tables, hosts, index: Index::new(&settings), settings })
    }

    /// The effective threshold of each target that has an entry. They are grouped by scope, with
    /// CPU, memory and swap first.
    pub fn all(&self) -> Vec<EffectiveThreshold> {
        let is_shown =
            |it: &&Setting| sets_threshold(&it.values) || it.source() != SettingSource::Default;
        let mut all = self.distinct_thresholds(self.settings.iter().filter(is_shown));
        for same_scope in all.chunk_by_mut(|one, next| one.target.scope == next.target.scope) {
            same_scope.sort_by_cached_key(|EffectiveThreshold { target, .. }| {
                (!matches!(&*target.metric, "cpu" | "memory" | "swap"), target.metric.clone())
            });
        }
        all
    }

    /// Merges all settings that apply to `target`.
    pub fn effective(&self, target: &ThresholdTarget) -> EffectiveThreshold {
        let (mut values, mut origin, mut source) = (Values::new(), target, SettingSource::Default);
        let family =
            MetricName::of_resource(&target.metric).family().filter(|it| it.kind != "figure");
        let applies = |it: &&Setting| {
            it.target.scope.includes(&target.scope, self.hosts)
                && covers(it.entry.selector.as_ref(), &target.metric)
        };
        for setting in
            self.candidates(target).into_iter().map(|(_, setting)| setting).filter(applies)
        {
            let mut written = setting.values.clone();
            if setting.entry.threshold.is_some() {
                let fits = family.is_none_or(|it| setting.entry.threshold_in(it.unit).is_some());
                // A setting's threshold replaces all keys of the inherited threshold. But if its
                // unit does not fit the metric, it is ignored, and the inherited threshold stays.
                let loser = if fits { &mut values } else { &mut written };
                loser.retain(|key, _| !BOUNDS.contains(&key.as_str()));
            }
            if sets_threshold(&written) {
                (origin, source) = (&setting.target, setting.source());
            }
            values.extend(written);
        }
        EffectiveThreshold {
            target: target.clone(),
            values,
            origin: origin.clone(),
            source,
            is_removable: self.dashboard_entry(target).is_some(),
        }
    }

    /// The threshold of `target`, what it would inherit without the dashboard's entry, and which
    /// more specific entries override it.
    pub fn detail(&self, target: &ThresholdTarget) -> Result<ThresholdDetail, EditError> {
        let (ThresholdTarget { metric, scope }, hosts) = (target, self.hosts);
        glob::check_limits(metric).map_err(|error| EditError::at(&["metric"], error))?;
        let members: Vec<_> = hosts.keys().filter(|host| scope.has(host, hosts)).collect();
        // Add a dummy entry for this target, to find out which other settings the parser places
        // before it and after it.
        let any = if self.part == Part::Levels {
            json!({"medium": 0, "high": 0})
        } else {
            json!({"enabled": true})
        };
        let tried = self.with_entry(target, any)?;
        let (up_to_target, later) =
            tried.settings.split_at(tried.dashboard_entry(target).map_or(0, |(at, _)| at + 1));
        let selector = up_to_target.last().and_then(|setting| setting.entry.selector.as_ref());
        let meets = |other: &Scope| {
            scope.includes(other, hosts)
                || other.includes(scope, hosts)
                || members.iter().any(|host| other.has(host, hosts))
        };
        let is_whole = |it: &Setting| covers(it.entry.selector.as_ref(), metric);
        let later = later.iter().filter(|it| {
            sets_threshold(&it.values)
                && (is_whole(it) || covers(selector, it.entry.text()))
                && meets(&it.target.scope)
        });
        let later: Vec<_> = later.collect();
        let overridden = members.iter().filter(|&&host| {
            let scope = Scope::Host { host: host.clone() };
            let found = tried.candidates(&ThresholdTarget { metric: metric.clone(), scope });
            found.into_iter().filter(|(at, _)| *at >= up_to_target.len()).any(|(_, it)| {
                sets_threshold(&it.values) && is_whole(it) && it.target.scope.has(host, hosts)
            })
        });
        Ok(ThresholdDetail {
            effective: self.effective(target),
            inherited: self.with_entry(target, Value::Null)?.effective(target).values,
            hosts: members.len(),
            overridden_hosts: overridden.copied().cloned().collect(),
            has_overridden_items: !later.iter().all(|it| is_whole(it)),
            overrides: self.distinct_thresholds(later.into_iter()),
        })
    }

    /// The effective threshold of each distinct target among `settings`, in their order.
    fn distinct_thresholds<'s>(
        &self,
        settings: impl Iterator<Item = &'s Setting>,
    ) -> Vec<EffectiveThreshold> {
        // Targets are compared by their JSON, as a scope cannot be hashed.
        let mut seen = HashSet::new();
        settings
            .filter(|setting| seen.insert(json!(setting.target).to_string()))
            .map(|setting| self.effective(&setting.target))
            .collect()
    }

    /// The settings that may apply to `target`, with their positions, in the order in which they
    /// apply.
    fn candidates(&self, target: &ThresholdTarget) -> Vec<(usize, &Setting)> {
        let positions = self.index.candidates(target, self.hosts);
        positions.into_iter().map(|position| (position, &self.settings[position])).collect()
    }

    /// The dashboard's entry for exactly `target`, with its position.
    fn dashboard_entry(&self, target: &ThresholdTarget) -> Option<(usize, &Setting)> {
        let is_exact = |setting: &Setting| {
            setting.dashboard_values.is_some()
                && !setting.entry.is_inherited
                && setting.target == *target
        };
        self.candidates(target).into_iter().rfind(|(_, setting)| is_exact(setting))
    }

    /// A resolver for the same files, in which the dashboard's entry for `target` has these
    /// `values`.
    fn with_entry(&self, target: &ThresholdTarget, values: Value) -> Result<Self, EditError> {
        let mut tables = self.tables.clone();
        self.edit_of(target, values)?.apply(&mut tables.dashboard)?;
        Self::new(self.part, tables, self.hosts)
    }

    /// The edit of the dashboard's file that sets the `changed` keys. A value of `null` removes its
    /// key, and `None` for `changed` removes the whole entry. Returns `None` if the file would not
    /// change.
    pub fn edit(
        &self,
        target: &ThresholdTarget,
        changed: Option<Values>,
    ) -> Result<Option<Edit>, EditError> {
        let before = self.dashboard_entry(target).and_then(|(_, it)| it.dashboard_values.clone());
        let after =
            changed.map(|changed| self.merged(target, before.clone().unwrap_or_default(), changed));
        let after = after.filter(|values| !values.is_empty());
        (after != before).then(|| self.edit_of(target, after.into())).transpose()
    }

    fn merged(&self, target: &ThresholdTarget, mut values: Values, changed: Values) -> Values {
        let together: &[&str] =
            if self.part == Part::Levels { &["medium", "high"] } else { &BOUNDS };
        // Once an entry sets any key in `together`, it inherits none of the others. So copy their
        // effective values into the entry, except for a `clear` value whose `raise` value is
        // changing.
        if together.iter().any(|key| changed.contains_key(*key)) {
            let mut kept = self.effective(target).values;
            for (raise, clear) in [("raise", "clear"), ("raise_below", "clear_above")] {
                let plain =
                    |value: &Value| value.as_f64().map_or_else(|| value.clone(), Value::from);
                if changed
                    .get(raise)
                    .is_some_and(|new| kept.get(raise).map(plain) != Some(plain(new)))
                {
                    kept.remove(clear);
                }
            }
            values.extend(together.iter().map(|key| ((*key).to_owned(), kept.remove(*key).into())));
        }
        values.extend(changed);
        values.retain(|_, value| !value.is_null());
        values
    }

    /// The edit that replaces the dashboard's entry for `target` with `values`.
    fn edit_of(&self, target: &ThresholdTarget, values: Value) -> Result<Edit, EditError> {
        let existing = self.dashboard_entry(target).map(|(_, setting)| setting);
        let key = existing
            .map_or_else(|| shortest_key(&target.metric), |existing| existing.entry.path.clone());
        let below = |table: &[&str]| Edit {
            path: table.iter().map(ToString::to_string).chain(key).collect(),
            entry: None,
            value: values,
        };
        let group = match &target.scope {
            Scope::All => return Ok(below(&["default"])),
            Scope::Host { host } => return Ok(below(&["host", host.as_str()])),
            Scope::Group(group) => group,
        };
        let sibling =
            existing.or_else(|| self.settings.iter().rfind(|it| it.target.scope == target.scope));
        let stored =
            sibling.and_then(|it| self.tables.dashboard["group"].get(it.dashboard_group?)).cloned();
        let mut table = stored.clone().unwrap_or_else(|| {
            let keys = [("hosts", json!(group.hosts)), ("labels", json!(group.labels))];
            keys.into_iter().filter(|(_, it)| *it != json!([]) && *it != json!({})).collect()
        });
        below(if self.part == Part::Levels { &[] } else { &["rules"] }).apply(&mut table)?;
        let has_settings = table
            .as_object()
            .into_iter()
            .flatten()
            .any(|(key, _)| key != "hosts" && key != "labels");
        Ok(Edit {
            path: vec!["group".to_owned()],
            entry: stored.or_else(|| Some(json!({}))),
            value: has_settings.then_some(table).into(),
        })
    }
}

/// Whether `selector` matches `metric`. If `metric` is a pattern it is treated as a name, so a
/// wider pattern covers it.
fn covers(selector: Option<&Selector>, metric: &str) -> bool {
    // Treated as a name, `disk:*` would match the selector `disk:?`, although that selector matches
    // fewer disks. So a selector with `?` or `[` does not cover a pattern with `*`.
    let is_narrower = |it: &Selector| metric.contains('*') && it.text.contains(['?', '[']);
    selector.is_none_or(|it| {
        *it.text == *metric || (it.matches(MetricName::of_resource(metric)) && !is_narrower(it))
    })
}

/// The shortest path of keys under which a file can set the threshold of `metric`.
fn shortest_key(metric: &str) -> Vec<String> {
    let alias = METRIC_ALIASES.iter().find(|(_, pattern)| *pattern == metric);
    match (alias, metric.strip_prefix("disk:")) {
        (Some((alias, _)), _) => vec![(*alias).to_owned()],
        (_, Some(disk)) if !is_pattern(disk) => vec!["disks".to_owned(), disk.to_owned()],
        _ => vec!["metrics".to_owned(), metric.to_owned()],
    }
}

#[cfg(test)]
mod tests;
