//! Reports whether each local disk still takes writes. A file system that the kernel has stopped
//! after an error keeps reporting its usage, so nothing else in a sample would show the failure.

#[cfg(target_os = "linux")]
mod writes;

use std::time::Duration;

use resources_model::contract::{Item, ItemState, List};

use crate::lists::{Collector, Description, Host, ReadError};

/// How often the list is sent while nothing in it changes, in milliseconds.
const QUIET_PERIOD_MS: u64 = 60_000;

#[derive(Default)]
pub(super) struct DiskState {
    #[cfg(target_os = "linux")]
    writes: writes::Writes,
}

impl Collector for DiskState {
    fn describe(&self) -> Description {
        Description {
            kind: "disk_state",
            title: "Disk states",
            item_title: "Disk",
            help: "Whether each local disk still takes writes, by mount point. A disk that was \
                   mounted read-only on purpose is healthy.",
            period: Duration::from_secs(30),
            columns: &[],
            states: &[(
                ItemState::Failed,
                "the kernel has stopped writes to it after an error, or ext4 reports I/O errors",
            )],
            examples: &["/"],
        }
    }

    #[cfg(target_os = "linux")]
    fn configure(&mut self, settings: &crate::collect::CollectSettings) {
        self.writes.filter = settings.disks.clone();
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("sudo journalctl -k -p warning -n 50".to_owned())
    }

    #[cfg(target_os = "linux")]
    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        Some(self.writes.read(host)?).filter(|items| !items.is_empty()).ok_or(ReadError::Absent)
    }

    #[cfg(not(target_os = "linux"))]
    fn read(&mut self, _: &mut Host) -> Result<Vec<Item>, ReadError> {
        Err(ReadError::Absent)
    }

    fn annotate(&self, list: &mut List) {
        list.every_ms = QUIET_PERIOD_MS;
    }
}
