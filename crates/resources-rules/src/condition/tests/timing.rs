//! Tests of the exact times at which a condition raises, repeats and clears its alert.

use super::*;
use crate::HostRules;

/// 08:00 UTC.
const START_MS: u64 = 1_800_000_000_000;
const NONE: [&str; 0] = [];

struct Stage {
    condition: Condition,
    host_rules: HostRules,
    kind: AlertKind,
    hold_s: u64,
    clear_hold_s: u64,
    repeat_s: Option<u64>,
    now_ms: u64,
    alerts: Vec<AlertMessage>,
}

impl Stage {
    fn new(kind: AlertKind, hold_s: u64) -> Self {
        let (condition, host_rules, alerts) = (Condition::default(), host_rules(""), Vec::new());
        let (clear_hold_s, repeat_s, now_ms) = (0, None, START_MS);
        Self { condition, host_rules, kind, hold_s, clear_hold_s, repeat_s, now_ms, alerts }
    }

    /// A condition whose alert was raised ten seconds ago.
    fn raised() -> Self {
        let mut stage = Self::new(AlertKind::Failed, 0);
        assert_eq!(stage.hold(true, 10), ["0 raised"]);
        stage
    }

    /// Evaluates the condition once a second. Returns each notification with its second.
    fn hold(&mut self, is_met: bool, seconds: u64) -> Vec<String> {
        let (host, first, began_ms) = ("web".parse().unwrap(), self.alerts.len(), self.now_ms);
        let rule = ConditionRule {
            hold_ms: self.hold_s * 1_000,
            clear_hold_ms: self.clear_hold_s * 1_000,
            repeat_ms: self.repeat_s.map(|it| it * 1_000),
            ..ConditionRule::at_once(self.kind, &self.host_rules)
        };
        self.now_ms += seconds * 1_000;
        for now_ms in (began_ms..self.now_ms).step_by(1_000) {
            let context = &mut AlertContext::new(&host, now_ms, &mut self.alerts);
            self.condition.evaluate(is_met, now_ms, &rule, context);
        }
        let describe = |alert: &AlertMessage| {
            let what = match (alert.reason, alert.repeat) {
                (Some(reason), _) => format!("{reason:?}"),
                (None, Some(_)) => "repeated".to_owned(),
                (None, None) => "raised".to_owned(),
            };
            format!("{} {what}", (alert.timestamp_ms - began_ms) / 1_000)
        };
        self.alerts[first..].iter().filter(|it| !it.is_update).map(describe).collect()
    }

    /// Three peaks of 20 s, with pauses of 10 s between them.
    fn peak_three_times(&mut self) {
        for (is_met, seconds) in [(true, 20), (false, 10), (true, 20), (false, 10), (true, 20)] {
            assert_eq!(self.hold(is_met, seconds), NONE);
        }
    }
}

fn host_rules(text: &str) -> HostRules {
    Rules::parse("r.toml", text).unwrap().for_host(&"web".parse().unwrap(), &Labels::default())
}

#[test]
fn unknown_time_does_not_count_towards_the_hold_also_across_a_gap() {
    for gap_ms in [0, 500_000] {
        let mut stage = Stage::new(AlertKind::Level, 60);
        stage.hold(true, 20);
        stage.condition.mark_unknown(stage.now_ms);
        stage.condition.shift(gap_ms);
        stage.now_ms += 1_000_000;
        assert_eq!(stage.hold(true, 100), ["40 raised"], "{gap_ms}");
    }
}

#[test]
fn a_flapping_metric_is_raised_with_the_peak_after_the_sixth_change_if_its_peaks_add_up() {
    let mut stage = Stage::new(AlertKind::Level, 50);
    stage.peak_three_times();
    assert!(stage.hold(false, 10).is_empty(), "the value is healthy");
    assert_eq!(stage.hold(true, 10), ["0 raised"]);
    assert_eq!(
        (stage.alerts[0].kind, stage.alerts[0].since_ms),
        (AlertKind::Flapping, START_MS + 30_000)
    );
    assert_eq!(stage.hold(false, 601), ["600 Recovered"]);
    assert_eq!(stage.alerts[1].ended_ms, Some(START_MS + 100_000));
}

#[test]
fn earlier_peaks_count_less_towards_the_hold() {
    let kinds = [
        (AlertKind::Level, AlertKind::Flapping, 30_000),
        (AlertKind::Failed, AlertKind::Failed, 90_000),
    ];
    for (kind, raised_kind, since_ms) in kinds {
        let mut stage = Stage::new(kind, 60);
        stage.peak_three_times();
        assert_eq!(stage.hold(false, 10), NONE);
        assert_eq!(stage.hold(true, 20), ["6 raised"]);
        assert_eq!(
            (stage.alerts[0].kind, stage.alerts[0].since_ms),
            (raised_kind, START_MS + since_ms)
        );
    }
}

#[test]
fn only_changes_within_the_window_are_flapping() {
    for (last_s, is_flapping) in [(199, true), (200, false)] {
        let mut stage = Stage::new(AlertKind::Level, 3_600);
        for (is_met, seconds) in
            [true, false].into_iter().cycle().zip([100, 100, 100, 100, last_s, 1])
        {
            stage.hold(is_met, seconds);
        }
        assert_eq!(stage.condition.is_active(), is_flapping, "{last_s}");
        assert_eq!(stage.condition.heap_bytes(), if is_flapping { 48 } else { 40 });
    }
}

#[test]
fn a_brief_problem_must_be_over_for_five_seconds() {
    for (seconds, expected) in [(1, "5 Recovered"), (4, "5 Recovered"), (5, "0 Recovered")] {
        let mut stage = Stage::new(AlertKind::Failed, 0);
        stage.hold(true, seconds);
        assert_eq!(stage.hold(false, 10), [expected], "{seconds}");
    }
}

#[test]
fn no_reminder_is_sent_during_the_clear_hold() {
    let mut stage = Stage::raised();
    (stage.clear_hold_s, stage.repeat_s) = (100, Some(70));
    assert_eq!(stage.hold(false, 101), ["100 Recovered"]);
    assert_eq!(stage.alerts.last().unwrap().ended_ms, Some(START_MS + 10_000));
}

#[test]
fn only_a_problem_that_was_present_can_have_an_unconfirmed_end() {
    for (calm_s, expected) in [(0, "20 Gone"), (1, "19 Recovered")] {
        let mut stage = Stage::raised();
        stage.clear_hold_s = 20;
        stage.hold(false, calm_s);
        stage.condition.mark_recovery_unconfirmed(Unconfirmed::OtherHost);
        assert_eq!(stage.hold(false, 30), [expected]);
        assert_eq!(stage.condition.unconfirmed, None);
        assert_eq!(stage.alerts[1].ended_ms.is_some(), calm_s > 0, "only a recovery has a time");
    }
}

#[test]
fn a_condition_is_stored_until_its_episodes_are_forgotten() {
    let mut stage = Stage::raised();
    stage.hold(false, 1);
    assert!(!stage.condition.is_active());
    for (after_ms, is_idle) in [(25 * 60 * MINUTE_MS, false), (60 * MINUTE_MS, true)] {
        stage.now_ms += after_ms;
        stage.hold(false, 1);
        assert_eq!(
            (stage.condition.is_idle(), stage.condition.alert.is_empty()),
            (is_idle, is_idle)
        );
    }
}

#[test]
fn a_jump_of_a_scripts_clock_is_skipped_but_a_small_delay_is_not() {
    for (passed_ms, shifted_ms) in
        [(-1, -60_001), (0, 0), (60_000, 0), (70_000, 0), (70_001, 10_001)]
    {
        let mut condition = Condition { since_ms: START_MS, ..Condition::default() };
        condition.skip_step([START_MS, START_MS.saturating_add_signed(passed_ms)], 60_000);
        assert_eq!(condition.since_ms, START_MS.saturating_add_signed(shifted_ms), "{passed_ms}");
    }
}

#[test]
fn after_a_rename_an_open_alert_outranks_a_hold_and_the_former_name_the_new_one() {
    let idle = |_| Condition::default();
    let met = |hold_s, late_s: u64| {
        let mut stage = Stage::new(AlertKind::Level, hold_s);
        stage.now_ms += late_s * 1_000;
        stage.hold(true, 1);
        stage.condition
    };
    let (holding, raised) = (|late_s| met(60, late_s), |late_s| met(0, late_s));
    for (former, mut current, keeps_former, ends) in [
        (raised(0), raised(1), true, 1),
        (raised(0), idle(1), true, 0),
        (holding(0), holding(1), true, 0),
        (holding(0), raised(1), false, 0),
        (idle(0), holding(1), false, 0),
    ] {
        let (host, mut alerts) = ("shop".parse().unwrap(), Vec::new());
        let context = &mut AlertContext::new(&host, START_MS, &mut alerts);
        current.inherit(former, Subject::default(), context);
        assert_eq!((current.since_ms == START_MS, alerts.len()), (keeps_former, ends));
    }
}

#[test]
fn an_outdated_state_loses_its_hold_and_the_alerts_that_have_changed() {
    for has_changed in [false, true] {
        let mut stage = Stage::raised();
        let id = stage.alerts[0].id.clone();
        let is_it = |it: &str, _| has_changed && *it == *id;
        assert_eq!(stage.condition.forget_outdated(&is_it), has_changed);
        assert_eq!(stage.condition.is_idle(), has_changed);
    }
    let mut stage = Stage::raised();
    stage.hold(false, 10);
    assert!(!stage.condition.forget_outdated(&|_, _| false));
    stage.hold_s = 60;
    stage.hold(true, 50);
    assert!(stage.condition.forget_outdated(&|_, _| false));
    assert!(!stage.condition.alert.is_empty(), "the earlier episode is still known");
    assert_eq!(stage.hold(true, 100), ["60 raised"]);
}

#[test]
fn only_an_offline_host_counts_as_failing_since_before_that_was_noticed() {
    for (kind, is_long) in [(AlertKind::Silent, true), (AlertKind::Failed, false)] {
        let mut stage = Stage::new(kind, 0);
        for _ in 0..2 {
            stage.hold(true, 10);
            stage.hold(false, 1_000);
        }
        let (host, now_ms) = ("web".parse().unwrap(), stage.now_ms);
        let since_ms = Some(now_ms - 10 * MINUTE_MS);
        let rule = ConditionRule { since_ms, ..ConditionRule::at_once(kind, &stage.host_rules) };
        let context = &mut AlertContext::new(&host, now_ms, &mut stage.alerts);
        stage.condition.evaluate(true, now_ms, &rule, context);
        assert_eq!(stage.alerts.last().unwrap().progress().lasted_ms.is_some(), is_long);
    }
}
