//! Keeps a [`Ledger`] for each channel that gets a summary. A ledger records the
//! problems since the last summary, and is turned into the next summary when that is due. That
//! summary then waits for its uptime, which only the web server can compute.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::Removal;
use resources_model::uptime::UptimeDigest;
use serde::{Deserialize, Serialize};

use crate::engine_event::SummaryInput;
use crate::notifications::config::Config;
use crate::notifications::notification::Notification;
use crate::notifications::summary::{Draft, Ledger};
use crate::notifications::triage::Triage;

/// No summary is sent for this long after a start. A summary lists expiring certificates, which are
/// not known until the checks have sent their results again.
const START_DELAY_MS: u64 = 30_000;

/// A summary is sent without uptime if the web server has not sent that within this time.
const UPTIME_WAIT_MS: u64 = 120_000;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Summaries {
    /// The ledger of each channel, by the channel's name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    ledgers: BTreeMap<Box<str>, Ledger>,
    /// The summaries that wait for their uptime, by the channel's name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    drafts: BTreeMap<Box<str>, Draft>,
    #[serde(skip)]
    pub(super) has_changes: bool,
}

impl Summaries {
    /// Takes the problems that have ended from `triage`, and enters them into all ledgers.
    pub(super) fn count_finished(&mut self, triage: &mut Triage) {
        for end in triage.finished.drain(..) {
            for ledger in self.ledgers.values_mut() {
                ledger.count(&end, &triage.silences);
                self.has_changes = true;
            }
        }
    }

    pub(super) fn apply_removal(&mut self, removal: &Removal) {
        self.ledgers.values_mut().for_each(|ledger| ledger.apply_removal(removal));
        self.has_changes = true;
    }

    /// Adds `absence_ms` of downtime of the observer to each ledger. Drops the ledgers that no
    /// channel needs any more, and the ledgers whose start lies in the future because the clock was
    /// set back.
    pub(super) fn update_ledgers(&mut self, config: &Config, absence_ms: u64, now_ms: u64) {
        self.ledgers.retain(|name, ledger| {
            ledger.unmonitored_ms += absence_ms;
            let is_needed =
                config.channels.iter().any(|it| it.name == *name && it.summary.is_some());
            self.has_changes |= absence_ms > 0 || !is_needed;
            is_needed && !ledger.is_from_the_future(now_ms)
        });
        self.drafts.retain(|name, _| self.ledgers.contains_key(name));
    }

    /// Drafts the summaries that are due. Starts a new ledger for their channels, and for the
    /// channels that have none yet.
    pub(super) fn close_due(
        &mut self,
        config: &Config,
        input: &SummaryInput,
        triage: &Triage,
        started_ms: u64,
        now_ms: u64,
    ) {
        let zone = config.zone.clone().unwrap_or_default();
        for channel in &config.channels {
            let Some(schedule) = channel.summary else { continue };
            let is_due = |ledger: &Ledger| {
                !self.drafts.contains_key(&channel.name)
                    && schedule.next_ms(zone.clone(), ledger.since_ms) <= now_ms
                    && now_ms.abs_diff(started_ms) >= START_DELAY_MS
            };
            if !self.ledgers.get(&channel.name).is_none_or(is_due) {
                continue;
            }
            self.has_changes = true;
            let ended = self.ledgers.insert(channel.name.clone(), Ledger::new(now_ms));
            if let Some(ledger) = ended {
                let open = triage.episodes.all_current();
                let draft = ledger.close(schedule, &zone, open, &triage.silences, input, now_ms);
                self.drafts.insert(channel.name.clone(), draft);
            }
        }
    }

    pub(super) fn uptime_requests(&self) -> Vec<[u64; 2]> {
        let periods: BTreeSet<_> = self.drafts.values().map(|draft| draft.period_ms).collect();
        periods.into_iter().take(UptimeDigest::MAX_REQUESTS).collect()
    }

    /// Returns the summaries that need not wait any longer, each with the index of its channel.
    pub(super) fn take_ready(
        &mut self,
        config: &Config,
        input: &SummaryInput,
        started_ms: u64,
        now_ms: u64,
    ) -> Vec<(usize, Notification)> {
        let mut ready = Vec::new();
        for (index, channel) in config.channels.iter().enumerate() {
            let Entry::Occupied(draft) = self.drafts.entry(channel.name.clone()) else { continue };
            let uptime = input.uptime.iter().find(|it| it.period_ms == draft.get().period_ms);
            let waited_ms = now_ms.abs_diff(started_ms.max(draft.get().summary.to_ms));
            if uptime.is_some() || waited_ms >= UPTIME_WAIT_MS {
                let summary = draft.remove().finish(uptime, input);
                let dashboard_url = config.dashboard_url.as_ref();
                ready
                    .push((index, Notification::of_summary(&channel.name, summary, dashboard_url)));
                self.has_changes = true;
            }
        }
        ready
    }
}
