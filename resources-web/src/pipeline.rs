//! Reports whether samples flow through the pipeline from the trackers to this server, and if not,
//! why.
//!
//! Trackers put their samples (*measures*) into a queue at the broker. An analyzer takes them from
//! there, and publishes them with levels as *analyses*. When no analysis arrives, the state of that
//! queue shows the cause.

mod classify;
mod watch;

use serde::{Deserialize, Serialize};

pub(crate) use watch::{Arrivals, PipelineWatch};

/// Whether analysed samples arrive at the server. When none has arrived for three seconds, the
/// server inspects the broker's queue of measures (samples that wait for an analyzer), and repeats
/// that every three seconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Pipeline {
    /// Whether samples from the trackers reach this server, and if not, why.
    pub state: PipelineState,
    /// In the state `flowing`, when analyses began to arrive. Otherwise when the last analysis
    /// arrived, or when the server started if none has. Milliseconds since the Unix epoch, by the
    /// server's clock.
    pub since_ms: u64,
    /// How many measures are in the queue; absent when the server has not seen the queue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_measures: Option<u64>,
}

/// Whether samples from the trackers reach this server, and if not, why.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum PipelineState {
    /// Analyses arrive.
    Flowing,
    /// No analysis arrives, because no tracker sends. The server can know this only when all
    /// services run in one process.
    Idle,
    /// No analyzer takes measures from the queue.
    NoAnalyzer,
    /// Analyzers are connected, but measures are still waiting in the queue.
    Stalled,
    /// No analysis arrives, and this server is not allowed to see the queue, which may say why.
    Hidden,
    /// No analysis arrives, and the queue does not say why: it is empty, or cannot be inspected.
    Unknown,
}

impl Pipeline {
    /// A pipeline that is in `state` since `since_ms`, with no queue length.
    pub(crate) const fn new(state: PipelineState, since_ms: u64) -> Self {
        Self { state, since_ms, waiting_measures: None }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_message_is_flat_and_leaves_out_what_is_not_known() {
        let flowing = Pipeline::new(PipelineState::Flowing, 7);
        assert_eq!(
            serde_json::to_value(flowing).unwrap(),
            json!({"state": "flowing", "since_ms": 7})
        );
        let no_analyzer =
            Pipeline { waiting_measures: Some(30), ..Pipeline::new(PipelineState::NoAnalyzer, 7) };
        assert_eq!(
            serde_json::to_value(no_analyzer).unwrap(),
            json!({"state": "no_analyzer", "since_ms": 7, "waiting_measures": 30})
        );
    }
}
