//! Reports ZFS pools. Any user can read their state from the kernel, and the inspector adds errors,
//! scrubs and capacity.
//!
//! No default rule applies to the column `used`, because each pool is also reported as a disk,
//! which has its own alert.

use std::time::Duration;

use resources_model::contract::{Item, ItemState, List};

use crate::lists::{
    Collector, ColumnDescription, Description, Host, ReadError, column, shell_word,
};

const KSTAT_DIR: &str = "/proc/spl/kstat/zfs";

const COLUMNS: &[ColumnDescription] = &[
    column("used", "%", "Used space, including zvols, snapshots and reservations.", 55.0..=56.0),
    column("size", "B", "Usable size, without parity.", 4e12..=4e12),
    column("free", "B", "Available space.", 1.76e12..=1.8e12),
    column("device_errors", "", "Read, write and checksum errors since `zpool clear`.", 0.0..=0.0),
    column("data_errors", "", "Data errors that could not be repaired.", 0.0..=0.0),
    column(
        "scrub_age",
        "s",
        "Time since the last complete scrub; absent before the first.",
        864_000.0..=864_000.0,
    ),
    column("progress", "%", "Progress of a running scrub or resilver.", 0.0..=0.0),
];

#[derive(Default)]
pub(super) struct Zpool {
    lacks_inspector: bool,
}

impl Collector for Zpool {
    fn describe(&self) -> Description {
        Description {
            kind: "zpool",
            title: "ZFS pools",
            item_title: "ZFS pool",
            help: "The state of each ZFS pool, from `/proc/spl/kstat/zfs`. The inspector adds all \
                   metrics, and reports a pool's errors as `NAME errors`.",
            period: Duration::from_secs(15),
            columns: COLUMNS,
            states: &[
                (
                    ItemState::Failed,
                    "it is not `ONLINE`, or was not imported after a reboot; for `NAME errors`: \
                     it has errors",
                ),
                (
                    ItemState::Warning,
                    "a cache or spare device is missing; for `NAME errors`: a reboot reset them",
                ),
                (
                    ItemState::Unknown,
                    "it is being imported or exported; for `NAME errors`: they cannot be read",
                ),
            ],
            examples: &["tank"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        let pool = item.name.strip_suffix(" errors").unwrap_or(&item.name);
        Some(format!("sudo zpool status -v {}", shell_word(pool)))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let inspected = host.inspected("zpool", self.describe().column_names());
        self.lacks_inspector = inspected == Err(ReadError::Absent);
        let (mut items, error) = match inspected {
            Ok(items) => (items, None),
            Err(error) => (Vec::new(), Some(error)),
        };
        let names = host.names(KSTAT_DIR).unwrap_or_default();
        // If this host is a system container, such as LXC, these are the outer host's pools. They
        // are skipped, because the outer host reports them itself.
        if !names.is_empty() && !host.is_system_container() {
            for name in names {
                match host.text(&format!("{KSTAT_DIR}/{name}/state")) {
                    Ok(state) => merge(&mut items, &name, &state),
                    Err(ReadError::Absent) => continue,
                    Err(_) if items.iter().any(|item| *item.name == name) => {}
                    Err(error) => items.push(error.item("zpool", &name)),
                }
                // List the errors as unknown while they cannot be read, so that their alert does
                // not end.
                let errors = Item::new(&format!("{name} errors"));
                if !self.lacks_inspector && items.iter().all(|item| item.name != errors.name) {
                    let text = match &error {
                        Some(ReadError::Failed(reason)) => reason,
                        _ => "the inspector does not report them",
                    };
                    items.push(errors.with_state(ItemState::Unknown).with_text(text));
                }
            }
        }
        if items.is_empty() { Err(error.unwrap_or(ReadError::Absent)) } else { Ok(items) }
    }

    fn annotate(&self, list: &mut List) {
        let hint = "Errors, scrubs and zvol usage need the inspector: start it with `systemctl \
                    enable --now resources-inspector`.";
        list.hint = self.lacks_inspector.then(|| hint.into());
    }
}

/// Merges the kernel's `state` of the pool `name` into the inspector's `items`. The kernel's state
/// is the more recent one.
fn merge(items: &mut Vec<Item>, name: &str, state: &str) {
    let at = items.iter().position(|item| &*item.name == name);
    let is_failed = at.is_some_and(|at| items[at].state == Some(ItemState::Failed));
    // These severities match the inspector's, so that the two can be compared. The inspector's
    // severity for a degraded pool may be higher, as it grows with each lost disk.
    let (problem, severity) = match state {
        "ONLINE" | "TRANSITIONING" | "" => (None, 0),
        "DEGRADED" => (Some("is degraded"), 2),
        _ => (Some("is unavailable"), 100),
    };
    let is_worse = at.is_some_and(|at| items[at].severity.max(2) < severity);
    let (state, text) = match state {
        _ if is_failed && !is_worse => return,
        "ONLINE" if at.is_some() => return,
        "ONLINE" => (ItemState::Ok, state.to_owned()),
        // The kernel reports this while a pool is being imported or exported.
        "TRANSITIONING" | "" => (ItemState::Unknown, state.to_owned()),
        _ => (ItemState::Failed, format!("{state}; see `zpool status`")),
    };
    let mut item = at.map_or_else(|| Item::new(name), |at| items.remove(at));
    (item.problem, item.severity) = (problem.map(Into::into), severity);
    items.insert(at.unwrap_or(items.len()), item.with_state(state).with_text(&text));
}

#[cfg(test)]
mod tests {
    use resources_model::contract::ItemState::{Failed, Ok, Unknown};

    use super::*;

    #[test]
    fn the_kernel_can_fail_a_pool_but_never_clears_the_errors_that_the_inspector_saw() {
        let (_root, mut host) = Host::with_files(&[("/proc/spl/kstat/zfs/arcstats", "")]);
        let read = |kernel: &str, host: &mut Host| {
            host.write("/proc/spl/kstat/zfs/tank/state", kernel);
            let (mut zpool, mut list) = (Zpool::default(), List::new("zpool", 1));
            let items = zpool.read(host).unwrap();
            let states: Vec<_> = items.iter().map(|item| item.state.unwrap()).collect();
            zpool.annotate(&mut list);
            (states, items[0].values.first().copied().flatten(), list.hint.is_some())
        };
        assert_eq!(read("ONLINE\n", &mut host), (vec![Ok], None, true));
        assert_eq!(read("SUSPENDED\n", &mut host), (vec![Failed], None, true));

        let mut list = Zpool::default().describe().list();
        list.every_ms = 600_000;
        for (errors, kernel, state) in
            [(Ok, "ONLINE", Ok), (Failed, "ONLINE", Ok), (Failed, "DEGRADED", Failed)]
        {
            let pool = Item::new("tank").with_state(Ok).with_value(95.0);
            list.items = vec![pool, Item::new("tank errors").with_state(errors)];
            host.write_inspection(&list);
            assert_eq!(read(kernel, &mut host), (vec![state, errors], Some(95.0), false));
        }
        host.age_inspection("zpool");
        assert_eq!(read("ONLINE", &mut host), (vec![Ok, Unknown], None, false));
        assert_eq!(read("DEGRADED", &mut host), (vec![Failed, Unknown], None, false));
    }

    #[test]
    fn a_pool_whose_state_cannot_be_read_is_unknown() {
        let (_root, mut host) = Host::with_files(&[("/proc/spl/kstat/zfs/tank/state/file", "")]);
        let item = Zpool::default().read(&mut host).unwrap().remove(0);
        assert_eq!((&*item.name, item.state), ("tank", Some(Unknown)));
    }
}
