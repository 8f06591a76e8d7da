//! Reads the usage of main memory and swap from `/proc/meminfo`.

mod huge_pages;

use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::time::{Duration, Instant};

use resources_model::contract::Memory;

use self::huge_pages::{HugePages, POOLS};
use super::proc_file::ProcFile;
use super::{MemoryUse, is_due, usage};

/// How often a host without ZFS is probed for it again. A probe costs as much as reading a file.
const ZFS_PERIOD: Duration = Duration::from_secs(60);

/// Reads memory and swap.
#[derive(Debug)]
pub(super) struct MemoryReader {
    file: ProcFile,
    /// The statistics of the ZFS cache (ARC), which the kernel counts as used memory.
    zfs: ProcFile,
    /// When the last probe found no ZFS.
    zfs_missed: Option<Instant>,
}

impl MemoryReader {
    pub(super) fn new(proc: &Path) -> Self {
        Self {
            file: ProcFile::with_short_lines(proc.join("meminfo")),
            zfs: ProcFile::new("/proc/spl/kstat/zfs/arcstats"),
            zfs_missed: None,
        }
    }

    pub(super) fn read(&mut self, now: Instant) -> MemoryUse {
        let zfs = self.zfs_cache(now);
        let mut memory = MemoryUse::default();
        // Swap is still reported if the lines for main memory are missing.
        self.file.parse_or_warn("memory usage", |text| {
            memory = parse(text, zfs);
            memory.main
        });
        memory
    }

    /// Reads the size of the ZFS cache (ARC), which counts as available memory.
    fn zfs_cache(&mut self, now: Instant) -> ZfsCache {
        if !is_due(self.zfs_missed, now, ZFS_PERIOD) {
            return ZfsCache::default();
        }
        let Ok(zfs) = file_system(&mut self.zfs) else {
            self.zfs_missed = Some(now);
            return ZfsCache::default();
        };
        // If `/proc/meminfo` is on another filesystem than the ZFS statistics, it is a container's
        // own file. The ZFS cache then belongs to the outer host, and is ignored.
        if file_system(&mut self.file).ok() != Some(zfs) {
            return ZfsCache::default();
        }
        self.zfs.text().map(|text| ZfsCache::parse(&text)).unwrap_or_default()
    }
}

/// The device number of the filesystem that contains `file`.
fn file_system(file: &mut ProcFile) -> io::Result<u64> {
    Ok(file.open()?.metadata()?.dev())
}

/// The size of the ZFS cache (ARC).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct ZfsCache {
    bytes: u64,
    /// The minimum size, which ZFS never releases.
    min_bytes: u64,
}

impl ZfsCache {
    /// Parses `arcstats`, whose lines are `<name> <type> <value>`.
    fn parse(text: &str) -> Self {
        let value = |name| {
            let mut lines = text.lines().map(str::split_ascii_whitespace);
            let value = lines.find_map(|mut line| (line.next() == Some(name)).then(|| line.nth(1)));
            value.flatten().and_then(|value| value.parse().ok()).unwrap_or(0)
        };
        Self { bytes: value("size"), min_bytes: value("c_min") }
    }
}

/// Parses `/proc/meminfo`, whose lines are `<name>: <number> kB`.
fn parse(text: &str, zfs: ZfsCache) -> MemoryUse {
    let [mut total, mut cached, mut shared, mut swap_total] = [0_u64; 4];
    let [mut free, mut available, mut swap_free] = [None; 3];
    let mut huge = HugePages::default();
    // Checking the first letter rules out most lines, and is far cheaper than comparing names.
    for line in text.lines().filter(|line| line.starts_with(['M', 'B', 'C', 'S', 'H'])) {
        let Some((name, value)) = line.split_once(':') else { continue };
        let number = || value.split_ascii_whitespace().next()?.parse::<u64>().ok();
        let bytes = || Some(number()?.saturating_mul(1024));
        match name {
            "MemTotal" => total = bytes().unwrap_or(0),
            "MemFree" => free = bytes(),
            "MemAvailable" => available = bytes(),
            // The program `free` adds up the same lines for its column "buff/cache".
            "Buffers" | "Cached" | "SReclaimable" => {
                cached = cached.saturating_add(bytes().unwrap_or(0));
            }
            "Shmem" => shared = bytes().unwrap_or(0),
            "SwapTotal" => swap_total = bytes().unwrap_or(0),
            "SwapFree" => swap_free = bytes(),
            "HugePages_Total" => huge.total = number().unwrap_or(0),
            "HugePages_Free" => huge.free = number().unwrap_or(0),
            "HugePages_Rsvd" => huge.reserved = number().unwrap_or(0),
            "Hugepagesize" => huge.page_bytes = bytes().unwrap_or(0),
            "Hugetlb" => huge.all_bytes = bytes().unwrap_or(0),
            _ => {}
        }
    }
    // Old kernels lack `MemAvailable`. In a container, `MemAvailable` and the cache may be the
    // outer host's values. So take the first estimate that does not exceed the total.
    let with_cache = free.map(|free| free.saturating_add(cached.saturating_sub(shared)));
    let mut available = [available, with_cache, free].into_iter().flatten();
    let available = available.find(|bytes| *bytes <= total).map(|available| {
        available.saturating_add(zfs.bytes.saturating_sub(zfs.min_bytes)).min(total)
    });
    // Ordinary programs cannot use free huge pages. Counting them as available would hide a memory
    // shortage, so they are subtracted from the total.
    total -= available.map_or(0, |available| huge.unused_bytes(total - available, POOLS.as_ref()));
    let possible = |bytes: u64| Some(bytes).filter(|bytes| *bytes <= total);
    let main = available.and_then(|available| usage(total, available)).map(|usage| Memory {
        total_bytes: usage.total_bytes,
        used_bytes: usage.used_bytes,
        cached_bytes: possible(cached.saturating_add(zfs.bytes)),
        free_bytes: free.and_then(possible),
    });
    MemoryUse { main, swap: swap_free.and_then(|free| usage(swap_total, free)) }
}

#[cfg(test)]
mod tests {
    use resources_model::contract::Usage;

    use super::*;

    const KIB: u64 = 1024;

    const HOST: &str = "\
MemTotal:       16384000 kB
MemFree:         2048000 kB
MemAvailable:   10240000 kB
Buffers:          300000 kB
Cached:          7000000 kB
SwapCached:            5 kB
SwapTotal:       2097148 kB
SwapFree:        1000000 kB
Shmem:            150000 kB
SReclaimable:     700000 kB
HugePages_Total:       0
";

    #[test]
    fn memory_is_used_cached_or_free() {
        let memory = parse(HOST, ZfsCache::default());
        let expected = Memory {
            total_bytes: 16_384_000 * KIB,
            used_bytes: 6_144_000 * KIB,
            cached_bytes: Some(8_000_000 * KIB),
            free_bytes: Some(2_048_000 * KIB),
        };
        assert_eq!(memory.main, Some(expected));
        let swap = Usage { total_bytes: 2_097_148 * KIB, used_bytes: 1_097_148 * KIB };
        assert_eq!(memory.swap, Some(swap));
    }

    #[test]
    fn only_the_minimum_size_of_the_zfs_cache_counts_as_used() {
        let text = "13 1 0x01 147 39984 1 2\nname  type data\nhits  4  77\nc_min  4  1048576\n\
                    c_max  4  9999999999\nsize  4  3145728000\n";
        let zfs = ZfsCache::parse(text);
        assert_eq!(zfs, ZfsCache { bytes: 3_145_728_000, min_bytes: 1_048_576 });
        let memory = parse(HOST, zfs).main.unwrap();
        assert_eq!(memory.used_bytes, 6_144_000 * KIB - (3_145_728_000 - 1_048_576));
        assert_eq!(memory.cached_bytes, Some(8_000_000 * KIB + 3_145_728_000));
        assert_eq!(ZfsCache::parse("nonsense\nsize\n"), ZfsCache::default());
    }

    #[test]
    fn a_container_that_sees_the_outer_hosts_available_memory_still_has_a_value() {
        // The totals are the container's limits.
        let text = "MemTotal: 1000 kB\nMemFree: 500 kB\nMemAvailable: 9000 kB\nCached: 300 kB\n\
                    Shmem: 100 kB\nSwapTotal: 0 kB\nSwapFree: 18446744073709551488 kB\n";
        let memory = parse(text, ZfsCache::default());
        assert_eq!(memory.main.map(|memory| memory.used_bytes), Some(300 * KIB));
        assert_eq!(memory.swap, None);
        let cache_of_host = text.replace("Cached: 300 kB", "Cached: 8000 kB");
        let of_container = parse(&cache_of_host, ZfsCache::default()).main.unwrap();
        assert_eq!((of_container.used_bytes, of_container.cached_bytes), (500 * KIB, None));
        // Kernels before 3.14 have no `MemAvailable`.
        let old = text.replace("MemAvailable: 9000 kB\n", "");
        assert_eq!(parse(&old, ZfsCache::default()), memory);
    }

    #[test]
    fn missing_and_impossible_sizes_are_skipped() {
        for text in ["", "MemTotal\n", "MemTotal: many kB\nSwapTotal: 1 kB\nSwapFree: 2 kB\n"] {
            assert_eq!(parse(text, ZfsCache::default()), MemoryUse::default(), "{text}");
        }
    }

    #[test]
    fn this_host_has_memory_and_uses_some() {
        let main = MemoryReader::new(Path::new("/proc")).read(Instant::now()).main.unwrap();
        assert!(main.used_bytes > 0 && main.used_bytes < main.total_bytes, "{main:?}");
        assert!(main.free_bytes < Some(main.total_bytes), "{main:?}");
    }

    #[test]
    fn huge_pages_count_once_a_program_has_them() {
        let memory = |free, reserved| {
            let text = format!(
                "MemTotal: 6400 kB\nMemAvailable: 400 kB\nHugePages_Total: 58\n\
                 HugePages_Free: {free}\nHugePages_Rsvd: {reserved}\nHugepagesize: 100 kB\n"
            );
            let main = parse(&text, ZfsCache::default()).main.unwrap();
            (main.used_bytes / KIB, main.total_bytes / KIB)
        };
        assert_eq!(memory(58, 0), (200, 600));
        assert_eq!(memory(50, 2), (1_200, 1_600));
        assert_eq!(memory(0, 0), (6_000, 6_400));
    }

    #[test]
    fn an_unparsable_line_affects_only_its_own_metric() {
        let whole = parse(HOST, ZfsCache::default());
        let read = |name: &str| {
            let file = tempfile::NamedTempFile::new().unwrap();
            std::fs::write(&file, HOST.replace(name, &format!("{name} -"))).unwrap();
            let file_of_test = ProcFile::new(file.path());
            MemoryReader { file: file_of_test, ..MemoryReader::new(Path::new("/proc")) }
                .read(Instant::now())
        };
        assert_eq!(read("SwapFree:"), MemoryUse { swap: None, ..whole });
        assert_eq!(read("MemTotal:"), MemoryUse { main: None, ..whole });
        let main = whole.main.map(|main| Memory { free_bytes: None, ..main });
        assert_eq!(read("MemFree:"), MemoryUse { main, ..whole });
    }
}
