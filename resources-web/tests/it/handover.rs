//! Tests, over real brokers, that history shares the live view's subscription.

use std::num::NonZeroU16;
use std::path::PathBuf;
use std::time::Duration;

use resources_core::bus::{Bus, Message, Source};
use resources_core::service::now_ms;
use resources_core::test_support::{
    Mode, Nats, Proxy, VirtualHost, eventually, in_time, open_bus, shared_broker, unique_exchange,
};
use resources_model::contract::{Analysis, Topic, TraceParent};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::task::{block_in_place, spawn_blocking};
use tokio::time::sleep;

use crate::dashboard::{Dashboard, analysis, publish, publish_raw};
use crate::recording::counted;

/// A history file, and a host whose samples have no sequence numbers, so that a sample that is read
/// twice counts twice.
struct Hub {
    file: PathBuf,
    _dir: TempDir,
    tracker: Bus,
    first_ms: u64,
    sent: u32,
}

impl Hub {
    fn new(tracker: Bus) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("history.sqlite");
        Self { file, _dir: dir, tracker, first_ms: now_ms() - 600_000, sent: 0 }
    }

    async fn serve(&self, bus: Bus) -> Dashboard {
        Dashboard::start_over(bus, &["--history", self.file.to_str().unwrap()]).await
    }

    async fn send(&mut self, count: u32) {
        for _ in 0..count {
            self.sent += 1;
            let timestamp_ms = self.first_ms + u64::from(self.sent) * 10;
            let sample =
                Analysis { run: None, sequence: None, timestamp_ms, ..analysis("a", 0, 1.0) };
            publish(&self.tracker, &sample).await;
        }
    }

    async fn assert_all_count_once(&self) {
        eventually("all is in history", async || counted(&self.file, "a") >= self.sent.into())
            .await;
        assert_eq!(counted(&self.file, "a"), i64::from(self.sent));
    }

    /// Sends until the stream has one reader, and then some more.
    async fn settle(&mut self, readers: impl AsyncFn() -> u64) {
        // Then both the live view and history have subscribed.
        self.assert_all_count_once().await;
        in_time("there is one reader", async {
            // The replay ends at a message of the live view, and history joins at one.
            while readers().await != 1 {
                self.send(1).await;
                sleep(Duration::from_millis(50)).await;
            }
        })
        .await;
        self.send(20).await;
        self.assert_all_count_once().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rabbitmq_has_one_reader_and_a_new_stream_is_read_from_its_beginning() {
    let host = spawn_blocking(VirtualHost::new).await.unwrap();
    let url = host.url();
    let mut hub = Hub::new(open_bus(&url, "hub"));
    // RabbitMQ counts the closed consumers of a stream for up to two more minutes.
    let readers = async || block_in_place(|| host.count_connections(" analyses"));
    hub.send(20).await;
    let dashboard = hub.serve(open_bus(&url, "hub")).await;
    hub.settle(readers).await;

    block_in_place(|| host.ctl(&["delete_queue", "hub.analyses"]));
    let topic = Topic::new("b.analysis").unwrap();
    let other = Message::json(topic, &analysis("b", 0, 1.0), 1, TraceParent::begin()).unwrap();
    let publisher = hub.tracker.publisher();
    eventually("it is declared again", async || publisher.publish(&other).await.is_ok()).await;
    // Longer than the old stream, whose last offset then has another message.
    hub.send(hub.sent + 1).await;
    hub.assert_all_count_once().await;
    dashboard.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn nats_has_one_reader_also_after_skipped_offsets_and_a_new_stream() {
    let nats = spawn_blocking(Nats::start).await.unwrap();
    let client = nats.client().await;
    let api = async |request: &str, body: &'static str| {
        let subject = format!("$JS.API.STREAM.{request}.hub_analyses");
        let response = client.request(subject, body.into()).await.unwrap();
        serde_json::from_slice::<Value>(&response.payload).unwrap()
    };
    let readers = async || api("INFO", "").await["state"]["consumer_count"].as_u64().unwrap_or(0);
    let mut hub = Hub::new(open_bus(&nats.url(), "hub"));
    hub.send(5).await;
    publish(&hub.tracker, &analysis("deleted", 0, 1.0)).await;
    hub.send(5).await;
    assert_eq!(api("MSG.DELETE", r#"{"seq":6}"#).await["success"], true);
    let dashboard = hub.serve(open_bus(&nats.url(), "hub")).await;
    hub.settle(readers).await;

    assert_eq!(api("DELETE", "").await["success"], true);
    hub.send(5).await;
    hub.settle(readers).await;
    dashboard.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn history_has_what_the_live_view_skipped_after_a_break_of_the_link() {
    let (exchange, proxy) = (unique_exchange(), Proxy::of_shared_broker().await);
    let mut hub = Hub::new(open_bus(spawn_blocking(shared_broker).await.unwrap(), &exchange));
    let dashboard = hub.serve(open_bus(&proxy.url(""), &exchange)).await;
    eventually("it is ready", async || dashboard.get("/readyz").await.status == 200).await;
    hub.send(20).await;
    hub.assert_all_count_once().await;

    proxy.set(Mode::Cut);
    eventually("it is away", async || dashboard.get("/readyz").await.status == 503).await;
    hub.send(20).await;
    // Then they are older than the start of the live view, which the broker has in whole seconds.
    sleep(Duration::from_secs(3)).await;
    proxy.set(Mode::Pass);
    hub.send(20).await;
    hub.assert_all_count_once().await;
    dashboard.stop().await;
}

#[tokio::test]
async fn an_invalid_earlier_sample_is_rejected_without_losing_the_others() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let dashboard = Dashboard::start(&["--history", file.to_str().unwrap()]).await;
    // Then the live view has begun. It rejects nothing from before its start.
    dashboard.publish(&analysis("first", 0, 1.0)).await;
    let now = now_ms();
    let body = json!({
        "host": "a", "timestamp_ms": now, "cpu_percentage": 1, "cpu_result": "LOW", "level": "LOW",
        "earlier": [
            {"timestamp_ms": now - 2_000, "cpu_percentage": 2},
            {"timestamp_ms": now - 1_000, "cpu_percentage": 200},
        ],
    });
    eventually("it is shown", async || dashboard.get("/api/v1/hosts/first").await.status == 200)
        .await;
    publish_raw(&dashboard.bus, "a.analysis", body.to_string().leak()).await;
    let mut rejected = dashboard.bus.subscribe(Source::Rejected, NonZeroU16::MIN);
    let reason = in_time("it is rejected", rejected.next()).await.unwrap().rejection.unwrap();
    assert!(reason.contains("earlier[1].cpu_percentage"), "{reason}");
    eventually("the others are in history", async || counted(&file, "a") == 2).await;
    dashboard.stop().await;
}
