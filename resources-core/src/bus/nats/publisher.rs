//! Publishes to NATS with confirms, with many messages in flight and across reconnects.

use std::sync::{Arc, Mutex as StdMutex};
use std::time::Duration;

use resources_service::lock;
use tokio::sync::{Mutex, Semaphore, watch};
use tokio::task::unconstrained;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::api::no_jetstream_reason;
use super::connection::{Connection, RequestError};
use super::store::{NotStored, Outgoing, confirm};
use super::subjects::{is_plain, subject_of};
use super::{Nats, events, headers};
use crate::bus::confirm::WINDOW;
use crate::bus::link::refused_key_reason;
use crate::bus::session::{LinkStatus, Links, SessionError, Worker};
use crate::bus::{Delivery, Link, Message, Names, PublishError};
use resources_model::contract::{Kind, Topic};

/// The interval of the check for missing confirms. If the same message is unconfirmed at two checks
/// in a row, the session (the current connection) ends.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(10);

/// The shorter interval in a cluster. If the node that leads a stream dies, its messages are never
/// confirmed, although our connection to another node stays up.
const CLUSTER_CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// How often a problem that lasts is logged.
const LOG_EVERY: Duration = Duration::from_secs(600);

#[derive(Debug, Clone)]
pub(in crate::bus) struct Publisher {
    inner: Arc<Inner>,
    link: watch::Receiver<Link>,
}

#[derive(Debug)]
struct Inner {
    /// Whether a missing permission is returned to the caller. Otherwise it breaks the link.
    reports_refusals: bool,
    connection: watch::Receiver<Option<Connection>>,
    /// A fair lock that each message passes, so that messages leave in order.
    gate: Mutex<()>,
    window: Semaphore,
    closing: CancellationToken,
    names: Names,
    problem_logged_at: StdMutex<Option<Instant>>,
}

impl Publisher {
    pub(super) fn start(links: &Links<Nats>, reports_refusals: bool) -> Self {
        let (sender, connection) = watch::channel(None);
        let inner = Inner {
            reports_refusals,
            connection,
            gate: Mutex::new(()),
            window: Semaphore::new(WINDOW as usize),
            closing: links.closing.clone(),
            names: links.connector.config.names.clone(),
            problem_logged_at: StdMutex::new(None),
        };
        let link = links.start(links.closing.clone(), PublishWorker { sender });
        Self { inner: Arc::new(inner), link }
    }

    pub(in crate::bus) fn link(&self) -> watch::Receiver<Link> {
        self.link.clone()
    }

    pub(in crate::bus) async fn publish(&self, message: &Message) -> Result<(), PublishError> {
        let key = message.topic.as_str();
        let subject = subject_of(&self.inner.names, key).ok_or_else(|| {
            PublishError::Refused(format!(
                "over NATS the key `{key}` is reserved; choose another one"
            ))
        })?;
        let headers = headers::of(Some(message.timestamp_ms), Some(message.trace));
        let outgoing = Outgoing { subject: subject.into(), headers, body: message.body.clone() };
        let target = if is_plain(key) { Target::Subscribers } else { Target::Stream };
        self.send(key, target, |_| outgoing).await
    }

    pub(in crate::bus) async fn publish_rejected(
        &self,
        delivery: &Delivery,
        reason: &str,
    ) -> Result<(), PublishError> {
        let outgoing = |connection: &Connection| Outgoing::rejected(connection, delivery, reason);
        self.send(&delivery.topic, Target::Rejected, outgoing).await
    }

    async fn send(
        &self,
        key: &str,
        target: Target,
        outgoing: impl FnOnce(&Connection) -> Outgoing,
    ) -> Result<(), PublishError> {
        // Messages must leave in the order of the calls. Without `unconstrained`, Tokio could make
        // this call yield before it has joined the lock's queue, and a later call could overtake
        // it.
        let gate = unconstrained(self.inner.gate.lock()).await;
        let _permits = self.inner.window.acquire().await.map_err(|_| PublishError::Closed)?;
        let connection = self.connection().await?;
        let outgoing = outgoing(&connection);
        let subject = outgoing.subject.clone();
        let outcome = if target == Target::Subscribers {
            // Box this large future, or it would enlarge the future of every call, even for a
            // measure.
            Box::pin(events::publish(&connection, gate, outgoing)).await
        } else {
            let reply = outgoing.send(&connection).await;
            drop(gate);
            async { confirm(reply?).await }.await
        };
        outcome.map_err(|error| self.failed(&connection, key, &subject, target, error))
    }

    /// Converts a failure into the caller's error. Ends the session if a new one may help.
    fn failed(
        &self,
        connection: &Connection,
        key: &str,
        subject: &str,
        target: Target,
        error: NotStored,
    ) -> PublishError {
        let end = |reason| {
            connection.end(SessionError::Refused(reason));
            PublishError::LinkDown
        };
        match error {
            NotStored::NotAccepted(description) => {
                self.log_problem(&format!(
                    "the stream of `{subject}` does not accept messages ({description}); if it is full, \
                     start its readers or raise its max_bytes, and check the free disk space"
                ));
                PublishError::NotAccepted
            }
            NotStored::NoReply(RequestError::Broken) => PublishError::LinkDown,
            NotStored::NoReply(RequestError::TooLarge) => {
                let max_bytes = connection.max_message_bytes();
                let reason = format!(
                    "a message on `{subject}` has more than {max_bytes} bytes; raise the server's max_payload"
                );
                self.log_problem(&reason);
                PublishError::Refused(reason)
            }
            NotStored::NoReply(RequestError::Denied) => {
                let reason = match target {
                    Target::Stream => refused_key_reason(connection.user(), key, subject),
                    _ => connection.denial(subject),
                };
                if self.inner.reports_refusals {
                    PublishError::Refused(reason)
                } else {
                    end(reason)
                }
            }
            // In a cluster the stream may exist, and just be electing a leader. End the session,
            // because the next one waits for a leader while it connects.
            NotStored::NoReply(RequestError::NoResponders)
                if connection.is_in_cluster() && target != Target::Subscribers =>
            {
                let reason = format!(
                    "no stream takes the subject `{subject}`: it has no leader now, or no analyzer \
                     has created it"
                );
                connection.end(SessionError::unreachable(reason));
                PublishError::LinkDown
            }
            NotStored::NoReply(RequestError::NoResponders) => {
                // The stream is missing. A tracker cannot create it, so its measure fails as
                // unroutable and is retried later. For other messages that need a stream, end the
                // session: the next session creates the stream again, or waits until a stopping
                // server is back.
                let waits = target == Target::Stream
                    && !connection.may_declare
                    && Kind::of_key(key) == Some(Kind::Measure);
                if waits {
                    self.log_problem(&no_stream(connection, subject));
                }
                match Topic::new(key) {
                    Ok(topic) if waits || target == Target::Subscribers => {
                        PublishError::Unroutable(topic)
                    }
                    _ => end(no_stream(connection, subject)),
                }
            }
        }
    }

    fn log_problem(&self, problem: &str) {
        let mut logged_at = lock(&self.inner.problem_logged_at);
        if logged_at.is_none_or(|at| at.elapsed() >= LOG_EVERY) {
            *logged_at = Some(Instant::now());
            tracing::warn!("{problem}");
        }
    }

    /// The current working connection. Waits for one while the link is down.
    async fn connection(&self) -> Result<Connection, PublishError> {
        let works = |connection: &Connection| !connection.has_ended();
        if let Some(connection) = self.inner.connection.borrow().clone().filter(works) {
            return Ok(connection);
        }
        let mut connections = self.inner.connection.clone();
        let next = connections.wait_for(|connection| connection.as_ref().is_some_and(works));
        let found = Box::pin(self.inner.closing.run_until_cancelled(next)).await;
        found.and_then(Result::ok).and_then(|found| found.clone()).ok_or(PublishError::Closed)
    }
}

/// The destination of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Target {
    /// The stream for the message's kind.
    Stream,
    Rejected,
    /// The subscribers of a plain event, which is a message that belongs to none of our message
    /// kinds.
    Subscribers,
}

fn no_stream(connection: &Connection, subject: &str) -> String {
    if connection.has_jetstream() {
        format!(
            "no stream takes the subject `{subject}`; start an analyzer, which creates all streams"
        )
    } else {
        no_jetstream_reason()
    }
}

/// Gives the publisher each new connection.
struct PublishWorker {
    sender: watch::Sender<Option<Connection>>,
}

impl Worker<Nats> for PublishWorker {
    fn purpose(&self) -> &'static str {
        "publishing"
    }

    async fn run(&mut self, connection: &Connection, link: &LinkStatus) -> SessionError {
        self.sender.send_replace(Some(connection.clone()));
        link.up();
        let mut oldest_before = None;
        let timeout =
            if connection.is_in_cluster() { CLUSTER_CONFIRM_TIMEOUT } else { CONFIRM_TIMEOUT };
        loop {
            sleep(timeout).await;
            match connection.oldest_request() {
                // The same request is still waiting. One possible cause is a missing stream. The
                // server normally reports that as "no responders", but not if some other client
                // subscribes to the subject.
                Some((number, subject)) if oldest_before == Some(number) => {
                    return SessionError::unreachable(format_args!(
                        "`{subject}` was not confirmed for {timeout:?}: the server is stalled, or \
                         its stream is missing or without a leader; if its disk was full, free it and \
                         restart the server"
                    ));
                }
                oldest => oldest_before = oldest.map(|(number, _)| number),
            }
        }
    }

    fn ended(&mut self) {
        self.sender.send_replace(None);
    }
}
