//! Tests notifications to real servers and programs over an in-memory bus. Also kills the real
//! program while it notifies over a real broker.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Child, Command};
use std::time::Duration;

use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use resources_core::bus::{Bus, BusConfig, Delivery, Message, Publisher, Source};
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time, open_bus, shared_broker, unique_exchange};
use resources_model::contract::{
    Acknowledgement, Alert, AlertKind, AlertState, HostName, Kind, Level, RoutingKey, Silence,
    Topic, TraceParent,
};
use resources_observer::Location;
use resources_observer::notifications::{self, Channels, Mode};
use ring::hmac;
use serde::Serialize;
use tempfile::TempDir;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::receivers::{Mail, Web};

/// A notifier that runs over an in-memory bus.
pub(crate) struct Running {
    bus: Bus,
    stop: CancellationToken,
    work: JoinHandle<()>,
    _dir: TempDir,
}

impl Running {
    pub(crate) async fn start(rules: &str) -> Self {
        Self::start_in(rules, Mode::Act).await
    }

    async fn start_in(rules: &str, mode: Mode) -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let state = Location::File(dir.path().join("state"));
        let bus = Bus::open(BusConfig::in_memory("test"));
        let channels = Channels::parse("r.toml", rules).expect("rules");
        let (served, stop) = (bus.clone(), CancellationToken::new());
        let stopped = stop.clone();
        let work = tokio::spawn(async move {
            notifications::run(channels, mode, &state, served, stopped)
                .await
                .expect("it runs to the end");
        });
        // Wait for the start, as alerts from before it are not notified.
        let kept = dir.path().join("state.reactions");
        eventually("it has started", async || has_started(&kept)).await;
        silence_channel_alerts(&bus).await;
        Self { bus, stop, work, _dir: dir }
    }

    pub(crate) async fn publish(&self, alert: &Alert) -> TraceParent {
        let trace = TraceParent::begin();
        publish(&self.bus.publisher(), &alert.host, Kind::Alert, alert, trace).await;
        trace
    }

    pub(crate) async fn rejected(&self) -> Delivery {
        let mut rejected = self.bus.subscribe(Source::Rejected, 10.try_into().expect("not zero"));
        let delivery = in_time("it is rejected", rejected.next()).await.expect("the bus is up");
        rejected.acknowledge_through(delivery.receipt).await;
        delivery
    }

    pub(crate) async fn end(self) {
        self.stop.cancel();
        in_time("it stops", self.work).await.expect("no panic");
    }
}

/// Whether the notifier has stored the time of its first start in the file `kept`.
pub(crate) fn has_started(kept: &Path) -> bool {
    let reading = rusqlite::OpenFlags::SQLITE_OPEN_READ_ONLY;
    let noted = || -> rusqlite::Result<u64> {
        rusqlite::Connection::open_with_flags(kept, reading)?.query_row(
            "SELECT count(*) FROM place",
            [],
            |row| row.get(0),
        )
    };
    noted().is_ok_and(|rows| rows == 1)
}

pub(crate) async fn publish<T: Serialize>(
    publisher: &Publisher,
    host: &HostName,
    kind: Kind,
    value: &T,
    trace: TraceParent,
) {
    let topic = Topic::from(RoutingKey::new(host.clone(), kind));
    let message = Message::json(topic, value, now_ms(), trace).expect("JSON");
    in_time("it is published", publisher.publish_until_confirmed(&message)).await.expect("a queue");
}

/// Silences the alerts about failing channels, which would go to the test's other channels.
pub(crate) async fn silence_channel_alerts(bus: &Bus) {
    let silence = serde_json::json!({
        "id": "failing", "host": Alert::PIPELINE, "kind": "failed", "by": "test",
        "from_ms": now_ms(), "until_ms": now_ms() + 3_600_000, "timestamp_ms": now_ms(),
    });
    let host = host(Alert::PIPELINE);
    publish(&bus.publisher(), &host, Kind::Silence, &silence, TraceParent::begin()).await;
}

fn host(name: &str) -> HostName {
    HostName::new(name).expect("a host name")
}

pub(crate) fn alert(id: &str, name: &str, state: AlertState) -> Alert {
    Alert {
        id: id.into(),
        host: host(name),
        resource: Some("cpu".into()),
        state,
        kind: AlertKind::Level,
        level: Some(Level::High),
        percentage: Some(97.0),
        details: None,
        repeat: None,
        since_ms: now_ms(),
        timestamp_ms: now_ms(),
    }
}

fn raised(id: &str) -> Alert {
    alert(id, "web", AlertState::Raised)
}

/// Moves `alert` to another resource, as alerts about the same resource supersede each other.
fn of(resource: &str, alert: Alert) -> Alert {
    Alert { resource: Some(resource.into()), ..alert }
}

fn hook(web: &Web, name: &str, more: &str) -> String {
    let address = web.address;
    format!("[reaction.{name}]\ntype = \"webhook\"\nurl = \"http://{address}/{name}\"\n{more}\n")
}

#[tokio::test]
async fn a_webhook_gets_the_alert_with_its_signature_and_trace() {
    let mut web = Web::start().await;
    let secret = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&secret, "s3cret\n").expect("a file");
    let more = format!(
        "secret = {{ file = {:?} }}\nheaders.Authorization = {{ file = {:?} }}",
        secret.path(),
        secret.path()
    );
    let chat = "template = '{\"text\": {{ text }}}'";
    let rules = format!(
        "page_url = \"https://monitor.example.com/\"\n{}{}[[route]]\nto = [\"signed\"]\ngroup = \
         \"0s\"\n[[route]]\nto = [\"chat\"]\ngroup = \"0s\"\n",
        hook(&web, "signed", &more),
        hook(&web, "chat", chat),
    );
    let running = Running::start(&rules).await;
    let trace = running.publish(&raised("a")).await;
    let (one, other) = (web.next().await, web.next().await);
    let (signed, chat) = if one.path == "/signed" { (one, other) } else { (other, one) };
    let body = signed.body();
    assert_eq!(body["version"], 1);
    assert_eq!(body["group"], serde_json::json!({"count": 1, "raised": 1, "cleared": 0}));
    assert_eq!(body["alerts"][0]["id"], "a");
    assert_eq!(body["reaction"], "signed");
    assert!(body["page_url"].as_str().expect("text").contains("/#/alerts/"));
    assert_eq!(signed.header("idempotency-key"), body["id"]);
    assert_eq!(signed.header("authorization"), "s3cret");
    assert_eq!(signed.header("content-type"), "application/json");
    let sent: TraceParent = signed.header("traceparent").parse().expect("a trace");
    assert_eq!(sent.trace_id(), trace.trace_id());
    let signature = signed.header("x-resources-signature");
    let (time, tag) = signature.split_once(",v1=").expect("two parts");
    let time = time.strip_prefix("t=").expect("a time");
    let expected = hmac::sign(
        &hmac::Key::new(hmac::HMAC_SHA256, b"s3cret"),
        format!("{time}.{}", signed.text).as_bytes(),
    );
    let expected: String = expected.as_ref().iter().map(|byte| format!("{byte:02x}")).collect();
    assert_eq!(tag, expected);
    let text = chat.body()["text"].as_str().expect("text").to_owned();
    assert!(text.starts_with("CPU on web is at 97%. The problem began at "), "{text}");
    assert!(text.contains(" UTC.\nhttps://monitor"), "{text}");
    running.end().await;
}

/// After how many tries the notification was rejected.
fn tries(cause: &str) -> u32 {
    let tries = cause.split_once("after ").and_then(|(_, rest)| rest.split_once(" tries"));
    tries.and_then(|(number, _)| number.parse().ok()).expect(cause)
}

#[tokio::test]
async fn a_notification_that_cannot_be_sent_is_rejected_with_its_cause_and_trace() {
    let mut web = Web::start().await;
    // A slow response must not count as a failure, and it uses up time for retries.
    let patient = "timeout = \"1m\"\nretry_for = \"10s\"";
    let brief = "timeout = \"1s\"\nretry_for = \"1s\"";
    let names = ["error", "redirect", "endless", "hang", "unwanted", "fine"];
    let patience = |name| if name == "hang" { brief } else { patient };
    let mut rules: String = names.iter().map(|name| hook(&web, name, patience(*name))).collect();
    rules.push_str(&format!("[[route]]\nto = {names:?}\ngroup = \"0s\"\n"));
    let running = Running::start(&rules).await;
    let trace = running.publish(&raised("a")).await;
    let mut causes = BTreeMap::new();
    while causes.len() < 5 {
        let rejected = running.rejected().await;
        let channel = rejected.topic.trim_end_matches(".notification").to_owned();
        assert_eq!(rejected.trace.expect("a trace").trace_id(), trace.trace_id());
        causes.insert(channel, rejected.rejection.expect("a cause").to_string());
    }
    for (channel, expected) in [
        ("error", "answered 500 Internal Server Error: no room at all"),
        ("redirect", "307 Temporary Redirect, a redirect, which is not followed"),
        ("endless", "answered 500 Internal Server Error: xxx"),
        ("hang", "did not respond within 1s"),
        ("unwanted", "after 1 try: "),
    ] {
        assert!(causes[channel].contains(expected), "{channel}: {}", causes[channel]);
    }
    // How many tries there is time for depends on the host.
    assert!(tries(&causes["error"]) >= 2, "{}", causes["error"]);
    let calls = web.calls();
    assert_eq!(calls.iter().filter(|call| call.path == "/fine").count(), 1);
    assert!(calls.iter().all(|call| call.path != "/elsewhere"));
    let errors: Vec<_> = calls.iter().filter(|call| call.path == "/error").collect();
    let id = errors[0].header("idempotency-key");
    assert!(errors.len() >= 2 && errors.iter().all(|call| call.header("idempotency-key") == id));
    // A channel that hangs does not delay the others.
    running.publish(&of("memory", raised("b"))).await;
    loop {
        let call = web.next().await;
        if call.path == "/fine" {
            assert_eq!(call.body()["alerts"][0]["id"], "b");
            break;
        }
    }
    running.end().await;
}

#[tokio::test]
async fn alerts_within_the_window_or_over_the_rate_share_a_notification() {
    let mut web = Web::start().await;
    let rules = format!(
        "{}{}[[route]]\nto = [\"grouped\"]\ngroup = \"10s\"\n[[route]]\nto = [\"limited\"]\ngroup = \
         \"0s\"\n",
        hook(&web, "grouped", ""),
        hook(&web, "limited", "rate = \"1/min\""),
    );
    let running = Running::start(&rules).await;
    for number in 0..40 {
        let id = format!("{number}");
        running.publish(&alert(&id, &format!("host-{number}"), AlertState::Raised)).await;
    }
    let mut calls = vec![web.next().await, web.next().await];
    tokio::time::sleep(Duration::from_secs(1)).await;
    calls.extend(web.calls());
    let of = |path: &str| calls.iter().filter(|call| call.path == path).collect::<Vec<_>>();
    let grouped = of("/grouped");
    assert_eq!(grouped.len(), 1);
    assert_eq!(grouped[0].body()["group"]["count"], 40);
    assert_eq!(of("/limited").len(), 1, "the rest comes when the minute is over");
    running.end().await;
}

#[tokio::test]
async fn silences_and_acknowledgements_prevent_notifications() {
    let mut web = Web::start().await;
    let rules = format!(
        "{}[[route]]\nto = [\"hook\"]\ngroup = \"0s\"\n",
        hook(&web, "hook", "rate = \"off\"")
    );
    let running = Running::start(&rules).await;
    let publisher = running.bus.publisher();
    running.publish(&raised("a")).await;
    assert_eq!(web.next().await.body()["alerts"][0]["id"], "a");
    let acknowledgement = Acknowledgement {
        id: "a".into(),
        host: host("web"),
        by: "ada".into(),
        note: None,
        timestamp_ms: now_ms(),
    };
    let trace = TraceParent::begin();
    publish(&publisher, &host("web"), Kind::Acknowledgement, &acknowledgement, trace).await;
    running.publish(&Alert { repeat: Some(1), ..raised("a") }).await;
    // The silence lasts long enough for all alerts below.
    let until_ms = now_ms() + 15_000;
    let silence = Silence {
        id: "s".into(),
        host: host("web"),
        resource: None,
        kind: None,
        from_ms: now_ms() - 1,
        until_ms,
        by: "ada".into(),
        reason: None,
        timestamp_ms: now_ms(),
    };
    publish(&publisher, &host("web"), Kind::Silence, &silence, trace).await;
    running.publish(&of("memory", raised("within"))).await;
    running.publish(&of("swap", raised("short"))).await;
    running.publish(&of("swap", alert("short", "web", AlertState::Cleared))).await;
    running.publish(&alert("elsewhere", "db", AlertState::Raised)).await;
    assert_eq!(web.next().await.body()["alerts"][0]["id"], "elsewhere");
    let call = web.next().await;
    assert!(now_ms() >= until_ms);
    let alerts = &call.body()["alerts"];
    assert_eq!(
        (alerts[0]["id"].as_str(), alerts.as_array().map(Vec::len)),
        (Some("within"), Some(1))
    );
    running.end().await;
}

#[tokio::test]
async fn a_program_gets_the_alert_and_is_bounded_in_time_output_and_number() {
    let dir = tempfile::tempdir().expect("a folder");
    let file = |name: &str| dir.path().join(name).display().to_string();
    let script = |name: &str, text: &str| {
        std::fs::write(dir.path().join(name), text).expect("a file");
        format!("[reaction.{name}]\ntype = \"exec\"\ncommand = [\"sh\", {:?}]\n", file(name))
    };
    let fine = script(
        "fine",
        &format!(
            "cat > {0}.new; echo \"$RESOURCES_HOST $RESOURCES_STATE $TRACEPARENT $SECRET\" > {0}.env; \
             mv {0}.new {0}.json",
            file("out")
        ),
    );
    std::fs::write(file("secret"), "s3cret").expect("a file");
    let fine = format!("{fine}env.SECRET = {{ file = {:?} }}\n", file("secret"));
    let flood = script("flood", "yes | head -c 50000000; echo over >&2; exit 3");
    // The processes that the program starts are ended with it.
    let slow = script("slow", &format!("sleep 600 & echo $! > {}; wait", file("pid")));
    let once = script(
        "once",
        &format!(
            "mkdir {0} || echo twice > {1}; while [ ! -e {2} ]; do sleep 0.1; done; sleep 0.3; \
             rmdir {0}; echo done >> {3}",
            file("lock"),
            file("twice"),
            file("go"),
            file("done")
        ),
    );
    let rules = format!(
        "{fine}{flood}retry_for = \"0s\"\n{slow}timeout = \"10s\"\nretry_for = \"0s\"\n{once}rate = \
         \"off\"\n[[route]]\nwhere = \"host=web\"\nto = [\"fine\", \"flood\", \"slow\"]\ngroup = \
         \"0s\"\n[[route]]\nwhere = \"host=db\"\nto = [\"once\"]\ngroup = \"0s\"\n"
    );
    let running = Running::start(&rules).await;
    let trace = running.publish(&raised("a")).await;
    running.publish(&alert("db-0", "db", AlertState::Raised)).await;
    let exists = |name: &str| std::fs::metadata(file(name)).is_ok();
    eventually("the first of them runs", async || exists("lock")).await;
    for id in ["db-1", "db-2"] {
        running.publish(&alert(id, "db", AlertState::Raised)).await;
    }
    std::fs::write(file("go"), "").expect("a file");
    let mut causes = BTreeMap::new();
    while causes.len() < 2 {
        let rejected = running.rejected().await;
        causes.insert(rejected.topic.to_string(), rejected.rejection.expect("a cause").to_string());
    }
    let cause = &causes["flood.notification"];
    assert!(cause.contains("ended with exit status: 3: over"), "{cause}");
    let cause = &causes["slow.notification"];
    assert!(cause.contains("took longer than 10s and was ended"), "{cause}");
    let pid = std::fs::read_to_string(file("pid")).expect("it began");
    let gone = || {
        // A zombie waits for its parent, and does nothing more.
        let state = std::fs::read_to_string(format!("/proc/{}/stat", pid.trim()));
        state.map_or(true, |state| state.contains(") Z "))
    };
    eventually("its child is gone", async || gone()).await;
    let written = || std::fs::read_to_string(file("out.json")).ok();
    eventually("the program ran", async || written().is_some()).await;
    let body: serde_json::Value = serde_json::from_str(&written().expect("it ran")).expect("JSON");
    assert_eq!(body["alerts"][0]["id"], "a");
    let variables = std::fs::read_to_string(file("out.env")).expect("it ran");
    let words: Vec<&str> = variables.split_whitespace().collect();
    assert_eq!((words[0], words[1], words[3]), ("web", "raised", "s3cret"));
    assert_eq!(words[2].parse::<TraceParent>().expect("a trace").trace_id(), trace.trace_id());
    let done = || std::fs::read_to_string(file("done")).unwrap_or_default().lines().count();
    eventually("alerts that arrived meanwhile led to another run", async || done() >= 2).await;
    assert!(!exists("twice"), "two ran at a time");
    running.end().await;
}

#[tokio::test]
async fn an_email_needs_tls_unless_the_settings_say_none() {
    let mut mail = Mail::start().await;
    let port = mail.address.port();
    let channel = |name: &str, tls: &str| {
        format!(
            "[reaction.{name}]\ntype = \"email\"\nserver = \"127.0.0.1\"\nport = {port}\n{tls}from = \
             \"Monitor <monitor@example.com>\"\nto = [\"ops@example.com\", \"ada@example.com\"]\n\
             retry_for = \"0s\"\n"
        )
    };
    let rules = format!(
        "{}{}[[route]]\nto = [\"private\"]\ngroup = \"0s\"\n[[route]]\nwhere = \"host=db\"\nto = \
         [\"plain\"]\ngroup = \"0s\"\n",
        channel("private", ""),
        channel("plain", "tls = \"none\"\n"),
    );
    let running = Running::start(&rules).await;
    running.publish(&raised("a")).await;
    let rejected = running.rejected().await;
    let cause = rejected.rejection.expect("a cause");
    assert!(cause.contains("did not accept the e-mail"), "{cause}");
    assert!(mail.is_empty(), "nothing goes in plain text unless it is asked for");
    running.publish(&alert("b", "db", AlertState::Raised)).await;
    let mut mails = [mail.next().await, mail.next().await];
    mails.sort_by_key(|mail| mail.contains("RCPT TO:<ada"));
    let [first, second] = mails;
    for (mail, receiver) in [(&first, "ops"), (&second, "ada")] {
        assert!(mail.contains(&format!("RCPT TO:<{receiver}@example.com>")), "{mail}");
        assert_eq!(mail.matches("RCPT TO:").count(), 1, "{mail}");
    }
    for expected in [
        "MAIL FROM:<monitor@example.com>",
        "To: ops@example.com, ada@example.com",
        "Subject: [resources] CPU on db is at 97%. ",
        "MIME-Version: 1.0",
        "Auto-Submitted: auto-generated",
        "@example.com>",
        "\r\n\r\nCPU on db is at 97%. ",
    ] {
        assert!(first.contains(expected), "{expected:?} is not in\n{first}");
    }
    running.end().await;
}

#[tokio::test]
async fn a_refused_receiver_does_not_affect_the_others() {
    let mut mail = Mail::start().await;
    let port = mail.address.port();
    let channel = |name: &str, to: &str| {
        format!(
            "[reaction.{name}]\ntype = \"email\"\nserver = \"127.0.0.1\"\nport = {port}\ntls = \
             \"none\"\nfrom = \"monitor@example.com\"\nto = [{to}]\nrate = \"off\"\nretry_for = \
             \"10s\"\n[[route]]\nwhere = \"host={name}\"\nto = [\"{name}\"]\ngroup = \"0s\"\n"
        )
    };
    let rules = [
        channel("some", "\"unknown@example.com\", \"ada@example.com\""),
        channel("none", "\"unknown@example.com\""),
    ];
    let running = Running::start(&rules.concat()).await;
    for id in ["a", "b"] {
        running.publish(&of(id, alert(id, "some", AlertState::Raised))).await;
        let mail = mail.next().await;
        assert!(mail.contains("RCPT TO:<ada@example.com>"), "{mail}");
        assert!(mail.contains(&format!("{} on some is at 97%", id.to_uppercase())), "{mail}");
    }
    running.publish(&alert("c", "none", AlertState::Raised)).await;
    let mut rejected = running.rejected().await;
    while &*rejected.topic == "some.notification" {
        assert!(rejected.rejection.expect("a cause").contains("after 1 try"));
        rejected = running.rejected().await;
    }
    assert_eq!(&*rejected.topic, "none.notification");
    let cause = rejected.rejection.expect("a cause").to_string();
    assert!(cause.contains("for unknown@example.com: ") && cause.contains("550"), "{cause}");
    assert!(tries(&cause) >= 2, "accounts are mended: {cause}");
    assert!(mail.is_empty());
    running.end().await;
}

#[tokio::test]
async fn a_secret_in_a_response_does_not_reach_the_rejected_queue() {
    let web = Web::start().await;
    let url = tempfile::NamedTempFile::new().expect("a file");
    let token = "T0ken-in-the-path";
    std::fs::write(&url, format!("http://{}/echo/{token}?key=in-the-query", web.address))
        .expect("a file");
    let rules = format!(
        "[reaction.hook]\ntype = \"webhook\"\nurl = {{ file = {:?} }}\nheaders.Authorization = \
         \"Bearer in-the-header\"\nheaders.X-Key = \"schlüssel\"\nretry_for = \"0s\"\n[[route]]\nto = [\"hook\"]\ngroup = \"0s\"\n",
        url.path()
    );
    let running = Running::start(&rules).await;
    running.publish(&raised("a")).await;
    let rejected = running.rejected().await;
    let cause = rejected.rejection.expect("a cause").to_string();
    assert!(cause.contains("answered 404") && cause.contains("there is nothing at ***"), "{cause}");
    for secret in [token, "in-the-query", "in-the-header", "schl"] {
        assert!(!cause.contains(secret), "{cause}");
    }
    running.end().await;
}

#[tokio::test]
async fn log_lines_that_a_receiver_quotes_are_not_in_the_cause() {
    let web =
        Web::refusing(|call| Some((StatusCode::FORBIDDEN, call.text.clone()).into_response()))
            .await;
    for (keys, status) in [
        (
            format!(
                "type = 'webhook'\nurl = 'http://{}/'\ntemplate = '{{{{ text }}}}'",
                web.address
            ),
            "403",
        ),
        (
            "type = 'exec'\ncommand = ['sh', '-c', 'grep -o hunter. >&2; exit 3']".to_owned(),
            "status: 3",
        ),
    ] {
        let running = Running::start(&format!(
            "[reaction.a]\n{keys}\nlog_lines = true\nretry_for = '0s'\n\
             [[route]]\nto = ['a']\ngroup = '0s'"
        ))
        .await;
        let mut alert = serde_json::json!(raised("a"));
        alert["log_lines"] = serde_json::json!(["hunter2"]);
        publish(&running.bus.publisher(), &host("web"), Kind::Alert, &alert, TraceParent::begin())
            .await;
        let cause = running.rejected().await.rejection.expect("a cause").to_string();
        assert!(cause.contains(status) && !cause.contains("hunter2"), "{cause}");
        running.end().await;
    }
}

#[tokio::test]
async fn a_channel_publishes_to_another_key_except_in_a_dry_run() {
    let rules = "[reaction.film]\ntype = \"publish\"\nkey = \"terminator_detected\"\n[[route]]\nto = \
                 [\"film\"]\ngroup = \"0s\"\n";
    for mode in [Mode::Act, Mode::DryRun] {
        let running = Running::start_in(rules, mode).await;
        let pattern = "terminator_detected".parse().expect("a pattern");
        let prefetch = 10.try_into().expect("not zero");
        let mut messages = running.bus.subscribe(Source::Patterns(vec![pattern]), prefetch);
        running.publish(&raised("a")).await;
        if mode == Mode::Act {
            let delivery = in_time("a message", messages.next()).await.expect("the bus is up");
            let body: serde_json::Value = serde_json::from_slice(&delivery.body).expect("JSON");
            assert_eq!(body["alerts"][0]["id"], "a");
        } else {
            let nothing = tokio::time::timeout(Duration::from_secs(2), messages.next()).await;
            assert!(nothing.is_err(), "a dry run published a message");
        }
        running.end().await;
    }
}

/// The program under test.
struct Program(Child);

impl Program {
    fn start(dir: &Path, url: &str, exchange: &str, rules: &str) -> Self {
        std::fs::write(dir.join("rules.toml"), rules).expect("a file");
        let file = |name: &str| dir.join(name).display().to_string();
        let child = Command::new(env!("CARGO_BIN_EXE_resources-observer"))
            .args(["--broker-url", url, "--exchange", exchange])
            .args(["--rules", &file("rules.toml"), "--state", &file("state.sqlite")])
            .args(["--log", "warn"])
            .env_clear()
            .spawn()
            .expect("the program starts");
        Self(child)
    }

    /// Kills the program as `kill -9` does.
    fn kill(mut self) {
        self.0.kill().expect("it runs");
        self.0.wait().expect("it ends");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_observer_loses_no_alert_and_repeats_only_with_the_same_id() {
    const ALERTS: usize = 300;
    let (url, exchange) = (shared_broker(), unique_exchange());
    let bus = open_bus(url, &exchange);
    let mut web = Web::start().await;
    let dir = tempfile::tempdir().expect("a folder");
    let rules = format!(
        "{}[[route]]\nto = [\"hook\"]\ngroup = \"0s\"\n",
        // If the program starts slowly, all alerts of that time are in one notification.
        hook(&web, "hook", "rate = \"off\"\nlist = 1000")
    );
    let mut program = Program::start(dir.path(), url, &exchange, &rules);
    let mut stream = bus.subscribe(
        Source::Patterns(vec!["#.alert".parse().expect("a pattern")]),
        10.try_into().expect("not zero"),
    );
    assert!(in_time("the broker is there", stream.ready()).await);
    // Wait for the first start, as alerts from before it are not notified.
    let state = dir.path().join("state.sqlite.reactions");
    eventually("it has started", async || has_started(&state)).await;
    let publisher = bus.publisher();
    for number in 0..ALERTS {
        let one = alert(&format!("{number}"), &format!("host-{number}"), AlertState::Raised);
        publish(&publisher, &one.host, Kind::Alert, &one, TraceParent::begin()).await;
        if number % 60 == 59 {
            // Kill it at another moment each time: before it reads, while it stores, while it
            // sends.
            tokio::time::sleep(Duration::from_millis(number as u64 % 37 * 10)).await;
            program.kill();
            program = Program::start(dir.path(), url, &exchange, &rules);
        }
    }
    let mut by_id: BTreeMap<String, String> = BTreeMap::new();
    let mut notified: BTreeMap<String, usize> = BTreeMap::new();
    while notified.len() < ALERTS {
        let call = web.next().await;
        let id = call.header("idempotency-key").to_owned();
        match by_id.insert(id, call.text.clone()) {
            Some(before) => assert_eq!(before, call.text),
            None => {
                for alert in call.body()["alerts"].as_array().expect("a list") {
                    *notified.entry(alert["id"].to_string()).or_default() += 1;
                }
            }
        }
    }
    assert!(notified.values().all(|times| *times == 1), "each alert is in one notification");
    program.kill();
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_host_over_its_threshold_is_one_call_of_the_webhook() {
    const HOSTS: usize = 200;
    let (url, exchange) = (shared_broker(), unique_exchange());
    let bus = open_bus(url, &exchange);
    let mut web = Web::start().await;
    let dir = tempfile::tempdir().expect("a folder");
    let more = "rate = \"off\"\nparallel = 8";
    let rules = format!(
        "[default]\ncpu = {{ raise = 90, hold = \"0s\" }}\n[pipeline]\nenabled = false\n{}[[route]]\n\
         where = \"kind=level\"\nto = [\"hook\"]\ngroup = \"0s\"\n",
        hook(&web, "hook", more)
    );
    let program = Program::start(dir.path(), url, &exchange, &rules);
    let state = dir.path().join("state.sqlite.reactions");
    eventually("it has started", async || has_started(&state)).await;
    let publisher = bus.publisher();
    for number in 0..HOSTS {
        let body = serde_json::json!({
            "cpu_result": "HIGH", "level": "HIGH", "cpu_percentage": 99, "host": format!("host-{number}"),
            "run": "r", "sequence": 0, "timestamp_ms": now_ms(), "interval_ms": 1000,
            "resources": [{"name": "cpu", "percentage": 99, "level": "HIGH"}],
        });
        let message = Message {
            topic: Topic::new(&format!("host-{number}.analysis")).expect("a topic"),
            body: body.to_string().into_bytes().into(),
            timestamp_ms: now_ms(),
            trace: TraceParent::begin(),
        };
        in_time("it is confirmed", publisher.publish_until_confirmed(&message))
            .await
            .expect("a queue");
        let call = web.next().await;
        assert_eq!(call.body()["alerts"][0]["host"], format!("host-{number}"));
    }
    assert!(web.calls().is_empty(), "one call for each host");
    program.kill();
    bus.close().await;
}
