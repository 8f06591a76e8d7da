//! Collects the current errors in this process's settings files, for its health file and its
//! heartbeats.
//!
//! These errors do not make a service unhealthy, because it keeps working with its previous
//! settings.

use std::sync::LazyLock;

use resources_model::contract::ConfigError;
use tokio::sync::watch;

static ERRORS: LazyLock<watch::Sender<Vec<ConfigError>>> = LazyLock::new(watch::Sender::default);

/// Subscribes to the current errors in the settings files that this process reloads.
#[must_use]
pub fn config_errors() -> watch::Receiver<Vec<ConfigError>> {
    ERRORS.subscribe()
}

/// Holds the current error of one file, if any, and keeps it in the process's list until dropped.
#[derive(Debug, Default)]
pub(crate) struct ListedError(Option<ConfigError>);

impl ListedError {
    pub(crate) const fn get(&self) -> Option<&ConfigError> {
        self.0.as_ref()
    }

    /// Replaces the file's error. Returns whether it changed.
    pub(crate) fn set(&mut self, error: Option<ConfigError>) -> bool {
        if self.0 == error {
            return false;
        }
        ERRORS.send_modify(|all| {
            if let Some(at) = all.iter().position(|one| Some(one) == self.0.as_ref()) {
                all.remove(at);
            }
            all.extend(error.clone());
        });
        self.0 = error;
        true
    }
}

impl Drop for ListedError {
    fn drop(&mut self) {
        self.set(None);
    }
}
