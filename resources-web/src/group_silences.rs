//! Copies the silence of a group of checks for each of its members, and ends a copy when its check
//! leaves the group or the group's silence ends.
//!
//! So uptime and status pages need not know groups, and a later change of a group does not alter
//! the past. Several servers may each publish a copy, which does no harm.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use resources_core::bus::{Bus, Message};
use resources_core::service::now_ms;
use resources_model::alert_subject::{AlertSubject, silenced_group};
use resources_model::calendar::{TimeZone as _, time_of_day_ms};
use resources_model::contract::{AlertMessage, Kind, RoutingKey, SilenceMessage, TraceParent};
use resources_model::zone::Zone;
use tokio::time::sleep;

use crate::live::Live;
use crate::protocol::Check;

/// The minimum time between two looks at the silences.
const PAUSE: Duration = Duration::from_millis(100);

pub(crate) fn new_id() -> Box<str> {
    format!("{:016x}", fastrand::u64(..)).into()
}

/// Keeps the copies up to date. Never returns.
pub(crate) async fn run(bus: Bus, live: &Live) {
    // A change of silences or of groups also causes a message to the browsers.
    let (mut messages, mut copier, mut known) = (live.changes(), Copier::default(), None);
    loop {
        let silences = live.alerts(|board| board.silences_of_groups());
        let current = (!silences.is_empty()).then(|| (live.checks_revision(), silences));
        if let Some((_, silences)) = current.as_ref().filter(|_| current != known) {
            let (now_ms, checks) = (now_ms(), live.locations(now_ms()).checks());
            for silence in copier.changes(silences, &checks, now_ms) {
                publish(&bus, &silence).await;
            }
        }
        known = current;
        sleep(PAUSE).await;
        messages.changed().await.ok();
    }
}

async fn publish(bus: &Bus, silence: &SilenceMessage) {
    let topic = RoutingKey::new(silence.host.clone(), Kind::Silence).into();
    let Ok(message) = Message::json(topic, silence, silence.timestamp_ms, TraceParent::begin())
    else {
        return;
    };
    if let Err(error) = bus.publisher().publish_until_confirmed(&message).await {
        tracing::warn!("cannot publish a silence for a group: {error}; correct it under Alerts");
    }
}

#[derive(Debug, Default)]
struct Copier {
    /// The copies that were published but not read back yet, by their origin's id and their check.
    in_flight: BTreeSet<(Box<str>, Box<str>)>,
}

impl Copier {
    /// The messages that make the copies fit `checks`. `open` are the silences of groups and their
    /// copies that run or will run.
    fn changes(
        &mut self,
        open: &[SilenceMessage],
        checks: &[Check],
        now_ms: u64,
    ) -> Vec<SilenceMessage> {
        let origins = open.iter().filter_map(|origin| {
            Some((&*origin.id, (origin, silenced_group(&origin.host, origin.resource.as_deref())?)))
        });
        let origins: BTreeMap<_, _> = origins.collect();
        let groups: BTreeMap<_, _> = checks.iter().map(|it| (&*it.name, &it.group)).collect();
        let (mut changes, mut copied) = (Vec::new(), BTreeSet::new());
        for copy in open {
            let Some((id, resource)) = copy.copy_of.as_deref().zip(copy.resource.as_deref()) else {
                continue;
            };
            let name = AlertSubject::of_silence(copy.host.as_str(), resource).check();
            // An unlisted check keeps its copy, as its location may not have reported yet.
            let is_member = |(_, group): &(_, &str)| {
                name.and_then(|it| groups.get(it)).is_none_or(|it| it.as_deref() == Some(group))
            };
            if origins.get(id).is_some_and(is_member) {
                copied.insert((id, name.unwrap_or_default()));
            } else {
                changes.push_mut(copy.clone()).end_at(now_ms);
            }
        }
        let before = std::mem::take(&mut self.in_flight);
        for (id, (origin, group)) in origins {
            let members = checks.iter().filter(|check| check.group.as_deref() == Some(group));
            for check in members.filter(|check| !copied.contains(&(id, &check.name))) {
                let key = (id.into(), check.name.clone());
                if !before.contains(&key) {
                    changes.extend(copies(origin, check, now_ms));
                }
                self.in_flight.insert(key);
            }
        }
        changes
    }
}

/// The silences that cover `check` whenever `origin` runs from `now_ms` on. A series that is in the
/// middle of an occurrence needs two: one for the rest of it, and one for the later ones.
pub(crate) fn copies(origin: &SilenceMessage, check: &Check, now_ms: u64) -> Vec<SilenceMessage> {
    let copy = |time: Range<u64>, repeats: bool| {
        let mut copy = origin.clone();
        let prefix =
            if check.domain.is_some() { AlertMessage::DOMAIN } else { AlertMessage::CHECK };
        (copy.silence.id, copy.copy_of) = (new_id(), Some(origin.id.clone()));
        copy.silence.resource = Some([prefix, &check.name].concat().into());
        (copy.silence.from_ms, copy.silence.until_ms) = (time.start.max(now_ms), time.end);
        copy.silence.timestamp_ms = now_ms;
        copy.repeat = copy.repeat.filter(|_| repeats);
        if let Some(repeat) = &mut copy.repeat {
            let usual = Zone::named(&repeat.zone).map(|zone| time_of_day_ms(&zone, origin.from_ms));
            repeat.time_of_day_ms = repeat.time_of_day_ms.or(usual);
        }
        copy
    };
    let mut occurrences = origin.occurrences::<Zone>(now_ms).peekable();
    let running = occurrences.next_if(|first| first.start < now_ms).map(|it| copy(it, false));
    running.into_iter().chain(occurrences.next().map(|next| copy(next, true))).collect()
}

#[cfg(test)]
mod tests;
