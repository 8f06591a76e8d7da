//! Sends notifications through a Telegram bot.

use std::sync::OnceLock;

use serde::Deserialize;
use serde_json::{Value, json};

use super::{
    Later, MaxLength, Request, RequestInput, Scale, Service, ServiceSpec, Token, join_path,
};
use crate::notifications::notification::Notification;
use crate::notifications::secret::Hidden;
use crate::notifications::sender::endpoint::HttpResponse;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    default_url: Some("https://api.telegram.org"),
    stripped_paths: &["bot*/*", "bot"],
    max_length: MaxLength::Characters(4_096),
    per_minute: 20,
    priorities: Some(Scale::CHAT),
    known_errors: &[
        ("401|404", Later, "the bot token is wrong or revoked; ask @BotFather for it"),
        (
            "chat not found",
            Later,
            "the chat is unknown; check chat, and add the bot or send it /start",
        ),
        ("thread not found|TOPIC_", Later, "the topic is closed or deleted; check topic"),
        ("rights|CHAT_WRITE_FORBIDDEN", Later, "the bot may not post in the chat; allow it there"),
        ("403", Later, "the bot is blocked or not in the chat; add it, or send it /start"),
    ],
    ..ServiceSpec::of::<Telegram>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Telegram {
    #[serde(deserialize_with = "deserialize_bot_token")]
    token: Token,
    chat: Chat,
    topic: Option<Topic>,
    /// The id that replaces `chat`, once Telegram has said that the group became a supergroup.
    #[serde(skip)]
    new_chat: OnceLock<i64>,
}

impl Service for Telegram {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, priority, .. } = input;
        let preview = json!({"is_disabled": true});
        let chat = self.new_chat.get().map_or_else(|| self.chat.id(), |id| (*id).into());
        let mut body = json!({"chat_id": chat, "text": text, "link_preview_options": preview});
        if let Some(topic) = self.topic.and_then(Topic::thread) {
            body["message_thread_id"] = topic.into();
        }
        if priority.is_quiet() {
            body["disable_notification"] = true.into();
        }
        Some(Request::json(
            join_path(url, &[&format!("bot{}", self.token.reveal()), "sendMessage"]),
            &body,
        ))
    }

    fn tokens(&self) -> Vec<&Token> {
        vec![&self.token]
    }

    fn text(&self, notification: &Notification) -> String {
        notification.text()
    }

    /// Follows a group that has become a supergroup, which changes its id.
    fn correction(&self, sent: &Notification, response: &HttpResponse) -> Option<Notification> {
        self.new_chat.set(response.json()["parameters"]["migrate_to_chat_id"].as_i64()?).ok();
        Some(sent.clone())
    }
}

/// Reads a bot's token, without the `bot` that precedes it in Telegram's URLs. The token itself
/// begins with a digit.
fn deserialize_bot_token<'de, D: serde::Deserializer<'de>>(written: D) -> Result<Token, D::Error> {
    let Token(token) = Token::deserialize(written)?;
    let bare = token.strip_prefix("bot").filter(|bare| bare.starts_with(char::is_numeric));
    Ok(Token(bare.unwrap_or(&token).into()))
}

/// A Telegram chat, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(untagged, expecting = "write the number of the chat, or \"@channel\"")]
enum Chat {
    Number(i64),
    /// `@channel`, a name without its `@`, a number in quotes, or a link.
    Name(Hidden),
}

impl Chat {
    /// The `chat_id` of a request.
    fn id(&self) -> Value {
        let name = match self {
            Self::Number(number) => return (*number).into(),
            Self::Name(name) => name.reveal().trim(),
        };
        let path = name.split_once("t.me/").map_or(name, |(_, path)| path);
        let mut segments = path.split(['/', '?']);
        match (segments.next().unwrap_or_default(), segments.next()) {
            // The link to a private group lacks the `-100` with which the group's id begins.
            ("c", Some(number)) => format!("-100{number}").into(),
            (name, _) if name.starts_with(char::is_alphabetic) => format!("@{name}").into(),
            _ => name.into(),
        }
    }
}

/// The number of a topic in a Telegram group.
#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "Value")]
struct Topic(u64);

impl TryFrom<Value> for Topic {
    type Error = &'static str;

    fn try_from(given: Value) -> Result<Self, Self::Error> {
        let number = given.as_u64().or_else(|| given.as_str()?.trim().parse().ok());
        let allowed = "write the number of the topic, such as 7 of the link https://t.me/c/123/7";
        number.filter(|number| *number > 0).map(Self).ok_or(allowed)
    }
}

impl Topic {
    /// The `message_thread_id` of a request. It is left out for the topic "General", as Telegram
    /// refuses that topic's number, 1.
    fn thread(self) -> Option<u64> {
        (self.0 > 1).then_some(self.0)
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Telegram",
        [
            Field::new("token", "Bot token", "123456:ABC-DEF")
                .hint("Send /newbot to @BotFather, and copy the token."),
            Field::new("chat", "Chat", "@channel").hint(
                "The number of the chat, @channel or its link. Add the bot to the chat first.",
            ),
            Field::new("topic", "Topic", "7").hint("The number of a topic in a group.").rare(),
        ],
    )
}
