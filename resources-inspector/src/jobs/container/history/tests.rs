use serde_json::{Value, json};

use super::*;

/// 2026-01-01T00:00:00Z, when the containers in these tests exit.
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

fn summary(history: &History, now_ms: u64) -> String {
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
        ("", 0, health("exited", "unhealthy"), "none: exited with status 0"),
        ("no", 0, exited(1), "none: exited with status 1"),
        ("always", 5, exited(137), "none: exited with status 137"),
        ("on-failure", 1, exited(137), "none: exited"),
        ("on-failure", 2, exited(0), "none: exited"),
        ("on-failure", 2, exited(143), "none: exited"),
        (
            "on-failure",
            2,
            exited(3),
            "failed: exited with status 3, and its restart policy gave up",
        ),
        ("always", 0, json!({"Status": "exited", "Error": "exec x"}), "failed: cannot be started"),
        ("no", 0, json!({"Status": "created", "Error": "exec x"}), "none: not started"),
        ("always", 1, json!({"Status": "restarting", "ExitCode": 2}), "warning: restarting after"),
        ("always", 40, json!({"Status": "restarting", "ExitCode": 2}), "failed: in a restart loop"),
        ("", 0, json!({"Status": "new word"}), "unknown: "),
    ] {
        let summary = summary(&first(policy, restarts, state), T + 60_000);
        assert!(summary.starts_with(expected), "{summary}, not {expected}");
    }
}

#[test]
fn a_loop_lasts_through_its_short_runs_and_ends_ten_minutes_after_the_last() {
    let running = || json!({"Status": "running"});
    let mut history = first("always", 7, running());
    for (restarts, minute) in [(8, 1), (9, 2), (10, 3)] {
        assert_eq!(summary(&history, T + minute * 60_000), "ok: running");
        history.record_event(&event("die", "5"), T + minute * 60_000);
        history.update(container("always", restarts, running()), T + minute * 60_000);
    }
    let expected = "failed: in a restart loop: last exited with status 5";
    assert_eq!(summary(&history, T + 12 * 60_000), expected);
    assert_eq!(summary(&history, T + 13 * 60_000), "ok: running");

    history.update(container("always", 0, running()), T + 4 * 60_000);
    assert_eq!(summary(&history, T + 4 * 60_000), "ok: running", "a person has restarted it");
}

#[test]
fn a_new_inspector_does_not_call_a_loop_recovered() {
    let running = || json!({"Status": "running", "StartedAt": "2026-01-01T00:00:00Z"});
    let mut history = first("always", 40, running());
    assert!(summary(&history, T + 60_000).starts_with("unknown"));
    assert_eq!(summary(&history, T + LOOP_WINDOW_MS), "ok: running");
    history.update(container("always", 41, running()), T + 120_000);
    assert!(summary(&history, T + 120_000).starts_with("failed: in a restart loop"));
}

#[test]
fn an_intended_stop_is_no_failure_and_no_kill() {
    for actions in [["kill", "die"], ["died", "stop"]] {
        let mut history = first("on-failure", 3, json!({"Status": "restarting"}));
        actions.iter().for_each(|action| history.record_event(&event(action, "137"), T + 10));
        let state = json!({"Status": "exited", "ExitCode": 137, "OOMKilled": true});
        history.update(container("on-failure", 3, state), T + 20);
        assert_eq!(summary(&history, T + 30), "none: stopped");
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
    history.record_event(&event("oom", ""), T);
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

#[test]
fn an_observed_crash_without_a_policy_is_a_failure_unless_a_person_caused_it() {
    for (action, code, is_interactive, expected) in [
        ("start", 3, false, "failed: exited with status 3"),
        ("start", 3, true, "none: exited with status 3"),
        ("start", 130, false, "none: exited with status 130"),
        ("kill", 3, false, "none: stopped"),
    ] {
        let mut history = first("no", 0, json!({"Status": "running"}));
        history.record_event(&event(action, ""), T);
        let mut exited = container("no", 0, json!({"Status": "exited", "ExitCode": code}));
        exited.config =
            serde_json::from_value(json!({"Tty": true, "OpenStdin": is_interactive})).unwrap();
        history.update(exited, T);
        assert_eq!(summary(&history, T), expected);
        assert_eq!(
            [(); 2].map(|()| history.takes_log_lines(T)),
            [expected.starts_with("failed"), false]
        );
    }
    let mut history = first("no", 0, json!({"Status": "exited", "ExitCode": 3}));
    history.resume(&["db".into()]);
    assert_eq!(summary(&history, T), "failed: exited with status 3");
}

#[test]
fn a_crash_after_a_signal_is_a_failure_although_the_policy_no_longer_applies() {
    for (signal, before_ms, expected) in
        [("1", 5_000, "failed"), ("28", 600_000, "failed"), ("15", 5_000, "none")]
    {
        let mut history = first("unless-stopped", 0, json!({"Status": "running"}));
        let kill = json!({"Action": "kill", "Actor": {"Attributes": {"signal": signal}}});
        history.record_event(&serde_json::from_value(kill).unwrap(), T - before_ms);
        history
            .update(container("unless-stopped", 0, json!({"Status": "exited", "ExitCode": 1})), T);
        assert!(summary(&history, T).starts_with(expected), "{signal}: {}", summary(&history, T));
    }
}

#[test]
fn successful_runs_and_a_burst_of_crashes_at_the_start_are_no_loop() {
    for (code, apart_ms, is_loop) in
        [("0", 40_000, false), ("1", 1_000, false), ("1", 40_000, true)]
    {
        let running = || json!({"Status": "running", "StartedAt": "2026-01-01T00:00:00Z"});
        let mut history = first("always", 0, running());
        for count in 1..5 {
            history.record_event(&event("die", code), T);
            history.update(container("always", count, running()), T + u64::from(count) * apart_ms);
        }
        assert_eq!(
            summary(&history, T + 5 * apart_ms).starts_with("failed"),
            is_loop,
            "{code} {apart_ms}"
        );
    }
}

#[test]
fn a_pause_does_not_change_the_health() {
    for (before, streak, expected) in
        [("healthy", 0, "ok"), ("healthy", 1, "ok"), ("unhealthy", 3, "failed")]
    {
        let state = |status, health| json!({"Status": status, "Health": {"Status": health, "FailingStreak": streak}});
        let mut history = first("", 0, state("running", before));
        for status in ["paused", "running"] {
            history.update(container("", 0, state(status, "unhealthy")), T);
        }
        assert!(summary(&history, T).starts_with(expected), "{before} {streak}");
    }
}

#[test]
fn the_crashed_tasks_of_a_swarm_are_one_loop() {
    let tasks = ["running", "exited", "exited", "exited"].map(|status| {
        let mut task = container("no", 0, json!({"Status": status, "ExitCode": 1}));
        task.config =
            serde_json::from_value(json!({"Labels": {"com.docker.swarm.task.id": "x"}})).unwrap();
        let mut history = first("no", 0, json!({"Status": "running"}));
        history.update(task, T);
        history
    });
    let states = |tasks: &[History], now_ms| {
        let items = tasks.iter().map(|it| (it, it.item("", now_ms).unwrap())).collect();
        super::super::swarm::join(items, now_ms).items.iter().map(|it| it.state).collect::<Vec<_>>()
    };
    assert_eq!(states(&tasks, T), [Some(ItemState::Failed)]);
    assert_eq!(states(&tasks[..2], T), [Some(ItemState::Ok)]);
    assert_eq!(states(&tasks[1..], T + LOOP_WINDOW_MS), [None]);
}
