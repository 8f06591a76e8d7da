use serde_json::{Value, json};

use super::*;

/// 2026-01-01T00:00:00Z, when the containers of these tests end.
const T: u64 = 1_767_225_600_000;

fn container(policy: &str, restarts: u32, mut state: Value) -> Container {
    state["FinishedAt"] = "2026-01-01T00:00:00.000000001Z".into();
    let policy = json!({"RestartPolicy": {"Name": policy, "MaximumRetryCount": 2}});
    let container = json!({
        "Name": "/db", "Created": "2025-01-01T00:00:00Z", "RestartCount": restarts, "State": state,
        "HostConfig": policy,
    });
    serde_json::from_value(container).unwrap()
}

fn event(action: &str, code: &str) -> Event {
    let event = json!({"Action": action, "Actor": {"Attributes": {"exitCode": code}}});
    serde_json::from_value(event).unwrap()
}

fn said(history: &History, now_ms: u64) -> String {
    let item = history.item("", now_ms).unwrap();
    format!("{}: {}", item.state.map_or("none", ItemState::as_str), item.text.unwrap())
}

fn first(policy: &str, restarts: u32, state: Value) -> History {
    let mut history = History::default();
    history.update(container(policy, restarts, state), T + 60_000);
    history
}

#[test]
fn the_state_follows_status_health_and_policy() {
    let health = |status, health| json!({"Status": status, "Health": {"Status": health}});
    let exited = |code| json!({"Status": "exited", "ExitCode": code});
    for (policy, restarts, state, expected) in [
        ("", 0, json!({"Status": "running", "Health": null}), "ok: running"),
        ("always", 900, health("running", "healthy"), "ok: healthy"),
        ("", 0, health("running", "unhealthy"), "failed: unhealthy"),
        ("", 0, health("running", "starting"), "unknown: starting"),
        // Docker calls paused and stopped containers unhealthy.
        ("", 0, health("paused", "unhealthy"), "none: paused"),
        ("", 0, health("exited", "unhealthy"), "none: exited with code 0"),
        ("no", 0, exited(1), "none: exited with code 1"),
        ("always", 5, exited(137), "none: exited with code 137"),
        ("on-failure", 1, exited(137), "none: exited"),
        ("on-failure", 2, exited(0), "none: exited"),
        ("on-failure", 2, exited(143), "none: exited"),
        ("on-failure", 2, exited(3), "failed: exited with code 3, and its restart policy gave up"),
        ("always", 0, json!({"Status": "exited", "Error": "exec x"}), "failed: cannot be started"),
        ("no", 0, json!({"Status": "created", "Error": "exec x"}), "none: not started"),
        ("always", 1, json!({"Status": "restarting", "ExitCode": 2}), "warning: restarting after"),
        ("always", 40, json!({"Status": "restarting", "ExitCode": 2}), "failed: in a restart loop"),
        ("", 0, json!({"Status": "new word"}), "unknown: "),
    ] {
        let said = said(&first(policy, restarts, state), T + 60_000);
        assert!(said.starts_with(expected), "{said}, not {expected}");
    }
}

#[test]
fn a_loop_lasts_through_its_short_runs_and_ends_ten_minutes_after_the_last() {
    let running = || json!({"Status": "running"});
    let mut history = first("always", 7, running());
    for (restarts, minute) in [(8, 1), (9, 2), (10, 3)] {
        assert_eq!(said(&history, T + minute * 60_000), "ok: running");
        history.note(&event("die", "5"), T + minute * 60_000);
        history.update(container("always", restarts, running()), T + minute * 60_000);
    }
    let expected = "failed: in a restart loop: 10 restarts, last with exit code 5";
    assert_eq!(said(&history, T + 12 * 60_000), expected);
    assert_eq!(said(&history, T + 13 * 60_000), "ok: running");

    history.update(container("always", 0, running()), T + 4 * 60_000);
    assert_eq!(said(&history, T + 4 * 60_000), "ok: running", "a person has restarted it");
}

#[test]
fn a_new_inspector_does_not_call_a_loop_recovered() {
    let running = || json!({"Status": "running", "StartedAt": "2026-01-01T00:00:00Z"});
    let mut history = first("always", 40, running());
    assert!(said(&history, T + 60_000).starts_with("unknown"));
    assert_eq!(said(&history, T + LOOP_WINDOW_MS), "ok: running");
    history.update(container("always", 41, running()), T + 120_000);
    assert!(said(&history, T + 120_000).starts_with("failed: in a restart loop"));
}

#[test]
fn an_intended_stop_is_no_failure_and_no_kill() {
    for actions in [["kill", "die"], ["died", "stop"]] {
        let mut history = first("on-failure", 3, json!({"Status": "restarting"}));
        actions.iter().for_each(|action| history.note(&event(action, "137"), T + 10));
        let state = json!({"Status": "exited", "ExitCode": 137, "OOMKilled": true});
        history.update(container("on-failure", 3, state), T + 20);
        assert_eq!(said(&history, T + 30), "none: stopped");
        assert_eq!(history.item("", T).unwrap().values, [Some(3.0), None, None]);
    }
}

#[test]
fn kills_are_passed_on_with_their_times() {
    let values = |history: &History| history.item("", T).unwrap().values[1..].to_vec();
    let exited = |flag| json!({"Status": "exited", "ExitCode": 137, "OOMKilled": flag});
    let at = Some(T as f64);
    assert_eq!(values(&first("", 0, exited(true))), [at, None]);
    assert_eq!(values(&first("", 0, exited(false))), [None, None], "it may have been stopped");
    let survived = json!({"Status": "exited", "ExitCode": 143, "OOMKilled": true});
    assert_eq!(values(&first("", 0, survived)), [None, None], "the flag is of an earlier kill");

    let mut history = first("", 0, json!({"Status": "running"}));
    history.update(container("", 0, exited(false)), T);
    assert_eq!(values(&history), [None, at], "as Podman 4.3 reports a kill");

    let mut history = first("always", 0, json!({"Status": "running"}));
    history.note(&event("oom", ""), T);
    assert_eq!(values(&history), [at, None]);
}

#[test]
fn names_follow_the_service_and_leave_pods_out() {
    let item = |name: &str, labels: Value| {
        let container = json!({"Name": name, "Config": {"Image": "db:1", "Labels": labels}});
        let mut history = History::default();
        history.update(serde_json::from_value(container).unwrap(), T);
        history.item("ada/", T)
    };
    let labels = json!({"com.docker.swarm.task.id": "x9", "com.docker.stack.namespace": "shop"});
    let task = item("/shop_db.1.x9", labels).unwrap();
    assert_eq!((&*task.name, &*task.facts["project"]), ("ada/shop_db.1", "shop"));
    assert_eq!(&*item("db", Value::Null).unwrap().facts["image"], "db:1");
    assert_eq!(item("/k8s_db", json!({"io.kubernetes.pod.uid": "1"})), None);
}

#[test]
fn times_are_read_in_any_zone() {
    for (text, expected) in [
        ("2026-01-01T00:00:00.5Z", Some(T + 500)),
        ("2026-01-01T05:30:00.123456789+05:30", Some(T + 123)),
        ("2025-12-31T20:30:00-03:30", Some(T)),
        ("0001-01-01T00:00:00Z", None),
        ("äääää", None),
    ] {
        assert_eq!(time_ms(&Some(text.to_owned().into())), expected, "{text}");
    }
}
