//! Posts notifications to a Microsoft Teams webhook, as Adaptive Cards.

use reqwest::StatusCode;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Later, MaxLength, Request, RequestInput, Service, ServiceSpec};
use crate::notifications::notification::Outcome;
use crate::notifications::sender::Retry;
use crate::notifications::sender::endpoint::HttpResponse;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    // The whole card may have 28 KB, and each line adds about 80 bytes of JSON.
    max_length: MaxLength::Bytes(6_000),
    per_minute: 30,
    known_errors: &[
        (
            "WorkflowTriggerIsNotEnabled",
            Later,
            "the workflow is off or deleted; turn it on in Workflows",
        ),
        (
            "DirectApiAuthorizationRequired",
            Later,
            "copy the whole URL, and let anyone trigger the workflow",
        ),
        ("401|403|404", Later, "copy the workflow's URL again; logic.azure.com is retired"),
    ],
    ..ServiceSpec::of::<Teams>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Teams {}

impl Service for Teams {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, notification, .. } = input;
        let outcome = notification.outcome();
        Some(Request::json(
            url.clone(),
            &card(&notification.title(), &text, outcome, dashboard_url),
        ))
    }

    /// Teams connectors respond with 200, and report a failure only in the text.
    fn status_in_body(&self, HttpResponse { body, .. }: &HttpResponse) -> Option<StatusCode> {
        match body.split_once("returned HTTP error ") {
            Some((_, rest)) => rest.get(..3)?.parse().ok(),
            None => body.contains("message delivery failed").then_some(StatusCode::BAD_GATEWAY),
        }
    }

    /// Waits 10 seconds after a 429, as Teams does not say how long to wait.
    fn pause_s(&self, retry: Retry, status: Option<u16>) -> Option<u64> {
        (status == Some(429) && retry == Later).then_some(10)
    }
}

/// Builds an Adaptive Card. Its texts are `TextRun`s, as a `TextBlock` would be read as Markdown.
fn card(title: &str, text: &str, outcome: Outcome, dashboard_url: Option<&str>) -> Value {
    let block = |run: Value| json!({"type": "RichTextBlock", "inlines": [run]});
    let color = match outcome {
        Outcome::Raised => "Attention",
        Outcome::Ended => "Warning",
        Outcome::Recovered => "Good",
    };
    let heading = json!({"type": "TextRun", "text": title, "weight": "Bolder", "color": color});
    let lines = text.lines().map(|line| json!({"type": "TextRun", "text": line}));
    let body: Vec<Value> = [heading].into_iter().chain(lines).map(block).collect();
    let open = |url| json!({"type": "Action.OpenUrl", "title": "Open the dashboard", "url": url});
    let actions: Vec<Value> = dashboard_url.map(open).into_iter().collect();
    json!({"type": "message", "attachments": [{
        "contentType": "application/vnd.microsoft.card.adaptive",
        "content": {"type": "AdaptiveCard", "version": "1.2", "body": body, "actions": actions},
    }]})
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Microsoft Teams",
        [Field::new(
            "url",
            "Webhook URL",
            "https://example.environment.api.powerplatform.com/powerautomate/KEY",
        )
        .hint("In the menu of the channel: Workflows, then the template for webhook alerts.")],
    )
}
