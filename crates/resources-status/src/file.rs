//! Parses and validates one status page's settings: its entries, which are the checks and hosts
//! that it shows, their public names, and the operator's notes.

mod logo;
mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use resources_model::contract::HostName;
use resources_model::zone::Zone;
use resources_service::settings_file::SpannedError;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use toml::{Spanned, Value};

use crate::defaults::{
    MAX_DOMAINS, MAX_ENTRY_CHECKS, MAX_REMEMBERED_INCIDENTS, MAX_STATUS_ENTRIES, MAX_STATUS_NOTES,
};
use crate::language::Language;
pub use logo::logo_files;
pub(crate) use values::domain_name;
pub use values::slug;

/// The maximum number of characters in a title, a name or a group.
const MAX_NAME: usize = 100;

/// The maximum number of characters in the description or a note.
const MAX_TEXT: usize = 4_000;

/// The validated settings of a status page.
#[derive(Debug, Clone, PartialEq)]
pub struct StatusFile {
    pub(super) name: String,
    /// `None` for a private page that has no secret, and so cannot be opened.
    pub(super) key: Option<Key>,
    pub(super) is_private: bool,
    pub(super) has_domains: bool,
    pub(super) language: Language,
    /// The percentage of uptime that each entry should reach in a month.
    pub(super) target: Option<f64>,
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

/// The hash of a public page's name or a private page's secret. With hashes, neither the time that
/// a comparison takes nor a log can reveal a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Key(pub(super) [u8; 32]);

impl Key {
    pub(super) fn of(text: &str) -> Self {
        Self(digest(&SHA256, text.as_bytes()).as_ref().try_into().expect("SHA-256 has 32 bytes"))
    }
}

/// A check or host behind an entry. Its internal name is never shown to visitors.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum EntrySource {
    Check(Box<str>),
    Host(HostName),
}

impl EntrySource {
    pub fn check(&self) -> Option<&str> {
        if let Self::Check(name) = self { Some(name) } else { None }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Entry {
    pub(super) shown: Vec<EntrySource>,
    /// How many of `shown` must be up.
    pub(super) needed: usize,
    pub(super) name: String,
    pub(super) slug: String,
    pub(super) group: Option<String>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Note {
    pub(super) at: NoteTime,
    pub(super) until: Option<NoteTime>,
    pub(super) is_pinned: bool,
    pub(super) text: String,
    /// The names of the entries that the note is about; empty if it is about all.
    pub(super) about: Vec<String>,
    /// The id of the incident that it belongs to. Without one, its time and entries decide.
    pub(super) incident: Option<String>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct NoteTime {
    pub(super) ms: u64,
    /// The date and the time of day, if they have no offset. `ms` is then by the page's present zone.
    pub(super) local: Option<String>,
}

type Text = Spanned<String>;

/// The file as it was written. Values keep their positions, so that an error can name its line.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawFile {
    title: Option<Text>,
    description: Option<Text>,
    logo: Option<Spanned<Value>>,
    url: Option<Text>,
    time_zone: Option<Text>,
    frame_sites: Option<Spanned<Value>>,
    domains: Option<Spanned<Value>>,
    private: Option<bool>,
    secret: Option<Spanned<Value>>,
    language: Option<Text>,
    #[serde(default)]
    phrases: BTreeMap<String, Text>,
    target: Option<Spanned<Value>>,
    #[serde(default)]
    pub(super) page: BTreeMap<Text, Self>,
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
    checks: Option<Spanned<Value>>,
    needed: Option<Spanned<i64>>,
    host: Option<Text>,
    name: Option<Text>,
    group: Option<Text>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawNote {
    at: Spanned<Value>,
    until: Option<Spanned<Value>>,
    #[serde(default)]
    pinned: bool,
    text: Text,
    about: Option<Spanned<Value>>,
    incident: Option<Text>,
}

impl StatusFile {
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The public name of each entry.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().map(|entry| &*entry.name)
    }

    /// The checks or the host of each entry, and how many of them must be up.
    pub fn shown(&self) -> impl Iterator<Item = (&[EntrySource], usize)> {
        self.entries.iter().map(|entry| (&*entry.shown, entry.needed))
    }
}

impl RawFile {
    /// Validates the page `name`, and enters it into `domains`, which has the page of each domain.
    pub(super) fn check(
        self,
        name: &str,
        directory: &Path,
        domains: &mut BTreeMap<String, String>,
        is_closed: bool,
    ) -> Result<StatusFile, SpannedError> {
        if let Some(inner) = self.page.keys().next() {
            return Err(SpannedError::of(inner, "a page cannot have pages; write [page.NAME]"));
        }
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
        let frame_sites = values::sites(self.frame_sites.as_ref())?;
        let mut entries = Vec::new();
        for raw in &self.show {
            entries.push(entry(raw, &entries)?);
        }
        let notes = self.note.iter().map(|raw| note(raw.get_ref(), &entries, &zone));
        let logo = self.logo.map(|raw| {
            logo::data_url(raw.get_ref(), directory).map_err(|it| SpannedError::of(&raw, it))
        });
        let own_domains = values::texts("domains", self.domains.as_ref(), MAX_DOMAINS)?;
        for raw in &own_domains {
            let owner = domains.entry(values::domain(raw)?).or_insert_with(|| name.to_owned());
            if owner != name {
                let reason = format!(
                    "{} is also a domain of the page {owner:?}; give it to only one page",
                    raw.get_ref()
                );
                return Err(SpannedError::of(raw, reason));
            }
        }
        let secret = self.secret.as_ref().map(|raw| values::secret(raw, name)).transpose()?;
        if let Some((url, secret)) = self.url.as_ref().zip(secret)
            && url.get_ref().contains(secret)
        {
            return Err(SpannedError::of(
                url,
                "viewers can read `url`, and a private page needs none; remove it",
            ));
        }
        let is_private =
            secret.is_some() || self.private.unwrap_or(is_closed && !entries.is_empty());
        Ok(StatusFile {
            name: name.to_owned(),
            key: secret.or((!is_private).then_some(name)).map(Key::of),
            is_private,
            has_domains: !own_domains.is_empty(),
            language: values::language(self.language.as_ref(), &self.phrases)?,
            target: self.target.as_ref().map(values::target).transpose()?,
            title: title.unwrap_or_else(|| "Status".to_owned()),
            description: description.transpose()?,
            logo: logo.transpose()?,
            url: self.url.as_ref().map(values::address).transpose()?,
            frame_sites,
            notes: notes.collect::<Result<_, _>>()?,
            withdrawn: withdrawn.collect::<Result<_, _>>()?,
            zone,
            entries,
        })
    }
}

fn sources(table: &Spanned<RawEntry>) -> Result<Vec<EntrySource>, SpannedError> {
    const SEVERAL: &str = "this [[show]] has more than one of `check`, `checks` and `host`; write one [[show]] for each";
    let RawEntry { check, checks, host, .. } = table.get_ref();
    match (check, checks, host) {
        (Some(check), None, None) => Ok(vec![EntrySource::Check(values::check(check)?)]),
        (None, None, Some(host)) => HostName::new(host.get_ref().trim())
            .map(|host| vec![EntrySource::Host(host)])
            .map_err(|error| SpannedError::of(host, error)),
        (None, Some(raw), None) => {
            let texts = values::texts("checks", Some(raw), MAX_ENTRY_CHECKS)?;
            let names: BTreeSet<_> = texts.iter().map(values::check).collect::<Result<_, _>>()?;
            if names.len() < texts.len() || names.is_empty() {
                return Err(SpannedError::of(
                    raw,
                    format!("name 1 to {MAX_ENTRY_CHECKS} checks, each only once"),
                ));
            }
            Ok(names.into_iter().map(EntrySource::Check).collect())
        }
        (None, None, None) => {
            let reason = "this [[show]] shows nothing; add check = \"NAME\" or host = \"NAME\"";
            Err(SpannedError::of(table, reason))
        }
        (.., Some(host)) => Err(SpannedError::of(host, SEVERAL)),
        (_, Some(checks), _) => Err(SpannedError::of(checks, SEVERAL)),
    }
}

fn entry(table: &Spanned<RawEntry>, earlier: &[Entry]) -> Result<Entry, SpannedError> {
    let RawEntry { needed, name, group, .. } = table.get_ref();
    let shown = sources(table)?;
    let needed = needed.as_ref().map_or(Ok(shown.len()), |raw| values::needed(raw, shown.len()))?;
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
    Ok(Entry { shown, needed, name, slug, group })
}

fn note(raw: &RawNote, entries: &[Entry], zone: &Zone) -> Result<Note, SpannedError> {
    let at = values::time("at", &raw.at, zone)?;
    let until = raw.until.as_ref().map(|until| match values::time("until", until, zone)? {
        time if time.ms > at.ms => Ok(time),
        _ => Err(SpannedError::of(until, "`until` is not after `at`; write a later time")),
    });
    let mut about = Vec::new();
    for name in values::texts("about", raw.about.as_ref(), MAX_STATUS_ENTRIES)? {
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
    let incident = raw.incident.as_ref().map(values::incident).transpose()?;
    Ok(Note { at, until: until.transpose()?, is_pinned: raw.pinned, text, about, incident })
}

#[cfg(test)]
mod tests;
