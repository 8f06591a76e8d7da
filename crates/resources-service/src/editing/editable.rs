//! Defines the trait that makes a settings format editable in the dashboard.
//!
//! Editable settings come from two TOML files. The *operator's table* is the content of the file
//! that is written by hand. The *dashboard's table* is the content of the file that stores the
//! changes made in the dashboard.

use futures_util::future::BoxFuture;
use toml::{Table, Value};

use super::messages::{Edit, EditError, EditResponse, Part};
use crate::Failure;
use crate::reload::Format;
use crate::settings_file::SettingsFileError;

/// A running test of a setting, such as a test notification. By default it resolves to a short
/// message about its success or failure.
pub type Trial<T = Result<String, String>> = BoxFuture<'static, T>;

/// The part of a secret that may be shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hint {
    /// The text to show, such as `https://example.com/…`.
    pub text: String,
    /// Whether `text` has a mark such as `…` in place of a part of the secret. For a check, `false`
    /// means that `text` is the complete value.
    pub is_masked: bool,
}

/// Why a format rejects a text.
#[derive(Debug, thiserror::Error)]
pub enum ParseError {
    /// The text has an error on a known line.
    #[error(transparent)]
    InText(#[from] SettingsFileError),
    /// The cause is outside the text, such as a flag that contradicts it.
    #[error(transparent)]
    Other(#[from] Failure),
}

/// A settings format that can be edited in the dashboard.
///
/// A path is the sequence of keys from the top of the file to a value. A list entry's key is its
/// index.
pub trait Editable: Format + Sync {
    /// The part of the settings that this format describes.
    const PART: Part;

    /// Parses `text` as [`Format::parse`] does, but keeps the line and the reason of an error
    /// apart, so that a form can show the reason at the right field.
    ///
    /// # Errors
    /// If the text is invalid.
    fn parse_located(&self, path: &str, text: &str) -> Result<Self::Settings, ParseError>;

    /// Joins the operator's table and the dashboard's table into the table that is parsed.
    ///
    /// # Errors
    /// If the dashboard's table has a forbidden setting: one that runs a program, names a file, or
    /// changes where one of the operator's secrets is sent. The caller has already rejected secrets
    /// that refer to an environment variable or a file.
    fn join(&self, operator: Table, dashboard: Table) -> Result<Table, EditError>;

    /// Removes the entries of the dashboard's table that conflict with the operator's table. An
    /// edit of the operator's file then disables only those entries, not all of the dashboard's
    /// settings.
    fn remove_conflicts(_operator: &Table, _dashboard: &mut Table) {}

    /// Whether the value at `path` is a secret, which is never shown. This applies to both files.
    fn is_secret(_path: &[&str]) -> bool {
        false
    }

    /// The part of the `secret` at `path` that may be shown, such as the host of a URL. `table` is
    /// the table that contains the secret, or `null` if that is not known.
    fn hint(_path: &[&str], _secret: &str, _table: &serde_json::Value) -> Option<Hint> {
        None
    }

    /// One line for each setting that is valid but can never take effect, with the remedy.
    fn warnings(_settings: &Self::Settings) -> Vec<String> {
        Vec::new()
    }

    /// Is told of the two tables that become active. While the dashboard's file has an error, its
    /// table differs from the `stored` one, which may be unreadable. Returns whether the tables must
    /// be parsed again.
    fn chosen(
        &self,
        _operator: &serde_json::Value,
        _dashboard: &serde_json::Value,
        _stored: Option<&serde_json::Value>,
    ) -> bool {
        false
    }

    /// Further [`warnings`](Self::warnings) about the active settings, which are logged too.
    fn logged_warnings(
        &self,
        _settings: &Self::Settings,
        _operator: &serde_json::Value,
        _dashboard: &serde_json::Value,
    ) -> Vec<String> {
        Vec::new()
    }

    /// The further edits that a change of the dashboard's table from `before` to `after` needs. A
    /// stored table gets those that it needs without a change.
    ///
    /// # Errors
    /// If the change must not be made.
    fn complete(
        _operator: &serde_json::Value,
        _before: &serde_json::Value,
        _after: &serde_json::Value,
    ) -> Result<Vec<Edit>, EditError> {
        Ok(Vec::new())
    }

    /// Whether the other settings of a file may be used without the invalid one at `path`.
    fn may_leave_out(_path: &[&str]) -> bool {
        true
    }

    /// Writes the values of the service's flags into the operator's table, where they replace the
    /// file's values. The dashboard then shows the values that are in effect.
    fn add_flags(&self, _operator: &mut Table) {}

    /// Whether the value at `path` decides where, or how securely, the secrets in its table and its
    /// subtables are sent. When such a value changes, those secrets must be entered again.
    fn is_address(_path: &[&str]) -> bool {
        false
    }

    /// Starts a test of the entry `name` in `settings`, without activating those settings.
    ///
    /// # Errors
    /// If there is no such entry, or the format has nothing to test.
    fn trial(
        &self,
        _settings: Self::Settings,
        _name: &str,
    ) -> Result<Trial<EditResponse>, EditError> {
        Err(EditError::at(&[""; 0], format_args!("{} cannot be tested", Self::NAME)))
    }
}

/// Merges `dashboard` into `operator`. Tables are merged key by key, a list of tables is appended
/// to, and any other value is replaced.
pub fn overlay(operator: &mut Table, dashboard: Table) {
    for (key, value) in dashboard {
        match (operator.get_mut(&key), value) {
            (Some(Value::Table(operator)), Value::Table(dashboard)) => overlay(operator, dashboard),
            (Some(Value::Array(operator)), Value::Array(dashboard))
                if !dashboard.is_empty() && dashboard.iter().all(Value::is_table) =>
            {
                operator.extend(dashboard);
            }
            (_, value) => drop(operator.insert(key, value)),
        }
    }
}
