//! Defines the incidents and the operator's notes that the status page shows.

use resources_model::millis::MINUTE_MS;
use serde::Serialize;

use crate::defaults::STATUS_NOTE_ON_TOP_MS;

/// An incident: one or more outages that began at about the same time.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct StatusIncident {
    /// The incident's id. It stays the same while the incident goes on, gets notes, or is corrected
    /// by late results.
    pub(crate) id: String,
    /// When the first outage began.
    pub(crate) from_ms: u64,
    /// When the last outage ended. Absent while an outage continues, or if no result has arrived
    /// since.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) until_ms: Option<u64>,
    /// The names of the entries that were down.
    pub(crate) about: Vec<String>,
    /// The operator's notes on the incident, newest first.
    pub(crate) notes: Vec<StatusNote>,
    /// The earliest start and the latest end that the incident has ever had. Notes are matched to
    /// an incident by their time, so with this span they stay attached when late results shorten
    /// it.
    #[serde(skip)]
    pub(crate) covered_ms: (u64, u64),
}

/// A note that the operator has written for visitors.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct StatusNote {
    /// The note's id. It stays the same when the text is corrected.
    pub(crate) id: String,
    /// The time that the operator gave the note.
    pub(crate) at_ms: u64,
    /// Until when the note applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) until_ms: Option<u64>,
    /// Whether the note is an announcement that stays above the entries.
    #[serde(skip)]
    pub(crate) is_pinned: bool,
    /// The note as plain text, which may have several lines.
    pub(crate) text: String,
    /// The names of the entries that the note is about. Empty if it is about all entries.
    pub(crate) about: Vec<String>,
}

impl StatusNote {
    /// Whether this note is still shown above the entries. This applies only to an announcement,
    /// which is a note that belongs to no incident.
    pub(crate) fn is_current(&self, now_ms: u64) -> bool {
        let default_ms = if self.is_pinned { u64::MAX } else { self.at_ms + STATUS_NOTE_ON_TOP_MS };
        now_ms < self.until_ms.unwrap_or(default_ms)
    }
}

impl StatusIncident {
    /// An ongoing incident counts as longer than any other.
    pub(crate) fn length_ms(&self) -> u64 {
        self.until_ms.unwrap_or(u64::MAX).saturating_sub(self.from_ms)
    }

    /// Whether `note` belongs to this incident, by its time and its entries. Times are compared in
    /// whole minutes, because the page shows minutes and people copy their times from it.
    pub(crate) fn covers_note(&self, note: &StatusNote) -> bool {
        let minutes = self.covered_ms.0 / MINUTE_MS..=self.covered_ms.1 / MINUTE_MS;
        !note.is_pinned
            && minutes.contains(&(note.at_ms / MINUTE_MS))
            && (note.about.is_empty() || note.about.iter().any(|name| self.about.contains(name)))
    }
}
