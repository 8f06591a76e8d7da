use proptest::prelude::*;

use super::*;

/// A desktop with Btrfs subvolumes, a bind mount, network mounts, images and pseudo-filesystems.
const DESKTOP: &str = r"22 27 0:21 / /proc rw,relatime shared:12 - proc proc rw
23 27 0:22 / /sys rw,relatime shared:7 - sysfs sysfs rw
24 27 0:6 / /dev rw,relatime shared:2 - devtmpfs udev rw,size=12334460k
25 24 0:23 / /dev/shm rw,relatime shared:3 - tmpfs tmpfs rw
1 1 0:2 / / rw - rootfs rootfs rw
27 1 0:30 /@ / rw,relatime shared:1 - btrfs /dev/nvme0n1p2 rw,subvol=/@
40 27 0:30 /@home /home rw,relatime shared:30 - btrfs /dev/nvme0n1p2 rw,subvol=/@home
41 27 259:1 / /boot/efi rw,relatime shared:31 - vfat /dev/nvme0n1p1 rw
42 27 7:1 / /snap/core/1 ro,nodev,relatime shared:32 - squashfs /dev/loop1 ro
43 27 8:1 / /srv/My\040Files rw,relatime shared:33 - ext4 /dev/sda1 rw
44 40 8:1 /photos /home/me/photos rw,relatime shared:33 - ext4 /dev/sda1 rw
45 27 0:50 / /mnt/nas rw,relatime shared:34 - nfs4 nas:/export rw,vers=4.2
46 27 0:51 / /mnt/remote rw,relatime shared:35 - fuse.sshfs me@there:/ rw
47 27 0:52 / /run/user/1000/gvfs rw,relatime shared:36 - fuse.gvfsd-fuse gvfsd-fuse rw
48 27 0:53 / /var/lib/docker/overlay2/x/merged rw,relatime shared:37 - overlay overlay rw
49 27 11:0 / /media/cdrom ro,relatime shared:38 - iso9660 /dev/sr0 ro
50 27 0:54 / /tank rw,relatime shared:39 - zfs tank rw
53 50 0:57 / /tank/.zfs/snapshot/old ro,relatime shared:42 - zfs tank@old ro
51 27 0:55 / /net rw,relatime shared:40 - autofs systemd-1 rw
52 27 0:56 / /sys/fs/cgroup rw,relatime shared:41 - cgroup2 cgroup2 rw
";

/// A container that sees the host's `/` at `/host`.
const CONTAINER: &str = "\
600 500 0:60 / / rw,relatime master:1 - overlay overlay rw,lowerdir=/x
601 600 0:61 / /proc rw,nosuid - proc proc rw
610 600 254:1 / /host ro,relatime master:1 - ext4 /dev/vda1 rw
611 610 254:2 / /host/home ro,relatime master:2 - xfs /dev/vda2 rw
612 610 0:23 / /host/run ro,nosuid master:3 - tmpfs tmpfs rw
613 610 254:1 /var/lib/docker /host/srv/docker ro,relatime master:1 - ext4 /dev/vda1 rw
620 600 254:1 /var/lib/docker/containers/c/hosts /etc/hosts rw,relatime - ext4 /dev/vda1 rw
621 600 254:1 /var/lib/docker/containers/c/resolv.conf /etc/resolv.conf rw - ext4 /dev/vda1 rw
622 600 254:3 / /hostile rw,relatime - ext4 /dev/vda3 rw
";

fn names(table: &str, host_root: Option<&str>, filter: &NameFilter) -> Vec<String> {
    select(&parse(table.as_bytes()), host_root.map(Path::new), filter)
        .into_iter()
        .map(|disk| {
            let mark = if disk.kind == MountKind::Remote { " (remote)" } else { "" };
            format!("{}{mark}", disk.name)
        })
        .collect()
}

fn filter(include: &str, exclude: &str) -> NameFilter {
    NameFilter::new(&[include.to_owned()], &[exclude.to_owned()]).unwrap()
}

#[test]
fn selects_disks_only_and_each_device_once() {
    assert_eq!(
        names(DESKTOP, None, &NameFilter::default()),
        ["/", "/boot/efi", "/mnt/nas (remote)", "/mnt/remote (remote)", "/srv/My Files", "/tank"]
    );
}

#[test]
fn a_disk_keeps_its_name_when_one_of_its_directories_is_mounted_elsewhere() {
    let table = "27 1 8:1 / / rw - ext4 /dev/sda1 rw\n\
                 43 27 8:2 / /srv/photos rw - ext4 /dev/sdb1 rw\n\
                 44 27 8:2 /new /in rw - ext4 /dev/sdb1 rw\n\
                 45 27 8:2 / /p rw - ext4 /dev/sdb1 rw\n";
    assert_eq!(names(table, None, &filter("", "/p")), ["/", "/srv/photos"]);
    assert_eq!(names(table, None, &NameFilter::default()), ["/", "/p"], "as `df` does");
    // The root filesystem is a subvolume too.
    let table = "27 1 0:30 /@rootfs / rw - btrfs /dev/sda2 rw,subvol=/@rootfs\n\
                 28 27 0:30 /@home /home rw - btrfs /dev/sda2 rw,subvol=/@home\n\
                 29 27 0:30 / /mnt/all rw - btrfs /dev/sda2 rw,subvol=/\n";
    assert_eq!(names(table, None, &NameFilter::default()), ["/"]);
}

#[test]
fn a_mount_that_another_one_covers_is_left_out() {
    let table = "27 1 8:1 / / rw - ext4 /dev/sda1 rw\n\
                 30 27 8:2 / /a/b rw - ext4 /dev/sdb1 rw\n\
                 31 30 8:3 / /a/b/c rw - ext4 /dev/sdc1 rw\n\
                 32 27 8:4 / /a rw - ext4 /dev/sdd1 rw\n\
                 33 32 8:5 / /a/b rw - ext4 /dev/sde1 rw\n";
    assert_eq!(names(table, None, &NameFilter::default()), ["/", "/a", "/a/b"]);
    let without_top: String = table.lines().take(4).flat_map(|line| [line, "\n"]).collect();
    assert_eq!(names(&without_top, None, &NameFilter::default()), ["/", "/a"]);
}

#[test]
fn a_root_counts_whatever_it_is_made_of() {
    for fs_type in ["overlay", "tmpfs", "aufs"] {
        let table = format!(
            "27 1 0:30 / / rw - {fs_type} none rw\n28 27 0:31 / /x rw - {fs_type} none rw\n"
        );
        assert_eq!(names(&table, None, &NameFilter::default()), ["/"], "{fs_type}");
    }
    for image in ["squashfs /dev/root ro", "overlay composefs ro,lowerdir+=/x,datadir+=/y"] {
        let table = format!("27 1 7:0 / / ro - {image}\n");
        assert!(names(&table, None, &NameFilter::default()).is_empty(), "{image}");
    }
}

#[test]
fn read_only_images_are_no_disks_but_disks_mounted_read_only_are() {
    let sys = tempfile::tempdir().unwrap();
    for (file, response) in
        [("dev/block/7:0", "1\n"), ("dev/block/8:1", "0\n"), ("class/block/loop1", "1\n")]
    {
        std::fs::create_dir_all(sys.path().join(file)).unwrap();
        std::fs::write(sys.path().join(file).join("ro"), response).unwrap();
    }
    let table = "27 1 8:1 / / ro - ext4 /dev/sda1 ro,errors=remount-ro\n\
                 28 27 7:0 / /image rw - ext4 /dev/loop0 ro\n\
                 29 27 0:40 / /btrfs ro - btrfs /dev/loop1 ro\n\
                 30 27 0:41 / /pool ro - zfs pool ro\n\
                 31 27 0:42 / /tmp/.mount_app ro - fuse.Some.AppImage Some.AppImage rw\n";
    let mut mounts = parse(table.as_bytes());
    mark_images(&mut mounts, sys.path());
    let selected = select(&mounts, None, &NameFilter::default());
    let names: Vec<_> = selected.iter().map(|disk| &*disk.name).collect();
    assert_eq!(names, ["/", "/pool"]);
}

#[test]
fn an_automounted_disk_is_read_less_often_than_its_timeout() {
    let table = "27 1 8:1 / / rw - ext4 /dev/sda1 rw,timeout=5\n\
                 40 27 0:50 / /nas rw - autofs systemd-1 rw,fd=41,timeout=60,direct\n\
                 41 40 0:51 / /nas rw - nfs4 nas:/export rw\n\
                 42 27 0:52 / /net rw - autofs /etc/auto.net rw,timeout=300,indirect\n\
                 43 42 8:2 / /net/disk rw - ext4 /dev/sdb1 rw\n\
                 44 27 0:53 / /always rw - autofs systemd-1 rw,timeout=0,direct\n\
                 45 44 8:3 / /always rw - ext4 /dev/sdc1 rw\n";
    let selected = select(&parse(table.as_bytes()), None, &NameFilter::default());
    let rests: Vec<_> =
        selected.iter().map(|disk| (&*disk.name, disk.min_interval.as_secs())).collect();
    assert_eq!(rests, [("/", 0), ("/always", 0), ("/nas", 120), ("/net/disk", 600)]);
    // A reading can trigger the automount and then has to wait for it.
    assert_eq!(selected[3].kind, MountKind::Remote);
}

#[test]
fn a_mount_in_the_fallback_directory_is_read_but_does_not_name_the_disk() {
    let table = "27 1 8:1 / / rw - ext4 /dev/sda1 rw\n\
                 28 27 8:2 / /var/lib/database/log rw - ext4 /dev/sdb1 rw\n\
                 29 27 8:2 / /run/resources-disks/log ro - ext4 /dev/sdb1 rw\n";
    let selected = select(&parse(table.as_bytes()), None, &NameFilter::default());
    assert_eq!(&*selected[1].name, "/var/lib/database/log");
    assert_eq!(selected[1].fallback_path.as_deref(), Some(Path::new("/run/resources-disks/log")));
    assert_eq!(selected[0].fallback_path, None);
    // The same holds in a container that sees both mounts below the host root.
    let table = "27 1 8:1 / /host ro - ext4 /dev/sda1 rw\n\
                 28 27 8:2 / /host/var/lib/database/log ro - ext4 /dev/sdb1 rw\n\
                 29 27 8:2 / /host/run/resources-disks/log ro - ext4 /dev/sdb1 rw\n";
    assert_eq!(names(table, Some("/host"), &NameFilter::default()), ["/", "/var/lib/database/log"]);
}

#[test]
fn names_stay_different_however_long_they_are_and_whatever_their_bytes() {
    let long = "x".repeat(3_000);
    let table = [
        b"27 1 8:1 / /caf\xe9 rw - ext4 /dev/sda1 rw\n28 1 8:2 / /caf\xe8 rw - ext4 /dev/sdb1 rw\n"
            .to_vec(),
        format!("29 1 8:3 / /{long}a{long} rw - ext4 /dev/sdc1 rw\n").into_bytes(),
        format!("30 1 8:4 / /{long}b{long} rw - ext4 /dev/sdd1 rw\n").into_bytes(),
    ];
    let selected = select(&parse(&table.concat()), None, &NameFilter::default());
    let names: std::collections::BTreeSet<_> = selected.iter().map(|disk| &*disk.name).collect();
    assert_eq!(names.len(), 4);
    assert!(names.contains(r"/caf\xe9") && names.contains(r"/caf\xe8"));
    assert!(names.iter().all(|name| name.len() <= MAX_NAME_BYTES));
}

#[test]
fn globs_apply_before_each_device_is_selected_once() {
    assert_eq!(names(DESKTOP, None, &filter("/home/**", "")), ["/home/me/photos"]);
    assert_eq!(
        names(DESKTOP, None, &filter("", "/mnt/**")),
        ["/", "/boot/efi", "/srv/My Files", "/tank"]
    );
}

#[test]
fn with_a_host_root_only_its_disks_are_selected_under_the_hosts_names() {
    assert_eq!(names(CONTAINER, Some("/host"), &NameFilter::default()), ["/", "/home"]);
    let selected =
        select(&parse(CONTAINER.as_bytes()), Some(Path::new("/host")), &NameFilter::default());
    assert_eq!(selected[1].path, Path::new("/host/home"), "read where it is mounted here");
}

#[test]
fn files_that_a_container_engine_mounts_are_no_disks() {
    let own = "600 500 0:60 / / rw - overlay overlay rw\n\
                   620 600 254:1 /c/hosts /etc/hosts rw - ext4 /dev/vda1 rw\n";
    assert_eq!(names(own, None, &NameFilter::default()), ["/"]);
}

#[test]
fn the_last_mount_at_a_mount_point_hides_the_others() {
    let table = "30 1 8:1 / /data rw - ext4 /dev/sda1 rw\n\
                     31 30 0:40 / /data rw - tmpfs tmpfs rw\n";
    assert!(names(table, None, &NameFilter::default()).is_empty());
}

#[test]
fn decodes_only_the_escapes_of_the_kernel() {
    assert_eq!(unescape(br"a\040b\011c\134d"), b"a b\tc\\d");
    assert_eq!(unescape(br"\8\04"), br"\8\04");
    assert_eq!(unescape(br"\777"), br"\777", "no byte has this value");
}

#[test]
fn skips_a_line_that_is_cut_short() {
    assert!(parse(b"27 1 8:1 / /\n\n1 2 3\n27 1 8:1 / / rw - ext4\n").is_empty());
}

#[test]
fn this_host_has_a_table_of_mounts() {
    assert!(!parse(&std::fs::read("/proc/self/mountinfo").unwrap()).is_empty());
}

#[test]
fn a_bind_mounted_file_is_no_disk() {
    let file = tempfile::NamedTempFile::new().unwrap();
    for (path, count) in
        [(file.path(), 0), (Path::new("/dev/null"), 0), (file.path().parent().unwrap(), 1)]
    {
        let table = format!("2 1 8:1 /app {} rw - ext4 /dev/sda1 rw", path.display());
        assert_eq!(select(&parse(table.as_bytes()), None, &NameFilter::default()).len(), count);
    }
}

proptest! {
    #[test]
    fn any_table_is_read_without_panic(
        table in prop::collection::vec(prop::sample::select(b" -\\0\n:/a7".to_vec()), 0..200),
    ) {
        select(&parse(&table), None, &NameFilter::default());
    }
}
