//! Tests of history with real databases.

mod alert_minutes;
mod blocks;
mod broker;
mod commits;
mod earlier;
mod eviction;
mod files;
mod lagging;
mod latest;
mod lists;
mod migration;
mod processes;
mod removal;
mod retention;
mod samples;
mod spans;

use std::path::{Path, PathBuf};

use bytes::Bytes;
use resources_core::service::now_ms;
use rusqlite::Connection;
use tempfile::TempDir;

use super::database::resource_id;
use super::decimal::Decimal;
use super::rollup::Bucket;
use super::values::View;
use super::{Limits, Location, Recorder, Retention, Tier, read};

const LIMITS: Limits = Limits { retention: Retention::DEFAULT, max_hosts: 100, max_bytes: None };

const HOUR_MS: u64 = 3_600_000;

const DAY_MS: u64 = 24 * HOUR_MS;

/// A temporary directory with a database.
struct TestDirectory(TempDir);

impl TestDirectory {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn file(&self) -> PathBuf {
        self.0.path().join("history.sqlite")
    }

    fn location(&self) -> Location {
        Location::File(self.file())
    }

    fn recorder(&self) -> Recorder {
        Recorder::open(&self.location(), LIMITS).unwrap()
    }

    /// Opens a connection separate from the recorder's.
    fn connect(&self) -> Connection {
        Connection::open(self.file()).unwrap()
    }

    fn files(&self) -> Vec<String> {
        let mut names: Vec<String> = std::fs::read_dir(self.0.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    }
}

/// An analysis as it arrives.
#[derive(Debug, Clone)]
struct Sample {
    host: &'static str,
    run: Option<(&'static str, u64)>,
    timestamp_ms: u64,
    cpu: f64,
    /// More fields of the body, as JSON; begins with a comma.
    more: String,
}

impl Sample {
    fn of(host: &'static str, sequence: u64, timestamp_ms: u64) -> Self {
        Self { host, run: Some(("run-1", sequence)), timestamp_ms, cpu: 1.0, more: String::new() }
    }

    fn topic(&self) -> String {
        format!("{}.analysis", self.host)
    }

    fn body(&self) -> Bytes {
        let Self { host, timestamp_ms, cpu, more, .. } = self;
        let run = match self.run {
            Some((run, sequence)) => format!(r#","run":"{run}","sequence":{sequence}"#),
            None => String::new(),
        };
        format!(
            r#"{{"host":"{host}","timestamp_ms":{timestamp_ms},"cpu_percentage":{cpu},
            "cpu_result":"LOW","level":"LOW"{run}{more}}}"#
        )
        .into()
    }
}

/// Field of a body with one busy process.
fn processes(name: &str) -> String {
    format!(
        r#","processes":[{{"pid":7,"name":"{name}","cpu_percentage":1.5,"memory_bytes":4096}}]"#
    )
}

impl Recorder {
    fn receive_sample(&mut self, sample: &Sample, offset: u64) {
        self.receive(&sample.topic(), &sample.body(), Some(offset), now_ms()).unwrap();
    }

    /// Packs and migrates all that is written.
    fn pack_all(&mut self) {
        while self.pack(u64::MAX >> 1).unwrap() {}
    }

    /// Adds a current sample of another host. Without one, the recorder does not trust its clock.
    fn add_present(&mut self, now_ms: u64) {
        self.run_until(now_ms);
        let sample = Sample { run: None, ..Sample::of("present", 0, now_ms) };
        self.receive(&sample.topic(), &sample.body(), None, now_ms).unwrap();
        self.commit(now_ms).unwrap();
    }

    /// Packs, and then deletes what is old at `now_ms`.
    fn sweep_all(&mut self, now_ms: u64) {
        self.add_present(now_ms);
        self.pack_all();
        while !self.is_swept(now_ms) {
            self.sweep(now_ms).unwrap();
        }
    }
}

fn buckets(view: View<'_>, tier: Tier, host: &str, resource: &str) -> Vec<Bucket> {
    let found = view.of(host).unwrap().zip(resource_id(view.connection, resource).unwrap());
    let all = found.map(|(values, id)| values.first(tier, id, read::Range::ALL.ms(), usize::MAX));
    all.transpose().unwrap().unwrap_or_default()
}

/// A bucket: its start in seconds; minimum, maximum and total in hundredths; samples.
type Row = (u64, i64, i64, i64, i64);

fn rows(connection: &Connection, tier: Tier, host: &str, resource: &str) -> Vec<Row> {
    let hundredths = |number: Decimal| number.with_exponent(-2).unwrap().digits;
    let row = |(time_ms, one): Bucket| {
        let [minimum, maximum, total] = [one.minimum, one.maximum, one.total].map(hundredths);
        (time_ms / 1_000, minimum, maximum, total, one.samples.cast_signed())
    };
    buckets(View::new(connection), tier, host, resource).into_iter().map(row).collect()
}

/// The busiest process in each list of a host, oldest first.
fn busiest(connection: &Connection, host: &str) -> Vec<Box<str>> {
    let lists = read::busiest(connection, host, read::Range::ALL).unwrap().unwrap_or_default();
    lists.into_iter().map(|list| list.processes[0].name.clone()).collect()
}

/// How many samples of a host each tier counts.
fn counted(connection: &Connection, host: &str) -> [i64; 4] {
    Tier::ALL.map(|tier| rows(connection, tier, host, "cpu").iter().map(|row| row.4).sum())
}

fn ranges(connection: &Connection, host: &str) -> Vec<(String, i64, i64)> {
    let mut statement = connection
        .prepare(
            "SELECT run.name, first, last FROM taken JOIN run ON run.id = run_id
             JOIN host ON host.id = host_id WHERE host.name = ?1 ORDER BY run.name, first",
        )
        .unwrap();
    let rows = statement.query_map([host], |row| row.try_into()).unwrap();
    rows.map(Result::unwrap).collect()
}

fn number(connection: &Connection, sql: &str) -> i64 {
    connection.query_row(sql, [], |row| row.get(0)).unwrap()
}

fn bytes_of(path: &Path) -> Vec<u8> {
    std::fs::read(path).unwrap()
}

/// The start of the current hour, so that times derived from it fall into predictable buckets.
fn this_hour_ms() -> u64 {
    now_ms() / 3_600_000 * 3_600_000
}
