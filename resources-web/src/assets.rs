//! Serves the dashboard's static files: those built into the program, or those in `--page-dir`. If
//! the dashboard was not built, it serves instructions for building it.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use axum::body::Body;
use axum::extract::Request;
use axum::http::header::{ALLOW, CACHE_CONTROL, CONTENT_TYPE, ETAG};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::response::{Html, IntoResponse as _, Response};
use resources_status::etag::{entity_tag, is_unchanged};
use rust_embed::RustEmbed;
use tower_http::services::ServeDir;

use crate::error::ApiError;

/// The names of files under this path contain a hash of their content, so the files never change.
const HASHED: &str = "/assets/";

const FOR_A_YEAR: &str = "public, max-age=31536000, immutable";

/// Browsers revalidate on each use, and an unchanged file gets a 304.
const REVALIDATE: &str = "no-cache";

/// The page that is served when the dashboard was not built.
const NO_DASHBOARD: &str = include_str!("assets/no_dashboard.html");

/// The source of the dashboard's files.
#[derive(Debug)]
pub(crate) enum DashboardFiles {
    /// Built into this program.
    Embedded,
    /// Read from the directory of `--page-dir`.
    Directory { dir: PathBuf, files: Box<ServeDir> },
}

impl DashboardFiles {
    /// Uses the files in `dir`, or else the built-in ones.
    pub(crate) fn new(dir: Option<&Path>) -> Self {
        match dir {
            None => {
                if !is_embedded() {
                    tracing::warn!(
                        "built without the dashboard; open the address to see how to get it"
                    );
                }
                Self::Embedded
            }
            Some(dir) => {
                Self::Directory { dir: dir.to_owned(), files: Box::new(ServeDir::new(dir)) }
            }
        }
    }

    /// Names the source of the files, for the log.
    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Embedded if is_embedded() => "built in".to_owned(),
            Self::Embedded => "none: build it with `make page`".to_owned(),
            Self::Directory { dir, .. } => dir.display().to_string(),
        }
    }

    /// Serves the file that `request` asks for.
    pub(crate) async fn serve(&self, request: Request) -> Response {
        if !matches!(*request.method(), Method::GET | Method::HEAD) {
            let error =
                ApiError::new(StatusCode::METHOD_NOT_ALLOWED, "only GET and HEAD are served here");
            return ([(ALLOW, "GET, HEAD")], error).into_response();
        }
        let path = request.uri().path().to_owned();
        // Hidden files are not part of the dashboard, and `..` would lead out of its directory.
        let is_hidden = path.split('/').any(|name| name.starts_with('.'));
        if is_hidden || path == "/api" || path.starts_with("/api/") {
            return ApiError::no_such_path(&path).into_response();
        }
        let mut response = match self {
            Self::Embedded => serve_embedded(&path, request.headers()),
            Self::Directory { files, .. } => serve_from_dir(files.as_ref().clone(), request).await,
        };
        if response.status() == StatusCode::NOT_FOUND {
            return match &*path {
                "/" | "/index.html" => Html(NO_DASHBOARD).into_response(),
                _ => ApiError::no_such_path(&path).into_response(),
            };
        }
        if response.status().is_success() || response.status() == StatusCode::NOT_MODIFIED {
            let caching = if path.starts_with(HASHED) { FOR_A_YEAR } else { REVALIDATE };
            response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(caching));
        }
        response
    }
}

async fn serve_from_dir(mut files: ServeDir, request: Request) -> Response {
    match files.try_call(request).await {
        Ok(response) => response.map(Body::new),
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            StatusCode::NOT_FOUND.into_response()
        }
        Err(error) => {
            tracing::warn!(%error, "cannot read a file of the dashboard");
            ApiError::internal().into_response()
        }
    }
}

/// The built dashboard. Release builds embed it, and debug builds read it from the directory that
/// `build.rs` names.
#[derive(RustEmbed)]
#[folder = "$RESOURCES_PAGE"]
struct Dist;

/// Whether this program was built with the dashboard.
fn is_embedded() -> bool {
    Dist::get("index.html").is_some()
}

/// Serves the built-in file at `path`, or an empty 404.
fn serve_embedded(path: &str, headers: &HeaderMap) -> Response {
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
