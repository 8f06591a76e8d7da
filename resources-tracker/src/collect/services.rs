//! Units of systemd that failed.
//!
//! A thread waits on the system's D-Bus until systemd announces a change, and then asks for the list.
//! So a sample only copies that list, which is mostly empty.

mod dbus;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use resources_core::contract::{FailedService, MAX_TIME_MS, Unreadable, UnreadableCode};

use self::dbus::{Argument, Call, Connection, Message};

const SYSTEMD: &str = "org.freedesktop.systemd1";
const MANAGER_PATH: &str = "/org/freedesktop/systemd1";
const MANAGER: &str = "org.freedesktop.systemd1.Manager";

/// The signals to wait for: `NFailedUnits` or another property of the manager changed, and systemd
/// is back on the bus after an upgrade.
const SIGNALS: [&str; 2] = [
    "type='signal',sender='org.freedesktop.systemd1',path='/org/freedesktop/systemd1',\
     member='PropertiesChanged'",
    "type='signal',sender='org.freedesktop.DBus',member='NameOwnerChanged',\
     arg0='org.freedesktop.systemd1'",
];

/// Time until the bus is tried again after a failure.
const RETRY_AFTER: Duration = Duration::from_secs(30);

/// Stack of the thread, in bytes.
const STACK_BYTES: usize = 128 * 1024;

type List = Mutex<Known>;

#[derive(Debug, Default)]
struct Known {
    failed: Vec<FailedService>,
    /// Why `failed` is not kept up to date.
    problem: Option<UnreadableCode>,
}

fn lock(list: &List) -> MutexGuard<'_, Known> {
    list.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The failed units of this machine; none where systemd does not run.
#[derive(Debug, Default)]
pub(super) struct Services(Arc<List>);

impl Services {
    pub(super) fn new(host_root: Option<&Path>) -> Self {
        let root = host_root.unwrap_or(Path::new("/"));
        // As `sd_booted` does.
        if root.join("run/systemd/system").is_dir() {
            Self::watch(root.join("run/dbus/system_bus_socket"))
        } else {
            Self::default()
        }
    }

    fn watch(socket: PathBuf) -> Self {
        let services = Self::default();
        let list = Arc::downgrade(&services.0);
        let thread = std::thread::Builder::new().name("services".into()).stack_size(STACK_BYTES);
        if let Err(error) = thread.spawn(move || keep_following(&socket, &list)) {
            tracing::warn!(%error, "failed services are not reported: no thread can be started");
            lock(&services.0).problem = Some(UnreadableCode::DbusFailed);
        }
        services
    }

    pub(super) fn read(&self) -> Vec<FailedService> {
        lock(&self.0).failed.clone()
    }

    /// Why failed units are not noticed now.
    pub(super) fn problem(&self) -> Option<UnreadableCode> {
        lock(&self.0).problem
    }
}

/// The last list stays while the bus is away: an empty one would clear alerts.
fn keep_following(socket: &Path, list: &Weak<List>) {
    loop {
        let (code, error) = match Connection::open(socket).map(|bus| follow(bus, list)) {
            Ok(Ok(())) => return,
            Ok(Err(error)) => (UnreadableCode::DbusFailed, error),
            Err(error) => (why_not_open(&error), error),
        };
        let Some(before) = list.upgrade().map(|list| lock(&list).problem.replace(code)) else {
            return;
        };
        if before != Some(code) {
            let source = Unreadable::from(code);
            tracing::warn!(%error, socket = %socket.display(), "{}; {}", source.problem(), source.remedy());
        }
        std::thread::sleep(RETRY_AFTER);
    }
}

fn why_not_open(error: &io::Error) -> UnreadableCode {
    match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => UnreadableCode::DbusAbsent,
        io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut => UnreadableCode::DbusFailed,
        // The bus rejects the login, or accepts it and then closes the connection.
        _ => UnreadableCode::DbusRefused,
    }
}

/// Updates `list` at each change, until it is dropped.
fn follow(mut bus: Connection, list: &Weak<List>) -> io::Result<()> {
    for signal in SIGNALS {
        bus.add_match(signal)?;
    }
    let mut has_answered = false;
    loop {
        // systemd sends no signals without this. It answers a second call with an error.
        drop(bus.call(&of_manager("Subscribe", &[]))?);
        let answer = bus.call(&of_manager("ListUnitsFiltered", &[Argument::Texts(&["failed"])]))?;
        // systemd leaves the bus while it is upgraded, and a signal says when it is back.
        if answer.is_err() && has_answered {
            bus.wait_for_signal()?;
            continue;
        }
        let failed = failed_units(&mut bus, &answer?)?;
        has_answered = true;
        let Some(list) = list.upgrade() else { return Ok(()) };
        *lock(&list) = Known { failed, problem: None };
        drop(list);
        bus.wait_for_signal()?;
    }
}

const fn of_manager<'a>(member: &'a str, arguments: &'a [Argument<'a>]) -> Call<'a> {
    Call { destination: SYSTEMD, path: MANAGER_PATH, interface: MANAGER, member, arguments }
}

fn failed_units(bus: &mut Connection, answer: &Message) -> io::Result<Vec<FailedService>> {
    let mut body = answer.body();
    // The signature is a(ssssssouso): name, five more texts, path, and the unit's job.
    let mut units = Vec::new();
    let end = body.begin_structs()?;
    while body.has_struct_before(end) {
        let name = body.text()?;
        (0..5).try_for_each(|_| body.text().map(drop))?;
        units.push((name, body.text()?));
        body.u32()?;
        (0..2).try_for_each(|_| body.text().map(drop))?;
    }
    units.sort_unstable_by_key(|(name, _)| FailedService::order(name));
    units.truncate(FailedService::MOST);
    let service = |(name, path): (&str, &str)| {
        Ok(FailedService { name: name.into(), since_ms: changed_ms(bus, path)? })
    };
    units.into_iter().map(service).collect()
}

/// When the unit at `path` got its state; `None` when it is gone by now.
fn changed_ms(bus: &mut Connection, path: &str) -> io::Result<Option<u64>> {
    let property = ["org.freedesktop.systemd1.Unit", "StateChangeTimestamp"].map(Argument::Text);
    let interface = "org.freedesktop.DBus.Properties";
    let call = Call { destination: SYSTEMD, path, interface, member: "Get", arguments: &property };
    let Ok(answer) = bus.call(&call)? else { return Ok(None) };
    let mut body = answer.body();
    body.signature()?;
    Ok(Some(body.u64()? / 1_000).filter(|ms| (1..=MAX_TIME_MS).contains(ms)))
}

#[cfg(test)]
mod tests;
