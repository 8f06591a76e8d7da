//! Reacts to events on the exchange, so that a reaction needs no code for queues, links and
//! retries.
//!
//! - [`alerts`] raises and clears alerts by rules, and publishes them as `<host>.alert`.
//! - [`notifications`] notify people and programs of alerts: web hooks, e-mails, programs.
//! - [`run`] is the service that does both; [`run_reloading`] also follows the rules file.
//! - [`observer`] is the library: it calls functions with events; see [`Observer::on`].
//! - [`filter`] selects events by their fields, [`program`] runs a program for an event.
//!
//! The crate `resources-rules` has the default of every rule, and `src/defaults.rs` the limits.

pub mod alerts;
mod broker;
mod check;
mod config;
mod defaults;
mod engine_event;
pub mod filter;
mod heartbeat;
#[doc(hidden)]
pub mod http;
mod json_table;
pub mod notifications;
mod now;
pub mod observer;
pub mod program;
mod rules_file;
mod service;
mod state_writer;
#[cfg(feature = "test-support")]
#[doc(hidden)]
pub mod test_support;

pub use check::{
    Checked, check_rules, check_rules_with_dashboard, check_rules_with_page, rules_of,
};
pub use config::{CommandLine, ObserverArgs, ReloadingSettings, Settings};
/// The former name of [`notifications`].
pub use notifications as reactions;
pub use observer::{Event, Events, Observer, ObserverError, Reject, SendError, Sender};
pub use resources_store::{Location, OpenError};
pub use rules_file::{named_files, read_rules};
pub use service::{run, run_reloading};

/// How `resources repair` repairs the engine's database and the notifier's.
#[doc(hidden)]
pub const DATABASES: [&resources_store::repair::Kind; 2] =
    [&alerts::REPAIR, &notifications::REPAIR];

/// For fuzzing only; may change at any time.
#[doc(hidden)]
pub mod fuzz {
    pub use crate::notifications::secret::mask_response as mask_answer;
}

/// Compiles the examples of the documentation.
#[cfg(doctest)]
#[doc = include_str!("../../docs/reference/rust.md")]
struct Documented;
