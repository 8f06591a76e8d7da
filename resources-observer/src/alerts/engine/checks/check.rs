//! The state of one check: the latest result from each location, and its alerts.
//!
//! A location sends the results of all its checks as one *list*, with one item for each check. The
//! result counts as the location's *vote* on whether the check is down.

use std::collections::BTreeMap;

use resources_model::checks::{
    DISPLAY_NAME, Expiry, FAILURES, GROUP, HOLD_MS, Reach, Registration, TARGET, Vote,
    group_labels, is_disconnected,
};
use resources_model::contract::{DisplayName, HostName, Item, Labels, List};
use resources_rules::CheckRule;
use resources_rules::condition::{Condition, is_default};
use serde::{Deserialize, Serialize};

use super::location::{Delivery, Location};
use crate::defaults::{CHECK_RESULT_WAIT_MS, SECOND_MS};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Check {
    #[serde(skip_serializing_if = "Condition::is_idle")]
    pub(crate) down: Condition,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    pub(crate) certificate: Condition,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    pub(crate) domain: Condition,
    /// The latest result from each location that lists the check. Only the names of the locations
    /// are stored.
    #[serde(rename = "places")]
    pub(crate) readings: BTreeMap<HostName, Reading>,
    /// The display name from the first location that sets one. It outlasts the readings, for the
    /// alert's last message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) display_name: Option<DisplayName>,
    /// Its group, in the same way.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) group: Option<DisplayName>,
    /// When its alert was taken over from an earlier process. `None` once a location lists the
    /// check.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) adopted_ms: Option<u64>,
    /// When its settings last changed at any location, by that location's clock.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) edited_ms: u64,
    /// Why a location has stopped listing the check, if it has said so.
    #[serde(skip)]
    pub(crate) unlisted: Option<Unlisted>,
    /// When the check first appeared, or 0 once it has passed somewhere.
    #[serde(skip)]
    pub(crate) new_since_ms: u64,
    #[serde(skip)]
    pub(crate) rule: CheckRule,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unlisted {
    Paused,
    Removed,
}

/// The result of a check in the newest list of one location. Times are by the observer's clock.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Reading {
    /// The sequence number of the list that had this result, counted for each location. It is 0 for
    /// a reading that was restored from the stored state.
    #[serde(skip)]
    pub(crate) list: u64,
    /// `None` while the location has no result yet, or none since its return from an outage.
    #[serde(skip)]
    pub(crate) vote: Option<Vote>,
    /// A failure from before the location returned from an outage. It counts if no newer result
    /// arrives in time, as with a check that runs rarely.
    #[serde(skip)]
    pub(crate) old_failure: Option<Vote>,
    /// Whether the check could not run twice in a row because the location had no network
    /// connection. It is false if the latest attempt was made before the location returned from an
    /// outage.
    #[serde(skip)]
    pub(crate) is_disconnected: bool,
    /// Until when a missing vote is awaited.
    #[serde(skip)]
    awaited_until_ms: u64,
    /// Since when the location has voted this way. It is 0 if the check passes and the result does
    /// not say since when.
    #[serde(skip)]
    pub(crate) since_ms: u64,
    /// When the check last ran.
    #[serde(skip)]
    pub(crate) read_ms: u64,
    /// The time between its last two results.
    #[serde(skip)]
    pub(crate) period_ms: u64,
    #[serde(skip)]
    pub(crate) cause: Option<Box<str>>,
    /// The scheme, host and port at which the check fails.
    #[serde(skip)]
    pub(crate) target: Option<Box<str>>,
    /// Whether the check has failed fewer times in a row than the check's `failures` setting
    /// requires.
    #[serde(skip)]
    pub(crate) is_pending: bool,
    /// Roughly how long the required number of failures takes.
    #[serde(skip)]
    hold_ms: u64,
    #[serde(skip)]
    display_name: Option<DisplayName>,
    #[serde(skip)]
    group: Option<DisplayName>,
    /// The last certificate that the location saw. It is kept until the check passes without one.
    #[serde(skip)]
    pub(crate) certificate: Option<Certificate>,
    /// Set for a domain check.
    #[serde(skip)]
    pub(crate) registration: Option<Registration>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Certificate {
    /// How much of its lifetime is left.
    pub(crate) left: Expiry,
    /// Whether the newest result includes the certificate.
    pub(crate) is_current: bool,
}

impl Reading {
    pub(crate) fn new(
        list: &List,
        item: &Item,
        reach: Reach,
        location: &Location,
        by: Delivery,
    ) -> Self {
        let (vote, read_ms) = (Vote::of(item, reach), item.read_ms.unwrap_or(by.sampled_ms));
        // Whether the result does not count yet, because the location still has to send a first
        // result, or a newer one.
        let is_owed = match vote {
            _ if is_disconnected(item) => {
                read_ms < location.returned_ms || item.since_ms == Some(read_ms)
            }
            Vote::Unknown => item.read_ms.is_none(),
            _ => is_failure(vote) && read_ms < location.returned_ms,
        };
        let our_time = |its_ms| location.our_time(its_ms).min(by.now_ms);
        Self {
            list: location.lists,
            vote: (!is_owed).then_some(vote),
            old_failure: (is_owed && is_failure(vote)).then_some(vote),
            is_disconnected: is_disconnected(item) && !is_owed,
            awaited_until_ms: by.now_ms + CHECK_RESULT_WAIT_MS,
            since_ms: item.since_ms.or(is_failure(vote).then_some(read_ms)).map_or(0, our_time),
            read_ms: our_time(read_ms),
            period_ms: 0,
            cause: item.text.clone().filter(|_| is_failure(vote)),
            target: item.facts.get(TARGET).filter(|_| is_failure(vote)).cloned(),
            is_pending: item.facts.contains_key(FAILURES),
            hold_ms: item.facts.get(HOLD_MS).and_then(|ms| ms.parse().ok()).unwrap_or(0),
            display_name: item.facts.get(DISPLAY_NAME).and_then(|name| name.parse().ok()),
            group: item.facts.get(GROUP).and_then(|name| name.parse().ok()),
            certificate: Expiry::of(list, item).map(|left| Certificate { left, is_current: true }),
            registration: Registration::of(item),
        }
    }

    pub(crate) const fn is_awaited(&self, now_ms: u64) -> bool {
        self.vote.is_none() && now_ms < self.awaited_until_ms
    }
}

/// The `labels` of the alerts about a check or a job in `group`.
pub(crate) fn labels_of(group: Option<&DisplayName>) -> Option<Box<Labels>> {
    group.map(|group| group_labels(Some(group.as_str())).into())
}

pub(crate) const fn is_failure(vote: Vote) -> bool {
    matches!(vote, Vote::Down | Vote::CutOff)
}

impl Check {
    pub(crate) fn new(rule: CheckRule, now_ms: u64) -> Self {
        Self { rule, new_since_ms: now_ms, ..Self::default() }
    }

    /// Records the `reading` of `location`. Returns whether that location has listed the check
    /// before.
    pub(crate) fn record(&mut self, location: &HostName, mut reading: Reading) -> bool {
        (self.adopted_ms, self.unlisted) = (None, None);
        if reading.vote == Some(Vote::Up) && self.is_idle() {
            self.new_since_ms = 0;
        }
        let Some(known) = self.readings.get_mut(location) else {
            self.readings.insert(location.clone(), reading);
            return false;
        };
        if known.list > 0 && known.vote.is_none() {
            reading.awaited_until_ms = known.awaited_until_ms;
        }
        // Each list repeats the last result until the check runs again. Its `read_ms` still varies
        // a little, as it is converted with an estimated clock offset. So a difference of under a
        // second is not a new result.
        reading.period_ms = match reading.read_ms.saturating_sub(known.read_ms) {
            period_ms @ SECOND_MS.. if known.list > 0 => period_ms,
            _ => known.period_ms,
        };
        if reading.certificate.is_none() && reading.vote != Some(Vote::Up) {
            reading.certificate =
                known.certificate.map(|it| Certificate { is_current: false, ..it });
        }
        *known = reading;
        true
    }

    pub(crate) fn update_display_name_and_group(&mut self) {
        self.display_name = self.readings.values().find_map(|it| it.display_name.clone());
        let group = self.readings.values().find_map(|it| it.group.clone());
        if group != self.group {
            self.group = group;
            // Routes may select by the group, so the notifier must learn the new one.
            for condition in [&mut self.down, &mut self.certificate, &mut self.domain] {
                condition.alert.request_update();
            }
        }
    }

    /// Its display name, or else `name`.
    pub(crate) fn title<'a>(&'a self, name: &'a str) -> &'a str {
        self.display_name.as_ref().map_or(name, DisplayName::as_str)
    }

    pub(crate) fn runs_at(&self, location: &HostName) -> bool {
        self.readings.contains_key(location)
    }

    /// How long the check must fail before it raises an alert, by its rule or its `failures`
    /// setting.
    pub(crate) fn hold_ms(&self) -> u64 {
        self.readings.values().map(|it| it.hold_ms).fold(self.rule.hold_ms, u64::max)
    }

    /// Whether none of its alerts is open or about to be raised, so that there is nothing to
    /// store.
    pub(crate) fn is_idle(&self) -> bool {
        self.down.is_idle() && self.certificate.is_idle() && self.domain.is_idle()
    }

    pub(crate) fn is_expiring(&self, certificate: &Certificate) -> bool {
        self.rule.needs_renewal(&certificate.left)
    }

    /// The days until its certificate expires, if that is under a month and less than 30 % of its
    /// lifetime is left. An automatic renewal is overdue by then.
    pub(crate) fn days_to_renew(&self) -> Option<f64> {
        let overdue = self
            .readings
            .values()
            .filter_map(|it| Some(it.certificate?.left))
            .filter(|it| it.percent_left < 30.0);
        overdue.filter_map(|it| it.days_left).reduce(f64::min).filter(|days| *days < 30.0)
    }

    /// Whether the check has an alert, or may get one without a further list.
    pub(crate) fn needs_evaluation(&self, now_ms: u64) -> bool {
        let is_bad = |reading: &Reading| {
            reading.vote.or(reading.old_failure).is_some_and(is_failure)
                || reading.certificate.is_some_and(|it| self.is_expiring(&it))
                || reading.registration.is_some_and(|it| it.needs_renewal(now_ms))
        };
        !self.is_idle() || self.readings.values().any(is_bad)
    }

    pub(crate) fn handle_clock_set_back(&mut self, now_ms: u64) {
        self.new_since_ms = self.new_since_ms.min(now_ms);
        self.adopted_ms = self.adopted_ms.map(|it| it.min(now_ms));
        self.readings.values_mut().for_each(|reading| *reading = Reading::default());
    }
}
