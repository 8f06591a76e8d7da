//! Reports the SMART health of drives. The inspector reads and evaluates it, as that requires root.

use std::time::Duration;

use resources_model::contract::{Item, ItemState};

use crate::lists::{
    Collector, ColumnDescription, Description, Host, ReadError, column, shell_word,
};

const COLUMNS: &[ColumnDescription] = &[
    column(
        "temperature",
        "°C",
        "Drive temperature; absent while the drive is asleep or idle.",
        30.0..=42.0,
    ),
    column("wear", "%", "The used share of an SSD's rated endurance; may exceed 100.", 3.0..=3.0),
    column("spare", "%", "Available spare blocks of an NVMe drive.", 100.0..=100.0),
    column("hours", "", "Power-on hours.", 9000.0..=9000.0),
    column(
        "reallocated",
        "",
        "Reallocated sectors: ATA attribute 5, or SCSI grown defects.",
        0.0..=0.0,
    ),
    column(
        "pending",
        "",
        "Unreadable sectors that are pending reallocation: ATA attribute 197.",
        0.0..=0.0,
    ),
    column(
        "uncorrectable",
        "",
        "Sectors that the drive's offline scan could not read: ATA attribute 198.",
        0.0..=0.0,
    ),
    column(
        "media_errors",
        "",
        "Errors that the drive could not correct; on ATA, attribute 187.",
        0.0..=0.0,
    ),
];

#[derive(Default)]
pub(super) struct Smart;

impl Collector for Smart {
    fn describe(&self) -> Description {
        Description {
            kind: "smart",
            title: "Drives",
            item_title: "Drive",
            help: "The SMART health of each drive, by model and serial number, from `smartctl` \
                   through the inspector.",
            period: Duration::from_secs(15),
            columns: COLUMNS,
            states: &[
                (
                    ItemState::Failed,
                    "the drive reports that it is failing, has disappeared or stopped responding, \
                     has unreadable sectors, failed a self-test, is worn out, or its errors \
                     increased in the last day",
                ),
                (
                    ItemState::Warning,
                    "it has older errors or 90 % wear, or was too hot at one reading",
                ),
                (ItemState::Unknown, "it cannot be read, or reports no status"),
            ],
            examples: &["Example SSD 1TB S4X0001"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        if item.missing {
            return Some("sudo journalctl -k -p warning -n 50".to_owned());
        }
        // The fact `device` has the path, followed by the device type for a disk behind a
        // controller.
        let words: Vec<_> = item.facts.get("device")?.splitn(2, ' ').map(shell_word).collect();
        Some(format!("sudo smartctl -x {}", words.join(" -d ")))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        host.inspected("smart", self.describe().column_names())
    }
}
