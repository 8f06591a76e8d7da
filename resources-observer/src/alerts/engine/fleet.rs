//! The state that concerns all hosts together: whether the observer can currently receive samples,
//! for which period it knows the alerts, and the alerts about the hub.
//!
//! Several fields are for an *outdated* state, such as one that was restored from a backup. Another
//! process has then run since the state was stored, and has published alerts to the broker's stream
//! that the state does not know.

use std::collections::BTreeMap;
use std::ops::Range;

use resources_model::contract::{Analysis, HostName, Labels};
use resources_rules::Rules;
use resources_rules::alert_slot::AlertSlot;
use resources_store::SteadyClock;
use serde::{Deserialize, Serialize};

use super::maintenance::Maintenance;
use crate::defaults::DAY_MS;

/// Ticks come every second. A longer pause than this means that the observer was down, and hosts
/// are not blamed for samples that it could not receive.
const ABSENT_MS: u64 = 10_000;

/// After a pause of at least this length, samples are probably waiting to be read.
const PAUSED_MS: u64 = 2_500;

/// The length of the windows in which the shortest delay of all samples is measured.
const DELAY_WINDOW_MS: u64 = 10_000;

/// Once the broker connection for events has been up for this long, the events that waited in their
/// queue have been read.
const EVENTS_READ_MS: u64 = 5_000;

/// Like [`EVENTS_READ_MS`], for the analyses in the stream.
pub(super) const BACKLOG_READ_MS: u64 = 10_000;

/// The maximum number of periods in [`Fleet::unconnected`]. Beyond that the oldest is dropped.
const MAX_UNCONNECTED: usize = 64;

/// The stored state of the fleet. Times are by the observer's clock.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Fleet {
    /// The time of the last tick.
    pub(super) ticked_ms: u64,
    /// When this state was stored. It does not know the alerts that were published after that time.
    pub(super) stored_ms: u64,
    /// Periods after `stored_ms` whose alerts this state does know. In each, an observer had
    /// started with this state, and raised alerts before it could read the stream, as when the
    /// broker was down. It could not advance `stored_ms`, as the stream may still have had alerts
    /// of another process.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) unconnected: Vec<Range<u64>>,
    /// Whether this state was last used without a broker. It then knows nothing of a broker's stream.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_standalone: bool,
    /// If this state was outdated: the times of the samples that the other process has already
    /// evaluated.
    pub(super) evaluated: Range<u64>,
    /// For each host with a wrong clock, what to add to a sample's time before comparing it with
    /// `evaluated`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) clock_offsets_ms: BTreeMap<HostName, i64>,
    /// For each host that was recently renamed, its former name and the time of the rename.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) former_names: BTreeMap<HostName, (HostName, u64)>,
    /// A clock that ignores jumps. It decides what is old enough to be forgotten.
    pub(super) steady: SteadyClock,
    /// When any host last sent a sample that was newer than its earlier ones.
    #[serde(rename = "heard_ms")]
    pub(super) received_ms: u64,
    /// When the newest sample of any host was taken. The observer knows nothing yet about later
    /// times.
    pub(super) known_until_ms: u64,
    /// Since when samples can be received. Only the time since then counts towards a host being
    /// offline.
    pub(super) listening_since_ms: u64,
    /// When the observer last found that the broker has lost its stream of samples, or 0.
    pub(super) samples_lost_ms: u64,
    /// Since when the stream is read again from its beginning, until that yields a new sample.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) rereading_since_ms: Option<u64>,
    /// A known sample at this offset or later shows that the stream was only shortened, not lost.
    pub(super) kept_from_offset: u64,
    /// If the observer's clock is wrong according to most hosts: the delay of their samples.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) agreed_delay_ms: Option<i64>,
    /// Since when the connection to the broker is down.
    pub(super) link_down_ms: Option<u64>,
    /// The *pipeline alert*. It is raised instead of an offline alert for each host while no
    /// samples arrive from any host.
    pub(super) pipeline: AlertSlot,
    /// Whether the pipeline alert is published. If its rule is disabled, it is still raised
    /// internally to suppress the offline alerts, but no message is sent.
    #[serde(rename = "is_pipeline_told")]
    pub(super) is_pipeline_published: bool,
    /// Whether the pipeline alert is about the observer's own connection to the broker.
    pub(super) is_pipeline_of_link: bool,
    /// Whether a web server has sent a heartbeat, so that the hub is known to have one.
    pub(super) has_web_server: bool,
    pub(super) maintenance: Maintenance,
    /// The alert that no web server sends heartbeats, and so none receives the pings of jobs.
    #[serde(skip_serializing_if = "AlertSlot::is_empty")]
    pub(super) pings: AlertSlot,
    /// Whether the last tick was the first one after a pause of the observer.
    pub(super) is_catching_up: bool,
    /// If this state began empty after another observer: when that one sent its last message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) predecessor_ms: Option<u64>,
    /// Samples up to this time are too old for such a state to raise an alert, or to end one that it
    /// has *adopted* from its predecessor.
    pub(super) adopted_ms: u64,
    /// How far back the engine knows alerts. An alert whose last message is older than this was
    /// raised by an earlier process whose state is lost, and was not adopted.
    pub(super) known_since_ms: u64,
    /// Since when the broker connection for events is up.
    #[serde(skip)]
    pub(super) events_up_ms: Option<u64>,
    /// Whether the broker refuses the observer's messages, and so probably the hosts' samples too.
    #[serde(skip)]
    pub(super) is_broker_failing: bool,
    /// How many hosts should be sending. Counting takes a pass over all hosts, so it is only done
    /// while nothing is received; otherwise this is `usize::MAX`.
    #[serde(skip)]
    pub(super) live: usize,
    /// The outage of each *parent* (a host or check that others depend on) that was down in the
    /// last day, by the parent's key.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) outages: BTreeMap<Box<str>, Outage>,
    delays: ShortestDelays,
}

/// The shortest delay of any sample in the current time window, and in the one before.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct ShortestDelays {
    /// The number of the current window: the time divided by [`DELAY_WINDOW_MS`].
    window: u64,
    #[serde(rename = "now_ms")]
    current_ms: Option<u64>,
    #[serde(rename = "before_ms")]
    previous_ms: Option<u64>,
}

/// The latest outage of a parent.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Outage {
    /// When an alert last said that it is down: its own alert, or the alert of one of its parents.
    pub(super) alerted_ms: u64,
    /// When it worked again, or `None` while the outage lasts.
    pub(super) ended_ms: Option<u64>,
    /// Whether it fails without an alert, as in a quick reboot. It then suppresses alerts only
    /// after its return, while its dependents reconnect.
    #[serde(default)]
    pub(super) lacks_alert: bool,
    /// When the outage before it ended, or 0.
    #[serde(default)]
    pub(super) earlier_end_ms: u64,
}

impl Outage {
    fn handle_clock_set_back(&mut self, now_ms: u64) {
        self.alerted_ms = self.alerted_ms.min(now_ms);
        self.earlier_end_ms = self.earlier_end_ms.min(now_ms);
        self.ended_ms = self.ended_ms.map(|ended_ms| ended_ms.min(now_ms));
    }
}

impl Fleet {
    /// The name under which `rules` know `host`. After a rename, the host's table in the rules file
    /// is renamed a little later, and its alerts must not end in the meantime.
    pub(super) fn name_in_rules<'a>(&'a self, host: &'a HostName, rules: &Rules) -> &'a HostName {
        let has_table = |name| rules.membership(name, &Labels::default()).has_host_table;
        let former = self.former_names.get(host).map(|(former, _)| former);
        former.filter(|former| has_table(former) && !has_table(host)).unwrap_or(host)
    }

    /// Whether samples can be received, so that a host that sends nothing is itself the cause.
    pub(super) const fn is_listening(&self) -> bool {
        self.link_down_ms.is_none() && !self.pipeline.is_raised() && !self.is_catching_up
    }

    /// How long nothing has been received, not counting the time in which nothing could be.
    pub(super) fn quiet_ms(&self, now_ms: u64) -> u64 {
        now_ms.saturating_sub(self.received_ms.max(self.listening_since_ms))
    }

    /// Whether the backlog has been read, so that any newer sample would have arrived.
    pub(super) const fn has_all_samples(&self, now_ms: u64) -> bool {
        self.is_listening() && now_ms.saturating_sub(self.listening_since_ms) >= BACKLOG_READ_MS
    }

    /// Whether any event that was sent would have arrived.
    pub(super) fn has_all_events(&self, now_ms: u64) -> bool {
        !self.is_catching_up
            && self.events_up_ms.is_some_and(|since_ms| now_ms.abs_diff(since_ms) >= EVENTS_READ_MS)
    }

    /// How long the observer was down, if a downtime ends at `now_ms`.
    pub(super) fn absence_ms(&self, now_ms: u64) -> Option<u64> {
        let downtime_ms = now_ms.saturating_sub(self.ticked_ms);
        (self.ticked_ms > 0 && downtime_ms > ABSENT_MS).then_some(downtime_ms)
    }

    pub(super) fn tick(&mut self, now_ms: u64) {
        let paused_ms = now_ms.saturating_sub(std::mem::replace(&mut self.ticked_ms, now_ms));
        // No host is reported as offline while the observer is catching up. On a slow hub every
        // tick may come late, so that never holds for two ticks in a row. Otherwise such a hub
        // would never notice an offline host.
        self.is_catching_up = paused_ms >= PAUSED_MS && !self.is_catching_up;
        if paused_ms > ABSENT_MS {
            self.listening_since_ms = now_ms;
            self.events_up_ms = self.events_up_ms.map(|_| now_ms);
        }
    }

    /// Lowers all times to `now_ms`, after the observer's clock was set back.
    pub(super) fn handle_clock_set_back(&mut self, now_ms: u64) {
        let Self { ticked_ms, received_ms, known_until_ms, listening_since_ms, .. } = self;
        for time_ms in [ticked_ms, received_ms, known_until_ms, listening_since_ms] {
            *time_ms = now_ms.min(*time_ms);
        }
        self.samples_lost_ms = self.samples_lost_ms.min(now_ms);
        self.adopted_ms = self.adopted_ms.min(now_ms);
        self.evaluated.end = self.evaluated.end.min(now_ms);
        self.link_down_ms = self.link_down_ms.map(|since_ms| since_ms.min(now_ms));
        self.events_up_ms = self.events_up_ms.map(|since_ms| since_ms.min(now_ms));
        self.outages.values_mut().for_each(|outage| outage.handle_clock_set_back(now_ms));
    }

    /// Records the delay of one sample. Returns the shortest recent delay of any sample, which is
    /// the delay that all hosts share. The shared delay is large after a downtime of the analyzers,
    /// for example.
    pub(super) fn usual_delay_ms(&mut self, delay_ms: u64, now_ms: u64) -> u64 {
        let delays = &mut self.delays;
        let window = now_ms / DELAY_WINDOW_MS;
        if window != delays.window {
            delays.previous_ms = delays.current_ms.take().filter(|_| window == delays.window + 1);
            delays.window = window;
        }
        let current_ms = delays.current_ms.map_or(delay_ms, |shortest| shortest.min(delay_ms));
        delays.current_ms = Some(current_ms);
        delays.previous_ms.map_or(current_ms, |previous| previous.min(current_ms))
    }

    /// When the state was stored.
    pub(super) fn last_stored_ms(&self) -> u64 {
        // An earlier version did not store `stored_ms`, so the time of its last tick is used
        // instead.
        if self.stored_ms == 0 { self.ticked_ms } else { self.stored_ms }
    }

    /// Records that a process, which started at `started_ms` and has not read the stream yet,
    /// stores alerts at `now_ms`.
    pub(super) fn add_unconnected(&mut self, started_ms: u64, now_ms: u64) {
        let periods = &mut self.unconnected;
        periods.retain(|period| period.start != started_ms);
        periods.truncate(MAX_UNCONNECTED - 1);
        periods.insert(0, started_ms..now_ms + 1);
    }

    /// Records when the state is stored. If the observer's clock was set back by up to a day, the
    /// previous, higher time is kept. Otherwise the next start would mistake this process's own
    /// alerts for messages that were published after the state was stored.
    pub(super) fn set_stored_ms(&mut self, stored_ms: u64) {
        self.unconnected.clear();
        if stored_ms > self.stored_ms || self.stored_ms - stored_ms > DAY_MS {
            self.stored_ms = stored_ms;
        }
    }

    /// Whether this state was outdated or empty, and the other process has already evaluated this sample.
    pub(super) fn was_evaluated(&self, sample: &Analysis) -> bool {
        let offset_ms = self.clock_offsets_ms.get(&sample.host).copied().unwrap_or(0);
        self.evaluated.contains(&sample.timestamp_ms.saturating_add_signed(offset_ms))
            || self.is_before_takeover(sample.timestamp_ms)
    }

    /// Whether a sample is from before `adopted_ms`. Once the backlog is read, none is: its host's
    /// clock is behind.
    pub(super) fn is_before_takeover(&self, sampled_ms: u64) -> bool {
        self.predecessor_ms.is_some() && sampled_ms.max(self.known_until_ms) <= self.adopted_ms
    }
}
