//! Chooses the directories in which `resources up` keeps the dashboard's settings and the check
//! results.

use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use resources_service::editing::SettingsDir;
use resources_web::WebArgs;
use tempfile::TempDir;

/// The name of the settings directory, next to the history file or inside the temporary directory.
const SETTINGS: &str = "settings";

#[derive(Debug)]
pub(super) struct Directories {
    /// The settings directory, if it outlasts the program.
    lasting: Option<PathBuf>,
    /// Deleted on drop. If it cannot be created, as on a read-only disk, the parts that do not need
    /// it still run.
    temporary: Result<TempDir, String>,
}

impl Directories {
    /// Unless a settings directory is given, the settings are stored next to the history file, as
    /// the users are. Without such a file they are temporary.
    pub(super) fn new(web: &WebArgs) -> Result<Self, Failure> {
        let beside_history = web.history.file()?.map(|file| file.with_file_name(SETTINGS));
        let lasting = web.edit.dir.settings_dir.clone().or(beside_history);
        let mut builder = tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let temporary = builder.prefix("resources-up-").tempdir();
        Ok(Self { lasting, temporary: temporary.map_err(|error| error.to_string()) })
    }

    pub(super) fn settings(&self) -> SettingsDir {
        let temporary = || Some(self.results().ok()?.join(SETTINGS));
        SettingsDir { settings_dir: self.lasting.clone().or_else(temporary) }
    }

    /// Whether the settings are lost when the program exits.
    pub(super) const fn is_temporary(&self) -> bool {
        self.lasting.is_none()
    }

    /// The directory in which the checker writes its results for the tracker.
    pub(super) fn results(&self) -> Result<&Path, Failure> {
        self.temporary.as_ref().map(TempDir::path).map_err(|error| {
            failure!("no directory for the results of checks: {error}; set TMPDIR")
        })
    }

    /// The line that tells the user whether settings are persistent.
    pub(super) fn note(&self) -> String {
        match (&self.lasting, &self.temporary) {
            (Some(dir), _) => {
                format!("Settings changed in the dashboard are stored in {}\n", dir.display())
            }
            (None, Ok(_)) => {
                "Settings changed in the dashboard are lost when this program exits, as is history; \
                 to keep both, add --history FILE\n"
                    .to_owned()
            }
            (None, Err(error)) => format!(
                "The dashboard cannot change settings, as there is no temporary directory: \
                 {error}; set TMPDIR\n"
            ),
        }
    }
}
