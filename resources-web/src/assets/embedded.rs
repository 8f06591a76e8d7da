//! The page that is part of this program.

use axum::body::Body;
use axum::http::header::{CONTENT_TYPE, ETAG, IF_NONE_MATCH};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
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

/// A weak tag, because compression changes the bytes but not the content.
pub(crate) fn entity_tag(hash: &[u8]) -> String {
    let hash: String = hash.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    format!("W/\"{hash}\"")
}

/// Whether the sender of `request` has the content with this `tag`.
pub(crate) fn is_unchanged(request: &HeaderMap, tag: &str) -> bool {
    request.get_all(IF_NONE_MATCH).iter().any(|known| contains(known.as_bytes(), tag))
}

/// Whether a list of tags, as in `If-None-Match`, contains `tag`. Strong or weak does not matter.
fn contains(list: &[u8], tag: &str) -> bool {
    let opaque = |tag: &str| tag.trim().trim_start_matches("W/").to_owned();
    std::str::from_utf8(list).is_ok_and(|list| {
        list.split(',').any(|one| one.trim() == "*" || opaque(one) == opaque(tag))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weak_and_strong_tags_match() {
        let tag = entity_tag(&[7; 32]);
        assert_eq!(tag, format!("W/\"{}\"", "07".repeat(16)));
        let strong = tag.trim_start_matches("W/").to_owned();
        for list in [tag.clone(), strong, format!("\"x\", {tag}"), "*".to_owned()] {
            assert!(contains(list.as_bytes(), &tag), "{list}");
        }
        for list in ["", "\"x\"", "W/\"\"", "07"] {
            assert!(!contains(list.as_bytes(), &tag), "{list}");
        }
    }
}
