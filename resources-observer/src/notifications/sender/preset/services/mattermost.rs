//! Posts notifications to a Mattermost webhook. Mattermost has no plain text mode, so the text is
//! sent as a code block, in which Markdown and mentions are ignored.

use serde::Deserialize;
use serde_json::json;

use super::{Later, MaxLength, Request, RequestInput, Service, ServiceSpec, with_link};
use crate::notifications::notification::Notification;

/// The length stays below 4,000 characters, at which servers with an old database schema split a
/// post, even within a code block.
pub(super) const SPEC: ServiceSpec = ServiceSpec {
    max_length: MaxLength::Bytes(3_900),
    known_errors: &[
        ("disabled.app_error|501", Later, "turn on incoming webhooks in the System Console"),
        ("403", Later, "the webhook's creator may not post in its channel"),
        ("404", Later, "the webhook's channel was deleted, or url is wrong"),
        ("500", Later, "it could not store the post; see its log if this lasts"),
        // With status 400 the webhook was not found, which a failing database causes too.
        (
            "invalid.app_error|general.app_error",
            Later,
            "the webhook may be deleted; copy a new URL",
        ),
    ],
    ..ServiceSpec::of::<Mattermost>()
};

const CLOSING_FENCE: &str = "\n```";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Mattermost {}

impl Service for Mattermost {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, .. } = input;
        Some(Request::json(url.clone(), &json!({"text": with_closing_fence(text)})))
    }

    fn text(&self, notification: &Notification) -> String {
        with_link(notification, code_block)
    }
}

/// Wraps `lines` in a code block. It inserts zero-width spaces, so that backticks in a name cannot
/// close the block, and the server does not rewrite `<!channel>`.
fn code_block(lines: &str) -> String {
    let escaped = lines.replace('`', "`\u{200b}").replace('<', "<\u{200b}");
    format!("```\n{escaped}{CLOSING_FENCE}")
}

/// Adds the closing fence of the code block again, if truncating a long alert has removed it.
fn with_closing_fence(mut text: String) -> String {
    if !text.lines().skip(1).any(|line| line == "```") {
        text.push_str(CLOSING_FENCE);
    }
    text
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Mattermost",
        [Field::new("url", "Webhook URL", "https://mattermost.example.com/hooks/KEY")
            .hint("In Mattermost: Integrations, Incoming Webhooks, Add Incoming Webhook.")],
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_inside_the_code_block() {
        assert_eq!(
            with_closing_fence(code_block("*a*\n```\n@all <!here>")),
            "```\n*a*\n`\u{200b}`\u{200b}`\u{200b}\n@all <\u{200b}!here>\n```"
        );
    }

    #[test]
    fn a_truncated_code_block_is_closed() {
        let text = with_closing_fence(SPEC.max_length.cut(code_block(&"@all ".repeat(1_000))));
        assert!(text.ends_with("…\n```") && text.len() <= 4_000);
    }
}
