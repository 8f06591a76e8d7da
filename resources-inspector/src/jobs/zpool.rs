//! The health and room of ZFS pools.
//!
//! Room comes from `zfs`, as `zpool list` counts parity as room and the reservations of zvols as free.
//!
//! The errors of a pool are an item of their own. An item has one alert, and that about a single checksum
//! error lasts until `zpool clear`, so it would hide the loss of a disk.

mod status;

use std::collections::BTreeMap;
use std::time::Duration;

use resources_model::contract::{Item, ItemState, MAX_INTEGER};
use resources_service::now_ms;

use self::status::Pool;
use crate::job::{Job, JobError};
use crate::machine::Machine;

const KIND: &str = "zpool";

/// Longest run of a program. Without `/dev/zfs` they wait for 10 s before they say so.
const LIMIT: Duration = Duration::from_secs(20);

/// When each pool was last scrubbed, in seconds since 1970. `zpool` forgets it at the next scrub or resilver.
type Scrubs = BTreeMap<String, u64>;

#[derive(Default)]
pub(super) struct Zpool {
    /// Whether `zpool` last listed a pool; `None` before the first inspection.
    had_pools: Option<bool>,
    scrubs: Scrubs,
}

impl Job for Zpool {
    fn kind(&self) -> &'static str {
        KIND
    }

    fn columns(&self) -> &'static [&'static str] {
        &["used", "size", "free", "device_errors", "data_errors", "scrub_age", "progress"]
    }

    fn period(&self) -> Duration {
        Duration::from_secs(30)
    }

    fn detect(&self, machine: &Machine) -> Option<String> {
        match pools_of_kernel(machine) {
            0 => None,
            1 => Some("1 ZFS pool".to_owned()),
            count => Some(format!("{count} ZFS pools")),
        }
    }

    fn inspect(&mut self, machine: &Machine) -> Result<Vec<Item>, JobError> {
        self.inspect_at(machine, now_ms() / 1000)
    }
}

impl Zpool {
    fn inspect_at(&mut self, machine: &Machine, now_s: u64) -> Result<Vec<Item>, JobError> {
        let zpool = machine.program("zpool").ok_or(JobError::Absent)?;
        let is_first = self.had_pools.is_none();
        let has_pools = *self.had_pools.get_or_insert_default() || pools_of_kernel(machine) > 0;
        // The kernel lists no pools of zfs-fuse or of OpenZFS before 0.8, so `zpool` is asked once anyway.
        if is_first {
            self.scrubs = machine.load(KIND).unwrap_or_default();
        } else if !has_pools {
            return Err(JobError::Absent);
        }
        let pools = zpool.run(&["status"], LIMIT).and_then(|output| {
            let pools = status::parse(&output.stdout);
            if pools.is_empty() && output.code != Some(0) {
                let reason = output.stderr.lines().chain(output.stdout.lines()).next();
                return Err(format!("`zpool status` failed: {}", reason.unwrap_or_default()));
            }
            Ok(pools)
        });
        let pools = pools.map_err(|reason| match has_pools {
            true => JobError::Failed(format!("{reason}; run it by hand, and see `journalctl -k`")),
            false => JobError::Absent,
        })?;
        self.had_pools = Some(!pools.is_empty());
        if pools.is_empty() {
            return Err(JobError::Absent);
        }
        let scrub = |pool: &Pool| {
            let at_s = pool.scrubbed_s.or_else(|| self.scrubs.get(&pool.name).copied())?;
            Some((pool.name.clone(), at_s))
        };
        let scrubs: Scrubs = pools.iter().filter_map(scrub).collect();
        if scrubs != self.scrubs {
            machine.store(KIND, &scrubs);
            self.scrubs = scrubs;
        }
        let rooms = rooms(machine, &pools).map_err(JobError::Failed)?;
        let items = |pool: &Pool| {
            let age_s = self.scrubs.get(&pool.name).map(|at_s| now_s.saturating_sub(*at_s));
            items(pool, room_of(&pool.name, &rooms), age_s)
        };
        Ok(pools.iter().flat_map(items).collect())
    }
}

fn pools_of_kernel(machine: &Machine) -> usize {
    const FOLDER: &str = "/proc/spl/kstat/zfs";
    let is_pool = |name: &&String| machine.path(&format!("{FOLDER}/{name}/state")).exists();
    machine.names(FOLDER).iter().filter(is_pool).count()
}

/// Lines of pool, property and bytes.
fn rooms(machine: &Machine, pools: &[Pool]) -> Result<String, String> {
    // A suspended pool would make `zfs` hang.
    let working = pools.iter().filter(|pool| matches!(&*pool.state, "ONLINE" | "DEGRADED"));
    let names: Vec<&str> = working.map(|pool| &*pool.name).collect();
    let Some(zfs) = machine.program("zfs").filter(|_| !names.is_empty()) else {
        return Ok(String::new());
    };
    let options = ["get", "-Hp", "-o", "name,property,value", "used,available"];
    Ok(zfs.run(&[&options, &names[..]].concat(), LIMIT)?.stdout)
}

/// The bytes of `pool` that are used, and those that are free.
fn room_of(pool: &str, rooms: &str) -> Option<[f64; 2]> {
    let bytes = |property: &str| {
        let start = format!("{pool}\t{property}\t");
        let bytes: u64 = rooms.lines().find_map(|line| line.strip_prefix(&start))?.parse().ok()?;
        (bytes <= MAX_INTEGER / 2).then_some(bytes as f64)
    };
    Some([bytes("used")?, bytes("available")?])
}

/// The pool and its errors.
fn items(pool: &Pool, room: Option<[f64; 2]>, scrub_age_s: Option<u64>) -> [Item; 2] {
    let (state, text) = verdict(pool);
    let mut item = Item::new(&pool.name)
        .with_state(state)
        .with_value(room.map(|[used, free]| (used / (used + free) * 1e4).round() / 100.0))
        .with_value(room.map(|[used, free]| used + free))
        .with_value(room.map(|[_, free]| free))
        .with_value(pool.device_errors())
        .with_value(pool.data_errors)
        // In whole hours, so that a quiet pool gives the same list again.
        .with_value(scrub_age_s.map(|age_s| (age_s - age_s % 3600) as f64))
        .with_value(pool.progress);
    if !pool.scan.is_empty() {
        item = item.with_fact("scan", &pool.scan);
    }
    let lost = pool.devices.iter().filter(|it| it.is_leaf && !it.works()).count() as u32;
    item = match (state, &*pool.state) {
        (ItemState::Failed, "DEGRADED") => item.with_problem("is degraded", lost.clamp(1, 99)),
        (ItemState::Failed, _) => item.with_problem("is unavailable", 100),
        (ItemState::Warning, _) => item.with_problem("has lost a cache or spare", 0),
        _ => item,
    };
    [item.with_text(&text), errors_item(pool)]
}

fn verdict(pool: &Pool) -> (ItemState, String) {
    let mut parts = vec![pool.state.clone()];
    for device in pool.devices.iter().filter(|device| device.is_leaf && !device.works()) {
        parts.push(format!("{} is {}", device.name, device.state));
    }
    let is_whole = parts.len() == 1;
    if let Some(progress) = pool.progress {
        let work = if pool.scan.starts_with("scrub") { "scrub" } else { "resilver" };
        parts.push(format!("{work} at {progress} %"));
    }
    let state = match &*pool.state {
        "" => return (ItemState::Unknown, "`zpool status` names no state".to_owned()),
        "ONLINE" if is_whole => return (ItemState::Ok, parts.join(", ")),
        // A cache or a spare.
        "ONLINE" => ItemState::Warning,
        _ => ItemState::Failed,
    };
    (state, format!("{}; see `zpool status`", parts.join(", ")))
}

/// Errors are a failure until the operator clears them, which is how ZFS itself asks for attention.
fn errors_item(pool: &Pool) -> Item {
    let item = Item::new(&format!("{} errors", pool.name));
    let mut parts = Vec::new();
    let mut remedy = "check the disks, then run `zpool clear`";
    if let Some(count) = pool.data_errors.filter(|count| *count > 0.0) {
        parts.push(format!("{count} data {}", errors(count)));
        remedy = "`zpool status -v` names the files";
    }
    for device in &pool.devices {
        let counts = device.errors.iter().zip(["read", "write", "checksum"]);
        for (count, kind) in counts.filter(|(count, _)| **count > 0.0) {
            parts.push(format!("{} has {count} {kind} {}", device.name, errors(*count)));
        }
    }
    if !parts.is_empty() {
        let magnitude = |count: Option<f64>| Some((count? as u64).checked_ilog10()?.min(4));
        let item = match magnitude(pool.data_errors) {
            Some(magnitude) => item.with_problem("have damaged data", 5 + magnitude),
            None => {
                item.with_problem("were detected", magnitude(pool.device_errors()).unwrap_or(0))
            }
        };
        item.with_state(ItemState::Failed).with_text(&format!("{}; {remedy}", parts.join(", ")))
    } else if pool.data_errors.and(pool.device_errors()).is_some() {
        item.with_state(ItemState::Ok)
    } else {
        item.with_state(ItemState::Unknown).with_text("`zpool status` does not count them")
    }
}

fn errors(count: f64) -> &'static str {
    if count > 1.0 { "errors" } else { "error" }
}

/// Reads `text` as the output of `zpool status` and of `zfs get`.
pub(crate) fn fuzz(text: &str) -> Vec<Item> {
    status::parse(text)
        .iter()
        .flat_map(|pool| items(pool, room_of(&pool.name, text), None))
        .collect()
}

#[cfg(test)]
mod tests;
