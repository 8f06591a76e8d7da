//! Sends every browser the live state of hosts and alerts: a snapshot when it connects, and then
//! the changes.
//!
//! `broadcast` serialises each change once for all browsers, and appends it to the bounded
//! `journal`. Each browser has a `session` that reads the journal at the browser's own pace.
//! `slow_browser` skips to a new snapshot when the browser falls behind, and a browser that was
//! briefly disconnected can `resume`.
//!
//! Two modules send messages to a single browser: `on_screen` has the details of the hosts that it
//! shows, and `columns` its chosen metrics of all hosts. `checks` announces changed votes to all.

mod alerts;
mod broadcast;
mod checks;
mod columns;
mod journal;
mod message;
mod on_screen;
mod resume;
pub(crate) mod session;
mod slow_browser;
mod snapshot;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::extract::ws::Utf8Bytes;
use bytes::Bytes;
use resources_core::bus::Link;
use resources_core::contract::{AnalysedSample, AnalysisMessage, HostName, List};
use resources_core::service::now_ms;
use resources_history::HistoryState;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::Instant;

use crate::alerts::Board;
use crate::checks::LatestResults;
use crate::defaults::MAX_SEARCHES;
use crate::fleet::{Applied, Current, Fleet, Hosts, Judged, ReceiveTime};
use crate::protocol::{CheckCounts, Detail, LatestFigure, Pipeline, RawAnalysis, SERVER_VERSION};
pub(crate) use alerts::without_causes;
pub(crate) use columns::column_values;
use journal::{Journal, Next};
pub(crate) use resume::Resume;

/// How many hosts are copied under one lock, which takes about a millisecond.
const HOSTS_READ: usize = 64;

/// The state that browsers see, and the messages that they are sent. All tasks of the server share
/// it.
#[derive(Debug)]
pub(crate) struct Live {
    state: Mutex<State>,
    /// Identifies this run of the server to dashboards that resume.
    session: Box<str>,
    /// The minimum time between two batches of changes; zero sends each change at once.
    push_interval: Duration,
    /// The command that adds a host, which the dashboard shows.
    add_host_command: Box<str>,
    states: States,
    /// Notified when hosts or alerts changed.
    changed: Notify,
    /// Notified when a host that is not in the fleet got an alert.
    alert_without_host: Notify,
    /// Notified when the board may have messages to publish.
    board_has_messages: Notify,
    /// Notified when the database has all changes of alerts and jobs.
    pub(crate) alerts_written: Notify,
    /// The end of the journal, which sessions watch once they have read all of it.
    end: watch::Sender<u64>,
    /// When the next dashboard may compute its columns. The dashboard whose turn it is holds the
    /// lock.
    next_columns_turn: tokio::sync::Mutex<Instant>,
    searches: Arc<Semaphore>,
    /// This has its own lock, so that reading a thousand checks does not delay the hosts.
    results: Mutex<LatestResults>,
}

/// The states of other components, which browsers are shown.
#[derive(Debug, Clone)]
pub(crate) struct States {
    pub(crate) link: watch::Receiver<Link>,
    pub(crate) history: watch::Receiver<HistoryState>,
    pub(crate) pipeline: watch::Receiver<Pipeline>,
}

#[derive(Debug)]
struct State {
    fleet: Fleet,
    alerts: Board,
    /// The counts that browsers were last sent.
    checks: CheckCounts,
    journal: Journal,
    snapshot: Option<(Opening, Instant)>,
}

/// The first messages to a browser, and where in the journal its session continues.
#[derive(Debug, Clone)]
struct Opening {
    text: Utf8Bytes,
    /// The message with all alerts, which follows a snapshot.
    alerts: Option<Utf8Bytes>,
    cursor: u64,
}

impl Live {
    /// Starts with no hosts, and the given alerts.
    pub(crate) fn new(
        max_hosts: usize,
        push_interval: Duration,
        add_host_command: &str,
        mut alerts: Board,
        states: States,
    ) -> Self {
        let mut fleet = Fleet::new(max_hosts);
        alerts.hosts().for_each(|host| fleet.set_silent(host, alerts.is_silent(host)));
        alerts::hand_over_reports(&mut alerts, &mut fleet);
        let (checks, journal) = (CheckCounts::default(), Journal::default());
        let state = State { fleet, alerts, checks, journal, snapshot: None };
        Self {
            state: Mutex::new(state),
            session: format!("{:016x}", fastrand::u64(..)).into(),
            push_interval,
            add_host_command: add_host_command.into(),
            states,
            changed: Notify::new(),
            alert_without_host: Notify::new(),
            board_has_messages: Notify::new(),
            alerts_written: Notify::new(),
            end: watch::Sender::new(0),
            next_columns_turn: Instant::now().into(),
            searches: Arc::new(Semaphore::new(MAX_SEARCHES)),
            results: Mutex::default(),
        }
    }

    /// Applies all samples of a message that was decoded from `body`, and returns the result for
    /// the newest. It holds the lock throughout, so browsers never see an earlier sample as the
    /// host's latest.
    pub(crate) fn apply(
        &self,
        message: &AnalysisMessage,
        body: &Bytes,
        time: ReceiveTime,
    ) -> Applied {
        let body = message.newest_body(body);
        let mut state = self.state();
        if time.read_ms.is_none() {
            state.fleet.expire_lists(now_ms());
        }
        let is_shared = state.alerts.is_name_shared(&message.newest.analysis.host);
        let apply = if is_shared { Fleet::apply_of_shared_name } else { Fleet::apply };
        for sample in &message.earlier {
            apply(&mut state.fleet, sample, &body, time);
        }
        let applied = apply(&mut state.fleet, &message.newest, &body, time);
        let has_changes = applied.has_changes() || state.fleet.has_changes();
        drop(state);
        if has_changes {
            self.changed.notify_one();
        }
        applied
    }

    /// Shows a host's last analysis from history, unless a newer one is known.
    pub(crate) fn restore(&self, sample: &AnalysedSample, body: &Bytes, received_ms: u64) {
        let mut state = self.state();
        state.fleet.expire_lists(now_ms());
        let is_applied = state.fleet.restore(sample, body, received_ms);
        drop(state);
        if is_applied {
            self.changed.notify_one();
        }
    }

    /// Shows a custom metric's last value from history, unless a newer one is known.
    pub(crate) fn restore_figure(&self, host: &str, figure: LatestFigure) {
        self.state().fleet.restore_figure(host, figure);
        self.changed.notify_one();
    }

    /// Shows a list from history, unless a newer one of its kind is known.
    pub(crate) fn restore_list(&self, host: &HostName, list: List, timestamp_ms: u64) {
        self.state().fleet.restore_list(host, list, timestamp_ms, now_ms());
        self.changed.notify_one();
    }

    /// Forgets a removed host and its samples until `until_ms`. Its `successor` gets its lists.
    pub(crate) fn remove(&self, host: &HostName, successor: Option<&HostName>, until_ms: u64) {
        let mut state = self.state();
        if let Some(successor) = successor {
            state.fleet.hand_over_lists(host, successor, until_ms);
        }
        let is_forgotten = state.fleet.remove(host, until_ms);
        let has_changes = state.fleet.has_changes();
        drop(state);
        if has_changes {
            self.changed.notify_one();
        }
        if is_forgotten {
            tracing::info!(host = %host, "forgot {host}, which was removed");
        }
    }

    /// A receiver that is notified whenever all browsers are sent a message.
    pub(crate) fn changes(&self) -> watch::Receiver<u64> {
        self.end.subscribe()
    }

    /// Reads the fleet.
    pub(crate) fn fleet<T>(&self, read: impl FnOnce(&Fleet) -> T) -> T {
        read(&self.state().fleet)
    }

    /// Waits for a permit to search all hosts. Hold it for as long as the search runs.
    pub(crate) async fn search_permit(&self) -> OwnedSemaphorePermit {
        Arc::clone(&self.searches).acquire_owned().await.expect("it is never closed")
    }

    /// Calls `each` with every host, sorted by name, without delaying the live view.
    pub(crate) async fn each_host(&self, mut each: impl FnMut(Current)) {
        let mut after = None;
        loop {
            let hosts: Vec<Current> =
                self.fleet(|fleet| fleet.current_after(after.as_ref()).take(HOSTS_READ).collect());
            after = hosts.get(HOSTS_READ - 1).map(|last| last.host.clone());
            hosts.into_iter().for_each(&mut each);
            if after.is_none() {
                return;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Everything about `host`, and its revision; `None` for an unknown host. Only the lists that
    /// changed after the revision `known` are included.
    pub(crate) fn detail(
        &self,
        host: &str,
        known: Option<u64>,
        server_time_ms: u64,
    ) -> Option<(u64, Detail<RawAnalysis>)> {
        let ((revision, mut detail), current, between) = self.fleet(|fleet| {
            let between = known.map(|known| fleet.samples_after(host, known));
            Some((fleet.detail(host, server_time_ms)?, fleet.current(host)?, between))
        })?;
        current.complete(&mut detail, known);
        let between = between.filter(|samples| !samples.is_empty());
        detail.between = between.map(|all| all.iter().map(|one| current.values_of(one)).collect());
        Some((revision, detail))
    }

    /// Like [`detail`](Self::detail), for a dashboard that keeps showing `host`. From now on the
    /// host's intermediate samples are kept.
    fn follow(
        &self,
        host: &str,
        known: Option<u64>,
        server_time_ms: u64,
    ) -> Option<(u64, Detail<RawAnalysis>)> {
        self.state().fleet.note_shown(host, server_time_ms);
        self.detail(host, known, server_time_ms)
    }

    /// The journal's message at `cursor`. A message older than `since` counts as lost.
    fn next(&self, cursor: u64, since: Option<Instant>) -> Next {
        self.state().journal.next(cursor, since)
    }

    /// Every host, sorted by name, as the body of a response.
    pub(crate) fn hosts_json(&self) -> serde_json::Result<Vec<u8>> {
        let State { fleet, alerts, .. } = &*self.state();
        let hosts = fleet.hosts().map(|host| Judged {
            host,
            display_name: fleet.display_name(host.name()),
            silent: alerts.is_silent(host.name()),
            tracker: fleet.tracker(host.name()),
        });
        serde_json::to_vec(&Hosts {
            server_time_ms: now_ms(),
            server_version: SERVER_VERSION,
            add_host_command: &self.add_host_command,
            hosts: hosts.collect(),
        })
    }

    // No code panics halfway through a change, so a poisoned lock is safe to use.
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
pub(crate) mod tests;
