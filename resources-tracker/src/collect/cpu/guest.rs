//! Reads the CPU usage of an LXC guest from its cgroup. With cgroup v2, the `/proc/stat` of lxcfs
//! lists the guest's cores, but counts all that the outer host does on them.

use std::path::Path;
use std::time::Duration;

use crate::collect::proc_file::ProcFile;
use crate::collect::round;

#[derive(Debug)]
pub(in crate::collect) struct GuestCpu {
    stat: ProcFile,
    quota: ProcFile,
    before_us: Option<u64>,
}

impl GuestCpu {
    /// `None` unless `cgroup` is a container's own directory. The real root has no `cgroup.events`.
    pub(in crate::collect) fn open(cgroup: &Path) -> Option<Self> {
        cgroup.join("cgroup.events").exists().then(|| Self {
            stat: ProcFile::with_short_lines(cgroup.join("cpu.stat")),
            quota: ProcFile::with_short_lines(cgroup.join("cpu.max")),
            before_us: None,
        })
    }

    /// The usage since the last call, `elapsed` ago, as a percentage of the guest's `cores`, or of
    /// its quota if that is less.
    #[expect(clippy::cast_precision_loss, reason = "both numbers are far below 2^53")]
    pub(super) fn read(&mut self, elapsed: Duration, cores: usize) -> Option<f64> {
        let now_us = self.stat.parse_or_warn("CPU usage", |text| {
            text.lines().find_map(|line| line.strip_prefix("usage_usec ")?.parse().ok())
        });
        let before_us = std::mem::replace(&mut self.before_us, now_us);
        let used = now_us?.checked_sub(before_us?)? as f64 / 1e6 / elapsed.as_secs_f64();
        let quota = self.quota.text().ok().and_then(|text| {
            let (time, period) = text.trim().split_once(' ')?;
            Some(time.parse::<f64>().ok()? / period.parse::<f64>().ok()?)
        });
        let share = used / quota.unwrap_or(f64::MAX).min(cores as f64);
        share.is_finite().then(|| round(100.0 * share.min(1.0)))
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn the_usage_is_a_share_of_the_guests_cores_or_of_its_quota() {
        let dir = tempfile::tempdir().unwrap();
        let write = |name, text: &str| fs::write(dir.path().join(name), text).unwrap();
        assert!(GuestCpu::open(dir.path()).is_none());
        write("cgroup.events", "");
        let mut guest = GuestCpu::open(dir.path()).unwrap();
        for (seconds, quota, expected) in [
            (5, "max", None),
            (7, "max", Some(25.0)),
            (8, "100000", Some(50.0)),
            (10, "900000", Some(25.0)),
            (1, "max", None),
        ] {
            write("cpu.stat", &format!("usage_usec {seconds}000000\nuser_usec 1\n"));
            write("cpu.max", &format!("{quota} 100000\n"));
            assert_eq!(guest.read(Duration::from_secs(2), 4), expected, "{seconds}");
        }
    }
}
