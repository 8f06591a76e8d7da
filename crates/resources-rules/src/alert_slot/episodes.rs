//! One alert for a problem that keeps returning.
//!
//! The first episodes each have an alert. That of the third stays open and counts the following ones, until
//! the problem has been absent for long. Times named `at_ms` are by the clock that times the condition.

use resources_model::alert_subject::is_outage;
use resources_model::contract::{AlertKind, AlertProgress, EndReason, Recurrence, is_in_seconds};
use serde::{Deserialize, Serialize};

use super::rule::ConditionRule;
use super::{AlertSlot, Context, Phase, RaisedAlert, Subject};
use crate::defaults::{
    self, BROKEN_OUTAGE_MS, MINUTE_MS, OUTAGE_MS, OUTAGE_NOTICE_MS, OUTLIER_FACTOR,
    RECURRING_CALM_GAPS, RECURRING_EPISODES, RECURRING_LEAST_CALM_MS, RECURRING_METRIC_MEMORIES,
    URGENT_OUTAGE_MS, USUAL_EPISODE_MEMORY_MS, USUAL_EPISODES,
};

/// What is remembered of a problem from one alert to the next.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Episodes {
    count: u32,
    first_ms: u64,
    /// When the latest episode was noticed, and when the problem was last present.
    began_ms: u64,
    seen_ms: u64,
    longest_gap_ms: u64,
    /// The lengths of its longest recent episodes, longest first, each with a time in it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    longest: Vec<(u64, u64)>,
    /// The length of a long but usual episode, by those.
    #[serde(rename = "longest_ms")]
    usual_ms: u64,
    /// The longest time that it was present without a break in this episode.
    current_ms: u64,
    /// Whether the previous episode was a long outage. The next failure then has an ordinary alert.
    follows_outage: bool,
    /// Whether the problem has been absent since this alert was raised.
    has_paused: bool,
    /// Whether people were told that this episode stands out. They are then told its end, too.
    pub(super) stands_out: bool,
}

impl Episodes {
    fn is_recurring(&self, rule: &ConditionRule<'_>) -> bool {
        self.count >= RECURRING_EPISODES && rule.memory_ms() > 0 && !self.follows_outage
    }

    fn is_forgotten(&self, at_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let times = if self.is_recurring(rule) && !rule.is_outage() {
            RECURRING_METRIC_MEMORIES
        } else {
            1
        };
        at_ms.saturating_sub(self.seen_ms) >= rule.memory_ms().saturating_mul(times)
    }

    fn is_calm(&self, at_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let calm_ms =
            self.longest_gap_ms.saturating_mul(RECURRING_CALM_GAPS).max(RECURRING_LEAST_CALM_MS);
        !self.is_recurring(rule)
            || at_ms.saturating_sub(self.seen_ms) >= calm_ms.min(rule.memory_ms())
    }

    fn add(&mut self, since_ms: u64, at_ms: u64) {
        self.began_ms = at_ms;
        match self.count {
            0 => self.first_ms = since_ms,
            _ => self.longest_gap_ms = self.longest_gap_ms.max(at_ms.saturating_sub(self.seen_ms)),
        }
        self.learn_length(at_ms);
        (self.count, self.seen_ms, self.stands_out) = (self.count.saturating_add(1), at_ms, false);
    }

    /// Takes the length of the episode that has ended. One incident of the past is no measure of what is
    /// usual, so the longest episode counts only as far as the second longest supports it.
    fn learn_length(&mut self, at_ms: u64) {
        // An earlier version stored only the result.
        if self.longest.is_empty() {
            self.longest.push((self.usual_ms, at_ms));
        }
        self.longest.push((std::mem::take(&mut self.current_ms), at_ms));
        let is_recent = |seen_ms: u64| at_ms.abs_diff(seen_ms) < USUAL_EPISODE_MEMORY_MS;
        self.longest.retain(|(length_ms, seen_ms)| *length_ms > 0 && is_recent(*seen_ms));
        self.longest.sort_unstable_by(|one, other| other.cmp(one));
        self.longest.truncate(USUAL_EPISODES);
        self.usual_ms = match *self.longest {
            [] => 0,
            [(only_ms, _)] => only_ms,
            [(first_ms, _), (second_ms, _), ..] => {
                first_ms.min(second_ms.saturating_mul(OUTLIER_FACTOR))
            }
        };
    }

    fn is_long_outage(&self, rule: &ConditionRule<'_>) -> bool {
        rule.is_outage() && self.current_ms >= self.long_ms(rule)
    }

    /// How long an episode of a recurring problem must last to notify.
    fn long_ms(&self, rule: &ConditionRule<'_>) -> u64 {
        let is_full_disk = rule.subject.severity >= crate::severity::FULL
            && rule.kind_of_resource() == Some("disk");
        if rule.is_outage() || is_full_disk {
            return rule.outage_ms();
        }
        self.usual_ms.saturating_mul(2).saturating_add(1).min(rule.memory_ms()).max(OUTAGE_MS)
    }
}

impl RaisedAlert {
    /// An adopted alert, with the `progress` of its last message.
    #[must_use]
    pub fn with_progress(mut self, progress: AlertProgress, now_ms: u64) -> Self {
        if let Some(Recurrence { episodes: count, first_ms, .. }) = progress.recurrence {
            let stands_out = progress.lasted_ms.is_some();
            self.episodes = Episodes {
                count,
                first_ms,
                began_ms: now_ms,
                seen_ms: now_ms,
                stands_out,
                ..Episodes::default()
            };
        }
        Self {
            progress,
            phase: if progress.is_dormant() { Phase::Dormant } else { Phase::Failing },
            ..self
        }
    }

    pub fn is_dormant(&self) -> bool {
        self.phase == Phase::Dormant
    }

    fn show_episode(&mut self, since_ms: u64) -> &mut Recurrence {
        let Episodes { count, first_ms, .. } = self.episodes;
        let shown = self.progress.recurrence.insert(Recurrence::default());
        (shown.episodes, shown.first_ms, shown.latest_ms) = (count, first_ms, since_ms);
        shown
    }

    /// Notes that the problem has been present for `lasted_ms`. Returns whether that is news.
    fn has_become_long(&mut self, lasted_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let episodes = &mut self.episodes;
        let whole_ms = episodes.seen_ms.saturating_sub(episodes.began_ms);
        let is_broken_outage =
            self.progress.recurrence.is_some() && rule.is_outage() && whole_ms >= BROKEN_OUTAGE_MS;
        let lasted_ms = if is_broken_outage { whole_ms.max(lasted_ms) } else { lasted_ms };
        let may_be_overlooked =
            self.progress.recurrence.is_some() || (episodes.has_paused && rule.is_outage());
        let is_news =
            may_be_overlooked && !episodes.stands_out && lasted_ms >= episodes.long_ms(rule);
        if is_news {
            (episodes.stands_out, self.progress.lasted_ms) = (true, Some(lasted_ms));
        }
        is_news
    }
}

impl AlertSlot {
    /// Whether its open alert stands for several episodes.
    pub fn is_recurring(&self) -> bool {
        self.is_open() && self.0.as_ref().is_some_and(|alert| alert.progress.recurrence.is_some())
    }

    /// The problem is present at `at_ms`, has passed its hold, and has had no break for `lasted_ms`.
    pub fn fail(
        &mut self,
        at_ms: u64,
        lasted_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut Context<'_>,
    ) {
        let may_notify = !rule.host_rules.is_quiet(context.now_ms);
        if !self.is_raised() && may_notify {
            self.begin(at_ms, lasted_ms, rule, context);
        }
        let Some(alert) = self.0.as_mut().filter(|alert| alert.phase == Phase::Failing) else {
            return;
        };
        alert.episodes.seen_ms = at_ms;
        alert.episodes.current_ms = alert.episodes.current_ms.max(lasted_ms);
        if may_notify && alert.has_become_long(lasted_ms, rule) {
            alert.notify_of_length(rule, context);
        }
        alert.follow(at_ms, may_notify, rule, context);
        self.repeat(rule.subject, rule.repeat_ms.filter(|_| may_notify), context);
    }

    fn begin(
        &mut self,
        at_ms: u64,
        lasted_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut Context<'_>,
    ) {
        let since_ms = rule.since_ms.unwrap_or(at_ms.saturating_sub(lasted_ms));
        // Readers would reject the time of a host whose clock began at 1970.
        let since_ms = if is_in_seconds(since_ms) { context.now_ms } else { since_ms };
        if let Some(alert) = self.0.as_mut().filter(|alert| alert.phase == Phase::Dormant) {
            (alert.phase, alert.episodes.follows_outage) = (Phase::Failing, false);
            alert.episodes.add(since_ms, at_ms);
            alert.show_episode(since_ms);
            return alert.resume(rule, context);
        }
        let earlier =
            self.0.take().map(|alert| alert.episodes).filter(|it| !it.is_forgotten(at_ms, rule));
        let alert =
            self.0.insert(RaisedAlert::new(rule.kind, rule.subject, since_ms, context).into());
        let follows_outage = earlier.as_ref().is_some_and(|it| it.is_long_outage(rule));
        alert.episodes =
            Episodes { has_paused: false, follows_outage, ..earlier.unwrap_or_default() };
        alert.episodes.add(since_ms, at_ms);
        if alert.episodes.is_recurring(rule) {
            alert.show_episode(since_ms);
            alert.has_become_long(lasted_ms, rule);
            alert.episodes.stands_out |= rule.is_urgent() && rule.subject.severity > 0.0;
        }
        context.publish(alert, None, rule.subject);
    }

    /// Time in which nobody looked does not show that the problem has calmed down.
    pub fn shift(&mut self, by_ms: i64) {
        if let Some(alert) = self.0.as_mut().filter(|alert| alert.is_dormant()) {
            alert.episodes.seen_ms = alert.episodes.seen_ms.saturating_add_signed(by_ms);
        }
    }

    /// The problem is absent, but not yet for its clear time.
    pub fn pause(&mut self) {
        if let Some(alert) = &mut self.0 {
            alert.episodes.has_paused = true;
            alert.published.iter_mut().for_each(|published| published.worse_since_ms = None);
        }
    }

    /// The problem has been absent for its clear time. The alert of one that `flaps` stays open.
    pub fn recover(
        &mut self,
        at_ms: u64,
        flaps: bool,
        rule: &ConditionRule<'_>,
        context: &mut Context<'_>,
    ) {
        let Some(alert) = &mut self.0 else { return };
        if alert.episodes.count == 0 {
            alert.episodes.add(alert.since_ms, at_ms);
        }
        let episodes = &mut alert.episodes;
        episodes.seen_ms =
            if alert.phase == Phase::Failing { at_ms } else { episodes.seen_ms.min(at_ms) };

        let stays_open = !episodes.stands_out
            && !episodes.is_long_outage(rule)
            && (flaps || !episodes.is_calm(at_ms, rule));
        let is_forgotten = episodes.is_forgotten(at_ms, rule);
        let ended_ms = rule.ended_ms.unwrap_or(at_ms);
        // Readers would reject the time of a host whose clock began at 1970.
        let ended_ms = if is_in_seconds(ended_ms) { context.now_ms } else { ended_ms };
        let since_ms = alert.progress.recurrence.map_or(alert.since_ms, |it| it.latest_ms);
        let ended_ms = (alert.phase == Phase::Failing).then_some(ended_ms);
        if !stays_open && alert.phase != Phase::Cleared {
            alert.phase = Phase::Cleared;
            let end = context.publish(alert, Some(rule.end), rule.subject);
            end.ended_ms = ended_ms.filter(|ms| rule.end.is_recovery() && *ms >= since_ms);
        } else if let Some(ended_ms) = ended_ms {
            alert.phase = Phase::Dormant;
            alert.show_episode(since_ms).ended_ms = Some(ended_ms.max(since_ms));
            alert.update(rule.subject, context).reason =
                Some(rule.end).filter(|end| !end.is_recovery());
        }
        self.0.take_if(|alert| alert.phase == Phase::Cleared && is_forgotten);
    }

    /// Clears the open alert, and remembers its episodes.
    pub fn close(&mut self, subject: Subject<'_>, reason: EndReason, context: &mut Context<'_>) {
        if let Some(alert) = self.0.as_mut().filter(|alert| alert.phase != Phase::Cleared) {
            alert.phase = Phase::Cleared;
            context.publish(alert, Some(reason), subject);
        }
    }
}

impl ConditionRule<'_> {
    /// Whether something is down, rather than a value being off.
    pub(super) const fn is_outage(&self) -> bool {
        is_outage(self.kind)
    }

    /// From this length on, an outage notifies however often it has happened.
    pub(super) fn outage_ms(&self) -> u64 {
        if self.is_urgent() {
            return URGENT_OUTAGE_MS;
        }
        let unseen_ms = self.period_ms.saturating_sub(OUTAGE_NOTICE_MS);
        OUTAGE_MS.saturating_sub(unseen_ms).max(MINUTE_MS)
    }

    fn kind_of_resource(&self) -> Option<&str> {
        self.subject.resource?.split(':').next()
    }

    pub(super) fn is_urgent(&self) -> bool {
        self.kind == AlertKind::Failed && self.kind_of_resource().is_some_and(defaults::is_urgent)
    }

    /// An unusual value that returns becomes usual by itself.
    fn memory_ms(&self) -> u64 {
        let flapping = &self.host_rules.flapping;
        if flapping.enabled && self.kind != AlertKind::Unusual { flapping.memory_ms } else { 0 }
    }
}
