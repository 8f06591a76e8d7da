mod coverage;
mod late;
mod lists;
mod membership;
mod order;
mod properties;
mod sent;
mod shared_name;
mod unknown;

use resources_model::contract::{Coverage, Level, List};
use serde_json::{Value, json};

use super::*;
use crate::protocol::Message;

fn analysis(host: &str, timestamp_ms: u64, cpu_percentage: f64) -> Analysis {
    let body = json!({
        "host": host, "timestamp_ms": timestamp_ms, "cpu_percentage": cpu_percentage,
        "cpu_result": Level::Low, "level": Level::Low,
    });
    serde_json::from_value(body).unwrap()
}

fn sample(run: &str, sequence: u64, timestamp_ms: u64) -> Analysis {
    let cpu = f64::from(u32::try_from(sequence % 100).unwrap());
    Analysis { run: Some(run.into()), sequence: Some(sequence), ..analysis("a", timestamp_ms, cpu) }
}

/// The result for a late sample that browsers are sent.
const LATE: Applied = Applied::Late { has_changes: true };

impl Fleet {
    /// Applies `analysis` with the lists and the coverage of `body`.
    fn apply_read(&mut self, analysis: Analysis, body: Bytes, time: ReceiveTime) -> Applied {
        let mut sample = AnalysedSample::from(analysis);
        (sample.lists, sample.coverage) = (List::all_of_body(&body), Coverage::of_body(&body));
        self.apply(&sample, &body, time)
    }

    fn receive(&mut self, analysis: Analysis, received_ms: u64) -> Applied {
        let body = serde_json::to_vec(&analysis).unwrap().into();
        self.apply_read(analysis, body, ReceiveTime::at(received_ms))
    }

    fn replay(&mut self, analysis: Analysis, received_ms: u64) -> Applied {
        let body = serde_json::to_vec(&analysis).unwrap().into();
        self.apply_read(analysis, body, ReceiveTime { received_ms, read_ms: None })
    }

    /// The points of these hosts for a dashboard that has all messages.
    fn series(&self, indices: &[u32]) -> Vec<(u32, Series)> {
        self.take_series(&mut indices.to_vec(), u64::MAX)
    }

    /// The changes since the last call.
    fn changes(&mut self) -> Value {
        json_of(self.take_changes(1, 0))
    }
}

fn json_of(view: impl serde::Serialize) -> Value {
    serde_json::to_value(view).unwrap()
}

fn hosts(fleet: &Fleet) -> Value {
    json_of(fleet.hosts().collect::<Vec<_>>())
}

fn latest(fleet: &Fleet) -> (Value, Value) {
    let hosts = hosts(fleet);
    (hosts[0]["timestamp_ms"].clone(), hosts[0]["sequence"].clone())
}
