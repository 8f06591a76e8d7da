//! Classifies *measures*, the samples that trackers send. The analyzer receives each measure from
//! the queue that all analyzers share, gives every resource a level (LOW, MEDIUM or HIGH), and
//! publishes the result as an *analysis*.
//!
//! - [`classify()`] computes the levels of a measure. It is a pure function.
//! - [`LevelRules`] are the thresholds of each host and resource.
//! - [`Hosts`] are the labels that the hub adds.
//! - [`run`] is the loop around them. It stores nothing, so further analyzers share the work as
//!   soon as they start, and nothing is lost when one ends.

mod batch;
mod classify;
mod command_line;
mod config;
mod config_errors;
mod hosts;
mod labelling;
mod processor;
mod pump;
mod thresholds;
mod urgency;

pub use classify::classify;
pub use command_line::CommandLine;
pub use config::{AnalyzerArgs, Settings};
pub use config_errors::report_config_errors;
pub use hosts::Hosts;
pub use pump::{run, run_batched, run_reloading};
pub use resources_rules::levels::{HostLevelRules, LevelRules, LevelTable, Resource};
pub use thresholds::ThresholdArgs;
