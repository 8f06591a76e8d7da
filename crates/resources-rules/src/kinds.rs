//! Declares the rules that are not thresholds, such as `silent` and `flapping`, with their keys in
//! the rules file.

use serde::Deserialize;

use super::values::{Names, Repeat, Switch, Time, UnusualMetrics};
use crate::bounded::{DurationWithin, NumberWithin};
use crate::defaults::{self, DAY_MS, MINUTE_MS};

/// Declares a rule and the table that configures it. Each line has the form
/// `key: ParsedValue => field: Type = DEFAULT`. The rule's `apply` overrides its fields with the
/// keys that a table sets.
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
    /// The rule for a condition that changes too often to raise an alert each time.
    Flapping, FlappingTable, enabled = true {
        /// This many changes within `window` count as flapping.
        changes: NumberWithin<2, 20> => changes: usize = defaults::FLAPPING_CHANGES,
        window: Time => window_ms: u64 = defaults::FLAPPING_WINDOW_MS,
        /// Flapping ends after this time without a change.
        calm: Time => calm_ms: u64 = defaults::FLAPPING_CALM_MS,
        /// Episodes that are less than this apart are one recurring problem.
        memory: Time => memory_ms: u64 = defaults::RECURRING_MEMORY_MS,
    }
}

rule! {
    /// The rule for a host that sends no samples.
    OfflineRule, OfflineTable, enabled = true {
        /// The host is offline after this many intervals without a sample. The minimum is 4,
        /// because a host is shown as late after three intervals, and must not be offline before it
        /// is late.
        intervals: NumberWithin<4, 10_000> => intervals: usize = defaults::OFFLINE_INTERVALS,
        at_least: Time => at_least_ms: u64 = defaults::OFFLINE_AT_LEAST_MS,
        /// How long the host must send again before the alert is cleared.
        clear_hold: Time => clear_hold_ms: u64 = defaults::OFFLINE_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// The rule for a tracker that was stopped on purpose.
    StoppedRule, StoppedTable, enabled = true {
        hold: Time => hold_ms: u64 = defaults::STOPPED_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// The rule for a host or tracker that has restarted.
    RestartedRule, RestartedTable, enabled = true {
        clear_after: Time => clear_after_ms: u64 = defaults::RESTARTED_CLEAR_AFTER_MS,
    }
}

rule! {
    /// The rule for a host whose clock is wrong.
    ClockRule, ClockTable, enabled = true {
        tolerance: Time => tolerance_ms: u64 = defaults::CLOCK_TOLERANCE_MS,
        hold: Time => hold_ms: u64 = defaults::CLOCK_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::CLOCK_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// The rule for several hosts that send under one name.
    SharedNameRule, SharedNameTable, enabled = true {
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// The rule for a location that has lost its own network connection.
    CutOffRule, CutOffTable, enabled = true {
        hold: Time => hold_ms: u64 = defaults::CHECK_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::CHECK_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// The rule for the alert that nothing is received from any host.
    PipelineRule, PipelineTable, enabled = true {
        after: Time => after_ms: u64 = defaults::PIPELINE_AFTER_MS,
    }
}

rule! {
    /// The rule for a disk that will be full soon.
    FillingRule, FillingTable, enabled = true {
        within: DurationWithin<MINUTE_MS, { 30 * DAY_MS }> => within_ms: u64 = defaults::FILLING_WITHIN_MS,
        /// Only disks that are at least this full can raise the alert. An emptier disk may fill
        /// quickly for hours without harm, as during a backup.
        above: NumberWithin<0, 99> => above_percentage: usize = defaults::FILLING_ABOVE_PERCENTAGE,
        hold: Time => hold_ms: u64 = defaults::FILLING_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::FILLING_CLEAR_HOLD_MS,
        /// Whether a disk gets a warning when its forecast falls to a week.
        forecast: Switch => has_forecast: bool = true,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

rule! {
    /// The rule for a metric that leaves its usual range.
    UnusualRule, UnusualTable, enabled = false {
        metrics or "figures": UnusualMetrics => metrics: Names = defaults::UNUSUAL_METRICS.map(Box::from).into(),
        hold: Time => hold_ms: u64 = defaults::UNUSUAL_HOLD_MS,
        clear_hold: Time => clear_hold_ms: u64 = defaults::UNUSUAL_CLEAR_HOLD_MS,
        repeat: Repeat => repeat_ms: Option<u64> = None,
    }
}

impl FlappingTable {
    /// Whether the table sets a key of flapping, but not `memory`. In that case `memory` becomes 0,
    /// so the episodes of a recurring problem are no longer grouped into one alert.
    pub(super) const fn replaces_memory(&self) -> bool {
        self.memory.is_none()
            && (self.changes.is_some() || self.window.is_some() || self.calm.is_some())
    }
}

impl UnusualTable {
    /// Whether the table sets the metrics or a hold time, which only matter if the rule is enabled.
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
    /// How long a host with this sample interval may send nothing before it is offline.
    pub fn after_ms(&self, interval_ms: u64) -> u64 {
        interval_ms.saturating_mul(self.intervals as u64).max(self.at_least_ms)
    }
}

/// Overrides `rule` if a table has set a `value`.
pub(super) fn set<T>(rule: &mut T, value: Option<T>) {
    if let Some(value) = value {
        *rule = value;
    }
}
