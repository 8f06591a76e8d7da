//! Checks a transcript against the seven guarantees in `docs/internals/guarantees.md`.
//!
//! The oracle knows only the story and the times that the manual states, and uses no logic of the
//! product. `subject` and `truth` derive the expected problems, and the other modules hold the
//! rules. A rule's name begins with the number of its guarantee.
//!
//! An *excuse* lifts a rule for one case. It follows from the story alone, and is decided before
//! the product's output is looked at. Where a rule depends on what the product says, as that a
//! problem recurs, `claims` checks that statement against the story. An excuse for a time only
//! widens its tolerance, by what its cause explains.

mod claims;
mod edits;
mod escalation;
mod last_word;
mod loudness;
mod not_early;
mod once;
mod people;
mod repeats;
mod reported;
mod subject;
mod summaries;
mod texts;
mod times;
mod truth;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use resources_history::alerts::AlertEntry;
use resources_model::contract::{Alert, AlertMessage};

pub(crate) use self::reported::{DELIVERED, NO_POWER};
use self::subject::Subject;
pub(crate) use self::times::TRUE_TIME;
use self::truth::Truth;
use crate::coverage::Coverage;
use crate::story::{Channel, EventKind, time_text};
use crate::transcript::{Listed, Transcript};
use crate::world::{State, World};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Violation {
    /// The rule that is broken. When the search shortens a story, it must still break this rule.
    pub(crate) rule: &'static str,
    pub(crate) at: u64,
    detail: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, but at {}: {}", self.rule, time_text(self.at), self.detail)
    }
}

pub(crate) fn check(world: &World, transcript: &Transcript) -> Findings {
    let truths = Subject::all(&world.setup).into_iter().map(|it| (it, Truth::new(it, world)));
    let oracle = Oracle { world, transcript, truths: truths.collect() };
    let mut findings = Findings::default();
    for check in [
        reported::check,
        repeats::check,
        not_early::check,
        once::check,
        claims::check,
        last_word::check,
        times::check,
        texts::check,
        summaries::check,
        people::check,
        escalation::check,
        loudness::check,
        edits::check,
    ] {
        check(&oracle, &mut findings);
    }
    findings
}

#[derive(Debug, Default)]
pub(crate) struct Findings {
    pub(crate) violations: Vec<Violation>,
    pub(crate) coverage: Coverage,
}

/// Why a rule does not apply to a case, if there is a reason.
type Excuse = Option<&'static str>;

/// The first of `excuses` whose condition holds.
fn first_excuse<const N: usize>(excuses: [(bool, &'static str); N]) -> Excuse {
    excuses.into_iter().find(|(holds, _)| *holds).map(|(_, excuse)| excuse)
}

const WRONG_CLOCK: &str = "the hub's clock is wrong";
const OUTDATED_FILE: &str = "the observer's file is out of date";

impl Findings {
    /// Checks one case of `rule`, which must hold at `at`.
    fn require(&mut self, rule: &'static str, holds: bool, at: u64, detail: impl fmt::Debug) {
        self.require_unless(None, rule, holds, at, detail);
    }

    /// Like [`require`](Self::require), but with an `excuse` the case is only counted.
    fn require_unless(
        &mut self,
        excuse: Excuse,
        rule: &'static str,
        holds: bool,
        at: u64,
        detail: impl fmt::Debug,
    ) {
        self.coverage.count(rule, excuse);
        if !holds && excuse.is_none() {
            self.violations.push(Violation { rule, at, detail: format!("{detail:?}") });
        }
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

/// An alert message that was published or notified.
#[derive(Debug, Clone, Copy)]
struct Message<'a> {
    /// When it was first seen.
    at: u64,
    /// When the observer made it.
    made_at: u64,
    subject: Subject,
    alert: &'a AlertMessage,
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

    /// The messages that raise, repeat or clear an alert, each once and oldest first.
    fn messages(&self) -> Vec<Message<'_>> {
        let mut messages: Vec<Message<'_>> = Vec::new();
        for (at, alert) in &self.transcript.published {
            let is_same = |Message { alert: other, .. }: &Message<'_>| {
                (&other.id, other.state, other.repeat) == (&alert.id, alert.state, alert.repeat)
            };
            if let Some(subject) = subject_of(alert).filter(|_| !messages.iter().any(is_same)) {
                let made_at = self.world.time_of(alert.timestamp_ms, *at);
                messages.push(Message { at: *at, made_at, subject, alert });
            }
        }
        messages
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

    /// Whether an event of a kind that `is_it` selects overlaps `time`.
    fn happens(&self, time: &Range<u64>, is_it: impl Fn(EventKind) -> bool) -> bool {
        self.world
            .events
            .iter()
            .any(|it| is_it(it.kind) && it.at <= time.end && time.start <= it.end())
    }

    /// Whether `holds` is true of the world at some moment of `time`.
    fn is_ever(&self, time: &Range<u64>, holds: impl Fn(&State) -> bool) -> bool {
        truth::touches(&self.world.spans(holds), time)
    }

    fn has_wrong_clock(&self, time: &Range<u64>) -> bool {
        self.happens(time, |kind| matches!(kind, EventKind::ClockIsOff(_)))
    }

    /// Whether the observer may lose what it has done during `time`.
    fn is_state_set_back(&self, time: &Range<u64>) -> bool {
        self.happens(time, EventKind::sets_state_back)
    }
}

fn subject_of(alert: &Alert) -> Option<Subject> {
    Subject::of(&alert.host, alert.kind, alert.resource.as_deref())
}

fn subject_of_entry(entry: &AlertEntry) -> Option<Subject> {
    Subject::of(&entry.host, entry.kind, entry.resource.as_deref())
}
