//! The frame around collectors and other sources of lists: their periods, timeout, limits and log lines.
//!
//! A reading begins up to [`TIMEOUT`] before the sample that carries it, on another thread. A sample only
//! takes the readings that have finished, so it never waits.

mod collector;
mod host;
mod kinds;
mod readers;
mod repair;
mod shell;
mod source;
mod store;

use std::fmt;
use std::time::{Duration, Instant};

use resources_core::contract::List;

use self::kinds::Kinds;
use self::readers::{Progress, Readers};

pub(crate) use self::collector::{Collector, CollectorSource};
pub use self::collector::{ColumnDescription, Description};
pub(crate) use self::host::{Host, ReadError};
pub(crate) use self::shell::shell_word;
pub(crate) use self::source::Source;
pub(crate) use self::store::Store;
pub(crate) use crate::inspection::Inspection;

/// The default of [`Source::timeout`].
pub(crate) const TIMEOUT: Duration = Duration::from_secs(5);

/// The sources of a tracker, and what was sent of their lists.
pub(crate) struct Lists {
    interval: Duration,
    schedules: Vec<Schedule>,
    readers: Readers,
    kinds: Kinds,
}

/// When one source is read.
struct Schedule {
    outline: List,
    /// A multiple of the sampling interval, as only samples carry lists.
    period: Duration,
    timeout: Duration,
    requested: Option<Instant>,
    /// When its lists were last sent with an error, as the reading that is under way takes too long.
    timed_out: Option<Instant>,
    /// A reading that came too late for its sample. The next sample carries it only for lack of a newer
    /// one: a source that waits behind slow ones may be late every time.
    late: Option<Vec<List>>,
}

impl Lists {
    /// The frame for samples that are `interval_ms` apart. The first source with a kind keeps it.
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

    /// Reports in the next sample that this list, which an earlier run may have sent, has ended.
    pub(crate) fn end(&mut self, outline: List) {
        self.kinds.end(outline);
    }

    /// Begins the readings that are due for the next sample. Returns whether it should be called again
    /// in a moment, as a reading may wait behind a slow one.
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
                // A reading that began `TIMEOUT` before its sample has had a moment less.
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

    /// Reads and sends every list again, for readers that may have missed it.
    pub(crate) fn send_again(&mut self) {
        self.schedules.iter_mut().for_each(|schedule| schedule.requested = None);
        self.kinds.send_again();
    }

    /// Notifies the sources that the tracker stops.
    pub(crate) fn stop(self) {
        self.readers.stop();
    }

    /// Blocks until the readings have finished or timed out.
    pub(crate) fn wait(&mut self) {
        let begun = Instant::now();
        let longest =
            self.schedules.iter().map(|schedule| schedule.timeout).max().unwrap_or_default();
        while self.readers.is_busy() && begun.elapsed() < longest {
            std::thread::sleep(Duration::from_millis(20));
            self.readers.start();
        }
    }
}

impl Schedule {
    /// Whether a period has passed since `last`. A third of an interval allows for late ticks.
    fn is_due(&self, last: Option<Instant>, now: Instant, interval: Duration) -> bool {
        last.is_none_or(|last| now.saturating_duration_since(last) + interval / 3 >= self.period)
    }

    /// The lists of a source that does not answer.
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
