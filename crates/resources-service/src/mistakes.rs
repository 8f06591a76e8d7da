//! The mistakes in the settings files of this process, for its health file and its signs of life.
//!
//! They are no problems of its parts: a service that works with its old settings is healthy.

use std::sync::LazyLock;

use resources_model::contract::FileMistake;
use tokio::sync::watch;

static MISTAKES: LazyLock<watch::Sender<Vec<FileMistake>>> = LazyLock::new(watch::Sender::default);

/// The mistakes in the files that this process reloads, and their changes.
#[must_use]
pub fn mistakes() -> watch::Receiver<Vec<FileMistake>> {
    MISTAKES.subscribe()
}

/// Lists the mistake of one file until it is dropped.
#[derive(Debug, Default)]
pub(crate) struct Listed(Option<FileMistake>);

impl Listed {
    pub(crate) const fn get(&self) -> Option<&FileMistake> {
        self.0.as_ref()
    }

    /// Returns whether `mistake` is another one than before.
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
