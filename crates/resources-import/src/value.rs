//! The values of a file of checks, and how they are written in TOML.

use std::time::Duration;

use resources_model::text::is_direction_mark;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Value {
    Text(String),
    /// A number or a switch, as it is written.
    Bare(String),
    List(Vec<Value>),
    Table(Vec<(String, Value)>),
    /// Names files or environment variables, which only the service's host may have.
    Elsewhere {
        written: Box<Value>,
        /// A text of the same kind, with which the entry is tried. Without one, it is tried without the key.
        stand_in: Option<String>,
    },
}

/// What a text of TOML is written for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Output,
    /// It needs no variable and no other file.
    Trial,
}

impl Value {
    pub(crate) fn table<const N: usize>(entries: [(&str, Self); N]) -> Self {
        Self::Table(entries.map(|(key, value)| (key.to_owned(), value)).into())
    }

    /// A secret whose `parts` are texts, and tables with `env` or `file`.
    pub(crate) fn secret(mut parts: Vec<Self>, stand_in: &str) -> Self {
        let written = if parts.len() == 1 { parts.remove(0) } else { Self::List(parts) };
        Self::Elsewhere { written: written.into(), stand_in: Some(stand_in.into()) }
    }

    /// `None` if `text` is no number.
    pub(crate) fn number(text: &str) -> Option<Self> {
        let fraction =
            || text.parse::<f64>().ok().filter(|it| it.is_finite()).map(|it| format!("{it:?}"));
        text.parse::<i64>().ok().map(|whole| whole.to_string()).or_else(fraction).map(Self::Bare)
    }

    /// `None` if it names a file or an environment variable.
    pub(crate) fn json(&self) -> Option<serde_json::Value> {
        match self {
            Self::Text(text) => Some(text.as_str().into()),
            Self::Bare(text) => text.parse().ok(),
            Self::List(items) => items.iter().map(Self::json).collect(),
            Self::Table(all) => all.iter().map(|(key, value)| Some((key, value.json()?))).collect(),
            Self::Elsewhere { .. } => None,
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
            Self::Elsewhere { stand_in: Some(text), .. } if purpose == Purpose::Trial => {
                quoted(text)
            }
            Self::Elsewhere { written, .. } => written.toml(purpose),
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

/// In the largest unit that divides it.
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

/// `text` as a string of TOML on one line, which cannot control a terminal.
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
