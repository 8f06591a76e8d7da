//! Builds the model of the status page, which holds everything that visitors may learn: public
//! texts, and numbers. It does no I/O.
//!
//! No type here has a field for the internal name of a host or check, for the cause of an outage,
//! or for the reason of a silence.

mod events;

use resources_model::checks::Verdict;
use resources_model::uptime::{Period, PeriodUptime, Times};
use resources_model::zone::Zone;
use serde::Serialize;

use super::file::{Entry, EntrySource, StatusFile};
pub(super) use super::incident::{StatusIncident, StatusNote};
use super::published::Published;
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
    /// Running and planned maintenance.
    pub maintenance: Vec<MaintenanceWindow>,
    /// The uptime in each period; empty without history.
    pub periods: Vec<PeriodUptime>,
    /// The uptime since the entry's first result. If the entry is younger than the selected period,
    /// the page shows this instead of that period's uptime.
    pub since_first: Option<PeriodUptime>,
    /// The start and the end of each outage that is long enough for an incident. An ongoing outage
    /// has no end.
    pub outages: Vec<(u64, Option<u64>)>,
}

impl Observed {
    pub const UNKNOWN: Self = Self {
        verdict: Verdict::Unknown,
        is_paused: false,
        is_within_hold: false,
        maintenance: Vec::new(),
        periods: Vec::new(),
        since_first: None,
        outages: Vec::new(),
    };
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
    /// The uptime in each period, shortest period first. Empty if there is no history, or the entry
    /// has no result yet.
    pub(super) uptime: Vec<StatusUptime>,
    #[serde(skip)]
    since_first: Option<StatusUptime>,
    /// Whether the entry is a host, which the page calls offline instead of down.
    #[serde(skip)]
    pub(super) is_host: bool,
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
        let has_results =
            observed.iter().any(|one| state_of(one.verdict, flow) != StatusState::Unknown)
                || (flow == ResultFlow::Arriving
                    && observed.iter().all(|one| one.is_paused || is_maintained(one, now_ms)));
        let entry = |(entry, observed): (&Entry, &Observed)| StatusEntry {
            name: entry.name.clone(),
            slug: entry.slug.clone(),
            group: entry.group.clone(),
            state: if has_results && is_maintained(observed, now_ms) {
                StatusState::Maintenance
            } else if observed.is_within_hold
                && observed.outages.iter().all(|(_, end)| end.is_some())
            {
                // The entry is down, but still within its hold time. That is not an outage yet, but
                // it is not healthy either.
                StatusState::Unknown
            } else {
                state_of(observed.verdict, flow)
            },
            is_paused: observed.is_paused && !is_maintained(observed, now_ms),
            uptime: observed.periods.iter().map(StatusUptime::new).collect(),
            since_first: observed.since_first.as_ref().map(StatusUptime::new),
            is_host: matches!(entry.shown, EntrySource::Host(_)),
        };
        let entries: Vec<StatusEntry> = both().map(entry).collect();
        let worst = entries.iter().filter(|it| !it.is_paused).map(|it| it.state).max();
        let named = || both().map(|(entry, observed)| (entry.name.as_str(), observed));
        let (incidents, announcements) = events::incidents(named(), file, published, now_ms);
        Self {
            title: file.title.clone(),
            description: file.description.clone(),
            logo: file.logo.clone(),
            url: file.url.clone(),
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

    /// Returns the page without states and uptime, to be served once this rendering is too old.
    pub(super) fn outdated(mut self) -> Self {
        for entry in &mut self.entries {
            (entry.state, entry.uptime) = (StatusState::Unknown, Vec::new());
        }
        Self { has_results: false, state: StatusState::Unknown, ..self }
    }
}

impl StatusEntry {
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

/// Turns a verdict into a state on the status page, which is Unknown unless results are arriving.
const fn state_of(verdict: Verdict, flow: ResultFlow) -> StatusState {
    match (verdict, flow) {
        (Verdict::Up, ResultFlow::Arriving) => StatusState::Up,
        (Verdict::Down, ResultFlow::Arriving) => StatusState::Down,
        _ => StatusState::Unknown,
    }
}

fn is_maintained(observed: &Observed, now_ms: u64) -> bool {
    observed.maintenance.iter().any(|window| (window.from_ms..window.until_ms).contains(&now_ms))
}

#[cfg(test)]
pub(super) mod tests;
