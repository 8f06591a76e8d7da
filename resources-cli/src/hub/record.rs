//! Reads and writes the hub's record, `hub.json`, which holds the hub's address and the credentials
//! of all its hosts.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use serde::{Deserialize, Serialize};

use super::files::{cannot_write, lock, read, write};
use super::stored_credential::StoredCredential;

/// The name of the record's directory, which lies next to the certificates' directory.
pub(crate) const RECORD_DIR: &str = "hub";
const FILE: &str = "hub.json";
const LOCK: &str = "lock";

const FORMAT: u32 = 1;

/// The content of `hub.json`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Record {
    /// The name or address by which other hosts reach the hub.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) address: Option<String>,
    /// Whether the web server relays connections to the broker.
    #[serde(default)]
    pub(crate) relay: bool,
    /// The dashboard's URL through which the most recently added host reached the hub. It is the
    /// default for later install commands. Only the all-in-one image stores it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) via: Option<String>,
    /// The paths of the operator's own certificate and key. The dashboard uses a copy of these
    /// files.
    #[serde(rename = "page_files", default, skip_serializing_if = "Option::is_none")]
    pub(crate) operator_certificate: Option<OperatorCertificate>,
    /// The trackers' credentials, by host.
    #[serde(rename = "logins", default)]
    pub(crate) credentials: BTreeMap<String, StoredCredential>,
}

/// The paths of a certificate and a key that the operator provides for the dashboard.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OperatorCertificate {
    pub(crate) certificate: PathBuf,
    pub(crate) key: PathBuf,
}

#[derive(Serialize, Deserialize)]
struct Versioned<T> {
    format: u32,
    #[serde(flatten)]
    content: T,
}

impl Record {
    /// Reads the record that lies next to `tls_dir`. It is empty if the file does not exist
    /// yet.
    pub(crate) fn read(tls_dir: &Path) -> Result<Self, Failure> {
        let path = tls_dir.with_file_name(RECORD_DIR).join(FILE);
        let Some(text) = read(&path)? else { return Ok(Self::default()) };
        let path = path.display();
        // Report only the line number, because the parser's error could quote a password hash.
        let damaged = |error: serde_json::Error| {
            failure!(
                "{path} is damaged in line {}; correct it, or delete it to import the credentials \
                 from the broker",
                error.line()
            )
        };
        let head: Versioned<BTreeMap<String, serde_json::Value>> =
            serde_json::from_str(&text).map_err(damaged)?;
        if head.format > FORMAT {
            return Err(failure!(
                "{path} was written by a newer version of Resources; upgrade this one"
            ));
        }
        serde_json::from_str(&text).map_err(damaged)
    }
}

/// A record that is locked for editing, so no other process can change it meanwhile.
#[derive(Debug)]
pub(crate) struct RecordEditor {
    pub(crate) record: Record,
    /// The record as it is on disk, or `None` while there is no file.
    stored: Option<Record>,
    path: PathBuf,
    _lock: File,
}

impl RecordEditor {
    /// Locks and reads the record. Blocks while another process is editing it.
    pub(crate) fn open(tls_dir: &Path) -> Result<Self, Failure> {
        let dir = tls_dir.with_file_name(RECORD_DIR);
        fs::create_dir_all(&dir).map_err(|error| cannot_write(&dir, &error))?;
        let lock = lock(&dir.join(LOCK))?;
        let record = Record::read(tls_dir)?;
        let path = dir.join(FILE);
        Ok(Self { stored: path.exists().then(|| record.clone()), record, path, _lock: lock })
    }

    /// Whether the file was never written, or is lost.
    pub(crate) const fn is_missing(&self) -> bool {
        self.stored.is_none()
    }

    /// Writes the record only if it has changed, so that a hub with a full disk still starts.
    pub(crate) fn store(&mut self) -> Result<(), Failure> {
        if self.record == self.stored.clone().unwrap_or_default() { Ok(()) } else { self.write() }
    }

    pub(crate) fn write(&mut self) -> Result<(), Failure> {
        let versioned = Versioned { format: FORMAT, content: &self.record };
        let text = serde_json::to_string_pretty(&versioned).map_err(Failure::failed)?;
        write(&self.path, &(text + "\n"), 0o600)?;
        self.stored = Some(self.record.clone());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_record_is_read_again() {
        let dir = tempfile::tempdir().unwrap();
        let tls_dir = dir.path().join("tls");
        let mut editor = RecordEditor::open(&tls_dir).unwrap();
        editor.store().unwrap();
        assert!(!editor.path.exists(), "nothing has changed");
        editor.record.address = Some("hub.example.com".to_owned());
        editor.store().unwrap();
        assert_eq!(Record::read(&tls_dir).unwrap(), editor.record);
    }

    #[test]
    fn a_damaged_or_newer_record_is_not_taken_for_an_empty_one() {
        let dir = tempfile::tempdir().unwrap();
        let tls_dir = dir.path().join("tls");
        let path = RecordEditor::open(&tls_dir).unwrap().path;
        for (text, cause) in [
            ("", "damaged in line 1"),
            ("{\"format\": 1,\n\"logins\": \"secret\"}", "damaged in line 2"),
            (r#"{"format": 2, "logins": 7}"#, "newer version"),
        ] {
            fs::write(&path, text).unwrap();
            let error = Record::read(&tls_dir).unwrap_err().to_string();
            assert!(error.contains(cause) && !error.contains("secret"), "{error}");
        }
    }
}
