//! Notifications in words, for people.

use resources_core::contract::{
    Alert, AlertDetails, AlertKind, AlertMessage, EndReason, Level, Process,
};
use resources_core::metric::MetricName;
use resources_core::text::{number, plain_line};
use resources_model::quantity::amount;
use resources_model::zone::Zone;
use resources_rules::SERVICE;

use super::{Counts, Notification, check_of};

const MINUTE_MS: u64 = 60_000;

/// A text that is sent this long after its alert says so.
const LATE_MS: u64 = 2 * MINUTE_MS;

/// When and where a text is written.
#[derive(Debug, Clone, Default, PartialEq)]
pub(in crate::reactions) struct Clock {
    /// That of the rules file. Without one, times are in UTC and say so.
    pub(in crate::reactions) zone: Option<Zone>,
    pub(in crate::reactions) now_ms: u64,
}

impl Clock {
    /// `03:12`, or `24 Dec 03:12` on another day.
    fn time(&self, time_ms: u64) -> String {
        let zone = self.zone.clone().unwrap_or_default();
        let time = zone.at(time_ms);
        let format =
            if time.date() == zone.at(self.now_ms).date() { "%H:%M" } else { "%-d %b %H:%M" };
        format!("{}{}", time.strftime(format), if self.zone.is_none() { " UTC" } else { "" })
    }
}

impl Notification {
    /// The alert, or how many there are, in a line.
    pub(in crate::reactions) fn subject(&self) -> String {
        match (&*self.alerts, self.group.count) {
            ([only], 1) => line_of(&only.alert, &self.clock),
            _ => self.counts_text(),
        }
    }

    /// The host and what happened, or how many alerts there are. Only ASCII, for headers.
    pub(in crate::reactions) fn title(&self) -> String {
        let ([only], 1) = (&*self.alerts, self.group.count) else { return self.counts_text() };
        let subject = check_of(&only.alert).unwrap_or(only.alert.host.as_str());
        format!("{subject}: {}", only.alert.end_reason().map_or("alert", end_word))
    }

    /// Only recoveries count as cleared. Ends that are not listed have no known reason.
    fn counts_text(&self) -> String {
        let Counts { count, raised, cleared } = self.group;
        let mut ends = END_WORDS.map(|word| (self.ends(|reason| end_word(reason) == word), word));
        let listed: u64 = ends.iter().map(|(count, _)| count).sum();
        ends[END_WORDS.len() - 1].0 += cleared.saturating_sub(listed);
        let shown = ends
            .into_iter()
            .filter(|(count, word)| *count > 0 || (cleared == 0 && *word == CLEARED));
        let ends: String = shown.map(|(count, word)| format!(", {count} {word}")).collect();
        format!("{count} alerts: {raised} raised{ends}")
    }

    /// A line for each listed alert, and how many more there are.
    pub(in crate::reactions) fn lines(&self, shows_delay: bool) -> Vec<String> {
        let line = if shows_delay { line_of } else { line_without_delay };
        let lines = self.alerts.iter().map(|one| line(&one.alert, &self.clock));
        lines.chain(self.truncated.map(|truncated| format!("… and {truncated} more"))).collect()
    }

    /// The lines, and the address of the page.
    pub(in crate::reactions) fn text(&self) -> String {
        let mut lines = self.lines(true);
        lines.extend(self.page_url.as_deref().map(str::to_owned));
        lines.join("\n")
    }
}

const CLEARED: &str = "cleared";

/// What titles call the ends, in the order in which they are counted.
const END_WORDS: [&str; 5] = [CLEARED, "replaced", "no longer watched", "not reported", "ended"];

const fn end_word(reason: EndReason) -> &'static str {
    let [cleared, replaced, unwatched, gone, other] = END_WORDS;
    match reason {
        EndReason::Recovered => cleared,
        EndReason::Replaced => replaced,
        EndReason::HostRemoved | EndReason::RuleRemoved | EndReason::Forgotten => unwatched,
        EndReason::Gone => gone,
        _ => other,
    }
}

fn line_of(alert: &AlertMessage, clock: &Clock) -> String {
    let line = line_without_delay(alert, clock);
    match clock.now_ms.saturating_sub(alert.timestamp_ms) {
        ..LATE_MS => line,
        late_ms => format!("{line} (sent {} late)", duration(late_ms)),
    }
}

fn line_without_delay(alert: &AlertMessage, clock: &Clock) -> String {
    let details = alert.details.as_deref().cloned().unwrap_or_default();
    let lasted = duration(alert.timestamp_ms.saturating_sub(alert.since_ms));
    let ended = clock.time(alert.timestamp_ms);
    let note = alert.note.as_ref().map(|note| format!(": {note}")).unwrap_or_default();
    let is_check = alert.kind == AlertKind::Failed && matches!(Failed::of(alert), Failed::Check);
    let line = match alert.end_reason() {
        // The cause comes before the time, as a phone shows only the beginning.
        None if is_check => {
            let reminder = if alert.repeat.is_some() { "reminder: " } else { "" };
            let problem = problem(alert, &name_of(alert, &details));
            format!("{reminder}{problem}{note} (since {})", clock.time(alert.since_ms))
        }
        Some(EndReason::Recovered) if is_check => {
            format!("{} after {lasted}", recovered(alert, &details))
        }
        None => {
            let reminder = if alert.repeat.is_some() { "reminder: " } else { "" };
            let problem = raised(alert, &details, &clock.time(alert.since_ms));
            let causes = causes(alert, &details).into_iter().map(|cause| format!(", {cause}"));
            let causes: String = causes.collect();
            // After a list of processes, a colon would tie the note to the last one.
            let note = if causes.is_empty() { note } else { note.replacen(':', ";", 1) };
            format!("{reminder}{problem}{causes}{note}")
        }
        // The value may still be beyond its limit, and the note says why that does no harm.
        Some(EndReason::Recovered) if alert.kind == AlertKind::Level && alert.note.is_some() => {
            let (host, name, at) =
                (&alert.host, name_of(alert, &details), value_of(alert, &details));
            format!("{host}: {name}{at} is harmless since {ended}, after {lasted}{note}")
        }
        Some(EndReason::Recovered) => {
            format!("{} since {ended}, after {lasted}", recovered(alert, &details))
        }
        Some(reason) => {
            let name = name_of(alert, &details);
            let (why, problem) = (why_ended(reason, &name), problem(alert, &name));
            let host = match alert.host.as_str() {
                Alert::PIPELINE | Alert::CHECKS => String::new(),
                host => format!("{host}: "),
            };
            format!("{host}{why}; the alert \"{problem}\" ended at {ended}, after {lasted}{note}")
        }
    };
    // The name of a process or a folder must not forge a line.
    plain_line(&line)
}

/// Why an alert ended that is not known to have recovered.
fn why_ended(reason: EndReason, name: &str) -> String {
    match reason {
        EndReason::Replaced => "the problem goes on, replaced by another alert".to_owned(),
        EndReason::HostRemoved => {
            "no longer watched, as the host was removed or renamed".to_owned()
        }
        EndReason::RuleRemoved => "no longer watched, as the rule was removed".to_owned(),
        EndReason::Forgotten => "forgotten and no longer watched, its state is unknown".to_owned(),
        EndReason::Gone => format!("{name} is gone, its state is unknown"),
        _ => "its state is unknown".to_owned(),
    }
}

/// What a `failed` alert is about.
enum Failed<'a> {
    /// A unit of systemd.
    Service,
    /// Another item of a list. It may still work, as a degraded RAID or a UPS on battery does.
    Item,
    /// An item that works, and needs attention.
    Warning,
    List,
    SharedName,
    Reaction(&'a str),
    HubDisk,
    HubDatabase,
    Check,
    Certificate,
    CutOff,
}

impl<'a> Failed<'a> {
    fn of(alert: &'a Alert) -> Self {
        let resource = alert.resource.as_deref().unwrap_or_default();
        match resource.strip_prefix(AlertMessage::FAILING_REACTION) {
            Some(reaction) => Self::Reaction(reaction),
            None if alert.host.as_str() == Alert::CHECKS => {
                if resource.starts_with(AlertMessage::CERTIFICATE) {
                    Self::Certificate
                } else {
                    Self::Check
                }
            }
            None if resource == AlertMessage::CUT_OFF => Self::CutOff,
            None if resource == AlertMessage::SHARED_NAME => Self::SharedName,
            None if resource == AlertMessage::HUB_DISK => Self::HubDisk,
            None if resource == AlertMessage::HUB_DATABASE => Self::HubDatabase,
            None if resource.starts_with(AlertMessage::UNKNOWN_LIST) => Self::List,
            None if alert.level == Some(Level::Medium) => Self::Warning,
            None if resource.split_once(':').is_none_or(|(kind, _)| kind == SERVICE) => {
                Self::Service
            }
            None => Self::Item,
        }
    }
}

/// The problem without a value or a time, which may be out of date at its end.
fn problem(alert: &Alert, name: &str) -> String {
    match alert.kind {
        AlertKind::Level => format!("{name} is at its limit"),
        AlertKind::Flapping if alert.resource.is_none() => {
            "the same alert keeps returning".to_owned()
        }
        AlertKind::Flapping => format!("{name} keeps crossing its limit"),
        AlertKind::Filling => format!("{name} is filling"),
        AlertKind::Unusual => format!("{name} is unusual"),
        AlertKind::Missing => format!("no {name}"),
        AlertKind::Failed => match Failed::of(alert) {
            Failed::Service => format!("{name} failed"),
            Failed::Item => format!("{name} has a problem"),
            Failed::Warning => format!("{name} needs attention"),
            Failed::List => format!("the {name} is unknown"),
            Failed::SharedName => "two machines use this name".to_owned(),
            Failed::Reaction(reaction) => format!("notifications to {reaction} keep failing"),
            Failed::HubDisk => "the hub's disk is nearly full".to_owned(),
            Failed::HubDatabase => "a database of the hub is damaged".to_owned(),
            Failed::Check => format!("{name} is down"),
            Failed::Certificate => format!("{name} needs renewal"),
            Failed::CutOff => "cut off".to_owned(),
        },
        AlertKind::Silent => "no samples".to_owned(),
        AlertKind::Stopped => "the tracker was stopped".to_owned(),
        AlertKind::Restarted => "restarted".to_owned(),
        AlertKind::Clock => "the clock is wrong".to_owned(),
        AlertKind::Pipeline => "no samples arrive from any host".to_owned(),
    }
}

fn raised(alert: &AlertMessage, details: &AlertDetails, since: &str) -> String {
    let (host, name, at) = (&alert.host, name_of(alert, details), value_of(alert, details));
    let problem = problem(alert, &name);
    match (alert.kind, Failed::of(alert)) {
        (AlertKind::Level, _) if !at.is_empty() => format!("{host}: {name}{at} since {since}"),
        (AlertKind::Flapping, _) if alert.resource.is_none() => {
            format!("{host} keeps raising and clearing the same alert since {since}")
        }
        (AlertKind::Filling, _) => format!("{host}: {name}{at} is filling since {since}"),
        (AlertKind::Unusual, _) => format!("{host}: {name}{at} is unusual since {since}"),
        (AlertKind::Failed, Failed::Service) | (AlertKind::Stopped, _) => {
            format!("{host}: {problem} at {since}")
        }
        // The note says what failed; samples may well arrive at the broker.
        (AlertKind::Pipeline, _) if alert.note.is_some() => {
            format!("no host can be watched since {since}")
        }
        (AlertKind::Failed, Failed::Reaction(_) | Failed::HubDisk | Failed::HubDatabase)
        | (AlertKind::Pipeline, _) => {
            format!("{problem} since {since}")
        }
        (AlertKind::Failed, Failed::Certificate) => problem,
        (AlertKind::Failed, Failed::CutOff) => format!("{host} is cut off since {since}"),
        (AlertKind::Silent, _) => format!("{host} sends no samples since {since}"),
        (AlertKind::Restarted, _) => format!("{host} restarted at {since}"),
        _ => format!("{host}: {problem} since {since}"),
    }
}

fn recovered(alert: &AlertMessage, details: &AlertDetails) -> String {
    let (host, name, at) = (&alert.host, name_of(alert, details), value_of(alert, details));
    match alert.kind {
        AlertKind::Level | AlertKind::Unusual => format!("{host}: {name} is back to normal{at}"),
        AlertKind::Flapping => format!("{host}: {name} is stable again"),
        AlertKind::Filling => format!("{host}: {name}{at} is no longer filling fast"),
        AlertKind::Missing => format!("{host}: {name} is no longer missing"),
        AlertKind::Failed => match Failed::of(alert) {
            Failed::Service => format!("{host}: {name} is no longer failed"),
            Failed::Item => format!("{host}: {name} is back to normal"),
            Failed::Warning => format!("{host}: {name} no longer needs attention"),
            Failed::List => format!("{host}: the {name} is known again"),
            Failed::SharedName => format!("{host}: only one machine uses this name"),
            Failed::Reaction(reaction) => format!("notifications to {reaction} arrive again"),
            Failed::HubDisk => "the hub's disk has room again".to_owned(),
            Failed::HubDatabase => "the hub's database is repaired".to_owned(),
            Failed::Check => format!("{name} is up again"),
            Failed::Certificate => format!("{name} no longer needs renewal"),
            Failed::CutOff => format!("{host} reaches its targets again"),
        },
        AlertKind::Silent => format!("{host} sends samples again"),
        AlertKind::Stopped => format!("{host}: the tracker runs again"),
        AlertKind::Restarted => format!("{host} is up without another restart"),
        AlertKind::Clock => format!("{host}: the clock is right again"),
        AlertKind::Pipeline => alert.note.as_deref().unwrap_or("samples arrive again").to_owned(),
    }
}

/// `CPU`, `disk /var`, `nginx.service`, `memory of container db`.
fn name_of(alert: &Alert, details: &AlertDetails) -> String {
    let resource = alert.resource.as_deref().unwrap_or("the host");
    match resource.split_once(':').filter(|_| alert.host.as_str() == Alert::CHECKS) {
        Some(("certificate", check)) => return format!("the certificate of {check}"),
        Some((_, check)) => return check.to_owned(),
        None if resource == AlertMessage::CUT_OFF => return "its list of checks".to_owned(),
        None => {}
    }
    let name = MetricName::of_resource(resource);
    // The name of an item may have colons.
    if let Some((item, column)) =
        name.item.zip(name.column).filter(|_| alert.kind != AlertKind::Failed)
    {
        // The value says that it is a usage, as it does for a disk.
        return match column.strip_suffix("_used").unwrap_or(column) {
            "used" => format!("{} {item}", name.kind),
            column => format!("{} of {} {item}", column.replace('_', " "), name.kind),
        };
    }
    match (resource.split_once(':').unwrap_or((resource, "")), details.sensor.as_deref()) {
        (("cpu", ""), _) => "CPU".to_owned(),
        (("iowait", ""), _) => "I/O wait".to_owned(),
        (("temperature", ""), Some(label)) => format!("temperature of {label}"),
        ((name, ""), _) | (("figure" | "service" | "event", name), _) => name.to_owned(),
        (("disk_free", mount_point), _) => format!("free space of {mount_point}"),
        (("network", interface), _) => format!("traffic of {interface}"),
        ((kind @ ("inodes" | "temperature"), part), _) => format!("{kind} of {part}"),
        ((kind, part), _) => format!("{kind} {part}"),
    }
}

/// ` at 97 %`, or nothing.
fn value_of(alert: &Alert, details: &AlertDetails) -> String {
    match (details.value, alert.percentage) {
        (Some(value), _) => format!(" at {}", amount(value, details.unit.as_deref().unwrap_or(""))),
        (None, Some(percentage)) => format!(" at {}%", number(percentage, 0)),
        (None, None) => String::new(),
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
    #[expect(clippy::cast_precision_loss, reason = "sizes are below 2^53")]
    let used = |process: &Process| match is_memory {
        true => amount(process.memory_bytes as f64, "B"),
        false => format!("{}%", number(process.cpu_percentage, 0)),
    };
    // A process below half a percent explains nothing.
    let named = details.processes.iter().filter(|one| is_memory || one.cpu_percentage > 0.5);
    causes.extend(named.map(|process| format!("{} {}", process.name, used(process))));
    causes
}

/// `40 s`, `12 min`, `3 h 5 min`, `2 days`.
fn duration(ms: u64) -> String {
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
