//! Provides the types and helpers with which a *preset*, the channel type for a service such as
//! ntfy, builds its HTTP request. They do no I/O.

use reqwest::Method;
use resources_model::contract::AlertKind;
use serde_json::Value;
use url::Url;

use super::priority::Priority;
use crate::notifications::notification::Notification;

pub(super) struct Request {
    pub(super) method: Method,
    pub(super) url: Url,
    pub(super) headers: Vec<(&'static str, String)>,
    pub(super) body: String,
}

impl Request {
    pub(super) fn json(url: Url, body: &Value) -> Self {
        let headers = vec![("content-type", "application/json".to_owned())];
        Self { method: Method::POST, url, headers, body: body.to_string() }
    }

    pub(super) fn with(mut self, name: &'static str, value: impl Into<Option<String>>) -> Self {
        self.headers.extend(value.into().map(|value| (name, value)));
        self
    }
}

/// The longest text that a service accepts.
#[derive(Clone, Copy)]
pub(super) enum MaxLength {
    /// In UTF-16 code units, as these services count an emoji twice.
    Characters(usize),
    Bytes(usize),
}

impl MaxLength {
    pub(super) fn allows(self, text: &str) -> bool {
        match self {
            Self::Characters(max) => text.encode_utf16().count() <= max,
            Self::Bytes(max) => text.len() <= max,
        }
    }

    /// Returns `text`, or its beginning and an ellipsis if it is too long.
    pub(super) fn cut(self, text: String) -> String {
        if self.allows(&text) {
            return text;
        }
        let beginning = |end: usize| format!("{}…", &text[..end]);
        let ends: Vec<usize> = text.char_indices().map(|(at, _)| at).collect();
        let fitting = ends.partition_point(|end| self.allows(&beginning(*end)));
        beginning(ends[fitting.saturating_sub(1)])
    }
}

/// The input from which a preset builds its request.
pub(super) struct RequestInput<'a> {
    pub(super) url: &'a Url,
    /// The result of `Service::text`, cut to the service's maximum length.
    pub(super) text: String,
    pub(super) dashboard_url: Option<&'a str>,
    pub(super) priority: Priority,
    pub(super) notification: &'a Notification,
}

/// The notification's lines, escaped by `escape`, and then its link, which is not escaped.
pub(super) fn with_link(notification: &Notification, escape: impl Fn(&str) -> String) -> String {
    let link = notification.dashboard_url.as_ref().map(|url| format!("\n{url}"));
    escape(&notification.lines(true).join("\n")) + &link.unwrap_or_default()
}

/// `url` with these segments added to its path.
pub(super) fn join_path(url: &Url, segments: &[&str]) -> Url {
    let mut url = url.clone();
    if let Ok(mut path) = url.path_segments_mut() {
        path.pop_if_empty().extend(segments);
    }
    url
}

/// Whether alerts of this kind mean that something is broken now, and not just worth a look.
pub(super) const fn is_critical(kind: AlertKind) -> bool {
    use AlertKind::{Clock, Filling, Flapping, Restarted, Unusual};
    !matches!(kind, Clock | Filling | Flapping | Restarted | Unusual)
}
