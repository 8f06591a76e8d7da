//! Watches the status page's settings, and merges the operator's file with the settings from the
//! dashboard.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use resources_service::Failure;
use resources_service::editing::{
    self, EditError, Editable, ParseError, Part, SettingsDir, overlay,
};
use resources_service::reload::{Format, Source};
use toml::{Table, Value};

use super::{StatusFile, StatusSettingsReceiver, logo_file, slug};

/// Tells `resources-service` how to parse, reload and edit the status page's settings.
pub(super) struct StatusFormat;

impl Format for StatusFormat {
    type Settings = Option<Arc<StatusFile>>;
    const ID: &'static str = Part::Status.id_in_errors();
    const NAME: &'static str = "status page settings";
    const FILE: &'static str = "--status-page";
    const PATHS_BEGIN_AT_FILE: bool = true;

    fn parse(&self, path: &str, text: &str) -> Result<Self::Settings, Failure> {
        self.parse_located(path, text).map_err(Failure::settings)
    }

    fn named_files(&self, text: &str) -> Vec<PathBuf> {
        logo_file(text).into_iter().collect()
    }

    /// Falls back to the settings without the logo, so that a broken logo does not turn the page
    /// off.
    fn parse_part(&self, path: &str, text: &str) -> Option<(Self::Settings, &'static str)> {
        let mut file: Table = text.parse().ok()?;
        file.remove("logo")?;
        Some((self.parse(path, &file.to_string()).ok()?, "The status page has no logo"))
    }
}

impl Editable for StatusFormat {
    const PART: Part = Part::Status;

    fn parse_located(&self, path: &str, text: &str) -> Result<Self::Settings, ParseError> {
        Ok(StatusFile::parse(path, text)?.map(Arc::new))
    }

    fn join(&self, mut operator: Table, mut dashboard: Table) -> Result<Table, EditError> {
        // Drop the dashboard's empty lists, which would otherwise replace the operator's entries or
        // notes.
        dashboard.retain(|key, value| {
            !(matches!(key, "show" | "note" | "withdrawn")
                && value.as_array().is_some_and(Vec::is_empty))
        });
        overlay(&mut operator, dashboard);
        Ok(operator)
    }

    /// Resolves conflicts in favour of the operator's file. From the dashboard's settings, it drops
    /// the entries whose names that file uses too, and the notes about entries that no longer
    /// exist.
    fn remove_conflicts(operator: &Table, dashboard: &mut Table) {
        let mut shown = slugs(operator);
        if let Some(Value::Array(entries)) = dashboard.get_mut("show") {
            entries.retain(|entry| slug_of(entry).is_none_or(|slug| !shown.contains(&slug)));
        }
        shown.extend(slugs(dashboard));
        let is_shown = |name: &Value| name.as_str().is_some_and(|name| shown.contains(&slug(name)));
        if let Some(Value::Array(notes)) = dashboard.get_mut("note") {
            notes.retain(|note| match note.get("about") {
                Some(Value::Array(names)) => names.iter().all(is_shown),
                name => name.is_none_or(is_shown),
            });
        }
    }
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
pub fn watch_settings(
    path: Option<&Path>,
    dir: &SettingsDir,
) -> Result<StatusSettingsReceiver, Failure> {
    editing::watch_settings(StatusFormat, path.map(source), dir)
}

fn source(path: &Path) -> Source {
    let dirs = std::env::var_os("STATE_DIRECTORY").filter(|list| !list.is_empty());
    let dir = dirs.and_then(|list| std::env::split_paths(&list).next());
    let mut source = Source::new(path);
    source.copy = dir.map(|dir| dir.join("last-good-status.toml"));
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

    fn joined(dashboard: Table) -> Arc<StatusFile> {
        let both = StatusFormat.join(OPERATOR_FILE.parse().unwrap(), dashboard).unwrap();
        StatusFormat.parse("s.toml", &both.to_string()).unwrap().unwrap()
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
