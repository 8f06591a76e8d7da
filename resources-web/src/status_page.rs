//! The public status page, from its file to the bytes that visitors get.
//!
//! `file` says what is shown. `model` joins that with the state of the hub into a page that holds only
//! chosen texts and numbers. `render` sees nothing but that model, so no internal name can reach a
//! visitor. `cache` holds the result, and is all that a request touches. `status_page_feed` decides
//! when to render.

mod cache;
mod file;
mod model;
mod render;

pub(crate) use cache::{Cache, Document, Rendered};
pub(crate) use file::{Followed, Shown, StatusFile, follow, slug};
#[cfg(test)]
pub(crate) use model::StatusPage;
pub(crate) use model::{News, Observed, Window};
pub(crate) use render::DEFAULT_PERIOD;
