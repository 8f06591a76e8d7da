//! A web hook that receives the notifications of the observer, with their time of arrival.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Router, serve};
use resources_core::contract::Alert;
use serde::Deserialize;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::timeout;

/// Received notifications that wait for the bench; with more the hook does not answer.
const CAPACITY: usize = 4_096;

/// The fields of a notification that are used.
#[derive(Debug, Deserialize)]
pub(super) struct Notification {
    pub(super) group: Counts,
    pub(super) alerts: Vec<Alert>,
}

/// Numbers of alerts, also of those that are not listed.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Deserialize)]
pub(super) struct Counts {
    pub(super) raised: usize,
    pub(super) cleared: usize,
}

type Arrival = (Instant, Bytes);

/// Listens until it is dropped.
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
            // Ends only when it is aborted.
            serve(listener, router).await.ok();
        });
        Ok(Self { url, arrivals, server })
    }

    /// The next notification, and when all of it had arrived.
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
