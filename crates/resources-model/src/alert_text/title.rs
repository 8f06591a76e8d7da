//! Builds the title of an alert: its subject and its problem, short enough for a lock screen.

use super::names::capitalized;
use super::{Phrases, Predicate, duration};
use crate::alert_subject::AlertSubject as Subject;
use crate::contract::{AlertKind, AlertMessage, EndReason};
use crate::text::plain_line;

/// The title of `alert`, such as `nightly-backup failed on web1`.
pub fn title(alert: &AlertMessage) -> String {
    let (phrases, progress) = (short_phrases(alert), alert.progress());
    let subject = subject_with_host(&phrases);
    let title = match (alert.end_reason(), progress.lasted_ms) {
        (None, Some(ms)) if progress.is_worse() => {
            format!("{} ({} so far)", headline(&phrases), duration(ms))
        }
        (None, None) if progress.recurrence.is_some() && !progress.is_worse() => {
            recurring_title(alert)
        }
        (None, _) => headline(&phrases),
        (Some(EndReason::Recovered), _) if progress.is_dormant() => {
            format!("{subject} is stable again")
        }
        (Some(EndReason::Recovered), _) => all_clear(&phrases),
        (Some(EndReason::Improved), _) => format!("{subject} still needs attention"),
        (Some(EndReason::Replaced), _) => format!("{subject}: replaced by another alert"),
        (Some(EndReason::Gone), _) => format!("{subject} is no longer reported"),
        (Some(_), _) if progress.paused => format!("{} is paused", phrases.owner),
        (Some(EndReason::Unknown), _) => format!("{subject}: state unknown"),
        (Some(_), _) => format!("{subject}: no longer watched"),
    };
    plain_line(&capitalized(title, alert))
}

/// The title of `alert` as a recurring problem, such as `web1 keeps going offline`.
pub fn recurring_title(alert: &AlertMessage) -> String {
    let phrases = short_phrases(alert);
    plain_line(&capitalized(
        format!("{} {}", subject_with_host(&phrases), recurring(&phrases)),
        alert,
    ))
}

/// The phrases for a title, in which a service has no `.service`.
fn short_phrases(alert: &AlertMessage) -> Phrases<'_> {
    let mut phrases = Phrases::of(alert);
    if matches!(phrases.subject, Subject::Service(_)) {
        phrases.name = phrases.name.trim_end_matches(".service").to_owned();
    }
    phrases
}

/// The subject with its host, such as `disk /var on web1`, `web1` or `shop`.
fn subject_with_host(phrases: &Phrases<'_>) -> String {
    let host = phrases.owner;
    match phrases.subject {
        Subject::Host if phrases.alert.kind == AlertKind::Clock => format!("the clock of {host}"),
        Subject::Host | Subject::SharedName | Subject::CutOff => host.to_owned(),
        Subject::Pipeline => "monitoring".to_owned(),
        subject if subject.is_of_host() => format!("{} on {host}", phrases.name),
        _ => phrases.name.clone(),
    }
}

/// The title of a raised alert.
fn headline(phrases: &Phrases<'_>) -> String {
    let Phrases { alert, name, at, .. } = phrases;
    let (host, subject) = (phrases.owner, subject_with_host(phrases));
    match (alert.kind, phrases.subject) {
        (AlertKind::Level, _) if at.is_empty() => format!("{subject} is at its threshold"),
        (AlertKind::Level, _) => format!("{subject} is{at}"),
        (AlertKind::Flapping, _) => format!("{subject} {}", recurring(phrases)),
        (AlertKind::Filling, _) => format!("{subject} is filling up"),
        (AlertKind::Unusual, _) => format!("{subject} is unusual{at}"),
        (AlertKind::Missing, _) => format!("{subject} is overdue"),
        (AlertKind::Silent, _) => format!("{host} is offline"),
        (AlertKind::Stopped, _) => format!("the tracker on {host} was stopped"),
        (AlertKind::Restarted, _) => format!("{host} restarted"),
        (AlertKind::Clock, _) => format!("{subject} is wrong"),
        (_, Subject::SharedName) => format!("two hosts use the name {host}"),
        (_, Subject::CutOff) => format!("{host} is cut off"),
        _ if phrases.subject.is_of_host() => match phrases.predicate() {
            Predicate::Failed => format!("{name} failed on {host}"),
            Predicate::State(state) => format!("{subject} {state}"),
        },
        _ => phrases.problem(""),
    }
}

/// The predicate for a problem that keeps returning.
const fn recurring(phrases: &Phrases<'_>) -> &'static str {
    match (phrases.alert.alert.kind, phrases.subject) {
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

/// The title of an alert that has recovered.
fn all_clear(phrases: &Phrases<'_>) -> String {
    let subject = subject_with_host(phrases);
    match (phrases.alert.kind, phrases.subject) {
        (AlertKind::Silent | AlertKind::Stopped, _) => format!("{subject} is back online"),
        (AlertKind::Filling, _) => format!("{subject} is no longer filling fast"),
        (AlertKind::Unusual, _) => format!("{subject} is no longer unusual"),
        (AlertKind::Missing, _) => format!("{subject} has arrived"),
        (AlertKind::Clock, _) => format!("{subject} is right again"),
        (_, Subject::SharedName) => format!("only one host uses the name {subject}"),
        (_, Subject::List(_)) => format!("{subject} reports again"),
        (_, Subject::Metric(_) | Subject::Service(_) | Subject::Item(..)) => {
            format!("{subject} is back to normal")
        }
        _ => phrases.recovered(),
    }
}
