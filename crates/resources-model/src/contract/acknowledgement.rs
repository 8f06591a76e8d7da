//! Defines the message with which a person acknowledges an alert.

use serde::{Deserialize, Serialize};

use super::range::{self, text, time, written};
use super::{HostName, Kind, Rejection, decode};

/// States that a person is handling an alert, which stops its reminders. It is published to
/// `<host>.acknowledgement`.
///
/// If an alert has several acknowledgements, the one with the latest
/// [`timestamp_ms`](Self::timestamp_ms) wins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acknowledgement {
    /// The `id` of the alert.
    pub id: Box<str>,
    /// The host that the alert is about.
    pub host: HostName,
    /// The name of the person.
    pub by: Box<str>,
    /// The person's note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
    /// The time of the acknowledgement, in milliseconds since the Unix epoch.
    pub timestamp_ms: u64,
}

/// The whole message on `<host>.acknowledgement`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcknowledgementMessage {
    /// The alert, the person and the time.
    #[serde(flatten)]
    pub acknowledgement: Acknowledgement,
    /// Whether the person takes back the alert's acknowledgements up to that time.
    #[serde(default, skip_serializing_if = "decode::is_false")]
    pub withdrawn: bool,
}

impl AcknowledgementMessage {
    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        #[derive(Deserialize)]
        struct Flag {
            withdrawn: Option<bool>,
        }
        let acknowledgement = Acknowledgement::decode(key, body)?;
        let Flag { withdrawn } = super::parse_object(body)?;
        Ok(Self { acknowledgement, withdrawn: withdrawn == Some(true) })
    }
}

impl Acknowledgement {
    /// The maximum length of [`by`](Self::by), which must not be blank.
    pub const MAX_BY_CHARACTERS: usize = range::MAX_BY_CHARACTERS;

    /// The maximum length of [`note`](Self::note).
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
