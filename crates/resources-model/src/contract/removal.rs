//! Defines the message that announces the removal or the renaming of a host.

use serde::{Deserialize, Serialize};

use super::range::{check, time};
use super::{HostName, Kind, Rejection, decode};

/// States that a host was removed or renamed, so that every reader forgets it. It is published to
/// `<host>.removal`.
///
/// Samples that were taken up to [`timestamp_ms`](Self::timestamp_ms) are ignored, even if they
/// arrive later. A newer sample means that the host was added again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removal {
    /// The host that was removed.
    pub host: HostName,
    /// The host's new name, under which its history continues; absent if it was not renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub successor: Option<HostName>,
    /// When it was removed: milliseconds since the Unix epoch, UTC.
    pub timestamp_ms: u64,
}

impl Removal {
    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        let removal: Self =
            decode::message(Kind::Removal, key, body, |removal: &Self| &removal.host)?;
        removal.validate()?;
        Ok(removal)
    }

    /// Checks every field against its range.
    ///
    /// # Errors
    /// Names the first field that is out of its range, and what is allowed.
    pub fn validate(&self) -> Result<(), Rejection> {
        if let Some(successor) = &self.successor {
            check(*successor != self.host, "successor", successor, "another host")?;
        }
        time(self.timestamp_ms, "timestamp_ms")
    }

    /// The time up to which samples are ignored, for a reader that receives this message at
    /// `now_ms`. It is never in the future, so a sender whose clock is ahead cannot prevent adding
    /// the host again.
    #[must_use]
    pub fn until_ms(&self, now_ms: u64) -> u64 {
        self.timestamp_ms.min(now_ms)
    }
}
