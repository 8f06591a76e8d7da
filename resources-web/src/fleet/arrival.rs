//! Describes the arrival of a sample at the fleet (the live state of all hosts): when it was
//! received, and what became of it.

/// The result of applying an analysis, which is a sample to which the analyzer has added levels.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Applied {
    /// The analysis is the newest of its host.
    Newest,
    /// The fleet has a newer analysis of this host.
    Late {
        /// Whether browsers need an update now. Otherwise its effect is sent with the host's next
        /// change.
        has_changes: bool,
    },
    /// The fleet already has this analysis.
    Duplicate,
    /// Two hosts share the name, and the fleet shows the other one.
    OtherHost,
    /// The host was removed after it took this sample.
    Removed,
    /// The host is new, and the fleet is full.
    FleetFull,
}

impl Applied {
    /// Whether browsers need an update.
    pub(crate) const fn has_changes(self) -> bool {
        matches!(self, Self::Newest | Self::Late { has_changes: true })
    }
}

/// When an analysis was received, in milliseconds since the epoch by the server's clock.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ReceiveTime {
    /// When the analysis counts as received. For an old analysis that waited in the broker's stream
    /// or comes from history, this is estimated from its timestamp.
    pub(crate) received_ms: u64,
    /// When this process actually read the analysis from the live subscription. `None` for a
    /// *replayed* analysis: an old one that is read again from the stream or from history.
    pub(crate) read_ms: Option<u64>,
}

impl ReceiveTime {
    /// Received and read at once.
    #[cfg(test)]
    pub(crate) const fn at(received_ms: u64) -> Self {
        Self { received_ms, read_ms: Some(received_ms) }
    }

    pub(super) const fn is_replay(self) -> bool {
        self.read_ms.is_none()
    }
}

/// The result of inserting a late sample into a host's recent samples or sparkline points, which
/// are sorted by time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Insertion {
    Inserted,
    /// There already is a sample with that time.
    Duplicate,
    /// The sample is older than the time span that is kept, or too close to other samples.
    NotKept,
    /// The sample has a later time than the newest one: the host's clock was set back.
    Ahead,
}
