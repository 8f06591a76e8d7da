//! Names the cause when a proxy keeps the page from its WebSocket.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::http::{HeaderMap, header};

const NO_UPGRADE: &str = "a proxy between browser and server does not pass WebSockets on; let it \
    forward the headers Upgrade and Connection over HTTP/1.1 (nginx: proxy_http_version 1.1; \
    proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade)";

/// Each open page and each tracker retries every few seconds, so a cause is logged at most this often.
const LOG_EVERY: Duration = Duration::from_secs(60);

/// Logs why pages cannot connect.
#[derive(Debug, Default)]
pub(crate) struct RefusalLog {
    origin: SeldomLog,
    upgrade: SeldomLog,
}

/// Logs one kind of warning at most once in [`LOG_EVERY`].
#[derive(Debug, Default)]
pub(crate) struct SeldomLog(Mutex<Option<Instant>>);

impl SeldomLog {
    pub(crate) fn warn(&self, problem: &str, sentence: &str) {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if last.is_none_or(|last| last.elapsed() >= LOG_EVERY) {
            *last = Some(Instant::now());
            tracing::warn!("{problem}: {sentence}");
        }
    }
}

impl RefusalLog {
    pub(super) fn foreign_origin(&self, sentence: &str) {
        log(&self.origin, sentence);
    }

    /// For a request to `/ws` that asks for no WebSocket. A proxy drops `Upgrade`, but not the key.
    pub(crate) fn no_upgrade(&self, headers: &HeaderMap) -> Option<&'static str> {
        let is_dropped = headers.contains_key(header::SEC_WEBSOCKET_KEY);
        is_dropped.then(|| self.dropped_upgrade())
    }

    /// Logs that a proxy does not pass WebSockets on, and returns the sentence.
    pub(crate) fn dropped_upgrade(&self) -> &'static str {
        log(&self.upgrade, NO_UPGRADE);
        NO_UPGRADE
    }
}

fn log(log: &SeldomLog, sentence: &str) {
    log.warn("a page cannot connect", sentence);
}
