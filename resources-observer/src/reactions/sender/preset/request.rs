//! The request by which each service is notified. Pure.

use reqwest::Method;
use resources_core::contract::{AlertKind, AlertMessage, EndReason};
use resources_model::zone::timestamp;
use serde_json::{Value, json};
use url::Url;

use super::Service;
use super::priority::Priority;
use crate::reactions::notification::{Notification, Outcome};

/// Alertmanager resolves an alert that is not sent again within minutes, unless it has an end. So a
/// raised one ends this much later.
const FAR_END_MS: u64 = 365 * 24 * 60 * 60 * 1_000;

/// Alertmanager ignores an end that is in its future. So ends are this much earlier than our clock.
pub(super) const CLOCK_MARGIN_MS: u64 = 5 * 60 * 1_000;

/// Discord's flag for a message without a sound.
const SUPPRESS_NOTIFICATIONS: u32 = 1 << 12;

pub(super) struct Request {
    pub(super) method: Method,
    pub(super) url: Url,
    pub(super) headers: Vec<(&'static str, String)>,
    pub(super) body: String,
}

impl Request {
    fn json(url: Url, body: &Value) -> Self {
        let headers = vec![("content-type", "application/json".to_owned())];
        Self { method: Method::POST, url, headers, body: body.to_string() }
    }

    fn with(mut self, name: &'static str, value: impl Into<Option<String>>) -> Self {
        self.headers.extend(value.into().map(|value| (name, value)));
        self
    }
}

/// The longest text that a service takes.
#[derive(Clone, Copy)]
enum Longest {
    /// In UTF-16, as these services count an emoji twice.
    Characters(usize),
    Bytes(usize),
}

impl Longest {
    fn allows(self, text: &str) -> bool {
        match self {
            Self::Characters(most) => text.encode_utf16().count() <= most,
            Self::Bytes(most) => text.len() <= most,
        }
    }

    /// `text`, or its beginning and an ellipsis.
    fn cut(self, text: String) -> String {
        if self.allows(&text) {
            return text;
        }
        let beginning = |end: usize| format!("{}…", &text[..end]);
        let ends: Vec<usize> = text.char_indices().map(|(at, _)| at).collect();
        let fitting = ends.partition_point(|end| self.allows(&beginning(*end)));
        beginning(ends[fitting.saturating_sub(1)])
    }
}

impl Service {
    const fn longest(&self) -> Longest {
        match self {
            Self::Ntfy { .. } => Longest::Bytes(4_095),
            Self::Telegram { .. } => Longest::Characters(4_096),
            Self::Discord => Longest::Characters(2_000),
            Self::Slack => Longest::Characters(4_000),
            // Of 28 KB for the whole card, in which each line has about 80 bytes more.
            Self::Teams => Longest::Bytes(6_000),
            // Of 64 KiB for the whole event.
            Self::Matrix { .. } | Self::Gotify { .. } | Self::Alertmanager => {
                Longest::Bytes(16_000)
            }
            Self::Pushover { .. } | Self::PagerDuty { .. } => Longest::Characters(1_024),
            Self::Opsgenie { .. } => Longest::Characters(15_000),
        }
    }

    /// The text of `notification`, in which no name can format anything or mention anybody.
    fn text(&self, notification: &Notification) -> String {
        // Alertmanager gets a raised alert again and again, which is no delay.
        let lines = notification.lines(!matches!(self, Self::Alertmanager)).join("\n");
        let escaped = match self {
            Self::Discord => lines.chars().fold(String::new(), |mut text, character| {
                text.extend("\\*_~`|<[".contains(character).then_some('\\'));
                text.push(character);
                text
            }),
            Self::Slack => without_markup(&lines),
            _ => lines,
        };
        // The others have a field for the link.
        match (self, notification.page_url.as_deref()) {
            (Self::Slack, Some(page)) => format!("{escaped}\n{}", without_markup(page)),
            (Self::Discord | Self::Telegram { .. } | Self::Matrix { .. }, Some(page)) => {
                format!("{escaped}\n{page}")
            }
            _ => escaped,
        }
    }

    pub(super) fn has_room_for(&self, notification: &Notification) -> bool {
        (notification.alerts.len() == 1 || !self.opens_incidents())
            && self.longest().allows(&self.text(notification))
    }

    /// `None` when the service is sent nothing.
    pub(super) fn request(
        &self,
        url: &Url,
        priority: Priority,
        notification: &Notification,
    ) -> Option<Request> {
        let text = self.longest().cut(self.text(notification));
        let (title, page) = (notification.title(), notification.page_url.as_deref());
        let outcome = notification.outcome();
        let first = notification.alerts.first().map(|first| &first.alert);
        let own = url.clone();
        Some(match self {
            Self::Ntfy { .. } => {
                let tag = match outcome {
                    Outcome::Raised => "warning",
                    Outcome::Ended => "grey_question",
                    Outcome::Recovered => "white_check_mark",
                };
                Request { method: Method::POST, url: own, headers: Vec::new(), body: text }
                    .with("content-type", "text/plain; charset=utf-8".to_owned())
                    .with("title", title)
                    .with("priority", priority.number(outcome, 4, 3).to_string())
                    .with("tags", tag.to_owned())
                    .with("click", page.map(str::to_owned))
            }
            Self::Telegram { token, chat, topic } => {
                let preview = json!({"is_disabled": true});
                let mut body =
                    json!({"chat_id": chat.id(), "text": text, "link_preview_options": preview});
                if let Some(topic) = topic.and_then(|topic| topic.thread()) {
                    body["message_thread_id"] = topic.into();
                }
                if priority.is_quiet() {
                    body["disable_notification"] = true.into();
                }
                Request::json(
                    below(url, &[&format!("bot{}", token.reveal()), "sendMessage"]),
                    &body,
                )
            }
            Self::Discord => {
                let mut body = json!({"content": text, "allowed_mentions": {"parse": []}});
                if priority.is_quiet() {
                    body["flags"] = SUPPRESS_NOTIFICATIONS.into();
                }
                Request::json(waiting(url), &body)
            }
            Self::Slack => Request::json(own, &json!({"text": text, "mrkdwn": false})),
            Self::Teams => Request::json(own, &card(&title, &text, outcome, page)),
            Self::Matrix { room, .. } => {
                // The server drops a second message with the same id.
                let (room, id) = (&*room.0, &*notification.id);
                let path = ["_matrix", "client", "v3", "rooms", room, "send", "m.room.message", id];
                let kind = if priority.is_quiet() { "m.notice" } else { "m.text" };
                let body = json!({"msgtype": kind, "body": text, "m.mentions": {}});
                Request { method: Method::PUT, ..Request::json(below(url, &path), &body) }
            }
            Self::Gotify { token } => {
                let priority = priority.number(outcome, 8, 4);
                let mut body = json!({"title": title, "message": text, "priority": priority});
                if let Some(page) = page {
                    body["extras"] = json!({"client::notification": {"click": {"url": page}}});
                }
                Request::json(below(url, &["message"]), &body)
                    .with("x-gotify-key", token.reveal().to_owned())
            }
            Self::Pushover { token, user } => {
                let priority = priority.number(outcome, 1, 0);
                let mut body = json!({
                    "token": token.reveal(), "user": user.reveal(), "title": title, "message": text,
                    "priority": priority,
                });
                if priority == 2 {
                    // An emergency is refused without its repeats, in seconds.
                    (body["retry"], body["expire"]) = (120.into(), 3_600.into());
                }
                if let Some(page) = page.filter(|page| page.len() <= 512) {
                    body["url"] = page.into();
                }
                Request::json(below(url, &["1", "messages.json"]), &body)
            }
            Self::PagerDuty { key } => pagerduty(url, key.reveal(), priority, first?, &text, page)?,
            Self::Opsgenie { .. } => opsgenie(url, priority, first?, text, page),
            Self::Alertmanager => {
                alertmanager(url, priority, first?, &text, page, notification.clock.now_ms)
            }
        })
    }
}

fn without_markup(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// `url` with these segments added to its path.
fn below(url: &Url, segments: &[&str]) -> Url {
    let mut url = url.clone();
    if let Ok(mut path) = url.path_segments_mut() {
        path.pop_if_empty().extend(segments);
    }
    url
}

/// Without `wait=true` Discord answers with success also for a message that it does not save.
fn waiting(url: &Url) -> Url {
    let mut waiting = url.clone();
    let others = url.query_pairs().filter(|(name, _)| name != "wait");
    waiting.query_pairs_mut().clear().extend_pairs(others).append_pair("wait", "true");
    waiting
}

/// An Adaptive Card. Unlike a `TextBlock`, a `TextRun` is not read as Markdown.
fn card(title: &str, text: &str, outcome: Outcome, page: Option<&str>) -> Value {
    let block = |run: Value| json!({"type": "RichTextBlock", "inlines": [run]});
    let color = match outcome {
        Outcome::Raised => "Attention",
        Outcome::Ended => "Warning",
        Outcome::Recovered => "Good",
    };
    let heading = json!({"type": "TextRun", "text": title, "weight": "Bolder", "color": color});
    let lines = text.lines().map(|line| json!({"type": "TextRun", "text": line}));
    let body: Vec<Value> = [heading].into_iter().chain(lines).map(block).collect();
    let open = |page| json!({"type": "Action.OpenUrl", "title": "Open the page", "url": page});
    let actions: Vec<Value> = page.map(open).into_iter().collect();
    json!({"type": "message", "attachments": [{
        "contentType": "application/vnd.microsoft.card.adaptive",
        "content": {"type": "AdaptiveCard", "version": "1.2", "body": body, "actions": actions},
    }]})
}

/// Whether something is broken now, rather than worth a look.
const fn is_critical(kind: AlertKind) -> bool {
    use AlertKind::{Clock, Filling, Flapping, Restarted, Unusual};
    !matches!(kind, Clock | Filling | Flapping | Restarted | Unusual)
}

fn pagerduty(
    url: &Url,
    key: &str,
    priority: Priority,
    alert: &AlertMessage,
    text: &str,
    page: Option<&str>,
) -> Option<Request> {
    let mut body = json!({"routing_key": key, "dedup_key": alert.id});
    match alert.end_reason() {
        Some(reason) if reason.resolves_incident() => body["event_action"] = "resolve".into(),
        // There is no event for a note, and a trigger would open an incident that a person closed.
        Some(_) => return None,
        None => {
            body["event_action"] = "trigger".into();
            body["payload"] = json!({
                "summary": text, "source": alert.host,
                "severity": priority.severity(is_critical(alert.kind)),
                "timestamp": timestamp(alert.since_ms).to_string(), "class": alert.kind,
                "custom_details": alert,
            });
            body["links"] = page.map(|page| json!({"href": page})).into_iter().collect();
        }
    }
    Some(Request::json(below(url, &["v2", "enqueue"]), &body))
}

fn opsgenie(
    url: &Url,
    priority: Priority,
    alert: &AlertMessage,
    text: String,
    page: Option<&str>,
) -> Request {
    let alerts = below(url, &["v2", "alerts"]);
    if let Some(resolves) = alert.end_reason().map(EndReason::resolves_incident) {
        let mut url = below(&alerts, &[&alert.id, if resolves { "close" } else { "notes" }]);
        url.set_query(Some("identifierType=alias"));
        return Request::json(url, &json!({"source": "Resources", "note": text}));
    }
    let priority = priority.or(if is_critical(alert.kind) { 2 } else { 3 });
    let mut body = json!({
        "alias": alert.id, "description": text, "entity": alert.host, "source": "Resources",
        "priority": format!("P{priority}"),
    });
    body["message"] = Longest::Characters(130).cut(text).into();
    if let Some(page) = page {
        body["details"] = json!({"page": page});
    }
    Request::json(alerts, &body)
}

fn alertmanager(
    url: &Url,
    priority: Priority,
    alert: &AlertMessage,
    text: &str,
    page: Option<&str>,
    now_ms: u64,
) -> Request {
    let mut annotations = json!({"summary": text});
    let ends_ms = match alert.end_reason() {
        None => now_ms + FAR_END_MS,
        Some(reason) => {
            annotations["reason"] = json!(reason);
            alert.timestamp_ms.min(now_ms.saturating_sub(CLOCK_MARGIN_MS))
        }
    };
    // The labels identify an alert, so its end must have the same.
    let mut labels = json!({
        "alertname": alert.kind, "instance": alert.host, "id": alert.id,
        "severity": priority.severity(is_critical(alert.kind)),
    });
    if let Some(resource) = &alert.resource {
        labels["resource"] = json!(resource);
    }
    // The clock of the host may be ahead, and an end before the start is refused.
    let starts_ms = alert.since_ms.min(alert.timestamp_ms).min(ends_ms);
    let mut body = json!({
        "labels": labels, "annotations": annotations,
        "startsAt": timestamp(starts_ms).to_string(), "endsAt": timestamp(ends_ms).to_string(),
    });
    if let Some(page) = page {
        body["generatorURL"] = page.into();
    }
    Request::json(below(url, &["api", "v2", "alerts"]), &json!([body]))
}
