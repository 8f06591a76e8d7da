//! Sleeps between two samples with as few wake-ups as possible.
//!
//! tokio's timer wakes its thread twice for a sleep of more than 64 ms, and wake-ups with cold
//! caches are most of a tracker's CPU cost. A Linux timerfd wakes the thread only once.

use std::time::Duration;
#[cfg(target_os = "linux")]
use std::{io, os::fd::OwnedFd};

#[cfg(target_os = "linux")]
use tokio::io::{Interest, unix::AsyncFd};

#[derive(Debug, Default)]
pub(super) struct Timer {
    /// The timerfd, which is created at the first sleep.
    #[cfg(target_os = "linux")]
    file: Option<AsyncFd<OwnedFd>>,
}

impl Timer {
    /// Sleeps for `time`. After a cancelled sleep, the next one may end early.
    pub(super) async fn sleep(&mut self, time: Duration) {
        #[cfg(target_os = "linux")]
        match self.sleep_in_kernel(time).await {
            Ok(()) => return,
            Err(error) => tracing::debug!(%error, "cannot use a timer of the kernel"),
        }
        tokio::time::sleep(time).await;
    }

    #[cfg(target_os = "linux")]
    #[expect(deprecated, reason = "sound for an `OwnedFd`, and the replacement is `unsafe`")]
    async fn sleep_in_kernel(&mut self, time: Duration) -> io::Result<()> {
        use rustix::time::{
            Itimerspec, TimerfdClockId, TimerfdFlags, TimerfdTimerFlags, Timespec, timerfd_create,
            timerfd_settime,
        };

        let file = match &mut self.file {
            Some(file) => file,
            none => {
                let flags = TimerfdFlags::CLOEXEC | TimerfdFlags::NONBLOCK;
                let file = timerfd_create(TimerfdClockId::Monotonic, flags)?;
                none.insert(AsyncFd::with_interest(file, Interest::READABLE)?)
            }
        };
        // A time of zero would turn the timer off.
        let it_value = time.max(Duration::from_nanos(1)).try_into().map_err(io::Error::other)?;
        let once = Itimerspec { it_value, it_interval: Timespec::default() };
        // Setting the timer also resets its count of expirations, so there is no need to read the
        // file to clear that count.
        timerfd_settime(&*file, TimerfdTimerFlags::empty(), &once)?;
        file.readable().await?.clear_ready();
        Ok(())
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::time::Instant;

    use resources_core::test_support::in_time;

    use super::*;

    #[tokio::test]
    async fn each_sleep_ends_and_none_before_its_time() {
        let mut timer = Timer::default();
        for time in [20, 0, 20, 1].map(Duration::from_millis) {
            let begun = Instant::now();
            in_time("it ends", timer.sleep_in_kernel(time)).await.unwrap();
            assert!(begun.elapsed() >= time);
        }
    }
}
