//! Identifies rejected messages on the command line, by id or by number.

use std::fmt;
use std::str::FromStr;

use resources_core::bus::{Delivery, fingerprint};

/// A fingerprint of a message's key, time, reason and body, so it is stable between calls. Messages
/// that are equal in all four share an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct MessageId(u64);

/// Selects one message, by its number in the list or by its id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MessageSelector {
    /// The first message has the number 1.
    Number(u32),
    Id(MessageId),
}

impl MessageId {
    pub(super) fn of(message: &Delivery) -> Self {
        let time = message.timestamp_ms.unwrap_or(0).to_be_bytes();
        let reason = message.rejection.as_deref().unwrap_or_default();
        Self::from_parts(&[message.topic.as_bytes(), &time, reason.as_bytes(), &message.body])
    }

    fn from_parts(parts: &[&[u8]]) -> Self {
        // Prefix each part with its length, so that "ab" + "c" differs from "a" + "bc".
        let lengths: Vec<_> = parts.iter().map(|part| part.len().to_be_bytes()).collect();
        let bytes = lengths.iter().zip(parts).flat_map(|(length, part)| length.iter().chain(*part));
        Self(fingerprint(bytes))
    }
}

impl MessageSelector {
    /// Whether it selects `message`, which has this `number` in the list.
    pub(super) fn matches(&self, message: &Delivery, number: u32) -> bool {
        match self {
            Self::Number(wanted) => *wanted == number,
            Self::Id(id) => *id == MessageId::of(message),
        }
    }
}

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl fmt::Display for MessageSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "number {number}"),
            Self::Id(id) => write!(f, "{id}"),
        }
    }
}

impl FromStr for MessageId {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let digits = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        let id = u64::from_str_radix(text, 16).ok().filter(|_| digits);
        id.map(Self).ok_or("an id has 16 hexadecimal digits; see `resources rejected list`")
    }
}

impl FromStr for MessageSelector {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text.len() == 16 {
            return text.parse().map(Self::Id);
        }
        let number = text.parse().ok().filter(|number| *number > 0);
        number.map(Self::Number).ok_or(
            "give a number from 1, or an id of 16 hexadecimal digits; see `resources rejected list`",
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_is_the_same_in_every_build_and_depends_on_every_part() {
        let of = |parts: &[&[u8]]| MessageId::from_parts(parts).to_string();
        assert_eq!(of(&[]), "cbf29ce484222325");
        assert_eq!(of(&[b"a", b"b"]), of(&[b"a", b"b"]));
        assert_ne!(of(&[b"a", b"b"]), of(&[b"ab", b""]));
        assert_ne!(of(&[b"a", b"b"]), of(&[b"a", b"c"]));
    }

    #[test]
    fn a_message_is_selected_by_number_or_id() {
        let id = "00ff00ff00ff00ff";
        assert_eq!(id.parse::<MessageId>().unwrap().to_string(), id);
        assert!(matches!(id.parse(), Ok(MessageSelector::Id(_))));
        assert_eq!("7".parse(), Ok(MessageSelector::Number(7)));
        for text in ["0", "", "-1", "x", "00ff", "+0ff00ff00ff00ff"] {
            assert!(text.parse::<MessageSelector>().is_err(), "{text:?}");
        }
    }
}
