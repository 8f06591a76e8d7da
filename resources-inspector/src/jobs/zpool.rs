//! Reports the health and the capacity of ZFS pools.
//!
//! The capacity comes from `zfs`, because `zpool list` counts parity as capacity and the
//! reservations of zvols as free.

mod errors;
mod expected;
mod status;

use std::collections::BTreeMap;
use std::time::Duration;

use resources_model::contract::{Item, ItemState, MAX_INTEGER};
use resources_service::now_ms;

use self::errors::ErrorHistory;
use self::expected::{Expected, UNAVAILABLE};
use self::status::Pool;
use crate::host::Host;
use crate::job::{Job, JobError};
use crate::program::Program;
use crate::turns::{Results, Turns, all_failed};

const KIND: &str = "zpool";
/// The names of the state files for [`ErrorHistory`] and [`Expected`].
const ERROR_HISTORY: &str = "zpool-errors";
const EXPECTED: &str = "zpool-expected";

/// The timeout for `zpool` and `zfs`. It is long because they wait 10 s for `/dev/zfs` before they
/// report that it is missing.
const TIMEOUT: Duration = Duration::from_secs(20);

/// The time for the pools that failed before, which is enough for one that hangs.
const RETRY: Duration = Duration::from_secs(10);

/// The limit for the output of `zpool status`, which has a line for each disk.
const MAX_LINES: usize = 20_000;

/// When each pool was last scrubbed, in seconds since 1970. It is stored because `zpool` forgets it
/// when the next scrub or resilver starts.
type Scrubs = BTreeMap<String, u64>;

#[derive(Default)]
pub(super) struct Zpool {
    /// The pools that `zpool` last listed; `None` before the first inspection.
    listed: Option<Vec<String>>,
    scrubs: Scrubs,
    error_history: ErrorHistory,
    expected: Expected,
    status_turns: Turns,
    space_turns: Turns,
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

    fn detect(&self, host: &Host) -> Option<String> {
        match kernel_pools(host).len() {
            0 => None,
            1 => Some("1 ZFS pool".to_owned()),
            count => Some(format!("{count} ZFS pools")),
        }
    }

    fn inspect(&mut self, host: &Host) -> Result<Vec<Item>, JobError> {
        self.inspect_at(host, now_ms() / 1000)
    }
}

impl Zpool {
    fn inspect_at(&mut self, host: &Host, now_s: u64) -> Result<Vec<Item>, JobError> {
        let mut items = match self.imported(host, now_s) {
            Err(JobError::Absent) => Vec::new(),
            items => items?,
        };
        let before = self.expected.clone();
        items.extend(self.expected.update(self.listed.as_deref().unwrap_or_default(), now_s));
        if self.expected != before {
            host.store(EXPECTED, &self.expected);
        }
        if items.is_empty() { Err(JobError::Absent) } else { Ok(items) }
    }

    /// The items of the pools that are imported.
    fn imported(&mut self, host: &Host, now_s: u64) -> Result<Vec<Item>, JobError> {
        let zpool = host.program("zpool").ok_or(JobError::Absent)?;
        let is_first = self.listed.is_none();
        let names = kernel_pools(host);
        let has_pools = !self.listed.get_or_insert_default().is_empty() || !names.is_empty();
        // With zfs-fuse or OpenZFS before 0.8, the kernel lists no pools. So the first inspection
        // runs `zpool` even if there seem to be none.
        if is_first {
            self.scrubs = host.load(KIND).unwrap_or_default();
            self.error_history = host.load(ERROR_HISTORY).unwrap_or_default();
            self.expected = host.load::<Expected>(EXPECTED).unwrap_or_default().restarted(now_s);
        } else if !has_pools {
            return Err(JobError::Absent);
        }
        let results =
            self.status_turns.all(&names, RETRY, |name| query_status(&zpool, name, names.len()));
        let (pools, mut failed) = results.map_err(|reason| match has_pools {
            true => JobError::Failed(format!("{reason}; run it by hand, and see `journalctl -k`")),
            false => JobError::Absent,
        })?;
        let unread = failed.iter().map(|(name, _)| Pool { name: name.clone(), ..Pool::default() });
        let pools: Vec<Pool> = pools.into_iter().flatten().chain(unread).collect();
        let errors = self.errors(host, &pools, now_s);
        if pools.is_empty() {
            return Ok(Vec::new());
        }
        let scrub = |pool: &Pool| {
            let at_s = pool.scrubbed_s.or_else(|| self.scrubs.get(&pool.name).copied())?;
            Some((pool.name.clone(), at_s))
        };
        let scrubs: Scrubs = pools.iter().filter_map(scrub).collect();
        if scrubs != self.scrubs {
            host.store(KIND, &scrubs);
            self.scrubs = scrubs;
        }
        let (space_outputs, without_space) = self.query_space(host, &pools);
        let space_output = space_outputs.concat();
        failed.extend(without_space);
        let items = |(pool, errors): (&Pool, Item)| {
            let age_s = self.scrubs.get(&pool.name).map(|at_s| now_s.saturating_sub(*at_s));
            let mut item = item(pool, parse_space(&pool.name, &space_output), age_s);
            if let Some((_, reason)) = failed.iter().find(|(name, _)| *name == pool.name)
                && item.state <= Some(ItemState::Unknown)
            {
                item = item.with_state(ItemState::Unknown).with_text(reason);
            }
            [item, errors]
        };
        Ok(pools.iter().zip(errors).flat_map(items).collect())
    }

    /// Runs `zfs get`, and returns its lines of pool, property and bytes.
    fn query_space(&mut self, host: &Host, pools: &[Pool]) -> Results<String> {
        // Query only working pools, because a suspended pool would make `zfs` hang.
        let working = pools.iter().filter(|pool| matches!(&*pool.state, "ONLINE" | "DEGRADED"));
        let names: Vec<String> = working.map(|pool| pool.name.clone()).collect();
        let Some(zfs) = host.program("zfs").filter(|_| !names.is_empty()) else {
            return Results::default();
        };
        let results = self.space_turns.all(&names, RETRY, |only| {
            let mut arguments = vec!["get", "-Hp", "-o", "name,property,value", "used,available"];
            arguments.extend(
                names.iter().map(|it| &**it).filter(|it| only.is_none_or(|only| only == *it)),
            );
            Ok(zfs.run(&arguments, TIMEOUT)?.stdout)
        });
        results.unwrap_or_else(|reason| all_failed(&names, &reason))
    }

    /// Builds the item `NAME errors` for each of `pools`.
    fn errors(&mut self, host: &Host, pools: &[Pool], now_s: u64) -> Vec<Item> {
        let names = pools.iter().map(|pool| pool.name.clone()).collect();
        let (present, before) =
            (self.listed.replace(names).unwrap_or_default(), self.error_history.clone());
        let update =
            |pool: &Pool| self.error_history.update(pool, present.contains(&pool.name), now_s);
        let items = pools.iter().map(update).collect();
        if self.error_history != before {
            host.store(ERROR_HISTORY, &self.error_history);
        }
        items
    }
}

fn kernel_pools(host: &Host) -> Vec<String> {
    const KSTAT_DIR: &str = "/proc/spl/kstat/zfs";
    let is_pool = |name: &String| host.path(&format!("{KSTAT_DIR}/{name}/state")).exists();
    host.names(KSTAT_DIR).into_iter().filter(is_pool).collect()
}

/// Runs `zpool status` for the pool `name`, or else for all pools, of which the kernel has `count`.
fn query_status(zpool: &Program, name: Option<&str>, count: usize) -> Result<Vec<Pool>, String> {
    let output = zpool.run(&["status"].into_iter().chain(name).collect::<Vec<_>>(), TIMEOUT)?;
    if output.stdout.lines().count() > MAX_LINES {
        return Err(format!("`zpool status` printed more than {MAX_LINES} lines"));
    }
    let pools = status::parse(&output.stdout);
    let expected = if name.is_some() { 1 } else { count.max(1) };
    if pools.len() < expected && output.code != Some(0) {
        let reason = output.stderr.lines().chain(output.stdout.lines()).next();
        return Err(format!("`zpool status` failed: {}", reason.unwrap_or_default()));
    }
    Ok(pools)
}

/// Finds the used and the free bytes of `pool` in the output of `zfs get`.
fn parse_space(pool: &str, space_output: &str) -> Option<[f64; 2]> {
    let bytes = |property: &str| {
        let start = format!("{pool}\t{property}\t");
        let bytes: u64 =
            space_output.lines().find_map(|line| line.strip_prefix(&start))?.parse().ok()?;
        (bytes <= MAX_INTEGER / 2).then_some(bytes as f64)
    };
    Some([bytes("used")?, bytes("available")?])
}

fn item(pool: &Pool, space: Option<[f64; 2]>, scrub_age_s: Option<u64>) -> Item {
    let (state, text) = verdict(pool);
    let mut item = Item::new(&pool.name)
        .with_state(state)
        .with_value(space.map(|[used, free]| (used / (used + free) * 1e4).round() / 100.0))
        .with_value(space.map(|[used, free]| used + free))
        .with_value(space.map(|[_, free]| free))
        .with_value(pool.device_errors())
        .with_value(pool.data_errors)
        // Round down to whole hours. Otherwise the age would change at each inspection, and the
        // file for the tracker would be rewritten each time.
        .with_value(scrub_age_s.map(|age_s| (age_s - age_s % 3600) as f64))
        .with_value(pool.progress);
    if !pool.scan.is_empty() {
        item = item.with_fact("scan", &pool.scan);
    }
    let lost = pool.devices.iter().filter(|it| it.is_leaf && !it.works()).count() as u32;
    // Each lost disk adds two to the severity, and a running resilver subtracts one. If the
    // resilver fails, the severity rises again, which sends a new notification.
    let is_resilvering = pool.progress.is_some() && !pool.scan.starts_with("scrub");
    let severity = 2 * lost.clamp(1, 49) - u32::from(is_resilvering);
    item = match (state, &*pool.state) {
        (ItemState::Failed, "DEGRADED") => item.with_problem("is degraded", severity),
        (ItemState::Failed, _) => item.with_problem("is unavailable", UNAVAILABLE),
        (ItemState::Warning, _) => item.with_problem("has lost a cache or spare", 0),
        _ => item,
    };
    item.with_text(&text)
}

/// Decides the health of a ZFS pool: one that is not `ONLINE`, such as a degraded one, is failed.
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
        // If the pool is online, the lost device is a cache or a spare.
        "ONLINE" => ItemState::Warning,
        _ => ItemState::Failed,
    };
    (state, format!("{}; see `zpool status`", parts.join(", ")))
}

/// Parses arbitrary text as the output of `zpool status` and of `zfs get`, for the fuzzer.
pub(crate) fn fuzz(text: &str) -> Vec<Item> {
    status::parse(text)
        .iter()
        .flat_map(|pool| [item(pool, parse_space(&pool.name, text), None), errors::item(pool)])
        .collect()
}

#[cfg(test)]
mod tests;
