//! Describes alerts in English. Notifications, the API, the command line and the dashboard all use
//! these texts, so an alert reads the same everywhere.

mod names;
mod title;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use self::names::{QUANTITY_NAMES, item_name, owner_name};
use self::names::{capitalized, name_of};
use self::title::{all_clear, headline, subject_with_host};
pub use self::title::{recurring_title, title};
use crate::alert_subject::{AlertSubject as Subject, is_forecast};
use crate::contract::{
    Alert, AlertDetails, AlertEdit, AlertKind, AlertMessage, EndReason, Level, Process,
};
use crate::millis::MINUTE_MS;
use crate::quantity::{amount, size, whole_percentage};
use crate::text::plain_line;

/// The beginning of a title or a line that reports a problem that has become worse.
pub const WORSE: &str = "Getting worse: ";

/// A longer name of a subject is cut, so that a service's length limit does not cut the host.
const MAX_NAME_CHARACTERS: usize = 200;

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
    /// If the host or check itself is the problem, the words that follow its name in a title, such
    /// as `is down`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub predicate: Option<Box<str>>,
}

impl AlertText {
    /// Describes a raised `alert`.
    pub fn of(alert: &AlertMessage) -> Self {
        Self::worded(alert, false)
    }

    /// Like [`of`](Self::of), in the past tense if the problem `is_over`.
    #[doc(hidden)]
    pub fn worded(alert: &AlertMessage, is_over: bool) -> Self {
        let mut phrases = Phrases { is_over, ..Phrases::of(alert) };
        // A collector's words have no past tense, so they get a prefix instead.
        let frame = match alert.reason {
            _ if !is_over || !phrases.has_free_words() => "",
            None | Some(EndReason::Recovered) => "Resolved: ",
            Some(_) => "Ended: ",
        };
        let predicate = match phrases.subject {
            Subject::Host | Subject::Check(_) | Subject::CutOff if frame.is_empty() => {
                headline(&phrases).strip_prefix(&format!("{} ", phrases.owner)).map(Into::into)
            }
            _ => None,
        };
        // Tables of alerts show the check's name in the host column, so the summary uses a generic
        // word instead.
        match phrases.subject {
            Subject::Check(name) if name.starts_with(crate::jobs::PREFIX) => {
                phrases.name = "job".to_owned();
            }
            Subject::Check(_) => phrases.name = "check".to_owned(),
            Subject::Certificate(_) => phrases.name = "certificate".to_owned(),
            Subject::Domain(_) => phrases.name = "domain".to_owned(),
            _ => {}
        }
        let summary = frame.to_owned() + &capitalized(phrases.problem(&phrases.at), alert);
        let causes = [phrases.note_without_predicate(), &phrases.causes];
        let causes: Vec<_> = causes.into_iter().filter(|it| !it.is_empty()).collect();
        Self { summary: summary.into(), cause: causes.join("; ").into(), predicate }
    }
}

/// Describes a raised or cleared `alert` in one line of sentences. `time` formats a timestamp.
pub fn one_line(alert: &AlertMessage, time: impl Fn(u64) -> String) -> String {
    let (phrases, progress) = (Phrases::of(alert), alert.progress());
    let (since, ended) = (time(alert.episode_ms()), time(alert.end_ms()));
    let lasted = duration(alert.end_ms().saturating_sub(alert.episode_ms()));
    let (title, note) = (title(alert), phrases.note());
    let mut line = match alert.end_reason() {
        None | Some(EndReason::Recovered) if progress.is_dormant() => {
            format!("{title}. The last episode ended at {ended}.")
        }
        None => {
            let prefix = match progress.lasted_ms {
                None if progress.is_worse() => WORSE,
                _ if alert.repeat.is_some() && !progress.is_worse() => "Reminder: ",
                _ => "",
            };
            format!("{prefix}{}", capitalized(phrases.raised(&since), alert))
        }
        Some(EndReason::Improved) => format!("{title}{note}."),
        Some(EndReason::Recovered) => capitalized(phrases.recovered(&since, &lasted), alert),
        Some(reason) => {
            let (why, problem) =
                (why_ended(reason, alert), capitalized(phrases.problem(""), alert));
            format!("{title}{why}. The alert \"{problem}\" ended at {ended}, after {lasted}{note}.")
        }
    };
    if let Some(recurrence) = progress.recurrence.filter(|it| it.episodes > 1) {
        let first = time(recurrence.first_ms);
        line += &format!(" This has happened {} times since {first}.", recurrence.episodes);
    }
    // The name of a process or a directory must not be able to forge a second line.
    plain_line(&line)
}

/// The words that follow the name of an alert's subject and say what is wrong with it, such as
/// `is down` after the name of a check.
#[derive(Clone, Copy)]
enum Predicate<'a> {
    /// It failed. This is an event, so sentences say when it happened.
    Failed,
    /// A lasting state such as `is down`, so sentences say when it began.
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
    /// Whether the problem is described in the past tense.
    is_over: bool,
}

impl<'a> Phrases<'a> {
    fn of(alert: &'a AlertMessage) -> Self {
        let details = alert.details.as_deref().cloned().unwrap_or_default();
        let subject = Subject::of(alert);
        let title = alert.item.as_ref().and_then(|item| item.title.as_deref());
        let value = details.value.map(|it| amount(it, details.unit.as_deref().unwrap_or_default()));
        let value = value.or_else(|| alert.percentage.map(whole_percentage));
        let mut name =
            title.map_or_else(|| name_of(alert, details.sensor.as_deref()), str::to_owned);
        if let Some((end, _)) = name.char_indices().nth(MAX_NAME_CHARACTERS) {
            name.replace_range(end.., "…");
        }
        Self {
            alert,
            subject,
            owner: owner_name(alert),
            name,
            at: value.map(|value| format!(" at {value}")).unwrap_or_default(),
            causes: causes(alert, &details).join(", "),
            is_over: false,
        }
    }

    const fn tense(&self, present: &'static str, past: &'static str) -> &'static str {
        if self.is_over { past } else { present }
    }

    /// Whether the problem is described in words that came with the alert.
    fn has_free_words(&self) -> bool {
        let problem = self.alert.item.as_ref().and_then(|item| item.problem.as_deref());
        deviation(self.alert).is_some()
            || (self.has_predicate() && problem.is_some_and(|it| it != "failed"))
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
                | Subject::HubCertificate
        )
    }

    fn predicate(&self) -> Predicate<'_> {
        let state = |present, past| Predicate::State(self.tense(present, past));
        match (self.alert.item.as_ref().and_then(|item| item.problem.as_deref()), self.subject) {
            (Some("failed"), _) => Predicate::Failed,
            (Some(problem), _) => Predicate::State(problem),
            _ if is_warning(self.alert) => state("needs attention", "needed attention"),
            (None, Subject::List(_)) => state("has stopped reporting", "stopped reporting"),
            (None, Subject::Check(_)) => state("is down", "was down"),
            (None, Subject::HubDatabase) => state("is damaged", "was damaged"),
            (None, Subject::HubCertificate) => state("needs renewal", "needed renewal"),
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

    /// The note as a suffix, such as `: exited with status 3`; empty if there is none.
    fn note(&self) -> String {
        match self.note_without_predicate().trim_end_matches('.') {
            "" => String::new(),
            note => format!(": {note}"),
        }
    }

    /// Describes the problem without its host. `at` is the value suffix, if one is wanted.
    fn problem(&self, at: &str) -> String {
        let Self { alert, subject, name, .. } = self;
        let (is, keeps) = (self.tense("is", "was"), self.tense("keeps", "kept"));
        match alert.kind {
            AlertKind::Level if at.is_empty() => {
                format!("{name} {} its threshold", self.tense("has crossed", "crossed"))
            }
            AlertKind::Level => format!("{name}{at}"),
            AlertKind::Flapping if *subject == Subject::Host => {
                format!("the same alert {keeps} returning")
            }
            AlertKind::Flapping => format!("{name} {keeps} crossing its threshold"),
            AlertKind::Filling => format!("{name}{at} {is} filling up"),
            AlertKind::Unusual => match deviation(alert) {
                Some(deviation) => format!("{name} {deviation}"),
                None => format!("{name}{at} {is} unusual"),
            },
            AlertKind::Missing => format!("{name} {is} overdue"),
            AlertKind::Failed if self.has_predicate() => format!("{name} {}", self.predicate()),
            AlertKind::Failed => match subject {
                Subject::SharedName => format!("two hosts {} this name", self.tense("use", "used")),
                Subject::Channel(_) => format!("{name} {} failing", self.tense("keep", "kept")),
                Subject::HubHeartbeat => format!("{name} {keeps} failing"),
                Subject::HubDisk => format!("{name} {is} nearly full"),
                Subject::HubObservers => format!("more than one observer {is} running"),
                Subject::HubPings => format!("{name} {is} down"),
                Subject::Certificate(_) | Subject::Domain(_) => {
                    format!("{name} {} renewal", self.tense("needs", "needed"))
                }
                Subject::CutOff => "cut off".to_owned(),
                _ => format!("{name} failed"),
            },
            AlertKind::Silent => "offline".to_owned(),
            AlertKind::Stopped => "shut down, or tracker stopped".to_owned(),
            AlertKind::Restarted => "restarted".to_owned(),
            AlertKind::Clock => format!("the clock {is} wrong"),
            // A note names the part of the hub that failed. Samples may then still be reaching the
            // broker, so don't claim that none arrive. With an item, the note is only advice.
            AlertKind::Pipeline
                if alert.note.is_some() && alert.item.is_none() && alert.end_reason().is_none() =>
            {
                format!("monitoring {is} down")
            }
            AlertKind::Pipeline => {
                format!("no samples {} arriving from any host", self.tense("are", "were"))
            }
        }
    }

    /// The sentences for a raised alert. The cause comes before the time, because a phone shows
    /// only the beginning of a notification.
    fn raised(&self, since: &str) -> String {
        let (headline, note) = (headline(self), self.note());
        let causes =
            if self.causes.is_empty() { String::new() } else { format!(" ({})", self.causes) };
        let is_event = self.has_predicate() && matches!(self.predicate(), Predicate::Failed);
        let time = match (self.alert.kind, self.subject) {
            (kind, _) if is_event || kind == AlertKind::Restarted => {
                return format!("{headline} at {since}{note}.");
            }
            (_, Subject::Certificate(_) | Subject::Domain(_)) => {
                return format!("{headline}{note}.");
            }
            _ if is_forecast(self.alert) => return format!("{headline}{note}."),
            (AlertKind::Silent | AlertKind::Stopped, _) => "Last seen at",
            (AlertKind::Missing, _) => "It has not been reported since",
            _ if deviation(self.alert).is_some() => "This was noticed at",
            _ => "The problem began at",
        };
        format!("{headline}{causes}{note}. {time} {since}.")
    }

    /// The sentences for an alert that has recovered.
    fn recovered(&self, since: &str, lasted: &str) -> String {
        let (subject, all_clear, at) = (subject_with_host(self), all_clear(self), &self.at);
        let (now, before) = match (self.alert.kind, self.subject) {
            (AlertKind::Restarted, _) => return format!("{all_clear} at {since}."),
            // The value may still be beyond its threshold. The note says why that does no harm.
            (AlertKind::Level, _) if self.alert.note.is_some() && !at.is_empty() => (
                format!("{subject} is{at}, but is no longer a problem{}", self.note()),
                "The problem lasted",
            ),
            // Only a usage has a percentage. Any other value may also have been too low.
            (AlertKind::Level, _) if !at.is_empty() => (
                format!("{subject} is back{}", at.replacen("at", "to", 1)),
                if self.alert.percentage.is_some() {
                    "It was high for"
                } else {
                    "The problem lasted"
                },
            ),
            _ if deviation(self.alert).is_some() => return format!("{all_clear}."),
            (AlertKind::Filling | AlertKind::Unusual, _) if !at.is_empty() => {
                (format!("{all_clear}, and is now{at}"), "The problem lasted")
            }
            (AlertKind::Silent | AlertKind::Stopped, _) => (all_clear, "It was offline for"),
            // A job's problem may have begun with an unconfirmed run, which is no downtime.
            (_, Subject::Check(name))
                if self.alert.level != Some(Level::Medium)
                    && !name.starts_with(crate::jobs::PREFIX) =>
            {
                (all_clear, "It was down for")
            }
            _ => (all_clear, "The problem lasted"),
        };
        format!("{now}. {before} {lasted}.")
    }
}

/// How an unusual metric differed from the same time on earlier days, or how that ended.
fn deviation(alert: &AlertMessage) -> Option<&str> {
    alert.item.as_ref().filter(|_| alert.kind == AlertKind::Unusual)?.problem.as_deref()
}

/// Whether `alert` is about an item that still works but needs attention.
fn is_warning(alert: &Alert) -> bool {
    alert.level == Some(Level::Medium)
        && matches!(Subject::of(alert), Subject::Service(_) | Subject::Item(..))
}

/// Whether `alert` is the end of a warning whose item has failed, and so gets a new alert.
pub fn is_worsened_warning(alert: &AlertMessage) -> bool {
    alert.end_reason() == Some(EndReason::Replaced) && is_warning(alert)
}

/// The words that continue the title of an alert that ended, but is not known to have recovered.
fn why_ended(reason: EndReason, alert: &AlertMessage) -> &'static str {
    match reason {
        EndReason::HostRemoved => " because the host was removed",
        EndReason::RuleRemoved if alert.progress().paused => {
            ", and will not be monitored until it is resumed"
        }
        EndReason::RuleRemoved if alert.progress().expected_offline => "",
        EndReason::RuleRemoved if alert.item.as_ref().is_some_and(|item| item.missing) => {
            " because it was dismissed"
        }
        EndReason::RuleRemoved => match alert.progress().edit {
            None => " because its rule was removed or turned off",
            Some(AlertEdit::Delay) => ", and returns if the problem lasts",
            Some(AlertEdit::Route) => " because the channel or its route was removed",
            Some(_) => "",
        },
        EndReason::Forgotten | EndReason::Gone => ", so its state is unknown",
        _ => "",
    }
}

fn causes(alert: &AlertMessage, details: &AlertDetails) -> Vec<String> {
    let mut causes = Vec::new();
    if let Some([low, high]) = details.usual {
        let unit = details.unit.as_deref().unwrap_or_default();
        // The words of a deviation lack the value.
        let value = details.value.filter(|_| deviation(alert).is_some());
        causes.extend(value.map(|value| format!("at {}", amount(value, unit))));
        let mut bounds = vec![amount(low, unit), amount(high, unit)];
        bounds.dedup();
        causes.push(format!("usually {}", bounds.join(" to ")));
    }
    causes.extend(details.full_in_ms.map(|ms| format!("full in {}", duration(ms))));
    causes.extend(details.growth_bytes_per_hour.map(|bytes| match bytes {
        1.0.. => format!("growing by {} per hour", amount(bytes, "B")),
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
