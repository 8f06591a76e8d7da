//! Creates and checks the NATS streams. Every service with the permission does so, so the start
//! order does not matter.

use std::time::Duration;

use resources_model::remedy;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::api::{self, ApiError, nanoseconds, texts};
use super::connection::Connection;
use super::subjects::Stream;
use super::wildcards::includes;
use crate::bus::Names;
use crate::bus::session::SessionError;
use crate::bus::topology::{
    ALERTS_MAX_AGE, ALERTS_MAX_BYTES, ANALYSES_MAX_AGE, ANALYSES_MAX_BYTES, MEASURES_MAX_BYTES,
    NAMED_MAX_BYTES, REJECTED_MAX_BYTES,
};

/// The server's error codes for a stream whose `max_bytes` do not fit into the store, the account
/// or the cluster.
const NO_SPACE: [u32; 3] = [10002, 10005, 10047];
/// The server's error code for a stream whose subjects already belong to another stream.
const SUBJECTS_TAKEN: u32 = 10065;

/// The server's codes for more replicas than nodes with space, and for replicas without a cluster.
const TOO_FEW_NODES: [u32; 2] = [10005, 10074];

/// The replicas of a stream in a cluster, unless the URL names a number.
const CLUSTER_REPLICAS: u8 = 3;

/// For how many seconds to keep trying to create streams with three replicas, because a node may
/// still be starting. After that, they are created with one replica.
const WAITS_FOR_NODES: u32 = 8;

/// How many replicas each stream should have.
pub(super) fn replicas(connection: &Connection, configured_replicas: Option<u8>) -> u8 {
    configured_replicas.unwrap_or(if connection.is_in_cluster() { CLUSTER_REPLICAS } else { 1 })
}

/// Creates the missing streams, and checks the others. Returns `false` if the user lacks the
/// permission, as a tracker's user does. Publishing or reading will then show whether the streams
/// exist.
pub(super) async fn declare(
    connection: &Connection,
    replicas: Option<u8>,
) -> Result<bool, SessionError> {
    let mut waits_left = WAITS_FOR_NODES;
    for stream in Stream::ALL {
        match declare_one(connection, stream, replicas, &mut waits_left).await {
            Err(ApiError::Denied(_)) => return Ok(false),
            declared => declared?,
        }
    }
    Ok(true)
}

async fn declare_one(
    connection: &Connection,
    stream: Stream,
    configured_replicas: Option<u8>,
    waits_left: &mut u32,
) -> Result<(), ApiError> {
    let name = stream.name(connection.names());
    let mut wanted = config(stream, connection.names());
    wanted["num_replicas"] = replicas(connection, configured_replicas).into();
    loop {
        if let Some(found) = api::stream(connection, &name).await? {
            let refused = |fault| SessionError::Refused(format!("the stream `{name}` {fault}"));
            return fault(&wanted, &found.config)
                .map_or(Ok(()), |fault| Err(refused(fault).into()));
        }
        if configured_replicas.is_some() || !connection.is_in_cluster() {
            let mut created = create(connection, stream, &wanted).await;
            if created.is_err() && fit_to_account(connection, &mut wanted).await {
                created = create(connection, stream, &wanted).await;
            }
            // Another service may have created the stream at the same moment. Our request can then
            // fail for lack of space, because the server counts the stream's size twice. So check
            // whether the stream exists now.
            if created.is_err() && api::stream(connection, &name).await?.is_some() {
                continue;
            }
            return created;
        }
        match api::run(connection, &format!("STREAM.CREATE.{name}"), &wanted).await {
            Err(ApiError::Failed(_, failure)) if TOO_FEW_NODES.contains(&failure.code) => {}
            // Try again through `create`, whose error includes the remedy.
            Err(ApiError::Failed(..)) => return create(connection, stream, &wanted).await,
            created => return created,
        }
        let Some(left) = waits_left.checked_sub(1) else { break };
        *waits_left = left;
        sleep(Duration::from_secs(1)).await;
    }
    wanted["num_replicas"] = 1.into();
    create(connection, stream, &wanted).await?;
    tracing::warn!(
        "the stream `{name}` is kept on one node, as the cluster has no {CLUSTER_REPLICAS} nodes \
         with enough space for it; {}",
        more_replicas(&name, CLUSTER_REPLICAS)
    );
    Ok(())
}

/// Lowers the size in a stream's `config` to the account's `disk_max_stream_bytes`, if that is set
/// and this user may read it. Returns whether the size changed.
pub(super) async fn fit_to_account(connection: &Connection, config: &mut Value) -> bool {
    let account: Value = api::call(connection, "INFO", &Value::Null).await.unwrap_or_default();
    let limit = account["limits"]["storage_max_stream_bytes"].as_i64().unwrap_or_default();
    let is_lower = limit > 0 && Some(limit) < config["max_bytes"].as_i64();
    if is_lower {
        config["max_bytes"] = limit.into();
    }
    is_lower
}

/// The remedy for a stream whose subjects another stream has taken.
pub(super) const FREE_THE_SUBJECTS: &str = "change that stream, or choose another --exchange";

/// The remedy for the stream `name`, which has fewer replicas than `wanted`.
pub(super) fn more_replicas(name: &str, wanted: u8) -> String {
    format!(
        "run `nats stream edit {name} --replicas {wanted}` while {wanted} nodes are up, or accept \
         fewer with ?replicas= in the URL"
    )
}

/// Creates `stream` with `config`. An error with a known cause includes the remedy.
pub(super) async fn create(
    connection: &Connection,
    stream: Stream,
    config: &Value,
) -> Result<(), ApiError> {
    let name = stream.name(connection.names());
    match api::run(connection, &format!("STREAM.CREATE.{name}"), config).await {
        Err(ApiError::Failed(_, failure)) if NO_SPACE.contains(&failure.code) => {
            let mib = |stream| max_bytes(stream) >> 20;
            let (one, all) = (mib(stream), Stream::ALL.into_iter().map(mib).sum::<i64>());
            let cause = format!(
                "the JetStream store has no space for the {one} MiB of the stream `{name}` ({})",
                failure.description
            );
            let remedy = format!(
                "all streams reserve {all} MiB: raise max_file_store, or create smaller ones first"
            );
            Err(SessionError::Unreachable(remedy::join(&cause, &remedy)).into())
        }
        Err(ApiError::Failed(_, failure)) if failure.code == SUBJECTS_TAKEN => {
            let subjects = stream.subjects(connection.names()).join(", ");
            let cause = format!(
                "the stream `{name}` cannot be created, as another stream takes some of {subjects}"
            );
            Err(SessionError::Refused(remedy::join(&cause, FREE_THE_SUBJECTS)).into())
        }
        created => created,
    }
}

pub(super) const fn max_bytes(stream: Stream) -> i64 {
    match stream {
        Stream::MEASURES => MEASURES_MAX_BYTES,
        Stream::ANALYSES => ANALYSES_MAX_BYTES,
        Stream::ALERTS => ALERTS_MAX_BYTES,
        Stream::REJECTED => REJECTED_MAX_BYTES,
        Stream::Events => NAMED_MAX_BYTES,
    }
}

/// The configuration of a new stream. Unlike RabbitMQ, NATS cannot move the oldest messages of a
/// full queue to the rejected queue. So the streams of measures and of events refuse new messages
/// when they are full, and the senders keep those messages.
pub(super) fn config(stream: Stream, names: &Names) -> Value {
    let (retention, discard, max_age) = match stream {
        Stream::MEASURES => ("workqueue", "new", None),
        Stream::ANALYSES => ("limits", "old", Some(ANALYSES_MAX_AGE)),
        Stream::ALERTS => ("limits", "old", Some(ALERTS_MAX_AGE)),
        Stream::REJECTED => ("workqueue", "old", None),
        Stream::Events => ("interest", "new", None),
    };
    json!({
        "name": stream.name(names),
        "subjects": stream.subjects(names),
        "storage": "file",
        "retention": retention,
        "discard": discard,
        "max_bytes": max_bytes(stream),
        "max_age": max_age.map_or(0, nanoseconds),
    })
}

/// Describes a setting with which an existing stream would lose messages, and its remedy. Different
/// limits on size and age are the operator's choice.
pub(super) fn fault(wanted: &Value, found: &Value) -> Option<String> {
    let is_taken = |subject: &&str| texts(&found["subjects"]).any(|wide| includes(wide, subject));
    if let Some(subject) = texts(&wanted["subjects"]).find(|subject| !is_taken(subject)) {
        let cause = format!("does not take the subject `{subject}`");
        return Some(remedy::join(&cause, "add it to its subjects"));
    }
    let differs = |setting: &&str| found[*setting] != wanted[*setting];
    let describe = |setting: &str, value: &Value, remedy: &str| {
        let found = &found[setting];
        let cause = format!("has {setting} {found} instead of {value}, which can lose messages");
        remedy::join(&cause, remedy)
    };
    if let Some(setting) = ["retention", "storage"].into_iter().find(differs) {
        let remedy = "delete the stream once it is read, and it is created again";
        return Some(describe(setting, &wanted[setting], remedy));
    }
    let is_positive = |setting: &str| found[setting].as_i64().is_some_and(|limit| limit > 0);
    let (setting, value) = match () {
        () if differs(&"discard") => ("discard", wanted["discard"].clone()),
        () if found["no_ack"] == true => ("no_ack", false.into()),
        () if is_positive("max_msgs_per_subject") => ("max_msgs_per_subject", (-1).into()),
        () if wanted["discard"] == "new" && is_positive("max_age") => ("max_age", 0.into()),
        () => return None,
    };
    Some(describe(setting, &value, "change it with `nats stream edit`"))
}

/// Describes a size or age limit in which an existing stream differs from a new one.
pub(super) fn other_limit(wanted: &Value, found: &Value) -> Option<String> {
    let setting = ["max_bytes", "max_age"].into_iter().find(|name| found[name] != wanted[name])?;
    Some(format!("has {setting} {} instead of {}", found[setting], wanted[setting]))
}
