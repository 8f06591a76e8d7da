//! Posts notifications to a Matrix room.

use reqwest::Method;
use serde::Deserialize;
use serde_json::json;

use super::{Later, Request, RequestInput, Scale, Service, ServiceSpec, Token, join_path};
use crate::notifications::notification::Notification;
use crate::notifications::secret::unescaped;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    stripped_paths: &["_matrix/*/*/*/*/*/*/*"],
    per_minute: 12,
    priorities: Some(Scale::CHAT),
    known_errors: &[
        (
            "M_UNKNOWN_TOKEN",
            Later,
            "the token is wrong or has expired, as Element's do; get one by /login",
        ),
        (
            "M_FORBIDDEN|M_NOT_FOUND",
            Later,
            "check room; the account must be in it, and allowed to post",
        ),
        ("M_CONSENT_NOT_GIVEN", Later, "sign in to the account and accept the server's terms"),
        ("M_USER_DEACTIVATED|M_USER_LOCKED|M_USER_SUSPENDED", Later, "the account is blocked"),
        ("M_RESOURCE_LIMIT_EXCEEDED", Later, "the homeserver is over a quota; ask its admin"),
        ("M_UNRECOGNIZED|404", Later, "url must be the homeserver's, not that of a web client"),
    ],
    ..ServiceSpec::of::<Matrix>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Matrix {
    room: Room,
    token: Token,
}

impl Service for Matrix {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, priority, notification, .. } = input;
        // The notification's id is the transaction id, so the server drops a notification that is
        // sent twice.
        let (room, id) = (&*self.room.0, &*notification.id);
        let path = ["_matrix", "client", "v3", "rooms", room, "send", "m.room.message", id];
        let kind = if priority.is_quiet() { "m.notice" } else { "m.text" };
        let body = json!({"msgtype": kind, "body": text, "m.mentions": {}});
        Some(Request { method: Method::PUT, ..Request::json(join_path(url, &path), &body) })
    }

    fn tokens(&self) -> Vec<&Token> {
        vec![&self.token]
    }

    fn text(&self, notification: &Notification) -> String {
        notification.text()
    }

    fn authorization(&self) -> Option<String> {
        Some(format!("Bearer {}", self.token.reveal()))
    }
}

/// The id of a Matrix room.
#[derive(Deserialize)]
#[serde(try_from = "String")]
struct Room(String);

impl TryFrom<String> for Room {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        // Links are `https://matrix.to/#/ID?via=…` and `https://app.element.io/#/room/ID`.
        let id = match text.split_once("/#/") {
            Some((_, link)) => {
                let link = link.trim_start_matches("room/");
                unescaped(link.split(['?', '/']).next().unwrap_or_default())
            }
            None => unescaped(text.trim()),
        };
        if id.starts_with('!') {
            Ok(Self(id))
        } else {
            Err("write the id of the room, such as \"!AbCd:example.com\"; its settings show it")
        }
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Matrix",
        [
            Field::new("url", "Homeserver URL", "https://matrix.example.com"),
            Field::new("room", "Room ID", "!AbCd:example.com")
                .hint("In the settings of the room, under Advanced."),
            Field::new("token", "Access token", "syt_abc123")
                .hint("A personal access token of an account in the room, or a token from the login API. The one that Element shows can expire within minutes."),
        ],
    )
}
