//! Serves the liveness and readiness probes, `/healthz` and `/readyz`.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use resources_core::bus::{Link, LinkState};
use serde::Serialize;
use serde_json::{Value, json};

#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{AlertingState, AlertsStatus};
use crate::state::AppState;

/// `/healthz` succeeds whenever the process can respond.
pub(crate) async fn healthz() -> impl IntoResponse {
    Json(Health { status: "ok" })
}

/// `/readyz` reports whether the server is connected to the broker, and so can receive samples. It
/// needs no sign-in, so it quotes no errors, which may name users and files.
pub(crate) async fn readyz(State(state): State<Arc<AppState>>) -> impl IntoResponse {
    let (alerts, alerting) = state.live.alerts(|board| (board.status(), board.alerting().state));
    let (status, readiness) = evaluate(&state.bus.link().borrow(), &alerts, alerting);
    (status, Json(readiness))
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct Health {
    /// Always `ok`: the process responds to requests.
    #[cfg_attr(test, schemars(extend("enum" = ["ok"])))]
    status: &'static str,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct Readiness {
    /// `ready` while the server is connected to the broker.
    #[cfg_attr(test, schemars(extend("enum" = ["ready", "not ready"])))]
    status: &'static str,
    /// Why the server is not ready. The server's log has the details.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<&'static str>,
    /// The worst state among the server's connections to the broker.
    #[cfg_attr(test, schemars(schema_with = "schema_without_reason::<Link>"))]
    link: Value,
    /// Whether the server knows all alerts, and can store them. This does not affect readiness,
    /// because the dashboard can still show everything else.
    #[cfg_attr(test, schemars(schema_with = "schema_without_reason::<AlertsStatus>"))]
    alerts: Value,
    /// Whether the observer is running. This does not affect readiness, because a server that is
    /// taken out of service could not tell anybody that alerting is off.
    alerting: AlertingReadiness,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct AlertingReadiness {
    /// Whether the observer's heartbeats arrive.
    state: AlertingState,
}

fn evaluate(
    link: &Link,
    alerts: &AlertsStatus,
    alerting: AlertingState,
) -> (StatusCode, Readiness) {
    let reason = match link.state {
        LinkState::Up => None,
        LinkState::Connecting => Some("connecting to the broker"),
        LinkState::Blocked { .. } => {
            Some("the broker accepts no messages for now; the server's log says why")
        }
        LinkState::Down { .. } => Some("the link to the broker is down; the server's log says why"),
        LinkState::Refused { .. } => Some("the broker refused the link; the server's log says why"),
        LinkState::Closed => Some("the link to the broker was closed"),
    };
    let (code, status) = match reason {
        None => (StatusCode::OK, "ready"),
        Some(_) => (StatusCode::SERVICE_UNAVAILABLE, "not ready"),
    };
    let (link, alerts) = (without_reason(link), without_reason(alerts));
    (
        code,
        Readiness { status, reason, link, alerts, alerting: AlertingReadiness { state: alerting } },
    )
}

/// Serializes a state without its field `reason`, which has the underlying error.
fn without_reason(state: &impl Serialize) -> Value {
    let mut state = json!(state);
    if let Some(fields) = state.as_object_mut() {
        fields.remove("reason");
    }
    state
}

/// The schema of a `T` after [`without_reason`].
#[cfg(test)]
fn schema_without_reason<T: schemars::JsonSchema>(
    generator: &mut schemars::SchemaGenerator,
) -> schemars::Schema {
    let mut schema = T::json_schema(generator);
    for variant in schema.get_mut("oneOf").and_then(Value::as_array_mut).expect("an enum") {
        variant["properties"].as_object_mut().expect("fields").remove("reason");
        variant["required"].as_array_mut().expect("a tag").retain(|name| name != "reason");
    }
    schema
}

#[cfg(test)]
pub(super) fn describe_health() -> Operation {
    Operation::new("Liveness probe: whether the process responds.")
        .json::<Health>(200, "The process is running.")
}

#[cfg(test)]
pub(super) fn describe_readiness() -> Operation {
    Operation::new("Readiness probe: whether the server can receive samples.")
        .json::<Readiness>(200, "The server is connected to the broker.")
        .json::<Readiness>(503, "The connection to the broker is not up.")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn evaluated(state: LinkState) -> (u16, Value) {
        let alerts = AlertsStatus::Lagging { reason: "disk full".into() };
        let (status, readiness) =
            evaluate(&Link { state, since_ms: 7 }, &alerts, AlertingState::Off);
        (status.as_u16(), json!(readiness))
    }

    #[test]
    fn a_link_that_is_up_is_ready() {
        let (status, body) = evaluated(LinkState::Up);
        assert_eq!(status, 200);
        let expected = json!({
            "status": "ready",
            "link": {"state": "up", "since_ms": 7},
            "alerts": {"state": "lagging"},
            "alerting": {"state": "off"},
        });
        assert_eq!(body, expected);
    }

    #[test]
    fn every_other_state_is_not_ready_and_has_a_reason_without_the_error() {
        let reason = || "access refused for user 'page'".to_owned();
        for (state, words) in [
            (LinkState::Connecting, "connecting"),
            (LinkState::Blocked { reason: reason() }, "accepts no messages"),
            (LinkState::Down { reason: reason() }, "is down"),
            (LinkState::Refused { reason: reason() }, "refused the link"),
            (LinkState::Closed, "closed"),
        ] {
            let (status, body) = evaluated(state);
            assert_eq!((status, &body["status"]), (503, &"not ready".into()));
            assert!(body["reason"].as_str().unwrap().contains(words), "{body}");
            assert!(!body.to_string().contains("page"), "{body}");
        }
    }
}
