//! Defines what a delivery worker reports back to the notifier.

use std::collections::BTreeSet;

pub(crate) enum DeliveryEvent {
    /// An attempt has failed, and the notification is being retried.
    Failed(FailedAttempt),
    /// The notification `id` was delivered or rejected. The notifier deletes it, so that it is not
    /// sent twice.
    Settled {
        id: Box<str>,
        /// The channel's destination at that time. An edit may have changed it since.
        destination: u64,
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
    /// Whether this includes the alerts that did not fit into the notification's list, and are only
    /// counted in it.
    pub(crate) not_listed: bool,
    pub(crate) resend_policy: ResendPolicy,
    /// Why the last of them could not be delivered.
    pub(crate) cause: String,
}

/// When undelivered alerts go into a new notification, provided that they are still active.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum ResendPolicy {
    /// Within a minute, because the receiver was down.
    Soon,
    /// After a growing pause, because the receiver refused them.
    #[default]
    AfterPause,
    /// After an hour, because the service or the rules file wants no retries.
    Seldom,
    /// Never, because a program ran and failed, but may have done its work, such as restarting a
    /// service. It must not run repeatedly while the alert lasts. It is still run when the alert is
    /// cleared.
    Never,
}
