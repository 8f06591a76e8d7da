//! Handles a browser that reads more slowly than changes arrive.
//!
//! Such a browser delays no other, as each session reads the journal (the recent messages to all
//! browsers) at its own pace.
//!
//! - When it is more than [`MAX_BEHIND`] behind, or the journal has dropped its next message, it
//!   skips to a new snapshot, at most once in [`SNAPSHOT_EVERY`].
//! - When sending one message takes longer than [`SEND_TIMEOUT`], the connection ends.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

use super::journal::Next;
use super::message::SharedMessage;
use super::{Live, Opening};

/// A browser that is further behind than this skips to a snapshot, because it would show old values
/// as if they were current.
const MAX_BEHIND: Duration = Duration::from_secs(2);

/// The minimum time between two snapshots to one browser.
const SNAPSHOT_EVERY: Duration = Duration::from_secs(1);

/// For how long a browser that resumes may read old messages.
const RESUME_PATIENCE: Duration = Duration::from_secs(5);

/// How long sending one message may take.
const SEND_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a browser may take to respond to a close frame.
pub(super) const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// The position of one browser in the journal.
pub(super) struct JournalReader {
    live: Arc<Live>,
    /// The end of the journal.
    end: watch::Receiver<u64>,
    /// How many messages the browser was sent.
    cursor: u64,
    /// When the browser was last sent a snapshot.
    snapshot_at: Instant,
    /// Until this time the browser may read messages of any age.
    patient_until: Instant,
}

impl JournalReader {
    pub(super) fn new(live: Arc<Live>) -> Self {
        let (end, now) = (live.end.subscribe(), Instant::now());
        Self { live, end, cursor: 0, snapshot_at: now, patient_until: now }
    }

    pub(super) const fn cursor(&self) -> u64 {
        self.cursor
    }

    /// Whether the browser was sent the whole journal.
    pub(super) fn is_at_end(&self) -> bool {
        self.cursor >= *self.end.borrow()
    }

    /// Continues after a brief disconnect.
    pub(super) fn resume(&mut self, opening: &Opening) {
        self.cursor = opening.cursor;
        self.patient_until = Instant::now() + RESUME_PATIENCE;
    }

    /// Continues after a snapshot whose sending took from `began_at` until now. By now the changes
    /// since the snapshot may already be older than `MAX_BEHIND`, and a slow connection would get
    /// nothing but snapshots. So the browser may read messages of any age for as long again as the
    /// snapshot took.
    pub(super) fn skip_to(&mut self, snapshot: &Opening, began_at: Instant) {
        self.cursor = snapshot.cursor;
        self.snapshot_at = Instant::now();
        self.patient_until = self.snapshot_at + began_at.elapsed();
    }

    /// Waits for the next message; `None` when the browser needs a new snapshot instead.
    /// Cancel-safe.
    pub(super) async fn next(&mut self) -> Option<SharedMessage> {
        loop {
            match self.live.next(self.cursor, self.oldest()) {
                Next::Message(message) => {
                    self.cursor += 1;
                    return Some(message);
                }
                Next::Lost => {
                    sleep_until(self.snapshot_at + SNAPSHOT_EVERY).await;
                    return None;
                }
                Next::NotYet => {
                    // This fails only when the sender is gone, but `live` holds it.
                    if self.end.changed().await.is_err() {
                        std::future::pending::<()>().await;
                    }
                }
            }
        }
    }

    /// Messages from before this time are too old to send; `None` while any age is allowed.
    fn oldest(&self) -> Option<Instant> {
        let now = Instant::now();
        (now >= self.patient_until).then(|| now.checked_sub(MAX_BEHIND)).flatten()
    }
}

/// Resolves when sending a message has timed out.
pub(super) async fn too_slow(stop: &CancellationToken) {
    let stopped = async {
        stop.cancelled().await;
        // The server is stopping. Give the message a moment to finish, because a close frame cannot
        // follow half a message.
        sleep(CLOSE_TIMEOUT).await;
    };
    tokio::select! {
        () = sleep(SEND_TIMEOUT) => {}
        () = stopped => {}
    }
}
