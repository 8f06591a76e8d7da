//! Parses and validates the keys of a rule for metrics, items or lists, such as `raise` and `hold`.
//! An *item* is a container, service or drive, and a *list* is all items of one collector.
//!
//! `Rules::for_host` in `lib.rs` lets a host's tables override those of its groups and the default,
//! and `entries.rs` decides which table applies to a metric.

use resources_model::contract::{ItemState, Level};
use resources_model::threshold::{Bound, Unit, default_clear, read_amount};
use resources_service::settings_file::SpannedError;
use serde::Deserialize;
use toml::{Spanned, Value};

use super::entry::{Entry, key_of};
use super::selector::Selector;
use super::threshold::{Keys, Threshold};
use super::values::{Repeat, ServicePatterns, Time};
use crate::bounded::NumberWithin;

/// A value as it is written, with its position for error messages.
type Written = Spanned<Value>;

/// The keys that define a threshold. A table that sets any of them replaces all inherited ones.
pub(crate) const BOUNDS: [&str; 4] = ["raise", "clear", "raise_below", "clear_above"];

/// Declares a table that has the keys common to all these rules. This is a macro because serde's
/// `flatten` would lose the line numbers for errors.
macro_rules! table {
    ($(#[$about:meta])* $Table:ident, $example:literal { $($(#[$of:meta])* $vis:vis $key:ident: $Value:ty,)* }) => {
        $(#[$about])*
        #[derive(Debug, Default, Deserialize)]
        #[serde(default, deny_unknown_fields, expecting = $example)]
        pub(super) struct $Table {
            enabled: Option<bool>,
            $($(#[$of])* $vis $key: Option<$Value>,)*
            hold: Option<Time>,
            clear_hold: Option<Time>,
            repeat: Option<Repeat>,
        }

        impl $Table {
            /// An entry with the common keys, and no threshold.
            pub(super) fn plain_entry(&self, key: &str, selector: Selector) -> Entry {
                let keys = Keys {
                    enabled: self.enabled,
                    hold_ms: self.hold.map(|hold| hold.0),
                    clear_hold_ms: self.clear_hold.map(|hold| hold.0),
                    repeat_ms: self.repeat.map(|repeat| repeat.0),
                    ..Keys::default()
                };
                Entry { key: key.into(), keys, ..Entry::new(selector) }
            }
        }
    };
}

table! {
    /// The keys for metrics.
    ThresholdTable, "thresholds such as { raise = 90, clear = 80 }" {
        raise: Written,
        clear: Written,
        raise_below: Written,
        /// The value from which an alert that `raise_below` has raised is cleared. In a table
        /// without `raise`, `clear` means the same.
        clear_above: Written,
        /// Only allowed for swap.
        memory_above: Spanned<NumberWithin<0, 100>>,
    }
}

table! {
    /// The keys for the states of items.
    StateTable, "settings such as { raise = \"warning\" }" {
        raise: MinState,
    }
}

table! {
    /// The keys for systemd units.
    ServicesTable, "settings such as { enabled = false }" {
        pub(super) ignore: ServicePatterns,
    }
}

table! {
    /// The keys for lists that are stale or cannot be read.
    ListTable, "settings such as { hold = \"10m\" }" {}
}

/// The least severe state that raises an alert.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "Value")]
struct MinState(ItemState);

impl TryFrom<Value> for MinState {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let is_it = |state: &ItemState| {
            value.as_str().is_some_and(|word| word.eq_ignore_ascii_case(state.as_str()))
        };
        let state = [ItemState::Warning, ItemState::Failed].into_iter().find(is_it);
        state
            .map(Self)
            .ok_or("write \"failed\" or \"warning\"; numbers have their thresholds under `metrics`")
    }
}

impl StateTable {
    pub(super) fn entry(&self, key: &str, selector: Selector) -> Entry {
        let threshold = self.raise.map(|least| Threshold::State(least.0));
        Entry { threshold, ..self.plain_entry(key, selector) }
    }
}

impl ThresholdTable {
    pub(super) fn entry(&self, path: &[&str], selector: Selector) -> Result<Entry, SpannedError> {
        let key = if let [table, name] = path { key_of(table, name) } else { path.concat() };
        let mut entry = self.plain_entry(&key, selector);
        entry.path = path.iter().map(ToString::to_string).collect();
        if let Some(above) = &self.memory_above {
            check(entry.text() == "swap", above, "`memory_above` applies only to swap")?;
            entry.keys.memory_above = above.get_ref().0.try_into().ok();
        }
        let (raise, raise_below) = (self.raise.as_ref(), self.raise_below.as_ref());
        let (clear, clear_above) = match (raise, &self.clear_above) {
            (None, None) if raise_below.is_some() => (None, self.clear.as_ref()),
            _ => (self.clear.as_ref(), self.clear_above.as_ref()),
        };
        for (raise, clear, alone) in [
            (raise, clear, "clear goes with raise in the same table"),
            (raise_below, clear_above, "clear_above goes with raise_below in the same table"),
        ] {
            clear.map_or(Ok(()), |clear| check(raise.is_some(), clear, alone))?;
        }
        let mut written = [raise, clear, raise_below, clear_above].into_iter().flatten();
        if entry.has_only_levels() && written.any(|threshold| level_of(threshold).is_some()) {
            entry.threshold = Some(self.levels()?);
            return Ok(entry);
        }
        let mut reader = Reader { entry: &entry, unit: None };
        let lower = raise_below.map(|raise| reader.lower(raise, clear_above)).transpose()?;
        let upper = raise.map(|raise| reader.upper(raise, clear, lower)).transpose()?;
        let threshold = upper.or(lower).map(|_| Threshold::Values { upper, lower });
        Ok(Entry { threshold, unit: reader.unit.flatten(), ..entry })
    }

    /// The threshold of a table whose `raise` and `clear` are levels, such as `"HIGH"`.
    fn levels(&self) -> Result<Threshold, SpannedError> {
        const BOTH: &str = "raise and clear are both percentages or both levels";
        let written = match (&self.raise, &self.raise_below) {
            (Some(raise), None) => raise,
            (_, below) => {
                let at = below.as_ref().map(|below| below.span().start);
                return Err(SpannedError {
                    at,
                    reason: "raise_below goes with percentages, not with levels".into(),
                });
            }
        };
        let at = self.clear.as_ref().unwrap_or(written);
        let raise = level_of(written).ok_or_else(|| SpannedError::of(at, BOTH))?;
        let everything = "raise is \"MEDIUM\", \"HIGH\" or a percentage: everything is LOW";
        check(raise > Level::Low, at, everything)?;
        let clear = match &self.clear {
            Some(clear) => level_of(clear).ok_or_else(|| SpannedError::of(at, BOTH))?,
            None if raise == Level::High => Level::Medium,
            None => Level::Low,
        };
        check(
            clear < raise,
            at,
            format_args!("`clear` must be a level below `raise`, which is {raise}"),
        )?;
        Ok(Threshold::Levels { raise, clear })
    }
}

fn level_of(written: &Written) -> Option<Level> {
    let word = written.get_ref().as_str()?;
    let mut levels = [Level::Low, Level::Medium, Level::High].into_iter();
    levels.find(|level| word.eq_ignore_ascii_case(&level.to_string()))
}

fn check<T>(is_valid: bool, at: &Spanned<T>, reason: impl ToString) -> Result<(), SpannedError> {
    if is_valid { Ok(()) } else { Err(SpannedError::of(at, reason)) }
}

/// Reads the threshold values of one entry, and converts them to one unit.
struct Reader<'a> {
    entry: &'a Entry,
    /// The unit of the first value, once that has been read.
    unit: Option<Option<Unit>>,
}

impl Reader<'_> {
    fn lower(&mut self, raise: &Written, clear: Option<&Written>) -> Result<Bound, SpannedError> {
        let (at, raise) = (clear.unwrap_or(raise), self.value(raise)?);
        // By default the alert clears at `raise_below` itself, without a margin. With a margin,
        // `raise_below = 1` would never clear for a metric that is either 0 or 1.
        let clear = clear.map_or(Ok(raise), |clear| self.value(clear))?;
        check(clear >= raise, at, "`clear` must not be below `raise_below`")?;
        let never = "no value is below 0, so the alert would never be raised: write a higher \
                     threshold";
        check(raise > 0.0 || self.may_be_negative(), at, never)?;
        Ok(Bound { raise, clear })
    }

    fn upper(
        &mut self,
        raise: &Written,
        clear: Option<&Written>,
        lower: Option<Bound>,
    ) -> Result<Bound, SpannedError> {
        let (at, raise) = (clear.unwrap_or(raise), self.value(raise)?);
        let usual = default_clear(raise, self.entry.has_only_levels(), lower);
        let least = lower.map_or(f64::MIN, |lower| lower.clear);
        let clear = clear.map_or(Ok(usual), |clear| self.value(clear))?;
        let none = "no value would clear the alert: write the upper thresholds above the lower \
                    ones";
        check(least < clear.min(raise), at, none)?;
        check(clear <= raise, at, "`clear` must not be above `raise`")?;
        if !self.may_be_negative() {
            let never = "no value is below 0, so the alert would never clear";
            check(raise > 0.0, at, format_args!("{never}: write a higher threshold"))?;
            check(clear > 0.0, at, format_args!("{never}: write clear = 1"))?;
        }
        Ok(Bound { raise, clear })
    }

    fn may_be_negative(&self) -> bool {
        self.entry.unit_of_metrics().is_none_or(|unit| unit == "°C")
    }

    fn value(&mut self, written: &Written) -> Result<f64, SpannedError> {
        let (value, unit) = self
            .amount(written.get_ref())
            .ok_or_else(|| SpannedError::of(written, self.advice(written.get_ref())))?;
        let is_percent = |unit: &Unit| &*unit.text == "%";
        let converted = match (&unit, self.unit.get_or_insert_with(|| unit.clone())) {
            (Some(written_unit), Some(first)) => {
                written_unit.to_threshold(first).map(|by| by.of(value))
            }
            (None, None) => Some(value),
            (None, Some(first)) => is_percent(first).then_some(value),
            (Some(written_unit), first) => is_percent(written_unit).then(|| {
                *first = unit.clone();
                value
            }),
        };
        let mixed = "write all thresholds of a table with units that fit each other, or all \
                     without";
        converted.ok_or_else(|| SpannedError::of(written, mixed))
    }

    /// Parses one value. It is converted to the unit of the entry's metrics if that is known, and
    /// otherwise returned with its written unit.
    fn amount(&self, written: &Value) -> Option<(f64, Option<Unit>)> {
        let known = self.entry.unit_of_metrics();
        let (value, unit) = match written {
            Value::Integer(number) => (*number as f64, None),
            Value::Float(number) if number.is_finite() => (*number, None),
            Value::String(text) => read_amount(text)?,
            _ => return None,
        };
        let Some(known) = known else { return Some((value, unit)) };
        let value = match unit {
            Some(unit) => unit.to_metric(known)?.of(value),
            // A rate needs a unit, as a bare number could mean bits or bytes.
            None if known == "B/s" => return None,
            None => value,
        };
        (value.is_finite() && (!self.is_share() || (0.0..=100.0).contains(&value)))
            .then_some((value, None))
    }

    /// Whether the entry's metrics are at most 100 %. A process's CPU usage can be higher, as the
    /// process may use several cores.
    fn is_share(&self) -> bool {
        self.entry.unit_of_metrics() == Some("%")
            && self.entry.families.iter().all(|family| family.kind != "process")
    }

    /// The error message for a value that cannot be parsed.
    fn advice(&self, written: &Value) -> String {
        const USAGE: &str = "write a percentage from 0 to 100, or \"LOW\", \"MEDIUM\" or \"HIGH\"";
        if written.as_str().is_some_and(|text| text.contains(',')) {
            return "this has a comma; write decimals with a point, and thousands without"
                .to_owned();
        }
        let mount_point = self.entry.text().strip_prefix("disk:");
        match (self.entry.unit_of_metrics(), mount_point) {
            (_, Some(disk)) if self.entry.has_only_levels() => format!(
                "{USAGE}; for free bytes write metrics.\"disk_free:{disk}\".raise_below = \"10GiB\""
            ),
            _ if self.entry.has_only_levels() => USAGE.to_owned(),
            _ if self.is_share() => "write a percentage from 0 to 100".to_owned(),
            (Some("B/s"), _) => {
                "write bytes as in \"100MB/s\", or bits as in \"800Mbit/s\"".to_owned()
            }
            (Some("B"), _) => "write a size such as \"2GiB\" or \"1.5GB\"".to_owned(),
            (Some("s"), _) => "write a time such as \"90s\" or \"30d\"".to_owned(),
            (Some(""), _) => "write a number without a unit".to_owned(),
            (Some(unit), _) => format!("write a number; its unit is {unit}"),
            (None, _) => {
                "write a number, or one with its unit such as \"2GiB\", \"80%\" or \"1.5s\""
                    .to_owned()
            }
        }
    }
}
