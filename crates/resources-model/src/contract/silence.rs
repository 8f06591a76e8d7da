//! Defines [`Silence`], a period without notifications. The type is part of a released API and
//! cannot gain fields, so newer fields are in `SilenceMessage`.

use serde::{Deserialize, Serialize};

use super::range::{self, check, text, time, written};
use super::{AlertKind, HostName, Kind, Rejection, decode};

/// A period without notifications about a host, or about one of its resources or kinds of alert. It
/// is published to `<host>.silence`. Alerts are still raised and cleared.
///
/// To end a silence, publish it again with an earlier [`until_ms`](Self::until_ms). Among messages
/// with the same `id` the earliest end wins, in whatever order they arrive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Silence {
    /// Identifies the silence.
    pub id: Box<str>,
    /// The silenced host.
    pub host: HostName,
    /// The silenced resource, named as in an analysis; absent for all resources and the host as a
    /// whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The silenced kind of alert; absent for every kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// When the silence begins, in milliseconds since the Unix epoch.
    pub from_ms: u64,
    /// When the silence ends, in milliseconds since the Unix epoch.
    pub until_ms: u64,
    /// The name of the person who created it.
    pub by: Box<str>,
    /// The reason that the person gave.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// When this message was made: milliseconds since the Unix epoch, UTC.
    pub timestamp_ms: u64,
}

impl Silence {
    /// The maximum length of a silence, in milliseconds: 30 days.
    pub const MAX_LENGTH_MS: u64 = 30 * 24 * 60 * 60 * 1_000;

    /// The maximum length of [`by`](Self::by), which must not be blank.
    pub const MAX_BY_CHARACTERS: usize = super::Acknowledgement::MAX_BY_CHARACTERS;

    /// The maximum length of [`reason`](Self::reason).
    pub const MAX_REASON_CHARACTERS: usize = 500;

    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        let silence: Self =
            decode::message(Kind::Silence, key, body, |silence: &Self| &silence.host)?;
        silence.validate()?;
        Ok(silence)
    }

    /// Checks every field against its range.
    ///
    /// # Errors
    /// Names the first field that is out of its range, and what is allowed.
    pub fn validate(&self) -> Result<(), Rejection> {
        text(&self.id, 64, "at most 64 bytes", "id")?;
        if let Some(resource) = &self.resource {
            text(resource, 4_096, "at most 4,096 bytes", "resource")?;
        }
        time(self.from_ms, "from_ms")?;
        time(self.until_ms, "until_ms")?;
        let length_ms = self.until_ms.checked_sub(self.from_ms);
        let is_allowed = length_ms.is_some_and(|length_ms| length_ms <= Self::MAX_LENGTH_MS);
        let allowed = "from_ms or later, and at most 30 days later";
        check(is_allowed, "until_ms", self.until_ms, allowed)?;
        range::by(&self.by)?;
        if let Some(reason) = &self.reason {
            written(reason, Self::MAX_REASON_CHARACTERS, "at most 500 characters", "reason")?;
        }
        time(self.timestamp_ms, "timestamp_ms")
    }

    /// Whether the silence is active at `now_ms`.
    #[must_use]
    pub const fn runs_at(&self, now_ms: u64) -> bool {
        self.from_ms <= now_ms && now_ms < self.until_ms
    }

    /// Whether the silence applies to alerts of `kind` about `resource` of `host`, regardless of
    /// time.
    #[must_use]
    pub fn covers(&self, host: &HostName, resource: Option<&str>, kind: AlertKind) -> bool {
        self.host == *host
            && self.resource.as_deref().is_none_or(|named| Some(named) == resource)
            && self.kind.is_none_or(|named| named == kind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn silence(resource: Option<&str>, kind: Option<AlertKind>) -> Silence {
        Silence {
            id: "s".into(),
            host: HostName::new("web").unwrap(),
            resource: resource.map(Into::into),
            kind,
            from_ms: 1_000,
            until_ms: 2_000,
            by: "ada".into(),
            reason: None,
            timestamp_ms: 1_000,
        }
    }

    #[test]
    fn an_absent_resource_or_kind_covers_all() {
        let (web, db) = (HostName::new("web").unwrap(), HostName::new("db").unwrap());
        let host = silence(None, None);
        assert!(host.covers(&web, Some("cpu"), AlertKind::Level));
        assert!(host.covers(&web, None, AlertKind::Silent));
        assert!(!host.covers(&db, Some("cpu"), AlertKind::Level));
        let cpu = silence(Some("cpu"), None);
        assert!(cpu.covers(&web, Some("cpu"), AlertKind::Flapping));
        assert!(!cpu.covers(&web, Some("memory"), AlertKind::Level));
        assert!(!cpu.covers(&web, None, AlertKind::Silent));
        let silent = silence(None, Some(AlertKind::Silent));
        assert!(silent.covers(&web, None, AlertKind::Silent));
        assert!(!silent.covers(&web, Some("cpu"), AlertKind::Level));
    }

    #[test]
    fn it_holds_from_from_ms_until_before_until_ms() {
        let silence = silence(None, None);
        assert_eq!(
            [999, 1_000, 1_999, 2_000].map(|at| silence.runs_at(at)),
            [false, true, true, false]
        );
    }
}
