//! What is stored of the outage of a parent.

use serde::{Deserialize, Serialize};

/// The last time that a parent was down.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Outage {
    /// When an alert last said so: its own, or that of a parent of it.
    pub(super) alerted_ms: u64,
    /// When it worked again.
    pub(super) ended_ms: Option<u64>,
    /// Whether it fails without an alert, as in a quick reboot. Only its return then holds alerts back.
    #[serde(default)]
    pub(super) lacks_alert: bool,
    /// When the outage before it ended, or 0.
    #[serde(default)]
    pub(super) earlier_end_ms: u64,
}

impl Outage {
    pub(super) fn clock_set_back(&mut self, now_ms: u64) {
        self.alerted_ms = self.alerted_ms.min(now_ms);
        self.earlier_end_ms = self.earlier_end_ms.min(now_ms);
        self.ended_ms = self.ended_ms.map(|ended_ms| ended_ms.min(now_ms));
    }
}
