//! Serves a webhook that receives the observer's notifications, and records when each arrives.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Router, serve};
use resources_model::contract::Alert;
use serde::Deserialize;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// How many received notifications may wait to be read. Beyond that, the webhook delays its
/// response.
const CAPACITY: usize = 4_096;

/// The fields of a notification that the benchmark uses.
#[derive(Debug, Deserialize)]
pub(super) struct Notification {
    pub(super) group: Counts,
    pub(super) alerts: Vec<Alert>,
}

/// The number of alerts in a notification, including those that it does not list.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) struct Counts {
    pub(super) raised: usize,
    pub(super) cleared: usize,
}

type Arrival = (Instant, Bytes);

/// A server that listens until it is dropped.
#[derive(Debug)]
pub(super) struct Webhook {
    pub(super) url: String,
    arrivals: mpsc::Receiver<Arrival>,
    server: JoinHandle<()>,
}

impl Webhook {
    pub(super) async fn listen() -> anyhow::Result<Self> {
        let (sender, arrivals) = mpsc::channel(CAPACITY);
        let router = Router::new()
            .route("/", post(receive))
            .layer(DefaultBodyLimit::disable())
            .with_state(sender);
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let url = format!("http://{}/", listener.local_addr()?);
        let server = tokio::spawn(async move {
            // The server ends only when its task is aborted.
            serve(listener, router).await.ok();
        });
        Ok(Self { url, arrivals, server })
    }

    /// Returns the next notification, and the time at which its body was complete.
    pub(super) async fn next(
        &mut self,
        max_wait: Duration,
    ) -> anyhow::Result<(Instant, Notification)> {
        let arrival =
            timeout(max_wait, self.arrivals.recv()).await.context("no notification came")?;
        let (at, body) = arrival.context("the hook ended")?;
        Ok((at, serde_json::from_slice(&body).context("not a notification")?))
    }
}

impl Drop for Webhook {
    fn drop(&mut self) {
        self.server.abort();
    }
}

async fn receive(State(sender): State<mpsc::Sender<Arrival>>, body: Bytes) -> StatusCode {
    match sender.send((Instant::now(), body)).await {
        Ok(()) => StatusCode::NO_CONTENT,
        Err(_) => StatusCode::SERVICE_UNAVAILABLE,
    }
}
