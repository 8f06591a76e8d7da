//! Defines the tiers, which are the resolutions of history, and how long each is kept.

use std::time::Duration;

use crate::defaults::{HISTORY_DAYS, MIN_RETENTION};

pub(super) const HOUR_S: u64 = 3_600;

/// Start of the hour that holds `time_ms`, in seconds.
pub(super) const fn hour_s(time_ms: u64) -> u64 {
    Tier::Hour.bucket_ms(time_ms) / 1_000
}

/// One resolution of history: the width of its buckets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tier {
    /// Every sample. Times are rounded to a tenth of a second, the shortest interval of a tracker.
    /// That removes timer jitter, which would often take more space to store than the values
    /// themselves.
    Raw,
    /// Buckets of 10 s.
    TenSeconds,
    /// Buckets of a minute.
    Minute,
    /// Buckets of an hour.
    Hour,
}

impl Tier {
    /// Every tier, the finest first. Each bucket consists of whole buckets of the preceding tier.
    pub const ALL: [Self; 4] = [Self::Raw, Self::TenSeconds, Self::Minute, Self::Hour];

    /// Width of a bucket.
    pub const fn width_ms(self) -> u64 {
        match self {
            Self::Raw => 100,
            Self::TenSeconds => 10_000,
            Self::Minute => 60_000,
            Self::Hour => 3_600_000,
        }
    }

    /// Start of the bucket that holds `time_ms`.
    pub const fn bucket_ms(self, time_ms: u64) -> u64 {
        time_ms - time_ms % self.width_ms()
    }

    /// The time that one compressed block of values covers, which is part of the file format. A
    /// longer block needs less space per value, but takes longer to rewrite each hour, and expires
    /// later.
    pub const fn span_s(self) -> u64 {
        match self {
            Self::Raw => HOUR_S,
            Self::TenSeconds => 3 * HOUR_S,
            Self::Minute => 12 * HOUR_S,
            Self::Hour => 7 * 24 * HOUR_S,
        }
    }

    /// The tier's name in the API and in flags.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Raw => "raw",
            Self::TenSeconds => "10s",
            Self::Minute => "1m",
            Self::Hour => "1h",
        }
    }

    /// The tier's content, as messages name it.
    pub(super) const fn describe(self) -> &'static str {
        match self {
            Self::Raw => "single samples",
            Self::TenSeconds => "10-second values",
            Self::Minute => "minute values",
            Self::Hour => "hourly values",
        }
    }
}

/// How long the buckets of each tier are kept, in the order of [`Tier::ALL`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retention(pub [Duration; 4]);

impl Retention {
    /// Three days of raw samples, a day of 10-second values, two weeks of minute values, and two
    /// years of hourly values.
    pub const DEFAULT: Self = {
        let [raw, ten_seconds, minute, hour] = HISTORY_DAYS;
        Self([days(raw), days(ten_seconds), days(minute), days(hour)])
    };

    /// How long the buckets of `tier` are kept.
    pub const fn of(&self, tier: Tier) -> Duration {
        self.0[tier as usize]
    }

    /// Start of the oldest bucket of `tier` that is kept, in seconds since the Unix epoch.
    pub const fn oldest_s(&self, tier: Tier, now_ms: u64) -> u64 {
        tier.bucket_ms((now_ms / 1_000).saturating_sub(self.of(tier).as_secs()) * 1_000) / 1_000
    }

    /// Shortens every tier by a fifth, down to the minimum retention.
    pub(super) fn shortened(&self) -> Self {
        Self(self.0.map(|time| (time * 4 / 5).max(MIN_RETENTION)))
    }

    /// Start of the oldest bucket that any tier keeps.
    pub(super) fn oldest_of_all_s(&self, now_ms: u64) -> u64 {
        Tier::ALL.map(|tier| self.oldest_s(tier, now_ms)).into_iter().min().unwrap_or_default()
    }
}

impl Default for Retention {
    fn default() -> Self {
        Self::DEFAULT
    }
}

const fn days(count: u64) -> Duration {
    Duration::from_hours(24 * count)
}
