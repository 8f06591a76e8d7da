//! Tracks the state of the links to the broker, for health checks and the dashboard. A *link* is a
//! connection that is made again after each error. A bus has one link for publishing, and one for
//! each subscription.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use resources_model::clock::now_ms;
use resources_model::remedy;
use resources_service::lock;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

/// The state of a connection to the broker (a link), and when that state began.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Link {
    /// The state of the link.
    #[serde(flatten)]
    pub state: LinkState,
    /// When the state began, in milliseconds since the Unix epoch.
    pub since_ms: u64,
}

/// The state of a link, ordered from best to worst.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(tag = "state", rename_all = "lowercase")]
pub enum LinkState {
    /// The link is connected, and messages can flow.
    Up,
    /// The first connection attempt is in progress. A service with several links reports this state
    /// only at startup, until all of them have been up. A link that it adds later is ignored until
    /// that link is up or has failed.
    Connecting,
    /// Connected, but the broker accepts nothing for now (a memory or disk alarm).
    Blocked {
        /// The broker's reason.
        reason: String,
    },
    /// The link is broken, and is being retried.
    Down {
        /// Why the link broke. It contains no password.
        reason: String,
    },
    /// The broker refused the link at startup, before the link had ever been up. It is not retried.
    Refused {
        /// The broker's reason.
        reason: String,
    },
    /// Closed by this process.
    Closed,
}

impl LinkState {
    /// Whether messages can flow.
    #[must_use]
    pub const fn is_up(&self) -> bool {
        matches!(self, Self::Up)
    }

    /// The routing key and the user, if the link is down because the broker refused a message.
    #[must_use]
    pub fn refused_key(&self) -> Option<(&str, &str)> {
        let Self::Down { reason } = self else { return None };
        KeyRefusal::RABBITMQ.read(reason).or_else(|| KeyRefusal::NATS.read(reason))
    }
}

/// Builds the failure reason for a routing key that NATS refused, in a wording that
/// [`LinkState::refused_key`] can parse.
pub(super) fn refused_key_reason(user: Option<&str>, key: &str, subject: &str) -> String {
    let cause = KeyRefusal::NATS.write(key, user);
    remedy::join(&cause, &format!("allow this user to publish to `{subject}`"))
}

/// The wording of an error about a refused routing key, in three pieces: `<before_key> 'KEY'
/// <refused> <before_user> 'USER'`. The key and the user have to be parsed from that text, because
/// [`LinkState`] has no fields for them, and adding fields would break its public API.
struct KeyRefusal {
    before_key: &'static str,
    refused: &'static str,
    before_user: &'static str,
}

impl KeyRefusal {
    /// RabbitMQ's wording. It also names the exchange and the virtual host after the key.
    const RABBITMQ: Self =
        Self { before_key: "access to topic", refused: "refused", before_user: "for user" };

    /// Our wording for NATS. It can be changed freely.
    const NATS: Self =
        Self { before_key: "access to topic", refused: "refused", before_user: "for user" };

    fn write(&self, key: &str, user: Option<&str>) -> String {
        let Self { before_key, refused, before_user } = self;
        let user = user.map(|user| format!(" {before_user} '{user}'")).unwrap_or_default();
        format!("{before_key} '{key}' {refused}{user}")
    }

    /// Returns the key and the user, if `reason` has this wording.
    fn read<'a>(&self, reason: &'a str) -> Option<(&'a str, &'a str)> {
        let Self { before_key, refused, before_user } = self;
        let (_, rest) = reason.split_once(&format!("{before_key} '"))?;
        let (key, rest) = rest.split_once("' ")?;
        let (_, rest) = rest.split_once(&format!("{refused} {before_user} '"))?;
        let (user, _) = rest.split_once('\'')?;
        Some((key, user))
    }
}

impl Link {
    /// A link that enters `state` now.
    #[must_use]
    pub fn since_now(state: LinkState) -> Self {
        Self { state, since_ms: now_ms() }
    }

    /// Since when messages can flow; `None` when they cannot.
    #[must_use]
    pub fn up_since_ms(&self) -> Option<u64> {
        self.state.is_up().then_some(self.since_ms)
    }
}

/// Holds a watch channel with the state of each link, and another one with the worst of these
/// states.
#[derive(Debug)]
pub(super) struct LinkBoard {
    links: Mutex<Vec<Arc<watch::Sender<Link>>>>,
    worst: watch::Sender<Link>,
    /// Whether all links were ever up at the same time. From then on, `worst` ignores a new link
    /// while that link makes its first connection.
    was_up: AtomicBool,
}

impl LinkBoard {
    pub(super) fn new() -> Self {
        let worst = watch::Sender::new(Link::since_now(LinkState::Connecting));
        Self { links: Mutex::default(), worst, was_up: AtomicBool::new(false) }
    }

    /// A board for links whose states must not affect the state of the bus. A link that is refused
    /// before it was ever up is retried only if `was_up` is set, so this board starts with it set.
    pub(super) fn isolated() -> Self {
        Self { was_up: AtomicBool::new(true), ..Self::new() }
    }

    /// The state of the worst link.
    pub(super) fn worst(&self) -> watch::Receiver<Link> {
        self.worst.subscribe()
    }

    pub(super) fn add(&self) -> Arc<watch::Sender<Link>> {
        let link = Arc::new(watch::Sender::new(Link::since_now(LinkState::Connecting)));
        lock(&self.links).push(Arc::clone(&link));
        self.show_worst();
        link
    }

    pub(super) fn set(&self, link: &watch::Sender<Link>, state: LinkState) {
        change(link, state);
        self.show_worst();
    }

    /// Removes a link that is no longer needed.
    pub(super) fn remove(&self, link: &Arc<watch::Sender<Link>>) {
        lock(&self.links).retain(|other| !Arc::ptr_eq(other, link));
        self.set(link, LinkState::Closed);
    }

    /// Marks all links as closed.
    pub(super) fn close(&self) {
        for link in lock(&self.links).iter() {
            change(link, LinkState::Closed);
        }
        change(&self.worst, LinkState::Closed);
    }

    /// Whether all links were ever up at the same time.
    pub(super) fn was_up(&self) -> bool {
        self.was_up.load(Ordering::Relaxed)
    }

    fn show_worst(&self) {
        let links = lock(&self.links);
        let was_up = self.was_up();
        let states = links.iter().map(|link| link.borrow().state.clone());
        let worst = states.filter(|state| !was_up || *state != LinkState::Connecting).max();
        match worst {
            Some(worst) => {
                self.was_up.fetch_or(worst.is_up(), Ordering::Relaxed);
                change(&self.worst, worst);
            }
            None if was_up => {}
            None => change(&self.worst, LinkState::Connecting),
        }
    }
}

/// Sets the state of a link. Watchers are not woken if it is unchanged.
fn change(link: &watch::Sender<Link>, state: LinkState) {
    link.send_if_modified(|shown| {
        let changed = shown.state != state;
        if changed {
            *shown = Link::since_now(state);
        }
        changed
    });
}

#[cfg(test)]
mod tests;
