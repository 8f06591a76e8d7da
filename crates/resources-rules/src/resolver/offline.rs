//! Resolves the settings of the offline alert, for all hosts and for single ones.

use std::collections::BTreeMap;
use std::time::Duration;

use resources_model::contract::{HostName, Labels};
use resources_service::editing::EditError;
use serde::Serialize;

use super::Tables;
use crate::file::Table;
use crate::scope::Hosts;
use crate::{HostRules, Rules};

/// The settings of the offline alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct OfflineSettings {
    /// `silent.enabled`.
    pub is_enabled: bool,
    /// `stopped.enabled`.
    pub is_enabled_for_shutdown: bool,
    /// `expected_offline`.
    pub is_often_off: bool,
    /// `silent.at_least`, as it could be written in a file.
    pub delay: String,
    /// `stopped.hold`, as it could be written in a file.
    pub shutdown_delay: String,
}

/// The offline alert of one host, or of all hosts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct OfflineAlert {
    /// The settings that apply now, unless the host is paused.
    pub effective: OfflineSettings,
    /// The settings that would apply without those that were made for it in the dashboard.
    pub inherited: OfflineSettings,
}

/// The offline alerts of all hosts, and of single ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct OfflineAlerts {
    /// The alert of hosts that are in no group and have no settings of their own.
    pub all: OfflineAlert,
    /// The hosts whose own settings make a difference, and the host that was asked for.
    #[cfg_attr(feature = "schema", ts(type = "Record<string, OfflineAlerts['all']>"))]
    pub hosts: BTreeMap<HostName, OfflineAlert>,
}

impl OfflineSettings {
    fn of<'a>(tables: impl IntoIterator<Item = &'a Table>) -> Self {
        let rules = HostRules::unpaused(tables);
        let time = |ms| humantime::format_duration(Duration::from_millis(ms)).to_string();
        Self {
            is_enabled: rules.offline.enabled,
            is_enabled_for_shutdown: rules.stopped.enabled,
            is_often_off: rules.expected_offline,
            delay: time(rules.offline.at_least_ms),
            shutdown_delay: time(rules.stopped.hold_ms),
        }
    }
}

impl Tables {
    /// The offline alerts. `hosts` has the labels, which choose the groups of a host.
    pub fn offline_alerts(
        &self,
        hosts: &Hosts,
        asked: Option<&HostName>,
    ) -> Result<OfflineAlerts, EditError> {
        let without = |key: &str| {
            let mut tables = self.clone();
            tables.dashboard.as_object_mut().and_then(|dashboard| dashboard.remove(key));
            tables.rules()
        };
        let (rules, without_hosts, none) = (self.rules()?, without("host")?, Labels::default());
        let of_all = |rules: &Rules| OfflineSettings::of([&rules.file.default]);
        let of_host = |host: &HostName| {
            let labels = hosts.get(host).unwrap_or(&none);
            let tables: Vec<_> = rules.tables_of(host, labels).collect();
            let effective = OfflineSettings::of(tables.iter().copied());
            let is_listed = asked == Some(host)
                || effective != OfflineSettings::of(tables[..tables.len() - 1].iter().copied());
            let inherited = OfflineSettings::of(without_hosts.tables_of(host, labels));
            is_listed.then(|| (host.clone(), OfflineAlert { effective, inherited }))
        };
        Ok(OfflineAlerts {
            all: OfflineAlert {
                effective: of_all(&rules),
                inherited: of_all(&without("default")?),
            },
            hosts: rules.file.host.keys().chain(asked).filter_map(of_host).collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_host_inherits_from_all_hosts_and_its_groups_and_a_pause_changes_nothing() {
        let operator = json!({
            "default": {"silent": {"at_least": "120s"}},
            "group": [{"hosts": ["pi-[1-3]"], "rules": {"expected_offline": true}}],
        });
        let dashboard =
            json!({"host": {"nas": {"silent": {"at_least": "5m"}}, "db": {"paused": true}}});
        let (tables, pi) = (Tables { operator, dashboard }, HostName::new("pi-2").unwrap());
        let OfflineAlerts { all, hosts } = tables.offline_alerts(&Hosts::new(), Some(&pi)).unwrap();
        assert_eq!((&*all.effective.delay, &*all.effective.shutdown_delay), ("2m", "1m"));
        assert!(hosts.keys().map(HostName::as_str).eq(["nas", "pi-2"]));
        assert!(hosts[&pi].effective.is_often_off && hosts[&pi].inherited.is_often_off);
        assert_eq!((&*hosts["nas"].effective.delay, &*hosts["nas"].inherited.delay), ("5m", "2m"));
    }
}
