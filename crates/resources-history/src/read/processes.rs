//! Reads the busiest processes that a host had in the past.

use resources_model::contract::Process;
use rusqlite::types::Type;
use rusqlite::{Connection, Error, params};
use serde::Serialize;

use super::plan::Range;
use super::statements;
use crate::busiest::{WIDTH_S, decoded};
use crate::database::host_id;
use crate::decimal::Decimal;

/// The busiest processes of one sample.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "BusySample"))]
pub struct Busiest {
    /// When the host took the sample, by its own clock.
    pub timestamp_ms: u64,
    /// The host's CPU usage in this sample.
    #[cfg_attr(feature = "schema", schemars(range(min = 0, max = 100)))]
    pub cpu_percentage: f64,
    /// The processes with the highest CPU usage, then others with the most memory.
    pub processes: Vec<Process>,
}

/// The busiest processes of every five minutes that `range` touches, oldest first; `None` when the
/// host is not in history.
pub fn busiest(
    connection: &Connection,
    host: &str,
    range: Range,
) -> rusqlite::Result<Option<Vec<Busiest>>> {
    let Some(host_id) = host_id(connection, host)? else { return Ok(None) };
    let from_s = range.from_ms / 1_000;
    let (first_s, to_s) = (from_s - from_s % WIDTH_S, range.to_ms.div_ceil(1_000));
    let mut statement = connection.prepare_cached(statements::PROCESSES)?;
    let rows = statement.query_map(params![host_id, first_s, to_s], |row| {
        let (timestamp_ms, cpu, list): (_, _, String) = row.try_into()?;
        let processes = decoded(&list)
            .map_err(|error| Error::FromSqlConversionFailure(2, Type::Text, Box::new(error)))?;
        Ok(Busiest { timestamp_ms, cpu_percentage: Decimal::hundredths(cpu).to_f64(), processes })
    })?;
    rows.collect::<Result<_, _>>().map(Some)
}
