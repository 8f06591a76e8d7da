//! Measures the disk space of one host's history: the pages of its SQLite file, without the
//! write-ahead log.
//!
//! The tiers share one table and one index, whose pages are divided among the tiers by the bytes of
//! their blocks.

use std::path::Path;

use anyhow::ensure;
use resources_history::Tier;
use rusqlite::Connection;

use super::model::{HOUR_S, Model, Writer, width_s};
use super::recording::Recording;
use crate::report::{Report, Row};
use crate::statistics::number;

/// The size target is for a host with this many series, each with a value every second.
const SERIES: f64 = 22.0;

/// The totals of the blocks of one tier.
#[derive(Debug, Default)]
struct Blocks {
    bytes: usize,
    values: usize,
}

pub(super) fn measure(
    dir: &Path,
    recording: &Recording,
    model: &Model,
    report: &mut Report,
) -> anyhow::Result<()> {
    let unchanged = store_unchanged(dir, recording, model.hour_s)?;
    let raw = Blocks::of(&unchanged, Tier::Raw)?;
    let values_a_sample = number(raw.values) / recording.pass_len() as f64;
    report.add(Row::of("length of the recording", format!("{} minutes", recording.len() / 60)));
    report.add(Row::of("values in one of its samples", format!("{values_a_sample:.1}")));

    let connection = Connection::open(&model.file)?;
    let tiers = Tier::ALL.map(|tier| Blocks::of(&connection, tier));
    let tiers = tiers.into_iter().collect::<anyhow::Result<Vec<_>>>()?;
    let (blocks, fresh) = (pages(&connection, "block")?, pages(&connection, "fresh")?);
    let overhead = blocks / number(tiers.iter().map(|tier| tier.bytes).sum());
    let size = |label: &str, bytes: f64| Row::of(label, format!("{:.1} MB", bytes / 1e6));
    let file = std::fs::metadata(&model.file)?.len() as f64;
    let with_22 = file + (blocks + fresh) * (SERIES / values_a_sample - 1.0);
    report.add(
        size("one host with all tiers full", file)
            .with_target("≤ 15 MB with 22 values", with_22 <= 15e6),
    );
    for (tier, Blocks { bytes, .. }) in Tier::ALL.into_iter().zip(&tiers) {
        report
            .add(size(&format!("of that, the tier `{}`", tier.name()), number(*bytes) * overhead));
    }
    report.add(size("of that, processes, unpacked samples and other tables", file - blocks));
    Ok(())
}

/// Stores one pass of the recording unchanged, to count its values.
fn store_unchanged(dir: &Path, recording: &Recording, hour_s: u64) -> anyhow::Result<Connection> {
    let file = dir.join("unchanged.sqlite");
    let mut writer = Writer::open(&file)?;
    for second in 0..recording.pass_len().min(HOUR_S) {
        writer.receive(&recording.unchanged(second, hour_s + second)?)?;
    }
    writer.commit()?;
    writer.pack(hour_s)?;
    writer.close()?;
    Ok(Connection::open(file)?)
}

/// The bytes of the pages of a table and its indexes.
fn pages(connection: &Connection, table: &str) -> anyhow::Result<f64> {
    let sql =
        "SELECT total(pgsize) FROM dbstat JOIN sqlite_schema USING (name) WHERE tbl_name = ?1";
    Ok(connection.query_row(sql, [table], |row| row.get(0))?)
}

impl Blocks {
    fn of(connection: &Connection, tier: Tier) -> anyhow::Result<Self> {
        let mut statement = connection.prepare("SELECT data FROM block WHERE width_s = ?1")?;
        let mut all = Self::default();
        for block in statement.query_map([width_s(tier)], |row| row.get::<_, Vec<u8>>(0))? {
            let block = block?;
            all.bytes += block.len();
            all.values += count(&block);
        }
        ensure!(all.values > 0, "the tier `{}` is empty", tier.name());
        Ok(all)
    }
}

/// Reads the number of values at the start of a block. It is a varint: seven bits in each byte, the
/// lowest first.
fn count(block: &[u8]) -> usize {
    let length = block.iter().take_while(|byte| **byte >= 0x80).count() + 1;
    block.iter().take(length).rev().fold(0, |count, byte| count << 7 | usize::from(byte & 0x7f))
}
