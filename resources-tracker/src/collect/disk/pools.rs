//! Reports each ZFS pool as one disk.
//!
//! A dataset counts only its own files as used, but the free space of the whole pool as free. So no
//! dataset reveals that zvols or snapshots are filling the pool, and in the end all datasets reach
//! 100 % together. This module therefore corrects the disks as follows:
//!
//! - The root dataset represents the pool. If it is not mounted, a disk such as `/tank (pool)` is
//!   added for as long as the inspector reports the pool. Its name begins with a slash because
//!   rules and filters accept only names that look like mount points.
//! - Other datasets keep their values, which are correct for quotas and for rules on bytes. They
//!   are omitted only while their pool is full, as their alerts would duplicate the pool's alert.
//!   The tracker cannot see which datasets have alert rules of their own. So it never omits `/` or
//!   a dataset that the operator explicitly includes, and it omits no dataset if the pool's disk is
//!   excluded.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use resources_model::contract::{Disk, Item, MAX_INTEGER};

use super::mounts::{DiskMount, Mount};
use crate::collect::is_due;
use crate::filter::NameFilter;
use crate::inspection::Inspection;

/// How often the inspector's list is read.
const PERIOD: Duration = Duration::from_secs(15);

/// The usage in percent at which the default rule raises a disk alert, allowing for rounding.
const FULL: f64 = 89.9;

/// A dataset below this percentage is always reported, however full its pool is.
const FAR_FROM_FULL: f64 = 50.0;

#[derive(Debug)]
pub(super) struct Pools {
    inspector: Option<PathBuf>,
    read: Option<Instant>,
    /// The mount point and the name of each dataset.
    datasets: Vec<(Box<str>, Box<str>)>,
    /// Pools whose root dataset is mounted, but is not selected as a disk.
    excluded: Vec<Box<str>>,
    /// Each pool as the inspector last saw it, as a disk with the pool's name. A pool stays here
    /// when the inspector dies. Otherwise its usage would be estimated from its datasets alone,
    /// which is too low, and an alert about a full pool would be cleared.
    inspected: Vec<Disk>,
    /// The names of the pools in `inspected` whose usage is up to date.
    current: Vec<Box<str>>,
}

impl Pools {
    /// `inspector` is the directory with the inspector's lists.
    pub(super) fn new(inspector: Option<PathBuf>) -> Self {
        let (datasets, excluded, inspected, current) = Default::default();
        Self { inspector, read: None, datasets, excluded, inspected, current }
    }

    /// `mounts` are the disks that were selected from `table`.
    pub(super) fn set_mounts(&mut self, mounts: &[DiskMount], table: &[Mount]) {
        let dataset = |mount: &DiskMount| Some((mount.name.clone(), mount.dataset.clone()?));
        self.datasets = mounts.iter().filter_map(dataset).collect();
        let roots = table.iter().filter_map(Mount::dataset).filter(|name| !name.contains('/'));
        let is_excluded = |root: &&str| self.datasets.iter().all(|(_, name)| **name != **root);
        self.excluded = roots.filter(is_excluded).map(Into::into).collect();
    }

    /// Corrects the ZFS datasets among `disks`. `filter` is the operator's selection of disks.
    pub(super) fn apply(&mut self, disks: &mut Vec<Disk>, filter: &NameFilter, now: Instant) {
        if is_due(self.read, now, PERIOD) {
            self.read = Some(now);
            self.take(self.inspector.as_ref().and_then(|dir| Inspection::read(dir, "zpool")));
        }
        let mut pools: Vec<&str> = Vec::new();
        let names = self.datasets.iter().map(|(_, dataset)| pool_of(dataset));
        for pool in names.chain(self.current.iter().map(|pool| &**pool)) {
            if !pools.contains(&pool) && self.excluded.iter().all(|name| **name != *pool) {
                pools.push(pool);
                self.apply_to(pool, disks, filter);
            }
        }
    }

    /// Updates `inspected` and `current` from the inspector's list of pools.
    fn take(&mut self, inspection: Option<Inspection>) {
        self.current.clear();
        let Some(inspection) = inspection else { return self.inspected.clear() };
        let Inspection { list, .. } = &inspection;
        let is_listed = |name: &str| list.items.iter().any(|item| &*item.name == name);
        self.inspected.retain(|pool| list.error.is_some() || is_listed(&pool.mount_point));
        for pool in list.items.iter().filter_map(|item| as_disk(&inspection, item)) {
            self.current.extend(list.error.is_none().then(|| pool.mount_point.clone()));
            self.inspected.retain(|other| other.mount_point != pool.mount_point);
            self.inspected.push(pool);
        }
    }

    fn apply_to(&self, pool: &str, disks: &mut Vec<Disk>, filter: &NameFilter) {
        // The indexes of the pool's datasets in `disks`, in ascending order.
        let (mut members, mut root) = (Vec::new(), None);
        for (at, disk) in disks.iter().enumerate() {
            let dataset = self.datasets.iter().find(|(name, _)| *name == disk.mount_point);
            if let Some((_, dataset)) = dataset.filter(|(_, dataset)| pool_of(dataset) == pool) {
                members.push(at);
                root = root.or((&**dataset == pool).then_some(at));
            }
        }
        let inspected = self.inspected.iter().find(|it| &*it.mount_point == pool);
        let is_current = self.current.iter().any(|name| &**name == pool);
        let mount_point = format!("/{pool} (pool)").into_boxed_str();
        // The index of the disk that represents the pool.
        let leader = match (root, inspected) {
            (Some(root), _) => {
                let free = free(&disks[root]);
                let used = match inspected {
                    Some(pool) => pool.total_bytes.saturating_sub(free).max(disks[root].used_bytes),
                    None => members.iter().map(|at| disks[*at].used_bytes).sum(),
                };
                let used = used.min(MAX_INTEGER - free);
                (disks[root].used_bytes, disks[root].total_bytes) = (used, used + free);
                root
            }
            (None, _) if !filter.admits(&mount_point) => return,
            (None, Some(whole)) if is_current => {
                disks.push(Disk { mount_point, ..whole.clone() });
                disks.len() - 1
            }
            // The root dataset is not mounted, and the inspector has no current values, so another
            // dataset must represent the pool. Datasets with a quota are ruled out, as they have
            // less free space than the pool. Of the rest, the one that uses the most is the
            // fullest.
            (None, _) => {
                let Some(max_free) = members.iter().map(|at| free(&disks[*at])).max() else {
                    return;
                };
                let sharing = members.iter().filter(|at| shares_pool_space(&disks[**at], max_free));
                let Some(at) = sharing.max_by_key(|at| disks[**at].used_bytes) else { return };
                *at
            }
        };
        if disks[leader].percentage() < FULL {
            return;
        }
        let pool_free = free(&disks[leader]);
        for at in members.into_iter().rev().filter(|at| *at != leader) {
            let name = &*disks[at].mount_point;
            let is_wanted = name == "/" || filter.includes(name);
            if !is_wanted
                && disks[at].percentage() >= FAR_FROM_FULL
                && shares_pool_space(&disks[at], pool_free)
            {
                disks.remove(at);
            }
        }
    }
}

fn as_disk(inspection: &Inspection, pool: &Item) -> Option<Disk> {
    let bytes = |column| Some((inspection.value(pool, column)? as u64).min(MAX_INTEGER));
    let total_bytes = bytes("size").filter(|size| *size > 0)?;
    let used_bytes = total_bytes.checked_sub(bytes("free")?)?;
    Some(Disk { mount_point: pool.name.clone(), total_bytes, used_bytes, inodes: None })
}

fn pool_of(dataset: &str) -> &str {
    dataset.split_once('/').map_or(dataset, |(pool, _)| pool)
}

const fn free(disk: &Disk) -> u64 {
    disk.total_bytes - disk.used_bytes
}

/// Whether `dataset` is limited by `pool_free`, the free space of its pool, rather than by a quota.
/// The two values are read at different moments, so they may differ slightly.
const fn shares_pool_space(dataset: &Disk, pool_free: u64) -> bool {
    free(dataset) + dataset.total_bytes / 100 >= pool_free
}

#[cfg(test)]
mod tests;
