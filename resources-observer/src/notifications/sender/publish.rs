//! Sends a notification by publishing it to the broker, under a routing key that the channel
//! chooses.

use resources_core::bus::{PublishError, Publisher};
use resources_core::service::settings_file::SpannedError;
use resources_model::contract::{Kind, Topic};
use serde::Deserialize;
use toml::Spanned;

use super::template::{Escaping, Template};
use super::{FailureKind, SendError};
use crate::notifications::message::{as_json, message};
use crate::notifications::notification::Notification;

/// `type = "publish"`, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PublishTable {
    key: Spanned<String>,
    template: Option<Spanned<String>>,
}

/// A channel of the type `publish`.
pub(crate) struct PublishTo {
    /// The key's template, as it is written in the rules file.
    pub(super) source: String,
    key: Template,
    template: Option<Template>,
}

impl PublishTo {
    pub(super) fn new(table: PublishTable) -> Result<Self, SpannedError> {
        let PublishTable { key: source, template } = table;
        let key = Template::read(&source, Escaping::Plain)?;
        let example = key.render(&Notification::example("test", 0, None, false));
        let example = example.map_err(|error| SpannedError::of(&source, error))?;
        topic(&example).map_err(|reason| SpannedError::of(&source, reason))?;
        let template =
            template.map(|source| Template::read(&source, Escaping::Json)).transpose()?;
        Ok(Self { source: source.into_inner(), key, template })
    }

    pub(super) async fn send(
        &self,
        notification: &Notification,
        publisher: &Publisher,
    ) -> Result<String, SendError> {
        let key = self.key.render(notification)?;
        let topic = topic(&key).map_err(SendError::template)?;
        let message = match &self.template {
            Some(template) => message(topic, notification, |some| template.render(some))?,
            None => message(topic, notification, as_json).map_err(SendError::template)?,
        };
        match publisher.publish(&message).await {
            Ok(()) => Ok(format!("the broker has the message with key {key}")),
            Err(PublishError::Unroutable(_)) => Ok(format!("no queue takes the key {key}")),
            Err(error @ PublishError::Refused(_)) => Err(SendError::permanent(
                FailureKind::PublishRefused,
                format!("publishing to {key}: {error}"),
            )),
            Err(error) => Err(SendError::temporary(
                FailureKind::PublishNotAccepted,
                format!("publishing to {key}: {error}"),
            )),
        }
    }
}

/// Validates a routing key. Channels may not publish to the keys that Resources itself uses.
fn topic(key: &str) -> Result<Topic, String> {
    let topic = Topic::new(key).map_err(|error| format!("key: {error}"))?;
    match Kind::ALL.into_iter().find(|kind| kind.as_str() == topic.last_word()) {
        None => Ok(topic),
        Some(kind) => {
            Err(format!("key: the ending .{kind} is reserved for Resources; choose another"))
        }
    }
}
