//! Lists the threshold entries of both settings files, the operator's hand-written one and the
//! dashboard's, in the order in which the observer or the analyzer applies them. It uses the
//! parsers of those services, so the list cannot disagree with them.

use std::time::Duration;

use resources_model::contract::HostName;
use resources_service::editing::EditError;
use serde_json::{Value, json};

use super::types::{SettingSource, ThresholdTarget, Values};
use crate::entries::Entries;
use crate::entry::Entry;
use crate::levels::{self, LevelRules, Resource};
use crate::routes::Route;
use crate::scope::{HostGroup, Scope};
use crate::selector::Selector;
use crate::threshold::{Keys, Threshold, ThresholdRule};
use crate::{Rules, join};

/// One entry of a settings file, such as `cpu` under `[host.db-1]`, with its keys as they are
/// written.
#[derive(Debug)]
pub(super) struct Setting {
    pub(super) target: ThresholdTarget,
    pub(super) entry: Entry,
    pub(super) values: Values,
    /// The keys that the dashboard's file sets.
    pub(super) dashboard_values: Option<Values>,
    /// If the entry is in a `[[group]]` of the dashboard's file, the index of that group in the
    /// file.
    pub(super) dashboard_group: Option<usize>,
}

impl Setting {
    fn new(scope: Scope, entry: Entry, values: &Value) -> Self {
        let metric = if entry.is_inherited { "temperature" } else { entry.text() }.to_owned();
        let mut values = values.as_object().cloned().unwrap_or_default();
        values.retain(|_, value| !value.is_null());
        // Without `raise`, `clear` is another name of `clear_above`.
        if !values.contains_key("raise")
            && let Some(clear) = values.remove("clear")
        {
            values.insert("clear_above".to_owned(), clear);
        }
        Self {
            target: ThresholdTarget { metric, scope },
            entry,
            values,
            dashboard_values: None,
            dashboard_group: None,
        }
    }

    pub(super) fn source(&self) -> SettingSource {
        match &self.dashboard_values {
            Some(values) if sets_threshold(values) => SettingSource::Dashboard,
            _ if self.entry.path.is_empty() => SettingSource::Default,
            _ => SettingSource::File,
        }
    }
}

/// Whether `values` set a threshold or turn it on or off, rather than only change its hold times.
pub(super) fn sets_threshold(values: &Values) -> bool {
    ["raise", "raise_below", "enabled", "high"].iter().any(|key| values.contains_key(*key))
}

/// Parses the merged rules files, and lists the built-in and the written settings.
pub(super) fn read_rules(
    operator: &Value,
    dashboard: &Value,
) -> Result<(Rules, Vec<Setting>), EditError> {
    let joined = join::rules(to_toml(operator)?, to_toml(dashboard)?);
    let rules = Rules::read(&joined.to_string()).map_err(|error| wrong(error.reason))?;
    let ThresholdRule { hold_ms, clear_hold_ms, .. } = ThresholdRule::BASE;
    let keys = Keys { clear_hold_ms: Some(clear_hold_ms), ..Keys::hold(hold_ms) };
    let base = Entry { keys, ..Entry::for_all() };
    let mut all: Vec<_> =
        [&base].into_iter().chain(Entries::built_in_metrics().entries()).map(built_in).collect();
    let (file, joined) = (&rules.file, json!(joined));
    let groups = rules.groups.iter().zip(file.group.iter().map(|group| &group.get_ref().rules));
    for (position, table) in table_positions(&file.default, groups, &file.host, dashboard) {
        for entry in table.entries.metrics.entries() {
            let values = position.at(&joined, position.group, &entry.path);
            all.push(position.setting(entry.clone(), values, dashboard));
        }
    }
    Ok((rules, all))
}

pub(super) fn read_routes(operator: &Value, dashboard: &Value) -> Result<Vec<Route>, EditError> {
    let routes = join::rules(to_toml(operator)?, to_toml(dashboard)?).remove("route");
    routes.map_or(Ok(Vec::new()), toml::Value::try_into).map_err(wrong)
}

fn built_in(entry: &Entry) -> Setting {
    let time = |ms| humantime::format_duration(Duration::from_millis(ms)).to_string();
    let Keys { hold_ms, clear_hold_ms, .. } = entry.keys;
    let mut values = json!({"hold": hold_ms.map(time), "clear_hold": clear_hold_ms.map(time)});
    if let Some(Threshold::Values { upper: Some(upper), .. }) = entry.threshold {
        (values["raise"], values["clear"]) = (upper.raise.into(), upper.clear.into());
    }
    Setting::new(Scope::All, entry.clone(), &values)
}

/// Like [`read_rules`], for the levels files.
pub(super) fn read_levels(
    operator: &Value,
    dashboard: &Value,
) -> Result<(LevelRules, Vec<Setting>), EditError> {
    let joined = join::levels(to_toml(operator)?, to_toml(dashboard)?)?;
    let rules = LevelRules::parse("levels", &joined.to_string()).map_err(wrong)?;
    let [cpu, memory, swap, disk] =
        [Resource::Cpu, Resource::Memory, Resource::Swap, Resource::Disk("")]
            .map(|it| Some(it.default_thresholds()));
    let defaults = levels::LevelTable { cpu, memory, swap, disk, ..Default::default() };
    let built_in =
        |(entry, values)| Setting::new(Scope::All, Entry { path: Vec::new(), ..entry }, &values);
    let mut all: Vec<_> = entries_of(&defaults).map(built_in).collect();
    let groups = rules.groups.iter().map(|(group, table)| (group, table));
    for (position, table) in table_positions(&rules.default, groups, &rules.hosts, dashboard) {
        all.extend(
            entries_of(table).map(|(entry, values)| position.setting(entry, &values, dashboard)),
        );
    }
    Ok((rules, all))
}

fn entries_of(table: &levels::LevelTable) -> impl Iterator<Item = (Entry, Value)> {
    let general = [
        ("cpu", table.cpu),
        ("memory", table.memory),
        ("swap", table.swap),
        ("disk:*", table.disk),
    ];
    let general = general.into_iter().filter_map(|(text, pair)| {
        Some((Selector::built_in(text), vec![text.replace(":*", "")], pair?))
    });
    let disks = table.disks.iter().map(|(disk, pair)| {
        (Selector::name(&format!("disk:{disk}")), vec!["disks".to_owned(), disk.to_string()], *pair)
    });
    general.chain(disks).map(|(selector, path, pair)| {
        (
            Entry { path, ..Entry::new(selector) },
            json!({"medium": pair.medium(), "high": pair.high()}),
        )
    })
}

/// Where a table is in the files.
struct TablePosition {
    scope: Scope,
    /// If the table is a `[[group]]`, its index in the merged file.
    group: Option<usize>,
    dashboard_group: Option<usize>,
}

impl TablePosition {
    /// The value at `path` in this table of `file`. If the table is a `[[group]]`, `group` is its
    /// index in that file.
    fn at<'a>(&self, file: &'a Value, group: Option<usize>, path: &[String]) -> &'a Value {
        let table = match &self.scope {
            Scope::All => &file["default"],
            Scope::Host { host } => &file["host"][host.as_str()],
            Scope::Group(_) => group.map_or(&Value::Null, |number| &file["group"][number]),
        };
        path.iter().fold(table.get("rules").unwrap_or(table), |table, key| &table[key])
    }

    fn setting(&self, entry: Entry, values: &Value, dashboard: &Value) -> Setting {
        let dashboard_values =
            self.at(dashboard, self.dashboard_group, &entry.path).as_object().cloned();
        Setting {
            dashboard_values,
            dashboard_group: self.dashboard_group,
            ..Setting::new(self.scope.clone(), entry, values)
        }
    }
}

fn table_positions<'a, T>(
    default: &'a T,
    groups: impl ExactSizeIterator<Item = (&'a HostGroup, &'a T)>,
    hosts: impl IntoIterator<Item = (&'a HostName, &'a T)>,
    dashboard: &Value,
) -> impl Iterator<Item = (TablePosition, &'a T)> {
    let operator_groups =
        groups.len().saturating_sub(dashboard["group"].as_array().map_or(0, Vec::len));
    let position = move |scope, group: Option<usize>| TablePosition {
        scope,
        group,
        dashboard_group: group.and_then(|number| number.checked_sub(operator_groups)),
    };
    let groups = groups.enumerate().map(move |(number, (group, table))| {
        (position(Scope::Group(group.clone()), Some(number)), table)
    });
    let hosts = hosts
        .into_iter()
        .map(move |(host, table)| (position(Scope::Host { host: host.clone() }, None), table));
    [(position(Scope::All, None), default)].into_iter().chain(groups).chain(hosts)
}

fn to_toml(table: &Value) -> Result<toml::Table, EditError> {
    toml::Table::try_from(table).map_err(wrong)
}

fn wrong(reason: impl ToString) -> EditError {
    EditError::at(&[""; 0], reason)
}
