//! Determines how much memory is in unused huge pages. The kernel reserves huge pages for programs
//! that request them, such as virtual machines.

use std::path::Path;

/// The directory that has one pool for each page size.
pub(super) const POOLS: &str = "/sys/kernel/mm/hugepages";

/// The huge page counters of `/proc/meminfo`, which cover only the default page size.
#[derive(Debug, Default)]
pub(super) struct HugePages {
    pub(super) total: u64,
    pub(super) free: u64,
    /// Pages that are free, but promised to a program.
    pub(super) reserved: u64,
    pub(super) page_bytes: u64,
    /// The bytes in pages of all sizes; 0 before Linux 4.16.
    pub(super) all_bytes: u64,
}

impl HugePages {
    /// Returns how much of `used_bytes` is in huge pages that no program uses. The directory
    /// `pools` is read only if there are pages of other sizes than the default.
    pub(super) fn unused_bytes(&self, used_bytes: u64, pools: &Path) -> u64 {
        let default_bytes = self.total.saturating_mul(self.page_bytes);
        let all_bytes = self.all_bytes.max(default_bytes);
        // A container with its own memory limit still sees the outer host's huge pages. If they
        // exceed the used memory, they cannot be part of it, so none are counted.
        if all_bytes > used_bytes {
            return 0;
        }
        let default_unused =
            self.free.saturating_sub(self.reserved).saturating_mul(self.page_bytes);
        let all_unused = (all_bytes > default_bytes).then(|| unused_in(pools)).flatten();
        all_unused.unwrap_or(default_unused).min(all_bytes)
    }
}

/// Adds up the unused bytes of all pools. Each pool is a directory such as `hugepages-2048kB`.
fn unused_in(pools: &Path) -> Option<u64> {
    let unused = |pool: &Path| {
        let size = pool.file_name()?.to_str()?.strip_prefix("hugepages-")?.strip_suffix("kB")?;
        let count =
            |name| std::fs::read_to_string(pool.join(name)).ok()?.trim().parse::<u64>().ok();
        let pages = count("free_hugepages")?.saturating_sub(count("resv_hugepages")?);
        pages.checked_mul(size.parse().ok()?)?.checked_mul(1024)
    };
    let pools = std::fs::read_dir(pools).ok()?.filter_map(|pool| unused(&pool.ok()?.path()));
    pools.reduce(u64::saturating_add)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_every_size_count() {
        let pools = tempfile::tempdir().unwrap();
        for (pool, free, reserved) in [("2048kB", "10\n", "0\n"), ("1048576kB", "5\n", "1\n")] {
            let pool = pools.path().join(format!("hugepages-{pool}"));
            std::fs::create_dir(&pool).unwrap();
            std::fs::write(pool.join("free_hugepages"), free).unwrap();
            std::fs::write(pool.join("resv_hugepages"), reserved).unwrap();
        }
        let (page_bytes, all_bytes) = (2 << 20, (8 << 30) + (20 << 20));
        let pages = HugePages { total: 10, free: 10, reserved: 0, page_bytes, all_bytes };
        assert_eq!(pages.unused_bytes(9 << 30, pools.path()), (4 << 30) + (20 << 20));
        assert_eq!(pages.unused_bytes(9 << 30, &pools.path().join("none")), 20 << 20);
        assert_eq!(pages.unused_bytes(1 << 30, pools.path()), 0, "they are those of the host");
    }
}
