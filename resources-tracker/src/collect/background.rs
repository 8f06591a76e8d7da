//! Runs readings that may be slow or may never return on a background thread.
//!
//! A thread that hangs in the kernel cannot be killed. Each thread therefore has at most one
//! reading in progress, so a hanging filesystem or sensor costs one sleeping thread.

use std::io;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{Duration, Instant};

/// How long a sample waits in total for the disk threads, and likewise for the sensor threads. It
/// does not wait for a thread whose previous response was late.
pub(crate) const WAIT: Duration = Duration::from_millis(100);

/// A reading that takes longer than this counts as hung.
const HUNG: Duration = Duration::from_secs(3);

/// The stack size of a thread. It is chosen for scraping a Prometheus exporter, which needs the
/// most stack. Unused pages take no memory.
const STACK_BYTES: usize = 512 * 1024;

/// A thread that turns each request `Q` into a response `A`. The thread ends once this handle is
/// dropped and the reading in progress has returned.
#[derive(Debug)]
pub(crate) struct Background<Q, A> {
    requests: SyncSender<Q>,
    responses: Receiver<(Instant, A)>,
    /// When the reading in progress was requested.
    requested: Option<Instant>,
    /// Whether the last response was late or is still missing. If so, no sample waits for the next.
    late: bool,
}

impl<Q: Send + 'static, A: Send + 'static> Background<Q, A> {
    /// Starts a thread called `name` that handles each request with `read`.
    pub(crate) fn start(
        name: &str,
        mut read: impl FnMut(Q) -> A + Send + 'static,
    ) -> io::Result<Self> {
        let (requests, incoming) = sync_channel(1);
        let (sender, responses) = sync_channel(1);
        let serve = move || {
            while let Ok(request) = incoming.recv() {
                let response = read(request);
                if sender.send((Instant::now(), response)).is_err() {
                    return;
                }
            }
        };
        let thread = std::thread::Builder::new().name(name.to_owned()).stack_size(STACK_BYTES);
        thread.spawn(serve)?;
        Ok(Self { requests, responses, requested: None, late: false })
    }

    /// Requests a reading, unless one is in progress.
    pub(crate) fn request(&mut self, request: Q) {
        if !self.is_busy() && self.requests.try_send(request).is_ok() {
            self.requested = Some(Instant::now());
        }
    }

    /// Waits for the response until the deadline `until`, and returns it with the time at which the
    /// reading finished.
    pub(crate) fn response(&mut self, until: Instant) -> Option<(Instant, A)> {
        let requested = self.requested?;
        let left = until.saturating_duration_since(Instant::now());
        let response =
            self.responses.recv_timeout(if self.late { Duration::ZERO } else { left }).ok();
        let at = response.as_ref().map_or_else(Instant::now, |(at, _)| *at);
        self.late = at.saturating_duration_since(requested) >= WAIT;
        if response.is_some() {
            self.requested = None;
        }
        response
    }

    /// Requests a reading and waits for it; `None` if it hangs.
    pub(crate) fn call(&mut self, request: Q) -> Option<A> {
        self.late = false;
        self.request(request);
        self.response(Instant::now() + HUNG).map(|(_, response)| response)
    }

    /// Whether a reading is in progress.
    pub(crate) const fn is_busy(&self) -> bool {
        self.requested.is_some()
    }

    /// Whether the reading in progress has taken [`HUNG`] or longer.
    #[cfg_attr(not(target_os = "linux"), expect(dead_code, reason = "for disks and sensors"))]
    pub(crate) fn hangs(&self) -> bool {
        self.requested.is_some_and(|requested| requested.elapsed() >= HUNG)
    }
}
