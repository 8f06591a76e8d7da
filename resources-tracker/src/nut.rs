//! Queries `upsd`, the server of Network UPS Tools, for the variables of its devices (RFC 9271).
//!
//! The two requests that are used are read-only and need no credentials.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

/// The size limit of all responses on one connection. One UPS takes about 3 KiB.
const MAX_BYTES: u64 = 1 << 20;

const MAX_DEVICES: usize = 64;

const NO_RESPONSE: &str = "nothing about it in time";

/// One UPS.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Device {
    pub(crate) name: String,
    pub(crate) variables: ListResponse,
}

/// The names and values in a response, or the server's error code, such as `DATA-STALE`.
pub(crate) type ListResponse = Result<Vec<(String, String)>, String>;

/// Queries all devices of the server at `address`, within `timeout`.
pub(crate) fn query(address: SocketAddr, timeout: Duration) -> io::Result<Vec<Device>> {
    let end = Instant::now() + timeout;
    let stream = TcpStream::connect_timeout(&address, timeout)?;
    stream.set_write_timeout(Some(timeout))?;
    converse(Timed { stream: &stream, end }, &stream)
}

/// Queries all devices over any connection.
pub(crate) fn converse(responses: impl Read, mut requests: impl Write) -> io::Result<Vec<Device>> {
    let mut responses = BufReader::new(responses.take(MAX_BYTES));
    let names = list("UPS", &mut responses, &mut requests)?;
    let names =
        names.map_err(|word| io::Error::other(format!("it responds with ERR {word:.40}")))?;
    if names.len() > MAX_DEVICES {
        return Err(io::Error::other("it has more than 64 devices"));
    }
    let mut devices: Vec<Device> = Vec::new();
    let mut is_in_step = true;
    for (name, _) in names {
        // Validate the name, because it is inserted into the next request.
        let is_word = name.len() <= 128 && name.bytes().all(|byte| byte.is_ascii_graphic());
        let mut variables = Err(if is_word { NO_RESPONSE } else { "an invalid name" }.to_owned());
        if is_word && is_in_step {
            match list(&format!("VAR {name}"), &mut responses, &mut requests) {
                Ok(response) => variables = response,
                // A late response would be taken for that of the next device.
                Err(_) => is_in_step = false,
            }
        }
        devices.push(Device { name, variables });
    }
    Ok(devices)
}

/// Requests one list. Each line of the response has the `subject`, a name, and a quoted value.
fn list(
    subject: &str,
    responses: &mut impl BufRead,
    requests: &mut impl Write,
) -> io::Result<ListResponse> {
    let request = format!("LIST {subject}\n");
    requests.write_all(request.as_bytes())?;
    let is_mark = |line: &str, mark| line.strip_prefix(mark) == Some(request.trim_end());
    let first = line(responses)?;
    if let Some(word) = first.strip_prefix("ERR ") {
        return Ok(Err(word.to_owned()));
    } else if !is_mark(&first, "BEGIN ") {
        return Err(protocol_error());
    }
    let mut entries = Vec::new();
    loop {
        let line = line(responses)?;
        if is_mark(&line, "END ") {
            return Ok(Ok(entries));
        }
        // A malformed entry is skipped. If it was the status, its device is unknown.
        entries.extend(entry(line.strip_prefix(subject).ok_or_else(protocol_error)?));
    }
}

fn line(responses: &mut impl BufRead) -> io::Result<String> {
    let mut line = Vec::new();
    responses.read_until(b'\n', &mut line)?;
    if !line.ends_with(b"\n") {
        return Err(io::Error::other("its response is cut off, or larger than 1 MiB"));
    }
    Ok(String::from_utf8_lossy(line.trim_ascii_end()).into_owned())
}

/// Parses ` name "value"`, where a backslash escapes the next character.
fn entry(text: &str) -> Option<(String, String)> {
    let (name, quoted) = text.strip_prefix(' ')?.split_once(" \"")?;
    let (mut characters, mut value) = (quoted.chars(), String::new());
    loop {
        match characters.next()? {
            '"' => return (!name.is_empty()).then(|| (name.to_owned(), value)),
            '\\' => value.push(characters.next()?),
            other => value.push(other),
        }
    }
}

fn protocol_error() -> io::Error {
    io::Error::other("it does not speak the NUT protocol")
}

/// A connection with one deadline for all reads, so that a slow server cannot extend the timeout.
struct Timed<'a> {
    stream: &'a TcpStream,
    end: Instant,
}

impl Read for Timed<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let left = self.end.checked_duration_since(Instant::now()).filter(|left| !left.is_zero());
        self.stream.set_read_timeout(Some(left.ok_or(io::ErrorKind::TimedOut)?))?;
        self.stream.read(buffer).map_err(|error| match error.kind() {
            io::ErrorKind::WouldBlock => io::ErrorKind::TimedOut.into(),
            _ => error,
        })
    }
}

#[cfg(test)]
mod tests;
