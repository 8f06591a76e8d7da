//! Converts an uploaded file of another monitoring tool to checks and jobs
//! (`/api/v1/check-import`).
//!
//! Nothing is stored here. The dashboard saves the result like any other setting, so the same
//! restrictions apply.

use std::io;
use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::http::StatusCode;
use futures_util::StreamExt as _;
use resources_import::{Converted, Entry, Page, Upload};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::request::Context;
use super::run_blocking;
use crate::error::{ApiError, ApiResult};
use crate::protocol::{CheckImport, ImportedEntry, ImportedPage};

pub(crate) const PATH: &str = "/api/v1/check-import";

/// How long an upload may send nothing.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

/// Allows one upload at a time, because each takes space in the temporary directory. A concurrent
/// upload is rejected.
static UPLOADS: Semaphore = Semaphore::const_new(1);

pub(super) async fn convert(cx: Context, body: Body) -> ApiResult<Json<CheckImport>> {
    cx.require_editing()?;
    let busy = |_| ApiError::unavailable("another import is in progress; try again");
    let permit = UPLOADS.try_acquire().map_err(busy)?;
    let upload = receive(body).await?;
    // Move the permit into the thread. If the browser disconnects, this handler is dropped, but the
    // conversion continues and must still block other uploads.
    let converted = run_blocking(move || (upload.convert(), permit).0).await?;
    let Converted { tool, entries, pages, general_notes, variables, left_out, .. } =
        converted.map_err(ApiError::bad_request)?;
    let entry = |Entry { kind, name, title, table, notes, .. }| ImportedEntry {
        kind: kind.key().into(),
        name,
        title,
        table,
        notes,
    };
    Ok(Json(CheckImport {
        tool: tool.into(),
        entries: entries.into_iter().map(entry).collect(),
        pages: pages
            .into_iter()
            .map(|Page { name, table, notes, .. }| ImportedPage { name, table, notes })
            .collect(),
        left_out,
        notes: general_notes,
        variables: variables.into_iter().collect(),
    }))
}

/// Streams the request body into a temporary file.
async fn receive(body: Body) -> ApiResult<Upload> {
    let unwritable = |error: io::Error| {
        ApiError::unavailable(format!(
            "cannot store the upload in the temporary directory: {error}; use `resources check import`"
        ))
    };
    let stalled =
        |_| ApiError::new(StatusCode::REQUEST_TIMEOUT, "the upload has stalled; try again");
    // Only a client whose upload was cut at the limit is still there to read this error.
    let incomplete = |_| ApiError::too_large(Upload::MAX_BYTES);
    let mut upload = run_blocking(Upload::new).await?.map_err(unwritable)?;
    let mut pieces = body.into_data_stream();
    while let Some(piece) = timeout(IDLE_TIMEOUT, pieces.next()).await.map_err(stalled)? {
        let piece = piece.map_err(incomplete)?;
        upload = run_blocking(move || upload.append(&piece)).await?.map_err(unwritable)?;
    }
    Ok(upload)
}

#[cfg(test)]
pub(super) fn describe() -> crate::operation::Operation {
    crate::operation::Operation::new("Convert the checks and jobs of another tool.")
        .details(
            "The body is the file itself: the `kuma.db` of Uptime Kuma, the YAML of Gatus, \
             or the JSON list of healthchecks. Nothing is stored, and no check is run. To \
             save the result, send the `table` of each entry to `POST \
             /api/v1/settings/{part}/changes`.",
        )
        .upload()
        .json::<CheckImport>(200, "The checks and jobs, with their notes.")
        .status(400, "The file has an unknown format, or is a text file larger than 2 MiB.")
        .status(408, "The upload stalled for 30 s.")
        .status(413, "The file is larger than 256 MiB.")
        .status(423, "Editing is locked.")
        .status(503, "Another import is in progress, or the temporary directory is full.")
}
