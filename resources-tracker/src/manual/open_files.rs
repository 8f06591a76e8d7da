//! The files that all programs have open.

use std::time::Duration;

use resources_model::contract::Item;

use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};

const COLUMNS: &[ColumnDescription] = &[column("count", "", "Open files.", 1000.0..=5000.0)];

#[derive(Default)]
pub(super) struct OpenFiles;

impl Collector for OpenFiles {
    fn describe(&self) -> Description {
        Description {
            kind: "open_files",
            title: "Open files",
            item_title: "Open files",
            help: "How many files are open, from `/proc/sys/fs/file-nr`.",
            period: Duration::from_secs(10),
            columns: COLUMNS,
            states: &[],
            examples: &["system"],
        }
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let text = host.text("/proc/sys/fs/file-nr")?;
        let open = text.split_whitespace().next().and_then(|word| word.parse::<f64>().ok());
        Ok(vec![Item::new("system").with_value(open)])
    }
}
