//! Holds a converted status page, whose entries get their checks once those have names.

use std::collections::HashMap;

use resources_model::text::plain_line;
use resources_service::editing::{Part, text_of};
use serde_json::{Value, json};

/// The name of the main page, whose keys are at the top level of the settings.
const MAIN: &str = "default";

/// One converted status page.
#[derive(Debug)]
pub struct Page {
    /// The name in its URL.
    pub name: String,
    /// The page's keys.
    pub table: Value,
    /// Notes on what was lost in the conversion.
    pub notes: Vec<String>,
    pub(crate) entries: Vec<PageEntry>,
}

#[derive(Debug)]
pub(crate) struct PageEntry {
    pub(crate) name: String,
    pub(crate) group: Option<String>,
    /// The source's IDs of the checks, all of which must be up.
    pub(crate) ids: Vec<String>,
}

impl Page {
    /// Writes the key `show`. `names` has each check's name by its ID in the source.
    pub(crate) fn resolve(&mut self, names: &HashMap<&str, String>) {
        let mut show = Vec::new();
        for PageEntry { name, group, ids } in std::mem::take(&mut self.entries) {
            let checks: Vec<_> = ids.iter().filter_map(|id| names.get(&**id)).collect();
            let mut entry = match *checks {
                [] => {
                    self.notes.push(format!("{name} is left out, as it has no imported check"));
                    continue;
                }
                [check] => json!({"check": check, "name": name}),
                _ => json!({"checks": checks, "name": name}),
            };
            if checks.len() < ids.len() {
                self.notes.push(format!("{name} lacks the monitors that are not imported"));
            }
            if let Some(group) = group {
                entry["group"] = group.into();
            }
            show.push(entry);
        }
        self.table["show"] = show.into();
    }

    /// The notes, each with the name of the page.
    pub(crate) fn named_notes(&self) -> impl Iterator<Item = String> {
        self.notes.iter().map(|note| plain_line(&format!("status page {}: {note}", self.name)))
    }
}

/// Renders the settings file of `pages`.
///
/// # Errors
/// If a value has no form in TOML.
pub fn pages_toml(pages: &[Page]) -> Result<String, String> {
    let mut file = pages.iter().find(|it| it.name == MAIN).map_or(json!({}), |it| it.table.clone());
    for page in pages.iter().filter(|it| it.name != MAIN) {
        file["page"][&page.name] = page.table.clone();
    }
    let notes: String =
        pages.iter().flat_map(Page::named_notes).map(|it| format!("# {it}\n")).collect();
    Ok(notes + &text_of(Part::Status, &file).map_err(|error| error.reason)?)
}
