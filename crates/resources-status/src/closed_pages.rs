//! Remembers the pages that would be public after the loss of a settings file, although they may be
//! private. They are private while neither file says what they are.

use std::collections::BTreeSet;
use std::path::PathBuf;

use resources_service::private;
use serde_json::Value;

use crate::pages::Pages;
use crate::privacy::{page, page_names, refused_pages};

/// Stands for all pages until both files have been read together. Earlier versions let one file make
/// the other's entries private, and kept no record of that.
const ALL: &str = "*";

#[derive(Clone, Default)]
pub(crate) struct ClosedPages {
    /// Has a name on each line. It exists once the dashboard has settings.
    file: Option<PathBuf>,
    names: BTreeSet<String>,
}

impl ClosedPages {
    /// Without a `file` from an earlier start, all pages are closed if their privacy `is_unknown`.
    pub(crate) fn load(file: Option<PathBuf>, is_unknown: bool) -> Self {
        let stored = file.as_ref().and_then(|file| private::read(file).ok());
        let text = stored.or_else(|| is_unknown.then(|| ALL.into())).unwrap_or_default();
        Self { file, names: String::from_utf8_lossy(&text).lines().map(Into::into).collect() }
    }

    pub(crate) fn contains(&self, name: &str) -> bool {
        self.names.contains(name) || self.names.contains(ALL)
    }

    /// Adds the refused pages, and forgets those that the operator's file has settled. What the
    /// dashboard says can be undone, or lost again. Returns whether [`ALL`] has been lifted.
    pub(crate) fn update(
        &mut self,
        operator: &Value,
        dashboard: &Value,
        stored: Option<&Value>,
    ) -> bool {
        let has_settings = |page: &Value| page.as_object().is_some_and(|it| !it.is_empty());
        let has_each_page = stored.is_some_and(|stored| {
            page_names(stored).all(|name| {
                has_settings(page(dashboard, name)) || !has_settings(page(stored, name))
            })
        });
        let is_lifted = has_settings(operator) && has_each_page && self.names.remove(ALL);
        if is_lifted && !has_settings(dashboard) {
            // The dashboard's file was lost before it could be read.
            self.names.extend(page_names(operator).map(str::to_owned));
        }
        let is_silent = |page: &Value| page["private"].is_null() && page["secret"].is_null();
        self.names.retain(|name| is_silent(page(operator, name)));
        self.names.extend(refused_pages(operator, dashboard).into_iter().map(str::to_owned));
        let text: String = self.names.iter().flat_map(|name| [name, "\n"]).collect();
        let is_needed = !text.is_empty() || has_settings(dashboard);
        if let Some(file) = &self.file
            && private::read(file).map_or(is_needed, |stored| stored != text.as_bytes())
            && let Err(error) = private::write_with_dir(file, text.as_bytes())
        {
            tracing::warn!("cannot write {}: {error}", file.display());
        }
        is_lifted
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
