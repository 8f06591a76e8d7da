use clap::Parser;
use serde_json::{Value, json};

use super::*;

#[derive(Parser)]
struct Flags {
    #[command(flatten)]
    args: InstallArgs,
}

fn plan(
    options: Value,
    via: Option<&str>,
    addresses: Addresses<'_>,
    flags: &[&str],
) -> Result<Plan, HostRequestError> {
    let operator_args = Flags::parse_from([&["serve"], flags].concat()).args;
    Plan::new(&serde_json::from_value(options).unwrap(), via, addresses, &operator_args)
}

fn wrong_field(options: Value, via: Option<&str>, flags: &[&str]) -> String {
    match plan(options, via, Addresses::default(), flags) {
        Err(HostRequestError::Invalid { field, .. }) => field,
        other => panic!("{other:?}"),
    }
}

#[test]
fn the_address_is_the_typed_one_then_the_hubs_then_the_browsers_then_the_last_one() {
    let address = |options, addresses| plan(options, None, addresses, &[]).unwrap().args.address;
    let last = Addresses { from_last_host: Some("last"), ..Addresses::default() };
    let browser = Addresses { from_browser: Some("browser"), ..last };
    let known = Addresses { is_known_to_hub: true, ..browser };
    assert_eq!(address(json!({"address": " Typed "}), known).as_deref(), Some("typed"));
    assert_eq!(address(json!({}), known), None, "`host add` finds it");
    assert_eq!(address(json!({}), browser).as_deref(), Some("browser"));
    assert_eq!(address(json!({}), last).as_deref(), Some("last"));
    let odd = Addresses { from_browser: Some("a_b"), ..Addresses::default() };
    assert_eq!(address(json!({}), odd), None);
}

#[test]
fn an_address_is_only_a_name_or_an_ip_address() {
    let long = "a".repeat(64);
    for text in ["", "-o", "a..b", "hub:1", "a/b", "$(id)", "a'b", "10.1", "0.0.0.0", "::", &long] {
        assert_eq!(wrong_field(json!({"address": text}), None, &[]), "address", "{text}");
    }
    for via in ["http://hub", "https://a:b@hub", "https://hub/'", "https://-o", "file:///etc"] {
        assert_eq!(wrong_field(json!({}), Some(via), &[]), "address", "{via}");
    }
    for text in ["hub", "1a.example.com", "192.0.2.1", "[2001:db8::1]"] {
        assert!(strict_address(text).is_ok(), "{text}");
    }
}

#[test]
fn no_accepted_address_has_a_character_that_a_shell_reads() {
    let (mut random, mut accepted) = (fastrand::Rng::with_seed(30), 0);
    let characters: Vec<char> = "abf019.-:[]%_ '\"$`;/\\\nä".chars().collect();
    for _ in 0..20_000 {
        let length = random.usize(..7);
        let text: String =
            (0..length).map(|_| characters[random.usize(..characters.len())]).collect();
        let Ok(address) = strict_address(&text) else { continue };
        accepted += 1;
        let is_plain = |one: char| one.is_ascii_alphanumeric() || "-.:".contains(one);
        assert!(address.chars().all(is_plain) && !address.starts_with('-'), "{text:?}");
    }
    assert!(accepted > 100, "{accepted}");
}

#[test]
fn the_operators_relay_and_its_headers_go_to_no_other_address() {
    let flags = ["--via", "https://own", "--via-headers", "/headers", "--no-inspector"];
    let options = json!({"no_inspector": false});
    let args = plan(options, Some("https://other"), Addresses::default(), &flags).unwrap().args;
    assert_eq!(args.via.unwrap().host(), "own");
    assert!(args.no_inspector);
    assert_eq!(wrong_field(json!({"address": "other"}), None, &flags), "address");
}

#[test]
fn switches_that_do_not_fit_the_names_are_refused() {
    for (options, field) in [
        (json!({"former_host": "a"}), "host"),
        (json!({"former_host": "a", "host": "a"}), "host"),
        (json!({"replace": true}), "host"),
        (json!({"former_host": "a", "host": "b", "replace": true}), "replace"),
        (json!({"host": "a", "merge": true}), "merge"),
    ] {
        assert_eq!(wrong_field(options, None, &[]), field);
    }
    assert!(
        serde_json::from_value::<NewInstallCommand>(json!({"tracker": "/etc/shadow"})).is_err()
    );
    assert!(check_by("Ada (SSO)").is_ok() && check_by("a\nb").is_err() && check_by("").is_err());
}

#[test]
fn an_upgrade_accepts_only_an_address_and_the_relay() {
    let options = json!({"upgrade": true, "address": "hub", "relay": false});
    assert!(plan(options, None, Addresses::default(), &["--checker"]).unwrap().is_upgrade);
    for options in
        [json!({"upgrade": true, "host": "a"}), json!({"upgrade": true, "checker": true})]
    {
        assert_eq!(wrong_field(options, None, &[]), "upgrade");
    }
}
