//! Defines the data model of Resources: messages, metrics, units, and the texts that describe them.
//! The crate does no I/O, and only `clock` reads the time.
//!
//! Internal to Resources: this interface may change in any release.

pub mod alert_subject;
pub mod alert_text;
pub mod alerts;
pub mod calendar;
pub mod checks;
pub mod clock;
pub mod contract;
pub mod dated;
pub mod decoded_report;
pub mod filter_syntax;
mod fingerprint;
pub mod forecast;
pub mod glob;
pub mod jobs;
pub mod limit;
mod median;
pub mod metric;
pub mod millis;
#[cfg(feature = "zones")]
pub mod month;
pub mod quantity;
pub mod remedy;
pub mod serde_error;
#[cfg(feature = "zones")]
pub mod silences;
#[cfg(any(test, feature = "test-support"))]
pub mod test_support;
pub mod text;
pub mod threshold;
#[cfg(feature = "zones")]
pub mod time_text;
pub mod uptime;
pub mod usual;
#[cfg(feature = "zones")]
pub mod zone;

pub use fingerprint::fingerprint;
