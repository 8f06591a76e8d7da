//! Converts a RabbitMQ delivery into a [`Delivery`].

use lapin::message::Delivery as AmqpDelivery;
use lapin::types::AMQPValue;

use super::frames::{MOVED_BECAUSE_HEADER, MOVED_FROM_HEADER, OFFSET_HEADER, REASON_HEADER};
use crate::bus::topology::DELIVERED_TOO_OFTEN;
use crate::bus::{Delivery, Receipt};
use resources_model::contract::{TRACE_HEADER, TraceParent};

/// Converts a message that arrived in the session with the number `session`.
pub(super) fn received(session: u64, delivery: AmqpDelivery) -> Delivery {
    let text = |name: &str| match header(&delivery, name) {
        Some(AMQPValue::LongString(text)) => std::str::from_utf8(text.as_bytes()).ok(),
        _ => None,
    };
    let trace = text(TRACE_HEADER).and_then(|text| text.parse::<TraceParent>().ok());
    let rejection = text(REASON_HEADER).map(Into::into).or_else(|| {
        let queue = text(MOVED_FROM_HEADER).unwrap_or_default();
        text(MOVED_BECAUSE_HEADER).map(|word| broker_reason(word, queue).into())
    });
    Delivery {
        topic: delivery.routing_key.as_str().into(),
        timestamp_ms: delivery.properties.timestamp().map(|s| s.saturating_mul(1000)),
        trace,
        redelivered: delivery.redelivered,
        offset: offset(&delivery),
        rejection,
        receipt: Receipt { session, tag: delivery.delivery_tag },
        body: delivery.data.into(),
    }
}

/// The offset of a delivery in its stream, if it comes from one.
pub(super) fn offset(delivery: &AmqpDelivery) -> Option<u64> {
    match header(delivery, OFFSET_HEADER)? {
        AMQPValue::LongLongInt(offset) => u64::try_from(*offset).ok(),
        _ => None,
    }
}

/// Only the headers that `frames` keeps can be found.
fn header<'a>(delivery: &'a AmqpDelivery, name: &str) -> Option<&'a AMQPValue> {
    delivery.properties.headers().as_ref()?.inner().get(name)
}

/// Turns the broker's code for why it moved a message out of `queue` into a sentence.
fn broker_reason(word: &str, queue: &str) -> String {
    match word {
        "maxlen" => format!("the queue {queue} was full"),
        "delivery_limit" => DELIVERED_TOO_OFTEN.to_owned(),
        other => format!("the broker moved it: {other}"),
    }
}
