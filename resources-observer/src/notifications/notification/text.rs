//! Notifications in words, for people.

use resources_core::contract::AlertMessage;
use resources_model::alert_text::{duration, sentence};
use resources_model::zone::Zone;

const MINUTE_MS: u64 = 60_000;

/// A text that is sent this long after its alert says so.
const LATE_MS: u64 = 2 * MINUTE_MS;

/// When and where a text is written.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Clock {
    /// That of the rules file. Without one, times are in UTC and say so.
    pub(crate) zone: Option<Zone>,
    pub(crate) now_ms: u64,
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

/// Log lines come last, as a service may cut the text.
pub(super) fn add_explanation(lines: &mut Vec<String>, alert: &AlertMessage) {
    let progress = alert.progress();
    if progress.recurrence.is_some() && progress.lasted_ms.is_none() && alert.repeat.is_none() {
        lines.push(
            "You will hear again if it lasts or gets worse, and when it is stable.".to_owned(),
        );
    }
    let command = alert.item.as_ref().and_then(|item| item.investigate.as_ref());
    lines.extend(command.map(|command| format!("To see more, run on {}: {command}", alert.host)));
    lines.extend(alert.log_lines.lines().iter().map(|line| format!("│ {line}")));
}

pub(super) fn line_of(alert: &AlertMessage, clock: &Clock) -> String {
    let line = line_without_delay(alert, clock);
    match clock.now_ms.saturating_sub(alert.timestamp_ms) {
        ..LATE_MS => line,
        late_ms => format!("{line} (sent {} late)", duration(late_ms)),
    }
}

pub(super) fn line_without_delay(alert: &AlertMessage, clock: &Clock) -> String {
    sentence(alert, |time_ms| clock.time(time_ms))
}

#[cfg(test)]
mod tests;
