//! Encodes a row: the metrics of one host that changed since its last row.
//!
//! Readers from earlier releases expect percentages in tenths. So a row keeps those fields, and
//! adds a second, more precise field in millionths only where rounding would lose a significant
//! digit.

use std::fmt;

use serde::de::{IgnoredAny, SeqAccess, Visitor};
use serde::ser::SerializeSeq as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::host_metrics::{ABSENT, FIELDS, Field, HostMetrics, signed};

/// A sample that was received at most this long before its row is sent counts as received at the
/// time of sending.
const MAX_IMPLIED_AGE_MS: u64 = 150;

/// The time between samples that is assumed for a tracker that states none.
pub const DEFAULT_INTERVAL_MS: u64 = 1_000;

/// The metrics of one host, as an array: the host's index, a mask with one bit for each metric that
/// is included, and then the values of these metrics, lowest bit first. `null` means that a metric
/// is now absent.
///
/// In a host's first row, the timestamp is absolute. In later rows it is the milliseconds since the
/// previous row's timestamp, and is omitted if that equals the host's interval. The time of receipt
/// is given as milliseconds before the message was sent, and is omitted unless it is more than 150.
#[derive(Clone, Copy, PartialEq, Eq)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(with = "Vec<Option<i64>>"))]
#[cfg_attr(test, schemars(extend("minItems" = 2, "maxItems" = 2 + FIELDS)))]
#[cfg_attr(test, ts(type = "[index: number, mask: number, ...values: (number | null)[]]"))]
pub struct Row {
    /// The index of the host.
    pub index: u32,
    mask: u32,
    values: [i64; FIELDS],
}

impl Row {
    /// The first row of a host, which has all its metrics.
    pub fn first(metrics: &HostMetrics, index: u32, server_time_ms: u64) -> Self {
        let mut row = Self { index, mask: 0, values: metrics.0 };
        for field in Field::ALL {
            if field != Field::Received && metrics.0[field as usize] != ABSENT {
                row.mask |= field.bit();
            }
        }
        row.set_age(metrics, server_time_ms);
        row
    }

    /// A later row of a host, with only the metrics that differ from `sent`, the metrics that were
    /// sent last.
    pub fn since(
        metrics: &HostMetrics,
        sent: &HostMetrics,
        index: u32,
        interval_ms: Option<u64>,
        server_time_ms: u64,
    ) -> Self {
        let mut row = Self { index, mask: 0, values: metrics.0 };
        for field in &Field::ALL[Field::Level as usize..] {
            if metrics.0[*field as usize] != sent.0[*field as usize] {
                row.mask |= field.bit();
            }
        }
        let since_ms = metrics.0[Field::Timestamp as usize] - sent.0[Field::Timestamp as usize];
        if since_ms != signed(interval_ms.unwrap_or(DEFAULT_INTERVAL_MS)) {
            row.set(Field::Timestamp, since_ms);
        }
        row.set_age(metrics, server_time_ms);
        row
    }

    /// The metrics in this row with their values; `None` for a metric that is now absent.
    pub fn values(&self) -> impl Iterator<Item = (Field, Option<i64>)> {
        let value =
            move |field: Field| Some(self.values[field as usize]).filter(|it| *it != ABSENT);
        let is_in_row = move |field: &Field| self.mask & field.bit() != 0;
        Field::ALL.into_iter().filter(is_in_row).map(move |field| (field, value(field)))
    }

    fn set(&mut self, field: Field, value: i64) {
        self.mask |= field.bit();
        self.values[field as usize] = value;
    }

    fn set_age(&mut self, metrics: &HostMetrics, server_time_ms: u64) {
        let age_ms = server_time_ms.saturating_sub(metrics.received_ms());
        if age_ms > MAX_IMPLIED_AGE_MS {
            self.set(Field::Received, signed(age_ms));
        }
    }
}

impl fmt::Debug for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entry(&"index", &self.index).entries(self.values()).finish()
    }
}

impl Serialize for Row {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let length = 2 + usize::try_from(self.mask.count_ones()).unwrap_or(0);
        let mut row = serializer.serialize_seq(Some(length))?;
        row.serialize_element(&self.index)?;
        row.serialize_element(&self.mask)?;
        for (_, value) in self.values() {
            row.serialize_element(&value)?;
        }
        row.end()
    }
}

impl<'de> Deserialize<'de> for Row {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct RowVisitor;
        impl<'de> Visitor<'de> for RowVisitor {
            type Value = Row;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("[index, mask, a value for each bit set in it]")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Row, A::Error> {
                use serde::de::Error as _;
                let missing = |at: usize| A::Error::invalid_length(at, &RowVisitor);
                let index = seq.next_element()?.ok_or_else(|| missing(0))?;
                let mask: u32 = seq.next_element()?.ok_or_else(|| missing(1))?;
                let mut row = Row { index, mask, values: [ABSENT; FIELDS] };
                let fields = Field::ALL.into_iter().filter(|field| mask & field.bit() != 0);
                for (at, field) in fields.enumerate() {
                    let value: Option<i64> = seq.next_element()?.ok_or_else(|| missing(at + 2))?;
                    row.values[field as usize] = value.unwrap_or(ABSENT);
                }
                // Skip the metrics that only a newer server has.
                while seq.next_element::<IgnoredAny>()?.is_some() {}
                Ok(row)
            }
        }
        deserializer.deserialize_seq(RowVisitor)
    }
}

#[cfg(test)]
mod tests;
