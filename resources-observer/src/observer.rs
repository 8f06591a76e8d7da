//! The event library: an [`Observer`] subscribes to events at the broker, and calls your async
//! functions, the *handlers*, with them.
//!
//! In this module and its children, an *observer* is any program that uses this library. It is not
//! the service `resources-observer`, which raises alerts.
//!
//! ```no_run
//! use resources_observer::{Event, Observer, ObserverError};
//!
//! async fn terminator_detected(_: Event) {
//!     println!("Terminator just dropped in our space-time");
//! }
//!
//! #[tokio::main]
//! async fn main() -> Result<(), ObserverError> {
//!     Observer::from_environment("sarah-connor")?
//!         .on("terminator_detected", terminator_detected)
//!         .run()
//!         .await
//! }
//! ```
//!
//! Guarantees:
//!
//! - **At least once.** An observer with a [name](Observer::named) has a durable queue at the
//!   broker. An event leaves that queue only when all its handlers have succeeded, or when it is
//!   rejected. So if the observer or the broker dies, the event is delivered again, and a handler
//!   may see it twice. An observer without a name gets the events that are published while it runs,
//!   and loses the unhandled ones when it ends or its connection breaks.
//! - **Slow handlers.** With a name, all handlers share one queue, so a slow one delays the others
//!   once all prefetched events wait for it. Without a name, each handler has its own queue.
//! - **Order.** A handler gets events one at a time, in the order of the queue. An event on which
//!   it fails delays the later ones until it succeeds or is rejected. With [`Events::concurrency`],
//!   events start in that order and finish in any order. Redelivered events, and several observers
//!   with one name, keep no order.
//! - **Failures.** A handler that returns an error, panics or times out is called again after a
//!   pause; see [`Events::attempts`]. After the last attempt the event is rejected. It is rejected
//!   at once if the handler returns [`Reject`] or the body has the wrong type. `resources rejected`
//!   shows rejected events with their cause, and publishes them again. An observer without a name
//!   drops and logs the event instead, as every listener has its own copy.
//! - **Bounds.** An observer holds only as many events as its handlers process at a time, and one
//!   more. RabbitMQ closes a consumer that holds an event for half an hour, so settings that would
//!   allow that are an error.

mod counts;
mod dispatch;
mod event;
mod events;
mod handler;

use std::future::Future;
use std::num::NonZeroU16;
use std::sync::Arc;
use std::time::Duration;

use clap::{Args as _, FromArgMatches as _};
use futures_util::future::try_join_all;
use resources_core::bus::{Bus, BusArgs, BusConfig, ListenerName, Source, Subscription};
use resources_core::service::{self, GRACE};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio_util::sync::CancellationToken;

pub use counts::{Counts, CountsSnapshot, Figures};
pub use event::{Event, SendError, Sender};
pub use events::Events;
pub use handler::{Outcome, Reject, TypedHandler};

use dispatch::Dispatcher;
use handler::{Registered, Run, typed, untyped};

/// RabbitMQ closes a consumer that has not acknowledged an event within this time of its delivery.
const CONSUMER_TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// Calls handlers with the events that they subscribe to. The [module](self) lists its guarantees.
#[must_use = "an observer does nothing until it is run"]
pub struct Observer {
    bus: Bus,
    /// Whether the observer closes the bus when it ends. It does so only if it opened the bus
    /// itself.
    owns_bus: bool,
    name: Option<ListenerName>,
    handlers: Vec<Registered>,
    grace: Duration,
    when_ready: Option<Box<dyn FnOnce() + Send>>,
    counts: Arc<Counts>,
    /// The error of the first invalid setting. Running the observer returns it.
    settings_error: Option<String>,
}

/// Why an observer could not start, or ended without being asked to.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ObserverError {
    /// A setting is invalid. The message names it and says what is allowed.
    #[error("{0}")]
    Settings(String),
    /// The broker refused the connection, for example because of wrong credentials or an unknown
    /// virtual host.
    #[error("the broker refused: {0}")]
    Refused(String),
    /// Another part of the program closed the bus.
    #[error("the bus was closed")]
    Closed,
    /// The signal handlers could not be installed.
    #[error("cannot wait for signals: {0}")]
    Signals(#[source] std::io::Error),
}

impl Observer {
    /// An observer with its own connection to the broker.
    pub fn connect(config: BusConfig) -> Self {
        Self { owns_bus: true, ..Self::over(Bus::open(config)) }
    }

    /// An observer with its own connection to the broker. Like every service of Resources, it reads
    /// `RESOURCES_BROKER_URL`, `RESOURCES_EXCHANGE` and the related environment variables. The
    /// default is RabbitMQ on this host. The broker shows the connection as `application`.
    ///
    /// # Errors
    ///
    /// When one of the environment variables is invalid. The error names it.
    pub fn from_environment(application: &str) -> Result<Self, ObserverError> {
        let settings = |error: &dyn std::fmt::Display| ObserverError::Settings(error.to_string());
        let command = BusArgs::augment_args(clap::Command::new("observer"));
        let (command, line) = service::with_clean_variables(command, vec!["observer".into()]);
        let matches = command.try_get_matches_from(line).map_err(|e| settings(&e))?;
        let arguments = BusArgs::from_arg_matches(&matches).map_err(|e| settings(&e))?;
        arguments.config(application).map(Self::connect).map_err(|e| settings(&e))
    }

    /// An observer on a bus that other code may use too. The bus stays open when the observer ends.
    pub fn over(bus: Bus) -> Self {
        Self {
            bus,
            owns_bus: false,
            name: None,
            handlers: Vec::new(),
            grace: GRACE,
            when_ready: None,
            counts: Arc::default(),
            settings_error: None,
        }
    }

    /// Shares a durable queue with every observer of this name: each event goes to one of them, and
    /// waits while none is running. The name has 1–50 letters, digits, `-`, `_` or `.`.
    ///
    /// All observers of one name should be the same program, as an event is rejected if it reaches
    /// one that has no handler for its key.
    pub fn named(mut self, name: &str) -> Self {
        match name.parse() {
            Ok(name) => self.name = Some(name),
            Err(error) => self.record_settings_error(&error),
        }
        self
    }

    /// Calls `handler` with each matching event. `events` is a pattern such as `"#.alert"`, or an
    /// [`Events`] with further options. Several handlers may match one event.
    ///
    /// The handlers of a named observer share its queue, so a slow one delays the others. Where
    /// that matters, give each handler an observer with its own name, or without a name.
    pub fn on<H, F>(self, events: impl Into<Events>, handler: H) -> Self
    where
        H: Fn(Event) -> F + Send + Sync + 'static,
        F: Future<Output: Outcome> + Send + 'static,
    {
        self.add(events.into(), untyped(handler))
    }

    /// Like [`on`](Self::on), with the body as a `T`. An event with another body is rejected at
    /// once.
    ///
    /// ```
    /// use resources_core::contract::Alert;
    /// use resources_observer::{Events, Observer};
    /// # fn add(observer: Observer) -> Observer {
    /// let high = Events::of("#.alert").filter("level=HIGH state=raised").concurrency(4);
    /// observer.on_event::<Alert>(high, |alert, event| async move {
    ///     event.send("pager.call", &format!("{} needs help", alert.host)).await
    /// })
    /// # }
    /// ```
    pub fn on_event<T: DeserializeOwned + Send + 'static>(
        self,
        events: impl Into<Events>,
        handler: impl TypedHandler<T>,
    ) -> Self {
        self.add(events.into(), typed(handler))
    }

    /// Sets how long handlers may take to finish once the observer is asked to stop. The default is
    /// 8 s.
    pub const fn grace(mut self, grace: Duration) -> Self {
        self.grace = grace;
        self
    }

    /// Calls `ready` once all queues exist. No event that is published after that is missed.
    pub fn when_ready(mut self, ready: impl FnOnce() + Send + 'static) -> Self {
        self.when_ready = Some(Box::new(ready));
        self
    }

    /// The observer's counters, which keep counting while it runs.
    #[must_use]
    pub fn counts(&self) -> Arc<Counts> {
        Arc::clone(&self.counts)
    }

    /// A sender that publishes events from outside of handlers. It can be used while the observer
    /// runs.
    #[must_use]
    pub fn sender(&self) -> Sender {
        Sender::new(self.bus.isolated_publisher())
    }

    /// Publishes `body` as JSON to `key`, and waits until the broker has it.
    ///
    /// # Errors
    /// See [`SendError`].
    pub async fn send<B: Serialize + ?Sized + Sync>(
        &self,
        key: &str,
        body: &B,
    ) -> Result<(), SendError> {
        self.sender().send(key, body).await
    }

    /// Runs until the process is asked to stop by SIGINT or SIGTERM.
    ///
    /// # Errors
    /// See [`ObserverError`].
    pub async fn run(self) -> Result<(), ObserverError> {
        let stop = service::stop_on_signal().map_err(ObserverError::Signals)?;
        self.run_until(stop.cancelled_owned()).await
    }

    /// Runs until `stop` resolves. The observer then receives no more events, gives running
    /// handlers the [grace time](Self::grace) to finish, and returns the other events to the queue.
    /// An observer without a name has no durable queue, so its handlers are still called with the
    /// events that it has already received.
    ///
    /// # Errors
    ///
    /// See [`ObserverError`].
    pub async fn run_until(mut self, stop: impl Future<Output = ()>) -> Result<(), ObserverError> {
        let mut queues = self.subscribe()?;
        let stopping = CancellationToken::new();
        let work = async {
            let mut all_ready = true;
            for (_, subscription, _) in &mut queues {
                all_ready &= tokio::select! {
                    is_ready = subscription.ready() => is_ready,
                    () = stopping.cancelled() => return Ok(()),
                };
            }
            if let (true, Some(ready)) = (all_ready, self.when_ready) {
                ready();
            }
            let run = |(dispatcher, subscription, prefetch): (Dispatcher, _, NonZeroU16)| {
                dispatcher.run(subscription, prefetch.get().into(), &stopping, self.grace)
            };
            try_join_all(queues.into_iter().map(run)).await.map(drop)
        };
        let outcome = {
            let mut work = std::pin::pin!(work);
            tokio::select! {
                ended = &mut work => ended,
                reason = self.bus.refused() => Err(ObserverError::Refused(reason)),
                () = stop => {
                    stopping.cancel();
                    // Limit the wait, as even an acknowledgement may hang on a connection that has
                    // stopped responding.
                    let bound = self.grace.saturating_add(Duration::from_secs(1));
                    tokio::time::timeout(bound, work).await.unwrap_or(Ok(()))
                }
            }
        };
        if self.owns_bus {
            service::within(GRACE, "closing the links to the broker", self.bus.close()).await;
        }
        outcome
    }

    /// Checks the settings, and subscribes to the queue of each group of handlers. Returns each
    /// queue's dispatcher, subscription and prefetch count.
    fn subscribe(&mut self) -> Result<Vec<(Dispatcher, Subscription, NonZeroU16)>, ObserverError> {
        if let Some(settings_error) = self.settings_error.take() {
            return Err(ObserverError::Settings(settings_error));
        }
        if self.handlers.is_empty() {
            return Err(ObserverError::Settings("an observer needs a handler: `on(…)`".to_owned()));
        }
        // The handlers of a named observer share its queue. Otherwise each has its own queue, so
        // that a slow handler delays no other.
        let handlers = std::mem::take(&mut self.handlers);
        let groups: Vec<Vec<Registered>> = match self.name {
            Some(_) => vec![handlers],
            None => handlers.into_iter().map(|handler| vec![handler]).collect(),
        };
        let prefetches: Vec<_> =
            groups.iter().map(|handlers| prefetch(handlers)).collect::<Result<_, _>>()?;
        let mut queues = Vec::new();
        for (handlers, prefetch) in groups.into_iter().zip(prefetches) {
            let patterns = handlers.iter().map(|handler| handler.pattern.clone()).collect();
            let source = match &self.name {
                Some(name) => Source::Named { name: name.clone(), patterns },
                None => Source::Patterns(patterns),
            };
            // The publisher has its own connection. Handlers choose their own routing keys, and if
            // the broker refuses one, that must not interrupt the subscription.
            let publisher = self.bus.isolated_publisher();
            let counts = Arc::clone(&self.counts);
            let dispatcher = Dispatcher::new(handlers, publisher, counts, self.name.clone());
            queues.push((dispatcher, self.bus.subscribe(source, prefetch), prefetch));
        }
        Ok(queues)
    }

    fn add(mut self, events: Events, run: Run) -> Self {
        match Registered::new(events, run) {
            Ok(handler) => self.handlers.push(handler),
            Err(settings_error) => self.record_settings_error(&settings_error),
        }
        self
    }

    fn record_settings_error(&mut self, settings_error: &dyn std::fmt::Display) {
        self.settings_error.get_or_insert_with(|| settings_error.to_string());
    }
}

/// How many events the broker may send ahead for all `handlers` together: as many as they handle at
/// a time, and one more, so that the next is ready. Fails if an event could stay unacknowledged for
/// too long.
fn prefetch(handlers: &[Registered]) -> Result<NonZeroU16, ObserverError> {
    let concurrencies = handlers.iter().map(|handler| handler.concurrency);
    let prefetch = NonZeroU16::MIN.saturating_add(concurrencies.fold(0, u16::saturating_add));
    for Registered { pattern, concurrency, longest, .. } in handlers {
        // In the worst case all prefetched events are for this handler, and each takes its longest
        // time.
        let rounds = u32::from(prefetch.get().div_ceil(*concurrency));
        let unacknowledged = longest.saturating_mul(rounds);
        if unacknowledged >= CONSUMER_TIMEOUT {
            return Err(ObserverError::Settings(format!(
                "events of \"{pattern}\": one may take {longest:?}, and the last of the {prefetch} \
                 that are sent ahead {unacknowledged:?}; the limit is {CONSUMER_TIMEOUT:?}: lower `time_limit`, \
                 `attempts` or `pause`, or raise `concurrency`"
            )));
        }
    }
    Ok(prefetch)
}

impl std::fmt::Debug for Observer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let handlers = self.handlers.iter().map(|handler| (&handler.pattern, &handler.filter));
        f.debug_struct("Observer")
            .field("name", &self.name)
            .field("handlers", &handlers.collect::<Vec<_>>())
            .field("problem", &self.settings_error)
            .finish_non_exhaustive()
    }
}
