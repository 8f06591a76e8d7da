//! Watches the status page's settings, and merges the operator's file with the settings from the
//! dashboard.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use resources_service::editing::{
    self, Edit, EditError, Editable, ParseError, Part, SettingsDir, overlay,
};
use resources_service::reload::{Format, Source};
use resources_service::{Failure, settings_file};
use serde_json::Value as JsonValue;
use tokio::sync::watch;
use toml::{Table, Value};

use crate::closed_pages::ClosedPages;
use crate::file::{domain_name, logo_files, slug};
use crate::pages::Pages;
use crate::privacy::{self, each_page};

/// Receives the active settings.
pub type StatusSettingsReceiver = watch::Receiver<Arc<Pages>>;

/// Tells `resources-service` how to parse, reload and edit the status page's settings.
#[derive(Default)]
pub(super) struct StatusFormat(Mutex<ClosedPages>);

impl StatusFormat {
    fn closed(&self) -> MutexGuard<'_, ClosedPages> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Format for StatusFormat {
    type Settings = Arc<Pages>;
    const ID: &'static str = Part::Status.id_in_errors();
    const NAME: &'static str = "status page settings";
    const FILE: &'static str = "--status-page";
    const PATHS_BEGIN_AT_FILE: bool = true;

    fn parse(&self, path: &str, text: &str) -> Result<Self::Settings, Failure> {
        self.parse_located(path, text).map_err(Failure::settings)
    }

    fn check_layout(path: &str, text: &str) -> Result<(), Failure> {
        settings_file::parse(path, text, privacy::check_entries).map_err(Failure::settings)
    }

    fn parse_within_limits(&self, path: &str, text: &str) -> Option<Self::Settings> {
        self.parse(path, &editing::text_within_limits(self, path, text)?).ok()
    }

    fn named_files(&self, text: &str) -> Vec<PathBuf> {
        logo_files(text)
    }

    /// Falls back to the settings without logos, so that a broken logo turns no page off.
    fn parse_part(&self, path: &str, text: &str) -> Option<(Self::Settings, &'static str)> {
        let mut file: Table = text.parse().ok()?;
        each_page(&mut file, |_, page| drop(page.remove("logo")));
        Some((self.parse(path, &file.to_string()).ok()?, "The status page has no logo"))
    }
}

impl Editable for StatusFormat {
    const PART: Part = Part::Status;

    fn parse_located(&self, path: &str, text: &str) -> Result<Self::Settings, ParseError> {
        Ok(Arc::new(Pages::parse_closing(path, text, |name| self.closed().contains(name))?))
    }

    fn chosen(
        &self,
        operator: &JsonValue,
        dashboard: &JsonValue,
        stored: Option<&JsonValue>,
    ) -> bool {
        self.closed().update(operator, dashboard, stored)
    }

    fn logged_warnings(
        &self,
        pages: &Self::Settings,
        operator: &JsonValue,
        dashboard: &JsonValue,
    ) -> Vec<String> {
        self.closed().reasons_for_off(pages, &privacy::refused_pages(operator, dashboard))
    }

    fn complete(
        operator: &JsonValue,
        before: &JsonValue,
        after: &JsonValue,
    ) -> Result<Vec<Edit>, EditError> {
        privacy::complete(operator, before, after)
    }

    fn may_leave_out(path: &[&str]) -> bool {
        privacy::may_leave_out(path)
    }

    fn join(&self, mut operator: Table, mut dashboard: Table) -> Result<Table, EditError> {
        // Drop the dashboard's empty lists, which would otherwise replace the operator's entries or
        // notes.
        each_page(&mut dashboard, |_, page| {
            page.retain(|key, value| {
                !(matches!(key, "show" | "note" | "withdrawn")
                    && value.as_array().is_some_and(Vec::is_empty))
            });
        });
        let tables = [&operator, &dashboard].map(|it| serde_json::to_value(it).unwrap_or_default());
        let refused = privacy::refused_pages(&tables[0], &tables[1]);
        overlay(&mut operator, dashboard);
        // A private page without a link is served to nobody, and keeps its past.
        each_page(&mut operator, |name, page| {
            if refused.contains(&name) {
                page.remove("secret");
                page.insert("private".to_owned(), true.into());
            }
        });
        Ok(operator)
    }

    /// Resolves conflicts in favour of the operator's file. From the dashboard's settings, it drops
    /// the entries and domains that this file has too, and the notes about entries that no longer
    /// exist.
    fn remove_conflicts(operator: &Table, dashboard: &mut Table) {
        let mut pages = BTreeMap::new();
        each_page(&mut operator.clone(), |name, page| {
            let domains =
                page.get("domains").into_iter().flat_map(one_or_more).filter_map(domain_of);
            pages.insert(name.to_owned(), (slugs(page), domains.collect::<Vec<_>>()));
        });
        each_page(dashboard, |name, dashboard| {
            if let Some(Value::Array(domains)) = dashboard.get_mut("domains") {
                let is_taken = |domain| {
                    pages.iter().any(|(other, (_, all))| other != name && all.contains(&domain))
                };
                domains.retain(|domain| !domain_of(domain).is_some_and(is_taken));
            }
            let mut shown = pages.get(name).map(|(slugs, _)| slugs.clone()).unwrap_or_default();
            if let Some(Value::Array(entries)) = dashboard.get_mut("show") {
                entries.retain(|entry| slug_of(entry).is_none_or(|slug| !shown.contains(&slug)));
            }
            shown.extend(slugs(dashboard));
            let is_shown =
                |name: &Value| name.as_str().is_some_and(|name| shown.contains(&slug(name)));
            if let Some(Value::Array(notes)) = dashboard.get_mut("note") {
                notes.retain(|note| {
                    note.get("about").into_iter().flat_map(one_or_more).all(is_shown)
                });
            }
        });
    }
}

fn one_or_more(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

fn domain_of(value: &Value) -> Option<String> {
    domain_name(value.as_str()?)
}

fn slug_of(entry: &Value) -> Option<String> {
    entry.get("name")?.as_str().map(slug)
}

fn slugs(file: &Table) -> Vec<String> {
    file.get("show").and_then(Value::as_array).into_iter().flatten().filter_map(slug_of).collect()
}

/// Reads the operator's file and the dashboard's settings, now and after each change. It needs a
/// Tokio runtime.
///
/// An operator's file that is missing or invalid at startup does not stop the web server. The
/// file's last valid copy, in systemd's `STATE_DIRECTORY`, is used instead. Without such a copy the
/// file counts as empty.
///
/// Pages that must stay private if settings are lost are recorded beside the `history` file, or else
/// beside that copy, or else in the settings directory.
pub fn watch_settings(
    path: Option<&Path>,
    dir: &SettingsDir,
    history: Option<PathBuf>,
) -> Result<StatusSettingsReceiver, Failure> {
    let dirs = std::env::var_os("STATE_DIRECTORY").filter(|list| !list.is_empty());
    let state = dirs.and_then(|list| std::env::split_paths(&list).next());
    let (source, own) = (path.map(|it| source(it, state.as_deref())), dir.of(Part::Status.name()));
    let beside = history.or_else(|| Some(state.as_ref().or(own.as_ref())?.join("status")));
    let closed = ClosedPages::load(beside.as_deref(), source.as_ref(), own.as_deref());
    let settings = editing::watch_settings(StatusFormat(closed.clone().into()), source, dir)?;
    // With a settings directory, `logged_warnings` reports these.
    if dir.settings_dir.is_none() {
        for reason in closed.reasons_for_off(&settings.borrow(), &[]) {
            tracing::warn!("{reason}");
        }
    }
    Ok(settings)
}

fn source(path: &Path, state: Option<&Path>) -> Source {
    let mut source = Source::new(path);
    source.copy = state.map(|dir| dir.join("last-good-status.toml"));
    source.is_optional = true;
    if source.is_absent() {
        tracing::warn!("--status-page {} does not exist; it is read when it does", path.display());
    }
    source
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPERATOR_FILE: &str = "title = 'Acme'\nshow = [{ check = 'shop', name = 'Shop' }]\n\
                       note = [{ at = 2026-01-31 18:05:00, text = 'of the file' }]";

    fn joined(dashboard: Table) -> Arc<crate::StatusFile> {
        let both = StatusFormat::default().join(OPERATOR_FILE.parse().unwrap(), dashboard).unwrap();
        Arc::clone(&Pages::parse("s.toml", &both.to_string()).unwrap().all()[0])
    }

    #[test]
    fn the_dashboard_adds_entries_and_keeps_those_of_the_operator() {
        let dashboard = "title = 'Ours'\nnote = []\nshow = [{ host = 'db', name = 'Data' }]";
        let file = joined(dashboard.parse().unwrap());
        let names: Vec<_> = file.entries.iter().map(|entry| &*entry.name).collect();
        assert_eq!((&*file.title, names, file.notes.len()), ("Ours", vec!["Shop", "Data"], 1));
    }

    #[test]
    fn only_settings_that_conflict_with_the_operators_are_dropped() {
        let mut dashboard =
            "show = [{ check = 'a', name = 'shop' }, { host = 'db', name = 'Data' }]\n\
                        note = [{ at = '2026-02-01T10:00:00Z', text = 'gone', about = ['Mail'] },\
                                { at = '2026-02-01T11:00:00Z', text = 'stays', about = 'data' }]"
                .parse()
                .unwrap();
        StatusFormat::remove_conflicts(&OPERATOR_FILE.parse().unwrap(), &mut dashboard);
        let file = joined(dashboard);
        let texts: Vec<_> = file.notes.iter().map(|note| &*note.text).collect();
        assert_eq!((file.entries.len(), texts), (2, vec!["of the file", "stays"]));
    }
}
