//! `/relay`: carries a tracker's connection to the broker over a WebSocket, and passes on the installer
//! of `resources host add`. No request can choose where it connects.

mod carry;
mod installer;
mod slots;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use axum::Extension;
use axum::extract::ws::WebSocketUpgrade;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::{RawQuery, State};
use axum::http::header::{ORIGIN, RETRY_AFTER};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use resources_core::telemetry::metrics::{self, Counter, Gauge};
use tokio::net::TcpStream;
use tokio::time::timeout;

use self::slots::{Full, Slot, Slots};
use crate::access::Arrival;
use crate::config::{RelayArgs, Target};
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::Operation;
use crate::security::proxy::SeldomLog;
use crate::server::AppState;

/// Time limit for a connection to the broker or the installer, with looking the name up.
const CONNECT_LIMIT: Duration = Duration::from_secs(5);

/// Longest message of a client. Those of a tracker have 4 KiB at most.
const MAX_MESSAGE_BYTES: usize = 16 * 1024;

/// Most samples fit into it. Longer messages are read in pieces.
const READ_BUFFER_BYTES: usize = 2048;

static METRICS: LazyLock<Metrics> = LazyLock::new(Metrics::register);

struct Metrics {
    connections: Gauge,
    bytes_to_broker: Counter,
    bytes_from_broker: Counter,
    full: Counter,
    address_full: Counter,
    no_broker: Counter,
    no_tls: Counter,
}

impl Metrics {
    fn register() -> Self {
        let [bytes_to_broker, bytes_from_broker] = metrics::counters(
            "resources_web_relay_bytes_total",
            "Bytes that the relay carried",
            "direction",
            ["to_broker", "from_broker"],
        );
        let [full, address_full, no_broker, no_tls] = metrics::counters(
            "resources_web_relay_refused_total",
            "Connections that the relay refused",
            "reason",
            ["full", "address_full", "no_broker", "no_tls"],
        );
        let connections =
            metrics::gauge("resources_web_relay_connections", "Connections through the relay");
        Self {
            connections,
            bytes_to_broker,
            bytes_from_broker,
            full,
            address_full,
            no_broker,
            no_tls,
        }
    }
}

/// The state of the relay, also while it is off.
#[derive(Debug)]
pub(crate) struct Relay {
    slots: Arc<Slots>,
    full_log: SeldomLog,
    broker_log: SeldomLog,
}

impl Relay {
    pub(crate) fn new(args: &RelayArgs) -> Self {
        LazyLock::force(&METRICS);
        if let Some(broker) = &args.relay {
            tracing::info!("relaying trackers to the broker at {broker}");
        }
        Self {
            slots: Arc::new(Slots::new(args.relay_max_connections, args.relay_max_per_address)),
            full_log: SeldomLog::default(),
            broker_log: SeldomLog::default(),
        }
    }

    fn refuse(&self, full: Full, arrival: Arrival) -> Response {
        let (counter, status, sentence) = match full {
            Full::All => (
                &METRICS.full,
                StatusCode::SERVICE_UNAVAILABLE,
                "the relay is full; raise --relay-max-connections".to_owned(),
            ),
            Full::Address => (
                &METRICS.address_full,
                StatusCode::TOO_MANY_REQUESTS,
                format!(
                    "{} has too many relayed connections; raise --relay-max-per-address, or name a \
                     proxy in front with --trusted-proxy",
                    arrival.client
                ),
            ),
        };
        counter.inc();
        self.full_log.warn("a tracker cannot connect", &sentence);
        ([(RETRY_AFTER, "10")], ApiError::new(status, sentence)).into_response()
    }

    async fn open(
        &self,
        state: &AppState,
        target: &Target,
        upgrade: WebSocketUpgrade,
        slot: Slot,
    ) -> Result<Response, ApiError> {
        // Before the upgrade, so that the status tells the client.
        let broker = connect(target).await.map_err(|reason| {
            METRICS.no_broker.inc();
            let sentence = format!("{target}: {reason}; start the broker, or correct --relay");
            self.broker_log.warn("the relay cannot reach the broker", &sentence);
            ApiError::new(StatusCode::BAD_GATEWAY, "the relay cannot reach the broker")
        })?;
        let stop = state.closing.clone();
        let upgrade = upgrade
            .max_message_size(MAX_MESSAGE_BYTES)
            .max_frame_size(MAX_MESSAGE_BYTES)
            .read_buffer_size(READ_BUFFER_BYTES)
            .write_buffer_size(0)
            // Pongs for a client that does not read would pile up.
            .max_write_buffer_size(MAX_MESSAGE_BYTES);
        Ok(upgrade.on_upgrade(async move |socket| {
            METRICS.connections.inc();
            let end = stop.run_until_cancelled(carry::run(socket, broker)).await;
            tracing::debug!(?end, "a relayed connection ended");
            METRICS.connections.dec();
            drop(slot);
        }))
    }
}

pub(crate) async fn relay(
    State(state): State<Arc<AppState>>,
    Extension(arrival): Extension<Arrival>,
    headers: HeaderMap,
    RawQuery(query): RawQuery,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Result<Response, ApiError> {
    let args = &state.settings.args.relay;
    let Some(broker) = &args.relay else {
        return Err(ApiError::missing(
            "the relay is off; on the hub, run `sudo resources setup --relay`",
        ));
    };
    // Or any page could use a visitor's browser to reach a broker in a private network.
    if headers.contains_key(ORIGIN) {
        return Err(ApiError::new(
            StatusCode::FORBIDDEN,
            "the relay is for trackers, not for pages",
        ));
    }
    let slot = match state.relay.slots.take(arrival.client) {
        Ok(slot) => slot,
        Err(full) => return Ok(state.relay.refuse(full, arrival)),
    };
    match (upgrade, query) {
        (Ok(upgrade), _) => state.relay.open(&state, broker, upgrade, slot).await,
        (Err(_), Some(query)) => {
            let target = Target { port: args.relay_installer_port, ..broker.clone() };
            installer::fetch(&target, &query, slot).await
        }
        (Err(_), None) => Err(ApiError::bad_request(
            "a WebSocket is expected; each proxy must pass on the headers Upgrade and Connection",
        )),
    }
}

async fn connect(target: &Target) -> Result<TcpStream, String> {
    let tcp = timeout(CONNECT_LIMIT, TcpStream::connect(target.to_string())).await;
    let tcp = tcp.map_err(|_| format!("no answer in {CONNECT_LIMIT:?}"))?;
    tcp.and_then(|tcp| tcp.set_nodelay(true).map(|()| tcp)).map_err(|error| error.to_string())
}

#[cfg(test)]
pub(crate) fn describe() -> Operation {
    Operation::new(
        "With `--relay`: a WebSocket whose binary frames carry a tracker's TLS to the broker.",
    )
    .details("Without an upgrade, the query is passed to a waiting `resources host add --via`.")
    .status(101, "The connection is now a WebSocket.")
    .status(200, "The answer of `resources host add`.")
    .content::<String>(200, "application/octet-stream")
    .status(400, "The request has neither an upgrade nor a query.")
    .status(403, "The request comes from a page.")
    .status(404, "The relay is off, or no `resources host add --via` waits.")
    .status(429, "This address has too many connections.")
    .status(502, "The broker cannot be reached.")
    .status(503, "The relay is full.")
}
