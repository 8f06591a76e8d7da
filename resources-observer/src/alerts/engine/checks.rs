//! Collects the results of checks from all locations, and joins them by the check's name.
//! `check_alerts` raises the alerts that follow.
//!
//! Each location sends its results as a *list* in its samples. A location's latest result for one
//! check is a *reading*, which gives the location its *vote* on whether the check is down.
//!
//! Results are not stored, as each location sends them again within seconds. The stored state has
//! only the locations, and the checks that have a problem. Times are by the observer's clock.

mod check;
mod location;
mod tally;

use std::collections::{BTreeMap, BTreeSet};

use resources_model::alert_subject::AlertSubject;
use resources_model::checks::{EDITED_MS, Reach, Verdict, Vote};
use resources_model::contract::{
    Alert, AlertMessage, EndReason, HostName, Labels, List, may_omit_problems,
};
use resources_rules::alert_slot::{AlertContext, RaisedAlert, Subject};
use resources_rules::condition::Condition;
use resources_rules::{HostRules, Rules};
use serde::{Deserialize, Serialize};

pub(super) use self::check::{Certificate, Check, Reading, Unlisted, is_failure, labels_of};
use self::location::Delivery;
pub(super) use self::location::{Location, LocationStatus};
pub(super) use self::tally::Tally;
use super::hosts::Hosts;
use super::sample::ReceivedSample;
use super::step::{CHECKS_HOST, Step};
use crate::defaults::{FORGET_AFTER_MS, LOCATION_WAIT_MS, MAX_CHECKS, MAX_LOCATIONS};

/// The subject of the alert that a location is cut off from the network.
pub(super) const CUT_OFF: Subject<'static> = Subject::of(AlertMessage::CUT_OFF);

/// The state of all checks.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Checks {
    #[serde(rename = "places")]
    pub(super) locations: BTreeMap<HostName, Location>,
    #[serde(serialize_with = "only_problems")]
    pub(super) checks: BTreeMap<Box<str>, Check>,
    /// When the first list arrived from any location. The lists of other locations may still have
    /// been on their way then.
    pub(super) first_list_ms: u64,
    /// The names of the checks that fail somewhere or have an alert. No others need to be
    /// evaluated.
    #[serde(skip)]
    pub(super) open: BTreeSet<Box<str>>,
    /// When this process first evaluated checks.
    #[serde(skip)]
    started_ms: u64,
    /// The start and the end of the latest outage from which any location has returned. An outage
    /// here is a time in which the location's lists did not arrive. It starts with the last list
    /// before that time.
    #[serde(skip)]
    last_outage_ms: [u64; 2],
    /// Whether this state has changed since it was stored.
    #[serde(skip)]
    pub(super) changed: bool,
    /// Whether a location or a check was ignored, because there are too many.
    #[serde(skip)]
    pub(super) is_over_capacity: bool,
    /// Whether a list has arrived that must be evaluated once all samples of its message are
    /// recorded.
    #[serde(skip)]
    pub(super) has_unevaluated_list: bool,
    /// The rules for quiet hours and flapping. They are those of `resources.checks`, the reserved
    /// host name under which checks raise their alerts.
    #[serde(skip)]
    pub(super) host_rules: HostRules,
}

fn only_problems<S: serde::Serializer>(
    checks: &BTreeMap<Box<str>, Check>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(checks.iter().filter(|(_, check)| !check.is_idle()))
}

impl Checks {
    pub(super) fn get(&self, name: &str) -> Option<&Check> {
        self.checks.get(name)
    }

    pub(super) fn all(&self) -> impl Iterator<Item = (&str, &Check)> + Clone {
        self.checks.iter().map(|(name, check)| (&**name, check))
    }

    /// Looks up the rule of each check, after a start or a reload.
    pub(super) fn set_rules(&mut self, rules: &Rules) {
        self.host_rules = rules.for_host(&CHECKS_HOST, &Labels::default());
        for (name, check) in &mut self.checks {
            check.rule = rules.for_check(name);
            self.open.insert(name.clone());
        }
    }

    /// Records the results of checks in `sample`, if it has any.
    pub(super) fn record_sample(
        &mut self,
        sample: &ReceivedSample<'_>,
        hosts: &Hosts,
        step: &Step<'_>,
    ) {
        let name = &sample.analysis.host;
        if let Some(list) = sample.lists.iter().find(|list| &*list.kind == List::CHECKS)
            && let Some(host) = hosts.get(name).filter(|host| !host.is_removed())
        {
            let delivery = Delivery {
                sampled_ms: sample.analysis.timestamp_ms,
                waited_ms: sample.age_ms,
                slack_ms: host.list_slack_ms(),
                listening_since_ms: step.fleet.listening_since_ms,
                now_ms: step.now_ms,
            };
            self.record_arrival(name, list, delivery);
            if list.error.is_none() || list.ended {
                self.record_results(name, list, delivery, step.rules);
            }
            self.has_unevaluated_list = true;
        }
    }

    /// Records that the location `host` has sent a list. A new location is added if there is space.
    fn record_arrival(&mut self, host: &HostName, list: &List, delivery: Delivery) {
        let now_ms = delivery.now_ms;
        if !self.locations.contains_key(host) {
            if list.ended || self.locations.len() >= MAX_LOCATIONS {
                self.is_over_capacity |= !list.ended;
                return;
            }
            if self.first_list_ms == 0 {
                self.first_list_ms = now_ms;
            }
            self.changed = true;
        }
        let resumed_ms = self.started_ms.max(delivery.listening_since_ms);
        let location = self.locations.entry(host.clone()).or_default();
        let (before, last_ms) = (location.stored_times(), location.received_ms);
        if location.record(list, delivery, resumed_ms) {
            self.last_outage_ms = [last_ms, now_ms];
        }
        self.changed |= location.stored_times() != before;
    }

    /// Gives each check in `list` the result of the location `host`, and removes that location's
    /// vote from the checks that it no longer lists.
    fn record_results(&mut self, host: &HostName, list: &List, delivery: Delivery, rules: &Rules) {
        let Some(location) = self.locations.get_mut(host) else { return };
        let (reach, mut known, mut listed) = (Reach::of(list), 0, 0);
        let items = if list.ended { &[] } else { &*list.items };
        for item in items {
            if !self.checks.contains_key(&item.name) {
                if self.checks.len() >= MAX_CHECKS {
                    self.is_over_capacity = true;
                    continue;
                }
                let new = Check::new(rules.for_check(&item.name), delivery.now_ms);
                self.checks.insert(item.name.clone(), new);
            }
            let Some(check) = self.checks.get_mut(&item.name) else { continue };
            let is_known = check.record(host, Reading::new(list, item, reach, location, delivery));
            check.update_display_name_and_group();
            let edited_ms = item.facts.get(EDITED_MS).and_then(|ms| ms.parse().ok());
            check.edited_ms = check.edited_ms.max(edited_ms.unwrap_or(0));
            self.changed |= !is_known && !check.is_idle();
            (known, listed) = (known + usize::from(is_known), listed + 1);
            if !self.open.contains(&item.name) && check.needs_evaluation(delivery.now_ms) {
                self.open.insert(item.name.clone());
            }
        }
        location.may_omit_failures = may_omit_problems(list);
        let lacks_some = location.listed != Some(known);
        (location.listed, location.reach) = (list.is_whole().then_some(listed), Some(reach));
        if lacks_some && (list.is_whole() || list.ended) {
            let lists = location.lists;
            for (name, check) in &mut self.checks {
                if check.readings.get(host).is_some_and(|reading| reading.list != lists) {
                    check.unlisted =
                        list.paused.as_ref().map(|paused| match paused.contains(name) {
                            true => Unlisted::Paused,
                            false => Unlisted::Removed,
                        });
                }
            }
            self.drop_readings(host, |reading| reading.list != lists);
        }
    }

    /// Decides which locations have a vote, and forgets those that no longer run checks.
    pub(super) fn review_locations(&mut self, hosts: &Hosts, step: &mut Step<'_>) {
        let (fleet, now_ms) = (&*step.fleet, step.now_ms);
        if self.started_ms == 0 {
            self.started_ms = now_ms;
        }
        // `resumed_ms` is since when the observer has been able to receive lists. While it can
        // receive nothing, a missing list is not the location's fault. The time is then put into
        // the future, so that all locations count as `Awaited` instead of `Absent`.
        let resumed_ms = if fleet.link_down_ms.is_some() || fleet.pipeline.is_raised() {
            now_ms + 1
        } else {
            self.started_ms.max(fleet.listening_since_ms)
        };
        let mut gone = Vec::new();
        for (name, location) in &mut self.locations {
            let host = hosts.get(name);
            let absent_ms = host.and_then(|host| host.absent_since_ms());
            location.review(absent_ms, resumed_ms, self.last_outage_ms, now_ms);
            let stale_ms =
                location.received_ms.max(resumed_ms).saturating_add(location.stale_after_ms);
            let is_old = fleet.steady.cap(now_ms).saturating_sub(stale_ms) >= FORGET_AFTER_MS;
            if location.has_ended || host.is_none() || (is_old && absent_ms.is_none()) {
                gone.push(name.clone());
            }
        }
        for host in &gone {
            self.remove_location(EndReason::Gone, &mut step.context(host));
        }
    }

    /// Counts the votes on `check`, and the locations whose vote is *awaited*: still missing, but
    /// expected soon.
    pub(super) fn tally<'a>(&self, check: &'a Check, now_ms: u64) -> Tally<'a> {
        let is_new = now_ms < check.new_since_ms + LOCATION_WAIT_MS;
        let mut tally = Tally { check, votes: Vec::new(), awaited: 0 };
        let listing = check.readings.keys().filter_map(|name| self.locations.get(name));
        let reporting = listing.filter(|location| location.status == LocationStatus::Reporting);
        let all_reported_ms =
            reporting.map(|location| location.received_ms).min().unwrap_or(u64::MAX);
        for (name, location) in &self.locations {
            let is_awaited = match (location.status, check.readings.get_key_value(name)) {
                // An absent location is still awaited until every reporting location has sent a
                // list since the absent one lost its vote. Until then, the others may have been
                // lost too, without that being noticed yet.
                (LocationStatus::Absent, reading) => {
                    reading.is_some() && location.lost_ms >= all_reported_ms
                }
                // The location does not list this check. It is still awaited if the check is new,
                // as it may be about to get the check too, or if it has sent no list yet.
                (_, None) => is_new || location.lists == 0,
                (LocationStatus::Awaited, Some(_)) => true,
                (LocationStatus::Reporting, Some((_, reading)))
                    if reading.list != location.lists =>
                {
                    location.may_omit_failures && reading.vote.is_some_and(is_failure)
                }
                (LocationStatus::Reporting, Some((name, reading))) => {
                    let old = reading.old_failure.filter(|_| !reading.is_awaited(now_ms));
                    tally.votes.extend(reading.vote.or(old).map(|vote| (name, reading, vote)));
                    reading.is_awaited(now_ms)
                }
            };
            tally.awaited += usize::from(is_awaited);
        }
        // An engine that starts without a state does not know yet how many locations there are. So
        // it assumes the maximum, until all have had time to send a list.
        if check.new_since_ms > 0 && now_ms < self.first_list_ms + LOCATION_WAIT_MS {
            tally.awaited = MAX_LOCATIONS;
        }
        tally
    }

    /// Whether an alert says that `check` fails: its own alert, or the cut-off alerts of all
    /// locations that vote on it.
    pub(super) fn has_alert(&self, check: &Check, now_ms: u64) -> bool {
        check.down.alert.is_raised()
            || check.readings.keys().any(|location| self.is_cut_off(location)) && {
                let votes = self.tally(check, now_ms).votes;
                !votes.is_empty() && votes.iter().all(|(location, ..)| self.is_cut_off(location))
            }
    }

    /// Whether `check` was seen working after `time_ms`: the results since then are enough to show
    /// that it is not down.
    pub(super) fn is_seen(&self, check: &Check, time_ms: u64, now_ms: u64) -> bool {
        let tally = self.tally(check, now_ms).without(|reading, _| reading.read_ms <= time_ms);
        match tally.verdict_with(Vote::Down) {
            Verdict::Up => true,
            Verdict::Down => false,
            _ => tally.awaited == 0,
        }
    }

    /// Removes the vote of the location `host` from each check whose reading `is_gone`.
    fn drop_readings(&mut self, host: &HostName, is_gone: impl Fn(&Reading) -> bool) {
        for (name, check) in &mut self.checks {
            if check.readings.get(host).is_some_and(&is_gone) {
                check.readings.remove(host);
                self.changed |= !check.is_idle();
                self.open.insert(name.clone());
            }
        }
    }

    /// Forgets the location `context.host`, and clears its alert.
    pub(super) fn remove_location(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        if let Some(mut location) = self.locations.remove(context.host) {
            location.cut_off.end(CUT_OFF, reason, context);
            self.drop_readings(context.host, |_| true);
            self.changed = true;
        }
    }

    /// Moves the votes and the alert of the location `former` to its new name, `context.host`.
    pub(super) fn rename_location(&mut self, former: &HostName, context: &mut AlertContext<'_>) {
        let Some(location) = self.locations.remove(former) else { return };
        self.changed = true;
        if let Some(current) = self.locations.get_mut(context.host) {
            current.cut_off.inherit(location.cut_off, CUT_OFF, context);
            return self.drop_readings(former, |_| true);
        }
        self.locations.insert(context.host.clone(), location);
        for check in self.checks.values_mut() {
            let reading = check.readings.remove(former);
            check.readings.extend(reading.map(|reading| (context.host.clone(), reading)));
        }
    }

    /// See [`Condition::forget_outdated`].
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str, u64) -> bool) {
        self.conditions_mut().for_each(|condition| _ = condition.forget_outdated(has_changed));
        self.changed = true;
    }

    /// Whether the location `host` has a cut-off alert.
    pub(super) fn is_cut_off(&self, host: &HostName) -> bool {
        self.locations.get(host).is_some_and(|location| location.cut_off.alert.is_raised())
    }

    /// Adopts an `alert` about a check, a certificate, a domain or a location.
    pub(super) fn adopt(&mut self, alert: &Alert, raised: RaisedAlert, rules: &Rules, now_ms: u64) {
        let resource = alert.resource.as_deref().unwrap_or_default();
        self.changed = true;
        if resource == AlertMessage::CUT_OFF {
            return self.locations.entry(alert.host.clone()).or_default().cut_off.adopt(raised);
        }
        let subject = AlertSubject::of(alert);
        let Some(name) = subject.check() else { return };
        let new = || Check::new(rules.for_check(name), now_ms);
        let check = self.checks.entry(name.into()).or_insert_with(new);
        check.adopted_ms = Some(now_ms);
        match subject {
            AlertSubject::Certificate(_) => check.certificate.adopt(raised),
            AlertSubject::Domain(_) => check.domain.adopt(raised),
            _ => check.down.adopt(raised),
        }
        self.open.insert(name.into());
    }

    fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        let checks = self
            .checks
            .values_mut()
            .flat_map(|it| [&mut it.down, &mut it.certificate, &mut it.domain]);
        checks.chain(self.locations.values_mut().map(|location| &mut location.cut_off))
    }

    /// Keeps a downtime of the observer from counting towards any hold time.
    pub(super) fn resume(&mut self, downtime_ms: u64, now_ms: u64) {
        for condition in self.conditions_mut() {
            condition.mark_unknown(now_ms.saturating_sub(downtime_ms));
        }
    }

    /// Handles the observer's clock being set back by `by_ms`, to `now_ms`. All locations are then
    /// awaited again, as after a start.
    pub(super) fn handle_clock_set_back(&mut self, by_ms: u64, now_ms: u64) {
        for condition in self.conditions_mut() {
            condition.shift(-by_ms.cast_signed());
            condition.clamp_times(now_ms);
            condition.alert.handle_clock_set_back(now_ms);
        }
        self.locations.values_mut().for_each(|location| location.handle_clock_set_back(by_ms));
        self.checks.values_mut().for_each(|check| check.handle_clock_set_back(now_ms));
        self.first_list_ms = self.first_list_ms.min(now_ms);
        (self.started_ms, self.last_outage_ms) = (now_ms, [0; 2]);
        self.changed |= !self.locations.is_empty();
    }
}
