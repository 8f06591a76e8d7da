//! The health of disks. The inspector reads and judges it, as that needs root.

use std::time::Duration;

use resources_core::contract::{Item, ItemState};

use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, shell_word};

#[derive(Default)]
pub(super) struct Smart;

impl Collector for Smart {
    fn describe(&self) -> Description {
        Description {
            kind: "smart",
            title: "Disk health",
            item_title: "Drive",
            help: "Each disk by its model and serial number, from `smartctl` through the inspector.",
            period: Duration::from_secs(15),
            columns: &[
                ColumnDescription {
                    name: "temperature",
                    unit: "°C",
                    help: "Absent while the disk is asleep or idle.",
                    typical: 30.0..=42.0,
                },
                ColumnDescription {
                    name: "wear",
                    unit: "%",
                    help: "The share of an SSD's rated life that is used; may be above 100.",
                    typical: 3.0..=3.0,
                },
                ColumnDescription {
                    name: "spare",
                    unit: "%",
                    help: "The spare blocks that an NVMe disk has left.",
                    typical: 100.0..=100.0,
                },
                ColumnDescription {
                    name: "hours",
                    unit: "",
                    help: "Hours of operation.",
                    typical: 9000.0..=9000.0,
                },
                ColumnDescription {
                    name: "reallocated",
                    unit: "",
                    help: "Bad sectors that were replaced: attribute 5 of ATA, grown defects of SCSI.",
                    typical: 0.0..=0.0,
                },
                ColumnDescription {
                    name: "pending",
                    unit: "",
                    help: "Unreadable sectors that wait to be replaced: attribute 197 of ATA.",
                    typical: 0.0..=0.0,
                },
                ColumnDescription {
                    name: "uncorrectable",
                    unit: "",
                    help: "Sectors that the disk's own scan could not read: attribute 198 of ATA.",
                    typical: 0.0..=0.0,
                },
                ColumnDescription {
                    name: "media_errors",
                    unit: "",
                    help: "Errors that the disk could not correct; attribute 187 of ATA.",
                    typical: 0.0..=0.0,
                },
            ],
            states: &[
                (
                    ItemState::Failed,
                    "the disk says so, has disappeared or stopped responding, has unreadable sectors, \
                     failed a self-test, is worn out, or its errors grew in the last day",
                ),
                (
                    ItemState::Warning,
                    "it has older errors or 90 % wear, or was too hot at one reading",
                ),
                (ItemState::Unknown, "it cannot be read, or gives no status"),
            ],
            examples: &["Example SSD 1TB S4X0001"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        if item.missing {
            return Some("sudo journalctl -k -p warning -n 50".to_owned());
        }
        // The path, and the type of a disk behind a controller.
        let words: Vec<_> = item.facts.get("device")?.splitn(2, ' ').map(shell_word).collect();
        Some(format!("sudo smartctl -x {}", words.join(" -d ")))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        host.inspected("smart", self.describe().column_names())
    }
}
