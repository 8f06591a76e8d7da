//! Tests credentials that may not write to the rejected queue. A notification that cannot be
//! rejected must affect only its own channel.

use resources_core::bus::Source;
use resources_core::test_support::{VirtualHost, eventually, in_time, open_bus};
use resources_model::contract::{AlertState, Kind, TraceParent};

use crate::notifications::{alert, has_started, publish, silence_channel_alerts};
use crate::receivers::Web;

#[tokio::test(flavor = "multi_thread")]
async fn a_notification_that_cannot_be_rejected_delays_no_other_channel() {
    let broker = VirtualHost::new();
    let bus = open_bus(&broker.url(), "resources");
    let mut alerts = bus.subscribe(
        Source::Patterns(vec!["#.alert".parse().expect("a pattern")]),
        10.try_into().expect("not zero"),
    );
    assert!(in_time("the exchange is there", alerts.ready()).await);
    // The permissions are those of `docs/internals/brokers.md` without the rejected queue. The user
    // may declare what is missing.
    let observer = broker.add_user([".*", r"^resources(\.(analyses|alerts))?$", ".*"]);
    let mut web = Web::start().await;
    let dir = tempfile::tempdir().expect("a folder");
    let file = |name: &str| dir.path().join(name);
    let rules = format!(
        "[reaction.broken]\ntype = \"webhook\"\nurl = \"http://{0}/unwanted\"\n\
         [reaction.fine]\ntype = \"webhook\"\nurl = \"http://{0}/fine\"\nrate = \"off\"\n\
         [[route]]\nto = [\"broken\", \"fine\"]\ngroup = \"0s\"\n",
        web.address
    );
    std::fs::write(file("rules.toml"), rules).expect("a file");
    let _program = tokio::process::Command::new(env!("CARGO_BIN_EXE_resources-observer"))
        .args(["--broker-url", &broker.url_of(&observer, "secret"), "--log", "warn"])
        .arg("--rules")
        .arg(file("rules.toml"))
        .arg("--state")
        .arg(file("state.sqlite"))
        .env_clear()
        .kill_on_drop(true)
        .spawn()
        .expect("the program starts");
    let state = file("state.sqlite.reactions");
    eventually("it has started", async || has_started(&state)).await;
    silence_channel_alerts(&bus).await;
    for number in 0..5 {
        let one = alert(&format!("{number}"), &format!("host-{number}"), AlertState::Raised);
        publish(&bus.publisher(), &one.host, Kind::Alert, &one, TraceParent::begin()).await;
        loop {
            let call = web.next().await;
            if call.path == "/fine" {
                assert_eq!(call.body()["alerts"][0]["id"], number.to_string());
                break;
            }
        }
    }
    bus.close().await;
}
