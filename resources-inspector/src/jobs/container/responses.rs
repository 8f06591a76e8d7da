//! Defines the few fields that are read from a container engine's responses.
//!
//! Only the fields that are named here are kept, so a container's environment and command line,
//! which may hold secrets, are never passed on.

use std::ops::Deref;

use resources_model::contract::Item;
use serde::Deserialize;
use serde::de::IgnoredAny;

/// A string that is truncated to a length that fits into an item.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(from = "String")]
pub(super) struct Text(String);

impl From<String> for Text {
    fn from(text: String) -> Self {
        Self(text[..text.floor_char_boundary(Item::MAX_TEXT)].to_owned())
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
