//! Defines [`Sample`], an encoded measure on its way from the sampler to the broker.

use resources_core::bus::Message;
use resources_model::contract::{
    Coverage, Earlier, HostName, Kind, List, Measure, MeasureMessage, RoutingKey, Topic,
};

/// A message to publish, with the number of dropped samples it reports.
#[derive(Debug, Clone)]
pub struct Sample {
    /// The encoded measure.
    pub message: Message,
    /// The number of earlier dropped samples that the body reports. If this sample is dropped too,
    /// a later sample reports them again.
    pub dropped: u64,
    /// Whether the sample may wait for a later sample of its host, to be sent in the same message.
    pub can_wait: bool,
}

impl From<Message> for Sample {
    /// Creates a sample that reports no drops and is published immediately.
    fn from(message: Message) -> Self {
        Self { message, dropped: 0, can_wait: false }
    }
}

/// Whether both messages are JSON objects from the same host.
pub(crate) fn can_join(one: &Message, other: &Message) -> bool {
    one.topic == other.topic && [one, other].iter().all(|message| message.body.ends_with(b"}"))
}

/// Joins single samples of one host, oldest first, into one message; `None` if there are none.
pub(crate) fn joined(samples: &[Message]) -> Option<Message> {
    let mut newest = samples.last()?.clone();
    if samples.len() > 1 {
        let bodies: Vec<_> = samples.iter().map(|sample| &sample.body).collect();
        newest.body = Earlier::join(&bodies).into();
    }
    Some(newest)
}

/// Removes the number of dropped samples from a sample, so that the hub does not add it up twice.
#[cold]
pub(crate) fn without_drops(message: Message) -> Message {
    let Ok(serde_json::Value::Object(mut fields)) = serde_json::from_slice(&message.body) else {
        return message;
    };
    fields.remove("dropped");
    Message { body: serde_json::Value::Object(fields).to_string().into(), ..message }
}

#[derive(serde::Deserialize)]
struct Period {
    sample_interval_ms: Option<u64>,
}

/// Rewrites a sample from the spool (the buffer on disk) for `host`, if the sample carries another
/// host name. That happens if the host was renamed after the sample was stored. The host's
/// credentials may then publish only under the new name.
pub(crate) fn renamed(message: Message, host: &HostName) -> Message {
    let topic = Topic::from(RoutingKey::new(host.clone(), Kind::Measure));
    if message.topic == topic {
        return message;
    }
    let measure = Measure::decode(message.topic.as_str(), &message.body, message.timestamp_ms);
    let Ok(measure) = measure else { return message };
    let measure = Measure { host: host.clone(), ..measure };
    let mut measure = MeasureMessage::new(measure, Coverage::of_body(&message.body));
    let period = serde_json::from_slice(&message.body).ok();
    measure.sample_interval_ms = period.and_then(|period: Period| period.sample_interval_ms);
    measure.lists = List::all_of_body(&message.body);
    Message::json(topic, &measure, message.timestamp_ms, message.trace).unwrap_or(message)
}
