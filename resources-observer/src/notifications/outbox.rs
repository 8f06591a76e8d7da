//! Groups the alerts of one *receiver* (a notification channel, or one address of an email channel)
//! into notifications. This is the stage "group" in `notifier`. It does no I/O and reads no clock.
//!
//! New alerts join one group. The group is *flushed* into a notification when its *window* (the
//! grouping delay) is over, the earlier notifications are no longer being sent, and the rate limit
//! allows it. So an outbox is bounded: it has the notifications in flight and one group, which
//! lists its first alerts and only counts the others. A channel with `per_alert` instead has a
//! queue with one group for each alert.
//!
//! A notification is created once, and stays in flight until it is *settled*: delivered or
//! rejected. After a restart, the notifications in flight are sent again with the same id.
//!
//! An alert's *beginning* is the first message by which the receiver learns of it, and its *end* is
//! the message that clears it.

use std::collections::{HashSet, VecDeque};

use resources_model::contract::{AlertMessage, AlertState};
use serde::{Deserialize, Serialize};
use url::Url;

use super::notification::{Counts, ListedAlert, Notification};

/// The most notifications that one receiver can have in flight.
pub(super) const MAX_PARALLEL: usize = 64;

/// With this many groups in the queue, no more raised alerts are added. The notifier remembers
/// them, and adds them later. Ends are always added. The queue still stays bounded, as each end
/// belongs to a beginning that was accepted.
const MAX_QUEUED: usize = 256;

/// The most refused ends that an outbox keeps. Beyond that the oldest is dropped.
const MAX_REFUSED_ENDS: usize = 256;

/// The most ends that a group keeps although it only counts them. Further ones are not sent again.
const MAX_COUNTED_ENDS: usize = 256;

/// At most `count` notifications in each period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Rate {
    /// The number of notifications, from 1 to 1,000.
    pub(super) count: usize,
    pub(super) period_ms: u64,
}

/// The limits on a channel's notifications.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Limits {
    pub(super) rate: Option<Rate>,
    /// The most notifications in flight at a time, from 1 to [`MAX_PARALLEL`].
    pub(super) parallel: usize,
    /// The most alerts that one notification lists.
    pub(super) listed: usize,
    /// Whether each alert has a notification of its own.
    pub(super) per_alert: bool,
}

/// One receiver's notifications in flight, and the alerts that wait for the next ones.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Outbox {
    /// The group that new alerts join.
    group: Option<Group>,
    /// Earlier groups that take no more alerts, oldest first.
    #[serde(default, skip_serializing_if = "VecDeque::is_empty")]
    queue: VecDeque<Group>,
    /// The number of the newest group.
    #[serde(default)]
    groups: u64,
    #[serde(rename = "under_way")]
    in_flight: Vec<InFlight>,
    /// When the last notifications were created, as far back as the rate needs.
    #[serde(rename = "formed_ms")]
    flushed_ms: VecDeque<u64>,
    /// The ends that the receiver has refused, oldest first. They wait until it may work again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) refused_ends: Vec<ListedAlert>,
    /// Until this time, `group` waits even if its window is over.
    #[serde(skip)]
    held_until_ms: Option<u64>,
}

/// A notification that is stored and not yet settled.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct InFlight {
    pub(super) notification: Notification,
    /// The number of the group that it was created from.
    #[serde(default)]
    pub(super) number: u64,
    /// The ends that it only counts. They are kept to be sent again if it is rejected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) counted_ends: Vec<ListedAlert>,
    /// The ids of its listed and kept ends whose beginning it has too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) begun_here: Vec<Box<str>>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Group {
    /// Groups are numbered from 1.
    #[serde(default)]
    number: u64,
    /// When its window is over.
    due_ms: u64,
    window_ms: u64,
    counts: Counts,
    /// The first alerts; the others are only counted.
    alerts: Vec<ListedAlert>,
    /// See [`InFlight::counted_ends`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    counted_ends: Vec<ListedAlert>,
    /// The ends in this group whose beginning is in another group that is not settled yet.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ends: Vec<Ends>,
    /// See [`InFlight::begun_here`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    begun_here: Vec<Box<str>>,
}

/// The ends in one group of the alerts that began in the group `began_in`.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Ends {
    began_in: u64,
    /// The ids of the ends that are listed or kept. The others are only counted.
    listed: Vec<Box<str>>,
    not_listed: u64,
}

/// An alert to add to an outbox.
#[derive(Debug)]
pub(super) struct Entry {
    pub(super) listed: ListedAlert,
    /// How long the alert waits for others.
    pub(super) window_ms: u64,
    /// For an end: the number of the group that has its beginning.
    pub(super) began_in: Option<u64>,
}

impl Group {
    /// Adds an alert to the list. An end that is being sent again may be older than a new alert
    /// about the same resource, and is inserted before that alert. Otherwise the last line would
    /// wrongly say that all is well.
    fn list(&mut self, listed: ListedAlert) {
        let new = &listed.alert;
        let is_later = |ListedAlert { alert, .. }: &ListedAlert| {
            (&alert.host, &alert.resource) == (&new.host, &new.resource)
                && alert.timestamp_ms > new.timestamp_ms
        };
        // The messages of one alert always stay in the order of their arrival, as their timestamps
        // are out of order after our clock was set back.
        let first = self.alerts.iter().rposition(|it| it.alert.id == new.id).map_or(0, |at| at + 1);
        let later = self.alerts[first..]
            .iter()
            .position(is_later)
            .filter(|_| new.state == AlertState::Cleared);
        self.alerts.insert(later.map_or(self.alerts.len(), |at| first + at), listed);
    }

    /// Whether the group lists an alert about the same host and resource as `other`.
    fn is_about_same(&self, other: &ListedAlert) -> bool {
        let about = (&other.alert.host, &other.alert.resource);
        self.alerts.iter().any(|ListedAlert { alert, .. }| (&alert.host, &alert.resource) == about)
    }

    fn record_end(&mut self, began_in: u64, listed_id: Option<&str>) {
        let at = self.ends.iter().position(|ends| ends.began_in == began_in).unwrap_or_else(|| {
            self.ends.push(Ends { began_in, listed: Vec::new(), not_listed: 0 });
            self.ends.len() - 1
        });
        match listed_id {
            Some(id) => self.ends[at].listed.push(id.into()),
            None => self.ends[at].not_listed += 1,
        }
    }

    /// Drops the listed and kept messages of the alerts `ids`. Returns whether anything is left.
    fn drop_alerts(&mut self, ids: &HashSet<Box<str>>) -> bool {
        for messages in [&mut self.alerts, &mut self.counted_ends] {
            for dropped in messages.extract_if(.., |one| ids.contains(&one.alert.id)) {
                self.counts.remove(dropped.alert.state, 1);
            }
        }
        self.counts.count > 0
    }
}

impl Outbox {
    /// Adds an alert, and returns the number of its group.
    pub(super) fn add(&mut self, entry: Entry, now_ms: u64, limits: &Limits) -> u64 {
        let Entry { listed, window_ms, began_in } = entry;
        let began_in = began_in.filter(|number| self.is_unsettled(*number));
        // If the open group is full and due, and the channel may send another notification in
        // parallel, close the group. The alert is then listed in a new group, instead of only being
        // counted in this one.
        if self.in_flight.len() + self.queue.len() + 1 < limits.parallel {
            let is_ready =
                |group: &mut Group| group.alerts.len() >= limits.listed && group.due_ms <= now_ms;
            self.queue.extend(self.group.take_if(is_ready));
        }
        let due_ms = now_ms.saturating_add(window_ms);
        if limits.per_alert {
            // Close any group that is left from before the channel had `per_alert`. Then make
            // earlier alerts about the same resource due no later than the new alert, so that it
            // cannot overtake them.
            self.queue.extend(self.group.take());
            let earlier = self.queue.iter_mut().filter(|group| group.is_about_same(&listed));
            earlier.for_each(|group| group.due_ms = group.due_ms.min(due_ms));
        }
        let group = self.group.get_or_insert_with(|| {
            self.groups += 1;
            Group { number: self.groups, due_ms, window_ms, ..Group::default() }
        });
        if due_ms < group.due_ms {
            (group.due_ms, group.window_ms) = (due_ms, window_ms);
        }
        let is_end = |listed: &ListedAlert| listed.alert.state == AlertState::Cleared;
        let (number, mut is_listed) = (group.number, group.alerts.len() < limits.listed);
        // In a full list the worst alert takes the place of the last one, as the title must name it.
        if !is_listed && listed.is_worse_than_all(&group.alerts) {
            group.counted_ends.extend(group.alerts.pop().filter(is_end));
            is_listed = true;
        }
        let is_kept = is_listed || (is_end(&listed) && group.counted_ends.len() < MAX_COUNTED_ENDS);
        if let Some(began_in) = began_in.filter(|began_in| *began_in != number) {
            group.record_end(began_in, is_kept.then_some(&listed.alert.id));
        }
        group.counts.add(listed.alert.state);
        if is_kept {
            self.refused_ends.retain(|end| !listed.replaces(end));
            group.begun_here.extend((began_in == Some(number)).then(|| listed.alert.id.clone()));
            if is_listed { group.list(listed) } else { group.counted_ends.push(listed) }
        }
        if limits.per_alert {
            self.queue.extend(self.group.take());
        }
        number
    }

    /// Makes the open group wait until `until_ms`, provided that each of its alerts `may_wait`.
    pub(super) fn hold(&mut self, until_ms: Option<u64>, may_wait: impl Fn(&AlertMessage) -> bool) {
        let can_wait = |group: &Group| {
            group.counts.count == group.alerts.len() as u64
                && group.alerts.iter().all(|it| it.is_flexible && may_wait(&it.alert))
        };
        self.held_until_ms = until_ms.filter(|_| self.group.as_ref().is_some_and(can_wait));
    }

    /// All listed messages that are not settled, oldest first.
    pub(super) fn listed(&self) -> impl Iterator<Item = &ListedAlert> {
        let outgoing = self.in_flight.iter().map(|outgoing| &outgoing.notification.alerts);
        outgoing.chain(self.queue.iter().chain(&self.group).map(|group| &group.alerts)).flatten()
    }

    /// The listed and kept messages that are not settled, and the refused ends.
    pub(super) fn undelivered_mut(&mut self) -> impl Iterator<Item = &mut ListedAlert> {
        let outgoing = self
            .in_flight
            .iter_mut()
            .flat_map(|it| [&mut it.notification.alerts, &mut it.counted_ends]);
        let waiting = self.queue.iter_mut().chain(&mut self.group);
        let waiting = waiting.flat_map(|group| [&mut group.alerts, &mut group.counted_ends]);
        outgoing.chain(waiting).chain([&mut self.refused_ends]).flatten()
    }

    /// Records that another process has delivered a message of the alert `id`. The receiver then
    /// needs its ends, whatever becomes of the group that had its beginning. The refused and kept
    /// ends that are `is_done` are not sent again.
    pub(super) fn adopt_delivery(&mut self, id: &str, is_done: impl Fn(&ListedAlert) -> bool) {
        self.refused_ends.retain(|end| !is_done(end));
        for outgoing in &mut self.in_flight {
            outgoing.counted_ends.retain(|end| !is_done(end));
            outgoing.begun_here.retain(|it| **it != *id);
        }
        for group in self.queue.iter_mut().chain(&mut self.group) {
            group.counted_ends.retain(|end| !is_done(end));
            group.begun_here.retain(|it| **it != *id);
            group.ends.iter_mut().for_each(|ends| ends.listed.retain(|it| **it != *id));
        }
    }

    /// Makes new groups get numbers above `number`.
    pub(super) fn skip_groups(&mut self, number: u64) {
        self.groups = self.groups.max(number);
    }

    /// Drops the oldest message of the alert `id`.
    pub(super) fn drop_oldest(&mut self, id: &str) {
        let outgoing = self
            .in_flight
            .iter_mut()
            .map(|it| (&mut it.notification.alerts, &mut it.notification.group));
        let waiting =
            self.queue.iter_mut().chain(&mut self.group).map(|it| (&mut it.alerts, &mut it.counts));
        for (alerts, counts) in outgoing.chain(waiting) {
            if let Some(at) = alerts.iter().position(|listed| *listed.alert.id == *id) {
                counts.remove(alerts.remove(at).alert.state, 1);
                break;
            }
        }
        self.in_flight
            .retain(|it| it.notification.group.count > 0 || it.notification.summary.is_some());
        self.queue.retain(|group| group.counts.count > 0);
        self.group.take_if(|group| group.counts.count == 0);
    }

    /// How many more raised alerts the outbox accepts.
    pub(super) fn capacity(&self, limits: &Limits) -> usize {
        if limits.per_alert { MAX_QUEUED.saturating_sub(self.queue.len()) } else { usize::MAX }
    }

    fn is_unsettled(&self, number: u64) -> bool {
        self.group.as_ref().is_some_and(|group| group.number == number)
            || self.in_flight.iter().any(|outgoing| outgoing.number == number)
            || self.queue.binary_search_by_key(&number, |group| group.number).is_ok()
    }

    /// The group to flush next, with its index if it is in the queue. To keep the order, a queued
    /// end waits until its beginning is settled, and any queued message waits until no other
    /// message of its alert is in flight.
    fn next_group(&self) -> Option<(Option<usize>, &Group)> {
        let is_in_flight = |listed: &ListedAlert| {
            let mut firsts = self.in_flight.iter().filter_map(|it| it.notification.alerts.first());
            firsts.any(|first| first.alert.id == listed.alert.id)
        };
        let is_free = |group: &Group| {
            !group.ends.iter().any(|ends| self.is_unsettled(ends.began_in))
                && !group.alerts.first().is_some_and(is_in_flight)
        };
        let queued = self.queue.iter().enumerate().filter(|(_, group)| is_free(group));
        let groups = queued.map(|(at, group)| (Some(at), group));
        groups
            .chain(self.group.iter().map(|group| (None, group)))
            .min_by_key(|(_, group)| group.due_ms)
    }

    /// When the next group can be flushed; `None` if there is none, or if a notification must be
    /// settled first.
    pub(super) fn due_ms(&self, limits: &Limits) -> Option<u64> {
        if self.in_flight.len() >= limits.parallel {
            return None;
        }
        let allowed_ms = limits.rate.and_then(|rate| {
            let nth_last = self.flushed_ms.len().checked_sub(rate.count)?;
            Some(self.flushed_ms.get(nth_last)?.saturating_add(rate.period_ms))
        });
        let (queued_at, group) = self.next_group()?;
        let held_ms = self.held_until_ms.filter(|_| queued_at.is_none());
        [Some(group.due_ms), allowed_ms, held_ms].into_iter().flatten().max()
    }

    /// Turns the next group into a notification, if one is due at `now_ms`.
    pub(super) fn flush(
        &mut self,
        channel: &str,
        now_ms: u64,
        limits: &Limits,
        dashboard_url: Option<&Url>,
    ) -> Option<&InFlight> {
        self.limit_waits(now_ms);
        if self.due_ms(limits)? > now_ms {
            return None;
        }
        let Group { number, counts, alerts, counted_ends, begun_here, .. } =
            match self.next_group()?.0 {
                Some(at) => self.queue.remove(at)?,
                None => self.group.take()?,
            };
        let notification = Notification::new(channel, counts, alerts, dashboard_url);
        if let Some(rate) = limits.rate {
            self.flushed_ms.push_back(now_ms);
            while self.flushed_ms.len() > rate.count {
                self.flushed_ms.pop_front();
            }
        }
        self.in_flight.push(InFlight { notification, number, counted_ends, begun_here });
        self.in_flight.last()
    }

    /// Puts a summary in flight, unless the previous summary is still in flight, or too many
    /// notifications are.
    pub(super) fn add_summary(&mut self, notification: Notification) -> Option<&InFlight> {
        if self.in_flight.len() >= MAX_PARALLEL
            || self.in_flight.iter().any(|it| it.notification.summary.is_some())
        {
            return None;
        }
        self.groups += 1;
        let (counted_ends, begun_here) = Default::default();
        let summary = InFlight { notification, number: self.groups, counted_ends, begun_here };
        Some(self.in_flight.push_mut(summary))
    }

    /// Shortens waits that have become longer because the clock was set back.
    fn limit_waits(&mut self, now_ms: u64) {
        self.flushed_ms.retain(|flushed_ms| *flushed_ms <= now_ms);
        for group in self.queue.iter_mut().chain(&mut self.group) {
            group.due_ms = group.due_ms.min(now_ms.saturating_add(group.window_ms));
        }
    }

    /// Removes a notification that was delivered or rejected.
    pub(super) fn settle(&mut self, id: &str) -> Option<InFlight> {
        let at = self.in_flight.iter().position(|outgoing| &*outgoing.notification.id == id)?;
        Some(self.in_flight.remove(at))
    }

    /// Whether an undelivered message [replaces](ListedAlert::replaces) `end`.
    pub(super) fn is_replaced(&mut self, end: &ListedAlert) -> bool {
        self.undelivered_mut().any(|other| other.replaces(end))
    }

    /// Keeps an end that the receiver has refused. One that `was_counted` pushes out no other.
    pub(super) fn keep_refused_end(&mut self, end: &ListedAlert, was_counted: bool) {
        let ends = &mut self.refused_ends;
        ends.retain(|earlier| !end.replaces(earlier));
        if was_counted && ends.len() >= MAX_REFUSED_ENDS {
            return;
        }
        ends.drain(..ends.len().saturating_sub(MAX_REFUSED_ENDS - 1));
        ends.push(end.clone());
    }

    /// Drops the waiting ends and reminders of the alerts whose beginning was in the group
    /// `began_in` and could not be delivered.
    ///
    /// `is_lost` says whether the beginning of an end is lost. It gets the alert's id, or `None`
    /// for the ends that are only counted. `raised` has the ids of lost alerts that have no end
    /// yet.
    pub(super) fn drop_later_messages(
        &mut self,
        began_in: u64,
        raised: Vec<Box<str>>,
        is_lost: impl Fn(Option<&str>) -> bool,
    ) {
        let mut ids = HashSet::from_iter(raised);
        for group in self.queue.iter_mut().chain(&mut self.group) {
            for ends in group.ends.extract_if(.., |ends| ends.began_in == began_in) {
                ids.extend(ends.listed.into_iter().filter(|id| is_lost(Some(id))));
                if is_lost(None) {
                    group.counts.remove(AlertState::Cleared, ends.not_listed);
                }
            }
        }
        // Keep the messages of an alert whose reminder is in flight. The reminder may still arrive,
        // and the receiver then needs the alert's end.
        for outgoing in &self.in_flight {
            for ListedAlert { alert, .. } in &outgoing.notification.alerts {
                ids.remove(&alert.id);
            }
        }
        self.drop_waiting(&ids);
    }

    /// Drops the messages of the alerts `ids` that are not in flight yet.
    pub(super) fn drop_waiting(&mut self, ids: &HashSet<Box<str>>) {
        self.queue.retain_mut(|group| group.drop_alerts(ids));
        self.group.take_if(|group| !group.drop_alerts(ids));
    }

    /// Whether the group `number` lists the alert `id`, and is not in flight yet.
    pub(super) fn is_waiting(&self, number: u64, id: &str) -> bool {
        let mut groups = self.queue.iter().chain(&self.group).filter(|it| it.number == number);
        groups.any(|group| group.alerts.iter().any(|listed| *listed.alert.id == *id))
    }

    /// The numbers of the groups that are not settled.
    pub(super) fn unsettled(&self) -> impl Iterator<Item = u64> {
        let waiting = self.queue.iter().chain(&self.group).map(|group| group.number);
        self.in_flight.iter().map(|outgoing| outgoing.number).chain(waiting)
    }

    pub(super) fn in_flight(&self) -> &[InFlight] {
        &self.in_flight
    }

    /// How many alerts are waiting or in flight.
    pub(super) fn alert_count(&self) -> u64 {
        let in_flight = self.in_flight.iter().map(|outgoing| outgoing.notification.group.count);
        let groups = self.queue.iter().chain(&self.group);
        in_flight.chain(groups.map(|group| group.counts.count)).sum()
    }
}

#[cfg(test)]
mod tests;
