//! Exports spans to an OTLP collector, in batches and from a separate thread.
//!
//! No work ever waits for the exporter. Its queue is bounded, and spans that do not fit, or whose
//! batch the collector did not accept, are dropped and counted.

mod client;

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Once, OnceLock};
use std::time::{Duration, SystemTime};

use opentelemetry::trace::{
    Link, SpanContext, SpanId, SpanKind, Status, TraceFlags, TraceId, TraceState,
};
use opentelemetry::{InstrumentationScope, KeyValue};
use opentelemetry_otlp::{Protocol, SpanExporter, WithExportConfig as _, WithHttpConfig as _};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::trace::{
    BatchSpanProcessor, SpanData, SpanEvents, SpanLinks, SpanProcessor as _,
};
use url::Url;

use self::client::Client;
use super::metrics::DROPPED_SPANS;
use super::{Exchanges, StepError, TelemetryError};
use resources_model::contract::TraceParent;

static EXPORTER: OnceLock<Exporter> = OnceLock::new();

/// The maximum number of queued spans, unless `OTEL_BSP_MAX_QUEUE_SIZE` is set. It equals the
/// capacity of the OpenTelemetry SDK's queue. We drop further spans before they reach the SDK, so
/// that we can count them; the SDK would drop them without reporting it.
const MAX_WAITING: usize = 2_048;

/// The exporter, when spans are exported.
pub(super) fn exporter() -> Option<&'static Exporter> {
    EXPORTER.get()
}

#[derive(Debug)]
pub(super) struct Exporter {
    processor: BatchSpanProcessor,
    /// The number of spans that are not in a batch yet.
    waiting: Arc<AtomicUsize>,
    max_waiting: usize,
    scope: InstrumentationScope,
    ratio: f64,
    pub(super) exchanges: Exchanges,
}

/// Counts the spans that leave the queue.
#[derive(Debug)]
struct Counted {
    exporter: SpanExporter,
    waiting: Arc<AtomicUsize>,
}

impl opentelemetry_sdk::trace::SpanExporter for Counted {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        let spans = batch.len();
        self.waiting.fetch_sub(spans, Ordering::Relaxed);
        // The client logs the failure.
        self.exporter.export(batch).await.inspect_err(|_| DROPPED_SPANS.inc_by(spans as u64))
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.exporter.set_resource(resource);
    }
}

/// A span that has ended. Each span is one *step* of a trace.
pub(super) struct FinishedSpan<'a> {
    pub(super) trace: TraceParent,
    pub(super) kind: SpanKind,
    pub(super) name: String,
    pub(super) started: SystemTime,
    pub(super) attributes: Vec<KeyValue>,
    /// The steps that this one follows from, apart from its parent.
    pub(super) links: Vec<TraceParent>,
    pub(super) failure: Option<StepError<'a>>,
}

/// The URL under which a collector receives spans.
fn traces_url(endpoint: &Url) -> Url {
    let mut url = endpoint.clone();
    let path = endpoint.path().trim_end_matches('/');
    if !path.ends_with("/v1/traces") {
        url.set_path(&format!("{path}/v1/traces"));
    }
    url
}

/// Exports the queued spans and accepts no more. Blocks for at most `timeout`.
pub(super) fn flush(timeout: Duration) {
    if let Some(exporter) = exporter()
        && let Err(error) = exporter.processor.shutdown_with_timeout(timeout)
    {
        tracing::debug!(%error, "the last spans were not exported");
    }
}

impl Exporter {
    /// An exporter to the collector at `endpoint`, for the spans of `program`.
    pub(super) fn new(
        program: &'static str,
        endpoint: &Url,
        ratio: f64,
        exchanges: Exchanges,
    ) -> Result<Self, TelemetryError> {
        let traces = traces_url(endpoint);
        let exporter = SpanExporter::builder()
            .with_http()
            .with_protocol(Protocol::HttpBinary)
            .with_endpoint(traces.as_str())
            .with_http_client(Client::new(&traces))
            .build()
            // Drop the cause, which may quote the URL with its password.
            .map_err(|_| {
                TelemetryError::Settings(
                    "--otlp-endpoint: spans cannot be sent there; check the URL and the \
                     environment variables OTEL_EXPORTER_OTLP_*"
                        .to_owned(),
                )
            })?;
        let waiting = Arc::new(AtomicUsize::new(0));
        let counted = Counted { exporter, waiting: Arc::clone(&waiting) };
        let mut processor = BatchSpanProcessor::builder(counted).build();
        // Reads `OTEL_RESOURCE_ATTRIBUTES` too.
        let resource = Resource::builder()
            .with_service_name(program)
            .with_attribute(KeyValue::new("service.version", env!("CARGO_PKG_VERSION")))
            .build();
        processor.set_resource(&resource);
        let capacity =
            std::env::var("OTEL_BSP_MAX_QUEUE_SIZE").ok().and_then(|text| text.parse().ok());
        Ok(Self {
            processor,
            waiting,
            max_waiting: capacity.unwrap_or(MAX_WAITING),
            scope: InstrumentationScope::builder("resources").build(),
            ratio,
            exchanges,
        })
    }

    /// Exports all spans of this process from now on.
    pub(super) fn start(self, endpoint: &Url) -> Result<(), TelemetryError> {
        let (collector, ratio) = (client::shown(&traces_url(endpoint)), self.ratio);
        EXPORTER.set(self).map_err(|_| {
            TelemetryError::Settings("--otlp-endpoint: spans are exported already".to_owned())
        })?;
        tracing::info!(collector, ratio, "exporting spans to {collector}");
        Ok(())
    }

    /// Whether the trace that begins now is to be recorded.
    pub(super) fn samples(&self) -> bool {
        fastrand::f64() < self.ratio
    }

    /// Queues a step for export, or drops it if the queue is full.
    pub(super) fn export(&self, finished: FinishedSpan<'_>) {
        static FIRST: Once = Once::new();
        let waiting = self.waiting.fetch_add(1, Ordering::Relaxed);
        if waiting >= self.max_waiting {
            self.waiting.fetch_sub(1, Ordering::Relaxed);
            DROPPED_SPANS.inc();
            FIRST.call_once(|| {
                tracing::warn!(
                    waiting,
                    "spans are dropped because {waiting} wait already; \
                     resources_spans_dropped_total counts them"
                );
            });
            return;
        }
        let FinishedSpan { trace, kind, name, started, mut attributes, links, failure } = finished;
        let status = match failure {
            None => Status::Unset,
            Some(StepError { class, cause }) => {
                attributes.push(KeyValue::new("error.type", class.to_owned()));
                Status::error(cause.to_owned())
            }
        };
        let mut span_links = SpanLinks::default();
        span_links.links = links.iter().map(|step| Link::with_context(context(step))).collect();
        let parent = trace.parent_id();
        self.processor.on_end(SpanData {
            span_context: context(&trace),
            parent_span_id: parent
                .map_or(SpanId::INVALID, |parent| SpanId::from_bytes(parent.to_be_bytes())),
            parent_span_is_remote: kind == SpanKind::Consumer,
            span_kind: kind,
            name: name.into(),
            start_time: started,
            end_time: SystemTime::now().max(started),
            attributes,
            dropped_attributes_count: 0,
            events: SpanEvents::default(),
            links: span_links,
            status,
            instrumentation_scope: self.scope.clone(),
        });
    }
}

/// The OpenTelemetry context of a sampled step.
fn context(step: &TraceParent) -> SpanContext {
    SpanContext::new(
        TraceId::from_bytes(step.trace_id().to_be_bytes()),
        SpanId::from_bytes(step.span_id().to_be_bytes()),
        TraceFlags::SAMPLED,
        false,
        TraceState::NONE,
    )
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;
    use crate::test_support::eventually;

    #[tokio::test]
    async fn spans_that_an_unresponsive_collector_does_not_accept_are_counted() {
        // Its connections are never accepted.
        let silent = TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoint = format!("http://{}", silent.local_addr().unwrap()).parse().unwrap();
        let exchanges = Exchanges {
            messages: "test".into(),
            rejected: "test.rejected".into(),
            system: "rabbitmq",
        };
        let exporter = Exporter::new("test", &endpoint, 1.0, exchanges).unwrap();
        let exported = 3 * MAX_WAITING as u64;
        for _ in 0..exported {
            exporter.export(FinishedSpan {
                trace: TraceParent::begin_sampled(),
                kind: SpanKind::Client,
                name: "notify".to_owned(),
                started: SystemTime::now(),
                attributes: Vec::new(),
                links: Vec::new(),
                failure: None,
            });
        }
        let at_once = DROPPED_SPANS.get();
        assert!((1..exported).contains(&at_once), "{at_once} of {exported}");
        assert!(exporter.waiting.load(Ordering::Relaxed) <= MAX_WAITING);
        // Now connections are refused at once.
        drop(silent);
        eventually("the batches are counted as well", async || DROPPED_SPANS.get() == exported)
            .await;
    }

    #[test]
    fn spans_go_to_the_path_of_traces() {
        for (endpoint, traces) in [
            ("http://a:4318", "http://a:4318/v1/traces"),
            ("http://a:4318/", "http://a:4318/v1/traces"),
            ("https://a/otel/", "https://a/otel/v1/traces"),
            ("https://a/v1/traces", "https://a/v1/traces"),
        ] {
            assert_eq!(traces_url(&endpoint.parse().unwrap()).as_str(), traces);
        }
    }
}
