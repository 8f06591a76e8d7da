//! What the numbers of sysinfo mean on each system. These rules read nothing, so every system tests all.

use resources_core::contract::Memory;

use crate::collect::{MemoryUse, usage};

/// A system on which sysinfo counts in its own way.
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

    /// Main memory and swap. `swap` gives its total and free bytes.
    pub(super) fn memory(self, ram: Ram, swap: impl FnOnce() -> [u64; 2]) -> MemoryUse {
        let available = match self {
            // macOS calls the pages that programs are using available, too.
            Self::Mac => ram.total.saturating_sub(ram.used),
            Self::Windows | Self::Other => ram.available,
        };
        let main = usage(ram.total, available).map(|usage| Memory {
            total_bytes: usage.total_bytes,
            used_bytes: usage.used_bytes,
            cached_bytes: None,
            // On Windows that number includes the cache.
            free_bytes: (self != Self::Windows).then_some(ram.free.min(ram.total)),
        });
        let swap = match self {
            // macOS adds a swap file whenever the last one fills, so swap is always nearly full. On
            // Windows sysinfo gives the commit beyond main memory, and not the use of the page file.
            Self::Mac | Self::Windows => None,
            Self::Other => {
                let [total, free] = swap();
                usage(total, free)
            }
        };
        MemoryUse { main, swap }
    }

    /// Whether the use of the CPU shows that the system counts it. Without its performance counter,
    /// Windows stays at exactly 0.
    pub(super) fn counts_cpu(self, percentage: f32) -> bool {
        self != Self::Windows || percentage != 0.0
    }

    /// Windows has no load, and sysinfo gives zeros there.
    pub(super) fn load(self, average: [f64; 3]) -> Option<[f64; 3]> {
        (self != Self::Windows).then_some(average)
    }

    /// Whether a volume is reported.
    pub(super) fn is_disk(self, mount_point: &str, file_system: &str, is_read_only: bool) -> bool {
        match self {
            // On macOS it is read-only, and has the size and the free space of its APFS container.
            _ if mount_point == "/" => true,
            // The system's other volumes would repeat that. Read-only ones are images, and full.
            Self::Mac => !is_read_only && !mount_point.starts_with("/System/Volumes/"),
            // Each container has one, on a disk that is reported already.
            Self::Windows | Self::Other => file_system != "overlay",
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_core::contract::Usage;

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
