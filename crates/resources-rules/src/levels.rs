//! The thresholds of levels: the usage from which the analyzer rates a resource as MEDIUM or HIGH.
//!
//! Levels colour the dashboard. The thresholds that raise alerts are in the rules file instead.

mod file;

use std::collections::BTreeMap;

use resources_model::contract::{HostName, Thresholds};
use resources_model::metric::MetricName;
use resources_service::settings_file::{self, SettingsFileError, SpannedError, by_mount_point};
use serde::Deserialize;

use crate::scope::HostGroup;

/// A resource that has a level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Resource<'a> {
    /// The CPU, all cores together.
    Cpu,
    /// Main memory.
    Memory,
    /// Swap.
    Swap,
    /// The file system mounted here.
    Disk(&'a str),
}

impl<'a> Resource<'a> {
    /// The resource whose usage the metric `name` measures.
    pub fn of(name: MetricName<'a>) -> Option<Self> {
        match name.kind {
            "cpu" => Some(Self::Cpu),
            "memory" => Some(Self::Memory),
            "swap" => Some(Self::Swap),
            "disk" => name.item.map(Self::Disk),
            _ => None,
        }
    }

    /// Its name in an analysis: `cpu`, `memory`, `swap` or `disk:<mount point>`.
    pub fn name(self) -> Box<str> {
        match self {
            Self::Cpu => "cpu".into(),
            Self::Memory => "memory".into(),
            Self::Swap => "swap".into(),
            Self::Disk(mount_point) => ["disk:", mount_point].concat().into_boxed_str(),
        }
    }

    /// Its built-in thresholds.
    pub const fn default_thresholds(self) -> Thresholds {
        match self {
            Self::Cpu => Thresholds::CPU,
            Self::Memory | Self::Swap | Self::Disk(_) => Thresholds::CAPACITY,
        }
    }
}

/// Level thresholds by resource. A missing resource is inherited from a more general table.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table of thresholds")]
pub struct LevelTable {
    /// For the CPU.
    pub cpu: Option<Thresholds>,
    /// For main memory.
    pub memory: Option<Thresholds>,
    /// For swap.
    pub swap: Option<Thresholds>,
    /// For every disk that `disks` does not name.
    pub disk: Option<Thresholds>,
    /// For single disks, by mount point.
    #[serde(deserialize_with = "by_mount_point")]
    pub disks: BTreeMap<Box<str>, Thresholds>,
}

impl LevelTable {
    fn get(&self, resource: Resource<'_>) -> Option<Thresholds> {
        match resource {
            Resource::Cpu => self.cpu,
            Resource::Memory => self.memory,
            Resource::Swap => self.swap,
            Resource::Disk(mount_point) => self.disks.get(mount_point).copied().or(self.disk),
        }
    }
}

/// The level thresholds for all hosts, for groups and for single hosts.
///
/// For one resource of one host, the first table that names the resource applies. The tables are
/// searched in this order: the host's own table, its groups from the last to the first, and the
/// default. The key `disk` counts as naming every disk.
#[derive(Debug, Clone, Default)]
pub struct LevelRules {
    /// The table for all hosts. Command-line flags override it.
    pub default: LevelTable,
    pub(crate) groups: Vec<(HostGroup, LevelTable)>,
    pub(crate) hosts: BTreeMap<HostName, LevelTable>,
}

impl LevelRules {
    /// The same thresholds for every host.
    pub fn uniform(default: LevelTable) -> Self {
        Self { default, ..Self::default() }
    }

    /// Parses the text of a levels file. `path` is only used in error messages.
    ///
    /// # Errors
    ///
    /// The error names the file, the line and what is allowed there.
    pub fn parse(path: &str, text: &str) -> Result<Self, SettingsFileError> {
        settings_file::parse(path, text, Self::read)
    }

    fn read(text: &str) -> Result<Self, SpannedError> {
        let file = file::read(text)?;
        let groups = file.group.into_iter().map(|group| {
            let group = group.into_inner();
            (HostGroup::new(group.hosts.as_ref(), &group.labels), group.into_table())
        });
        Ok(Self { default: file.default, groups: groups.collect(), hosts: file.host })
    }

    /// The thresholds of one host without labels.
    pub fn for_host(&self, host: &HostName) -> HostLevelRules<'_> {
        self.for_labelled(host, |_, _| false)
    }

    /// The thresholds of one host. `has_label` is called with a label's name and value.
    pub fn for_labelled(
        &self,
        host: &HostName,
        has_label: impl Fn(&str, &str) -> bool,
    ) -> HostLevelRules<'_> {
        let groups = self.groups.iter().rev().filter(|(group, _)| group.has(host, &has_label));
        let groups = groups.map(|(_, table)| table).collect();
        HostLevelRules { host_table: self.hosts.get(host), groups, default: &self.default }
    }
}

/// The thresholds of one host.
#[derive(Debug)]
pub struct HostLevelRules<'a> {
    host_table: Option<&'a LevelTable>,
    /// The tables of its groups, the last first.
    groups: Vec<&'a LevelTable>,
    default: &'a LevelTable,
}

impl HostLevelRules<'_> {
    /// The thresholds of one resource of this host.
    pub fn of(&self, resource: Resource<'_>) -> Thresholds {
        self.host_table
            .into_iter()
            .chain(self.groups.iter().copied())
            .chain([self.default])
            .find_map(|table| table.get(resource))
            .unwrap_or_else(|| resource.default_thresholds())
    }
}

#[cfg(test)]
mod tests;
