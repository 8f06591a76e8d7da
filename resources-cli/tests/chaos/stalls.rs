//! Records when the test host itself stalled. Such times count as faults.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use resources_core::service::now_ms;

use super::faults::{Span, say};

/// How often the time is checked.
const CHECK_EVERY: Duration = Duration::from_millis(250);

/// A longer pause between two checks is a stall.
const STALL: Duration = Duration::from_secs(2);

/// Each time at which a sleeping thread woke up late.
#[derive(Debug)]
pub(crate) struct Stalls(Arc<Mutex<Vec<Span>>>);

impl Stalls {
    /// Watches until the value is dropped.
    pub(crate) fn watch() -> Self {
        let spans = Arc::<Mutex<Vec<Span>>>::default();
        let watched = Arc::downgrade(&spans);
        std::thread::spawn(move || {
            let mut before = Instant::now();
            loop {
                std::thread::sleep(CHECK_EVERY);
                let Some(spans) = watched.upgrade() else { return };
                let paused = before.elapsed();
                before = Instant::now();
                if paused > STALL {
                    let paused_ms = u64::try_from(paused.as_millis()).expect("no such pause");
                    let span = Span::since(now_ms().saturating_sub(paused_ms));
                    spans.lock().expect("no thread panicked").push(span);
                }
            }
        });
        Self(spans)
    }

    pub(crate) fn so_far(&self) -> Vec<Span> {
        let spans = self.0.lock().expect("no thread panicked").clone();
        if !spans.is_empty() {
            say(&format_args!("the machine stood still {} times: {spans:?}", spans.len()));
        }
        spans
    }
}
