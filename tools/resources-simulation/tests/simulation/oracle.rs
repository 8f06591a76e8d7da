//! Checks a transcript against the six guarantees in `docs/internals/guarantees.md`.
//!
//! The oracle knows only the story and the times that the manual states, and uses no logic of the
//! product. Each guarantee has a module; `subject` and `truth` derive the expected problems.

mod escalation;
mod last_word;
mod loudness;
mod once;
mod people;
mod reported;
mod subject;
mod truth;

use std::collections::BTreeMap;
use std::fmt;

use resources_history::alerts::AlertEntry;
use resources_model::contract::Alert;

use self::subject::Subject;
use self::truth::Truth;
use crate::story::{Channel, time_text};
use crate::transcript::{Listed, Transcript};
use crate::world::World;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Violation {
    /// The rule that is broken. When the search shortens a story, it must still break this rule.
    pub(crate) rule: &'static str,
    at: u64,
    detail: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, but at {}: {}", self.rule, time_text(self.at), self.detail)
    }
}

pub(crate) fn check(world: &World, transcript: &Transcript) -> Vec<Violation> {
    let truths = Subject::all(&world.setup).into_iter().map(|it| (it, Truth::new(it, world)));
    let oracle = Oracle { world, transcript, truths: truths.collect() };
    let mut violations = Violations::default();
    for check in [
        reported::check,
        once::check,
        last_word::check,
        people::check,
        escalation::check,
        loudness::check,
    ] {
        check(&oracle, &mut violations);
    }
    violations.0
}

#[derive(Debug, Default)]
struct Violations(Vec<Violation>);

impl Violations {
    fn add(&mut self, rule: &'static str, at: u64, detail: impl fmt::Debug) {
        self.0.push(Violation { rule, at, detail: format!("{detail:?}") });
    }
}

struct Oracle<'a> {
    world: &'a World,
    transcript: &'a Transcript,
    truths: BTreeMap<Subject, Truth>,
}

/// An alert in a notification.
#[derive(Debug, Clone, Copy)]
struct Notified<'a> {
    at: u64,
    channel: Channel,
    subject: Subject,
    listed: &'a Listed,
}

impl Oracle<'_> {
    /// All alerts that were sent to `channel`, oldest first.
    fn notified(&self, channel: Channel) -> Vec<Notified<'_>> {
        let all = self
            .transcript
            .of(channel)
            .flat_map(|it| it.alerts.iter().map(|listed| (it.at, listed)));
        all.filter_map(|(at, listed)| {
            Some(Notified { at, channel, subject: subject_of(&listed.alert)?, listed })
        })
        .collect()
    }

    /// The longest time from an alert to its notification on `channel`.
    fn delivery_time(&self, channel: Channel) -> u64 {
        let setup = &self.world.setup;
        match channel {
            Channel::Phone => setup.group.unwrap_or(30) + 30,
            Channel::OnCall => setup.escalation + 30,
            Channel::Pager => 30,
        }
    }
}

fn subject_of(alert: &Alert) -> Option<Subject> {
    Subject::of(&alert.host, alert.kind, alert.resource.as_deref())
}

fn subject_of_entry(entry: &AlertEntry) -> Option<Subject> {
    Subject::of(&entry.host, entry.kind, entry.resource.as_deref())
}
