//! Runs the documentation's example as a user would.

use std::path::PathBuf;
use std::process::{Command, Stdio};

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::{
    Nats, eventually, in_time, open_bus, shared_broker, unique_exchange,
};
use resources_model::contract::{Topic, TraceParent};
use tokio::io::{AsyncBufReadExt as _, BufReader};

/// The path of the example program. It is built here if `cargo test` has not built it.
fn example() -> PathBuf {
    let this = std::env::current_exe().expect("a path");
    // This executable is in <profile>/build/<package>/<hash>/out.
    let dir = this.ancestors().nth(5).expect("the folder of the profile");
    let example = dir.join("examples/terminator");
    if !example.exists() {
        let build = ["build", "--locked", "-p", "resources-observer", "--example", "terminator"];
        let target = dir.parent().expect("the folder of all profiles");
        let built =
            Command::new(env!("CARGO")).args(build).env("CARGO_TARGET_DIR", target).status();
        assert!(built.expect("cargo runs").success());
    }
    example
}

/// Runs the example, and calls `send` until that reports that the event was received.
async fn see_terminator(url: &str, exchange: &str, send: impl AsyncFn() -> bool) {
    let mut child = tokio::process::Command::new(example())
        .env_clear()
        .env("RESOURCES_BROKER_URL", url)
        .env("RESOURCES_EXCHANGE", exchange)
        .stdout(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .expect("it starts");
    let mut lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
    eventually("the example listens", async || send().await).await;
    let line = in_time("it prints", lines.next_line()).await.expect("a line");
    assert_eq!(line.as_deref(), Some("Terminator just dropped in our space-time"));
    let pid = child.id().expect("it runs").to_string();
    assert!(Command::new("kill").args(["-TERM", &pid]).status().expect("kill runs").success());
    assert!(in_time("it ends", child.wait()).await.expect("it ended").success());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_terminator_is_seen() {
    let (url, exchange) = (shared_broker(), unique_exchange());
    let bus = open_bus(url, &exchange);
    let message = Message {
        topic: Topic::new("terminator_detected").expect("a key"),
        body: "\"Somebody without clothes\"".into(),
        timestamp_ms: now_ms(),
        trace: TraceParent::begin(),
    };
    // Until the example listens, the broker returns the event as unroutable.
    see_terminator(url, &exchange, async || bus.publisher().publish(&message).await.is_ok()).await;
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn any_client_of_nats_reports_the_terminator() {
    let server = Nats::start();
    let client = server.client().await;
    let send = async || {
        let list =
            client.request("$SYS.REQ.ACCOUNT.PING.CONNZ", r#"{"subscriptions":true}"#.into());
        let list = list.await.expect("the connections").payload;
        String::from_utf8_lossy(&list).contains("terminator_detected")
            && client.publish("terminator_detected", "hi".into()).await.is_ok()
    };
    see_terminator(&server.url(), "resources", send).await;
}
