//! Defines what a delivery worker reports back to the notifier.

use std::collections::BTreeSet;

pub(crate) enum DeliveryEvent {
    /// An attempt has failed, and the notification is being retried.
    Failed(FailedAttempt),
    /// The notification `id` was delivered or rejected. Its outbox deletes it, so that it is not
    /// sent twice.
    Settled {
        id: Box<str>,
        /// `None` if all of it was delivered.
        undelivered: Option<Undelivered>,
    },
}

pub(crate) struct FailedAttempt {
    /// The message for people, without secrets.
    pub(crate) cause: String,
    /// Whether the receiver keeps failing, as opposed to failing for a moment.
    pub(crate) is_lasting: bool,
}

/// The alerts of a notification that could not be delivered.
#[derive(Debug, Default)]
pub(crate) struct Undelivered {
    /// Their indexes in the notification's list.
    pub(crate) listed: BTreeSet<usize>,
    /// Whether the alerts that the notification only counts are among them.
    pub(crate) not_listed: bool,
    pub(crate) resend_policy: ResendPolicy,
    /// Why the last of them could not be delivered.
    pub(crate) cause: String,
}

/// When undelivered alerts go into a new notification, provided that they are still active.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ResendPolicy {
    /// The receiver was down.
    Soon,
    /// The receiver refused them.
    #[default]
    AfterPause,
    /// The service or the rules file wants no retries.
    Seldom,
    /// A program ran and failed, but may have done its work, such as a restart. It is not run again
    /// and again while the alert lasts, and it is still run for the end.
    Never,
}
