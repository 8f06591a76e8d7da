//! Calls one handler with an event, with a timeout, and retries it while it fails.

use std::any::Any;
use std::error::Error;
use std::fmt;
use std::future::Future;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use resources_core::bus::{Backoff, Pattern};
use resources_core::telemetry::metrics::{self, Histogram};
use resources_core::telemetry::{Span, StepError};
use resources_model::contract::Kind;
use serde::de::DeserializeOwned;
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use super::counts::Counts;
use super::event::Event;
use super::events::Events;
use crate::filter::Filter;

/// The most characters of a failure's cause that are kept.
const MAX_CAUSE_CHARS: usize = 500;

/// What a handler may return: nothing, or a `Result` with any error.
pub trait Outcome: Send {
    /// Converts the handler's return value to a `Result`.
    ///
    /// # Errors
    ///
    /// The error that the handler returned.
    fn into_result(self) -> Result<(), Box<dyn Error + Send + Sync>>;
}

impl Outcome for () {
    fn into_result(self) -> Result<(), Box<dyn Error + Send + Sync>> {
        Ok(())
    }
}

impl<E: Into<Box<dyn Error + Send + Sync>> + Send> Outcome for Result<(), E> {
    fn into_result(self) -> Result<(), Box<dyn Error + Send + Sync>> {
        self.map_err(Into::into)
    }
}

/// The error for a failure that a retry cannot fix. The event is rejected at once, with this cause.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{0}")]
pub struct Reject(pub String);

/// A handler that takes the parsed body and the event. Every such function and closure implements
/// it.
pub trait TypedHandler<T>:
    Fn(T, Event) -> <Self as TypedHandler<T>>::Future + Send + Sync + 'static
{
    /// What the function returns.
    type Future: Future<Output: Outcome> + Send + 'static;
}

impl<T, H, F> TypedHandler<T> for H
where
    H: Fn(T, Event) -> F + Send + Sync + 'static,
    F: Future<Output: Outcome> + Send + 'static,
{
    type Future = F;
}

/// Why a call did not succeed.
#[derive(Debug)]
pub(super) struct Failure {
    kind: FailureKind,
    cause: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FailureKind {
    /// The handler returned an error.
    Failed,
    /// The handler returned [`Reject`], so it is not retried.
    Rejected,
    Timeout,
    Panic,
}

impl FailureKind {
    /// The error class in traces.
    const fn as_str(self) -> &'static str {
        match self {
            Self::Failed => "failed",
            Self::Rejected => "rejected",
            Self::Timeout => "timeout",
            Self::Panic => "panic",
        }
    }
}

/// A handler with its types erased.
pub(super) type Run = Arc<dyn Fn(Event) -> BoxFuture<'static, Result<(), Failure>> + Send + Sync>;

pub(super) fn untyped<H, F>(handler: H) -> Run
where
    H: Fn(Event) -> F + Send + Sync + 'static,
    F: Future<Output: Outcome> + Send + 'static,
{
    Arc::new(move |event| {
        let work = handler(event);
        async move {
            work.await.into_result().map_err(|error| {
                let kind =
                    if error.is::<Reject>() { FailureKind::Rejected } else { FailureKind::Failed };
                Failure { kind, cause: shortened(&error.to_string()) }
            })
        }
        .boxed()
    })
}

pub(super) fn typed<T, H>(handler: H) -> Run
where
    T: DeserializeOwned + Send + 'static,
    H: TypedHandler<T>,
{
    untyped(move |event: Event| {
        let work = event.parse().map(|body| handler(body, event));
        async move {
            match work {
                Ok(work) => work.await.into_result(),
                Err(error) => Err(Reject(format!("the body does not parse: {error}")).into()),
            }
        }
    })
}

/// A handler with its validated options.
pub(super) struct Registered {
    pub(super) pattern: Pattern,
    pub(super) filter: Filter,
    /// The most events that it handles at the same time.
    pub(super) concurrency: u16,
    /// The longest time that one event may take, with all attempts and pauses.
    pub(super) longest: Duration,
    /// Has `concurrency` permits. Events get them in the order of their arrival.
    pub(super) turns: Semaphore,
    run: Run,
    /// The most calls for one event.
    attempts: u32,
    backoff: Backoff,
    /// The timeout of one call.
    time_limit: Duration,
    /// How long each call takes.
    seconds: Histogram,
}

/// The result of one event in one handler.
#[derive(Debug)]
pub(super) enum Disposition {
    /// The handler succeeded.
    Done,
    /// The handler failed, with this cause.
    Rejected(String),
    /// The handler has not finished, and the broker will deliver the event again.
    Redelivered,
}

impl Registered {
    /// Validates the options in `events`.
    pub(super) fn new(events: Events, run: Run) -> Result<Self, String> {
        let longest = events.longest();
        let Events { pattern, filter, concurrency, attempts, pause, time_limit } = events;
        let with_pattern = |problem: &dyn fmt::Display| format!("events of {pattern:?}: {problem}");
        let parsed = Pattern::new(&pattern).map_err(|error| error.to_string())?;
        let filter = filter.map(|text| text.parse::<Filter>()).transpose();
        let filter = filter.map_err(|error| with_pattern(&error))?.unwrap_or_default();
        if let Some(kind) = Kind::of_key(&pattern) {
            // Reject `?` and braces, as the broker would treat them as ordinary characters, not as
            // wildcards.
            if pattern.contains(['?', '{', ',']) {
                return Err(with_pattern(
                    &"no host has such a name; write a filter such as `host=web-?`",
                ));
            }
            filter.check_known_fields(kind).map_err(|error| with_pattern(&error))?;
        }
        let backoff = Backoff::new(pause.0, pause.1).map_err(|error| with_pattern(&error))?;
        if concurrency == 0 || attempts == 0 {
            return Err(with_pattern(&"concurrency and attempts are at least 1"));
        }
        Ok(Self {
            seconds: metrics::handler(parsed.as_str()),
            pattern: parsed,
            filter,
            concurrency,
            longest,
            turns: Semaphore::new(usize::from(concurrency)),
            run,
            attempts,
            backoff,
            time_limit,
        })
    }

    /// Calls the handler until it succeeds or has no attempts left. It gives up during a pause if
    /// the event will be redelivered anyway.
    pub(super) async fn call(
        &self,
        event: &Event,
        redelivery: &CancellationToken,
        counts: &Counts,
    ) -> Disposition {
        let mut backoff = self.backoff.clone();
        for attempt in 1.. {
            let Err(Failure { kind, cause }) = self.attempt(event, counts).await else {
                counts.update(|totals| totals.handled += 1);
                return Disposition::Done;
            };
            counts.update(|totals| totals.failed_attempts += 1);
            if kind == FailureKind::Rejected {
                return Disposition::Rejected(cause);
            }
            if attempt >= self.attempts {
                let times = if attempt == 1 { "once" } else { &format!("{attempt} times") };
                return Disposition::Rejected(format!("tried {times}: {cause}"));
            }
            log_failure(event, attempt, &cause);
            if redelivery.run_until_cancelled(sleep(backoff.next_wait())).await.is_none() {
                break;
            }
        }
        Disposition::Redelivered
    }

    /// Calls the handler once, in a new span of the event's trace.
    async fn attempt(&self, event: &Event, counts: &Counts) -> Result<(), Failure> {
        let (begun, span) = (Instant::now(), Span::after(Some(event.trace())));
        let outcome = self.call_once(event.in_step(span.trace()), counts).await;
        self.seconds.observe(begun.elapsed().as_secs_f64());
        let failed = outcome.as_ref().err();
        let failed =
            failed.map(|Failure { kind, cause }| StepError { class: kind.as_str(), cause });
        span.end_process(event.delivery(), failed);
        outcome
    }

    async fn call_once(&self, event: Event, counts: &Counts) -> Result<(), Failure> {
        let (run, limit) = (Arc::clone(&self.run), self.time_limit);
        // The call gets its own task, so that a handler that never yields delays no other. The task
        // also catches panics: in the function, in its future, and in values that are dropped with
        // it. The timeout starts when the task first runs, however busy the host is.
        let call = tokio::spawn(async move { timeout(limit, run(event)).await });
        let (kind, cause) = match AbortOnDropHandle::new(call).await {
            Ok(Ok(outcome)) => return outcome,
            Ok(Err(_)) => (FailureKind::Timeout, format!("the handler took longer than {limit:?}")),
            Err(error) => match error.try_into_panic() {
                Ok(panic) => {
                    counts.update(|totals| totals.panics += 1);
                    (FailureKind::Panic, panicked(&*panic))
                }
                Err(_) => (FailureKind::Failed, "the program ended".to_owned()),
            },
        };
        Err(Failure { kind, cause: shortened(&cause) })
    }
}

/// Logs the first failure for an event as a warning, and later ones at debug level.
fn log_failure(event: &Event, attempt: u32, cause: &str) {
    let (key, trace_id) = (event.key(), event.trace().trace_id_text());
    // The key is untrusted, so it is logged with its control characters escaped.
    if attempt == 1 {
        tracing::warn!(?key, %trace_id, cause, "a handler failed and is retried: {cause}");
    } else {
        tracing::debug!(?key, %trace_id, attempt, cause, "a handler failed again: {cause}");
    }
}

fn panicked(panic: &(dyn Any + Send)) -> String {
    let message: &str = match (panic.downcast_ref::<&str>(), panic.downcast_ref::<String>()) {
        (Some(message), _) => message,
        (None, Some(message)) => message,
        (None, None) => "without a message",
    };
    format!("the handler panicked: {message}")
}

/// Makes `cause` one line that is short enough for a message header.
fn shortened(cause: &str) -> String {
    cause.chars().map(|c| if c.is_control() { ' ' } else { c }).take(MAX_CAUSE_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU16;

    use resources_core::bus::{Bus, BusConfig, Message, Source};
    use resources_model::contract::{Topic, TraceParent};

    use super::*;

    async fn event() -> Event {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let everything = Source::Patterns(vec!["#".parse().unwrap()]);
        let mut events = bus.subscribe(everything, NonZeroU16::MIN);
        let topic = Topic::new("a").unwrap();
        let message = Message::json(topic, &1, 0, TraceParent::begin()).unwrap();
        bus.publisher().publish(&message).await.unwrap();
        Event::new(&events.next().await.unwrap(), 1.into(), bus.publisher())
    }

    struct Fragile;

    impl Drop for Fragile {
        fn drop(&mut self) {
            panic!("while dropped");
        }
    }

    async fn failure(run: Run) -> (&'static str, String) {
        let events = Events::of("a").time_limit(Duration::from_millis(50));
        let handler = Registered::new(events, run).unwrap();
        let failed = handler.attempt(&event().await, &Counts::default()).await.unwrap_err();
        (failed.kind.as_str(), failed.cause)
    }

    #[tokio::test]
    async fn a_failure_has_its_kind_and_cause() {
        let failed = |class, cause: &str| (class, cause.to_owned());
        let run = untyped(async |_| Err::<(), _>("no\nroom"));
        assert_eq!(failure(run).await, failed("failed", "no room"));
        let run = untyped(async |_| Err::<(), _>(Reject("not mine".to_owned())));
        assert_eq!(failure(run).await, failed("rejected", "not mine"));
        let run = typed(async |_: String, _| ());
        assert_eq!(failure(run).await.0, "rejected");
        let run = untyped(async |_| -> () { panic!("oh") });
        assert_eq!(failure(run).await, failed("panic", "the handler panicked: oh"));
        let run = untyped(|_| std::future::pending::<()>());
        assert_eq!(failure(run).await, failed("timeout", "the handler took longer than 50ms"));
        let run = untyped(async |_| {
            let _held = Fragile;
            std::future::pending::<()>().await;
        });
        assert_eq!(failure(run).await, failed("panic", "the handler panicked: while dropped"));
    }
}
