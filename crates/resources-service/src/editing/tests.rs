//! Tests editing through the shared directory, as the web server does it.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde::Deserialize;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::exchange::{self, ExchangeError, RequestDirectory};
use super::*;
use crate::reload::Format;
use crate::test_support::eventually;
use crate::{Hidden, settings_file};

const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Hooks {
    limit: BTreeMap<String, u8>,
    hook: BTreeMap<String, Hook>,
    labels: BTreeMap<String, String>,
    route: Vec<BTreeMap<String, u8>>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Hook {
    server: String,
    token: Option<Hidden>,
    #[serde(default)]
    headers: BTreeMap<String, Hidden>,
}

struct HooksFile;

impl Format for HooksFile {
    type Settings = Hooks;
    const ID: &'static str = "test-hooks";
    const NAME: &'static str = "hooks";
    const FILE: &'static str = "file of hooks";

    fn parse(&self, path: &str, text: &str) -> Result<Hooks, Failure> {
        self.parse_located(path, text).map_err(Failure::settings)
    }
}

impl Editable for HooksFile {
    const PART: Part = Part::Rules;

    fn parse_located(&self, path: &str, text: &str) -> Result<Hooks, ParseError> {
        Ok(settings_file::parse(path, text, |text| Ok(toml::from_str(text)?))?)
    }

    fn join(
        &self,
        mut operator: toml::Table,
        dashboard: toml::Table,
    ) -> Result<toml::Table, EditError> {
        let mut rest = dashboard.clone();
        Self::remove_conflicts(&operator, &mut rest);
        if rest != dashboard {
            return Err(EditError::at(&["hook"], "the name is taken"));
        }
        overlay(&mut operator, dashboard);
        Ok(operator)
    }

    fn remove_conflicts(operator: &toml::Table, dashboard: &mut toml::Table) {
        if let Some(toml::Value::Table(hooks)) = dashboard.get_mut("hook") {
            hooks.retain(|name, _| {
                operator.get("hook").is_none_or(|operator| operator.get(name).is_none())
            });
        }
    }

    fn is_secret(path: &[&str]) -> bool {
        matches!(path, ["hook", _, "token"] | ["hook", _, "headers", _])
    }

    fn is_address(path: &[&str]) -> bool {
        matches!(path, ["hook", _, "server"])
    }

    fn trial(&self, settings: Hooks, name: &str) -> Result<Trial<EditResponse>, EditError> {
        let server = settings.hook[name].server.clone();
        Ok(Box::pin(async { EditResponse::Tried(Ok(server)) }))
    }
}

struct Service {
    root: TempDir,
    settings: watch::Receiver<Hooks>,
}

fn edit(path: &str, value: Value) -> Edit {
    Edit { path: path.split('.').map(str::to_owned).collect(), value, entry: None }
}

fn watch_in(root: &Path) -> watch::Receiver<Hooks> {
    let dir = SettingsDir { settings_dir: Some(root.join("settings")) };
    watch_settings(HooksFile, Some(Source::new(root.join("own.toml"))), &dir).unwrap()
}

impl Service {
    fn start(operator: &str) -> Self {
        let root = tempfile::tempdir().unwrap();
        fs::write(root.path().join("own.toml"), operator).unwrap();
        Self { settings: watch_in(root.path()), root }
    }

    fn dir(&self) -> PathBuf {
        self.root.path().join("settings/rules")
    }

    fn state(&self) -> State {
        exchange::state(&self.dir()).unwrap().unwrap()
    }

    async fn ask(&self, request: Request) -> Result<Change, EditError> {
        match exchange::send_request(&self.dir(), &request, PATIENCE).await.unwrap() {
            EditResponse::Changed(change) => Ok(change),
            EditResponse::Refused(error) => Err(error),
            result => panic!("{result:?}"),
        }
    }

    async fn set(&self, path: &str, value: Value) -> Result<Change, EditError> {
        self.set_after(None, path, value).await
    }

    async fn set_after(
        &self,
        seen: Option<u64>,
        path: &str,
        value: Value,
    ) -> Result<Change, EditError> {
        self.ask(Request::Change {
            part_of: None,
            by: "ada".into(),
            seen,
            edits: vec![edit(path, value)],
        })
        .await
    }

    async fn undo(&self, id: u64) -> Result<Change, EditError> {
        self.ask(Request::Undo { part_of: None, by: "bo".into(), id }).await
    }

    fn limit(&self, name: &str) -> Option<u8> {
        self.settings.borrow().limit.get(name).copied()
    }

    fn token(&self) -> String {
        self.settings.borrow().hook["a"].token.as_ref().unwrap().reveal().to_owned()
    }
}

#[tokio::test]
async fn a_change_is_active_before_its_response_and_leaves_the_operators_file_alone() {
    let operator = "# Mine.\nlimit = { cpu = 90, disk = 80 }\n";
    let service = Service::start(operator);
    let change = service.set("limit.cpu", json!(70)).await.unwrap();
    assert_eq!((change.id, &*change.by), (1, "ada"));
    assert_eq!([service.limit("cpu"), service.limit("disk")], [Some(70), Some(80)]);
    assert_eq!(fs::read_to_string(service.root.path().join("own.toml")).unwrap(), operator);
    let state = service.state();
    assert_eq!(state.operator, json!({"limit": {"cpu": 90, "disk": 80}}));
    assert_eq!(state.dashboard, json!({"limit": {"cpu": 70}}));

    service.set("limit.cpu", Value::Null).await.unwrap();
    assert_eq!((service.limit("cpu"), service.state().dashboard), (Some(90), json!({})));

    service.undo(2).await.unwrap();
    assert_eq!(watch_in(service.root.path()).borrow().limit["cpu"], 70, "after a restart");
}

#[tokio::test]
async fn an_invalid_edit_names_the_field_and_changes_nothing() {
    let service = Service::start("limit.disk = 80");
    for (path, value, field) in [
        ("limit.cpu", json!(700), "limit.cpu"),
        ("hook.a", json!({"server": "s", "colour": 1}), "hook.a.colour"),
        ("hook.a", json!({"token": "t"}), "hook.a"),
        ("hook.a", json!({"server": null}), "hook.a.server"),
        ("limit.cpu", json!(u64::MAX), "limit.cpu"),
    ] {
        assert_eq!(service.set(path, value).await.unwrap_err().field.join("."), field);
    }
    assert_eq!(service.state().revision(), 0);
    assert!(!service.dir().join("rules.toml").exists());
}

#[tokio::test]
async fn the_dashboard_cannot_name_an_environment_variable_or_a_file() {
    let service = Service::start("");
    let secret = service.root.path().join("secret");
    fs::write(&secret, "hunter2").unwrap();
    for hook in [
        json!({"server": "s", "token": {"env": "PATH"}}),
        json!({"server": "s", "token": {"file": secret}}),
        json!({"server": "s", "token": ["PATH"]}),
        json!({"server": "s", "headers": {"labels": {"env": "PATH"}}}),
    ] {
        assert!(service.set("hook.a", hook.clone()).await.is_err(), "{hook}");
    }
    service.set("labels", json!({"env": "prod"})).await.unwrap();
    service.set("hook.a", json!({"server": "s", "headers": {"labels": "x"}})).await.unwrap();
    let settings = service.settings.borrow();
    assert_eq!(
        (&*settings.labels["env"], settings.hook["a"].headers["labels"].reveal()),
        ("prod", "x")
    );
}

#[tokio::test]
async fn a_secret_is_never_shown_and_stays_with_its_address() {
    let service = Service::start("hook.own = { server = 'o', token = 'swordfish' }");
    let added = service.set("hook.a", json!({"server": "s", "token": "hunter2"})).await.unwrap();
    let shown = serde_json::to_string(&(added, service.state())).unwrap();
    assert!(!shown.contains("hunter2") && !shown.contains("swordfish"), "{shown}");

    let kept = |server| json!({"server": server, "token": {"hidden": true}});
    service.set("hook.a", kept("s")).await.unwrap();
    assert_eq!(service.token(), "hunter2");
    for (path, value, field) in [
        ("hook.a", kept("other"), "hook.a.token"),
        ("hook.a.server", json!("other"), "hook.a.token"),
        ("hook", json!({"a": kept("other")}), "hook.a.token"),
        ("hook.b", kept("s"), "hook.b.token"),
        ("hook.a.token.more", json!(1), "hook.a.token.more"),
    ] {
        assert_eq!(service.set(path, value).await.unwrap_err().field.join("."), field);
    }
    let moved = service.set("hook.a", json!({"server": "other", "token": "new"})).await.unwrap();
    service.undo(moved.id).await.unwrap();
    assert_eq!(
        (service.token(), &*service.settings.borrow().hook["a"].server),
        ("hunter2".into(), "s")
    );
}

#[tokio::test]
async fn undoing_an_address_does_not_send_a_later_secret_there() {
    let service = Service::start("");
    service.set("hook.a.server", json!("first")).await.unwrap();
    let moved = service.set("hook.a.server", json!("second")).await.unwrap();
    service.set("hook.a.token", json!("hunter2")).await.unwrap();
    assert_eq!(service.undo(moved.id).await.unwrap_err().field.join("."), "hook.a.token");
}

#[tokio::test]
async fn undoing_does_not_bring_a_secret_back_to_a_later_address() {
    let service = Service::start("");
    service.set("hook.a", json!({"server": "first", "token": "hunter2"})).await.unwrap();
    let removed = service.set("hook.a.token", Value::Null).await.unwrap();
    let moved = service.set("hook.a.server", json!("second")).await.unwrap();
    assert_eq!(service.undo(removed.id).await.unwrap_err().field.join("."), "hook.a.token");
    service.undo(moved.id).await.unwrap();
    service.undo(removed.id).await.unwrap();
    assert_eq!(service.token(), "hunter2");
}

#[tokio::test]
async fn a_manual_edit_of_the_dashboards_file_is_logged_and_not_overwritten() {
    let service = Service::start("");
    service.set("limit.cpu", json!(1)).await.unwrap();
    fs::write(service.dir().join("rules.toml"), "limit.cpu = 2").unwrap();
    let error = service.set_after(Some(1), "limit.cpu", json!(3)).await.unwrap_err();
    assert!(error.reason.starts_with("an edit of the file changed this"), "{error:?}");
    assert_eq!(service.state().revision(), 2);
    service.undo(2).await.unwrap();
    assert_eq!(service.limit("cpu"), Some(1));
}

#[tokio::test]
async fn a_value_is_logged_once_however_often_a_change_names_it() {
    let service = Service::start("");
    let edits =
        ["limit.cpu", "limit", "labels", "limit"].map(|path| edit(path, Value::Null)).into();
    let change = service
        .ask(Request::Change { part_of: None, by: "ada".into(), seen: None, edits })
        .await
        .unwrap();
    assert_eq!(
        change.edits.iter().map(|edit| edit.path.join(".")).collect::<Vec<_>>(),
        ["labels", "limit"]
    );
}

#[tokio::test]
async fn later_name_conflicts_with_the_operators_file_block_no_other_change() {
    let mut service = Service::start("");
    service.set("hook", json!({"a": {"server": "s"}, "b": {"server": "s"}})).await.unwrap();
    let operator = "hook = { a.server = 'own', b.server = 'own', c.server = 'own' }";
    fs::write(service.root.path().join("own.toml"), operator).unwrap();
    service.settings.wait_for(|hooks| hooks.hook.contains_key("c")).await.unwrap();
    service.set("limit.cpu", json!(1)).await.unwrap();
    assert_eq!(service.limit("cpu"), Some(1));
    for path in ["hook.c.server", "hook.a.server"] {
        assert!(service.set(path, json!("t")).await.is_err(), "{path}");
    }
    service.set("hook.a", Value::Null).await.unwrap();
    assert!(service.state().error.is_some());
    service.set("hook.b", Value::Null).await.unwrap();
    assert_eq!(service.state().error, None);
}

#[tokio::test]
async fn the_second_of_two_changes_of_one_key_is_a_conflict() {
    let service = Service::start("");
    service.set_after(Some(0), "limit.cpu", json!(1)).await.unwrap();
    service.set_after(Some(0), "limit.disk", json!(2)).await.unwrap();
    for (seen, path) in [(0, "limit.cpu"), (1, "limit"), (3, "labels")] {
        let error = service.set_after(Some(seen), path, Value::Null).await.unwrap_err();
        assert_eq!(error.kind, EditErrorKind::Conflict, "{path}");
    }
    service.set_after(Some(1), "limit.cpu", json!(3)).await.unwrap();
    assert_eq!(
        service.undo(1).await.unwrap_err().reason,
        "ada changed this again; undo that first"
    );
    assert_eq!(service.undo(3).await.unwrap().undoes, Some(3));
    service.undo(1).await.unwrap();
    assert_eq!([service.limit("cpu"), service.limit("disk")], [None, Some(2)]);
}

#[tokio::test]
async fn each_file_is_reloaded_while_the_other_has_an_error() {
    let mut service = Service::start("limit.disk = 80");
    let operator = service.root.path().join("own.toml");
    service.set("limit.cpu", json!(70)).await.unwrap();
    fs::write(service.dir().join("rules.toml"), "limit.cpu = ").unwrap();
    fs::write(&operator, "limit.disk = 81").unwrap();
    service.settings.wait_for(|hooks| hooks.limit["disk"] == 81).await.unwrap();
    assert_eq!(service.limit("cpu"), Some(70));
    assert!(service.state().error.unwrap().contains("rules.toml, line 1"));
    assert_eq!(service.set("limit.cpu", json!(1)).await.unwrap_err().kind, EditErrorKind::Failed);

    fs::write(&operator, "limit.disk = ").unwrap();
    fs::write(service.dir().join("rules.toml"), "limit.cpu = 60").unwrap();
    service.settings.wait_for(|hooks| hooks.limit["cpu"] == 60).await.unwrap();
    assert_eq!((service.limit("disk"), service.state().error), (Some(81), None));
}

#[tokio::test]
async fn services_that_share_a_directory_make_a_change_once_and_all_apply_it() {
    let mut service = Service::start("");
    let mut second = watch_in(service.root.path());
    service.set("limit.cpu", json!(70)).await.unwrap();
    for settings in [&mut service.settings, &mut second] {
        settings.wait_for(|hooks| hooks.limit.contains_key("cpu")).await.unwrap();
    }
    assert_eq!(service.state().changes.len(), 1);
}

#[tokio::test]
async fn a_trial_stores_nothing() {
    let service = Service::start("");
    let request =
        Request::Trial { name: "a".into(), edits: vec![edit("hook.a.server", json!("s"))] };
    let response: EditResponse =
        exchange::send_request(&service.dir(), &request, PATIENCE).await.unwrap();
    assert_eq!(response, EditResponse::Tried(Ok("s".into())));
    assert!(service.settings.borrow().hook.is_empty());
    assert_eq!(service.state().dashboard, json!({}));
}

#[tokio::test]
async fn a_request_that_nobody_takes_is_withdrawn() {
    let dir = tempfile::tempdir().unwrap();
    let ask = |limit| exchange::send_request::<Value>(dir.path(), &"hello", limit);
    assert!(matches!(ask(PATIENCE).await, Err(ExchangeError::NotAccepted)));
    let requests = RequestDirectory::open(dir.path()).unwrap();
    requests.start_accepting().unwrap();
    assert!(matches!(ask(Duration::ZERO).await, Err(ExchangeError::NotAccepted)));
    assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1, "only the desk");
    let taken = async { drop(requests.next::<String>().await) };
    let (response, ()) = tokio::join!(biased; ask(Duration::from_millis(1)), taken);
    assert!(matches!(response, Err(ExchangeError::TimedOut)), "{response:?}");
}

#[test]
fn no_link_in_a_shared_directory_is_followed() {
    let dir = tempfile::tempdir().unwrap();
    let [target, link] = ["target", "link"].map(|name| dir.path().join(name));
    fs::write(&target, "mine").unwrap();
    std::os::unix::fs::symlink(&target, &link).unwrap();
    assert!(read_shared(&link).is_err());
    write_shared(&link, b"new").unwrap();
    assert_eq!(fs::read_to_string(&target).unwrap(), "mine");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]

    #[test]
    fn no_edits_bring_a_secret_to_another_server_or_into_view(
        edits in prop::collection::vec((0..7_usize, 0..7_usize), 1..5),
    ) {
        let paths = ["hook", "hook.a", "hook.b", "hook.a.server", "hook.a.token", "hook.b.token", "labels.a"];
        let hook = json!({"server": "other", "token": {"hidden": true}});
        let values = [
            Value::Null, json!("s"), json!("other"), json!({"hidden": true}), json!({"a": hook}),
            json!([{"hidden": true}]), hook,
        ];
        let edits: Vec<_> = edits.iter().map(|(at, value)| edit(paths[*at], values[*value].clone())).collect();
        let dashboard = json!({"hook": {"a": {"server": "s", "token": "hunter2"}}});
        if let Ok(after) = draft::edited::<HooksFile>(&dashboard, &edits) {
            let has_secret = after.to_string().contains("hunter2");
            prop_assert!(!has_secret || after["hook"]["a"]["server"] == "s", "{after}");
            prop_assert!(!secrets::hide::<HooksFile>(&after, &[]).to_string().contains("hunter2"));
        }
    }
}

/// Starts a service with `dashboard` as the text of the dashboard's file.
fn restarted(root: TempDir, dashboard: &str) -> Service {
    fs::create_dir_all(root.path().join("settings/rules")).unwrap();
    fs::write(root.path().join("settings/rules/rules.toml"), dashboard).unwrap();
    fs::write(root.path().join("own.toml"), "").unwrap();
    Service { settings: watch_in(root.path()), root }
}

#[tokio::test]
async fn a_missing_secret_turns_off_only_its_entry_until_it_is_entered() {
    let hook = "{ server = 's', token.hidden = true }";
    let service = restarted(
        TempDir::new().unwrap(),
        &format!("limit.cpu = 5\nhook.a = {hook}\nhook.b = {hook}"),
    );
    assert_eq!((service.limit("cpu"), service.settings.borrow().hook.len()), (Some(5), 0));
    service.set("hook.a.token", json!("t")).await.unwrap();
    assert_eq!(service.token(), "t");
    assert_eq!(
        service.state().warnings,
        ["b is off, as its token is missing; edit it and enter that"]
    );
    assert_eq!(service.state().dashboard["hook"]["b"]["token"]["is_missing"], true);
}

#[tokio::test]
async fn a_typo_disables_no_other_setting_after_a_restart() {
    let hook = "hook.a = { server = 's', token = 't' }";
    let mut root = TempDir::new().unwrap();
    // At first there is no earlier table.
    for (line, limit) in [
        ("limit.cpu = 'x'", None),
        ("limit.cpu = 5", Some(5)),
        ("limit.cpu =", Some(5)),
        ("limt.cpu = 6", Some(5)),
        ("limt.cpu = 7", Some(5)),
    ] {
        let service = restarted(root, &format!("{hook}\n{line}"));
        assert_eq!((&*service.token(), service.limit("cpu")), ("t", limit), "{line}");
        root = service.root;
    }
}

#[tokio::test]
async fn saving_works_after_the_directory_was_emptied() {
    let service = Service::start("");
    for file in fs::read_dir(service.dir()).unwrap() {
        fs::remove_file(file.unwrap().path()).unwrap();
    }
    eventually("the service is back", async || exchange::is_accepting_requests(&service.dir()))
        .await;
    service.set("limit.cpu", json!(5)).await.unwrap();
    assert_eq!(service.limit("cpu"), Some(5));
}

#[tokio::test]
async fn the_response_to_a_change_has_only_its_new_warnings() {
    let service = Service::start("");
    let change = service.set("labels.role", json!("db, zone=eu")).await.unwrap();
    assert!(change.warnings[0].contains("each label by itself"));
    assert!(service.set("labels.city", json!("Paris, Texas")).await.unwrap().warnings.is_empty());
    assert_eq!(service.state().warnings, change.warnings);
}

#[tokio::test]
async fn an_invalid_entry_leaves_the_others_of_its_list_active() {
    let service = restarted(TempDir::new().unwrap(), "route = [{a = 1}, {a = 'x'}, {a = 3}]");
    assert_eq!(json!(service.settings.borrow().route), json!([{"a": 1}, {"a": 3}]));
}

#[tokio::test]
async fn only_changes_of_the_same_entry_conflict() {
    let service = Service::start("");
    let replace = |entry, value| {
        let edits = vec![Edit { entry: Some(entry), ..edit("route", value) }];
        service.ask(Request::Change { by: "ada".into(), seen: Some(0), edits, part_of: None })
    };
    replace(json!({}), json!({"a": 1})).await.unwrap();
    replace(json!({}), json!({"b": 1})).await.unwrap();
    assert_eq!(
        replace(json!({"a": 1}), Value::Null).await.unwrap_err().kind,
        EditErrorKind::Conflict
    );
    service.undo(1).await.unwrap();
    assert_eq!(service.state().dashboard, json!({"route": [{"b": 1}]}));
}
