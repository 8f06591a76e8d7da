//! Sends every browser the live state of hosts and alerts: a snapshot when it connects, and then
//! the changes.
//!
//! `broadcast` serialises each change once for all browsers, and appends it to the bounded
//! `journal`. Each browser has a `session` that reads the journal at the browser's own pace.
//! `slow_browser` skips to a new snapshot when the browser falls behind, and a browser that was
//! briefly disconnected can `resume`.
//!
//! Two modules make messages for a single browser: `on_screen` sends the details of the hosts that
//! the browser shows, and `columns` sends the extra metrics that it shows for all hosts. `checks`
//! tells all browsers when a location's result for a check has changed.
//!
//! The state consists of the *fleet*, which has all hosts, and the *board*, which has the active
//! alerts and silences.

mod broadcast;
pub(crate) mod checks;
mod columns;
mod journal;
mod message;
mod on_screen;
mod resume;
pub(crate) mod session;
mod slow_browser;
mod state;

use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use resources_core::bus::{Link, LinkState};
use resources_core::service::now_ms;
use resources_history::HistoryState;
use resources_model::contract::{AnalysedSample, AnalysisMessage, HostName, List};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, SetOnce, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::alerts::Board;
use crate::checks::{LatestResults, Locations, ReportedJobs};
use crate::defaults::MAX_SEARCHES;
use crate::fleet::{Applied, Fleet, HostSnapshot, HostWithStatus, Hosts, ReceiveTime};
use crate::protocol::{
    AlertingState, Detail, HostFacts, HostState, LatestCustomMetric, Message, PROTOCOL, Pipeline,
    PipelineState, RawAnalysis, Resumed, SERVER_VERSION, Snapshot,
};
pub(crate) use columns::column_values;
use journal::Next;
pub(crate) use message::Audience;
use message::{ServerMessage, SharedMessage, text};
pub(crate) use resume::Resume;
use state::{Opening, State};

/// How many hosts are copied under one lock, which takes about a millisecond.
const HOSTS_READ: usize = 64;

/// The state that browsers see, and the messages that they are sent. All tasks of the server share
/// it.
#[derive(Debug)]
pub(crate) struct Live {
    state: Mutex<State>,
    /// A random id of this server process. A dashboard can resume only if it presents the same id.
    session: Box<str>,
    /// The minimum time between two batches of changes; zero sends each change at once.
    push_interval: Duration,
    /// The command that adds a host, which the dashboard shows.
    add_host_command: Box<str>,
    states: States,
    /// Notified when hosts or alerts changed.
    changed: Notify,
    /// Notified when a host that is not in the fleet got an alert, or is often switched off.
    alert_without_host: Notify,
    /// Notified when the board may have messages to publish.
    board_has_messages: Notify,
    /// Set once the board has the messages from before startup. Until then it may be as old as a
    /// backup.
    pub(crate) alerts_read: SetOnce<()>,
    /// Notified when the database has all changes of alerts and jobs.
    pub(crate) alerts_written: Notify,
    /// The periods for whose uptime the observer's summaries are waiting.
    pub(crate) uptime_requests: watch::Sender<Vec<[u64; 2]>>,
    /// The number of the journal's last message. A session that has read the whole journal waits
    /// for this to change.
    end: watch::Sender<u64>,
    /// The server computes the extra columns of one dashboard at a time, with a pause in between.
    /// This is when the next turn may begin. The task whose turn it is holds the lock.
    next_columns_turn: tokio::sync::Mutex<Instant>,
    /// Limits the concurrent searches over all hosts.
    searches: Arc<Semaphore>,
    /// The latest results of each check. They have their own lock, so that reading a thousand
    /// checks does not delay the updates of hosts.
    results: Mutex<LatestResults>,
}

/// The states of other components, which browsers are shown.
#[derive(Debug, Clone)]
pub(crate) struct States {
    pub(crate) link: watch::Receiver<Link>,
    pub(crate) history: watch::Receiver<HistoryState>,
    pub(crate) pipeline: watch::Receiver<Pipeline>,
}

impl Live {
    /// Starts with no hosts, and the given alerts.
    pub(crate) fn new(
        max_hosts: usize,
        push_interval: Duration,
        add_host_command: &str,
        alerts: Board,
        states: States,
    ) -> Self {
        Self {
            state: Mutex::new(State::new(max_hosts, alerts)),
            session: format!("{:016x}", fastrand::u64(..)).into(),
            push_interval,
            add_host_command: add_host_command.into(),
            states,
            changed: Notify::new(),
            alert_without_host: Notify::new(),
            board_has_messages: Notify::new(),
            alerts_read: SetOnce::new(),
            alerts_written: Notify::new(),
            uptime_requests: watch::Sender::default(),
            end: watch::Sender::new(0),
            next_columns_turn: Instant::now().into(),
            searches: Arc::new(Semaphore::new(MAX_SEARCHES)),
            results: Mutex::default(),
        }
    }

    // No code panics halfway through a change, so a poisoned lock is safe to use.
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    // Hosts

    /// Applies all samples of a message that was decoded from `body`, and returns the result for
    /// the newest. The lock is held until all are applied, so browsers never see an earlier sample
    /// as the host's latest.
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
    pub(crate) fn restore_custom_metric(&self, host: &str, metric: LatestCustomMetric) {
        self.state().fleet.restore_custom_metric(host, metric);
        self.changed.notify_one();
    }

    /// Shows a list from history, unless a newer one of its kind is known.
    pub(crate) fn restore_list(&self, host: &HostName, list: List, timestamp_ms: u64) {
        self.state().fleet.restore_list(host, list, timestamp_ms, now_ms());
        self.changed.notify_one();
    }

    /// Forgets a removed host and its samples until `until_ms`. If the host was renamed, its new
    /// name `successor` gets its lists of containers, services and other items.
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

    /// Forgets hosts from which nothing was received since `before_ms`, unless they have an active
    /// alert or are often switched off.
    fn forget_unseen_since(&self, before_ms: u64) {
        let mut state = self.state();
        let State { fleet, alerts, .. } = &mut *state;
        let forgotten = fleet.forget_unseen_since(before_ms, |host| alerts.has_alert(host));
        let hosts = fleet.len();
        drop(state);
        if forgotten > 0 {
            self.changed.notify_one();
            tracing::info!(forgotten, hosts, "forgot {forgotten} hosts that sent nothing");
        }
    }

    /// Reads the fleet.
    pub(crate) fn fleet<T>(&self, read: impl FnOnce(&Fleet) -> T) -> T {
        read(&self.state().fleet)
    }

    /// Waits for a permit to search all hosts. Hold it for as long as the search runs.
    pub(crate) async fn search_permit(&self) -> OwnedSemaphorePermit {
        Arc::clone(&self.searches).acquire_owned().await.expect("it is never closed")
    }

    /// The status of each host.
    pub(crate) fn host_states(&self, now_ms: u64) -> Vec<HostState> {
        let (is_blocked, state) = (self.blocked_reason().is_some(), self.state());
        let facts = state.fleet.facts(now_ms);
        facts
            .map(|(host, it)| state.alerts.add_facts(host, HostFacts { is_blocked, ..it }).state())
            .collect()
    }

    /// Calls `each` with every host, sorted by name, without delaying the live view.
    pub(crate) async fn each_host(&self, mut each: impl FnMut(HostSnapshot)) {
        let mut after = None;
        loop {
            let hosts: Vec<HostSnapshot> =
                self.fleet(|fleet| fleet.current_after(after.as_ref()).take(HOSTS_READ).collect());
            after = hosts.get(HOSTS_READ - 1).map(|last| last.host.clone());
            let can_receive = self.blocked_reason().is_none();
            for mut host in hosts {
                host.is_off = can_receive && self.fleet(|it| it.is_off(&host.host, now_ms()));
                host.display_name = self.fleet(|it| it.display_name(&host.host).map(Into::into));
                each(host);
            }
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
    fn detail_on_screen(
        &self,
        host: &str,
        known: Option<u64>,
        server_time_ms: u64,
    ) -> Option<(u64, Detail<RawAnalysis>)> {
        self.state().fleet.mark_shown(host, server_time_ms);
        self.detail(host, known, server_time_ms)
    }

    /// Every host, sorted by name, as the body of a response.
    pub(crate) fn hosts_json(&self) -> serde_json::Result<Vec<u8>> {
        let (can_receive, now_ms) = (self.blocked_reason().is_none(), now_ms());
        let State { fleet, alerts, .. } = &*self.state();
        let hosts = fleet.hosts().map(|host| HostWithStatus {
            host,
            display_name: fleet.display_name(host.name()),
            silent: alerts.is_offline(host.name()),
            off: can_receive && fleet.is_off(host.name(), now_ms),
            tracker: fleet.tracker(host.name()),
        });
        serde_json::to_vec(&Hosts {
            server_time_ms: now_ms,
            server_version: SERVER_VERSION,
            add_host_command: &self.add_host_command,
            hosts: hosts.collect(),
        })
    }

    // Alerts

    /// Gives access to the board, for reads and for changes that browsers need not see.
    pub(crate) fn alerts<T>(&self, read: impl FnOnce(&mut Board) -> T) -> T {
        read(&mut self.state().alerts)
    }

    /// Changes the board, and wakes the task that sends the changes to browsers.
    pub(crate) fn change_alerts(&self, change: impl FnOnce(&mut Board)) {
        let mut state = self.state();
        change(&mut state.alerts);
        let has_marked_host = state.alerts.host_settings.iter().any(|(_, it)| it.expected_offline);
        state.update_fleet_from_board();
        let has_changes = state.alerts.has_update() || state.fleet.has_changes();
        let lacks_host = state.alerts.changed_hosts().any(|host| state.lacks(host));
        if state.alerts.may_have_messages() {
            self.board_has_messages.notify_one();
        }
        drop(state);
        if has_changes {
            self.changed.notify_one();
        }
        if has_changes && lacks_host || has_marked_host {
            self.alert_without_host.notify_one();
        }
    }

    /// The hosts that have an active alert or are often switched off, but are not in the fleet.
    pub(crate) fn missing_hosts(&self) -> Vec<HostName> {
        let state = self.state();
        let kept = state.alerts.hosts().chain(state.fleet.configured());
        kept.filter(|host| state.lacks(host)).cloned().collect()
    }

    /// Resolves when [`missing_hosts`](Self::missing_hosts) may have a new entry.
    pub(crate) async fn until_host_is_missing(&self) {
        self.alert_without_host.notified().await;
    }

    /// Resolves when the board may have messages to publish.
    pub(crate) async fn until_board_has_messages(&self) {
        self.board_has_messages.notified().await;
    }

    // Checks

    /// A snapshot of all locations at `now_ms`, from which verdicts are computed without the lock.
    pub(crate) fn locations(&self, now_ms: u64) -> Locations {
        let linked_ms = self.states.link.borrow().up_since_ms();
        let (blocked_reason, state) = (self.blocked_reason(), self.state());
        let (all, quorums) = (state.fleet.locations(), state.alerts.quorums());
        let is_off = state.alerts.alerting().state == AlertingState::Off;
        let jobs = ReportedJobs {
            all: state.alerts.jobs(),
            blocked_reason: blocked_reason
                .filter(|_| linked_ms.is_none())
                .or(is_off.then_some("the observer is down")),
        };
        Locations {
            all,
            quorums,
            jobs,
            paused: Arc::clone(&state.paused_checks),
            blocked_reason,
            linked_ms: linked_ms.unwrap_or_default(),
            now_ms,
        }
    }

    /// A number that changes with the checks, their groups and their votes.
    pub(crate) fn checks_revision(&self) -> u64 {
        self.state().checks.revision
    }

    pub(crate) fn results(&self) -> MutexGuard<'_, LatestResults> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Why no sample can reach this server, if a reason is known.
    pub(crate) fn blocked_reason(&self) -> Option<&'static str> {
        if self.states.link.borrow().state != LinkState::Up {
            return Some("the hub has no connection to its broker");
        }
        let state = self.states.pipeline.borrow().state;
        matches!(state, PipelineState::NoAnalyzer | PipelineState::Stalled)
            .then_some("no analyzer of the hub works")
    }

    pub(crate) fn restore_results(&self, file: &Path) {
        checks::restore_results(&mut self.results(), file);
    }

    pub(crate) fn store_results(&self, file: &Path) {
        checks::store_results(&mut self.results(), file);
    }

    /// Runs the task that announces changed votes. Never returns.
    pub(crate) async fn watch_checks(self: Arc<Self>) {
        checks::watch(&self).await;
    }

    // Messages to browsers

    /// Runs the task that sends changes and forgets hosts, until `stop`.
    pub(crate) async fn broadcast(
        self: Arc<Self>,
        forget_after: Duration,
        stop: CancellationToken,
    ) {
        broadcast::run(&self, forget_after, stop).await;
    }

    /// Sends every browser the changes of alerts since the last call.
    fn push_alerts(&self, server_time_ms: u64) {
        self.push(|state, number| state.take_alerts(number, server_time_ms));
    }

    /// Sends every browser the changes of hosts since the last call.
    fn push_changes(&self, server_time_ms: u64) {
        self.push(|state, number| {
            let has_changes = state.fleet.has_changes();
            has_changes.then(|| Message::Changes(state.fleet.take_changes(number, server_time_ms)))
        });
    }

    /// Sends every browser the message that `make` returns, if any. `make` may change the state,
    /// and gets the message's number.
    fn push(&self, make: impl FnOnce(&mut State, u64) -> Option<ServerMessage>) {
        let end = self.state().push(make);
        if let Some(end) = end {
            self.wake_sessions(end);
        }
    }

    /// Wakes sessions that have read the whole journal, which now reaches to `end` or further.
    fn wake_sessions(&self, end: u64) {
        self.end.send_if_modified(|known| {
            let is_new = *known < end;
            *known = end.max(*known);
            is_new
        });
    }

    /// A receiver that is notified whenever all browsers are sent a message.
    pub(crate) fn changes(&self) -> watch::Receiver<u64> {
        self.end.subscribe()
    }

    /// The journal's message at `cursor`. A message older than `since` counts as lost.
    fn next(&self, cursor: u64, since: Option<Instant>) -> Next {
        self.state().journal.next(cursor, since)
    }

    /// Returns a snapshot of the whole state, for a browser that connects or has fallen behind. A
    /// snapshot that was made a moment ago is reused, if the journal still has all messages since
    /// then.
    fn snapshot(&self) -> Opening {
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
        let alerts = Some(SharedMessage::new(Message::Alerts(state.alerts.snapshot(now_ms()))));
        let opening = Opening { text: text(&snapshot), alerts, cursor: state.journal.end() };
        state.snapshot = Some((opening.clone(), Instant::now()));
        drop(state);
        self.wake_sessions(opening.cursor);
        opening
    }

    /// Continues after `last`. Returns `None` when the journal no longer has the next message, or
    /// `last` is from another run of the server.
    fn resume(&self, last: &Resume) -> Option<Opening> {
        let state = self.state();
        let cursor = last.number;
        if last.session != self.session
            || cursor > state.journal.end()
            || state.journal.next(cursor, None) == Next::Lost
        {
            return None;
        }
        let resumed = ServerMessage::Resumed(Resumed {
            protocol: PROTOCOL,
            session: self.session.clone(),
            number: cursor,
            server_time_ms: now_ms(),
            link: self.states.link.borrow().clone(),
            history: self.states.history.borrow().clone(),
            pipeline: *self.states.pipeline.borrow(),
            checks: state.checks,
        });
        Some(Opening { text: text(&resumed), alerts: None, cursor })
    }
}

#[cfg(test)]
pub(crate) mod tests;
