//! The alert engine: evaluates *analyses*, which are samples with their levels, against the rules,
//! and publishes the alerts that follow.
//!
//! - [`Rules`] say what raises an alert, and for which hosts.
//! - [`Engine`] takes analyses and the time, and returns alerts. It does no I/O.
//! - [`run`] is the service around the engine.
//!
//! The service stores the engine's state, its position in the broker's stream of analyses and the
//! new alerts in one transaction (`checkpoint`), and only then publishes the alerts (`publish`). So
//! a process that is killed loses no alert and raises none twice. `evaluator` decides when each of
//! these steps happens.

mod checkpoint;
mod engine;
mod evaluator;
mod events;
mod hours;
mod past_alerts;
mod persistent_engine;
mod publish;
mod report;
mod service;

pub(crate) use checkpoint::REPAIR;
pub use engine::Engine;
pub use resources_rules::{Rules, RulesError};
pub use service::run;
pub(crate) use service::{Wiring, run_with};
#[cfg(feature = "test-support")]
pub(crate) use {checkpoint::StoredAlert, evaluator::Evaluator};
