//! The page that is part of this program.

use axum::body::Body;
use axum::http::header::{CONTENT_TYPE, ETAG};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use resources_status::etag::{entity_tag, is_unchanged};
use rust_embed::RustEmbed;

/// The built page: compiled in by release builds, read from its folder by debug builds. `build.rs`
/// names the folder.
#[derive(RustEmbed)]
#[folder = "$RESOURCES_PAGE"]
struct Dist;

/// Whether a page was built.
pub(super) fn has_page() -> bool {
    Dist::get("index.html").is_some()
}

/// The file at `path`, or an empty 404.
pub(super) fn serve(path: &str, headers: &HeaderMap) -> Response {
    let name = match path {
        "/" => "index.html",
        _ => path.trim_start_matches('/'),
    };
    let Some(file) = Dist::get(name) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let tag = entity_tag(&file.metadata.sha256_hash());
    if is_unchanged(headers, &tag) {
        return (StatusCode::NOT_MODIFIED, [(ETAG, tag)]).into_response();
    }
    let kind = match file.metadata.mimetype() {
        text if text.starts_with("text/") => format!("{text}; charset=utf-8"),
        other => other.to_owned(),
    };
    ([(ETAG, tag), (CONTENT_TYPE, kind)], Body::from(file.data)).into_response()
}
