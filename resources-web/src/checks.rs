//! Computes the current verdict of each check, by joining the results of all locations by the
//! check's name. It does no I/O.
//!
//! Each location sends a *list* of results, with one *item* for each check that it runs. A
//! location's result is its *vote*, and the verdict is the state that the votes agree on.
//!
//! A location is *late* when its next sample is overdue, and then has no vote.
//! `resources_core::checks::agree` decides how many votes make a check down.

mod jobs;
mod results;
mod starts;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::num::NonZeroU16;
use std::sync::Arc;

use resources_model::checks::{
    CauseCode, DISPLAY_NAME, EVERY_MS, Expiry, FAILURES, GROUP, HOLD_MS, Number, Quorums, Reach,
    Registration, TARGET, Verdict, Vote, agree,
};
use resources_model::contract::{DisplayName, Item, ItemState, List};
use resources_model::jobs::PREFIX;

pub(crate) use self::jobs::{ReportedJobs, result_of_run};
pub(crate) use self::results::LatestResults;
pub(crate) use self::starts::VerdictStarts;
use crate::defaults::LOCATION_WAIT_MS;
use crate::fleet::LocationState;
use crate::protocol::{Check, CheckDomain, CheckLocation, UnknownReason};

/// The cause of a failure that has no text.
pub(crate) const NO_CAUSE: &str = "failed";

/// A snapshot of everything that decides the verdicts. It shares the lists with the fleet.
#[derive(Debug, Clone, Default)]
pub(crate) struct Locations {
    /// Sorted by host.
    pub(crate) all: Vec<LocationState>,
    /// The observer's rules for checks, such as how many locations must agree on a failure.
    pub(crate) quorums: Arc<Quorums>,
    pub(crate) jobs: ReportedJobs,
    /// The checks that are paused on the hub. They count only while no location lists them.
    pub(crate) paused: Arc<[Check]>,
    /// Why no result can reach this server, if that is so.
    pub(crate) blocked_reason: Option<&'static str>,
    /// Since when this server has been connected to the broker.
    pub(crate) linked_ms: u64,
    pub(crate) now_ms: u64,
}

impl Locations {
    /// Why `location` has no vote; `None` while it has one.
    pub(crate) fn no_vote_reason<'a>(&self, location: &'a LocationState) -> Option<&'a str> {
        let is_late =
            location.last_sample.is_none_or(|last_sample| last_sample.late_ms <= self.now_ms);
        match location.cached.unknown() {
            _ if self.blocked_reason.is_some() => self.blocked_reason,
            Some(UnknownReason::Silent) => Some("the location is offline"),
            _ if is_late => Some("the location's results are late"),
            Some(UnknownReason::Error) => location.cached.list.error.as_deref(),
            Some(_) => Some("the checker sends no results"),
            None => None,
        }
    }

    /// Until when verdicts wait for the vote of `location`; `None` if they do not wait. They wait
    /// briefly for a location that is late but not offline, because after an outage it may just be
    /// slower to reconnect than the others.
    fn awaited_until_ms(&self, location: &LocationState) -> Option<u64> {
        let late_ms = location.last_sample?.late_ms;
        let is_offline = location.cached.unknown() == Some(UnknownReason::Silent);
        let until_ms = late_ms.max(self.linked_ms).saturating_add(LOCATION_WAIT_MS);
        (!is_offline && (late_ms..until_ms).contains(&self.now_ms)).then_some(until_ms)
    }

    /// The late locations whose votes are still awaited. A check does not count as down while these
    /// votes could change its verdict; the observer applies the same rule to alerts.
    pub(crate) fn awaited(&self) -> impl Iterator<Item = &LocationState> {
        self.all.iter().filter(|location| self.awaited_until_ms(location).is_some())
    }

    /// The next time at which a verdict may change without a message: a location becomes late or is
    /// no longer awaited, or a job's verdict expires.
    pub(crate) fn next_late_ms(&self) -> Option<u64> {
        let late_ms = self.all.iter().filter_map(|location| Some(location.last_sample?.late_ms));
        let awaited_ms = self.all.iter().filter_map(|location| self.awaited_until_ms(location));
        late_ms
            .chain(awaited_ms)
            .chain(self.jobs.ends_ms())
            .filter(|at_ms| *at_ms > self.now_ms)
            .min()
    }

    /// Whether `other` is certain to produce the same checks, so that they need not be computed
    /// again.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.quorums, &other.quorums)
            && Arc::ptr_eq(&self.paused, &other.paused)
            && self.jobs.is_same(self.now_ms, &other.jobs, other.now_ms)
            && self.all.len() == other.all.len()
            && self.all.iter().zip(&other.all).all(|(one, two)| {
                one.host == two.host
                    && Arc::ptr_eq(&one.cached.list, &two.cached.list)
                    && self.no_vote_reason(one) == other.no_vote_reason(two)
                    && self.awaited_until_ms(one) == other.awaited_until_ms(two)
            })
    }

    /// Every check and job, sorted by name, without maintenance and uptime.
    pub(crate) fn checks(&self) -> Vec<Check> {
        let mut checks = self.join(|name| !name.starts_with(PREFIX));
        checks.extend(self.jobs.checks(self.now_ms));
        checks.sort_by(|one, other| one.name.cmp(&other.name));
        checks
    }

    /// One check or job; `None` when no location lists it.
    pub(crate) fn check(&self, name: &str) -> Option<Check> {
        if name.starts_with(PREFIX) {
            return self.jobs.check(name, self.now_ms);
        }
        self.join(|other| other == name).pop()
    }

    /// Whether the check `name` is down, but has no alert yet, because its hold time has not passed
    /// or it has not failed often enough.
    pub(crate) fn is_pending(&self, name: &str) -> bool {
        let check = self.join(|other| other == name).pop();
        let Some(check) = check.filter(|check| check.verdict == Verdict::Down) else {
            return false;
        };
        let voting = self.all.iter().filter(|location| self.no_vote_reason(location).is_none());
        let counted = voting.filter_map(|location| {
            let item = location.cached.list.items.iter().find(|item| &*item.name == name)?;
            // The checker sets the fact `FAILURES` while the check has not yet failed often enough
            // for an alert. Count such a location as up, to see whether the check is down without
            // it.
            let is_pending = item.facts.contains_key(FAILURES);
            Some(if is_pending {
                Vote::Up
            } else {
                Vote::of(item, Reach::of(&location.cached.list))
            })
        });
        // Saturating, because the clock of the location may be ahead.
        let down_ms = check.since_ms.map_or(0, |since_ms| self.now_ms.saturating_sub(since_ms));
        down_ms < self.quorums.hold_ms(name)
            || agree(counted, self.quorums.needed(name)) != Verdict::Down
    }

    /// For each check that a location lists: how long an outage must have lasted to raise an alert.
    pub(crate) fn holds_ms(&self) -> BTreeMap<&str, u64> {
        let mut holds = BTreeMap::new();
        for Item { name, facts, .. } in
            self.all.iter().flat_map(|location| &location.cached.list.items)
        {
            let hold_ms = holds.entry(&**name).or_insert_with(|| self.quorums.hold_ms(name));
            *hold_ms = facts.get(HOLD_MS).and_then(|ms| ms.parse().ok()).unwrap_or(0).max(*hold_ms);
        }
        holds
    }

    fn join(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<Check> {
        let mut by_name: BTreeMap<&str, (Vec<CheckLocation>, Vec<&Item>)> = BTreeMap::new();
        for location in &self.all {
            let (list, no_vote_reason) = (&*location.cached.list, self.no_vote_reason(location));
            let reach = Reach::of(list);
            for item in list.items.iter().filter(|item| is_wanted(&item.name)) {
                let (locations, items) = by_name.entry(&item.name).or_default();
                locations.push(result(location, item, reach, no_vote_reason, &self.quorums));
                items.push(item);
            }
        }
        let mut awaited: BTreeMap<&str, usize> = BTreeMap::new();
        let items = self.awaited().flat_map(|location| &location.cached.list.items);
        for item in items.filter(|item| item.state != Some(ItemState::Failed)) {
            *awaited.entry(&item.name).or_default() += 1;
        }
        let check = |(name, (locations, items)): (&str, (Vec<CheckLocation>, Vec<&Item>))| {
            let awaited = awaited.get(name).copied().unwrap_or_default();
            let fact = |fact: &str| {
                let mut texts = items.iter().filter_map(|item| item.facts.get(fact));
                texts.find(|text| DisplayName::new(text).is_ok()).cloned()
            };
            let seen = items.iter().zip(&locations).filter_map(|(item, location)| {
                Some((Registration::of(item)?, location.vote != Vote::Unknown))
            });
            let latest = Registration::agreed(seen);
            let check = joined(name, locations, awaited, self.quorums.needed(name));
            let every_ms = items.iter().filter_map(|it| it.facts.get(EVERY_MS)?.parse().ok()).min();
            let domain = latest.map(|it| CheckDomain {
                expires_ms: it.expires_ms,
                needs_renewal: it.needs_renewal(self.now_ms),
            });
            Check {
                display_name: fact(DISPLAY_NAME),
                group: fact(GROUP),
                every_ms,
                domain,
                ..check
            }
        };
        let is_unlisted = |it: &&Check| is_wanted(&it.name) && !by_name.contains_key(&*it.name);
        let paused: Vec<_> = self.paused.iter().filter(is_unlisted).cloned().collect();
        by_name.into_iter().map(check).chain(paused).collect()
    }
}

/// The paused checks in one published table of the hub's checks.
pub(crate) fn paused_in(file: &serde_json::Value) -> impl Iterator<Item = Check> {
    let tables = file["check"].as_object().into_iter().flatten();
    tables.filter(|(_, table)| table["enabled"] == false).map(|(name, table)| Check {
        display_name: table["display_name"].as_str().map(Into::into),
        group: table["group"].as_str().map(Into::into),
        is_paused: true,
        ..joined(name, Vec::new(), 0, None)
    })
}

/// The result of one check at one location.
fn result(
    location: &LocationState,
    item: &Item,
    reach: Reach,
    no_vote_reason: Option<&str>,
    quorums: &Quorums,
) -> CheckLocation {
    let list: &List = &location.cached.list;
    let known = no_vote_reason.is_none().then_some(item);
    let number = |number: Number| number.of(list, known?);
    let expiry = known.and_then(|item| Expiry::of(list, item));
    let text = match (&item.text, item.facts.get(FAILURES)) {
        (Some(text), Some(count)) => {
            Some(format!("{text} (failure {count} before an alert)").into())
        }
        (text, _) => text.clone(),
    };
    CheckLocation {
        host: location.host.clone(),
        vote: known.map_or(Vote::Unknown, |item| Vote::of(item, reach)),
        text: no_vote_reason.map(Into::into).or(text),
        cause_code: known.and_then(CauseCode::of),
        command: known.and_then(|item| item.investigate.clone()),
        target: item.facts.get(TARGET).cloned(),
        since_ms: known.and_then(|item| item.since_ms),
        // A result from a script may have no time of its own. Then use the time of the list.
        attempt_ms: known.and_then(|item| {
            let has_result = Vote::of(item, reach) != Vote::Unknown;
            item.read_ms.or(has_result.then_some(location.cached.timestamp_ms))
        }),
        duration_ms: number(Number::Duration),
        loss: number(Number::Loss),
        needs_renewal: expiry.map(|left| quorums.needs_renewal(&item.name, &left)),
        certificate_left: number(Number::CertificateLeft),
        certificate_days: number(Number::CertificateDays),
    }
}

/// Combines the results of all locations. `awaited` is the number of late locations that may still
/// vote that the check is up, and `needed` the number of locations that must agree on a failure, or
/// `None` for a majority.
fn joined(
    name: &str,
    locations: Vec<CheckLocation>,
    awaited: usize,
    needed: Option<NonZeroU16>,
) -> Check {
    let votes = locations.iter().map(|location| location.vote);
    let mut verdict = agree(votes.clone(), needed);
    let mut cause = cause(&locations, verdict, needed);
    let at_best = votes.chain(std::iter::repeat_n(Vote::Up, awaited));
    if verdict == Verdict::Down && agree(at_best, needed) != Verdict::Down {
        verdict = Verdict::Unknown;
        cause =
            cause.map(|cause| format!("{cause}, but results from other locations are late").into());
    }
    Check {
        name: name.into(),
        display_name: None,
        group: None,
        verdict,
        since_ms: since_ms(&locations, verdict, needed),
        cause,
        is_paused: false,
        has_never_passed: false,
        every_ms: None,
        in_maintenance: false,
        places_needed: needed.map(NonZeroU16::get),
        places: as_shown(locations),
        uptime: None,
        results: None,
        domain: None,
        job: None,
    }
}

/// Adjusts the votes for display. The vote `CutOff` means that none of a location's targets
/// responds, which does not prove that the location has lost its network. So a location is shown as
/// cut off only if it reports that it has no connection, or if another location reaches the target.
fn as_shown(mut locations: Vec<CheckLocation>) -> Vec<CheckLocation> {
    let passes = locations.iter().any(|location| location.vote == Vote::Up);
    for location in &mut locations {
        location.vote = match location.vote {
            Vote::CutOff if !passes => Vote::Down,
            Vote::Unknown if location.cause_code == Some(CauseCode::Disconnected) => Vote::CutOff,
            vote => vote,
        };
    }
    locations
}

pub(crate) const fn is_failure(vote: Vote) -> bool {
    matches!(vote, Vote::Down | Vote::CutOff)
}

/// Why a check with this `verdict` is not up.
fn cause(
    locations: &[CheckLocation],
    verdict: Verdict,
    needed: Option<NonZeroU16>,
) -> Option<Box<str>> {
    let failing = locations.iter().filter(|location| is_failure(location.vote));
    let first = failing.min_by_key(|location| (location.vote == Vote::CutOff, location.since_ms));
    let text = |location: &CheckLocation| location.text.clone().unwrap_or_else(|| NO_CAUSE.into());
    match (verdict, first) {
        (Verdict::Up, _) => None,
        (Verdict::Down, _) => first.map(text),
        (_, None) => locations.iter().find_map(|location| location.text.clone()),
        (_, Some(location)) => {
            let needed = needed.map_or(1, NonZeroU16::get);
            Some(
                format!("{}, but fewer than {needed} locations are reporting", text(location))
                    .into(),
            )
        }
    }
}

/// When the current `verdict` began. The agreeing votes are reversed one by one, newest first,
/// until the verdict changes. The vote that changes it is the decisive one, and its time is
/// returned.
fn since_ms(
    locations: &[CheckLocation],
    verdict: Verdict,
    needed: Option<NonZeroU16>,
) -> Option<u64> {
    let (agrees, opposite): (fn(Vote) -> bool, _) = match verdict {
        Verdict::Up => (|vote| vote == Vote::Up, Vote::Down),
        Verdict::Down => (is_failure, Vote::Up),
        _ => return None,
    };
    let mut votes: Vec<Vote> = locations.iter().map(|location| location.vote).collect();
    let mut agreeing: Vec<usize> = (0..locations.len()).filter(|at| agrees(votes[*at])).collect();
    agreeing.sort_by_key(|at| Reverse(locations[*at].since_ms));
    let decisive = agreeing.into_iter().find(|at| {
        votes[*at] = opposite;
        agree(votes.iter().copied(), needed) != verdict
    });
    locations[decisive?].since_ms
}
