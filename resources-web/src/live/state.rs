//! The part of the live state that one lock protects, so that hosts, alerts and the journal of
//! messages always agree. The hosts are in the *fleet*, and the active alerts and silences are on
//! the *board*.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use resources_model::contract::{Alert, HostName};
use tokio::time::Instant;

use super::journal::Journal;
use super::message::{ServerMessage, SharedMessage};
use crate::alerts::Board;
use crate::fleet::Fleet;
use crate::protocol::{Check, CheckCounts};

/// Browsers that connect within this time share one snapshot. It is half the minimum time between
/// two snapshots to one browser, so a browser that fell behind always gets a newer one.
pub(super) const MAX_SNAPSHOT_AGE: Duration = Duration::from_millis(500);

/// The fleet and the board, with the messages that browsers were sent about them.
#[derive(Debug)]
pub(super) struct State {
    pub(super) fleet: Fleet,
    pub(super) alerts: Board,
    /// The counts that browsers were last sent.
    pub(super) checks: CheckCounts,
    pub(super) paused_checks: Arc<[Check]>,
    pub(super) journal: Journal,
    /// The last snapshot, and when it was made.
    pub(super) snapshot: Option<(Opening, Instant)>,
}

/// The first messages to a browser, and where in the journal its session continues.
#[derive(Debug, Clone)]
pub(super) struct Opening {
    pub(super) text: Utf8Bytes,
    /// The message with all alerts, which follows a snapshot.
    pub(super) alerts: Option<SharedMessage>,
    pub(super) cursor: u64,
}

impl State {
    pub(super) fn new(max_hosts: usize, alerts: Board) -> Self {
        let mut fleet = Fleet::new(max_hosts);
        alerts.hosts().for_each(|host| fleet.set_offline(host, alerts.is_offline(host)));
        let (checks, journal) = (CheckCounts::default(), Journal::default());
        let mut state =
            Self { fleet, alerts, checks, paused_checks: Arc::default(), journal, snapshot: None };
        state.update_fleet_from_board();
        state
    }

    /// Tells the fleet which hosts are offline, and passes on the settings from the observer's last
    /// reports: which hosts are often switched off, their display names, and the missing items
    /// (such as containers) that users have dismissed.
    pub(super) fn update_fleet_from_board(&mut self) {
        let Self { fleet, alerts, .. } = self;
        alerts.changed_hosts().for_each(|host| fleet.set_offline(host, alerts.is_offline(host)));
        alerts.host_settings.drain(..).for_each(|(host, it)| fleet.set_settings(host, it));
        alerts.thresholds.drain(..).for_each(|(host, it)| fleet.set_thresholds(host, it));
    }

    /// Whether `host` has an active alert or is often switched off, but is not in the fleet.
    pub(super) fn lacks(&self, host: &HostName) -> bool {
        let name = host.as_str();
        let is_kept = self.alerts.has_alert(host) || self.fleet.is_expected_offline(host);
        !Alert::is_reserved_host(name) && !self.fleet.has(name) && is_kept
    }

    /// The changes of alerts since the last call, if there are any.
    pub(super) fn take_alerts(
        &mut self,
        number: u64,
        server_time_ms: u64,
    ) -> Option<ServerMessage> {
        let has_update = self.alerts.has_update();
        has_update.then(|| ServerMessage::Alerts(self.alerts.take_update(number, server_time_ms)))
    }

    /// Appends the message that `make` returns, if any, to the journal, and returns the journal's
    /// new end.
    ///
    /// Both happen under one lock. A snapshot between them would contain changes that the journal
    /// still lacks.
    pub(super) fn push(
        &mut self,
        make: impl FnOnce(&mut Self, u64) -> Option<ServerMessage>,
    ) -> Option<u64> {
        let message = make(self, self.journal.next_number())?;
        let end = self.journal.push(SharedMessage::new(message));
        self.drop_old_snapshot();
        Some(end)
    }

    pub(super) fn drop_old_snapshot(&mut self) {
        self.snapshot.take_if(|(_, made_at)| made_at.elapsed() > MAX_SNAPSHOT_AGE);
    }
}
