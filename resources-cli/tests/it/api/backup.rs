//! Tests that the data of `resources up` moves into a hub.

use std::fs::File;

use flate2::read::GzDecoder;
use resources_core::test_support::Nats;

use super::*;
use crate::support::{body, errors, resources, run};

#[tokio::test]
async fn a_backup_of_up_has_its_data_at_the_paths_of_a_hub() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = |name| dir.path().join(name).to_str().expect("UTF-8").to_owned();
    let [history, file] = ["history.sqlite", "backup.tar.gz"].map(path);
    let backup = async || run(&["backup", &file, "--history", &history]).await;
    assert!(errors(&backup().await).contains("there is no history in"));

    let users = Users::open(&dir.path().join("users.sqlite")).expect("a file");
    users.add_user("ada", Role::Admin, &HASHED, now_ms()).expect("a user");
    let mut program = Running::start(&["up", "--listen=127.0.0.1:0", "--history", &history]);
    let line = program.line().await;
    let url = line.strip_prefix("Open ").unwrap_or_else(|| panic!("{line}"));
    let admin = Session::begin(url, json!({"name": "ada", "password": PASSWORD})).await;
    admin.set("rules", &["reaction", "phone"], phone()).await;
    program.terminate().await;

    let output = backup().await;
    assert!(output.status.success(), "{output:?}");
    let mut archive = tar::Archive::new(GzDecoder::new(File::open(&file).expect("a backup")));
    let members = archive.entries().expect("an archive").map(|one| one.expect("a member"));
    let names: Vec<_> = members.map(|one| one.path().expect("a path").into_owned()).collect();
    for name in [
        "var/lib/resources-observer/alerts.sqlite",
        "var/lib/resources-observer/alerts.sqlite.reactions",
        "var/lib/resources-web/history.sqlite",
        "var/lib/resources-web/users.sqlite",
        "etc/resources/settings/rules/rules.toml",
        "etc/resources/settings/rules/changes.json",
    ] {
        assert!(names.contains(&name.into()), "{name}: {names:?}");
    }
}

/// Runs `resources up` as `host` on that host's data, until no other host has a memory alert, and
/// this one has another than `ended`. Returns that alert's id.
async fn run_until_alert(
    dir: &TempDir,
    host: &str,
    broker: &str,
    ended: &Value,
) -> (Running, Value) {
    let rules = format!("host.{host}.memory = {{ raise = 0.2, clear = 0.1, hold = '0s' }}");
    std::fs::write(dir.path().join(host), rules).expect("a file");
    let mut command = resources(&["up", "--listen=127.0.0.1:0", "--rules", host]);
    command.args(["--host", host, "--broker-url", broker]);
    command.args([format!("--history={host}.sqlite"), format!("--state={host}.state")]);
    let mut program = Running::spawn(command.current_dir(dir));
    let line = program.line().await;
    let address = line.trim_start_matches("Open http://").trim_end_matches('/');
    let only_alert = async || {
        let text = body(address, "/api/v1/alerts?resource=memory").await?;
        let response: Value = serde_json::from_str(&text).ok()?;
        let [alert] = response["alerts"].as_array()?.as_slice() else { return None };
        (alert["host"] == host && alert["id"] != *ended).then(|| alert["id"].clone())
    };
    let goal = format!("{host} on {broker} has the only alert, and not {ended}");
    eventually(&goal, async || only_alert().await.is_some()).await;
    (program, only_alert().await.expect("the alert"))
}

#[tokio::test]
async fn a_move_to_a_broker_that_was_used_before_leaves_exactly_the_lasting_problems_open() {
    let (dir, nats) = (tempfile::tempdir().expect("a directory"), Nats::start());
    let (trial, first) = run_until_alert(&dir, "trial", "memory:", &Value::Null).await;
    let (hub, _) = run_until_alert(&dir, "hub", &nats.url(), &Value::Null).await;
    hub.terminate().await;
    trial.terminate().await;

    let (moved, _) = run_until_alert(&dir, "trial", &nats.url(), &first).await;
    assert!(moved.terminate().await.0.success());
}
