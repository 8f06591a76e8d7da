use clap::{CommandFactory as _, Parser};
use resources_web::HistoryStorage;

use super::*;

#[derive(Parser)]
struct Up {
    #[command(flatten)]
    args: UpArgs,
}

fn parsed(arguments: &[&str]) -> UpArgs {
    Up::try_parse_from([&["up"], arguments].concat()).unwrap().args
}

#[test]
fn an_unspecified_address_is_opened_on_this_host() {
    for (listen, opened) in [
        ("127.0.0.1:8888", "127.0.0.1:8888"),
        ("0.0.0.0:80", "127.0.0.1:80"),
        ("[::]:80", "[::1]:80"),
        ("192.0.2.7:80", "192.0.2.7:80"),
    ] {
        assert_eq!(reachable(listen.parse().unwrap()).to_string(), opened);
    }
}

#[test]
fn history_is_in_memory_unless_a_file_is_named() {
    assert_eq!(parsed(&[]).web.history.history, Some(HistoryStorage::Memory));
    let named = parsed(&["--history", "h.sqlite"]).web.history.history;
    assert_eq!(named, Some(HistoryStorage::File("h.sqlite".into())));
}

#[test]
fn the_state_of_alerts_follows_history_unless_a_file_or_a_broker_is_named() {
    for (arguments, expected) in [
        (&[][..], AUTO),
        (&["--state", "alerts.sqlite"], "alerts.sqlite"),
        (&["--broker-url", "memory:"], AUTO),
        (&["--broker", "amqp://b/"], "resources-observer.sqlite"),
        (&["--broker-url-file", "secret"], "resources-observer.sqlite"),
        (&["--broker-url", "amqp://b/", "--state", "memory"], "memory"),
    ] {
        let state = parsed(arguments).observer.state;
        assert_eq!(state.to_str(), Some(expected), "{arguments:?}");
    }
}

#[test]
fn the_settings_of_the_dashboard_last_when_a_directory_or_a_file_of_history_is_named() {
    for (arguments, expected) in [
        (&["--history", "data/h.sqlite"][..], "data/settings"),
        (&["--history", "data/h.sqlite", "--settings-dir", "mine"], "mine"),
    ] {
        let dirs = Directories::new(&parsed(arguments).web).unwrap();
        assert_eq!(dirs.settings().settings_dir, Some(expected.into()));
        assert!(dirs.note().contains(expected), "{}", dirs.note());
    }

    let dirs = Directories::new(&parsed(&[]).web).unwrap();
    let temporary = dirs.settings().settings_dir.unwrap();
    std::fs::create_dir(&temporary).unwrap();
    assert!(dirs.note().contains("lost"), "{}", dirs.note());
    drop(dirs);
    assert!(!temporary.exists());
}

#[test]
fn the_bus_stays_in_this_process_unless_a_broker_is_named() {
    assert_eq!(parsed(&[]).bus.broker_url, "memory:");
    assert_eq!(parsed(&["--broker", "amqp://b/"]).bus.broker_url, "amqp://b/");
    assert_eq!(parsed(&["--broker-url", "amqp://b/"]).bus.broker_url, "amqp://b/");
}

#[test]
fn the_dashboard_can_add_hosts_only_when_a_command_is_named() {
    assert_eq!(parsed(&[]).web.add_host_command, "");
    assert_eq!(parsed(&["--add-host-command", "add"]).web.add_host_command, "add");
}

#[test]
fn settings_of_a_fleet_are_not_read_from_the_environment() {
    let command = Up::command();
    for id in
        ["broker_url", "broker_url_file", "rules", "state", "add_host_command", "settings_dir"]
    {
        let argument = command.get_arguments().find(|argument| argument.get_id() == id);
        assert_eq!(argument.unwrap().get_env(), None, "{id}");
    }
}

#[tokio::test]
async fn no_checker_runs_beside_one_that_is_named_or_has_results() {
    let installed = tempfile::tempdir().unwrap();
    let runs_own = |arguments: &[&str]| {
        let args = parsed(arguments);
        let dirs = Directories::new(&args.web).unwrap();
        open_checker(&args, &dirs, installed.path()).unwrap().is_some()
    };
    assert!(runs_own(&[]));
    assert!(!runs_own(&["--checker-dir", checks::DEFAULT_DIR]));
    std::fs::write(installed.path().join(checks::FILE), "{}").unwrap();
    assert!(!runs_own(&[]));
}
