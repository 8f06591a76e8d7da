//! Buckets merged into the columns of a response.

use resources_core::metric::Family;
use serde::{Serialize, Serializer};

use crate::history::series::unit_of_family;

/// One column of one resource. Values are hundredths.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Cell {
    pub(crate) minimum: i64,
    pub(crate) maximum: i64,
    /// Of all samples. A sum of years of a busy network would overflow an integer.
    pub(crate) total: f64,
    /// 0 in a gap.
    pub(crate) samples: u64,
}

impl Cell {
    /// The cell of a single sample.
    pub(crate) fn one(hundredths: u16) -> Self {
        let value = i64::from(hundredths);
        Self { minimum: value, maximum: value, total: f64::from(hundredths), samples: 1 }
    }

    /// Adds the samples of another cell.
    pub(crate) fn merge(&mut self, other: Self) {
        if self.samples == 0 {
            *self = other;
        } else if other.samples > 0 {
            self.minimum = self.minimum.min(other.minimum);
            self.maximum = self.maximum.max(other.maximum);
            self.total += other.total;
            self.samples += other.samples;
        }
    }

    /// The mean of all samples, rounded to hundredths; NaN in a gap. It stays between the extremes
    /// also when the total of a bucket has reached its limit.
    #[expect(clippy::cast_precision_loss, reason = "a count of samples is below 2^53")]
    pub(crate) fn average(&self) -> f64 {
        let mean = (self.total / self.samples as f64).round() / 100.0;
        let (low, high) = (from_hundredths(self.minimum), from_hundredths(self.maximum));
        if low <= high { mean.clamp(low, high) } else { mean }
    }
}

/// A value of the database in its unit.
#[expect(clippy::cast_precision_loss, reason = "values are below 2^53")]
pub(crate) fn from_hundredths(value: i64) -> f64 {
    value as f64 / 100.0
}

/// One resource: columns of figures, `null` in a gap.
#[derive(Debug)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "Columns<'static>"))]
pub(crate) struct Series {
    pub(crate) resource: Box<str>,
    pub(crate) cells: Vec<Cell>,
    pub(super) unit: Option<Box<str>>,
    pub(super) every_ms: Option<u64>,
    pub(super) previous: Option<(u64, f64)>,
}

impl Series {
    /// A resource without samples.
    pub(crate) fn empty(resource: &str, columns: usize) -> Self {
        Self {
            resource: resource.into(),
            cells: vec![Cell::default(); columns],
            unit: unit_of_family(resource).map(Into::into),
            every_ms: None,
            previous: None,
        }
    }

    /// Merges another source of the same samples. Each column takes the average of the source with
    /// more samples, and the extremes of both: each may have samples that the other lacks.
    pub(crate) fn complete_with(&mut self, other: &[Cell]) {
        for (cell, other) in self.cells.iter_mut().zip(other) {
            let (fewer, more) =
                if other.samples > cell.samples { (*cell, *other) } else { (*other, *cell) };
            *cell = more;
            if fewer.samples > 0 {
                cell.minimum = more.minimum.min(fewer.minimum);
                cell.maximum = more.maximum.max(fewer.maximum);
            }
        }
    }
}

/// One metric in columns. Each list has one entry for each column.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Series"))]
struct Columns<'a> {
    /// The name of the metric.
    resource: &'a str,
    /// The unit of its newest value; empty for a plain number, absent when it is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<&'a str>,
    /// The period of its list. Values less than three periods apart have no gap between them.
    #[serde(skip_serializing_if = "Option::is_none")]
    every_ms: Option<u64>,
    /// Time and average of its last bucket in the three periods before the first column.
    #[serde(skip_serializing_if = "Option::is_none")]
    previous: Option<(u64, f64)>,
    /// `true` for a metric that history never stores.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    live_only: bool,
    /// The lowest value; `null` in a gap.
    minimum: Vec<Option<f64>>,
    /// The average; `null` in a gap.
    average: Vec<Option<f64>>,
    /// The highest value; `null` in a gap.
    maximum: Vec<Option<f64>>,
    /// How many samples the column has; 0 in a gap.
    samples: Vec<u64>,
}

impl Serialize for Series {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let column = |value: fn(&Cell) -> f64| {
            self.cells.iter().map(|cell| (cell.samples > 0).then(|| value(cell))).collect()
        };
        Columns {
            resource: &self.resource,
            unit: self.unit.as_deref(),
            every_ms: self.every_ms,
            previous: self.previous,
            live_only: Family::of(&self.resource).is_some_and(|(family, _)| !family.has_history),
            minimum: column(|cell| from_hundredths(cell.minimum)),
            average: column(Cell::average),
            maximum: column(|cell| from_hundredths(cell.maximum)),
            samples: self.cells.iter().map(|cell| cell.samples).collect(),
        }
        .serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_gap_is_null_and_a_zero_is_zero() {
        let cells = vec![Cell::default(), Cell::one(0), Cell::one(3_750)];
        let series = Series { cells, ..Series::empty("cpu", 0) };
        let expected = json!({
            "resource": "cpu", "unit": "%", "minimum": [null, 0.0, 37.5], "average": [null, 0.0, 37.5],
            "maximum": [null, 0.0, 37.5], "samples": [0, 1, 1],
        });
        assert_eq!(serde_json::to_value(&series).unwrap(), expected);
    }

    #[test]
    fn a_metric_without_history_says_so() {
        let series = serde_json::to_value(Series::empty("disk_free:/", 0)).unwrap();
        assert_eq!((&series["live_only"], &series["unit"]), (&json!(true), &json!("B")));
    }

    #[test]
    fn a_total_at_its_limit_gives_no_average_below_the_minimum() {
        let cell = Cell { minimum: 900, maximum: 900, total: 1_000.0, samples: 10 };
        assert_eq!(cell.average().to_string(), "9");
    }

    #[test]
    fn the_cell_with_more_samples_wins() {
        let mut full = Cell::one(10);
        full.merge(Cell::one(30));
        let mut series = Series { cells: vec![Cell::one(10), full], ..Series::empty("cpu", 0) };
        series.complete_with(&[full, Cell::one(10)]);
        assert_eq!(series.cells, [full, full]);
    }

    #[test]
    fn an_extreme_of_either_source_stays() {
        let mut fuller = Cell::one(20);
        fuller.merge(Cell::one(30));
        let mut series = Series { cells: vec![Cell::one(90)], ..Series::empty("cpu", 0) };
        series.complete_with(&[fuller]);
        assert_eq!(series.cells, [Cell { maximum: 90, ..fuller }]);
    }

    proptest! {
        #[test]
        fn merged_cells_equal_a_cell_of_all_samples(
            samples in prop::collection::vec(0_u16..=10_000, 1..60),
            cut in 0_usize..60,
        ) {
            let cell_of = |samples: &[u16]| {
                samples.iter().fold(Cell::default(), |mut cell, sample| {
                    cell.merge(Cell::one(*sample));
                    cell
                })
            };
            let (left, right) = samples.split_at(cut.min(samples.len()));
            let mut merged = cell_of(left);
            merged.merge(cell_of(right));
            prop_assert_eq!(merged, cell_of(&samples));
            prop_assert_eq!(merged.minimum, i64::from(*samples.iter().min().unwrap()));
            prop_assert_eq!(merged.maximum, i64::from(*samples.iter().max().unwrap()));
            prop_assert_eq!(merged.samples, samples.len() as u64);
            let (low, high) = (from_hundredths(merged.minimum), from_hundredths(merged.maximum));
            prop_assert!((low..=high).contains(&merged.average()));
        }
    }
}
