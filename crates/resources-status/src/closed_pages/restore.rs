//! Keeps pages private when a restore replaces history and the dashboard's settings, but not the
//! operator's file. Each of the two files then loses the other, which may have made its entries private.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use resources_model::text;
use resources_service::editing::Part;
use toml::Table;

use super::{CLOSED_PAGES, ClosedPages, Doubt, PAST_SETTINGS, Record, read};
use crate::past_settings::PastSettings;
use crate::privacy::each_page;

/// What a backup knows of the pages that were private without the dashboard's settings saying so.
#[derive(Default)]
struct Private {
    closed: BTreeSet<String>,
    linked: BTreeSet<String>,
    /// Whether a record is damaged, so that any page may have been.
    is_unknown: bool,
}

/// Changes an unpacked backup so that it publishes neither its own private pages nor the hub's.
///
/// The hub has its `history` file, and the status pages' settings in `dir`. `unpacked` tells where the
/// replacement for one of its files is; there may be nothing at that path.
///
/// # Errors
/// If the hub's record is damaged, or an unpacked file cannot be written.
pub fn keep_pages_closed(
    history: &Path,
    dir: &Path,
    unpacked: impl Fn(&Path) -> PathBuf,
) -> Result<(), String> {
    let mut hub = ClosedPages { has_no_operator_settings: true, ..ClosedPages::default() };
    hub.read_record(history, Some(dir))?;
    let [record, past] =
        [CLOSED_PAGES, PAST_SETTINGS].map(|it| unpacked(&history.with_extension(it)));
    let (stored, settings) = (read::<Record>(&record), read::<PastSettings>(&past));
    let is_unknown = stored.as_ref().map_or(true, |it| it.is_none() && settings.is_err());
    let Record { names, doubt } = stored.ok().flatten().unwrap_or_default();
    let Doubt { unmarked, private, .. } = doubt.unwrap_or_default();
    let closed = [names, unmarked, private].into_iter().flatten().collect();
    let mut private = Private { closed, is_unknown, ..Private::default() };
    if let Ok(Some(mut settings)) = settings {
        private.linked = settings.linked_pages();
        // Otherwise the server would close the hub's own pages that have these names.
        settings.is_from_before_upgrade = false;
        write(&past, serde_json::to_string(&settings))?;
    }

    let dashboard = unpacked(&dir.join(Part::Status.file_name()));
    let text = text::decode(fs::read(&dashboard).unwrap_or_default()).ok();
    if let Some(before) = text.and_then(|text| text.parse::<Table>().ok()) {
        let mut after = before.clone();
        each_page(&mut after, |name, page| private.mark(name, page));
        if after != before {
            write(&dashboard, toml::to_string(&after))?;
        }
    } else {
        private.closed.append(&mut private.linked);
    }
    hub.record.names.append(&mut private.closed);
    write(&record, serde_json::to_string(&hub.record))
}

impl Private {
    /// Makes the dashboard's table of a page say by itself that it is private. `private = false` is
    /// removed, as it would also publish what the hub's file has under that name.
    fn mark(&mut self, name: &str, page: &mut Table) {
        let is_published = page.get("private") == Some(&false.into());
        if is_published {
            page.remove("private");
            self.closed.remove(name);
        }
        let is_private = self.linked.contains(name)
            || self.closed.contains(name)
            || (self.is_unknown && !is_published);
        if is_private && !page.contains_key("secret") && page.keys().any(|key| key != "page") {
            page.insert("private".to_owned(), true.into());
        }
    }
}

fn write(file: &Path, text: Result<String, impl ToString>) -> Result<(), String> {
    let text = text.map_err(|error| error.to_string())?;
    fs::write(file, text).map_err(|error| format!("cannot write {}: {error}", file.display()))
}
