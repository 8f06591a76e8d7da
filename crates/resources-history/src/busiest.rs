//! Selects the processes to store for a host: for every five minutes, those of the sample with the
//! highest CPU usage. It does no I/O.

use std::collections::BTreeMap;

use resources_core::contract::{Analysis, Process};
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

/// The busiest sample of each bucket in the open batch, by the start of the bucket.
#[derive(Debug, Default)]
pub(super) struct BusiestOfBatch(BTreeMap<u64, BusySample>);

impl BusiestOfBatch {
    /// Keeps the processes of a sample if it is the busiest of its bucket. Returns by how many
    /// bytes the lists grew.
    pub(super) fn note(&mut self, analysis: &Analysis) -> usize {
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
mod tests {
    use serde_json::Value;

    use super::*;

    fn analysis(timestamp_ms: u64, cpu_percentage: f64, processes: Value) -> Analysis {
        let fields = json!({
            "host": "a", "timestamp_ms": timestamp_ms, "cpu_percentage": cpu_percentage,
            "cpu_result": "LOW", "level": "LOW", "processes": processes,
        });
        serde_json::from_value(fields).unwrap()
    }

    fn process(name: &str) -> Value {
        json!([{"pid": 7, "name": name, "cpu_percentage": 2.5, "memory_bytes": 4096}])
    }

    #[test]
    fn a_sample_without_a_figure_of_the_cpu_gives_way_to_one_that_has_it() {
        let mut busiest = BusiestOfBatch::default();
        let mut sample = analysis(0, 0.0, process("unknown"));
        sample.cpu_percentage = f64::NAN;
        busiest.note(&sample);
        busiest.note(&analysis(1, 5.0, process("known")));
        assert!(busiest.iter().all(|(_, one)| one.list.contains("\"known\"")));
    }

    #[test]
    fn each_bucket_has_the_processes_of_its_busiest_sample() {
        let mut busiest = BusiestOfBatch::default();
        let noted = [
            (600_000, 5.0, process("first")),
            (700_000, 50.0, process("peak \"é\"")),
            (899_999, 40.0, process("last")),
            (900_000, 1.0, process("next")),
            (1_300_000, 99.0, json!([])),
        ]
        .map(|(timestamp_ms, cpu, processes)| {
            busiest.note(&analysis(timestamp_ms, cpu, processes))
        });
        assert_eq!(noted.map(|bytes| bytes > 0), [true, true, false, true, false]);
        let lists: Vec<_> = busiest.iter().map(|(start, one)| (*start, &*one.list)).collect();
        let expected = [(600, r#"[[7,"peak \"é\"",2.5,4096]]"#), (900, r#"[[7,"next",2.5,4096]]"#)];
        assert_eq!(lists, expected);
        let peak =
            Process { pid: 7, name: "peak \"é\"".into(), cpu_percentage: 2.5, memory_bytes: 4096 };
        assert_eq!(decoded(lists[0].1).unwrap(), [peak]);
    }

    #[test]
    fn a_list_is_bounded_by_its_size() {
        let listed = |name: &str| {
            let process = |pid: u64| {
                let memory_bytes = 1_u64 << 40;
                json!({"pid": pid, "name": name, "cpu_percentage": 0.5, "memory_bytes": memory_bytes})
            };
            let mut busiest = BusiestOfBatch::default();
            busiest.note(&analysis(0, 1.0, (0..200).map(process).collect()));
            decoded(&busiest.0[&0].list).unwrap().len()
        };
        assert_eq!(listed("fifteen-letters"), 200);
        assert_eq!(listed(&"x".repeat(5_000)), 3);
    }
}
