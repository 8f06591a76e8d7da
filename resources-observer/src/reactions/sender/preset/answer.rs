//! What the answers of each service mean: success, a pause, or no retry.

use std::time::Duration;

use reqwest::StatusCode;

use super::Service;
use super::request::CLOCK_MARGIN_MS;
use crate::reactions::notification::Notification;
use crate::reactions::sender::endpoint::{Endpoint, HttpAnswer};
use crate::reactions::sender::{Retry, SendError, Sent};

impl Service {
    pub(super) fn judge(
        &self,
        endpoint: &Endpoint,
        mut answer: HttpAnswer,
    ) -> Result<Sent, SendError> {
        if matches!(self, Self::Teams) && answer.status.is_success() {
            answer.status = status_in_text(&answer.body).unwrap_or(answer.status);
        }
        if !answer.status.is_success() {
            return Err(endpoint.refusal(&answer, self.retry(&answer)));
        }
        let sent = endpoint.sent(&answer);
        if is_web_page(&answer.body) {
            let remedy = "check url, and whether a proxy asks for a login";
            let cause =
                format!("{} with a web page, as the service never does; {remedy}", sent.how);
            return Err(SendError::temporary("web_page", cause));
        }
        Ok(Sent { pause: self.announced_pause(&answer), ..sent })
    }

    fn retry(&self, answer: &HttpAnswer) -> Retry {
        match (self, answer.status.as_u16()) {
            // Discord and Pushover block an address that keeps repeating such requests. Pushover's
            // 429 means that the messages of the month are used up.
            (Self::Discord, 401 | 403 | 404)
            | (Self::Slack, 403 | 404)
            | (Self::Pushover { .. }, 400..=499) => Retry::Never,
            (_, status) => {
                let retry = self.paused(answer.retry(), Some(status));
                at_least(retry, self.announced_pause(answer))
            }
        }
    }

    /// `retry` with the pause that the service wants after this status, or after no answer.
    pub(super) fn paused(&self, retry: Retry, status: Option<u16>) -> Retry {
        let seconds = match (self, status) {
            (Self::Pushover { .. }, _) => Some(5),
            (Self::PagerDuty { .. }, Some(429 | 500..)) => Some(30),
            // These name no wait. ntfy allows one more request every 5 to 10 seconds.
            (Self::Ntfy { .. } | Self::Teams, Some(429)) if retry == Retry::Later => Some(10),
            _ => None,
        };
        at_least(retry, seconds.map(Duration::from_secs))
    }

    /// The wait that a service names in headers of its own.
    fn announced_pause(&self, answer: &HttpAnswer) -> Option<Duration> {
        match self {
            Self::Discord if answer.header("x-ratelimit-remaining") == Some("0") => {
                answer.wait_in("x-ratelimit-reset-after")
            }
            Self::Opsgenie { .. } if answer.status == StatusCode::TOO_MANY_REQUESTS => {
                answer.wait_in("x-ratelimit-period-in-sec")
            }
            _ => None,
        }
    }

    /// An end for Alertmanager by its own clock, if its answer shows that the margin is too small.
    pub(super) fn by_its_clock(
        &self,
        sent: &Notification,
        answer: &HttpAnswer,
    ) -> Option<Notification> {
        let its_ms = u64::try_from(answer.date()?.as_millisecond()).ok()?;
        let is_end = sent.group.cleared > 0 && answer.status.is_success();
        let is_behind = its_ms + CLOCK_MARGIN_MS / 2 < sent.clock.now_ms;
        (matches!(self, Self::Alertmanager) && is_end && is_behind).then(|| {
            let mut corrected = sent.clone();
            corrected.clock.now_ms = its_ms;
            corrected
        })
    }
}

fn at_least(retry: Retry, pause: Option<Duration>) -> Retry {
    match (retry, pause) {
        (Retry::Later, Some(pause)) => Retry::After(pause),
        (Retry::After(asked), Some(pause)) => Retry::After(asked.max(pause)),
        _ => retry,
    }
}

/// The connectors of Teams answer 200, and name a failure only in their text.
fn status_in_text(body: &str) -> Option<StatusCode> {
    match body.split_once("returned HTTP error ") {
        Some((_, rest)) => rest.get(..3)?.parse().ok(),
        None => body.contains("message delivery failed").then_some(StatusCode::BAD_GATEWAY),
    }
}

fn is_web_page(body: &str) -> bool {
    let beginning: String = body.trim_start().chars().take(14).collect();
    ["<!doctype html", "<html"].iter().any(|tag| beginning.to_ascii_lowercase().starts_with(tag))
}
