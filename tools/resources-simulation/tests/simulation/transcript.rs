//! Records what people see during a story: notifications, the dashboard, and published alerts.

use std::fmt;

use resources_history::alerts::AlertEntry;
use resources_model::contract::AlertMessage;
use resources_observer::test_support::Request;
use serde::Deserialize;

use crate::story::{Channel, time_text};

#[derive(Debug, Default)]
pub(crate) struct Transcript {
    pub(crate) notifications: Vec<Notification>,
    /// The open alerts of the dashboard, whenever they change.
    pub(crate) dashboards: Vec<(u64, Vec<AlertEntry>)>,
    /// Each alert that was acknowledged, and when.
    pub(crate) acknowledgements: Vec<(u64, AlertEntry)>,
    /// The id of each alert whose acknowledgement was taken back, and when.
    pub(crate) withdrawals: Vec<(u64, Box<str>)>,
    /// Each message on the broker that raised or cleared an alert, as a subscriber gets it.
    pub(crate) published: Vec<(u64, AlertMessage)>,
    /// Whether the hub would call its heartbeat URL, whenever that changes.
    pub(crate) heartbeats: Vec<(u64, bool)>,
    /// The cleared alerts that the API lists at the end of the story.
    pub(crate) cleared: Vec<AlertEntry>,
    /// The directory of the hub's files. It differs between runs and occurs in alerts, so it is
    /// removed from the output.
    pub(crate) directory: String,
}

#[derive(Debug)]
pub(crate) struct Notification {
    pub(crate) at: u64,
    pub(crate) channel: Channel,
    pub(crate) id: String,
    pub(crate) alerts: Vec<Listed>,
    /// The title, the link and the body are empty for the pager.
    pub(crate) title: String,
    pub(crate) link: String,
    /// Whether the notification has alarm priority.
    pub(crate) is_loud: bool,
    pub(crate) body: String,
    pub(crate) summary: Option<Summary>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Summary {
    pub(crate) title: String,
    pub(crate) lines: Vec<String>,
    pub(crate) from_ms: u64,
    pub(crate) to_ms: u64,
}

/// An alert as a notification lists it.
#[derive(Debug, Deserialize)]
pub(crate) struct Listed {
    #[serde(flatten)]
    pub(crate) alert: AlertMessage,
    pub(crate) unacknowledged_ms: Option<u64>,
    #[serde(default)]
    pub(crate) stays_open: bool,
}

impl Notification {
    pub(crate) fn new(at: u64, request: Request) -> Self {
        #[derive(Deserialize)]
        struct Fields {
            id: String,
            #[serde(rename = "reaction")]
            channel_name: String,
            alerts: Vec<Listed>,
            summary: Option<Summary>,
        }
        let Fields { id, channel_name, alerts, summary } =
            serde_json::from_value(request.notification).expect("a notification");
        let (headers, body) = request.http.unwrap_or_default();
        let header = |name| {
            headers
                .iter()
                .find(|(key, _)| *key == name)
                .map(|(_, value)| value.clone())
                .unwrap_or_default()
        };
        let channel =
            Channel::ALL.into_iter().find(|it| it.name() == channel_name).expect("a channel");
        let is_loud = header("priority").parse().is_ok_and(|priority: u8| priority > 3);
        Self {
            at,
            channel,
            id,
            alerts,
            title: header("title"),
            link: header("click"),
            is_loud,
            body,
            summary,
        }
    }
}

impl Transcript {
    /// Whether the dashboard or a notification has shown that the alert stays open between
    /// episodes.
    pub(crate) fn was_dormant(&self, id: &str) -> bool {
        let mut entries = self.dashboards.iter().flat_map(|(_, entries)| entries);
        let mut listed = self.notifications.iter().flat_map(|it| &it.alerts);
        entries.any(|it| &*it.id == id && it.is_dormant())
            || listed.any(|it| &*it.alert.id == id && it.alert.progress().is_dormant())
    }

    /// The open alerts of the dashboard at `time`.
    pub(crate) fn dashboard(&self, time: u64) -> &[AlertEntry] {
        let count = self.dashboards.partition_point(|(at, _)| *at <= time);
        self.dashboards[..count].last().map_or(&[], |(_, entries)| entries)
    }

    /// The whole transcript as text, to compare two runs.
    pub(crate) fn details(&self) -> String {
        format!("{self:?}").replace(&self.directory, "")
    }

    pub(crate) fn of(&self, channel: Channel) -> impl Iterator<Item = &Notification> + Clone {
        self.notifications.iter().filter(move |notification| notification.channel == channel)
    }
}

/// Prints the notifications and the changes of the dashboard in the order of their times.
impl fmt::Display for Transcript {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let short = |id: &str| id[id.len() - 4..].to_owned();
        let mut lines = Vec::new();
        for Notification { at, channel, alerts, title, is_loud, body, .. } in &self.notifications {
            let ids: Vec<String> = alerts
                .iter()
                .map(|it| format!("{} {:?}", short(&it.alert.id), it.alert.state))
                .collect();
            let loud = if *is_loud { ", loud" } else { "" };
            let body = if *channel == Channel::Pager {
                String::new()
            } else {
                format!("\n{body}").replace('\n', "\n      ")
            };
            lines.push((
                *at,
                format!("{}{loud} [{}] {title}{body}", channel.name(), ids.join(", ")),
            ));
        }
        for (at, entries) in &self.dashboards {
            let describe = |entry: &AlertEntry| {
                let what = entry
                    .resource
                    .as_deref()
                    .map_or_else(|| format!("{:?}", entry.kind), str::to_owned);
                let dormant = if entry.is_dormant() { " dormant" } else { "" };
                let acknowledged = if entry.acknowledged.is_some() { " acknowledged" } else { "" };
                format!("{} {} {what}{dormant}{acknowledged}", short(&entry.id), entry.host)
            };
            let entries: Vec<String> = entries.iter().map(describe).collect();
            lines.push((*at, format!("dashboard [{}]", entries.join(", "))));
        }
        lines.sort_by_key(|(at, _)| *at);
        lines.dedup_by(|later, earlier| later.1 == earlier.1 && later.1.starts_with("dashboard"));
        lines.iter().try_for_each(|(at, line)| {
            writeln!(f, "{} {}", time_text(*at), line.replace(&self.directory, ""))
        })
    }
}
