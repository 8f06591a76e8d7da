//! What the recorder does between batches: it packs, migrates and deletes, each a step at a time.

use std::time::{Duration, Instant};

use super::Recorder;
use crate::packer::COLLECT_MS;
use crate::retention::delete_old_values;
use crate::room::{Cuts, Need};
use crate::size::{return_pages, used_bytes};

/// How long packing may take at a time when the database in memory is full.
const LONGEST_PACKING: Duration = Duration::from_secs(1);

impl Recorder {
    /// Packs one hour of one host into blocks if one is due, or else migrates some rows of an older
    /// format. Returns whether there was anything to do. A batch may be open meanwhile.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated.
    pub fn pack(&mut self, now_ms: u64) -> rusqlite::Result<bool> {
        let on_damage = &|error: &_| self.database.note(error);
        if self.packer.step(&mut self.connection, (now_ms, COLLECT_MS), on_damage)? {
            return Ok(true);
        }
        if self.migration.step(&mut self.connection, on_damage)? {
            // Return the freed pages at once. To return one page, SQLite searches all free pages,
            // so they must not pile up.
            return_pages(&self.connection)?;
            return Ok(true);
        }
        self.growth.note(&self.connection, now_ms)?;
        Ok(false)
    }

    /// Deletes a few expired rows. Does nothing while a batch is open, or before the first sample.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated.
    pub fn sweep(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        let by_ms = self.retention_now_ms(now_ms).filter(|_| !self.has_batch());
        let Some(by_ms) = by_ms else { return Ok(()) };
        let (retention, on_damage) =
            (&self.limits.retention, &|error: &_| self.database.note(error));
        let deleted = self.sweep.step(&mut self.connection, retention, by_ms, on_damage);
        let deleted = deleted.inspect_err(|error| self.sweep.skip_damage(error, by_ms))?;
        if !deleted.is_empty() {
            self.hosts.forget(&deleted);
        }
        Ok(())
    }

    /// Whether the sweep has nothing to delete for now.
    pub fn is_swept(&mut self, now_ms: u64) -> bool {
        self.retention_now_ms(now_ms).is_none_or(|by_ms| self.sweep.is_paused(by_ms))
    }

    /// Deletes all expired values, also while a batch is open. An in-memory database first packs
    /// what it can, and if that is nothing, shortens its retention by a fifth.
    ///
    /// # Errors
    /// When there is no space even for that.
    pub(crate) fn make_room(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        if self.is_in_memory() {
            let (begun, mut has_packed) = (Instant::now(), false);
            while begun.elapsed() < LONGEST_PACKING
                && self.packer.step(&mut self.connection, (u64::MAX, 0), &|_| {}).unwrap_or(false)
            {
                has_packed = true;
            }
            if !has_packed {
                self.limits.retention = self.limits.retention.shortened();
            }
        }
        let Some(by_ms) = self.retention_now_ms(now_ms) else { return Ok(()) };
        let on_damage = &|error: &_| self.database.note(error);
        delete_old_values(&mut self.connection, &self.limits.retention, by_ms, on_damage)
    }

    /// Frees a little space, also while a batch is open, and returns whether it could. Evicting
    /// values that have not expired is the last resort, because packing and migrating free most of
    /// the space of their rows and lose nothing.
    pub(crate) fn shrink(&mut self, need: Need, now_ms: u64) -> rusqlite::Result<bool> {
        let by_ms = self.retention_now_ms(now_ms).unwrap_or_else(|| self.clock.limit(now_ms));
        let (connection, on_damage) =
            (&mut self.connection, &|error: &_| self.database.note(error));
        if need != Need::Limit {
            // After a checkpoint the log is overwritten from its beginning, and need not grow.
            connection.query_row("PRAGMA wal_checkpoint(PASSIVE)", [], |_| Ok(())).ok();
        }
        if need == Need::Scarce && return_pages(connection)? {
            return Ok(true);
        }
        let has_packed = match self.packer.step(connection, (now_ms, 0), on_damage) {
            // If packing fails, a full disk cannot wait for a repair, but the size limit can.
            Err(_) if need != Need::Limit => false,
            packed => packed?,
        };
        let has_freed = has_packed
            || self.migration.step(connection, on_damage)?
            || self.room.step(connection, need, by_ms, on_damage)?;
        if need == Need::Limit {
            return_pages(connection)?;
        }
        Ok(has_freed)
    }

    /// Whether history exceeds `--history-max-size`.
    pub(crate) fn is_too_large(&self) -> bool {
        let is_above = |most| used_bytes(&self.connection).is_ok_and(|used| used > most);
        self.limits.max_bytes.is_some_and(is_above)
    }

    /// Whether an eviction is half done, so that some series lack blocks that others of the same
    /// tier still have.
    pub(crate) const fn is_cutting(&self) -> bool {
        self.room.is_cutting()
    }

    pub(crate) const fn cuts(&self) -> Cuts {
        self.room.cuts
    }

    /// The progress of the migration from an older format; `None` when none is running.
    pub(crate) const fn migrated_percentage(&self) -> Option<u8> {
        self.migration.percentage
    }
}
