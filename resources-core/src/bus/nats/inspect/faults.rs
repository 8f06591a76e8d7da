//! Finds the reasons why services would refuse a NATS server's streams, or fail to create them.

use resources_model::remedy;
use serde_json::json;

use crate::bus::findings::Fault;
use crate::bus::nats::api::{self, ApiError};
use crate::bus::nats::connection::Connection;
use crate::bus::nats::consumers::{self, ANALYZERS, REJECTED_READERS};
use crate::bus::nats::declare;
use crate::bus::nats::subjects::Stream;
use crate::bus::session::SessionError;

/// The faults of all streams that this user may see.
pub(super) async fn find(connection: &Connection) -> Result<Vec<Fault>, ApiError> {
    let mut faults = Vec::new();
    let mut missing_bytes = Some(0);
    for stream in Stream::ALL {
        match reason(connection, stream, &mut missing_bytes).await {
            Ok(Some(reason)) => faults.push(Fault { part: stream.into(), reason }),
            Ok(None) | Err(ApiError::Denied(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(faults)
}

/// The fault of `stream`. `missing_bytes` sums the space that the missing streams will reserve. It
/// becomes `None` once they do not fit, so that this is reported only once.
async fn reason(
    connection: &Connection,
    stream: Stream,
    missing_bytes: &mut Option<i64>,
) -> Result<Option<String>, ApiError> {
    let names = connection.names();
    let name = stream.name(names);
    let Some(found) = api::stream(connection, &name).await? else {
        if let Some(taken) = taken_subject(connection, stream).await? {
            return Ok(Some(taken));
        }
        let Some(before) = *missing_bytes else { return Ok(None) };
        let bytes = before + declare::max_bytes(stream);
        let lack = lack_of_space(connection, stream, bytes).await?;
        *missing_bytes = lack.is_none().then_some(bytes);
        return Ok(lack);
    };
    if let Some(fault) = declare::fault(&declare::config(stream, names), &found.config) {
        return Ok(Some(format!("the stream `{name}` {fault}")));
    }
    let consumer = match stream {
        Stream::MEASURES => ANALYZERS,
        Stream::REJECTED => REJECTED_READERS,
        _ => return Ok(None),
    };
    let found = api::consumer(connection, &name, consumer).await?;
    Ok(found
        .and_then(|found| consumers::check(&name, consumer, &found.config).err())
        .map(into_reason))
}

/// Names another stream that takes a subject of the missing `stream`.
async fn taken_subject(
    connection: &Connection,
    stream: Stream,
) -> Result<Option<String>, ApiError> {
    let name = stream.name(connection.names());
    for subject in stream.subjects(connection.names()) {
        // Ignore `stream` itself, which a service may have created meanwhile.
        let taking = api::streams_taking(connection, &subject).await?;
        if let Some(other) = taking.iter().find(|other| **other != name) {
            let cause = format!(
                "the stream `{name}` cannot be created, as the stream `{other}` takes some of \
                 `{subject}`"
            );
            return Ok(Some(remedy::join(&cause, declare::FREE_THE_SUBJECTS)));
        }
    }
    Ok(None)
}

/// Returns the reason if the store cannot reserve `bytes`. The server does not show its limit to
/// clients. So this asks it to create a stream of that size, and makes the request invalid by
/// naming one subject twice. A single server checks the space first, so its error shows whether the
/// stream would fit. A cluster checks the subjects first, so a lack of space is not detected there.
async fn lack_of_space(
    connection: &Connection,
    stream: Stream,
    bytes: i64,
) -> Result<Option<String>, ApiError> {
    let mut invalid = declare::config(stream, connection.names());
    let subject = invalid["subjects"][0].take();
    (invalid["subjects"], invalid["max_bytes"]) = (json!([subject, subject]), bytes.into());
    match declare::create(connection, stream, &invalid).await {
        Ok(()) | Err(ApiError::Failed(..)) => Ok(None),
        Err(ApiError::Session(error)) if !connection.has_ended() => Ok(Some(into_reason(error))),
        Err(error) => Err(error),
    }
}

fn into_reason(error: SessionError) -> String {
    let (SessionError::Refused(reason) | SessionError::Unreachable(reason)) = error;
    reason
}
