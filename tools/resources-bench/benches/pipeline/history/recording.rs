//! Reads the recorded samples of a real host, and replays them for as long as needed.
//!
//! Plain repetition would compress too well: every hour would have the same minimum and maximum,
//! and the codec detects recurring values. So the recording is played in passes of at most an hour,
//! each from a random position and with all values multiplied by a random factor. Constant series
//! then change too, so the coarse tiers tend to come out too large.

use std::fs::File;
use std::io::{BufRead as _, BufReader};
use std::path::Path;

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use serde_json::Value;

/// The maximum length of a pass, which is one block of the raw tier.
const MAX_PASS_SAMPLES: usize = 3_600;

const MIN_SAMPLES: usize = 600;

/// The random factors are between this value and 1, so that no value exceeds its total.
const MIN_FACTOR: f64 = 0.8;

/// The integer fields from which history computes metrics. Other integers are not scaled.
const AMOUNTS: [&str; 4] = ["used", "used_bytes", "cached_bytes", "free_bytes"];

/// The analyses of one host, a second apart.
pub(super) struct Recording(Vec<Value>);

/// One message of the stream.
pub(super) struct Analysis {
    pub(super) topic: String,
    pub(super) body: Bytes,
    pub(super) timestamp_ms: u64,
}

/// The name of the host with this number, from 1.
pub(super) fn host_name(number: usize) -> String {
    format!("host-{number}")
}

impl Recording {
    /// Reads the samples of the first host in `file`.
    pub(super) fn read(file: &Path) -> anyhow::Result<Self> {
        let name = file.display();
        let lines =
            BufReader::new(File::open(file).with_context(|| format!("cannot open {name}"))?);
        let mut samples = Vec::<Value>::new();
        for line in lines.lines() {
            // The last line of a recording that still runs may be incomplete.
            let Ok(mut line) = serde_json::from_str::<Value>(&line?) else { continue };
            let Some(body) = line.get_mut("body").and_then(Value::as_object_mut) else { continue };
            let is_each_second = body.get("interval_ms") == Some(&1_000.into());
            let is_same_host =
                samples.first().is_none_or(|first| first.get("host") == body.get("host"));
            if is_each_second && is_same_host && body.contains_key("resources") {
                body.remove("earlier");
                samples.push(std::mem::take(body).into());
            }
        }
        ensure!(
            samples.len() >= MIN_SAMPLES,
            "{name} has {} analyses of a host that sends each second: record at least {MIN_SAMPLES} \
             with `resources listen 'HOST.analysis'`",
            samples.len()
        );
        Ok(Self(samples))
    }

    pub(super) const fn len(&self) -> usize {
        self.0.len()
    }

    /// The number of samples in one pass.
    pub(super) fn pass_len(&self) -> u64 {
        self.len().min(MAX_PASS_SAMPLES) as u64
    }

    /// The sample of a host at `time_s`. The same arguments give the same sample.
    pub(super) fn play(&self, host: usize, sequence: u64, time_s: u64) -> anyhow::Result<Analysis> {
        let (pass, second) = (time_s / self.pass_len(), time_s % self.pass_len());
        let mut random = fastrand::Rng::with_seed((pass << 16) + host as u64);
        let index = random.usize(..self.len()) + usize::try_from(second)?;
        let mut sample = self.0[index % self.len()].clone();
        multiply(&mut sample, MIN_FACTOR + random.f64() * (1.0 - MIN_FACTOR));
        analysis(sample, host, sequence, time_s)
    }

    /// The recorded sample at index `number` with its values unchanged, as a sample of the first
    /// host at `time_s`.
    pub(super) fn unchanged(&self, number: u64, time_s: u64) -> anyhow::Result<Analysis> {
        analysis(self.0[usize::try_from(number)?].clone(), 1, number, time_s)
    }
}

fn analysis(
    mut sample: Value,
    host: usize,
    sequence: u64,
    time_s: u64,
) -> anyhow::Result<Analysis> {
    let jitter_ms = sample["timestamp_ms"].as_u64().context("a sample has no time")? % 1_000;
    let (host, timestamp_ms) = (host_name(host), time_s * 1_000 + jitter_ms);
    let topic = format!("{host}.analysis");
    sample["host"] = host.into();
    sample["run"] = "0123456789abcdef".into();
    sample["sequence"] = sequence.into();
    sample["timestamp_ms"] = timestamp_ms.into();
    Ok(Analysis { topic, body: serde_json::to_vec(&sample)?.into(), timestamp_ms })
}

/// Multiplies the metrics in `value`, and rounds them as a tracker does.
fn multiply(value: &mut Value, factor: f64) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| multiply(value, factor)),
        Value::Object(fields) => {
            for (name, value) in fields {
                match value.as_u64().filter(|_| AMOUNTS.contains(&name.as_str())) {
                    Some(amount) => *value = ((amount as f64 * factor) as u64).into(),
                    None => multiply(value, factor),
                }
            }
        }
        Value::Number(number) if number.is_f64() => {
            *value =
                ((number.as_f64().unwrap_or_default() * factor * 100.0).round() / 100.0).into();
        }
        _ => {}
    }
}
