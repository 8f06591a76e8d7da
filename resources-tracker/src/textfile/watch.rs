//! Watches the scripts' directory with inotify.
//!
//! This module does not use the file watcher in `resources-core`, which would cost every tracker a
//! thread. Instead the tokio runtime tracks whether events are pending, so polling takes no system
//! call while there are none.

use std::io;
use std::mem::MaybeUninit;
use std::os::fd::OwnedFd;
use std::path::Path;

use rustix::fs::inotify::{self, CreateFlags, ReadFlags, WatchFlags};
use tokio::io::{Interest, unix::AsyncFd};

use super::file::Change;

/// The maximum number of events per call. The kernel queues the rest, or reports an overflow.
const MAX_EVENTS: usize = 1024;

#[derive(Debug)]
pub(super) struct Watch {
    file: AsyncFd<OwnedFd>,
    /// The watch descriptor, and whether it watches the directory itself rather than an ancestor.
    watched: Option<(i32, bool)>,
}

impl Watch {
    /// Returns `None` outside a tokio runtime, or if the user has no inotify instance left.
    #[expect(deprecated, reason = "sound for an `OwnedFd`, and the replacement is `unsafe`")]
    pub(super) fn new() -> Option<Self> {
        tokio::runtime::Handle::try_current().ok()?;
        let file = inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK).ok()?;
        Some(Self { file: AsyncFd::with_interest(file, Interest::READABLE).ok()?, watched: None })
    }

    /// Watches `dir`, or its nearest existing ancestor while it is missing. Call this before each
    /// listing, as the path may lead elsewhere by then. Returns whether changes will be noticed.
    pub(super) fn renew(&mut self, dir: &Path) -> bool {
        let ends = WatchFlags::ONLYDIR | WatchFlags::MOVE_SELF | WatchFlags::DELETE_SELF;
        let above = ends | WatchFlags::CREATE | WatchFlags::MOVED_TO;
        let inside = above | WatchFlags::MOVED_FROM | WatchFlags::DELETE | WatchFlags::ATTRIB;
        let inside = inside | WatchFlags::MODIFY | WatchFlags::CLOSE_WRITE;
        let before = self.watched.take();
        let mut below = None;
        for path in dir.ancestors() {
            let flags = if below.is_none() { inside } else { above };
            match inotify::add_watch(&self.file, path, flags) {
                Ok(watch) => self.watched = Some((watch, below.is_none())),
                Err(rustix::io::Errno::NOENT) => {
                    below = Some(path);
                    continue;
                }
                Err(_) => {}
            }
            break;
        }
        if let Some((old, _)) = before.filter(|_| before != self.watched) {
            // This fails if the directory was deleted, as the kernel has then removed the watch
            // itself.
            inotify::remove_watch(&self.file, old).ok();
        }
        // If an ancestor is watched, `below` is the missing directory inside it, whose creation
        // will cause an event. If `below` exists after all, no such event will come: it appeared
        // just before the watch began, or is a dangling link.
        self.watched.is_some() && below.is_none_or(|path| path.symlink_metadata().is_err())
    }

    /// Passes each change to `on_change`, with the file's name, or with `None` if any file may have
    /// changed. Never blocks.
    pub(super) fn take(&self, on_change: &mut dyn FnMut(Option<&str>, Change)) {
        let mut buffer = [MaybeUninit::uninit(); 1024];
        let read = self.file.try_io(Interest::READABLE, |file| {
            let mut events = inotify::Reader::new(file, &mut buffer);
            for count in 0.. {
                let event = events.next()?;
                let name = event.file_name().filter(|_| self.watched == Some((event.wd(), true)));
                let change = match event.events() {
                    ReadFlags::MODIFY | ReadFlags::CREATE => Change::Opened,
                    ReadFlags::MOVED_TO => Change::Replaced,
                    ReadFlags::ATTRIB => Change::Touched,
                    _ => Change::Closed,
                };
                on_change(name.map(|name| name.to_string_lossy()).as_deref(), change);
                if count >= MAX_EVENTS && events.is_buffer_empty() {
                    break;
                }
            }
            Ok(())
        });
        if read.is_err_and(|error| error.kind() != io::ErrorKind::WouldBlock) {
            on_change(None, Change::Closed);
        }
    }
}
