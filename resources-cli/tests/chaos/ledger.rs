//! Compares the ledger with history, and with the whole stream of analyses. The second comparison
//! does not use the code of `resources audit`.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;
use std::path::{Path, PathBuf};

use resources_core::bus::{Message, Source, Start};
use resources_core::test_support::{in_time, open_bus};
use resources_model::contract::{Topic, TraceParent};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::process::Command;

use super::alerts::{END, Levels};
use super::faults::say;

/// One sample, in a line of the ledger and in an analysis.
#[derive(Debug, Deserialize)]
struct Sample {
    host: String,
    run: String,
    sequence: u64,
}

/// Other fields of an analysis.
#[derive(Debug, Deserialize)]
pub(crate) struct Reading {
    pub(crate) timestamp_ms: u64,
    pub(crate) interval_ms: u64,
    pub(crate) sample_interval_ms: Option<u64>,
    pub(crate) cpu_percentage: f64,
}

/// Sequences by host and run.
pub(crate) type Samples = BTreeMap<(String, String), BTreeSet<u64>>;

/// The analyses in the stream.
#[derive(Debug, Default)]
pub(crate) struct Stream {
    samples: Samples,
    /// When each host's CPU usage was above its threshold.
    pub(crate) levels: Levels,
    /// The number of analyses that were read.
    pub(crate) messages: u64,
    /// The number of samples in those analyses.
    pub(crate) read: u64,
    /// The number of duplicate samples. They are allowed, but history must not count them.
    pub(crate) repeated: u64,
}

/// Samples in the ledger at `path`.
pub(crate) fn sampled(path: &Path) -> Samples {
    let text = std::fs::read_to_string(path).expect("the ledger");
    let mut samples = Samples::new();
    for line in text.lines() {
        let Sample { host, run, sequence } = serde_json::from_str(line).expect("a line of it");
        let new = samples.entry((host, run)).or_default().insert(sequence);
        assert!(new, "nothing is sampled twice: {line}");
    }
    samples
}

/// Panics unless history has every sample exactly once `within` this time.
pub(crate) async fn audit(dashboard: &str, ledgers: &[PathBuf], within: &str) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_resources"));
    command.args(["audit", "--within", within, "--web", dashboard]).args(ledgers).env_clear();
    let audit = command.kill_on_drop(true).output().await.expect("the program starts");
    let (table, verdict) =
        (String::from_utf8_lossy(&audit.stdout), String::from_utf8_lossy(&audit.stderr));
    say(&format_args!("{table}{verdict}"));
    assert!(audit.status.success(), "{verdict} see {ledgers:?}");
}

/// Marks the end of the stream.
const END_OF_STREAM: &str = "end-of-stream.analysis";

impl Stream {
    /// Reads the stream of the broker at `url` from its first message to the newest one.
    pub(crate) async fn read(url: &str) -> Self {
        let bus = open_bus(url, "resources");
        let end = Message {
            topic: Topic::new(END_OF_STREAM).expect("a topic"),
            body: "{}".into(),
            timestamp_ms: 0,
            trace: TraceParent::begin(),
        };
        bus.publisher().publish_until_confirmed(&end).await.expect("the stream stores it");
        let prefetch = NonZeroU16::new(1000).expect("not zero");
        let mut analyses = bus.subscribe(Source::Analyses(Start::First), prefetch);
        let mut this = Self::default();
        loop {
            let next = in_time("the stream is read to its end", analyses.next()).await;
            let delivery = next.expect("the bus is open");
            analyses.acknowledge_through(delivery.receipt).await;
            if &*delivery.topic == END_OF_STREAM {
                break;
            }
            if !delivery.topic.starts_with(END) {
                this.add(&delivery.body);
            }
        }
        bus.close().await;
        this
    }

    fn add(&mut self, body: &[u8]) {
        let newest: Value = serde_json::from_slice(body).expect("an analysis");
        let earlier = newest["earlier"].as_array().into_iter().flatten();
        earlier.chain([&newest]).for_each(|sample| self.add_sample(sample));
        self.messages += 1;
    }

    fn add_sample(&mut self, sample: &Value) {
        let Sample { host, run, sequence } =
            Sample::deserialize(sample).expect("a numbered sample");
        let reading = Reading::deserialize(sample).expect("a sample with a CPU");
        self.levels.add(&host, sequence, &reading);
        self.read += 1;
        if !self.samples.entry((host, run)).or_default().insert(sequence) {
            self.repeated += 1;
        }
    }

    /// Panics unless the stream contains every sample in `sampled`.
    pub(crate) fn must_hold(&self, sampled: &Samples) {
        let nothing = BTreeSet::new();
        let missing: Vec<_> = sampled
            .iter()
            .flat_map(|(run, sequences)| {
                let held = self.samples.get(run).unwrap_or(&nothing);
                sequences.difference(held).map(move |sequence| (run, sequence))
            })
            .collect();
        let some = &missing[..missing.len().min(20)];
        assert!(missing.is_empty(), "the stream lacks {} samples: {some:?} …", missing.len());
    }

    /// Writes the samples of `host` as a ledger to `path`.
    pub(crate) fn write_ledger(&self, host: &str, path: &Path) {
        let runs = self.samples.iter().filter(|((of, _), _)| of == host);
        let lines = runs.flat_map(|((host, run), sequences)| {
            let line =
                move |sequence: &u64| json!({"host": host, "run": run, "sequence": sequence});
            sequences.iter().map(move |sequence| format!("{}\n", line(sequence)))
        });
        std::fs::write(path, lines.collect::<String>()).expect("a file");
    }

    /// Panics unless `host` has one run, with every sequence from 0 on.
    pub(crate) fn must_be_gapless(&self, host: &str) {
        let runs: Vec<_> = self.samples.iter().filter(|((of, _), _)| of == host).collect();
        let [(_, sequences)] = runs[..] else { panic!("{host} has {} runs, not one", runs.len()) };
        let missing: Vec<u64> = (0..=sequences.last().copied().unwrap_or(0))
            .filter(|sequence| !sequences.contains(sequence))
            .collect();
        assert!(missing.is_empty(), "{host} lacks {missing:?}");
    }
}
