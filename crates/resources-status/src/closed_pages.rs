//! Remembers the pages that would be public after the loss of a settings file, although they may be
//! private. They are private while neither file says what they are.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use resources_service::editing::{Part, logged_table};
use resources_service::private;
use resources_service::reload::Source;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::pages::Pages;
use crate::past_settings::PastSettings;
use crate::privacy::{has_entries, is_private, page, page_names, refused_pages};

#[derive(Clone, Default)]
pub(crate) struct ClosedPages {
    /// It exists once either file has settings, or a page is closed.
    file: Option<PathBuf>,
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

/// What is known at the first start. Earlier versions let one file make the other's entries private,
/// and kept no record of that.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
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
        let file = beside.map(|it| it.with_extension("closed-pages"));
        let has_no_operator_settings = source.is_none_or(Source::is_known_empty);
        let doubt = |dir: &Path| {
            let stored = dir.join(Part::Status.file_name());
            let past = beside.and_then(|it| read(&it.with_extension("pages.json")));
            let linked = past.as_ref().map(PastSettings::linked_pages).unwrap_or_default();
            Doubt {
                is_about_all: !has_no_operator_settings
                    && stored.exists()
                    && !Source::new(stored).is_known_empty(),
                unmarked: BTreeSet::new(),
                private: names_of(&logged_table(dir), is_private).chain(linked).collect(),
            }
        };
        let record = file.as_deref().and_then(read);
        let record =
            record.unwrap_or_else(|| Record { doubt: dir.map(doubt), ..Record::default() });
        Self { file, has_no_operator_settings, record }
    }

    pub(crate) fn contains(&self, name: &str) -> bool {
        let is_doubted =
            |it: &Doubt| it.is_about_all || it.unmarked.contains(name) || it.private.contains(name);
        self.record.names.contains(name) || self.record.doubt.as_ref().is_some_and(is_doubted)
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
            && read(file).map_or(is_needed, |stored: Record| stored != self.record)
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

fn read<T: DeserializeOwned>(file: &Path) -> Option<T> {
    serde_json::from_slice(&private::read(file).ok()?).ok()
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
