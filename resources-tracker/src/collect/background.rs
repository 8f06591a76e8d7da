//! Readings that may take long or never return, each on a thread of its own.
//!
//! A thread that hangs in the kernel cannot be ended. So it has at most one reading under way: a
//! file system or a sensor that hangs costs one sleeping thread.

use std::io;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{Duration, Instant};

/// How long one sample waits for all answers of one kind together. It does not wait for a thread
/// that was late the last time.
pub(crate) const WAIT: Duration = Duration::from_millis(100);

/// A reading that takes longer hangs.
const HUNG: Duration = Duration::from_secs(3);

/// Stack of a thread, in bytes: a scrape needs the most. Pages that are not used take no memory.
const STACK_BYTES: usize = 512 * 1024;

/// A thread that reads on request. It ends when this is dropped and its reading has returned.
#[derive(Debug)]
pub(crate) struct Background<Q, A> {
    requests: SyncSender<Q>,
    answers: Receiver<(Instant, A)>,
    /// When the reading that is under way was requested.
    requested: Option<Instant>,
    /// The last answer took too long or is still missing, so no sample waits for the next one.
    late: bool,
}

impl<Q: Send + 'static, A: Send + 'static> Background<Q, A> {
    /// Starts a thread of this name that answers each request with `read`.
    pub(crate) fn start(
        name: &str,
        mut read: impl FnMut(Q) -> A + Send + 'static,
    ) -> io::Result<Self> {
        let (requests, incoming) = sync_channel(1);
        let (sender, answers) = sync_channel(1);
        let answer_requests = move || {
            while let Ok(request) = incoming.recv() {
                let answer = read(request);
                if sender.send((Instant::now(), answer)).is_err() {
                    return;
                }
            }
        };
        let thread = std::thread::Builder::new().name(name.to_owned()).stack_size(STACK_BYTES);
        thread.spawn(answer_requests)?;
        Ok(Self { requests, answers, requested: None, late: false })
    }

    /// Requests a reading, unless one is under way.
    pub(crate) fn request(&mut self, request: Q) {
        if !self.is_busy() && self.requests.try_send(request).is_ok() {
            self.requested = Some(Instant::now());
        }
    }

    /// The answer and its time, if it comes until then.
    pub(crate) fn answer(&mut self, until: Instant) -> Option<(Instant, A)> {
        let requested = self.requested?;
        let left = until.saturating_duration_since(Instant::now());
        let answer = self.answers.recv_timeout(if self.late { Duration::ZERO } else { left }).ok();
        let at = answer.as_ref().map_or_else(Instant::now, |(at, _)| *at);
        self.late = at.saturating_duration_since(requested) >= WAIT;
        if answer.is_some() {
            self.requested = None;
        }
        answer
    }

    /// Whether a reading is under way.
    pub(crate) const fn is_busy(&self) -> bool {
        self.requested.is_some()
    }

    /// Whether the reading that is under way takes far too long.
    #[cfg_attr(not(target_os = "linux"), expect(dead_code, reason = "for disks and sensors"))]
    pub(crate) fn hangs(&self) -> bool {
        self.requested.is_some_and(|requested| requested.elapsed() >= HUNG)
    }
}
