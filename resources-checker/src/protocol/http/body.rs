//! Reads a response body up to its size limit. If the check has conditions on the body,
//! decompresses and decodes it, and tests them.

use std::io::Read;
use std::sync::Arc;

use flate2::bufread::{DeflateDecoder, GzDecoder, ZlibDecoder};
use hyper::Method;
use hyper::header::{CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, TRANSFER_ENCODING};

use super::charset;
use crate::outcome::Status;
use crate::probe::budget::{Lease, make_room, slow_search};
use crate::probe::content::{Content, search};
use crate::probe::http1::{Body, Head, Input};
use crate::probe::trace::{Phase, Trace, failed, unknown};

/// The known content codings. As in browsers, other names are ignored, since servers also write
/// `identity`, `none` or a charset there.
const CODINGS: [&str; 6] = ["gzip", "x-gzip", "deflate", "br", "zstd", "compress"];

/// The prefixes of the media types of endless streams, such as radios, cameras and event feeds.
const STREAMS: [&str; 5] =
    ["audio/", "video/", "application/ogg", "multipart/x-mixed-replace", "text/event-stream"];

/// The maximum number of compression layers that are unpacked.
const MAX_CODINGS: usize = 3;

/// This much is decompressed at a time, before it is added to the lease.
const PIECE_BYTES: usize = 32 * 1024;

pub(super) async fn evaluate(
    head: Head,
    method: &Method,
    from: &mut impl Input,
    content: &Arc<Content>,
    trace: &mut Trace,
) -> Result<(), Status> {
    let content_type = head.headers.get_all(CONTENT_TYPE).iter().next_back();
    let content_type = content_type.map_or(&[][..], |it| it.as_bytes());
    let has_length = head.headers.contains_key(CONTENT_LENGTH);
    // For an endless stream, the first byte is enough to show that it works.
    let is_endless = !has_length && is_stream(content_type) && !content.is_examined();
    let limit = if is_endless { 0 } else { content.max_bytes };
    let is_kept = content.is_examined() || trace.download.is_some();
    let mut body = Body { limit, kept: is_kept.then(Vec::new), count: 0 };
    trace.begin(Phase::Transfer);
    if !has_length {
        trace.timeout_status =
            Some(failed("timed out reading the body; if it has no end, lower `max_body`"));
    }
    head.read_body(method, from, &mut body, &trace.lease).await?;
    trace.end();
    let mut is_cut = body.count > limit;
    let rest = if is_cut { ", and left the rest" } else { "" };
    trace.step(format!("read {} bytes of the body{rest}", body.count.min(limit)));
    let Some(mut body) = body.kept else { return Ok(()) };
    if let Some(download) = &mut trace.download {
        *download = body;
        return Ok(());
    }
    trace.timeout_status = Some(slow_search());
    let codings = head.list(CONTENT_ENCODING).chain(head.list(TRANSFER_ENCODING)).rev();
    let codings = codings.filter(|it| CODINGS.contains(&&**it) && !body.is_empty());
    let codings: Vec<_> = codings.take(MAX_CODINGS + 1).collect();
    let is_quick = codings.is_empty() && content.is_quick(&body);
    let (content, content_type) = (Arc::clone(content), content_type.to_vec());
    let mismatch = search(is_quick, &trace.lease, move |lease| {
        for (layer, coding) in codings.iter().enumerate() {
            let is_gzip = coding.ends_with("gzip");
            if layer == MAX_CODINGS || !(is_gzip || coding == "deflate") {
                return Err(unknown(format!(
                    "the checker cannot decompress {coding}; set the header Accept-Encoding to gzip"
                )));
            }
            let unpacked = unpack(&body, is_gzip, is_cut, limit, lease)?;
            lease.remove(body.len());
            (body, is_cut) =
                unpacked.ok_or_else(|| failed(format!("body is not valid {coding}")))?;
        }
        content.mismatch(&charset::to_utf8(body, &content_type, is_cut, lease)?, is_cut, lease)
    });
    let Some(mut mismatch) = mismatch.await? else { return Ok(()) };
    mismatch.cause = format!("status {}, but {}", head.status, mismatch.cause);
    Err(mismatch.report(trace))
}

fn is_stream(content_type: &[u8]) -> bool {
    let content_type = content_type.to_ascii_lowercase();
    STREAMS.iter().any(|begin| content_type.starts_with(begin.as_bytes()))
}

/// Decompresses `packed`, up to `limit` bytes of output. `is_cut` means that `packed` was itself
/// truncated. Returns the output and whether it is incomplete, or `None` if the data is invalid.
pub(crate) fn unpack(
    mut packed: &[u8],
    is_gzip: bool,
    is_cut: bool,
    limit: usize,
    lease: &Lease,
) -> Result<Option<(Vec<u8>, bool)>, Status> {
    let mut body = Vec::new();
    let is_valid = loop {
        let decoder: Box<dyn Read> = match *packed {
            _ if is_gzip => Box::new(GzDecoder::new(&mut packed)),
            [a, b, ..] if a & 15 == 8 && u16::from_be_bytes([a, b]).is_multiple_of(31) => {
                Box::new(ZlibDecoder::new(&mut packed))
            }
            // Some servers omit the zlib header.
            _ => Box::new(DeflateDecoder::new(&mut packed)),
        };
        let mut decoder = decoder.take((limit + 1 - body.len()) as u64);
        let read = loop {
            let before = body.len();
            // One byte more lets `read_to_end` find the end of the piece without growing.
            make_room(&mut body, PIECE_BYTES + 1);
            let read = decoder.by_ref().take(PIECE_BYTES as u64).read_to_end(&mut body);
            lease.add(body.len() - before)?;
            if !matches!(read, Ok(PIECE_BYTES)) {
                break read;
            }
        };
        drop(decoder);
        // Continue only if another gzip member follows. Anything else, such as stray output from a
        // script on the server, is ignored.
        if read.is_err() || body.len() > limit || !packed.starts_with(&[0x1f, 0x8b]) {
            break read.is_ok();
        }
    };
    let is_cut = is_cut || body.len() > limit;
    body.truncate(limit);
    Ok((is_valid || is_cut).then_some((body, is_cut)))
}
