//! Cleans up the URLs and tokens of channels for services such as ntfy or Telegram, so that they
//! work in any form in which people copy them from a service's website.

use serde::Deserialize;
use url::Url;

use crate::notifications::secret::{Hidden, unescaped};

/// Strips one of the `stripped_paths`, or the beginning of one, from the end of `url`. These are
/// API paths that people copy along with the base URL. The first `kept_segments` segments are never
/// stripped.
pub(super) fn base_url(mut url: Url, stripped_paths: &[&str], kept_segments: usize) -> Url {
    let path = url.path().trim_end_matches('/').to_owned();
    if stripped_paths.is_empty() {
        return url;
    }
    let segments: Vec<&str> = path.split('/').skip(1).collect();
    let is_stripped = |from: &usize| stripped_paths.iter().any(|it| begins(it, &segments[*from..]));
    let end = (kept_segments..segments.len()).find(is_stripped).unwrap_or(segments.len());
    url.set_path(&segments[..end].join("/"));
    url
}

/// Whether the path `pattern` begins with `segments`. In the pattern, `*` matches any segment, and
/// `bot*` the segment of a Telegram URL that has the token.
fn begins(pattern: &str, segments: &[&str]) -> bool {
    let mut pattern = pattern.split('/');
    segments.iter().all(|segment| match pattern.next() {
        Some("*") => true,
        Some("bot*") => segment.starts_with("bot") && unescaped(segment).contains([':', '<']),
        other => other == Some(segment),
    })
}

/// A secret that needs no escaping in a header, a path or JSON.
#[derive(Deserialize)]
#[serde(try_from = "Hidden")]
pub(super) struct Token(pub(super) Box<str>);

impl TryFrom<Hidden> for Token {
    type Error = &'static str;

    fn try_from(secret: Hidden) -> Result<Self, Self::Error> {
        // Words to skip before the token. People copy them too, as the examples of services show
        // the token within its HTTP header.
        const BEFORE: [&str; 4] = ["authorization:", "x-gotify-key:", "bearer", "geniekey"];
        let is_before = |word: &&str| BEFORE.iter().any(|known| known.eq_ignore_ascii_case(word));
        let is_plain = |byte: u8| byte.is_ascii_graphic() && !matches!(byte, b'"' | b'\\');
        let mut words = secret.reveal().split_whitespace().skip_while(is_before);
        match (words.next(), words.next()) {
            (Some(token), None) if token.bytes().all(is_plain) => Ok(Self(token.into())),
            _ => Err("a token or key cannot contain spaces or quotes; copy it again"),
        }
    }
}

impl Token {
    pub(super) fn reveal(&self) -> &str {
        &self.0
    }
}
