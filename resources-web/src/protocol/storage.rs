//! The messages about problems with the server's own disk and files.

use serde::{Deserialize, Serialize};

/// One problem of the server's disk or files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct StorageProblem {
    /// What is wrong.
    pub kind: StorageProblemKind,
    /// The file or directory with the details, and after `; ` the remedy. Empty for an access link.
    pub text: Box<str>,
}

/// What is wrong with a disk or a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum StorageProblemKind {
    /// The disk is nearly full.
    DiskLow,
    /// The disk is full.
    DiskFull,
    /// The file of history is damaged.
    Damaged,
}

impl StorageProblem {
    /// Removes the text, which names files, for an access link.
    pub(crate) fn hide_cause(&mut self) {
        self.text = Box::default();
    }
}
