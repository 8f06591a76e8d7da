//! Builds the title of an alert: its subject and its problem, short enough for a lock screen.

use super::names::capitalized;
use super::{Predicate, Words, duration};
use crate::alert_subject::AlertSubject as Subject;
use crate::contract::{AlertKind, AlertMessage, EndReason};
use crate::text::plain_line;

/// The title of `alert`, such as `nightly-backup failed on web1`.
#[must_use]
pub fn title(alert: &AlertMessage) -> String {
    let (words, progress) = (Words::short(alert), alert.progress());
    let thing = words.thing();
    let title = match (alert.end_reason(), progress.lasted_ms) {
        (None, Some(ms)) if progress.is_worse() => {
            format!("{} ({} so far)", words.headline(), duration(ms))
        }
        (None, None) if progress.recurrence.is_some() && !progress.is_worse() => {
            recurring_title(alert)
        }
        (None, _) => words.headline(),
        (Some(EndReason::Recovered), _) if progress.is_dormant() => {
            format!("{thing} is stable again")
        }
        (Some(EndReason::Recovered), _) => words.all_clear(),
        (Some(EndReason::Improved), _) => format!("{thing} still needs attention"),
        (Some(EndReason::Replaced), _) => format!("{thing}: replaced by another alert"),
        (Some(EndReason::Gone), _) => format!("{thing} is no longer reported"),
        (Some(_), _) if progress.paused => format!("{} is paused", words.owner),
        (Some(EndReason::Unknown), _) => format!("{thing}: state unknown"),
        (Some(_), _) => format!("{thing}: no longer watched"),
    };
    plain_line(&capitalized(title, alert))
}

/// The title of `alert` as a recurring problem, such as `web1 keeps going offline`.
#[must_use]
pub fn recurring_title(alert: &AlertMessage) -> String {
    let words = Words::short(alert);
    plain_line(&capitalized(format!("{} {}", words.thing(), words.recurring()), alert))
}

impl<'a> Words<'a> {
    fn short(alert: &'a AlertMessage) -> Self {
        let mut words = Self::of(alert);
        if matches!(words.subject, Subject::Service(_)) {
            words.name = words.name.trim_end_matches(".service").to_owned();
        }
        words
    }

    /// The subject with its host, such as `disk /var on web1`, `web1` or `shop`.
    fn thing(&self) -> String {
        let host = self.owner;
        match self.subject {
            Subject::Host if self.alert.kind == AlertKind::Clock => format!("the clock of {host}"),
            Subject::Host | Subject::SharedName | Subject::CutOff => host.to_owned(),
            Subject::Pipeline => "monitoring".to_owned(),
            subject if subject.is_of_host() => format!("{} on {host}", self.name),
            _ => self.name.clone(),
        }
    }

    fn headline(&self) -> String {
        let Self { alert, name, at, .. } = self;
        let (host, thing) = (self.owner, self.thing());
        match (alert.kind, self.subject) {
            (AlertKind::Level, _) if at.is_empty() => format!("{thing} is at its threshold"),
            (AlertKind::Level, _) => format!("{thing} is{at}"),
            (AlertKind::Flapping, _) => format!("{thing} {}", self.recurring()),
            (AlertKind::Filling, _) => format!("{thing} is filling up"),
            (AlertKind::Unusual, _) => format!("{thing} is unusual{at}"),
            (AlertKind::Missing, _) => format!("{thing} is overdue"),
            (AlertKind::Silent, _) => format!("{host} is offline"),
            (AlertKind::Stopped, _) => format!("the tracker on {host} was stopped"),
            (AlertKind::Restarted, _) => format!("{host} restarted"),
            (AlertKind::Clock, _) => format!("{thing} is wrong"),
            (_, Subject::SharedName) => format!("two hosts use the name {host}"),
            (_, Subject::CutOff) => format!("{host} is cut off"),
            (_, subject) if subject.is_of_host() => match self.predicate() {
                Predicate::Failed => format!("{name} failed on {host}"),
                Predicate::State(state) => format!("{thing} {state}"),
            },
            _ => self.problem(""),
        }
    }

    const fn recurring(&self) -> &'static str {
        match (self.alert.alert.kind, self.subject) {
            (AlertKind::Level | AlertKind::Flapping, _) => "keeps crossing its threshold",
            (AlertKind::Silent | AlertKind::Stopped, _) => "keeps going offline",
            (AlertKind::Restarted, _) => "keeps restarting",
            (AlertKind::Filling, _) => "keeps filling up",
            (AlertKind::Missing, _) => "keeps being late",
            (_, Subject::Check(_)) => "keeps going down",
            (_, Subject::Service(_)) => "keeps failing",
            (_, Subject::Item(..)) => "keeps having problems",
            _ => "has a recurring problem",
        }
    }

    fn all_clear(&self) -> String {
        let thing = self.thing();
        match (self.alert.kind, self.subject) {
            (AlertKind::Silent | AlertKind::Stopped, _) => format!("{thing} is back online"),
            (AlertKind::Filling, _) => format!("{thing} is no longer filling fast"),
            (AlertKind::Unusual, _) => format!("{thing} is no longer unusual"),
            (AlertKind::Missing, _) => format!("{thing} has arrived"),
            (AlertKind::Clock, _) => format!("{thing} is right again"),
            (_, Subject::SharedName) => format!("only one host uses the name {thing}"),
            (_, Subject::List(_)) => format!("{thing} reports again"),
            (_, Subject::Metric(_) | Subject::Service(_) | Subject::Item(..)) => {
                format!("{thing} is back to normal")
            }
            _ => self.recovered(),
        }
    }
}
