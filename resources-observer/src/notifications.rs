//! Notifies people and programs of alerts, as the channels and routes of the rules file say.
//!
//! A *channel* is a destination such as ntfy or email. It has one *receiver*, or for email one for
//! each address. A *route* says which alerts go to which channels. A *notification* is one message
//! to a receiver, about one or more alerts.
//!
//! Every alert passes the same stages: deduplicate, silence, route, group, store, deliver, retry
//! and record. Begin reading at `notifier`, which shows them in order. Two layers surround it:
//!
//! - `dispatcher` decides when the notifier gets which input, and connects it to `delivery`.
//! - `service` connects the dispatcher to the broker, the clock and a thread of its own.
//!
//! **No alert is sent twice.** A notification is created and deleted within transactions, so a
//! restart neither creates it again nor forgets it. Only the notifications that were being sent
//! when the process ended are sent again. They keep their id, by which receivers can drop the
//! duplicate (`Idempotency-Key`).
//!
//! `delivery` decides how long and how often a failed notification is retried. Each type of channel
//! in `sender` decides which failures are worth a retry.

mod channels;
mod config;
mod delivery;
mod dispatcher;
mod explain;
mod heartbeat_url;
mod hub_certificates;
mod job_tokens;
mod listed;
mod message;
mod metrics;
mod notification;
mod notifier;
mod outbox;
mod route;
pub(crate) mod secret;
mod sender;
mod service;
mod severity;
mod summary;
mod test_notification;
#[cfg(feature = "test-support")]
pub(crate) mod test_support;
mod triage;
mod values;
mod warnings;

pub(crate) use self::channels::ActiveConfig;
pub use self::channels::{Channels, Reactions};
pub(crate) use self::config::FROM_DASHBOARD_KEY;
pub(crate) use self::dispatcher::WorkerStatus;
pub(crate) use self::heartbeat_url::Calls;
pub(crate) use self::notifier::REPAIR;
pub(crate) use self::sender::reads_environment;
pub use self::service::run;
pub(crate) use self::service::{Wiring, run_with};

/// Whether notifications are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    /// Send them.
    Act,
    /// Only log them.
    DryRun,
}
