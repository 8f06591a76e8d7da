//! Reports the processes that the kernel's OOM killer has ended.
//!
//! The kernel only exposes their count. Their names are in the kernel log, which the tracker has no
//! permission to read.

use std::collections::VecDeque;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState};

use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};

/// How long a kill counts as recent.
const RECENT: Duration = Duration::from_secs(600);
/// How long the item stays failed after a kill. This is shorter than `RECENT`, because a kill is a
/// single event and should not look like an outage of ten minutes.
pub(super) const FAILED_MS: u64 = 5 * 60_000;

const COLUMNS: &[ColumnDescription] = &[column(
    "recent",
    "",
    "Kills in the last 10 minutes, while the tracker was running.",
    0.0..=0.0,
)];

#[derive(Default)]
pub(super) struct Oom {
    /// The kernel's counter at the last reading.
    total: Option<u32>,
    /// How many kills the container collector had reported by the last reading. Its alert is more
    /// specific, so those kills raise no alert here.
    in_containers: u32,
    /// The time of each rise, the rise of `total`, and the rise of `in_containers`. There is at
    /// most one entry per reading within [`RECENT`].
    recent: VecDeque<(Instant, u32, u32)>,
    /// Since when the item has been failed; `None` while it is not.
    failed_ms: Option<u64>,
}

impl Collector for Oom {
    fn describe(&self) -> Description {
        Description {
            kind: "oom",
            title: "Out-of-memory kills",
            item_title: "Out-of-memory",
            help: "Processes that the kernel's OOM killer ended, including at a cgroup limit, \
                   from `/proc/vmstat`. A container such as LXC reports its own cgroup.",
            period: Duration::from_secs(30),
            columns: COLUMNS,
            states: &[(
                ItemState::Failed,
                "a process was killed in the last 5 minutes, and the kill is not already reported \
                 for a container",
            )],
            examples: &["kills"],
        }
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("sudo journalctl -k -g 'Killed process'".to_owned())
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let total = since_boot(host)?;
        let in_containers = host.kills_in_containers.load(Ordering::Relaxed);
        Ok(vec![self.item(total, in_containers, Instant::now())])
    }
}

/// The number of kills on this host since it booted.
pub(super) fn since_boot(host: &mut Host) -> Result<u32, ReadError> {
    let path =
        if host.is_system_container() { "/sys/fs/cgroup/memory.events" } else { "/proc/vmstat" };
    let text = host.text_kept_open(path)?;
    // Kernels before 4.13 do not count kills.
    let (_, rest) = text.split_once("\noom_kill ").ok_or(ReadError::Absent)?;
    let total = rest.lines().next().and_then(|number| number.parse().ok());
    total.ok_or_else(|| ReadError::Failed(format!("{path}: oom_kill is not a number")))
}

impl Oom {
    fn item(&mut self, total: u32, in_containers: u32, now: Instant) -> Item {
        // Ignore kills from before the first reading, as their time is unknown.
        let kills = self.total.replace(total).map_or(0, |before| total.saturating_sub(before));
        let reported =
            in_containers.wrapping_sub(std::mem::replace(&mut self.in_containers, in_containers));
        self.recent.retain(|(at, ..)| now.saturating_duration_since(*at) < RECENT);
        if kills > 0 || reported > 0 {
            self.recent.push_back((now, kills, reported));
        }
        let recent: f64 =
            self.recent.iter().fold(0.0, |sum, (_, kills, _)| sum + f64::from(*kills));
        let item =
            Item::new("kills").with_value(recent).with_fact("since_boot", &total.to_string());
        let is_fresh = self.recent.iter().any(|(at, kills, _)| {
            *kills > 0 && now.saturating_duration_since(*at) < Duration::from_millis(FAILED_MS)
        });
        if !is_fresh
            || recent <= self.recent.iter().map(|(.., reported)| f64::from(*reported)).sum()
        {
            self.failed_ms = None;
            return item.with_state(ItemState::Ok);
        }
        let processes = if recent > 1.0 { "processes were" } else { "process was" };
        let mut item = item.with_state(ItemState::Failed).with_problem("were detected", (recent as u32).max(1).ilog10().min(2)).with_text(&format!(
            "{recent} {processes} killed for lack of memory in the last 10 minutes; see `journalctl -k`"
        ));
        item.since_ms = Some(*self.failed_ms.get_or_insert_with(now_ms));
        item
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kill_fails_the_item_until_five_minutes_after_the_last_one() {
        let (mut oom, begun) = (Oom::default(), Instant::now());
        let (ok, failed) = (Some(ItemState::Ok), Some(ItemState::Failed));
        for (seconds, total, state, recent) in [
            (0, 7, ok, 0.0),
            (10, 8, failed, 1.0),
            (300, 10, failed, 3.0),
            (590, 10, failed, 3.0),
            (610, 10, ok, 2.0),
            (900, 10, ok, 0.0),
            (910, 0, ok, 0.0),
        ] {
            let item = oom.item(total, 0, begun + Duration::from_secs(seconds));
            assert_eq!((item.state, item.values[0]), (state, Some(recent)), "at {seconds} s");
            assert_eq!(item.since_ms.is_some(), state == failed);
        }
    }

    #[test]
    fn a_kill_that_a_container_reports_raises_no_second_alert() {
        let (mut oom, begun) = (Oom::default(), Instant::now());
        for (seconds, total, in_containers, is_failed) in [
            (0, 7, 0, false),
            (30, 8, 0, true),
            (60, 8, 1, false),
            (90, 9, 1, true),
            (700, 10, 2, false),
        ] {
            let item = oom.item(total, in_containers, begun + Duration::from_secs(seconds));
            assert_eq!(item.state == Some(ItemState::Failed), is_failed, "at {seconds} s");
        }
    }

    #[test]
    fn a_system_container_counts_only_its_own_kills() {
        let (_root, mut host) = Host::with_files(&[("/proc/vmstat", "a 1\noom_kill 9\nb 2\n")]);
        let total =
            |host: &mut Host| Oom::default().read(host).map(|it| it[0].facts["since_boot"].clone());
        assert_eq!(total(&mut host), Ok("9".into()));
        host.write("/sys/fs/cgroup/cgroup.events", "");
        assert_eq!(total(&mut host), Err(ReadError::Absent));
        host.write("/sys/fs/cgroup/memory.events", "oom 5\noom_kill 2\noom_group_kill 0\n");
        assert_eq!(total(&mut host), Ok("2".into()));
    }
}
