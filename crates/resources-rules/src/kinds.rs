//! The rules that have no limit of a metric, each with its keys in the rules file.

use serde::Deserialize;

use super::values::{Names, Repeat, Time, UnusualMetrics};
use crate::bounded::{DurationWithin, NumberWithin};
use crate::defaults::{self, DAY_MS, MINUTE_MS};

/// Declares a rule with its keys in the rules file: `key: Value => field: Type = DEFAULT`. The table
/// holds the keys of a file, and `apply` replaces those of an earlier table by them.
macro_rules! rule {
    (
        $(#[$about:meta])*
        $Rule:ident, $Table:ident, enabled = $enabled:literal {
            $($(#[$about_field:meta])* $key:ident $(or $alias:literal)?: $Value:ty => $field:ident: $Type:ty = $default:expr,)*
        }
    ) => {
        $(#[$about])*
        #[derive(Debug, Clone)]
        pub struct $Rule {
            pub enabled: bool,
            $($(#[$about_field])* pub $field: $Type,)*
        }

        $(#[$about])*
        #[derive(Debug, Default, Deserialize)]
        #[serde(default, deny_unknown_fields, expecting = "settings such as { enabled = false }")]
        pub(super) struct $Table {
            pub(super) enabled: Option<bool>,
            $($(#[serde(alias = $alias)])? $key: Option<$Value>,)*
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
        changes: NumberWithin<2, 20> => changes: usize = defaults::FLAPPING_CHANGES,
        /// … within this time are flapping…
        window: Time => window_ms: u64 = defaults::FLAPPING_WINDOW_MS,
        /// … until there was none for this long.
        calm: Time => calm_ms: u64 = defaults::FLAPPING_CALM_MS,
        /// Episodes that are less than this apart are one recurring problem.
        memory: Time => memory_ms: u64 = defaults::RECURRING_MEMORY_MS,
    }
}

rule! {
    /// When a host is silent.
    OfflineRule, OfflineTable, enabled = true {
        /// After so many intervals without a sample; after three a host is only late.
        intervals: NumberWithin<4, 10_000> => intervals: usize = defaults::OFFLINE_INTERVALS,
        at_least: Time => at_least_ms: u64 = defaults::OFFLINE_AT_LEAST_MS,
        /// How long it must send again before the alert is cleared.
        clear_hold: Time => clear_hold_ms: u64 = defaults::OFFLINE_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When a stopped tracker raises an alert.
    StoppedRule, StoppedTable, enabled = true {
        hold: Time => hold_ms: u64 = defaults::STOPPED_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// How long the alert of a restart stays.
    RestartedRule, RestartedTable, enabled = true {
        clear_after: Time => clear_after_ms: u64 = defaults::RESTARTED_CLEAR_AFTER_MS,
    }
}

rule! {
    /// When a clock is off.
    ClockRule, ClockTable, enabled = true {
        tolerance: Time => tolerance_ms: u64 = defaults::CLOCK_TOLERANCE_MS,
        hold: Time => hold_ms: u64 = defaults::CLOCK_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::CLOCK_CLEAR_HOLD_MS,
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
    /// When a location has lost its own connection.
    CutOffRule, CutOffTable, enabled = true {
        hold: Time => hold_ms: u64 = defaults::CHECK_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::CHECK_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When nothing is received from any host.
    PipelineRule, PipelineTable, enabled = true {
        after: Time => after_ms: u64 = defaults::PIPELINE_AFTER_MS,
    }
}

rule! {
    /// When a disk will be full soon.
    FillingRule, FillingTable, enabled = true {
        within: DurationWithin<MINUTE_MS, { 30 * DAY_MS }> => within_ms: u64 = defaults::FILLING_WITHIN_MS,
        /// A disk with more room may fill for hours, as during a backup.
        above: NumberWithin<0, 99> => above_percentage: usize = defaults::FILLING_ABOVE_PERCENTAGE,
        hold: Time => hold_ms: u64 = defaults::FILLING_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::FILLING_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// When a metric is far from what is usual.
    UnusualRule, UnusualTable, enabled = false {
        metrics or "figures": UnusualMetrics => metrics: Names = defaults::UNUSUAL_METRICS.map(Box::from).into(),
        hold: Time => hold_ms: u64 = defaults::UNUSUAL_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::UNUSUAL_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

impl FlappingTable {
    /// Whether it defines flapping by itself. Such a rule groups nothing else, unless it asks for that.
    pub(super) const fn replaces_memory(&self) -> bool {
        self.memory.is_none()
            && (self.changes.is_some() || self.window.is_some() || self.calm.is_some())
    }
}

impl UnusualTable {
    /// Whether it says how the rule works, beside whether it is on.
    pub(super) const fn has_keys(&self) -> bool {
        self.metrics.is_some() || self.hold.is_some() || self.clear_hold.is_some()
    }
}

impl PipelineRule {
    pub(super) fn of(table: &PipelineTable) -> Self {
        let mut rule = Self::default();
        rule.apply(table);
        Self { after_ms: rule.after_ms.max(defaults::PIPELINE_MIN_MS), ..rule }
    }
}

impl OfflineRule {
    /// How long a host that promises a sample each interval may send nothing.
    pub fn after_ms(&self, interval_ms: u64) -> u64 {
        interval_ms.saturating_mul(self.intervals as u64).max(self.at_least_ms)
    }
}

pub(super) fn set<T>(rule: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *rule = value;
    }
}
