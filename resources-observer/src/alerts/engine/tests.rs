mod adopted;
mod causes;
mod check_races;
mod checks;
mod clock;
mod dependencies;
mod edits;
mod ends;
mod events;
mod every_alert;
mod fields;
mod flapping;
mod forecasts;
mod gaps;
mod home;
mod jobs;
mod known;
mod list_defaults;
mod list_sources;
mod lists;
mod locations;
mod metrics;
mod new_hours;
mod offline;
mod other_runs;
mod paused;
mod presence;
mod properties;
mod public;
mod recurring;
mod removal;
mod schedules;
mod several;
mod stored;
mod trends;
mod twins;
mod unknown;
mod world;
mod worse;

use std::collections::{BTreeMap, HashSet};
use std::sync::LazyLock;

use resources_model::contract::{AlertState, Level, Measure, ResourceLevel};

use super::*;
use crate::defaults::MINUTE_MS;

const START_MS: u64 = 1_800_000_000_000;
const SECOND_MS: u64 = 1_000;
const WEEK_MS: u64 = 7 * 24 * 60 * MINUTE_MS;

/// A sample that `host` took `at_ms` after the start.
fn sample(host: &str, sequence: u64, at_ms: u64, cpu: f64) -> Analysis {
    // It is decoded only once, as these tests create millions of samples.
    static BLANK: LazyLock<Analysis> = LazyLock::new(|| {
        let mut value =
            serde_json::to_value(Measure::new(HostName::new("web").unwrap(), 0, 0.0)).unwrap();
        value["cpu_result"] = "LOW".into();
        value["level"] = "LOW".into();
        serde_json::from_value(value).unwrap()
    });
    let level = if cpu >= 75.0 { Level::High } else { Level::Low };
    let mut analysis = BLANK.clone();
    analysis.host = HostName::new(host).unwrap();
    analysis.run = Some("r".into());
    analysis.sequence = Some(sequence);
    analysis.timestamp_ms = START_MS + at_ms;
    analysis.interval_ms = Some(SECOND_MS);
    analysis.cpu_percentage = cpu;
    analysis.resources = vec![ResourceLevel { name: "cpu".into(), percentage: cpu, level }];
    analysis
}

/// An engine and its alerts. Times are in milliseconds after the start.
struct Stage {
    engine: Engine,
    alerts: Vec<AlertMessage>,
    /// A counter for numbering samples whose clock may be set back.
    sent: u64,
}

impl Stage {
    fn new(rules: &str) -> Self {
        let mut engine = Engine::new(Rules::parse("r.toml", rules).unwrap());
        engine.hours.keep();
        let mut this = Self { engine, alerts: Vec::new(), sent: 0 };
        this.tick(0);
        this
    }

    fn observe(&mut self, analysis: &Analysis, at_ms: u64) {
        self.engine.evaluate_sample(
            &ReceivedSample::alone(analysis, &[]),
            START_MS + at_ms,
            &mut self.alerts,
        );
    }

    fn edit(&mut self, rules: &str) {
        self.engine.set_rules(Rules::parse("r.toml", rules).unwrap());
    }

    /// Sends a sample of `web` with this usage of the CPU each second, and ticks.
    fn use_cpu(&mut self, cpu: f64, seconds: u64) {
        for _ in 0..seconds {
            self.sent += 1;
            let at_ms = self.sent * SECOND_MS;
            self.observe(&sample("web", self.sent, at_ms, cpu), at_ms);
            self.tick(at_ms);
        }
    }

    fn adopt(&mut self, raised: &[Alert], at_ms: u64) {
        raised.iter().for_each(|alert| self.engine.adopt(&alert.clone().into(), START_MS + at_ms));
    }

    fn tick(&mut self, at_ms: u64) {
        self.engine.evaluate_time(START_MS + at_ms, &mut self.alerts);
    }

    /// Ticks once a second, after `from_s` and up to `to_s`.
    fn wait(&mut self, from_s: u64, to_s: u64) {
        for second in from_s + 1..=to_s {
            self.tick(second * SECOND_MS);
        }
    }

    /// The notifying messages since the last call: the host, the kind, and whether it is raised.
    fn take(&mut self) -> Vec<(String, AlertKind, bool)> {
        let of = |alert: AlertMessage| {
            (alert.host.to_string(), alert.kind, alert.state == AlertState::Raised)
        };
        self.alerts.drain(..).filter(|alert| !alert.is_update).map(of).collect()
    }

    /// The titles of the notifications since the last call.
    fn take_titles(&mut self) -> Vec<String> {
        let notified = self.alerts.drain(..).filter(AlertMessage::notifies);
        notified.map(|alert| resources_model::alert_text::title(&alert)).collect()
    }

    /// The notifying messages since the last call: the kind, and the reason if the alert has ended.
    fn take_ends(&mut self) -> Vec<(AlertKind, Option<EndReason>)> {
        self.alerts
            .drain(..)
            .filter(|alert| !alert.is_update)
            .map(|alert| (alert.kind, alert.reason))
            .collect()
    }
}

/// An alert that is raised, and then ends for `reason`.
fn episode(kind: AlertKind, reason: EndReason) -> Vec<(AlertKind, Option<EndReason>)> {
    vec![(kind, None), (kind, Some(reason))]
}

fn one(kind: AlertKind, raised: bool) -> Vec<(String, AlertKind, bool)> {
    vec![("web".to_owned(), kind, raised)]
}

#[test]
fn a_high_level_is_raised_after_its_hold_and_cleared_after_the_clear_hold() {
    let rules = "[default]\nflapping.enabled = false\n\
                 cpu = { raise = 90, clear = 80, hold = \"3s\", clear_hold = \"2s\" }";
    let mut stage = Stage::new(rules);
    let values = [95.0, 95.0, 95.0, 95.0, 85.0, 79.0, 81.0, 79.0, 79.0, 79.0, 89.0];
    let mut alerts = BTreeMap::new();
    for (second, cpu) in (0..).zip(values) {
        stage.observe(&sample("web", second, second * SECOND_MS, cpu), second * SECOND_MS);
        for alert in stage.alerts.drain(..) {
            alerts.insert(second, alert);
        }
    }
    assert_eq!(alerts.keys().copied().collect::<Vec<u64>>(), [3, 9]);
    let (raised, cleared) = (&alerts[&3], &alerts[&9]);
    assert_eq!((raised.state, cleared.state), (AlertState::Raised, AlertState::Cleared));
    assert_eq!((raised.resource.as_deref(), raised.percentage), (Some("cpu"), Some(95.0)));
    assert_eq!((raised.since_ms, raised.timestamp_ms), (START_MS, START_MS + 3_000));
    assert_eq!((&raised.id, raised.since_ms), (&cleared.id, cleared.since_ms));
}

#[test]
fn a_new_display_name_is_reported_before_other_hosts_and_without_a_sample() {
    let mut stage = Stage::new("");
    (0..20).for_each(|number| stage.observe(&sample(&format!("web-{number}"), 0, 0, 1.0), 0));
    stage.engine.set_rules(Rules::parse("r.toml", "host.web-7.display_name = 'Shop'").unwrap());
    let first = stage.engine.take_unreported(99);
    let [Reported { host, rules, .. }] = &*first else { panic!("{} hosts", first.len()) };
    assert_eq!((host.as_str(), &rules.display_name), ("web-7", &"Shop".parse().ok()));
    assert_eq!(stage.engine.take_unreported(99).len(), 19);
}

#[test]
fn new_rules_keep_a_hold_and_an_alert_and_end_the_alert_of_a_removed_rule() {
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = '1h' }");
    let mut alerts = Vec::new();
    for second in 0..20 {
        let rules = match second {
            5 => Some("default.cpu = { raise = 92, hold = '8s' }"),
            12 => Some("host.web.cpu = { raise = 91, hold = '10s' }"),
            17 => Some("default.cpu.enabled = false"),
            _ => None,
        };
        if let Some(rules) = rules {
            stage.engine.take_unreported(9);
            stage.engine.set_rules(Rules::parse("r.toml", rules).unwrap());
            assert_eq!(stage.engine.take_unreported(9).len(), 1, "the page learns the new rules");
        }
        stage.observe(&sample("web", second, second * SECOND_MS, 95.0), second * SECOND_MS);
        stage.tick(second * SECOND_MS);
        alerts.extend(stage.take_ends().into_iter().map(|(_, reason)| (second, reason)));
    }
    assert_eq!(alerts, [(8, None), (17, Some(EndReason::RuleRemoved))]);
}

#[test]
fn a_rule_may_use_the_level_of_the_analysis() {
    let rules =
        "default.cpu = { raise = \"HIGH\", clear = \"LOW\", hold = \"0s\", clear_hold = \"0s\" }";
    let mut stage = Stage::new(rules);
    stage.observe(&sample("web", 0, 0, 76.0), 0);
    assert_eq!(stage.take(), one(AlertKind::Level, true));
    stage.observe(&sample("web", 1, 9_000, 10.0), 9_000);
    assert_eq!(stage.take(), one(AlertKind::Level, false));
}

#[test]
fn a_raised_alert_is_repeated_when_the_rule_asks_for_it() {
    let mut stage =
        Stage::new("default = { repeat = \"1m\", cpu = { raise = 90, hold = \"0s\" } }");
    for second in 0..150 {
        let at_ms = second * SECOND_MS;
        stage.observe(&sample("web", second, at_ms, 99.0), at_ms);
    }
    let repeats: Vec<_> = stage.alerts.iter().map(|alert| alert.repeat).collect();
    assert_eq!(repeats, [None, Some(1), Some(2)]);
    let ids: HashSet<_> = stage.alerts.iter().map(|alert| &alert.id).collect();
    assert_eq!(ids.len(), 1);
}

#[test]
fn a_problem_in_quiet_hours_is_raised_after_them() {
    // The start is at 08:00 UTC.
    let rules = "[default]\ncpu = { raise = 90, hold = \"0s\" }\n\
                 quiet = [{ from = \"07:00\", to = \"08:01\" }]";
    let mut stage = Stage::new(rules);
    for second in 0..60 {
        stage.observe(&sample("web", second, second * SECOND_MS, 99.0), second * SECOND_MS);
    }
    assert_eq!(stage.take(), []);
    stage.observe(&sample("web", 60, MINUTE_MS, 99.0), MINUTE_MS);
    assert_eq!(stage.take(), one(AlertKind::Level, true));
}

#[test]
fn a_host_is_offline_after_ten_intervals_and_never_before_15_s() {
    let mut stage = Stage::new("");
    for second in 0..=200 {
        stage.observe(&sample("other", second, second * SECOND_MS, 1.0), second * SECOND_MS);
        if second <= 100 {
            stage.observe(&sample("web", second, second * SECOND_MS, 1.0), second * SECOND_MS);
        }
        stage.tick(second * SECOND_MS);
        let expected = if second == 115 { one(AlertKind::Silent, true) } else { Vec::new() };
        assert_eq!(stage.take(), expected, "after {second} s");
    }
    stage.observe(&sample("web", 201, 200_500, 1.0), 200_500);
    assert_eq!(stage.take(), one(AlertKind::Silent, false));
}

#[test]
fn the_only_host_may_be_offline_too() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 60);
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
}

#[test]
fn setting_our_clock_back_hides_no_offline_host() {
    let mut stage = Stage::new("");
    stage.wait(0, 5);
    stage.observe(&sample("web", 0, 3_600_000, 1.0), 3_600_000);
    stage.tick(3_600_000);
    stage.wait(10, 60);
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
}

#[test]
fn a_host_that_is_expected_to_be_off_is_never_offline() {
    let mut stage = Stage::new("[host.web]\nexpected_offline = true");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 100);
    assert_eq!(stage.take(), []);
}

#[test]
fn a_host_that_was_stopped_in_order_is_stopped_and_not_offline() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.observe(&Analysis { stopping: true, ..sample("web", 1, 500, 1.0) }, 500);
    stage.wait(0, 60);
    assert_eq!(stage.take(), []);
    stage.wait(60, 200);
    assert_eq!(stage.take(), one(AlertKind::Stopped, true));
    // A tracker that was stopped on purpose may start again without an alert.
    stage.observe(&Analysis { run: Some("s".into()), ..sample("web", 0, 201_000, 1.0) }, 201_000);
    assert_eq!(stage.take(), one(AlertKind::Stopped, false));
}

#[test]
fn a_restart_after_a_crash_is_raised_and_cleared_after_a_while() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 7, 0, 1.0), 0);
    let restarted =
        |sequence, at_ms| Analysis { run: Some("s".into()), ..sample("web", sequence, at_ms, 1.0) };
    stage.observe(&restarted(0, 1_000), 1_000);
    assert_eq!(stage.take(), one(AlertKind::Restarted, true));
    for second in 2..=301 {
        stage.observe(&restarted(second, second * SECOND_MS), second * SECOND_MS);
        stage.tick(second * SECOND_MS);
    }
    assert_eq!(stage.take(), one(AlertKind::Restarted, false));
}

#[test]
fn a_late_sample_of_an_earlier_run_is_no_restart() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 7, 10_000, 1.0), 10_000);
    let spooled =
        |sequence| Analysis { run: Some("o".into()), ..sample("web", sequence, 5_000, 99.0) };
    stage.observe(&spooled(3), 10_100);
    stage.observe(&sample("web", 6, 9_000, 99.0), 10_200);
    assert_eq!(stage.take(), []);
}

#[test]
fn a_reboot_is_a_restart_although_the_tracker_was_stopped_in_order() {
    let mut stage = Stage::new("");
    let up = |uptime, analysis| Analysis { uptime_seconds: Some(uptime), ..analysis };
    stage.observe(&up(900, sample("web", 0, 0, 1.0)), 0);
    stage.observe(&Analysis { stopping: true, ..up(901, sample("web", 1, 900, 1.0)) }, 900);
    let booted = Analysis { run: Some("s".into()), ..sample("web", 0, 30_000, 1.0) };
    stage.observe(&up(12, booted), 30_000);
    assert_eq!(stage.take(), one(AlertKind::Restarted, true));
}

#[test]
fn a_clock_that_differs_from_all_others_is_off() {
    for skew_ms in [-60_000_i64, 60_000] {
        let mut stage = Stage::new("");
        stage.tick(99_000);
        for second in 100..=190 {
            let at_ms = second * SECOND_MS;
            stage.observe(&sample("right", second, at_ms, 1.0), at_ms);
            let theirs = at_ms.saturating_add_signed(skew_ms);
            stage.observe(&sample("web", second, theirs, 1.0), at_ms);
            stage.tick(at_ms);
        }
        assert_eq!(stage.take(), one(AlertKind::Clock, true), "{skew_ms}");
    }
}

#[test]
fn samples_that_are_all_late_say_nothing_about_clocks() {
    let mut stage = Stage::new("");
    stage.tick(119_000);
    for second in 0..=200 {
        let at_ms = second * SECOND_MS;
        for host in ["a", "b", "c"] {
            stage.observe(&sample(host, second, at_ms, 1.0), at_ms + 120_000);
        }
        stage.tick(at_ms + 120_000);
    }
    assert_eq!(stage.take(), [pipeline(true), pipeline(false)][..0]);
}

fn pipeline(raised: bool) -> (String, AlertKind, bool) {
    (Alert::PIPELINE.to_owned(), AlertKind::Pipeline, raised)
}

#[test]
fn one_alert_stands_for_all_hosts_when_none_sends() {
    let mut stage = Stage::new("");
    let all = |stage: &mut Stage, second: u64| {
        for host in ["a", "b", "c"] {
            stage.observe(&sample(host, second, second * SECOND_MS, 1.0), second * SECOND_MS);
        }
    };
    all(&mut stage, 0);
    stage.wait(0, 600);
    assert_eq!(stage.take(), [pipeline(true)]);
    for second in 601..=700 {
        all(&mut stage, second);
        stage.tick(second * SECOND_MS);
    }
    assert_eq!(stage.take(), [pipeline(false)]);
}

#[test]
fn no_host_is_offline_while_only_a_backlog_arrives() {
    let mut stage = Stage::new("");
    for second in 0..=60 {
        for host in ["a", "b", "c"] {
            // After ten seconds only duplicates arrive, and the new samples wait behind them.
            let sampled = if second <= 10 { second } else { second % 10 };
            stage.observe(&sample(host, sampled, sampled * SECOND_MS, 1.0), second * SECOND_MS);
        }
        stage.tick(second * SECOND_MS);
    }
    assert_eq!(stage.take(), [pipeline(true)]);
    stage.observe(&sample("a", 61, 61_000, 1.0), 61_000);
    assert_eq!(stage.take(), [pipeline(false)]);
}

#[test]
fn an_outage_of_the_broker_is_one_alert() {
    let mut stage = Stage::new("");
    let all = |stage: &mut Stage, second: u64| {
        for host in ["a", "b", "c"] {
            stage.observe(&sample(host, second, second * SECOND_MS, 1.0), second * SECOND_MS);
        }
    };
    all(&mut stage, 0);
    stage.engine.link(false, START_MS + 500);
    stage.wait(0, 300);
    stage.engine.link(true, START_MS + 300_500);
    stage.wait(300, 310);
    all(&mut stage, 311);
    stage.wait(311, 320);
    assert_eq!(stage.take(), [pipeline(true), pipeline(false)]);
}

#[test]
fn a_large_fleet_is_offline_and_returns() {
    const HOSTS: usize = 40_000;
    let mut stage = Stage::new("");
    let names: Vec<String> = (0..HOSTS).map(|number| format!("host-{number}")).collect();
    for round in 0..2_u64 {
        let from = round * 100;
        for (at, name) in names.iter().enumerate() {
            let sequence = from + 1 + u64::from(at == 0);
            stage.observe(&sample(name, sequence, from * SECOND_MS, 1.0), from * SECOND_MS);
        }
        let alerts = stage.take();
        assert_eq!(alerts.len(), if round == 0 { 0 } else { HOSTS });
        assert!(alerts.iter().all(|(_, kind, raised)| *kind == AlertKind::Silent && !*raised));
        for second in from + 1..from + 100 {
            let witness = sample("witness", second, second * SECOND_MS, 1.0);
            stage.observe(&witness, second * SECOND_MS);
            stage.tick(second * SECOND_MS);
        }
        let alerts = stage.take();
        assert_eq!(alerts.len(), HOSTS);
        assert!(alerts.iter().all(|(_, kind, raised)| *kind == AlertKind::Silent && *raised));
    }
    assert_eq!(stage.engine.host_count(), HOSTS + 1);
}

#[test]
fn a_host_is_forgotten_after_a_week_unless_it_has_an_alert() {
    for (rules, cpu, alerts) in [
        ("", 1.0, one(AlertKind::Silent, true)),
        (
            "default = { silent.enabled = false, cpu.hold = '0s' }",
            99.0,
            one(AlertKind::Level, true),
        ),
        ("default.silent.enabled = false", 1.0, Vec::new()),
    ] {
        // The same must hold if the observer was down for that week.
        for watched_s in [1, 30] {
            let mut stage = Stage::new(rules);
            stage.observe(&sample("web", 0, 0, cpu), 0);
            stage.wait(0, watched_s);
            stage.wait(WEEK_MS / SECOND_MS, WEEK_MS / SECOND_MS + 60);
            assert_eq!(stage.take(), alerts, "{rules}");
            assert_eq!(stage.engine.host_count(), alerts.len(), "{rules}");
        }
    }
}

#[test]
fn a_typical_host_that_is_about_to_flap_takes_at_most_one_and_a_half_kibibytes() {
    let full = include_bytes!("../../../../resources-core/tests/golden/analysis_full.json");
    let key = "web-1.eu.example.com.analysis";
    let mut analysis = Analysis::decode(key, full).unwrap();
    assert_eq!(analysis.resources.len(), 5);
    let mut stage = Stage::new("");
    // Each resource is about to flap, which takes the most memory.
    for sequence in 0..5 {
        analysis.sequence = Some(sequence);
        analysis.timestamp_ms += 1;
        for resource in &mut analysis.resources {
            resource.percentage = if sequence % 2 == 0 { 99.0 } else { 1.0 };
        }
        stage.observe(&analysis, sequence);
    }
    let (name, host) = stage.engine.hosts.iter().next().unwrap();
    let entry = size_of::<(HostName, Box<Host>)>() + size_of::<Host>();
    let bytes = entry + name.as_str().len() + 16 + host.heap_bytes();
    println!("{bytes} bytes a host");
    assert!(bytes <= 1_536, "{bytes}");
}
