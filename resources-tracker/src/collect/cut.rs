//! Shortens the parts of a sample that have more entries than it can carry, and counts what is left
//! out in the sample's coverage. The hub shows that count, and keeps the alerts of such entries.

use std::cmp::Reverse;

use resources_model::contract::{Coverage, Disk, Unreadable, UnreadableCode};

use super::MAX_LISTED;

/// From this usage on, in percent, a disk is listed before emptier ones.
const FILLING: u64 = 70;

/// Shortens one part of consecutive samples.
#[derive(Debug, Default)]
pub(super) struct Cut {
    /// The sorted names that the last sample kept, if it was shortened.
    kept: Vec<Box<str>>,
    pub(super) omitted: usize,
}

impl Cut {
    /// Keeps [`MAX_LISTED`] of `entries`, sorted by name. `key` gives an entry's name and urgency.
    /// The most urgent entries are kept, and then those of the last sample, so that the hub sees an
    /// entry recover. After that short names win, because generated names are long.
    pub(super) fn apply<T>(&mut self, mut entries: Vec<T>, key: fn(&T) -> (&str, u64)) -> Vec<T> {
        self.omitted = entries.len().saturating_sub(MAX_LISTED);
        let before = std::mem::take(&mut self.kept);
        if self.omitted > 0 {
            entries.sort_by_cached_key(|entry| {
                let (name, urgency) = key(entry);
                let is_new = before.binary_search_by(|kept| (**kept).cmp(name)).is_err();
                (Reverse(urgency), is_new, name.len())
            });
            entries.truncate(MAX_LISTED);
            entries.sort_by(|a, b| key(a).0.cmp(key(b).0));
            self.kept = entries.iter().map(|entry| key(entry).0.into()).collect();
        }
        entries
    }
}

/// The disk's usage of bytes or inodes in percent, or 0 while it has plenty of both.
pub(crate) fn urgency(disk: &Disk) -> u64 {
    let inodes = disk.inodes.map_or(0, |inodes| inodes.used * 100 / inodes.total.max(1));
    let percentage = inodes.max(disk.used_bytes * 100 / disk.total_bytes.max(1));
    if percentage >= FILLING { percentage } else { 0 }
}

/// Records in `sources` that `count` more entries of the sample's `field` are left out.
pub(crate) fn count_omitted(sources: &mut Vec<Unreadable>, field: &str, count: usize) {
    if count > 0 {
        let mut source = Unreadable::new(UnreadableCode::Omitted, Some(field));
        let same = sources.extract_if(.., |it| it.code == source.code && it.name == source.name);
        source.count = Some(count + same.filter_map(|it| it.count).sum::<usize>());
        sources.insert(0, source);
    }
}

/// Shortens `sources` to what a sample can carry. The sources that raise no alert go first.
pub(crate) fn fit(sources: &mut Vec<Unreadable>) {
    use UnreadableCode::{DiskDenied, Omitted, SensorFailed};

    if sources.len() > Coverage::MAX_UNREADABLE {
        sources
            .sort_by_key(|it| (it.code != Omitted, matches!(it.code, DiskDenied | SensorFailed)));
        let rest = sources.split_off(Coverage::MAX_UNREADABLE - 1);
        count_omitted(sources, "unreadable", rest.len());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_is_kept_and_stays_after_it_has_recovered() {
        let disk = |name: String, used_bytes| Disk {
            mount_point: name.into(),
            total_bytes: 100,
            used_bytes,
            inodes: None,
        };
        let mut cut = Cut::default();
        for (used, is_listed) in [(1, false), (95, true), (1, true)] {
            let mut disks: Vec<_> = (0..299).map(|n| disk(format!("/{n}"), 50)).collect();
            disks.push(disk("/var/lib/database".into(), used));
            let disks = cut.apply(disks, |it| (&it.mount_point, urgency(it)));
            assert_eq!((disks.len(), cut.omitted), (MAX_LISTED, 44));
            assert_eq!(disks.iter().any(|it| it.used_bytes == used), is_listed, "{used}");
        }
    }

    #[test]
    fn a_disk_that_hangs_is_named_before_those_without_permission() {
        let mut sources = vec![Unreadable::new(UnreadableCode::DiskDenied, Some("/a")); 20];
        sources.push(Unreadable::new(UnreadableCode::DiskHangs, Some("/z")));
        count_omitted(&mut sources, "disks", 1);
        count_omitted(&mut sources, "disks", 2);
        fit(&mut sources);
        let found: Vec<_> =
            sources.iter().map(|it| (it.name.as_deref().unwrap(), it.count)).collect();
        assert_eq!(found[..3], [("unreadable", Some(7)), ("disks", Some(3)), ("/z", None)]);
        assert_eq!(found.len(), Coverage::MAX_UNREADABLE);
    }
}
