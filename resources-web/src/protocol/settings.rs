//! The requests and responses for settings that are made in the dashboard.
//!
//! The settings are divided into *parts*, such as `rules` and `checks`, each of which one service
//! applies. A part combines two TOML files: the operator's file, and the file that the dashboard
//! edits.

use std::collections::BTreeMap;

use resources_service::editing::{Change, CheckTrial, Edit, Part};
use resources_status::PageAddress;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Whether the dashboard may change settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Editing {
    /// The dashboard may change settings.
    On,
    /// `--editing off` forbids changes.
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
    /// The parts of the settings whose service is currently accepting changes.
    pub present: Vec<Part>,
}

/// `GET /api/v1/settings/{part}`. Each secret is replaced by the placeholder `{"hidden": true}`,
/// which may also have a `hint` to display. `is_masked` in a placeholder means that part of the
/// hint is masked. `is_missing` means that the secret must be entered again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct PartSettings {
    /// Whether the dashboard may change settings.
    pub editing: Editing,
    /// The service that applies this part of the settings.
    pub service: String,
    /// Whether the service is currently accepting changes. If not, `own` and `page` are the
    /// settings that it last published, if any.
    pub is_present: bool,
    /// The id of the last change; send it as `seen` with the next change.
    pub revision: u64,
    /// The settings in the operator's file.
    #[cfg_attr(test, ts(type = "Record<string, unknown>"))]
    pub own: Value,
    /// The path of that file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_file: Option<String>,
    /// The settings in the dashboard's file.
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
    /// Only for the part `status`: where each page is served, by its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub addresses: Option<BTreeMap<String, PageAddress>>,
}

/// `POST /api/v1/settings/{part}/changes`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[serde(deny_unknown_fields)]
pub struct NewChange {
    /// The `revision` of the settings that the caller has read. Without it, newer changes of the
    /// same keys are overwritten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen: Option<u64>,
    /// The edits, which are applied either all together or not at all.
    pub edits: Vec<Edit>,
    /// The part and the id of an earlier change by the same user, with which this one is undone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub belongs_to: Option<(Part, u64)>,
}

/// `POST /api/v1/settings/{part}/trial`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewTrial {
    /// The name of the notification channel to test, or `[heartbeat]` for the heartbeat URL.
    pub name: String,
    /// Edits that apply only to this test, and are not saved.
    #[serde(default)]
    pub edits: Vec<Edit>,
}

/// The result of a test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "Tried"))]
pub struct TrialResult {
    /// Whether the test notification was delivered, or the check passed.
    pub ok: bool,
    /// A status and a short reason.
    pub text: String,
    /// The details, if a check was tested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub check: Option<CheckTrial>,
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
    /// The status pages. Saving one publishes it.
    pub pages: Vec<ImportedPage>,
    /// How many entries of the file could not be converted. `notes` names them.
    pub left_out: usize,
    /// Notes about what was left out, and notes that apply to several entries.
    pub notes: Vec<String>,
    /// The environment variables that the file uses. Replace them with their values, and upload the
    /// file again.
    pub variables: Vec<String>,
}

/// A converted check or job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct ImportedEntry {
    /// `check`, which is saved in the part `checks`, or `job`, which is saved in the part `rules`.
    #[cfg_attr(test, ts(type = "'check' | 'job'"))]
    pub kind: String,
    /// The name under which the entry is saved. The hub may already have an entry with this name.
    pub name: String,
    /// The entry's name in the other tool.
    pub title: String,
    /// The entry's settings, including secrets from the uploaded file. Absent if the settings refer
    /// to a file or an environment variable.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(type = "Record<string, unknown>", optional))]
    pub table: Option<Value>,
    /// Notes about the entry's settings that could not be converted.
    pub notes: Vec<String>,
}

/// A converted status page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ImportedPage {
    /// The page's name in the part `status`; `default` for the main page.
    pub name: String,
    /// The page's settings, which refer to the checks and jobs by their `name`.
    #[cfg_attr(test, ts(type = "Record<string, unknown>"))]
    pub table: Value,
    /// Notes about what could not be converted.
    pub notes: Vec<String>,
}
