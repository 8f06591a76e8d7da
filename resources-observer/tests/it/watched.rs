//! Tests the whole observer when alerting itself fails: its heartbeat, and a broker that is down or
//! full.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use resources_core::bus::{Bus, BusConfig, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_core::test_support::{
    Mode, Nats, Proxy, in_time, open_bus, past_reports, shared_broker, unique_exchange,
};
use resources_model::contract::{
    AlertMessage, Heartbeat, Kind, Report, ReportMessage, TraceParent,
};
use resources_observer::alerts::Rules;
use resources_observer::notifications::Channels;
use resources_observer::{Location, Settings};
use serde_json::{Value, json};
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::notifications::{alert, publish};
use crate::receivers::Web;

struct Observer {
    stop: CancellationToken,
    work: JoinHandle<()>,
}

impl Observer {
    /// Starts an observer with one webhook to `web` for each name in `channels`.
    fn start(bus: &Bus, web: &Web, channels: &[&str], state: Location, dry_run: bool) -> Self {
        let mut text = format!(
            "[default]\ncpu = {{ raise = 90, hold = '0s' }}\nsilent = {{ at_least = '10m' }}\n\
             [pipeline]\nafter = '5s'\n[[route]]\nto = {channels:?}\ngroup = '0s'\n"
        );
        for name in channels {
            let url = format!("http://{}/{name}", web.address);
            text += &format!("[reaction.{name}]\ntype = 'webhook'\nurl = '{url}'\n");
        }
        Self::with_rules(bus, &text, state, dry_run)
    }

    fn with_rules(bus: &Bus, text: &str, state: Location, dry_run: bool) -> Self {
        let rules = Rules::parse("r.toml", text).expect("rules");
        let channels = Channels::parse("r.toml", text).expect("reactions");
        let (settings, stop) =
            (Settings { rules, reactions: channels, state, dry_run }, CancellationToken::new());
        let running = resources_observer::run(settings, bus.clone(), stop.clone());
        Self { stop, work: tokio::spawn(async { running.await.expect("it runs to the end") }) }
    }

    async fn end(self) {
        self.stop.cancel();
        in_time("it stops", self.work).await.expect("no panic");
    }
}

fn stream(bus: &Bus) -> Subscription {
    bus.subscribe(Source::Alerts(Start::First), 100.try_into().expect("not zero"))
}

async fn next_heartbeat(stream: &mut Subscription) -> Heartbeat {
    loop {
        let delivery = in_time("a sign of life", stream.next()).await.expect("the bus is up");
        if &*delivery.topic == Report::KEY
            && let Some(heartbeat) =
                ReportMessage::decode(&delivery.body).expect("a report").sign_of_life
        {
            return heartbeat;
        }
    }
}

async fn send_sample(bus: &Bus, sequence: u64, cpu: u64) {
    let analysis = json!({
        "cpu_result": "LOW", "level": "LOW", "cpu_percentage": cpu, "host": "db", "run": "r",
        "sequence": sequence, "timestamp_ms": now_ms(), "interval_ms": 1000,
        "resources": [{"name": "cpu", "percentage": cpu, "level": "LOW"}],
    });
    let host = "db".parse().expect("a host name");
    publish(&bus.publisher(), &host, Kind::Analysis, &analysis, TraceParent::begin()).await;
}

/// The only alert of the next notification.
async fn next_alert(web: &mut Web) -> Value {
    let body = web.next().await.body();
    assert_eq!(body["group"]["count"], 1, "{body}");
    body["alerts"][0].clone()
}

/// Waits until the stream has an alert of `kind`, and shows that this copy notifies nobody: the
/// next notification is about a later alert.
async fn assert_not_repeated(bus: &Bus, kind: &str, web: &mut Web) {
    let mut stream = stream(bus);
    loop {
        let delivery = in_time("an alert", past_reports(&mut stream)).await.expect("the bus is up");
        if serde_json::from_slice::<Value>(&delivery.body).expect("JSON")["kind"] == kind {
            break;
        }
    }
    let last = alert("last", "web", resources_model::contract::AlertState::Raised);
    publish(&bus.publisher(), &last.host, Kind::Alert, &last, TraceParent::begin()).await;
    loop {
        let body = web.next().await.body();
        let alerts = body["alerts"].as_array().expect("a list");
        let mut raised = alerts.iter().filter(|alert| alert["state"] == "raised");
        if let Some(first) = raised.next() {
            return assert_eq!(first["id"], "last", "{body}");
        }
    }
}

#[tokio::test]
async fn the_heartbeat_url_is_not_called_while_the_only_channel_fails() {
    const REFUSED: usize = 4;
    let attempts = AtomicUsize::new(0);
    // The first attempt makes the channel fail. The retries take several seconds, and a heartbeat
    // between two of them comes from a hub that has long known of the failure.
    let late_beats = Arc::new(AtomicUsize::new(0));
    let counted_beats = Arc::clone(&late_beats);
    let mut web = Web::refusing(move |call| {
        if call.path == "/beat" {
            let is_late = (2..=REFUSED).contains(&attempts.load(Ordering::SeqCst));
            counted_beats.fetch_add(usize::from(is_late), Ordering::SeqCst);
            return None;
        }
        let is_refused = attempts.fetch_add(1, Ordering::SeqCst) < REFUSED;
        is_refused.then(|| StatusCode::UNAUTHORIZED.into_response())
    })
    .await;
    let text = format!(
        "default.cpu = {{ raise = 90, hold = '0s' }}\nroute = [{{ to = ['phone'], group = '0s' }}]\n\
         heartbeat = {{ url = 'http://{0}/beat', every = '1s' }}\n\
         reaction.phone = {{ type = 'webhook', url = 'http://{0}/phone' }}",
        web.address
    );
    let bus = Bus::open(BusConfig::in_memory("test"));
    let observer = Observer::with_rules(&bus, &text, Location::Memory, false);
    assert_eq!(web.next().await.path, "/beat");
    send_sample(&bus, 1, 99).await;
    while web.next().await.path != "/phone" {}
    assert!(late_beats.load(Ordering::SeqCst) <= 1, "at most one was already on its way");
    while web.next().await.path != "/beat" {}
    observer.end().await;
}

#[tokio::test]
async fn a_heartbeat_that_is_refused_twice_is_an_alert_until_it_is_accepted() {
    let sent = AtomicUsize::new(0);
    let mut web = Web::refusing(move |call| {
        let is_refused = call.path == "/beat" && sent.load(Ordering::SeqCst) == 0;
        sent.fetch_add(usize::from(call.path == "/phone"), Ordering::SeqCst);
        is_refused.then(|| StatusCode::GONE.into_response())
    })
    .await;
    let text = format!(
        "route = [{{ to = ['phone'], group = '0s' }}]\n\
         heartbeat = {{ url = 'http://{0}/beat', every = '1s' }}\n\
         reaction.phone = {{ type = 'webhook', url = 'http://{0}/phone' }}",
        web.address
    );
    let bus = Bus::open(BusConfig::in_memory("test"));
    let observer = Observer::with_rules(&bus, &text, Location::Memory, false);
    let raised = next_alert(&mut web).await;
    assert_eq!(raised["resource"], "hub-heartbeat");
    assert!(raised["note"].as_str().expect("a cause").contains("410"), "{raised}");
    let mut call = web.next().await;
    while call.path != "/phone" {
        call = web.next().await;
    }
    assert_eq!(call.body()["alerts"][0]["reason"], "recovered");
    observer.end().await;
}

#[tokio::test]
async fn a_refusal_is_in_the_heartbeat_and_an_alert_through_another_channel() {
    let refusal = || StatusCode::UNAUTHORIZED.into_response();
    let mut web = Web::refusing(move |call| (call.path == "/phone").then(refusal)).await;
    let bus = Bus::open(BusConfig::in_memory("test"));
    let (mut heartbeats, mut alerts) = (stream(&bus), stream(&bus));
    let observer = Observer::start(&bus, &web, &["chat", "phone"], Location::Memory, false);
    let first = next_heartbeat(&mut heartbeats).await;
    assert!(first.targets.iter().map(|target| &*target.name).eq(["chat", "phone"]));
    send_sample(&bus, 1, 99).await;
    let mut phone = first.targets[1].clone();
    while phone.failing_since_ms.is_none() {
        phone = next_heartbeat(&mut heartbeats).await.targets.remove(1);
    }
    assert!(phone.last_failure.expect("a cause").contains("401"));
    while !web.next().await.text.contains("notification:phone") {}
    in_time("the alert of the host", past_reports(&mut alerts)).await;
    let failing = in_time("an alert", past_reports(&mut alerts)).await.expect("the bus is up");
    let failing = AlertMessage::decode(&failing.topic, &failing.body).expect("an alert");
    assert!(failing.note.expect("a cause").contains("401"));
    observer.end().await;
}

#[tokio::test]
async fn a_dry_run_publishes_no_heartbeat() {
    let (bus, web) = (Bus::open(BusConfig::in_memory("test")), Web::start().await);
    let mut heartbeats = stream(&bus);
    let dry = Observer::start(&bus, &web, &["dry"], Location::Memory, true);
    let real = Observer::start(&bus, &web, &["real"], Location::Memory, false);
    assert_eq!(&*next_heartbeat(&mut heartbeats).await.targets[0].name, "real");
    real.end().await;
    dry.end().await;
    assert!(timeout(Duration::from_millis(10), heartbeats.next()).await.is_err());
}

#[tokio::test(flavor = "multi_thread")]
async fn people_are_notified_once_of_rabbitmq_that_is_down_at_the_start() {
    let (proxy, exchange) = (Proxy::of_shared_broker().await, unique_exchange());
    let (mut web, dir) = (Web::start().await, tempfile::tempdir().expect("a folder"));
    let state = || Location::File(dir.path().join("state"));
    let (direct, bus) = (open_bus(shared_broker(), &exchange), open_bus(&proxy.url(""), &exchange));
    let observer = Observer::start(&bus, &web, &["chat"], state(), false);
    next_heartbeat(&mut stream(&direct)).await;
    send_sample(&direct, 1, 99).await;
    assert_eq!(next_alert(&mut web).await["kind"], "level");
    observer.end().await;
    bus.close().await;

    proxy.set(Mode::Cut);
    let bus = open_bus(&proxy.url(""), &exchange);
    let observer = Observer::start(&bus, &web, &["chat"], state(), false);
    let mut away = web.next().await.body()["alerts"][0].clone();
    // The stop may have come before the first notification was settled.
    if away["kind"] == "level" {
        away = next_alert(&mut web).await;
    }
    assert_eq!(away["kind"], "pipeline");
    assert!(away["note"].as_str().expect("a note").contains("the broker is unreachable"), "{away}");
    proxy.set(Mode::Pass);
    send_sample(&direct, 2, 99).await;
    assert_not_repeated(&direct, "pipeline", &mut web).await;
    observer.end().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alert_is_sent_once_although_the_store_of_nats_is_full() {
    let nats = tokio::task::spawn_blocking(Nats::start).await.expect("a server");
    let (bus, mut web) = (open_bus(&nats.url(), "resources"), Web::start().await);
    let observer = Observer::start(&bus, &web, &["chat"], Location::Memory, false);
    next_heartbeat(&mut stream(&bus)).await;
    let client = nats.client().await;
    let api = async |call: &str, body: &Value| -> Value {
        let subject = format!("$JS.API.STREAM.{call}");
        let response = client.request(subject, body.to_string().into()).await.expect("an answer");
        let response: Value = serde_json::from_slice(&response.payload).expect("JSON");
        assert!(response["error"].is_null(), "{response}");
        response
    };
    let names = api("NAMES", &json!({})).await;
    let mut names = names["streams"].as_array().expect("a list").iter().filter_map(Value::as_str);
    let name = names.find(|name| name.ends_with("alerts")).expect("the stream of alerts");
    let usual = api(&format!("INFO.{name}"), &json!({})).await["config"].clone();
    let mut full = usual.clone();
    (full["discard"], full["max_msgs"]) = ("new".into(), 1.into());
    api(&format!("UPDATE.{name}"), &full).await;

    send_sample(&bus, 1, 99).await;
    assert_eq!(next_alert(&mut web).await["kind"], "level");
    let full = next_alert(&mut web).await;
    assert!(full["note"].as_str().expect("a note").contains("its store is full"), "{full}");
    api(&format!("UPDATE.{name}"), &usual).await;
    assert_not_repeated(&bus, "level", &mut web).await;
    observer.end().await;
}
