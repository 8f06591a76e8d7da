//! Shows the progress of a long backup or restore step on standard error.

use std::io::{self, IsTerminal as _, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use resources_core::service::Failure;
use resources_model::quantity::size;
use tokio::time::{Instant, interval_at};

use crate::output::say;

/// Counts the bytes that another thread reads.
#[derive(Debug, Clone, Default)]
pub(crate) struct Counter(Arc<AtomicU64>);

struct Counting<R>(R, Counter);

impl Counter {
    pub(crate) fn counting<R: Read>(&self, reader: R) -> impl Read + use<R> {
        Counting(reader, self.clone())
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

impl<R: Read> Read for Counting<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.0.read(buffer)?;
        self.1.0.fetch_add(count as u64, Ordering::Relaxed);
        Ok(count)
    }
}

/// Runs `work` on another thread, and meanwhile shows how many bytes of roughly `total` are `done`.
pub(crate) async fn show<T: Send + 'static>(
    step: &str,
    (done, total): (impl Fn() -> u64, Option<u64>),
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    // A terminal gets one line that is updated in place. A log gets a new line at long intervals.
    let is_terminal = io::stderr().is_terminal();
    let (every_ms, end) = if is_terminal { (250, "\x1b[K\r") } else { (10_000, "\n") };
    let every = Duration::from_millis(every_ms);
    let mut ticks = interval_at(Instant::now() + every, every);
    let of = total.map(|total| format!(" of {}", size(total))).unwrap_or_default();
    let mut work = tokio::task::spawn_blocking(work);
    loop {
        tokio::select! {
            outcome = &mut work => {
                let end = if is_terminal { "\x1b[K\n" } else { end };
                say(&format!("{step}: {}{end}", size(done())));
                return outcome.map_err(Failure::failed)?;
            }
            _ = ticks.tick() => say(&format!("{step}: {}{of}{end}", size(done()))),
        }
    }
}
