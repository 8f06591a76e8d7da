//! Defines the metrics in a row of the host table, as whole numbers.

use std::fmt;

/// How many fields there are.
pub(super) const FIELDS: usize = Field::ALL.len();

/// Stands for a metric without a value.
pub(super) const ABSENT: i64 = i64::MIN;

/// The metrics of a row, in the order of their bits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(test, derive(serde::Serialize), serde(rename_all = "snake_case"))]
pub enum Field {
    /// When the host sampled, by its own clock.
    Timestamp,
    /// When the server received it.
    Received,
    /// The highest level of all resources: 0 LOW, 1 MEDIUM, 2 HIGH.
    Level,
    /// CPU in use, in tenths of a percent.
    Cpu,
    /// Main memory in use, in tenths of a percent.
    Memory,
    /// Swap in use, in tenths of a percent.
    Swap,
    /// The fullest disk, in tenths of a percent.
    Disk,
    /// Load average over a minute, in hundredths.
    Load,
    /// Received by all interfaces, in bytes a second.
    ReceivedBytesPerSecond,
    /// Transmitted by all interfaces, in bytes a second.
    TransmittedBytesPerSecond,
    /// The hottest sensor, in degrees Celsius.
    Temperature,
    /// Level of the CPU.
    CpuLevel,
    /// Level of main memory.
    MemoryLevel,
    /// Level of swap.
    SwapLevel,
    /// The highest level of all disks.
    DiskLevel,
    /// [`Cpu`](Self::Cpu) to three significant digits, in millionths of a percent. The `Fine…`
    /// fields add precision to small values. Each is absent for values of 10 and more, and when the
    /// ordinary field is already exact.
    FineCpu,
    /// A small [`Memory`](Self::Memory), in millionths of a percent.
    FineMemory,
    /// A small [`Swap`](Self::Swap), in millionths of a percent.
    FineSwap,
    /// A small [`Disk`](Self::Disk), in millionths of a percent.
    FineDisk,
    /// A small [`Load`](Self::Load), in millionths.
    FineLoad,
    /// A small received rate, in millionths of a byte a second.
    FineReceived,
    /// A small transmitted rate, in millionths of a byte a second.
    FineTransmitted,
    /// A small [`Temperature`](Self::Temperature), in millionths of a degree.
    FineTemperature,
}

impl Field {
    /// Every field, in the order of the bits.
    pub const ALL: [Self; 23] = [
        Self::Timestamp,
        Self::Received,
        Self::Level,
        Self::Cpu,
        Self::Memory,
        Self::Swap,
        Self::Disk,
        Self::Load,
        Self::ReceivedBytesPerSecond,
        Self::TransmittedBytesPerSecond,
        Self::Temperature,
        Self::CpuLevel,
        Self::MemoryLevel,
        Self::SwapLevel,
        Self::DiskLevel,
        Self::FineCpu,
        Self::FineMemory,
        Self::FineSwap,
        Self::FineDisk,
        Self::FineLoad,
        Self::FineReceived,
        Self::FineTransmitted,
        Self::FineTemperature,
    ];

    pub(super) const fn bit(self) -> u32 {
        1 << self as u32
    }
}

/// The row metrics of one host. Each may be absent except the two times, which are milliseconds
/// since the epoch.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct HostMetrics(pub(super) [i64; FIELDS]);

impl HostMetrics {
    /// Metrics with only the time of the sample and the time at which the server received it.
    pub fn new(timestamp_ms: u64, received_ms: u64) -> Self {
        let mut metrics = Self([ABSENT; FIELDS]);
        metrics.set(Field::Timestamp, Some(signed(timestamp_ms)));
        metrics.set(Field::Received, Some(signed(received_ms)));
        metrics
    }

    /// The value of `field`; `None` when it is absent.
    pub fn get(&self, field: Field) -> Option<i64> {
        let value = self.0[field as usize];
        (value != ABSENT).then_some(value)
    }

    /// Replaces the value of `field`.
    pub fn set(&mut self, field: Field, value: Option<i64>) {
        self.0[field as usize] = value.unwrap_or(ABSENT);
    }

    /// When the host sampled, by its own clock.
    pub fn timestamp_ms(&self) -> u64 {
        self.0[Field::Timestamp as usize].unsigned_abs()
    }

    /// When the server received the sample. A value that was decoded from a row may be up to 150 ms
    /// too late, because rows omit shorter delays.
    pub fn received_ms(&self) -> u64 {
        self.0[Field::Received as usize].unsigned_abs()
    }
}

impl fmt::Debug for HostMetrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let present = Field::ALL.into_iter().filter_map(|field| Some((field, self.get(field)?)));
        f.debug_map().entries(present).finish()
    }
}

pub(super) fn signed(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_listed_in_the_order_of_their_bits() {
        for (position, field) in Field::ALL.into_iter().enumerate() {
            assert_eq!(field as usize, position, "{field:?}");
        }
    }
}
