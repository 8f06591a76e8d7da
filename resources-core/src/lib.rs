//! Provides what the services of Resources share, and what your own programs need to join them:
//!
//! - [`contract`] defines the messages that services exchange.
//! - [`bus`] carries them over RabbitMQ, over NATS or inside one process.
//! - [`service`] runs a service: settings, logs, health, the stop signal and exit codes.
//! - [`telemetry`] records a service's own metrics and spans.
//! - [`metric`] presents a sample as named numbers with units.
//! - [`alerts`] tracks which alerts are active, from the messages in their stream.
//! - [`checks`] combines the votes of locations into a verdict.
//! - [`calendar`] computes when a local time of day recurs.
//! - [`glob`] matches names against patterns.
//! - [`text`] parses and formats the texts that people type and read.
//! - [`usual`] computes the usual range of a metric.
//!
//! Only `bus`, `service` and `telemetry` do I/O. No service depends on another one: these types are
//! all that they have in common.

pub mod bus;
mod model;
pub mod service;
pub mod telemetry;
#[cfg(feature = "test-support")]
pub mod test_support;

pub use model::{alerts, calendar, checks, contract, glob, metric, text, usual};

/// For fuzzing only; may change at any time.
#[cfg(fuzzing)]
pub mod fuzz {
    /// Masks in `text` the secrets that the setting `value` seems to contain.
    pub fn hide_secrets(value: &str, text: &str) -> String {
        resources_service::secrets::Secrets::likely([value]).hide(text)
    }

    /// Filters `bytes` as the frames that RabbitMQ sends.
    pub fn amqp_frames(bytes: &[u8]) {
        crate::bus::amqp::frames::filter_any(bytes);
    }

    /// Parses `bytes` as the output of a relay or a proxy, and as their settings.
    pub fn relay_input(bytes: &[u8]) {
        crate::bus::relay::read_any(bytes);
    }
}
