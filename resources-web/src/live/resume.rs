//! Parses the parameter with which a dashboard continues after a brief disconnect. It names the
//! last message that the dashboard has, and the server sends the messages after it.

use std::str::FromStr;

use resources_core::service::now_ms;

use super::journal::Next;
use super::message::{ServerMessage, text};
use super::{Live, Opening};
use crate::protocol::{PROTOCOL, Resumed};

/// The last message that a dashboard has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Resume {
    /// The run of the server that sent the message.
    session: Box<str>,
    number: u64,
}

impl FromStr for Resume {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parts = text.rsplit_once('.').and_then(|(session, number)| {
            Some(Self { session: session.into(), number: number.parse().ok()? })
        });
        parts.ok_or("resume is the session, a dot, and the number of the last message")
    }
}

impl Live {
    /// Continues after `last`. Returns `None` when the journal no longer has the next message, or
    /// `last` is from another run of the server.
    pub(super) fn resume(&self, last: &Resume) -> Option<Opening> {
        let state = self.state();
        let cursor = last.number;
        if last.session != self.session
            || cursor > state.journal.end()
            || state.journal.next(cursor, None) == Next::Lost
        {
            return None;
        }
        let resumed = ServerMessage::Resumed(Resumed {
            protocol: PROTOCOL,
            session: self.session.clone(),
            number: cursor,
            server_time_ms: now_ms(),
            link: self.states.link.borrow().clone(),
            history: self.states.history.borrow().clone(),
            pipeline: *self.states.pipeline.borrow(),
            checks: state.checks,
        });
        Some(Opening { text: text(&resumed), alerts: None, cursor })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parameter_is_a_session_and_a_number() {
        let resume = Resume { session: "5d0c".into(), number: 17 };
        assert_eq!("5d0c.17".parse(), Ok(resume));
        for bad in ["", "5d0c", "5d0c.", "5d0c.-1", "5d0c.x", ".99999999999999999999"] {
            assert!(bad.parse::<Resume>().is_err(), "{bad}");
        }
    }
}
