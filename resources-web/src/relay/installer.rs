//! Forwards a host's request for the installer to the `resources host add` that waits on the hub.
//!
//! Only the query is forwarded, and only the body is returned. Neither is secret, and the host
//! verifies the body, so plain HTTP is enough.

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

/// How long `resources host add` may take to respond. It may have to compress the tracker, or
/// change credentials at the broker.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(100);

const MAX_HEAD_BYTES: u64 = 1024;

/// Limits concurrent downloads, so that they cannot use up the connections that the dashboard
/// needs. Further downloads get 503.
static PERMITS: Semaphore = Semaphore::const_new(16);

pub(crate) async fn fetch(target: &RelayTarget, query: &str, slot: Slot) -> ApiResult {
    let busy = |_| ApiError::unavailable("too many installers are being fetched; try again");
    let permit = PERMITS.try_acquire().map_err(busy)?;
    let body = timeout(RESPONSE_TIMEOUT, request_installer(target, query))
        .await
        .ok()
        .flatten()
        .ok_or_else(|| {
            ApiError::not_found(
                "no `resources host add --via` waits on the hub; run it again there",
            )
        })?;
    // The body needs no timeout, because the server closes every connection after its maximum
    // lifetime.
    let chunks = try_unfold((body, slot, permit), async |(mut body, slot, permit)| {
        let chunk = Bytes::copy_from_slice(body.fill_buf().await?);
        body.consume(chunk.len());
        Ok::<_, std::io::Error>((!chunk.is_empty()).then_some((chunk, (body, slot, permit))))
    });
    // Never serve the body as HTML. Any local user on the hub could listen on the installer's port
    // and choose this body. As HTML, it could run scripts in the dashboard's origin.
    Ok(([(CONTENT_TYPE, "application/octet-stream")], Body::from_stream(chunks)).into_response())
}

/// Sends the request, and returns the connection positioned at the body of a 200 response. `query`
/// comes from a valid URI, so it has no space or line break that could inject headers.
async fn request_installer(target: &RelayTarget, query: &str) -> Option<BufReader<TcpStream>> {
    let mut tcp = BufReader::new(connect(target).await.ok()?);
    tcp.write_all(format!("GET /?{query} HTTP/1.0\r\n\r\n").as_bytes()).await.ok()?;
    let (mut head, mut limited) = (String::new(), (&mut tcp).take(MAX_HEAD_BYTES));
    while !head.ends_with("\r\n\r\n") {
        limited.read_line(&mut head).await.ok().filter(|count| *count > 0)?;
    }
    head.starts_with("HTTP/1.0 200 ").then_some(tcp)
}
