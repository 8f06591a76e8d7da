//! Presents the silences to the dashboard: which of them are running or planned, and until when
//! they cover an alert. The model's [`SilenceSet`] holds them, always as of the board's time.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use resources_history::alerts::REMEMBERED_MS;
use resources_model::alert_subject::checks_host;
use resources_model::contract::{HostName, SilenceMessage};
use resources_model::jobs::{EVERY_CHECK, HEARTBEAT_MS, MAX_MAINTAINED, MaintenanceEnds};
use resources_model::silences::{KnownSilence, MAX_SILENCES, Merged, SilenceSet};
use resources_model::zone::Zone;

use crate::protocol::{self, AlertEntry};

/// Silences as the dashboard gets them, grouped by host.
type ByHost = Vec<(HostName, Vec<protocol::Silence>)>;

/// The silences of all hosts. A silence is *open* while it runs or will run.
#[derive(Debug, Default)]
pub(super) struct Silences {
    known: SilenceSet,
}

impl Silences {
    /// Adds a silence, or moves the end of a known silence to an earlier time. Returns the silence
    /// if anything changed.
    pub(super) fn add(&mut self, message: SilenceMessage, now_ms: u64) -> Option<SilenceMessage> {
        match self.known.merge(&message) {
            Merged::New => {
                self.known.evict_if_full(|known| !is_open(known));
                self.known.insert(KnownSilence::new(message.clone(), (), now_ms)).then_some(message)
            }
            Merged::Known { silence, has_changed } => {
                silence.advance(now_ms);
                has_changed.then(|| silence.message().clone())
            }
            Merged::OtherHost => None,
        }
    }

    /// Brings the silences up to date when the board's time moves from `before_ms` to `now_ms`,
    /// which is backwards if the clock was set back. Returns the hosts for which an occurrence of a
    /// silence began or ended.
    pub(super) fn advance(&mut self, before_ms: u64, now_ms: u64) -> BTreeSet<HostName> {
        let mut hosts = BTreeSet::new();
        for known in self.known.iter_mut() {
            let before = (known.occurrence(), is_running(known, before_ms));
            if known.is_outdated(now_ms) {
                known.advance(now_ms);
            }
            if before != (known.occurrence(), is_running(known, now_ms)) {
                hosts.insert(known.message().host.clone());
            }
        }
        hosts
    }

    /// Ends the silences for good that `has_ended` selects. Returns their ids, except those that were
    /// over already.
    pub(super) fn close(&mut self, has_ended: impl Fn(&KnownSilence) -> bool) -> Vec<Box<str>> {
        let ended = self.known.iter_mut().filter(|it| !it.is_over && has_ended(it));
        let close = |known: &mut KnownSilence| {
            known.is_over = true;
            known.message().id.clone()
        };
        ended.map(close).collect()
    }

    /// See [`SilenceSet::shift`].
    pub(super) fn shift(
        &mut self,
        by_ms: i64,
        before: &RangeInclusive<u64>,
        now_ms: u64,
    ) -> Vec<SilenceMessage> {
        self.known.shift(by_ms, before, now_ms)
    }

    /// The maintenance of checks and jobs that runs at `now_ms`, or by the next heartbeat.
    pub(super) fn maintenance(&self, now_ms: u64) -> MaintenanceEnds {
        let mut ends = MaintenanceEnds::new();
        let all = self.known.of_host(&checks_host()).filter(|known| known.message().maintenance);
        let running = all.filter_map(|known| {
            let window = known.running_at(now_ms).or(known.running_at(now_ms + HEARTBEAT_MS))?;
            Some((known.message().resource.as_deref().unwrap_or(EVERY_CHECK), window.end))
        });
        for (resource, end_ms) in running.take(MAX_MAINTAINED) {
            let latest_ms = ends.entry(resource.into()).or_default();
            *latest_ms = end_ms.max(*latest_ms);
        }
        ends
    }

    /// Forgets the silences that ended more than [`REMEMBERED_MS`] ago.
    pub(super) fn forget_old(&mut self, now_ms: u64) {
        let oldest_ms = now_ms.saturating_sub(REMEMBERED_MS);
        self.known.retain(|known| {
            is_open(known) || known.message().end_ms().is_none_or(|end_ms| end_ms >= oldest_ms)
        });
    }

    /// When the next occurrence begins or ends.
    pub(super) fn next_change_ms(&self, now_ms: u64) -> Option<u64> {
        let occurrences = self.known.iter().filter_map(KnownSilence::occurrence);
        occurrences.map(|next| if next.start > now_ms { next.start } else { next.end }).min()
    }

    /// Until when this alert is silenced; `None` when it is not.
    pub(super) fn covering_until_ms(&self, entry: &AlertEntry, now_ms: u64) -> Option<u64> {
        let AlertEntry { host, resource, kind, .. } = entry;
        self.known
            .of_host(host)
            .filter(|known| known.message().covers(host, resource.as_deref(), *kind))
            .filter_map(|known| known.running_at(now_ms))
            .map(|running| running.end)
            .max()
    }

    /// All silences, including those that ended recently. One that is over is left out if the clock
    /// was set back to before its end, as a reader would let it run again.
    pub(super) fn messages(&self) -> Vec<SilenceMessage> {
        let looks_open =
            |it: &KnownSilence| it.message().occurrences::<Zone>(it.as_of_ms()).next().is_some();
        let wanted = self.known.iter().filter(|known| !(known.is_over && looks_open(known)));
        wanted.map(|known| known.message().clone()).collect()
    }

    /// The open silences of all hosts.
    pub(super) fn open(&self) -> impl Iterator<Item = &KnownSilence> {
        self.known.iter().filter(|known| is_open(known))
    }

    /// The open silences of `host`.
    pub(super) fn open_of(&self, host: &HostName) -> impl Iterator<Item = &KnownSilence> + use<'_> {
        self.known.of_host(host).filter(|known| is_open(known))
    }

    /// The hosts with an open silence.
    pub(super) fn hosts(&self) -> BTreeSet<HostName> {
        self.open().map(|known| known.message().host.clone()).collect()
    }

    /// The silences that are running at `now_ms`, sorted by their end.
    pub(super) fn running(&self, now_ms: u64) -> Vec<protocol::Silence> {
        let mut running = shown(self.open().filter(|known| is_running(known, now_ms)), now_ms);
        running.sort_by_key(|silence| silence.until_ms);
        running
    }

    /// The silences whose next occurrence has not begun, sorted by its start.
    pub(super) fn planned(&self, now_ms: u64) -> Vec<protocol::Silence> {
        let mut planned = shown(self.open().filter(|known| !is_running(known, now_ms)), now_ms);
        planned.sort_by_key(|silence| silence.next_from_ms);
        planned
    }

    /// The running silences of each of `hosts`, and their planned silences. The second list omits
    /// hosts without planned silences.
    pub(super) fn by_host(&self, hosts: BTreeSet<HostName>, now_ms: u64) -> (ByHost, ByHost) {
        let select = |host: &HostName, are_running: bool| {
            let found = self.open_of(host).filter(|known| is_running(known, now_ms) == are_running);
            (host.clone(), shown(found, now_ms))
        };
        let (running, mut planned): (ByHost, ByHost) =
            hosts.into_iter().map(|host| (select(&host, true), select(&host, false))).unzip();
        planned.retain(|(_, planned)| !planned.is_empty());
        (running, planned)
    }

    /// How many more silences can be added. Ended ones do not count, as they are evicted.
    pub(super) fn remaining_capacity(&self) -> usize {
        MAX_SILENCES.saturating_sub(self.open().count())
    }

    pub(super) fn take_dropped(&mut self) -> u64 {
        self.known.take_dropped()
    }
}

/// Whether the silence or its last occurrence has ended within `times`, which reach to now.
pub(super) fn has_run_out(known: &KnownSilence, times: &RangeInclusive<u64>) -> bool {
    let message = known.message();
    !is_open(known)
        && (message.end_ms().is_some_and(|end_ms| times.contains(&end_ms))
            || message.occurrences::<Zone>(*times.start()).next().is_some())
}

fn is_open(known: &KnownSilence) -> bool {
    known.occurrence().is_some()
}

fn is_running(known: &KnownSilence, now_ms: u64) -> bool {
    known.running_at(now_ms).is_some()
}

/// The silences as the dashboard gets them, sorted by id.
fn shown<'a>(
    silences: impl Iterator<Item = &'a KnownSilence>,
    now_ms: u64,
) -> Vec<protocol::Silence> {
    let mut shown: Vec<_> = silences
        .map(|known| protocol::Silence::new(known.message().clone(), known.occurrence(), now_ms))
        .collect();
    shown.sort_by(|a, b| a.id.cmp(&b.id));
    shown
}
