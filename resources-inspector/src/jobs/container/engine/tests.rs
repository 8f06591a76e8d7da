use std::io::{BufRead as _, BufReader};
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::mpsc::{self, Receiver};
use std::time::Duration;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use resources_model::contract::List;
use resources_service::now_ms;
use serde_json::json;

use super::super::socket;
use super::*;
use crate::host::Host;

const HEAD: &str = "HTTP/1.0 200 OK\r\nServer: test\r\n\r\n";

fn id() -> String {
    "ab".repeat(32)
}

fn inspected(health: &str) -> String {
    let state =
        json!({"Status": "running", "Health": {"Status": health, "Log": [{"Output": "secret"}]}});
    let config = json!({"Image": "db:1", "Env": ["KEY=secret"], "Cmd": ["secret"], "Labels": {"a": "secret"}});
    format!(
        "{HEAD}{}",
        json!({"Name": "/db", "Args": ["secret"], "State": state, "Config": config})
    )
}

/// A fake engine for which the test responds, one request at a time.
struct Stage {
    listener: UnixListener,
    engine: Engine,
    changed: Receiver<()>,
    _root: tempfile::TempDir,
}

impl Stage {
    /// Starts with one healthy container. Also returns the event stream.
    fn start() -> (Self, UnixStream) {
        let (_root, host) = Host::with_files(&[("/run/x", "")]);
        let listener = UnixListener::bind(host.path("/run/docker.sock")).unwrap();
        let (sender, changed) = mpsc::sync_channel(1);
        let engine =
            Engine::watch(socket::find(&host, &[]).remove(0), Vec::new(), false, sender).unwrap();
        let stage = Self { listener, engine, changed, _root };
        stage.response("/_ping ", HEAD);
        let events = stage.response("/events?", HEAD);
        stage.response(
            "/containers/json?all=1 ",
            &format!("{HEAD}{}", json!([{"Id": id()}, {"Id": "../x"}])),
        );
        stage.response(&format!("/containers/{}/json ", id()), &inspected("healthy"));
        stage.until(&["db ok"]);
        (stage, events)
    }

    fn response(&self, path: &str, response: &str) -> UnixStream {
        let (mut stream, _) = self.listener.accept().unwrap();
        let mut lines = BufReader::new(&stream).lines().map(Result::unwrap);
        let request = lines.next().unwrap();
        assert!(request.starts_with(&format!("GET {path}")), "{request}");
        lines.find(String::is_empty);
        stream.write_all(response.as_bytes()).unwrap();
        stream
    }

    fn until(&self, expected: &[&str]) {
        let summary = |item: Item| format!("{} {}", item.name, item.state.unwrap().as_str());
        while self
            .engine
            .items(Some(&[]), now_ms())
            .items
            .into_iter()
            .map(summary)
            .ne(expected.iter().copied())
        {
            self.changed.recv_timeout(Duration::from_secs(120)).unwrap();
        }
    }
}

fn send(events: &mut UnixStream, action: &str) {
    writeln!(events, "{}", json!({"Action": action, "Actor": {"ID": id()}})).unwrap();
}

#[test]
fn an_event_brings_the_new_state_and_no_secret() {
    let (stage, mut events) = Stage::start();
    send(&mut events, "health_status: unhealthy");
    stage.response("/containers/ab", &inspected("unhealthy"));
    stage.until(&["db failed"]);
    assert!(!format!("{:?}", stage.engine).contains("secret"));

    send(&mut events, "die");
    stage.response("/containers/ab", "HTTP/1.0 500 secret\r\n\r\n");
    stage.response("/_ping ", HEAD);
    stage.until(&["db unknown"]);

    send(&mut events, "destroy");
    stage.response("/containers/ab", "HTTP/1.0 404 Not Found\r\n\r\n");
    stage.until(&[]);
}

#[test]
fn an_engine_that_fails_makes_its_containers_unknown() {
    let (stage, mut events) = Stage::start();
    send(&mut events, "die");
    stage.response("/containers/ab", "");
    stage.response("/_ping ", "");
    stage.until(&["db unknown", "Docker engine unknown"]);
    assert_eq!(
        stage.engine.items(Some(&[]), now_ms() + GRACE_MS).items[1].state,
        Some(ItemState::Failed)
    );
    assert_eq!(stage.engine.is_in_use(), None);
}

#[test]
fn only_the_containers_that_failed_last_keep_their_log_lines() {
    let mut known = EngineState::default();
    for day in 10..30 {
        let state = json!({"Status": "dead", "FinishedAt": format!("2026-01-{day}T00:00:00Z")});
        let history = known.containers.entry(day.to_string()).or_default();
        history.update(serde_json::from_value(json!({"State": state})).unwrap(), 0);
        history.log_lines = LogLines::tail("disk full");
    }
    known.limit_log_lines();
    let logged = known.containers.iter().filter(|(_, it)| !it.log_lines.is_empty());
    assert!(logged.map(|(day, _)| day.clone()).eq((14..30).map(|day| day.to_string())));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn any_response_gives_a_valid_item_or_none(name: String, time: String, count: u32, cut in 0..800_usize) {
        let state = json!({"Status": "exited", "FinishedAt": time, "ExitCode": 137});
        let response = format!("{HEAD}{}", json!({"Name": name, "RestartCount": count, "State": state}));
        let mut list = List::new("container", 1);
        list.columns = super::super::history::COLUMNS.iter().map(|it| resources_model::contract::Column::new(it, "")).collect();
        list.items.extend(fuzz(&response.as_bytes()[..cut.min(response.len())]));
        prop_assert_eq!(list.validate(), Ok(()));
    }
}
