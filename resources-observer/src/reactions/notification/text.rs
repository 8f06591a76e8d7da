//! Notifications in words, for people.

use resources_core::contract::{AlertMessage, EndReason};
use resources_model::alert_text::{duration, sentence};
use resources_model::zone::Zone;

use super::{Counts, Notification, check_of};

const MINUTE_MS: u64 = 60_000;

/// A text that is sent this long after its alert says so.
const LATE_MS: u64 = 2 * MINUTE_MS;

/// When and where a text is written.
#[derive(Debug, Clone, Default, PartialEq)]
pub(in crate::reactions) struct Clock {
    /// That of the rules file. Without one, times are in UTC and say so.
    pub(in crate::reactions) zone: Option<Zone>,
    pub(in crate::reactions) now_ms: u64,
}

impl Clock {
    /// `03:12`, or `24 Dec 03:12` on another day.
    fn time(&self, time_ms: u64) -> String {
        let zone = self.zone.clone().unwrap_or_default();
        let time = zone.at(time_ms);
        let format =
            if time.date() == zone.at(self.now_ms).date() { "%H:%M" } else { "%-d %b %H:%M" };
        format!("{}{}", time.strftime(format), if self.zone.is_none() { " UTC" } else { "" })
    }
}

impl Notification {
    /// The alert, or how many there are, in a line.
    pub(in crate::reactions) fn subject(&self) -> String {
        match (&*self.alerts, self.group.count) {
            ([only], 1) => line_of(&only.alert, &self.clock),
            _ => self.counts_text(),
        }
    }

    /// The host and what happened, or how many alerts there are. Only ASCII, for headers.
    pub(in crate::reactions) fn title(&self) -> String {
        let ([only], 1) = (&*self.alerts, self.group.count) else { return self.counts_text() };
        let subject = check_of(&only.alert).unwrap_or(only.alert.host.as_str());
        format!("{subject}: {}", only.alert.end_reason().map_or("alert", end_word))
    }

    /// Only recoveries count as cleared. Ends that are not listed have no known reason.
    fn counts_text(&self) -> String {
        let Counts { count, raised, cleared } = self.group;
        let mut ends = END_WORDS.map(|word| (self.ends(|reason| end_word(reason) == word), word));
        let listed: u64 = ends.iter().map(|(count, _)| count).sum();
        ends[END_WORDS.len() - 1].0 += cleared.saturating_sub(listed);
        let shown = ends
            .into_iter()
            .filter(|(count, word)| *count > 0 || (cleared == 0 && *word == CLEARED));
        let ends: String = shown.map(|(count, word)| format!(", {count} {word}")).collect();
        format!("{count} alerts: {raised} raised{ends}")
    }

    /// A line for each listed alert, and how many more there are.
    pub(in crate::reactions) fn lines(&self, shows_delay: bool) -> Vec<String> {
        let line = if shows_delay { line_of } else { line_without_delay };
        let lines = self.alerts.iter().map(|one| line(&one.alert, &self.clock));
        lines.chain(self.truncated.map(|truncated| format!("… and {truncated} more"))).collect()
    }

    /// The lines, and the address of the page.
    pub(in crate::reactions) fn text(&self) -> String {
        let mut lines = self.lines(true);
        lines.extend(self.page_url.as_deref().map(str::to_owned));
        lines.join("\n")
    }
}

const CLEARED: &str = "cleared";

/// What titles call the ends, in the order in which they are counted.
const END_WORDS: [&str; 5] = [CLEARED, "replaced", "no longer watched", "not reported", "ended"];

const fn end_word(reason: EndReason) -> &'static str {
    let [cleared, replaced, unwatched, gone, other] = END_WORDS;
    match reason {
        EndReason::Recovered => cleared,
        EndReason::Replaced => replaced,
        EndReason::HostRemoved | EndReason::RuleRemoved | EndReason::Forgotten => unwatched,
        EndReason::Gone => gone,
        _ => other,
    }
}

fn line_of(alert: &AlertMessage, clock: &Clock) -> String {
    let line = line_without_delay(alert, clock);
    match clock.now_ms.saturating_sub(alert.timestamp_ms) {
        ..LATE_MS => line,
        late_ms => format!("{line} (sent {} late)", duration(late_ms)),
    }
}

fn line_without_delay(alert: &AlertMessage, clock: &Clock) -> String {
    sentence(alert, |time_ms| clock.time(time_ms))
}

#[cfg(test)]
mod tests;
