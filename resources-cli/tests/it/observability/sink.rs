//! Runs an OpenTelemetry collector that keeps the spans that it receives.

use std::sync::{Arc, Mutex};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::post;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message as _;
use tokio::net::TcpListener;
use url::Url;

type Spans = Arc<Mutex<Vec<Span>>>;

pub(super) struct Sink {
    endpoint: Url,
    spans: Spans,
}

impl Sink {
    pub(super) async fn start() -> Self {
        let spans = Spans::default();
        let router = Router::new().route("/v1/traces", post(take)).with_state(Arc::clone(&spans));
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("it is bound");
        tokio::spawn(async move { axum::serve(listener, router).await });
        Self { endpoint: format!("http://{address}").parse().expect("a URL"), spans }
    }

    pub(super) fn endpoint(&self) -> Url {
        self.endpoint.clone()
    }

    pub(super) fn spans_where(&self, is_wanted: impl Fn(&Span) -> bool) -> Vec<Span> {
        let spans = self.spans.lock().expect("no panic");
        spans.iter().filter(|span| is_wanted(span)).cloned().collect()
    }

    pub(super) fn spans_of(&self, trace_id: &[u8]) -> Vec<Span> {
        self.spans_where(|span| span.trace_id == trace_id)
    }
}

async fn take(State(spans): State<Spans>, body: Bytes) -> StatusCode {
    let Ok(request) = ExportTraceServiceRequest::decode(body) else {
        return StatusCode::BAD_REQUEST;
    };
    for resource in request.resource_spans {
        for scope in resource.scope_spans {
            spans.lock().expect("no panic").extend(scope.spans);
        }
    }
    StatusCode::OK
}

/// The value of a span's string attribute.
pub(super) fn text<'a>(span: &'a Span, key: &str) -> Option<&'a str> {
    let attribute = span.attributes.iter().find(|attribute| attribute.key == key)?;
    match attribute.value.as_ref()?.value.as_ref()? {
        Value::StringValue(text) => Some(text),
        _ => None,
    }
}
