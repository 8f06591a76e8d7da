//! Joins the lists of checks of all places by name.
//!
//! Results are not stored, as each place sends them again within seconds. Only the places, and the checks
//! that have a problem, are. Times are by our clock.

mod check;
mod cut_off;
mod judge;
pub(super) mod notes;
mod place;

use std::collections::{BTreeMap, BTreeSet};

use resources_core::checks::Reach;
use resources_core::contract::{Alert, AlertMessage, Analysis, EndReason, HostName, List};
use resources_rules::Rules;
use resources_rules::alert_slot::{Context, RaisedAlert};
use resources_rules::condition::Condition;
use serde::{Deserialize, Serialize};

use self::check::{Check, Reading};
use self::place::{Delivery, Place};
use super::Engine;
use super::sending::Sending;
use crate::defaults::{MAX_CHECKS, MAX_PLACES};

/// The state of all checks.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Checks {
    places: BTreeMap<HostName, Place>,
    #[serde(serialize_with = "only_problems")]
    checks: BTreeMap<Box<str>, Check>,
    /// When the first list came. Further places may have been on their way then.
    first_list_ms: u64,
    /// The checks that fail somewhere, or have a problem. No others are judged.
    #[serde(skip)]
    open: BTreeSet<Box<str>>,
    /// When this process began to judge.
    #[serde(skip)]
    started_ms: u64,
    /// When the place that returned last had sent its list before, and when it returned.
    #[serde(skip)]
    last_outage_ms: [u64; 2],
    /// Whether it changed since it was stored.
    #[serde(skip)]
    pub(super) changed: bool,
    /// Whether a place or a check found no room.
    #[serde(skip)]
    is_crowded: bool,
    /// Whether a list came that is not judged yet.
    #[serde(skip)]
    has_news: bool,
}

fn only_problems<S: serde::Serializer>(
    checks: &BTreeMap<Box<str>, Check>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(checks.iter().filter(|(_, check)| !check.is_idle()))
}

impl Engine {
    /// Judges the list of checks among the `lists` of the newest sample of a host.
    pub(super) fn judge_list_of_checks(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        sending: Sending,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let name = &analysis.host;
        if let Some(list) = lists.iter().find(|list| &*list.kind == List::CHECKS)
            && let Some(host) = self.hosts.get(name).filter(|host| !host.is_removed())
        {
            let delivery = Delivery {
                sampled_ms: analysis.timestamp_ms,
                waited_ms: sending.age_ms,
                slack_ms: host.list_slack_ms(),
                listening_since_ms: self.fleet.listening_since_ms,
                now_ms,
            };
            self.checks.take(name, list, delivery, &self.rules);
            self.checks.has_news = true;
        }
        // A later sample of the same message may say that the failure is over.
        if !sending.is_earlier && std::mem::take(&mut self.checks.has_news) {
            let first = alerts.len();
            self.judge_checks(Some(name), now_ms, alerts);
            self.list_dependents(&mut alerts[first..], now_ms);
        }
    }

    /// The state of checks, if it changed since [`stored`](Self::stored) was called.
    pub(in crate::alerts) fn stored_checks(&self) -> Option<&Checks> {
        Some(&self.checks).filter(|checks| checks.changed)
    }

    /// Takes the state of checks from the store.
    pub(in crate::alerts) fn restore_checks(&mut self, checks: Checks) {
        self.checks = checks;
        self.checks.set_rules(&self.rules);
    }

    /// Whether a place or a check found no room since the last call.
    pub(in crate::alerts) fn take_crowded(&mut self) -> bool {
        std::mem::take(&mut self.checks.is_crowded)
    }
}

impl Checks {
    pub(super) fn get(&self, name: &str) -> Option<&Check> {
        self.checks.get(name)
    }

    pub(super) fn all(&self) -> impl Iterator<Item = (&str, &Check)> + Clone {
        self.checks.iter().map(|(name, check)| (&**name, check))
    }

    /// Looks up the rules again, after a start or a change.
    pub(super) fn set_rules(&mut self, rules: &Rules) {
        for (name, check) in &mut self.checks {
            check.rule = rules.for_check(name);
            self.open.insert(name.clone());
        }
    }

    /// Takes the newest list of the place `host`.
    fn take(&mut self, host: &HostName, list: &List, delivery: Delivery, rules: &Rules) {
        let now_ms = delivery.now_ms;
        if !self.places.contains_key(host) {
            if list.ended || self.places.len() >= MAX_PLACES {
                self.is_crowded |= !list.ended;
                return;
            }
            if self.first_list_ms == 0 {
                self.first_list_ms = now_ms;
            }
            self.changed = true;
        }
        let resumed_ms = self.started_ms.max(delivery.listening_since_ms);
        let place = self.places.entry(host.clone()).or_default();
        let (before, last_ms) = (place.stored_times(), place.received_ms);
        if place.take(list, delivery, resumed_ms) {
            self.last_outage_ms = [last_ms, now_ms];
        }
        self.changed |= place.stored_times() != before;
        if list.error.is_some() && !list.ended {
            return;
        }
        let (reach, mut known, mut listed) = (Reach::of(list), 0, 0);
        let items = if list.ended { &[] } else { &*list.items };
        for item in items {
            if !self.checks.contains_key(&item.name) {
                if self.checks.len() >= MAX_CHECKS {
                    self.is_crowded = true;
                    continue;
                }
                let new = Check::new(rules.for_check(&item.name), now_ms);
                self.checks.insert(item.name.clone(), new);
            }
            let Some(check) = self.checks.get_mut(&item.name) else { continue };
            let is_known = check.take(host, Reading::new(list, item, reach, place, delivery));
            check.update_display_name();
            self.changed |= !is_known && !check.is_idle();
            (known, listed) = (known + usize::from(is_known), listed + 1);
            if !self.open.contains(&item.name) && check.needs_judging() {
                self.open.insert(item.name.clone());
            }
        }
        let lacks_some = place.listed != Some(known);
        (place.listed, place.reach) = (list.is_whole().then_some(listed), Some(reach));
        if lacks_some && (list.is_whole() || list.ended) {
            let lists = place.lists;
            self.drop_readings(host, |reading| reading.list != lists);
        }
    }

    /// Checks that `host` no longer lists lose its vote.
    fn drop_readings(&mut self, host: &HostName, is_gone: impl Fn(&Reading) -> bool) {
        for (name, check) in &mut self.checks {
            if check.readings.get(host).is_some_and(&is_gone) {
                check.readings.remove(host);
                self.changed |= !check.is_idle();
                self.open.insert(name.clone());
            }
        }
    }

    /// Forgets the place of `context`, and clears its alert.
    pub(super) fn remove_place(&mut self, reason: EndReason, context: &mut Context<'_>) {
        if let Some(mut place) = self.places.remove(context.host) {
            place.cut_off.end(cut_off::SUBJECT, reason, context);
            self.drop_readings(context.host, |_| true);
            self.changed = true;
        }
    }

    /// Gives the votes and the alert of the location `former` to its new name, that of `context`.
    pub(super) fn rename_location(&mut self, former: &HostName, context: &mut Context<'_>) {
        let Some(location) = self.places.remove(former) else { return };
        self.changed = true;
        if let Some(own) = self.places.get_mut(context.host) {
            own.cut_off.inherit(location.cut_off, cut_off::SUBJECT, context);
            return self.drop_readings(former, |_| true);
        }
        self.places.insert(context.host.clone(), location);
        for check in self.checks.values_mut() {
            let reading = check.readings.remove(former);
            check.readings.extend(reading.map(|reading| (context.host.clone(), reading)));
        }
    }

    /// See [`Condition::forget_outdated`].
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str) -> bool) {
        self.conditions_mut().for_each(|condition| _ = condition.forget_outdated(has_changed));
        self.changed = true;
    }

    /// Whether `host` has the alert that it is cut off.
    pub(super) fn is_cut_off(&self, host: &HostName) -> bool {
        self.places.get(host).is_some_and(|place| place.cut_off.alert.is_raised())
    }

    /// Takes over `alert` about a check, a certificate or a place, which an earlier engine raised.
    pub(super) fn adopt(&mut self, alert: &Alert, raised: RaisedAlert, rules: &Rules, now_ms: u64) {
        let resource = alert.resource.as_deref().unwrap_or_default();
        self.changed = true;
        if resource == AlertMessage::CUT_OFF {
            return self.places.entry(alert.host.clone()).or_default().cut_off.adopt(raised);
        }
        let certificate = resource.strip_prefix(AlertMessage::CERTIFICATE);
        let Some(name) = certificate.or(resource.strip_prefix(AlertMessage::CHECK)) else { return };
        let new = || Check::new(rules.for_check(name), now_ms);
        let check = self.checks.entry(name.into()).or_insert_with(new);
        check.adopted_ms = Some(now_ms);
        if certificate.is_some() { &mut check.certificate } else { &mut check.down }.adopt(raised);
        self.open.insert(name.into());
    }

    fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        let checks = self.checks.values_mut().flat_map(|it| [&mut it.down, &mut it.certificate]);
        checks.chain(self.places.values_mut().map(|place| &mut place.cut_off))
    }

    /// This program was away for `away_ms`. That time counts for no hold.
    pub(super) fn resume(&mut self, away_ms: u64, now_ms: u64) {
        for condition in self.conditions_mut() {
            condition.judge_unknown(now_ms.saturating_sub(away_ms));
        }
    }

    /// Our clock was set back by `by_ms`, to `now_ms`. All places are heard again, as after a start.
    pub(super) fn clock_set_back(&mut self, by_ms: u64, now_ms: u64) {
        for condition in self.conditions_mut() {
            condition.shift(-by_ms.cast_signed());
            condition.timing_set_back(now_ms);
            condition.alert.clock_set_back(now_ms);
        }
        self.places.values_mut().for_each(|place| place.clock_set_back(by_ms));
        self.checks.values_mut().for_each(|check| check.clock_set_back(now_ms));
        self.first_list_ms = self.first_list_ms.min(now_ms);
        (self.started_ms, self.last_outage_ms) = (now_ms, [0; 2]);
        self.changed |= !self.places.is_empty();
    }
}
