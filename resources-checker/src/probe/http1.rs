//! Writes HTTP/1 requests and reads their responses.
//!
//! No HTTP library is used here. Libraries parse strictly because they reuse connections, whereas a
//! check must accept everything that curl and browsers accept.

use std::io::ErrorKind;

use hyper::header::{self, HeaderName, HeaderValue};
use hyper::{HeaderMap, Method};
use tokio::io::{AsyncBufRead, AsyncBufReadExt as _, AsyncReadExt as _};

use super::budget::{Lease, make_room};
use super::tls_error::connection_status;
use super::trace::{failed, failed_as};
use crate::outcome::{CauseKind, Status};

/// The size limit of the headers, including those of interim responses. curl has the same limit.
const MAX_HEAD_BYTES: usize = 300 * 1024;

/// The size limit of a chunk's header line, including its extensions.
const MAX_CHUNK_LINE_BYTES: usize = 16 * 1024;

/// A line is read in pieces of this size, so that a long one is in the lease before it ends.
const PIECE_BYTES: usize = 16 * 1024;

/// The memory that a header takes in addition to its text.
const HEADER_OVERHEAD_BYTES: usize = 200;

/// The headers that a check needs. All others are dropped.
const KEPT: [&str; 9] = [
    "content-encoding",
    "content-length",
    "content-type",
    "location",
    "proxy-status",
    "server",
    "set-cookie",
    "transfer-encoding",
    "x-squid-error",
];

pub(crate) trait Input: AsyncBufRead + Unpin + Send {}

impl<T: AsyncBufRead + Unpin + Send> Input for T {}

pub(crate) fn request(method: &Method, target: &str, headers: &HeaderMap, body: &[u8]) -> Vec<u8> {
    let mut bytes = format!("{method} {target} HTTP/1.1\r\n").into_bytes();
    for (name, value) in headers {
        // Capitalise the name, as in `Content-Type`, because some embedded devices do not
        // understand it in lower case.
        let mut previous = b'-';
        for byte in name.as_str().bytes() {
            bytes.push(if previous == b'-' { byte.to_ascii_uppercase() } else { byte });
            previous = byte;
        }
        bytes.extend([b": ", value.as_bytes(), b"\r\n"].into_iter().flatten());
    }
    [&bytes, &b"\r\n"[..], body].concat()
}

pub(crate) struct Head {
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
}

impl Head {
    /// Reads the status and the headers. Skips interim responses, and reads nothing of the body.
    pub(crate) async fn read(from: &mut impl Input, lease: &Lease) -> Result<Self, Status> {
        // Reject other protocols early, as they may never send a line ending.
        let start = from.fill_buf().await.or_else(|error| nothing_at_end(&error))?;
        if !start.trim_ascii_start().iter().zip(b"HTTP/").all(|(a, b)| a.eq_ignore_ascii_case(b)) {
            return Err(not_http());
        }
        let mut budget = MAX_HEAD_BYTES;
        loop {
            let first = line(from, &mut budget, lease).await?.ok_or_else(no_response)?;
            if first.trim_ascii().is_empty() {
                continue;
            }
            let status = status_of(&first).ok_or_else(not_http)?;
            let mut lines: Vec<Vec<u8>> = Vec::new();
            while let Some(line) = line(from, &mut budget, lease).await?.filter(|it| !it.is_empty())
            {
                lease.add(line.len() + HEADER_OVERHEAD_BYTES)?;
                match lines.last_mut() {
                    Some(folded) if matches!(line[0], b' ' | b'\t') => folded.extend(line),
                    _ => lines.push(line),
                }
            }
            if status >= 200 || status == 101 {
                let headers = lines.iter().filter_map(|line| header_of(line)).collect();
                return Ok(Self { status, headers });
            }
        }
    }

    /// The comma-separated values of a header, in lower case.
    pub(crate) fn list(&self, name: HeaderName) -> impl DoubleEndedIterator<Item = String> {
        let lines = self.headers.get_all(name).into_iter().filter_map(|it| it.to_str().ok());
        lines.flat_map(|line| line.split(',')).map(|it| it.trim().to_ascii_lowercase())
    }

    /// Reads the body that follows this head into `body`, up to its limit.
    pub(crate) async fn read_body(
        &self,
        method: &Method,
        from: &mut impl Input,
        body: &mut Body,
        lease: &Lease,
    ) -> Result<(), Status> {
        if method == Method::HEAD || matches!(self.status, 101 | 204 | 304) {
            return Ok(());
        }
        let incomplete = || failed("body incomplete");
        if self.list(header::TRANSFER_ENCODING).any(|it| it == "chunked") {
            return body.read_chunks(from, lease).await.ok_or_else(incomplete);
        }
        let lengths = || self.list(header::CONTENT_LENGTH).filter_map(|it| it.parse::<u64>().ok());
        let length = lengths().next();
        if lengths().any(|other| Some(other) != length) {
            return Err(failed("the response has conflicting Content-Length headers"));
        }
        match (body.read(from, length.unwrap_or(u64::MAX), lease).await, length) {
            // A body without a length must end with an orderly close, as a reset may have truncated
            // it.
            (Ok(()), _) | (Err(ErrorKind::UnexpectedEof), None) => Ok(()),
            (Err(_), _) => Err(incomplete()),
        }
    }
}

pub(crate) fn no_response() -> Status {
    failed_as(CauseKind::NoResponse, "connection closed without a response")
}

fn not_http() -> Status {
    failed_as(CauseKind::NotHttp, "the response is not HTTP/1")
}

/// Treats an unexpected end as an empty read, because embedded devices close the connection without
/// TLS's close_notify.
fn nothing_at_end<T: Default>(error: &std::io::Error) -> Result<T, Status> {
    if error.kind() == ErrorKind::UnexpectedEof {
        Ok(T::default())
    } else {
        Err(connection_status(error))
    }
}

/// Reads a line of at most `budget` bytes, and subtracts its length. Returns it without its ending,
/// or `None` if the connection was closed before it began.
async fn line(
    from: &mut impl Input,
    budget: &mut usize,
    lease: &Lease,
) -> Result<Option<Vec<u8>>, Status> {
    let mut line = Vec::new();
    loop {
        let read = from.take(PIECE_BYTES.min(*budget) as u64).read_until(b'\n', &mut line).await;
        let count = read.or_else(|error| nothing_at_end(&error))?;
        *budget -= count;
        if count < PIECE_BYTES || line.ends_with(b"\n") {
            break;
        }
        lease.add(count)?;
    }
    match line.pop() {
        Some(b'\n') => {
            while line.pop_if(|byte| *byte == b'\r').is_some() {}
            Ok(Some(line))
        }
        _ if *budget == 0 => Err(failed("headers too large")),
        Some(_) => Err(no_response()),
        None => Ok(None),
    }
}

fn status_of(line: &[u8]) -> Option<u16> {
    let mut words = line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
    words.next()?.get(..5).filter(|name| name.eq_ignore_ascii_case(b"HTTP/"))?;
    let digits = words.next()?.split(|byte| !byte.is_ascii_digit()).next()?;
    str::from_utf8(digits).ok()?.parse().ok().filter(|status| (100..=999).contains(status))
}

fn header_of(line: &[u8]) -> Option<(HeaderName, HeaderValue)> {
    let (name, value) = line.split_at(line.iter().position(|byte| *byte == b':')?);
    let name = KEPT.iter().find(|it| name.trim_ascii().eq_ignore_ascii_case(it.as_bytes()))?;
    Some((HeaderName::from_static(name), HeaderValue::from_bytes(value[1..].trim_ascii()).ok()?))
}

/// A body that is read up to a size limit.
pub(crate) struct Body {
    pub(crate) limit: usize,
    /// The bytes read; `None` if they are only counted.
    pub(crate) kept: Option<Vec<u8>>,
    /// The number of bytes read. It exceeds `limit` if the body does.
    pub(crate) count: usize,
}

impl Body {
    async fn read(
        &mut self,
        from: &mut impl Input,
        length: u64,
        lease: &Lease,
    ) -> Result<(), ErrorKind> {
        let mut from = from.take(length);
        while from.limit() > 0 && self.count <= self.limit {
            let data = from.fill_buf().await.map_err(|error| error.kind())?;
            let count = data.len();
            if count == 0 {
                return Err(ErrorKind::UnexpectedEof);
            }
            if let Some(kept) = &mut self.kept {
                lease.add(count).map_err(|_| ErrorKind::OutOfMemory)?;
                make_room(kept, count);
                kept.extend_from_slice(&data[..count.min(self.limit - self.count)]);
            }
            self.count += count;
            from.consume(count);
        }
        Ok(())
    }

    /// Reads a chunked body, without waiting for the trailers.
    async fn read_chunks(&mut self, from: &mut impl Input, lease: &Lease) -> Option<()> {
        while self.count <= self.limit {
            let (mut budget, mut size) = (MAX_CHUNK_LINE_BYTES, Vec::new());
            while size.is_empty() {
                size = line(from, &mut budget, lease).await.ok()??;
            }
            let digits = size.split(|byte| *byte == b';').next()?.trim_ascii();
            match u64::from_str_radix(str::from_utf8(digits).ok()?, 16).ok()? {
                0 => break,
                length => self.read(from, length, lease).await.ok()?,
            }
        }
        Some(())
    }
}
