//! Tracks which keys in a table of the imported configuration a converter has not consumed yet, so
//! that none is dropped silently.

use std::time::Duration;

use resources_model::text::{parse_duration, parse_switch};
use serde_json::{Map, Value};

/// The limit of a table of strings, such as headers.
pub(crate) const MAX_PAIRS: usize = 100;

/// The remaining keys of one table. Reading a key removes it, unless its value is invalid, in which
/// case it is reported with the unknown keys. Nested keys are written as `client.timeout`.
#[derive(Debug, Clone, Default)]
pub(crate) struct Fields(Map<String, Value>);

impl Fields {
    /// Returns `None` if `value` is not a table.
    pub(crate) fn new(value: Value) -> Option<Self> {
        match value {
            Value::Object(table) => Some(Self(table)),
            _ => None,
        }
    }

    /// Takes `key` if `read` accepts its value. An empty value counts as absent.
    pub(crate) fn take<T>(
        &mut self,
        key: &str,
        read: impl FnOnce(&Value) -> Option<T>,
    ) -> Option<T> {
        let mut parts = key.split('.');
        let last = parts.next_back()?;
        let table =
            parts.try_fold(&mut self.0, |table, part| table.get_mut(part)?.as_object_mut())?;
        let taken = read(table.get(last).filter(|value| !is_empty(value))?)?;
        table.remove(last);
        Some(taken)
    }

    /// Takes `key` if `parse` accepts its text.
    pub(crate) fn parse<T>(
        &mut self,
        key: &str,
        parse: impl FnOnce(&str) -> Option<T>,
    ) -> Option<T> {
        self.take(key, |value| parse(value.as_str()?))
    }

    pub(crate) fn text(&mut self, key: &str) -> Option<String> {
        self.parse(key, |text| Some(text.to_owned()))
    }

    pub(crate) fn number(&mut self, key: &str) -> Option<u64> {
        self.parse(key, |text| text.parse().ok())
    }

    pub(crate) fn switch(&mut self, key: &str) -> Option<bool> {
        self.parse(key, |text| parse_switch(text).ok())
    }

    pub(crate) fn is_on(&mut self, key: &str) -> bool {
        self.switch(key) == Some(true)
    }

    /// Takes a duration. Zero counts as absent, because it means the default in all supported
    /// tools.
    pub(crate) fn duration(&mut self, key: &str) -> Option<Duration> {
        self.parse(key, |text| parse_duration(text).ok()).filter(|time| !time.is_zero())
    }

    pub(crate) fn list(&mut self, key: &str) -> Vec<Value> {
        self.take(key, |value| value.as_array().cloned()).unwrap_or_default()
    }

    pub(crate) fn texts(&mut self, key: &str) -> Vec<String> {
        let texts = |list: &Value| list.as_array()?.iter().map(text).collect();
        self.take(key, texts).unwrap_or_default()
    }

    /// Takes a table of strings, such as headers.
    pub(crate) fn pairs(&mut self, key: &str) -> Vec<(String, String)> {
        self.take(key, pairs).unwrap_or_default()
    }

    /// Whether the top-level table has `key`, even with an empty value.
    pub(crate) fn has_key(&self, key: &str) -> bool {
        self.0.contains_key(key)
    }

    /// Takes `key` with any value, and returns whether it had one.
    pub(crate) fn remove(&mut self, key: &str) -> bool {
        self.take(key, |_| Some(())).is_some()
    }

    /// Takes `key` if its value is one of `harmless`.
    pub(crate) fn allow(&mut self, key: &str, harmless: &[&str]) {
        self.parse(key, |text| harmless.iter().find(|it| it.eq_ignore_ascii_case(text)));
    }

    /// All remaining keys as JSON, including secrets.
    pub(crate) fn json(&self) -> String {
        serde_json::to_string(&self.0).unwrap_or_default()
    }

    /// The names of the remaining non-empty keys, down to `depth` levels.
    pub(crate) fn rest(&self, depth: usize) -> Vec<String> {
        keys(&self.0, depth)
    }
}

/// Converts a scalar to a string.
pub(crate) fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Null => Some(String::new()),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        Value::Array(_) | Value::Object(_) => None,
    }
}

pub(crate) fn pairs(table: &Value) -> Option<Vec<(String, String)>> {
    let table = table.as_object().filter(|it| it.len() <= MAX_PAIRS)?;
    table.iter().map(|(name, value)| Some((name.clone(), text(value)?))).collect()
}

fn keys(table: &Map<String, Value>, depth: usize) -> Vec<String> {
    let named = |(key, value): (&String, &Value)| match value {
        Value::Object(inner) if depth > 1 => {
            keys(inner, depth - 1).iter().map(|inner| format!("{key}.{inner}")).collect()
        }
        _ => vec![key.clone()],
    };
    table.iter().filter(|(_, value)| !is_empty(value)).flat_map(named).collect()
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(list) => list.is_empty(),
        Value::Object(table) => table.values().all(is_empty),
        Value::Bool(_) | Value::Number(_) => false,
    }
}
