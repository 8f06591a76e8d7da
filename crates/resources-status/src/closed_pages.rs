//! Remembers the pages that would be public after the loss of a settings file, although they may be
//! private. They are private while neither file says what they are.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use resources_service::private;
use resources_service::reload::Source;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::pages::Pages;
use crate::past_settings::PastSettings;
use crate::privacy::{has_entries, page, page_names, refused_pages};

#[derive(Clone, Default)]
pub(crate) struct ClosedPages {
    /// It exists once either file has settings.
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
    /// Whether both files may have settings, so that any page may be private.
    is_about_all: bool,
    /// The pages that last had a secret link.
    linked: BTreeSet<String>,
}

impl ClosedPages {
    /// Reads the record `beside` a file. `source` is the operator's file, and `stored` the dashboard's.
    pub(crate) fn load(
        beside: Option<&Path>,
        source: Option<&Source>,
        stored: Option<&Path>,
    ) -> Self {
        let file = beside.map(|it| it.with_extension("closed-pages"));
        let has_no_operator_settings = source.is_none_or(Source::is_known_empty);
        let doubt = |stored: &Path| {
            let past = beside.and_then(|it| read(&it.with_extension("pages.json")));
            Doubt {
                is_about_all: !has_no_operator_settings
                    && stored.exists()
                    && !Source::new(stored).is_known_empty(),
                linked: past.as_ref().map(PastSettings::linked_pages).unwrap_or_default(),
            }
        };
        let record = file.as_deref().and_then(read);
        let record =
            record.unwrap_or_else(|| Record { doubt: stored.map(doubt), ..Record::default() });
        Self { file, has_no_operator_settings, record }
    }

    pub(crate) fn contains(&self, name: &str) -> bool {
        let is_doubted = |it: &Doubt| it.is_about_all || it.linked.contains(name);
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
        let has_each_page = stored.is_some_and(|it| {
            has_settings(it) == has_settings(dashboard) && page_names(it).eq(page_names(dashboard))
        });
        let has_ended = has_each_page && self.end_doubt(operator, dashboard);
        let names = &mut self.record.names;
        names.retain(|name| is_silent(page(operator, name)));
        names.extend(refused_pages(operator, dashboard).into_iter().map(str::to_owned));
        let is_needed = self.record.doubt.as_ref().is_some_and(|it| it.is_about_all)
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

    /// Ends the doubt if the operator's file is known too, and keeps the pages closed whose privacy
    /// may be lost. A file that has become empty may have replaced a lost one.
    fn end_doubt(&mut self, operator: &Value, dashboard: &Value) -> bool {
        let is_known = |it: &mut Doubt| {
            has_settings(operator) || (self.has_no_operator_settings && !it.is_about_all)
        };
        let Some(doubt) = self.record.doubt.take_if(is_known) else { return false };
        let is_lost = doubt.is_about_all && !has_settings(dashboard);
        let lost = page_names(operator).filter(|_| is_lost).map(str::to_owned);
        self.record.names.extend(lost.chain(doubt.linked).filter(|name| {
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

fn has_settings(file: &Value) -> bool {
    file.as_object().is_some_and(|it| !it.is_empty())
}

fn is_silent(page: &Value) -> bool {
    page["private"].is_null() && page["secret"].is_null()
}
