//! The requests and responses for settings that are made in the dashboard.

use resources_core::editing::{Change, Edit, Part};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Whether the dashboard may change settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Editing {
    /// It may.
    On,
    /// `--editing off` forbids it.
    Locked,
    /// The web server has no `--settings-dir`.
    Off,
}

/// `GET /api/v1/settings`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct SettingsOverview {
    /// Whether the dashboard may change settings.
    pub editing: Editing,
    /// The parts whose service takes changes now.
    pub present: Vec<Part>,
}

/// `GET /api/v1/settings/{part}`. Each secret is `{"hidden": true}`, and may have a `hint`. With
/// `is_masked` the hint has a mark in place of a part of the secret. With `is_missing` the secret
/// must be entered again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct PartSettings {
    /// Whether the dashboard may change settings.
    pub editing: Editing,
    /// The program that applies them.
    pub service: String,
    /// Whether it takes changes now. If not, the tables are those that it last had here, if any.
    pub is_present: bool,
    /// The id of the last change; send it as `seen`.
    pub revision: u64,
    /// The table of the operator's file.
    #[cfg_attr(test, ts(type = "Record<string, unknown>"))]
    pub own: Value,
    /// The path of that file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_file: Option<String>,
    /// The table of the dashboard's file.
    #[cfg_attr(test, ts(type = "Record<string, unknown>"))]
    pub page: Value,
    /// The path of that file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page_file: Option<String>,
    /// Why the dashboard's file is not applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mistake: Option<String>,
    /// The settings that can never take effect, each with its remedy. Viewers do not get them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<String>>", optional))]
    pub warnings: Vec<String>,
}

/// `POST /api/v1/settings/{part}/changes`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[serde(deny_unknown_fields)]
pub struct NewChange {
    /// The `revision` that was read. Without it, newer changes of the same keys are overwritten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen: Option<u64>,
    /// All are made, or none.
    pub edits: Vec<Edit>,
}

/// `POST /api/v1/settings/{part}/trial`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewTrial {
    /// The notification to test.
    pub name: String,
    /// Made for the test only.
    #[serde(default)]
    pub edits: Vec<Edit>,
}

/// The result of a trial.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "Tried"))]
pub struct TrialResult {
    /// Whether it succeeded.
    pub ok: bool,
    /// A status and a short reason.
    pub text: String,
}

/// `GET /api/v1/settings/{part}/changes`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct SettingsChanges {
    /// Newest first.
    pub changes: Vec<Change>,
}

/// `POST /api/v1/check-import`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct CheckImport {
    /// The name of the other tool.
    pub tool: String,
    /// The checks and jobs.
    pub entries: Vec<ImportedEntry>,
    /// How many entries of the file could not be converted. `notes` names them.
    pub left_out: usize,
    /// What was left out, and what applies to several entries.
    pub notes: Vec<String>,
    /// The environment variables that the file uses. Replace them by their values, and send it
    /// again.
    pub variables: Vec<String>,
}

/// A converted check or job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct ImportedEntry {
    /// `check`, which is saved in the part `checks`, or `job`, which is saved in the part `rules`.
    #[cfg_attr(test, ts(type = "'check' | 'job'"))]
    pub kind: String,
    /// The key of its table. The hub may have it already.
    pub name: String,
    /// Its name in the other tool.
    pub title: String,
    /// Its settings, with the file's secrets. Absent if they name a file or an environment
    /// variable.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(type = "Record<string, unknown>", optional))]
    pub table: Option<Value>,
    /// The settings that it lost.
    pub notes: Vec<String>,
}
