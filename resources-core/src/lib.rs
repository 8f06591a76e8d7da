//! What the services of Resources share:
//!
//! - [`contract`]: the messages that services exchange. No I/O.
//! - [`metric`]: a sample as named numbers with units. No I/O.
//! - [`calendar`]: when a local time of day recurs. No I/O.
//! - [`glob`]: patterns of names. No I/O.
//! - [`alerts`]: finds out which alerts are active, by the messages of their stream. No I/O.
//! - [`bus`]: carries messages, over RabbitMQ, over NATS or inside one process.
//! - [`service`]: runs a service: settings, logs, health, the stop signal, exit codes.
//! - [`telemetry`]: metrics and spans of a service.
//! - [`text`]: texts as people type and save them. No I/O.
//! - [`usual`]: the range in which a figure usually is. No I/O.
//!
//! No service depends on another one; they have only these types in common.

pub mod bus;
pub mod service;
pub mod telemetry;
#[cfg(feature = "test-support")]
pub mod test_support;

pub use resources_model::{alerts, calendar, checks, contract, glob, metric, text, usual};
/// Shared by the programs of Resources; may change at any time.
#[doc(hidden)]
pub use {resources_model::limit, resources_service::editing, resources_service::trust};

/// For fuzzing only; may change at any time.
#[doc(hidden)]
pub mod fuzz {
    /// `text` without the secrets that the setting `value` seems to have.
    #[must_use]
    pub fn hide_secrets(value: &str, text: &str) -> String {
        resources_service::secrets::Secrets::likely([value]).hide(text)
    }

    /// Reads `bytes` as what a relay or a proxy sends, and as their settings.
    pub fn relay_input(bytes: &[u8]) {
        crate::bus::relay::read_any(bytes);
    }
}
