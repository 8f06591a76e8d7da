//! Writes the lines that describe one alert in a notification. The wording of the alert itself
//! comes from `resources_model::alert_text`.

use resources_model::alert_text::{duration, one_line};
use resources_model::contract::AlertMessage;
use resources_model::millis::MINUTE_MS;
use resources_model::zone::Zone;

use super::ListedAlert;

/// If an alert is sent at least this long after its time, its notification says how late it is.
const LATE_MS: u64 = 2 * MINUTE_MS;

/// The time at which a text is written, and its time zone.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Clock {
    /// The time zone of the rules file. Without one, times are in UTC and say so.
    pub(crate) zone: Option<Zone>,
    pub(crate) now_ms: u64,
}

impl Clock {
    /// Formats a time as `03:12`, or as `03:12 on 24 Dec` if it is not today.
    fn time(&self, time_ms: u64) -> String {
        let zone = self.zone.clone().unwrap_or_default();
        let time = zone.at(time_ms);
        let day = if time.date() == zone.at(self.now_ms).date() { "" } else { " on %-d %b" };
        let utc = if self.zone.is_none() { " UTC" } else { "" };
        time.strftime(&format!("%H:%M{utc}{day}")).to_string()
    }
}

/// Adds the lines that follow a raised alert. Log lines come last, as a service may cut the text.
pub(super) fn add_explanation(lines: &mut Vec<String>, alert: &AlertMessage) {
    let progress = alert.progress();
    if progress.recurrence.is_some() && progress.lasted_ms.is_none() && alert.repeat.is_none() {
        lines.push(
            "You will be notified again if it persists or gets worse, and once it is stable."
                .to_owned(),
        );
    }
    let command = alert.item.as_ref().and_then(|item| item.investigate.as_ref());
    lines.extend(
        command.map(|command| format!("For details, run this on {}: {command}", alert.host)),
    );
    lines.extend(alert.log_lines.lines().iter().map(|line| format!("│ {line}")));
}

/// Says how late `alerts` are sent, if at all.
pub(super) fn delay_note(alerts: &[ListedAlert], clock: &Clock) -> Option<String> {
    let delays = alerts.iter().map(|it| clock.now_ms.saturating_sub(it.alert.timestamp_ms));
    let longest = duration(delays.clone().max().filter(|ms| *ms >= LATE_MS)?);
    let up_to = if delays.min().map(duration).as_ref() == Some(&longest) { "" } else { "up to " };
    Some(format!("Sent {up_to}{longest} late."))
}

pub(super) fn line_of(alert: &AlertMessage, clock: &Clock) -> String {
    one_line(alert, |time_ms| clock.time(time_ms))
}

#[cfg(test)]
mod tests;
