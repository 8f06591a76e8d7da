//! Wraps one NATS connection: it matches replies to requests, and records why the connection ended.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Mutex};

use async_nats::client::traits::Publisher as _;
use async_nats::message::OutboundMessage;
use async_nats::{
    Client, Event, HeaderMap, Message, PublishErrorKind, ServerError, StatusCode, Subject,
    Subscriber,
};
use bytes::Bytes;
use futures_util::StreamExt as _;
use resources_model::remedy;
use resources_service::lock;
use tokio::sync::{oneshot, watch};
use tokio_util::task::AbortOnDropHandle;

use super::login::{log_in, prefix_of, refused_login};
use crate::bus::broker_url::ServerUrl;
use crate::bus::session::SessionError;
use crate::bus::{BusConfig, Names};

/// The prefixes of subjects that we publish to without waiting for a reply.
const NO_REPLY_PREFIXES: [&str; 2] = ["$JS.ACK.", "$JS.API.CONSUMER.MSG.NEXT."];

/// An authenticated connection. Clones share it, and it closes when the last one is dropped.
#[derive(Debug, Clone)]
pub(in crate::bus) struct Connection {
    inner: Arc<Inner>,
    /// Whether the user may inspect and create streams.
    pub(super) may_declare: bool,
}

#[derive(Debug)]
struct Inner {
    client: Client,
    names: Names,
    /// The prefix of the reply subjects. Each reply arrives on `<inbox>.<number of the request>`.
    inbox: String,
    is_in_cluster: bool,
    state: Arc<State>,
    _dispatcher: AbortOnDropHandle<()>,
}

/// The state that is shared with the library's tasks.
#[derive(Debug)]
struct State {
    user: Option<String>,
    inbox_prefix: String,
    requests: Mutex<Requests>,
    ended: watch::Sender<Option<SessionError>>,
}

/// The requests that await a reply, by number. The callers limit how many there are.
#[derive(Debug, Default)]
struct Requests {
    sent: u64,
    waiting: BTreeMap<u64, Request>,
}

#[derive(Debug)]
struct Request {
    subject: Subject,
    is_reply: IsReply,
    caller: oneshot::Sender<Result<Bytes, RequestError>>,
}

/// Decides whether a body is the expected reply. This is needed because any other subscriber of the
/// request's subject may reply too.
pub(super) type IsReply = fn(&[u8]) -> bool;

/// Why a request got no reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RequestError {
    /// The connection ended.
    Broken,
    /// The user has no permission to publish to the subject.
    Denied,
    /// Nobody subscribes to the subject.
    NoResponders,
    /// The message is above the server's `max_payload`.
    TooLarge,
}

impl Connection {
    /// Connects and logs in; the server lists the connection by `purpose`.
    pub(super) async fn open(
        config: &BusConfig,
        url: &ServerUrl,
        purpose: &str,
    ) -> Result<Self, SessionError> {
        let access = config.files.access(url, &config.tls).await;
        let state = Arc::new(State {
            user: access.url.user().map(str::to_owned),
            inbox_prefix: prefix_of(&access.url),
            requests: Mutex::default(),
            ended: watch::Sender::new(None),
        });
        let (name, shared_state) =
            (format!("{} {purpose}", config.application), Arc::clone(&state));
        let on_event = move |event| shared_state.handle_event(event);
        let client = log_in(&access, &config.files, &name, on_event).await?;
        let inbox = state.new_inbox();
        let replies = client.subscribe(format!("{inbox}.*")).await.map_err(|_| state.reason())?;
        let dispatcher =
            AbortOnDropHandle::new(tokio::spawn(Arc::clone(&state).dispatch_replies(replies)));
        let names = config.names.clone();
        let info = client.server_info();
        // A leaf node without a cluster reports its own name as the cluster's name.
        let is_in_cluster = info.cluster.is_some_and(|cluster| cluster != info.server_name);
        let inner = Inner { client, names, inbox, is_in_cluster, state, _dispatcher: dispatcher };
        Ok(Self { inner: Arc::new(inner), may_declare: false })
    }

    pub(super) fn with_may_declare(self, may_declare: bool) -> Self {
        Self { may_declare, ..self }
    }

    pub(super) fn names(&self) -> &Names {
        &self.inner.names
    }

    pub(super) fn user(&self) -> Option<&str> {
        self.inner.state.user.as_deref()
    }

    pub(super) fn server_info(&self) -> async_nats::ServerInfo {
        self.inner.client.server_info()
    }

    pub(super) fn has_jetstream(&self) -> bool {
        self.inner.client.server_info().jetstream
    }

    /// Whether the server is a node of a cluster. It may then forward a request to another node,
    /// which can die without breaking this connection. Only a timeout detects that, so timeouts for
    /// replies must be short.
    pub(super) fn is_in_cluster(&self) -> bool {
        self.inner.is_in_cluster
    }

    /// The maximum size of headers and body together.
    pub(super) fn max_message_bytes(&self) -> usize {
        self.inner.client.max_payload()
    }

    /// Publishes a message that expects a reply. Messages leave in the order in which these calls
    /// complete.
    pub(super) async fn send(
        &self,
        subject: Subject,
        headers: Option<HeaderMap>,
        payload: Bytes,
        is_reply: IsReply,
    ) -> Result<PendingReply<'_>, RequestError> {
        let Inner { client, inbox, state, .. } = &*self.inner;
        let pending = state.expect(subject.clone(), is_reply)?;
        let reply = Some(format!("{inbox}.{}", pending.number).into());
        match client.publish_message(OutboundMessage { subject, reply, payload, headers }).await {
            Ok(()) => Ok(pending),
            Err(error) => Err(match error.kind() {
                PublishErrorKind::MaxPayloadExceeded => RequestError::TooLarge,
                PublishErrorKind::InvalidSubject => RequestError::NoResponders,
                PublishErrorKind::Send => {
                    self.end(connection_ended());
                    RequestError::Broken
                }
            }),
        }
    }

    /// Publishes a message whose replies, if any, go to `reply`.
    pub(super) async fn publish(
        &self,
        subject: Subject,
        reply: Option<Subject>,
        payload: Bytes,
    ) -> Result<(), SessionError> {
        let message = OutboundMessage { subject, reply, payload, headers: None };
        self.inner.client.publish_message(message).await.map_err(|_| self.reason())
    }

    /// Subscribes to a new subject that only this user may read.
    pub(super) async fn subscribe_to_inbox(&self) -> Result<(Subject, Subscriber), SessionError> {
        let inbox = Subject::from(format!("{}.pull", self.inner.state.new_inbox()));
        let subscriber = self.inner.client.subscribe(inbox.clone()).await;
        Ok((inbox, subscriber.map_err(|_| self.reason())?))
    }

    /// Subscribes as a member of the queue group `group`, in which one member gets each message.
    pub(super) async fn subscribe(
        &self,
        subject: String,
        group: &str,
    ) -> Result<Subscriber, SessionError> {
        let subscriber = self.inner.client.queue_subscribe(subject, group.to_owned()).await;
        subscriber.map_err(|_| self.reason())
    }

    /// The number and subject of the oldest request that awaits a reply.
    pub(super) fn oldest_request(&self) -> Option<(u64, Subject)> {
        let requests = lock(&self.inner.state.requests);
        requests
            .waiting
            .first_key_value()
            .map(|(number, request)| (*number, request.subject.clone()))
    }

    /// Why the connection ended; a generic reason if none is recorded yet.
    pub(super) fn reason(&self) -> SessionError {
        self.inner.state.reason()
    }

    /// The message that this user may not publish to `subject`, with the remedy.
    pub(super) fn denial(&self, subject: &str) -> String {
        self.inner.state.denial(subject)
    }

    /// Fails all requests, and ends the session with `error` unless it has already ended.
    pub(super) fn end(&self, error: SessionError) {
        self.inner.state.end(error);
    }

    pub(super) fn has_ended(&self) -> bool {
        self.inner.state.ended.borrow().is_some()
    }

    /// Resolves when the connection has ended, with the reason.
    pub(super) async fn ended(&self) -> SessionError {
        drop(self.inner.state.ended.subscribe().wait_for(Option::is_some).await);
        self.reason()
    }
}

impl State {
    /// Describes the user for error messages.
    fn describe_user(&self) -> String {
        self.user
            .as_ref()
            .map_or_else(|| "this user".to_owned(), |user| format!("the user `{user}`"))
    }

    fn new_inbox(&self) -> String {
        format!("{}.{:016x}", self.inbox_prefix, fastrand::u64(..))
    }

    fn expect(
        &self,
        subject: Subject,
        is_reply: IsReply,
    ) -> Result<PendingReply<'_>, RequestError> {
        let mut requests = lock(&self.requests);
        if self.ended.borrow().is_some() {
            return Err(RequestError::Broken);
        }
        let (caller, receiver) = oneshot::channel();
        requests.sent += 1;
        let number = requests.sent;
        requests.waiting.insert(number, Request { subject, is_reply, caller });
        Ok(PendingReply { state: self, number, receiver })
    }

    /// Passes each reply to the caller of its request.
    async fn dispatch_replies(self: Arc<Self>, mut replies: Subscriber) {
        while let Some(Message { subject, status, payload, .. }) = replies.next().await {
            let number = subject.rsplit('.').next().and_then(|word| word.parse().ok());
            let has_no_responders = status == Some(StatusCode::NO_RESPONDERS);
            let mut requests = lock(&self.requests);
            if let Some(Entry::Occupied(request)) =
                number.map(|number| requests.waiting.entry(number))
                && (has_no_responders || (request.get().is_reply)(&payload))
            {
                let reply =
                    if has_no_responders { Err(RequestError::NoResponders) } else { Ok(payload) };
                // The caller may have stopped waiting.
                drop(request.remove().caller.send(reply));
            }
        }
        self.end(connection_ended());
    }

    fn handle_event(&self, event: Event) {
        match event {
            Event::Disconnected | Event::Closed => self.end(connection_ended()),
            Event::ServerError(ServerError::AuthorizationViolation) => self.end(refused_login()),
            Event::ServerError(ServerError::Other(message)) => self.handle_server_error(&message),
            Event::SlowConsumer(_) => {
                self.end(SessionError::unreachable("messages arrived faster than they were read"));
            }
            _ => {}
        }
    }

    /// Handles an error message from the server. After a permission violation the server keeps the
    /// connection open, and names only the subject.
    fn handle_server_error(&self, message: &str) {
        let subject_after = |start: &str| {
            let rest = message.strip_prefix("Permissions Violation for ")?.strip_prefix(start)?;
            rest.strip_prefix(" to \"")?.split_once('"').map(|(subject, _)| subject)
        };
        if let Some(subject) = subject_after("Publish") {
            self.deny(subject);
        } else if let Some(subject) = subject_after("Subscription") {
            self.end(SessionError::Refused(self.subscription_denial(subject)));
        } else {
            self.end(SessionError::unreachable(format_args!("the server reports: {message}")));
        }
    }

    /// Handles the server's report that this user may not publish to `subject`, by failing the
    /// requests to that subject. For a subject in `NO_REPLY_PREFIXES` no caller is waiting, so the
    /// session ends instead.
    fn deny(&self, subject: &str) {
        if NO_REPLY_PREFIXES.iter().any(|prefix| subject.starts_with(prefix)) {
            return self.end(SessionError::Refused(self.denial(subject)));
        }
        let mut requests = lock(&self.requests);
        for (_, request) in
            requests.waiting.extract_if(.., |_, request| *request.subject == *subject)
        {
            // The caller may have stopped waiting.
            drop(request.caller.send(Err(RequestError::Denied)));
        }
    }

    fn denial(&self, subject: &str) -> String {
        // Name the wildcard, because the rest of an acknowledgement's subject differs for each
        // message.
        let subject = if subject.starts_with("$JS.ACK.") { "$JS.ACK.>" } else { subject };
        let cause = format!("{} has no permission to publish to `{subject}`", self.describe_user());
        remedy::join(&cause, "add it to its permissions")
    }

    /// The message that this user may not subscribe to `subject`, with the remedy.
    fn subscription_denial(&self, subject: &str) -> String {
        let (user, inbox_prefix) = (self.describe_user(), &self.inbox_prefix);
        if !subject.starts_with(inbox_prefix) {
            let cause = format!("{user} has no permission to subscribe to `{subject}`");
            return remedy::join(&cause, "add it to its permissions");
        }
        let cause =
            format!("{user} has no permission for its inbox, so nothing is confirmed or delivered");
        let remedy = format!(
            "allow it to subscribe to `{inbox_prefix}.>`, or name a prefix that it has in the URL: \
             ?inbox=_INBOX"
        );
        remedy::join(&cause, &remedy)
    }

    fn end(&self, error: SessionError) {
        let mut requests = lock(&self.requests);
        self.ended.send_if_modified(|ended| ended.is_none() && ended.replace(error).is_none());
        requests.waiting.clear();
    }

    fn reason(&self) -> SessionError {
        self.ended.borrow().clone().unwrap_or_else(connection_ended)
    }
}

fn connection_ended() -> SessionError {
    SessionError::unreachable("the connection ended")
}

/// The future reply to a request that was sent.
#[derive(Debug)]
pub(super) struct PendingReply<'a> {
    state: &'a State,
    number: u64,
    receiver: oneshot::Receiver<Result<Bytes, RequestError>>,
}

impl PendingReply<'_> {
    /// Waits for the reply's body, without a timeout.
    pub(super) async fn body(mut self) -> Result<Bytes, RequestError> {
        (&mut self.receiver).await.unwrap_or(Err(RequestError::Broken))
    }
}

impl Drop for PendingReply<'_> {
    fn drop(&mut self) {
        if !self.receiver.is_terminated() {
            lock(&self.state.requests).waiting.remove(&self.number);
        }
    }
}
