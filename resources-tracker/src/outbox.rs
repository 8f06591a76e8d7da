//! Buffers and publishes samples until the broker confirms them.
//!
//! Samples wait in memory, and also on disk if there is a spool (`--spool-dir`). They are published
//! only while the link, the connection to the broker, is up. Only a limited number of messages, the
//! window, may be in flight: published, but not yet confirmed. Adding a sample never waits for the
//! network or a disk. A sample is written to disk only when the link is down or its confirm is 2 s
//! late, so a healthy tracker writes nothing.
//!
//! After an outage, new ("live") samples go first, and the backlog follows at a limited rate. If a
//! thousand trackers sent their backlog at once, every live sample would be delayed by minutes. After
//! a broken link, the backlog also has the `recent` samples, which the hub may have lost.
//!
//! With `--send-every`, an uneventful sample is deferred until a later sample of the same host must
//! be sent. Memory and disk always hold single samples, which are joined into one message each time
//! they are published. So a deferred sample is counted and stored like any other, and also goes to
//! disk after 2 s.

mod buffer;
mod hosts;
mod metrics;
mod pace;
mod queue;
mod recent;

use std::num::NonZeroU32;
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use resources_core::bus::{Backoff, Bus, Link, LinkState, Message, PublishError, Publisher};
use resources_core::service::{PartHealth, now_ms};
use resources_model::contract::{HostName, RoutingKey};
use tokio::sync::watch;
use tokio::time::Instant;

use self::buffer::Buffer;
use self::metrics::OutboxMetrics;
use self::pace::Pace;
use self::queue::Priority;
use self::recent::Recent;
use crate::sample::{Sample, joined};
use crate::spool::{Spool, SpoolError, SpoolSettings};

/// The approximate memory that a buffered sample takes in addition to its body.
pub(crate) const OVERHEAD_BYTES: u64 = 250;

/// How long a stopping tracker keeps publishing while the link is up. Together with the time to
/// close the bus, this stays within `service::GRACE`.
const FINISH_TIMEOUT: Duration = Duration::from_secs(6);

/// How long a stopping tracker waits while the link is down, as it is unlikely to come back in
/// time.
const FINISH_TIMEOUT_WITHOUT_LINK: Duration = Duration::from_secs(2);

/// How many samples an outbox holds and how fast it publishes them.
#[derive(Debug, Clone)]
pub struct OutboxSettings {
    /// The maximum number of samples in memory, at least 1. Beyond that, the oldest are dropped, or
    /// with a spool are kept only on disk.
    pub capacity: usize,
    /// The maximum number of backlog samples that are published per second. Live samples go first
    /// and do not count. When the link comes up, or the broker accepts samples again, the newest
    /// sample and all later ones are live, and the older ones are the backlog.
    pub replay_rate: NonZeroU32,
    /// The maximum number of backlog samples in one message.
    pub replay_together: usize,
    /// The longest time that a deferred sample waits for a later sample of its host. The limit is
    /// needed because that later sample may never come.
    pub max_wait: Duration,
    /// The maximum number of messages in flight, at least 2. The backlog may have at most half as
    /// many samples in flight. Keep it well below `capacity`, or a full outbox drops samples in
    /// flight.
    pub window: usize,
    /// The memory for confirmed samples, which are sent again after a broken link.
    pub recent_bytes: usize,
    /// Whether the outbox stands for many trackers, and resends at their common pace. A single
    /// tracker resends one message at a time, to spare a slow link.
    pub is_for_fleet: bool,
    /// Where samples are stored on disk; `None` keeps them in memory only.
    pub spool: Option<SpoolSettings>,
}

impl OutboxSettings {
    /// The default of [`replay_rate`](Self::replay_rate).
    pub const REPLAY_RATE: NonZeroU32 = NonZeroU32::new(10).unwrap();

    /// The default of [`window`](Self::window), which is plenty for one host.
    pub const WINDOW: usize = 64;

    /// The default of [`recent_bytes`](Self::recent_bytes), for one host.
    pub const RECENT_BYTES: usize = 320 * 1024;

    /// Settings for `capacity` samples in memory, with defaults for the rest.
    pub const fn new(capacity: usize) -> Self {
        let (replay_rate, window) = (Self::REPLAY_RATE, Self::WINDOW);
        let (replay_together, max_wait) = (1, Duration::ZERO);
        let recent_bytes = Self::RECENT_BYTES;
        Self {
            capacity,
            replay_rate,
            replay_together,
            max_wait,
            window,
            recent_bytes,
            is_for_fleet: false,
            spool: None,
        }
    }

    /// Adapts the settings to `--send-every`. The backlog samples that are replayed within one
    /// second then share a message. With a `period` of zero, each message has one sample, because a
    /// service that reads the messages may not know the field `earlier`, which carries the
    /// additional samples. Only resent samples always share messages.
    pub fn sending_every(self, period: Duration) -> Self {
        let replay_together = if period.is_zero() { 1 } else { self.replay_rate.get() as usize };
        Self { replay_together, max_wait: period, ..self }
    }
}

/// What became of the samples that were added to an outbox or found in its spool.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct OutboxCounts {
    /// Samples the broker confirmed.
    pub confirmed: u64,
    /// Samples that are waiting in memory or on disk, or are in flight.
    pub buffered: u64,
    /// Samples that were dropped because the buffer was full. If they were in flight, the broker
    /// may still have received them.
    pub dropped: u64,
}

/// How one attempt to publish ended.
#[derive(Debug)]
struct Outcome {
    /// The ids of `samples`; empty if they are resent, as the queue no longer has them.
    ids: Vec<u64>,
    samples: Vec<Message>,
    priority: Priority,
    /// When the message's newest sample was taken.
    sampled_ms: u64,
    result: Result<(), PublishError>,
}

/// Why a reachable broker does not accept measures. The start and the end of a problem are logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PublishProblem {
    Unroutable,
    NotAccepted,
    /// The credentials have no permission for the measures' routing key, so each attempt breaks the
    /// link.
    Key,
}

/// The bus was closed: nothing can be published any more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the link to the broker was closed from within")]
pub struct BusClosed;

/// Publishes each sample until the broker confirms it.
///
/// It has no task of its own: samples are published while [`drive`](Self::drive) is polled.
/// Several hosts may share one outbox. The samples of each host are published in order, except
/// that after an outage the backlog follows behind the live samples.
///
/// ```no_run
/// # use resources_core::bus::{Bus, Message};
/// # use resources_tracker::{Outbox, OutboxSettings, SpoolError};
/// # async fn next_message() -> Option<Message> { None }
/// # async fn example(bus: Bus) -> Result<(), SpoolError> {
/// let mut outbox = Outbox::open(&bus, OutboxSettings::new(3600))?;
/// loop {
///     tokio::select! {
///         message = next_message() => match message {
///             Some(message) => outbox.push(message),
///             None => break,
///         },
///         _closed = outbox.drive() => break,
///     }
/// }
/// let counts = outbox.finish().await;
/// println!("{} confirmed, {} not, {} dropped", counts.confirmed, counts.buffered, counts.dropped);
/// # Ok(())
/// # }
/// ```
#[derive(Debug)]
pub struct Outbox {
    buffer: Buffer,
    publisher: Publisher,
    link: watch::Receiver<Link>,
    /// When the current connection to the broker came up; `None` while the link is down.
    up_since_ms: Option<u64>,
    /// Whether the link is only blocked, and has not broken since it was last up.
    is_blocked: bool,
    in_flight: FuturesUnordered<BoxFuture<'static, Outcome>>,
    window: usize,
    replay_together: usize,
    max_wait: Duration,
    /// The number of backlog samples, not messages, in flight.
    backlog_in_flight: usize,
    /// The rate limit of the backlog; `None` while the tracker is stopping.
    pace: Option<Pace>,
    /// The growing wait before publishing is retried after the broker did not accept a message.
    backoff: Backoff,
    confirm_delay: Option<Duration>,
    problem: Option<PublishProblem>,
    /// Reports a refused routing key in the health file, until a sample is confirmed.
    health: Option<PartHealth>,
    /// Nothing is published before this moment.
    pause: Option<Instant>,
    metrics: OutboxMetrics,
}

impl Outbox {
    /// Opens an outbox on `bus`, with the samples that an earlier run left in the spool.
    ///
    /// # Errors
    /// When the spool directory cannot be used. Without a spool it never fails.
    pub fn open(bus: &Bus, settings: OutboxSettings) -> Result<Self, SpoolError> {
        let spool = settings.spool.as_ref().map(Spool::open).transpose()?;
        // Watch the publisher's own link, and not the link of the whole bus, so that a broken
        // subscription on the same bus does not stop publishing.
        let publisher = bus.publisher();
        let link = publisher.link();
        Ok(Self {
            buffer: Buffer::new(
                settings.capacity,
                Recent::new(settings.recent_bytes, settings.is_for_fleet),
                spool,
            ),
            publisher,
            link,
            up_since_ms: None,
            is_blocked: false,
            in_flight: FuturesUnordered::new(),
            window: settings.window.max(2),
            replay_together: settings.replay_together,
            max_wait: settings.max_wait,
            backlog_in_flight: 0,
            pace: Some(Pace::new(settings.replay_rate)),
            backoff: Backoff::default(),
            confirm_delay: None,
            problem: None,
            health: None,
            pause: None,
            metrics: OutboxMetrics::new(settings.capacity),
        })
    }

    /// Publishes the samples from an earlier run under the name `host`, as the host may have been
    /// renamed since.
    pub(crate) fn for_host(mut self, host: HostName) -> Self {
        self.buffer.host = Some(host);
        self
    }

    /// Adds a sample. If the buffer is full, the oldest sample is dropped.
    pub fn push(&mut self, sample: impl Into<Sample>) {
        let mut sample = sample.into();
        // Frees the spare capacity of the body, which would add up over an hour of samples.
        sample.message.body = sample.message.body.to_vec().into();
        self.buffer.push(sample, Instant::now());
        self.metrics.update(&self.buffer.counts());
    }

    /// The number of dropped samples, of any host, that have not been reported yet. Each sample
    /// tells the hub how many were dropped before it, so put this number into
    /// [`Measure::dropped`](resources_core::contract::Measure::dropped) and [`Sample::dropped`] of
    /// the next sample.
    pub const fn unreported_drops(&self) -> u64 {
        self.buffer.unreported_drops
    }

    /// What became of the samples so far.
    pub fn counts(&self) -> OutboxCounts {
        self.buffer.counts()
    }

    /// The time from sampling to confirm for the latest live message; `None` until the current
    /// connection has confirmed one.
    pub const fn confirm_delay(&self) -> Option<Duration> {
        self.confirm_delay
    }

    /// How many of the buffered samples are waiting for a later sample of their host.
    pub const fn deferred(&self) -> u64 {
        self.buffer.deferred() as u64
    }

    /// Publishes samples until the bus is closed. It is cancel safe.
    pub async fn drive(&mut self) -> BusClosed {
        loop {
            if let Err(closed) = self.step().await {
                return closed;
            }
        }
    }

    /// Publishes samples until none is left. It is cancel safe.
    ///
    /// # Errors
    /// When the bus is closed first.
    pub async fn drained(&mut self) -> Result<(), BusClosed> {
        self.buffer.release_while(|_| true);
        while self.buffer.queue.len() > 0 {
            self.step().await?;
        }
        loop {
            self.buffer.recent.skip_delay(Instant::now());
            let is_done = self.buffer.recent.resend_at().is_none() && self.backlog_in_flight == 0;
            if is_done || self.up_since_ms.is_none() {
                return Ok(());
            }
            self.step().await?;
        }
    }

    /// Publishes the remaining samples as fast as it can, for at most 6 s (2 s while the link is
    /// down). Stores the rest on disk when there is a spool, and logs how many were not confirmed.
    pub async fn finish(mut self) -> OutboxCounts {
        let is_up = self.link.borrow().state.is_up();
        let timeout = if is_up { FINISH_TIMEOUT } else { FINISH_TIMEOUT_WITHOUT_LINK };
        self.pace = None;
        // Ignore the result, as only the number of remaining samples matters.
        drop(tokio::time::timeout(timeout, self.drained()).await);
        self.buffer.log_dropped();
        let on_disk = self.buffer.write_all();
        let counts = self.counts();
        match (counts.buffered, &self.buffer.spool) {
            (0, _) => tracing::info!("every sample was confirmed by the broker"),
            (unconfirmed, None) => tracing::warn!(
                unconfirmed,
                "{unconfirmed} samples were not confirmed by the broker before the tracker stopped"
            ),
            (unconfirmed, Some(spool)) => tracing::warn!(
                unconfirmed,
                on_disk,
                "{unconfirmed} samples were not confirmed by the broker before the tracker \
                 stopped; {on_disk} of them are in {} and will be published after its next start",
                spool.dir().display()
            ),
        }
        counts
    }

    /// Starts everything that is due and waits for the next event.
    async fn step(&mut self) -> Result<(), BusClosed> {
        self.check_link()?;
        let now = Instant::now();
        self.pause.take_if(|until| *until <= now);
        let max_wait = self.max_wait;
        self.buffer.release_while(|since| since + max_wait <= now);
        self.publish_due(now);
        self.buffer.write_due(now, self.up_since_ms.is_some());
        self.metrics.update(&self.buffer.counts());
        let wake_at = self.wake_at(now);
        tokio::select! {
            Some(outcome) = self.in_flight.next() => self.settle(outcome),
            changed = self.link.changed() => changed.map_err(|_| BusClosed),
            () = self.buffer.synced() => Ok(()),
            () = tokio::time::sleep_until(wake_at.unwrap_or(now)), if wake_at.is_some() => Ok(()),
        }
    }

    /// The next time at which something is due without an event.
    fn wake_at(&self, now: Instant) -> Option<Instant> {
        let has_backlog = || self.buffer.next(Priority::Backlog, now).is_some();
        let publish_at = match (self.pause, &self.pace) {
            (Some(until), _) => Some(until),
            (None, Some(pace)) if self.has_capacity_for_backlog() => {
                let due_at = has_backlog().then_some(now).or(self.buffer.recent.resend_at());
                due_at.and_then(|due_at| pace.next_at().max(Some(due_at)))
            }
            _ => None,
        };
        let release_at = self.buffer.deferred_since().map(|since| since + self.max_wait);
        publish_at.into_iter().chain(release_at).chain(self.buffer.wake_at(now)).min()
    }

    fn check_link(&mut self) -> Result<(), BusClosed> {
        let link = self.link.borrow_and_update();
        if link.state == LinkState::Closed {
            return Err(BusClosed);
        }
        let up_since_ms = link.up_since_ms();
        let refused = link.state.refused_key().map(|(key, user)| (key.to_owned(), user.to_owned()));
        let was_blocked = self.is_blocked;
        self.is_blocked = matches!(link.state, LinkState::Blocked { .. })
            && (was_blocked || self.up_since_ms.is_some());
        drop(link);
        if let Some((key, user)) = refused {
            self.report_refused_key(&key, &user);
        }
        if up_since_ms != self.up_since_ms {
            (self.up_since_ms, self.confirm_delay) = (up_since_ms, None);
            if up_since_ms.is_some() {
                self.buffer.recent.skip_until(Instant::now());
                if !was_blocked {
                    self.buffer.recent.make_due();
                }
                self.buffer.newest_is_live();
                self.backoff.reset();
                self.pause = None;
            }
        }
        Ok(())
    }

    /// Publishes live samples as the window allows, then the backlog as its rate and its share of
    /// the window allow, each in order.
    fn publish_due(&mut self, now: Instant) {
        if self.up_since_ms.is_none() || self.pause.is_some() {
            return;
        }
        while self.in_flight.len() < self.window && self.publish_next(Priority::Live, now) {}
        while self.has_capacity_for_backlog()
            && self.pace.as_ref().is_none_or(|pace| pace.allows(now))
            && self.publish_next(Priority::Backlog, now)
        {}
    }

    /// Whether another backlog message may be published. Half of the window is kept for live
    /// samples.
    fn has_capacity_for_backlog(&self) -> bool {
        self.up_since_ms.is_some()
            && self.in_flight.len() < self.window
            && (self.pace.is_none() || self.backlog_in_flight < self.window / 2)
    }

    /// Publishes the next message of this priority; `false` when there is none.
    fn publish_next(&mut self, priority: Priority, now: Instant) -> bool {
        // Recent samples go first, as a long backlog would displace them. But a stopping tracker
        // has little time, which belongs to the samples that were never confirmed.
        let may_resend =
            priority == Priority::Backlog && (self.pace.is_some() || self.buffer.queue.len() == 0);
        let resent = may_resend.then(|| self.buffer.recent.take(now)).flatten();
        let (ids, samples) = match resent {
            Some(samples) => (Vec::new(), samples),
            None => self.buffer.start_next(priority, self.replay_together, now).unwrap_or_default(),
        };
        let Some(message) = joined(&samples) else { return false };
        let publisher = self.publisher.clone();
        if priority == Priority::Backlog {
            self.backlog_in_flight += samples.len();
            if let Some(pace) = &mut self.pace {
                samples.iter().for_each(|_| pace.pass(now));
            }
        }
        self.in_flight.push(Box::pin(async move {
            let result = publisher.publish(&message).await;
            Outcome { ids, samples, priority, sampled_ms: message.timestamp_ms, result }
        }));
        true
    }

    fn settle(&mut self, outcome: Outcome) -> Result<(), BusClosed> {
        let Outcome { ids, samples, priority, sampled_ms, result } = outcome;
        let now = Instant::now();
        if priority == Priority::Backlog {
            self.backlog_in_flight -= samples.len();
        }
        if ids.is_empty() {
            self.buffer.recent.settle(now);
        }
        let Err(error) = result else {
            for (id, sample) in ids.into_iter().zip(samples) {
                self.buffer.confirm(id, sample, now);
            }
            if priority == Priority::Live {
                self.buffer.recent.schedule(now);
                self.confirm_delay = now_ms().checked_sub(sampled_ms).map(Duration::from_millis);
            }
            self.backoff.reset();
            if self.problem.take().is_some() {
                self.health = None;
                tracing::info!("the broker accepts measures again");
                // Samples that waited meanwhile are backlog, as after an outage.
                self.buffer.newest_is_live();
            }
            return Ok(());
        };
        self.buffer.recent.skip_until(now);
        // A resent message that is refused must not hold up the backlog.
        if ids.is_empty() && !matches!(error, PublishError::Refused(_)) {
            self.buffer.recent.requeue(samples);
        }
        ids.into_iter().for_each(|id| self.buffer.queue.requeue(id));
        match error {
            PublishError::Closed => return Err(BusClosed),
            PublishError::LinkDown => {}
            PublishError::Unroutable(_) => self.pause_after_problem(PublishProblem::Unroutable),
            // This covers `NotAccepted` and every other error that may be temporary.
            _ => self.pause_after_problem(PublishProblem::NotAccepted),
        }
        Ok(())
    }

    fn pause_after_problem(&mut self, problem: PublishProblem) {
        if self.pause.is_none() {
            self.pause = Some(Instant::now() + self.backoff.next_wait());
        }
        if self.problem.replace(problem) == Some(problem) {
            return;
        }
        self.health = None;
        if problem == PublishProblem::Unroutable {
            tracing::warn!(
                "the broker has no queue for measures; start an analyzer, which declares it. \
                 Samples wait until then"
            );
        } else {
            tracing::warn!(
                "the broker does not accept measures: their queue is full and refuses more, or it \
                 has no leader, because a node was lost a moment ago or most nodes are down. \
                 Samples wait until it does"
            );
        }
    }

    fn report_refused_key(&mut self, key: &str, user: &str) {
        if self.problem.replace(PublishProblem::Key) == Some(PublishProblem::Key) {
            return;
        }
        let problem = describe_refused_key(key, user);
        tracing::error!(key, user, "{problem}. Samples wait until then");
        let health = PartHealth::new("measures");
        health.show(Some(problem));
        self.health = Some(health);
    }
}

/// Explains why the broker refuses `key` for `user`, and what to do about it.
fn describe_refused_key(key: &str, user: &str) -> String {
    let parsed = key.parse::<RoutingKey>();
    let host = parsed.map_or_else(|_| key.to_owned(), |key| key.host.to_string());
    // `resources host` names a tracker's user `tracker-HOST`.
    let other = user.strip_prefix("tracker-").filter(|other| *other != host);
    let other = other.map(|other| format!("{other}, ")).unwrap_or_default();
    format!(
        "the broker refuses {key}: the credentials of {user} are not for the host {host}. Use the \
         credentials for {host}, or set --host to {other}the name that these credentials are for"
    )
}

#[cfg(test)]
mod tests;
