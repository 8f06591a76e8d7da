//! Serves everything under `--base-path`, for a reverse proxy that serves other sites beside it.

use std::fmt;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::Uri;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;

use crate::error::ApiError;

/// The maximum length of a base path.
const MAX_BYTES: usize = 200;

/// A path such as `/monitor`, without a slash at its end; empty for none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BasePath(String);

impl BasePath {
    /// Reads a path such as `/monitor` or `/tools/monitor/`; `/` is none.
    ///
    /// # Errors
    /// If `text` is not a valid path. The error says how to write one.
    pub fn parse(text: &str) -> Result<Self, String> {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '~');
        let is_name = |name: &str| !matches!(name, "" | "." | "..") && name.chars().all(is_allowed);
        let path = text.strip_suffix('/').unwrap_or(text);
        let fits = text.starts_with('/')
            && text.len() <= MAX_BYTES
            && path.split('/').skip(1).all(is_name);
        fits.then(|| Self(path.to_owned())).ok_or_else(|| {
            "write a path such as /monitor, of letters, digits, `-`, `_`, `.` and `~`; / is none"
                .to_owned()
        })
    }

    /// Serves `everything` under this subpath, and redirects the root to it. `health` is served at
    /// the root as well, where a container's health check requests it.
    pub(crate) fn serve(&self, everything: Router, health: Router) -> Router {
        if self.0.is_empty() {
            return everything;
        }
        health
            .nest_service(&self.0, everything)
            .fallback(async |uri: Uri| ApiError::no_such_path(uri.path()))
            .layer(from_fn_with_state(self.clone(), redirect))
    }
}

/// Displays the dashboard's path, which ends with a slash.
impl fmt::Display for BasePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/", self.0)
    }
}

/// Redirects the root, and the base path without its slash, to the dashboard. The redirect is
/// temporary, because the base path may change.
async fn redirect(State(base): State<BasePath>, request: Request, next: Next) -> Response {
    let uri = request.uri();
    if uri.path() != "/" && uri.path() != base.0 {
        return next.run(request).await;
    }
    let target = match uri.query() {
        Some(query) => format!("{base}?{query}"),
        None => base.to_string(),
    };
    crate::redirect::temporary(&target)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_may_end_with_a_slash_and_a_slash_alone_is_none() {
        for (text, shown) in [
            ("/", "/"),
            ("/monitor", "/monitor/"),
            ("/monitor/", "/monitor/"),
            ("/a.b/c-d/~e_f", "/a.b/c-d/~e_f/"),
        ] {
            assert_eq!(BasePath::parse(text).unwrap().to_string(), shown);
        }
        assert_eq!(BasePath::parse("/").unwrap(), BasePath::default());
    }

    #[test]
    fn an_invalid_path_is_an_error() {
        let long = format!("/{}", "x".repeat(200));
        for text in [
            "",
            "monitor",
            "//",
            "/a//b",
            "/..",
            "/a/../b",
            "/./a",
            "/a b",
            "/{a}",
            "/a?b",
            "/ä",
            "http://a/b",
            &long,
        ] {
            assert!(BasePath::parse(text).is_err(), "{text:?}");
        }
    }
}
