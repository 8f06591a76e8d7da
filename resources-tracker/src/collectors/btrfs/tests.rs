use resources_model::contract::ItemState::{Failed, Ok, Unknown, Warning};

use super::*;

const GIB: u64 = 1 << 30;

fn write(host: &Host, file: &str, text: impl ToString) {
    host.write(&format!("{SYSFS_DIR}/1-a/{file}"), &text.to_string());
}

/// A mirror of two 100 GiB devices, whose 4 GiB of metadata are nearly used up.
fn mirror() -> (tempfile::TempDir, Host) {
    let (root, host) = Host::with_files(&[("/sys/fs/btrfs/features/raid56", "0")]);
    write(&host, "label", "data\n");
    for (number, disk) in [(1, "sda"), (2, "sdb")] {
        write(&host, &format!("devices/{disk}/size"), 100 * GIB / 512);
        write(&host, &format!("devinfo/{number}/missing"), 0);
        write(&host, &format!("devinfo/{number}/error_stats"), "write_errs 0\nread_errs 0\n");
    }
    for (file, bytes) in [
        ("metadata/total_bytes", 4 * GIB),
        ("metadata/disk_total", 8 * GIB),
        ("metadata/bytes_used", 3 * GIB - GIB / 4),
        ("global_rsv_size", GIB / 2),
        ("data/disk_total", 180 * GIB),
        ("system/disk_total", 0),
    ] {
        write(&host, &format!("allocation/{file}"), bytes);
    }
    (root, host)
}

/// The items for the filesystem and for its errors, as a newly started tracker reports them.
fn read(host: &mut Host, now_ms: u64) -> [Item; 2] {
    Btrfs::default().read_at(host, now_ms).unwrap().try_into().unwrap()
}

#[test]
fn metadata_is_full_only_when_it_cannot_grow() {
    let (_root, mut host) = mirror();
    let [item, _] = read(&mut host, 0);
    assert_eq!((&*item.name, item.state), ("data", Some(Ok)));
    assert_eq!(item.values, [0.0, 0.0, 32.5, 12.0 * GIB as f64].map(Some));
    write(&host, "allocation/data/disk_total", 192 * GIB - (2 << 20));
    let [item, _] = read(&mut host, 0);
    assert_eq!(item.state, Some(Failed));
    assert!(item.text.unwrap().starts_with("metadata is 81 % full and cannot grow"));
    write(&host, "allocation/metadata/bytes_used", GIB);
    assert_eq!(read(&mut host, 0)[0].state, Some(Ok));
}

#[test]
fn a_missing_device_is_named_and_not_reported_as_a_lack_of_space() {
    let (_root, mut host) = mirror();
    write(&host, "devinfo/2/missing", 1);
    std::fs::remove_dir_all(host.path("/sys/fs/btrfs/1-a/devices/sdb")).unwrap();
    let [item, _] = read(&mut host, 0);
    let text = "device 2 is missing beside sda; run `btrfs replace`";
    assert_eq!((item.state, item.text.as_deref()), (Some(Failed), Some(text)));
    assert_eq!(item.values, [Some(1.0), Some(0.0), None, None]);
}

#[test]
fn growing_errors_are_a_failure_for_a_day_or_until_a_reset_also_across_restarts() {
    let (_root, mut host) = mirror();
    for (hour, count, state, text) in [
        (100, 3, Warning, "stay at 3"),
        (101, 4, Failed, "errors of device 2 grew from 3 to 4"),
        (120, 6, Failed, "grew from 3 to 6"),
        (143, 6, Failed, "grew from 3 to 6"),
        (144, 6, Warning, "stay at 6"),
        (145, 7, Failed, "grew from 6 to 7"),
        (146, 0, Ok, ""),
        (147, 1, Failed, "grew from 0 to 1"),
    ] {
        write(&host, "devinfo/2/error_stats", format!("write_errs 0\ncorruption_errs {count}\n"));
        let [file_system, item] = read(&mut host, hour * 3_600_000);
        assert_eq!(file_system.state, Some(Ok), "errors would hide a missing device");
        assert_eq!(item.state, Some(state), "at hour {hour}");
        assert!(item.text.unwrap_or_default().contains(text), "at hour {hour}");
    }
}

#[test]
fn an_old_kernel_is_unknown_and_names_are_unique_even_if_labels_are_not() {
    let (_root, mut host) = mirror();
    host.write("/sys/fs/btrfs/2-b/label", "data");
    host.write("/sys/fs/btrfs/3-c/label", "\n");
    let items = Btrfs::default().read(&mut host).unwrap();
    let items: Vec<_> = items.iter().map(|item| (&*item.name, item.state.unwrap())).collect();
    assert_eq!(
        items,
        [("data 1-a", Ok), ("data 1-a errors", Ok), ("data 2-b", Unknown), ("3-c", Unknown)]
    );
}

#[test]
fn only_a_file_system_that_cannot_be_read_is_unknown() {
    let (_root, mut host) = Host::with_files(&[
        ("/sys/fs/btrfs/a-1/devinfo/1/missing/is-a-directory", ""),
        ("/sys/fs/btrfs/b-2/devinfo/1/missing", "1"),
    ]);
    let items = Btrfs::default().read(&mut host).unwrap();
    let states: Vec<_> = items.iter().map(|item| (&*item.name, item.state.unwrap())).collect();
    assert_eq!(states, [("a-1", Unknown), ("a-1 errors", Unknown), ("b-2", Failed)]);
}
