//! Tests how the dashboard's rules are joined with the operator's.

use resources_core::service::reload::{Format as _, Source};
use resources_model::contract::Labels;
use resources_rules::Rules;
use resources_service::editing::{
    EditError, EditResponse, Editable as _, SettingsDir, watch_settings,
};
use serde_json::Value;

use super::RulesFile;
use crate::notifications::ActiveConfig;

const PHONE: &str = "reaction.phone = { type = 'ntfy', url = 'http://127.0.0.1:1/topic' }\n";

fn try_join(operator: &str, dashboard: &str) -> Result<ActiveConfig, EditError> {
    let both = RulesFile.join(operator.parse().unwrap(), dashboard.parse().unwrap())?;
    let parsed = RulesFile.parse("r.toml", &toml::to_string(&both).unwrap());
    parsed.map_err(|failure| EditError::at(&["parser"], failure))
}

/// The explanation of the rules and notifications of the host `web`.
fn explained(operator: &str, dashboard: &str) -> String {
    let ActiveConfig { rules, channels } = try_join(operator, dashboard).unwrap();
    let (host, labels) = ("web".parse().unwrap(), Labels::default());
    let about_rules = rules.explain_host(&host, &labels);
    let (_, about_rules) = about_rules.split_once('\n').unwrap();
    about_rules.to_owned() + &channels.unwrap().explain_host_with(&host, &labels, &rules)
}

#[test]
fn a_key_of_the_dashboard_replaces_the_operators_under_any_of_its_names() {
    for (operator, dashboard, expected) in [
        (
            "cpu = { raise = 95, clear = 90, hold = '9m' }",
            "cpu.raise = 70",
            "cpu = { raise = 70, hold = '9m' }",
        ),
        ("metrics.cpu = { raise = 95, clear = 90 }", "cpu.raise = 70", "cpu.raise = 70"),
        (
            "cpu = { raise = 95, hold = '9m' }",
            "cpu.hold = '1m'",
            "cpu = { raise = 95, hold = '1m' }",
        ),
        ("metrics.'disk:/var'.raise = 95", "disks.'/var'.raise = 70", "disks.'/var'.raise = 70"),
        ("metrics.cpu_iowait.enabled = false", "iowait.enabled = true", "iowait.enabled = true"),
        ("states.service.hold = '9m'", "services.hold = '2m'", "services.hold = '2m'"),
        (
            "events.x = { at = '03:00', days = 'mon' }",
            "events.x.every = '1h'",
            "events.x.every = '1h'",
        ),
        ("depends_on.host = 'a'", "depends_on.check = 'b'", "depends_on.check = 'b'"),
        ("quiet = [{ from = '01:00', to = '02:00' }]", "quiet = []", "quiet = []"),
    ] {
        for table in ["[default]", "[host.web]"] {
            let [operator, dashboard, expected] =
                [operator, dashboard, expected].map(|it| format!("{table}\n{it}"));
            let joined = explained(&operator, &dashboard);
            // A pattern under `metrics` that is left without keys still gets a line.
            let expected = explained(&expected, "");
            assert!(
                expected.lines().all(|line| joined.contains(line)),
                "{dashboard}:\n{joined}\n{expected}"
            );
            assert_ne!(joined, explained(&operator, ""), "{dashboard}");
        }
    }
}

#[test]
fn a_narrower_scope_of_the_operator_wins_and_the_groups_of_the_dashboard_come_last() {
    let raise = |percent: u8| explained(&format!("default.cpu.raise = {percent}"), "");
    let group = |percent: u8| format!("group = [{{ hosts = '*', rules.cpu.raise = {percent} }}]");
    assert_eq!(explained(&group(60), "default.cpu.raise = 70"), raise(60));
    assert_eq!(explained(&group(60), &group(70)), raise(70));
    assert_eq!(explained(&group(60), "group = []"), raise(60));
    assert_eq!(explained("host.web.cpu.raise = 50", &group(70)), raise(50));
}

#[test]
fn the_routes_of_both_files_leave_each_other_alone() {
    let operator = "reaction.ops.type = 'log'\nroute = [{ to = ['ops'], stop = true }]";
    let both = explained(operator, &format!("{PHONE}route = [{{ to = ['phone'] }}]"));
    assert!(both.contains("phone, grouped for 30s; ops, grouped for 30s"), "{both}");
    assert_eq!(explained(operator, "route = []"), explained(operator, ""));
}

#[test]
fn the_dashboard_cannot_reach_into_the_hub_or_the_operators_notifications() {
    let operator = "reaction.ops.type = 'log'";
    let hook = "reaction.a = { type = 'webhook', url = 'http://127.0.0.1:1/', template";
    for (dashboard, field) in [
        ("heartbeat = ['http://127.0.0.1:1/']", "heartbeat"),
        ("pipeline.enabled = false", "pipeline"),
        ("default = []", "default"),
        ("reaction.ops.rate = '1/day'", "reaction.ops"),
        ("reaction.a = { type = 'EXEC', command = ['/bin/true'] }", "reaction.a.type"),
        ("reaction.a = { type = 'publish', key = 'a' }", "reaction.a.type"),
        (format!("{hook} = '{{{{ env.PATH }}}}' }}").as_str(), "reaction.a.template"),
        (
            "reaction.a = { type = 'gotify', url = 'http://127.0.0.1:1/', token = ['PATH'] }",
            "parser",
        ),
        ("route = [{ to = ['ops'] }]", "route.0.to"),
        ("route = [['kind=silent', ['ops'], '0s', true]]", "route"),
        (format!("{PHONE}route = [{{ to = ['phone'], stop = true }}]").as_str(), "route.0.stop"),
    ] {
        assert_eq!(
            try_join(operator, dashboard).expect_err(dashboard).field.join("."),
            field,
            "{dashboard}"
        );
    }
}

#[test]
fn a_name_clash_with_the_operator_removes_only_that_channel() {
    let dashboard = format!(
        "{PHONE}reaction.ops.type = 'log'\nroute = [{{ to = ['ops'] }}, {{ to = ['ops', 'phone'] }}]"
    );
    let mut dashboard = dashboard.parse().unwrap();
    RulesFile::remove_conflicts(&"reaction.ops.type = 'log'".parse().unwrap(), &mut dashboard);
    assert_eq!(
        dashboard,
        format!("{PHONE}route = [{{ to = ['phone'] }}]").parse::<toml::Table>().unwrap()
    );
}

#[test]
fn secrets_of_all_kinds_are_hidden_and_a_hint_has_only_the_server() {
    let is_secret = |path: &str| RulesFile::is_secret(&path.split('.').collect::<Vec<_>>());
    let keys = "url proxy token key user password secret template command headers.A secrets.a env.A \
                oauth.client_secret oauth.token_url";
    for key in keys.split_whitespace() {
        assert!(is_secret(&format!("reaction.a.{key}")), "{key}");
    }
    assert!(is_secret("heartbeat.url") && is_secret("page_url") && !is_secret("reaction.a.type"));
    let url = "https://me:word@chat.example.com:8443/hook/key?key=1";
    let hint = |key| RulesFile::hint(&["reaction", "a", key], url, &Value::Null).map(|it| it.text);
    assert_eq!(hint("url").as_deref(), Some("https://chat.example.com:8443"));
    assert_eq!(hint("token"), None);
}

#[tokio::test]
async fn a_test_from_the_dashboard_runs_no_program_of_the_operator() {
    let operator =
        "reaction.run = { type = 'exec', command = ['/bin/sh'] }\nreaction.note.type = 'log'";
    let trial = |name| RulesFile.trial(try_join(operator, "").unwrap(), name);
    assert!(trial("run").err().unwrap().reason.contains("cannot run a program"));
    assert!(trial("none").is_err());
    assert_eq!(trial("note").unwrap().await, EditResponse::Tried(Ok("it is in the log".into())));
}

#[test]
fn the_dashboard_sets_the_heartbeat_unless_the_operator_has_one() {
    let heartbeat = "heartbeat.url = 'http://127.0.0.1:1/key'";
    let explained = try_join("", heartbeat).unwrap().channels.unwrap().explain();
    assert!(explained.contains("Heartbeat to http://127.0.0.1:1 every 1m"), "{explained}");
    let proxy = "heartbeat.proxy = 'http://127.0.0.1:2/'";
    assert_eq!(try_join(heartbeat, proxy).unwrap_err().field, ["heartbeat"]);
    assert!(RulesFile::is_address(&["heartbeat", "proxy"]));
    assert!(!RulesFile::is_address(&["heartbeat", "every"]));

    let mut dashboard = format!("{PHONE}{heartbeat}").parse().unwrap();
    RulesFile::remove_conflicts(&heartbeat.parse().unwrap(), &mut dashboard);
    assert_eq!(dashboard, PHONE.parse::<toml::Table>().unwrap());
}

#[tokio::test]
async fn a_heartbeat_to_a_job_of_the_same_hub_is_a_warning_and_fails_its_test() {
    let job = "job.self = { token = 'token-of-the-job', every = '1m' }";
    for (path, is_own) in [
        ("ping/token-of-the-job", true),
        ("a/api/push/token-of-the-job?status=up", true),
        ("ping/token-of-another", false),
    ] {
        let settings =
            try_join(job, &format!("heartbeat.url = 'http://127.0.0.1:1/{path}'")).unwrap();
        let warnings = RulesFile::warnings(&settings).concat();
        let response = RulesFile.trial(settings, "[heartbeat]").unwrap().await;
        let EditResponse::Tried(Err(error)) = response else { panic!("{response:?}") };
        for text in [warnings, error] {
            assert!(text.contains("own job self") == is_own && !text.contains("token-"), "{text}");
        }
    }
}

/// The keys of a channel type, taken from the parser's error about an unknown key.
fn known_keys(kind: &str) -> Vec<String> {
    let text = format!("reaction.a = {{ type = '{kind}', zzz = 1 }}");
    let reason = try_join("", &text).unwrap_err().reason;
    reason.split('`').skip(3).step_by(2).map(str::to_owned).collect()
}

/// The dashboard makes its forms from `services.json`.
#[test]
fn the_forms_of_the_dashboard_have_every_service_with_its_keys() {
    // Rare keys that only files and the API set.
    const NO_FIELD: &str = "log_lines summary summary_at \
    headers secrets oauth proxy timeout hello subject body rate retry_for \
                            parallel list per_alert priority";
    let file =
        concat!(env!("CARGO_MANIFEST_DIR"), "/../static/src/lib/notifications/services.json");
    let services: Vec<Value> = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    let mut offered: Vec<_> = services.iter().map(|it| it["type"].as_str().unwrap()).collect();
    offered.extend(["exec", "publish", "log"]);
    offered.sort_unstable();
    let reason = try_join("", "reaction.a = {}").unwrap_err().reason;
    let mut types: Vec<_> = reason.split('"').skip(1).step_by(2).collect();
    types.sort_unstable();
    assert_eq!(offered, types);
    for service in &services {
        let (kind, fields) =
            (service["type"].as_str().unwrap(), service["fields"].as_array().unwrap());
        let key = |field: &Value| field["key"].as_str().unwrap().to_owned();
        let is_required = |field: &&Value| field["optional"] != true;
        let is_good = |fields: Vec<&Value>| {
            let lines = fields.into_iter().map(|it| format!("{} = {}\n", key(it), it["example"]));
            try_join("", &format!("[reaction.a]\ntype = '{kind}'\n{}", lines.collect::<String>()))
        };
        is_good(fields.iter().collect()).expect(kind);
        is_good(fields.iter().filter(is_required).collect()).expect(kind);
        for field in fields {
            let is_secret = RulesFile::is_secret(&["reaction", "a", key(field).as_str()]);
            assert_eq!(field["secret"] == true, is_secret, "{kind}: {field}");
            let others = fields.iter().filter(|other| *other != field).collect();
            assert!(!is_required(&field) || is_good(others).is_err(), "{kind} needs no {field}");
        }
        let known = known_keys(kind);
        assert!(known.len() > 5, "{kind}: {known:?}");
        for name in known {
            let has_field = fields.iter().any(|field| key(field) == name);
            assert!(
                has_field || NO_FIELD.split_whitespace().any(|it| it == name),
                "{kind}: {name}"
            );
        }
    }
}

#[tokio::test]
async fn a_stored_setting_over_a_limit_is_left_out_and_stops_no_start() {
    let deep = format!("{}b{}", "{a,".repeat(3_200), "}".repeat(3_200));
    let text = format!(
        "default.cpu.raise = 12\ndefault.metrics.'container:{deep}:cpu'.raise = 1\n\
         group = [{{ hosts = 'a', rules.repeat = '2h' }}, {{ hosts = '{deep}', rules.repeat = '3h' }}]\n\
         reaction.chat = {{ type = 'webhook', url = 'http://chat.test', template = '{{{{ {}1 }}}}' }}",
        "1 + ".repeat(20_000)
    );
    let root = tempfile::tempdir().unwrap();
    let file = root.path().join("rules.toml");
    for settings_dir in [None, Some(root.path().join("settings"))] {
        let dir = SettingsDir { settings_dir };
        let start = |text: &str| {
            std::fs::write(&file, text).unwrap();
            watch_settings(RulesFile, Some(Source::new(&file)), &dir)
        };
        assert!(start("default.cpu.rise = 12").is_err(), "other errors still stop it");
        let settings = start(&text).unwrap();
        let active = settings.borrow().rules.explain();
        assert!(active.contains("12%") && active.contains("Hosts a,"), "{active}");
        assert!(!active.contains("{a,") && settings.borrow().channels.is_some(), "{active}");
        let errors = resources_service::config_errors().borrow().clone();
        let causes: Vec<_> = errors.iter().filter_map(|error| error.cause.as_deref()).collect();
        assert!(causes.iter().any(|cause| cause.contains("limit of 4096 bytes")), "{causes:?}");
    }
}

#[test]
fn a_text_as_deep_as_toml_allows_is_refused_wherever_it_is_read() {
    let key = ["a"; 79].join(".");
    let text = format!("{}b = 1{}", format!("{key} = {{ ").repeat(79), "}".repeat(79));
    assert!(super::named_files(&text).is_empty());
    let error = Rules::parse("rules.toml", &text).unwrap_err().to_string();
    assert!(error.contains("limit of 100 levels"), "{error}");
}

#[test]
fn the_dashboard_has_a_limited_number_of_channels_and_routes() {
    let channels: String = (0..201).map(|n| PHONE.replace("phone", &format!("c{n}"))).collect();
    let routes = PHONE.to_owned() + &"[[route]]\nto = ['phone']\n".repeat(1_001);
    for (dashboard, expected) in [(channels, "200 notification"), (routes, "1000 routes")] {
        let error = try_join("", &dashboard).err().unwrap();
        assert!(error.reason.contains(expected), "{error:?}");
    }
}

#[tokio::test]
async fn a_template_that_an_earlier_version_accepted_turns_off_no_channel() {
    let template = format!("{{{{ {}1 }}}}", "1 + ".repeat(20_000));
    let text = format!(
        "{PHONE}reaction.chat = {{ type = 'webhook', url = 'http://chat.test', template = '{template}' }}"
    );
    let root = tempfile::tempdir().unwrap();
    let (mut source, copy) =
        (Source::new(root.path().join("rules.toml")), root.path().join("copy"));
    std::fs::write(&source.path, &text).unwrap();
    std::fs::write(&copy, format!("# The last good text of {:?}\n{text}", source.path)).unwrap();
    source.copy = Some(copy);
    assert!(source.watch(RulesFile).unwrap().borrow().channels.is_some());
}
