use proptest::prelude::*;

use super::*;

const TOKEN: &str = "4c1f09aa4c1f09aa4c1f09aa4c1f09aa4c1f09aa4c1f09aa4c1f09aa4c1f09aa";
const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMG+ByqGSM49\n-----END PRIVATE KEY-----";

fn shown(value: &str) -> String {
    Secrets::likely([value]).hide(&format!("{value} or {value:?}"))
}

fn checked(flag: &'static str, kind: &'static str, value: &str) -> Result<(), String> {
    let option = Arg::new(flag).long(flag).value_name(kind);
    let command = Command::new("tool").subcommand(Command::new("run").arg(option));
    let matches = command.clone().get_matches_from(["tool", "run", &format!("--{flag}={value}")]);
    check_options(&command, &matches)
}

#[test]
fn credentials_keys_tokens_and_passwords_are_hidden() {
    for (value, expected) in [
        ("amqp://hub:s3\"cr@t@broker/%2f", "amqp://***@broker/%2f"),
        ("nats://swordfish@broker", "nats://***@broker"),
        ("hub:swordfish@broker", "***@broker"),
        ("https://chat.example.com/hooks/T01/x9Kq2LmPz", "https://chat.example.com/***"),
        ("https://push.example.com/message?token=abc", "https://push.example.com/***"),
        ("0b1e8f6a-52c4-4d0e-9a77-3f2b6c1d9e05", "***"),
        ("Zq7secret9X", "***"),
        (TOKEN, "***"),
        (KEY, "***"),
    ] {
        assert_eq!(shown(value), format!("{expected} or {expected:?}"));
    }
}

#[test]
fn ordinary_values_are_shown() {
    for value in [
        "ada@example.com",
        "2027-01-31T18:00:00z",
        "Rules2026.toml",
        "role=Database01",
        "resource=service:getty@tty1.service",
        "http://dashboard.example.com:8888/monitor/",
        "ip-10-0-12-134.eu-central-1.compute.internal",
        "/var/lib/docker/volumes/4c1f09aa4c1f09aa4c1f09aa4c1f09aa/users.sqlite",
    ] {
        assert_eq!(shown(value), format!("{value} or {value:?}"));
    }
}

#[test]
fn a_password_is_hidden_where_an_error_quotes_one_element_of_a_list() {
    let secrets = Secrets::certain(["amqp://hub:first,second@broker"]);
    assert_eq!(secrets.hide("'amqp://hub:first' is no name"), "'amqp://hub:***' is no name");
    let secrets = Secrets::certain(["hub:alpha,bravo charlie delta,echo@h:5672"]);
    assert_eq!(
        secrets.hide("the hub's \"bravo charlie delta\" is"),
        "the hub's \"*** *** ***\" is"
    );
    for piece in ["bravo's charlie", "bravo' charlie", "'bravo' charlie", "bravo\" charlie"] {
        let secrets = Secrets::certain([&*format!("hub:alpha,{piece},echo@h:5672")]);
        let shown = secrets.hide(&format!("'{piece}' or {piece:?} is no name"));
        assert!(!shown.contains("bravo") && !shown.contains("charlie"), "{shown}");
    }
}

#[test]
fn advice_stays_whole_where_a_secret_has_its_words() {
    let advice = "`url`: the check's TLS mode is unknown; write sslmode=disable, require or \
                  verify-full, or enter it as `password`; did you mean postgres://db.example.com:1?";
    for value in [
        "postgres://u:password@h/d?sslmode=requir&channel_binding=require",
        "postgres://h?sslmode=disabl",
        "postgre://postgres:postgres@h",
        "postgres://u:example@a,b",
        "mysql://u:check-mode,write@h/url?ssl-mode=VERIFY_FULL",
    ] {
        assert_eq!(Secrets::likely([value]).hide(advice), advice);
    }
}

#[test]
fn an_option_with_a_misplaced_secret_is_refused_without_it() {
    for (flag, kind, value) in [
        ("broker-url-file", "FILE", "amqp://hub:swordfish@broker"),
        ("broker-url-file", "FILE", "hub:swordfish@broker.example.com"),
        ("history", "off|memory|PATH", "amqp://hub:sword/fish@broker"),
        ("history", "off|memory|PATH", "hub:swordfish@broker:5672"),
        ("history", "off|memory|PATH", "postgresql://db/metrics?password=swordfish"),
        ("users", "PATH", TOKEN),
        ("rules", "FILE", "https://ntfy.example.com/swordfish"),
        ("spool-dir", "FOLDER", KEY),
        ("token-file", "PATH", TOKEN),
        ("tls-key", "PATH", KEY),
        ("password-file", "PATH", "swordfish"),
        ("disks-include", "PATTERN", "nats://swordfish@broker"),
    ] {
        let error = checked(flag, kind, value).unwrap_err();
        assert!(error.starts_with(&format!("--{flag} ")) && !error.contains(value), "{error}");
    }
}

#[test]
fn a_value_that_only_looks_like_a_secret_is_not_refused() {
    let balancer = "https://a1b2c3d4e5f6a7b8c9d0e1f2a3b4c5d6-123456789.eu-west-1.elb.amazonaws.com";
    for (flag, kind, value) in [
        ("allowed-origin", "ORIGIN", balancer),
        ("allowed-origin", "ORIGIN", "https://monitoringdashboard01.example.com"),
        ("allowed-origin", "ORIGIN", "https://a.example.com,https://Dashboard01.example.com"),
        ("host", "NAME", TOKEN),
        ("label", "NAME=VALUE", "runbook=https://ada@wiki.example.com/x9Kq2LmPz?page=1"),
        ("add-host-command", "COMMAND", "ssh://root@hub"),
        ("otlp-endpoint", "URL", balancer),
        ("base-path", "PATH", "/0b1e8f6a-52c4-4d0e-9a77-3f2b6c1d9e05"),
        ("spool-dir", "FOLDER", TOKEN),
        ("state", "FILE", "pods/0b1e8f6a-52c4-4d0e-9a77-3f2b6c1d9e05/state"),
        ("health-file", "FILE", "tmp.4c1f09aa4c1f09aa4c1f09aa/healthy"),
        ("history", "off|memory|PATH", "pool@2027-01-31T18:00/history.sqlite"),
        ("history", "off|memory|PATH", "file:///var/lib/missing/history.sqlite"),
        ("rules", "FILE", "/nix/store/b6gvzjyb2pg0kjfwrjmg1vfhh54ad73z-rules"),
        ("broker-url", "URL", "amqp://hub:swordfish@broker"),
        ("token-file", "PATH", "/run/missing/token"),
        ("tls-key", "PATH", "key.pem"),
        ("history", "off|memory|PATH", "new"),
        ("allowed-origin", "ORIGIN", "https://dashboard.example.com"),
    ] {
        assert_eq!(checked(flag, kind, value), Ok(()), "{flag}");
    }
}

#[test]
fn help_shows_no_value_of_a_variable() {
    let inner = Command::new("run").arg(Arg::new("path").long("path").env("PATH"));
    let command = without_values_in_help(Command::new("tool").subcommand(inner));
    let help = command.try_get_matches_from(["tool", "run", "--help"]).unwrap_err().to_string();
    assert!(help.contains("[env: PATH]"), "{help}");
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_password_of_a_url_is_shown(before in "\\PC{0,8}", after in "\\PC{0,8}") {
        let shown = shown(&format!("amqp://hub:{before}swordfish{after}@broker/%2f"));
        prop_assert!(!shown.contains("swordfish"), "{shown}");
    }
}
