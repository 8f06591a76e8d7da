//! Builds the title of an alert: its subject and its problem, short enough for a lock screen.

use super::names::capitalized;
use super::{Phrases, Predicate, WORSE, deviation, duration};
use crate::alert_subject::{AlertSubject as Subject, is_forecast};
use crate::contract::{AlertEdit, AlertKind, AlertMessage, EndReason, Level};
use crate::text::plain_line;

/// The title of `alert`, such as `nightly-backup failed on web1`.
pub fn title(alert: &AlertMessage) -> String {
    let (phrases, progress) = (short_phrases(alert), alert.progress());
    let subject = subject_with_host(&phrases);
    let title = match (alert.end_reason(), progress.lasted_ms) {
        (None, Some(ms)) if progress.is_worse() => {
            format!("{} ({} so far)", headline(&phrases), duration(ms))
        }
        (None, None) if progress.is_worse() => {
            return plain_line(&format!("{WORSE}{}", capitalized(headline(&phrases), alert)));
        }
        (None, None) if progress.recurrence.is_some() => recurring_title(alert),
        (None, _) => headline(&phrases),
        (Some(EndReason::Recovered), _) if progress.is_dormant() => {
            format!("{subject} is stable again")
        }
        (Some(EndReason::Recovered), _) => all_clear(&phrases),
        (Some(EndReason::Improved), _) => format!("{subject} still needs attention"),
        (Some(EndReason::Replaced), _) => {
            format!("{subject} still has a problem, now under another alert")
        }
        (Some(EndReason::Gone), _) if is_forecast(alert) => {
            format!("{subject} no longer has a forecast")
        }
        (Some(EndReason::Gone), _) => format!("{subject} is no longer reported"),
        (Some(_), _) if progress.paused => format!("{} is paused", phrases.owner),
        (Some(_), _) if progress.expected_offline => {
            format!("{subject} is marked as often switched off")
        }
        (Some(EndReason::Unknown), _) => format!("the state of {subject} is unknown"),
        (Some(_), _) => match progress.edit {
            Some(AlertEdit::Threshold) => format!("{subject} is within its new threshold"),
            Some(AlertEdit::Delay) => format!("the alert about {subject} has a longer delay"),
            Some(AlertEdit::Schedule) => format!("{subject} is not overdue by its new schedule"),
            Some(AlertEdit::Removal) if phrases.subject.check().is_some() => {
                format!("{} was removed", phrases.owner)
            }
            Some(AlertEdit::Removal) => format!("{subject} was removed"),
            Some(AlertEdit::Route) => format!("{subject} are no longer sent"),
            Some(_) => format!("{subject} has new settings"),
            None => format!("{subject} is no longer monitored"),
        },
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
pub(super) fn subject_with_host(phrases: &Phrases<'_>) -> String {
    let host = phrases.owner;
    match phrases.subject {
        Subject::Host if phrases.alert.kind == AlertKind::Clock => format!("the clock on {host}"),
        Subject::Host | Subject::SharedName | Subject::CutOff => host.to_owned(),
        Subject::Pipeline => "monitoring".to_owned(),
        subject if subject.is_of_host() => format!("{} on {host}", phrases.name),
        _ => phrases.name.clone(),
    }
}

/// The title of a raised alert.
pub(super) fn headline(phrases: &Phrases<'_>) -> String {
    let Phrases { alert, name, at, .. } = phrases;
    let (host, subject, is) =
        (phrases.owner, subject_with_host(phrases), phrases.tense("is", "was"));
    match (alert.kind, phrases.subject) {
        (AlertKind::Level, _) if at.is_empty() => format!("{subject} has crossed its threshold"),
        (AlertKind::Level, _) => format!("{subject} is{at}"),
        (AlertKind::Flapping, _) => format!("{subject} {}", recurring(phrases)),
        (AlertKind::Filling, _) if at.is_empty() => format!("{subject} is filling up"),
        (AlertKind::Filling, _) => format!("{subject} is{at} and filling up"),
        (AlertKind::Unusual, _) => match deviation(alert) {
            Some(deviation) => format!("{subject} {deviation}"),
            None if at.is_empty() => format!("{subject} is unusual"),
            None => format!("{subject} is{at}, which is unusual"),
        },
        (AlertKind::Missing, _) => format!("{subject} is overdue"),
        (AlertKind::Silent, _) => format!("{host} {is} offline"),
        (AlertKind::Stopped, _) => format!("{host} was shut down, or its tracker was stopped"),
        (AlertKind::Restarted, _) => format!("{host} restarted"),
        (AlertKind::Clock, _) => format!("{subject} is wrong"),
        (_, Subject::SharedName) => format!("two hosts use the name {host}"),
        (_, Subject::CutOff) => format!("{host} {is} cut off"),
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
        (AlertKind::Missing, _) => "is repeatedly late",
        (_, Subject::Check(_)) => "keeps going down",
        (_, Subject::Service(_)) => "keeps failing",
        (_, Subject::Item(..)) => "keeps having problems",
        _ => "has a recurring problem",
    }
}

/// The title of an alert that has recovered.
pub(super) fn all_clear(phrases: &Phrases<'_>) -> String {
    let (subject, note) = (subject_with_host(phrases), phrases.alert.note.as_deref());
    match (phrases.alert.kind, phrases.subject) {
        (AlertKind::Silent | AlertKind::Stopped, _) => format!("{subject} is back online"),
        (AlertKind::Filling, _) => format!("{subject} is no longer filling up"),
        // Don't say "back to normal": the value may be unchanged, and have become the usual one.
        (AlertKind::Unusual, _) => {
            format!("{subject} {}", deviation(phrases.alert).unwrap_or("is no longer unusual"))
        }
        (AlertKind::Level, _) if note.is_some() => format!("{subject} is no longer a problem"),
        (AlertKind::Flapping, _) => format!("{subject} is stable again"),
        (AlertKind::Restarted, _) => format!("{subject} has stayed up since it restarted"),
        (AlertKind::Missing, _) => format!("{subject} has arrived"),
        (AlertKind::Clock, _) => format!("{subject} is correct again"),
        (_, Subject::SharedName) => format!("only one host uses the name {subject}"),
        (_, Subject::List(_)) => format!("{subject} is reporting again"),
        (_, Subject::CutOff) => format!("{subject} can reach its targets again"),
        _ if phrases.alert.progress().edit == Some(AlertEdit::Check) => {
            format!("{subject} is up again after its settings were changed")
        }
        (_, Subject::Check(_)) if phrases.alert.level != Some(Level::Medium) => {
            format!("{subject} is up again")
        }
        (_, Subject::Certificate(_) | Subject::Domain(_) | Subject::HubCertificate) => {
            format!("{subject} no longer needs renewal")
        }
        (_, Subject::Pipeline) => note.unwrap_or("samples are arriving again").to_owned(),
        (_, Subject::Channel(_)) => format!("{subject} are being delivered again"),
        (_, Subject::HubDisk) => format!("{subject} has enough free space again"),
        (_, Subject::HubDatabase) => "the hub's databases are working again".to_owned(),
        (_, Subject::HubObservers) => "only one observer is running again".to_owned(),
        (_, Subject::HubHeartbeat) => format!("{subject} is being sent again"),
        (_, Subject::HubPings) => format!("{subject} is running again"),
        _ => format!("{subject} is back to normal"),
    }
}
