//! Runs a webhook receiver that records every notification. It fails some requests, so that retries
//! happen even if no program is killed.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex};

use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use resources_model::contract::{Alert, AlertState};
use serde::Deserialize;
use tokio::net::TcpListener;

/// One in this many requests gets an error response, although its notification is recorded.
const ERROR_EVERY: u64 = 7;

/// The id of an alert, and whether it was raised or cleared.
pub(crate) type Key = (Box<str>, bool);

pub(crate) fn key(alert: &Alert) -> Key {
    (alert.id.clone(), alert.state == AlertState::Raised)
}

#[derive(Debug, Deserialize)]
struct Notification {
    id: Box<str>,
    #[serde(default)]
    truncated: Option<u64>,
    alerts: Vec<Alert>,
}

/// All notifications.
#[derive(Debug, Default)]
pub(crate) struct Received {
    /// The alerts of each notification, by the notification's id.
    notifications: BTreeMap<Box<str>, Vec<Alert>>,
    requests: u64,
}

impl Received {
    fn add(&mut self, notification: Notification) -> StatusCode {
        let Notification { id, truncated, alerts } = notification;
        assert_eq!(truncated, None, "all alerts fit into a notification: {id}");
        self.requests += 1;
        let first = self.notifications.entry(id).or_insert_with(|| alerts.clone());
        assert_eq!(*first, alerts, "the same id, but other alerts");
        if self.requests.is_multiple_of(ERROR_EVERY) {
            StatusCode::SERVICE_UNAVAILABLE
        } else {
            StatusCode::NO_CONTENT
        }
    }

    /// All received alerts. Panics if one is in two notifications, as receivers could not detect
    /// that duplicate.
    pub(crate) fn alerts(&self) -> BTreeMap<Key, &Alert> {
        let mut all = BTreeMap::new();
        // Skip reminders, which only correct the cause of a pipeline alert.
        for alert in self.notifications.values().flatten().filter(|alert| alert.repeat.is_none()) {
            assert_eq!(all.insert(key(alert), alert), None, "{alert:?} is in two notifications");
        }
        all
    }
}

impl std::fmt::Display for Received {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let count = self.notifications.len();
        write!(f, "{count} notifications to the web hook, sent {} times", self.requests)
    }
}

/// Listens until the test ends.
#[derive(Debug)]
pub(crate) struct Hook {
    pub(crate) url: String,
    received: Arc<Mutex<Received>>,
}

impl Hook {
    pub(crate) async fn listen() -> Self {
        let received = Arc::<Mutex<Received>>::default();
        let router = Router::new().route("/", post(receive)).with_state(Arc::clone(&received));
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
        let url = format!("http://{}/", listener.local_addr().expect("it is bound"));
        tokio::spawn(async move { axum::serve(listener, router).await });
        Self { url, received }
    }

    /// Calls `at` with the notifications received so far.
    pub(crate) fn look<T>(&self, at: impl FnOnce(&Received) -> T) -> T {
        at(&self.received.lock().expect("every notification was valid"))
    }
}

async fn receive(
    State(received): State<Arc<Mutex<Received>>>,
    Json(notification): Json<Notification>,
) -> StatusCode {
    received.lock().expect("every notification was valid").add(notification)
}
