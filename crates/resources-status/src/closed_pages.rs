//! Remembers the pages that would be public after the loss of a settings file, although they may be
//! private. They are private while neither file says what they are.

mod restore;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use resources_service::editing::{Part, logged_table};
use resources_service::private;
use resources_service::reload::Source;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use self::restore::keep_pages_closed;
use crate::pages::Pages;
use crate::past_settings::PastSettings;
use crate::privacy::{has_entries, is_private, page, page_names, refused_pages};

/// The extension of the record, beside history.
pub const CLOSED_PAGES: &str = "closed-pages";

/// The extension of the stored [`PastSettings`], beside history.
pub const PAST_SETTINGS: &str = "pages.json";

#[derive(Clone, Default)]
pub(crate) struct ClosedPages {
    /// It exists once either file has settings, or a page is closed.
    file: Option<PathBuf>,
    /// Why the record cannot be read. It may then name any page.
    problem: Option<String>,
    /// Whether the operator's file was known to have no settings at the start.
    has_no_operator_settings: bool,
    record: Record,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Record {
    names: BTreeSet<String>,
    /// `None` once both files have been read together.
    doubt: Option<Doubt>,
}

/// What is known at the first start with the data of an earlier version. Those let one file make the
/// other's entries private, and kept no record of that.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Doubt {
    /// Whether both files may have settings, and those of the dashboard have not been read yet.
    is_about_all: bool,
    /// The pages with entries from the dashboard, which the operator's file may make private.
    unmarked: BTreeSet<String>,
    /// The pages that are known to have been private.
    private: BTreeSet<String>,
}

impl ClosedPages {
    /// Reads the record `beside` a file. `source` is the operator's file, and `dir` has the dashboard's.
    pub(crate) fn load(beside: Option<&Path>, source: Option<&Source>, dir: Option<&Path>) -> Self {
        let has_no_operator_settings = source.is_none_or(Source::is_known_empty);
        let mut closed = Self { has_no_operator_settings, ..Self::default() };
        let Some(beside) = beside else { return closed };
        match closed.read_record(beside, dir) {
            Ok(()) => closed.file = Some(beside.with_extension(CLOSED_PAGES)),
            Err(error) => closed.problem = Some(format!("{error}; then restart the web server")),
        }
        closed
    }

    fn read_record(&mut self, beside: &Path, dir: Option<&Path>) -> Result<(), String> {
        let past: Option<PastSettings> = read(&beside.with_extension(PAST_SETTINGS)).ok().flatten();
        let stored = read(&beside.with_extension(CLOSED_PAGES))?;
        let is_first = stored.is_none() || past.iter().any(|it| it.is_from_before_upgrade);
        self.record = stored.unwrap_or_default();
        if let Some(dir) = dir.filter(|_| is_first) {
            let (file, doubt) =
                (dir.join(Part::Status.file_name()), self.record.doubt.get_or_insert_default());
            doubt.is_about_all |= !self.has_no_operator_settings
                && file.exists()
                && !Source::new(file).is_known_empty();
            doubt.private.extend(names_of(&logged_table(dir), is_private));
            doubt.private.extend(past.iter().flat_map(PastSettings::linked_pages));
        }
        Ok(())
    }

    pub(crate) fn contains(&self, name: &str) -> bool {
        let is_doubted =
            |it: &Doubt| it.is_about_all || it.unmarked.contains(name) || it.private.contains(name);
        self.problem.is_some()
            || self.record.names.contains(name)
            || self.record.doubt.as_ref().is_some_and(is_doubted)
    }

    /// Adds the refused pages, and forgets those that the operator's file has settled. What the
    /// dashboard says can be undone, or lost again. Returns whether the [`Doubt`] has ended.
    pub(crate) fn update(
        &mut self,
        operator: &Value,
        dashboard: &Value,
        stored: Option<&Value>,
    ) -> bool {
        let known = stored.filter(|it| {
            has_settings(it) == has_settings(dashboard) && page_names(it).eq(page_names(dashboard))
        });
        let has_ended = known.is_some_and(|stored| self.resolve(operator, stored));
        let names = &mut self.record.names;
        names.retain(|name| is_silent(page(operator, name)));
        names.extend(refused_pages(operator, dashboard).into_iter().map(str::to_owned));
        let closes_any = |it: &Doubt| it.is_about_all || !it.private.is_empty();
        let is_needed = self.record.doubt.as_ref().is_some_and(closes_any)
            || has_settings(operator)
            || has_settings(dashboard);
        if let Some(file) = &self.file
            && read(file).ok().flatten().map_or(is_needed, |it: Record| it != self.record)
            && let Ok(json) = serde_json::to_vec(&self.record)
            && let Err(error) = private::write_with_dir(file, &json)
        {
            tracing::warn!("cannot write {}: {error}", file.display());
        }
        has_ended
    }

    /// Narrows the doubt to the pages of `dashboard`, and ends it if the operator's file is known too.
    /// A file that has become empty may have replaced a lost one, so it opens no page.
    fn resolve(&mut self, operator: &Value, dashboard: &Value) -> bool {
        let Some(doubt) = &mut self.record.doubt else { return false };
        if doubt.is_about_all && has_settings(dashboard) {
            doubt.is_about_all = false;
            doubt.unmarked.extend(names_of(dashboard, has_entries));
            doubt.private.extend(names_of(dashboard, is_private));
        }
        let is_known = has_settings(operator)
            || (self.has_no_operator_settings && !doubt.is_about_all && doubt.unmarked.is_empty());
        let Some(doubt) = self.record.doubt.take_if(|_| is_known) else { return false };
        let lost = names_of(operator, has_entries).filter(|_| doubt.is_about_all);
        self.record.names.extend(lost.chain(doubt.private).filter(|name| {
            let pages = [operator, dashboard].map(|file| page(file, name));
            pages.into_iter().all(is_silent) && pages.into_iter().any(has_entries)
        }));
        true
    }

    /// Says of each page that nobody can open why that is, with the remedy.
    pub(crate) fn reasons_for_off(&self, pages: &Pages, refused: &[&str]) -> Vec<String> {
        let reason = |name: &str| {
            if refused.contains(&name) {
                "its file has entries that only the dashboard keeps private; add `private = true` \
                 to the page in that file"
            } else if let Some(problem) = &self.problem {
                problem
            } else if self.contains(name) {
                "it was private, or settings that are lost or unusable may make it so; restore \
                 those, or publish it: set `private = false`, or untick Private in its Options"
            } else {
                "it is private and has no link; create one, or set its `secret`"
            }
        };
        let off = pages.all().iter().filter(|page| page.key.is_none()).map(|page| page.name());
        off.map(|name| format!("the status page {name:?} is off, as {}", reason(name))).collect()
    }
}

fn read<T: DeserializeOwned>(file: &Path) -> Result<Option<T>, String> {
    match private::read(file).and_then(|json| Ok(serde_json::from_slice(&json)?)) {
        Ok(record) => Ok(Some(record)),
        Err(_) if !file.exists() => Ok(None),
        Err(error) => Err(format!(
            "{} cannot be read: {error}; put back a good copy, or check that each private page \
             says so in its file and delete it",
            file.display()
        )),
    }
}

fn names_of(file: &Value, is_meant: fn(&Value) -> bool) -> impl Iterator<Item = String> {
    page_names(file).filter(move |name| is_meant(page(file, name))).map(str::to_owned)
}

fn has_settings(file: &Value) -> bool {
    file.as_object().is_some_and(|it| !it.is_empty())
}

fn is_silent(page: &Value) -> bool {
    page["private"].is_null() && page["secret"].is_null()
}
