//! Reads the body of an answer up to its limit, and keeps it only if it is examined.

use std::io::Read as _;
use std::sync::Arc;

use flate2::read::MultiGzDecoder;
use http_body_util::BodyExt as _;
use hyper::Response;
use hyper::body::Incoming;
use hyper::header::CONTENT_ENCODING;

use crate::outcome::Status;
use crate::probe::content::Content;
use crate::probe::trace::{Phase, Trace, failed, unknown};

pub(super) async fn judge(
    response: Response<Incoming>,
    content: &Arc<Content>,
    trace: &mut Trace,
) -> Result<(), Status> {
    let (head, mut incoming) = response.into_parts();
    let encoding = head.headers.get(CONTENT_ENCODING).map(|it| it.as_bytes().to_ascii_lowercase());
    let ends_with_connection = !head.headers.contains_key(hyper::header::CONTENT_LENGTH)
        && !head.headers.contains_key(hyper::header::TRANSFER_ENCODING);
    drop(head);
    let (limit, mut body, mut count) = (content.max_bytes, Vec::new(), 0);
    trace.begin(Phase::Transfer);
    while count <= limit {
        let data = match incoming.frame().await {
            Some(Ok(frame)) => frame.into_data().unwrap_or_default(),
            // Small devices end such a body without the closing message of TLS.
            Some(Err(error)) if ends_with_connection && is_end(&error) => break,
            Some(Err(_)) => return Err(failed("body incomplete")),
            None => break,
        };
        count += data.len();
        if content.is_examined() {
            body.extend_from_slice(&data[..data.len().min(limit - body.len())]);
        }
    }
    drop(incoming);
    trace.end();
    let mut is_cut = count > limit;
    let rest = if is_cut { ", and left the rest" } else { "" };
    trace.step(format!("read {} bytes of the body{rest}", count.min(limit)));
    if !content.is_examined() {
        return Ok(());
    }
    trace.awaited = Some(unknown("the search in the body took too long; lower `max_body`"));
    match encoding.as_deref() {
        Some(b"gzip" | b"x-gzip") => {
            let unpacked = tokio::task::spawn_blocking(move || unpack(&body, is_cut, limit)).await;
            (body, is_cut) =
                unpacked.ok().flatten().ok_or_else(|| failed("body is no valid gzip"))?;
        }
        Some(b"br" | b"zstd" | b"deflate" | b"compress") => {
            return Err(unknown("the body is compressed, and not with gzip; set Accept-Encoding"));
        }
        _ => {}
    }
    content.examine(body, is_cut).await?.1.map_or(Ok(()), |miss| Err(miss.report(trace)))
}

fn is_end(error: &hyper::Error) -> bool {
    let source =
        std::error::Error::source(error).and_then(|it| it.downcast_ref::<std::io::Error>());
    source.is_some_and(|error| error.kind() == std::io::ErrorKind::UnexpectedEof)
}

/// The first `limit` bytes of the content, and whether there are more.
pub(in crate::probe) fn unpack(
    packed: &[u8],
    is_cut: bool,
    limit: usize,
) -> Option<(Vec<u8>, bool)> {
    let mut body = Vec::new();
    let read = MultiGzDecoder::new(packed).take(limit as u64 + 1).read_to_end(&mut body);
    let is_cut = is_cut || body.len() > limit;
    body.truncate(limit);
    (read.is_ok() || is_cut).then_some((body, is_cut))
}
