//! The queries that the API and the live view run on history.
//!
//! Each query uses only indexes and reads a bounded number of rows at a time. It must be short,
//! because SQLite cannot checkpoint its write-ahead log past a running read.

mod chart;
mod columns;
mod export;
mod forecast;
mod latest;
mod moved;
mod overview;
mod plan;
mod processes;
mod runs;
mod series;
mod stack;
mod statements;
mod usual;

pub use super::alert_minutes::are_kept as is_kept_for_alert;
pub use super::database::host_id;
pub use super::decimal::Decimal;
pub use super::host_moves::{Moved, follow_host, named_ms, removed_ms, uptime_id};
pub use super::rollup::Rollup;
pub use chart::{Charts, series};
pub use columns::Series;
pub use export::{Exporter, Hosts, Row, Wanted};
pub use forecast::{DiskUsage, forecasts};
pub use latest::{Latest, LatestList, custom_metrics, latest, latest_of, lists, removed};
pub use moved::{MovedMetric, MovedMetrics, moved};
pub use overview::Overview;
pub(crate) use overview::left_out_values;
pub use plan::{Grid, Plan, Range, Samples};
pub use processes::{Busiest, busiest};
pub use runs::Runs;
pub use series::{SeriesFilter, series_of_host};
pub use stack::stack;
pub use usual::{Band, usual};

#[cfg(test)]
mod tests;
