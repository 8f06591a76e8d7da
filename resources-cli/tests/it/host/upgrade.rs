//! Tests `resources host upgrade`, and the script that it serves.

use std::fs;
use std::future::ready;

use resources_core::bus::{Bus, Message};
use resources_core::test_support::{eventually, full_measure};
use resources_model::contract::TraceParent;

use super::adding::through_relay;
use super::test_host::TestHost;
use super::{Hub, fetched, keep_sending, start_and_read_command};
use crate::support::{ended, errors};

fn tracker_of(version: &str) -> String {
    format!("#!/bin/sh\necho resources-tracker {version}\n")
}

/// After the restart, sends a few samples without a version, as if from a spool, and then samples
/// with one.
async fn send_old_then_new(test_host: &TestHost, bus: &Bus, host: &str) {
    let mut measure = full_measure(host, 0);
    measure.system = None;
    let topic = format!("{host}.measure").parse().expect("a topic");
    let old = Message::json(topic, &measure, 0, TraceParent::begin()).expect("JSON");
    eventually("the restart", || ready(test_host.path("restarted").exists())).await;
    for _ in 0..3 {
        bus.publisher().publish_until_confirmed(&old).await.expect("a confirm");
    }
    keep_sending(bus, host).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_command_upgrades_several_hosts_directly_or_through_the_relay() {
    let hub = Hub::with_nats().await;
    let _analyzer = hub.analyzer().await;
    let (url, port, _dashboard) = hub.relay().await;
    fs::write(hub.path("tracker"), tracker_of("0.0.1")).expect("written");
    let machines = [("web-01", TestHost::new()), ("db-01", TestHost::new())];
    for (host, test_host) in &machines {
        let installer = hub.installer(&["add", host, "--print"], &hub.path("tls")).await;
        assert!(ended(test_host.run(&installer)).await.status.success());
    }
    let sent = full_measure("any", 0).system.and_then(|system| system.tracker_version);
    let version = sent.expect("the samples of tests have a version");
    let direct = hub.adding(&["upgrade"], &hub.path("tls"));
    let relayed = ["upgrade", "--via", &url, "--port", &port, "--tracker", &hub.path("tracker")];
    for (command, is_relayed) in [(direct, false), (hub.command(&relayed, &hub.path("tls")), true)]
    {
        let (mut upgrade, line) = start_and_read_command(command).await;
        for (host, test_host) in &machines {
            let run = async |version: &str, patience: &str| {
                fs::write(hub.path("tracker"), tracker_of(version)).expect("written");
                let script = if is_relayed {
                    through_relay(&hub, &line, "").await.0
                } else {
                    fetched(&line, "any-name").await
                };
                let tracker = test_host.tracker();
                let output = tokio::select! {
                    output = ended(test_host.run(&script.replace("patience=120", patience))) => output,
                    () = send_old_then_new(test_host, &tracker, host) => panic!("it sends without an end"),
                };
                tracker.close().await;
                output
            };
            let output = run("9.0.0", "patience=1").await;
            assert!(errors(&output).contains("rolled back"), "another version sends: {output:?}");
            let output = run(&version, "patience=120").await;
            assert!(output.status.success(), "{output:?}");
            let program = fs::read_to_string(test_host.path("usr/local/bin/resources-tracker"));
            assert_eq!(program.expect("a file"), tracker_of(&version));
            while upgrade.line().await != format!("{host} is now running {version}") {}
        }
        assert!(upgrade.terminate().await.0.success());
    }
}
