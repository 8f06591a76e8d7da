use super::*;

const NOW_S: u64 = 1_800_000_000;

/// A host that booted 1,000 s ago, and mounted `sdb1` 100 s ago.
fn host() -> (tempfile::TempDir, Host) {
    let stat = |started_s: u32| format!("1 (a) S{} {}", " 0".repeat(18), started_s * 100);
    let (root, host) = Host::with_files(&[
        ("/proc/uptime", "1000.00 1"),
        ("/proc/1/stat", &stat(0)),
        ("/proc/7/stat", &stat(900)),
        ("/sys/fs/ext4/sdb1/journal_task", "7"),
        ("/sys/fs/ext4/sdb1/last_error_time", "0"),
        ("/sys/dev/block/other", ""),
    ]);
    std::os::unix::fs::symlink("../../sdb/sdb1", host.path("/sys/dev/block/8:17")).unwrap();
    (root, host)
}

/// Whether `/data` has failed, if the tracker's mount of it has the options `own`.
fn has_failed(writes: &mut Writes, host: &Host, own: &str, file_system: &str) -> bool {
    let (kind, options) = file_system.split_once(' ').unwrap();
    let path = host.path("/data");
    let table = format!("30 1 8:17 / {} {own} - {kind} /dev/sdb1 {options}\n", path.display());
    let [item] = &writes.items(host, table.as_bytes(), NOW_S * 1000)[..] else { panic!("one") };
    assert_eq!(&*item.name, "/data");
    item.state == Some(ItemState::Failed)
}

#[test]
fn a_disk_fails_with_emergency_ro_and_recovers_when_it_is_mounted_again() {
    let ((_root, host), mut writes) = (host(), Writes::default());
    for (options, expected) in [
        ("rw,errors=remount-ro", false),
        ("rw,emergency_ro", true),
        ("rw,shutdown", true),
        ("rw", false),
    ] {
        assert_eq!(has_failed(&mut writes, &host, "ro", &format!("ext4 {options}")), expected);
    }
}

#[test]
fn a_read_only_file_system_has_failed_unless_the_host_has_mounted_it_read_only() {
    let line = |root, options| format!("30 1 8:17 {root} /x {options} - btrfs /dev/sdb1 ro\n");
    for (own, of_init, expected) in [
        ("ro", line("/", "rw"), true),
        ("ro", line("/", "rw") + &line("/nix/store", "ro"), true),
        ("rw", line("/", "ro"), false),
        ("rw", line("/", "ro") + &line("/photos", "rw"), false),
        ("rw", String::new(), true),
        ("ro", String::new(), false),
    ] {
        let (_root, host) = host();
        host.write("/proc/1/mountinfo", &of_init);
        let found = has_failed(&mut Writes::default(), &host, own, "btrfs ro");
        assert_eq!(found, expected, "{own}, {of_init}");
    }
}

#[test]
fn ext4_fails_only_by_a_fatal_error_since_it_was_mounted() {
    for (own, file_system, age_s, behaviour, function, expected) in [
        ("rw", "ext4 rw", 5, "remount-ro", "ext4_lookup", true),
        ("rw", "ext4 rw", 5, "continue", "ext4_journal_check_start", true),
        ("rw", "ext4 rw", 5, "continue", "ext4_lookup", false),
        ("rw", "ext4 rw", 500, "remount-ro", "ext4_lookup", false),
        ("rw", "ext4 ro", 5, "continue", "ext4_lookup", true),
        ("rw", "ext4 ro", 500, "remount-ro", "ext4_lookup", false),
        ("ro", "ext4 ro", 5, "remount-ro", "ext4_lookup", false),
    ] {
        let (_root, host) = host();
        host.write("/sys/fs/ext4/sdb1/last_error_time", &(NOW_S - age_s).to_string());
        host.write("/sys/fs/ext4/sdb1/last_error_func", function);
        host.write("/proc/fs/ext4/sdb1/options", &format!("rw\nerrors={behaviour}\n"));
        let found = has_failed(&mut Writes::default(), &host, own, file_system);
        assert_eq!(found, expected, "{own}, {file_system}, {age_s}, {behaviour}, {function}");
    }
}

#[test]
fn ext4_that_continues_after_errors_fails_by_an_io_error_or_a_refused_write() {
    let (_root, host) = host();
    host.write("/sys/fs/ext4/sdb1/last_error_time", &NOW_S.to_string());
    for (code, expected) in [("2", true), ("8", true), ("5", false)] {
        host.write("/sys/fs/ext4/sdb1/last_error_errcode", code);
        assert_eq!(has_failed(&mut Writes::default(), &host, "rw", "ext4 rw"), expected);
    }
}
