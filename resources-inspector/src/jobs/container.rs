//! Reports the names, health, exits and restarts of Docker and Podman containers.
//!
//! Metrics are left to the tracker, which reads them from cgroups, because the engines report them
//! slowly or wrongly. [`socket`] finds the engines, [`engine`] watches each on a thread, [`api`]
//! queries it over [`http`], and [`history`] evaluates one container.

mod api;
mod engine;
mod history;
mod http;
mod list;
mod logs;
mod responses;
mod restarts;
mod socket;
mod swarm;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState};
use resources_service::now_ms;

use self::engine::Engine;
use self::socket::Socket;
use crate::host::Host;
use crate::job::{Job, JobError};

pub(crate) use self::engine::fuzz;
pub(crate) use self::logs::unframed;

const KIND: &str = "container";

/// The maximum number of watched engines, beyond which no rootless one is added. Each takes a
/// thread.
const MAX_ENGINES: usize = 32;

/// How long to wait for a new engine's first response before writing a list without its containers.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// Events come in bursts, such as from `docker compose up`. All events within this time result in
/// one list.
const BURST: Duration = Duration::from_millis(500);

type InUse = BTreeMap<String, Vec<Box<str>>>;

pub(super) struct Containers {
    engines: Vec<Engine>,
    /// The system-wide (not rootless) engines that had containers when they last responded, each
    /// with the names of its failed containers. It is stored on disk, so that an engine that does
    /// not start after a reboot is noticed.
    in_use: Option<InUse>,
    /// The channel on which engines signal a change. One pending signal covers any number of
    /// changes.
    changed: (SyncSender<()>, Receiver<()>),
    reads_logs: bool,
    /// Whether a container is in a restart loop. A loop can end without an event, so it needs
    /// polling.
    has_loop: bool,
    omitted: usize,
}

impl Containers {
    pub(super) fn new(reads_logs: bool) -> Self {
        Self {
            engines: Vec::new(),
            in_use: None,
            changed: mpsc::sync_channel(1),
            reads_logs,
            has_loop: false,
            omitted: 0,
        }
    }

    /// Returns an item for each engine that cannot be watched.
    fn watch_new_engines(&mut self, host: &Host) -> Vec<Item> {
        let in_use = self.in_use.get_or_insert_with(|| host.load(KIND).unwrap_or_default());
        let sockets = socket::find(host, &in_use.keys().cloned().collect::<Vec<_>>());
        self.engines.retain(|engine| sockets.contains(engine.socket()));
        let mut unwatched = Vec::new();
        for socket in sockets {
            if self.engines.iter().any(|engine| *engine.socket() == socket) {
                continue;
            }
            let item = socket.item().with_state(ItemState::Unknown);
            if socket.user.is_some() && self.engines.len() >= MAX_ENGINES {
                let text = format!("is not watched, as the limit is {MAX_ENGINES} engines");
                unwatched.push(item.with_text(&text));
                continue;
            }
            let failed = failed_before(in_use, &socket).cloned().unwrap_or_default();
            match Engine::watch(socket, failed, self.reads_logs, self.changed.0.clone()) {
                Ok(engine) => self.engines.push(engine),
                Err(error) => unwatched.push(item.with_text(&format!("is not watched: {error}"))),
            }
        }
        let end = Instant::now() + FIRST_RESPONSE_TIMEOUT;
        while self.engines.iter().any(Engine::is_starting)
            && let Some(left) = end.checked_duration_since(Instant::now())
        {
            self.changed.1.recv_timeout(left).ok();
        }
        unwatched
    }
}

impl Job for Containers {
    fn kind(&self) -> &'static str {
        KIND
    }

    fn columns(&self) -> &'static [&'static str] {
        history::COLUMNS
    }

    fn period(&self) -> Duration {
        Duration::from_secs(10)
    }

    fn detect(&self, host: &Host) -> Option<String> {
        let sockets = socket::find(host, &[]);
        let is_there = |name: &&str| {
            sockets.iter().any(|socket| socket.engine == *name) || socket::is_installed(host, name)
        };
        let names: Vec<&str> = ["Docker", "Podman"].into_iter().filter(is_there).collect();
        (!names.is_empty()).then(|| names.join(", "))
    }

    fn inspect(&mut self, host: &Host) -> Result<Vec<Item>, JobError> {
        let mut items = self.watch_new_engines(host);
        if self.engines.is_empty() && items.is_empty() {
            return Err(JobError::Absent);
        }
        let in_use = self.in_use.get_or_insert_default();
        // The containers of an engine that is not watched cannot be counted, so it counts as one.
        (self.omitted, self.has_loop) = (items.len(), false);
        let mut omits_running = !items.is_empty();
        for engine in &self.engines {
            let name = engine.socket().engine;
            let before = failed_before(in_use, engine.socket());
            // Ask first, as the engine may add omitted containers at any moment.
            let (omitted, may_run) = engine.omitted();
            let listing = engine.items(before.map(Vec::as_slice), now_ms());
            self.has_loop |= listing.has_loop;
            self.omitted += omitted;
            omits_running |= may_run;
            let found = listing.items;
            if let Some(is_in_use) = engine.is_in_use() {
                let failed = found.iter().filter(|item| match item.state {
                    Some(ItemState::Unknown) => before.is_some_and(|it| it.contains(&item.name)),
                    state => state == Some(ItemState::Failed),
                });
                let failed = is_in_use.then(|| failed.map(|item| item.name.clone()).collect());
                if failed.as_ref() != before {
                    in_use.remove(name);
                    in_use.extend(failed.map(|failed| (name.to_owned(), failed)));
                    host.store(KIND, in_use);
                }
            }
            items.extend(found);
        }
        make_names_unique(&mut items);
        // A list that has a stopped container tells the hub that no running one is omitted.
        self.omitted += items.extract_if(.., |item| omits_running && item.state.is_none()).count();
        // If the list is cut, the containers that stopped first are omitted first.
        let stopped_ms = |item: &Item| Reverse(item.since_ms.unwrap_or(u64::MAX));
        items.sort_by_key(|item| item.state.is_none().then(|| stopped_ms(item)));
        Ok(items)
    }

    fn omitted(&self) -> usize {
        self.omitted
    }

    fn wait(&mut self) {
        let pause =
            if self.has_loop { Duration::from_millis(restarts::STEADY_MS) } else { self.period() };
        if self.changed.1.recv_timeout(pause).is_ok() {
            std::thread::sleep(BURST);
            self.changed.1.try_recv().ok();
        }
    }
}

/// The failed containers that are stored for the engine at `socket`.
fn failed_before<'a>(in_use: &'a InUse, socket: &Socket) -> Option<&'a Vec<Box<str>>> {
    in_use.get(socket.engine).filter(|_| socket.user.is_none())
}

/// Makes the names unique. If containers of different engines share a name, all but the first get
/// their engine as a prefix. If that does not help, they get their id as a suffix.
fn make_names_unique(items: &mut [Item]) {
    let fact = |item: &Item, name| item.facts.get(name).cloned().unwrap_or_default();
    items.sort_by_cached_key(|it| {
        (it.name.clone(), fact(it, "engine"), it.state.is_none(), fact(it, "id"))
    });
    let mut names: BTreeSet<_> = items.iter().map(|item| item.name.clone()).collect();
    for at in (1..items.len()).rev() {
        let (item, engine) = (&items[at], fact(&items[at], "engine"));
        if item.name == items[at - 1].name {
            let prefixed = Item::new(&format!("{}/{}", engine.to_lowercase(), item.name)).name;
            let helps = engine != fact(&items[at - 1], "engine") && names.insert(prefixed.clone());
            let suffixed = format!("{:.240}.{:.12}", item.name, fact(item, "id"));
            items[at].name = if helps { prefixed } else { suffixed.into() };
        }
    }
}

#[cfg(test)]
mod tests;
