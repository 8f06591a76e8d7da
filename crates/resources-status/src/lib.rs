//! The public status page, from its file to the bytes that visitors get.
//!
//! `file` says what is shown. `model` joins that with the state of the hub into a page that holds only
//! chosen texts and numbers. `render` sees nothing but that model, so no internal name can reach a
//! visitor. `cache` holds the result, and is all that a request touches. The web server decides
//! when to render, and stores what was `published`.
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
pub use file::{Followed, Shown, StatusFile, logo_file, slug, watch_settings};
pub use model::StatusPage;
pub use model::{News, Observed, Window};
pub use published::Published;
pub use render::DEFAULT_PERIOD;

/// Reads the file of a status page, and renders the page if the file has one. Returns whether it has.
pub fn render_any(text: &str) -> bool {
    let Ok(Some(file)) = StatusFile::parse("status.toml", text) else {
        return false;
    };
    let observed = vec![Observed::UNKNOWN; file.entries.len()];
    Rendered::new(&mut Published::default(), &file, &observed, News::Away, 1_800_000_000_000);
    true
}
