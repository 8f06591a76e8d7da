//! Tests that the native backend and sysinfo report the same values on the host that runs the
//! tests.
//!
//! The values change between two readings, especially under load, so each comparison is repeated
//! until it holds once. With a wrong unit or a wrong field it never holds.

use std::net::UdpSocket;
use std::path::Path;
use std::time::Duration;

use resources_model::contract::Process;

use super::*;

const PATIENCE: Duration = Duration::from_secs(120);

/// Longer than sysinfo needs between two readings of the CPU.
const WINDOW: Duration = Duration::from_millis(300);

const MIB: u64 = 1 << 20;

/// The native backend and the sysinfo backend, in that order.
type Both = [Box<dyn Backend>; 2];

fn both() -> Both {
    let settings = CollectSettings::default();
    [Box::new(Native::new(&settings)), portable::open(&settings)]
}

/// Repeats `read` with new backends until its two results agree.
#[track_caller]
fn agree<T: std::fmt::Debug>(
    mut read: impl FnMut(&mut Both) -> [T; 2],
    is_alike: impl Fn(&T, &T) -> bool,
) {
    let begun = Instant::now();
    loop {
        let [ours, theirs] = read(&mut both());
        if is_alike(&ours, &theirs) {
            return;
        }
        assert!(begun.elapsed() < PATIENCE, "we read {ours:?}, sysinfo {theirs:?}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

fn each<T>(backends: &mut Both, mut read: impl FnMut(&mut dyn Backend) -> T) -> [T; 2] {
    backends.each_mut().map(|backend| read(backend.as_mut()))
}

/// Whether `theirs` is within this share of `ours`, which is not 0.
fn is_near(ours: f64, theirs: f64, share: f64) -> bool {
    (ours - theirs).abs() < ours * share
}

/// Uses the CPU for one window, so that there is something to measure.
fn work() {
    let begun = Instant::now();
    while begun.elapsed() < WINDOW {
        std::hint::spin_loop();
    }
}

/// Some sandboxes have only zeros in `/proc/stat`.
fn is_cpu_counted() -> bool {
    let mut cpu = Cpu::from_file("/proc/stat");
    cpu.read();
    cpu.is_counted()
}

#[test]
fn both_read_the_same_cpu() {
    if !is_cpu_counted() {
        return;
    }
    agree(
        |backends| {
            assert_eq!(each(backends, |backend| backend.cpu(Instant::now())), [None, None]);
            work();
            each(backends, |backend| backend.cpu(Instant::now()).unwrap_or_default())
        },
        |ours, theirs| {
            is_near(ours.percentage, theirs.percentage, 0.1)
                && ours.cores == theirs.cores
                && ours.cores_percentage.len() == theirs.cores_percentage.len()
        },
    );
}

#[test]
fn both_read_the_same_memory_and_swap() {
    // Only the native backend counts the ZFS cache as available, and huge pages as unavailable.
    let has_zfs = Path::new("/proc/spl/kstat/zfs").exists();
    let is_close = |ours: u64, theirs: u64| ours.abs_diff(theirs) < 4 * MIB;
    agree(
        |backends| each(backends, |backend| backend.memory(Instant::now())),
        |ours, theirs| {
            let swap = |memory: &MemoryUse| memory.swap.map(|it| (it.total_bytes, it.used_bytes));
            let is_swap_alike = match (swap(ours), swap(theirs)) {
                (Some(ours), Some(theirs)) => ours.0 == theirs.0 && is_close(ours.1, theirs.1),
                (ours, theirs) => ours == theirs,
            };
            let Some((ours, theirs)) = ours.main.zip(theirs.main) else { return false };
            let available = [ours, theirs].map(|it| it.total_bytes - it.used_bytes);
            is_swap_alike
                && ours.total_bytes <= theirs.total_bytes
                && (has_zfs || is_close(available[0], available[1]))
                && ours.free_bytes.is_none_or(|free| is_close(free, theirs.free_bytes.unwrap_or(0)))
        },
    );
}

#[test]
fn both_read_the_same_free_space() {
    agree(
        |backends| each(backends, |backend| backend.disks(Instant::now()).to_vec()),
        |ours, theirs| {
            let free = |disk: &Disk| disk.total_bytes - disk.used_bytes;
            let is_alike = |ours: &Disk| {
                match theirs.iter().find(|theirs| theirs.mount_point == ours.mount_point) {
                    // The total of sysinfo includes the reserve for root.
                    Some(theirs) => {
                        free(ours).abs_diff(free(theirs)) < 16 * MIB
                            && ours.total_bytes < theirs.total_bytes + 16 * MIB
                    }
                    // sysinfo leaves out some kinds of file systems, such as remote ones.
                    None => true,
                }
            };
            ours.iter().all(is_alike) && (ours.is_empty() || !theirs.is_empty())
        },
    );
}

#[test]
fn both_read_the_same_traffic() {
    // sysinfo reads `/sys`, which in a container may be missing or show another network.
    let interfaces = fs::read_to_string("/proc/net/dev").unwrap_or_default();
    let mut names = interfaces.lines().filter_map(|line| Some(line.rsplit_once(':')?.0.trim()));
    let in_sys = |name| Path::new("/sys/class/net").join(name).join("statistics").exists();
    let count_in_sys = fs::read_dir("/sys/class/net").map_or(0, Iterator::count);
    if count_in_sys == 0 || names.clone().count() != count_in_sys || !names.all(in_sys) {
        return;
    }
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    agree(
        |backends| {
            let begun = Instant::now();
            assert_eq!(each(backends, |backend| backend.networks(begun)), [[], []]);
            for _ in 0..100 {
                socket.send_to(&[0; 10_000], socket.local_addr().unwrap()).unwrap();
            }
            each(backends, |backend| {
                let networks = backend.networks(begun + Duration::from_secs(2));
                let loopback = networks.into_iter().find(|network| &*network.interface == "lo");
                loopback.map_or([0.0; 2], |it| {
                    [it.received_bytes_per_second, it.transmitted_bytes_per_second]
                })
            })
        },
        |ours, theirs| is_near(ours[0], theirs[0], 0.05) && is_near(ours[1], theirs[1], 0.05),
    );
}

#[test]
fn both_read_the_same_process() {
    if !is_cpu_counted() {
        return;
    }
    let pid = u64::from(std::process::id());
    let listed = [Process { pid, name: "".into(), cpu_percentage: 0.0, memory_bytes: 0 }];
    agree(
        |backends| {
            each(backends, |backend| backend.cpu(Instant::now()));
            let mut tables = each(backends, |backend| backend.processes().unwrap());
            let mut read = || {
                work();
                let cpu = each(backends, |it| it.cpu(Instant::now()).unwrap_or(it.unknown_cpu()));
                [0, 1].map(|at| tables[at].read_listed(&listed, &cpu[at]).remove(0))
            };
            // The two tables took different times to read all processes, so discard the first
            // window.
            read();
            read()
        },
        |ours, theirs| {
            // The kernel counts resident pages only roughly in the file that we read.
            let memory = [ours, theirs].map(|process| process.memory_bytes);
            (ours.pid, &ours.name) == (theirs.pid, &theirs.name)
                && is_near(ours.percentage, theirs.percentage, 0.25)
                && (memory[0] / 4..memory[0] * 4).contains(&memory[1])
        },
    );
}

#[test]
fn both_read_the_same_load_uptime_and_names() {
    // sysinfo keeps single quotes, which some systems write around their name.
    let names =
        |names: SystemNames| SystemNames { os: names.os.map(|os| os.replace('\'', "")), ..names };
    agree(
        |backends| each(backends, |it| (it.load_average(), it.uptime_seconds(), names(it.names()))),
        |ours, theirs| ours == theirs && ours.0.is_some() && ours.1.is_some(),
    );
}
