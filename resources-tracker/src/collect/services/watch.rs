//! Runs the thread that queries systemd's units whenever systemd signals a change.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

use resources_core::service::now_ms;
use resources_model::contract::{FailedService, MAX_TIME_MS, Unreadable, UnreadableCode};

use super::dbus::{Argument, Call, Connection, Message};
use super::recovery::Recoveries;
use super::state::{Services, SystemdState, Unit};

const SYSTEMD: &str = "org.freedesktop.systemd1";
const MANAGER_PATH: &str = "/org/freedesktop/systemd1";
const MANAGER: &str = "org.freedesktop.systemd1.Manager";

/// The match rules for three signals: a property of the manager such as `NFailedUnits` has changed,
/// systemd has reloaded its unit files, or systemd is back on the bus after an upgrade.
const SIGNALS: [&str; 3] = [
    "type='signal',sender='org.freedesktop.systemd1',path='/org/freedesktop/systemd1',\
     member='PropertiesChanged'",
    "type='signal',sender='org.freedesktop.systemd1',member='Reloading'",
    "type='signal',sender='org.freedesktop.DBus',member='NameOwnerChanged',\
     arg0='org.freedesktop.systemd1'",
];

/// How long to wait before reconnecting after a failure.
const RETRY_AFTER: Duration = Duration::from_secs(30);

const STACK_BYTES: usize = 128 * 1024;

/// Starts the thread for the bus at `socket`.
pub(super) fn start(socket: PathBuf, wanted: Vec<String>) -> Services {
    let services = Services::default();
    let systemd = Arc::downgrade(&services.0);
    let thread = std::thread::Builder::new().name("services".into()).stack_size(STACK_BYTES);
    if let Err(error) = thread.spawn(move || watch_with_retries(&socket, &wanted, &systemd)) {
        report(&services, UnreadableCode::DbusFailed, &error);
    }
    services
}

fn watch_with_retries(socket: &Path, wanted: &[String], systemd: &Weak<Mutex<SystemdState>>) {
    loop {
        let (code, error) =
            match Connection::open(socket).map(|bus| watch_units(bus, wanted, systemd)) {
                Ok(Ok(())) => return,
                Ok(Err(error)) => (UnreadableCode::DbusFailed, error),
                Err(error) => (why_not_open(&error), error),
            };
        let Some(systemd) = systemd.upgrade() else { return };
        report(&Services(systemd), code, &error);
        std::thread::sleep(RETRY_AFTER);
    }
}

/// Stores the error, which the service collector then reports. It is not logged here, because
/// [`crate::lists`] logs the errors of all collectors.
fn report(services: &Services, code: UnreadableCode, error: &io::Error) {
    let (mut systemd, source) = (services.lock(), Unreadable::from(code));
    if systemd.problem.replace(code) != Some(code) {
        let is_closed = error.kind() == io::ErrorKind::UnexpectedEof;
        let error =
            if is_closed { "the bus closed the connection".into() } else { error.to_string() };
        systemd.error = Some(format!("{} ({error}); {}", source.problem(), source.remedy()));
        systemd.has_update = true;
    }
}

fn why_not_open(error: &io::Error) -> UnreadableCode {
    match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => UnreadableCode::DbusAbsent,
        io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut => UnreadableCode::DbusFailed,
        // The bus rejects our authentication, or accepts it and then closes the connection.
        _ => UnreadableCode::DbusRefused,
    }
}

/// Updates the shared state at each change, until all handles to it are dropped.
fn watch_units(
    mut bus: Connection,
    wanted: &[String],
    systemd: &Weak<Mutex<SystemdState>>,
) -> io::Result<()> {
    for signal in SIGNALS {
        bus.add_match(signal)?;
    }
    let (mut watched, mut recoveries, mut has_replied) = (Vec::new(), Recoveries::default(), false);
    loop {
        // systemd sends signals only to subscribers. Subscribing twice returns an error, which is
        // ignored.
        drop(bus.call(&manager_call("Subscribe", &[]))?);
        let units = match units(&mut bus, wanted, &mut watched, &mut recoveries)? {
            // systemd has replied before, so it has probably left the bus for an upgrade. Wait for
            // the signal that announces its return.
            Err(_) if has_replied => {
                if let Some(services) = systemd.upgrade().map(Services) {
                    services.lock().away_since.get_or_insert_with(Instant::now);
                }
                bus.wait_for_signal()?;
                continue;
            }
            units => Some(units?),
        };
        has_replied = true;
        let Some(services) = systemd.upgrade().map(Services) else { return Ok(()) };
        let mut systemd = services.lock();
        if systemd.units != units || systemd.problem.is_some() || systemd.away_since.is_some() {
            *systemd = SystemdState { units, has_update: true, ..SystemdState::default() };
        }
        drop(systemd);
        drop(services);
        bus.wait_for_signal()?;
    }
}

const fn manager_call<'a>(member: &'a str, arguments: &'a [Argument<'a>]) -> Call<'a> {
    Call { destination: SYSTEMD, path: MANAGER_PATH, interface: MANAGER, member, arguments }
}

/// Queries the units that have failed or have not recovered yet, and the `wanted` units, which the
/// operator requires to be active. `watched` holds the object paths of the units whose signals we
/// receive.
///
/// The outer error is a connection failure, and the inner one is an error reply to a query.
fn units(
    bus: &mut Connection,
    wanted: &[String],
    watched: &mut Vec<String>,
    recoveries: &mut Recoveries,
) -> io::Result<io::Result<Vec<Unit>>> {
    let by_names = |names: &[&str], bus: &mut Connection| match names {
        [] => Ok(Ok(Vec::new())),
        _ => list(bus, "ListUnitsByNames", names),
    };
    let names: Vec<&str> = wanted.iter().map(String::as_str).collect();
    // A unit may change before its match rule is in place, so repeat the query after adding a rule.
    loop {
        let replies = [
            by_names(&names, bus)?,
            by_names(&recoveries.names().collect::<Vec<_>>(), bus)?,
            list(bus, "ListUnitsFiltered", &["failed", "auto-restart", "auto-restart-queued"])?,
        ];
        let replies = match replies.into_iter().collect::<io::Result<Vec<_>>>() {
            Ok(replies) => replies,
            Err(error) => return Ok(Err(error)),
        };
        // Take the names of the wanted units from the reply, because systemd returns a unit's main
        // name even if the operator has named it by an alias.
        let wanted: Vec<String> = replies[0].iter().map(|(unit, _)| unit.name.clone()).collect();
        let (mut units, paths) = with_details(bus, replies.concat(), wanted.len())?;
        recoveries.update(&mut units, now_ms());
        // A failed unit needs no match rule of its own. When it starts again, the manager's count
        // of failed units changes, and `SIGNALS` already covers that.
        let needs_signals = |unit: &Unit| {
            wanted.contains(&unit.name)
                || (unit.active_state != "failed"
                    && recoveries.names().any(|name| name == unit.name))
        };
        let needed = units.iter().zip(paths).filter(|(unit, _)| needs_signals(unit));
        if !watch_only(bus, needed.map(|(_, path)| path).collect(), watched)? {
            units.iter_mut().for_each(|unit| unit.is_wanted = wanted.contains(&unit.name));
            units.retain(|unit| unit.is_wanted || unit.has_problem());
            return Ok(Ok(units));
        }
    }
}

fn list(
    bus: &mut Connection,
    method: &str,
    texts: &[&str],
) -> io::Result<io::Result<Vec<(Unit, String)>>> {
    match bus.call(&manager_call(method, &[Argument::Texts(texts)]))? {
        Ok(reply) => parse(&reply).map(Ok),
        Err(error) => Ok(Err(error)),
    }
}

/// Updates the match rules so that we receive the signals of exactly the units at `paths`. Returns
/// whether a rule was added.
fn watch_only(
    bus: &mut Connection,
    paths: Vec<String>,
    watched: &mut Vec<String>,
) -> io::Result<bool> {
    let rule = |path: &String| {
        format!(
            "type='signal',sender='{SYSTEMD}',path='{path}',member='PropertiesChanged',\
             arg0='{SYSTEMD}.Unit'"
        )
    };
    watched
        .iter()
        .filter(|it| !paths.contains(it))
        .try_for_each(|it| bus.remove_match(&rule(it)))?;
    let new: Vec<_> = paths.iter().filter(|path| !watched.contains(path)).map(rule).collect();
    new.iter().try_for_each(|rule| bus.add_match(rule))?;
    *watched = paths;
    Ok(!new.is_empty())
}

/// Sorts and deduplicates the `listed` units, and queries their details. Returns the units and
/// their object paths.
fn with_details(
    bus: &mut Connection,
    listed: Vec<(Unit, String)>,
    wanted_count: usize,
) -> io::Result<(Vec<Unit>, Vec<String>)> {
    // A unit may be both wanted and failed, or wanted under two of its names. The later reply wins.
    let mut unique: Vec<(Unit, String)> = Vec::new();
    for (unit, path) in listed {
        let order = FailedService::order(&unit.name);
        match unique.binary_search_by(|(other, _)| FailedService::order(&other.name).cmp(&order)) {
            Ok(at) => unique[at] = (unit, path),
            Err(at) => unique.insert(at, (unit, path)),
        }
    }
    // Instances of a template may fail by the thousand, and the details cost four calls for each.
    // So only as many units get details as a sample can report.
    for (unit, path) in unique.iter_mut().take(FailedService::MAX_COUNT + wanted_count) {
        add_details(bus, unit, path)?;
    }
    Ok(unique.into_iter().unzip())
}

/// Parses a reply with the signature `a(ssssssouso)` into units and their object paths.
fn parse(reply: &Message) -> io::Result<Vec<(Unit, String)>> {
    let mut body = reply.body();
    let mut units = Vec::new();
    let end = body.begin_structs()?;
    while body.has_struct_before(end) {
        let mut texts: [String; 7] = Default::default();
        for text in &mut texts {
            body.text()?.clone_into(text);
        }
        let [name, description, load_state, active_state, sub_state, _following, path] = texts;
        let (_job_id, job, _job_path) = (body.u32()?, body.text()?.to_owned(), body.text()?);
        let unit =
            Unit { name, description, load_state, active_state, sub_state, job, ..Unit::default() };
        units.push((unit, path));
    }
    Ok(units)
}

/// Queries when the unit entered its state, and why it failed. The unit may no longer exist.
fn add_details(bus: &mut Connection, unit: &mut Unit, path: &str) -> io::Result<()> {
    let mut get = |interface: &str, property| {
        let interface = format!("{SYSTEMD}.{interface}");
        let arguments = &[&*interface, property].map(Argument::Text);
        let interface = "org.freedesktop.DBus.Properties";
        bus.call(&Call { destination: SYSTEMD, path, interface, member: "Get", arguments })
    };
    if let Ok(reply) = get("Unit", "StateChangeTimestamp")? {
        let mut body = reply.body();
        body.signature()?;
        unit.since_ms = Some(body.u64()? / 1_000).filter(|ms| (1..=MAX_TIME_MS).contains(ms));
    }
    let kind = unit.name.rsplit('.').next().and_then(|kind| kind.split_at_checked(1));
    if let Some((first, rest)) =
        kind.filter(|_| unit.active_state == "failed" || unit.awaits_restart())
        && let Ok(reply) = get(&(first.to_ascii_uppercase() + rest), "Result")?
    {
        let mut body = reply.body();
        let result = body.signature().and_then(|_| body.text()).unwrap_or_default();
        result.clone_into(&mut unit.result);
    }
    if matches!(&*unit.result, "exit-code" | "signal" | "core-dump" | "start-limit-hit") {
        let number = |reply: io::Result<Message>| {
            let reply = reply.ok()?;
            let mut body = reply.body();
            body.signature().and_then(|_| body.u32()).ok()
        };
        unit.exit =
            number(get("Service", "ExecMainCode")?).zip(number(get("Service", "ExecMainStatus")?));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
