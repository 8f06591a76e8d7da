use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::*;

const HEALTHY: &str = "  pool: tank
 state: ONLINE
status: Some supported and requested features are not enabled on the pool.
\tThe pool can still be used: some features are unavailable.
  scan: scrub repaired 0B in 01:02:03 with 0 errors on Sun Mar  8 00:24:02 2026
config:

\tNAME                 STATE     READ WRITE CKSUM
\ttank                 ONLINE       0     0     0
\t  mirror-0           ONLINE       0     0     0
\t    sda              ONLINE       0     0     0
\t    pci-0:1f.2-ata-2 ONLINE       0     0     0
\tcache
\t  sdc                ONLINE       0     0     0
\tspares
\t  sdd                AVAIL

errors: No known data errors
";

const SCRUBBED_S: u64 = 1_772_929_442;

const RESILVERING: &str = "  pool: tank
 state: DEGRADED
  scan: resilver in progress since Mon Mar  9 10:00:00 2026
\t1.2T / 4T scanned at 1G/s, 500G / 4T issued at 400M/s
\t250G resilvered, 12.21% done, 02:30:00 to go
config:

\tNAME              STATE     READ WRITE CKSUM
\ttank              DEGRADED     0     0     0
\t  mirror-0        DEGRADED     0     0     0
\t    sda           ONLINE       0     0     0
\t    replacing-1   DEGRADED     0     0     0
\t      8137412345  UNAVAIL      0     0     0  was /dev/sdb1
\t      sde         ONLINE       0     0     0  (resilvering)

errors: No known data errors
";

const STATE: &str = "/proc/spl/kstat/zfs/tank/state";

fn printing(text: &str) -> String {
    format!("#!/bin/sh\nprintf %s '{text}'")
}

#[test]
fn errors_that_a_reboot_resets_are_a_warning_until_the_next_scrub() {
    let damaged =
        HEALTHY.replace("sda              ONLINE       0", "sda              ONLINE       7");
    let (_root, host) = Host::with_files(&[(STATE, "ONLINE")]);
    let state_of = |job: &mut Zpool, status: &str| {
        host.write("/bin/zpool", &printing(status));
        job.inspect_at(&host, SCRUBBED_S + 60).unwrap()[1].state.unwrap()
    };
    let job = &mut Zpool::default();
    assert_eq!(state_of(job, &damaged), ItemState::Failed);
    assert_eq!(state_of(job, HEALTHY), ItemState::Ok, "after `zpool clear`");
    assert_eq!(state_of(job, &damaged), ItemState::Failed);

    let job = &mut Zpool::default();
    assert_eq!([state_of(job, HEALTHY), state_of(job, HEALTHY)], [ItemState::Warning; 2]);
    assert_eq!(state_of(job, &HEALTHY.replace("Sun Mar  8", "Mon Mar  9")), ItemState::Ok);
}

#[test]
fn a_pool_is_missing_after_a_reboot_but_not_after_an_export() {
    let (_root, host) = Host::with_files(&[]);
    let read = |job: &mut Zpool, status: &str, now_s| {
        host.write("/bin/zpool", &printing(status));
        let pool = job.inspect_at(&host, now_s).ok()?.remove(0);
        Some((pool.state?, pool.missing))
    };
    assert_eq!(read(&mut Zpool::default(), HEALTHY, 0), Some((ItemState::Ok, false)));
    let job = &mut Zpool::default();
    assert_eq!(read(job, "", 100), Some((ItemState::Unknown, false)));
    assert_eq!(read(job, "", 400), Some((ItemState::Failed, true)));
    host.write(STATE, "ONLINE");
    assert_eq!(read(job, HEALTHY, 500), Some((ItemState::Ok, false)));
    assert_eq!([read(job, "", 600), read(&mut Zpool::default(), "", 700)], [None; 2]);
}

#[test]
fn a_pool_full_of_zvols_shows_that_and_keeps_its_last_scrub_during_a_resilver() {
    let (_root, host) = Host::with_files(&[
        (STATE, "ONLINE"),
        ("/bin/zpool", &printing(HEALTHY)),
        ("/bin/zfs", &printing("tank\tused\t950\ntank\tavailable\t50\n")),
    ]);
    assert_eq!(Zpool::default().detect(&host).unwrap(), "1 ZFS pool");
    let read = || Zpool::default().inspect_at(&host, SCRUBBED_S + 7300).unwrap().remove(0);
    let item = read();
    assert_eq!((&*item.name, item.state), ("tank", Some(ItemState::Ok)));
    assert_eq!(item.values[..6], [95.0, 1000.0, 50.0, 0.0, 0.0, 7200.0].map(Some));

    host.write("/bin/zpool", &printing(RESILVERING));
    let item = read();
    assert_eq!(item.values[5..], [Some(7200.0), Some(12.21)]);
    let text = "DEGRADED, /dev/sdb1 is UNAVAIL, resilver at 12.21 %; see `zpool status`";
    assert_eq!((item.state, item.text.as_deref()), (Some(ItemState::Failed), Some(text)));
}

#[test]
fn a_pools_state_follows_from_its_status_and_its_devices() {
    use ItemState::{Failed, Ok, Warning};
    for (from, to, state, text) in [
        ("state: ONLINE", "state: SUSPENDED", Failed, "SUSPENDED; see"),
        ("sdc                ONLINE", "sdc UNAVAIL", Warning, "ONLINE, sdc is UNAVAIL; see"),
        (
            "scan: scrub repaired",
            "scrub: scrub in progress for 0h1m, 40.5% done,",
            Ok,
            "ONLINE, scrub at 40.5 %",
        ),
    ] {
        let [item, errors] = fuzz(&HEALTHY.replace(from, to)).try_into().unwrap();
        assert_eq!((item.state, errors.state), (Some(state), Some(Ok)), "{to}");
        assert!(item.text.as_ref().unwrap().starts_with(text), "{item:?}");
    }
}

#[test]
fn errors_are_an_item_of_their_own_and_hide_no_degraded_pool() {
    use ItemState::{Failed, Ok, Unknown};
    let none = "No known data errors";
    for (from, to, state, text) in [
        (
            "ata-2 ONLINE       0     0     0",
            "ata-2 ONLINE 1 0 1.50K",
            Failed,
            "pci-0:1f.2-ata-2 has 1 read error, pci-0:1f.2-ata-2 has 1536 checksum errors; check",
        ),
        (none, "3 data errors, use -v for a list", Failed, "3 data errors; `zpool status -v`"),
        (none, "List of errors unavailable", Unknown, "`zpool status` does not"),
    ] {
        for (word, of_pool) in [("state: ONLINE", Ok), ("state: DEGRADED", Failed)] {
            let status = HEALTHY.replace(from, to).replace("state: ONLINE", word);
            let [pool, errors] = fuzz(&status).try_into().unwrap();
            assert_eq!((pool.state, errors.state), (Some(of_pool), Some(state)), "{to}");
            assert_eq!(&*errors.name, "tank errors");
            assert!(errors.text.as_ref().unwrap().starts_with(text), "{errors:?}");
        }
    }
}

#[test]
fn zfs_is_not_run_for_a_suspended_pool() {
    let suspended = HEALTHY.replace("tank", "usb").replace("state: ONLINE", "state: SUSPENDED");
    let (_root, host) = Host::with_files(&[
        ("/bin/zpool", &printing(&format!("{HEALTHY}\n{suspended}"))),
        ("/bin/zfs", "#!/bin/sh\nshift 5; echo \"$*\" > \"$0.asked\""),
    ]);
    assert_eq!(Zpool::default().inspect(&host).unwrap().len(), 4);
    assert_eq!(host.text("/bin/zfs.asked").unwrap(), "tank");
}

#[test]
fn zpool_is_run_only_once_and_may_fail_until_the_kernel_has_a_pool() {
    let failing = "#!/bin/sh\necho run >> \"$0.runs\"; echo /dev/zfs is required >&2; exit 1";
    let (_root, host) = Host::with_files(&[("/bin/zpool", failing)]);
    let mut job = Zpool::default();
    assert_eq!([(); 2].map(|()| job.inspect(&host)), [(); 2].map(|()| Err(JobError::Absent)));
    assert_eq!(host.text("/bin/zpool.runs").unwrap(), "run");
    host.write(STATE, "ONLINE");
    let Err(JobError::Failed(reason)) = job.inspect(&host) else { panic!("it did not fail") };
    assert!(reason.starts_with("`zpool status` failed: /dev/zfs is required; "), "{reason}");
}

/// The name and state of each item, in one line.
fn summary(job: &mut Zpool, host: &Host) -> String {
    let items = job.inspect(host).unwrap();
    let items = items.iter().map(|it| format!("{} {}", it.name, it.state.unwrap().as_str()));
    items.collect::<Vec<_>>().join(", ")
}

#[test]
fn a_pool_for_which_a_program_fails_is_unknown_alone() {
    let (_root, host) = Host::with_files(&[
        (STATE, "ONLINE"),
        ("/proc/spl/kstat/zfs/usb/state", "ONLINE"),
        ("/tank", HEALTHY),
        ("/bin/zpool", "#!/bin/sh\ncd \"${0%/*}/..\"; cat ${2:-tank usb}"),
        ("/bin/zfs", "#!/bin/sh\ncase $* in *usb) exec yes;; esac"),
    ]);
    let job = &mut Zpool::default();
    assert_eq!(summary(job, &host), "tank ok, tank errors ok, usb unknown, usb errors unknown");
    host.write("/usb", &HEALTHY.replace("tank", "usb"));
    assert_eq!(summary(job, &host), "tank ok, tank errors ok, usb unknown, usb errors ok");
    host.write("/usb", &RESILVERING.replace("tank", "usb"));
    assert_eq!(summary(job, &host), "tank ok, tank errors ok, usb failed, usb errors ok");
}

#[test]
fn a_status_of_a_hundred_times_the_limit_is_an_error() {
    let flood = format!("#!/bin/sh\nyes '' | head -n {}", 100 * MAX_LINES);
    let (_root, host) = Host::with_files(&[(STATE, "ONLINE"), ("/bin/zpool", &flood)]);
    let Err(JobError::Failed(reason)) = Zpool::default().inspect(&host) else { panic!("no error") };
    assert!(reason.contains("more than 20000 lines"), "{reason}");
}

#[test]
fn vdevs_of_any_depth_are_read_without_recursion() {
    let vdevs: String = (0..2000).map(|depth| format!("\t{:depth$}a FAULTED\n", "")).collect();
    let [pool] = status::parse(&format!("  pool: tank\nconfig:\n{vdevs}")).try_into().unwrap();
    assert_eq!(pool.devices.iter().position(|device| device.is_leaf), Some(1999));
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn any_word_in_a_status_gives_valid_items(
        at in any::<prop::sample::Index>(),
        odd in r"-?[0-9]{1,25}[KE]?|inf|NaN|\n|\PC{0,9}",
        status in prop::sample::select(&[HEALTHY, RESILVERING][..]),
    ) {
        let mut words: Vec<&str> = status.split(' ').filter(|word| !word.is_empty()).collect();
        *at.get_mut(&mut words) = &odd;
        let mut list = crate::job::outline(&Zpool::default());
        list.items = fuzz(&words.join(" "));
        prop_assert_eq!(list.validate(), Ok(()));
    }
}
