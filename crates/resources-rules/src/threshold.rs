//! The rule of one metric, item or list: the threshold at which it raises and clears an alert, and
//! its hold times. An item is a container, service or drive, and a list is all items of one
//! collector.

use resources_model::contract::{ItemState, Level, ResourceLevel};
use resources_model::threshold::{Bound, Conversion, is_exceeded};

use crate::defaults;

/// The effective rule of one metric, item or list.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ThresholdRule {
    pub enabled: bool,
    /// A rule without a threshold raises no alert.
    pub threshold: Option<Threshold>,
    /// How long the threshold must be exceeded before the alert is raised.
    pub hold_ms: u64,
    /// How long the problem must be over before the alert is cleared.
    pub clear_hold_ms: u64,
    pub repeat_ms: Option<u64>,
    /// Swap usage only counts while memory usage is at least this percentage.
    pub memory_above: u8,
}

/// Identifies settings by their `numbers`. See [`ConditionRule::settings`].
///
/// [`ConditionRule::settings`]: crate::condition::ConditionRule::settings
pub fn fingerprint_of(numbers: &[u64]) -> u32 {
    let mix =
        |sum: u64, number: &u64| (sum.rotate_left(23) ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    // The upper half depends on all bits of the numbers.
    ((numbers.iter().fold(1, mix) >> 32) as u32).max(1)
}

/// The keys of a [`ThresholdRule`] that one *entry*, a table of the rules file, sets. Each key that
/// is `None` is inherited from earlier entries.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Keys {
    pub(super) enabled: Option<bool>,
    pub(super) hold_ms: Option<u64>,
    pub(super) clear_hold_ms: Option<u64>,
    pub(super) repeat_ms: Option<Option<u64>>,
    pub(super) memory_above: Option<u8>,
}

impl Keys {
    pub(super) fn hold(hold_ms: u64) -> Self {
        Self { hold_ms: Some(hold_ms), ..Self::default() }
    }

    pub(super) fn applied_to(&self, rule: &ThresholdRule) -> ThresholdRule {
        ThresholdRule {
            enabled: self.enabled.unwrap_or(rule.enabled),
            threshold: rule.threshold,
            hold_ms: self.hold_ms.unwrap_or(rule.hold_ms),
            clear_hold_ms: self.clear_hold_ms.unwrap_or(rule.clear_hold_ms),
            repeat_ms: self.repeat_ms.unwrap_or(rule.repeat_ms),
            memory_above: self.memory_above.unwrap_or(rule.memory_above),
        }
    }
}

/// The value, level or state at which an alert is raised and cleared.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Threshold {
    /// Raised at or above the `upper` bound, and below the `lower` one.
    Values { upper: Option<Bound>, lower: Option<Bound> },
    /// Raised and cleared by the level that the analyzer has assigned.
    Levels { raise: Level, clear: Level },
    /// Raised in this state or a worse one.
    State(ItemState),
}

impl Threshold {
    pub(super) fn converted(self, by: Conversion) -> Self {
        let Self::Values { upper, lower } = self else { return self };
        let convert = |Bound { raise, clear }| Bound { raise: by.of(raise), clear: by.of(clear) };
        Self::Values { upper: upper.map(convert), lower: lower.map(convert) }
    }
}

impl ThresholdRule {
    /// The rule to which entries apply their keys.
    pub(super) const BASE: Self = Self {
        enabled: true,
        threshold: None,
        hold_ms: defaults::HOLD_MS,
        clear_hold_ms: defaults::CLEAR_HOLD_MS,
        repeat_ms: None,
        memory_above: 0,
    };

    /// Identifies the threshold, to notice that it was edited.
    pub fn fingerprint(&self) -> u32 {
        let bits = |bound: Option<Bound>| {
            bound.map_or([u64::MAX; 2], |it| [it.raise, it.clear].map(f64::to_bits))
        };
        let [[a, b], [c, d]] = match self.threshold {
            Some(Threshold::Values { upper, lower }) => [bits(upper), bits(lower)],
            Some(Threshold::Levels { raise, clear }) => [[1, 0], [raise as u64, clear as u64]],
            Some(Threshold::State(least)) => [[2, 0], [least as u64, 0]],
            None => [[0; 2]; 2],
        };
        fingerprint_of(&[a, b, c, d, self.memory_above.into()])
    }

    /// Whether its threshold is a level that the analyzer assigns.
    pub const fn is_by_level(&self) -> bool {
        matches!(self.threshold, Some(Threshold::Levels { .. }))
    }

    /// Whether it can raise an alert.
    pub(crate) const fn is_on(&self) -> bool {
        self.enabled && self.threshold.is_some()
    }

    /// Whether `value` is beyond the threshold. If it `was_exceeded`, it stays so until it passes
    /// the `clear` value.
    pub fn is_exceeded(&self, was_exceeded: bool, value: f64) -> bool {
        let Some(Threshold::Values { upper, lower }) = self.threshold else { return false };
        is_exceeded(upper, lower, was_exceeded, value)
    }

    /// Like [`is_exceeded`](Self::is_exceeded), for a resource that has a level.
    pub fn is_exceeded_by_usage(&self, was_exceeded: bool, usage: &ResourceLevel) -> bool {
        match self.threshold {
            Some(Threshold::Levels { raise, clear }) => {
                usage.level >= raise || (was_exceeded && usage.level > clear)
            }
            _ => self.is_exceeded(was_exceeded, usage.percentage),
        }
    }

    pub fn is_exceeded_by_state(&self, state: ItemState) -> bool {
        matches!(self.threshold, Some(Threshold::State(least)) if state >= least)
    }

    /// Whether so much memory is free that full swap does no harm. Full swap alone proves no
    /// shortage, as the system leaves pages in swap long after memory is free again. Returns false
    /// if memory usage is unknown.
    pub fn is_memory_plenty(&self, was_exceeded: bool, resources: &[ResourceLevel]) -> bool {
        let margin = if was_exceeded { defaults::SWAP_MEMORY_CLEARS_BELOW } else { 0 };
        let plenty_below = self.memory_above.saturating_sub(margin);
        resources
            .iter()
            .any(|usage| usage.percentage < plenty_below.into() && &*usage.name == "memory")
    }
}
