//! Sends requests to the JetStream API, which is described at
//! <https://docs.nats.io/reference/reference-protocols/nats_api_reference>.

use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use resources_model::remedy;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Value, json};
use tokio::time::{interval, timeout};

use super::connection::{Connection, RequestError};
use crate::bus::session::SessionError;

/// How long the server may take to reply.
const REPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// How often a request is sent again in a cluster, which drops requests while it elects a leader.
const REPEAT_EVERY: Duration = Duration::from_secs(1);

/// A cluster's error code for a request that has no leader to handle it.
const NO_LEADER: u32 = 10008;

/// The server's codes for a consumer, a message and a stream that do not exist.
const NOT_FOUND: [u32; 3] = [10014, 10037, 10059];

/// The server's codes for an account and a server without JetStream.
const NOT_ENABLED: [u32; 2] = [10039, 10076];

/// The message that the server has no JetStream, with the remedy.
pub(super) fn no_jetstream_reason() -> String {
    remedy::join(
        "the server runs without JetStream, which stores the messages",
        "start it with `-js`, or add `jetstream {}` to its configuration and to the account of \
         this user",
    )
}

/// An error in a reply from JetStream.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Failure {
    #[serde(default, rename = "err_code")]
    pub(super) code: u32,
    #[serde(default)]
    pub(super) description: String,
}

impl Failure {
    /// The error in the body of a reply, if it has one.
    pub(super) fn in_reply(body: &[u8]) -> Option<Self> {
        #[derive(Deserialize)]
        struct ErrorReply {
            error: Option<Failure>,
        }
        serde_json::from_slice::<ErrorReply>(body).ok()?.error
    }
}

/// Why a request to JetStream failed.
#[derive(Debug)]
pub(super) enum ApiError {
    /// The user lacks the permission. The message says which one.
    Denied(String),
    /// JetStream replied with an error. The string names the request.
    Failed(String, Failure),
    Session(SessionError),
}

impl From<ApiError> for SessionError {
    fn from(error: ApiError) -> Self {
        match error {
            ApiError::Denied(reason) => Self::Refused(reason),
            ApiError::Failed(request, Failure { description, .. }) => Self::unreachable(
                format_args!("JetStream responds to {request} with: {description}"),
            ),
            ApiError::Session(error) => error,
        }
    }
}

impl From<SessionError> for ApiError {
    fn from(error: SessionError) -> Self {
        Self::Session(error)
    }
}

#[derive(Debug, Deserialize)]
pub(super) struct StreamInfo {
    /// The complete configuration, because an update replaces all of it.
    pub(super) config: Value,
    pub(super) state: StreamState,
    /// The time at the server.
    pub(super) ts: Option<String>,
}

#[derive(Debug, Deserialize)]
pub(super) struct StreamState {
    pub(super) messages: u64,
    pub(super) bytes: u64,
    pub(super) first_seq: u64,
    pub(super) last_seq: u64,
}

#[derive(Debug, Deserialize)]
pub(super) struct ConsumerInfo {
    /// The complete configuration, because an update replaces all of it.
    pub(super) config: Value,
    pub(super) delivered: Delivered,
    /// Messages that were never delivered.
    pub(super) num_pending: u64,
    /// Messages that were delivered and not acknowledged.
    pub(super) num_ack_pending: u64,
    /// Pull requests that are waiting for messages.
    pub(super) num_waiting: u64,
    /// The time at the server.
    pub(super) ts: Option<String>,
}

/// The state of a consumer's deliveries.
#[derive(Debug, Deserialize)]
pub(super) struct Delivered {
    /// When the consumer last delivered a message.
    pub(super) last_active: Option<String>,
}

/// A message in a stream.
#[derive(Debug)]
pub(super) struct Stored {
    pub(super) subject: String,
    /// The raw headers, not validated.
    pub(super) headers: Vec<u8>,
    pub(super) body: Bytes,
}

/// The strings in a JSON array of a configuration.
pub(super) fn texts(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// Sends `$JS.API.<request>` and parses the reply. A `body` of `null` is sent as an empty body.
pub(super) async fn call<T: DeserializeOwned>(
    connection: &Connection,
    request: &str,
    body: &Value,
) -> Result<T, ApiError> {
    let subject = format!("$JS.API.{request}");
    let body = if body.is_null() { Bytes::new() } else { body.to_string().into() };
    let reply = send_until_replied(connection, &subject, body);
    let no_jetstream = || SessionError::Refused(no_jetstream_reason()).into();
    let body = match timeout(REPLY_TIMEOUT, reply).await {
        Ok(Ok(body)) => body,
        Ok(Err(RequestError::Broken)) => return Err(connection.reason().into()),
        Ok(Err(RequestError::Denied)) => return Err(ApiError::Denied(connection.denial(&subject))),
        _ if !connection.has_jetstream() => return Err(no_jetstream()),
        _ => {
            let reason =
                "JetStream does not respond; it may be starting, stopping or without a leader";
            return Err(SessionError::unreachable(reason).into());
        }
    };
    match Failure::in_reply(&body) {
        Some(failure) if NOT_ENABLED.contains(&failure.code) => Err(no_jetstream()),
        Some(failure) => Err(ApiError::Failed(request.to_owned(), failure)),
        None => serde_json::from_slice(&body).map_err(|error| unreadable(request, error)),
    }
}

/// Sends a request and waits for the reply, without a timeout. In a cluster the request is repeated
/// until a leader replies, which is safe because all our requests are idempotent.
async fn send_until_replied(
    connection: &Connection,
    subject: &str,
    body: Bytes,
) -> Result<Bytes, RequestError> {
    let once = || async {
        connection.send(subject.into(), None, body.clone(), |_| true).await?.body().await
    };
    if !connection.is_in_cluster() || !connection.has_jetstream() {
        return once().await;
    }
    let (mut repeat, mut replies) = (interval(REPEAT_EVERY), FuturesUnordered::new());
    loop {
        tokio::select! {
            biased;
            Some(reply) = replies.next() => if !lacks_leader(&reply) {
                return reply;
            },
            _ = repeat.tick() => replies.push(once()),
        }
    }
}

fn lacks_leader(reply: &Result<Bytes, RequestError>) -> bool {
    match reply {
        Ok(body) => Failure::in_reply(body).is_some_and(|failure| failure.code == NO_LEADER),
        Err(error) => *error == RequestError::NoResponders,
    }
}

fn unreadable(request: &str, error: impl std::fmt::Display) -> ApiError {
    SessionError::unreachable(format_args!("the response to {request} cannot be read: {error}"))
        .into()
}

/// Like [`call`], for a request whose reply only says that it succeeded.
pub(super) async fn run(
    connection: &Connection,
    request: &str,
    body: &Value,
) -> Result<(), ApiError> {
    call::<IgnoredAny>(connection, request, body).await.map(drop)
}

/// Like [`call`], but returns `None` if the stream, consumer or message does not exist.
pub(super) async fn find<T: DeserializeOwned>(
    connection: &Connection,
    request: &str,
    body: &Value,
) -> Result<Option<T>, ApiError> {
    match call(connection, request, body).await {
        Err(ApiError::Failed(_, failure)) if NOT_FOUND.contains(&failure.code) => Ok(None),
        found => found.map(Some),
    }
}

pub(super) async fn stream(
    connection: &Connection,
    name: &str,
) -> Result<Option<StreamInfo>, ApiError> {
    find(connection, &format!("STREAM.INFO.{name}"), &Value::Null).await
}

/// Information about a stream that must exist, because it was just declared.
pub(super) async fn existing_stream(
    connection: &Connection,
    name: &str,
) -> Result<StreamInfo, ApiError> {
    let missing = || {
        SessionError::unreachable(format_args!(
            "the stream `{name}` does not exist; start an analyzer, which creates all streams"
        ))
    };
    Ok(stream(connection, name).await?.ok_or_else(missing)?)
}

/// The names of the streams with a subject that overlaps `subject`.
pub(super) async fn streams_taking(
    connection: &Connection,
    subject: &str,
) -> Result<Vec<String>, ApiError> {
    let reply: Value = call(connection, "STREAM.NAMES", &json!({ "subject": subject })).await?;
    Ok(texts(&reply["streams"]).map(str::to_owned).collect())
}

pub(super) async fn consumer(
    connection: &Connection,
    stream: &str,
    name: &str,
) -> Result<Option<ConsumerInfo>, ApiError> {
    find(connection, &format!("CONSUMER.INFO.{stream}.{name}"), &Value::Null).await
}

/// All consumers of a stream.
pub(super) async fn consumers(
    connection: &Connection,
    stream: &str,
) -> Result<Vec<ConsumerInfo>, ApiError> {
    #[derive(Deserialize)]
    struct Page {
        total: usize,
        consumers: Option<Vec<ConsumerInfo>>,
    }
    let (request, mut all) = (format!("CONSUMER.LIST.{stream}"), Vec::new());
    loop {
        let page: Page = call(connection, &request, &json!({ "offset": all.len() })).await?;
        let consumers = page.consumers.unwrap_or_default();
        let is_last = consumers.is_empty() || all.len() + consumers.len() >= page.total;
        all.extend(consumers);
        if is_last {
            return Ok(all);
        }
    }
}

/// Creates a consumer, or replaces the settings of one.
pub(super) async fn put_consumer(
    connection: &Connection,
    stream: &str,
    name: &str,
    config: &Value,
) -> Result<(), ApiError> {
    let body = json!({ "stream_name": stream, "config": config });
    run(connection, &format!("CONSUMER.CREATE.{stream}.{name}"), &body).await
}

pub(super) async fn message(
    connection: &Connection,
    stream: &str,
    sequence: u64,
) -> Result<Option<Stored>, ApiError> {
    let request = format!("STREAM.MSG.GET.{stream}");
    let reply = find::<Value>(connection, &request, &json!({ "seq": sequence })).await?;
    let Some(reply) = reply else { return Ok(None) };
    let text = |field: &str| reply["message"][field].as_str().unwrap_or_default();
    let bytes = |field| STANDARD.decode(text(field)).map_err(|error| unreadable(&request, error));
    let subject = text("subject").to_owned();
    Ok(Some(Stored { subject, headers: bytes("hdrs")?, body: bytes("data")?.into() }))
}

/// Returns once the server has processed everything that was sent before. The server works in
/// order, so any reaction to a new request proves this. Even a permission error therefore counts as
/// success.
pub(super) async fn round_trip(connection: &Connection) -> Result<(), SessionError> {
    match run(connection, "INFO", &Value::Null).await {
        Err(ApiError::Session(error)) => Err(error),
        _ => Ok(()),
    }
}

/// A duration in nanoseconds, as JetStream expects it.
pub(super) fn nanoseconds(duration: Duration) -> u64 {
    u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX)
}
