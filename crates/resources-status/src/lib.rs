//! Renders the status pages, from their settings to the bytes that visitors get.
//!
//! The module `file` parses the settings, which say what is shown. `model` combines them with the
//! hub's state into a page that holds only public texts and numbers. `render` sees only that model,
//! so no internal name can reach a visitor. `cache` holds the rendered responses, and is all that a
//! request touches. `published` remembers what visitors have already seen, to keep incident ids and
//! feed dates stable, and `past_settings` what applied before each edit. The web server decides when
//! to render, and stores both records between runs.
//!
//! Internal to Resources: this interface may change in any release.

#![expect(missing_docs, reason = "an internal crate documents only what a name does not say")]

mod cache;
mod closed_pages;
pub mod defaults;
pub mod etag;
mod file;
mod incident;
mod language;
mod model;
mod pages;
mod past_settings;
mod privacy;
mod published;
mod render;
mod settings_format;

pub use cache::{Cache, Document, Rendered};
pub use closed_pages::{CLOSED_PAGES, PAST_SETTINGS, keep_pages_closed};
pub use file::{EntrySource, StatusFile, logo_files, slug};
pub use language::language_codes;
pub use model::StatusPage;
pub use model::{MaintenanceWindow, Observed, ResultFlow};
pub use pages::{PageAddress, Pages, page_path};
pub use past_settings::{
    CheckSettings, HostMove, HostMoves, Members, PastPage, PastSettings, ReportMonth, ShownHost,
};
pub use published::Published;
pub use render::{DEFAULT_PERIOD, error_page};
pub use settings_format::{StatusSettingsReceiver, watch_settings};

/// Parses the settings of status pages and renders them, for fuzzing and tests. Returns whether
/// they are valid and have an entry.
pub fn render_any(text: &str) -> bool {
    let pages = Pages::parse("status.toml", text).unwrap_or_default();
    for page in pages.all() {
        let rendered = Rendered::provisional(page, 1_800_000_000_000);
        for document in [Document::Page(DEFAULT_PERIOD), Document::Report(None), Document::Badge] {
            rendered.text(&document, true);
        }
    }
    !pages.all().is_empty()
}
