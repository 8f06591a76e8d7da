//! URLs, tokens and ids of presets, in the forms in which people copy them from a service's pages.

use serde::Deserialize;
use serde_json::Value;
use url::Url;

use super::Service;
use crate::reactions::secret::{Hidden, unescaped};

impl Service {
    /// The paths below its base URL that the pages of a service show. `*` is any segment, and
    /// `bot*` a token of Telegram.
    const fn shown_paths(&self) -> &'static [&'static str] {
        match self {
            Self::Ntfy { .. } => &["json", "sse", "ws", "raw", "publish", "send", "trigger"],
            Self::Telegram { .. } => &["bot*/*", "bot"],
            Self::Discord => &["slack", "github"],
            Self::Matrix { .. } => &["_matrix/*/*/*/*/*/*/*"],
            Self::Gotify { .. } => &["message"],
            Self::Pushover { .. } => &["1/messages.json"],
            Self::PagerDuty { .. } => {
                &["v2/enqueue", "integration/*/enqueue", "generic/*/create_event.json"]
            }
            Self::Opsgenie { .. } => &["v2/alerts", "v1/json/*"],
            Self::Alertmanager => &["api/v2/alerts", "api/v1/alerts"],
            Self::Slack | Self::Teams => &[],
        }
    }

    /// `url` without one of the [`shown_paths`](Self::shown_paths), or its beginning, at its end.
    pub(super) fn base_url(&self, mut url: Url) -> Result<Url, &'static str> {
        let path = url.path().trim_end_matches('/').to_owned();
        if matches!(self, Self::Discord) && path.starts_with("/channels/") {
            return Err(
                "url is the link of a channel; copy the URL of a web hook from its Integrations",
            );
        }
        if self.shown_paths().is_empty() {
            return Ok(url);
        }
        let segments: Vec<&str> = path.split('/').skip(1).collect();
        // A topic of ntfy may have any name.
        let first = usize::from(matches!(self, Self::Ntfy { .. }));
        let is_shown =
            |from: &usize| self.shown_paths().iter().any(|it| begins(it, &segments[*from..]));
        let end = (first..segments.len()).find(is_shown).unwrap_or(segments.len());
        url.set_path(&segments[..end].join("/"));
        Ok(url)
    }
}

/// Whether the path `shown` begins with `segments`.
fn begins(shown: &str, segments: &[&str]) -> bool {
    let mut shown = shown.split('/');
    segments.iter().all(|segment| match shown.next() {
        Some("*") => true,
        Some("bot*") => segment.starts_with("bot") && unescaped(segment).contains([':', '<']),
        other => other == Some(segment),
    })
}

/// A secret that can stand in a header, a path and JSON as it is.
#[derive(Deserialize)]
#[serde(try_from = "Hidden")]
pub(super) struct Token(Box<str>);

impl TryFrom<Hidden> for Token {
    type Error = &'static str;

    fn try_from(secret: Hidden) -> Result<Self, Self::Error> {
        // Examples show a token within its header.
        const BEFORE: [&str; 4] = ["authorization:", "x-gotify-key:", "bearer", "geniekey"];
        let is_before = |word: &&str| BEFORE.iter().any(|known| known.eq_ignore_ascii_case(word));
        let is_plain = |byte: u8| byte.is_ascii_graphic() && !matches!(byte, b'"' | b'\\');
        let mut words = secret.reveal().split_whitespace().skip_while(is_before);
        match (words.next(), words.next()) {
            (Some(token), None) if token.bytes().all(is_plain) => Ok(Self(token.into())),
            _ => Err("a token or key is one word, without blanks or quotes; copy it again"),
        }
    }
}

impl Token {
    pub(super) fn reveal(&self) -> &str {
        &self.0
    }

    /// Without the `bot` that stands before it in Telegram's URLs. The token begins with a digit.
    pub(super) fn of_bot(self) -> Self {
        let bare = self.0.strip_prefix("bot").filter(|bare| bare.starts_with(char::is_numeric));
        Self(bare.unwrap_or(&self.0).into())
    }
}

/// A chat of Telegram.
#[derive(Deserialize)]
#[serde(untagged, expecting = "write the number of the chat, or \"@channel\"")]
pub(super) enum Chat {
    Number(i64),
    /// Also a number in quotes, a name without its `@`, or a link.
    Name(Hidden),
}

impl Chat {
    /// The `chat_id` of a request.
    pub(super) fn id(&self) -> Value {
        let name = match self {
            Self::Number(number) => return (*number).into(),
            Self::Name(name) => name.reveal().trim(),
        };
        let path = name.split_once("t.me/").map_or(name, |(_, path)| path);
        let mut segments = path.split(['/', '?']);
        match (segments.next().unwrap_or_default(), segments.next()) {
            // The link of a private group has its number without the `-100` before it.
            ("c", Some(number)) => format!("-100{number}").into(),
            (name, _) if name.starts_with(char::is_alphabetic) => format!("@{name}").into(),
            _ => name.into(),
        }
    }
}

/// A topic of a group in Telegram.
#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "Value")]
pub(super) struct Topic(u64);

impl TryFrom<Value> for Topic {
    type Error = &'static str;

    fn try_from(given: Value) -> Result<Self, Self::Error> {
        let number = given.as_u64().or_else(|| given.as_str()?.trim().parse().ok());
        let allowed = "write the number of the topic, such as 7 of the link https://t.me/c/123/7";
        number.filter(|number| *number > 0).map(Self).ok_or(allowed)
    }
}

impl Topic {
    /// The `message_thread_id` of a request. Telegram refuses that of "General", which is 1.
    pub(super) fn thread(self) -> Option<u64> {
        (self.0 > 1).then_some(self.0)
    }
}

/// A room of Matrix.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(super) struct Room(pub(super) String);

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
