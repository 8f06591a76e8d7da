//! Defines [`Notification`], one message to a receiver about one or more alerts. Its JSON is a
//! released interface: webhooks, programs and templates get it.
//!
//! A notification *lists* its first alerts in full, and only *counts* any further ones. An *end* is
//! a message that clears an alert. The *leading* alert is the worst one, which the title names.

mod text;

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::alert_subject::AlertSubject;
use resources_model::alert_text::{WORSE, duration, is_worsened_warning, title};
use resources_model::contract::{
    Alert, AlertKind, AlertMessage, AlertState, CustomMetric, EndReason, HostName, Level, LogLines,
    TraceParent,
};
use resources_model::quantity::counted;
use resources_model::text::without_direction_marks;
use serde::{Deserialize, Serialize};
use url::Url;

pub(super) use self::text::Clock;
use self::text::{add_explanation, delay_note, line_of};
pub(super) use super::listed::ListedAlert;
use super::listed::{last_messages, leading};
use super::summary::Summary;

/// The version of a [`Notification`]'s JSON format.
const VERSION: u32 = 1;

const TEST_TITLE: &str = "Test notification from Resources";

/// The longest title. Pushover refuses more than 250 characters, and counts some characters twice.
const MAX_TITLE_CHARACTERS: usize = 100;

/// One or more alerts, as webhooks and programs get them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Notification {
    version: u32,
    /// The id is the same for each attempt, even after a restart, so that receivers can drop
    /// duplicates.
    pub(super) id: Box<str>,
    /// The name of the channel.
    #[serde(rename = "reaction")]
    pub(super) channel: Box<str>,
    pub(super) group: Counts,
    /// How many of the counted alerts are not listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) truncated: Option<u64>,
    /// The listed alerts, in the order in which they arrived.
    pub(super) alerts: Vec<ListedAlert>,
    /// The trace that the first alert belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) traceparent: Option<Box<str>>,
    /// The link to these alerts in the dashboard.
    #[serde(rename = "page_url", default, skip_serializing_if = "Option::is_none")]
    pub(super) dashboard_url: Option<Box<str>>,
    /// A summary has this instead of alerts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) summary: Option<Summary>,
    /// Whether somebody is testing the channel.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    test: bool,
    /// The clock for the texts. It is set for each attempt.
    #[serde(skip)]
    pub(super) clock: Clock,
}

/// What a notification means as a whole, which decides its colour.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Outcome {
    /// At least one alert is raised.
    Raised,
    /// All alerts ended, but not all are known to have recovered.
    Ended,
    Recovered,
}

/// How many alerts a notification is about.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Counts {
    pub(super) count: u64,
    pub(super) raised: u64,
    pub(super) cleared: u64,
}

impl Counts {
    pub(super) const fn add(&mut self, state: AlertState) {
        self.count += 1;
        match state {
            AlertState::Raised => self.raised += 1,
            AlertState::Cleared => self.cleared += 1,
        }
    }

    pub(super) const fn remove(&mut self, state: AlertState, count: u64) {
        match state {
            AlertState::Raised => self.raised = self.raised.saturating_sub(count),
            AlertState::Cleared => self.cleared = self.cleared.saturating_sub(count),
        }
        self.count = self.raised + self.cleared;
    }
}

impl Notification {
    /// Creates a notification about the alerts that `group` counts, of which `alerts` are listed.
    pub(super) fn new(
        channel: &str,
        group: Counts,
        alerts: Vec<ListedAlert>,
        dashboard_url: Option<&Url>,
    ) -> Self {
        Self {
            version: VERSION,
            id: id_of(channel, group, &alerts),
            channel: channel.into(),
            group,
            truncated: not_listed(group, &alerts),
            traceparent: alerts.first().and_then(|first| first.traceparent.clone()),
            dashboard_url: dashboard_url.map(|url| link_to(url, &alerts)),
            alerts,
            summary: None,
            test: false,
            clock: Clock::default(),
        }
    }

    pub(super) fn of_summary(channel: &str, summary: Summary, dashboard_url: Option<&Url>) -> Self {
        let id = id_of(&format!("{channel} {}", summary.to_ms), Counts::default(), &[]);
        Self {
            id,
            summary: Some(summary),
            ..Self::new(channel, Counts::default(), Vec::new(), dashboard_url)
        }
    }

    /// Marks the notification as a test. It links to the list of alerts, as its own alert is not
    /// real.
    pub(super) fn into_test(self, dashboard_url: Option<&Url>) -> Self {
        Self { test: true, dashboard_url: dashboard_url.map(|url| link_to(url, &[])), ..self }
    }

    pub(super) fn has_log_lines(&self) -> bool {
        self.alerts.iter().any(|listed| !listed.alert.log_lines.is_empty())
    }

    pub(super) fn without_log_lines(mut self) -> Self {
        self.alerts.iter_mut().for_each(|listed| listed.alert.log_lines = LogLines::default());
        self
    }

    /// The trace that the first alert belongs to.
    pub(super) fn trace(&self) -> Option<TraceParent> {
        self.traceparent.as_deref().and_then(|trace| trace.parse().ok())
    }

    /// Whether the notification raises alerts, or ends them all. An end that is counted but not
    /// listed has no known reason, and so does not count as a recovery.
    pub(super) fn outcome(&self) -> Outcome {
        if self.group.raised > 0 {
            Outcome::Raised
        } else if self.summary.is_none() && self.ends(EndReason::is_recovery) == self.group.cleared
        {
            Outcome::Recovered
        } else {
            Outcome::Ended
        }
    }

    /// Whether any of its alerts is a current problem. A raised alert that is only counted is
    /// assumed to be one.
    pub(super) fn is_alarm(&self) -> bool {
        let raised = self.alerts.iter().filter(|listed| listed.alert.state == AlertState::Raised);
        self.group.raised > raised.count() as u64
            || last_messages(&self.alerts).into_iter().any(ListedAlert::is_current_problem)
    }

    /// How many listed alerts ended for a reason that `is_wanted` selects.
    fn ends(&self, is_wanted: impl Fn(EndReason) -> bool) -> u64 {
        self.alerts.iter().filter(|one| one.alert.end_reason().is_some_and(&is_wanted)).count()
            as u64
    }

    /// The notification in one line: the text of its only alert, or else the title.
    pub(super) fn subject(&self) -> String {
        match (&*self.alerts, self.group.count) {
            ([only], 1) if !self.test => {
                let delay = delay_note(&self.alerts, &self.clock).map(|note| format!(" {note}"));
                line_of(&only.alert, &self.clock) + &delay.unwrap_or_default()
            }
            _ => self.title(),
        }
    }

    /// A short title that names the leading alert, and how many others there are.
    pub(super) fn title(&self) -> String {
        let first = match (&self.summary, leading(&self.alerts)) {
            _ if self.test => return TEST_TITLE.to_owned(),
            (Some(summary), _) => return summary.title.clone(),
            (None, None) => return counted(self.group.count, "alert"),
            (None, Some(first)) => first,
        };
        let mut title = title(first);
        // When an item with a warning fails, the warning ends and a new alert is raised.
        let is_its_warning = |ListedAlert { alert, .. }: &ListedAlert| {
            is_worsened_warning(alert)
                && (&alert.host, &alert.resource) == (&first.host, &first.resource)
        };
        let is_new = first.state == AlertState::Raised && first.repeat.is_none();
        if is_new && self.alerts.iter().any(is_its_warning) {
            title.insert_str(0, WORSE);
        }
        if let Some((end, _)) = title.char_indices().nth(MAX_TITLE_CHARACTERS) {
            title.replace_range(end.., "…");
        }
        let listed: BTreeSet<&str> = self.alerts.iter().map(|listed| &*listed.alert.id).collect();
        match listed.len() as u64 - 1 + self.truncated.unwrap_or(0) {
            0 => title,
            others => format!("{title} (+{others} more)"),
        }
    }

    /// The lines of each listed alert, and a line that counts the others. With `shows_delay`, a
    /// first line says how late they are sent, where no length limit cuts it.
    pub(super) fn lines(&self, shows_delay: bool) -> Vec<String> {
        let mut lines =
            Vec::from_iter(delay_note(&self.alerts, &self.clock).filter(|_| shows_delay));
        lines.extend(self.summary.iter().flat_map(|summary| summary.lines.clone()));
        for ListedAlert { alert, unacknowledged_ms, .. } in &self.alerts {
            let test = if self.test { "This is a test, not a real alert: " } else { "" };
            lines.push(test.to_owned() + &line_of(alert, &self.clock));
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

    /// The whole text: the lines, and the link to the dashboard.
    pub(super) fn text(&self) -> String {
        let mut lines = self.lines(true);
        lines.extend(self.dashboard_url.as_deref().map(str::to_owned));
        lines.join("\n")
    }

    /// The notification as receivers get it. Each end names its reason, and Unicode direction marks
    /// are removed, so that text from a host cannot reverse the text around it.
    pub(super) fn for_attempt(&self, clock: Clock) -> Self {
        let mut sent = Self { clock, ..self.clone() };
        for ListedAlert { alert: message, .. } in &mut sent.alerts {
            message.reason = message.end_reason();
            // A channel's own failure ends with the attempt that succeeds.
            if AlertSubject::of(message) == AlertSubject::Channel(&self.channel) {
                message.timestamp_ms = sent.clock.now_ms.max(message.timestamp_ms);
            }
            let Alert { resource, details, .. } = &mut message.alert;
            let mut texts: Vec<&mut Box<str>> =
                resource.iter_mut().chain(&mut message.note).collect();
            if let Some(details) = details.as_deref_mut() {
                texts.extend(details.unit.iter_mut().chain(&mut details.sensor));
                texts.extend(details.processes.iter_mut().map(|process| &mut process.name));
            }
            for text in texts {
                *text = without_direction_marks(text).into();
            }
        }
        sent
    }

    /// Updates the link to the dashboard, as another alert may be the leading one by now.
    pub(super) fn with_link_updated(self, dashboard_url: Option<&Url>) -> Self {
        let dashboard_url =
            dashboard_url.filter(|_| !self.test).map(|url| link_to(url, &self.alerts));
        Self { dashboard_url: dashboard_url.or(self.dashboard_url), ..self }
    }

    /// The trace id for logs; empty if there is none.
    pub(super) fn trace_id(&self) -> String {
        self.trace().map(|trace| trace.trace_id_text().to_string()).unwrap_or_default()
    }

    /// A copy whose `traceparent` is `trace`.
    pub(super) fn with_trace(&self, trace: TraceParent) -> Self {
        Self { traceparent: Some(trace.to_string().into()), ..self.clone() }
    }

    /// A copy that lists only the first `max` alerts, and counts the others.
    pub(super) fn truncated_to(&self, max: usize) -> Self {
        let mut shorter = self.clone();
        shorter.alerts.truncate(max);
        shorter.truncated = not_listed(shorter.group, &shorter.alerts);
        shorter
    }

    /// A separate notification about a range of the listed alerts. The part with the last listed
    /// alert also counts the alerts that are not listed.
    pub(super) fn part(&self, listed: Range<usize>, dashboard_url: Option<&Url>) -> Self {
        if listed.len() == self.alerts.len() {
            return self.clone();
        }
        let mut group = Counts::default();
        if listed.end == self.alerts.len() {
            group = self.group;
            self.alerts[..listed.start].iter().for_each(|one| group.remove(one.alert.state, 1));
        } else {
            self.alerts[listed.clone()].iter().for_each(|one| group.add(one.alert.state));
        }
        Self::new(&self.channel, group, self.alerts[listed].to_vec(), dashboard_url)
    }

    /// The notification that would clear all its alerts.
    pub(super) fn cleared(&self, dashboard_url: Option<&Url>) -> Self {
        let mut alerts = self.alerts.clone();
        alerts.iter_mut().for_each(|one| one.alert.state = AlertState::Cleared);
        let count = self.group.count;
        Self::new(&self.channel, Counts { count, raised: 0, cleared: count }, alerts, dashboard_url)
    }

    /// An example with one cleared alert for each of the `reasons`.
    #[cfg(test)]
    pub(super) fn of_ends(reasons: &[EndReason]) -> Self {
        let alert = Self::example("test", 0, None, false).alerts.remove(0).alert.alert;
        let end = |reason: &EndReason| {
            ListedAlert::new(AlertMessage::cleared(alert.clone(), *reason), None)
        };
        let count = reasons.len() as u64;
        let group = Counts { count, raised: 0, cleared: count };
        Self::new("test", group, reasons.iter().map(end).collect(), None)
    }

    /// An example for testing a channel or a template. It has one alert, or `several` of which one
    /// is not listed.
    pub(super) fn example(
        channel: &str,
        now_ms: u64,
        dashboard_url: Option<&Url>,
        several: bool,
    ) -> Self {
        let host =
            |name: &str| name.parse().unwrap_or_else(|_| unreachable!("{name} is a host name"));
        let level = Alert {
            id: format!("test-{now_ms}").into(),
            percentage: Some(97.0),
            since_ms: now_ms,
            timestamp_ms: now_ms,
            ..example_alert(&host("example-host"), AlertKind::Level, Some("cpu"))
        };
        let traced = |alert: Alert| ListedAlert::new(alert, Some(TraceParent::begin()));
        let (mut group, mut alerts) = (Counts::default(), vec![traced(level.clone())]);
        group.add(AlertState::Raised);
        if several {
            alerts.push(traced(Alert {
                id: format!("other-{now_ms}").into(),
                host: host("other-host"),
                resource: None,
                kind: AlertKind::Silent,
                state: AlertState::Cleared,
                level: None,
                percentage: None,
                ..level
            }));
            group = Counts { count: 3, raised: 2, cleared: 1 };
        }
        Self::new(channel, group, alerts, dashboard_url)
    }
}

/// An example of a raised alert. If its kind has a level, that is the highest.
pub(super) fn example_alert(host: &HostName, kind: AlertKind, resource: Option<&str>) -> Alert {
    let has_level = matches!(kind, AlertKind::Level | AlertKind::Flapping)
        && resource.is_some_and(|name| {
            matches!(name, "cpu" | "memory" | "swap") || name.starts_with("disk:")
        });
    Alert {
        id: "example".into(),
        host: host.clone(),
        resource: resource.map(Into::into),
        state: AlertState::Raised,
        kind,
        level: has_level.then_some(Level::High),
        percentage: has_level.then_some(100.0),
        details: None,
        repeat: None,
        since_ms: 0,
        timestamp_ms: 0,
    }
}

fn not_listed(group: Counts, listed: &[ListedAlert]) -> Option<u64> {
    let count = group.count.saturating_sub(listed.len() as u64);
    (count > 0).then_some(count)
}

/// Derives the id from the channel and the alerts, so that the same notification gets the same id,
/// and a receiver can drop it as a duplicate. If a notification is created again after a power cut,
/// its alerts may be grouped differently. The id then differs too, so that no receiver drops alerts
/// that it has not seen.
fn id_of(channel: &str, group: Counts, alerts: &[ListedAlert]) -> Box<str> {
    let mut digest = ring::digest::Context::new(&ring::digest::SHA256);
    digest.update(channel.as_bytes());
    for count in [group.raised, group.cleared] {
        digest.update(&count.to_be_bytes());
    }
    for ListedAlert { alert, unacknowledged_ms, stays_open, .. } in alerts {
        if *stays_open {
            digest.update(&alert.episode_ms().to_be_bytes());
        }
        unacknowledged_ms.iter().for_each(|ms| digest.update(&ms.to_be_bytes()));
        let state = match alert.state {
            AlertState::Raised => "raised",
            AlertState::Cleared => "cleared",
        };
        let repeat = alert.repeat.unwrap_or_default().to_string();
        for part in [&*alert.id, state, &repeat] {
            // A zero byte separates the parts, as none of them contains one.
            digest.update(&[0]);
            digest.update(part.as_bytes());
        }
        // A service such as PagerDuty gets two ends for an alert that another alert replaces. The
        // first leaves its incident open, and the second resolves it once the problem is over. They
        // need different ids, so that the second is not dropped as a duplicate.
        if alert.end_reason() == Some(EndReason::Replaced) {
            digest.update(b"\0replaced");
        }
    }
    hex(&digest.finish().as_ref()[..16]).into()
}

/// Bytes as hexadecimal text.
pub(super) fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The link to the leading alert's page in the dashboard, which also lists the alerts that began
/// with it.
fn link_to(dashboard_url: &Url, alerts: &[ListedAlert]) -> Box<str> {
    let mut dashboard_url = dashboard_url.clone();
    // Link to the list of alerts if this alert has no page: the alerts of a removed host are
    // deleted, and other publishers may use ids that would need escaping.
    let has_view = |it: &&AlertMessage| {
        it.reason != Some(EndReason::HostRemoved) && CustomMetric::is_name(&it.id)
    };
    let id = leading(alerts).filter(has_view).map(|alert| &alert.id);
    dashboard_url.set_fragment(Some(&id.map_or("/alerts".into(), |id| format!("/alerts/{id}"))));
    dashboard_url.as_str().into()
}

#[cfg(test)]
mod tests;
