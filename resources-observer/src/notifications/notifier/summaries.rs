//! Keeps the ledger of each channel that gets a summary, and sends the summary when it is due.

use super::Notifier;
use crate::engine_event::Outlook;
use crate::notifications::config::Channel;
use crate::notifications::notification::Notification;
use crate::notifications::summary::Ledger;

/// After a start, checks need this long to report their certificates.
const SETTLE_MS: u64 = 30_000;

impl Notifier {
    /// Enters the episodes that have ended into all ledgers.
    pub(super) fn count_finished(&mut self) {
        for end in self.triage.finished.drain(..) {
            for ledger in self.own.ledgers.values_mut() {
                ledger.count(&end, &self.triage.silences);
                (self.own.has_changes, self.has_changes) = (true, true);
            }
        }
    }

    fn needs_new_ledger(&self, channel: &Channel, now_ms: u64) -> bool {
        let Some(schedule) = channel.summary else { return false };
        self.own.ledgers.get(&channel.name).is_none_or(|ledger| {
            let due_ms =
                schedule.next_ms(self.config.zone.clone().unwrap_or_default(), ledger.since_ms);
            due_ms <= now_ms && now_ms.abs_diff(self.started_ms) >= SETTLE_MS
        })
    }

    /// Sends the summaries that are due. The observer was down for `absence_ms` since the last call.
    pub(in crate::notifications) fn summarize(
        &mut self,
        summary_input: Option<&Outlook>,
        absence_ms: u64,
        now_ms: u64,
    ) {
        let config = std::sync::Arc::clone(&self.config);
        self.own.ledgers.retain(|name, ledger| {
            ledger.unmonitored_ms += absence_ms;
            let is_wanted =
                config.channels.iter().any(|it| it.name == *name && it.summary.is_some());
            self.own.has_changes |= absence_ms > 0 || !is_wanted;
            is_wanted && !ledger.is_from_the_future(now_ms)
        });
        for (index, channel) in config.channels.iter().enumerate() {
            let Some((summary_input, schedule)) = summary_input.zip(channel.summary) else {
                continue;
            };
            if !self.needs_new_ledger(channel, now_ms) {
                continue;
            }
            self.own.has_changes = true;
            let Some(ledger) =
                self.own.ledgers.insert(channel.name.clone(), Ledger::new(summary_input, now_ms))
            else {
                continue;
            };
            let (open, silences) = (self.triage.all_raised(), &self.triage.silences);
            let summary = ledger.close(schedule, open, silences, summary_input, now_ms);
            let notification =
                Notification::of_summary(&channel.name, summary, config.dashboard_url.as_ref());
            for (at, _) in config.receivers.iter().enumerate().filter(|(_, it)| it.channel == index)
            {
                let state = &mut self.receivers[at];
                self.notifications.extend(
                    state
                        .outbox
                        .add_summary(notification.clone())
                        .map(|outgoing| (at, outgoing.clone())),
                );
                state.has_changes = true;
            }
        }
        self.has_changes |= self.own.has_changes;
    }
}
