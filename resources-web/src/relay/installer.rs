//! Passes a machine's request on to the `resources host add` that waits on the hub.
//!
//! Only the query goes there, and only the body comes back. Neither is secret, and the machine checks
//! the body, so plain HTTP is enough.

use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse as _;
use futures_util::stream::try_unfold;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::connect;
use super::slots::Slot;
use crate::config::RelayTarget;
use crate::error::{ApiError, ApiResult};

/// How long `host add` may take to answer: it compresses the tracker, or changes a login.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(100);

const MAX_HEAD_BYTES: u64 = 1024;

/// Requests at a time; further ones are refused. They must leave connections for the page.
static PERMITS: Semaphore = Semaphore::const_new(16);

pub(crate) async fn fetch(target: &RelayTarget, query: &str, slot: Slot) -> ApiResult {
    let busy = |_| ApiError::unavailable("too many installers are being fetched; try again");
    let permit = PERMITS.try_acquire().map_err(busy)?;
    let body = timeout(RESPONSE_TIMEOUT, request_installer(target, query))
        .await
        .ok()
        .flatten()
        .ok_or_else(|| {
            ApiError::missing("no `resources host add --via` waits on the hub; run it again there")
        })?;
    // The server ends a connection whose answer takes too long.
    let chunks = try_unfold((body, slot, permit), async |(mut body, slot, permit)| {
        let chunk = Bytes::copy_from_slice(body.fill_buf().await?);
        body.consume(chunk.len());
        Ok::<_, std::io::Error>((!chunk.is_empty()).then_some((chunk, (body, slot, permit))))
    });
    // Never a page: any user of the hub could listen on that port.
    Ok(([(CONTENT_TYPE, "application/octet-stream")], Body::from_stream(chunks)).into_response())
}

/// The connection at the beginning of the answer's body. `query` is of a valid URI, so it has no blank
/// and no line end.
async fn request_installer(target: &RelayTarget, query: &str) -> Option<BufReader<TcpStream>> {
    let mut tcp = BufReader::new(connect(target).await.ok()?);
    tcp.write_all(format!("GET /?{query} HTTP/1.0\r\n\r\n").as_bytes()).await.ok()?;
    let (mut head, mut limited) = (String::new(), (&mut tcp).take(MAX_HEAD_BYTES));
    while !head.ends_with("\r\n\r\n") {
        limited.read_line(&mut head).await.ok().filter(|count| *count > 0)?;
    }
    head.starts_with("HTTP/1.0 200 ").then_some(tcp)
}
