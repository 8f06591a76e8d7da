//! Reports the names, health, exits and restarts of Docker and Podman containers.
//!
//! Metrics are left to the tracker, which reads them from cgroups, because the engines report them
//! slowly or wrongly. [`socket`] finds the engines, [`engine`] watches each on a thread, [`api`]
//! queries it over [`http`], and [`history`] evaluates one container.

mod api;
mod engine;
mod history;
mod http;
mod logs;
mod restarts;
mod socket;
mod swarm;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState};
use resources_service::now_ms;

use self::engine::Engine;
use crate::host::Host;
use crate::job::{Job, JobError};

pub(crate) use self::engine::fuzz;
pub(crate) use self::logs::unframed;

const KIND: &str = "container";

/// How long to wait for a new engine's first response before writing a list without its containers.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// Events come in bursts, such as from `docker compose up`. All events within this time result in
/// one list.
const BURST: Duration = Duration::from_millis(500);

pub(super) struct Containers {
    engines: Vec<Engine>,
    /// The system-wide (not rootless) engines that had containers when they last responded, each
    /// with the names of its failed containers. It is stored on disk, so that an engine that does
    /// not start after a reboot is noticed.
    in_use: Option<BTreeMap<String, Vec<Box<str>>>>,
    /// The channel on which engines signal a change. One pending signal covers any number of
    /// changes.
    changed: (SyncSender<()>, Receiver<()>),
    reads_logs: bool,
    /// Whether a container is in a restart loop. A loop can end without an event, so it needs
    /// polling.
    has_loop: bool,
}

impl Containers {
    pub(super) fn new(reads_logs: bool) -> Self {
        Self {
            engines: Vec::new(),
            in_use: None,
            changed: mpsc::sync_channel(1),
            reads_logs,
            has_loop: false,
        }
    }

    fn watch_new_engines(&mut self, host: &Host) -> Result<(), JobError> {
        let in_use = self.in_use.get_or_insert_with(|| host.load(KIND).unwrap_or_default());
        let sockets = socket::find(host, &in_use.keys().cloned().collect::<Vec<_>>());
        self.engines.retain(|engine| sockets.contains(engine.socket()));
        for socket in sockets {
            if self.engines.iter().all(|engine| *engine.socket() != socket) {
                let engine = Engine::watch(socket, self.reads_logs, self.changed.0.clone());
                let failed = |error| JobError::Failed(format!("cannot start a thread: {error}"));
                self.engines.push(engine.map_err(failed)?);
            }
        }
        let end = Instant::now() + FIRST_RESPONSE_TIMEOUT;
        while self.engines.iter().any(Engine::is_starting)
            && let Some(left) = end.checked_duration_since(Instant::now())
        {
            self.changed.1.recv_timeout(left).ok();
        }
        Ok(())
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
        self.watch_new_engines(host)?;
        if self.engines.is_empty() {
            return Err(JobError::Absent);
        }
        let in_use = self.in_use.get_or_insert_default();
        let (mut items, mut has_loop) = (Vec::new(), false);
        for engine in &self.engines {
            let name = engine.socket().engine;
            let before = in_use.get(name).filter(|_| engine.socket().user.is_none());
            let listing = engine.items(before.map(Vec::as_slice), now_ms());
            has_loop |= listing.has_loop;
            let found = listing.items;
            if let Some(is_in_use) = engine.is_in_use() {
                let failed = found.iter().filter(|item| item.state == Some(ItemState::Failed));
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
        self.has_loop = has_loop;
        Ok(items)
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

/// Makes the names unique, and sorts the containers that have a state first. If containers of one
/// engine share a name, only the running or newest one is kept. If containers of different engines
/// share a name, all but the first get their engine as a prefix.
fn make_names_unique(items: &mut Vec<Item>) {
    let engine = |item: &Item| item.facts.get("engine").cloned().unwrap_or_default();
    items.sort_by_cached_key(|it| {
        (it.name.clone(), engine(it), it.state.is_none(), Reverse(it.since_ms))
    });
    items.dedup_by(|next, first| next.name == first.name && engine(next) == engine(first));
    for at in (1..items.len()).rev() {
        if items[at].name == items[at - 1].name {
            let name = format!("{}/{}", engine(&items[at]).to_lowercase(), items[at].name);
            items[at].name = Item::new(&name).name;
        }
    }
    items.sort_by_key(|item| item.state.is_none());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_engine_that_had_containers_is_reported_as_down_until_it_is_uninstalled() {
        let files = [("/container.json", r#"{"Docker": ["db"]}"#), ("/bin/dockerd", "")];
        let (_root, host) = Host::with_files(&files);
        let mut job = Containers::new(false);
        let [engine, db] = job.inspect(&host).unwrap().try_into().unwrap();
        assert_eq!(
            (&*engine.name, &*db.name, db.state),
            ("Docker engine", "db", Some(ItemState::Unknown))
        );
        let failed = job.engines[0].items(Some(&[]), now_ms() + 600_000).items.remove(0);
        assert_eq!(failed.state, Some(ItemState::Failed));
        assert_eq!(failed.cause_code().unwrap(), db.cause_code().unwrap());
        std::fs::remove_file(host.path("/bin/dockerd")).unwrap();
        assert_eq!(job.inspect(&host), Err(JobError::Absent));
    }

    #[test]
    fn a_name_belongs_to_the_running_container_and_to_the_first_engine() {
        let item = |engine, id| Item::new("web").with_fact("engine", engine).with_fact("id", id);
        let mut items = vec![
            item("Podman", "3").with_state(ItemState::Ok),
            item("Docker", "1"),
            item("Docker", "2").with_state(ItemState::Ok),
        ];
        make_names_unique(&mut items);
        let names: Vec<_> = items.iter().map(|it| (&*it.name, &*it.facts["id"])).collect();
        assert_eq!(names, [("web", "2"), ("podman/web", "3")]);
    }
}
