//! A host is removed, or has another name now.

use serde::{Deserialize, Serialize};

use super::range::{check, time};
use super::{HostName, Kind, Rejection, decode};

/// A host was removed or renamed, published to `<host>.removal`: every reader forgets it.
///
/// Samples taken until [`timestamp_ms`](Self::timestamp_ms) no longer count, also when they arrive
/// later. A newer one means that the host was added again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removal {
    /// The host that was removed.
    pub host: HostName,
    /// Its new name, under which its history goes on; absent when it was not renamed.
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

    /// Up to when samples no longer count, for a reader that has this message at `now_ms`: a sender
    /// whose clock is ahead must not keep the host from being added again.
    #[must_use]
    pub fn until_ms(&self, now_ms: u64) -> u64 {
        self.timestamp_ms.min(now_ms)
    }
}
