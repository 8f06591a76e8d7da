use proptest::prelude::*;

use super::*;

/// A server with partitions, an LVM volume and a RAID array on them, loop devices, and an unused
/// disk.
const SERVER: &str = "\
   7       0 loop0 14 0 34 0 0 0 0 0 0 4 0 0 0 0 0 0 0
 259       0 nvme0n1 1000 5 80000 900 2000 7 160000 4000 0 5000 4900 0 0 0 0 3 1
 259       1 nvme0n1p1 900 5 70000 800 2000 7 160000 4000 0 4000 4800 0 0 0 0 0 0
 259       2 nvme1n1 10 0 80 1 0 0 0 0 0 2 1 0 0 0 0 0 0
   8       0 sda 300 0 2400 100 0 0 0 0 0 90 100 0 0 0 0 0 0
   8       1 sda1 300 0 2400 100 0 0 0 0 0 90 100 0 0 0 0 0 0
  65     160 sdaa 5 0 40 1 0 0 0 0 0 1 1 0 0 0 0 0 0
  11       0 sr0 1 0 8 1 0 0 0 0 0 1 1 0 0 0 0 0 0
 253       0 dm-0 1200 0 72400 900 2000 0 160000 4000 0 4000 4900 0 0 0 0 0 0
   9     127 md127 10 0 80 0 0 0 0 0 0 0 0 0 0 0 0 0 0
 259       3 md127p1 10 0 80 0 0 0 0 0 0 0 0 0 0 0 0 0 0
 179       0 mmcblk0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0
";

fn names(text: &str) -> Vec<String> {
    parse(text).into_keys().map(String::from).collect()
}

#[test]
fn disks_are_listed_without_their_partitions_and_what_is_built_on_them() {
    assert_eq!(names(SERVER), ["nvme0n1", "nvme1n1", "sda", "sdaa"]);
    // Some virtual machines have partitions but no disk.
    assert_eq!(
        names("202 1 xvda1 1 0 8 1 0 0 0 0 0 1 1\n202 2 xvda2 1 0 8 1 0 0 0 0 0 1 1\n").len(),
        2
    );
}

#[test]
fn a_disk_with_several_paths_counts_once() {
    let line = |name: &str| format!("259 0 {name} 1 0 8 1 0 0 0 0 0 1 1\n");
    assert_eq!(names(&(line("nvme0c0n1") + &line("nvme0c1n1"))), ["nvme0c0n1", "nvme0c1n1"]);
    assert_eq!(names(&(line("nvme0c0n1") + &line("nvme0n1"))), ["nvme0n1"]);
}

#[test]
fn a_disk_has_its_reads_writes_and_the_time_it_was_busy() {
    let before = parse(SERVER)["nvme0n1"];
    let now = Counters {
        reads: before.reads + 30,
        read_sectors: before.read_sectors + 240,
        writes: before.writes + 5,
        written_sectors: before.written_sectors + 16,
        busy_ms: before.busy_ms + 500,
    };
    let expected = BlockDevice {
        name: "nvme0n1".into(),
        reads_per_second: 15.0,
        writes_per_second: 2.5,
        read_bytes_per_second: 61_440.0,
        written_bytes_per_second: 4_096.0,
        busy_percentage: 25.0,
    };
    assert_eq!(between("nvme0n1", &before, &now, 2.0), Some(expected));
}

#[test]
fn a_disk_that_works_all_the_time_is_busy_for_at_most_all_of_it() {
    let idle = Counters { reads: 1, read_sectors: 8, writes: 0, written_sectors: 0, busy_ms: 0 };
    let busy = |busy_ms| {
        let now = Counters { busy_ms, ..idle };
        between("sda", &idle, &now, 1.0).map(|device| device.busy_percentage)
    };
    assert_eq!(busy(990), Some(99.0));
    assert_eq!(busy(1_100), Some(100.0), "read a moment late");
    assert_eq!(busy(1_500), Some(100.0), "a long request has ended");
}

#[test]
fn counters_that_fall_and_readings_at_the_same_moment_give_no_value() {
    let before = parse(SERVER)["sda"];
    let reset = Counters { reads: 1, read_sectors: 8, ..before };
    assert_eq!(between("sda", &before, &reset, 1.0), None);
    assert_eq!(between("sda", &before, &before, 0.0), None);
}

#[test]
fn one_implausible_counter_does_not_affect_the_disks_other_rates() {
    let counters = |reads, busy| parse(&format!("8 0 sda {reads} 0 8 1 0 0 0 0 0 {busy} 1"))["sda"];
    for (busy, percentage) in [("4000000000", 0.0), ("-1", 0.0), ("204", 50.0)] {
        let device = between("sda", &counters(10, "4294967000"), &counters(40, busy), 1.0).unwrap();
        assert_eq!(device.reads_per_second, 30.0, "{busy}");
        assert_eq!(device.busy_percentage, percentage, "{busy}");
    }
}

#[test]
fn the_first_reading_of_this_host_has_no_values() {
    let mut devices = BlockDevices::new();
    let begun = Instant::now();
    assert_eq!(devices.read(begun), []);
    let later = devices.read(begun + std::time::Duration::from_secs(1));
    assert!(later.len() <= devices.before.len());
}

proptest! {
    #[test]
    fn any_text_is_read_without_panic(text in "([0-9]{1,3} [0-9] (sda|sd|x)?[0-9p]{0,3}( [0-9]{1,20}){0,12}\n){0,4}.{0,20}") {
        let devices = parse(&text);
        prop_assert!(devices.len() <= text.lines().count());
    }
}
