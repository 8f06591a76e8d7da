//! Lets a program report about itself: [`metrics`] for Prometheus, and the [`Span`]s of the traces
//! that pass through it, which are exported over OTLP.
//!
//! Both are off by default: no port is opened and no span is recorded unless a setting asks for it.
//! Metrics are counted anyway, which costs less than 100 ns per message.
//!
//! The bus and the services use this module, but it depends on neither.

mod export;
mod listen;
pub mod metrics;
mod settings;
mod span;

use std::time::Duration;

use resources_service::Failure;
use tokio_util::task::AbortOnDropHandle;

pub use settings::TelemetryArgs;
pub use span::{MessageInfo, Span, begin_trace, next_of};

/// How long the export of the last spans may take when a program ends.
const LAST_EXPORT_TIMEOUT: Duration = Duration::from_secs(2);

/// The names of the exchanges, for the attributes of spans.
#[derive(Debug, Clone)]
pub struct Exchanges {
    /// The exchange of all messages.
    pub messages: String,
    /// The exchange of rejected messages.
    pub rejected: String,
    /// The broker, as OpenTelemetry names it.
    pub system: &'static str,
}

/// Why a step of a trace (a span) failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StepError<'a> {
    /// The kind of failure, from a small set of words. It becomes the attribute `error.type`.
    pub class: &'a str,
    /// What happened, without any secret. It becomes the description of the span's status.
    pub cause: &'a str,
}

impl<'a> From<&'a str> for StepError<'a> {
    /// A failure without further details.
    fn from(class: &'a str) -> Self {
        Self { class, cause: class }
    }
}

/// Why telemetry cannot be started.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TelemetryError {
    /// A setting cannot be used.
    #[error("{0}")]
    Settings(String),
    /// The listen address for metrics cannot be bound.
    #[error("{0}")]
    Listen(String),
}

/// A handle to the running HTTP listener for metrics, and to the exporter of spans.
#[derive(Debug)]
#[must_use = "dropping it ends the listener"]
pub struct Telemetry {
    _listener: Option<AbortOnDropHandle<()>>,
}

impl Telemetry {
    /// Exports the queued spans, with a timeout, and closes the listener.
    pub async fn finish(self) {
        let flushed = tokio::task::spawn_blocking(|| export::flush(LAST_EXPORT_TIMEOUT));
        if tokio::time::timeout(LAST_EXPORT_TIMEOUT, flushed).await.is_err() {
            tracing::warn!("the last spans were not sent within {LAST_EXPORT_TIMEOUT:?}");
        }
    }
}

impl From<TelemetryError> for Failure {
    fn from(error: TelemetryError) -> Self {
        match error {
            TelemetryError::Settings(reason) => Self::Settings(reason),
            TelemetryError::Listen(reason) => Self::Failed(reason),
        }
    }
}
