//! Queries. Each reads by keys alone and a bounded number of rows at a time, so that no query keeps
//! the write-ahead log from being written back.

mod chart;
mod columns;
mod export;
mod latest;
mod overview;
mod plan;
mod processes;
mod runs;
mod series;
mod stack;
mod tables;
mod usual;

pub(crate) use super::alert_minutes::are_kept as is_kept_for_alert;
pub(crate) use super::database::host_id;
pub(crate) use super::decimal::Decimal;
pub(crate) use super::rollup::Rollup;
pub(crate) use chart::series;
pub(crate) use columns::Series;
pub(crate) use export::{Exporter, Hosts, Row, Wanted};
pub(crate) use latest::{Latest, LatestList, figures, latest, latest_of, lists, removed};
pub(crate) use overview::{Overview, left_out_values};
pub(crate) use plan::{Grid, Plan, Range, Samples};
pub(crate) use processes::{Busiest, busiest};
pub(crate) use runs::Runs;
pub(crate) use series::series_of_host;
pub(crate) use stack::stack;
pub(crate) use usual::{Band, usual};

#[cfg(test)]
mod tests;
