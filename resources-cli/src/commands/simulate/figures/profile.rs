//! How busy and how full a simulated host is.

/// The lowest and the highest value of a metric.
pub(super) type Range = (f64, f64);

/// The ranges, in percent, within which a host's metrics stay all day.
#[derive(Debug)]
pub(super) struct Profile {
    pub(super) cpu: Range,
    pub(super) memory: Range,
    /// The first disk's usage. The other disks are never full.
    pub(super) disk: Range,
}

impl Profile {
    /// A host whose level is LOW with the analyzer's default thresholds.
    const LOW: Self = Self { cpu: (2.0, 24.0), memory: (20.0, 76.0), disk: (5.0, 76.0) };

    /// The profile of host `number`. Of every 50 hosts, 43 are LOW, 5 MEDIUM and 2 HIGH, as in a
    /// well-maintained fleet.
    pub(super) const fn of(number: u32) -> Self {
        match number % 50 {
            25 => Self { cpu: (76.0, 100.0), ..Self::LOW },
            41 => Self { disk: (91.0, 98.0), ..Self::LOW },
            8 | 32 => Self { cpu: (28.0, 70.0), ..Self::LOW },
            14 | 46 => Self { memory: (81.0, 89.0), ..Self::LOW },
            37 => Self { disk: (81.0, 89.0), ..Self::LOW },
            _ => Self::LOW,
        }
    }
}
