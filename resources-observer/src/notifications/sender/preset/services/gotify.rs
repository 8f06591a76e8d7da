//! Sends notifications to a Gotify server.

use serde::Deserialize;
use serde_json::json;

use super::{Later, Request, RequestInput, Scale, Service, ServiceSpec, Token, join_path};

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    stripped_paths: &["message"],
    priorities: Some(Scale { numbers: Some(0..=10), words: &[], allowed: "0 to 10" }),
    known_errors: &[(
        "401|403|appid is required",
        Later,
        "check the token; it must be an application's, not a client's",
    )],
    ..ServiceSpec::of::<Gotify>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Gotify {
    token: Token,
}

impl Service for Gotify {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, priority, notification } = input;
        let priority = priority.number(notification, 8, 4);
        let mut body =
            json!({"title": notification.title(), "message": text, "priority": priority});
        if let Some(dashboard_url) = dashboard_url {
            body["extras"] = json!({"client::notification": {"click": {"url": dashboard_url}}});
        }
        Some(
            Request::json(join_path(url, &["message"]), &body)
                .with("x-gotify-key", self.token.reveal().to_owned()),
        )
    }

    fn tokens(&self) -> Vec<&Token> {
        vec![&self.token]
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Gotify",
        [
            Field::new("url", "Server URL", "https://gotify.example.com"),
            Field::new("token", "Application token", "AbCd123")
                .hint("In Gotify: Apps, Create Application."),
        ],
    )
}
