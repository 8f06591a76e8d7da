//! Supervises every link to a broker: it connects, runs the link's worker, and after an error backs
//! off and connects again, until the bus closes. Each connection is one session of its link.
//!
//! A transport defines how to connect ([`Connector`]) and what to do over a connection
//! ([`Worker`]). The client libraries' own recovery is not used, because their confirms may hang
//! during an outage, and old acknowledgements may apply to new messages. Here every error ends the
//! session, and immediately fails everything in flight.
//!
//! The wait before the next session is random. Its upper bound starts at 0.1 s and doubles up to
//! 3 s. In a cluster the next session uses the next node. Credentials that are refused at startup
//! end the program, because somebody has to fix them. A later refusal is retried, with a bound
//! that starts at 1 s and doubles up to 30 s while the refusals continue.

mod outage_log;

use std::convert::Infallible;
use std::fmt;
use std::future::{Future, pending, ready};
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use futures_util::{Stream, StreamExt as _};
use resources_service::{is_journal, lock};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use self::outage_log::OutageLog;
use super::link::LinkBoard;
use super::{Backoff, Link, LinkState};
use crate::telemetry::metrics::{self, LinkMetrics};

/// A session that was up for this long counts as healthy, and resets the backoff.
const HEALTHY_AFTER: Duration = Duration::from_secs(10);

/// The longest wait after the first refusal in a row. It is short even after many outages, because
/// a broker also refuses for a moment while it stops or reloads.
const FIRST_WAIT_REFUSED: Duration = Duration::from_secs(1);

/// The longest wait after many refusals in a row, which usually last until somebody changes a
/// setting.
const MAX_WAIT_REFUSED: Duration = Duration::from_secs(30);

/// How long closing one connection may take.
const CONNECTION_CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long closing all links may take together.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(4);

/// Why a session ended or could not begin.
#[derive(Debug, Clone)]
pub(super) enum SessionError {
    /// No broker responded in time. It may be starting.
    Unreachable(String),
    /// The broker refused the credentials, a permission or a message.
    Refused(String),
}

impl SessionError {
    pub(super) fn unreachable(reason: impl fmt::Display) -> Self {
        Self::Unreachable(reason.to_string())
    }
}

/// A notification from the broker that is not the response to a request.
#[derive(Debug)]
pub(super) enum Event {
    /// The broker accepts no messages for now, as during a memory or disk alarm. Contains its
    /// reason.
    Blocked(String),
    /// The broker accepts messages again.
    Unblocked,
    /// The broker refused a request, with this reason. The connection is still up.
    Refused(String),
    /// The connection broke.
    Broken(SessionError),
}

/// How a transport makes and ends connections.
pub(super) trait Connector: Send + Sync + 'static {
    /// One connection, logged in.
    type Connection: Send + Sync;

    /// Describes the broker for the log, without a password.
    fn broker(&self) -> String;

    /// Connects, logs in and declares the topology. The broker lists the connection under
    /// `purpose`. `node` holds the address of the previous session, so that the other nodes of a
    /// cluster are tried first, and is set to the new address.
    fn connect(
        &self,
        purpose: &'static str,
        node: &mut Option<SocketAddr>,
    ) -> impl Future<Output = Result<Self::Connection, SessionError>> + Send;

    /// The broker's events from now on. The stream ends with the connection.
    fn events(connection: &Self::Connection) -> impl Stream<Item = Event> + Send;

    /// Closes a connection, which may be broken already.
    fn close(connection: &Self::Connection) -> impl Future<Output = ()> + Send;
}

/// What a link does over its connections.
pub(super) trait Worker<C: Connector>: Send + 'static {
    /// Names this link in logs, in metrics and in the broker's list of connections.
    fn purpose(&self) -> &'static str;

    /// Declares what only this link needs.
    fn declare(
        &mut self,
        _connection: &C::Connection,
    ) -> impl Future<Output = Result<(), SessionError>> + Send {
        ready(Ok(()))
    }

    /// Works until the connection breaks, and returns the reason. Calls [`LinkStatus::up`] once
    /// messages can flow. The future is dropped when the link closes, or when an event reports a
    /// broken connection.
    fn run(
        &mut self,
        connection: &C::Connection,
        link: &LinkStatus,
    ) -> impl Future<Output = SessionError> + Send;

    /// Whether the session goes on when the broker refuses a request.
    fn survives_refused_requests(&self) -> bool {
        false
    }

    /// Sends the last messages of a session, over a connection that may be broken. The caller
    /// applies a timeout.
    fn finish(&mut self, _connection: &C::Connection) -> impl Future<Output = ()> + Send {
        ready(())
    }

    /// The session is over: nothing sent over it will be confirmed or acknowledged any more.
    fn ended(&mut self);
}

/// All links of one bus to its broker.
#[derive(Debug, Clone)]
pub(super) struct Links<C> {
    pub(super) connector: Arc<C>,
    board: Arc<LinkBoard>,
    outages: Arc<OutageLog>,
    /// Cancelled when the bus closes.
    pub(super) closing: CancellationToken,
    /// The task of each link.
    tasks: TaskTracker,
}

impl<C: Connector> Links<C> {
    pub(super) fn new(connector: C) -> Self {
        Self {
            connector: Arc::new(connector),
            board: Arc::new(LinkBoard::new()),
            outages: Arc::new(OutageLog::new(is_journal())),
            closing: CancellationToken::new(),
            tasks: TaskTracker::new(),
        }
    }

    /// A set of links to the same broker whose states do not affect the state of the bus.
    pub(super) fn isolated(&self) -> Self
    where
        C: Clone,
    {
        Self { board: Arc::new(LinkBoard::isolated()), ..self.clone() }
    }

    /// The state of the worst link.
    pub(super) fn worst(&self) -> watch::Receiver<Link> {
        self.board.worst()
    }

    /// Starts a link that lasts until `closing` is cancelled, and returns a watch of its state.
    pub(super) fn start(
        &self,
        closing: CancellationToken,
        worker: impl Worker<C>,
    ) -> watch::Receiver<Link> {
        let purpose = worker.purpose();
        let bus_was_up = self.board.was_up();
        let state = self.board.add();
        let shown = state.subscribe();
        let link = LinkStatus {
            board: Arc::clone(&self.board),
            outages: Arc::clone(&self.outages),
            state: Arc::clone(&state),
            closing,
            purpose,
            broker: self.connector.broker(),
            metrics: metrics::bus().link(purpose),
            bus_was_up,
            ever_up: AtomicBool::new(false),
            up_since: Mutex::new(None),
            delays_up_log: AtomicBool::new(false),
        };
        let (connector, board) = (Arc::clone(&self.connector), Arc::clone(&self.board));
        let bus_closing = self.closing.clone();
        self.tasks.spawn(async move {
            run_sessions(&*connector, link, worker).await;
            if !bus_closing.is_cancelled() {
                board.remove(&state);
            }
        });
        shown
    }

    /// Closes every link, within a time limit.
    pub(super) async fn close(&self) {
        self.closing.cancel();
        self.tasks.close();
        if timeout(CLOSE_TIMEOUT, self.tasks.wait()).await.is_err() {
            tracing::warn!("the broker did not respond within {CLOSE_TIMEOUT:?}; links are cut");
        }
        self.board.close();
    }
}

/// The status of one link, shared by its worker and its loop.
#[derive(Debug)]
pub(super) struct LinkStatus {
    board: Arc<LinkBoard>,
    outages: Arc<OutageLog>,
    state: Arc<watch::Sender<Link>>,
    /// Cancelled when the bus closes or the link is no longer wanted.
    closing: CancellationToken,
    purpose: &'static str,
    broker: String,
    metrics: LinkMetrics,
    /// Whether all other links were up before this one was made.
    bus_was_up: bool,
    /// Whether the link has ever been up.
    ever_up: AtomicBool,
    /// Since when messages can flow over the current session.
    up_since: Mutex<Option<Instant>>,
    /// Whether the log line "link is up" is held back until the session has lasted for a while.
    /// That is done if the previous session broke because a message was refused, since the current
    /// session may break at the same message.
    delays_up_log: AtomicBool,
}

impl LinkStatus {
    /// Reports that messages can flow.
    pub(super) fn up(&self) {
        if self.ever_up.swap(true, Ordering::Relaxed) {
            self.metrics.reconnected();
        }
        *lock(&self.up_since) = Some(Instant::now());
        self.show(LinkState::Up);
        if !self.delays_up_log.load(Ordering::Relaxed) {
            self.log_up();
        }
    }

    fn log_up(&self) {
        let Self { purpose, broker, .. } = self;
        tracing::info!(broker, "{purpose} link to {broker} is up");
    }

    /// Logs a failure. It is a warning only if it is new in this outage, and the broker is not
    /// just starting.
    fn log_down(&self, reason: &str, is_refused: bool, healthy_for: Option<Duration>) {
        let Self { purpose, broker, .. } = self;
        let may_be_starting =
            !is_refused && !self.ever_up.load(Ordering::Relaxed) && self.outages.is_patient();
        if may_be_starting || !self.outages.is_new(reason, healthy_for) {
            tracing::debug!(broker, reason, "{purpose} link is still down: {reason}");
        } else {
            tracing::warn!(
                broker,
                reason,
                "{purpose} link to {broker} is down: {reason}; retrying until it is up"
            );
        }
    }

    /// If the log line "link is up" was held back (see `delays_up_log`), writes it once the session
    /// has lasted long enough to count as healthy. This future never completes.
    async fn log_up_when_it_lasts(&self) -> Infallible {
        if self.delays_up_log.load(Ordering::Relaxed) {
            sleep(HEALTHY_AFTER).await;
            self.delays_up_log.store(false, Ordering::Relaxed);
            let is_up = lock(&self.up_since).is_some();
            if is_up {
                self.log_up();
            }
        }
        pending().await
    }

    fn show(&self, state: LinkState) {
        self.metrics.set_up(state.is_up());
        if !self.closing.is_cancelled() {
            self.board.set(&self.state, state);
        }
    }

    /// How long the session that just ended was up; `None` if it never was. The time spent
    /// connecting does not count, which can be long with an unresponsive broker.
    fn take_up_time(&self) -> Option<Duration> {
        lock(&self.up_since).take().map(|since| since.elapsed())
    }

    /// Whether a refusal is worth retrying, which it is if these settings have worked before. The
    /// cause may then be temporary, such as a connection limit or an operator's error.
    fn retries_when_refused(&self) -> bool {
        self.bus_was_up || self.ever_up.load(Ordering::Relaxed)
    }
}

/// Runs one session after another, with a backoff between them, until the link is closed.
async fn run_sessions<C: Connector>(connector: &C, link: LinkStatus, mut worker: impl Worker<C>) {
    let mut after_outage = Backoff::default();
    let mut after_refusal =
        Backoff::new(FIRST_WAIT_REFUSED, MAX_WAIT_REFUSED).expect("the bounds are in order");
    let mut node = None;
    while let Some(error) = run_session(connector, &link, &mut worker, &mut node).await {
        let up_time = link.take_up_time();
        let healthy_for = up_time.filter(|time| *time >= HEALTHY_AFTER);
        if healthy_for.is_some() {
            after_outage.reset();
            after_refusal.reset();
        }
        let (reason, is_refused) = match error {
            SessionError::Unreachable(reason) => (reason, false),
            SessionError::Refused(reason) => (reason, true),
        };
        link.delays_up_log.store(is_refused && up_time.is_some(), Ordering::Relaxed);
        link.log_down(&reason, is_refused, healthy_for);
        if is_refused && !link.retries_when_refused() {
            link.show(LinkState::Refused { reason });
            link.closing.cancelled().await;
            break;
        }
        link.show(LinkState::Down { reason });
        let wait = if is_refused {
            after_refusal.next_wait()
        } else {
            after_refusal.reset();
            after_outage.next_wait()
        };
        if link.closing.run_until_cancelled(sleep(wait)).await.is_none() {
            break;
        }
    }
    worker.ended();
}

/// Runs one session, and returns why it ended; `None` if the link was closed.
async fn run_session<C: Connector>(
    connector: &C,
    link: &LinkStatus,
    worker: &mut impl Worker<C>,
    node: &mut Option<SocketAddr>,
) -> Option<SessionError> {
    let connecting = async {
        let connection = connector.connect(link.purpose, node).await?;
        worker.declare(&connection).await?;
        Ok(connection)
    };
    let connection = match link.closing.run_until_cancelled(connecting).await? {
        Ok(connection) => connection,
        Err(error) => return Some(error),
    };
    let survives_refused_requests = worker.survives_refused_requests();
    let error = tokio::select! {
        biased;
        () = link.closing.cancelled() => None,
        error = watch_events(C::events(&connection), link, survives_refused_requests) => Some(error),
        error = worker.run(&connection, link) => Some(error),
        never = link.log_up_when_it_lasts() => match never {},
    };
    if timeout(CONNECTION_CLOSE_TIMEOUT, worker.finish(&connection)).await.is_err() {
        tracing::debug!("the broker did not answer the end of a session");
    }
    worker.ended();
    if timeout(CONNECTION_CLOSE_TIMEOUT, C::close(&connection)).await.is_err() {
        tracing::debug!("the broker did not answer the close of a connection");
    }
    error
}

/// Updates the link's state from the broker's events, and returns why the connection broke.
async fn watch_events(
    events: impl Stream<Item = Event>,
    link: &LinkStatus,
    survives_refused_requests: bool,
) -> SessionError {
    let mut events = pin!(events);
    while let Some(event) = events.next().await {
        match event {
            Event::Blocked(reason) => {
                tracing::warn!(reason, "the broker accepts no messages for now: {reason}");
                link.show(LinkState::Blocked { reason });
            }
            Event::Unblocked => {
                tracing::info!("the broker accepts messages again");
                link.show(LinkState::Up);
            }
            Event::Refused(_) if survives_refused_requests => {}
            Event::Refused(reason) => return SessionError::Refused(reason),
            Event::Broken(error) => return error,
        }
    }
    SessionError::unreachable("the connection ended")
}

#[cfg(test)]
mod tests;
