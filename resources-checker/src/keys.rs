//! Reads the keys of one table in the checks file. The submodules have the keys that several
//! protocols share.

pub(crate) mod certificates;
pub(crate) mod common;
pub(crate) mod conditions;
pub(crate) mod content;
pub(crate) mod description;

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use resources_model::contract::DisplayName;
use resources_model::text::{self, Word};
use resources_service::settings_file::SpannedError;
use resources_service::{Hidden, parse_duration};
use serde::Deserialize as _;
use serde_json::json;
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue};

pub(crate) type Entry<'a> = (&'a Spanned<DeString<'a>>, &'a Spanned<DeValue<'a>>);

/// The entries in the order of the file, so that the first error is reported first.
pub(crate) fn in_order<'a>(table: &'a DeTable<'a>) -> Vec<Entry<'a>> {
    let mut entries: Vec<_> = table.iter().collect();
    entries.sort_by_key(|(key, _)| key.span().start);
    entries
}

/// The items of `value` if it is a list, or else `value` itself.
pub(crate) fn items<'a>(value: &'a Spanned<DeValue<'a>>) -> &'a [Spanned<DeValue<'a>>] {
    value.get_ref().as_array().map_or(std::slice::from_ref(value), |it| &**it)
}

/// The table of one check, or `[default]`.
pub(crate) struct Keys<'a> {
    pub(crate) table: &'a DeTable<'a>,
    /// The byte offset of the table's header, where an error about a missing key is reported.
    header_at: usize,
    /// The directory of the checks file, from which relative paths are resolved.
    dir: &'a Path,
}

impl<'a> Keys<'a> {
    pub(crate) const fn new(table: &'a DeTable<'a>, header_at: usize, dir: &'a Path) -> Self {
        Self { table, header_at, dir }
    }

    pub(crate) fn has(&self, key: &str) -> bool {
        self.table.contains_key(key)
    }

    /// An error at the line of `key`, or at the table's header if the key is absent.
    pub(crate) fn error(&self, key: &str, reason: impl ToString) -> SpannedError {
        SpannedError::at(self.table.get(key).map_or(self.header_at, |it| it.span().start), reason)
    }

    /// Parses the value of `key` with `read`; `None` if the key is absent.
    pub(crate) fn read<T>(
        &self,
        key: &str,
        read: impl FnOnce(Value<'a>) -> Result<T, String>,
    ) -> Result<Option<T>, SpannedError> {
        let value = self.table.get(key).map(|value| Value { value, dir: self.dir });
        value.map(|value| read(value).map_err(|reason| value.error(key, &reason))).transpose()
    }

    /// Parses the values of `key`, which may be a single value or a list.
    pub(crate) fn read_all<T>(
        &self,
        key: &str,
        read: impl Fn(Value<'a>) -> Result<T, String>,
    ) -> Result<Option<Box<[T]>>, SpannedError> {
        let Some(value) = self.table.get(key) else { return Ok(None) };
        let values = Value { value, dir: self.dir }.items();
        let read = |value: Value<'a>| read(value).map_err(|reason| value.error(key, &reason));
        values.map(read).collect::<Result<_, _>>().map(Some)
    }
}

/// One value in the file. Its methods return errors that say what to write instead, and the caller
/// adds the name of the key.
#[derive(Clone, Copy)]
pub(crate) struct Value<'a> {
    value: &'a Spanned<DeValue<'a>>,
    dir: &'a Path,
}

impl<'a> Value<'a> {
    pub(crate) fn error(self, key: &str, reason: &str) -> SpannedError {
        SpannedError::of(self.value, format_args!("`{key}`: {reason}"))
    }

    pub(crate) fn toml(self) -> &'a DeValue<'a> {
        self.value.get_ref()
    }

    pub(crate) fn entries(self) -> Option<Vec<(&'a str, Self)>> {
        let entries = in_order(self.toml().as_table()?).into_iter();
        Some(entries.map(|(key, value)| (&**key.get_ref(), Self { value, ..self })).collect())
    }

    /// The items of this value if it is a list, or else the value itself.
    pub(crate) fn items(self) -> impl Iterator<Item = Self> {
        items(self.value).iter().map(move |value| Self { value, ..self })
    }

    /// Parses the value with `read`, or returns `None` for `off`.
    pub(crate) fn or_off<T>(
        self,
        read: impl FnOnce(Self) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        if Word::of(&self.word()) == Some(Word::Off) {
            return Ok(None);
        }
        read(self).map(Some).map_err(|reason| format!("{reason}, or \"off\""))
    }

    pub(crate) fn text(self) -> Result<&'a str, String> {
        match self.toml().as_str() {
            Some("") => Err("the value is empty; enter one, or remove it".to_owned()),
            Some(text) => Ok(text),
            None => Err("write text in quotes".to_owned()),
        }
    }

    pub(crate) fn display_name(self) -> Result<DisplayName, String> {
        DisplayName::new(self.text()?).map_err(|error| error.to_string())
    }

    /// A string, number, date or boolean as text, so that quotes are optional. Empty for a list or
    /// a table.
    pub(crate) fn word(self) -> String {
        match self.toml() {
            DeValue::String(text) => text.trim().to_owned(),
            DeValue::Integer(number) => i64::from_str_radix(number.as_str(), number.radix())
                .map_or_else(|_| number.as_str().to_owned(), |number| number.to_string()),
            DeValue::Datetime(date) => date.to_string(),
            DeValue::Float(number) => number.as_str().to_owned(),
            DeValue::Boolean(switch) => switch.to_string(),
            _ => String::new(),
        }
    }

    pub(crate) fn one_of<T: Copy>(self, known: &[(&str, T)]) -> Result<T, String> {
        let word = self.word();
        let found = known.iter().find(|(name, _)| name.eq_ignore_ascii_case(&word));
        found.map(|(_, it)| *it).ok_or_else(|| {
            let names: Vec<_> = known.iter().map(|(name, _)| *name).collect();
            format!("write one of {}", names.join(", "))
        })
    }

    pub(crate) fn switch(self) -> Result<bool, String> {
        text::parse_switch(&self.word())
    }

    pub(crate) fn number<T: FromStr + PartialOrd + Display>(
        self,
        range: RangeInclusive<T>,
    ) -> Result<T, String> {
        let number = self.word().parse().ok().filter(|number| range.contains(number));
        number.ok_or_else(|| format!("write a number from {} to {}", range.start(), range.end()))
    }

    /// A duration from `min` to `max`.
    pub(crate) fn duration(self, min: &str, max: &str) -> Result<Duration, String> {
        let word = self.word();
        let duration = parse_duration(&word)?;
        if (parse_duration(min)?..=parse_duration(max)?).contains(&duration) {
            return Ok(duration);
        }
        let unit = if word.parse::<f64>().is_ok() { " seconds" } else { "" };
        Err(format!("{word}{unit} is out of range; write \"{min}\" to \"{max}\""))
    }

    pub(crate) fn path(self) -> Result<PathBuf, String> {
        Ok(self.dir.join(self.text()?))
    }

    /// A secret, or a list of strings and secrets that are concatenated.
    pub(crate) fn secret(self) -> Result<String, String> {
        if !self.toml().is_array() {
            return Ok(self.one_secret()?.reveal().to_owned());
        }
        // Reject a list of only plain strings. Its author probably meant several values, and not
        // one concatenated text.
        if self.items().all(|part| part.toml().is_str()) {
            return Err("write a single string; a list joins text and secrets, as in \
                        [\"Bearer \", { env = \"TOKEN\" }]"
                .to_owned());
        }
        let part = |part: Self| match part.toml().as_str() {
            Some(text) => Ok(text.to_owned()),
            None => Ok(part.one_secret()?.reveal().to_owned()),
        };
        self.items().map(part).collect()
    }

    fn one_secret(self) -> Result<Hidden, String> {
        let hidden = |origin: serde_json::Value| {
            Hidden::deserialize(origin).map_err(|error| error.to_string())
        };
        match (self.toml(), self.entries().as_deref()) {
            (DeValue::String(text), _) => hidden(json!(text)),
            (_, Some([("env", name)])) => hidden(json!({ "env": name.text()? })),
            (_, Some([("file", written)])) => {
                let resolved = written.path()?;
                let path = resolved.display().to_string();
                // The error must not quote a relative path, which may be the secret itself, written
                // there by mistake. `Hidden` omits relative paths from its errors for the same
                // reason, but here it sees only the resolved, absolute path.
                let was_made_absolute =
                    resolved.is_absolute() && Path::new(written.text()?).is_relative();
                let shown = if was_made_absolute { "at this relative path" } else { &path };
                hidden(json!({ "file": path })).map_err(|error| error.replace(&path, shown))
            }
            _ => Err("write text in quotes, { env = \"NAME\" } or { file = \"PATH\" }".to_owned()),
        }
    }

    /// A secret that is sent byte for byte. A string in the checks file keeps its line endings.
    pub(crate) fn payload(self) -> Result<Box<[u8]>, String> {
        match self.toml() {
            DeValue::String(text) => Ok(text.as_bytes().into()),
            _ => Ok(self.secret()?.into_bytes().into()),
        }
    }
}
