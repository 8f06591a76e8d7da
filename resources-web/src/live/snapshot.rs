//! The whole state in one message, for a browser that connects or fell behind.

use std::time::Duration;

use resources_core::service::now_ms;
use tokio::time::Instant;

use super::journal::Next;
use super::message::{ServerMessage, text};
use super::{Live, Opening, State, alerts};
use crate::protocol::{PROTOCOL, SERVER_VERSION, Snapshot};

/// Browsers that connect within this time share one snapshot. It is half the minimum time between
/// two snapshots to one browser, so a browser that fell behind always gets a newer one.
pub(super) const MAX_AGE: Duration = Duration::from_millis(500);

impl Live {
    /// The whole state that all browsers were sent until now, or until a moment ago. It is for a
    /// browser that connects or fell behind.
    pub(super) fn snapshot(&self) -> Opening {
        let mut state = self.state();
        state.drop_old_snapshot();
        if let Some((recent, _)) = &state.snapshot
            && state.journal.next(recent.cursor, None) != Next::Lost
        {
            return recent.clone();
        }
        let server_time_ms = now_ms();
        // Send pending alerts to all browsers first. Otherwise an alert that only this snapshot had
        // could clear before the next update, and no message would clear it in this browser.
        state.push(|state, number| state.take_alerts(number, server_time_ms));
        let (hosts, rows) = state.fleet.snapshot(server_time_ms);
        let snapshot = ServerMessage::Snapshot(Snapshot {
            protocol: PROTOCOL,
            session: self.session.clone(),
            number: state.journal.end(),
            server_version: SERVER_VERSION.into(),
            server_time_ms,
            push_interval_ms: u64::try_from(self.push_interval.as_millis()).unwrap_or(u64::MAX),
            add_host_command: self.add_host_command.clone(),
            link: self.states.link.borrow().clone(),
            history: self.states.history.borrow().clone(),
            pipeline: *self.states.pipeline.borrow(),
            checks: state.checks,
            hosts,
            rows,
        });
        let alerts = Some(alerts::all(&state.alerts));
        let opening = Opening { text: text(&snapshot), alerts, cursor: state.journal.end() };
        state.snapshot = Some((opening.clone(), Instant::now()));
        drop(state);
        self.wake_sessions(opening.cursor);
        opening
    }
}

impl State {
    pub(super) fn drop_old_snapshot(&mut self) {
        self.snapshot.take_if(|(_, made_at)| made_at.elapsed() > MAX_AGE);
    }
}
