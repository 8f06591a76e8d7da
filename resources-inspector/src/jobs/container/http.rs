//! A minimal HTTP client for an engine's Unix socket, with limits on time and size.
//!
//! The workspace's other clients need an async runtime, or would bring TCP and TLS into a root
//! program that must have no network.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::os::unix::net::UnixStream;
use std::time::{Duration, Instant};

use rustix::event::{PollFd, PollFlags, Timespec, poll};

use super::socket::Socket;

/// The timeout for a complete response.
pub(super) const TIMEOUT: Duration = Duration::from_secs(15);

/// The size limit of a header line.
const MAX_LINE: u64 = 8192;

#[derive(Debug)]
pub(super) struct Connection {
    reader: BufReader<Timed>,
    /// The size limit of one line in a stream.
    max_bytes: u64,
}

impl Connection {
    pub(super) fn open(socket: &Socket) -> io::Result<Self> {
        let timed = Timed { stream: socket.connect(TIMEOUT)?, end: Instant::now() };
        Ok(Self { reader: BufReader::new(timed), max_bytes: socket.max_bytes() })
    }

    /// Sends a request. An endless response needs `version` 1.0, with which it is not chunked and
    /// can be read with [`line`](Self::line).
    pub(super) fn send(&mut self, path: &str, version: &str) -> io::Result<()> {
        let request = format!("GET {path} HTTP/{version}\r\nHost: localhost\r\n\r\n");
        self.reader.get_mut().stream.write_all(request.as_bytes())
    }

    /// Whether there is something to read, or the connection has ended, within `wait`.
    pub(super) fn is_ready(&self, wait: Duration) -> bool {
        let waits = &mut [PollFd::new(&self.reader.get_ref().stream, PollFlags::IN)];
        !self.reader.buffer().is_empty()
            || poll(waits, Timespec::try_from(wait).ok().as_ref()) == Ok(1)
    }

    /// The incoming bytes, until `timeout` has passed.
    pub(super) fn reader(&mut self, timeout: Duration) -> impl BufRead {
        self.reader.get_mut().end = Instant::now() + timeout;
        &mut self.reader
    }

    /// Reads the next line, or returns `None` if none begins within `wait`.
    pub(super) fn line(&mut self, wait: Duration) -> io::Result<Option<Vec<u8>>> {
        if !self.is_ready(wait) {
            return Ok(None);
        }
        let (mut line, max_bytes) = (Vec::new(), self.max_bytes);
        self.reader(TIMEOUT).take(max_bytes).read_until(b'\n', &mut line)?;
        line.ends_with(b"\n").then_some(Some(line)).ok_or_else(cut_off)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct HttpResponse<B = Vec<u8>> {
    pub(super) status: u16,
    /// The newest version of Docker's API that the engine supports, such as `1.41`.
    pub(super) api_version: Option<String>,
    pub(super) body: B,
}

impl<B: Write> HttpResponse<B> {
    /// Reads a response, and writes its content to `body`.
    pub(super) fn read(mut reader: impl BufRead, mut body: B) -> io::Result<Self> {
        let reader = &mut reader;
        let no_http = || io::Error::other("its response is not HTTP");
        let first = line(reader)?;
        let status = first.strip_prefix("http/").and_then(|rest| rest.get(4..7)?.parse().ok());
        let (status, mut api_version) = (status.ok_or_else(no_http)?, None);
        let (mut length, mut has_chunks) = (None, false);
        while let Some((name, value)) = line(reader)?.split_once(':') {
            match name {
                "content-length" => length = Some(value.trim().parse().map_err(|_| no_http())?),
                "transfer-encoding" => has_chunks = true,
                "api-version" if value.bytes().all(|byte| b" .0123456789".contains(&byte)) => {
                    api_version = value.split_whitespace().next().map(str::to_owned);
                }
                _ => {}
            }
        }
        match length {
            _ if has_chunks => loop {
                let length = u64::from_str_radix(&line(reader)?, 16).map_err(|_| no_http())?;
                append(reader, length, &mut body)?;
                line(reader)?;
                if length == 0 {
                    break;
                }
            },
            Some(length) => append(reader, length, &mut body)?,
            None => drop(io::copy(reader, &mut body)?),
        }
        Ok(Self { status, api_version, body })
    }
}

/// Reads a line, trims it, and converts it to lower case.
fn line(reader: &mut impl BufRead) -> io::Result<String> {
    let mut line = Vec::new();
    reader.take(MAX_LINE).read_until(b'\n', &mut line)?;
    let line = line.strip_suffix(b"\n").ok_or_else(cut_off)?;
    Ok(String::from_utf8_lossy(line.trim_ascii()).to_ascii_lowercase())
}

fn append(reader: &mut impl BufRead, length: u64, body: &mut impl Write) -> io::Result<()> {
    if io::copy(&mut reader.take(length), body)? == length { Ok(()) } else { Err(cut_off()) }
}

fn cut_off() -> io::Error {
    io::Error::other("its response is cut off, or too large")
}

/// A connection whose reads end at a deadline, however slowly the bytes arrive.
#[derive(Debug)]
struct Timed {
    stream: UnixStream,
    end: Instant,
}

impl Read for Timed {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        let late = || io::Error::new(io::ErrorKind::TimedOut, "no response within 15 s");
        let left = self.end.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(late());
        }
        self.stream.set_read_timeout(Some(left))?;
        let read = self.stream.read(bytes);
        read.map_err(|error| if error.kind() == io::ErrorKind::WouldBlock { late() } else { error })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_response_ends_by_its_length_or_its_chunks_and_is_never_used_in_part() {
        for rest in [
            "Content-Length: 3\r\n\r\nabc",
            "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n2\r\nbc\r\n0\r\n\r\n",
        ] {
            let response = format!("HTTP/1.1 200 OK\r\n{rest}");
            let two = response.repeat(2);
            let mut bytes = two.as_bytes();
            for _ in 0..2 {
                assert_eq!(
                    HttpResponse::read(&mut bytes, Vec::new()).unwrap(),
                    HttpResponse { status: 200, api_version: None, body: b"abc".into() }
                );
            }
            assert!(
                (0..response.len()).all(|cut| HttpResponse::read(
                    &response.as_bytes()[..cut],
                    Vec::new()
                )
                .is_err())
            );
        }
    }

    #[test]
    fn a_version_is_taken_only_if_it_is_safe_in_a_path() {
        for (text, expected) in [("1.41", Some("1.41")), ("1/../x", None), ("", None)] {
            let response = format!("HTTP/1.1 200 OK\r\nAPI-Version: {text}\r\n\r\n");
            let response = HttpResponse::read(response.as_bytes(), io::sink()).unwrap();
            assert_eq!(response.api_version.as_deref(), expected);
        }
    }

    #[test]
    fn a_header_line_of_a_hundred_times_the_limit_is_an_error() {
        let response = format!("HTTP/1.1 200 OK\r\nA: {}\r\n\r\n", "a".repeat(100 * 8192));
        assert!(HttpResponse::read(response.as_bytes(), io::sink()).is_err());
    }
}
