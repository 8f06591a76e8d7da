//! Defines the values in a converted file, and writes them as TOML.

use std::time::Duration;

use resources_model::text::is_direction_mark;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Value {
    Text(String),
    /// A number or a boolean, as it is written.
    Bare(String),
    List(Vec<Value>),
    Table(Vec<(String, Value)>),
    /// A value that names files or environment variables, which may exist only on the service's
    /// host.
    External {
        written: Box<Value>,
        /// A similar plain text that replaces the value in a trial (see `Purpose::Trial`). Without
        /// such a text, the trial omits the key.
        stand_in: Option<String>,
    },
}

/// The purpose for which TOML is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Output,
    /// A test parse, which must not need any environment variable or other file.
    Trial,
}

impl Value {
    pub(crate) fn table<const N: usize>(entries: [(&str, Self); N]) -> Self {
        Self::Table(entries.map(|(key, value)| (key.to_owned(), value)).into())
    }

    /// A secret whose `parts` are strings, and tables with `env` or `file`.
    pub(crate) fn secret(mut parts: Vec<Self>, stand_in: &str) -> Self {
        let written = if parts.len() == 1 { parts.remove(0) } else { Self::List(parts) };
        Self::External { written: written.into(), stand_in: Some(stand_in.into()) }
    }

    /// Returns `None` if `text` is not a number.
    pub(crate) fn number(text: &str) -> Option<Self> {
        let fraction =
            || text.parse::<f64>().ok().filter(|it| it.is_finite()).map(|it| format!("{it:?}"));
        text.parse::<i64>().ok().map(|whole| whole.to_string()).or_else(fraction).map(Self::Bare)
    }

    /// Converts the value to JSON; `None` if it names a file or an environment variable.
    pub(crate) fn json(&self) -> Option<serde_json::Value> {
        match self {
            Self::Text(text) => Some(text.as_str().into()),
            Self::Bare(text) => text.parse().ok(),
            Self::List(items) => items.iter().map(Self::json).collect(),
            Self::Table(all) => all.iter().map(|(key, value)| Some((key, value.json()?))).collect(),
            Self::External { .. } => None,
        }
    }

    pub(crate) fn toml(&self, purpose: Purpose) -> String {
        match self {
            Self::Text(text) => quoted(text),
            Self::Bare(text) => text.clone(),
            Self::List(items) => {
                let items: Vec<_> = items.iter().map(|item| item.toml(purpose)).collect();
                format!("[{}]", items.join(", "))
            }
            Self::Table(entries) => {
                let entry = |(name, value): &(String, Self)| {
                    format!("{} = {}", key(name), value.toml(purpose))
                };
                format!("{{ {} }}", entries.iter().map(entry).collect::<Vec<_>>().join(", "))
            }
            Self::External { stand_in: Some(text), .. } if purpose == Purpose::Trial => {
                quoted(text)
            }
            Self::External { written, .. } => written.toml(purpose),
        }
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.into())
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Self {
        Self::Bare(number.to_string())
    }
}

impl From<bool> for Value {
    fn from(switch: bool) -> Self {
        Self::Bare(switch.to_string())
    }
}

impl From<Duration> for Value {
    fn from(time: Duration) -> Self {
        Self::Text(duration(time))
    }
}

/// Formats `time` in the largest unit that divides it evenly.
pub(crate) fn duration(time: Duration) -> String {
    let ms = time.as_millis();
    let units = [(3_600_000, "h"), (60_000, "m"), (1_000, "s")];
    let (size, unit) =
        units.into_iter().find(|(size, _)| ms.is_multiple_of(*size)).unwrap_or((1, "ms"));
    format!("{}{unit}", ms / size)
}

pub(crate) fn key(name: &str) -> String {
    let is_bare = |byte: u8| byte.is_ascii_alphanumeric() || b"_-".contains(&byte);
    if !name.is_empty() && name.bytes().all(is_bare) { name.to_owned() } else { quoted(name) }
}

/// Quotes `text` as a one-line TOML string that cannot control a terminal.
fn quoted(text: &str) -> String {
    let is_escaped = |character: char| character.is_control() || is_direction_mark(character);
    if text.contains(['"', '\\']) && !text.contains('\'') && !text.contains(is_escaped) {
        return format!("'{text}'");
    }
    let mut quoted = String::from('"');
    for character in text.chars() {
        match character {
            '"' | '\\' | '\n' | '\r' | '\t' => quoted.extend(character.escape_default()),
            _ if is_escaped(character) => quoted += &format!("\\u{:04X}", u32::from(character)),
            _ => quoted.push(character),
        }
    }
    quoted + "\""
}
