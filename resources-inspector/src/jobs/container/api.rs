//! Sends requests to a container engine.
//!
//! Requests name the version of Docker's API that the engine itself reports, because engines reject
//! both too old and too new versions.

use std::io::{self, Read as _, Write};
use std::time::{Duration, Instant};

use serde::de::DeserializeOwned;

use super::http::{Connection, HttpResponse, TIMEOUT};
use super::list::{Entry, Splitter};
use super::responses::{Container, Event, is_id};
use super::socket::Socket;

/// The events that affect the report, as Docker and Podman name them. Without this filter, each
/// health check would cause three events.
const EVENTS: &str = "create start restart die died stop kill oom pause unpause rename health_status \
                      destroy remove";

/// How long other work waits for the response about one container.
pub(super) const PATIENCE: Duration = Duration::from_secs(1);

/// The timeout for further details of a container that has just responded, such as its log.
const DETAIL_TIMEOUT: Duration = Duration::from_secs(5);

/// The size limit of the list of containers, which is never held in memory.
const MAX_LIST_BYTES: u64 = 256 << 20;

/// How many connections are opened in advance to an engine that systemd starts on demand. Each slow
/// container occupies one.
const KEPT_CONNECTIONS: usize = 4;

/// Queries an engine about its containers.
#[derive(Debug)]
pub(super) struct Api<'a> {
    socket: &'a Socket,
    /// The start of each path, such as `/v1.41`; empty if the engine names no version.
    version: String,
    /// The idle connections, which are kept only for an engine that systemd starts on demand. A new
    /// connection could restart such an engine while it is shutting down.
    kept: Vec<Connection>,
    /// The containers whose responses are awaited, each with its deadline. Their number is limited,
    /// as each slow query takes [`PATIENCE`], and ends after [`TIMEOUT`].
    queries: Vec<(String, Connection, Instant)>,
}

impl<'a> Api<'a> {
    /// Connects, and asks for the version of the API.
    pub(super) fn open(socket: &'a Socket) -> io::Result<Self> {
        let mut api =
            Self { socket, version: String::new(), kept: Vec::new(), queries: Vec::new() };
        let count = socket.activation().map_or(1, |_| KEPT_CONNECTIONS);
        let pings: io::Result<Vec<_>> = (0..count).map(|_| api.send("/_ping")).collect();
        for ping in pings? {
            let response = api.receive(ping, TIMEOUT, socket.max_bytes(), io::sink())?;
            api.version = response.api_version.map(|it| format!("/v{it}")).unwrap_or_default();
        }
        Ok(api)
    }

    /// Passes each container to `take`, including stopped ones, newest first.
    pub(super) fn list(&mut self, take: impl FnMut(Option<Entry>)) -> io::Result<()> {
        let connection = self.send(&format!("{}/containers/json?all=1", self.version))?;
        let response = self.receive(connection, TIMEOUT, MAX_LIST_BYTES, Splitter::new(take))?;
        match response.status {
            200 if response.body.is_complete => Ok(()),
            200 => Err(io::Error::other("its list of containers is unreadable")),
            status => Err(io::Error::other(format!("it responds with status {status}"))),
        }
    }

    /// Queries one container, and waits for at most [`PATIENCE`]. The result comes from
    /// [`next_result`](Self::next_result).
    pub(super) fn query(&mut self, id: &str) -> io::Result<()> {
        let connection = self.send(&format!("{}/containers/{id}/json", self.version))?;
        connection.is_ready(PATIENCE);
        self.queries.push((id.to_owned(), connection, Instant::now() + TIMEOUT));
        Ok(())
    }

    pub(super) const fn has_queries(&self) -> bool {
        !self.queries.is_empty()
    }

    /// The id and the result of a query that has ended; `Ok(None)` for a removed container.
    pub(super) fn next_result(&mut self) -> Option<(String, io::Result<Option<Container>>)> {
        let ready = self.queries.iter().position(|(_, it, _)| it.is_ready(Duration::ZERO));
        let late = self.queries.iter().position(|(.., end)| *end <= Instant::now());
        let (id, connection, end) = self.queries.remove(ready.or(late)?);
        // The response to an earlier query would be outdated.
        self.queries.retain(|(other, _, other_end)| *other != id || *other_end > end);
        let result = match ready {
            Some(_) => self.container(&id, connection),
            None => Err(io::ErrorKind::TimedOut.into()),
        };
        Some((id, result))
    }

    fn container(&mut self, id: &str, connection: Connection) -> io::Result<Option<Container>> {
        let response =
            self.receive(connection, DETAIL_TIMEOUT, self.socket.max_bytes(), Vec::new());
        let mut container: Option<Container> = content(&response?)?;
        if let Some(Container { state, .. }) = &mut container
            && self.socket.engine == "Podman"
            && matches!(&*state.status, "exited" | "stopped")
        {
            // Only Podman's own API says whether a user stopped the container. Errors are ignored:
            // older versions lack this route or the field, but their events also report a stop.
            let native = self.get(&format!("/v4.0.0/libpod/containers/{id}/json"), DETAIL_TIMEOUT);
            let native = native.and_then(|response| content::<Container>(&response));
            state.stopped_by_user =
                native.ok().flatten().is_some_and(|native| native.state.stopped_by_user);
        }
        Ok(container)
    }

    /// Requests `detail`, such as `logs`, of a container.
    pub(super) fn detail(&mut self, id: &str, detail: &str) -> io::Result<HttpResponse> {
        self.get(&format!("{}/containers/{id}/{detail}", self.version), DETAIL_TIMEOUT)
    }

    pub(super) fn ping(&mut self) -> io::Result<()> {
        self.get("/_ping", TIMEOUT).map(drop)
    }

    fn get(&mut self, path: &str, timeout: Duration) -> io::Result<HttpResponse> {
        let connection = self.send(path)?;
        self.receive(connection, timeout, self.socket.max_bytes(), Vec::new())
    }

    fn send(&mut self, path: &str) -> io::Result<Connection> {
        let mut connection = self.kept.pop().map_or_else(|| Connection::open(self.socket), Ok)?;
        connection.send(path, "1.1")?;
        Ok(connection)
    }

    fn receive<B: Write>(
        &mut self,
        mut connection: Connection,
        timeout: Duration,
        max_bytes: u64,
        body: B,
    ) -> io::Result<HttpResponse<B>> {
        let response = HttpResponse::read(connection.reader(timeout).take(max_bytes), body)?;
        self.kept.extend(self.socket.activation().map(|_| connection));
        Ok(response)
    }
}

/// Parses a response; `None` for status 404. An error never quotes the body.
pub(super) fn content<T: DeserializeOwned>(response: &HttpResponse) -> io::Result<Option<T>> {
    match response.status {
        200 if let Ok(content) = serde_json::from_slice(&response.body) => Ok(Some(content)),
        404 => Ok(None),
        _ => Err(io::ErrorKind::InvalidData.into()),
    }
}

/// The stream of an engine's events, from the moment it is opened.
#[derive(Debug)]
pub(super) struct Events(Connection);

impl Events {
    pub(super) fn open(api: &Api<'_>) -> io::Result<Self> {
        let names: Vec<String> = EVENTS.split(' ').map(|name| format!("%22{name}%22")).collect();
        let filters =
            format!("%7B%22type%22:%5B%22container%22%5D,%22event%22:%5B{}%5D%7D", names.join(","));
        let mut connection = Connection::open(api.socket)?;
        connection.send(&format!("{}/events?filters={filters}", api.version), "1.0")?;
        Ok(Self(connection))
    }

    /// Returns the event in the next line, or `None` if there is none within `wait`. An error ends
    /// the stream.
    pub(super) fn next(&mut self, wait: Duration) -> io::Result<Option<Event>> {
        // Skip the HTTP header lines. Some engines send them only with their first event.
        let event = self.0.line(wait)?.and_then(|line| serde_json::from_slice::<Event>(&line).ok());
        Ok(event.filter(|event| is_id(&event.actor.id)))
    }
}
