//! Writes the changes of the board (the active alerts and silences in memory) to the database,
//! without holding up the live view.

use std::sync::{Arc, Mutex, PoisonError};

use resources_core::bus::Backoff;
use resources_core::service::{Failure, now_ms};
use resources_history::Reader;
use resources_history::alerts::AlertStore;
use rusqlite::ErrorCode;
use tokio::time::Instant;

use crate::alerts::Board;
use crate::live::Live;
use crate::protocol::AlertsStatus;

/// Writes the changes of the live view's board. A failed write is retried later, together with any
/// newer changes.
pub(super) struct Writer {
    live: Arc<Live>,
    store: Arc<Mutex<AlertStore>>,
    /// Gives access to the database, to record damage.
    reader: Reader,
    has_changes: bool,
    next_attempt: Instant,
    backoff: Backoff,
    /// Why the last attempt failed.
    error: Option<Box<str>>,
    /// Whether an attempt failed for a reason other than a busy database. The dashboard then shows
    /// the error.
    is_lagging: bool,
}

impl Writer {
    pub(super) fn new(store: AlertStore, reader: Reader, live: Arc<Live>) -> Self {
        Self {
            live,
            reader,
            store: Arc::new(Mutex::new(store)),
            has_changes: false,
            next_attempt: Instant::now(),
            backoff: Backoff::default(),
            error: None,
            is_lagging: false,
        }
    }

    /// Marks the board as having changes to write.
    pub(super) const fn changed(&mut self) {
        self.has_changes = true;
    }

    pub(super) const fn has_changes(&self) -> bool {
        self.has_changes
    }

    /// When to write, if there are changes.
    pub(super) const fn next_attempt(&self) -> Instant {
        self.next_attempt
    }

    /// Shows in the dashboard whether alerts are being written. `is_full` means that so many
    /// changes are pending that the stream is no longer read.
    pub(super) fn show_status(&self, is_full: bool) {
        let status = match &self.error {
            Some(reason) if is_full => {
                let after_ms = self.live.alerts(|board| board.newest_ms());
                AlertsStatus::Halted { reason: reason.clone(), after_ms }
            }
            Some(reason) if self.is_lagging => AlertsStatus::Lagging { reason: reason.clone() },
            _ => AlertsStatus::On,
        };
        self.live.change_alerts(|board| board.set_status(status));
    }

    /// Writes all changes in one transaction with the stream position that they reach.
    ///
    /// # Errors
    /// When the write panicked. A write that merely fails is retried.
    pub(super) async fn write(&mut self) -> Result<(), Failure> {
        let (mut pending, position) =
            self.live.alerts(|board| (board.pending().clone(), board.position()));
        if !pending.check_rules.is_empty() {
            let listed = self.live.locations(now_ms()).checks().into_iter();
            pending.listed_checks = listed.map(|check| check.name).collect();
        }
        match self.with_store(move |store| store.write(&pending, position)).await? {
            Ok(()) => {
                // This drops all pending changes, not only those that were just written. None can
                // have been added in the meantime, because the only task that adds them is the one
                // that awaited this write.
                self.live.alerts(Board::mark_written);
                self.live.alerts_written.notify_waiters();
                self.has_changes = false;
                self.backoff.reset();
                self.error = None;
                if std::mem::take(&mut self.is_lagging) {
                    tracing::info!("alerts are written again");
                }
            }
            Err(error) => {
                self.reader.database().record_damage(&error);
                self.next_attempt = Instant::now() + self.backoff.next_wait();
                self.error = Some(error.to_string().into());
                // Busy is normal: history writes to the same file, and a large batch takes longer
                // than SQLite waits.
                let is_busy = error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy);
                if !is_busy && !std::mem::replace(&mut self.is_lagging, true) {
                    tracing::warn!(
                        %error,
                        "alerts cannot be written: {error}; they are shown, and the stream keeps \
                         them"
                    );
                }
            }
        }
        Ok(())
    }

    /// Deletes expired alerts.
    ///
    /// # Errors
    /// When the deletion panicked. A deletion that merely fails is retried with the next call.
    pub(super) async fn delete_old(&self) -> Result<(), Failure> {
        if let Err(error) = self.with_store(|store| store.delete_old(now_ms())).await? {
            self.reader.database().record_damage(&error);
            tracing::debug!(%error, "old alerts could not be deleted");
        }
        Ok(())
    }

    /// Runs `work` on a thread where it may block.
    async fn with_store<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut AlertStore) -> T + Send + 'static,
    ) -> Result<T, Failure> {
        let store = Arc::clone(&self.store);
        tokio::task::spawn_blocking(move || {
            work(&mut store.lock().unwrap_or_else(PoisonError::into_inner))
        })
        .await
        .map_err(|error| Failure::failed(format_args!("writing alerts ended by itself: {error}")))
    }
}
