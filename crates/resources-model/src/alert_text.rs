//! Describes alerts in English. Notifications, the API, the command line and the dashboard all use
//! these texts, so an alert reads the same everywhere.

mod names;
mod title;

use std::fmt;

use serde::{Deserialize, Serialize};

use self::names::{capitalized, name_of};
pub use self::names::{item_name, owner_name};
pub use self::title::{recurring_title, title};
use crate::alert_subject::AlertSubject as Subject;
use crate::contract::{Alert, AlertDetails, AlertKind, AlertMessage, EndReason, Level, Process};
use crate::millis::MINUTE_MS;
use crate::quantity::{amount, size, whole_percentage};
use crate::text::plain_line;

/// The description of an alert, without its host and its times. The wording may change in any
/// release.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct AlertText {
    /// What is wrong, such as `Disk /var at 93%`.
    pub summary: Box<str>,
    /// The likely cause, such as `ffmpeg 81%`; may be empty. It does not repeat the summary.
    pub cause: Box<str>,
}

impl AlertText {
    /// Describes a raised `alert`.
    pub fn of(alert: &AlertMessage) -> Self {
        let mut phrases = Phrases::of(alert);
        // Tables of alerts show the check's name in the host column, so the summary uses a generic
        // word instead.
        match phrases.subject {
            Subject::Check(name) if name.starts_with(crate::jobs::PREFIX) => {
                phrases.name = "job".to_owned();
            }
            Subject::Check(_) => phrases.name = "check".to_owned(),
            Subject::Certificate(_) => phrases.name = "certificate".to_owned(),
            _ => {}
        }
        let summary = capitalized(phrases.problem(&phrases.at), alert);
        let causes = [phrases.note_without_predicate(), &phrases.causes];
        let causes: Vec<_> = causes.into_iter().filter(|it| !it.is_empty()).collect();
        Self { summary: summary.into(), cause: causes.join("; ").into() }
    }
}

/// Describes a raised or cleared `alert` in one line. `time` formats a timestamp.
pub fn one_line(alert: &AlertMessage, time: impl Fn(u64) -> String) -> String {
    let phrases = Phrases::of(alert);
    let Phrases { subject, name, at, causes, .. } = &phrases;
    let progress = alert.progress();
    let ended_ms = alert.end_ms();
    let (since, ended) = (time(alert.episode_ms()), time(ended_ms));
    let lasted = duration(ended_ms.saturating_sub(alert.episode_ms()));
    let note = alert.note.as_ref().map(|note| format!(": {note}")).unwrap_or_default();
    let reminder = match progress.lasted_ms {
        None if progress.is_worse() => "worse: ",
        _ if alert.repeat.is_some() && !progress.is_worse() => "reminder: ",
        _ => "",
    };
    let (host, is_check) = (phrases.host(), matches!(subject, Subject::Check(_)));
    let line = match alert.end_reason() {
        None | Some(EndReason::Recovered) if progress.is_dormant() => {
            format!("{}; the last episode ended at {ended}", title(alert))
        }
        Some(EndReason::Improved) => format!("{}{note}", title(alert)),
        // The note with the cause comes before the time, because a phone shows only the beginning
        // of a notification.
        None if is_check => format!("{reminder}{}{note} (since {since})", phrases.problem("")),
        None if causes.is_empty() => format!("{reminder}{}{note}", phrases.raised(&since)),
        // Put a semicolon before the note. After a list of processes, a colon would seem to tie the
        // note to the last process.
        None => {
            format!("{reminder}{}, {causes}{}", phrases.raised(&since), note.replacen(':', ";", 1))
        }
        Some(EndReason::Recovered) if is_check => format!("{} after {lasted}", phrases.recovered()),
        // The value may still be beyond its threshold. The note says why that is harmless.
        Some(EndReason::Recovered) if alert.kind == AlertKind::Level && alert.note.is_some() => {
            format!("{host}{name}{at} is harmless since {ended}, after {lasted}{note}")
        }
        Some(EndReason::Recovered) => {
            format!("{} since {ended}, after {lasted}", phrases.recovered())
        }
        Some(reason) => {
            let (why, problem) = (why_ended(reason, alert, name), phrases.problem(""));
            format!("{host}{why}; the alert \"{problem}\" ended at {ended}, after {lasted}{note}")
        }
    };
    let episodes = progress
        .recurrence
        .filter(|it| it.episodes > 1)
        .map(|it| format!(" ({} times since {})", it.episodes, time(it.first_ms)));
    // The name of a process or a directory must not be able to forge a second line.
    plain_line(&(line + &episodes.unwrap_or_default()))
}

/// The words that follow the name of an alert's subject and say what is wrong with it, such as
/// `is down` after the name of a check.
#[derive(Clone, Copy)]
enum Predicate<'a> {
    /// It failed. This is an event, so sentences say when it happened.
    Failed,
    /// A lasting state such as `is down`, so sentences say since when it has lasted.
    State(&'a str),
}

impl fmt::Display for Predicate<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Failed => "failed",
            Self::State(state) => state,
        })
    }
}

/// The phrases from which the texts about one alert are built.
struct Phrases<'a> {
    alert: &'a AlertMessage,
    subject: Subject<'a>,
    /// The display name of the host or check.
    owner: &'a str,
    /// The name of the subject, such as `disk /var`.
    name: String,
    /// The value as a suffix, such as ` at 97%`; empty if the alert has no value.
    at: String,
    /// The likely causes, such as `ffmpeg 81%`, joined by commas.
    causes: String,
}

impl<'a> Phrases<'a> {
    fn of(alert: &'a AlertMessage) -> Self {
        let details = alert.details.as_deref().cloned().unwrap_or_default();
        let subject = Subject::of(alert);
        let title = alert.item.as_ref().and_then(|item| item.title.as_deref());
        let value = details.value.map(|it| amount(it, details.unit.as_deref().unwrap_or_default()));
        let value = value.or_else(|| alert.percentage.map(whole_percentage));
        Self {
            alert,
            subject,
            owner: owner_name(alert),
            name: title.map_or_else(|| name_of(alert, details.sensor.as_deref()), str::to_owned),
            at: value.map(|value| format!(" at {value}")).unwrap_or_default(),
            causes: causes(alert, &details).join(", "),
        }
    }

    /// The prefix `db-1: `; empty for an alert about a check or the hub.
    fn host(&self) -> String {
        if self.subject.is_of_host() { format!("{}: ", self.owner) } else { String::new() }
    }

    /// Whether a failure of the subject is described by its name and a [`Predicate`].
    fn has_predicate(&self) -> bool {
        matches!(
            self.subject,
            Subject::Service(_)
                | Subject::Item(..)
                | Subject::List(_)
                | Subject::Check(_)
                | Subject::HubDatabase
        )
    }

    fn predicate(&self) -> Predicate<'_> {
        match (self.alert.item.as_ref().and_then(|item| item.problem.as_deref()), self.subject) {
            (Some("failed"), _) => Predicate::Failed,
            (Some(problem), _) => Predicate::State(problem),
            _ if is_warning(self.alert) => Predicate::State("needs attention"),
            (None, Subject::List(_)) => Predicate::State("has stopped reporting"),
            (None, Subject::Check(_)) => Predicate::State("is down"),
            (None, Subject::HubDatabase) => Predicate::State("is damaged"),
            (None, _) => Predicate::Failed,
        }
    }

    /// The alert's note, without a first clause that only repeats the predicate. A container that
    /// `is unhealthy` has the note `unhealthy: its health check fails`, for example.
    fn note_without_predicate(&self) -> &'a str {
        let note = self.alert.note.as_deref().unwrap_or_default();
        if self.alert.kind != AlertKind::Failed || !self.has_predicate() {
            return note;
        }
        let clause_end = [": ", "; "].into_iter().filter_map(|mark| note.find(mark)).min();
        let (clause, rest) = clause_end.map_or((note, ""), |at| (&note[..at], &note[at + 2..]));
        let is_repeated = format!(" {}", self.predicate()).ends_with(&format!(" {clause}"));
        if is_repeated { rest } else { note }
    }

    /// Describes the problem. `at` is the value suffix, used by the kinds that have a value.
    fn problem(&self, at: &str) -> String {
        let Self { alert, subject, name, .. } = self;
        match alert.kind {
            AlertKind::Level if at.is_empty() => format!("{name} is at its threshold"),
            AlertKind::Level => format!("{name}{at}"),
            AlertKind::Flapping if *subject == Subject::Host => {
                "the same alert keeps returning".to_owned()
            }
            AlertKind::Flapping => format!("{name} keeps crossing its threshold"),
            AlertKind::Filling => format!("{name}{at} is filling"),
            AlertKind::Unusual => format!("{name}{at} is unusual"),
            AlertKind::Missing => format!("no {name}"),
            AlertKind::Failed if self.has_predicate() => format!("{name} {}", self.predicate()),
            AlertKind::Failed => match subject {
                Subject::SharedName => "two hosts use this name".to_owned(),
                Subject::Channel(_) => format!("{name} keep failing"),
                Subject::HubDisk => format!("{name} is nearly full"),
                Subject::HubPings => format!("{name} cannot be received"),
                Subject::Certificate(_) | Subject::HubCertificate => {
                    format!("{name} needs renewal")
                }
                Subject::CutOff => "cut off".to_owned(),
                _ => format!("{name} failed"),
            },
            AlertKind::Silent => "no samples".to_owned(),
            AlertKind::Stopped => "the tracker was stopped".to_owned(),
            AlertKind::Restarted => "restarted".to_owned(),
            AlertKind::Clock => "the clock is wrong".to_owned(),
            // A note names the part of the hub that failed. Samples may then still be reaching the
            // broker, so don't claim that none arrive.
            AlertKind::Pipeline if alert.note.is_some() && alert.end_reason().is_none() => {
                "no host can be watched".to_owned()
            }
            AlertKind::Pipeline => "no samples arrive from any host".to_owned(),
        }
    }

    fn raised(&self, since: &str) -> String {
        let (host, problem) = (self.owner, self.problem(&self.at));
        match (self.alert.kind, self.subject) {
            (AlertKind::Flapping, Subject::Host) => {
                format!("{host} keeps raising and clearing the same alert since {since}")
            }
            (AlertKind::Stopped, _) => format!("{host}: {problem} at {since}"),
            (_, Subject::Service(_) | Subject::Item(..) | Subject::List(_)) => {
                match self.predicate() {
                    Predicate::Failed => format!("{host}: {problem} at {since}"),
                    Predicate::State(_) => format!("{host}: {problem} (since {since})"),
                }
            }
            (AlertKind::Silent, _) => format!("{host} sends {problem} since {since}"),
            (AlertKind::Restarted, _) => format!("{host} {problem} at {since}"),
            (_, Subject::Certificate(_)) => problem,
            (_, Subject::CutOff) => format!("{host} is {problem} since {since}"),
            _ => format!("{}{problem} since {since}", self.host()),
        }
    }

    fn recovered(&self) -> String {
        let Self { alert, subject, owner: host, name, at, .. } = self;
        match alert.kind {
            // Don't say "back to normal": the value may be unchanged, and have become the usual
            // one.
            AlertKind::Unusual => format!("{host}: {name}{at} is no longer unusual"),
            AlertKind::Level => {
                format!("{host}: {name} is back to normal{at}")
            }
            AlertKind::Flapping => format!("{host}: {name} is stable again"),
            AlertKind::Filling => format!("{host}: {name}{at} is no longer filling fast"),
            AlertKind::Missing => format!("{host}: {name} is no longer missing"),
            AlertKind::Failed => match subject {
                _ if is_warning(alert) => format!("{host}: {name} no longer needs attention"),
                Subject::Service(_) => format!("{host}: {name} is no longer failed"),
                Subject::List(_) => format!("{host}: {name} reports again"),
                Subject::SharedName => format!("{host}: only one host uses this name"),
                Subject::Channel(_) => format!("{name} arrive again"),
                Subject::HubDisk => "the hub's disk has room again".to_owned(),
                Subject::HubDatabase => "the hub's database is repaired".to_owned(),
                Subject::HubPings => format!("{name} can be received again"),
                Subject::Check(_) => format!("{name} is up again"),
                Subject::Certificate(_) | Subject::HubCertificate => {
                    format!("{name} no longer needs renewal")
                }
                Subject::CutOff => format!("{host} reaches its targets again"),
                _ => format!("{host}: {name} is back to normal"),
            },
            AlertKind::Silent => format!("{host} sends samples again"),
            AlertKind::Stopped => format!("{host}: the tracker runs again"),
            AlertKind::Restarted => format!("{host} is up without another restart"),
            AlertKind::Clock => format!("{host}: the clock is right again"),
            AlertKind::Pipeline => {
                alert.note.as_deref().unwrap_or("samples arrive again").to_owned()
            }
        }
    }
}

/// Whether `alert` is about an item that still works but needs attention.
fn is_warning(alert: &Alert) -> bool {
    alert.level == Some(Level::Medium)
        && matches!(Subject::of(alert), Subject::Service(_) | Subject::Item(..))
}

/// Explains the end of an alert that is not known to have recovered.
fn why_ended(reason: EndReason, alert: &AlertMessage, name: &str) -> String {
    match reason {
        EndReason::Replaced => "the problem goes on, replaced by another alert".to_owned(),
        EndReason::HostRemoved => "no longer watched, as the host was removed".to_owned(),
        EndReason::RuleRemoved if alert.progress().paused => {
            "paused, and not watched until it is resumed".to_owned()
        }
        EndReason::RuleRemoved if alert.item.as_ref().is_some_and(|item| item.missing) => {
            format!("{name} was dismissed")
        }
        EndReason::RuleRemoved => "no longer watched, as the rule was removed".to_owned(),
        EndReason::Forgotten => "forgotten and no longer watched, its state is unknown".to_owned(),
        EndReason::Gone => format!("{name} is gone, its state is unknown"),
        _ => "its state is unknown".to_owned(),
    }
}

fn causes(alert: &Alert, details: &AlertDetails) -> Vec<String> {
    let mut causes = Vec::new();
    if let Some([low, high]) = details.usual {
        let unit = details.unit.as_deref().unwrap_or_default();
        causes.push(format!("usually {} to {}", amount(low, unit), amount(high, unit)));
    }
    causes.extend(details.full_in_ms.map(|ms| format!("full in {}", duration(ms))));
    causes.extend(details.growth_bytes_per_hour.map(|bytes| match bytes {
        1.0.. => format!("grows by {} per hour", amount(bytes, "B")),
        _ => "not growing".to_owned(),
    }));
    let is_memory = matches!(alert.resource.as_deref(), Some("memory" | "swap"));
    let used = |process: &Process| match is_memory {
        true => size(process.memory_bytes),
        false => whole_percentage(process.cpu_percentage),
    };
    // Leave out processes that account for less than a fifth of the host's CPU usage, because they
    // do not explain it.
    let min_percentage = alert
        .percentage
        .or(details.value.filter(|_| alert.resource.as_deref() == Some("cpu")))
        .unwrap_or(100.0)
        / 5.0;
    let named = details
        .processes
        .iter()
        .filter(|one| is_memory || one.cpu_percentage > min_percentage.max(0.5));
    causes.extend(named.map(|process| format!("{} {}", process.name, used(process))));
    causes
}

/// Formats a duration: `40 s`, `12 min`, `3 h 5 min`, `2 days`.
pub fn duration(ms: u64) -> String {
    match (ms / MINUTE_MS / 60, ms / MINUTE_MS % 60) {
        (0, 0) => format!("{} s", ms / 1_000),
        (0, minutes) => format!("{minutes} min"),
        (hours @ 48.., _) => format!("{} days", hours / 24),
        (hours, 0) => format!("{hours} h"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}

#[cfg(test)]
mod tests;
