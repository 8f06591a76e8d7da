//! Reads the rules of checks, which are the tables `[check.NAME]` and `[check."pattern*"]` of the
//! rules file. They decide when a check raises an alert. What a check tests, and how often it
//! retries, is set in the checker's own *checks file*.

use std::collections::BTreeMap;
use std::num::NonZeroU16;

use resources_model::checks::{CERTIFICATE_LEFT_PERCENT, Expiry};
use resources_model::contract::{self, RuleText};
use resources_model::glob::Glob;
use resources_model::text::{Word, number};
use resources_service::settings_file::SpannedError;
use serde::Deserialize;
use toml::{Spanned, Value};

use super::kinds::set;
use super::parents::Parents;
use super::selector::Selector;
use super::time_text::{duration_text, hold_text, repeat_text};
use super::values::{Repeat, Time, check_name};
use crate::defaults::{self, MAX_CHECK_RULES};

/// The keys that the rule of a check may have.
const KEYS: [&str; 8] = [
    "enabled",
    "places",
    "hold",
    "clear_hold",
    "repeat",
    "certificate",
    "certificate_clear_hold",
    "depends_on",
];

/// The keys of the checks file. People mix that file up with the rules file, as both have tables
/// called `[check.NAME]`. So one of these keys in the rules file gets an error that names the right
/// file. `make reference` writes the list.
const CHECKER_KEYS: &str = include_str!("checks/checker_keys.txt");

/// The rule that decides when one check raises alerts.
#[derive(Debug, Clone)]
pub struct CheckRule {
    pub enabled: bool,
    /// How many locations must agree. `None` stands for a majority of the locations that are
    /// reporting.
    pub locations: Option<NonZeroU16>,
    pub hold_ms: u64,
    pub clear_hold_ms: u64,
    pub repeat_ms: Option<u64>,
    /// The certificate threshold: a certificate raises an alert when less than this percentage of
    /// its lifetime is left. `None` turns that alert off.
    pub certificate: Option<f64>,
    pub certificate_clear_hold_ms: u64,
    pub depends_on: Parents,
}

impl Default for CheckRule {
    fn default() -> Self {
        Self {
            enabled: true,
            locations: None,
            hold_ms: defaults::CHECK_HOLD_MS,
            clear_hold_ms: defaults::CHECK_CLEAR_HOLD_MS,
            repeat_ms: None,
            certificate: Some(CERTIFICATE_LEFT_PERCENT),
            certificate_clear_hold_ms: defaults::CERTIFICATE_CLEAR_HOLD_MS,
            depends_on: Parents::default(),
        }
    }
}

impl CheckRule {
    /// Whether a certificate needs renewal: its remaining lifetime, `left`, is below the
    /// certificate threshold.
    ///
    /// The observer raises the alert by this test. The web server makes the same test for the
    /// status of a check, with `Quorums::needs_renewal` in `checks.rs` of `resources-model`.
    pub fn needs_renewal(&self, left: &Expiry) -> bool {
        self.certificate.is_some_and(|least| left.margin(least) < 1.0)
    }

    fn apply(&mut self, table: &CheckTable) {
        set(&mut self.enabled, table.enabled);
        set(&mut self.locations, table.locations.map(|it| it.0));
        set(&mut self.hold_ms, table.hold.map(|it| it.0));
        set(&mut self.clear_hold_ms, table.clear_hold.map(|it| it.0));
        set(&mut self.repeat_ms, table.repeat.map(|it| it.0));
        set(&mut self.certificate, table.certificate.map(|it| it.0));
        set(&mut self.certificate_clear_hold_ms, table.certificate_clear_hold.map(|it| it.0));
        set(&mut self.depends_on, table.depends_on.clone());
    }

    /// Describes the rule in one line each for the check, its certificate and its dependencies.
    pub(super) fn lines(&self) -> Vec<RuleText> {
        let locations = match self.locations.map(NonZeroU16::get) {
            None => "most of the locations that are reporting".to_owned(),
            Some(1) => "any location".to_owned(),
            Some(count) => format!("{count} locations"),
        };
        let (hold, clear_hold) = (hold_text(self.hold_ms), hold_text(self.clear_hold_ms));
        let repeat_text = repeat_text(self.repeat_ms);
        let down = format!(
            "raised {hold} when it fails from {locations}, cleared {clear_hold}{repeat_text}"
        );
        let certificate = self.certificate.map(|percent| {
            format!(
                "raised when less than {}% of its lifetime is left, cleared {} after its renewal{repeat_text}",
                number(percent, 0),
                duration_text(self.certificate_clear_hold_ms)
            )
        });
        let line = |name, text: Option<String>| {
            RuleText::new(name, text.filter(|_| self.enabled).unwrap_or_else(|| "no alert".into()))
        };
        let lines = [line("check", Some(down)), line("certificate", certificate)];
        lines.into_iter().chain(self.depends_on.line()).collect()
    }
}

/// One `[check.NAME]` table. A missing key is inherited from a less specific table.
#[derive(Debug, Default, Deserialize)]
#[serde(default, expecting = "a table, as in [check.NAME]")]
pub(super) struct CheckTable {
    enabled: Option<bool>,
    #[serde(rename = "places")]
    locations: Option<Quorum>,
    hold: Option<Time>,
    clear_hold: Option<Time>,
    repeat: Option<Repeat>,
    certificate: Option<Share>,
    certificate_clear_hold: Option<Time>,
    pub(super) depends_on: Option<Parents>,
}

/// The value of `places`: a number of locations, or `None` for "most".
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "Value")]
struct Quorum(Option<NonZeroU16>);

impl TryFrom<Value> for Quorum {
    type Error = String;

    fn try_from(value: Value) -> Result<Self, String> {
        let count = match &value {
            Value::String(text) if text.trim().eq_ignore_ascii_case("most") => {
                return Ok(Self(None));
            }
            Value::String(text) => text.trim().parse().ok(),
            other => other.as_integer().and_then(|count| usize::try_from(count).ok()),
        };
        let count = count.filter(|count| *count <= defaults::MAX_LOCATIONS);
        let count = count.and_then(|count| NonZeroU16::new(u16::try_from(count).ok()?));
        count.map(|count| Self(Some(count))).ok_or_else(|| {
            format!("places is \"most\" or a number from 1 to {}", defaults::MAX_LOCATIONS)
        })
    }
}

/// A percentage of a certificate's lifetime, or `None` for "off".
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "Value")]
struct Share(Option<f64>);

impl TryFrom<Value> for Share {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let percent = match value {
            Value::Boolean(false) => return Ok(Self(None)),
            Value::String(text) if Word::of(&text) == Some(Word::Off) => return Ok(Self(None)),
            Value::String(text) => text.trim().trim_end_matches('%').trim().parse().ok(),
            Value::Integer(percent) => i32::try_from(percent).ok().map(f64::from),
            other => other.as_float(),
        };
        percent.filter(|it| (0.0..100.0).contains(it)).map(|it| Self(Some(it))).ok_or(
            "certificate is \"off\", or the percentage of its lifetime that must be left, from 0 to \
             below 100, such as 10; for days, set certificate_days in the checks file",
        )
    }
}

/// All tables of checks, ordered from the least to the most specific.
#[derive(Debug, Default)]
pub(super) struct CheckTables(pub(super) Vec<(Glob, CheckTable)>);

impl CheckTables {
    /// Rejects unknown keys in the `[check.NAME]` tables of the rules file `text`, with a hint.
    pub(super) fn check_keys(text: &str) -> Result<(), SpannedError> {
        #[derive(Deserialize)]
        struct Keys {
            #[serde(default)]
            check: BTreeMap<String, BTreeMap<Spanned<String>, Value>>,
        }
        // Any other error is reported when the whole file is parsed.
        let Ok(Keys { check }) = toml::from_str(text) else { return Ok(()) };
        let keys = check.iter().flat_map(|(name, table)| table.iter().map(move |it| (name, it)));
        let unknown = keys.filter(|(_, (key, _))| !KEYS.contains(&key.get_ref().as_str()));
        let Some((name, (at, value))) = unknown.min_by_key(|(_, (key, _))| key.span().start) else {
            return Ok(());
        };
        let key = at.get_ref();
        let reason = if CHECKER_KEYS.lines().any(|known| known == key) {
            format!(
                "`{key}` belongs in the checks file, such as /etc/resources/checks.toml, on the \
                 host that runs the check; a rule has only {}",
                KEYS.join(", ")
            )
        } else if value.is_table() {
            format!("a name with dots needs quotes, as in [check.\"{name}.{key}\"]")
        } else {
            format!("unknown field `{key}`, expected one of `{}`", KEYS.join("`, `"))
        };
        Err(SpannedError::of(at, reason))
    }

    pub(super) fn new(
        written: BTreeMap<Spanned<String>, CheckTable>,
    ) -> Result<Self, SpannedError> {
        let mut tables = Vec::new();
        for (key, table) in written {
            let wrong = |reason: String| SpannedError::of(&key, reason);
            let pattern = Glob::new(key.get_ref()).map_err(|error| wrong(error.to_string()))?;
            check_name(key.get_ref(), !pattern.is_literal()).map_err(wrong)?;
            if tables.len() == MAX_CHECK_RULES {
                let most = format!("at most {MAX_CHECK_RULES} tables [check.NAME] are allowed");
                return Err(wrong(most + "; use patterns such as [check.\"shop-*\"]"));
            }
            tables.push((pattern, table));
        }
        tables.sort_by_cached_key(|(it, _)| Selector::rank_of(it.as_str(), it.is_literal()));
        Ok(Self(tables))
    }

    /// Merges the tables for whose pattern `chosen` is true into one rule. `repeat_ms` is the
    /// file's default reminder interval.
    pub(super) fn rule(&self, chosen: impl Fn(&Glob) -> bool, repeat_ms: Option<u64>) -> CheckRule {
        let mut rule = CheckRule { repeat_ms, ..CheckRule::default() };
        let tables = self.0.iter().filter(|(pattern, _)| chosen(pattern));
        tables.for_each(|(_, table)| rule.apply(table));
        rule
    }

    /// The quorum (how many locations must agree), the hold time and the certificate threshold of
    /// each table that sets any of them.
    pub(super) fn quorums(&self) -> Vec<contract::CheckRule> {
        let quorum = |(pattern, table): &(Glob, CheckTable)| {
            let locations = table.locations.and_then(|locations| locations.0);
            let mut rule = contract::CheckRule::new(pattern.as_str(), locations);
            (rule.hold_ms, rule.only_hold) = (table.hold.map(|it| it.0), table.locations.is_none());
            if let Some(Share(percent)) = table.certificate {
                (rule.certificate_percent, rule.certificate_off) = (percent, percent.is_none());
            }
            (table.locations.is_some() || table.hold.is_some() || table.certificate.is_some())
                .then_some(rule)
        };
        self.0.iter().filter_map(quorum).collect()
    }
}

#[cfg(test)]
mod tests;
