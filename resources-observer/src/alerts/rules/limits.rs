//! Rules for figures that have no level: load, temperatures, traffic, and those of scripts.

use std::collections::BTreeMap;

use resources_core::contract::Figure;
use resources_core::service::settings_file::Mistake;
use resources_core::text::{parse_percentage, parse_traffic};
use serde::Deserialize;
use toml::Spanned;

use super::effective::{MINUTE_MS, set};
use super::file::Table;
use super::values::{Repeat, Time};

/// How far below `raise` an alert is cleared when there is no `clear`, as a share of the limit.
const CLEAR_SHARE: f64 = 0.05;

/// The rules of one host for all these figures.
#[derive(Debug, Clone)]
pub(crate) struct LimitRules {
    /// The load of the last minute, divided by the cores.
    pub(crate) load: LimitRule,
    pub(crate) iowait: LimitRule,
    pub(crate) inodes: LimitRule,
    /// For the hottest of the sensors without a rule of their own.
    pub(crate) temperature: LimitRule,
    pub(crate) temperatures: BTreeMap<Box<str>, LimitRule>,
    /// For each interface without a rule of its own.
    pub(crate) network: LimitRule,
    pub(crate) networks: BTreeMap<Box<str>, LimitRule>,
    pub(crate) figures: BTreeMap<Box<str>, LimitRule>,
}

/// When a figure raises an alert and when it clears it.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct LimitRule {
    pub(crate) enabled: bool,
    /// `None` where no limit suits every host: then there is no alert.
    pub(crate) limit: Option<Limit>,
    pub(crate) hold_ms: u64,
    pub(crate) clear_hold_ms: u64,
    pub(crate) repeat_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Limit {
    /// Raised from `raise` on, cleared below `clear`.
    Above { raise: f64, clear: f64 },
    /// Raised below `raise`, cleared from `clear` on.
    Below { raise: f64, clear: f64 },
}

impl LimitRule {
    const fn new(limit: Option<Limit>, hold_ms: u64, clear_hold_ms: u64) -> Self {
        Self { enabled: true, limit, hold_ms, clear_hold_ms, repeat_ms: None }
    }

    /// Whether it can raise an alert.
    pub(crate) const fn is_on(&self) -> bool {
        self.enabled && self.limit.is_some()
    }

    pub(crate) const fn is_for_low_values(&self) -> bool {
        matches!(self.limit, Some(Limit::Below { .. }))
    }

    /// Whether `value` is beyond the limit: it stays so until the limit that clears.
    pub(crate) fn is_exceeded(&self, was_exceeded: bool, value: f64) -> bool {
        match self.limit {
            Some(Limit::Above { raise, clear }) => {
                value >= if was_exceeded { clear } else { raise }
            }
            Some(Limit::Below { raise, clear }) => value < if was_exceeded { clear } else { raise },
            None => false,
        }
    }

    fn apply<T: Amount>(&mut self, table: &LimitTable<T>) {
        set(&mut self.enabled, table.enabled);
        // A file with wrong limits is an error.
        self.limit = table.limit().ok().flatten().or(self.limit);
        set(&mut self.hold_ms, table.hold.map(|hold| hold.0));
        set(&mut self.clear_hold_ms, table.clear_hold.map(|hold| hold.0));
        set(&mut self.repeat_ms, table.repeat.map(|Repeat(ms)| ms));
    }
}

impl Default for LimitRules {
    fn default() -> Self {
        let above = |raise, clear, hold_minutes| {
            LimitRule::new(Some(Limit::Above { raise, clear }), hold_minutes * MINUTE_MS, MINUTE_MS)
        };
        Self {
            load: above(2.0, 1.5, 15),
            iowait: above(50.0, 30.0, 15),
            // The rule of a disk counts its inodes, too.
            inodes: LimitRule::new(None, MINUTE_MS, MINUTE_MS),
            temperature: above(90.0, 85.0, 5),
            temperatures: BTreeMap::new(),
            network: LimitRule::new(None, 5 * MINUTE_MS, MINUTE_MS),
            networks: BTreeMap::new(),
            figures: BTreeMap::new(),
        }
    }
}

impl LimitRules {
    /// `repeat_ms` is that of rules which `table` adds.
    pub(super) fn apply(&mut self, table: &Table, repeat_ms: Option<u64>) {
        self.load.apply(&table.load);
        self.iowait.apply(&table.iowait);
        self.inodes.apply(&table.inodes);
        self.temperature.apply(&table.temperature);
        self.temperatures.values_mut().for_each(|rule| rule.apply(&table.temperature));
        for (label, own) in &table.temperatures {
            self.temperatures.entry(label.clone()).or_insert(self.temperature).apply(own);
        }
        self.network.apply(&table.network);
        self.networks.values_mut().for_each(|rule| rule.apply(&table.network));
        for (interface, own) in &table.networks {
            self.networks.entry(interface.clone()).or_insert(self.network).apply(own);
        }
        // A script may run once a day, so one value suffices.
        let of_script = LimitRule { repeat_ms, ..LimitRule::new(None, 0, 0) };
        for (FigureName(name), own) in &table.figures {
            self.figures.entry(name.clone()).or_insert(of_script).apply(own);
        }
    }

    pub(super) fn all_mut(&mut self) -> impl Iterator<Item = &mut LimitRule> {
        let Self { load, iowait, inodes, temperature, temperatures, network, networks, figures } =
            self;
        let named = [temperatures, networks, figures].into_iter().flat_map(BTreeMap::values_mut);
        [load, iowait, inodes, temperature, network].into_iter().chain(named)
    }

    /// The rule for the `resource` of an alert, if it can raise one.
    pub(crate) fn of(&self, resource: &str) -> Option<&LimitRule> {
        let rule = match resource.split_once(':').unwrap_or((resource, "")) {
            ("load", "") => &self.load,
            ("iowait", "") => &self.iowait,
            ("inodes", _) => &self.inodes,
            ("temperature", "") => &self.temperature,
            ("temperature", label) => self.temperatures.get(label)?,
            ("network", interface) => self.networks.get(interface).unwrap_or(&self.network),
            ("figure", name) => self.figures.get(name)?,
            _ => return None,
        };
        rule.is_on().then_some(rule)
    }
}

/// The keys of a rule in the file; `T` is how its limits are written.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "limits such as { raise = 90, clear = 80 }")]
pub(super) struct LimitTable<T> {
    enabled: Option<bool>,
    raise: Option<Spanned<T>>,
    raise_below: Option<Spanned<T>>,
    clear: Option<Spanned<T>>,
    hold: Option<Time>,
    clear_hold: Option<Time>,
    repeat: Option<Repeat>,
}

impl<T: Amount> LimitTable<T> {
    pub(super) const fn has_limit(&self) -> bool {
        self.raise.is_some() || self.raise_below.is_some()
    }

    pub(super) fn is_turned_off(&self) -> bool {
        self.enabled == Some(false)
    }

    /// Whether it has keys that do nothing without a limit.
    pub(super) fn needs_limit(&self) -> bool {
        let has_times = self.hold.is_some() || self.clear_hold.is_some() || self.repeat.is_some();
        self.enabled.unwrap_or(has_times)
    }

    /// `None` as in an earlier table.
    pub(super) fn limit(&self) -> Result<Option<Limit>, Mistake> {
        let (given, is_above) = match (&self.raise, &self.raise_below) {
            (Some(raise), None) => (raise, true),
            (None, Some(raise)) => (raise, false),
            (Some(_), Some(both)) => {
                return Err(Mistake::of(both, "write raise or raise_below, not both"));
            }
            (None, None) => {
                let alone = "clear goes with raise or raise_below in the same table";
                return self
                    .clear
                    .as_ref()
                    .map_or(Ok(None), |clear| Err(Mistake::of(clear, alone)));
            }
        };
        let raise = given.get_ref().value();
        // What is too low may never get above its limit, such as a figure that is 0 or 1.
        let distance = if is_above { raise.abs() * CLEAR_SHARE } else { 0.0 };
        let clear = self.clear.as_ref().map_or(raise - distance, |clear| clear.get_ref().value());
        let reason = match is_above {
            true if clear > raise => "clear is at most raise",
            false if clear < raise => "clear is at least raise_below",
            true if raise > T::MOST || clear <= T::LEAST => T::OUT_OF_REACH,
            false if raise <= T::LEAST || clear > T::MOST => T::OUT_OF_REACH,
            true => return Ok(Some(Limit::Above { raise, clear })),
            false => return Ok(Some(Limit::Below { raise, clear })),
        };
        Err(Mistake::of(self.clear.as_ref().unwrap_or(given), reason))
    }
}

/// A limit as it is written.
pub(super) trait Amount {
    /// The values that its figure can have.
    const LEAST: f64 = 0.0;
    const MOST: f64 = f64::MAX;
    /// The error for a limit that would never raise an alert, or never clear it.
    const OUT_OF_REACH: &str = "this figure is never below 0; write limits above 0";

    fn value(&self) -> f64;
}

/// Any finite number.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(try_from = "Written")]
pub(super) struct Number(f64);

#[derive(Debug, Clone, Copy, Default, Deserialize)]
pub(super) struct Positive(Number);

#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(try_from = "Written")]
pub(super) struct Percentage(Number);

/// Bytes per second, written with a unit.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(try_from = "Written")]
pub(super) struct Traffic(f64);

impl Amount for Number {
    const LEAST: f64 = f64::MIN;

    fn value(&self) -> f64 {
        self.0
    }
}

impl Amount for Positive {
    fn value(&self) -> f64 {
        self.0.value()
    }
}

impl Amount for Percentage {
    const MOST: f64 = 100.0;
    const OUT_OF_REACH: &str = "write percentages above 0 and up to 100";

    fn value(&self) -> f64 {
        self.0.value()
    }
}

impl Amount for Traffic {
    fn value(&self) -> f64 {
        self.0
    }
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "write a number")]
enum Written {
    Number(f64),
    Text(String),
}

impl TryFrom<Written> for Number {
    type Error = &'static str;

    fn try_from(written: Written) -> Result<Self, Self::Error> {
        match written {
            Written::Number(number) if number.is_finite() => Ok(Self(number)),
            _ => Err("write a number, without quotes and without a unit"),
        }
    }
}

impl TryFrom<Written> for Traffic {
    type Error = String;

    fn try_from(written: Written) -> Result<Self, String> {
        match written {
            Written::Number(number) => parse_traffic(&number.to_string()),
            Written::Text(text) => parse_traffic(&text),
        }
        .map(Self)
    }
}

impl TryFrom<Written> for Percentage {
    type Error = String;

    fn try_from(written: Written) -> Result<Self, String> {
        match written {
            Written::Text(text) => Ok(Self(Number(parse_percentage(&text)?))),
            number => Ok(Self(number.try_into()?)),
        }
    }
}

/// The name of a figure of a script.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(super) struct FigureName(pub(super) Box<str>);

impl TryFrom<String> for FigureName {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        if Figure::is_name(&name) {
            Ok(Self(name.into()))
        } else {
            Err(format!("no figure is called {name:?}; write {}", Figure::NAMES))
        }
    }
}
