//! Notifications in words, for people.

use std::collections::BTreeSet;

use resources_core::contract::AlertMessage;
use resources_model::alert_text::{duration, sentence, title};
use resources_model::zone::Zone;

use super::{ListedAlert, Notification, leading};

const MINUTE_MS: u64 = 60_000;

/// A text that is sent this long after its alert says so.
const LATE_MS: u64 = 2 * MINUTE_MS;

/// When and where a text is written.
#[derive(Debug, Clone, Default, PartialEq)]
pub(in crate::notifications) struct Clock {
    /// That of the rules file. Without one, times are in UTC and say so.
    pub(in crate::notifications) zone: Option<Zone>,
    pub(in crate::notifications) now_ms: u64,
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

const TEST: &str = "Test notification from Resources";
/// Most characters of a title. Pushover refuses over 250, and counts some twice.
const MAX_TITLE: usize = 100;

impl Notification {
    /// Everything in one line: the alert, or the title if there are several.
    pub(in crate::notifications) fn subject(&self) -> String {
        match (&*self.alerts, self.group.count) {
            ([only], 1) if !self.test => line_of(&only.alert, &self.clock),
            _ => self.title(),
        }
    }

    /// The leading alert's thing and trouble, and how many others there are.
    pub(in crate::notifications) fn title(&self) -> String {
        let first = match (&self.summary, leading(&self.alerts)) {
            _ if self.test => return TEST.to_owned(),
            (Some(summary), _) => return summary.title.clone(),
            (None, None) => return format!("{} alerts", self.group.count),
            (None, Some(first)) => first,
        };
        let mut title = title(first);
        if let Some((end, _)) = title.char_indices().nth(MAX_TITLE) {
            title.replace_range(end.., "…");
        }
        let listed: BTreeSet<&str> = self.alerts.iter().map(|listed| &*listed.alert.id).collect();
        match listed.len() as u64 - 1 + self.truncated.unwrap_or(0) {
            0 => title,
            others => format!("{title} (+{others} more)"),
        }
    }

    /// The lines of each listed alert, and how many more there are.
    pub(in crate::notifications) fn lines(&self, shows_delay: bool) -> Vec<String> {
        let line = if shows_delay { line_of } else { line_without_delay };
        let mut lines = self.summary.as_ref().map(|it| it.lines.clone()).unwrap_or_default();
        for ListedAlert { alert, unacknowledged_ms, .. } in &self.alerts {
            let test = if self.test { "This is a test, not a real alert: " } else { "" };
            lines.push(test.to_owned() + &line(alert, &self.clock));
            lines.extend(
                unacknowledged_ms
                    .map(|ms| format!("Nobody has acknowledged this for {}.", duration(ms))),
            );
            if alert.end_reason().is_none() {
                add_explanation(&mut lines, alert);
            }
        }
        lines.extend(self.truncated.map(|truncated| format!("… and {truncated} more")));
        lines
    }

    /// The lines, and the address of the page.
    pub(in crate::notifications) fn text(&self) -> String {
        let mut lines = self.lines(true);
        lines.extend(self.dashboard_url.as_deref().map(str::to_owned));
        lines.join("\n")
    }
}

/// Log lines come last, as a service may cut the text.
fn add_explanation(lines: &mut Vec<String>, alert: &AlertMessage) {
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
