//! Changes of alerts as messages to all browsers.

use resources_core::contract::{Alert, HostName};
use resources_core::service::now_ms;

use super::message::{ServerMessage, text};
use super::{Live, State, Utf8Bytes};
use crate::alerts::Board;
use crate::fleet::Fleet;
use crate::protocol::Message;

impl Live {
    /// Gives access to the board, for reads and for changes that browsers need not see.
    pub(crate) fn alerts<T>(&self, read: impl FnOnce(&mut Board) -> T) -> T {
        read(&mut self.state().alerts)
    }

    /// Changes the board, and has the result sent to browsers.
    pub(crate) fn change_alerts(&self, change: impl FnOnce(&mut Board)) {
        let mut state = self.state();
        change(&mut state.alerts);
        let State { fleet, alerts, .. } = &mut *state;
        alerts.changed_hosts().for_each(|host| fleet.set_silent(host, alerts.is_silent(host)));
        hand_over_reports(alerts, fleet);
        let has_changes = alerts.has_update() || fleet.has_changes();
        let lacks_host = state.alerts.changed_hosts().any(|host| state.lacks(host));
        if state.alerts.may_have_messages() {
            self.board_has_messages.notify_one();
        }
        drop(state);
        if has_changes {
            self.changed.notify_one();
        }
        if has_changes && lacks_host {
            self.alert_without_host.notify_one();
        }
    }

    /// The hosts that have an active alert, but are not in the fleet.
    pub(crate) fn missing_hosts(&self) -> Vec<HostName> {
        let state = self.state();
        state.alerts.hosts().filter(|host| state.lacks(host)).cloned().collect()
    }

    /// Resolves when [`missing_hosts`](Self::missing_hosts) may have a new entry.
    pub(crate) async fn host_is_missing(&self) {
        self.alert_without_host.notified().await;
    }

    /// Resolves when the board may have messages to publish.
    pub(crate) async fn until_board_has_messages(&self) {
        self.board_has_messages.notified().await;
    }

    /// Sends every browser the changes of alerts since the last call.
    pub(super) fn push_alerts(&self, server_time_ms: u64) {
        self.push(|state, number| state.take_alerts(number, server_time_ms));
    }
}

impl State {
    fn lacks(&self, host: &HostName) -> bool {
        let name = host.as_str();
        !Alert::is_reserved_host(name) && !self.fleet.has(name) && self.alerts.has_alert(host)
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
}

/// Moves the dismissed items and display names of the observer's last reports from `board` to
/// `fleet`.
pub(super) fn hand_over_reports(board: &mut Board, fleet: &mut Fleet) {
    board.dismissed.drain(..).for_each(|(host, items)| fleet.dismiss(&host, items));
    board.display_names.drain(..).for_each(|(host, name)| fleet.set_display_name(host, name));
}

/// The message with all alerts, which follows a snapshot.
pub(super) fn all(board: &Board) -> Utf8Bytes {
    text(&ServerMessage::Alerts(board.snapshot(now_ms())))
}

/// A message to all browsers for a visitor who is no admin: without why notifications failed.
pub(crate) fn without_causes(message: Utf8Bytes, is_link: bool) -> Utf8Bytes {
    if !message.starts_with(r#"{"type":"alerts""#) {
        return message;
    }
    let Ok(Message::<()>::Alerts(mut alerts)) = serde_json::from_str(&message) else {
        // The server wrote it, so this does not happen; the causes must not pass even then.
        return text(&ServerMessage::Heartbeat { server_time_ms: now_ms() });
    };
    alerts.hide_causes(is_link);
    text(&ServerMessage::Alerts(alerts))
}

#[cfg(test)]
mod tests;
