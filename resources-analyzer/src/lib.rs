//! Classifies measures: receives each from the queue that all analyzers share, gives every resource
//! a level, and publishes the result as an analysis.
//!
//! - [`classify()`] is the pure part: a measure and thresholds in, levels out.
//! - [`ThresholdRules`] are the thresholds of each host and resource.
//! - [`Hosts`] are the labels that the hub adds.
//! - [`run`] is the pump around them. It stores nothing, so more analyzers share the work as soon as
//!   they start, and the end of one loses nothing.

mod batch;
mod classify;
mod command_line;
mod config;
mod hosts;
mod labelling;
mod mistakes;
mod pump;
mod rises;

pub use classify::classify;
pub use command_line::CommandLine;
pub use config::{AnalyzerArgs, Settings, ThresholdArgs};
pub use hosts::Hosts;
pub use mistakes::report_mistakes;
pub use pump::{run, run_batched, run_reloading};
pub use resources_rules::levels::{HostThresholds, Resource, Table, ThresholdRules};
