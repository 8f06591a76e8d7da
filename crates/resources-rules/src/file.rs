//! The structure of the rules file. Any key that is not declared here is an error.

use std::collections::BTreeMap;

use resources_model::contract::{DisplayName, HostName, Labels};
use resources_model::metric::MetricName;
use resources_model::zone::Zone;
use resources_service::settings_file::{HostPatterns, SpannedError, by_mount_point};
use serde::Deserialize;
use serde::de::IgnoredAny;
use toml::Spanned;

use super::checks::{CheckTable, CheckTables};
use super::entries::Entries;
use super::entry::{Entry, key_of};
use super::event::EventTable;
use super::job::{self, JobRule, JobTable};
use super::kinds::{
    ClockTable, CutOffTable, FillingTable, FlappingTable, OfflineTable, PipelineTable,
    RestartedTable, SharedNameTable, StoppedTable, UnusualTable,
};
use super::parents::Parents;
use super::quiet::QuietHours;
use super::selector::Selector;
use super::threshold_table::{ListTable, ServicesTable, StateTable, ThresholdTable};
use super::values::{CustomMetricName, EventName, Repeat};

/// The keys that are shorthands for a metric pattern, in the order of the fields of `Table`.
pub(crate) const METRIC_ALIASES: [(&str, &str); 9] = [
    ("cpu", "cpu"),
    ("memory", "memory"),
    ("swap", "swap"),
    ("disk", "disk:*"),
    ("load", "load"),
    ("iowait", "cpu_iowait"),
    ("inodes", "inodes:*"),
    ("temperature", "temperature"),
    ("network", "network:*"),
];

/// The keys that hold one table for each item, with the kind of their metrics.
pub(crate) const ITEM_ALIASES: [(&str, &str); 4] = [
    ("disks", "disk"),
    ("temperatures", "temperature"),
    ("networks", "network"),
    ("figures", "figure"),
];

/// The whole rules file.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct RulesFile {
    pub(super) default: Table,
    pub(super) group: Vec<Spanned<Group>>,
    pub(super) host: BTreeMap<HostName, Table>,
    pub(super) pipeline: PipelineTable,
    check: BTreeMap<Spanned<String>, CheckTable>,
    /// The tables of `check`, after validation.
    #[serde(skip)]
    pub(super) checks: CheckTables,
    job: BTreeMap<Spanned<String>, JobTable>,
    /// The tables of `job`, after validation.
    #[serde(skip)]
    pub(super) jobs: BTreeMap<Box<str>, JobRule>,
    pub(super) time_zone: Option<Zone>,
    // The following keys are ignored here, as the observer's notification code parses them.
    page_url: Option<IgnoredAny>,
    heartbeat: Option<IgnoredAny>,
    reaction: Option<IgnoredAny>,
    route: Option<IgnoredAny>,
}

/// A `[[group]]`: rules for the hosts that match a pattern and have all the labels.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table, as in [[group]]")]
pub(super) struct Group {
    pub(super) hosts: Option<HostPatterns>,
    pub(super) labels: Labels,
    pub(super) rules: Table,
}

/// The rules in `[default]`, a group or `[host.NAME]`. A missing key is inherited from an earlier
/// table.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "rules such as { cpu.raise = 90 }")]
pub(super) struct Table {
    /// Thresholds by metric pattern. The keys from `cpu` to `figures` are shorthands for such
    /// patterns.
    metrics: BTreeMap<Spanned<String>, ThresholdTable>,
    cpu: Option<ThresholdTable>,
    memory: Option<ThresholdTable>,
    swap: Option<ThresholdTable>,
    disk: Option<ThresholdTable>,
    /// Thresholds for single disks, by mount point.
    #[serde(deserialize_with = "by_mount_point")]
    disks: BTreeMap<Box<str>, ThresholdTable>,
    load: Option<ThresholdTable>,
    iowait: Option<ThresholdTable>,
    inodes: Option<ThresholdTable>,
    temperature: Option<ThresholdTable>,
    /// Thresholds for single sensors, by label.
    temperatures: BTreeMap<Box<str>, ThresholdTable>,
    network: Option<ThresholdTable>,
    /// Thresholds for single network interfaces, by name.
    networks: BTreeMap<Box<str>, ThresholdTable>,
    figures: BTreeMap<CustomMetricName, ThresholdTable>,
    /// Rules for the states of containers, services, drives and other items, by pattern. `services`
    /// is a shorthand for `service:*`.
    states: BTreeMap<Spanned<String>, StateTable>,
    pub(super) services: Option<ServicesTable>,
    /// Rules for collectors that cannot be read. Each key is a pattern for the collector's kind,
    /// such as `container`.
    lists: BTreeMap<Spanned<String>, ListTable>,
    /// The rules from all fields above, after validation.
    #[serde(skip)]
    pub(super) entries: TableEntries,
    pub(super) filling: FillingTable,
    pub(super) unusual: UnusualTable,
    pub(super) events: BTreeMap<EventName, EventTable>,
    #[serde(rename = "silent")]
    pub(super) offline: OfflineTable,
    pub(super) stopped: StoppedTable,
    pub(super) restarted: RestartedTable,
    pub(super) clock: ClockTable,
    pub(super) shared_name: SharedNameTable,
    pub(super) cut_off: CutOffTable,
    pub(super) depends_on: Option<Parents>,
    pub(super) flapping: FlappingTable,
    pub(super) repeat: Option<Repeat>,
    pub(super) quiet: Option<Vec<QuietHours>>,
    pub(super) expected_offline: Option<bool>,
    pub(super) paused: Option<bool>,
    /// Only allowed in `[host.NAME]`.
    pub(super) display_name: Option<Spanned<DisplayName>>,
    /// Items that were removed on purpose, by `<kind>:<item>`.
    pub(super) dismissed: BTreeMap<Box<str>, bool>,
}

/// The entries that one [`Table`] defines. An *entry* is a name or pattern with the keys that are
/// set for it, such as `disks."/var"`.
#[derive(Debug, Default)]
pub(super) struct TableEntries {
    pub(super) metrics: Entries,
    pub(super) states: Entries,
    pub(super) lists: Entries,
}

impl Table {
    /// Validates the thresholds and patterns, and builds `entries` from them. Adds each error to
    /// `errors`.
    fn make_entries(&mut self, errors: &mut Vec<SpannedError>) {
        let metrics = self.metrics.iter().map(|(pattern, table)| {
            let name = MetricName::of_resource(pattern.get_ref()).to_string();
            surveyed("metrics", pattern, &name, |_, selector| {
                table.entry(&["metrics", pattern.get_ref()], selector)
            })
        });
        let services = self.services.iter();
        let services =
            services.map(|it| Ok(it.plain_entry("services", Selector::built_in("service:*"))));
        let states = self.states.iter().map(|(pattern, table)| {
            let all_items = if pattern.get_ref().contains(':') { "" } else { ":*" };
            let text = format!("{}{all_items}", pattern.get_ref());
            surveyed("states", pattern, &text, |key, selector| Ok(table.entry(key, selector)))
        });
        let lists = self.lists.iter().map(|(pattern, table)| {
            surveyed("lists", pattern, pattern.get_ref(), |key, it| Ok(table.plain_entry(key, it)))
        });
        let mut checked = |entries: &mut dyn Iterator<Item = Result<Entry, SpannedError>>| {
            entries.filter_map(|entry| entry.map_err(|it| errors.push(it)).ok()).collect()
        };
        let entries = TableEntries {
            metrics: Entries::sorted(checked(&mut self.aliases().chain(metrics)), true),
            states: Entries::sorted(checked(&mut services.chain(states)), false),
            lists: Entries::sorted(checked(&mut { lists }), false),
        };
        self.entries = entries;
    }

    /// The entries for the shorthand keys, such as `cpu` and `disks`.
    fn aliases(&self) -> impl Iterator<Item = Result<Entry, SpannedError>> + use<> {
        let general = [
            &self.cpu,
            &self.memory,
            &self.swap,
            &self.disk,
            &self.load,
            &self.iowait,
            &self.inodes,
            &self.temperature,
            &self.network,
        ];
        let general =
            METRIC_ALIASES.into_iter().zip(general).filter_map(|((key, pattern), table)| {
                Some(table.as_ref()?.entry(&[key], Selector::built_in(pattern)))
            });
        let named = |kind: &str, item: &str, table: &ThresholdTable| {
            table.entry(&[&format!("{kind}s"), item], Selector::name(&format!("{kind}:{item}")))
        };
        let mut entries: Vec<_> = general.collect();
        let by_name = [
            ("disk", &self.disks),
            ("temperature", &self.temperatures),
            ("network", &self.networks),
        ];
        for (kind, tables) in by_name {
            entries.extend(tables.iter().map(|(item, table)| named(kind, item, table)));
        }
        entries.extend(self.figures.iter().map(|(name, table)| named("figure", &name.0, table)));
        entries.into_iter()
    }
}

/// Builds the entry for the key `written` in `table`, which stands for the pattern `text`. The
/// entry is *surveyed*: the observer records what it matches on each host, and reports that to the
/// dashboard.
fn surveyed(
    table: &str,
    written: &Spanned<String>,
    text: &str,
    make: impl FnOnce(&str, Selector) -> Result<Entry, SpannedError>,
) -> Result<Entry, SpannedError> {
    let selector = Selector::new(text).map_err(|error| SpannedError::of(written, error))?;
    Ok(Entry { is_surveyed: true, ..make(&key_of(table, written.get_ref()), selector)? })
}

impl RulesFile {
    pub(super) fn tables(&self) -> impl Iterator<Item = &Table> {
        std::iter::once(&self.default)
            .chain(self.group.iter().map(|group| &group.get_ref().rules))
            .chain(self.host.values())
    }

    /// Validates all tables and builds their entries. Quiet hours and schedules without a zone get
    /// `time_zone`.
    ///
    /// # Errors
    ///
    /// Returns the error that comes first in the file.
    pub(super) fn complete(&mut self) -> Result<(), SpannedError> {
        let shared = self.group.iter().map(|group| &group.get_ref().rules).chain([&self.default]);
        let misplaced = shared.filter_map(|table| table.display_name.as_ref());
        let reason = "a display name belongs to one host; move it below [host.NAME]";
        let mut errors: Vec<_> = misplaced.map(|name| SpannedError::of(name, reason)).collect();
        let groups = self.group.iter_mut().map(|group| &mut group.get_mut().rules);
        for table in groups.chain(self.host.values_mut()).chain([&mut self.default]) {
            table.make_entries(&mut errors);
            if let Some(zone) = &self.time_zone {
                table.quiet.iter_mut().flatten().for_each(|quiet| quiet.set_default_zone(zone));
                table.events.values_mut().for_each(|event| event.set_default_zone(zone));
            }
        }
        match CheckTables::new(std::mem::take(&mut self.check)) {
            Ok(checks) => self.checks = checks,
            Err(error) => errors.push(error),
        }
        let repeat_ms = self.default.repeat.and_then(|repeat| repeat.0);
        match job::rules(std::mem::take(&mut self.job), self.time_zone.as_ref(), repeat_ms) {
            Ok(jobs) => self.jobs = jobs,
            Err(error) => errors.push(error),
        }
        errors.into_iter().min_by_key(|error| error.at).map_or(Ok(()), Err)
    }
}
