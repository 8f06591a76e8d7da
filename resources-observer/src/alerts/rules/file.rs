//! The keys of the rules file. Any other key is an error.

use std::collections::BTreeMap;

use resources_core::contract::{HostName, Labels, Level};
use resources_core::service::settings_file::{HostPatterns, Mistake, by_mount_point};
use serde::Deserialize;
use serde::de::IgnoredAny;
use toml::Spanned;

use super::effective::{
    ClockTable, EventTable, FillingTable, FlappingTable, PipelineTable, RestartedTable,
    ServicesTable, SharedNameTable, SilentTable, StoppedTable, UnusualTable,
};
use super::limits::{FigureName, LimitTable, Number, Percentage, Positive, Traffic};
use super::quiet::QuietHours;
use super::values::{EventName, Repeat, Threshold, Time};
use crate::bounded::NumberWithin;
use crate::zone::Zone;

/// The whole file.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct RulesFile {
    pub(super) default: Table,
    pub(super) group: Vec<Spanned<Group>>,
    pub(super) host: BTreeMap<HostName, Table>,
    pub(super) pipeline: PipelineTable,
    time_zone: Option<Zone>,
    // `reactions` reads these.
    page_url: Option<IgnoredAny>,
    heartbeat: Option<IgnoredAny>,
    reaction: Option<IgnoredAny>,
    route: Option<IgnoredAny>,
}

/// Hosts that have rules in common: those that match a pattern and have all the labels.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table, as in [[group]]")]
pub(super) struct Group {
    pub(super) hosts: Option<HostPatterns>,
    pub(super) labels: Labels,
    pub(super) rules: Table,
}

/// Rules for some hosts; an absent key is as in an earlier table.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "rules such as { cpu.raise = 90 }")]
pub(super) struct Table {
    pub(super) cpu: LevelTable,
    pub(super) memory: LevelTable,
    pub(super) swap: LevelTable,
    pub(super) disk: LevelTable,
    /// By mount point.
    #[serde(deserialize_with = "by_mount_point")]
    pub(super) disks: BTreeMap<Box<str>, LevelTable>,
    pub(super) load: LimitTable<Positive>,
    pub(super) iowait: LimitTable<Percentage>,
    pub(super) inodes: LimitTable<Percentage>,
    pub(super) temperature: LimitTable<Number>,
    /// By the label of the sensor.
    pub(super) temperatures: BTreeMap<Box<str>, LimitTable<Number>>,
    pub(super) network: LimitTable<Traffic>,
    /// By interface.
    pub(super) networks: BTreeMap<Box<str>, LimitTable<Traffic>>,
    pub(super) figures: BTreeMap<FigureName, LimitTable<Number>>,
    pub(super) filling: FillingTable,
    pub(super) unusual: UnusualTable,
    pub(super) services: ServicesTable,
    pub(super) events: BTreeMap<EventName, EventTable>,
    pub(super) silent: SilentTable,
    pub(super) stopped: StoppedTable,
    pub(super) restarted: RestartedTable,
    pub(super) clock: ClockTable,
    pub(super) shared_name: SharedNameTable,
    pub(super) flapping: FlappingTable,
    pub(super) repeat: Option<Repeat>,
    pub(super) quiet: Option<Vec<QuietHours>>,
    pub(super) expected_offline: Option<bool>,
}

/// When the usage of a resource raises an alert and when it clears it.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "limits such as { raise = 90, clear = 80 }")]
pub(super) struct LevelTable {
    pub(super) enabled: Option<bool>,
    raise: Option<Spanned<Threshold>>,
    clear: Option<Spanned<Threshold>>,
    pub(super) hold: Option<Time>,
    pub(super) clear_hold: Option<Time>,
    pub(super) repeat: Option<Repeat>,
    /// Only swap has it.
    pub(super) memory_above: Option<Spanned<NumberWithin<0, 100>>>,
}

impl LevelTable {
    /// From where on the alert is raised, and below what it is cleared; `None` as in an earlier table.
    pub(super) fn thresholds(&self) -> Result<Option<(Threshold, Threshold)>, Mistake> {
        let clear = self.clear.as_ref();
        let Some(raise) = &self.raise else {
            let alone = "clear goes with raise in the same table";
            return clear.map_or(Ok(None), |clear| Err(Mistake::of(clear, alone)));
        };
        let from = *raise.get_ref();
        match clear_of(from, clear.map(|clear| *clear.get_ref())) {
            Ok(to) => Ok(Some((from, to))),
            Err(reason) => Err(Mistake::of(clear.unwrap_or(raise), reason)),
        }
    }
}

impl Table {
    /// Each pair of thresholds that does not fit.
    fn mistakes(&self) -> impl Iterator<Item = Mistake> {
        let levels = [&self.cpu, &self.memory, &self.swap, &self.disk];
        let levels = levels.into_iter().chain(self.disks.values());
        let numbers = self.temperatures.values().chain(self.figures.values());
        let limits = [self.load.limit(), self.iowait.limit(), self.inodes.limit()]
            .into_iter()
            .chain(numbers.chain([&self.temperature]).map(LimitTable::limit))
            .chain(self.networks.values().chain([&self.network]).map(LimitTable::limit));
        let not_swap = [&self.cpu, &self.memory, &self.disk].into_iter().chain(self.disks.values());
        let misplaced = not_swap.filter_map(|level| level.memory_above.as_ref());
        levels
            .filter_map(|level| level.thresholds().err())
            .chain(limits.filter_map(Result::err))
            .chain(misplaced.map(|key| Mistake::of(key, "only swap has memory_above")))
    }
}

impl RulesFile {
    pub(super) fn tables(&self) -> impl Iterator<Item = &Table> {
        std::iter::once(&self.default)
            .chain(self.group.iter().map(|group| &group.get_ref().rules))
            .chain(self.host.values())
    }

    /// Has the quiet hours that name no zone follow `time_zone`.
    pub(super) fn give_zone_to_quiet_hours(&mut self) {
        let Some(zone) = &self.time_zone else { return };
        let groups = self.group.iter_mut().map(|group| &mut group.get_mut().rules);
        let tables = groups.chain(self.host.values_mut()).chain([&mut self.default]);
        tables
            .flat_map(|table| table.quiet.iter_mut().flatten())
            .for_each(|quiet| quiet.follow(zone));
    }

    /// The first pair of thresholds that does not fit.
    pub(super) fn mistake(&self) -> Option<Mistake> {
        self.tables().flat_map(Table::mistakes).min_by_key(|mistake| mistake.at)
    }
}

/// How far below `raise` the alert is cleared when there is no `clear`, in percent; at most half of it.
const CLEAR_BELOW: f64 = 5.0;

fn clear_of(raise: Threshold, clear: Option<Threshold>) -> Result<Threshold, String> {
    match (raise, clear) {
        (Threshold::Level(Level::Low), _) => {
            Err("raise is \"MEDIUM\", \"HIGH\" or a percentage: everything is LOW".to_owned())
        }
        (Threshold::Level(Level::Medium), None) => Ok(Threshold::Level(Level::Low)),
        (Threshold::Level(Level::High), None) => Ok(Threshold::Level(Level::Medium)),
        // An alert clears below this, and no usage is below 0.
        (Threshold::Percentage(0.0), _) => {
            Err("every usage is at least 0, so the alert would never clear: raise it higher"
                .to_owned())
        }
        (Threshold::Percentage(_), Some(Threshold::Percentage(0.0))) => {
            Err("no usage is below 0, so the alert would never clear: write clear = 1".to_owned())
        }
        (Threshold::Percentage(raise), None) => {
            Ok(Threshold::Percentage((raise - CLEAR_BELOW).max(raise / 2.0)))
        }
        (Threshold::Percentage(from), Some(clear @ Threshold::Percentage(to))) if to <= from => {
            Ok(clear)
        }
        (Threshold::Level(from), Some(clear @ Threshold::Level(to))) if to < from => Ok(clear),
        (Threshold::Percentage(_), Some(Threshold::Percentage(_))) => {
            Err(format!("clear is at most raise, {raise}"))
        }
        (Threshold::Level(_), Some(Threshold::Level(_))) => {
            Err(format!("clear is a level below raise, {raise}"))
        }
        _ => Err("raise and clear are both percentages or both levels".to_owned()),
    }
}
