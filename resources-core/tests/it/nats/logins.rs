//! Tests authentication with passwords, tokens and certificates, and the documented permissions.

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{Bus, LinkState, PublishError, Source, Start, TlsFiles};
use resources_core::test_support::{Nats, bus_config, in_time, open_bus};

use super::{failure, refusal};
use crate::bus_suite::{bodies, message, named, publish, subscribed};
use crate::tls::{ca, signed};

/// A server with the users of the documentation.
fn documented_server() -> Nats {
    let page = include_str!("../../../../docs/internals/brokers.md");
    let config =
        page.split("```text\nauthorization").nth(1).and_then(|rest| rest.split("```").next());
    Nats::start_with(&format!("authorization{}", config.unwrap()))
}

fn bus_of(server: &Nats, user: &str) -> Bus {
    open_bus(&server.url_of(user, "CHANGE-ME"), "resources")
}

#[tokio::test]
async fn the_documented_permissions_suffice() {
    let server = documented_server();
    let [hub, backup] = ["hub", "backup"].map(|user| bus_of(&server, user));
    drop(subscribed(&hub, named("observer", &["#.backup.done"])).await);
    publish(&hub, "web.measure", "1").await;
    publish(&hub, "web.analysis", "2").await;
    publish(&backup, "db-1.backup.done", "3").await;
    let sources =
        [Source::Measures, Source::Analyses(Start::First), named("observer", &["#.backup.done"])];
    for (source, body) in sources.into_iter().zip(["1", "2", "3"]) {
        assert_eq!(bodies(&mut subscribed(&hub, source).await, 1).await, [body]);
    }
    tokio::join!(hub.close(), backup.close());
}

#[tokio::test]
async fn a_refusal_reaches_its_publisher_and_the_link_stays_up() {
    let server = documented_server();
    let [hub, backup] = ["hub", "backup"].map(|user| bus_of(&server, user));
    let _listener = subscribed(&hub, named("observer", &["#.backup.done"])).await;
    let publisher = backup.isolated_publisher();
    let [own, other, alert] =
        ["db-1.backup.done", "db-2.backup.done", "db-1.alert"].map(|key| message(key, "{}"));
    let (other, own, alert) =
        tokio::join!(publisher.publish(&other), publisher.publish(&own), publisher.publish(&alert));
    own.unwrap();
    for (outcome, subject) in [(other, "`db-2.backup.done`"), (alert, "`resources.alert.db-1`")] {
        assert!(
            matches!(&outcome, Err(PublishError::Refused(words)) if words.contains(subject)),
            "{outcome:?}"
        );
    }
    assert!(publisher.link().borrow().state.is_up());
    tokio::join!(hub.close(), backup.close());
}

const TRACKERS: &str = r#"authorization { users: [
    { user: hub, password: CHANGE-ME }
    { user: deaf, password: CHANGE-ME, permissions: { subscribe: "_INBOX.>" } }
    { user: tracker-web, password: CHANGE-ME,
      permissions: { publish: "resources.measure.web", subscribe: "_INBOX_tracker-web.>" } }
] }"#;

#[tokio::test]
async fn a_tracker_learns_of_a_missing_stream_and_of_a_key_that_is_not_its_own() {
    let server = Nats::start_with(TRACKERS);
    let [hub, tracker] = ["hub", "tracker-web"].map(|user| bus_of(&server, user));
    let publisher = tracker.publisher();
    let early = publisher.publish(&message("web.measure", "1")).await;
    assert!(matches!(early, Err(PublishError::Unroutable(_))), "{early:?}");
    let mut measures = subscribed(&hub, Source::Measures).await;
    publish(&tracker, "web.measure", "2").await;
    assert_eq!(bodies(&mut measures, 1).await, ["2"]);

    let other = message("db.measure", "3");
    tokio::select! {
        outcome = publisher.publish_until_confirmed(&other) => panic!("{outcome:?}"),
        state = failure(&tracker, "`resources.measure.db`") => {
            assert_eq!(state.refused_key(), Some(("db.measure", "tracker-web")));
        }
    }
    tokio::join!(hub.close(), tracker.close());
}

#[tokio::test]
async fn a_user_without_its_inbox_is_refused_with_two_remedies() {
    let server = Nats::start_with(TRACKERS);
    let reason = refusal(bus_of(&server, "deaf"), "no permission for its inbox").await;
    assert!(reason.contains("`_INBOX_deaf.>`") && reason.contains("?inbox=_INBOX"), "{reason}");
    let bus =
        open_bus(&format!("{}?inbox=_INBOX", server.url_of("deaf", "CHANGE-ME")), "resources");
    publish(&bus, "web.measure", "{}").await;
    bus.close().await;
}

#[tokio::test]
async fn a_token_logs_in_and_a_wrong_one_is_not_shown() {
    let server = Nats::start_with("authorization { token: hunter2 }");
    let bus_with =
        |token| open_bus(&format!("nats://{token}@127.0.0.1:{}", server.port()), "resources");
    let reason = refusal(bus_with("hunter3"), "does not accept this login").await;
    assert!(!reason.contains("hunter"), "{reason}");
    let bus = bus_with("hunter2");
    publish(&bus, "web.measure", "{}").await;
    bus.close().await;
}

#[tokio::test]
async fn tls_needs_a_trusted_server_and_logs_in_by_certificate() {
    let (ca, dir) = (ca(), tempfile::tempdir().unwrap());
    let (chain, key) = signed(&ca, "localhost");
    let files =
        [("ca_file", ca.pem()), ("cert_file", chain), ("key_file", key)].map(|(name, pem)| {
            let file = dir.path().join(name);
            std::fs::write(&file, pem).unwrap();
            format!("{name}: {file:?}\n")
        });
    let users = "authorization { users: [{ user: tracker }] }";
    let server = Nats::start_with(&format!(
        "tls {{ {} verify_and_map: true, timeout: 60 }}\n{users}",
        files.concat()
    ));
    let config_of = |scheme: &str, name: &str| {
        let (chain, key) = signed(&ca, name);
        let identity = Some((chain.into_bytes(), key.into_bytes()));
        let mut config =
            bus_config(&format!("{scheme}://localhost:{}", server.port()), "resources");
        config.tls = TlsFiles { authorities: Some(ca.pem()), identity };
        config
    };

    let untrusting = open_bus(&format!("tls://localhost:{}", server.port()), "resources");
    failure(&untrusting, "certificate").await;
    untrusting.close().await;
    refusal(Bus::open(config_of("tls", "stranger")), "does not accept this login").await;
    for scheme in ["tls", "nats"] {
        let config = config_of(scheme, "tracker");
        assert!(Inspector::certificate(&config).await.unwrap().is_some());
        let (bus, body) = (Bus::open(config), " ".repeat(200_000));
        in_time("the confirm", publish(&bus, "web.measure", &body)).await;
        assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 1).await, [body]);
        bus.close().await;
    }
}

#[tokio::test]
async fn a_url_with_tls_never_logs_in_without_it() {
    let server = Nats::start();
    let bus = open_bus(&format!("tls://me:hunter2@localhost:{}", server.port()), "resources");
    assert!(matches!(failure(&bus, "does not offer TLS").await, LinkState::Down { .. }));
    bus.close().await;
}
