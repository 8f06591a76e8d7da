//! Runs the sources of lists: collectors, exporters and script files. A list is a table of things
//! of one kind, such as `container`, with an item for each thing. This module schedules the
//! sources' readings, enforces timeouts and size limits, and logs errors.
//!
//! A reading starts on another thread, up to [`TIMEOUT`] before the sample that will carry it. A
//! sample takes only the readings that have finished, so it never waits.

mod collector;
mod devices;
mod host;
mod kinds;
mod read_error;
mod readers;
mod store;

use std::fmt;
use std::time::{Duration, Instant};

use resources_model::contract::List;

use self::kinds::Kinds;
use self::readers::{Progress, Readers};

pub(crate) use self::collector::{Collector, CollectorSource, column, shell_word};
pub use self::collector::{ColumnDescription, Description};
pub(crate) use self::host::Host;
pub(crate) use self::read_error::ReadError;
pub(crate) use self::store::Store;
pub(crate) use crate::inspection::Inspection;

/// The default of [`Source::timeout`].
pub(crate) const TIMEOUT: Duration = Duration::from_secs(5);

/// Anything that yields lists: a collector, an exporter, or the directory of script files. The
/// kinds of its lists may be known only at run time.
pub(crate) trait Source: Send {
    /// The source's outline: a list without items, whose `every_ms` is the time between two
    /// readings. If a reading hangs before the source has produced any list, the outline is sent
    /// with an error.
    fn outline(&self) -> List;

    /// Reads all current lists of the source. A kind that is no longer among them is reported to
    /// the hub as ended. This runs on another thread, so it may block.
    ///
    /// A list's `every_ms` may be longer than the outline's. An unchanged list is then sent only
    /// that often, but at least once a minute. A changed list is always sent.
    fn read(&mut self) -> Vec<List>;

    /// The source's lists are sent with an error while a reading takes longer than this.
    fn timeout(&self) -> Duration {
        TIMEOUT
    }

    /// Whether this period's reading could find anything new. If not, no thread is woken. The
    /// sampler calls this directly, so it must not block.
    fn is_due(&mut self) -> bool {
        true
    }

    /// Whether an event has changed the source's lists. If so, the sampler calls
    /// [`read`](Self::read) directly for the current sample, so that reading must not block.
    fn has_update(&self) -> bool {
        false
    }

    /// Called when the tracker stops, unless a reading is in progress.
    fn stop(&mut self) {}
}

/// Schedules the readings of all sources, and collects their lists for each sample.
pub(crate) struct Lists {
    interval: Duration,
    schedules: Vec<Schedule>,
    readers: Readers,
    kinds: Kinds,
}

/// The schedule of one source.
struct Schedule {
    outline: List,
    /// A multiple of the sampling interval, as only samples carry lists.
    period: Duration,
    timeout: Duration,
    /// When a reading was last requested.
    requested: Option<Instant>,
    /// When the source's lists were last sent with an error because the current reading takes too
    /// long.
    timed_out: Option<Instant>,
    /// A reading that finished too late for its sample. The next sample carries it if there is no
    /// newer one, because a source that is queued behind slow sources may be late every time.
    late: Option<Vec<List>>,
}

impl Lists {
    /// Schedules `sources` for samples that are `interval_ms` apart. If two sources report the same
    /// kind, the first one keeps it.
    pub(crate) fn new(sources: Vec<Box<dyn Source>>, interval_ms: u64) -> Self {
        let schedules = sources.iter().map(|source| {
            let outline = source.outline();
            let period_ms = outline.every_ms.max(1).next_multiple_of(interval_ms);
            Schedule {
                outline,
                period: Duration::from_millis(period_ms),
                timeout: source.timeout(),
                requested: None,
                timed_out: None,
                late: None,
            }
        });
        Self {
            interval: Duration::from_millis(interval_ms),
            schedules: schedules.collect(),
            readers: Readers::new(sources),
            kinds: Kinds::default(),
        }
    }

    /// Tells the hub in the next sample that the list `outline` has ended, that is, will no longer
    /// be sent. This is for a source that is turned off, whose list an earlier run of the tracker
    /// may have sent.
    pub(crate) fn end(&mut self, outline: List) {
        self.kinds.end(outline);
    }

    /// Starts the readings that are due for the next sample. Returns whether to call this again
    /// shortly, because a reading may be queued behind a slow one.
    pub(crate) fn prepare(&mut self, now: Instant) -> bool {
        for (index, schedule) in self.schedules.iter_mut().enumerate() {
            let is_due = schedule.is_due(schedule.requested, now, self.interval);
            if is_due && self.readers.request(index, now, &mut schedule.late) {
                (schedule.requested, schedule.timed_out) = (Some(now), None);
            }
        }
        self.readers.start()
    }

    /// The lists for the sample that is taken `now`.
    pub(crate) fn take(&mut self, now: Instant) -> Vec<List> {
        for (index, schedule) in self.schedules.iter_mut().enumerate() {
            let late = schedule.late.take();
            let lists = match self.readers.take(index, now) {
                Progress::Read(lists) => lists,
                // Treat the reading as hung after nine tenths of the timeout. A reading starts
                // slightly less than `TIMEOUT` before its sample, so the full timeout would not
                // have passed yet, and the error would be sent one sample later.
                Progress::ReadingSince(since)
                    if now >= since + schedule.timeout * 9 / 10
                        && schedule.is_due(schedule.timed_out, now, self.interval) =>
                {
                    schedule.timed_out = Some(now);
                    schedule.hanging(self.kinds.outlines(index))
                }
                Progress::Idle | Progress::Requested | Progress::ReadingSince(_) => {
                    let Some(late) = late else { continue };
                    late
                }
            };
            self.kinds.update(index, lists, schedule.period, now);
        }
        self.kinds.take_due()
    }

    /// Reads and sends every list again, in case the hub has missed it.
    pub(crate) fn send_again(&mut self) {
        self.schedules.iter_mut().for_each(|schedule| schedule.requested = None);
        self.kinds.send_again();
    }

    /// Tells the sources that the tracker is stopping.
    pub(crate) fn stop(self) {
        self.readers.stop();
    }

    /// Blocks until the readings have finished or timed out.
    pub(crate) fn wait(&mut self) {
        let begun = Instant::now();
        let max_timeout =
            self.schedules.iter().map(|schedule| schedule.timeout).max().unwrap_or_default();
        while self.readers.is_busy() && begun.elapsed() < max_timeout {
            std::thread::sleep(Duration::from_millis(20));
            self.readers.start();
        }
    }
}

impl Schedule {
    /// Whether a period has passed since `last`, with a tolerance of a third of the sampling
    /// interval because ticks can be late.
    fn is_due(&self, last: Option<Instant>, now: Instant, interval: Duration) -> bool {
        last.is_none_or(|last| now.saturating_duration_since(last) + interval / 3 >= self.period)
    }

    /// Returns the lists to send for a source whose reading hangs: no items, and an error.
    fn hanging(&self, mut outlines: Vec<List>) -> Vec<List> {
        if outlines.is_empty() {
            outlines.push(self.outline.clone());
        }
        let reason = format!(
            "reading `{}` takes more than {:?}; check the device or file system behind it",
            self.outline.kind, self.timeout
        );
        outlines.into_iter().map(|list| list.with_error(&reason)).collect()
    }
}

impl fmt::Debug for Lists {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Lists").field("kinds", &self.kinds).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
