//! The parts of the request by which a service is notified. Pure.

use reqwest::Method;
use resources_core::contract::AlertKind;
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

/// The longest text that a service takes.
#[derive(Clone, Copy)]
pub(super) enum MaxLength {
    /// In UTF-16, as these services count an emoji twice.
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

    /// `text`, or its beginning and an ellipsis.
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

/// What a request is made of.
pub(super) struct RequestInput<'a> {
    pub(super) url: &'a Url,
    /// The service's own text, cut to its longest.
    pub(super) text: String,
    /// The link to the dashboard.
    pub(super) dashboard_url: Option<&'a str>,
    pub(super) priority: Priority,
    pub(super) notification: &'a Notification,
}

/// The escaped lines, and the link as it is.
pub(super) fn with_link(notification: &Notification, escape: impl Fn(&str) -> String) -> String {
    let link =
        notification.dashboard_url.as_ref().map(|dashboard_url| format!("\n{dashboard_url}"));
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

/// Whether something is broken now, rather than worth a look.
pub(super) const fn is_critical(kind: AlertKind) -> bool {
    use AlertKind::{Clock, Filling, Flapping, Restarted, Unusual};
    !matches!(kind, Clock | Filling | Flapping | Restarted | Unusual)
}
