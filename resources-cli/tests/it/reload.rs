//! Tests changes of rules, notification channels and thresholds while `resources up` runs.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use axum::Router;
use axum::http::{StatusCode, Uri};
use resources_core::test_support::{eventually, free_port};
use serde_json::Value;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use crate::support::{Running, body, run};

/// Raises an alert on every host.
const ALWAYS: &str = "default.memory = { raise = 0.01, clear = 0.005, hold = '0s' }";

/// A directory, and a webhook receiver on which `/slow` responds after `release` and `/down` fails.
struct Stage {
    dir: tempfile::TempDir,
    hooks: String,
    calls: Arc<Mutex<Vec<(String, Value)>>>,
    release: CancellationToken,
}

impl Stage {
    async fn new() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let stage = Self {
            dir: tempfile::tempdir().expect("a folder"),
            hooks: format!("http://{}", listener.local_addr().expect("a bound socket")),
            calls: Arc::default(),
            release: CancellationToken::new(),
        };
        let (calls, release) = (Arc::clone(&stage.calls), stage.release.clone());
        let response = async move |uri: Uri, body: String| {
            let call = (uri.path().to_owned(), serde_json::from_str(&body).expect("JSON"));
            calls.lock().expect("no panic").push(call);
            if uri.path() == "/slow" {
                release.cancelled().await;
            }
            if uri.path() == "/down" { StatusCode::SERVICE_UNAVAILABLE } else { StatusCode::OK }
        };
        tokio::spawn(async move { axum::serve(listener, Router::new().fallback(response)).await });
        stage
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    /// Replaces a file as an editor does.
    fn save(&self, name: &str, text: &str) {
        let next = PathBuf::from(self.path("next"));
        std::fs::write(&next, text).expect("a file");
        std::fs::rename(next, self.path(name)).expect("renamed");
    }

    /// A notification channel whose URL is in the file with its name.
    fn channel(&self, name: &str) -> String {
        format!(
            "[reaction.{name}]\ntype = 'webhook'\nurl.file = '{}'\ntimeout = '5m'\n\
             [[route]]\nwhere = 'resource=memory'\nto = ['{name}']\ngroup = '0s'\n",
            self.path(name)
        )
    }

    fn point(&self, channel: &str, path: &str) {
        self.save(channel, &format!("{}{path}", self.hooks));
    }

    /// Starts the program. Returns it with the dashboard's address.
    async fn up(&self, flags: &[&str]) -> (Running, String) {
        let up = ["up", "--listen", "127.0.0.1:0", "--host", "web-1"];
        let mut program = Running::start(&[&up, flags].concat());
        let address = program.line().await.replace("Open http://", "").replace('/', "");
        (program, address)
    }

    /// The notifications that `path` got, once there are `count`.
    async fn received(&self, path: &str, count: usize) -> Vec<Value> {
        let all = || {
            let calls = self.calls.lock().expect("no panic");
            calls
                .iter()
                // On a slow test host, an alert about the failing channel arrives in between.
                .filter(|call| call.0 == path && call.1["alerts"][0]["resource"] == "memory")
                .map(|call| call.1.clone())
                .collect::<Vec<_>>()
        };
        eventually("the web hook is called", async || all().len() >= count).await;
        all()
    }
}

async fn shows(address: &str, path: &str, is_expected: impl Fn(&str) -> bool) {
    let is_shown = async || body(address, path).await.is_some_and(|text| is_expected(&text));
    eventually(&format!("{path} is as expected"), is_shown).await;
}

#[tokio::test]
async fn a_reload_loses_no_notification_and_sends_none_twice() {
    let stage = Stage::new().await;
    stage.point("slow", "/slow");
    stage.point("mended", "/down");
    let reactions = stage.channel("slow") + &stage.channel("mended");
    stage.save("rules", &format!("{ALWAYS}\n{reactions}"));
    let (program, address) = stage.up(&["--rules", &stage.path("rules")]).await;
    stage.received("/slow", 1).await;
    let waiting = stage.received("/down", 1).await.remove(0);

    stage.save("rules", &format!("{ALWAYS}\ntoken = 'Hunter2Hunter2' x\n{reactions}"));
    let is_shown = |text: &str| text.contains("rules, line 2") && !text.contains("Hunter2");
    shows(&address, "/api/v1/alerting", is_shown).await;
    let no_broker = format!("nats://127.0.0.1:{}", free_port());
    let dashboard = format!("http://{address}");
    let found = run(&["doctor", "--broker-url", &no_broker, "--web", &dashboard]).await.stdout;
    let found = String::from_utf8(found).expect("UTF-8");
    assert!(found.contains("wrong    rules") && is_shown(&found), "{found}");

    // Receivers are sorted by name, so this one moves the others.
    stage.point("added", "/added");
    let reactions = stage.channel("added") + &reactions;
    stage.save("rules", &format!("{ALWAYS}\n{reactions}"));
    stage.received("/added", 1).await;
    shows(&address, "/api/v1/alerting", |text| !text.contains("mistakes")).await;
    stage.point("mended", "/up");
    assert_eq!(stage.received("/up", 1).await[0]["id"], waiting["id"]);

    stage.release.cancel();
    stage.save("rules", &format!("default.memory.enabled = false\n{reactions}"));
    for path in ["/slow", "/up", "/added"] {
        let received = stage.received(path, 2).await;
        let outcomes: Vec<_> = received.iter().map(|one| &one["outcome"]).collect();
        assert_eq!(outcomes, ["raised", "ended"], "{path}");
        assert_eq!(received[1]["alerts"][0]["id"], waiting["alerts"][0]["id"]);
    }
    assert_eq!(program.terminate().await.0.code(), Some(0));
}

#[tokio::test]
async fn a_start_without_a_secret_says_so_and_notifies_when_it_is_back() {
    let stage = Stage::new().await;
    stage.point("hook", "/down");
    stage.save("rules", &format!("{ALWAYS}\n{}", stage.channel("hook")));
    let flags = ["--rules", &stage.path("rules"), "--state", &stage.path("state")];
    let (program, _) = stage.up(&flags).await;
    let waiting = stage.received("/down", 1).await.remove(0);
    program.terminate().await;

    std::fs::remove_file(stage.path("hook")).expect("removed");
    let (_program, address) = stage.up(&flags).await;
    shows(&address, "/api/v1/alerting", |text| text.contains("nobody is notified")).await;
    stage.point("hook", "/up");
    assert_eq!(stage.received("/up", 1).await[0]["id"], waiting["id"]);
}

#[tokio::test]
async fn thresholds_are_reloaded_and_sighup_reads_them_again() {
    let stage = Stage::new().await;
    stage.save("thresholds", "");
    let flags = ["--thresholds", &stage.path("thresholds"), "--log", "info"];
    let (mut program, address) = stage.up(&flags).await;
    stage.save("thresholds", "\n\n[colour]");
    shows(&address, "/api/v1/alerting", |text| text.contains("thresholds, line 3")).await;
    for (thresholds, level) in
        [("medium = 0, high = 0", "HIGH"), ("medium = 0, high = 100", "MEDIUM")]
    {
        stage.save("thresholds", &format!("default.memory = {{ {thresholds} }}"));
        shows(&address, "/api/v1/hosts/web-1", |text| {
            memory_level(text).is_some_and(|it| it == level)
        })
        .await;
    }
    program.signal("-HUP").await;
    while !program.error_line().await.contains("are unchanged") {}
    assert_eq!(program.terminate().await.0.code(), Some(0));
}

fn memory_level(host: &str) -> Option<Value> {
    let host: Value = serde_json::from_str(host).ok()?;
    let mut resources = host["analysis"]["resources"].as_array()?.iter();
    Some(resources.find(|resource| resource["name"] == "memory")?["level"].clone())
}
