//! Defines the messages about settings that the web server exchanges with the services.
//!
//! Each part of the settings has two files. The *operator's file* is written by hand, and the
//! *dashboard's file* stores the changes made in the dashboard. A file's content is its *table*.

use std::fmt;
use std::path::Path;

use resources_model::checks::Verdict;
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
    /// Thresholds and notifications.
    Rules,
    /// The checks of the hub.
    Checks,
    /// The percentages of usage at which a resource becomes MEDIUM or HIGH.
    Levels,
    /// Labels and notes of hosts.
    Hosts,
    /// The public status page.
    Status,
}

impl Part {
    /// Every part.
    pub const ALL: [Self; 5] = [Self::Rules, Self::Checks, Self::Levels, Self::Hosts, Self::Status];

    /// The part's name in API routes, which is also the name of its directory.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Checks => "checks",
            Self::Levels => "levels",
            Self::Hosts => "hosts",
            Self::Status => "status",
        }
    }

    /// Identifies the part in the field `settings` of a configuration error. Other programs rely on
    /// these values, so they must not change even if the settings get another name in messages.
    pub const fn id_in_errors(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Checks => "checks",
            Self::Levels => "thresholds",
            Self::Hosts => "labels and notes",
            Self::Status => "status page settings",
        }
    }

    /// The name of the dashboard's file in the part's directory.
    pub fn file_name(self) -> String {
        format!("{}.toml", self.name())
    }

    /// The program that applies the part.
    pub const fn service(self) -> &'static str {
        match self {
            Self::Rules => "resources-observer",
            Self::Checks => "resources-checker",
            Self::Levels | Self::Hosts => "resources-analyzer",
            Self::Status => "resources-web",
        }
    }
}

/// Sets or removes one key, or one entry of a list, in the dashboard's settings file.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Edit {
    /// The path of the key, such as `["host", "web-1", "cpu"]`.
    pub path: Vec<String>,
    /// If set, `path` must lead to a list, and the edit changes only the list entry that equals
    /// this value. With `{}`, the edit appends a new entry.
    #[cfg_attr(feature = "typescript", ts(type = "unknown", optional))]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry: Option<Value>,
    /// The complete new value; `null` removes it. `{"hidden": true}` in place of a secret keeps the
    /// stored secret.
    #[cfg_attr(feature = "typescript", ts(type = "unknown"))]
    #[serde(deserialize_with = "Value::deserialize")]
    pub value: Value,
}

/// Omits the value, which may be a secret.
impl fmt::Debug for Edit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Edit").field("path", &self.path).finish_non_exhaustive()
    }
}

/// A request from the web server to a service.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Request {
    /// Apply all edits, or none.
    Change {
        /// The name of the user.
        by: String,
        /// The id of the last change that the user has seen (the *revision*). The request fails if
        /// an edit would overwrite a later change. With `None`, that is not checked.
        seen: Option<u64>,
        /// The operation that the change belongs to.
        #[serde(default)]
        part_of: Option<SettingsOperation>,
        /// The edits.
        edits: Vec<Edit>,
    },
    /// Undo a change.
    Undo {
        /// The name of the user.
        by: String,
        /// The operation that the undo belongs to.
        #[serde(default)]
        part_of: Option<SettingsOperation>,
        /// The id of the change to undo.
        id: u64,
    },
    /// Test an entry as it would be after the edits, and store nothing.
    Trial {
        /// The name of the entry to test, such as a notification channel.
        name: String,
        /// The edits.
        edits: Vec<Edit>,
    },
}

/// A service's response to a [`Request`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum EditResponse {
    /// The change is stored and active.
    Changed(Change),
    /// The result of a trial, in a few words.
    Tried(Result<String, String>),
    /// The result of the trial of a check.
    Checked(CheckTrial),
    /// Nothing was changed.
    Refused(EditError),
}

/// The result of running a check once, before it is saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct CheckTrial {
    /// Whether the target is up.
    pub verdict: Verdict,
    /// The cause of a failure, or a warning.
    pub cause: Option<String>,
    /// The response time, or else how long the attempt took.
    pub duration_us: u64,
    /// When the domain of a domain check expires.
    pub expires_ms: Option<u64>,
    /// The scheme with which the target responds, if the check has the wrong one.
    pub other_scheme: Option<String>,
    /// The key without which the check cannot run.
    pub needs: Option<String>,
}

/// Why a request changed nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditError {
    /// The kind of error.
    pub kind: EditErrorKind,
    /// The path of the invalid key; empty if no single key is at fault.
    pub field: Vec<String>,
    /// The cause and the remedy.
    pub reason: String,
    /// The `reason` without its prefix, if that prefix names the entry that has the error. The
    /// dashboard's form for that entry shows this shorter text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

/// The kinds of edit error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum EditErrorKind {
    /// A value is invalid, or may not be set in the dashboard.
    #[serde(rename = "wrong")]
    Invalid,
    /// Somebody else changed the same setting.
    Conflict,
    /// The service cannot handle the request now.
    Failed,
}

impl EditError {
    /// An error about the invalid value at the path `field`.
    pub fn at(field: &[impl AsRef<str>], reason: impl ToString) -> Self {
        let field = field.iter().map(|key| key.as_ref().to_owned()).collect();
        Self { field, ..Self::of(EditErrorKind::Invalid, reason) }
    }

    pub(super) fn of(kind: EditErrorKind, reason: impl ToString) -> Self {
        Self { kind, field: Vec::new(), reason: reason.to_string(), detail: None }
    }

    pub(super) fn in_file(&self, file: &Path) -> String {
        match self.field.as_slice() {
            [] => format!("{}: {}", file.display(), self.reason),
            field => format!("{}, {}: {}", file.display(), field.join("."), self.reason),
        }
    }
}

/// One entry in the log of changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Change {
    /// The revision that this change created.
    pub id: u64,
    /// When the change was made.
    pub at_ms: u64,
    /// Who made the change.
    pub by: String,
    /// The keys that were changed.
    pub edits: Vec<Changed>,
    /// If this change is an undo, the id of the change that it undid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undoes: Option<u64>,
    /// The rename or removal that this change is a part of, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part_of: Option<SettingsOperation>,
    /// Warnings about stored settings that can never take effect. Present only in the response to
    /// the change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<Vec<String>>", optional))]
    pub warnings: Vec<String>,
}

/// A rename or a removal that changes several parts of the settings. Its changes are shown as one
/// entry of the log, and are undone together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct SettingsOperation {
    /// The id that all changes of the operation share. It has the form `PART/ID/AT_MS`, and names
    /// the first of these changes. `PART` can also be `machines`, the log of changes to the hub's
    /// hosts.
    pub id: String,
    /// Whether the operation renames a host. Such an operation can only be undone from the log
    /// `machines`.
    pub is_rename: bool,
}

/// A key before and after a change; `null` where it was not set.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Changed {
    /// The path of the key.
    pub path: Vec<String>,
    /// The former value.
    #[cfg_attr(feature = "typescript", ts(type = "unknown"))]
    pub before: Value,
    /// The new value.
    #[cfg_attr(feature = "typescript", ts(type = "unknown"))]
    pub after: Value,
}

/// Omits the values, which may be secrets.
impl fmt::Debug for Changed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Changed").field("path", &self.path).finish_non_exhaustive()
    }
}

/// The state that a service publishes about its part. It contains no secrets.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct State {
    /// The path of the operator's file, if there is one.
    #[serde(rename = "own_file")]
    pub operator_file: Option<String>,
    /// The operator's table.
    #[serde(rename = "own")]
    pub operator: Value,
    /// The path of the dashboard's file.
    #[serde(rename = "page_file")]
    pub dashboard_file: String,
    /// The dashboard's table.
    #[serde(rename = "page")]
    pub dashboard: Value,
    /// The error that keeps the dashboard's table from being active.
    #[serde(rename = "mistake")]
    pub error: Option<String>,
    /// The table that is active instead.
    #[serde(default)]
    pub fallback: Option<Value>,
    /// Warnings about settings that can never take effect.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// The log, oldest first.
    pub changes: Vec<Change>,
}

impl State {
    /// The id of the last change, or 0.
    pub fn revision(&self) -> u64 {
        self.changes.last().map_or(0, |change| change.id)
    }
}
