//! Tracks which alerts are active, from the messages in the alert stream.
//!
//! The stream may deliver a message twice or late. An observer that has lost its state raises its
//! alerts again under new ids, and never clears the old ones. [`ActiveAlerts`] interprets each
//! message correctly in all these cases. It does no I/O and reads no clock.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;

use crate::contract::{Alert, AlertKind, AlertMessage, HostName};

/// The maximum number of active alerts. Further alerts are not stored.
pub const MAX_ACTIVE: usize = 200_000;

/// The maximum number of ended alerts whose ids are remembered, about 6 MB. Beyond it the oldest id
/// is evicted.
///
/// The limit is high enough to recognise duplicates after a power cut. The observer then
/// republishes the messages that the broker had not yet written to disk. If a large fleet has just
/// come back online, 40,000 of those messages may each clear an alert.
pub const MAX_ENDED: usize = 65_536;

/// The fields that identify an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AlertKey<'a> {
    /// The alert's id.
    pub id: &'a str,
    /// The host that the alert is about.
    pub host: &'a HostName,
    /// The resource that the alert is about; `None` for the host as a whole.
    pub resource: Option<&'a str>,
    /// The kind of condition.
    pub kind: AlertKind,
}

/// A value that [`ActiveAlerts`] stores for each alert.
pub trait ActiveAlert {
    /// The alert's identity. It must not change while the alert is in [`ActiveAlerts`].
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

/// The alerts that are raised and not yet cleared. `T` is the caller's record of one alert.
#[derive(Debug)]
pub struct ActiveAlerts<T> {
    active: HashMap<Box<str>, T>,
    /// The ids of the active alerts of each host that has any.
    ids_by_host: HashMap<HostName, Vec<Box<str>>>,
    ended: HashSet<Arc<str>>,
    /// The ids in `ended`, oldest first.
    ended_in_order: VecDeque<Arc<str>>,
}

/// The meaning of a message that raises an alert.
#[derive(Debug, PartialEq, Eq)]
pub enum Raised<T> {
    /// The alert is new, and may be [inserted](ActiveAlerts::insert).
    New {
        /// The older alert that the new one has ended. If two alerts exclude each other
        /// ([`AlertKind::slot`]), only the newer one stays active.
        superseded: Option<T>,
    },
    /// The alert is already active: the message is a reminder or a duplicate.
    Active,
    /// The alert has already ended: the message arrived late.
    Ended,
}

/// The meaning of a message that clears an alert.
#[derive(Debug, PartialEq, Eq)]
pub enum Cleared<T> {
    /// The alert was active until now.
    Active(T),
    /// The alert is unknown: no message raised it, or [`MAX_ACTIVE`] alerts were already active at
    /// the time.
    Unknown,
    /// The alert had already ended: the message is a duplicate, or a newer alert superseded it.
    Ended,
}

impl<T> Default for ActiveAlerts<T> {
    fn default() -> Self {
        Self {
            active: HashMap::new(),
            ids_by_host: HashMap::new(),
            ended: HashSet::new(),
            ended_in_order: VecDeque::new(),
        }
    }
}

impl<T: ActiveAlert> ActiveAlerts<T> {
    /// Interprets a message that raises `alert`, and ends the alert that it supersedes.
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
        if let Some(ids) = self.ids_by_host.get_mut(host) {
            ids.retain(|other| **other != *id);
            if ids.is_empty() {
                self.ids_by_host.remove(host);
            }
        }
        Some(ended)
    }

    /// Stores an active alert, replacing any record with the same id. Returns `false` if the alert
    /// is new and [`MAX_ACTIVE`] alerts are already stored.
    pub fn insert(&mut self, alert: T) -> bool {
        let AlertKey { id, host, .. } = alert.key();
        if !self.active.contains_key(id) {
            if self.is_full() {
                return false;
            }
            self.ids_by_host.entry(host.clone()).or_default().push(id.into());
        }
        self.active.insert(id.into(), alert);
        true
    }

    /// Remembers that the alert `id` has ended.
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

    /// Removes the active alerts of `host` without ending them, so that the caller can
    /// [insert](Self::insert) them under the host's new name.
    pub fn take_of_host(&mut self, host: &HostName) -> Vec<T> {
        let ids = self.ids_by_host.remove(host).unwrap_or_default();
        ids.iter().filter_map(|id| self.active.remove(id)).collect()
    }

    /// The active alert `id`.
    #[must_use]
    pub fn get(&self, id: &str) -> Option<&T> {
        self.active.get(id)
    }

    /// The active alert `id`, for modification.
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
        self.ids_by_host.get(host).into_iter().flatten().filter_map(|id| self.active.get(id))
    }

    /// Hosts that have active alerts, in no order.
    pub fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.ids_by_host.keys()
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

    /// Whether the number of active alerts has reached [`MAX_ACTIVE`].
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.active.len() >= MAX_ACTIVE
    }
}

#[cfg(test)]
mod tests;
