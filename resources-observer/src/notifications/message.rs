//! Serializes a notification as JSON, and wraps it in a message for the broker.

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::telemetry::{begin_trace, next_of};
use resources_model::contract::{MAX_BODY_BYTES, Topic};
use serde::Serialize;

use super::notification::{Notification, Outcome};

/// Makes a message in the notification's trace, with the body that `write` produces. If the body
/// would be larger than readers accept, it lists fewer alerts.
pub(super) fn message<E: From<String>>(
    topic: Topic,
    notification: &Notification,
    write: impl Fn(&Notification) -> Result<String, E>,
) -> Result<Message, E> {
    Ok(Message {
        topic,
        body: write_within_limit(notification, write)?.into_bytes().into(),
        timestamp_ms: now_ms(),
        trace: notification.trace().map_or_else(begin_trace, next_of),
    })
}

/// The notification's fields and its outcome, as webhooks and programs get them.
pub(super) fn as_json(notification: &Notification) -> Result<String, String> {
    #[derive(Serialize)]
    struct Body<'a> {
        #[serde(flatten)]
        notification: &'a Notification,
        outcome: Outcome,
    }
    let body = Body { notification, outcome: notification.outcome() };
    serde_json::to_string(&body).map_err(|error| error.to_string())
}

fn write_within_limit<E: From<String>>(
    notification: &Notification,
    write: impl Fn(&Notification) -> Result<String, E>,
) -> Result<String, E> {
    let (mut listed, mut body) = (notification.alerts.len(), write(notification)?);
    while body.len() > MAX_BODY_BYTES {
        let bytes = body.len();
        let fewer = listed.checked_sub(1).ok_or_else(|| {
            format!("it has {bytes} bytes without any alert, more than {MAX_BODY_BYTES}")
        })?;
        listed = fewer.min(listed * MAX_BODY_BYTES / bytes);
        body = write(&notification.truncated_to(listed))?;
    }
    Ok(body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_that_is_too_large_lists_fewer_alerts() {
        let mut notification = Notification::example("x", 0, None, false);
        let mut one = notification.alerts.remove(0);
        one.alert.resource = Some(format!("disk:/srv/{}", "x".repeat(100)).into());
        notification.alerts = vec![one; 1_000];
        notification.group.count = 1_005;
        assert!(as_json(&notification).unwrap().len() > MAX_BODY_BYTES);
        let body = write_within_limit(&notification, as_json).unwrap();
        assert!((MAX_BODY_BYTES / 2..=MAX_BODY_BYTES).contains(&body.len()), "{}", body.len());
        let read: Notification = serde_json::from_str(&body).unwrap();
        assert_eq!(read.alerts.len() as u64 + read.truncated.unwrap(), 1_005);
        assert_eq!(read.id, notification.id);
        let small = notification.truncated_to(3);
        assert_eq!(write_within_limit(&small, as_json), as_json(&small));
        let error = write_within_limit::<String>(&small, |_| Ok("x".repeat(MAX_BODY_BYTES + 1)))
            .unwrap_err();
        assert!(error.contains("without any alert"), "{error}");
    }
}
