//! Collects the current errors in this process's settings files, for its health file and its
//! heartbeats.
//!
//! These errors do not make a service unhealthy, because it keeps working with its previous
//! settings.

use std::sync::LazyLock;

use resources_model::contract::FileMistake;
use tokio::sync::watch;

static MISTAKES: LazyLock<watch::Sender<Vec<FileMistake>>> = LazyLock::new(watch::Sender::default);

/// Subscribes to the current errors in the settings files that this process reloads.
#[must_use]
pub fn mistakes() -> watch::Receiver<Vec<FileMistake>> {
    MISTAKES.subscribe()
}

/// Holds the current error of one file, if any, and keeps it in the process's list until dropped.
#[derive(Debug, Default)]
pub(crate) struct Listed(Option<FileMistake>);

impl Listed {
    pub(crate) const fn get(&self) -> Option<&FileMistake> {
        self.0.as_ref()
    }

    /// Replaces the file's error. Returns whether it changed.
    pub(crate) fn set(&mut self, mistake: Option<FileMistake>) -> bool {
        if self.0 == mistake {
            return false;
        }
        MISTAKES.send_modify(|all| {
            if let Some(at) = all.iter().position(|one| Some(one) == self.0.as_ref()) {
                all.remove(at);
            }
            all.extend(mistake.clone());
        });
        self.0 = mistake;
        true
    }
}

impl Drop for Listed {
    fn drop(&mut self) {
        self.set(None);
    }
}
