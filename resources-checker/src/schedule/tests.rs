use std::collections::BTreeMap;

use super::*;
use crate::outcome::Cause;

/// A schedule with simulated attempts. `target` maps a check's name and the time to a status and a
/// duration.
struct Rig<F> {
    schedule: Schedule,
    target: F,
    now_ms: u64,
    running: Vec<(u64, Arc<Check>, Status)>,
    /// The times of the attempts of each check.
    attempts: BTreeMap<Box<str>, Vec<u64>>,
    /// Each change in the number of checks that are reported as failed, with its time.
    failed: Vec<(u64, usize)>,
}

fn checks(count: usize) -> Vec<Check> {
    let check = |i| {
        let mut check = Check::from_url(&format!("tcp://host-{i}.test:1")).unwrap();
        (check.name, check.every) = (format!("c{i}").into(), Duration::from_secs(10));
        check
    };
    (0..count).map(check).collect()
}

fn passes() -> (Status, u64) {
    (Status::Passed, 10)
}

fn unreachable() -> (Status, u64) {
    (Status::Failed("network unreachable".into()), 1)
}

fn refused() -> (Status, u64) {
    (Status::Failed(Cause::new(CauseKind::Refused, "nothing listens on the port")), 1)
}

fn hangs() -> (Status, u64) {
    (Status::Failed("timed out".into()), 10_000)
}

impl<F: Fn(&str, u64) -> (Status, u64)> Rig<F> {
    fn new(checks: &[Check], target: F) -> Self {
        let mut schedule = Schedule::default();
        schedule.set(checks, 0);
        let (running, attempts, failed) = Default::default();
        Self { schedule, target, now_ms: 0, running, attempts, failed }
    }

    fn until(&mut self, end_ms: u64) -> &mut Self {
        loop {
            let ends = self.running.iter().map(|(end_ms, ..)| *end_ms);
            let next_ms = ends.chain(self.schedule.next_ms()).min().unwrap_or(u64::MAX);
            self.now_ms = next_ms.clamp(self.now_ms, end_ms);
            let now_ms = self.now_ms;
            if next_ms > end_ms {
                return self;
            }
            for (_, check, status) in self.running.extract_if(.., |it| it.0 <= now_ms) {
                self.schedule.finish(&check, status.into(), now_ms);
                let reported = self.schedule.reported().filter_map(|(_, result)| result?.vote());
                let failed = reported.filter(|passes| !passes).count();
                if self.failed.last().map_or(0, |it| it.1) != failed {
                    self.failed.push((now_ms, failed));
                }
            }
            self.schedule.begin_due(now_ms, |check| {
                let (status, takes_ms) = (self.target)(&check.name, now_ms);
                self.attempts.entry(check.name.clone()).or_default().push(now_ms);
                self.running.push((now_ms + takes_ms, check, status));
            });
        }
    }

    fn counts(&self) -> Vec<usize> {
        self.failed.iter().map(|(_, count)| *count).collect()
    }

    fn result(&self, name: &str) -> Option<&CheckResult> {
        self.schedule.reported().find(|(check, _)| &*check.name == name)?.1
    }
}

#[test]
fn checks_are_spread_over_their_interval() {
    let mut rig = Rig::new(&checks(300), |_: &str, _| passes());
    let mut seconds = [0; 10];
    for times in rig.until(29_999).attempts.values() {
        assert!(times[0] <= 1_500 && times[2] - times[1] == 10_000, "{times:?}");
        seconds[(times[2] / 1_000 % 10) as usize] += 1;
    }
    assert!(seconds.iter().all(|count| (15..=45).contains(count)), "{seconds:?}");
}

#[test]
fn hanging_targets_delay_no_other_check() {
    let is_dead = |name: &str| name.ends_with(['1', '3', '5', '7', '9']);
    let mut rig =
        Rig::new(&checks(100), |name: &str, _| if is_dead(name) { hangs() } else { passes() });
    for (name, times) in &rig.until(60_000).attempts {
        assert!(times.windows(2).all(|pair| pair[1] - pair[0] <= 10_000), "{name}: {times:?}");
    }
    assert_eq!(rig.counts().last(), Some(&50));
}

#[test]
fn one_failure_does_not_count() {
    let is_first = std::cell::Cell::new(true);
    let mut rig = Rig::new(&checks(1), |_: &str, now_ms| {
        if now_ms > 20_000 && is_first.replace(false) { unreachable() } else { passes() }
    });
    assert_eq!(rig.until(60_000).failed, []);
    assert!(!is_first.get());
    assert_eq!(rig.result("c0").unwrap().since_ms, PACE_MS);
}

#[test]
fn an_outage_is_reported_after_an_interval_and_half_of_the_retry_at_the_latest() {
    for (count, death_ms) in
        [1, 2, 5].into_iter().flat_map(|n| (200..300).map(move |t| (n, t * 100)))
    {
        let mut rig = Rig::new(&checks(count), |name: &str, now_ms| {
            if name == "c0" && now_ms >= death_ms { unreachable() } else { passes() }
        });
        let (shown_ms, _) = rig.until(50_000).failed[0];
        assert!(shown_ms - death_ms <= 11_501, "{count} checks: {death_ms} to {shown_ms}");
        let first_ms = rig.attempts["c0"].iter().find(|ms| **ms >= death_ms);
        assert_eq!(Some(&rig.result("c0").unwrap().since_ms), first_ms);
    }
}

#[test]
fn a_network_outage_fails_all_checks_in_one_step_and_they_recover_in_one() {
    for (count, failure) in
        [2, 3, 4, 50].into_iter().flat_map(|n| [(n, unreachable()), (n, hangs())])
    {
        let mut all = checks(count);
        all[1].every = Duration::from_secs(3_600);
        let mut rig = Rig::new(&all, |_: &str, now_ms| {
            if (23_000..100_000).contains(&now_ms) { failure.clone() } else { passes() }
        });
        assert_eq!(rig.until(140_000).counts(), [count, 0], "{failure:?}");
        assert!(rig.failed[0].0 <= 23_000 + 12_000 + 4 * failure.1, "{:?}", rig.failed);
    }
}

#[test]
fn rare_checks_that_time_out_fail_in_one_step() {
    let mut all = checks(9);
    all.iter_mut().for_each(|check| check.every = Duration::from_secs(3_600));
    let mut rig =
        Rig::new(&all, |_: &str, now_ms| if now_ms < 20_000 { passes() } else { hangs() });
    assert_eq!(rig.until(3_700_000).counts(), [9]);
}

#[test]
fn a_target_that_died_during_a_network_outage_stays_failed_alone() {
    let mut rig = Rig::new(&checks(9), |name: &str, now_ms| match now_ms {
        20_000..50_000 => unreachable(),
        50_000.. if name == "c4" => unreachable(),
        _ => passes(),
    });
    assert_eq!(rig.until(90_000).counts(), [9, 1]);
}

#[test]
fn one_dead_target_runs_only_two_others_early() {
    let mut all = checks(20);
    all[1..].iter_mut().for_each(|check| check.every = Duration::from_secs(86_400));
    let mut rig =
        Rig::new(
            &all,
            |name: &str, now_ms| {
                if name == "c0" && now_ms > 20_000 { unreachable() } else { passes() }
            },
        );
    assert_eq!(rig.until(90_000).counts(), [1]);
    assert_eq!(rig.attempts.values().filter(|times| times.len() > 1).count(), 1 + CONTROL_CHECKS);
}

#[test]
fn a_check_that_cannot_run_is_no_control() {
    let mut rig = Rig::new(&checks(5), |name: &str, now_ms| match (name, now_ms) {
        (_, ..20_000) => passes(),
        ("c0", _) => unreachable(),
        _ => (Status::Unknown("no right".into()), 1),
    });
    assert_eq!(rig.until(32_000).counts(), [1]);
    assert_eq!(rig.result("c1").unwrap().vote(), None);
}

#[test]
fn a_reload_keeps_unchanged_checks_and_skips_old_attempts_of_changed_ones() {
    let mut all = checks(3);
    let mut rig = Rig::new(&all, |name: &str, now_ms| {
        if name == "c1" && now_ms < 5_000 {
            (Status::Unknown("old".into()), 9_000)
        } else {
            passes()
        }
    });
    all[1].timeout = Duration::from_secs(1);
    rig.until(5_000).schedule.set(&all[..2], 5_000);
    assert_eq!(rig.until(9_500).result("c0").unwrap().since_ms, PACE_MS);
    assert_eq!(rig.result("c1").unwrap().outcome.status, Status::Passed);
    assert_eq!(rig.schedule.reported().count(), 2);
}

#[test]
fn a_new_display_name_or_group_keeps_the_result() {
    let mut all = checks(1);
    let mut rig = Rig::new(&all, |_: &str, _| passes());
    (all[0].display_name, all[0].group) = ("My Shop".parse().ok(), "Websites".parse().ok());
    rig.until(5_000).schedule.set(&all, 5_000);
    let (check, result) = rig.schedule.reported().next().unwrap();
    assert_eq!(result.unwrap().since_ms, PACE_MS);
    let facts = crate::list::item(check, result, 0).facts;
    assert_eq!((&*facts["display_name"], &*facts["group"]), ("My Shop", "Websites"));
    assert!(!facts.contains_key("edited_ms"));
}

#[test]
fn a_check_with_other_settings_says_when_it_was_edited() {
    let mut all = checks(1);
    let mut rig = Rig::new(&all, |_: &str, _| passes());
    all[0].timeout /= 2;
    for now_ms in [5_000, 9_000] {
        rig.until(now_ms).schedule.set(&all, now_ms);
        let (check, result) = rig.schedule.reported().next().unwrap();
        assert_eq!(&*crate::list::item(check, result, 1).facts["edited_ms"], "5001");
    }
}

#[test]
fn a_disconnected_host_tries_a_rare_check_again_soon() {
    let check = Check { every: Duration::from_secs(86_400), ..checks(1).remove(0) };
    let cause = Cause::new(CauseKind::Disconnected, "the cable is unplugged");
    let mut rig = Rig::new(&[check], |_: &str, _| (Status::Unknown(cause.clone()), 1));
    let attempts = &rig.until(2 * DISCONNECTED_EVERY_MS + 1_000).attempts["c0"];
    assert!(attempts.len() >= 3, "{attempts:?}");
}

#[test]
fn a_target_that_responds_waits_for_no_hanging_check() {
    let mut all = checks(2);
    all[0].every = Duration::from_secs(1);
    let mut rig = Rig::new(&all, |name: &str, now_ms| match (name, now_ms) {
        ("c0", 20_000..60_000) => refused(),
        ("c1", 15_000..) => hangs(),
        _ => passes(),
    });
    let passes_at = |rig: &mut Rig<_>, ms| rig.until(ms).result("c0").unwrap().vote();
    assert_eq!([22_100, 61_100].map(|ms| passes_at(&mut rig, ms)), [Some(false), Some(true)]);
}

#[test]
fn a_failure_waits_at_most_a_minute_for_a_slow_control() {
    let mut rig = Rig::new(&checks(2), |name: &str, now_ms| match (name, now_ms) {
        (_, ..20_000) => passes(),
        ("c0", _) => unreachable(),
        _ => (Status::Failed("timed out".into()), 300_000),
    });
    let reported = rig.until(20_000 + 11_501 + MAX_HOLD_MS).result("c0");
    assert_eq!(reported.unwrap().vote(), Some(false));
}

#[test]
fn failures_that_do_not_count_run_no_rare_check_early() {
    let mut all = checks(2);
    all[1].every = Duration::from_secs(86_400);
    let fails = std::cell::Cell::new(true);
    let mut rig = Rig::new(&all, |name: &str, _| {
        if name == "c0" && !fails.replace(!fails.get()) { unreachable() } else { passes() }
    });
    assert_eq!(rig.until(100_000).attempts["c1"].len(), 1);
}

#[test]
fn failures_are_counted_once_in_each_interval_and_start_again_after_a_pass() {
    let check = Check { failures: 3, ..checks(1).remove(0) };
    let is_down = |now_ms| (20_000..40_000).contains(&now_ms) || now_ms >= 50_000;
    let mut rig =
        Rig::new(
            std::slice::from_ref(&check),
            |_: &str, now_ms| {
                if is_down(now_ms) { refused() } else { passes() }
            },
        );
    let regular_ms = *rig.until(19_999).attempts["c0"].last().unwrap();
    let states = [1, 2, 3, 4, 5, 6].map(|round| {
        rig.until(regular_ms + round * 10_000 + 2_000);
        let has_changes = rig.schedule.take_changes();
        rig.result("c0").map(|it| (it.failures, it.is_pending(&check), has_changes)).unwrap()
    });
    let [first, second] = [(1, true, true), (2, true, false)];
    assert_eq!(states, [first, second, (0, false, true), first, second, (3, false, true)]);
}
