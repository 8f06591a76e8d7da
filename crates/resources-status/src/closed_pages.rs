//! Remembers the pages that would be public after the loss of a settings file, although they may be
//! private. They are private while neither file says what they are.

use std::collections::BTreeSet;
use std::path::PathBuf;

use resources_service::private;
use resources_service::reload::has_content;
use serde_json::{Value, json};

use crate::pages::Pages;
use crate::privacy::{page, refused_pages};

/// Stands for all pages. Before 0.6.0 the dashboard did not mark its private entries, so only the
/// operator's file can tell which they are.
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

    /// Opens the pages that were closed for want of the operator's file, if its `text` can be used.
    pub(crate) fn read_operator_file(&mut self, path: &str, text: &str) {
        let tells = || has_content(text) && Pages::parse(path, text).is_ok();
        self.names.retain(|name| name != ALL || !tells());
    }

    /// Adds the refused pages, and forgets those that the operator's file has settled. What the
    /// dashboard says can be undone, or lost again.
    pub(crate) fn update(&mut self, operator: &Value, dashboard: &Value) {
        let is_silent = |page: &Value| page["private"].is_null() && page["secret"].is_null();
        self.names.retain(|name| is_silent(page(operator, name)));
        self.names.extend(refused_pages(operator, dashboard).into_iter().map(str::to_owned));
        let text: String = self.names.iter().flat_map(|name| [name, "\n"]).collect();
        let is_needed = !text.is_empty() || *dashboard != json!({});
        if let Some(file) = &self.file
            && private::read(file).map_or(is_needed, |stored| stored != text.as_bytes())
            && let Err(error) = private::write_with_dir(file, text.as_bytes())
        {
            tracing::warn!("cannot write {}: {error}", file.display());
        }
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
