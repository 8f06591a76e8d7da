//! Classifies a service's response as a success or a failure, and works out when to call the
//! service again.
//!
//! The general rules for each HTTP status are in `HttpResponse::retry`. This module adds the
//! exceptions and pauses that each `Service` defines.

use std::time::Duration;

use super::service::Service;
use crate::notifications::sender::endpoint::{Endpoint, HttpResponse};
use crate::notifications::sender::error::KnownErrors;
use crate::notifications::sender::{FailureKind, Retry, SendError, Sent};

impl dyn Service {
    /// `known` are the documented errors of this service.
    pub(super) fn classify(
        &self,
        endpoint: &Endpoint,
        known: KnownErrors,
        mut response: HttpResponse,
    ) -> Result<Sent, SendError> {
        if response.status.is_success() {
            response.status = self.status_in_body(&response).unwrap_or(response.status);
        }
        if !response.status.is_success() {
            let error = endpoint.error_from(&response, self.retry(&response));
            // A web page comes from a proxy, whose status does not mean what the service's does.
            return Err(
                response.explain(error, if is_web_page(&response.body) { &[] } else { known })
            );
        }
        let sent = endpoint.sent(&response);
        if is_web_page(&response.body) {
            let remedy = "check url, and whether a proxy asks for a login";
            let cause = format!(
                "{} with a web page, as the service never does; {remedy}",
                sent.description
            );
            return Err(SendError::temporary(FailureKind::WebPage, cause));
        }
        Ok(Sent { pause: self.announced_pause(&response), ..sent })
    }

    fn retry(&self, response: &HttpResponse) -> Retry {
        let status = response.status.as_u16();
        if self.is_final(status) {
            return Retry::Never;
        }
        at_least(self.with_pause(response.retry(), Some(status)), self.announced_pause(response))
    }

    /// Extends `retry` to the pause that the service wants after `status`. `status` is `None` if
    /// there was no response.
    pub(super) fn with_pause(&self, retry: Retry, status: Option<u16>) -> Retry {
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
