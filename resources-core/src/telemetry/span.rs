//! Records spans, if their trace is sampled (chosen for recording) and this process exports spans.
//! A *step* is one span of a trace, and a `TraceParent` identifies it.
//!
//! Names and attributes follow OpenTelemetry's conventions for messaging and RabbitMQ:
//! <https://opentelemetry.io/docs/specs/semconv/messaging/rabbitmq/>. A span's name has the kind of
//! the message but not its host, because there are many hosts.

use std::time::SystemTime;

use opentelemetry::KeyValue;
use opentelemetry::trace::SpanKind;

use super::export::{Exporter, FinishedSpan, exporter};
use super::{Exchanges, StepError};
use resources_model::contract::{TraceParent, last_word};

/// The maximum number of links of a span, as in OpenTelemetry.
const MAX_LINKS: usize = 128;

/// What spans record of a message.
#[derive(Debug, Clone, Copy)]
pub struct MessageInfo<'a> {
    /// Its routing key.
    pub topic: &'a str,
    /// Size of its body, in bytes.
    pub body_bytes: usize,
    /// Its offset in the stream, when it was read from one.
    pub offset: Option<u64>,
}

/// Begins a trace. If this process exports spans, the sampling ratio decides whether the trace is
/// sampled. Otherwise it is never sampled.
#[must_use]
pub fn begin_trace() -> TraceParent {
    match exporter() {
        Some(exporter) if exporter.samples() => TraceParent::begin_sampled(),
        _ => TraceParent::begin(),
    }
}

/// The trace context for a message that follows from `step`. This is normally a new child step. If
/// the trace is sampled but this process exports no spans, it is `step` itself. A new step would
/// never be exported, so the receivers' spans would have a missing parent.
#[must_use]
pub fn next_of(step: TraceParent) -> TraceParent {
    if step.is_sampled() && exporter().is_none() { step } else { step.next_step() }
}

/// One step of a trace in this process, from its creation until one of its `end` methods. Every
/// message has a span, but it is recorded only if its trace is sampled and spans are exported.
#[derive(Debug, Clone, Copy)]
#[must_use = "it is recorded when it is ended"]
pub struct Span {
    trace: TraceParent,
    /// When it began; `None` when it is not recorded.
    started: Option<SystemTime>,
}

impl Span {
    /// Begins a child step of `parent`, or a new trace if there is no parent.
    pub fn after(parent: Option<TraceParent>) -> Self {
        let mut span = Self::of(parent);
        if span.started.is_some() {
            span.trace = span.trace.next_step();
        }
        span
    }

    /// Begins the step that `trace` names, such as publishing a message with that trace.
    pub(crate) fn of(trace: Option<TraceParent>) -> Self {
        let trace = trace.unwrap_or_else(TraceParent::begin);
        let is_recorded = trace.is_sampled() && exporter().is_some();
        Self { trace, started: is_recorded.then(SystemTime::now) }
    }

    /// The context of this step, to be the parent of later steps.
    #[must_use]
    pub const fn trace(&self) -> TraceParent {
        self.trace
    }

    /// The trace context for a message that follows from this step.
    #[must_use]
    pub fn next(&self) -> TraceParent {
        next_of(self.trace)
    }

    /// Ends the processing of a received message. `failure` says why it failed, if it did.
    pub fn end_process<'a>(
        self,
        message: impl Into<MessageInfo<'a>>,
        failure: Option<StepError<'_>>,
    ) {
        let Some((started, exporter)) = self.recorded() else { return };
        let message = message.into();
        let Exchanges { system, messages, .. } = &exporter.exchanges;
        let mut attributes = messaging("process", system, messages, message);
        if let Some(offset) = message.offset.and_then(|offset| i64::try_from(offset).ok()) {
            attributes.push(KeyValue::new(format!("messaging.{system}.stream.offset"), offset));
        }
        exporter.export(FinishedSpan {
            trace: self.trace,
            kind: SpanKind::Consumer,
            name: format!("process {}", last_word(message.topic)),
            started,
            attributes,
            links: Vec::new(),
            failure,
        });
    }

    /// Ends an outgoing call, such as a webhook. `name` must come from a small set. `links` are the
    /// other steps that caused the call, besides its parent, and `failure` says why it failed.
    pub fn end_call(
        self,
        name: &str,
        attributes: impl IntoIterator<Item = (&'static str, String)>,
        links: impl IntoIterator<Item = TraceParent>,
        failure: Option<StepError<'_>>,
    ) {
        let Some((started, exporter)) = self.recorded() else { return };
        let attributes = attributes.into_iter().map(|(key, value)| KeyValue::new(key, value));
        exporter.export(FinishedSpan {
            trace: self.trace,
            kind: SpanKind::Client,
            name: name.to_owned(),
            started,
            attributes: attributes.collect(),
            links: links.into_iter().filter(TraceParent::is_sampled).take(MAX_LINKS).collect(),
            failure,
        });
    }

    /// Ends an attempt to publish a message. A successful attempt is recorded with the span id that
    /// the message carries, so it is the parent of the receivers' spans. A failed attempt gets
    /// another id with the same parent, because the message may be published again.
    pub(crate) fn end_send(self, message: MessageInfo<'_>, failure: Option<&str>) {
        let step = if failure.is_none() { self.trace } else { self.trace.beside() };
        self.end_publish("send", |exchanges| &exchanges.messages, step, message, failure);
    }

    /// Ends an attempt to reject a message, as a child of the step that sent the message.
    pub(crate) fn end_reject(self, message: MessageInfo<'_>, failure: Option<&str>) {
        let step = self.trace.next_step();
        self.end_publish("reject", |exchanges| &exchanges.rejected, step, message, failure);
    }

    fn end_publish(
        self,
        name: &str,
        destination: impl Fn(&Exchanges) -> &str,
        trace: TraceParent,
        message: MessageInfo<'_>,
        failure: Option<&str>,
    ) {
        let Some((started, exporter)) = self.recorded() else { return };
        exporter.export(FinishedSpan {
            trace,
            kind: SpanKind::Producer,
            name: format!("{name} {}", last_word(message.topic)),
            started,
            attributes: messaging(
                "send",
                exporter.exchanges.system,
                destination(&exporter.exchanges),
                message,
            ),
            links: Vec::new(),
            failure: failure.map(Into::into),
        });
    }

    fn recorded(&self) -> Option<(SystemTime, &'static Exporter)> {
        Some((self.started?, exporter()?))
    }
}

/// The span attributes for `operation` on `message`.
fn messaging(
    operation: &'static str,
    system: &'static str,
    exchange: &str,
    message: MessageInfo<'_>,
) -> Vec<KeyValue> {
    let name = match operation {
        "send" => "publish",
        other => other,
    };
    let body_bytes = i64::try_from(message.body_bytes).unwrap_or(i64::MAX);
    vec![
        KeyValue::new("messaging.system", system),
        KeyValue::new("messaging.operation.type", operation),
        KeyValue::new("messaging.operation.name", name),
        KeyValue::new("messaging.destination.name", exchange.to_owned()),
        KeyValue::new(
            format!("messaging.{system}.destination.routing_key"),
            message.topic.to_owned(),
        ),
        KeyValue::new("messaging.message.body.size", body_bytes),
    ]
}
