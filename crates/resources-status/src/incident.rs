//! Defines the incidents and the operator's notes that the status page shows.

use serde::Serialize;

use crate::defaults::STATUS_NOTE_ON_TOP_MS;

const MINUTE_MS: u64 = 60_000;

/// Outages that began together.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct StatusIncident {
    /// Stays the same while the incident goes on, gets notes, or is corrected by late results.
    pub(crate) id: String,
    /// When the first outage began.
    pub(crate) from_ms: u64,
    /// When the last outage ended; absent while one lasts, or no result has come since.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) until_ms: Option<u64>,
    /// The names of the entries that were down.
    pub(crate) about: Vec<String>,
    /// The operator's notes, the newest first.
    pub(crate) notes: Vec<StatusNote>,
    /// The whole span that the incident has ever covered, so that a correction does not detach its
    /// notes.
    #[serde(skip)]
    pub(crate) covered_ms: (u64, u64),
}

/// A note of the operator.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct StatusNote {
    /// Stays the same when the text is corrected.
    pub(crate) id: String,
    /// Its time.
    pub(crate) at_ms: u64,
    /// Until when it holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) until_ms: Option<u64>,
    /// Plain text, which may have several lines.
    pub(crate) text: String,
    /// The names of the entries that it is about; none for all.
    pub(crate) about: Vec<String>,
}

impl StatusNote {
    /// Whether this note, as an announcement, is still shown above the entries.
    pub(crate) fn is_current(&self, now_ms: u64) -> bool {
        now_ms < self.until_ms.unwrap_or(self.at_ms + STATUS_NOTE_ON_TOP_MS)
    }
}

impl StatusIncident {
    /// Whether `note` belongs to this incident, by its time and its entries. Times are compared in
    /// whole minutes, because the page shows minutes and people copy their times from it.
    pub(crate) fn covers_note(&self, note: &StatusNote) -> bool {
        let minutes = self.covered_ms.0 / MINUTE_MS..=self.covered_ms.1 / MINUTE_MS;
        minutes.contains(&(note.at_ms / MINUTE_MS))
            && (note.about.is_empty() || note.about.iter().any(|name| self.about.contains(name)))
    }
}
