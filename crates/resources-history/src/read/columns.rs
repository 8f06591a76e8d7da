//! Holds a series as the columns of a chart, and serialises it for the API. A *column* is one of
//! the equal spans into which a chart divides its time range.

use resources_model::metric::Family;
use serde::{Serialize, Serializer};

use crate::rollup::Rollup;
use crate::series::unit_of_family;

/// The values of one resource, with a roll-up (minimum, maximum, total and count) for each column.
/// A gap is serialised as `null`.
#[derive(Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(with = "Columns<'static>"))]
pub struct Series {
    pub resource: Box<str>,
    // The roll-up of each column, oldest first.
    pub cells: Vec<Rollup>,
    pub unit: Option<Box<str>>,
    // For a metric of a container, drive or other item: how often its collector reports.
    pub every_ms: Option<u64>,
    // The time and the average of the last value before the first column.
    pub(super) previous: Option<(u64, f64)>,
}

impl Series {
    /// A resource without samples.
    pub fn empty(resource: &str, columns: usize) -> Self {
        Self {
            resource: resource.into(),
            cells: vec![Rollup::default(); columns],
            unit: unit_of_family(resource).map(Into::into),
            every_ms: None,
            previous: None,
        }
    }

    /// Completes the columns with `other`, which has the same columns from another source: the
    /// recent samples that the web server holds in memory. Each column takes its average from the
    /// source that has more samples in it. If the counts differ, the column takes the minimum and
    /// maximum over both sources, because each may have samples that the other lacks.
    pub fn complete_with(&mut self, other: &[Rollup]) {
        for (cell, other) in self.cells.iter_mut().zip(other) {
            let (fewer, more) =
                if other.samples > cell.samples { (*cell, *other) } else { (*other, *cell) };
            *cell = more;
            if (1..more.samples).contains(&fewer.samples) {
                cell.minimum = more.minimum.min(fewer.minimum);
                cell.maximum = more.maximum.max(fewer.maximum);
            }
        }
    }
}

/// The values of one metric, divided into columns of equal duration. `minimum`, `average`,
/// `maximum` and `samples` have one entry for each column.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Series"))]
struct Columns<'a> {
    /// The name of the metric.
    resource: &'a str,
    /// The unit of the metric's newest value; empty for a plain number, absent when it is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<&'a str>,
    /// For a metric of a container, drive or other item of a list: how often that list is reported.
    /// Values less than three such periods apart have no gap between them.
    #[serde(skip_serializing_if = "Option::is_none")]
    every_ms: Option<u64>,
    /// The time and the average of the last stored value before the first column, if it is at most
    /// three times `every_ms` older. A chart can begin its line there.
    #[serde(skip_serializing_if = "Option::is_none")]
    previous: Option<(u64, f64)>,
    /// `true` for a metric that history never stores.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    live_only: bool,
    /// The lowest value in each column; `null` in a gap.
    minimum: Vec<Option<f64>>,
    /// The average in each column; `null` in a gap.
    average: Vec<Option<f64>>,
    /// The highest value in each column; `null` in a gap.
    maximum: Vec<Option<f64>>,
    /// How many samples each column has; 0 in a gap.
    samples: Vec<u64>,
}

impl Serialize for Series {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let column = |value: fn(&Rollup) -> f64| {
            self.cells.iter().map(|cell| (cell.samples > 0).then(|| value(cell))).collect()
        };
        Columns {
            resource: &self.resource,
            unit: self.unit.as_deref(),
            every_ms: self.every_ms,
            previous: self.previous,
            live_only: Family::of(&self.resource).is_some_and(|(family, _)| !family.has_history),
            minimum: column(|cell| cell.minimum.to_f64()),
            average: column(Rollup::average),
            maximum: column(|cell| cell.maximum.to_f64()),
            samples: self.cells.iter().map(|cell| cell.samples).collect(),
        }
        .serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::decimal::Decimal;

    const fn one(hundredths: i64) -> Rollup {
        Rollup::of(Decimal::hundredths(hundredths))
    }

    #[test]
    fn a_gap_is_null_and_a_zero_is_zero() {
        let cells = vec![Rollup::default(), one(0), one(3_750)];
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
    fn the_cell_with_more_samples_wins() {
        let mut full = one(10);
        full.merge(&one(30));
        let mut series = Series { cells: vec![one(10), full], ..Series::empty("cpu", 0) };
        series.complete_with(&[full, one(10)]);
        assert_eq!(series.cells, [full, full]);
    }

    #[test]
    fn an_extreme_of_either_source_stays() {
        let mut fuller = one(20);
        fuller.merge(&one(30));
        let mut series = Series { cells: vec![one(90)], ..Series::empty("cpu", 0) };
        series.complete_with(&[fuller]);
        assert_eq!(series.cells, [Rollup { maximum: one(90).maximum, ..fuller }]);
    }
}
