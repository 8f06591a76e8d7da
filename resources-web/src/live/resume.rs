//! Parses the parameter with which a dashboard continues after a brief disconnect. It names the
//! last message that the dashboard has, and the server sends the messages after it.

use std::str::FromStr;

/// The last message that a dashboard has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Resume {
    /// The random id of the server process that sent the message. It changes with each restart.
    pub(super) session: Box<str>,
    pub(super) number: u64,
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_resume_parameter_is_a_session_and_a_number() {
        let resume = Resume { session: "5d0c".into(), number: 17 };
        assert_eq!("5d0c.17".parse(), Ok(resume));
        for bad in ["", "5d0c", "5d0c.", "5d0c.-1", "5d0c.x", ".99999999999999999999"] {
            assert!(bad.parse::<Resume>().is_err(), "{bad}");
        }
    }
}
