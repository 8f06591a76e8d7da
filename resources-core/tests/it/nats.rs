//! Tests the behaviour that is specific to NATS. `bus_suite` tests the rest.

mod cluster;
mod crashes;
mod events;
mod logins;
mod outages;
mod servers;

use resources_core::bus::{Bus, LinkState};
use resources_core::test_support::{Nats, in_time, open_bus};
use serde_json::Value;

fn bus(server: &Nats) -> Bus {
    open_bus(&server.url(), "resources")
}

/// Sends a request to JetStream as an operator would, and returns the successful response.
async fn operate(server: &Nats, request: &str, body: Value) -> Value {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let response = server.client().await.request(format!("$JS.API.{request}"), body.into()).await;
    let response: Value = serde_json::from_slice(&response.unwrap().payload).unwrap();
    assert!(response["error"].is_null(), "{request}: {response}");
    response
}

/// Changes one setting of a stream.
async fn edit_stream(server: &Nats, name: &str, setting: &str, value: Value) {
    let mut config =
        operate(server, &format!("STREAM.INFO.{name}"), Value::Null).await["config"].take();
    config[setting] = value;
    operate(server, &format!("STREAM.UPDATE.{name}"), config).await;
}

/// Waits until the link of `bus` is refused or down, with a one-line reason that contains
/// `expected_text`.
async fn failure(bus: &Bus, expected_text: &str) -> LinkState {
    let _publisher = bus.publisher();
    let mut link = bus.link();
    let failed = link.wait_for(|link| match &link.state {
        LinkState::Down { reason } => reason.contains(expected_text) && !reason.contains('\n'),
        LinkState::Refused { reason } => {
            assert!(reason.contains(expected_text) && !reason.contains('\n'), "{reason}");
            true
        }
        _ => false,
    });
    in_time(expected_text, failed).await.unwrap().state.clone()
}

/// Waits until a new bus is refused, and returns the reason, which must contain `expected_text`.
async fn refusal(bus: Bus, expected_text: &str) -> String {
    let state = failure(&bus, expected_text).await;
    bus.close().await;
    let LinkState::Refused { reason } = state else { panic!("it is retried: {state:?}") };
    reason
}
