//! What the web server and the services tell each other about settings.

use std::fmt;
use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// One kind of settings, which one service applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SettingsPart"))]
#[cfg_attr(
    feature = "json-schema",
    derive(schemars::JsonSchema),
    schemars(rename = "SettingsPart")
)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// Limits and notifications.
    Rules,
    /// The checks of the hub.
    Checks,
    /// From which usage a resource is MEDIUM or HIGH.
    Levels,
    /// Labels and notes of hosts.
    Hosts,
    /// The public status page.
    Status,
}

impl Part {
    /// Every part.
    pub const ALL: [Self; 5] = [Self::Rules, Self::Checks, Self::Levels, Self::Hosts, Self::Status];

    /// Its name in routes, and that of its folder.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Checks => "checks",
            Self::Levels => "levels",
            Self::Hosts => "hosts",
            Self::Status => "status",
        }
    }

    /// The page's file in that folder.
    #[must_use]
    pub fn file_name(self) -> String {
        format!("{}.toml", self.name())
    }

    /// The program that applies it.
    #[must_use]
    pub const fn service(self) -> &'static str {
        match self {
            Self::Rules => "resources-observer",
            Self::Checks => "resources-checker",
            Self::Levels | Self::Hosts => "resources-analyzer",
            Self::Status => "resources-web",
        }
    }
}

/// Sets or removes one key, or one entry of a list, in the page's file.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Edit {
    /// The keys that lead to it, such as `["host", "web-1", "cpu"]`.
    pub path: Vec<String>,
    /// Changes only the entry of the list at `path` that equals this one. `{}` adds an entry at the end.
    #[cfg_attr(feature = "typescript", ts(type = "unknown", optional))]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry: Option<Value>,
    /// Its whole new value; `null` removes it. `{"hidden": true}` in place of a secret keeps that.
    #[cfg_attr(feature = "typescript", ts(type = "unknown"))]
    #[serde(deserialize_with = "Value::deserialize")]
    pub value: Value,
}

/// Without the value, which may be a secret.
impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Edit").field("path", &self.path).finish_non_exhaustive()
    }
}

/// What the web server asks of a service.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Request {
    /// Apply all edits, or none.
    Change {
        /// Who asks.
        by: String,
        /// The revision on which the edits are based.
        seen: Option<u64>,
        /// The operation that it is a part of.
        #[serde(default)]
        part_of: Option<SettingsOperation>,
        /// The edits.
        edits: Vec<Edit>,
    },
    /// Take a change back.
    Undo {
        /// Who asks.
        by: String,
        /// The operation that it is a part of.
        #[serde(default)]
        part_of: Option<SettingsOperation>,
        /// The change.
        id: u64,
    },
    /// Try something as it would be with the edits, and store nothing.
    Trial {
        /// What to try, such as a notification.
        name: String,
        /// The edits.
        edits: Vec<Edit>,
    },
}

/// What a service answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Answer {
    /// The change is stored and in force.
    Changed(Change),
    /// The result of a trial, in a few words.
    Tried(Result<String, String>),
    /// Nothing was changed.
    Refused(Refusal),
}

/// Why nothing was changed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refusal {
    /// Who can do something about it.
    pub kind: RefusalKind,
    /// The path of the key that is wrong; empty if there is no such key.
    pub field: Vec<String>,
    /// The cause and the remedy.
    pub reason: String,
}

/// The kinds of refusals.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RefusalKind {
    /// A value is wrong, or may not be set on the page.
    Wrong,
    /// Somebody else changed the same.
    Conflict,
    /// The service cannot do it now.
    Failed,
}

impl Refusal {
    /// The value at `field` is wrong.
    pub fn at(field: &[impl AsRef<str>], reason: impl ToString) -> Self {
        let field = field.iter().map(|key| key.as_ref().to_owned()).collect();
        Self { kind: RefusalKind::Wrong, field, reason: reason.to_string() }
    }

    pub(super) fn of(kind: RefusalKind, reason: impl ToString) -> Self {
        Self { kind, field: Vec::new(), reason: reason.to_string() }
    }

    pub(super) fn in_file(&self, file: &Path) -> String {
        match self.field.as_slice() {
            [] => format!("{}: {}", file.display(), self.reason),
            field => format!("{}, {}: {}", file.display(), field.join("."), self.reason),
        }
    }
}

/// One entry of the log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Change {
    /// The revision that it made.
    pub id: u64,
    /// When it was made.
    pub at_ms: u64,
    /// Who made it.
    pub by: String,
    /// The keys that it changed.
    pub edits: Vec<Changed>,
    /// The change that it took back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undoes: Option<u64>,
    /// The operation that it is a part of.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part_of: Option<SettingsOperation>,
    /// What it stored that can never take effect. Only in the answer to the change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<Vec<String>>", optional))]
    pub warnings: Vec<String>,
}

/// A rename or a removal. Its changes in all parts are one entry of the log, and are undone together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct SettingsOperation {
    /// The same in all its changes: `PART/ID/AT_MS` of the change that began it, where `machines` is a part too.
    pub id: String,
    /// Whether it is the rename of a host, which only the log of machines can undo.
    pub is_rename: bool,
}

/// A key before and after a change; `null` where it was not set.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Changed {
    /// The keys that lead to it.
    pub path: Vec<String>,
    /// The former value.
    #[cfg_attr(feature = "typescript", ts(type = "unknown"))]
    pub before: Value,
    /// The new value.
    #[cfg_attr(feature = "typescript", ts(type = "unknown"))]
    pub after: Value,
}

/// Without the values, which may be secrets.
impl fmt::Debug for Changed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Changed").field("path", &self.path).finish_non_exhaustive()
    }
}

/// What a service publishes about its part. It has no secret.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    /// The operator's file, if there is one.
    pub own_file: Option<String>,
    /// Its table.
    pub own: Value,
    /// The page's file.
    pub page_file: String,
    /// Its table.
    pub page: Value,
    /// Why that table is not in force.
    pub mistake: Option<String>,
    /// The table that is in effect instead.
    #[serde(default)]
    pub fallback: Option<Value>,
    /// What can never take effect.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// The log, oldest first.
    pub changes: Vec<Change>,
}

impl State {
    /// The id of the last change, or 0.
    #[must_use]
    pub fn revision(&self) -> u64 {
        self.changes.last().map_or(0, |change| change.id)
    }
}
