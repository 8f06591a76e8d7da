//! Throttles warnings that repeat, so that they do not flood the log.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Each open dashboard and each tracker retries every few seconds, so a warning is logged at most
/// this often.
const LOG_EVERY: Duration = Duration::from_secs(60);

/// Logs one kind of warning at most once a minute.
#[derive(Debug, Default)]
pub(crate) struct ThrottledLog(Mutex<Option<Instant>>);

impl ThrottledLog {
    /// Logs `problem` with `message`, its cause, unless this log wrote a warning in the last
    /// minute.
    pub(crate) fn warn(&self, problem: &str, message: &str) {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if last.is_none_or(|last| last.elapsed() >= LOG_EVERY) {
            *last = Some(Instant::now());
            tracing::warn!("{problem}: {message}");
        }
    }
}
