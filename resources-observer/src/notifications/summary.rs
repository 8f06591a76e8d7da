//! Writes the daily, weekly or monthly report (`summary`) from the problems of its period and the
//! current state. It does no I/O and reads no clock.

use std::cmp::Reverse;
use std::fmt;

use resources_model::alert_subject::AlertSubject;
use resources_model::alert_text::{duration, recurring_title, title};
use resources_model::calendar::{self, DAY_MS, Days};
use resources_model::contract::{Alert, AlertMessage, Removal};
use resources_model::forecast::DiskForecast;
use resources_model::month::Month;
use resources_model::quantity::counted;
use resources_model::text::plain_line;
use resources_model::uptime::{DigestRow, UptimeDigest};
use resources_model::usual::HOUR_MS;
use resources_model::zone::Zone;
use resources_rules::TimeOfDay;
use serde::{Deserialize, Serialize};

use super::severity::Severity;
use super::triage::Silences;
use crate::engine_event::SummaryInput;

/// The maximum number of problems in a [`Ledger`]. A ledger with more is marked as incomplete.
const MAX_ENTRIES: usize = 500;
/// The most entries under one heading. The others are only counted.
const MAX_LISTED: usize = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Period {
    Daily,
    /// On Mondays.
    Weekly,
    /// On the first day of each month.
    Monthly,
}

/// When a channel gets its summary.
#[derive(Debug, Clone, Copy)]
pub(super) struct Schedule {
    period: Period,
    time_of_day_ms: u64,
}

impl Schedule {
    pub(super) fn new(period: Period, at: Option<&TimeOfDay>) -> Self {
        Self { period, time_of_day_ms: at.map_or(8 * HOUR_MS, TimeOfDay::after_midnight_ms) }
    }

    pub(super) fn next_ms(self, zone: Zone, after_ms: u64) -> u64 {
        let days = match self.period {
            Period::Daily => Days::OfWeek([true; 7]),
            Period::Weekly => Days::OfWeek(std::array::from_fn(|day| day == 0)),
            Period::Monthly => Days::OfMonth(1),
        };
        calendar::times(zone, days, self.time_of_day_ms, after_ms + 1).next().unwrap_or(u64::MAX)
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let day = match self.period {
            Period::Daily => "day",
            Period::Weekly => "Monday",
            Period::Monthly => "first of the month",
        };
        let minutes = self.time_of_day_ms / 60_000;
        write!(f, "a summary each {day} at {:02}:{:02}", minutes / 60, minutes % 60)
    }
}

/// The field `summary` of a notification.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Summary {
    pub(super) title: String,
    pub(super) lines: Vec<String>,
    pub(super) from_ms: u64,
    pub(super) to_ms: u64,
}

/// A summary that still lacks its uptime and its disks, which come from the web server.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Draft {
    /// Has the lines above the uptime.
    pub(super) summary: Summary,
    /// The period of the uptime, and its heading.
    pub(super) period_ms: [u64; 2],
    heading: String,
    lines_below: Vec<String>,
}

impl Draft {
    pub(super) fn finish(mut self, uptime: Option<&UptimeDigest>, input: &SummaryInput) -> Summary {
        let is_watched =
            |row: &&DigestRow| row.host.as_ref().is_none_or(|it| !input.unwatched.contains(it));
        let rows = uptime.iter().flat_map(|it| &it.rows).filter(is_watched);
        let mut entries: Vec<String> = rows.map(uptime_line).collect();
        let omitted = uptime.map_or(0, |it| it.omitted as usize);
        if uptime.is_none() {
            let cause = "the web server is unreachable or cannot read history";
            entries.push(format!("unknown, as are disk forecasts: {cause}"));
        } else if entries.is_empty() && omitted == 0 {
            entries.push("no outages".to_owned());
        }
        add_section(&mut self.summary.lines, &self.heading, &entries, omitted);
        if let Some(UptimeDigest { disks, omitted_disks, .. }) = uptime {
            let entries: Vec<String> = disks.iter().map(|disk| disk_line(disk, input)).collect();
            let (lines, omitted) = (&mut self.summary.lines, *omitted_disks as usize);
            add_section(lines, "Disks that are filling up", &entries, omitted);
        }
        self.summary.lines.extend(self.lines_below);
        self.summary
    }
}

fn disk_line(disk: &DiskForecast, input: &SummaryInput) -> String {
    let DiskForecast { host, mount_point, percentage, full_in, .. } = disk;
    let full = if disk.is_full() { "full".to_owned() } else { format!("full in {full_in}") };
    format!("{mount_point} on {}: {percentage:.0}%, {full}", input.rules.title(host))
}

fn uptime_line(DigestRow { title, total, .. }: &DigestRow) -> String {
    let parts = [
        total.rounded_percent().map(|percent| format!("{percent}%")),
        (total.down_ms > 0).then(|| format!("down for {}", duration(total.down_ms))),
        total.is_incomplete().then(|| format!("unknown for {}", duration(total.unknown_ms))),
    ];
    format!("{title}: {}", parts.into_iter().flatten().collect::<Vec<_>>().join(", "))
}

/// The record of what has happened since a channel's last summary.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Ledger {
    pub(super) since_ms: u64,
    /// How long the observer was down, or received nothing.
    pub(super) unmonitored_ms: u64,
    #[serde(rename = "tallies")]
    problems: Vec<Problem>,
    is_incomplete: bool,
}

/// All *episodes*, or occurrences, of one problem during the period.
#[derive(Debug, Serialize, Deserialize)]
struct Problem {
    /// One of the problem's alerts, reduced to what its title needs.
    alert: AlertMessage,
    episodes: u32,
    /// The total duration of the episodes.
    lasted_ms: u64,
    /// The start and the end of the latest episode.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    latest_ms: Option<[u64; 2]>,
}

impl Problem {
    fn is_of(&self, alert: &AlertMessage) -> bool {
        let known = &self.alert;
        (&known.host, &known.resource, known.kind.slot())
            == (&alert.host, &alert.resource, alert.kind.slot())
    }
}

impl Ledger {
    pub(super) fn new(since_ms: u64) -> Self {
        Self { since_ms, ..Self::default() }
    }

    /// Whether the ledger starts more than a day in the future, because our clock was set back. Its
    /// summary would then not be due for days.
    pub(super) const fn is_from_the_future(&self, now_ms: u64) -> bool {
        self.since_ms > now_ms + DAY_MS
    }

    /// Records the episode whose last message is `end`. An episode that lies within maintenance does
    /// not count.
    pub(super) fn count(&mut self, end: &AlertMessage, silences: &Silences) {
        let ended_ms = end.end_ms().min(end.timestamp_ms);
        // After a pause, a host that is still offline gets a new alert with the same start.
        let latest = self.problems.iter().find(|it| it.is_of(end)).and_then(|it| it.latest_ms);
        let counted = latest.filter(|[since_ms, _]| *since_ms == end.episode_ms());
        let began_ms = counted.map_or(end.episode_ms(), |[_, until_ms]| until_ms);
        let episode = began_ms.min(ended_ms).max(self.since_ms)..ended_ms;
        let Some(whole_ms) = episode.end.checked_sub(episode.start) else { return };
        let maintenance_ms = silences.maintenance_ms(end, episode);
        let lasted_ms = whole_ms - maintenance_ms;
        if AlertSubject::of(end) == AlertSubject::Pipeline {
            self.unmonitored_ms += whole_ms;
        } else if lasted_ms > 0 || maintenance_ms == 0 {
            let mut alert = AlertMessage::from(Alert { details: None, ..end.alert.clone() });
            (alert.item, alert.display_name) = (end.item.clone(), end.display_name.clone());
            let (episodes, latest_ms) =
                (counted.is_none().into(), Some([end.episode_ms(), ended_ms]));
            self.add(Problem { alert, episodes, lasted_ms, latest_ms });
        }
    }

    fn add(&mut self, problem: Problem) {
        if let Some(known) = self.problems.iter_mut().find(|known| known.is_of(&problem.alert)) {
            known.alert.display_name = problem.alert.display_name;
            known.episodes += problem.episodes;
            known.lasted_ms += problem.lasted_ms;
            known.latest_ms = known.latest_ms.max(problem.latest_ms);
        } else if self.problems.len() < MAX_ENTRIES {
            self.problems.push(problem);
        } else {
            self.is_incomplete = true;
        }
    }

    /// Moves the entries of a renamed host to its new name, and drops those of a removed one.
    pub(super) fn apply_removal(&mut self, Removal { host, successor, .. }: &Removal) {
        let problems: Vec<_> = self.problems.extract_if(.., |it| it.alert.host == *host).collect();
        let Some(successor) = successor else { return };
        for mut problem in problems {
            problem.alert.host = successor.clone();
            self.add(problem);
        }
    }

    /// Ends the period, and writes its summary. `open` are the alerts that are still active.
    pub(super) fn close(
        mut self,
        schedule: Schedule,
        zone: &Zone,
        mut open: Vec<AlertMessage>,
        silences: &Silences,
        input: &SummaryInput,
        now_ms: u64,
    ) -> Draft {
        let period_ms = now_ms.saturating_sub(self.since_ms).max(1);
        let dormant: Vec<_> = open.extract_if(.., |it| it.progress().is_dormant()).collect();
        open.sort_by_key(|alert| Reverse((Severity::of(alert), alert.episode_ms())));
        for alert in &mut open {
            alert.timestamp_ms = now_ms;
            self.count(alert, silences);
        }
        // A host may have been given its display name after its alert was raised.
        let past = self.problems.iter_mut().map(|problem| &mut problem.alert);
        for alert in past.chain(&mut open).filter(|it| AlertSubject::of(it).is_of_host()) {
            alert.display_name = input.rules.display_name(&alert.host).cloned();
        }
        let open: Vec<String> = open.into_iter().map(|alert| open_line(alert, now_ms)).collect();
        let recurring = self.recurring(&dormant);
        let period = match schedule.period {
            Period::Daily => "Daily",
            Period::Weekly => "Weekly",
            Period::Monthly => "Monthly",
        };
        let title = match (open.len(), recurring.len()) {
            (0, 0) => "no open problems".to_owned(),
            (open, 0) => counted(open, "open problem"),
            (0, recurring) => counted(recurring, "recurring problem"),
            (open, recurring) => {
                format!("{}, {recurring} recurring", counted(open, "open problem"))
            }
        };
        let title = format!("{period} summary: {title}");

        let monitored = match (input.hosts, input.checks) {
            (0, 0) => String::new(),
            (hosts, 0) => format!(" for {}", counted(hosts, "host")),
            (0, checks) => format!(" for {}", counted(checks, "check")),
            (hosts, checks) => {
                format!(" for {} and {}", counted(hosts, "host"), counted(checks, "check"))
            }
        };
        let mut lines = vec![format!("This covers the last {}{monitored}.", duration(period_ms))];
        if self.unmonitored_ms > 0 {
            lines.push(format!(
                "Alerting was down for {}.",
                duration(self.unmonitored_ms.min(period_ms))
            ));
        }
        lines.extend(
            self.is_incomplete
                .then(|| format!("Only the first {MAX_ENTRIES} problems were counted.")),
        );
        add_section(&mut lines, "Open", &open, 0);
        add_section(&mut lines, "Recurring", &recurring, 0);
        let mut lines_below = Vec::new();
        add_section(&mut lines_below, "Certificates", &certificates(input), 0);
        let month = Month::at(now_ms, zone).previous();
        let (heading, time) = match schedule.period {
            Period::Monthly => (format!("Uptime in {}", month.title()), month.time(zone)),
            Period::Daily | Period::Weekly => ("Uptime".to_owned(), self.since_ms..now_ms),
        };
        let summary = Summary { title, lines, from_ms: self.since_ms, to_ms: now_ms };
        Draft { summary, period_ms: [time.start, time.end], heading, lines_below }
    }

    /// A line for each problem that had several episodes, or whose alert is `dormant`: still open
    /// between two episodes.
    fn recurring(&mut self, dormant: &[AlertMessage]) -> Vec<String> {
        self.problems.sort_by_key(|problem| Reverse((problem.episodes, problem.lasted_ms)));
        let is_recurring = |problem: &&Problem| {
            problem.episodes > 1 || dormant.iter().any(|alert| problem.is_of(alert))
        };
        let line = |problem: &Problem| {
            let episodes = counted(problem.episodes, "episode");
            format!("{} ({episodes})", recurring_title(&problem.alert))
        };
        self.problems.iter().filter(is_recurring).map(line).collect()
    }
}

/// Adds `heading` and the first `entries` to `lines`, unless there are no entries. `omitted`
/// counts further entries that the caller does not have.
fn add_section(lines: &mut Vec<String>, heading: &str, entries: &[String], omitted: usize) {
    if entries.is_empty() && omitted == 0 {
        return;
    }
    lines.push(format!("{heading}:"));
    lines.extend(entries.iter().take(MAX_LISTED).map(|entry| format!("• {}", plain_line(entry))));
    let more = entries.len().saturating_sub(MAX_LISTED).saturating_add(omitted);
    if more > 0 {
        lines.push(format!("• and {more} more"));
    }
}

fn open_line(mut alert: AlertMessage, now_ms: u64) -> String {
    let lasted = duration(now_ms.saturating_sub(alert.episode_ms()));
    alert.progress = None;
    format!("{} ({lasted})", title(&alert))
}

fn certificates(input: &SummaryInput) -> Vec<String> {
    let line = |(check, days): &(Box<str>, f64)| match days {
        2.0.. => (*days, format!("{check}: expires in {} days", days.floor())),
        0.0.. => (*days, format!("{check}: expires in {} h", (days * 24.0).floor())),
        _ => (*days, format!("{check}: expired")),
    };
    let mut lines: Vec<_> = input.certificates.iter().map(line).collect();
    lines.sort_by(|one, other| one.0.total_cmp(&other.0).then_with(|| one.1.cmp(&other.1)));
    lines.into_iter().map(|(_, line)| line).collect()
}
