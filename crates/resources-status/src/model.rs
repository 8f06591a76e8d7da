//! Builds the model of the status page, which holds everything that visitors may learn: public
//! texts, and numbers. It does no I/O.
//!
//! No type here has a field for the internal name of a host or check, for the cause of an outage,
//! or for the reason of a silence.

mod events;

use resources_model::checks::Verdict;
use resources_model::uptime::{Availability, MonthUptime, Period, PeriodUptime, Times};
use resources_model::zone::Zone;
use serde::Serialize;

use super::file::{Entry, EntrySource, StatusFile, slug};
pub(super) use super::incident::{StatusIncident, StatusNote};
use super::language::Language;
use super::past_settings::{PastPage, ReportMonth};
use super::published::Published;
use crate::defaults::MAIN_PAGE;
pub(super) use events::StatusMaintenance;

/// Whether the results of checks and hosts currently reach the web server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResultFlow {
    /// Nothing is known to interrupt them.
    Arriving,
    /// The broker or the analyzers are down.
    Interrupted,
}

/// What the hub knows about one entry, which is a check or host on the page.
#[derive(Debug, Clone, PartialEq)]
pub struct Observed {
    pub verdict: Verdict,
    pub is_paused: bool,
    /// Whether the entry is down, but still within the hold time of its alert.
    pub is_within_hold: bool,
    /// For an entry of several checks: their combined state, and whether all of them are up.
    pub combined: Option<(Availability, bool)>,
    /// Running and planned maintenance.
    pub maintenance: Vec<MaintenanceWindow>,
    /// The uptime in each period; empty without history.
    pub periods: Vec<PeriodUptime>,
    /// The uptime since the entry's first result. If the entry is younger than the selected period,
    /// the page shows this instead of that period's uptime.
    pub since_first: Option<PeriodUptime>,
    pub months: Vec<MonthUptime>,
    /// The start and the end of each outage that is long enough for an incident. An ongoing outage
    /// has no end.
    pub outages: Vec<(u64, Option<u64>)>,
    /// Whether history could not be read, so that there are at most some months from an earlier read.
    pub is_unread: bool,
}

impl Observed {
    pub const UNKNOWN: Self = Self {
        verdict: Verdict::Unknown,
        is_paused: false,
        is_within_hold: false,
        maintenance: Vec::new(),
        periods: Vec::new(),
        since_first: None,
        combined: None,
        months: Vec::new(),
        outages: Vec::new(),
        is_unread: false,
    };

    /// The current state of an entry of several `checks`, of which `needed` must be up, or all if
    /// there are fewer.
    pub fn combine(checks: Vec<Self>, needed: usize, now_ms: u64) -> Self {
        let states = checks.iter().map(|check| check.availability(now_ms));
        let are_all_up = states.clone().all(|it| it == Availability::Up);
        Self {
            // Here the verdict only shows that there are current results.
            verdict: checks
                .iter()
                .map(|it| it.verdict)
                .find(|it| *it != Verdict::Unknown)
                .unwrap_or(Verdict::Unknown),
            combined: Some((Availability::at_least(needed.min(checks.len()), states), are_all_up)),
            is_paused: checks.iter().all(|check| check.is_paused),
            maintenance: checks.into_iter().flat_map(|check| check.maintenance).collect(),
            ..Self::UNKNOWN
        }
    }

    fn availability(&self, now_ms: u64) -> Availability {
        let is_running = |it: &MaintenanceWindow| (it.from_ms..it.until_ms).contains(&now_ms);
        match (self.combined, self.verdict) {
            (Some((combined, _)), _) => combined,
            _ if self.maintenance.iter().any(is_running) => Availability::Maintenance,
            // A failure within its hold time is not an outage yet, but it is not healthy either.
            _ if self.is_within_hold && self.outages.iter().all(|(_, end)| end.is_some()) => {
                Availability::Unknown
            }
            (_, Verdict::Up) => Availability::Up,
            (_, Verdict::Down) => Availability::Down,
            _ => Availability::Unknown,
        }
    }
}

/// One occurrence of maintenance.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct MaintenanceWindow {
    pub from_ms: u64,
    pub until_ms: u64,
    pub notice: Option<String>,
    /// Whether the maintenance repeats.
    pub repeats: bool,
}

/// The content of the public status page.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StatusPage {
    /// The page's title.
    pub(super) title: String,
    /// The text below the title.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) description: Option<String>,
    /// The logo, as a data URL.
    #[serde(skip)]
    pub(super) logo: Option<String>,
    /// The page's public URL.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) url: Option<String>,
    #[serde(skip)]
    pub(super) zone: Zone,
    #[serde(skip)]
    pub(super) language: Language,
    #[serde(skip)]
    pub(super) feed_id: String,
    /// The percentage of uptime that each entry should reach in the running month.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) target: Option<f64>,
    /// The months that have a report, newest first.
    #[serde(skip)]
    pub(super) months: Vec<ReportMonth>,
    /// When the page was generated.
    pub(super) made_ms: u64,
    /// Whether the hub has current results. Without them, every state is `unknown`.
    #[serde(rename = "has_news")]
    pub(super) has_results: bool,
    /// The worst state among the entries that are not paused. From worst to best, the states are
    /// `down`, `unknown`, `maintenance` and `up`.
    pub(super) state: StatusState,
    /// The checks and hosts that the page shows, in the order of its settings.
    pub(super) entries: Vec<StatusEntry>,
    /// Ongoing and recent incidents, newest first.
    pub(super) incidents: Vec<StatusIncident>,
    /// The incidents that only the monthly reports still list, longest first.
    pub(super) older_incidents: Vec<StatusIncident>,
    /// Ongoing and planned maintenance, earliest first.
    pub(super) maintenance: Vec<StatusMaintenance>,
    /// The operator's notes that belong to no incident, newest first.
    pub(super) announcements: Vec<StatusNote>,
}

/// The state of an entry or of the whole status page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) enum StatusState {
    /// Up.
    Up,
    /// Enough of an entry's checks are up, but not all. For programs, that is up.
    #[serde(rename = "up")]
    #[cfg_attr(feature = "schema", schemars(skip))]
    Degraded,
    /// In maintenance, whether it works or not.
    Maintenance,
    /// There is no current result.
    Unknown,
    /// Down, outside maintenance.
    Down,
}

/// A check or host on the status page.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct StatusEntry {
    /// The public name that the operator chose for the entry.
    pub(super) name: String,
    /// The form of the name that is used in the URLs of the entry's badges.
    pub(super) slug: String,
    /// The group under which the page lists the entry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) group: Option<String>,
    /// The entry's current state.
    pub(super) state: StatusState,
    /// Whether the entry's check is paused, which makes its state unknown.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_paused: bool,
    /// Whether the entry has several checks, and is up although not all of them are.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_degraded: bool,
    /// The uptime in each calendar month of the page's time zone, newest first.
    pub(super) months: Vec<MonthUptime>,
    /// The uptime in each period, shortest period first. Empty if there is no history, or the entry
    /// has no result yet.
    pub(super) uptime: Vec<StatusUptime>,
    #[serde(skip)]
    since_first: Option<StatusUptime>,
    /// Whether the entry is a host, which the page calls offline instead of down.
    #[serde(skip)]
    pub(super) is_host: bool,
    #[serde(skip)]
    pub(super) is_unread: bool,
}

/// The uptime of an entry in one period.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct StatusUptime {
    /// The period that the uptime covers.
    pub(super) period: Period,
    /// How much of the period the entry spent in each state.
    pub(super) total: Times,
    #[serde(skip)]
    pub(super) length_ms: u64,
    /// The start of each bar, and its times in each state.
    #[serde(skip)]
    pub(super) bars: Vec<(u64, Times)>,
}

impl StatusPage {
    #[cfg(test)]
    pub(super) fn new(
        file: &StatusFile,
        observed: &[Observed],
        flow: ResultFlow,
        now_ms: u64,
    ) -> Self {
        Self::build(&mut Published::default(), file, observed, flow, now_ms)
    }

    /// Builds the page, with the incident ids in `published`, and records its incidents there.
    /// `observed` has one element for each entry of `file`.
    pub(super) fn build(
        published: &mut Published,
        file: &StatusFile,
        observed: &[Observed],
        flow: ResultFlow,
        now_ms: u64,
    ) -> Self {
        let both = || file.entries.iter().zip(observed);
        let is_maintained = |one: &Observed| one.availability(now_ms) == Availability::Maintenance;
        let has_results = flow == ResultFlow::Arriving
            && (observed.iter().any(|one| one.verdict != Verdict::Unknown)
                || observed.iter().all(|one| one.is_paused || is_maintained(one)));
        let entry = |(entry, observed): (&Entry, &Observed)| {
            let state = match observed.availability(now_ms) {
                _ if !has_results => StatusState::Unknown,
                Availability::Up if matches!(observed.combined, Some((_, false))) => {
                    StatusState::Degraded
                }
                Availability::Up => StatusState::Up,
                Availability::Down => StatusState::Down,
                Availability::Unknown => StatusState::Unknown,
                Availability::Maintenance => StatusState::Maintenance,
            };
            StatusEntry {
                name: entry.name.clone(),
                slug: entry.slug.clone(),
                group: entry.group.clone(),
                state,
                is_paused: observed.is_paused && !is_maintained(observed),
                is_degraded: state == StatusState::Degraded,
                months: observed.months.clone(),
                uptime: observed.periods.iter().map(StatusUptime::new).collect(),
                since_first: observed.since_first.as_ref().map(StatusUptime::new),
                is_host: matches!(*entry.shown, [EntrySource::Host(_)]),
                is_unread: observed.is_unread,
            }
        };
        let entries: Vec<StatusEntry> = both().map(entry).collect();
        let worst = entries.iter().filter(|it| !it.is_paused).map(|it| it.state).max();
        let named = || both().map(|(entry, observed)| (entry.name.as_str(), observed));
        let (incidents, older_incidents, announcements) =
            events::incidents(named(), file, published, now_ms);
        let urn = match &*file.name {
            MAIN_PAGE => format!("urn:resources:status:{}", slug(&file.title)),
            name => format!("urn:resources:status:p:{name}"),
        };
        Self {
            title: file.title.clone(),
            description: file.description.clone(),
            logo: file.logo.clone(),
            // The links of a private page must keep its secret, so they are always relative.
            url: file.url.clone().filter(|_| !file.is_private),
            feed_id: file.url.clone().unwrap_or(urn),
            language: file.language.clone(),
            target: file.target,
            months: PastPage::of(file).months(now_ms),
            older_incidents,
            zone: file.zone.clone(),
            made_ms: now_ms,
            has_results,
            state: worst.unwrap_or(StatusState::Unknown),
            entries,
            incidents,
            maintenance: events::maintenance(named(), now_ms),
            announcements,
        }
    }

    /// The entries that decide the page's state.
    pub(super) fn monitored(&self) -> impl Iterator<Item = &StatusEntry> {
        self.entries.iter().filter(|entry| !entry.is_paused)
    }

    /// The entries without a group, and then each group in the order of the settings.
    pub(super) fn groups(&self) -> Vec<(Option<&str>, Vec<&StatusEntry>)> {
        let mut groups = vec![(None, Vec::new())];
        for entry in &self.entries {
            match groups.iter_mut().find(|(name, _)| *name == entry.group.as_deref()) {
                Some((_, members)) => members.push(entry),
                None => groups.push((entry.group.as_deref(), vec![entry])),
            }
        }
        groups.retain(|(_, members)| !members.is_empty());
        groups
    }

    /// Returns the page without states and uptime, to be served once this rendering is too old.
    pub(super) fn outdated(mut self) -> Self {
        for entry in &mut self.entries {
            (entry.state, entry.uptime) = (StatusState::Unknown, Vec::new());
            (entry.is_degraded, entry.months) = (false, Vec::new());
        }
        Self { has_results: false, state: StatusState::Unknown, ..self }
    }
}

impl StatusEntry {
    pub(super) fn uptime_of(&self, month: &ReportMonth) -> Option<&MonthUptime> {
        self.months.iter().find(|it| it.from_ms == month.time.start)
    }

    pub(super) fn uptime_in(&self, period: Period) -> Option<&StatusUptime> {
        self.uptime.iter().find(|uptime| uptime.period == period)
    }

    /// The uptime in `period`, or since the entry's first result if that is shorter; `None` before
    /// the first result.
    pub(super) fn recorded_in(&self, period: Period) -> Option<&StatusUptime> {
        let whole = self.uptime_in(period)?;
        match &self.since_first {
            Some(recorded) if recorded.length_ms < whole.length_ms => Some(recorded),
            Some(_) => Some(whole),
            None => whole.total.percent.map(|_| whole),
        }
    }
}

impl StatusUptime {
    fn new(uptime: &PeriodUptime) -> Self {
        let starts = (0..).map(|index| uptime.from_ms + index * uptime.step_ms);
        let bars = starts.zip(uptime.bars.iter().copied()).collect();
        let length_ms = uptime.step_ms * uptime.bars.len() as u64;
        Self { period: uptime.period, total: uptime.total, length_ms, bars }
    }
}

#[cfg(test)]
pub(super) mod tests;
