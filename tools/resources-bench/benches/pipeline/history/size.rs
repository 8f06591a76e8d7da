//! Measures the disk space of one host's history: the pages of its SQLite file, without the
//! write-ahead log.
//!
//! The tiers share one table and one index, whose pages are divided among the tiers by the bytes of
//! their blocks. A value of a coarse tier is a bucket: minimum, maximum, total and count.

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

/// A block of at most this many bytes counts as constant: it repeats a single value.
const CONSTANT_BLOCK_BYTES: usize = 50;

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
    let (series, constant): (usize, usize) = unchanged.query_row(
        "SELECT count(*), sum(length(data) <= ?1) FROM block WHERE width_s = 0",
        [CONSTANT_BLOCK_BYTES],
        |row| row.try_into(),
    )?;
    report.add(Row {
        label: "the recording".to_owned(),
        ours: format!(
            "{} minutes; {series} series, {constant} of them constant; {values_a_sample:.1} values a \
             sample; unchanged, they take {:.2} bytes each in blocks",
            recording.len() / 60,
            raw.bytes_a_value(),
        ),
        ..Row::default()
    });

    let connection = Connection::open(&model.file)?;
    let tiers = Tier::ALL.map(|tier| Blocks::of(&connection, tier));
    let tiers = tiers.into_iter().collect::<anyhow::Result<Vec<_>>>()?;
    let [blocks, fresh, processes] =
        ["block", "fresh", "processes"].map(|table| pages(&connection, table));
    let (blocks, fresh, processes) = (blocks?, fresh?, processes?);
    let overhead = blocks / number(tiers.iter().map(|tier| tier.bytes).sum());
    let mut add = |label: &str, bytes: f64, more: String| {
        let ours = format!("{:.2} MB{more}", bytes / 1e6);
        report.add(Row { label: format!("one host: {label}"), ours, ..Row::default() });
    };
    for (tier, tier_blocks) in Tier::ALL.into_iter().zip(&tiers) {
        let each = tier_blocks.bytes_a_value();
        let more = format!("; {:.2} bytes a value, {each:.2} of them in blocks", each * overhead);
        add(&format!("tier `{}`", tier.name()), number(tier_blocks.bytes) * overhead, more);
    }
    let file = std::fs::metadata(&model.file)?.len() as f64;
    add("an hour of samples that are not packed yet", fresh, String::new());
    add("processes", processes, String::new());
    add("other tables and free pages", file - blocks - fresh - processes, String::new());

    let with_22 = file + (blocks + fresh) * (SERIES / values_a_sample - 1.0);
    report.add(Row {
        label: "one host with all tiers full".to_owned(),
        ours: format!(
            "{:.1} MB; scaled to {SERIES} values a sample {:.1} MB",
            file / 1e6,
            with_22 / 1e6
        ),
        target: Some(("≤ 15 MB with 22", with_22 <= 15e6)),
        ..Row::default()
    });
    Ok(())
}

/// Stores one pass of the recording unchanged, to show how replaying it affects the size.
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

    fn bytes_a_value(&self) -> f64 {
        number(self.bytes) / number(self.values)
    }
}

/// Reads the number of values at the start of a block. It is a varint: seven bits in each byte, the
/// lowest first.
fn count(block: &[u8]) -> usize {
    let length = block.iter().take_while(|byte| **byte >= 0x80).count() + 1;
    block.iter().take(length).rev().fold(0, |count, byte| count << 7 | usize::from(byte & 0x7f))
}
