//! The observer's own disk and files, and what is wrong with them.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use resources_core::bus::Bus;
use resources_store::{Disk, Displaced, Location, broker_limit};

/// What the judge and the notifier know of their files. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Storage {
    /// `None` for a state in memory.
    file: Option<PathBuf>,
    broker_limit: u64,
    /// Damage lasts until a repair, which restarts the observer.
    damage: Arc<OnceLock<String>>,
}

impl Storage {
    pub(crate) fn new(state: &Location, bus: &Bus) -> Self {
        let Location::File(file) = state else { return Self::default() };
        Self { file: Some(file.clone()), broker_limit: broker_limit(bus), ..Self::default() }
    }

    /// Notes where a state is.
    pub(crate) fn note(&self, displaced: Option<&Displaced>) {
        if let Some(Displaced::Damaged(damage)) = displaced {
            self.damage.get_or_init(|| damage.clone());
        }
    }

    /// The first damaged file, with the remedy.
    pub(crate) fn damage(&self) -> Option<&str> {
        self.damage.get().map(String::as_str)
    }

    /// The disk of the state now.
    pub(crate) fn disk(&self) -> Option<Disk> {
        Disk::of(self.file.as_ref()?, self.broker_limit)
    }
}
