//! Writes the lines that describe one alert in a notification. The wording of the alert itself
//! comes from `resources_model::alert_text`.

use resources_core::contract::AlertMessage;
use resources_model::alert_text::{duration, one_line};
use resources_model::millis::MINUTE_MS;
use resources_model::zone::Zone;

/// If an alert is sent at least this long after its time, its line says how late it is.
const LATE_MS: u64 = 2 * MINUTE_MS;

/// The time at which a text is written, and its time zone.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Clock {
    /// The time zone of the rules file. Without one, times are in UTC and say so.
    pub(crate) zone: Option<Zone>,
    pub(crate) now_ms: u64,
}

impl Clock {
    /// Formats a time as `03:12`, or as `24 Dec 03:12` if it is not today.
    fn time(&self, time_ms: u64) -> String {
        let zone = self.zone.clone().unwrap_or_default();
        let time = zone.at(time_ms);
        let format =
            if time.date() == zone.at(self.now_ms).date() { "%H:%M" } else { "%-d %b %H:%M" };
        format!("{}{}", time.strftime(format), if self.zone.is_none() { " UTC" } else { "" })
    }
}

/// Adds the lines that follow a raised alert. Log lines come last, as a service may cut the text.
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
    one_line(alert, |time_ms| clock.time(time_ms))
}

#[cfg(test)]
mod tests;
