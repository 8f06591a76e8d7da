//! Parses the hosts file, in which the hub's operator gives labels and a note to each host.

use std::collections::BTreeMap;

use resources_core::service::Failure;
use resources_core::service::reload::Format;
use resources_core::service::settings_file::{self, SettingsFileError, SpannedError};
use resources_model::contract::{HostName, Labels};
use resources_service::editing::{EditError, Editable, ParseError, Part, overlay};
use serde::Deserialize;
use toml::{Spanned, Table};

/// The maximum length of a note, in characters.
const MAX_NOTE: usize = 1_000;

/// The labels that the hub gives to hosts. Notes are validated but not kept, because the analyzer
/// does not use them. The dashboard reads them from the settings directory (see `editing`).
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Hosts(BTreeMap<HostName, Labels>);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenFile {
    #[serde(default)]
    host: BTreeMap<HostName, WrittenHost>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table with `labels` or `note`, as in [host.NAME]")]
struct WrittenHost {
    #[serde(default)]
    labels: Labels,
    note: Option<Spanned<String>>,
    /// This key is not allowed. People try it here, so it gets an error that says where it belongs.
    display_name: Option<Spanned<String>>,
}

impl Hosts {
    /// Parses the text of a hosts file. `path` names the file in errors.
    ///
    /// # Errors
    /// Names the file, the line and what is allowed there.
    pub fn parse(path: &str, text: &str) -> Result<Self, SettingsFileError> {
        settings_file::parse(path, text, |text| {
            let hosts = toml::from_str::<WrittenFile>(text)?.host;
            hosts.values().filter_map(|host| host.note.as_ref()).try_for_each(check_note)?;
            if let Some(name) = hosts.values().find_map(|host| host.display_name.as_ref()) {
                let reason = "`display_name` belongs in the rules file, below [host.NAME]";
                return Err(SpannedError::of(name, reason));
            }
            let labels = hosts.into_iter().map(|(name, host)| (name, host.labels));
            Ok(Self(labels.filter(|(_, labels)| !labels.is_empty()).collect()))
        })
    }

    /// The labels of `host`; `None` if it has none.
    pub fn labels(&self, host: &HostName) -> Option<&Labels> {
        self.0.get(host)
    }
}

fn check_note(note: &Spanned<String>) -> Result<(), SpannedError> {
    let text = note.get_ref();
    let count = text.chars().count();
    if count > MAX_NOTE {
        let reason = format!("the note has {count} characters; write at most {MAX_NOTE}");
        return Err(SpannedError::of(note, reason));
    }
    match text.chars().find(|it| it.is_control() && !matches!(it, '\n' | '\r' | '\t')) {
        Some(control) => {
            Err(SpannedError::of(note, format!("the note contains {control:?}; remove it")))
        }
        None => Ok(()),
    }
}

/// The format of the hosts file.
#[derive(Debug, Clone, Copy)]
pub(crate) struct HostsFile;

impl Format for HostsFile {
    type Settings = Hosts;
    const ID: &'static str = Part::Hosts.id_in_errors();
    const NAME: &'static str = "labels and notes";
    const FILE: &'static str = "--hosts";

    fn parse(&self, path: &str, text: &str) -> Result<Hosts, Failure> {
        self.parse_located(path, text).map_err(Failure::settings)
    }
}

impl Editable for HostsFile {
    const PART: Part = Part::Hosts;

    fn parse_located(&self, path: &str, text: &str) -> Result<Hosts, ParseError> {
        Ok(Hosts::parse(path, text)?)
    }

    fn join(&self, mut operator: Table, dashboard: Table) -> Result<Table, EditError> {
        overlay(&mut operator, dashboard);
        Ok(operator)
    }
}

#[cfg(test)]
mod tests;
