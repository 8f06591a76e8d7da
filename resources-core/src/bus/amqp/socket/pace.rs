//! Decides when a connection pauses before it reads again.
//!
//! RabbitMQ writes the messages of a burst one by one, and more slowly than we process them.
//! Without a pause, each would wake lapin's thread and ours, which takes more CPU than its
//! processing.

use std::time::{Duration, Instant};

/// How long the data of a burst gathers. Data that follows a read sooner than this is a burst.
pub(super) const PAUSE: Duration = Duration::from_millis(2);

/// Recognises a burst: data that keeps arriving unasked. So what arrives after a quiet time, or in
/// response to a write, is read at once.
#[derive(Debug, Default)]
pub(super) struct Pace {
    /// The time of the last read that had data, unless something was written since.
    read_at: Option<Instant>,
    /// Whether a read has found no more data. A short read does not prove that, as TLS returns only
    /// a few records at a time.
    is_emptied: bool,
}

impl Pace {
    pub(super) const fn record_read(&mut self, now: Instant, has_data: bool) {
        self.is_emptied = !has_data;
        if has_data {
            self.read_at = Some(now);
        }
    }

    pub(super) const fn record_write(&mut self) {
        self.read_at = None;
    }

    /// Whether to pause before the data that has arrived `now` is read.
    pub(super) fn is_due(&self, now: Instant) -> bool {
        self.is_emptied && self.read_at.is_some_and(|at| now - at < PAUSE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether there is a pause before each read. Data arrives at `times_ms`, and `then` follows
    /// each read.
    fn pauses(times_ms: &[u64], then: fn(&mut Pace, Instant)) -> Vec<bool> {
        let (mut pace, start) = (Pace::default(), Instant::now());
        let read = |ms: &u64| {
            let arrival = start + Duration::from_millis(*ms);
            let has_pause = pace.is_due(arrival);
            let now = if has_pause { arrival + PAUSE } else { arrival };
            pace.record_read(now, true);
            then(&mut pace, now);
            has_pause
        };
        times_ms.iter().map(read).collect()
    }

    fn find_no_more(pace: &mut Pace, now: Instant) {
        pace.record_read(now, false);
    }

    #[test]
    fn a_burst_is_read_with_pauses_until_it_ends() {
        assert_eq!(pauses(&[0, 1, 3, 6, 25], find_no_more), [false, true, true, true, false]);
    }

    #[test]
    fn single_messages_a_backlog_and_responses_do_not_wait() {
        assert_eq!(pauses(&[0, 2, 4], find_no_more), [false; 3]);
        assert_eq!(pauses(&[0, 0, 1], |_, _| {}), [false; 3]);
        let request = |pace: &mut Pace, now| {
            find_no_more(pace, now);
            pace.record_write();
        };
        assert_eq!(pauses(&[0, 0, 1], request), [false; 3]);
    }
}
