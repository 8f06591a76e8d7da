//! Implements `resources send`, which publishes one message and waits for the broker's
//! confirmation.

mod hints;

use std::fmt::Display;
use std::io::Read as _;
use std::time::Duration;

use clap::Args;
use resources_analyzer::{LevelRules, classify};
use resources_core::bus::{BusArgs, Message, Protocol, PublishError};
use resources_core::service::{Failure, now_ms, parse_duration};
use resources_model::contract::{
    Acknowledgement, Alert, Analysis, AnalysisMessage, Kind, MAX_BODY_BYTES, Measure,
    ReceivedMeasure, Rejection, Removal, RoutingKey, Silence, Topic, TraceParent,
};
use resources_model::text::decode;
use tokio_util::sync::CancellationToken;

use crate::broker::{self, Broker};

/// The defaults of `--timeout`. A NATS cluster can take over 10 s to elect a leader.
const TIMEOUT: Duration = Duration::from_secs(10);
const NATS_TIMEOUT: Duration = Duration::from_secs(30);

/// Publish one event or message.
///
/// Waits until the broker has confirmed it. The body is JSON; any other text is sent as a JSON
/// string, so that `resources send terminator_detected 'Terminator just dropped in our space-time'`
/// works. A message of a known kind, such as a measure, is validated first.
#[derive(Debug, Args)]
pub(crate) struct SendArgs {
    /// The routing key, such as `web.measure`.
    #[arg(value_name = "KEY")]
    topic: Topic,

    /// The body, or `-` to read it from standard input; by default `{}`.
    #[arg(value_name = "JSON|-", allow_negative_numbers = true)]
    body: Option<String>,

    /// Send a message of a known kind even if its receivers will reject it.
    #[arg(long)]
    unchecked: bool,

    /// How long to wait for the broker's confirmation. By default 10s, or 30s on NATS.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    timeout: Option<Duration>,

    #[command(flatten)]
    bus: BusArgs,
}

/// Succeeds only once the broker has the message in a queue, or has passed it to a subscriber.
pub(crate) async fn run(args: SendArgs, stop: CancellationToken) -> Result<(), Failure> {
    let config = broker::config(&args.bus)?;
    let body = match args.body.as_deref() {
        None => "{}".to_owned(),
        Some("-") => from_input(std::io::stdin().lock())?,
        Some(text) => as_json(text),
    };
    if body.len() > MAX_BODY_BYTES {
        return Err(too_large());
    }
    if !args.unchecked {
        check(args.topic.as_str(), &body).map_err(Failure::settings)?;
    }
    let is_nats = config.url.protocol() == Some(Protocol::Nats);
    let timeout = args.timeout.unwrap_or(if is_nats { NATS_TIMEOUT } else { TIMEOUT });
    let broker = Broker::open(config);
    let message = Message {
        topic: args.topic,
        body: body.into(),
        timestamp_ms: now_ms(),
        trace: TraceParent::begin(),
    };
    let publisher = broker.bus.publisher();
    let outcome = tokio::select! {
        outcome = publisher.publish_until_confirmed(&message) => outcome.map_err(|error| match error {
            PublishError::Unroutable(topic) => failure!(
                "{}, so the message was dropped; start {} first",
                broker.unroutable(&topic),
                if Kind::of_key(topic.as_str()).is_some() { "an analyzer" } else { "a listener" }
            ),
            error => Failure::failed(error),
        }),
        failure = broker.refused() => Err(failure),
        () = tokio::time::sleep(timeout) => Err(match broker.problem() {
            Some(_) => broker.unreachable(timeout),
            None => failure!(
                "the broker at {} did not confirm within {:?}; the message may or may not have \
                 arrived",
                broker.url, timeout
            ),
        }),
        () = stop.cancelled() => Err(failure!("stopped before the broker confirmed")),
    };
    broker.close().await;
    outcome
}

/// Validates a measure, which is a sample as a tracker sends it.
///
/// A measure may also carry a batch of earlier samples. The analyzer copies those unchecked into
/// its output, the *analysis*, and only the services that read the analysis validate them. So this
/// function also builds the analysis, and validates it as they would.
fn check_measure(key: &str, body: &[u8]) -> Result<(), Rejection> {
    let received = ReceivedMeasure::decode(key, body, now_ms())?;
    if !received.has_earlier() {
        return Ok(());
    }
    let measure = received.measure();
    let analysis = received.analysis(&classify(measure, &LevelRules::default()))?;
    check_analysis(&RoutingKey::new(measure.host.clone(), Kind::Analysis).to_string(), analysis)
}

fn check_analysis(key: &str, body: Vec<u8>) -> Result<(), Rejection> {
    let (message, _) = AnalysisMessage::decode_received(key, &body.into(), now_ms())?;
    message.skipped.map_or(Ok(()), |skipped| Err(skipped.reason))
}

/// Validates a message of a known kind in the same way as its receivers.
fn check(key: &str, body: &str) -> Result<(), String> {
    // Recover the original text of a body that was not valid JSON, which `as_json` has turned into
    // a JSON string.
    let text: Option<String> = serde_json::from_str(body).ok();
    let broken = text.as_deref().and_then(hints::broken_object);
    let Some(kind) = Kind::of_key(key) else {
        if let Some(broken) = broken {
            tracing::warn!("{broken}; it is sent as text");
        }
        return Ok(());
    };
    let bytes = body.as_bytes();
    let checked = match kind {
        Kind::Measure => check_measure(key, bytes).err(),
        Kind::Analysis => check_analysis(key, bytes.to_vec()).err(),
        Kind::Alert => Alert::decode(key, bytes).err(),
        Kind::Acknowledgement => Acknowledgement::decode(key, bytes).err(),
        Kind::Silence => Silence::decode(key, bytes).err(),
        Kind::Removal => Removal::decode(key, bytes).err(),
    };
    let misspelt = match kind {
        Kind::Measure => hints::misspelt_fields::<Measure>(body),
        Kind::Analysis => hints::misspelt_fields::<Analysis>(body),
        Kind::Alert => hints::misspelt_fields::<Alert>(body),
        Kind::Acknowledgement => hints::misspelt_fields::<Acknowledgement>(body),
        Kind::Silence => hints::misspelt_fields::<Silence>(body),
        Kind::Removal => hints::misspelt_fields::<Removal>(body),
    };
    let Some(rejection) = checked else {
        misspelt.iter().for_each(|hint| tracing::warn!("{hint}"));
        return Ok(());
    };
    let file = text.as_deref().and_then(|text| text.trim_start().strip_prefix('@'));
    let file = file.map(|file| format!("to send a file, write `resources send {key} - < {file}`"));
    let reason = broken.unwrap_or_else(|| rejection.to_string());
    let reasons = [reason].into_iter().chain(file).chain(misspelt).collect::<Vec<_>>().join("; ");
    Err(format!("receivers of `{key}` would reject it: {reasons}; --unchecked sends it anyway"))
}

/// Reads the body from `input`, up to the size limit of a message.
fn from_input(input: impl std::io::Read) -> Result<String, Failure> {
    let unreadable = |error: &dyn Display| {
        settings_failure!("the body on standard input cannot be read: {error}")
    };
    let mut bytes = Vec::new();
    let mut input = input.take(MAX_BODY_BYTES as u64 + 1);
    input.read_to_end(&mut bytes).map_err(|error| unreadable(&error))?;
    if bytes.len() > MAX_BODY_BYTES {
        return Err(too_large());
    }
    let text = decode(bytes).map_err(|error| unreadable(&error))?;
    // Strip the final newline, which the shell adds.
    Ok(as_json(text.strip_suffix('\n').map_or(&*text, |line| line.trim_end_matches('\r'))))
}

fn too_large() -> Failure {
    settings_failure!("the body is larger than {MAX_BODY_BYTES} bytes")
}

/// Returns `text` unchanged if it is JSON, and otherwise as a JSON string.
fn as_json(text: &str) -> String {
    match serde_json::from_str::<serde::de::IgnoredAny>(text) {
        Ok(_) => text.to_owned(),
        Err(_) => serde_json::Value::from(text).to_string(),
    }
}

#[cfg(test)]
mod tests;
