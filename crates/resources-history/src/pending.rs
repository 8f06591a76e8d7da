//! Holds the open batch: the samples that were received but are not committed yet. The recorder,
//! which writes history, shares it with readers. So the newest samples can be read at once, however
//! long the commit is delayed.

use std::collections::{BTreeMap, HashMap};
use std::sync::{PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use rusqlite::Connection;

use super::decimal::Decimal;
use super::fresh;
use super::tier::hour_s;

/// The samples of one host by the start of their hour, encoded as the module `fresh` stores them.
pub(super) type Hours = BTreeMap<u64, Vec<u8>>;

/// The open batch, behind the lock that the recorder and the readers share.
#[derive(Debug, Default)]
pub(super) struct PendingSamples(RwLock<SampleBatch>);

#[derive(Debug, Default)]
pub(super) struct SampleBatch {
    /// The batch's number, which is stored with it. It tells a reader whether the batch was
    /// committed after the reader copied it.
    pub(super) number: u64,
    pub(super) hosts: HashMap<Box<str>, Hours>,
}

impl PendingSamples {
    /// Creates an empty batch, numbered after the last batch in the database.
    pub(super) fn after(connection: &Connection) -> rusqlite::Result<Self> {
        let number = last_written(connection)? + 1;
        Ok(Self(RwLock::new(SampleBatch { number, hosts: HashMap::new() })))
    }

    /// Adds a sample. Returns by how many bytes the batch grew.
    pub(super) fn add(&self, host: &str, time_ms: u64, values: &[(i64, Decimal)]) -> usize {
        let hosts = &mut self.write().hosts;
        let hours = match hosts.get_mut(host) {
            Some(hours) => hours,
            None => hosts.entry(host.into()).or_default(),
        };
        let samples = hours.entry(hour_s(time_ms)).or_default();
        let before = samples.capacity();
        fresh::append(samples, time_ms, values);
        samples.capacity() - before
    }

    /// Begins the next batch, once this one is in the database.
    pub(super) fn begin_next(&self) {
        let mut batch = self.write();
        batch.number += 1;
        batch.hosts.clear();
    }

    pub(super) fn read(&self) -> RwLockReadGuard<'_, SampleBatch> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, SampleBatch> {
        self.0.write().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The number of the last batch in the database.
pub(super) fn last_written(connection: &Connection) -> rusqlite::Result<u64> {
    let mut last = connection.prepare_cached("SELECT coalesce(max(number), 0) FROM batch")?;
    last.query_row([], |row| row.get(0))
}

pub(super) fn write_batch_number(connection: &Connection, number: u64) -> rusqlite::Result<()> {
    connection.prepare_cached("REPLACE INTO batch VALUES (1, ?1)")?.execute([number]).map(drop)
}
