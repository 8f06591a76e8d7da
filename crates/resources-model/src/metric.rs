//! Presents a sample as named numbers with units. Levels, history, rules, `/metrics` and the
//! dashboard all get their metrics from [`Sample::each_metric`], so they agree on names and values.
//!
//! ```
//! # use resources_model::contract::Measure;
//! # use resources_model::metric::Sample;
//! let measure = Measure::decode("db-1.measure", br#"{"cpu_percentage": 12.5}"#, 0)?;
//! let mut lines = Vec::new();
//! Sample::from(&measure).each_metric(|metric| {
//!     lines.push(format!("{} {} {}", metric.name, metric.value, metric.unit));
//! });
//! assert_eq!(lines, ["cpu 12.5 %"]);
//! # Ok::<(), resources_model::contract::Rejection>(())
//! ```

mod column_units;
mod families;
mod name;
mod sample;
mod walk;

pub use column_units::unit_of_column;
pub use families::Family;
pub use name::{MetricName, MetricPattern};
pub use sample::Sample;
pub use walk::Metric;

#[cfg(test)]
mod tests;
