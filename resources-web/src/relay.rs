//! Relays a tracker's TLS connection to the broker over a WebSocket, for hosts that can only use
//! HTTPS. It also forwards downloads of the installer to `resources host add`.
//!
//! The targets come only from the settings; no request can choose where the relay connects.

mod carry;
pub(crate) mod installer;
mod slots;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use axum::extract::ws::WebSocketUpgrade;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use resources_core::telemetry::metrics::{self, Counter, Gauge};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use self::slots::{Full, Slot, Slots};
use crate::access::ConnectionInfo;
use crate::config::{RelayArgs, RelayTarget};
use crate::error::{ApiError, ApiResult};
use crate::throttled_log::ThrottledLog;

/// The timeout for connecting to the broker or the installer, including the DNS lookup.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The maximum size of a client's message. A tracker's messages have at most 4 KiB.
const MAX_MESSAGE_BYTES: usize = 16 * 1024;

/// Most samples fit into this buffer. Longer messages are read in pieces.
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

/// The state of the relay. It exists even while the relay is off.
#[derive(Debug)]
pub(crate) struct Relay {
    pub(crate) slots: Arc<Slots>,
    full_log: ThrottledLog,
    broker_log: ThrottledLog,
}

impl Relay {
    pub(crate) fn new(args: &RelayArgs) -> Self {
        LazyLock::force(&METRICS);
        if let Some(broker) = &args.relay {
            tracing::info!("relaying trackers to the broker at {broker}");
        }
        Self {
            slots: Arc::new(Slots::new(args.relay_max_connections, args.relay_max_per_address)),
            full_log: ThrottledLog::default(),
            broker_log: ThrottledLog::default(),
        }
    }

    /// Counts and logs a connection that exceeds a limit, and returns its error response.
    pub(crate) fn reject(&self, full: Full, connection: ConnectionInfo) -> Response {
        let (counter, status, message) = match full {
            Full::All => (
                &METRICS.full,
                StatusCode::SERVICE_UNAVAILABLE,
                "the relay is full; raise --relay-max-connections".to_owned(),
            ),
            Full::Address => (
                &METRICS.address_full,
                StatusCode::TOO_MANY_REQUESTS,
                format!(
                    "{} has too many relayed connections; raise --relay-max-per-address, or name \
                     your reverse proxy with --trusted-proxy",
                    connection.client
                ),
            ),
        };
        counter.inc();
        self.full_log.warn("a tracker cannot connect", &message);
        ApiError::new(status, message).with_retry_after(10).into_response()
    }

    /// Connects to the broker, and then upgrades the request to a WebSocket that carries that
    /// connection.
    pub(crate) async fn open(
        &self,
        target: &RelayTarget,
        upgrade: WebSocketUpgrade,
        slot: Slot,
        stop: CancellationToken,
    ) -> ApiResult {
        // Connect before the upgrade, so that the client learns of a failure from the HTTP status.
        let broker = connect(target).await.map_err(|reason| {
            METRICS.no_broker.inc();
            let message = format!("{target}: {reason}; start the broker, or correct --relay");
            self.broker_log.warn("the relay cannot reach the broker", &message);
            ApiError::new(StatusCode::BAD_GATEWAY, "the relay cannot reach the broker")
        })?;
        let upgrade = upgrade
            .max_message_size(MAX_MESSAGE_BYTES)
            .max_frame_size(MAX_MESSAGE_BYTES)
            .read_buffer_size(READ_BUFFER_BYTES)
            .write_buffer_size(0)
            // Without this bound, pongs would pile up for a client that does not read.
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

async fn connect(target: &RelayTarget) -> Result<TcpStream, String> {
    let tcp = timeout(CONNECT_TIMEOUT, TcpStream::connect(target.to_string())).await;
    let tcp = tcp.map_err(|_| format!("no response in {CONNECT_TIMEOUT:?}"))?;
    tcp.and_then(|tcp| tcp.set_nodelay(true).map(|()| tcp)).map_err(|error| error.to_string())
}
