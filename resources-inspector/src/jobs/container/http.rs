//! A minimal HTTP client for an engine's Unix socket, with limits on time and size.
//!
//! The workspace's other clients need an async runtime, or would bring TCP and TLS into a root
//! program that must have no network.

use std::io::{self, BufRead, BufReader, Read, Write as _};
use std::os::unix::net::UnixStream;
use std::time::{Duration, Instant};

use super::socket::Socket;

/// The timeout for a complete response.
const TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Debug)]
pub(super) struct Connection {
    reader: BufReader<Timed>,
    /// The part of a line that had arrived when the last wait timed out.
    line: Vec<u8>,
    /// The size limit of a response, and of one line in a stream.
    max_bytes: u64,
}

impl Connection {
    pub(super) fn open(socket: &Socket) -> io::Result<Self> {
        let timed = Timed { stream: socket.connect(TIMEOUT)?, end: Instant::now() };
        Ok(Self { reader: BufReader::new(timed), line: Vec::new(), max_bytes: socket.max_bytes() })
    }

    pub(super) fn get(&mut self, path: &str) -> io::Result<HttpResponse> {
        self.send(path, "1.1")?;
        self.reader.get_mut().end = Instant::now() + TIMEOUT;
        HttpResponse::read((&mut self.reader).take(self.max_bytes))
    }

    /// Requests an endless response, to be read with [`line`](Self::line). It uses HTTP/1.0, so the
    /// response is not chunked.
    pub(super) fn stream(&mut self, path: &str) -> io::Result<()> {
        self.send(path, "1.0")
    }

    /// Reads the next line, or returns `None` at the deadline `end`.
    pub(super) fn line(&mut self, end: Instant) -> io::Result<Option<Vec<u8>>> {
        self.reader.get_mut().end = end;
        let remaining = self.max_bytes.saturating_sub(self.line.len() as u64);
        match (&mut self.reader).take(remaining).read_until(b'\n', &mut self.line) {
            Ok(_) if self.line.ends_with(b"\n") => Ok(Some(std::mem::take(&mut self.line))),
            Ok(_) => Err(cut_off()),
            Err(error) if error.kind() == io::ErrorKind::TimedOut => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn send(&mut self, path: &str, version: &str) -> io::Result<()> {
        let request = format!("GET {path} HTTP/{version}\r\nHost: localhost\r\n\r\n");
        self.reader.get_mut().stream.write_all(request.as_bytes())
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct HttpResponse {
    pub(super) status: u16,
    pub(super) body: Vec<u8>,
}

impl HttpResponse {
    pub(super) fn read(mut reader: impl BufRead) -> io::Result<Self> {
        let reader = &mut reader;
        let no_http = || io::Error::other("its response is not HTTP");
        let first = line(reader)?;
        let status = first.strip_prefix("http/").and_then(|rest| rest.get(4..7)?.parse().ok());
        let (status, mut body) = (status.ok_or_else(no_http)?, Vec::new());
        let (mut length, mut has_chunks) = (None, false);
        while let Some((name, value)) = line(reader)?.split_once(':') {
            match name {
                "content-length" => length = Some(value.trim().parse().map_err(|_| no_http())?),
                "transfer-encoding" => has_chunks = true,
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
            None => drop(reader.read_to_end(&mut body)?),
        }
        Ok(Self { status, body })
    }
}

/// Reads a line, trims it, and converts it to lower case.
fn line(reader: &mut impl BufRead) -> io::Result<String> {
    let mut line = Vec::new();
    reader.read_until(b'\n', &mut line)?;
    let line = line.strip_suffix(b"\n").ok_or_else(cut_off)?;
    Ok(String::from_utf8_lossy(line.trim_ascii()).to_ascii_lowercase())
}

fn append(reader: &mut impl BufRead, length: u64, body: &mut Vec<u8>) -> io::Result<()> {
    if reader.take(length).read_to_end(body)? as u64 == length { Ok(()) } else { Err(cut_off()) }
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
                    HttpResponse::read(&mut bytes).unwrap(),
                    HttpResponse { status: 200, body: b"abc".into() }
                );
            }
            assert!(
                (0..response.len())
                    .all(|cut| HttpResponse::read(&response.as_bytes()[..cut]).is_err())
            );
        }
    }
}
