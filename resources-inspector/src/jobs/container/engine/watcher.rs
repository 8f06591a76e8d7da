//! Keeps the state of one engine up to date, from its events and by polling. A slow container is
//! awaited while the others are queried, so that it delays them only briefly.

use std::collections::BTreeSet;
use std::io;
use std::sync::mpsc::SyncSender;
use std::sync::{Mutex, Weak};
use std::time::{Duration, Instant};

use resources_model::contract::List;
use resources_service::now_ms;

use super::{EngineState, GRACE_MS, Omitted, lock};
use crate::jobs::container::api::{Api, Events, PATIENCE};
use crate::jobs::container::history::History;
use crate::jobs::container::logs;
use crate::jobs::container::responses::Container;
use crate::jobs::container::socket::{Activation, Socket};

/// How often all containers are queried, in case an event was lost or the engine hangs.
const POLL: Duration = Duration::from_secs(60);
/// The pause before reconnecting. It is also the polling period of an engine without events.
const RETRY: Duration = Duration::from_secs(5);

/// How long Docker may take to shut down. No connection is attempted during that time, because
/// systemd's socket activation would restart Docker.
const SHUTDOWN: Duration = Duration::from_secs(120);

/// The thread that keeps the state of an [`Engine`](super::Engine) up to date.
pub(super) struct Watcher {
    pub(super) socket: Socket,
    pub(super) known: Weak<Mutex<EngineState>>,
    pub(super) failed_before: Vec<Box<str>>,
    pub(super) reads_logs: bool,
    pub(super) changed: SyncSender<()>,
}

impl Watcher {
    pub(super) fn run(&self) {
        while self.known.strong_count() > 0 {
            // For a socket-activated engine, `run` identifies its current invocation. If the engine
            // closes the connection, it may be shutting down, and connecting would start it again.
            // So the inner loop waits until that invocation has ended, for at most `SHUTDOWN`.
            let run = self.socket.activation().filter(|it| *it != Activation::Stopped);
            let is_closed = match self.watch() {
                Ok(()) if run.is_none() => false,
                Ok(()) => self.fail(io::Error::other("it has closed the connection")),
                Err(error) => self.fail(error),
            };
            let end = Instant::now() + SHUTDOWN;
            loop {
                let waits = is_closed
                    && run.is_some()
                    && run == self.socket.activation()
                    && Instant::now() < end;
                self.known
                    .upgrade()
                    .into_iter()
                    .for_each(|known| lock(&known).may_shut_down = waits);
                std::thread::sleep(RETRY);
                if !waits {
                    break;
                }
            }
        }
    }

    /// Records `error`. Returns whether the engine has closed the connection, as opposed to being
    /// slow.
    fn fail(&self, error: io::Error) -> bool {
        let is_closed =
            !matches!(error.kind(), io::ErrorKind::TimedOut | io::ErrorKind::WouldBlock);
        self.change(|known| {
            if known.error.is_none() {
                tracing::warn!("{} does not respond: {error}", self.socket.path.display());
            }
            let since_ms = known.error.take().map_or_else(now_ms, |(_, since_ms)| since_ms);
            known.error = Some((error, since_ms));
        });
        is_closed
    }

    /// Keeps the state up to date until the event stream ends.
    fn watch(&self) -> io::Result<()> {
        let api = &mut Api::open(&self.socket)?;
        // Subscribe before listing the containers, so that no change in between is missed.
        let events = &mut Events::open(api)?;
        while self.known.strong_count() > 0 {
            let due = self.list(api)?;
            self.refresh_all(api, events, due.into_iter())?;
            self.succeed();
            // A container that stopped long ago is queried only once, as it may have failed. Any
            // later change of it causes an event.
            let mut ids = BTreeSet::new();
            self.change(|known| {
                ids.extend(known.omitted.ids.iter().filter(|_| !known.has_seen_all).cloned());
            });
            self.refresh_all(api, events, ids.into_iter().map(|id| (id, Container::default())))?;
            self.change(|known| known.has_seen_all = true);
            if !self.follow(api, events, Instant::now() + POLL)? {
                break;
            }
        }
        Ok(())
    }

    /// Forgets the containers that the engine no longer lists, and returns those to query: the
    /// watched, the running, the formerly failed and the newest ones.
    fn list(&self, api: &mut Api<'_>) -> io::Result<Vec<(String, Container)>> {
        let (mut due, mut omitted, mut gone) = (Vec::new(), Omitted::default(), BTreeSet::new());
        self.change(|known| gone.extend(known.containers.keys().cloned()));
        api.list(|entry| {
            let Some(entry) = entry else { return omitted.add(None, &self.socket) };
            let (is_stopped, (id, listed)) = (entry.is_stopped(), entry.split());
            let has_failed =
                self.failed_before.contains(&listed.name.trim_start_matches('/').into());
            let is_wanted = !is_stopped || has_failed || due.len() < List::MAX_ITEMS;
            let is_watched = gone.remove(&id);
            if !is_watched {
                omitted.add(Some(id.clone()), &self.socket);
            }
            if is_watched || (is_wanted && due.len() < 4 * self.socket.max_containers()) {
                due.push((id, listed));
            }
        })?;
        self.change(|known| {
            known.containers.retain(|id, _| !gone.contains(id));
            known.omitted = omitted;
        });
        Ok(due)
    }

    fn succeed(&self) {
        self.change(|known| {
            if let Some((_, since_ms)) = known.error.take() {
                tracing::info!("{} answers again", self.socket.path.display());
                if now_ms().abs_diff(since_ms) >= GRACE_MS {
                    known.recovered_ms = Some(now_ms());
                }
            }
            known.has_responded = true;
        });
    }

    /// Queries the `listed` containers, and handles events in between.
    fn refresh_all(
        &self,
        api: &mut Api<'_>,
        events: &mut Events,
        listed: impl Iterator<Item = (String, Container)>,
    ) -> io::Result<()> {
        for (id, listed) in listed {
            self.refresh(api, &id, |_| {})?;
            self.change_container(&id, |history| history.introduce(listed));
            self.follow(api, events, Instant::now())?;
        }
        Ok(())
    }

    /// Handles events and late responses, at least once and until `end`. Returns whether the event
    /// stream is still open.
    fn follow(&self, api: &mut Api<'_>, events: &mut Events, end: Instant) -> io::Result<bool> {
        loop {
            let left = end.saturating_duration_since(Instant::now());
            let wait = if api.has_queries() { left.min(PATIENCE) } else { left };
            match events.next(wait) {
                Ok(Some(event)) => {
                    self.refresh(api, &event.actor.id, |it| it.record_event(&event, now_ms()))?;
                }
                Ok(None) => {}
                Err(_) if api.has_queries() => std::thread::sleep(wait),
                Err(_) => return Ok(false),
            }
            self.record_results(api)?;
            if Instant::now() >= end {
                return Ok(true);
            }
        }
    }

    /// Watches a container, applies `change` to its history, and queries it.
    fn refresh(
        &self,
        api: &mut Api<'_>,
        id: &str,
        change: impl FnOnce(&mut History),
    ) -> io::Result<()> {
        self.change(|known| {
            known.omitted.ids.remove(id);
            change(known.containers.entry(id.to_owned()).or_default());
        });
        api.query(id)?;
        self.record_results(api)
    }

    fn record_results(&self, api: &mut Api<'_>) -> io::Result<()> {
        while let Some((id, result)) = api.next_result() {
            let (mut takes_lines, mut is_unhealthy) = (false, false);
            match result {
                Ok(Some(container)) => self.change_container(&id, |history| {
                    history.update(container, now_ms());
                    takes_lines = self.reads_logs && history.takes_log_lines(now_ms());
                    is_unhealthy = history.is_unhealthy();
                }),
                Ok(None) => self.change(|known| drop(known.containers.remove(&id))),
                // A working engine may fail or hang for a single container, such as one with
                // damaged storage.
                Err(_) => {
                    api.ping()?;
                    self.change_container(&id, History::forget_status);
                }
            }
            if takes_lines {
                let lines = logs::read(api, &id, is_unhealthy);
                self.change_container(&id, |history| history.log_lines = lines);
                self.change(EngineState::limit_log_lines);
            }
        }
        Ok(())
    }

    /// Applies `change` to a watched container's history. Beyond the limit, the least important
    /// containers are then omitted.
    fn change_container(&self, id: &str, change: impl FnOnce(&mut History)) {
        self.change(|EngineState { containers, omitted, .. }| {
            if let Some(history) = containers.get_mut(id) {
                change(history);
            }
            while containers.len() > self.socket.max_containers()
                && let Some((id, _)) = containers.iter().min_by_key(|(_, it)| it.rank())
            {
                omitted.add(containers.remove_entry(&id.clone()).map(|it| it.0), &self.socket);
            }
        });
    }

    fn change(&self, change: impl FnOnce(&mut EngineState)) {
        if let Some(known) = self.known.upgrade() {
            change(&mut lock(&known));
            self.changed.try_send(()).ok();
        }
    }
}
