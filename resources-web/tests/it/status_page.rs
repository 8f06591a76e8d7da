//! Tests what the public status page shows, and when.

mod edits;
mod months;
mod privacy;
mod private_pages;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Stdio;

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::{Nats, eventually, free_port, in_time, open_bus};
use resources_model::contract::{Topic, TraceParent};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpStream;

use crate::dashboard::{Dashboard, send_to};
use crate::program::Program;

pub(crate) const SHOP: &str = "title = 'Acme'\n[[show]]\ncheck = 'shop'\nname = 'Shop'\n";

/// The file of a status page, which need not exist.
pub(crate) struct StatusPageFile {
    path: PathBuf,
    dir: TempDir,
}

impl StatusPageFile {
    fn absent() -> Self {
        let dir = tempfile::tempdir().unwrap();
        Self { path: dir.path().join("status.toml"), dir }
    }

    pub(crate) fn new(text: &str) -> Self {
        let file = Self::absent();
        file.write(text);
        file
    }

    fn write(&self, text: &str) {
        std::fs::write(&self.path, text).unwrap();
    }

    pub(crate) fn path(&self) -> &str {
        self.path.to_str().unwrap()
    }

    /// A dashboard with history and both listeners.
    async fn dashboard(&self, args: &[&str]) -> Dashboard {
        let own = ["--status-page", self.path(), "--status-listen", "127.0.0.1:0"];
        Dashboard::start(&[&own[..], &["--history", "memory"], args].concat()).await
    }
}

/// A sample of `host` with one check, which stays fresh for the whole test.
fn sample(host: &str, sequence: u64, check: &Value) -> Value {
    json!({
        "host": host, "run": "run-1", "sequence": sequence, "timestamp_ms": now_ms(),
        "interval_ms": 600_000, "cpu_percentage": 1, "cpu_result": "LOW", "level": "LOW",
        "lists": [{"kind": "check", "every_ms": 600_000, "items": [check]}],
    })
}

fn check(name: &str, state: &str, since_ms: u64) -> Value {
    json!({"name": name, "state": state, "since_ms": since_ms, "read_ms": now_ms()})
}

async fn publish(dashboard: &Dashboard, sample: &Value) {
    let topic = Topic::new(&format!("{}.analysis", sample["host"].as_str().unwrap())).unwrap();
    let message = Message::json(topic, sample, now_ms(), TraceParent::begin()).unwrap();
    in_time("a confirm", dashboard.bus.publisher().publish_until_confirmed(&message))
        .await
        .unwrap();
}

/// Lets the check `name` pass an hour ago, so that its failures are outages.
async fn pass_once(dashboard: &Dashboard, host: &str, name: &str) {
    let passed_ms = now_ms() - 3_600_000;
    let mut sample = sample(host, 0, &check(name, "ok", passed_ms));
    sample["timestamp_ms"] = passed_ms.into();
    publish(dashboard, &sample).await;
}

/// Waits until the JSON of the page is as expected.
async fn until(address: SocketAddr, what: &str, is_expected: impl Fn(&Value) -> bool) -> Value {
    let read = async || send_to(address, "GET", "/status/status.json", &[], "").await.json();
    eventually(what, async || is_expected(&read().await)).await;
    read().await
}

#[tokio::test]
async fn an_outage_is_an_incident_from_its_start_to_its_end() {
    let file = StatusPageFile::new(SHOP);
    let dashboard = file.dashboard(&[]).await;
    let page = dashboard.get("/status/status.json").await.json();
    assert_eq!((&page["has_news"], &page["state"]), (&json!(false), &json!("unknown")));

    let failed_ms = now_ms() - 60_000;
    pass_once(&dashboard, "place", "shop").await;
    publish(&dashboard, &sample("place", 1, &check("shop", "failed", failed_ms))).await;
    // After a start, history and the live view each read the stream, and either may be ahead.
    let is_down = |page: &Value| page["state"] == "down" && page["incidents"][0].is_object();
    let page = until(dashboard.address, "it is down", is_down).await;
    let incident = &page["incidents"][0];
    assert_eq!(incident["about"], json!(["Shop"]));
    assert!(incident["until_ms"].is_null(), "{page}");
    assert!(dashboard.get("/status/").await.text().contains("Shop is down"));

    publish(&dashboard, &sample("place", 2, &check("shop", "ok", now_ms()))).await;
    let has_ended =
        |page: &Value| page["state"] == "up" && page["incidents"][0]["until_ms"].is_u64();
    let page = until(dashboard.address, "it has ended", has_ended).await;
    assert_eq!(page["incidents"][0]["id"], incident["id"]);
    let day = &page["entries"][0]["uptime"][0]["total"];
    assert!(day["percent"].as_f64().unwrap() < 100.0 && day["unknown_ms"] != 0, "{day}");
    let feed = dashboard.get("/status/feed.atom").await;
    assert!(feed.text().contains(&format!("#{}</id>", incident["id"].as_str().unwrap())));
    dashboard.stop().await;
}

#[tokio::test]
async fn an_outage_is_public_as_soon_as_it_has_enough_failures() {
    let file = StatusPageFile::new(SHOP);
    let dashboard = file.dashboard(&[]).await;
    let mut shop = check("shop", "failed", now_ms() - 60_000);
    shop["facts"] = json!({"hold_ms": "90000000", "failures": "1 of 2"});
    pass_once(&dashboard, "place", "shop").await;
    publish(&dashboard, &sample("place", 1, &shop)).await;
    let has_failure = |page: &Value| page["has_news"] == true && page["state"] != "up";
    let page = until(dashboard.address, "it has the failure", has_failure).await;
    assert_eq!((&page["state"], &page["incidents"]), (&json!("unknown"), &json!([])));

    shop["facts"] = json!({"hold_ms": "90000000"});
    publish(&dashboard, &sample("place", 2, &shop)).await;
    let is_down = |page: &Value| page["state"] == "down" && page["incidents"][0].is_object();
    until(dashboard.address, "it is an incident", is_down).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn an_incident_keeps_its_id_when_it_is_corrected_after_a_restart() {
    let file = StatusPageFile::new(SHOP);
    let history = file.dir.path().join("history.sqlite");
    let args = ["--status-page", file.path(), "--history", history.to_str().unwrap()];
    let failed_ms = now_ms() - 60_000;
    for (location, from_ms) in [("early", failed_ms), ("late", failed_ms - 600_000)] {
        let dashboard = Dashboard::start(&args).await;
        pass_once(&dashboard, location, "shop").await;
        publish(&dashboard, &sample(location, 1, &check("shop", "failed", from_ms))).await;
        let has_start = |page: &Value| page["incidents"][0]["from_ms"] == from_ms;
        let page = until(dashboard.address, "it has this start", has_start).await;
        assert_eq!(page["incidents"][0]["id"], format!("incident-{failed_ms}"));
        dashboard.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn without_its_broker_the_page_has_no_current_results() {
    let mut broker = tokio::task::spawn_blocking(Nats::start).await.unwrap();
    let file = StatusPageFile::new(SHOP);
    let bus = open_bus(&broker.url(), "resources");
    let dashboard = Dashboard::start_over(bus, &["--status-page", file.path()]).await;
    eventually("it is ready", async || dashboard.get("/readyz").await.status == 200).await;
    publish(&dashboard, &sample("place", 1, &check("shop", "ok", now_ms()))).await;
    until(dashboard.address, "it is up, also without history", |page| page["state"] == "up").await;

    broker.kill();
    let page = until(dashboard.address, "it has no news", |page| page["has_news"] == false).await;
    assert_eq!(page["entries"][0]["state"], "unknown");
    assert!(dashboard.get("/status/").await.text().contains("No current information"));
    assert!(dashboard.get("/status/badges/shop/state.svg").await.text().contains("no news"));
    dashboard.stop().await;
}

#[tokio::test]
async fn the_page_is_off_while_its_file_shows_nothing() {
    let without = Dashboard::start(&[]).await;
    let file = StatusPageFile::absent();
    let dashboard = file.dashboard(&[]).await;
    for path in ["/status", "/status/", "/status/feed.atom", "/status/badges/shop/state.svg"] {
        assert_eq!((without.get(path).await.status, dashboard.get(path).await.status), (404, 404));
    }
    file.write(SHOP);
    eventually("it is on", async || dashboard.get("/status/").await.status == 200).await;
    file.write("title = 'Acme'");
    eventually("it is off", async || dashboard.get("/status/").await.status == 404).await;
    without.stop().await;
    dashboard.stop().await;
}

/// This test runs a separate process, because all servers in a process share its settings errors.
#[tokio::test]
async fn a_settings_error_changes_nothing_and_an_unknown_name_is_logged() {
    let file = StatusPageFile::new(SHOP);
    let log = file.dir.path().join("log");
    let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
    let args = ["--listen", &address.to_string(), "--status-page", file.path()];
    let _program = Program::alone(&args, Stdio::from(std::fs::File::create(&log).unwrap()));
    eventually("it listens", async || TcpStream::connect(address).await.is_ok()).await;
    let errors = async || {
        send_to(address, "GET", "/api/v1/alerting", &[], "").await.json()["mistakes"].take()
    };

    file.write(&format!("{SHOP}[[show]]\nhost = 'db-7'\n"));
    eventually("the mistake is reported", async || errors().await.is_array()).await;
    let cause = errors().await[0]["cause"].take();
    assert!(cause.as_str().unwrap().contains("status.toml, line 5"), "{cause}");
    until(address, "the old page stays", |page| page["entries"][0]["name"] == "Shop").await;

    file.write(&format!("{SHOP}[[show]]\nhost = 'db-7'\nname = 'Data'\n"));
    until(address, "it is unknown", |page| page["entries"][1]["state"] == "unknown").await;
    assert!(errors().await.is_null());
    let log = std::fs::read_to_string(log).unwrap();
    for named in ["line 5", "the host db-7 as unknown", "the check shop as unknown"] {
        assert_eq!(log.matches(named).count(), 1, "{named}: {log}");
    }
}

#[tokio::test]
async fn the_page_is_served_below_the_base_path_and_at_the_root_of_its_own_listener() {
    let file = StatusPageFile::new(SHOP);
    let dashboard = file.dashboard(&["--base-path", "/monitor"]).await;
    let (main, own) = (dashboard.address, dashboard.status_address.unwrap());
    let foreign = [("host", "status.example.com")];
    for (address, path, headers, status) in [
        (main, "/monitor/status/?fbclid=1&period=7d", &[][..], 200),
        (main, "/monitor/status/?period=1y", &[], 400),
        (main, "/monitor/status/badges/Shop/uptime.svg", &[], 200),
        (main, "/monitor/status/badges/mail/uptime.svg", &[], 404),
        (main, "/monitor/status/", &foreign, 421),
        (main, "/status/", &[], 404),
        (main, "/monitor/status/Default/", &[], 307),
        (own, "/status/default/rss", &foreign, 307),
        (own, "/", &foreign, 200),
        (own, "/feed.atom", &foreign, 200),
        (own, "/status/", &foreign, 200),
        (own, "/monitor/status/status.json", &foreign, 200),
        (own, "/monitor/", &foreign, 404),
    ] {
        assert_eq!(send_to(address, "GET", path, headers, "").await.status, status, "{path}");
    }
    let moved = dashboard.get("/monitor/status?period=7d").await;
    assert_eq!((moved.status, moved.header("location")), (307, Some("status/?period=7d")));
    assert_eq!(dashboard.get("/monitor/status/").await.header("refresh"), Some("60"));
    assert_eq!(dashboard.get("/monitor/status/?reload=off").await.header("refresh"), None);
    dashboard.stop().await;
}

#[tokio::test]
async fn visitors_get_cached_bytes_and_hold_no_connection_of_the_dashboard() {
    let file = StatusPageFile::new(SHOP);
    let dashboard = file.dashboard(&[]).await;
    // A client that wants to keep its connection still reads to the end of it.
    let headers = [("accept-encoding", "gzip"), ("connection", "keep-alive")];
    let feed = dashboard.request("GET", "/status/feed.atom", &headers).await;
    assert_eq!(feed.header("connection"), Some("close"));
    // Bytes that are compressed for one request have no known length.
    assert_eq!(feed.header("content-length"), Some(&*feed.body.len().to_string()));
    assert_eq!(feed.header("content-encoding"), Some("gzip"));
    let known = [("if-none-match", feed.header("etag").unwrap())];
    assert_eq!(dashboard.request("GET", "/status/feed.atom", &known).await.status, 304);

    let mut idle = Vec::new();
    for _ in 0..300 {
        idle.push(TcpStream::connect(dashboard.status_address.unwrap()).await.unwrap());
    }
    assert_eq!(dashboard.get("/healthz").await.status, 200);
    // The request for the dashboard did not have to wait for the first idle connection to time out.
    let first = idle[0].try_read(&mut [0]).map_err(|error| error.kind());
    assert_eq!(first, Err(std::io::ErrorKind::WouldBlock));
    drop(idle);
    dashboard.stop().await;
}
