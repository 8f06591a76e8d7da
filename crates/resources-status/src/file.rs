//! Parses and validates the status page's settings: its entries, which are the checks and hosts
//! that it shows, their public names, and the operator's notes.

mod format;
mod logo;
mod values;

use std::path::Path;
use std::sync::Arc;

use resources_model::contract::HostName;
use resources_model::zone::Zone;
use resources_service::settings_file::{self, SettingsFileError, SpannedError};
use serde::Deserialize;
use tokio::sync::watch;
use toml::{Spanned, Value};

use crate::defaults::{MAX_REMEMBERED_INCIDENTS, MAX_STATUS_ENTRIES, MAX_STATUS_NOTES};
pub use format::watch_settings;
pub use logo::logo_file;
pub use values::slug;

/// The maximum number of characters in a title, a name or a group.
const MAX_NAME: usize = 100;

/// The maximum number of characters in the description or a note.
const MAX_TEXT: usize = 4_000;

/// Receives the active settings; `None` while the status page is off.
pub type StatusSettingsReceiver = watch::Receiver<Option<Arc<StatusFile>>>;

/// The validated settings of a status page, which have at least one entry.
#[derive(Debug, Clone, PartialEq)]
pub struct StatusFile {
    pub(super) title: String,
    pub(super) description: Option<String>,
    /// The logo, as a data URL.
    pub(super) logo: Option<String>,
    /// The public address of the page, with a slash at its end.
    pub(super) url: Option<String>,
    pub(super) zone: Zone,
    /// The origins that may embed the page in a frame, in the syntax of a content security policy.
    pub(super) frame_sites: Vec<String>,
    pub(super) entries: Vec<Entry>,
    pub(super) notes: Vec<Note>,
    /// The ids of the incidents that are not shown.
    pub(super) withdrawn: Vec<String>,
}

/// The check or host behind an entry. Its internal name is never shown to visitors.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum EntrySource {
    Check(Box<str>),
    Host(HostName),
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Entry {
    pub(super) shown: EntrySource,
    pub(super) name: String,
    pub(super) slug: String,
    pub(super) group: Option<String>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Note {
    pub(super) at_ms: u64,
    pub(super) until_ms: Option<u64>,
    pub(super) text: String,
    /// The names of the entries that the note is about; empty if it is about all.
    pub(super) about: Vec<String>,
}

type Text = Spanned<String>;

/// The file as it was written. Values keep their positions, so that an error can name its line.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawFile {
    title: Option<Text>,
    description: Option<Text>,
    logo: Option<Spanned<Value>>,
    url: Option<Text>,
    time_zone: Option<Text>,
    frame_sites: Option<Spanned<Value>>,
    #[serde(default)]
    show: Vec<Spanned<RawEntry>>,
    #[serde(default)]
    note: Vec<Spanned<RawNote>>,
    #[serde(default)]
    withdrawn: Vec<RawWithdrawal>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table [[withdrawn]] with the key `incident`")]
struct RawWithdrawal {
    incident: Text,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawEntry {
    check: Option<Text>,
    host: Option<Text>,
    name: Option<Text>,
    group: Option<Text>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawNote {
    at: Spanned<Value>,
    until: Option<Spanned<Value>>,
    text: Text,
    about: Option<Spanned<Value>>,
}

impl StatusFile {
    /// Parses the `text` of the file at `path`; `None` if it has no entries.
    pub fn parse(path: &str, text: &str) -> Result<Option<Self>, SettingsFileError> {
        let directory = Path::new(path).parent().unwrap_or(Path::new(""));
        settings_file::parse(path, text, |text| toml::from_str::<RawFile>(text)?.check(directory))
    }

    /// The check or host of each entry.
    pub fn shown(&self) -> impl Iterator<Item = &EntrySource> {
        self.entries.iter().map(|entry| &entry.shown)
    }
}

impl RawFile {
    fn check(self, directory: &Path) -> Result<Option<StatusFile>, SpannedError> {
        if let Some(extra) = self.show.get(MAX_STATUS_ENTRIES) {
            let reason =
                format!("a status page can show at most {MAX_STATUS_ENTRIES} entries; remove some");
            return Err(SpannedError::of(extra, reason));
        }
        if let Some(extra) = self.note.get(MAX_STATUS_NOTES) {
            let reason = format!("there can be at most {MAX_STATUS_NOTES} notes; remove old ones");
            return Err(SpannedError::of(extra, reason));
        }
        if let Some(extra) = self.withdrawn.get(MAX_REMEMBERED_INCIDENTS) {
            let max = MAX_REMEMBERED_INCIDENTS;
            let reason = format!("at most {max} incidents can be withdrawn; remove old ones");
            return Err(SpannedError::of(&extra.incident, reason));
        }
        let withdrawn = self.withdrawn.iter().map(|raw| values::incident(&raw.incident));
        let title = self.title.map(|title| values::line("title", &title)).transpose()?;
        let description = self.description.map(|text| values::lines("description", &text));
        let zone = self.time_zone.as_ref().map(values::zone).transpose()?.unwrap_or_default();
        let sites = values::texts("frame_sites", self.frame_sites.as_ref())?;
        let mut entries = Vec::new();
        for raw in &self.show {
            entries.push(entry(raw, &entries)?);
        }
        let notes = self.note.iter().map(|raw| note(raw.get_ref(), &entries, &zone));
        let logo = self.logo.map(|raw| {
            logo::data_url(raw.get_ref(), directory).map_err(|it| SpannedError::of(&raw, it))
        });
        let file = StatusFile {
            title: title.unwrap_or_else(|| "Status".to_owned()),
            description: description.transpose()?,
            logo: logo.transpose()?,
            url: self.url.as_ref().map(values::address).transpose()?,
            frame_sites: sites.iter().map(values::site).collect::<Result<_, _>>()?,
            notes: notes.collect::<Result<_, _>>()?,
            withdrawn: withdrawn.collect::<Result<_, _>>()?,
            zone,
            entries,
        };
        Ok(Some(file).filter(|file| !file.entries.is_empty()))
    }
}

fn entry(table: &Spanned<RawEntry>, earlier: &[Entry]) -> Result<Entry, SpannedError> {
    let RawEntry { check, host, name, group } = table.get_ref();
    let shown = match (check, host) {
        (Some(check), None) => EntrySource::Check(values::check(check)?),
        (None, Some(host)) => EntrySource::Host(
            HostName::new(host.get_ref().trim()).map_err(|error| SpannedError::of(host, error))?,
        ),
        (Some(_), Some(host)) => {
            let reason = "this [[show]] has both `check` and `host`; write one [[show]] for each";
            return Err(SpannedError::of(host, reason));
        }
        (None, None) => {
            let reason = "this [[show]] shows nothing; add check = \"NAME\" or host = \"NAME\"";
            return Err(SpannedError::of(table, reason));
        }
    };
    let Some(raw) = name else {
        let reason = "this [[show]] has no `name`, and internal names are never shown; add the \
                      name for visitors, such as name = \"Shop\"";
        return Err(SpannedError::of(table, reason));
    };
    let name = values::line("name", raw)?;
    let slug = slug(&name);
    if slug.is_empty() {
        let reason =
            "the name needs a letter or digit, which its badge URLs are made from; add one";
        return Err(SpannedError::of(raw, reason));
    }
    if let Some(other) = earlier.iter().find(|other| other.slug == slug) {
        let reason = format!(
            "the name has the same letters and digits as {:?}, so notes and badges cannot tell \
             them apart; choose another",
            other.name
        );
        return Err(SpannedError::of(raw, reason));
    }
    let group = group.as_ref().map(|group| values::line("group", group)).transpose()?;
    Ok(Entry { shown, name, slug, group })
}

fn note(raw: &RawNote, entries: &[Entry], zone: &Zone) -> Result<Note, SpannedError> {
    let at_ms = values::time("at", &raw.at, zone)?;
    let until_ms = raw.until.as_ref().map(|until| match values::time("until", until, zone)? {
        until_ms if until_ms > at_ms => Ok(until_ms),
        _ => Err(SpannedError::of(until, "`until` is not after `at`; write a later time")),
    });
    let mut about = Vec::new();
    for name in values::texts("about", raw.about.as_ref())? {
        let wanted = slug(name.get_ref());
        let Some(entry) = entries.iter().find(|entry| entry.slug == wanted) else {
            let reason = format!(
                "the note is about {:?}, which is not shown; write the `name` of a [[show]]",
                name.get_ref()
            );
            return Err(SpannedError::of(&name, reason));
        };
        if !about.contains(&entry.name) {
            about.push(entry.name.clone());
        }
    }
    let text = values::lines("text", &raw.text)?;
    Ok(Note { at_ms, until_ms: until_ms.transpose()?, text, about })
}

#[cfg(test)]
mod tests;
