use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Condvar, Mutex};
use std::time::Duration;

use resources_model::contract::Usage;

use super::*;

/// A file server that can become unreachable: reads below `/hung` block until it is back.
#[derive(Default)]
struct Server {
    gone: Mutex<bool>,
    back: Condvar,
    reads: AtomicU32,
}

const SPACE: Space = Space { usage: Usage { total_bytes: 100, used_bytes: 40 }, inodes: None };

impl Server {
    fn read(&self, path: &Path) -> Option<Space> {
        if path.starts_with("/hung") {
            self.reads.fetch_add(1, Ordering::SeqCst);
            let gone = self.gone.lock().unwrap();
            drop(self.back.wait_while(gone, |gone| *gone).unwrap());
        }
        Some(SPACE)
    }

    fn set_gone(&self, gone: bool) {
        *self.gone.lock().unwrap() = gone;
        self.back.notify_all();
    }
}

fn mount(path: &str, kind: MountKind) -> DiskMount {
    DiskMount {
        path: path.into(),
        device: path.into(),
        fallback_path: None,
        name: path.into(),
        kind,
        min_interval: Duration::ZERO,
        is_read_only_fuse: false,
        dataset: None,
    }
}

fn remote_mounts() -> Vec<DiskMount> {
    ["/hung", "/fine"].map(|path| mount(path, MountKind::Remote)).into()
}

fn sample(readers: &mut DiskReaders) -> Vec<String> {
    let disks = readers.read(Instant::now());
    let mut names: Vec<String> = disks.into_iter().map(|disk| disk.mount_point.into()).collect();
    names.sort();
    names
}

/// Samples until the result has exactly the `wanted` mounts, as threads can be late on a busy host.
fn until(readers: &mut DiskReaders, wanted: &[&str], what: &str) {
    let begun = Instant::now();
    while sample(readers) != wanted {
        assert!(begun.elapsed() < Duration::from_secs(60), "{what}");
    }
}

#[test]
fn a_mount_that_hangs_delays_no_other_and_comes_back() {
    let server = Arc::new(Server::default());
    let asked = Arc::clone(&server);
    let mut readers = DiskReaders::new(move |path| Ok(asked.read(path)));
    readers.set_mounts(remote_mounts());
    until(&mut readers, &["/fine", "/hung"], "a mount is not shown");

    server.set_gone(true);
    // The last response is used while it is fresh.
    until(&mut readers, &["/fine"], "the hung mount is still shown");
    let asked = server.reads.load(Ordering::SeqCst);
    let begun = Instant::now();
    for _ in 0..100 {
        assert_eq!(sample(&mut readers), ["/fine"]);
    }
    assert!(begun.elapsed() < WAIT * 90, "samples waited for a mount known to hang");
    assert_eq!(server.reads.load(Ordering::SeqCst), asked, "more than one read at a time");

    server.set_gone(false);
    until(&mut readers, &["/fine", "/hung"], "the mount did not come back");
}

#[test]
fn a_new_mount_does_not_wait_for_a_hung_mount_at_the_same_path() {
    let server = Arc::new(Server::default());
    server.set_gone(true);
    let asked = Arc::clone(&server);
    let mut readers = DiskReaders::new(move |path| {
        let is_old = asked.reads.load(Ordering::SeqCst) == 0;
        Ok(if is_old { asked.read(path) } else { Some(SPACE) })
    });
    let old = mount("/hung", MountKind::Remote);
    readers.set_mounts(vec![old.clone()]);
    assert!(sample(&mut readers).is_empty());
    while server.reads.load(Ordering::SeqCst) == 0 {
        std::thread::yield_now();
    }
    readers.set_mounts(vec![DiskMount { device: "0:99".into(), ..old }]);
    until(&mut readers, &["/hung"], "the new mount is not shown");
    server.set_gone(false);
}

#[test]
fn an_unmounted_disk_is_forgotten() {
    let mut readers = DiskReaders::new(|_| Ok(Some(SPACE)));
    readers.set_mounts(remote_mounts());
    until(&mut readers, &["/fine", "/hung"], "a mount is not shown");
    readers.set_mounts(vec![mount("/hung", MountKind::Remote)]);
    assert_eq!(readers.readers.len(), 1);
    until(&mut readers, &["/hung"], "the other mount is not shown");
}

#[test]
fn a_disk_that_cannot_be_read_is_logged_once() {
    let mut readers = DiskReaders::new(|_| Err(io::ErrorKind::PermissionDenied.into()));
    readers.set_mounts(vec![mount("/db/wal", MountKind::Local)]);
    assert!(sample(&mut readers).is_empty());
    let denied = Unreadable::new(UnreadableCode::DiskDenied, Some("/db/wal"));
    assert_eq!(readers.unreadable(), [denied]);
    let was_logged = |readers: &DiskReaders| readers.readers[Path::new("/db/wal")].error_logged;
    assert!(was_logged(&readers));
    // The mount table is read again periodically.
    readers.set_mounts(vec![mount("/db/wal", MountKind::Local)]);
    assert!(was_logged(&readers), "it would be logged again");
    let advice = advice("/db/wal", &io::ErrorKind::PermissionDenied.into());
    for named in ["/db/wal", FALLBACK_DIR, "--disks-exclude"] {
        assert!(advice.contains(named), "{advice}");
    }
}

#[test]
fn a_disk_without_permission_is_read_at_its_fallback_path() {
    let mut readers = DiskReaders::new(|path| {
        let is_open = path.starts_with("/open");
        if is_open { Ok(Some(SPACE)) } else { Err(io::ErrorKind::PermissionDenied.into()) }
    });
    let closed = mount("/closed/wal", MountKind::Local);
    readers.set_mounts(vec![DiskMount { fallback_path: Some("/open/wal".into()), ..closed }]);
    assert_eq!(sample(&mut readers), ["/closed/wal"]);
    assert_eq!(readers.unreadable(), []);
}

#[test]
fn an_automount_is_read_rarely_enough_to_be_unmounted() {
    let reads = Arc::new(AtomicU32::new(0));
    let counted = Arc::clone(&reads);
    let mut readers = DiskReaders::new(move |_| {
        counted.fetch_add(1, Ordering::SeqCst);
        Ok(Some(SPACE))
    });
    let min_interval = Duration::from_secs(120);
    readers.set_mounts(vec![DiskMount { min_interval, ..mount("/backup", MountKind::Local) }]);
    let begun = Instant::now();
    for second in 0..100 {
        let disks = readers.read(begun + Duration::from_secs(second));
        assert_eq!(disks.len(), 1, "samples in between repeat the last reading");
    }
    assert_eq!(reads.load(Ordering::SeqCst), 1);
    readers.read(begun + min_interval);
    assert_eq!(reads.load(Ordering::SeqCst), 2);
}

#[test]
fn a_read_only_fuse_mount_without_any_space_is_an_image() {
    let full = Space { usage: Usage { total_bytes: 100, used_bytes: 100 }, ..SPACE };
    let mut readers = DiskReaders::new(move |_| Ok(Some(full)));
    let image = DiskMount { is_read_only_fuse: true, ..mount("/image", MountKind::Local) };
    readers.set_mounts(vec![image, mount("/full", MountKind::Local)]);
    assert_eq!(sample(&mut readers), ["/full"]);
}
