//! The messages about problems with the server's own disk and files.

use serde::{Deserialize, Serialize};

/// One problem of the server's disk or files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct StorageProblem {
    /// What is wrong.
    pub kind: StorageProblemKind,
    /// The path of the file or directory and the details of the problem, followed by `; ` and the
    /// remedy. Empty for visitors with an access link.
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
    /// The history file is damaged.
    Damaged,
}

impl StorageProblem {
    /// Removes the text, because it names files that visitors with an access link must not see.
    pub(crate) fn hide_cause(&mut self) {
        self.text = Box::default();
    }
}
