//! A minimal D-Bus client that can call systemd and wait for its signals.
//!
//! The tracker makes only three calls, with strings and integers. A general client would add its
//! types, executor and introspection to every tracker's memory.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

const REPLY_TIMEOUT: Duration = Duration::from_secs(25);

/// The largest message that is read. It is enough for a list of several thousand units.
const MAX_MESSAGE_BYTES: usize = 1 << 20;

/// The size of the fixed part of a header, which precedes its fields.
const FIXED_BYTES: usize = 16;

// Message types and header field codes, from the D-Bus specification.
const CALL: u8 = 1;
const ERROR: u8 = 3;
pub(super) const SIGNAL: u8 = 4;
const PATH: u8 = 1;
const INTERFACE: u8 = 2;
const MEMBER: u8 = 3;
pub(super) const REPLY_SERIAL: u8 = 5;
const DESTINATION: u8 = 6;
const SIGNATURE: u8 = 8;

/// A method call.
pub(super) struct Call<'a> {
    pub(super) destination: &'a str,
    pub(super) path: &'a str,
    pub(super) interface: &'a str,
    pub(super) member: &'a str,
    pub(super) arguments: &'a [Argument<'a>],
}

pub(super) enum Argument<'a> {
    Text(&'a str),
    Texts(&'a [&'a str]),
}

/// A connection to a bus.
pub(super) struct Connection {
    stream: BufReader<UnixStream>,
    serial: u32,
    /// Whether a signal arrived while a call was waiting for its reply.
    has_signal: bool,
}

impl Connection {
    /// Connects, and authenticates as the user of this process.
    pub(super) fn open(socket: &Path) -> io::Result<Self> {
        let stream = UnixStream::connect(socket)?;
        stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
        let mut stream = BufReader::new(stream);
        // If no identity is sent, the bus takes the user from the socket's credentials.
        stream.get_mut().write_all(b"\0AUTH EXTERNAL\r\nDATA\r\n")?;
        for expected in ["DATA", "OK"] {
            let mut line = String::new();
            stream.by_ref().take(512).read_line(&mut line)?;
            if !line.starts_with(expected) {
                return Err(io::Error::other("the bus refuses this user"));
            }
        }
        stream.get_mut().write_all(b"BEGIN\r\n")?;
        let mut connection = Self { stream, serial: 0, has_signal: false };
        connection.call(&bus_call("Hello", &[]))??;
        Ok(connection)
    }

    /// Asks the bus for the signals that match `rule`.
    pub(super) fn add_match(&mut self, rule: &str) -> io::Result<()> {
        self.call(&bus_call("AddMatch", &[Argument::Text(rule)]))?.map(drop)
    }

    pub(super) fn remove_match(&mut self, rule: &str) -> io::Result<()> {
        self.call(&bus_call("RemoveMatch", &[Argument::Text(rule)]))?.map(drop)
    }

    /// Calls a method. The outer error is a connection failure, and the inner one is an error
    /// reply.
    pub(super) fn call(&mut self, call: &Call<'_>) -> io::Result<io::Result<Message>> {
        self.serial = self.serial.checked_add(1).unwrap_or(1);
        self.stream.get_mut().write_all(&encode(call, self.serial))?;
        self.stream.get_ref().set_read_timeout(Some(REPLY_TIMEOUT))?;
        loop {
            let message = Message::read(&mut self.stream)?;
            self.has_signal |= message.kind() == SIGNAL;
            if message.reply_serial()? != Some(self.serial) {
                continue;
            }
            if message.kind() != ERROR {
                return Ok(Ok(message));
            }
            let reason = message.body().text().unwrap_or("an error");
            return Ok(Err(io::Error::other(format!("{}: {reason}", call.member))));
        }
    }

    /// Blocks until a signal arrives. Returns immediately if one has arrived since the last call.
    pub(super) fn wait_for_signal(&mut self) -> io::Result<()> {
        self.stream.get_ref().set_read_timeout(None)?;
        while !std::mem::take(&mut self.has_signal) {
            self.has_signal = Message::read(&mut self.stream)?.kind() == SIGNAL;
        }
        Ok(())
    }
}

const fn bus_call<'a>(member: &'a str, arguments: &'a [Argument<'a>]) -> Call<'a> {
    let (name, path) = ("org.freedesktop.DBus", "/org/freedesktop/DBus");
    Call { destination: name, path, interface: name, member, arguments }
}

fn encode(call: &Call<'_>, serial: u32) -> Vec<u8> {
    let (mut body, mut signature) = (Writer::default(), String::new());
    for argument in call.arguments {
        match argument {
            Argument::Text(text) => {
                signature.push('s');
                body.text(text);
            }
            Argument::Texts(texts) => {
                signature.push_str("as");
                let mut items = Writer::default();
                texts.iter().for_each(|text| items.text(text));
                body.length(items.0.len());
                body.0.extend(items.0);
            }
        }
    }
    let mut fields = Writer::default();
    for (code, signature, text) in [
        (PATH, "o", call.path),
        (INTERFACE, "s", call.interface),
        (MEMBER, "s", call.member),
        (DESTINATION, "s", call.destination),
    ] {
        fields.begin_field(code, signature);
        fields.text(text);
    }
    fields.begin_field(SIGNATURE, "g");
    fields.signature(&signature);
    frame(CALL, serial, &fields, &body)
}

/// Assembles a message from its header fields and its body.
pub(super) fn frame(kind: u8, serial: u32, fields: &Writer, body: &Writer) -> Vec<u8> {
    // Little-endian, no flags, version 1.
    let mut message = Writer(vec![b'l', kind, 0, 1]);
    message.length(body.0.len());
    message.u32(serial);
    message.length(fields.0.len());
    message.0.extend(&fields.0);
    message.align(8);
    message.0.extend(&body.0);
    message.0
}

/// Writes values in the D-Bus wire format, where each is aligned to its size.
#[derive(Default)]
pub(super) struct Writer(pub(super) Vec<u8>);

impl Writer {
    pub(super) fn align(&mut self, bytes: usize) {
        self.0.resize(self.0.len().next_multiple_of(bytes), 0);
    }

    pub(super) fn u32(&mut self, number: u32) {
        self.align(4);
        self.0.extend(number.to_le_bytes());
    }

    pub(super) fn length(&mut self, bytes: usize) {
        self.u32(u32::try_from(bytes).unwrap_or(u32::MAX));
    }

    pub(super) fn text(&mut self, text: &str) {
        self.length(text.len());
        self.0.extend(text.bytes().chain([0]));
    }

    pub(super) fn signature(&mut self, signature: &str) {
        self.0.push(u8::try_from(signature.len()).unwrap_or(u8::MAX));
        self.0.extend(signature.bytes().chain([0]));
    }

    pub(super) fn begin_field(&mut self, code: u8, signature: &str) {
        self.align(8);
        self.0.push(code);
        self.signature(signature);
    }
}

/// A message that was received.
pub(super) struct Message {
    pub(super) bytes: Vec<u8>,
    body_at: usize,
}

impl Message {
    pub(super) fn read(stream: &mut impl io::Read) -> io::Result<Self> {
        let mut bytes = vec![0; FIXED_BYTES];
        stream.read_exact(&mut bytes)?;
        let mut head = Reader { bytes: &bytes, at: 4 };
        let (body_bytes, _serial, field_bytes) = (head.length()?, head.u32()?, head.length()?);
        if body_bytes.saturating_add(field_bytes) > MAX_MESSAGE_BYTES {
            return Err(io::Error::other("a message of the bus is too large"));
        }
        let body_at = (FIXED_BYTES + field_bytes).next_multiple_of(8);
        bytes.resize(body_at + body_bytes, 0);
        stream.read_exact(&mut bytes[FIXED_BYTES..])?;
        Ok(Self { bytes, body_at })
    }

    fn kind(&self) -> u8 {
        self.bytes[1]
    }

    /// The serial number of the call to which this message is the reply.
    fn reply_serial(&self) -> io::Result<Option<u32>> {
        let mut fields = Reader { bytes: &self.bytes, at: FIXED_BYTES - 4 };
        let end = fields.begin_structs()?;
        while fields.has_struct_before(end) {
            let [code] = fields.array()?;
            match fields.signature()? {
                "u" if code == REPLY_SERIAL => return fields.u32().map(Some),
                "u" => drop(fields.u32()?),
                "g" => drop(fields.signature()?),
                "s" | "o" => drop(fields.text()?),
                _ => return Err(malformed()),
            }
        }
        Ok(None)
    }

    pub(super) fn body(&self) -> Reader<'_> {
        Reader { bytes: &self.bytes, at: self.body_at }
    }
}

/// Reads the values of a message, in the byte order that the message's first byte declares.
pub(super) struct Reader<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Reader<'a> {
    fn take(&mut self, count: usize) -> io::Result<&'a [u8]> {
        let rest = self.bytes.get(self.at..).unwrap_or_default();
        let taken = rest.get(..count).ok_or_else(malformed)?;
        self.at += count;
        Ok(taken)
    }

    /// Reads the bytes of a number, and returns them in little-endian order.
    fn array<const N: usize>(&mut self) -> io::Result<[u8; N]> {
        self.at = self.at.next_multiple_of(N);
        let mut bytes: [u8; N] = self.take(N)?.try_into().map_err(|_| malformed())?;
        if self.bytes.first() == Some(&b'B') {
            bytes.reverse();
        }
        Ok(bytes)
    }

    pub(super) fn u32(&mut self) -> io::Result<u32> {
        self.array().map(u32::from_le_bytes)
    }

    pub(super) fn u64(&mut self) -> io::Result<u64> {
        self.array().map(u64::from_le_bytes)
    }

    fn length(&mut self) -> io::Result<usize> {
        usize::try_from(self.u32()?).map_err(|_| malformed())
    }

    pub(super) fn text(&mut self) -> io::Result<&'a str> {
        let length = self.length()?;
        self.text_of(length)
    }

    pub(super) fn signature(&mut self) -> io::Result<&'a str> {
        let [length] = self.array()?;
        self.text_of(length.into())
    }

    fn text_of(&mut self, length: usize) -> io::Result<&'a str> {
        let text = std::str::from_utf8(self.take(length)?).map_err(|_| malformed())?;
        self.take(1)?;
        Ok(text)
    }

    /// Begins an array of structs, and returns where it ends.
    pub(super) fn begin_structs(&mut self) -> io::Result<usize> {
        let length = self.length()?;
        Ok(self.at.next_multiple_of(8).saturating_add(length))
    }

    /// Moves to the next struct of the array that ends at `end`, if there is one.
    pub(super) const fn has_struct_before(&mut self, end: usize) -> bool {
        self.at = self.at.next_multiple_of(8);
        self.at < end
    }
}

fn malformed() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "a message of the bus is malformed")
}
