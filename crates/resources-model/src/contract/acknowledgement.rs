//! A person acknowledges an alert.

use serde::{Deserialize, Serialize};

use super::range::{self, text, time, written};
use super::{HostName, Kind, Rejection, decode};

/// A person has seen an alert and takes care of it, published to `<host>.acknowledgement`: no
/// reminders follow for this episode.
///
/// Of several for one episode the one with the latest [`timestamp_ms`](Self::timestamp_ms) counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acknowledgement {
    /// The episode: the `id` of its alerts.
    pub id: Box<str>,
    /// The host the episode is about.
    pub host: HostName,
    /// Who acknowledges it.
    pub by: Box<str>,
    /// Their note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
    /// When they did: milliseconds since the Unix epoch, UTC.
    pub timestamp_ms: u64,
}

impl Acknowledgement {
    /// Most characters of [`by`](Self::by), at least one of which is no space.
    pub const MAX_BY_CHARACTERS: usize = range::MAX_BY_CHARACTERS;

    /// Most characters of [`note`](Self::note).
    pub const MAX_NOTE_CHARACTERS: usize = 500;

    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        let acknowledgement: Self =
            decode::message(Kind::Acknowledgement, key, body, |acknowledgement: &Self| {
                &acknowledgement.host
            })?;
        acknowledgement.validate()?;
        Ok(acknowledgement)
    }

    /// Checks every field against its range.
    ///
    /// # Errors
    /// Names the first field that is out of its range, and what is allowed.
    pub fn validate(&self) -> Result<(), Rejection> {
        text(&self.id, 64, "at most 64 bytes", "id")?;
        range::by(&self.by)?;
        if let Some(note) = &self.note {
            written(note, Self::MAX_NOTE_CHARACTERS, "at most 500 characters", "note")?;
        }
        time(self.timestamp_ms, "timestamp_ms")
    }
}
