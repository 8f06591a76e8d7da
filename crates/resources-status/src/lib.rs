//! Renders the public status page, from its settings to the bytes that visitors get.
//!
//! The module `file` parses the settings, which say what is shown. `model` combines them with the
//! hub's state into a page that holds only public texts and numbers. `render` sees only that model,
//! so no internal name can reach a visitor. `cache` holds the rendered responses, and is all that a
//! request touches. `published` remembers what visitors have already seen, to keep incident ids and
//! feed dates stable. The web server decides when to render, and stores that record between runs.
//!
//! Internal to Resources: this interface may change in any release.

#![expect(missing_docs, reason = "an internal crate documents only what a name does not say")]

mod cache;
pub mod defaults;
pub mod etag;
mod file;
mod incident;
mod model;
mod published;
mod render;

pub use cache::{Cache, Document, Rendered};
pub use file::{EntrySource, StatusFile, StatusSettingsReceiver, logo_file, slug, watch_settings};
pub use model::StatusPage;
pub use model::{MaintenanceWindow, Observed, ResultFlow};
pub use published::Published;
pub use render::DEFAULT_PERIOD;

/// Parses the settings of a status page and renders it, for fuzzing and tests. Returns whether they
/// are valid and have an entry.
pub fn render_any(text: &str) -> bool {
    let Ok(Some(file)) = StatusFile::parse("status.toml", text) else {
        return false;
    };
    let observed = vec![Observed::UNKNOWN; file.entries.len()];
    Rendered::new(
        &mut Published::default(),
        &file,
        &observed,
        ResultFlow::Interrupted,
        1_800_000_000_000,
    );
    true
}
