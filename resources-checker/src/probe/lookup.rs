//! Looks up names with the system's resolver, without a cache.
//!
//! A lookup blocks a thread and cannot be cancelled, so lookups have their own threads. In the
//! runtime's pool, hanging lookups would delay other work and the program's exit. Checks of the
//! same name share the lookup in flight, so a hanging name occupies only one thread.

use std::collections::{HashMap, VecDeque};
use std::io;
use std::net::IpAddr;
use std::sync::{Arc, Condvar, LazyLock, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use resources_model::contract::List;
use tokio::sync::oneshot;

use super::trace::{cause, failed, unknown};
use crate::outcome::Status;

/// The maximum number of names that are being looked up at once. It is high enough for the lookups
/// of all checks to hang at the same time. A check that needs a lookup beyond this limit becomes
/// unknown.
const MAX_NAMES: usize = 2 * List::MAX_CHECKS;

/// A thread exits after being idle for this long.
const IDLE_TIME: Duration = Duration::from_secs(20);

type Found = Result<Vec<IpAddr>, Status>;

/// The addresses of `name`, in the order that the system prefers.
pub(super) async fn addresses(name: &str) -> Found {
    static SYSTEM: LazyLock<Arc<Resolver>> = LazyLock::new(|| Resolver::new(resolve_with_system));
    SYSTEM.look_up(name).await
}

fn resolve_with_system(name: &str) -> Found {
    let found = resources_service::lookup::addresses(name, 0).map_err(|error| {
        // If the process has no free file descriptor, the resolver reports that the name does not
        // exist. So try to open a socket, to tell a local problem from a failed lookup.
        let spare = socket2::Socket::new(socket2::Domain::IPV4, socket2::Type::DGRAM, None);
        match spare.map_err(cause) {
            Err(local @ Status::Unknown(_)) => local,
            _ => cause_of_lookup(&error),
        }
    })?;
    Ok(found.iter().map(|address| address.ip()).collect())
}

/// Classifies a lookup error by the wording of glibc, musl or macOS, as the standard library
/// exposes no code for it.
fn cause_of_lookup(error: &io::Error) -> Status {
    let text = error.to_string();
    let says = |words: [&str; 4]| words.iter().any(|it| text.contains(it));
    if says(["not known", "No address", "does not resolve", "no usable address"]) {
        failed("name not found")
    } else {
        failed("name lookup failed")
    }
}

struct Resolver {
    resolve: Box<dyn Fn(&str) -> Found + Send + Sync>,
    state: Mutex<State>,
    has_work: Condvar,
}

#[derive(Default)]
struct State {
    in_flight: HashMap<String, Vec<oneshot::Sender<Found>>>,
    /// The names to look up. There are never more names than idle threads, so no name waits for
    /// another.
    queue: VecDeque<String>,
    idle_threads: usize,
}

impl Resolver {
    fn new(resolve: impl Fn(&str) -> Found + Send + Sync + 'static) -> Arc<Self> {
        Arc::new(Self {
            resolve: Box::new(resolve),
            state: Mutex::default(),
            has_work: Condvar::new(),
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn look_up(self: &Arc<Self>, name: &str) -> Found {
        let (sender, found) = oneshot::channel();
        self.submit(name, sender)?;
        found.await.unwrap_or_else(|_| Err(unknown("the name lookup was aborted")))
    }

    fn submit(self: &Arc<Self>, name: &str, sender: oneshot::Sender<Found>) -> Result<(), Status> {
        let mut state = self.state();
        if let Some(waiting) = state.in_flight.get_mut(name) {
            waiting.retain(|sender| !sender.is_closed());
            waiting.push(sender);
            return Ok(());
        }
        if state.in_flight.len() >= MAX_NAMES {
            return Err(unknown("too many name lookups hang on this host"));
        }
        if state.queue.len() == state.idle_threads {
            let resolver = Arc::clone(self);
            let thread = std::thread::Builder::new().name("lookup".to_owned());
            thread.spawn(move || resolver.work()).map_err(|_| {
                unknown("no thread for the name lookup; raise the checker's limit of tasks")
            })?;
            state.idle_threads += 1;
        }
        state.in_flight.insert(name.to_owned(), vec![sender]);
        state.queue.push_back(name.to_owned());
        drop(state);
        self.has_work.notify_one();
        Ok(())
    }

    fn work(&self) {
        let mut state = self.state();
        loop {
            let waited =
                self.has_work.wait_timeout_while(state, IDLE_TIME, |it| it.queue.is_empty());
            state = waited.unwrap_or_else(PoisonError::into_inner).0;
            state.idle_threads -= 1;
            let Some(name) = state.queue.pop_front() else { return };
            drop(state);
            let found = (self.resolve)(&name);
            state = self.state();
            state.idle_threads += 1;
            for sender in state.in_flight.remove(&name).unwrap_or_default() {
                sender.send(found.clone()).ok();
            }
        }
    }
}

#[cfg(test)]
mod tests;
