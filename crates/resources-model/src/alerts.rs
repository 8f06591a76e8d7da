//! Which alerts are active, by the messages of their stream.
//!
//! The stream may deliver a message twice or late. An observer that lost its state raises again what
//! it had raised, under a new id, and never clears the old one. [`ActiveAlerts`] knows what a message
//! means all the same. It does no I/O and reads no clock.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;

use crate::contract::{Alert, AlertKind, AlertMessage, HostName};

/// Most active alerts that are held; there is no room for further ones.
pub const MAX_ACTIVE: usize = 200_000;

/// Most ids of ended alerts that are held, some 6 MB; beyond that the oldest is dropped. After a
/// power cut an observer publishes again what the broker had not yet written to its disk: 40,000
/// ends, when a large fleet has just come back.
pub const MAX_ENDED: usize = 65_536;

/// What identifies an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AlertKey<'a> {
    /// Its id.
    pub id: &'a str,
    /// The host it is about.
    pub host: &'a HostName,
    /// The resource it is about; `None` for the host as a whole.
    pub resource: Option<&'a str>,
    /// What kind of condition it is.
    pub kind: AlertKind,
}

/// What [`ActiveAlerts`] holds of each alert.
pub trait ActiveAlert {
    /// What identifies the alert. It must not change while [`ActiveAlerts`] holds the alert.
    fn key(&self) -> AlertKey<'_>;
}

impl ActiveAlert for Alert {
    fn key(&self) -> AlertKey<'_> {
        let Self { id, host, resource, kind, .. } = self;
        AlertKey { id, host, resource: resource.as_deref(), kind: *kind }
    }
}

impl ActiveAlert for AlertMessage {
    fn key(&self) -> AlertKey<'_> {
        self.alert.key()
    }
}

/// The alerts that are raised and not cleared, each with what its user knows of it.
#[derive(Debug)]
pub struct ActiveAlerts<T> {
    active: HashMap<Box<str>, T>,
    /// The ids of the active alerts of each host that has any.
    of_host: HashMap<HostName, Vec<Box<str>>>,
    ended: HashSet<Arc<str>>,
    /// The same, oldest first.
    ended_in_order: VecDeque<Arc<str>>,
}

/// What a message means that raises an alert.
#[derive(Debug, PartialEq, Eq)]
pub enum Raised<T> {
    /// The alert is new, and may be [inserted](ActiveAlerts::insert).
    New {
        /// The alert that has ended by it: of two that exclude each other ([`AlertKind::slot`])
        /// only the newer one is active.
        superseded: Option<T>,
    },
    /// It is active: the message repeats it, or came twice.
    Active,
    /// It has ended: the message came late.
    Ended,
}

/// What a message means that clears an alert.
#[derive(Debug, PartialEq, Eq)]
pub enum Cleared<T> {
    /// The alert was active until now.
    Active(T),
    /// No message raised it, or there was no room for it.
    Unknown,
    /// It had ended before: the message came twice, or a newer alert superseded it.
    Ended,
}

impl<T> Default for ActiveAlerts<T> {
    fn default() -> Self {
        Self {
            active: HashMap::new(),
            of_host: HashMap::new(),
            ended: HashSet::new(),
            ended_in_order: VecDeque::new(),
        }
    }
}

impl<T: ActiveAlert> ActiveAlerts<T> {
    /// Finds out what `alert`, a message that raises one, means; ends the alert that it supersedes.
    pub fn raise(&mut self, alert: &Alert) -> Raised<T> {
        if self.ended.contains(&*alert.id) {
            return Raised::Ended;
        }
        if self.active.contains_key(&alert.id) {
            return Raised::Active;
        }
        let excludes = |other: &T| {
            let other = other.key();
            other.resource == alert.resource.as_deref() && other.kind.slot() == alert.kind.slot()
        };
        let older = self.of_host(&alert.host).find(|other| excludes(other));
        let older = older.map(|other| other.key().id.to_owned());
        Raised::New { superseded: older.and_then(|id| self.end(&id)) }
    }

    /// Ends the alert `id`.
    pub fn clear(&mut self, id: &str) -> Cleared<T> {
        if self.ended.contains(id) {
            return Cleared::Ended;
        }
        self.end(id).map_or(Cleared::Unknown, Cleared::Active)
    }

    fn end(&mut self, id: &str) -> Option<T> {
        self.insert_ended(id);
        let ended = self.active.remove(id)?;
        let host = ended.key().host;
        if let Some(ids) = self.of_host.get_mut(host) {
            ids.retain(|other| **other != *id);
            if ids.is_empty() {
                self.of_host.remove(host);
            }
        }
        Some(ended)
    }

    /// Holds an active alert, in place of what was held of it. `false` when there is no room.
    pub fn insert(&mut self, alert: T) -> bool {
        let AlertKey { id, host, .. } = alert.key();
        if !self.active.contains_key(id) {
            if self.is_full() {
                return false;
            }
            self.of_host.entry(host.clone()).or_default().push(id.into());
        }
        self.active.insert(id.into(), alert);
        true
    }

    /// Holds the id of an alert that has ended.
    pub fn insert_ended(&mut self, id: &str) {
        let id = Arc::<str>::from(id);
        if self.ended.insert(Arc::clone(&id)) {
            self.ended_in_order.push_back(id);
        }
        if self.ended_in_order.len() > MAX_ENDED
            && let Some(oldest) = self.ended_in_order.pop_front()
        {
            self.ended.remove(&oldest);
        }
    }

    /// Whether the alert `id` is known to have ended.
    #[must_use]
    pub fn has_ended(&self, id: &str) -> bool {
        self.ended.contains(id)
    }

    /// Takes the active alerts of `host` out without ending them, to [insert](Self::insert) them under
    /// its new name.
    pub fn take_of_host(&mut self, host: &HostName) -> Vec<T> {
        let ids = self.of_host.remove(host).unwrap_or_default();
        ids.iter().filter_map(|id| self.active.remove(id)).collect()
    }

    /// The active alert `id`.
    #[must_use]
    pub fn get(&self, id: &str) -> Option<&T> {
        self.active.get(id)
    }

    /// The active alert `id`, to change what is known of it.
    pub fn get_mut(&mut self, id: &str) -> Option<&mut T> {
        self.active.get_mut(id)
    }

    /// All active alerts, in no order.
    pub fn values(&self) -> impl Iterator<Item = &T> {
        self.active.values()
    }

    /// All active alerts, in no order.
    pub fn into_values(self) -> impl Iterator<Item = T> {
        self.active.into_values()
    }

    /// The active alerts of one host.
    pub fn of_host(&self, host: &HostName) -> impl Iterator<Item = &T> + use<'_, T> {
        self.of_host.get(host).into_iter().flatten().filter_map(|id| self.active.get(id))
    }

    /// Hosts that have active alerts, in no order.
    pub fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.of_host.keys()
    }

    /// How many alerts are active.
    #[must_use]
    pub fn len(&self) -> usize {
        self.active.len()
    }

    /// Whether no alert is active.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.active.is_empty()
    }

    /// Whether there is no room for another alert.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.active.len() >= MAX_ACTIVE
    }
}

#[cfg(test)]
mod tests;
