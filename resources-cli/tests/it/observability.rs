//! Tests the spans and metrics of all parts. One trace must pass through each part, and the metrics
//! must match the documentation.

mod installation;
mod names;
mod reference;
mod sink;

use std::num::NonZeroU16;

use opentelemetry_proto::tonic::trace::v1::Span;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use resources_core::bus::{Message, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_core::telemetry::TelemetryArgs;
use resources_core::test_support::{
    Nats, bus_config, eventually, in_time, past_reports, shared_broker,
};
use resources_model::contract::{Alert, AlertKind, Topic, TraceParent};

use crate::support::{Broker, Running, must_fit_nats, over_both_brokers, run};
use installation::Installation;
use sink::{Sink, text};

const PREFETCH: NonZeroU16 = NonZeroU16::new(100).unwrap();

/// The trace of the first threshold alert.
async fn level_alert(alerts: &mut Subscription) -> TraceParent {
    loop {
        let delivery = in_time("an alert", past_reports(alerts)).await.expect("the bus is open");
        let alert = Alert::decode(&delivery.topic, &delivery.body).expect("an alert");
        alerts.acknowledge_through(delivery.receipt).await;
        if alert.kind == AlertKind::Level {
            return delivery.trace.expect("it belongs to a trace");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_trace_leads_from_a_sample_to_the_notification() {
    let sink = Sink::start().await;
    let config = bus_config(shared_broker(), &resources_core::test_support::unique_exchange());
    let telemetry = TelemetryArgs {
        otlp_endpoint: Some(sink.endpoint()),
        otlp_sampling_ratio: Some(1.0),
        ..TelemetryArgs::default()
    };
    let telemetry = telemetry.start("resources-test", &config).expect("a sink is there");
    let installation = Installation::start(config.clone()).await;
    let mut alerts = installation.bus.subscribe(Source::Alerts(Start::First), PREFETCH);
    let trace = level_alert(&mut alerts).await;

    // Analyses go to both the observer and the web server. A message that a newly declared queue
    // does not accept yet is sent again, and the failed attempt is also a span.
    let id = trace.trace_id().to_be_bytes().to_vec();
    let steps = || -> Vec<Span> {
        let spans = sink.spans_of(&id).into_iter();
        spans.filter(|span| text(span, "error.type").is_none()).collect()
    };
    eventually("every step is exported", || async { steps().len() >= 8 }).await;
    let spans = steps();
    let only = |name: &str| -> Span {
        let mut named = spans.iter().filter(|span| span.name == name);
        let span = named.next().unwrap_or_else(|| panic!("no {name} in {spans:#?}"));
        assert!(named.next().is_none(), "{name} is there twice");
        span.clone()
    };
    let sample = only("send measure");
    let analysed = only("process measure");
    let analysis = only("send analysis");
    let alert = only("send alert");
    let routed = only("process alert");
    let notified = only("notify log");
    let judged: Vec<&Span> = spans.iter().filter(|span| span.name == "process analysis").collect();
    assert_eq!(judged.len(), 2, "the observer and web");
    assert_eq!(sample.parent_span_id, Vec::<u8>::new(), "the trace begins with the sample");
    assert_eq!(analysed.parent_span_id, sample.span_id);
    assert_eq!(analysis.parent_span_id, analysed.span_id);
    assert!(judged.iter().all(|span| span.parent_span_id == analysis.span_id));
    assert!(judged.iter().any(|span| span.span_id == alert.parent_span_id));
    assert_eq!(alert.span_id, trace.span_id().to_be_bytes(), "reactions continue the trace");
    assert_eq!(routed.parent_span_id, alert.span_id);
    assert_eq!(notified.parent_span_id, routed.span_id);
    assert_eq!(text(&notified, "resources.reaction"), Some("say"));
    for span in spans.iter().filter(|span| span.name != notified.name) {
        assert!(span.end_time_unix_nano >= span.start_time_unix_nano);
        let is_send = span.name.starts_with("send ");
        let kind = if is_send { SpanKind::Producer } else { SpanKind::Consumer };
        assert_eq!(span.kind, kind as i32, "{}", span.name);
        assert_eq!(text(span, "messaging.system"), Some("rabbitmq"));
        let operation = if is_send { "send" } else { "process" };
        assert_eq!(text(span, "messaging.operation.type"), Some(operation));
        assert_eq!(text(span, "messaging.destination.name"), Some(config.names.exchange()));
        let key = text(span, "messaging.rabbitmq.destination.routing_key").expect("a key");
        let kind = span.name.rsplit(' ').next().expect("a kind");
        assert_eq!(key, format!("{}.{kind}", installation::HOST));
    }

    // A rejected message keeps its trace: in the span, in the queue, and in `resources rejected`.
    let traced = TraceParent::begin_sampled();
    let message = Message {
        topic: Topic::new("web.measure").expect("a key"),
        body: "no measure".into(),
        timestamp_ms: now_ms(),
        trace: traced,
    };
    let mut rejected = installation.bus.subscribe(Source::Rejected, PREFETCH);
    installation.bus.publisher().publish(&message).await.expect("the queue is there");
    let delivery = in_time("it is rejected", rejected.next()).await.expect("the bus is open");
    assert_eq!(delivery.trace.map(|trace| trace.trace_id()), Some(traced.trace_id()));
    drop(rejected);
    let id = traced.trace_id().to_be_bytes().to_vec();
    let failed = || sink.spans_of(&id).into_iter().find(|span| span.name == "process measure");
    eventually("the failed step is exported", || async { failed().is_some() }).await;
    let failed = failed().expect("it is there");
    let rejection = || sink.spans_of(&id).into_iter().find(|span| span.name == "reject measure");
    eventually("the rejection is exported", || async { rejection().is_some() }).await;
    let rejection = rejection().expect("it is there");
    let rejected = config.names.rejected();
    assert_eq!(text(&rejection, "messaging.destination.name"), Some(&*rejected));
    assert_eq!(text(&failed, "error.type"), Some("malformed"));
    assert_eq!(failed.parent_span_id, traced.span_id().to_be_bytes());
    let broker =
        ["--broker-url", shared_broker(), "--exchange", config.names.exchange(), "--log", "warn"];
    eventually("it is shown with its trace", || async {
        let shown = run(&[&["rejected", "show", "1"], &broker[..]].concat()).await;
        String::from_utf8_lossy(&shown.stdout).contains(&traced.trace_id_text().to_string())
    })
    .await;

    // A message without a queue has no next step, and its span has the error.
    let unroutable = TraceParent::begin_sampled();
    let message = Message {
        topic: Topic::new("no.queue").expect("a key"),
        body: "{}".into(),
        timestamp_ms: now_ms(),
        trace: unroutable,
    };
    installation.bus.publisher().publish(&message).await.expect_err("no queue is bound");
    let id = unroutable.trace_id().to_be_bytes().to_vec();
    eventually("the failure is exported", || async { !sink.spans_of(&id).is_empty() }).await;
    let failed = &sink.spans_of(&id)[0];
    assert_eq!((&*failed.name, text(failed, "error.type")), ("send queue", Some("unroutable")));
    assert_ne!(failed.span_id, unroutable.span_id().to_be_bytes(), "it may be sent again");

    installation.stop().await;
    telemetry.finish().await;
}

#[tokio::test]
async fn spans_over_nats_name_that_broker() {
    let (sink, broker) = (Sink::start().await, Broker::over(Nats::start()));
    let endpoint = sink.endpoint();
    let up = ["up", "--listen=127.0.0.1:0", "--host=web", "--interval=200ms", "--no-observer"];
    let traces = ["--otlp-sampling-ratio=1", "--otlp-endpoint", endpoint.as_str()];
    let _running = Running::start(&broker.with(&[&up[..], &traces].concat()));
    let received = || sink.spans_where(|span| span.name == "process analysis").pop();
    eventually("a span is exported", async || received().is_some()).await;
    let span = received().expect("it is there");
    assert_eq!(text(&span, "messaging.system"), Some("nats"));
    assert_eq!(text(&span, "messaging.nats.destination.routing_key"), Some("web.analysis"));
    assert_ne!(span.parent_span_id, Vec::<u8>::new(), "the trace came with the message");
    must_fit_nats(&format!("{span:?}"));
}

#[test]
fn prometheus_scrapes_services_that_serve_metrics() {
    let scraped = names::scraped_in_compose();
    let expected = ["resources-analyzer", "resources-observer"].map(|name| (name.to_owned(), true));
    assert_eq!(scraped, expected);
}

over_both_brokers! { served_and_documented_metrics_are_the_same }

async fn served_and_documented_metrics_are_the_same(broker: Broker) {
    let installation = Installation::start(broker.config()).await;
    let body = installation.all_metrics().await;
    let mut documented = names::documented();
    assert_eq!(names::of_services(&body), documented, "run `make reference`");
    documented.extend(resources_web::host_metrics().into_iter().map(|metric| metric.name));
    assert!(names::served(&body).is_subset(&documented), "{body}");
    for (file, used) in names::used_in_deployment() {
        let unknown: Vec<_> = used.difference(&documented).collect();
        assert!(unknown.is_empty(), "{file} uses {unknown:?}");
    }
    // An independent parser reads them, and the values are right.
    let lines = body.lines().map(|line| Ok(line.to_owned()));
    let scrape = prometheus_parse::Scrape::parse(lines).expect("Prometheus' text format");
    let value = |name: &str, label: (&str, &str)| {
        let mut samples = scrape.samples.iter();
        let found = samples
            .find(|sample| sample.metric == name && sample.labels.get(label.0) == Some(label.1));
        match found.map(|sample| &sample.value) {
            Some(
                prometheus_parse::Value::Counter(value) | prometheus_parse::Value::Gauge(value),
            ) => *value,
            other => panic!("{name} {label:?}: {other:?}"),
        }
    };
    for kind in ["measure", "analysis", "alert"] {
        assert!(value("resources_messages_published_total", ("kind", kind)) >= 1.0, "{kind}");
    }
    assert!(value("resources_messages_received_total", ("kind", "measure")) >= 1.0);
    assert!(value("resources_links_up", ("link", "publishing")) >= 1.0);
    let cpu = value("resources_host_cpu_ratio", ("host", installation::HOST));
    assert!((0.0..=1.0).contains(&cpu), "{cpu}");
    installation.stop().await;
}
