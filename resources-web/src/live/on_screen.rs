//! Tracks which hosts one dashboard shows, and makes the messages that only this dashboard gets:
//! the sparkline points of its visible rows, and the details of its open hosts.
//!
//! The dashboard says which hosts it shows in a `look` message. Messages to all dashboards come
//! from the shared journal instead, in which each dashboard has a cursor.

use std::collections::{BTreeSet, HashSet};
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use resources_core::service::now_ms;
use tokio::time::Instant;

use super::Live;
use super::message::{ServerMessage, text};
use crate::protocol::{Detail, Look};

/// The minimum time between applying two `look` messages. If several arrive in between, only the
/// last one is applied. Applying one is expensive: it may copy up to 41,216 sparkline points (256
/// rows of 161) under the fleet's lock.
const APPLY_EVERY: Duration = Duration::from_millis(200);

/// Points and details are normally sent when the dashboard has read the whole journal. A dashboard
/// that never gets that far is sent them at this interval.
const SEND_EVERY: Duration = Duration::from_secs(1);

/// The hosts that one dashboard shows.
#[derive(Debug)]
pub(super) struct OnScreen {
    rows: HashSet<u32>,
    /// The rows whose points the dashboard was not sent yet.
    new_rows: Vec<u32>,
    details: Vec<ShownHost>,
    /// The last `look` that was received, until it is applied.
    pending: Option<Look>,
    /// When the next `look` may be applied.
    apply_at: Instant,
    /// The dashboard's journal cursor when it was last sent these messages.
    sent_at_cursor: Option<u64>,
    sent_at: Instant,
}

/// A host that the dashboard shows in detail.
#[derive(Debug)]
struct ShownHost {
    name: Box<str>,
    sent: Sent,
}

/// What the dashboard was last sent about a host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Sent {
    Nothing,
    /// It was told that no such host is known.
    Unknown,
    /// It was sent the host's state at this revision.
    Revision(u64),
}

impl OnScreen {
    pub(super) fn new() -> Self {
        let now = Instant::now();
        Self {
            rows: HashSet::new(),
            new_rows: Vec::new(),
            details: Vec::new(),
            pending: None,
            apply_at: now,
            sent_at_cursor: None,
            sent_at: now,
        }
    }

    /// Takes a `look` from the dashboard, to be applied when it is due.
    pub(super) fn receive(&mut self, look: Look) {
        // Forget the hosts that this `look` omits now, not when it is applied. The dashboard has
        // already discarded their details, so if the next `look` names such a host again, it needs
        // everything anew.
        self.details.retain(|shown| look.detail.contains(&shown.name));
        self.pending = Some(look);
    }

    /// When the pending `look` is due; `None` without one.
    pub(super) fn apply_at(&self) -> Option<Instant> {
        self.pending.is_some().then_some(self.apply_at)
    }

    /// Applies the pending `look` if it is due, and returns the metrics that it names.
    pub(super) fn apply_pending(&mut self) -> Option<Vec<Box<str>>> {
        let mut look = self.pending.take_if(|_| Instant::now() >= self.apply_at)?;
        let metrics = std::mem::take(&mut look.metrics);
        self.apply(look);
        self.apply_at = Instant::now() + APPLY_EVERY;
        Some(metrics)
    }

    fn apply(&mut self, look: Look) {
        let rows: HashSet<u32> = look.rows.into_iter().collect();
        self.new_rows.retain(|row| rows.contains(row));
        self.new_rows.extend(rows.difference(&self.rows));
        self.rows = rows;
        let before = std::mem::take(&mut self.details);
        let sent = |name: &str| {
            let shown = before.iter().find(|shown| &*shown.name == name);
            shown.map_or(Sent::Nothing, |shown| shown.sent)
        };
        let names: BTreeSet<Box<str>> = look.detail.into_iter().collect();
        self.details =
            names.into_iter().map(|name| ShownHost { sent: sent(&name), name }).collect();
        self.sent_at_cursor = None;
    }

    /// Forgets what the dashboard was sent, because a snapshot replaced its state.
    pub(super) fn reset(&mut self) {
        self.new_rows = self.rows.iter().copied().collect();
        for shown in &mut self.details {
            shown.sent = Sent::Nothing;
        }
        self.sent_at_cursor = None;
    }

    /// The messages that are due for a dashboard at `cursor` of the journal. They may contain newer
    /// data than the journal's unread messages, but never the points of a host that the dashboard
    /// has not been told about yet.
    pub(super) fn messages(&mut self, live: &Live, cursor: u64, is_at_end: bool) -> Vec<Utf8Bytes> {
        let mut messages = Vec::new();
        let has_hosts = !self.new_rows.is_empty() || !self.details.is_empty();
        if !has_hosts
            || self.sent_at_cursor == Some(cursor)
            || !(is_at_end || self.sent_at.elapsed() >= SEND_EVERY)
        {
            return messages;
        }
        self.sent_at_cursor = Some(cursor);
        self.sent_at = Instant::now();
        let server_time_ms = now_ms();
        let hosts = live.fleet(|fleet| fleet.take_series(&mut self.new_rows, cursor));
        if !hosts.is_empty() {
            messages.push(text(&ServerMessage::Points { server_time_ms, hosts }));
        }
        for shown in &mut self.details {
            messages.extend(shown.message(live, server_time_ms));
        }
        messages
    }
}

impl ShownHost {
    /// The host's `detail` message, unless the dashboard is up to date.
    fn message(&mut self, live: &Live, server_time_ms: u64) -> Option<Utf8Bytes> {
        let revision = live.fleet(|fleet| fleet.revision_of(&self.name));
        if self.sent == revision.map_or(Sent::Unknown, Sent::Revision) {
            return None;
        }
        let known = if let Sent::Revision(known) = self.sent { Some(known) } else { None };
        let detail;
        (self.sent, detail) = match live.detail_on_screen(&self.name, known, server_time_ms) {
            Some((revision, detail)) => (Sent::Revision(revision), detail),
            None => {
                let host = self.name.clone();
                (Sent::Unknown, Detail { server_time_ms, host, ..Detail::default() })
            }
        };
        Some(text(&ServerMessage::Detail(detail)))
    }
}

#[cfg(test)]
mod tests {
    use super::{Look, OnScreen, Sent};

    #[test]
    fn a_host_is_sent_whole_after_a_skipped_look_without_it() {
        let look = || Look { detail: vec!["a".into()], ..Look::default() };
        let mut screen = OnScreen::new();
        screen.apply(look());
        screen.details[0].sent = Sent::Revision(1);
        screen.receive(look());
        assert_eq!(screen.details[0].sent, Sent::Revision(1));
        screen.receive(Look::default());
        screen.apply(look());
        assert_eq!(screen.details[0].sent, Sent::Nothing);
    }
}
