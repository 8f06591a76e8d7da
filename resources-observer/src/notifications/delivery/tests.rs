use std::sync::Arc;

use axum::http::{StatusCode, Uri};
use resources_core::bus::{Bus, BusConfig};
use resources_core::service::now_ms;
use resources_core::test_support::in_time;
use resources_model::contract::Alert;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;

use super::*;
use crate::notifications::Channels;
use crate::notifications::notification::{Counts, ListedAlert};

/// Whether a worker for the channel in `rules` settles the notification `outgoing`.
async fn is_settled(rules: &str, bus: &Bus, outgoing: InFlight) -> bool {
    is_settled_with(watch::Sender::new(receiver_config(rules)), bus, outgoing).await
}

fn receiver_config(rules: &str) -> ReceiverConfig {
    ReceiverConfig { whole: Channels::parse("r.toml", rules).unwrap().0, index: 0 }
}

/// Like [`is_settled`], for settings that may change.
async fn is_settled_with(
    config: watch::Sender<ReceiverConfig>,
    bus: &Bus,
    outgoing: InFlight,
) -> bool {
    let (delivery_events, mut events) = mpsc::channel(16);
    let (sender, notifications) = mpsc::channel(1);
    let worker = DeliveryWorker {
        transport: Network,
        number: 0,
        config: config.subscribe(),
        not_before: Mutex::default(),
        mode: Mode::Act,
        publisher: bus.publisher(),
        events: delivery_events,
        metrics: ChannelMetrics::of("hook"),
        stop: CancellationToken::new(),
    };
    sender.send(outgoing).await.unwrap();
    drop(sender);
    in_time("the worker ends", worker.run(notifications)).await;
    std::iter::from_fn(|| events.try_recv().ok())
        .any(|it| matches!(it.1, DeliveryEvent::Settled { .. }))
}

#[tokio::test]
async fn a_notification_that_cannot_be_rejected_is_not_settled() {
    let rules = "[reaction.hook]\ntype = \"webhook\"\nurl = \"http://127.0.0.1:1/\"\n\
                     retry_for = \"0s\"";
    for closed in [false, true] {
        let bus = Bus::open(BusConfig::in_memory("test"));
        if closed {
            bus.close().await;
        }
        let notification = Notification::example("hook", 0, None, false);
        assert_eq!(is_settled(rules, &bus, first(notification)).await, !closed);
    }
}

const fn first(notification: Notification) -> InFlight {
    InFlight { notification, number: 1, counted_ends: Vec::new(), begun_here: Vec::new() }
}

#[tokio::test]
async fn the_time_before_the_start_does_not_count_as_retrying() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let rules = format!(
        "[reaction.hook]\ntype = \"webhook\"\nurl = \"http://{}/\"\nretry_for = \"1h\"",
        listener.local_addr().unwrap()
    );
    // It was created long before the network came up again.
    let notification = Notification::example("hook", 0, None, false);
    let stored = serde_json::json!({ "at_ms": 0, "notification": notification });
    let outgoing = serde_json::from_value(stored).unwrap();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let serve = async {
        drop(listener.accept().await.unwrap());
        let (mut second, _) = in_time("it is retried", listener.accept()).await.unwrap();
        second.read_exact(&mut [0]).await.unwrap();
        second.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await.unwrap();
        // Keep the connection open until the response has been read.
        second.read_to_end(&mut Vec::new()).await.ok();
    };
    let (is_settled, ()) = tokio::join!(is_settled(&rules, &bus, outgoing), serve);
    assert!(is_settled);
}

#[tokio::test]
async fn a_message_that_grows_while_it_is_retried_loses_no_alert() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let bodies = Arc::new(Mutex::new(Vec::new()));
    let received = Arc::clone(&bodies);
    let response = async move |body: String| {
        let mut bodies = received.lock().unwrap();
        bodies.push(body);
        let status = if bodies.len() == 1 { StatusCode::TOO_MANY_REQUESTS } else { StatusCode::OK };
        (status, [("retry-after", "3")])
    };
    tokio::spawn(async { axum::serve(listener, axum::Router::new().fallback(response)).await });
    // Once an alert is two minutes old, its line says that it is late.
    let almost_late_ms = now_ms() - 118_000;
    let alert =
        Notification::example("hook", almost_late_ms, None, false).alerts.remove(0).alert.alert;
    let hosts: Vec<String> = (0..80).map(|number| format!("host-{number:02}")).collect();
    let of = |host: &String| {
        ListedAlert::new(Alert { host: host.parse().unwrap(), ..alert.clone() }, None)
    };
    let counts = Counts { count: 80, raised: 80, cleared: 0 };
    let notification = Notification::new("hook", counts, hosts.iter().map(of).collect(), None);
    let rules = format!("[reaction.hook]\ntype = 'discord'\nurl = 'http://{address}/'");
    let bus = Bus::open(BusConfig::in_memory("test"));
    assert!(is_settled(&rules, &bus, first(notification)).await);
    let accepted = bodies.lock().unwrap()[1..].concat();
    assert!(accepted.contains("late"), "{accepted}");
    assert!(hosts.iter().all(|host| accepted.matches(host).count() == 1), "{accepted}");
}

#[tokio::test]
async fn a_notification_in_flight_starts_again_only_if_an_edit_changes_its_destination() {
    for (edit, expected) in [("new'", &["/old", "/new"][..]), ("old'\nrate = '9/min'", &["/old"])] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let hook = |rest: &str| {
            receiver_config(&format!(
                "[reaction.hook]\ntype = 'webhook'\nurl = 'http://{address}/{rest}"
            ))
        };
        let (config, edited) = (watch::Sender::new(hook("old'")), hook(edit));
        let paths = Arc::new(Mutex::new(Vec::new()));
        let (updates, received) = (config.clone(), Arc::clone(&paths));
        let response = async move |uri: Uri| {
            received.lock().unwrap().push(uri.to_string());
            updates.send_replace(edited);
        };
        tokio::spawn(async { axum::serve(listener, axum::Router::new().fallback(response)).await });
        let bus = Bus::open(BusConfig::in_memory("test"));
        let notification = Notification::example("hook", 0, None, false);
        assert!(is_settled_with(config, &bus, first(notification)).await);
        assert_eq!(*paths.lock().unwrap(), expected);
    }
}

#[test]
fn wrong_credentials_are_a_lasting_failure_at_once_and_a_busy_server_only_after_a_while() {
    use FailureKind::{HttpStatus, Timeout};
    let lasts = |kind, elapsed| is_lasting(&SendError::temporary(kind, ""), elapsed);
    assert!(lasts(HttpStatus(401), Duration::ZERO));
    for kind in [HttpStatus(429), HttpStatus(503), Timeout] {
        assert!(!lasts(kind, LASTING_FAILURE / 2) && lasts(kind, LASTING_FAILURE), "{kind:?}");
    }
    let busy = SendError::temporary(HttpStatus(429), "");
    assert!(is_lasting(&SendError { retry: Retry::After(LASTING_PAUSE), ..busy }, Duration::ZERO));
}

#[tokio::test(start_paused = true)]
async fn a_broker_that_is_down_does_not_hold_up_a_receiver() {
    let rules = "[reaction.hook]\ntype = 'exec'\ncommand = ['false']\nretry_for = '0s'";
    let url = format!("nats://127.0.0.1:{}", resources_core::test_support::free_port());
    let bus = resources_core::test_support::open_bus(&url, "test");
    let notification = Notification::example("hook", 0, None, false);
    assert!(is_settled(rules, &bus, first(notification)).await);
}
