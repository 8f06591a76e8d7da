//! Lets the dashboard change the settings of a service.
//!
//! Each [`Part`] of the settings has two files. The *operator's file* is written by hand, and this
//! code never changes it. The *dashboard's file* is in a directory that the web server shares with
//! the service that applies the part. The web server leaves a [`Request`] there. The service
//! validates it, writes the dashboard's file and responds. So an invalid change never reaches a
//! file, and the web server never reads a stored secret.
//!
//! - `editor` is the task in the service. Begin reading there.
//! - [`exchange`] carries requests, responses and the published [`State`].
//! - `draft` applies edits to the dashboard's table, and `secrets` hides and restores its secrets.
//! - `joined` parses that table together with the operator's file.
//! - `log` records the changes, detects conflicts and undoes changes.
//! - `tree` has the operations on tables, including the comparison of two tables.

mod draft;
mod editable;
mod editor;
pub mod exchange;
mod files;
mod joined;
mod lists;
mod log;
mod messages;
mod secrets;
mod tree;

use std::path::PathBuf;

use clap::Args;
use tokio::sync::watch;

use crate::reload::Source;
use crate::{Failure, file_parser};

pub use draft::text_of;
pub use editable::{Editable, Hint, ParseError, Trial, overlay};
pub use files::{read_shared, write_shared};
pub use joined::text_within_limits;
pub use log::{LOG_FILE, logged_table};
pub use messages::{
    Change, Changed, CheckTrial, Edit, EditError, EditErrorKind, EditResponse, Part, Request,
    SettingsOperation, State,
};
pub use secrets::{fill_in_hints, has_placeholder, upgrade_hints};

/// The flag that names the settings directory, which has one subdirectory for each part.
#[derive(Debug, Clone, Default, Args)]
pub struct SettingsDir {
    /// The directory for settings that are changed in the dashboard.
    ///
    /// The web server shares it with the observer, the checker and the analyzer. Without it, the
    /// dashboard cannot change settings.
    #[arg(long, value_name = "DIR", env = "RESOURCES_SETTINGS_DIR", value_parser = file_parser())]
    pub settings_dir: Option<PathBuf>,
}

impl SettingsDir {
    /// The directory of the part called `name`.
    pub fn of(&self, name: &str) -> Option<PathBuf> {
        Some(self.settings_dir.as_ref()?.join(name))
    }
}

/// Watches the operator's file `source` as [`Source::watch`] does, joins it with the dashboard's
/// settings in `settings_dir`, and applies changes from the dashboard. Needs a Tokio runtime.
///
/// # Errors
/// As for [`Source::watch`]. An error in the dashboard's file is reported, but stops nothing.
pub fn watch_settings<F: Editable>(
    format: F,
    source: Option<Source>,
    settings_dir: &SettingsDir,
) -> Result<watch::Receiver<F::Settings>, Failure> {
    match (settings_dir.of(F::PART.name()), source) {
        (Some(dir), source) => editor::start(format, source, dir),
        (None, Some(source)) => source.watch(format),
        (None, None) => Ok(watch::channel(format.parse(F::FILE, "")?).1),
    }
}

/// Reads the settings once, as [`watch_settings`] would activate them.
///
/// # Errors
/// If one of the two files cannot be read or is invalid.
pub fn read<F: Editable>(
    format: &F,
    source: Option<&Source>,
    settings_dir: &SettingsDir,
) -> Result<F::Settings, Failure> {
    let operator = joined::OperatorFile::read(format, source)?;
    let Some(dir) = settings_dir.of(F::PART.name()) else {
        return format.parse(&operator.path, &operator.text);
    };
    let file = dir.join(F::PART.file_name());
    let dashboard = draft::read(&file).map_err(Failure::settings)?;
    operator.join(format, &dashboard).map_err(|error| Failure::settings(error.in_file(&file)))
}

#[cfg(test)]
#[cfg(unix)]
mod tests;
