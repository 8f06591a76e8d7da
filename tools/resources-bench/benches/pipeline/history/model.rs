//! Builds the history of one host with all tiers full, as it is at the end of an hour that is not
//! packed yet.
//!
//! Fourteen days of samples pass through the real recorder, which packs and deletes as in the web
//! server. The hourly blocks of the two years before are copies of the fullest week.

use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::ensure;
use resources_history::{Counts, Limits, Location, Recorder, Retention, Tier};
use rusqlite::Connection;

use super::recording::{Analysis, Recording};
use crate::report;

pub(super) const HOUR_S: u64 = 3_600;
pub(super) const DAY_S: u64 = 24 * HOUR_S;
pub(super) const WEEK_S: u64 = 7 * DAY_S;

/// This long after its end, an hour is certain to be due for packing.
const PACKED_AFTER_S: u64 = 900;

/// The time between samples that only need to fill the buckets of the minute and hour tiers.
pub(super) const SPARSE_STEP_S: usize = 11;

/// Decides which samples are played, which trades accuracy for speed.
#[derive(Debug, Clone, Copy)]
pub(super) struct Pace {
    hours: u64,
    /// The number of newest hours that have a sample every second.
    dense_hours: u64,
    /// The time between samples in the older hours.
    sparse_step_s: usize,
    /// Time between two batches: 1 s in a small hub, 10 s with 1,000 hosts.
    batch_s: u64,
}

impl Pace {
    pub(super) const EVERY_SAMPLE: Self =
        Self { hours: 14 * 24 + 1, dense_hours: 0, sparse_step_s: 1, batch_s: 1 };
    /// Fills as many buckets in every tier in a quarter of the time, and writes batches as a hub
    /// with a large fleet does.
    pub(super) const EVERY_BUCKET: Self = Self {
        dense_hours: 3 * 24 + 1,
        sparse_step_s: SPARSE_STEP_S,
        batch_s: 10,
        ..Self::EVERY_SAMPLE
    };
    /// Leaves the tiers far from full.
    pub(super) const QUICK: Self =
        Self { hours: 50, dense_hours: 2, sparse_step_s: 601, batch_s: 10 };
}

pub(super) struct Model {
    pub(super) file: PathBuf,
    /// Start of the hour that is not packed.
    pub(super) hour_s: u64,
}

impl Model {
    pub(super) fn record(
        dir: &Path,
        recording: &Recording,
        hour_s: u64,
        pace: Pace,
    ) -> anyhow::Result<Self> {
        let (file, begun) = (dir.join("model.sqlite"), Instant::now());
        let mut writer = Writer::open(&file)?;
        for hours_ago in (0..=pace.hours).rev() {
            let start_s = hour_s - hours_ago * HOUR_S;
            let step_s = if hours_ago < pace.dense_hours { 1 } else { pace.sparse_step_s };
            for time_s in (start_s..start_s + HOUR_S).step_by(step_s) {
                writer.receive(&recording.play(1, writer.received, time_s)?)?;
                // Only the newest hour needs realistic batches, as the others are packed.
                if hours_ago == 0 && (time_s + 1).is_multiple_of(pace.batch_s) {
                    writer.commit()?;
                }
            }
            if hours_ago > 0 {
                writer.commit()?;
                writer.pack(start_s)?;
                writer.delete_old(start_s + HOUR_S)?;
            }
        }
        writer.close()?;
        repeat_fullest_week(&Connection::open(&file)?, hour_s)?;
        report::say(&format!(
            "  stored {} hours of one host in {:.0?}",
            pace.hours,
            begun.elapsed()
        ));
        Ok(Self { file, hour_s })
    }
}

/// Fills the hourly tier before its fullest block with copies of that block.
fn repeat_fullest_week(connection: &Connection, hour_s: u64) -> anyhow::Result<()> {
    let (tier, width_s) = (Tier::Hour, width_s(Tier::Hour));
    let fullest = "SELECT start_s FROM block WHERE width_s = ?1
                   GROUP BY start_s ORDER BY sum(length(data)) DESC LIMIT 1";
    let fullest_s: u64 = connection.query_row(fullest, [width_s], |row| row.get(0))?;
    let oldest_s = Retention::default().oldest_s(tier, hour_s * 1_000);
    let copy = "REPLACE INTO block SELECT width_s, ?3, host_id, resource_id, data FROM block
                WHERE width_s = ?1 AND start_s = ?2";
    for start_s in (start_s(tier, oldest_s)..fullest_s).step_by(tier.span_s().try_into()?) {
        connection.execute(copy, (width_s, fullest_s, start_s))?;
    }
    Ok(())
}

/// The value that stands for `tier` in the column `width_s`.
pub(super) const fn width_s(tier: Tier) -> u64 {
    tier.width_ms() / 1_000
}

/// The start of the block that holds `time_s`.
pub(super) const fn start_s(tier: Tier, time_s: u64) -> u64 {
    time_s - time_s % tier.span_s()
}

/// The web server's recorder, with the time of the samples as its clock.
pub(super) struct Writer {
    recorder: Recorder,
    received: u64,
    now_ms: u64,
}

impl Writer {
    pub(super) fn open(file: &Path) -> anyhow::Result<Self> {
        let limits = Limits::default();
        let recorder = Recorder::open(&Location::File(file.to_owned()), limits)?;
        Ok(Self { recorder, received: 0, now_ms: 0 })
    }

    pub(super) fn receive(&mut self, analysis: &Analysis) -> anyhow::Result<()> {
        let Analysis { topic, body, timestamp_ms } = analysis;
        self.now_ms = self.now_ms.max(*timestamp_ms);
        self.recorder.receive(topic, body, Some(self.received), self.now_ms)?;
        self.received += 1;
        if self.recorder.is_full() { self.commit() } else { Ok(()) }
    }

    pub(super) fn commit(&mut self) -> anyhow::Result<()> {
        Ok(self.recorder.commit(self.now_ms)?)
    }

    /// Packs the hour that begins at `hour_s`.
    pub(super) fn pack(&mut self, hour_s: u64) -> anyhow::Result<()> {
        while self.recorder.pack((hour_s + HOUR_S + PACKED_AFTER_S) * 1_000)? {}
        Ok(())
    }

    fn delete_old(&mut self, now_s: u64) -> anyhow::Result<()> {
        while !self.recorder.is_swept(now_s * 1_000) {
            self.recorder.sweep(now_s * 1_000)?;
        }
        Ok(())
    }

    /// Closes the file. Fails if history has left out any sample or value that it received.
    pub(super) fn close(mut self) -> anyhow::Result<()> {
        let counts = self.recorder.take_counts();
        ensure!(counts == Counts::default(), "history left out samples or values: {counts:?}");
        Ok(())
    }
}
