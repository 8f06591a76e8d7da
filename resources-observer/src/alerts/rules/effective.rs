//! The rules of one host, from all tables of the file that apply to it.

use std::collections::BTreeMap;

use resources_core::contract::ResourceLevel;
use serde::Deserialize;

use super::file::{LevelTable, Table};
use super::limits::LimitRules;
use super::quiet::QuietHours;
use super::values::{
    EventName, Given, Names, Repeat, ServicePatterns, Threshold, Time, UnusualFigures,
};
use crate::bounded::{DurationWithin, NumberWithin};

const SECOND_MS: u64 = 1000;
pub(super) const MINUTE_MS: u64 = 60 * SECOND_MS;
const HOUR_MS: u64 = 60 * MINUTE_MS;

/// How many points below `memory_above` memory is plenty again.
const MEMORY_CLEARS_BELOW: u8 = 10;

/// All rules of one host. Times are in milliseconds.
#[derive(Debug, Clone)]
pub(crate) struct HostRules {
    pub(crate) cpu: LevelRule,
    pub(crate) memory: LevelRule,
    pub(crate) swap: LevelRule,
    pub(crate) disk: LevelRule,
    /// For single disks, by mount point.
    pub(crate) disks: BTreeMap<Box<str>, LevelRule>,
    pub(crate) limits: LimitRules,
    pub(crate) filling: FillingRule,
    pub(crate) unusual: UnusualRule,
    pub(crate) services: ServicesRule,
    /// Events that must come, by name.
    pub(crate) events: BTreeMap<Box<str>, EventRule>,
    pub(crate) flapping: Flapping,
    pub(crate) silent: SilentRule,
    pub(crate) stopped: StoppedRule,
    pub(crate) restarted: RestartedRule,
    pub(crate) clock: ClockRule,
    pub(crate) shared_name: SharedNameRule,
    pub(crate) quiet: Vec<QuietHours>,
    /// Whether it may be off at any time, without an alert.
    pub(crate) expected_offline: bool,
    /// That of rules which later tables add.
    repeat_ms: Option<u64>,
}

/// When the usage of a resource raises an alert and when it clears it.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LevelRule {
    pub(crate) enabled: bool,
    pub(crate) raise: Threshold,
    pub(crate) clear: Threshold,
    /// How long the usage must be too high before the alert is raised…
    pub(crate) hold_ms: u64,
    /// … and how long it must be over before the alert is cleared.
    pub(crate) clear_hold_ms: u64,
    pub(crate) repeat_ms: Option<u64>,
    /// The usage only counts while memory is used to this percentage.
    pub(crate) memory_above: u8,
}

/// Declares a rule with its keys in the rules file: `key: Value => field: Type = DEFAULT`. The table
/// holds the keys of a file, and `apply` replaces those of an earlier table by them.
macro_rules! rule {
    (
        $(#[$about:meta])*
        $Rule:ident, $Table:ident, enabled = $enabled:literal {
            $($(#[$about_field:meta])* $key:ident: $Value:ty => $field:ident: $Type:ty = $default:expr,)*
        }
    ) => {
        $(#[$about])*
        #[derive(Debug, Clone)]
        pub(crate) struct $Rule {
            pub(crate) enabled: bool,
            $($(#[$about_field])* pub(crate) $field: $Type,)*
        }

        $(#[$about])*
        #[derive(Debug, Default, Deserialize)]
        #[serde(default, deny_unknown_fields, expecting = "settings such as { enabled = false }")]
        pub(super) struct $Table {
            pub(super) enabled: Option<bool>,
            $($key: Option<$Value>,)*
        }

        impl Default for $Rule {
            fn default() -> Self {
                Self { enabled: $enabled, $($field: $default,)* }
            }
        }

        impl $Rule {
            pub(super) fn apply(&mut self, table: &$Table) {
                set(&mut self.enabled, table.enabled);
                $(set(&mut self.$field, table.$key.as_ref().map(|value| value.0.to_owned()));)*
            }
        }
    };
}

rule! {
    /// When a condition changes too often for an alert each time.
    Flapping, FlappingTable, enabled = true {
        /// This many changes…
        changes: NumberWithin<2, 20> => changes: usize = 6,
        /// … within this time are flapping…
        window: Time => window_ms: u64 = 10 * MINUTE_MS,
        /// … until there was none for this long.
        calm: Time => calm_ms: u64 = 10 * MINUTE_MS,
    }
}

rule! {
    /// When a host is silent.
    SilentRule, SilentTable, enabled = true {
        /// After so many intervals without a sample; after three a host is only late.
        intervals: NumberWithin<4, 10_000> => intervals: usize = 10,
        at_least: Time => at_least_ms: u64 = 15 * SECOND_MS,
        /// How long it must send again before the alert is cleared.
        clear_hold: Time => clear_hold_ms: u64 = 0,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When a stopped tracker raises an alert.
    StoppedRule, StoppedTable, enabled = true {
        hold: Time => hold_ms: u64 = MINUTE_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// How long the alert of a restart stays.
    RestartedRule, RestartedTable, enabled = true {
        clear_after: Time => clear_after_ms: u64 = 5 * MINUTE_MS,
    }
}

rule! {
    /// When a clock is off.
    ClockRule, ClockTable, enabled = true {
        tolerance: Time => tolerance_ms: u64 = 30 * SECOND_MS,
        hold: Time => hold_ms: u64 = MINUTE_MS,
        clear_hold: Time => clear_hold_ms: u64 = MINUTE_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When several machines send under one name.
    SharedNameRule, SharedNameTable, enabled = true {
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When nothing is received from any host.
    PipelineRule, PipelineTable, enabled = true {
        after: Time => after_ms: u64 = 15 * SECOND_MS,
    }
}

rule! {
    /// When a disk will be full soon.
    FillingRule, FillingTable, enabled = true {
        within: DurationWithin<MINUTE_MS, { 30 * 24 * HOUR_MS }> => within_ms: u64 = 8 * HOUR_MS,
        /// A disk with more room may fill for hours, as during a backup.
        above: NumberWithin<0, 99> => above_percentage: usize = 70,
        hold: Time => hold_ms: u64 = 30 * MINUTE_MS,
        clear_hold: Time => clear_hold_ms: u64 = 30 * MINUTE_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When a figure is far from what is usual.
    UnusualRule, UnusualTable, enabled = false {
        figures: UnusualFigures => figures: Names = ["cpu".into(), "memory".into()].into(),
        hold: Time => hold_ms: u64 = HOUR_MS,
        clear_hold: Time => clear_hold_ms: u64 = 15 * MINUTE_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When a failed service raises an alert.
    ServicesRule, ServicesTable, enabled = true {
        ignore: Given<ServicePatterns> => ignored: ServicePatterns = ServicePatterns::default(),
        hold: Time => hold_ms: u64 = MINUTE_MS,
        clear_hold: Time => clear_hold_ms: u64 = MINUTE_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When an event is missing.
    EventRule, EventTable, enabled = true {
        every: DurationWithin<SECOND_MS, { 366 * 24 * HOUR_MS }> => every_ms: u64 = 24 * HOUR_MS,
        grace: Given<Option<Time>> => grace: Option<Time> = None,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

impl UnusualTable {
    /// Whether it says how the rule works, beside whether it is on.
    pub(super) const fn has_keys(&self) -> bool {
        self.figures.is_some() || self.hold.is_some() || self.clear_hold.is_some()
    }
}

impl EventRule {
    /// How late the event may be. A job that begins every 24 hours does not end every 24 hours.
    pub(crate) fn grace_ms(&self) -> u64 {
        self.grace.map_or((self.every_ms / 10).min(HOUR_MS), |grace| grace.0)
    }
}

impl PipelineRule {
    pub(super) fn of(table: &PipelineTable) -> Self {
        let mut rule = Self::default();
        rule.apply(table);
        Self { after_ms: rule.after_ms.max(5 * SECOND_MS), ..rule }
    }
}

impl SilentRule {
    /// How long a host that promises a sample each interval may send nothing.
    pub(crate) fn after_ms(&self, interval_ms: u64) -> u64 {
        interval_ms.saturating_mul(self.intervals as u64).max(self.at_least_ms)
    }
}

impl LevelRule {
    fn from_percentage(raise: f64, clear: f64, hold_ms: u64) -> Self {
        Self {
            enabled: true,
            raise: Threshold::Percentage(raise),
            clear: Threshold::Percentage(clear),
            hold_ms,
            clear_hold_ms: MINUTE_MS,
            repeat_ms: None,
            memory_above: 0,
        }
    }

    fn apply(&mut self, table: &LevelTable) {
        let memory_above = table.memory_above.as_ref();
        set(&mut self.memory_above, memory_above.and_then(|key| key.get_ref().0.try_into().ok()));
        set(&mut self.enabled, table.enabled);
        // A file with wrong thresholds is an error.
        if let Ok(Some((raise, clear))) = table.thresholds() {
            (self.raise, self.clear) = (raise, clear);
        }
        set(&mut self.hold_ms, table.hold.map(|hold| hold.0));
        set(&mut self.clear_hold_ms, table.clear_hold.map(|hold| hold.0));
        set(&mut self.repeat_ms, table.repeat.map(|Repeat(ms)| ms));
    }

    /// Whether the usage does no harm, as programs have enough memory: the system keeps what it
    /// once swapped out. Unknown memory is not plenty.
    pub(crate) fn is_memory_plenty(&self, was_too_high: bool, resources: &[ResourceLevel]) -> bool {
        let limit =
            self.memory_above.saturating_sub(if was_too_high { MEMORY_CLEARS_BELOW } else { 0 });
        resources.iter().any(|usage| usage.percentage < limit.into() && &*usage.name == "memory")
    }

    /// Whether the usage is too high: it stays so down to the clear threshold.
    pub(crate) fn is_too_high(&self, was_too_high: bool, resource: &ResourceLevel) -> bool {
        match (self.raise, self.clear) {
            (Threshold::Percentage(raise), Threshold::Percentage(clear)) => {
                resource.percentage >= if was_too_high { clear } else { raise }
            }
            (Threshold::Level(raise), Threshold::Level(clear)) => {
                resource.level >= raise || (was_too_high && resource.level > clear)
            }
            // A file with such a pair is an error.
            _ => false,
        }
    }
}

pub(super) fn set<T>(rule: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *rule = value;
    }
}

impl Default for HostRules {
    fn default() -> Self {
        Self {
            cpu: LevelRule::from_percentage(90.0, 80.0, 5 * MINUTE_MS),
            memory: LevelRule::from_percentage(90.0, 85.0, 2 * MINUTE_MS),
            swap: LevelRule {
                memory_above: 80,
                ..LevelRule::from_percentage(80.0, 70.0, 5 * MINUTE_MS)
            },
            disk: LevelRule::from_percentage(90.0, 88.0, MINUTE_MS),
            disks: BTreeMap::new(),
            limits: LimitRules::default(),
            filling: FillingRule::default(),
            unusual: UnusualRule::default(),
            services: ServicesRule::default(),
            events: BTreeMap::new(),
            flapping: Flapping::default(),
            silent: SilentRule::default(),
            stopped: StoppedRule::default(),
            restarted: RestartedRule::default(),
            clock: ClockRule::default(),
            shared_name: SharedNameRule::default(),
            quiet: Vec::new(),
            expected_offline: false,
            repeat_ms: None,
        }
    }
}

impl HostRules {
    /// Applies tables, each over those before it.
    pub(super) fn of<'a>(tables: impl Iterator<Item = &'a Table>) -> Self {
        let mut rules = Self::default();
        let (usual_raise, mut names_memory) = (rules.swap.raise, false);
        for table in tables {
            rules.apply(table);
            names_memory |= table.swap.memory_above.is_some();
        }
        // A file with a limit for swap, and none for memory, asks for an alert at that limit.
        if rules.swap.raise != usual_raise && !names_memory {
            rules.swap.memory_above = 0;
        }
        rules
    }

    fn apply(&mut self, table: &Table) {
        if let Some(repeat) = table.repeat {
            self.repeat_all(repeat);
        }
        self.cpu.apply(&table.cpu);
        self.memory.apply(&table.memory);
        self.swap.apply(&table.swap);
        self.disk.apply(&table.disk);
        // It is for every disk, also for those that an earlier table names.
        self.disks.values_mut().for_each(|rule| rule.apply(&table.disk));
        for (mount_point, disk) in &table.disks {
            let rule = self.disks.entry(mount_point.clone()).or_insert_with(|| self.disk.clone());
            rule.apply(disk);
        }

        self.limits.apply(table, self.repeat_ms);
        self.filling.apply(&table.filling);
        self.unusual.apply(&table.unusual);
        self.services.apply(&table.services);
        let new = EventRule { repeat_ms: self.repeat_ms, ..EventRule::default() };
        for (EventName(name), event) in &table.events {
            self.events.entry(name.clone()).or_insert_with(|| new.clone()).apply(event);
        }
        self.events.retain(|_, rule| rule.enabled);

        self.flapping.apply(&table.flapping);
        self.silent.apply(&table.silent);
        self.stopped.apply(&table.stopped);
        self.restarted.apply(&table.restarted);
        self.clock.apply(&table.clock);
        self.shared_name.apply(&table.shared_name);
        set(&mut self.quiet, table.quiet.clone());
        set(&mut self.expected_offline, table.expected_offline);
    }

    fn repeat_all(&mut self, Repeat(repeat): Repeat) {
        for rule in [&mut self.cpu, &mut self.memory, &mut self.swap, &mut self.disk]
            .into_iter()
            .chain(self.disks.values_mut())
        {
            rule.repeat_ms = repeat;
        }
        self.limits.all_mut().for_each(|rule| rule.repeat_ms = repeat);
        self.events.values_mut().for_each(|rule| rule.repeat_ms = repeat);
        self.filling.repeat_ms = repeat;
        self.unusual.repeat_ms = repeat;
        self.services.repeat_ms = repeat;
        self.repeat_ms = repeat;
        self.silent.repeat_ms = repeat;
        self.stopped.repeat_ms = repeat;
        self.clock.repeat_ms = repeat;
        self.shared_name.repeat_ms = repeat;
    }

    /// The rule of a resource, named as in an analysis; `None` for one that no rule is for.
    pub(crate) fn level(&self, resource: &str) -> Option<&LevelRule> {
        match resource {
            "cpu" => Some(&self.cpu),
            "memory" => Some(&self.memory),
            "swap" => Some(&self.swap),
            other => {
                let mount_point = other.strip_prefix("disk:")?;
                Some(self.disks.get(mount_point).unwrap_or(&self.disk))
            }
        }
    }

    /// Whether it may send nothing now, without anybody being notified.
    pub(crate) fn may_be_off(&self, now_ms: u64) -> bool {
        self.expected_offline || self.is_quiet(now_ms)
    }

    /// Whether quiet hours keep alerts from being raised.
    pub(crate) fn is_quiet(&self, now_ms: u64) -> bool {
        self.quiet.iter().any(|quiet| quiet.holds(now_ms))
    }
}
