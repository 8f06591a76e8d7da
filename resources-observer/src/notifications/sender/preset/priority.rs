//! Converts the `priority` of a channel to the scale of its service, such as ntfy or PagerDuty.

use std::ops::RangeInclusive;

use resources_core::service::settings_file::SpannedError;
use serde::Deserialize;
use toml::Spanned;

use crate::notifications::notification::Notification;

/// PagerDuty's severities, which are also used for Alertmanager.
const SEVERITIES: [&str; 4] = ["info", "warning", "error", "critical"];

/// `priority`, as it is written in a rules file.
#[derive(Deserialize)]
#[serde(untagged, expecting = "write a whole number or a word, such as 4 or \"high\"")]
pub(super) enum GivenPriority {
    Number(i64),
    Word(String),
}

/// The priority of raised alerts, as a number on the scale of the service; `None` for the default.
#[derive(Clone, Copy)]
pub(super) struct Priority(Option<i64>);

/// The priorities that a service has.
pub(super) struct Scale {
    /// The numbers that the rules file may use.
    pub(super) numbers: Option<RangeInclusive<i64>>,
    /// The names of the priorities, in the order of their numbers. The first name stands for the
    /// start of `numbers`, or for 0 if there are no `numbers`.
    pub(super) words: &'static [&'static str],
    /// Lists the valid values, for error messages.
    pub(super) allowed: &'static str,
}

impl Scale {
    pub(super) const SEVERITY: Self = Self {
        numbers: None,
        words: &SEVERITIES,
        allowed: "\"info\", \"warning\", \"error\" or \"critical\"",
    };
    pub(super) const CHAT: Self = Self {
        numbers: None,
        words: &["low", "normal"],
        allowed: "\"low\", which makes no sound, or \"normal\"",
    };

    fn number(&self, given: &GivenPriority) -> Option<i64> {
        let checked = |number| self.numbers.as_ref()?.contains(&number).then_some(number);
        let word = match given {
            GivenPriority::Number(number) => return checked(*number),
            GivenPriority::Word(word) => word.trim().to_lowercase(),
        };
        // ntfy has two words for its highest priority.
        let word = if word == "urgent" { "max" } else { &word };
        let first = self.numbers.as_ref().map_or(0, |numbers| *numbers.start());
        let named = (first..).zip(self.words).find(|(_, known)| known.eq_ignore_ascii_case(word));
        named.map(|(number, _)| number).or_else(|| checked(word.parse().ok()?))
    }
}

impl Priority {
    pub(super) fn new(
        given: Option<Spanned<GivenPriority>>,
        scale: Option<&Scale>,
    ) -> Result<Self, SpannedError> {
        let Some(given) = given else { return Ok(Self(None)) };
        let Some(scale) = scale else {
            return Err(SpannedError::of(
                &given,
                "this service does not support priorities; remove it",
            ));
        };
        match scale.number(given.get_ref()) {
            None => Err(SpannedError::of(&given, format!("priority is {}", scale.allowed))),
            number => Ok(Self(number)),
        }
    }

    pub(super) fn or(self, default: i64) -> i64 {
        self.0.unwrap_or(default)
    }

    /// The priority of `notification`. If it reports a current problem, that is the configured
    /// priority, or `alarm` if none is configured. Other notifications get at most `calm`.
    pub(super) fn number(self, notification: &Notification, alarm: i64, calm: i64) -> i64 {
        if notification.is_alarm() { self.or(alarm) } else { self.or(alarm).min(calm) }
    }

    /// Whether a chat shows the message without a sound.
    pub(super) fn is_quiet(self) -> bool {
        self.0 == Some(0)
    }

    pub(super) fn severity(self, is_critical: bool) -> &'static str {
        let given = self.0.and_then(|number| SEVERITIES.get(usize::try_from(number).ok()?));
        given.copied().unwrap_or(if is_critical { "critical" } else { "warning" })
    }
}
