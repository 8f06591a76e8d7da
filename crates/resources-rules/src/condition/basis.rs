//! Remembers on what a condition rests: the threshold that its value was beyond, and for how long
//! that value has dipped back.
//!
//! A value *dips* while it is not beyond `raise`. Between `raise` and `clear` it is *marginal*,
//! which keeps a problem present but does not confirm it.

use serde::{Deserialize, Serialize};

use crate::alert_slot::is_default;

/// Where an observation lies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Beyond,
    Marginal,
    Within,
}

/// Its fields are narrow, as a host may have a dozen of these.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Basis {
    /// The [`ConditionRule::settings`](super::ConditionRule::settings) that last confirmed the
    /// problem, or 0 if another process knew them.
    pub(super) settings: u32,
    /// The last value that was beyond the threshold, and the one that was furthest beyond it.
    #[serde(skip_serializing_if = "Option::is_none")]
    values: Option<[f32; 2]>,
    /// How long the condition had been met at the last observation.
    lasted_ms: u64,
    /// The length of the current dip.
    #[serde(skip_serializing_if = "is_default")]
    dip_ms: u32,
    /// The length of all dips during the hold time.
    #[serde(skip_serializing_if = "is_default")]
    dips_ms: u32,
}

impl Basis {
    /// The value by which an edited threshold is judged: the last one while the problem `is_met`.
    /// Afterwards it is the furthest one, as the last one is only where the value has turned back.
    pub(super) fn value(&self, is_met: bool) -> Option<f64> {
        self.values.map(|[last, furthest]| f64::from(if is_met { last } else { furthest }))
    }

    /// Whether that value `exceeds` a threshold, which it may have equalled before it was rounded.
    pub(super) fn is_beyond(&self, is_met: bool, exceeds: impl Fn(f64) -> bool) -> Option<bool> {
        let value = self.value(is_met)?;
        let error = value * f64::from(f32::EPSILON);
        Some(exceeds(value + error) || exceeds(value - error))
    }

    /// Records a `value` that is beyond the threshold, which `is_upper` or else a lower one.
    #[expect(clippy::cast_possible_truncation, reason = "seven digits suffice")]
    pub(super) fn set_value(&mut self, value: f64, is_upper: bool) {
        let value = (value as f32).clamp(f32::MIN, f32::MAX);
        let furthest = self.values.map_or(value, |[_, furthest]| furthest);
        self.values =
            Some([value, if is_upper { furthest.max(value) } else { furthest.min(value) }]);
    }

    pub(super) fn dip_ms(&self) -> u64 {
        self.dip_ms.into()
    }

    pub(super) fn dips_ms(&self) -> u64 {
        self.dips_ms.into()
    }

    /// Records an observation, `lasted_ms` after the condition became met. The time since the last
    /// observation counts for this one's `side`.
    pub(super) fn record(&mut self, side: Side, lasted_ms: u64, hold_ms: u64) {
        let passed_ms = lasted_ms.saturating_sub(std::mem::replace(&mut self.lasted_ms, lasted_ms));
        let passed_ms = u32::try_from(passed_ms).unwrap_or(u32::MAX);
        self.dip_ms = if side == Side::Beyond { 0 } else { self.dip_ms.saturating_add(passed_ms) };
        match side {
            Side::Beyond if lasted_ms >= hold_ms => self.dips_ms = 0,
            Side::Marginal => self.dips_ms = self.dips_ms.saturating_add(passed_ms),
            _ => {}
        }
    }

    /// Starts the times again, as the condition has changed.
    pub(super) const fn restart(&mut self) {
        (self.lasted_ms, self.dip_ms, self.dips_ms) = (0, 0, 0);
    }
}
