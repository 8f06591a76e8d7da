//! Creates and compares HTTP entity tags, so that unchanged content gets a 304.

use axum::http::HeaderMap;
use axum::http::header::IF_NONE_MATCH;

/// Makes an entity tag from a hash. The tag is weak, because compression changes the bytes but not
/// the content.
pub fn entity_tag(hash: &[u8]) -> String {
    let hash: String = hash.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    format!("W/\"{hash}\"")
}

/// Whether the client already has the content with this `tag`.
pub fn is_unchanged(request: &HeaderMap, tag: &str) -> bool {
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
