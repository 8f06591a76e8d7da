//! Tests of recurring problems, and of problems that get worse.

use resources_model::contract::{AlertProgress, Labels};

use super::*;
use crate::defaults::{DAY_MS, HOUR_MS, MINUTE_MS};
use crate::{HostRules, Rules};

const START_MS: u64 = 1_800_000_000_000;
const STEP_MS: u64 = 10_000;
const NONE: [&str; 0] = [];

struct Stage {
    slot: AlertSlot,
    host_rules: HostRules,
    kind: AlertKind,
    subject: Subject<'static>,
    hold_ms: u64,
    end: EndReason,
    now_ms: u64,
    alerts: Vec<AlertMessage>,
}

impl Stage {
    fn new(kind: AlertKind, resource: &'static str) -> Self {
        Self {
            slot: AlertSlot::default(),
            host_rules: Rules::default().for_host(&"web".parse().unwrap(), &Labels::default()),
            kind,
            subject: Subject::of(resource),
            hold_ms: 0,
            end: EndReason::Recovered,
            now_ms: START_MS,
            alerts: Vec::new(),
        }
    }

    fn outage() -> Self {
        Self::new(AlertKind::Failed, "container:db")
    }

    /// Calls `act` every ten seconds, with the time so far. Returns each notification with its
    /// second.
    fn play(
        &mut self,
        length_ms: u64,
        act: impl Fn(&mut AlertSlot, u64, &ConditionRule<'_>, &mut AlertContext<'_>),
    ) -> Vec<String> {
        let (host, first, began_ms) = ("web".parse().unwrap(), self.alerts.len(), self.now_ms);
        let rule = ConditionRule {
            subject: self.subject,
            hold_ms: self.hold_ms,
            end: self.end,
            ..ConditionRule::at_once(self.kind, &self.host_rules)
        };
        self.now_ms += length_ms;
        for now_ms in (began_ms..self.now_ms).step_by(STEP_MS as usize) {
            let context = &mut AlertContext::new(&host, now_ms, &mut self.alerts);
            act(&mut self.slot, now_ms - began_ms, &rule, context);
        }
        let describe = |alert: &AlertMessage| {
            let what = match (alert.reason, alert.repeat, alert.progress().lasted_ms) {
                (Some(_), ..) => "ended",
                (None, None, _) => "raised",
                (None, Some(_), Some(_)) => "long",
                (None, Some(_), None) => "worse",
            };
            format!("{} {what}", (alert.timestamp_ms - began_ms) / 1_000)
        };
        self.alerts[first..].iter().filter(|it| !it.is_update).map(describe).collect()
    }

    fn fail(&mut self, length_ms: u64) -> Vec<String> {
        self.play(length_ms, |slot, lasted_ms, rule, context| {
            slot.fail(context.now_ms, lasted_ms, rule, context);
        })
    }

    fn fail_with(&mut self, severity: f64, length_ms: u64) -> Vec<String> {
        self.subject.severity = severity;
        self.fail(length_ms)
    }

    /// Finds the problem absent now, and again after `length_ms`.
    fn recover(&mut self, length_ms: u64) -> Vec<String> {
        let mut notified = Vec::new();
        for skipped_ms in [length_ms, 0] {
            let before_ms = self.now_ms;
            notified.extend(self.play(STEP_MS, |slot, _, rule, context| {
                slot.recover(context.now_ms, false, rule, context);
            }));
            self.now_ms = before_ms + skipped_ms;
        }
        notified
    }

    /// Three episodes that are seen to last `length_ms`. The alert is dormant afterwards.
    fn recur(mut self, length_ms: u64, pause_ms: u64) -> Self {
        for _ in 0..3 {
            assert!(!self.slot.is_recurring());
            self.fail(length_ms + STEP_MS);
            self.recover(pause_ms);
        }
        assert!(self.slot.is_recurring() && !self.slot.is_raised());
        self
    }

    fn last(&self) -> &AlertMessage {
        self.alerts.last().unwrap()
    }
}

#[test]
fn a_further_episode_is_an_update_with_its_count_and_its_times() {
    let mut stage = Stage::outage().recur(0, MINUTE_MS);
    let began_ms = stage.now_ms;
    assert_eq!(stage.fail(STEP_MS), NONE);
    let shown = stage.last().progress().recurrence.unwrap();
    assert_eq!((shown.episodes, shown.first_ms, shown.latest_ms), (4, START_MS, began_ms));
    for (end, reason) in [(EndReason::Recovered, None), (EndReason::Gone, Some(EndReason::Gone))] {
        stage.end = end;
        assert_eq!(stage.recover(0), NONE);
        assert_eq!((stage.last().progress().is_dormant(), stage.last().reason), (true, reason));
        stage.fail(STEP_MS);
    }
    let ids: std::collections::BTreeSet<_> = stage.alerts.iter().map(|it| &it.id).collect();
    assert_eq!(ids.len(), 3);
    let revisions = stage.alerts.iter().map(|it| it.progress().revision).filter(|it| *it > 0);
    assert!(revisions.is_sorted_by(|one, next| one < next) && stage.last().progress().revision > 0);
}

#[test]
fn a_gap_without_data_does_not_end_a_dormant_alert() {
    let mut stage = Stage::outage().recur(0, MINUTE_MS);
    stage.slot.shift(DAY_MS.cast_signed());
    stage.now_ms += DAY_MS;
    assert_eq!(stage.recover(2 * HOUR_MS - MINUTE_MS - 1), NONE);
    assert_eq!(stage.recover(1), ["0 ended"]);
}

#[test]
fn a_gap_or_a_step_of_the_clock_makes_a_problem_neither_worse_nor_eased() {
    for by_ms in [2 * HOUR_MS.cast_signed(), -2 * HOUR_MS.cast_signed()] {
        let skip = |stage: &mut Stage| {
            stage.slot.shift(by_ms);
            stage.now_ms = stage.now_ms.strict_add_signed(by_ms);
        };
        let mut stage = Stage::new(AlertKind::Level, "cpu");
        stage.hold_ms = MINUTE_MS;
        stage.fail(MINUTE_MS);
        stage.fail_with(1.0, 2 * STEP_MS);
        skip(&mut stage);
        assert_eq!(stage.fail(HOUR_MS), ["40 worse"], "{by_ms}");

        stage.fail_with(0.0, STEP_MS);
        skip(&mut stage);
        stage.fail(STEP_MS);
        assert_eq!(stage.fail_with(1.0, HOUR_MS), NONE, "it has eased for only 20 s");
    }
}

#[test]
fn a_clock_that_is_set_back_and_corrected_makes_no_outage_long() {
    let mut stage = Stage::outage().recur(0, MINUTE_MS);
    for by_ms in [-2 * HOUR_MS.cast_signed(), 2 * HOUR_MS.cast_signed(), 0] {
        assert_eq!(stage.fail(STEP_MS), NONE);
        stage.slot.shift(by_ms);
        stage.now_ms = stage.now_ms.strict_add_signed(by_ms);
    }
}

#[test]
fn an_adopted_episode_counts_from_its_adoption() {
    let mut stage = Stage::new(AlertKind::Level, "cpu");
    stage.fail(STEP_MS);
    stage.slot = AlertSlot::default();
    stage.slot.adopt(RaisedAlert::read(stage.last(), stage.now_ms).unwrap());
    stage.slot.shift(HOUR_MS.cast_signed());
    stage.fail(MINUTE_MS + STEP_MS);
    assert_eq!(stage.slot.0.unwrap().episodes.current_ms, MINUTE_MS);
}

#[test]
fn cpu_usage_is_remembered_for_four_weeks_another_metric_for_one_and_an_outage_for_a_day() {
    for (kind, resource, pause_ms, is_known) in [
        (AlertKind::Level, "cpu", 28 * DAY_MS - HOUR_MS, true),
        (AlertKind::Level, "cpu", 28 * DAY_MS, false),
        (AlertKind::Level, "load", 181 * HOUR_MS, true),
        (AlertKind::Level, "load", 182 * HOUR_MS, false),
        (AlertKind::Failed, "cpu", 25 * HOUR_MS, true),
        (AlertKind::Failed, "cpu", 26 * HOUR_MS, false),
    ] {
        let mut stage = Stage::new(kind, resource).recur(0, MINUTE_MS);
        stage.recover(pause_ms);
        assert_eq!(stage.fail(STEP_MS), ["0 raised"]);
        assert_eq!(stage.slot.is_recurring(), is_known, "{kind:?} {pause_ms}");
    }
}

#[test]
fn a_recurring_outage_notifies_after_nine_minutes_or_sooner_if_it_is_rare_and_brief() {
    for (length_ms, pause_ms, expected) in [
        (MINUTE_MS, HOUR_MS, "540 long"),
        (MINUTE_MS, 3 * HOUR_MS, "130 long"),
        (STEP_MS, 3 * HOUR_MS, "60 long"),
        (5 * MINUTE_MS, 3 * HOUR_MS, "540 long"),
    ] {
        let mut stage = Stage::outage().recur(length_ms, pause_ms);
        assert_eq!(stage.fail(HOUR_MS), [expected], "{length_ms} {pause_ms}");
        assert_eq!(stage.recover(0), ["0 ended"]);
    }
}

#[test]
fn a_long_outage_does_not_delay_the_next_one() {
    let mut stage = Stage::outage().recur(MINUTE_MS, 3 * HOUR_MS);
    stage.fail(9 * MINUTE_MS + STEP_MS);
    stage.recover(3 * HOUR_MS);
    assert_eq!(stage.fail(MINUTE_MS), ["0 raised"]);
    assert!(!stage.slot.is_recurring());
    assert_eq!(stage.recover(3 * HOUR_MS), ["0 ended"]);
    assert_eq!(stage.fail(HOUR_MS), ["0 raised", "130 long"]);
}

#[test]
fn a_recurring_metric_notifies_after_twice_its_usual_length_unless_a_disk_is_full() {
    for (resource, severity, expected) in [
        ("cpu", 0.0, "2410 long"),
        ("cpu", 6.0, "2410 long"),
        ("disk:/", 5.9, "2410 long"),
        ("disk:/", 6.0, "540 long"),
    ] {
        let mut stage = Stage::new(AlertKind::Level, resource);
        stage.subject.severity = severity;
        let length_ms = if expected == "540 long" { 5 * MINUTE_MS } else { 20 * MINUTE_MS };
        assert_eq!(stage.recur(length_ms, HOUR_MS).fail(HOUR_MS), [expected], "{resource}");
    }
}

#[test]
fn the_usual_length_ignores_one_outlier_and_old_episodes() {
    for (episodes, usual) in [
        (&[(0, 10)][..], 10),
        (&[(0, 10), (1, 0)], 10),
        (&[(0, 10), (1, 30)], 30),
        (&[(0, 10), (1, 300)], 40),
        (&[(0, 30), (27, 10)], 30),
        (&[(0, 30), (28, 10)], 10),
    ] {
        let mut known = Episodes::default();
        for (day, length) in episodes {
            known.current_ms = *length;
            known.add(START_MS, START_MS + day * DAY_MS);
        }
        assert_eq!(known.usual_ms, usual, "{episodes:?}");
    }
}

#[test]
fn a_recurring_outage_with_short_breaks_notifies_after_half_an_hour() {
    for (kind, expected) in [(AlertKind::Failed, &["1800 long"][..]), (AlertKind::Level, &[])] {
        let mut stage = Stage::new(kind, "container:db").recur(0, MINUTE_MS);
        let notified = stage.play(HOUR_MS, |slot, passed_ms, rule, context| {
            slot.fail(context.now_ms, passed_ms % MINUTE_MS, rule, context);
        });
        assert_eq!(notified, expected);
    }
}

#[test]
fn an_outage_that_follows_a_break_within_one_alert_notifies_of_its_length() {
    for (kind, expected) in [(AlertKind::Failed, &["540 long"][..]), (AlertKind::Level, &[])] {
        let mut stage = Stage::new(kind, "container:db");
        stage.fail(MINUTE_MS);
        stage.slot.pause();
        assert_eq!(stage.fail(HOUR_MS), expected);
        stage.recover(MINUTE_MS);
        assert_eq!(stage.fail(HOUR_MS), ["0 raised"], "the next alert has had no break");
    }
}

#[test]
fn a_ups_that_keeps_failing_notifies_after_30_s_and_ends_after_a_low_battery() {
    let ups = || Stage::new(AlertKind::Failed, "ups:rack");
    assert_eq!(ups().recur(0, MINUTE_MS).fail(MINUTE_MS), ["30 long"]);
    let mut stage = ups();
    for severity in [0.0, 0.0, 1.0] {
        assert_eq!(stage.fail_with(severity, STEP_MS), ["0 raised"]);
        assert_eq!(stage.recover(MINUTE_MS), ["0 ended"]);
    }
}

#[test]
fn a_step_of_severity_notifies_after_the_hold_and_at_once_in_a_further_episode() {
    let mut stage = Stage::new(AlertKind::Level, "cpu");
    stage.hold_ms = MINUTE_MS;
    stage.fail(MINUTE_MS);
    assert_eq!(stage.fail_with(0.99, HOUR_MS), NONE);
    assert_eq!(stage.fail_with(1.0, MINUTE_MS), NONE);
    stage.slot.pause();
    assert_eq!(stage.fail(HOUR_MS), ["60 worse"]);

    let mut stage = Stage::new(AlertKind::Level, "cpu").recur(0, MINUTE_MS);
    stage.hold_ms = MINUTE_MS;
    assert_eq!(stage.fail_with(1.0, STEP_MS), ["0 worse"]);
}

#[test]
fn a_return_to_a_peak_notifies_only_after_an_hour_of_ease_and_nine_minutes() {
    for (eased, eased_ms, severity, expected) in [
        (2.0, HOUR_MS, 3.0, &[][..]),
        (2.01, 2 * HOUR_MS, 3.1, &[]),
        (2.0, HOUR_MS + STEP_MS, 3.0, &["540 worse"]),
        (2.0, 2 * HOUR_MS, 3.99, &["540 worse"]),
        (2.0, 2 * HOUR_MS, 4.0, &["60 worse"]),
    ] {
        let mut stage = Stage::new(AlertKind::Level, "cpu");
        stage.hold_ms = MINUTE_MS;
        stage.fail_with(3.0, MINUTE_MS);
        stage.fail_with(eased, eased_ms);
        assert_eq!(stage.fail_with(severity, HOUR_MS), expected, "{eased} {eased_ms} {severity}");
    }
}

#[test]
fn a_peak_that_keeps_returning_notifies_four_times() {
    let mut stage = Stage::new(AlertKind::Level, "cpu");
    let peak = |_| {
        stage.fail_with(0.0, 2 * HOUR_MS);
        stage.fail_with(1.0, 10 * MINUTE_MS).len()
    };
    assert_eq!([(); 6].map(peak), [1, 1, 1, 1, 0, 0]);
}

#[test]
fn a_notification_does_not_lift_the_limit_on_updates() {
    let mut stage = Stage::new(AlertKind::Level, "cpu");
    for step in 0..30 {
        let severity = f64::from(step / 20) + f64::from(step % 2) / 2.0;
        stage.fail_with(severity, 1);
    }
    assert_eq!(stage.alerts.iter().filter(|it| it.is_update).count(), 10);
}

#[test]
fn a_reminder_has_a_revision_only_if_the_alert_has_had_one() {
    for has_update in [false, true] {
        let mut stage = Stage::outage();
        stage.fail(STEP_MS);
        stage.fail_with(if has_update { 0.5 } else { 0.0 }, STEP_MS);
        stage.play(STEP_MS, |slot, _, rule, context| slot.repeat(rule.subject, Some(0), context));
        let expected = if has_update { stage.last().timestamp_ms } else { 0 };
        assert_eq!((stage.last().repeat, stage.last().progress().revision), (Some(1), expected));
    }
}

#[test]
fn an_adopted_alert_continues_its_episodes_and_refreshes_its_note() {
    let adopt = |stage: &mut Stage| {
        let (last, now_ms) = (stage.last().clone(), stage.now_ms);
        let progress: AlertProgress = last.progress();
        let raised = RaisedAlert::read(&last, now_ms).unwrap().with_progress(progress, now_ms);
        assert_eq!(raised.is_dormant(), progress.is_dormant());
        stage.slot = AlertSlot::default();
        stage.slot.adopt(raised);
    };
    let mut stage = Stage::outage().recur(0, MINUTE_MS);
    adopt(&mut stage);
    assert_eq!(stage.fail(STEP_MS), NONE);
    let shown = stage.last().progress().recurrence.unwrap();
    assert_eq!((shown.episodes, shown.first_ms), (4, START_MS));

    adopt(&mut stage);
    stage.subject.note = Some("exited");
    assert_eq!(stage.fail(MINUTE_MS), NONE);
    assert_eq!(stage.last().note.as_deref(), Some("exited"));
    assert_eq!(stage.fail(10 * MINUTE_MS), ["540 long"]);
    adopt(&mut stage);
    assert_eq!(stage.fail(10 * MINUTE_MS), NONE);
    assert_eq!(stage.recover(0), ["0 ended"]);
}

#[test]
fn a_longer_interval_does_not_make_a_recurring_check_stable() {
    let mut stage = Stage::new(AlertKind::Failed, "check:shop").recur(2 * MINUTE_MS, MINUTE_MS);
    let notified = stage.play(HOUR_MS, |slot, _, rule, context| {
        let hourly = ConditionRule { period_ms: HOUR_MS, ..*rule };
        slot.recover(context.now_ms, false, &hourly, context);
    });
    assert_eq!(notified, NONE);
    assert!(stage.slot.is_recurring());
}
