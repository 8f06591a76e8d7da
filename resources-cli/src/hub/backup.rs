//! The file of a backup: a compressed tar archive whose first member lists all others.
//!
//! `contents` finds the files of a hub, `archive` writes and reads the file, and `placing` puts
//! unpacked files in the place of a hub's own. `page_files` has the rules for the folders of the page.

pub(crate) mod archive;
pub(crate) mod contents;
mod page_files;
pub(crate) mod placing;
pub(crate) mod progress;

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::place::Place;

/// Raised when an older program would misread a backup.
const FORMAT: u32 = 1;

const VERSION: &str = env!("CARGO_PKG_VERSION");

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub(crate) made_ms: u64,
    pub(crate) place: Place,
    /// The broker that the package ran, if any.
    pub(crate) broker: Option<BrokerKind>,
    /// The name of the hub on its page.
    pub(crate) host: Option<String>,
    /// The certificate of the hub's authority, which identifies the hub.
    pub(crate) authority: Option<String>,
    /// A folder comes before its files.
    pub(crate) entries: Vec<Entry>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum BrokerKind {
    RabbitMq,
    Nats,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) path: PathBuf,
    pub(crate) kind: Kind,
    pub(crate) mode: u32,
    /// `None` for the owner of its folder, as systemd chooses the users of the services.
    pub(crate) owner: Option<Owner>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Kind {
    Folder,
    File,
    Link(PathBuf),
}

/// Names, as their numbers differ between machines. Numbers where there were no names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Owner {
    pub(crate) user: String,
    pub(crate) group: String,
}

impl Manifest {
    /// The entries with a content, each with the name of its copy in a working folder.
    pub(crate) fn files(&self) -> impl Iterator<Item = (&Entry, String)> {
        let numbered = self.entries.iter().enumerate();
        numbered.filter(|(_, one)| one.kind == Kind::File).map(|(at, one)| (one, at.to_string()))
    }
}

#[cfg(test)]
mod tests;
