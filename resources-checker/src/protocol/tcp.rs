//! Runs a TCP or TLS check, which can also send a text and test the response.

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::timeout;

use super::spec::{ClientResult, Definition, Port, ProtocolSpec, UrlRest};
use crate::keys::Value;
use crate::keys::certificates::{CERTIFICATES, VERIFY};
use crate::keys::common::{ATTEMPTS, PROXY};
use crate::keys::content::{self, KEYWORDS};
use crate::keys::description::{Group, Holds, OPTIONS, REQUEST, key};
use crate::outcome::Status;
use crate::probe::budget::{make_room, slow_search};
use crate::probe::client::Client;
use crate::probe::connection::{Connection, watched};
use crate::probe::content::{Content, search};
use crate::probe::http1::no_response;
use crate::probe::route::Route;
use crate::probe::starttls::StartTls;
use crate::probe::tls::Tls;
use crate::probe::tls_error::connection_status;
use crate::probe::trace::{Phase, Trace, cause, failed};

/// How long to wait for a server to reject a client certificate, in addition to the handshake's
/// duration.
const REJECTION_TIME: Duration = Duration::from_millis(200);

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "TCP",
    schemes: &[("tcp", Port::Required)],
    form: "tcp://host:port",
    example: "nas.example.com:445",
    summary: "Up while the port accepts a connection. Databases have their own types.",
    rest: UrlRest::Nothing,
    groups: &[ATTEMPTS, PROXY, KEYWORDS, SEND],
    read,
};

pub(super) const TLS_SPEC: ProtocolSpec = ProtocolSpec {
    label: "TLS",
    schemes: &[("tls", Port::Assumed(443))],
    form: "tls://host:port",
    example: "mail.example.com:993",
    summary: "Up while the port has a valid certificate.",
    groups: &[ATTEMPTS, PROXY, KEYWORDS, SEND, CERTIFICATES, VERIFY, UPGRADE],
    ..SPEC
};

#[rustfmt::skip]
const SEND: Group = Group { heading: "Keywords in the response", keys: &[
    key("send", "", "For TCP and TLS only: text to send first, with its line ending, such as `\"NOOP\\r\\n\"`.")
        .holds(Holds::Secret)
        .field(REQUEST, ["escaped", "Text to send first", "Write a line break as \\r\\n."]),
] };

#[rustfmt::skip]
const UPGRADE: Group = Group { heading: "Certificates", keys: &[
    key("starttls", "", "For `tls://` only: `\"smtp\"`, `\"imap\"` or `\"pop3\"` begins in plain text, and then switches to TLS. The `url` needs a port.")
        .field(OPTIONS, ["choice", "STARTTLS", "For mail ports that begin in plain text, such as 25, 587, 143 and 110."]),
] };

pub(crate) const STARTTLS: [(&str, StartTls); 3] =
    [("smtp", StartTls::Smtp), ("imap", StartTls::Imap), ("pop3", StartTls::Pop3)];

fn read(Definition { url, keys, tls, .. }: Definition<'_>) -> ClientResult {
    Ok(Box::new(Stream {
        tls: (url.scheme() == "tls").then_some(tls),
        starttls: keys.read("starttls", |value| match url.port() {
            Some(_) => value.one_of(&STARTTLS),
            None => Err("the URL needs a port, as in tls://mail.example.com:587".to_owned()),
        })?,
        send: keys.read("send", Value::payload)?,
        content: content::read(keys)?,
    }))
}

#[derive(PartialEq)]
struct Stream {
    tls: Option<Tls>,
    starttls: Option<StartTls>,
    send: Option<Box<[u8]>>,
    content: Arc<Content>,
}

impl Client for Stream {
    fn describe(&self) -> Vec<String> {
        let mut parts = vec!["expects a connection".to_owned()];
        parts.extend(self.starttls.map(|it| format!("STARTTLS of {}", it.name())));
        parts.extend(self.tls.as_ref().map(Tls::describe));
        parts.extend(self.content.describe());
        parts.extend(self.send.as_ref().map(|text| format!("sends {} bytes", text.len())));
        parts
    }

    fn warning(&self, route: &Route) -> Option<&'static str> {
        (route.port == super::mysql::PORT).then_some(
            "MySQL and MariaDB block an address after 100 such checks; use mysql:// for this port",
        )
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let mut connection = match &self.tls {
            Some(tls) => watched(tls.connect(route, self.starttls, None, trace).await?, trace),
            None => Box::new(route.connect(trace).await?),
        };
        trace.begin(Phase::Response);
        if let Some(text) = &self.send {
            connection.write_all(text).await.map_err(cause)?;
            connection.flush().await.map_err(cause)?;
        }
        if self.content.is_examined() {
            self.read(&mut connection, trace).await?;
        } else if self.tls.as_ref().is_some_and(|tls| tls.identity.is_some()) {
            // With TLS 1.3, the server evaluates the client certificate only after the client has
            // finished its handshake. So wait briefly for a rejection.
            let time = REJECTION_TIME + trace.outcome.phases.tls.unwrap_or_default();
            match timeout(time.min(trace.time_left() / 2), connection.read(&mut [0])).await {
                Ok(Err(error)) if error.kind() == ErrorKind::InvalidData => {
                    return Err(connection_status(&error));
                }
                _ => {}
            }
        }
        if let Some(starttls) = self.starttls {
            futures_util::FutureExt::now_or_never(connection.write_all(starttls.farewell()));
        }
        // Servers log an error if TLS ends without close_notify. Send it, but do not wait.
        futures_util::FutureExt::now_or_never(connection.shutdown());
        Ok(())
    }
}

impl Stream {
    /// Reads only until the conditions are decided, because a server need not close the connection.
    async fn read(&self, from: &mut Box<dyn Connection>, trace: &mut Trace) -> Result<(), Status> {
        let (mut response, limit) = (Vec::new(), self.content.max_bytes);
        loop {
            let is_first = response.is_empty();
            make_room(&mut response, 512);
            let count = match from.read_buf(&mut response).await {
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => 0,
                read => read.map_err(|error| connection_status(&error))?,
            };
            if is_first {
                if count == 0 {
                    return Err(no_response());
                }
                trace.end();
                trace.begin(Phase::Transfer);
                trace.timeout_status = Some(slow_search());
            }
            trace.lease.add(count)?;
            let is_cut = response.len() > limit;
            response.truncate(limit);
            let (content, is_quick) = (Arc::clone(&self.content), self.content.is_quick(&response));
            let mismatch;
            (mismatch, response) = search(is_quick, &trace.lease, move |lease| {
                Ok((content.mismatch(&response, is_cut, lease)?, response))
            })
            .await?;
            match mismatch {
                Some(mismatch) if !mismatch.is_final && count > 0 => {
                    trace.timeout_status = Some(failed(mismatch.cause));
                }
                mismatch => {
                    trace.end();
                    trace.step(format!("received {} bytes", response.len()));
                    return mismatch.map_or(Ok(()), |mismatch| Err(mismatch.report(trace)));
                }
            }
        }
    }
}
