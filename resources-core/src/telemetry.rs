//! What every program reports about itself: [`metrics`] that Prometheus reads, and [`Span`]s of the
//! traces that go through it, exported over OTLP.
//!
//! Both are off by default. Metrics are counted all the same, which costs less than 100 ns per
//! message; no span is made and no port is opened unless a setting asks for it.
//!
//! The bus and the services use this module, which knows neither.

mod export;
mod listen;
pub mod metrics;
mod settings;
mod span;
mod step_error;

use std::time::Duration;

use resources_service::Failure;
use tokio_util::task::AbortOnDropHandle;

use export::Exporter;
pub use settings::TelemetryArgs;
pub use span::{MessageInfo, Span, begin_trace, next_of};
pub use step_error::StepError;

/// How long the last spans may take to leave when a program ends.
const LAST_EXPORT_LIMIT: Duration = Duration::from_secs(2);

/// Exchanges by the names that spans show.
#[derive(Debug, Clone)]
pub struct Exchanges {
    /// The exchange of all messages.
    pub messages: String,
    /// The exchange of rejected messages.
    pub rejected: String,
    /// The broker, as OpenTelemetry names it.
    pub system: &'static str,
}

/// Why telemetry cannot be started.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TelemetryError {
    /// A setting cannot be used.
    #[error("{0}")]
    Settings(String),
    /// The address of metrics cannot be bound.
    #[error("{0}")]
    Listen(String),
}

impl TelemetryArgs {
    /// Starts to serve metrics and to export spans, as far as the settings ask for it. To be called
    /// within the runtime, once in a process.
    ///
    /// # Errors
    /// When the address of metrics cannot be bound, or the endpoint cannot be used.
    pub fn start(
        &self,
        program: &'static str,
        exchanges: impl Into<Exchanges>,
    ) -> Result<Telemetry, TelemetryError> {
        let listener = self.metrics_listen.map(listen::listen).transpose()?;
        if let Some(endpoint) = self.endpoint()? {
            let ratio = self.sampling_ratio();
            Exporter::new(program, &endpoint, ratio, exchanges.into())?.start(&endpoint)?;
        }
        Ok(Telemetry { _listener: listener })
    }
}

/// The listener of metrics and the exporter of spans, while they run.
#[derive(Debug)]
#[must_use = "dropping it ends the listener"]
pub struct Telemetry {
    _listener: Option<AbortOnDropHandle<()>>,
}

impl Telemetry {
    /// Sends the spans that wait, within a time limit, and closes the listener.
    pub async fn finish(self) {
        let flushed = tokio::task::spawn_blocking(|| export::flush(LAST_EXPORT_LIMIT));
        if tokio::time::timeout(LAST_EXPORT_LIMIT, flushed).await.is_err() {
            tracing::warn!("the last spans were not sent within {LAST_EXPORT_LIMIT:?}");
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
