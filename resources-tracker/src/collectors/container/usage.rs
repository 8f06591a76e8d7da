//! Reads the CPU, memory and I/O usage of one container from its cgroup.

use std::time::Duration;

use super::cgroups::Version;
use super::disk_io;
use crate::lists::Host;

/// cgroups v1 writes "no limit" as a number near 2^63.
const NO_LIMIT_FROM: u64 = 1 << 53;

/// One reading of a cgroup. If a controller is missing, only its values are `None`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Usage {
    pub(super) cpu_us: u64,
    /// The number of CPU quota periods in which the cgroup ran, and in which it was throttled.
    periods: Option<[u64; 2]>,
    memory_bytes: Option<u64>,
    /// The file cache within `memory_bytes`. The kernel drops it before it kills a process.
    active_cache_bytes: u64,
    pub(super) limit_bytes: Option<u64>,
    pub(super) kills: Option<u64>,
    /// Bytes read and written.
    disk: Option<[u64; 2]>,
    /// Bytes received and transmitted.
    pub(super) network: Option<[u64; 2]>,
}

/// The values of an item that come from its cgroup, in the order of the columns.
pub(super) type Values = [Option<f64>; 9];

impl Usage {
    /// Returns `None` if the cgroup no longer exists.
    pub(super) fn read(host: &Host, version: Version, cgroup: &str) -> Option<Self> {
        let text = |name| host.text(&version.file(cgroup, name)).ok();
        let number = |name| text(name)?.parse::<u64>().ok();
        let cpu = text("cpu.stat").unwrap_or_default();
        let (cpu_us, [used, cache, limit, kills], disk) = match version {
            Version::Two => (
                field(&cpu, "usage_usec")?,
                ["memory.current", "inactive_file", "memory.max", "memory.events"],
                text("io.stat").map(|text| disk_io::total(host, &text, ["rbytes=", "wbytes="])),
            ),
            Version::One => (
                number("cpuacct.usage")? / 1000,
                [
                    "memory.usage_in_bytes",
                    "total_inactive_file",
                    "memory.limit_in_bytes",
                    "memory.oom_control",
                ],
                text("blkio.throttle.io_service_bytes_recursive")
                    .or_else(|| text("blkio.throttle.io_service_bytes"))
                    .map(|text| disk_io::total(host, &text, ["Read ", "Write "])),
            ),
        };
        let memory = text("memory.stat").unwrap_or_default();
        // Subtract only the inactive file cache, which is cheap to drop. The total cache would also
        // include tmpfs and shared memory.
        let memory_bytes = || Some(number(used)?.saturating_sub(field(&memory, cache)?));
        let periods = field(&cpu, "nr_periods").filter(|periods| *periods > 0);
        Some(Self {
            cpu_us,
            periods: periods.zip(field(&cpu, "nr_throttled")).map(Into::into),
            memory_bytes: memory_bytes(),
            active_cache_bytes: field(&memory, "total_active_file")
                .or_else(|| field(&memory, "active_file"))
                .unwrap_or(0),
            limit_bytes: number(limit).filter(|limit| (1..NO_LIMIT_FROM).contains(limit)),
            kills: text(kills).and_then(|text| field(&text, "oom_kill")),
            disk,
            network: None,
        })
    }

    /// Computes the column values. Rates need `before`: an earlier reading since the container last
    /// started, and the time since that reading.
    pub(super) fn values(&self, before: Option<(&Self, Duration)>, cores: usize) -> Values {
        let before = before.filter(|(_, elapsed)| !elapsed.is_zero());
        let seconds = before.map_or(1.0, |(_, elapsed)| elapsed.as_secs_f64());
        let moved = |counters: fn(&Self) -> Option<[u64; 2]>| {
            let (old, new) = (counters(before?.0)?, counters(self)?);
            Some([new[0].checked_sub(old[0])? as f64, new[1].checked_sub(old[1])? as f64])
        };
        let rates = |counters| {
            moved(counters).map_or([None; 2], |both| both.map(|it| Some((it / seconds).round())))
        };
        let share = |part: f64, whole: f64| ((part / whole).min(1.0) * 1e4).round() / 100.0;
        let cpu =
            moved(|it| Some([it.cpu_us, 0])).map(|[us, _]| share(us / 1e6, seconds * cores as f64));
        let throttled =
            moved(|it| it.periods).map(|[all, throttled]| share(throttled, all.max(1.0)));
        let (memory, limit) =
            (self.memory_bytes.map(|it| it as f64), self.limit_bytes.map(|it| it as f64));
        let used = memory.zip(limit).map(|(memory, limit)| {
            share((memory - self.active_cache_bytes as f64).max(0.0), limit)
        });
        let ([read, written], [received, transmitted]) =
            (rates(|it| it.disk), rates(|it| it.network));
        [cpu, memory, limit, used, throttled, read, written, received, transmitted]
    }
}

/// The number in the line `name NUMBER`.
fn field(text: &str, name: &str) -> Option<u64> {
    text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// Writes `name=text` into the cgroup `/c` and reads it.
    fn read(version: Version, files: &[&str]) -> Option<Usage> {
        let (_root, host) = Host::with_files(&[]);
        for (name, text) in files.iter().filter_map(|file| file.split_once('=')) {
            host.write(&version.file("/c", name), text);
        }
        Usage::read(&host, version, "/c")
    }

    #[test]
    fn both_versions_give_the_same_values() {
        let two = read(
            Version::Two,
            &[
                "cpu.stat=usage_usec 3000000\nnr_periods 50\nnr_throttled 10",
                "memory.current=9000",
                "memory.stat=file 8000\nshmem 5000\ninactive_file 1000\nactive_file 2000",
                "memory.max=10000",
                "memory.events=oom 4\noom_kill 2\noom_group_kill 1",
                "io.stat=8:0 rbytes=100 wbytes=20 rios=1 dbytes=7\n8:16 rbytes=400 wbytes=30\n7:0 ",
            ],
        );
        let one = read(
            Version::One,
            &[
                "cpuacct.usage=3000000000",
                "cpu.stat=nr_periods 50\nnr_throttled 10",
                "memory.usage_in_bytes=9000",
                "memory.stat=inactive_file 1\ntotal_inactive_file 1000\ntotal_active_file 2000",
                "memory.limit_in_bytes=10000",
                "memory.oom_control=oom_kill_disable 0\noom_kill 2",
                "blkio.throttle.io_service_bytes=8:0 Read 500\n8:0 Write 50\n8:0 Total 550\nTotal 550",
            ],
        );
        assert_eq!((one, two.unwrap().kills), (two, Some(2)));
        let before = Usage { periods: Some([0; 2]), disk: Some([0; 2]), ..Usage::default() };
        let values = two.unwrap().values(Some((&before, Duration::from_secs(5))), 4);
        assert_eq!(values[..7], [15.0, 8000.0, 10000.0, 60.0, 20.0, 100.0, 10.0].map(Some));
    }

    #[test]
    fn a_missing_controller_or_limit_is_absent_and_not_zero() {
        let bare = read(
            Version::Two,
            &["cpu.stat=usage_usec 5\nnr_periods 0\nnr_throttled 0", "memory.max=max"],
        );
        assert_eq!(bare, Some(Usage { cpu_us: 5, ..Usage::default() }));
        let unlimited = ["cpuacct.usage=5000", "memory.limit_in_bytes=9223372036854771712"];
        assert_eq!(read(Version::One, &unlimited), bare);
        assert_eq!(
            read(Version::Two, &["cpu.stat=usage_usec 5", "io.stat="]).unwrap().disk,
            Some([0; 2])
        );
        assert_eq!(read(Version::Two, &[]), None);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn any_counters_give_shares_up_to_100_and_no_negative_rate(old: [u64; 2], new: [u64; 2], ms in 0..9000_u64) {
            let usage = |[a, b]: [u64; 2]| {
                let disk = Some([a, b]);
                Usage { cpu_us: a, periods: Some([a, b]), disk, ..Usage::default() }
            };
            let values = usage(new).values(Some((&usage(old), Duration::from_millis(ms))), 2);
            prop_assert!(values.iter().flatten().all(|value| value.is_finite() && *value >= 0.0));
            prop_assert!(values[0] <= Some(100.0) && values[4] <= Some(100.0));
        }
    }
}
