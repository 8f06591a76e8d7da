//! Reads a NATS stream from a position, through a temporary consumer for each reader.

use std::time::{Duration, SystemTime};

use humantime::{format_rfc3339_millis, parse_rfc3339};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::api::{self, StreamInfo, nanoseconds};
use super::connection::Connection;
use super::pull::Pull;
use crate::bus::session::SessionError;
use crate::bus::source::{log_missed, log_recreated};
use crate::bus::{Position, Start};

/// The server deletes a consumer that gets no requests for this long.
const INACTIVE_THRESHOLD: Duration = Duration::from_secs(120);

/// A cluster may place a new consumer on a node that has just died, and then never replies. After
/// this time another consumer is requested, up to [`PLACEMENTS`] times.
const PLACEMENT_TIMEOUT: Duration = Duration::from_secs(1);
const PLACEMENTS: u32 = 15;

/// How the name of a reader's consumer begins.
pub(super) const READER_PREFIX: &str = "reader_";

/// Where a reader begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Begin {
    First,
    Last,
    Sequence(u64),
    Time(SystemTime),
}

/// Finds where `start` is in the stream `name`. `kind` names the stream's messages in logs, such as
/// `alerts`.
pub(super) async fn locate(
    connection: &Connection,
    name: &str,
    kind: &str,
    start: Start,
) -> Result<Begin, SessionError> {
    let StreamInfo { state, ts, .. } = api::existing_stream(connection, name).await?;
    let last = match start {
        Start::First => return Ok(Begin::First),
        Start::Next => return Ok(Begin::Sequence(state.last_seq + 1)),
        Start::Ago(ago) => {
            // Use the server's clock, because the server timestamps the messages.
            let now = ts.and_then(|now| parse_rfc3339(&now).ok()).unwrap_or_else(SystemTime::now);
            let time = now.checked_sub(ago.max(Duration::from_secs(1)));
            let time = time.filter(|time| *time > SystemTime::UNIX_EPOCH);
            return Ok(time.map_or(Begin::First, Begin::Time));
        }
        Start::After(last) => last,
    };
    // Our offsets count from 0, and the sequence numbers of NATS from 1.
    let sequence = last.offset.saturating_add(1);
    let is_same_stream = sequence <= state.last_seq && {
        let found = api::message(connection, name, sequence).await?;
        found.is_none_or(|found| Position::of(last.offset, &found.body) == last)
    };
    if !is_same_stream {
        log_recreated(kind, last);
        return Ok(Begin::First);
    }
    log_missed(kind, state.first_seq.saturating_sub(sequence + 1));
    Ok(Begin::Sequence(state.first_seq.max(sequence + 1)))
}

/// Begins to read the stream `name`. Nothing is acknowledged, because readers keep their own
/// position. The consumer thus has no state worth keeping, and needs no replicas: if its node is
/// lost, the reader opens another consumer.
pub(super) async fn open(
    connection: &Connection,
    name: String,
    begin: Begin,
    prefetch: usize,
) -> Result<Pull, SessionError> {
    let mut config = json!({
        "ack_policy": "none",
        "inactive_threshold": nanoseconds(INACTIVE_THRESHOLD),
        "mem_storage": true,
        "num_replicas": 1,
    });
    config["deliver_policy"] = match begin {
        Begin::First => "all",
        Begin::Last => "last",
        Begin::Sequence(sequence) => {
            config["opt_start_seq"] = sequence.into();
            "by_start_sequence"
        }
        Begin::Time(time) => {
            config["opt_start_time"] = format_rfc3339_millis(time).to_string().into();
            "by_start_time"
        }
    }
    .into();
    let mut attempts_left = if connection.is_in_cluster() { PLACEMENTS } else { 0 };
    loop {
        let consumer = format!("{READER_PREFIX}{:016x}", fastrand::u64(..));
        config["name"] = consumer.as_str().into();
        let limit = if attempts_left > 0 { PLACEMENT_TIMEOUT } else { Duration::MAX };
        if let Ok(put) =
            timeout(limit, api::put_consumer(connection, &name, &consumer, &config)).await
        {
            put?;
            return Pull::open(connection, name, consumer, prefetch).await;
        }
        attempts_left = attempts_left.saturating_sub(1);
    }
}

/// Deletes a reader's consumer now, instead of leaving that to the server.
pub(super) async fn close(connection: &Connection, pull: &Pull) {
    let request = format!("CONSUMER.DELETE.{}.{}", pull.stream, pull.consumer);
    if let Err(error) = api::run(connection, &request, &Value::Null).await {
        tracing::debug!(?error, "cannot delete the consumer of a reader");
    }
}
