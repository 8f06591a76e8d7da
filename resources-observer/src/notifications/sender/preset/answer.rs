//! What the answers of each service mean: success, a pause, or no retry.

use std::time::Duration;

use super::service::Service;
use crate::notifications::sender::endpoint::{Endpoint, HttpAnswer};
use crate::notifications::sender::{FailureKind, Retry, SendError, Sent};

impl dyn Service {
    pub(super) fn judge(
        &self,
        endpoint: &Endpoint,
        mut answer: HttpAnswer,
    ) -> Result<Sent, SendError> {
        if answer.status.is_success() {
            answer.status = self.status_in_text(&answer.body).unwrap_or(answer.status);
        }
        if !answer.status.is_success() {
            return Err(endpoint.refusal(&answer, self.retry(&answer)));
        }
        let sent = endpoint.sent(&answer);
        if is_web_page(&answer.body) {
            let remedy = "check url, and whether a proxy asks for a login";
            let cause =
                format!("{} with a web page, as the service never does; {remedy}", sent.how);
            return Err(SendError::temporary(FailureKind::WebPage, cause));
        }
        Ok(Sent { pause: self.announced_pause(&answer), ..sent })
    }

    fn retry(&self, answer: &HttpAnswer) -> Retry {
        let status = answer.status.as_u16();
        if self.is_final(status) {
            return Retry::Never;
        }
        at_least(self.paused(answer.retry(), Some(status)), self.announced_pause(answer))
    }

    /// `retry` with the pause that the service wants after this status, or after no answer.
    pub(super) fn paused(&self, retry: Retry, status: Option<u16>) -> Retry {
        at_least(retry, self.pause_s(retry, status).map(Duration::from_secs))
    }
}

fn at_least(retry: Retry, pause: Option<Duration>) -> Retry {
    match (retry, pause) {
        (Retry::Later, Some(pause)) => Retry::After(pause),
        (Retry::After(asked), Some(pause)) => Retry::After(asked.max(pause)),
        _ => retry,
    }
}

fn is_web_page(body: &str) -> bool {
    let beginning: String = body.trim_start().chars().take(14).collect();
    ["<!doctype html", "<html"].iter().any(|tag| beginning.to_ascii_lowercase().starts_with(tag))
}
