use clap::Parser;

use super::*;
use crate::hub::variables::{value_in, with_variables};

#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    args: SetupArgs,
}

/// The `.env` of a hub with RabbitMQ after running setup with these `flags`.
fn set_up(before: &str, flags: &[&str]) -> Result<String, Failure> {
    let settings = |name: &str| value_in(before, name).map(str::to_owned);
    let args = CommandLine::parse_from([&["setup"], flags].concat()).args;
    let dashboard = dashboard(&args, "hub.example.com".to_owned(), &settings)?;
    Ok(with_variables(before, &variables(&args, &dashboard, &settings)?))
}

fn sorted(text: &str) -> Vec<&str> {
    let mut lines: Vec<_> = text.lines().collect();
    lines.sort_unstable();
    lines
}

#[test]
fn a_new_hub_gets_https_and_sign_in_and_keeps_them() {
    let first = set_up("RESOURCES_HOST=nas\n", &[]).unwrap();
    assert_eq!(
        first,
        "RESOURCES_HOST=nas\n\
         RESOURCES_HUB_ADDRESS=hub.example.com\n\
         RESOURCES_HUB_URL=https://hub.example.com:8888/\n\
         RESOURCES_WEB_BIND=0.0.0.0\n\
         RESOURCES_WEB_PORT=8888\n\
         RESOURCES_LOGIN=required\n\
         RESOURCES_ALLOWED_HOST=hub.example.com\n\
         RESOURCES_TLS_CERTIFICATE=/etc/resources/tls/page/certificate.pem\n\
         RESOURCES_TLS_KEY=/etc/resources/tls/page/key.pem\n"
    );
    assert_eq!(sorted(&set_up(&first, &[]).unwrap()), sorted(&first));
}

#[test]
fn the_url_for_links_follows_each_setup() {
    let mut text = String::new();
    for (flags, url) in [
        (["--port", "8443"], "https://hub.example.com:8443/"),
        (["--base-path", "/monitor"], "https://hub.example.com:8443/monitor/"),
        (["--certificate", "proxy"], "https://hub.example.com/monitor/"),
    ] {
        text = set_up(&text, &flags).unwrap();
        assert_eq!(value_in(&text, HUB_URL), Some(url));
    }
}

#[test]
fn only_a_proxy_on_another_host_gets_a_published_port() {
    let access = |before: &str, flags: &[&str]| {
        let text = set_up(before, flags).unwrap();
        let [bind, proxy, key] = ["WEB_BIND", "TRUSTED_PROXY", "TLS_KEY"]
            .map(|name| value_in(&text, &format!("RESOURCES_{name}")).unwrap_or("-").to_owned());
        format!("{bind} {proxy} {}", if key == "-" { "http" } else { "https" })
    };
    let local = set_up(&set_up("", &[]).unwrap(), &["--certificate", "proxy"]).unwrap();
    assert_eq!(access(&local, &[]), "127.0.0.1 local-subnets http");
    assert_eq!(access(&local, &["--certificate", "hub"]), "0.0.0.0 - https");
    assert_eq!(access("RESOURCES_TRUSTED_PROXY=172.18.0.1", &[]), "127.0.0.1 local-subnets http");
    let remote = set_up(&local, &["--trusted-proxy", "192.0.2.7"]).unwrap();
    assert_eq!(access(&remote, &[]), "0.0.0.0 192.0.2.7 http");
    let flags = ["--trusted-proxy", "Local-Subnets"];
    assert_eq!(access(&remote, &flags), "127.0.0.1 local-subnets http");
}

#[test]
fn the_operators_address_port_and_relay_stay() {
    let before = "RESOURCES_WEB_BIND=10.8.0.1\nRESOURCES_WEB_PORT=8443\nRESOURCES_RELAY=own:1\n";
    let after = set_up(before, &[]).unwrap();
    assert!(before.lines().all(|line| after.lines().any(|kept| kept == line)), "{after}");
    assert!(!set_up(before, &["--no-relay"]).unwrap().contains("RELAY"));
    assert!(set_up("", &["--relay"]).unwrap().contains("RESOURCES_RELAY=rabbitmq:5671\n"));
    assert!(set_up("RESOURCES_RELAY=nats:4222", &[]).unwrap().contains("RELAY=rabbitmq:5671\n"));
    let with_nats = set_up("BROKER_TLS_ADDRESS=nats:4222", &["--relay"]).unwrap();
    assert!(with_nats.contains("RELAY=nats:4222\n"));
}

#[test]
fn flags_that_only_the_package_can_follow_are_refused_with_a_remedy() {
    for (flags, remedy) in
        [(&["--admin", "anna"], "in the dashboard"), (&["--certificate", "files"], "override.yml")]
    {
        let error = set_up("", flags).unwrap_err().to_string();
        assert!(error.contains(remedy), "{error}");
    }
}
