//! Sends requests to a container engine, and defines the few fields that are read from its
//! responses.
//!
//! Only the fields that are named here are kept, so a container's environment and command line,
//! which may hold secrets, are never passed on. Requests do not name a version of Docker's API,
//! because engines reject old versions.

use std::io;
use std::ops::Deref;
use std::time::Instant;

use resources_model::contract::Item;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use super::http::{Connection, HttpResponse};
use super::socket::Socket;

/// The events that affect the report, as Docker and Podman name them. Without this filter, each
/// health check would cause three events.
const EVENTS: &str = "create start restart die died stop kill oom pause unpause rename health_status \
                      destroy remove";

/// A string that is truncated to the length that fits into an item.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(from = "String")]
pub(super) struct Text(String);

impl From<String> for Text {
    fn from(text: String) -> Self {
        Self(text.chars().take(Item::MAX_TEXT).collect())
    }
}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

/// The response to `GET /containers/ID/json`. Engines write `null` for any part that they lack.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Container {
    pub(super) name: Text,
    pub(super) created: Option<Text>,
    pub(super) restart_count: u32,
    pub(super) state: State,
    pub(super) config: Option<Config>,
    pub(super) host_config: Option<HostConfig>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct State {
    pub(super) status: Text,
    pub(super) exit_code: i64,
    #[serde(rename = "OOMKilled")]
    pub(super) oom_killed: bool,
    /// Only Podman 4.6 and later reports this, and only in its own API.
    pub(super) stopped_by_user: bool,
    /// Whether the container could not be started. The message is discarded, as it may quote the
    /// command.
    #[serde(rename = "Error", deserialize_with = "is_not_empty")]
    pub(super) has_error: bool,
    pub(super) started_at: Option<Text>,
    pub(super) finished_at: Option<Text>,
    pub(super) health: Option<Health>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Health {
    pub(super) status: Text,
    pub(super) failing_streak: Option<u32>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Config {
    pub(super) image: Text,
    pub(super) tty: Option<bool>,
    pub(super) open_stdin: Option<bool>,
    pub(super) attach_stdin: Option<bool>,
    pub(super) labels: Option<Labels>,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub(super) struct Labels {
    #[serde(rename = "com.docker.compose.project")]
    pub(super) project: Option<Text>,
    #[serde(rename = "com.docker.stack.namespace")]
    pub(super) stack: Option<Text>,
    #[serde(rename = "com.docker.swarm.task.id")]
    pub(super) task: Option<Text>,
    #[serde(rename = "io.kubernetes.pod.uid")]
    pub(super) pod: Option<IgnoredAny>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct HostConfig {
    pub(super) restart_policy: Option<RestartPolicy>,
    pub(super) auto_remove: Option<bool>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct RestartPolicy {
    pub(super) name: Text,
    pub(super) maximum_retry_count: u32,
}

impl Container {
    pub(super) fn labels(&self) -> Option<&Labels> {
        self.config.as_ref()?.labels.as_ref()
    }

    /// Whether a person is typing into the container. Compose and swarm services often have a
    /// terminal that nobody uses, so they count only if a client is attached to their input.
    pub(super) fn is_interactive(&self) -> bool {
        let is_service = self.labels().is_some_and(|it| it.project.is_some() || it.task.is_some());
        self.config.as_ref().is_some_and(|it| {
            let input = if is_service { it.attach_stdin } else { it.open_stdin };
            it.tty == Some(true) && input == Some(true)
        })
    }
}

/// One line of `GET /events`.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Event {
    pub(super) action: String,
    pub(super) actor: Actor,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Actor {
    #[serde(rename = "ID")]
    pub(super) id: String,
    pub(super) attributes: Option<Attributes>,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Attributes {
    exit_code: Option<String>,
    container_exit_code: Option<String>,
    signal: Option<String>,
}

impl Event {
    /// Whether the event's signal is `SIGHUP`, `SIGUSR1` or `SIGUSR2`, which request a reload
    /// rather than a stop.
    pub(super) fn is_reload(&self) -> bool {
        let signal = self.actor.attributes.as_ref().and_then(|it| it.signal.as_deref());
        matches!(signal, Some("1" | "10" | "12"))
    }

    pub(super) fn exit_code(&self) -> Option<i64> {
        let Attributes { exit_code, container_exit_code, .. } = self.actor.attributes.as_ref()?;
        exit_code.as_ref().or(container_exit_code.as_ref())?.parse().ok()
    }
}

fn is_not_empty<'de, D: serde::Deserializer<'de>>(text: D) -> Result<bool, D::Error> {
    Ok(Option::<String>::deserialize(text)?.is_some_and(|text| !text.is_empty()))
}

/// Whether `id` has the form of a container id, and so is safe to put into a request.
pub(super) fn is_id(id: &str) -> bool {
    id.len() == 64 && id.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Queries an engine about its containers.
#[derive(Debug)]
pub(super) struct Api<'a> {
    socket: &'a Socket,
    /// The open connection, which is kept only for an engine that systemd starts on demand. A new
    /// connection could restart such an engine while it is shutting down.
    kept: Option<Connection>,
}

impl<'a> Api<'a> {
    pub(super) const fn new(socket: &'a Socket) -> Self {
        Self { socket, kept: None }
    }

    /// The ids of all containers, including stopped ones, newest first.
    pub(super) fn ids(&mut self) -> io::Result<Vec<String>> {
        #[derive(Deserialize)]
        struct Listed {
            #[serde(rename = "Id")]
            id: String,
        }
        let listed: Option<Vec<Listed>> = self.get("/containers/json?all=1")?;
        let listed = listed.ok_or_else(|| io::Error::other("it has no list of containers"))?;
        Ok(listed.into_iter().map(|it| it.id).filter(|id| is_id(id)).collect())
    }

    /// Queries one container; `None` if it has been removed.
    pub(super) fn container(&mut self, id: &str) -> io::Result<Option<Container>> {
        let mut container: Option<Container> = self.get(&format!("/containers/{id}/json"))?;
        if let Some(Container { state, .. }) = &mut container
            && self.socket.engine == "Podman"
            && matches!(&*state.status, "exited" | "stopped")
        {
            // Only Podman's own API says whether a user stopped the container. Errors are ignored:
            // older versions lack this route or the field, but their events also report a stop.
            let native = self.get::<Container>(&format!("/v4.0.0/libpod/containers/{id}/json"));
            state.stopped_by_user =
                native.ok().flatten().is_some_and(|native| native.state.stopped_by_user);
        }
        Ok(container)
    }

    fn get<T: DeserializeOwned>(&mut self, path: &str) -> io::Result<Option<T>> {
        content(&self.request(path)?)
    }

    pub(super) fn request(&mut self, path: &str) -> io::Result<HttpResponse> {
        let mut connection = self.kept.take().map_or_else(|| Connection::open(self.socket), Ok)?;
        let response = connection.get(path)?;
        self.kept = self.socket.activation().map(|_| connection);
        Ok(response)
    }
}

/// Parses a response; `None` for status 404. An unusable response is an `InvalidData` error, which
/// never quotes the body.
pub(super) fn content<T: DeserializeOwned>(response: &HttpResponse) -> io::Result<Option<T>> {
    let invalid = |reason| io::Error::new(io::ErrorKind::InvalidData, reason);
    match response.status {
        200 => serde_json::from_slice(&response.body).map(Some).map_err(|error| {
            invalid(format!("its response is unreadable at byte {}", error.column()))
        }),
        404 => Ok(None),
        status => Err(invalid(format!("it responds with status {status}"))),
    }
}

/// The stream of an engine's events, from the moment it is opened.
#[derive(Debug)]
pub(super) struct Events(Connection);

impl Events {
    pub(super) fn open(socket: &Socket) -> io::Result<Self> {
        let names: Vec<String> = EVENTS.split(' ').map(|name| format!("%22{name}%22")).collect();
        let filters =
            format!("%7B%22type%22:%5B%22container%22%5D,%22event%22:%5B{}%5D%7D", names.join(","));
        let mut connection = Connection::open(socket)?;
        connection.stream(&format!("/events?filters={filters}"))?;
        Ok(Self(connection))
    }

    /// Returns the next event, or `None` at the deadline `end`. An error ends the stream.
    pub(super) fn next(&mut self, end: Instant) -> io::Result<Option<Event>> {
        while let Some(line) = self.0.line(end)? {
            // Skip the HTTP header lines. Some engines send them only with their first event.
            let event = serde_json::from_slice::<Event>(&line).ok();
            if let Some(event) = event.filter(|event| is_id(&event.actor.id)) {
                return Ok(Some(event));
            }
        }
        Ok(None)
    }
}
