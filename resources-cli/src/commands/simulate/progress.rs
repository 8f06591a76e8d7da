//! Shows a simulation's progress on standard error.

use std::io::{IsTerminal as _, Write as _};
use std::time::Duration;

use resources_model::quantity::counted;
use resources_model::text::number;
use resources_tracker::{Outbox, OutboxCounts};
use tokio::time::{Instant, Interval, MissedTickBehavior};

/// Updates one line every second in a terminal, and otherwise prints a new line every 10 s.
#[derive(Debug)]
pub(crate) struct Progress {
    hosts: usize,
    start: Instant,
    terminal: bool,
    /// When the last line was shown, and how many samples the broker had confirmed by then.
    shown: (Instant, u64),
}

impl Progress {
    pub(crate) fn new(hosts: usize) -> Self {
        let start = Instant::now();
        let terminal = std::io::stderr().is_terminal();
        Self { hosts, start, terminal, shown: (start, 0) }
    }

    /// When to call [`show`](Self::show).
    pub(crate) fn ticks(&self) -> Interval {
        let period = Duration::from_secs(if self.terminal { 1 } else { 10 });
        let mut ticks = tokio::time::interval_at(self.start + period, period);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        ticks
    }

    /// Shows the counts. `sampled` is how many samples have been taken so far, and `due` is how
    /// many should have been.
    pub(crate) fn show(&mut self, sampled: u64, due: u64, outbox: &Outbox) {
        let OutboxCounts { confirmed, dropped, .. } = outbox.counts();
        let now = Instant::now();
        let (before, confirmed_before) = std::mem::replace(&mut self.shown, (now, confirmed));
        let rate = rate(confirmed - confirmed_before, now - before);
        let behind = due.max(sampled).saturating_sub(confirmed + dropped + outbox.deferred());
        let dropped = if dropped > 0 { format!("  dropped {dropped}") } else { String::new() };
        let line =
            format!("sampled {sampled}  confirmed {confirmed}  {rate}/s  behind {behind}{dropped}");
        // The spaces overwrite the end of a longer previous line.
        let (start, end) = if self.terminal { ("\r", "      ") } else { ("", "\n") };
        write(&format!("{start}{line}{end}"));
    }

    /// Shows the totals.
    pub(crate) fn finish(&self, sampled: u64, counts: OutboxCounts) {
        let hosts = self.hosts;
        let confirmed = counts.confirmed;
        let elapsed = self.start.elapsed();
        let rate = rate(confirmed, elapsed);
        let start = if self.terminal { "\n" } else { "" };
        write(&format!(
            "{start}sampled {} of {} in {:.1} s, {confirmed} confirmed ({rate}/s)\n",
            counted(sampled, "measure"),
            counted(hosts, "host"),
            elapsed.as_secs_f64(),
        ));
    }
}

#[expect(clippy::cast_precision_loss, reason = "a rate for people to read")]
fn rate(count: u64, time: Duration) -> String {
    number(count as f64 / time.as_secs_f64().max(0.001), 0)
}

fn write(text: &str) {
    let mut output = std::io::stderr().lock();
    // The simulation continues even if standard error is closed.
    let _shown = output.write_all(text.as_bytes()).and_then(|()| output.flush());
}
