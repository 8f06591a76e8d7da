//! All hosts together, and the pipeline from them to here.

use std::collections::BTreeMap;
use std::ops::Range;

use resources_core::contract::{Analysis, HostName, Labels};
use resources_rules::Rules;
use resources_rules::alert_slot::AlertSlot;
use resources_store::SteadyClock;
use serde::{Deserialize, Serialize};

use crate::defaults::DAY_MS;

/// Ticks come each second: after a longer pause than this the program was away, and hosts are not
/// blamed for what it could not receive.
const ABSENT_MS: u64 = 10_000;

/// After a shorter pause than that, but at least this one, samples wait to be read.
const PAUSED_MS: u64 = 2_500;

/// How long the shortest delay of all samples counts, in milliseconds.
const DELAY_WINDOW_MS: u64 = 10_000;

/// After this time with a link, the events that waited in their queue are read.
const EVENTS_READ_MS: u64 = 5_000;

/// The same for the analyses in the stream.
pub(super) const BACKLOG_READ_MS: u64 = 10_000;

/// How many starts without a broker are remembered. The oldest is dropped.
const MAX_UNCONNECTED: usize = 64;

/// The state of the fleet. Times are by our clock.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Fleet {
    /// The last tick.
    pub(super) ticked_ms: u64,
    /// When this state was stored. A later alert in the stream is one that it does not know.
    pub(super) stored_ms: u64,
    /// The periods after `stored_ms` in which an observer made alerts before it had read the stream. This
    /// state has those alerts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) unconnected: Vec<Range<u64>>,
    /// The times of the samples that a process with a later state has evaluated.
    pub(super) evaluated: Range<u64>,
    /// What to add to the time of a sample for that comparison, for each host whose clock was wrong.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) clock_offsets_ms: BTreeMap<HostName, i64>,
    /// The former name of each host that was just renamed, and when that happened.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) former_names: BTreeMap<HostName, (HostName, u64)>,
    /// Decides what is old enough to be forgotten.
    pub(super) steady: SteadyClock,
    /// When a host last sent something newer than all before it.
    #[serde(rename = "heard_ms")]
    pub(super) received_ms: u64,
    /// When the newest sample received was taken: whatever happened later is not known yet.
    pub(super) known_until_ms: u64,
    /// Since when samples can be received: a host is silent only for as long as somebody listens.
    pub(super) listening_since_ms: u64,
    /// Since when the link to the broker is down.
    pub(super) link_down_ms: Option<u64>,
    /// The alert that stands for all hosts while nothing is received from any.
    pub(super) pipeline: AlertSlot,
    /// Whether that alert is published: the rule may be disabled.
    #[serde(rename = "is_pipeline_told")]
    pub(super) is_pipeline_published: bool,
    /// Whether that alert is about our own link.
    pub(super) is_pipeline_of_link: bool,
    /// The alert that no web server receives the pings of jobs.
    #[serde(skip_serializing_if = "AlertSlot::is_empty")]
    pub(super) pings: AlertSlot,
    /// Whether the last tick was the first one after a pause of this program.
    pub(super) is_catching_up: bool,
    /// When the newest message of the alerts taken over from an earlier engine was made.
    pub(super) adopted_ms: u64,
    /// Alerts whose last message is older were raised by an engine whose state is lost, and were
    /// not taken over.
    pub(super) known_since_ms: u64,
    /// Since when the link for events is up.
    #[serde(skip)]
    pub(super) events_up_ms: Option<u64>,
    /// Whether the broker takes no messages of this program, and so probably none of hosts.
    #[serde(skip)]
    pub(super) is_broker_failing: bool,
    /// Hosts that should send, counted while nothing is received.
    #[serde(skip)]
    pub(super) live: usize,
    /// Of the parents that were down in the last day, by their names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) outages: BTreeMap<Box<str>, Outage>,
    delays: ShortestDelays,
}

/// The shortest delay of the samples in the current window of time and in the one before.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct ShortestDelays {
    window: u64,
    #[serde(rename = "now_ms")]
    current_ms: Option<u64>,
    #[serde(rename = "before_ms")]
    previous_ms: Option<u64>,
}

/// The last time that a parent was down.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Outage {
    /// When an alert last said so: its own, or that of a parent of it.
    pub(super) alerted_ms: u64,
    /// When it worked again.
    pub(super) ended_ms: Option<u64>,
    /// Whether it fails without an alert, as in a quick reboot. Only its return then holds alerts back.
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
    /// The name by which `rules` know `host`. Its table follows a rename only a little later, and its
    /// alerts must not end meanwhile.
    pub(super) fn name_in_rules<'a>(&'a self, host: &'a HostName, rules: &Rules) -> &'a HostName {
        let has_table = |name| rules.membership(name, &Labels::default()).has_host_table;
        let former = self.former_names.get(host).map(|(former, _)| former);
        former.filter(|former| has_table(former) && !has_table(host)).unwrap_or(host)
    }

    /// Whether a host that sends nothing can be blamed for it.
    pub(super) const fn is_listening(&self) -> bool {
        self.link_down_ms.is_none() && !self.pipeline.is_raised() && !self.is_catching_up
    }

    /// For how long nothing was received, without the time in which nothing could be.
    pub(super) fn quiet_ms(&self, now_ms: u64) -> u64 {
        now_ms.saturating_sub(self.received_ms.max(self.listening_since_ms))
    }

    /// Whether a newer sample would have arrived, rather than wait in a backlog.
    pub(super) const fn has_all_samples(&self, now_ms: u64) -> bool {
        self.is_listening() && now_ms.saturating_sub(self.listening_since_ms) >= BACKLOG_READ_MS
    }

    /// Whether an event that was sent would have arrived.
    pub(super) fn has_all_events(&self, now_ms: u64) -> bool {
        !self.is_catching_up
            && self.events_up_ms.is_some_and(|since_ms| now_ms.abs_diff(since_ms) >= EVENTS_READ_MS)
    }

    /// For how long this program was away, if it was until `now_ms`.
    pub(super) fn absence_ms(&self, now_ms: u64) -> Option<u64> {
        let downtime_ms = now_ms.saturating_sub(self.ticked_ms);
        (self.ticked_ms > 0 && downtime_ms > ABSENT_MS).then_some(downtime_ms)
    }

    pub(super) fn tick(&mut self, now_ms: u64) {
        let paused_ms = now_ms.saturating_sub(std::mem::replace(&mut self.ticked_ms, now_ms));
        // Never twice in a row, so that a slow machine still notices silent hosts.
        self.is_catching_up = paused_ms >= PAUSED_MS && !self.is_catching_up;
        if paused_ms > ABSENT_MS {
            self.listening_since_ms = now_ms;
            self.events_up_ms = self.events_up_ms.map(|_| now_ms);
        }
    }

    /// Our clock was set back to `now_ms`.
    pub(super) fn handle_clock_set_back(&mut self, now_ms: u64) {
        let Self { ticked_ms, received_ms, known_until_ms, listening_since_ms, .. } = self;
        for time_ms in [ticked_ms, received_ms, known_until_ms, listening_since_ms] {
            *time_ms = now_ms.min(*time_ms);
        }
        self.evaluated.end = self.evaluated.end.min(now_ms);
        self.link_down_ms = self.link_down_ms.map(|since_ms| since_ms.min(now_ms));
        self.events_up_ms = self.events_up_ms.map(|since_ms| since_ms.min(now_ms));
        self.outages.values_mut().for_each(|outage| outage.handle_clock_set_back(now_ms));
    }

    /// The delay that all samples have at the moment, such as after an absence of the analyzers.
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

    /// When its state was stored.
    pub(super) fn last_stored_ms(&self) -> u64 {
        // An earlier version did not note that.
        if self.stored_ms == 0 { self.ticked_ms } else { self.stored_ms }
    }

    /// Records that a process stores alerts at `now_ms`, and has not caught up since `started_ms`.
    pub(super) fn add_unconnected(&mut self, started_ms: u64, now_ms: u64) {
        let periods = &mut self.unconnected;
        periods.retain(|period| period.start != started_ms);
        periods.truncate(MAX_UNCONNECTED - 1);
        periods.insert(0, started_ms..now_ms + 1);
    }

    /// After our clock was set back, the earlier time stays: the alerts until then are no later messages.
    pub(super) fn set_stored_ms(&mut self, stored_ms: u64) {
        self.unconnected.clear();
        if stored_ms > self.stored_ms || self.stored_ms - stored_ms > DAY_MS {
            self.stored_ms = stored_ms;
        }
    }

    /// Whether the process with the later state has evaluated this sample.
    pub(super) fn was_evaluated(&self, sample: &Analysis) -> bool {
        let offset_ms = self.clock_offsets_ms.get(&sample.host).copied().unwrap_or(0);
        self.evaluated.contains(&sample.timestamp_ms.saturating_add_signed(offset_ms))
    }
}
