//! Reports the containers of one engine. A [`watcher`] follows the engine on its own thread, so
//! that a hanging engine delays no other.

mod watcher;

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write as _};
use std::sync::mpsc::SyncSender;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use resources_model::contract::{Item, ItemState, LogLines};

use self::watcher::Watcher;
use super::api;
use super::history::History;
use super::http::HttpResponse;
use super::list::Splitter;
use super::socket::Socket;
use super::swarm::{self, Listing};
use crate::job::MAX_WITH_LOGS;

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
    /// The watched containers by id.
    containers: BTreeMap<String, History>,
    omitted: Omitted,
    has_responded: bool,
    /// Whether each container has been queried once.
    has_seen_all: bool,
    /// Why the engine does not respond, and since when.
    error: Option<(io::Error, u64)>,
    /// Whether reconnecting is suspended because the engine may be shutting down.
    may_shut_down: bool,
    /// When the engine last recovered from a failure.
    recovered_ms: Option<u64>,
}

impl EngineState {
    /// Drops the log lines of the least important containers, beyond the number that a list shows.
    fn limit_log_lines(&mut self) {
        let all = self.containers.values_mut();
        let mut logged: Vec<_> = all.filter(|history| !history.log_lines.is_empty()).collect();
        logged.sort_by_key(|history| history.rank());
        logged
            .iter_mut()
            .rev()
            .skip(MAX_WITH_LOGS)
            .for_each(|it| it.log_lines = LogLines::default());
    }
}

/// The containers that the engine has, and that are not watched.
#[derive(Debug, Default)]
struct Omitted {
    ids: BTreeSet<String>,
    /// The number of further ones, whose ids are invalid or beyond the limit.
    others: usize,
}

impl Omitted {
    fn add(&mut self, id: Option<String>, socket: &Socket) {
        match id.filter(|_| self.ids.len() < 32 * socket.max_containers()) {
            Some(id) => drop(self.ids.insert(id)),
            None => self.others += 1,
        }
    }
}

impl Engine {
    /// Starts watching. The containers that are named in `failed_before` are queried first.
    pub(super) fn watch(
        socket: Socket,
        failed_before: Vec<Box<str>>,
        reads_logs: bool,
        changed: SyncSender<()>,
    ) -> io::Result<Self> {
        let engine = Self { socket: socket.clone(), known: Arc::default() };
        let known = Arc::downgrade(&engine.known);
        let watcher = Watcher { socket, known, failed_before, reads_logs, changed };
        std::thread::Builder::new()
            .name(engine.socket.engine.to_lowercase())
            .spawn(move || watcher.run())?;
        Ok(engine)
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

    /// The number of containers that are not watched or have no name yet, and whether any of them
    /// may be running or failed.
    pub(super) fn omitted(&self) -> (usize, bool) {
        let known = lock(&self.known);
        let unnamed = known.containers.values().filter(|history| !history.has_name());
        let count = known.omitted.ids.len() + known.omitted.others + unnamed.count();
        let has_stopped = known.containers.values().any(|history| history.rank().0.is_none());
        (count, count > 0 && !(known.has_seen_all && has_stopped))
    }

    /// Lists the engine's containers, and the engine itself while it does not respond.
    /// `failed_before` has the names of the containers that were failed when the engine last
    /// responded, and so may have an active alert. It is `None` if the engine had no containers
    /// then, or is rootless.
    pub(super) fn items(&self, failed_before: Option<&[Box<str>]>, now_ms: u64) -> Listing {
        let (mut known, engine) = (lock(&self.known), self.socket.engine);
        known.containers.values_mut().for_each(|it| it.resume(failed_before.unwrap_or_default()));
        let prefix = self.socket.prefix();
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
        let engine_item = self.engine_item(&known, &cause, failed_before.is_some(), now_ms);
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
        cause: &str,
        was_in_use: bool,
        now_ms: u64,
    ) -> Option<Item> {
        let item = self.socket.item();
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

fn lock(known: &Mutex<EngineState>) -> MutexGuard<'_, EngineState> {
    known.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Parses arbitrary bytes as a list of containers, an event, and the response about a container,
/// for the fuzzer.
pub(crate) fn fuzz(bytes: &[u8]) -> Option<Item> {
    let mut history = History::default();
    let mut list = Splitter::new(|entry| history.introduce(entry.unwrap_or_default().split().1));
    list.write_all(bytes).ok()?;
    history.record_event(&serde_json::from_slice(bytes).unwrap_or_default(), 1);
    history.update(api::content(&HttpResponse::read(bytes, Vec::new()).ok()?).ok()??, 2);
    history.item("", 3)
}

#[cfg(test)]
mod tests;
