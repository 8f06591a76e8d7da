//! Defines [`Events`], the options with which a handler is registered by `Observer::on`.

use std::time::Duration;

/// Which events a handler receives, and how it is called with them. A bare pattern can be used
/// instead if the defaults are enough.
#[derive(Debug, Clone)]
#[must_use = "give it to `Observer::on`"]
pub struct Events {
    pub(super) pattern: String,
    pub(super) filter: Option<String>,
    pub(super) concurrency: u16,
    pub(super) attempts: u32,
    /// The first and the longest pause between attempts.
    pub(super) pause: (Duration, Duration),
    pub(super) time_limit: Duration,
}

impl Events {
    /// Events whose routing key matches `pattern`: words between dots, `*` for one word and `#` for
    /// any number of words.
    pub fn of(pattern: &str) -> Self {
        Self {
            pattern: pattern.to_owned(),
            filter: None,
            concurrency: 1,
            attempts: 5,
            pause: (Duration::from_secs(1), Duration::from_secs(30)),
            time_limit: Duration::from_secs(30),
        }
    }

    /// Passes only events that match `filter` to the handler, and acknowledges the others.
    /// [`crate::filter`] describes the syntax.
    pub fn filter(mut self, filter: &str) -> Self {
        self.filter = Some(filter.to_owned());
        self
    }

    /// Calls the handler with up to this many events at the same time. The default is 1.
    pub const fn concurrency(mut self, at_most: u16) -> Self {
        self.concurrency = at_most;
        self
    }

    /// Calls a failing handler up to this many times with one event, and then rejects the event.
    /// The default is 5.
    pub const fn attempts(mut self, at_most: u32) -> Self {
        self.attempts = at_most;
        self
    }

    /// Sets the pause before a failed handler is called again. Each pause is random, up to a bound
    /// that starts at `first` and doubles until it reaches `longest`. The defaults are 1 s and 30
    /// s.
    pub const fn pause(mut self, first: Duration, longest: Duration) -> Self {
        self.pause = (first, longest);
        self
    }

    /// Sets how long one call of the handler may take before it is cancelled and counts as failed.
    /// The default is 30 s.
    ///
    /// RabbitMQ closes a consumer that holds an event for 30 minutes, including the wait for
    /// earlier events, all attempts and all pauses. An observer whose settings allow more than that
    /// does not start.
    pub const fn time_limit(mut self, limit: Duration) -> Self {
        self.time_limit = limit;
        self
    }

    /// The longest time that one event may take, if every attempt times out and every pause is as
    /// long as it can be.
    pub(super) fn longest(&self) -> Duration {
        let (mut pause, longest_pause) = self.pause;
        let mut pauses = self.attempts.saturating_sub(1);
        let mut total = self.time_limit.saturating_mul(self.attempts);
        while pauses > 0 && pause < longest_pause {
            total = total.saturating_add(pause);
            pause = pause.saturating_mul(2);
            pauses -= 1;
        }
        total.saturating_add(longest_pause.saturating_mul(pauses))
    }
}

impl From<&str> for Events {
    fn from(pattern: &str) -> Self {
        Self::of(pattern)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_time_of_an_event_includes_all_attempts_and_pauses() {
        let seconds = Duration::from_secs;
        let longest = |events: Events| events.longest();
        assert_eq!(longest(Events::of("a")), seconds(5 * 30 + 1 + 2 + 4 + 8));
        let capped = Events::of("a").attempts(4).pause(seconds(2), seconds(3));
        assert_eq!(longest(capped.time_limit(seconds(10))), seconds(4 * 10 + 2 + 3 + 3));
        assert_eq!(longest(Events::of("a").attempts(1)), seconds(30));
        let endless = Events::of("a").attempts(u32::MAX).time_limit(Duration::MAX);
        assert_eq!(longest(endless), Duration::MAX);
    }
}
