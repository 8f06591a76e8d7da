//! Negotiates STARTTLS with an SMTP, IMAP or POP3 server.

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;

use super::route::Route;
use super::trace::{Phase, Trace, cause, failed};
use crate::outcome::Status;

/// The size limit of everything that a server sends before TLS.
const MAX_BYTES: u64 = 64 * 1024;

/// Opens a connection on which the TLS handshake can begin.
pub(crate) async fn connect(
    route: &Route,
    starttls: Option<StartTls>,
    trace: &mut Trace,
) -> Result<TcpStream, Status> {
    let mut stream = route.connect(trace).await?;
    if let Some(starttls) = starttls {
        Box::pin(starttls.negotiate(&mut stream, trace)).await?;
    }
    Ok(stream)
}

/// The protocol that is spoken before the handshake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StartTls {
    Smtp,
    Imap,
    Pop3,
}

impl StartTls {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Smtp => "SMTP",
            Self::Imap => "IMAP",
            Self::Pop3 => "POP3",
        }
    }

    /// The command that ends a session. Without it, servers log an error and may block the client.
    pub(crate) const fn farewell(self) -> &'static [u8] {
        if matches!(self, Self::Imap) { b"z LOGOUT\r\n" } else { b"QUIT\r\n" }
    }

    /// Each command, with the start of its expected reply. The greeting needs no command.
    const fn dialogue(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Smtp => &[
                ("", "220"),
                ("EHLO resources-checker.invalid\r\n", "250"),
                ("STARTTLS\r\n", "220"),
            ],
            Self::Imap => &[("", "* OK"), ("a STARTTLS\r\n", "A OK")],
            Self::Pop3 => &[("", "+OK"), ("STLS\r\n", "+OK")],
        }
    }

    /// Runs the dialogue. Anything that the server sends after its last reply is dropped, so that
    /// no plain text can be mistaken for encrypted data.
    async fn negotiate(self, stream: &mut TcpStream, trace: &mut Trace) -> Result<(), Status> {
        let (mut stream, name) = (BufReader::new(stream).take(MAX_BYTES), self.name());
        trace.begin(Phase::Tls);
        for (index, (command, expected)) in self.dialogue().iter().enumerate() {
            stream.get_mut().write_all(command.as_bytes()).await.map_err(cause)?;
            let awaited = if index == 0 { "greeting" } else { "reply" };
            trace.timeout_status =
                Some(failed(format!("timed out waiting for the {name} {awaited}")));
            let reply = loop {
                let mut line = Vec::new();
                if stream.read_until(b'\n', &mut line).await.map_err(cause)? == 0 {
                    return Err(failed(format!("connection closed without the {name} {awaited}")));
                }
                let continues = match self {
                    Self::Smtp => line.get(3) == Some(&b'-') && line[0].is_ascii_digit(),
                    Self::Imap => index > 0 && line.starts_with(b"*"),
                    Self::Pop3 => false,
                };
                if !continues {
                    break line.to_ascii_uppercase();
                }
            };
            if !reply.starts_with(expected.as_bytes()) {
                return Err(failed(match index {
                    0 => format!("the server is not ready for {name}"),
                    _ => "the server refuses STARTTLS".to_owned(),
                }));
            }
        }
        trace.end();
        trace.step(format!("the {name} server agreed to STARTTLS"));
        Ok(())
    }
}
