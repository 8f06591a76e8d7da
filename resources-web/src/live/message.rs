//! Serialises messages to browsers, and hides the causes of failures from visitors who may not see
//! them.

use std::sync::Arc;

use axum::extract::ws::Utf8Bytes;

use crate::protocol::{Alerts, Message, RawAnalysis};

/// A message whose analysis is still in the bytes in which it arrived.
pub(super) type ServerMessage = Message<RawAnalysis>;

/// Who reads a WebSocket, which decides what is hidden from it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audience {
    /// Sees everything.
    Admin,
    /// Does not see why a notification or a settings file failed, as that names addresses.
    User,
    /// A visitor with an access link. Sees as little as `User`, and also does not see the details
    /// of problems with the hub's disk and files.
    AccessLink,
}

impl Audience {
    pub(crate) const fn new(sees_causes: bool, is_link: bool) -> Self {
        match (sees_causes, is_link) {
            (true, _) => Self::Admin,
            (false, false) => Self::User,
            (false, true) => Self::AccessLink,
        }
    }
}

/// A message to all browsers, serialised once. Cloning is cheap.
///
/// Its text is available only through [`text_for`](Self::text_for), so no sender can forget the
/// audience.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct SharedMessage {
    /// The text for admins.
    text: Utf8Bytes,
    /// The content of a message about alerts, from which other audiences get a redacted text.
    alerts: Option<Arc<Alerts>>,
}

impl SharedMessage {
    pub(super) fn new(message: ServerMessage) -> Self {
        let text = text(&message);
        // Every type is listed, so that whoever adds one decides whether it has secrets.
        let alerts = match message {
            Message::Alerts(alerts) => Some(Arc::new(alerts)),
            Message::Snapshot(_)
            | Message::Resumed(_)
            | Message::Changes(_)
            | Message::Link { .. }
            | Message::History { .. }
            | Message::Pipeline { .. }
            | Message::Checks { .. }
            | Message::Heartbeat { .. }
            | Message::Points { .. }
            | Message::Detail(_)
            | Message::Metrics(_) => None,
        };
        Self { text, alerts }
    }

    /// A message with arbitrary text and no secrets, for tests of the journal.
    #[cfg(test)]
    pub(super) fn plain(text: &str) -> Self {
        Self { text: text.into(), alerts: None }
    }

    pub(super) fn text_for(&self, audience: Audience) -> Utf8Bytes {
        let Some(alerts) = self.alerts.as_deref().filter(|_| audience != Audience::Admin) else {
            return self.text.clone();
        };
        let mut alerts = alerts.clone();
        alerts.hide_causes(audience == Audience::AccessLink);
        text(&Message::Alerts(alerts))
    }

    /// The approximate size in memory. Parsed alerts take about twice as much as their text.
    pub(super) fn bytes(&self) -> usize {
        self.text.len() * if self.alerts.is_some() { 3 } else { 1 }
    }
}

/// Serialises `message` as the text of a frame.
pub(super) fn text(message: &ServerMessage) -> Utf8Bytes {
    match serde_json::to_string(message) {
        Ok(text) => text.into(),
        // Only a map whose keys are not strings can fail, and no message has one.
        Err(error) => {
            tracing::error!(%error, "cannot serialise a message to the browsers");
            Utf8Bytes::from_static("{}")
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_model::contract::ConfigError;

    use super::*;
    use crate::protocol::Alerting;

    #[test]
    fn causes_are_hidden_however_the_json_of_a_message_begins() {
        let cause = "/etc/rules.toml, line 2";
        let mistakes = Some(vec![ConfigError::new("rules", cause, "They stay")]);
        let alerting = Alerting { mistakes, ..Alerting::default() };
        let alerts = Alerts { alerting, ..Alerts::default() };
        let mut message = SharedMessage::new(Message::Alerts(alerts));
        message.text = message.text.as_str().replacen('{', r#"{"first":1,"#, 1).into();
        for (audience, is_shown) in
            [(Audience::Admin, true), (Audience::User, false), (Audience::AccessLink, false)]
        {
            let sent = message.text_for(audience);
            assert_eq!(sent.as_str().contains(cause), is_shown, "{audience:?}");
        }
    }
}
