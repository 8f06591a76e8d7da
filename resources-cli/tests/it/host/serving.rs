//! Tests `resources hub serve` behind a real web server, whose API adds, renames and removes hosts.

use std::num::NonZeroU16;
use std::time::Duration;

use clap::Parser;
use reqwest::header::{HeaderMap, HeaderName};
use reqwest::{Client, Method};
use resources_accounts::{AccountKind, HashedPassword, Role, Secret, Users};
use resources_analyzer::{LevelRules, Settings};
use resources_core::bus::{Bus, Message, Source};
use resources_core::service::now_ms;
use resources_core::test_support::{full_measure, in_time, open_bus};
use resources_model::contract::{Alert, TraceParent};
use resources_service::editing::exchange::Changes;
use resources_web::{Server, WebArgs};
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use super::test_host::TestHost;
use super::{Broker, Hub, fetch, fetched, is_refused, publish, successor};
use crate::support::{Running, ended, resources};

#[derive(Parser)]
struct Web {
    #[command(flatten)]
    args: WebArgs,
}

/// An admin's client for the API routes about hosts.
struct Routes {
    url: String,
    client: Client,
}

impl Routes {
    async fn send(&self, method: Method, path: &str, body: Value) -> (u16, Value) {
        let request = self.client.request(method, format!("{}{path}", self.url));
        let request = request.header("content-type", "application/json").body(body.to_string());
        let response = request.send().await.expect("an answer");
        let (status, body) = (response.status().as_u16(), response.bytes().await.expect("a body"));
        (status, serde_json::from_slice(&body).expect("JSON"))
    }

    async fn post(&self, path: &str, body: Value) -> (u16, Value) {
        self.send(Method::POST, path, body).await
    }

    async fn get(&self, path: &str) -> Value {
        let response =
            self.client.get(format!("{}{path}", self.url)).send().await.expect("an answer");
        let (status, body) = (response.status(), response.text().await.expect("a body"));
        assert!(status.is_success(), "{body}");
        serde_json::from_str(&body).expect("JSON")
    }

    /// Waits until the install command has reached `stage`.
    async fn until(&self, stage: &str) -> Value {
        let following = async {
            let mut machines = self.get("").await;
            while machines["offer"]["stage"] != stage {
                let now = machines["offer"]["stage"].as_str().expect("an offer");
                assert!(["preparing", "ready", "fetched", "starting"].contains(&now), "{machines}");
                machines = self.get(&format!("?after={}", machines["revision"])).await;
            }
            machines["offer"].take()
        };
        in_time(stage, following).await
    }

    /// Requests an install command, and returns its text.
    async fn line(&self, path: &str, body: Value) -> String {
        let (status, start_adding) = self.post(path, body).await;
        assert_eq!(status, 201, "{start_adding}");
        self.until("ready").await["lines"]["systemd"].as_str().expect("a line").to_owned()
    }

    /// Runs `line` on `test_host`, whose hostname is `name`, until it is live as `host`.
    async fn install(&self, test_host: &TestHost, line: &str, name: &str, host: &str) {
        let script = fetched(line, name).await;
        assert_eq!(self.until("fetched").await["host"], host);
        let installer = test_host.install(&script).await;
        let tracker = test_host.tracker();
        tokio::select! {
            start_adding = self.until("live") => assert!(start_adding["lines"].is_null(), "{start_adding}"),
            () = keep_sending_now(&tracker, host) => panic!("it sends without an end"),
        }
        assert!(ended(installer).await.status.success());
        tracker.close().await;
    }
}

/// Sends samples with current timestamps. A removal frees a name only from the samples that were
/// taken before it.
async fn keep_sending_now(bus: &Bus, host: &str) {
    let publisher = bus.publisher();
    for sequence in 0..u64::MAX {
        let mut measure = full_measure(host, sequence);
        measure.timestamp_ms = now_ms();
        let topic = format!("{host}.measure").parse().expect("a topic");
        let message = Message::json(topic, &measure, measure.timestamp_ms, TraceParent::begin());
        publisher.publish_until_confirmed(&message.expect("JSON")).await.expect("a confirm");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

impl<B: Broker> Hub<B> {
    async fn serve(&self) -> Running {
        let [tls, dir, tracker] = ["tls", "settings", "tracker"].map(|name| self.path(name));
        let mut command = resources(&["hub", "serve", "--log=info", "--certificates", &tls]);
        command
            .args(["--settings-dir", &dir, "--tracker", &tracker])
            .args(["--address", "127.0.0.1", "--port", "0"])
            .env("RESOURCES_BROKER_URL", self.broker.services_url());
        self.broker.prepare(&mut command);
        let mut serving = Running::spawn(&mut command);
        while !serving.error_line().await.contains("handling the dashboard's requests") {}
        serving
    }

    /// Starts an analyzer and a web server, which run until `stop`.
    async fn routes(&self, stop: &CancellationToken) -> Routes {
        self.routes_with(&[], stop).await
    }

    async fn routes_with(&self, arguments: &[&str], stop: &CancellationToken) -> Routes {
        let bus = open_bus(&self.broker.services_url(), "resources");
        let settings = Settings::new(LevelRules::default());
        tokio::spawn(resources_analyzer::run(settings, bus.clone(), stop.clone()));
        let dir = self.path("settings");
        let args = ["web", "--listen=127.0.0.1:0", "--history=off", "--settings-dir", &dir];
        let settings = Web::parse_from([&args, arguments].concat())
            .args
            .settings()
            .expect("settings")
            .personal();
        let server = Server::bind(settings, bus).await.expect("a free port");
        let url = format!("http://{}/api/v1/machines", server.address());
        tokio::spawn(server.run(stop.clone()));
        // This fails only if a provider is already installed.
        resources_service::trust::crypto_provider().install_default().ok();
        let client = Client::builder().no_proxy().timeout(Duration::from_secs(120));
        Routes { url, client: client.build().expect("a client") }
    }
}

/// A removal and an install command use the broker and the record at the same time. The measures
/// queue or stream must exist.
pub(super) async fn a_host_is_added_and_removed_while_an_install_command_waits(
    hub: &Hub<impl Broker>,
) {
    let (stop, serving) = (CancellationToken::new(), hub.serve().await);
    let (routes, test_host) = (hub.routes(&stop).await, TestHost::new());
    let line = routes.line("/offers", json!({})).await;
    routes.install(&test_host, &line, "page-01", "page-01").await;
    let credentials = json!({"host": "page-01", "is_cluster": false});
    assert!(routes.get("").await["logins"].as_array().expect("a list").contains(&credentials));

    assert_eq!(routes.post("/offers", json!({"host": "page-02"})).await.0, 201);
    let removed = routes.post("/removals", json!({"host": "page-01"})).await;
    assert_eq!(removed, (200, json!({"has_lost_login": true})));
    let tracker = test_host.tracker();
    let _publisher = tracker.publisher();
    in_time("its login is refused", tracker.refused()).await;
    tracker.close().await;
    routes.until("ready").await;
    assert!(serving.terminate().await.0.success());
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removal_does_not_wait_for_an_install_command() {
    let hub = Hub::with_nats().await;
    hub.make_streams().await;
    a_host_is_added_and_removed_while_an_install_command_waits(&hub).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rename_is_logged_and_undone_and_a_stop_reverts_the_credential_on_trial() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    hub.make_streams().await;
    let (routes, serving, test_host) =
        (hub.routes(&stop).await, hub.serve().await, TestHost::new());
    let line = routes.line("/offers", json!({"host": "web-01", "replace": true})).await;
    assert!(fetched(&line, "db-01").await.contains("calls itself db-01"));
    routes.install(&test_host, &line, "web-01", "web-01").await;
    let line = routes.line("/offers", json!({"host": "shop-01", "former_host": "web-01"})).await;
    routes.install(&test_host, &line, "web-01", "shop-01").await;
    let changes = routes.get("/changes").await["changes"].take();
    assert_eq!(changes[0]["summary"], "Renamed web-01 to shop-01");
    assert_eq!(changes[0]["by"], "a visitor");
    assert_eq!(routes.post("/changes/1/undo", json!({})).await.0, 409, "an addition");

    let before = hub.trackers();
    let line = routes.line("/changes/2/undo", json!({})).await;
    let installer = test_host.install(&fetched(&line, "web-01").await).await;
    assert_eq!(routes.until("starting").await["host"], "web-01");
    assert_ne!(hub.trackers(), before);
    assert!(serving.terminate().await.0.success());
    assert!(!ended(installer).await.status.success());
    assert_eq!(hub.trackers(), before);
    let tracker = test_host.tracker();
    assert!(!is_refused(&tracker, "shop-01").await);
    tracker.close().await;
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_install_command_is_valid_at_a_time_and_an_invalid_request_gets_none() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    hub.make_streams().await;
    let (routes, mut serving) = (hub.routes(&stop).await, hub.serve().await);
    let (status, rejection) = routes.post("/offers", json!({"address": "a;id"})).await;
    assert_eq!((status, &rejection["field"]), (400, &json!(["address"])));
    assert_eq!(routes.post("/offers", json!({"tracker": "/etc/passwd"})).await.0, 400);

    let asked = json!({"host": "web-01", "replace": true});
    let line = routes.line("/offers", asked.clone()).await;
    assert_eq!(routes.line("/offers", asked).await, line);
    assert_eq!(routes.post("/offers", json!({})).await.0, 409);
    let (start, _) = line.split_once("/$(uname -n)").expect("a place for the name");
    let (_, key) = start.rsplit_once('/').expect("a key");
    let id = routes.until("ready").await["id"].take();
    let (status, start_adding) =
        routes.send(Method::DELETE, &format!("/offers/{id}"), json!({})).await;
    assert_eq!((status, &start_adding["stage"]), (200, &json!("cancelled")));
    assert!(!fetch(&line, "web-01").await.status.success(), "the port is closed");
    loop {
        let logged = serving.error_line().await;
        assert!(!logged.contains(key), "{logged}");
        if logged.contains("no host was added") {
            break;
        }
    }

    assert_eq!(routes.post("/offers", json!({"host": Alert::PIPELINE})).await.0, 201);
    let refused = routes.until("name_refused").await;
    assert!(refused["problem"].to_string().contains("choose another name"), "{refused}");
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_the_hub_only_history_and_alerts_are_removed() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    let services = open_bus(&hub.broker.services_url(), "resources");
    in_time("a confirm", publish(&services.publisher(), "web-01", 0)).await.expect("a stream");
    let patterns = vec!["*.removal".parse().expect("a pattern")];
    let mut removals = services.subscribe(Source::Patterns(patterns), NonZeroU16::MAX);
    assert!(in_time("the subscription", removals.ready()).await);
    let routes = hub.routes(&stop).await;
    assert_eq!(routes.get("").await["is_served"], false);
    let (status, rejection) = routes.post("/offers", json!({})).await;
    assert!(status == 503 && rejection.to_string().contains("resources host"), "{rejection}");
    let removed = routes.post("/removals", json!({"host": "web-01"})).await;
    assert_eq!(removed, (200, json!({"has_lost_login": false})));
    assert_eq!(successor(&mut removals).await, Value::Null);
    stop.cancel();
    services.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_follow_a_removal_in_a_terminal_while_nothing_runs() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    hub.make_streams().await;
    let dir = std::path::PathBuf::from(hub.path("settings")).join("status");
    std::fs::create_dir_all(&dir).expect("a folder");
    let entry = |host: &str| format!("[[show]]\nhost = '{host}'\nname = 'Our {host}'\n");
    let file = dir.join("status.toml");
    std::fs::write(&file, ["web-01", "web-02", "web-03"].map(entry).concat()).expect("a file");
    let changes = Changes::new(&dir).expect("a watch");
    let is_shown = |host: &str| std::fs::read_to_string(&file).expect("a file").contains(host);
    hub.run(&["remove", "web-01"]).await;
    let (routes, serving) = (hub.routes(&stop).await, hub.serve().await);
    let gone = async |host: &str| {
        while is_shown(host) {
            changes.next().await;
        }
    };
    in_time("the earlier removal", gone("web-01")).await;
    hub.run(&["remove", "web-02"]).await;
    in_time("the later removal", gone("web-02")).await;
    assert!(is_shown("web-03"));
    let removed = routes.post("/removals", json!({"host": "web-03"})).await;
    assert_eq!(removed, (200, json!({"has_lost_login": false})));
    assert!(!is_shown("web-03"));
    assert!(serving.terminate().await.0.success());
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invalid_hub_name_and_a_closed_hub_get_no_install_command() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    hub.make_streams().await;
    let (routes, serving) = (hub.routes(&stop).await, hub.serve().await);
    let line = routes.line("/offers", json!({"host": "web-01", "replace": true})).await;
    let odd = line.replacen("curl ", "curl -H 'Host: a-.example' ", 1);
    assert!(fetched(&odd, "web-01").await.contains("a-.example is not a valid name"));

    let mut close = resources(&["hub", "close", "--certificates", &hub.path("tls")]);
    close.env("RESOURCES_BROKER_URL", hub.broker.services_url());
    hub.broker.prepare(&mut close);
    assert!(close.output().await.expect("a command").status.success());
    for path in ["/offers", "/removals"] {
        let (status, rejection) = routes.post(path, json!({"host": "web-02"})).await;
        assert!(
            status == 503 && rejection.to_string().contains("closed for a move"),
            "{rejection}"
        );
    }
    assert!(serving.terminate().await.0.success());
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_install_command_is_sent_over_a_connection_that_others_could_read() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    hub.make_streams().await;
    let (file, token) = (hub.path("users.sqlite"), Secret::random().expect("a secret"));
    let users = Users::open(file.as_ref()).expect("a file");
    let password = HashedPassword::new("correct horse").expect("a password");
    users.add_user("ada", Role::Admin, &password, now_ms()).expect("a user");
    let kind = (AccountKind::Token, Role::Admin);
    users.add_secret("script", kind, &token, now_ms(), None).expect("a token");
    let (url, serving) = (hub.routes_with(&["--users", &file], &stop).await.url, hub.serve().await);
    let [plain, encrypted] = ["http", "https"].map(|scheme| {
        let bearer = format!("Bearer {}", token.reveal());
        let headers = [("authorization", &*bearer), ("x-forwarded-proto", scheme)]
            .map(|(name, value)| (HeaderName::from_static(name), value.parse().expect("ASCII")));
        let client = Client::builder().no_proxy().default_headers(HeaderMap::from_iter(headers));
        Routes { url: url.clone(), client: client.build().expect("a client") }
    });

    let request = json!({"host": "web", "replace": true});
    assert_eq!(plain.post("/offers", request.clone()).await.0, 403);
    encrypted.line("/offers", request).await;
    let seen = plain.until("ready").await;
    assert!(seen["lines"].is_null(), "{seen}");
    assert!(serving.terminate().await.0.success());
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_installer_sends_log_lines_only_on_request() {
    let (hub, stop) = (Hub::with_nats().await, CancellationToken::new());
    hub.make_streams().await;
    let (routes, serving) = (hub.routes(&stop).await, hub.serve().await);
    for request in [json!({}), json!({"failure_logs": true})] {
        let line = routes.line("/offers", request.clone()).await;
        let start_adding = routes.until("ready").await;
        assert_eq!(start_adding["asked"], request);
        let sends_logs = fetched(&line, "web-01").await.contains("\nsends_logs=yes\n");
        assert_eq!(sends_logs, request["failure_logs"] == true);
        let cancel = format!("/offers/{}", start_adding["id"]);
        assert_eq!(routes.send(Method::DELETE, &cancel, json!({})).await.0, 200);
    }
    assert!(serving.terminate().await.0.success());
    stop.cancel();
}
