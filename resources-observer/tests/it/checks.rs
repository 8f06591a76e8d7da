//! Tests the whole service, from the check results of three locations to a notification.

use resources_core::bus::{Bus, BusConfig, Source, Start};
use resources_core::service::now_ms;
use resources_core::test_support::in_time;
use resources_model::contract::{CheckRule, Kind, ReportMessage, TraceParent};
use resources_observer::alerts::Rules;
use resources_observer::notifications::Channels;
use resources_observer::{Location, Settings};
use serde_json::{Value, json};
use tokio::time::{Duration, interval};
use tokio_util::sync::CancellationToken;

use crate::notifications::publish;
use crate::receivers::Web;

/// Keeps sending the results of three locations. At two of them the shop is in `state`.
async fn send_lists(bus: &Bus, state: &str) -> ! {
    let (mut ticks, since_ms) = (interval(Duration::from_millis(100)), now_ms());
    loop {
        ticks.tick().await;
        for (location, state) in [("hub", state), ("paris", state), ("tokyo", "ok")] {
            let now_ms = now_ms();
            let shop = json!({
                "name": "shop", "state": state, "text": "status 503", "since_ms": since_ms,
                "read_ms": now_ms,
            });
            let analysis = json!({
                "cpu_result": "LOW", "level": "LOW", "cpu_percentage": 1, "host": location, "run": "r",
                "sequence": now_ms, "timestamp_ms": now_ms, "interval_ms": 1000,
                "lists": [{"kind": "check", "every_ms": 1000, "items": [shop]}],
            });
            let host = location.parse().expect("a host name");
            publish(&bus.publisher(), &host, Kind::Analysis, &analysis, TraceParent::begin()).await;
        }
    }
}

/// Runs an observer, and then the locations, until the next notification.
async fn next_notification(settings: Settings, bus: &Bus, state: &str, web: &mut Web) -> Value {
    let stop = CancellationToken::new();
    let mut heartbeats =
        bus.subscribe(Source::Alerts(Start::Next), 100.try_into().expect("not zero"));
    let observer = tokio::spawn(resources_observer::run(settings, bus.clone(), stop.clone()));
    let heartbeat = loop {
        let delivery = in_time("a sign of life", heartbeats.next()).await.expect("the bus is up");
        if let Some(heartbeat) =
            ReportMessage::decode(&delivery.body).ok().and_then(|it| it.sign_of_life)
        {
            break heartbeat;
        }
    };
    assert_eq!(heartbeat.check_rules, [CheckRule::new("sh*", 2.try_into().ok())]);
    // A notification that was in flight at the last stop is sent again.
    let notified = async {
        loop {
            let body = web.next().await.body();
            if (body["alerts"][0]["state"] == "raised") == (state == "failed") {
                break body;
            }
        }
    };
    let body = tokio::select! {
        body = notified => body,
        never = send_lists(bus, state) => never,
    };
    stop.cancel();
    in_time("it stops", observer).await.expect("no panic").expect("no failure");
    body
}

#[tokio::test]
async fn a_dead_target_is_notified_at_once_and_cleared_after_a_restart() {
    let (bus, mut web) = (Bus::open(BusConfig::in_memory("test")), Web::start().await);
    let dir = tempfile::tempdir().expect("a folder");
    let text = format!(
        "page_url = 'https://monitor.example/'\ndefault.flapping.enabled = false\n\
         check.'sh*'.places = 2\nreaction.hook = {{ type = 'webhook', url = 'http://{}/' }}\n\
         route = [{{ to = ['hook'] }}, {{ to = ['hook'], where = 'state=cleared', group = '0s' }}]",
        web.address
    );
    let settings = Settings {
        rules: Rules::parse("r.toml", &text).expect("rules"),
        reactions: Channels::parse("r.toml", &text).expect("reactions"),
        state: Location::File(dir.path().join("state")),
        dry_run: false,
    };
    let down = next_notification(settings.clone(), &bus, "failed", &mut web).await;
    let raised = &down["alerts"][0];
    assert_eq!(
        (&raised["host"], &raised["resource"]),
        (&"resources.checks".into(), &"check:shop".into())
    );
    assert!(
        raised["note"].as_str().expect("a note").starts_with("status 503 (checked from hub, paris")
    );
    assert!(down.to_string().contains("https://monitor.example/#/alerts/"), "{down}");
    assert!(now_ms() - raised["since_ms"].as_u64().expect("a time") < 25_000, "it was grouped");

    let up = next_notification(settings, &bus, "ok", &mut web).await;
    assert_eq!(
        (&up["alerts"][0]["id"], &up["alerts"][0]["state"]),
        (&raised["id"], &"cleared".into())
    );
}
