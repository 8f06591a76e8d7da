//! Selects the processes to store for a host: for each bucket of five minutes, the processes of the
//! sample with the highest CPU usage. It does no I/O.

use std::collections::BTreeMap;

use resources_model::contract::{Analysis, Process};
use serde_json::json;

/// Width of a bucket, in seconds.
pub(super) const WIDTH_S: u64 = 300;

/// The maximum size of an encoded list. A tracker that lists as many processes as it can needs
/// about half.
const MAX_LIST_BYTES: usize = 16 * 1_024;

/// A sample that may be the busiest one of its bucket.
#[derive(Debug)]
pub(super) struct BusySample {
    pub(super) timestamp_ms: u64,
    /// The host's CPU usage.
    pub(super) cpu_percentage: f64,
    /// The sample's processes, encoded as in the table `processes`.
    pub(super) list: String,
}

/// The busiest sample of each bucket among the samples that are not committed yet, by the start of
/// the bucket.
#[derive(Debug, Default)]
pub(super) struct PendingProcesses(BTreeMap<u64, BusySample>);

impl PendingProcesses {
    /// Keeps the processes of a sample if it is the busiest of its bucket. Returns by how many
    /// bytes the lists grew.
    pub(super) fn add(&mut self, analysis: &Analysis) -> usize {
        let timestamp_ms = analysis.timestamp_ms;
        // An unknown CPU usage, which is NaN, counts as 0.
        let cpu_percentage = analysis.cpu_percentage.max(0.0);
        let time_s = timestamp_ms / 1_000;
        let bucket_s = time_s - time_s % WIDTH_S;
        let is_busier =
            self.0.get(&bucket_s).is_none_or(|known| cpu_percentage > known.cpu_percentage);
        if analysis.processes.is_empty() || !is_busier {
            return 0;
        }
        let list = encoded(&analysis.processes);
        let bytes = list.len();
        let before = self.0.insert(bucket_s, BusySample { timestamp_ms, cpu_percentage, list });
        bytes.saturating_sub(before.map_or(0, |before| before.list.len()))
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&u64, &BusySample)> {
        self.0.iter()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }
}

/// Encodes processes as in the table, leaving out those that would make the list too large.
fn encoded(processes: &[Process]) -> String {
    let mut list = String::from("[");
    for Process { pid, name, cpu_percentage, memory_bytes } in processes {
        let columns = json!([pid, name, cpu_percentage, memory_bytes]).to_string();
        if list.len() + columns.len() < MAX_LIST_BYTES {
            list.push_str(if list.len() > 1 { "," } else { "" });
            list.push_str(&columns);
        }
    }
    list.push(']');
    list
}

/// Decodes a list from the table.
pub(super) fn decoded(list: &str) -> serde_json::Result<Vec<Process>> {
    let list: Vec<(u64, Box<str>, f64, u64)> = serde_json::from_str(list)?;
    let process = |(pid, name, cpu_percentage, memory_bytes)| Process {
        pid,
        name,
        cpu_percentage,
        memory_bytes,
    };
    Ok(list.into_iter().map(process).collect())
}

#[cfg(test)]
mod tests;
