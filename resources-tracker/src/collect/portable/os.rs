//! Interprets the values of sysinfo, whose meaning differs between operating systems. These rules
//! do no I/O, so the rules for all systems are tested on every system.

use resources_model::contract::Memory;

use crate::collect::{MemoryUse, usage};

/// The operating systems whose values need different treatment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Os {
    Mac,
    Windows,
    /// Linux and the other kinds of Unix.
    Other,
}

/// Main memory as sysinfo gives it, in bytes.
#[derive(Debug, Clone, Copy)]
pub(super) struct Ram {
    pub(super) total: u64,
    pub(super) used: u64,
    pub(super) available: u64,
    pub(super) free: u64,
}

impl Os {
    pub(super) const THIS: Self = if cfg!(target_os = "macos") {
        Self::Mac
    } else if cfg!(windows) {
        Self::Windows
    } else {
        Self::Other
    };

    /// Derives the usage of main memory and swap. `swap` returns the total and the free bytes of
    /// swap.
    pub(super) fn memory(self, ram: Ram, swap: impl FnOnce() -> [u64; 2]) -> MemoryUse {
        let available = match self {
            // On macOS, `available` includes pages that programs are actively using, so derive the
            // value from `used` instead.
            Self::Mac => ram.total.saturating_sub(ram.used),
            Self::Windows | Self::Other => ram.available,
        };
        let main = usage(ram.total, available).map(|usage| Memory {
            total_bytes: usage.total_bytes,
            used_bytes: usage.used_bytes,
            cached_bytes: None,
            // On Windows, `free` includes the cache, so it is not reported.
            free_bytes: (self != Self::Windows).then_some(ram.free.min(ram.total)),
        });
        let swap = match self {
            // Swap is not reported on these systems. macOS adds a swap file whenever the last one
            // fills, so its swap is always nearly full. On Windows, sysinfo reports the commit
            // charge beyond main memory, not the usage of the page file.
            Self::Mac | Self::Windows => None,
            Self::Other => {
                let [total, free] = swap();
                usage(total, free)
            }
        };
        MemoryUse { main, swap }
    }

    /// Whether `percentage` proves that the system measures CPU usage. If its performance counter
    /// is missing, Windows always reports exactly 0.
    pub(super) fn counts_cpu(self, percentage: f32) -> bool {
        self != Self::Windows || percentage != 0.0
    }

    /// Returns `None` on Windows, which has no load average. sysinfo reports zeros there.
    pub(super) fn load(self, average: [f64; 3]) -> Option<[f64; 3]> {
        (self != Self::Windows).then_some(average)
    }

    /// Whether a volume is reported.
    pub(super) fn is_disk(self, mount_point: &str, file_system: &str, is_read_only: bool) -> bool {
        match self {
            // On macOS `/` is read-only, but has the size and the free space of its APFS container.
            _ if mount_point == "/" => true,
            // The other system volumes repeat the values of `/`. Read-only volumes are images,
            // which are always full.
            Self::Mac => !is_read_only && !mount_point.starts_with("/System/Volumes/"),
            // Each container has an overlay mount, which is on a disk that is already reported.
            Self::Windows | Self::Other => file_system != "overlay",
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_model::contract::Usage;

    use super::*;

    const RAM: Ram = Ram { total: 16, used: 14, available: 11, free: 1 };

    #[test]
    fn active_pages_count_as_used_on_macos() {
        let used = |os: Os, ram| os.memory(ram, || [0, 0]).main.unwrap().used_bytes;
        assert_eq!([Os::Mac, Os::Windows, Os::Other].map(|os| used(os, RAM)), [14, 5, 5]);
        assert_eq!(used(Os::Mac, Ram { used: 17, ..RAM }), 16, "its counters are read in turn");
    }

    #[test]
    fn windows_has_no_free_memory_apart_from_its_cache() {
        let free = |os: Os| os.memory(RAM, || [0, 0]).main.unwrap().free_bytes;
        assert_eq!([Os::Mac, Os::Windows, Os::Other].map(free), [Some(1), None, Some(1)]);
    }

    #[test]
    fn macos_and_windows_have_no_swap_that_could_be_full() {
        let swap = |os: Os| os.memory(RAM, || [20, 1]).swap;
        assert_eq!([Os::Mac, Os::Windows].map(swap), [None, None]);
        assert_eq!(swap(Os::Other), Some(Usage { total_bytes: 20, used_bytes: 19 }));
    }

    #[test]
    fn windows_has_no_load() {
        assert_eq!(Os::Windows.load([0.0; 3]), None);
        assert_eq!(Os::Mac.load([0.0; 3]), Some([0.0; 3]));
    }

    #[test]
    fn macos_has_its_system_disk_once_and_no_images() {
        let is_disk =
            |mount_point, is_read_only| Os::Mac.is_disk(mount_point, "apfs", is_read_only);
        assert!(is_disk("/", true) && is_disk("/Volumes/Backup", false));
        assert!(!is_disk("/System/Volumes/Data", false) && !is_disk("/Volumes/Installer", true));
    }

    #[test]
    fn the_file_systems_of_containers_are_no_disks() {
        assert!(!Os::Other.is_disk("/var/lib/docker/overlay2/9e/merged", "overlay", false));
        assert!(Os::Other.is_disk("/", "overlay", false) && Os::Other.is_disk("/srv", "xfs", true));
        assert!(Os::Windows.is_disk(r"C:\", "NTFS", false));
    }
}
