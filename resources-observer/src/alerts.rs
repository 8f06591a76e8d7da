//! Judges analyses by rules, and publishes the alerts that follow.
//!
//! - [`Rules`] say what raises an alert, for which hosts.
//! - [`Engine`] is pure: analyses and the time in, alerts out.
//! - [`run`] is the service around both. `judge` stores the state of the engine, its position in
//!   the stream and the unconfirmed alerts in one transaction (`checkpoint`), before `publish`
//!   sends the alerts. So a process that is killed loses no alert and raises none twice.

mod checkpoint;
mod engine;
mod evaluator;
mod events;
mod hours;
mod judge;
mod publish;
mod raised;
mod report;
mod service;

pub(crate) use checkpoint::REPAIR;
pub use engine::Engine;
pub use resources_rules::{Rules, RulesError};
pub use service::run;
pub(crate) use service::{Wiring, run_with};
#[cfg(feature = "test-support")]
pub(crate) use {checkpoint::StoredAlert, evaluator::Evaluator};
