//! Watches one container engine on its own thread, so that a hanging engine delays no other.

use std::collections::BTreeMap;
use std::io;
use std::sync::mpsc::SyncSender;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState};
use resources_service::now_ms;

use super::api::{self, Api, Events};
use super::history::History;
use super::http::HttpResponse;
use super::logs;
use super::socket::{Activation, Socket};
use super::swarm::{self, Listing};

/// How often all containers are queried, in case an event was lost or the engine hangs.
const POLL: Duration = Duration::from_secs(60);
/// The pause before reconnecting. It is also the polling period of an engine without events.
const RETRY: Duration = Duration::from_secs(5);

/// How long Docker may take to shut down. No connection is attempted during that time, because
/// systemd's socket activation would restart Docker.
const SHUTDOWN: Duration = Duration::from_secs(120);

/// How long an engine may be unresponsive, as during its upgrade, before it counts as failed.
const GRACE_MS: u64 = 60_000;

/// How long an engine that has come back is listed as recovered.
const REMEMBERED_MS: u64 = 60 * 60_000;

/// A handle to one watched engine. Dropping it ends the engine's thread.
#[derive(Debug)]
pub(super) struct Engine {
    socket: Socket,
    known: Arc<Mutex<EngineState>>,
}

#[derive(Debug, Default)]
struct EngineState {
    /// The containers by id.
    containers: BTreeMap<String, History>,
    has_responded: bool,
    /// Why the engine does not respond, and since when.
    error: Option<(io::Error, u64)>,
    /// Whether reconnecting is suspended because the engine may be shutting down.
    may_shut_down: bool,
    /// When the engine last recovered from a failure.
    recovered_ms: Option<u64>,
}

impl Engine {
    pub(super) fn watch(
        socket: Socket,
        reads_logs: bool,
        changed: SyncSender<()>,
    ) -> io::Result<Self> {
        let known = Arc::default();
        let watcher =
            Watcher { socket: socket.clone(), known: Arc::downgrade(&known), reads_logs, changed };
        std::thread::Builder::new()
            .name(socket.engine.to_lowercase())
            .spawn(move || watcher.run())?;
        Ok(Self { socket, known })
    }

    pub(super) const fn socket(&self) -> &Socket {
        &self.socket
    }

    /// Whether the engine has neither responded nor failed yet.
    pub(super) fn is_starting(&self) -> bool {
        let known = lock(&self.known);
        !known.has_responded && known.error.is_none()
    }

    /// Whether the engine has containers; `None` if that is unknown, or if the engine is rootless.
    pub(super) fn is_in_use(&self) -> Option<bool> {
        let known = lock(&self.known);
        let is_known = self.socket.user.is_none() && known.has_responded && known.error.is_none();
        is_known.then(|| !known.containers.is_empty())
    }

    /// Lists the engine's containers, and the engine itself while it does not respond.
    /// `failed_before` has the names of the containers that were failed when the engine last
    /// responded, and so may have an active alert. It is `None` if the engine had no containers
    /// then, or is rootless.
    pub(super) fn items(&self, failed_before: Option<&[Box<str>]>, now_ms: u64) -> Listing {
        let (mut known, engine) = (lock(&self.known), self.socket.engine);
        known.containers.values_mut().for_each(|it| it.resume(failed_before.unwrap_or_default()));
        let prefix =
            self.socket.user.as_ref().map(|(_, name)| format!("{name}/")).unwrap_or_default();
        let code = self.cause_code();
        let cause = match &known.error {
            Some((error, _)) => {
                format!("{engine} does not respond on {}: {error}", self.socket.path.display())
            }
            None => format!("{engine} does not respond"),
        };
        let containers = known.containers.iter().filter_map(|(id, history)| {
            Some((
                history,
                history.item(&prefix, now_ms)?.with_fact("id", id).with_fact("engine", engine),
            ))
        });
        let Listing { items, has_loop } = swarm::join(containers.collect(), now_ms);
        let containers = items.into_iter().map(|mut item| {
            if let Some((uid, _)) = &self.socket.user {
                item = item.with_fact("uid", &uid.to_string());
            }
            if known.error.is_some() {
                item = item.with_state(ItemState::Unknown).with_cause(&code, &cause);
                item.facts.remove("health");
                item.since_ms = None;
            }
            item
        });
        let engine_item =
            self.engine_item(&known, &prefix, &cause, failed_before.is_some(), now_ms);
        let mut items: Vec<Item> = containers.chain(engine_item).collect();
        for name in failed_before.unwrap_or_default().iter().filter(|_| !known.has_responded) {
            if items.iter().all(|item| item.name != *name) {
                let item =
                    Item::new(name).with_state(ItemState::Unknown).with_fact("engine", engine);
                items.push(item.with_cause(&code, &cause));
            }
        }
        Listing { items, has_loop }
    }

    /// The cause code of this engine and its containers while it does not respond. Items with the
    /// same code raise only one alert.
    fn cause_code(&self) -> String {
        format!("engine_down:{}", self.socket.path.display())
    }

    /// The item for the engine itself. It exists only while the engine does not respond, and for a
    /// while after it has recovered.
    fn engine_item(
        &self,
        known: &EngineState,
        prefix: &str,
        cause: &str,
        was_in_use: bool,
        now_ms: u64,
    ) -> Option<Item> {
        let engine = self.socket.engine;
        let item = Item::new(&format!("{prefix}{engine} engine")).with_fact("engine", engine);
        match &known.error {
            Some((error, since_ms)) => {
                // A refused connection is only a warning if the engine had no containers, because
                // the socket may be left over from an engine that is no longer used.
                let is_unused = !was_in_use && error.kind() == io::ErrorKind::ConnectionRefused;
                let is_minor = is_unused || self.socket.user.is_some();
                let item = item.with_state(match is_minor {
                    _ if known.may_shut_down || now_ms.abs_diff(*since_ms) < GRACE_MS => {
                        ItemState::Unknown
                    }
                    true => ItemState::Warning,
                    false => ItemState::Failed,
                });
                Some(
                    item.with_problem("is not responding", 0).with_cause(&self.cause_code(), cause),
                )
            }
            None if !known.has_responded => {
                Some(item.with_state(ItemState::Unknown).with_text("is slow to respond"))
            }
            None if known.recovered_ms.is_some_and(|ms| now_ms.abs_diff(ms) < REMEMBERED_MS) => {
                Some(item.with_state(ItemState::Ok).with_text("answers again"))
            }
            None => None,
        }
    }
}

/// The thread that keeps the state of an [`Engine`] up to date.
struct Watcher {
    socket: Socket,
    known: Weak<Mutex<EngineState>>,
    reads_logs: bool,
    changed: SyncSender<()>,
}

impl Watcher {
    fn run(&self) {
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
        // Subscribe before listing the containers, so that no change in between is missed.
        let mut events = Events::open(&self.socket)?;
        let api = &mut Api::new(&self.socket);
        while self.known.strong_count() > 0 {
            self.refresh_all(api)?;
            let end = Instant::now() + POLL;
            loop {
                match events.next(end) {
                    Ok(Some(event)) => {
                        let id = &event.actor.id;
                        self.change_container(id, |history| history.record_event(&event, now_ms()));
                        self.refresh(api, id)?;
                    }
                    Ok(None) => break,
                    Err(_) => return Ok(()),
                }
            }
        }
        Ok(())
    }

    fn refresh_all(&self, api: &mut Api<'_>) -> io::Result<()> {
        let mut ids = api.ids()?;
        ids.truncate(self.socket.max_containers());
        ids.sort_unstable();
        self.change(|known| known.containers.retain(|id, _| ids.binary_search(id).is_ok()));
        ids.iter().try_for_each(|id| self.refresh(api, id))?;
        self.change(|known| {
            if let Some((_, since_ms)) = known.error.take() {
                tracing::info!("{} answers again", self.socket.path.display());
                if now_ms().abs_diff(since_ms) >= GRACE_MS {
                    known.recovered_ms = Some(now_ms());
                }
            }
            known.has_responded = true;
        });
        Ok(())
    }

    fn refresh(&self, api: &mut Api<'_>, id: &str) -> io::Result<()> {
        match api.container(id) {
            Ok(Some(container)) => {
                let (mut takes_lines, mut is_unhealthy) = (false, false);
                self.change_container(id, |history| {
                    history.update(container, now_ms());
                    takes_lines = self.reads_logs && history.takes_log_lines(now_ms());
                    is_unhealthy = history.is_unhealthy();
                });
                if takes_lines {
                    let lines = logs::read(api, id, is_unhealthy);
                    self.change_container(id, |history| history.log_lines = lines);
                }
            }
            Ok(None) => self.change(|known| drop(known.containers.remove(id))),
            // A working engine may fail for a single container, such as one with damaged storage.
            Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                self.change_container(id, History::forget_status);
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Applies `change` to a container's history. A new container beyond the limit is skipped.
    fn change_container(&self, id: &str, change: impl FnOnce(&mut History)) {
        self.change(|EngineState { containers, .. }| {
            if containers.len() < self.socket.max_containers() || containers.contains_key(id) {
                change(containers.entry(id.to_owned()).or_default());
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

fn lock(known: &Mutex<EngineState>) -> MutexGuard<'_, EngineState> {
    known.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Parses arbitrary bytes as an event and as the response about a container, for the fuzzer.
pub(crate) fn fuzz(bytes: &[u8]) -> Option<Item> {
    let mut history = History::default();
    history.record_event(&serde_json::from_slice(bytes).unwrap_or_default(), 1);
    history.update(api::content(&HttpResponse::read(bytes).ok()?).ok()??, 2);
    history.item("", 3)
}

#[cfg(test)]
mod tests;
