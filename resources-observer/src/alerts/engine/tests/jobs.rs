//! Tests of jobs, which report their runs to a ping URL.

use std::slice;

use resources_model::checks::Verdict;
use resources_model::jobs::{JobStatus, JobUpdate, Output, Ping, PingMessage, Signal};

use super::*;

const EVERY: &str = "every = '100s'\ngrace = '20s'";

/// An observer with the job `a`, and a web server. Times are seconds since the start.
struct Hub {
    engine: Engine,
    alerts: Vec<AlertMessage>,
    now_s: u64,
    /// `None` while the web server is down.
    receiving_since_s: Option<u64>,
    maintenance: Vec<Range<u64>>,
}

const fn ms(seconds: u64) -> u64 {
    START_MS + seconds * SECOND_MS
}

fn rules(keys: &str) -> Rules {
    Rules::parse("r.toml", &format!("[job.a]\ntoken = 'x'\n{keys}")).unwrap()
}

impl Hub {
    fn new(keys: &str) -> Self {
        let engine = Engine::new(Rules::default());
        let mut hub = Self {
            engine,
            alerts: Vec::new(),
            now_s: 0,
            receiving_since_s: Some(0),
            maintenance: Vec::new(),
        };
        hub.engine.set_events_link(true, START_MS);
        hub.reload(rules(keys));
        hub
    }

    fn reload(&mut self, rules: Rules) {
        self.engine.set_rules(rules);
        self.engine.reload_jobs(|_| Some([1; 32]), ms(self.now_s), &mut self.alerts);
    }

    fn deliver(&mut self, at_ms: u64, ping: Option<Ping>, may_repeat: bool) {
        let Some(since_s) = self.receiving_since_s else { return };
        let maintenance = self.maintenance.iter().filter(|it| it.contains(&self.now_s));
        let maintenance = maintenance.map(|it| ("check:job:a".into(), ms(it.end))).collect();
        let message = PingMessage {
            at_ms,
            receiving_since_ms: ms(since_s),
            ping,
            maintenance,
            uptime: None,
            forecasts: None,
        };
        self.engine.receive_ping(message, may_repeat, ms(self.now_s), &mut self.alerts);
    }

    fn ping(&mut self, signal: Signal, run_id: &str, output: &str) {
        self.until(self.now_s + 1);
        self.deliver(ms(self.now_s), Some(ping(signal, run_id, output)), false);
    }

    fn until(&mut self, until_s: u64) {
        while self.now_s < until_s {
            self.now_s += 1;
            self.deliver(ms(self.now_s), None, false);
            self.engine.evaluate_time(ms(self.now_s), &mut self.alerts);
        }
    }

    fn web_is_down(&mut self, from_s: u64, until_s: u64) {
        self.until(from_s);
        self.receiving_since_s = None;
        self.until(until_s);
        self.receiving_since_s = Some(until_s);
    }

    /// The notifications since the last call: the note of each alert, or why it ended.
    fn notified(&mut self) -> Vec<String> {
        let alerts = self.alerts.drain(..).filter(|alert| !alert.is_update);
        let describe = |it: AlertMessage| match it.reason {
            Some(reason) => format!("{reason:?}"),
            // The time is cut off, as another test checks it.
            None => it.note.unwrap().split(", 08:").next().unwrap().into(),
        };
        alerts.map(describe).collect()
    }

    fn status(&self) -> JobStatus {
        let last = self.engine.jobs.reports.iter().rev().find_map(|report| match &report.jobs {
            JobUpdate::Job { status, .. } => Some(status),
            JobUpdate::Names(_) | JobUpdate::Maintenance(_) => None,
        });
        *last.unwrap().clone()
    }

    /// What a restored observer reads of this one's reports.
    fn reported(&self) -> LaterMessages {
        let mut messages = LaterMessages::default();
        self.engine.jobs.reports.iter().for_each(|it| messages.receive_jobs(it.jobs.clone()));
        messages
    }

    /// Each run as it was last reported: the second of its start, its outcome and its duration.
    fn runs(&self) -> String {
        let mut all = BTreeMap::new();
        for report in &self.engine.jobs.reports {
            let JobUpdate::Job { runs, .. } = &report.jobs else { continue };
            for run in runs {
                let took =
                    run.duration_ms.map(|it| format!(" {}s", it / 1_000)).unwrap_or_default();
                let at_s = (run.at_ms - START_MS) / 1_000;
                all.insert(run.at_ms, format!("{at_s} {:?}{took}", run.outcome));
            }
        }
        all.into_values().collect::<Vec<_>>().join(", ")
    }
}

fn ping(signal: Signal, run_id: &str, output: &str) -> Ping {
    let text = |text: &str| (!text.is_empty()).then(|| text.into());
    let (run_id, output) = (text(run_id), text(output).map(Output));
    Ping { job: "a".into(), signal, run_id, duration_ms: None, output }
}

const LATE: &str = "no ping within 20 s of the expected time";

#[test]
fn a_job_is_unknown_until_its_first_run_and_late_after_its_grace_time() {
    let mut hub = Hub::new(EVERY);
    assert_eq!(hub.status().verdict, Verdict::Unknown);
    hub.ping(Signal::Success, "", "");
    hub.until(121);
    assert_eq!((hub.status().verdict, hub.notified().len()), (Verdict::Up, 0));
    hub.until(250);
    assert_eq!(hub.alerts[0].resource.as_deref(), Some("check:job:a"));
    hub.ping(Signal::Start, "", "");
    assert_eq!(hub.notified(), [LATE], "a start clears nothing");
    hub.ping(Signal::Success, "", "");
    assert_eq!(hub.notified(), ["Recovered"]);
    assert_eq!(hub.runs(), "1 Success, 101 Missed, 251 Success 1s");
}

#[test]
fn a_failure_alerts_at_once_with_its_exit_status_and_the_logged_output() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Log, "", "disk full");
    assert_eq!((hub.status().verdict, hub.alerts.len()), (Verdict::Unknown, 0));
    hub.ping(Signal::Failure(Some(2)), "", "");
    assert_eq!(hub.alerts[0].log_lines.lines(), ["disk full".into()]);
    hub.until(500);
    assert_eq!(hub.notified(), ["failed with exit status 2"]);
}

#[test]
fn a_run_that_hangs_alerts_although_another_one_succeeds() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Start, "one", "");
    hub.ping(Signal::Start, "two", "");
    hub.ping(Signal::Success, "two", "");
    hub.until(30);
    assert_eq!(hub.notified(), ["started, but has not finished after 20 s"]);
    assert_eq!(hub.runs(), "1 Unfinished, 2 Success 1s");
    hub.ping(Signal::Success, "one", "");
    assert_eq!(hub.runs(), "1 Success 30s, 2 Success 1s");
}

#[test]
fn a_run_that_was_due_during_an_outage_of_the_hub_is_unknown_and_the_next_one_counts() {
    for (keys, late_s) in [(EVERY, 370), ("cron = '*/2 * * * *'\ngrace = '20s'", 380)] {
        let mut hub = Hub::new(keys);
        hub.ping(Signal::Success, "", "");
        hub.web_is_down(90, 250);
        hub.until(late_s - 70);
        assert_eq!((hub.status().verdict, hub.notified().len()), (Verdict::Unknown, 0), "{keys}");
        assert!(hub.runs().ends_with("Unknown"), "{}", hub.runs());
        hub.until(late_s + 60);
        assert_eq!(hub.notified(), [LATE], "{keys}");
    }
}

#[test]
fn an_outage_of_the_hub_hides_a_missed_run_only_if_the_job_usually_runs_then() {
    for (usual_s, notified) in [(100, &[LATE][..]), (60, &[])] {
        let mut hub = Hub::new(EVERY);
        hub.ping(Signal::Success, "", "");
        hub.until(usual_s);
        hub.ping(Signal::Success, "", "");
        hub.web_is_down(usual_s + 50, usual_s + 70);
        hub.until(usual_s + 130);
        assert_eq!(hub.notified(), notified, "every {usual_s} s");
    }
}

#[test]
fn a_late_job_names_the_expected_time_with_its_zone() {
    let mut hub = Hub::new("cron = '2 9 * * *'\nzone = '+01:00'\ngrace = '20s'");
    hub.until(200);
    assert_eq!(hub.alerts[0].note.as_deref(), Some(&*format!("{LATE}, 09:02 +01:00")));
}

#[test]
fn an_unconfirmed_run_notifies_once_if_the_next_one_is_far_off() {
    let mut hub = Hub::new("cron = '2 8 * * *'\ngrace = '20s'");
    hub.web_is_down(125, 130);
    hub.until(1_000);
    assert_eq!(hub.alerts.iter().map(|it| it.level).collect::<Vec<_>>(), [Some(Level::Medium)]);
    hub.ping(Signal::Success, "", "");
    assert_eq!(hub.notified()[1], "Recovered");
}

#[test]
fn one_outage_of_the_hub_counts_once_however_many_runs_it_hides() {
    let mut hub = Hub::new(EVERY);
    ["a", "b", "c"].into_iter().for_each(|id| hub.ping(Signal::Start, id, ""));
    hub.web_is_down(5, 10);
    hub.until(60);
    assert_eq!((hub.status().verdict, hub.notified().len()), (Verdict::Unknown, 0));
    hub.ping(Signal::Success, "", "");
    assert_eq!(hub.runs(), "1 Unknown, 2 Unknown, 3 Unknown, 61 Success");
}

#[test]
fn a_run_that_starts_in_time_may_finish_but_a_job_that_only_starts_is_late() {
    let mut hub = Hub::new(EVERY);
    for at_s in [115, 130] {
        hub.until(at_s);
        assert!(hub.notified().is_empty());
        hub.ping(Signal::Start, "", "");
    }
    hub.until(133);
    assert_eq!(hub.notified(), [LATE]);
    hub.ping(Signal::Failure(Some(9)), "", "");
    assert_eq!(hub.notified(), ["failed with exit status 9"], "that is worse");
}

#[test]
fn a_hub_that_restarts_during_every_run_does_not_hide_a_dead_job_for_ever() {
    let mut hub = Hub::new(EVERY);
    (1..=3).for_each(|run| hub.web_is_down(run * 100 - 2, run * 100));
    hub.until(330);
    assert_eq!(hub.notified(), ["no ping for 3 runs, though the hub was down during each"]);
}

#[test]
fn a_backlog_notifies_of_its_failure_but_not_of_a_lateness_that_is_over() {
    let mut hub = Hub::new(EVERY);
    hub.now_s = 1_000;
    let backlog = [(200, Signal::Success), (201, Signal::Failure(None)), (202, Signal::Success)];
    for may_repeat in [false, true] {
        for (at_s, signal) in backlog {
            hub.deliver(ms(at_s), Some(ping(signal, "", "")), may_repeat);
        }
    }
    assert_eq!(hub.notified(), ["the run failed", "Recovered"]);
    assert_eq!(hub.runs(), "100 Missed, 200 Success, 201 Failure, 202 Success");
}

#[test]
fn a_longer_period_a_pause_or_a_removal_ends_the_alert_without_a_recovery() {
    let paused = format!("{EVERY}\nenabled = false");
    for changed in [rules("every = '1h'"), rules(&paused), Rules::default()] {
        let mut hub = Hub::new(EVERY);
        hub.ping(Signal::Success, "", "");
        hub.until(130);
        hub.reload(changed);
        hub.until(400);
        assert_eq!(hub.notified(), [LATE, "RuleRemoved"]);
    }
}

#[test]
fn a_job_whose_schedule_an_earlier_version_stored_is_late_on_time() {
    let mut hub = Hub::new(EVERY);
    hub.until(110);
    let mut stored = serde_json::json!(hub.engine.jobs.to_store().next().unwrap().1);
    stored["schedule"] = "every 100 s".into();
    hub.engine.jobs.restore([("a".into(), serde_json::from_value(stored).unwrap())].into());
    hub.reload(rules(EVERY));
    hub.until(125);
    assert_eq!(hub.notified(), [LATE]);
}

#[test]
fn an_observer_that_lost_its_state_clears_the_alert_of_a_job() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Failure(None), "", "");
    let raised = hub.alerts.remove(0);
    hub.engine = Engine::new(rules(EVERY));
    hub.engine.adopt(&raised, ms(1));
    hub.reload(rules(EVERY));
    assert_eq!(hub.status().verdict, Verdict::Down);
    hub.ping(Signal::Success, "", "");
    assert_eq!((&hub.alerts[0].id, hub.alerts[0].reason), (&raised.id, Some(EndReason::Recovered)));
}

#[test]
fn a_web_server_that_stays_down_has_an_alert_of_its_own() {
    let mut hub = Hub::new(EVERY);
    hub.web_is_down(10, 400);
    assert_eq!(hub.alerts[0].resource.as_deref(), Some(AlertMessage::HUB_PINGS));
    hub.until(402);
    assert_eq!(hub.notified()[1..], ["Recovered"]);
}

#[test]
fn a_dead_web_server_is_reported_without_jobs_only_if_there_was_one() {
    for had_one in [true, false] {
        let mut hub = Hub::new(EVERY);
        hub.reload(Rules::default());
        hub.web_is_down(u64::from(had_one), 400);
        assert_eq!(hub.alerts.len(), usize::from(had_one));
        hub.now_s += WEEK_MS / SECOND_MS;
        hub.engine.evaluate_time(ms(hub.now_s), &mut hub.alerts);
        assert_eq!(hub.alerts.last().and_then(|it| it.reason), had_one.then_some(EndReason::Gone));
    }
}

#[test]
fn a_job_gets_its_period_from_the_end_of_maintenance() {
    let mut hub = Hub::new(EVERY);
    hub.maintenance.push(10..300);
    hub.ping(Signal::Success, "", "");
    hub.ping(Signal::Start, "", "");
    hub.until(420);
    assert_eq!((hub.notified().len(), hub.status().verdict), (0, Verdict::Up));
    hub.until(425);
    assert_eq!(hub.notified().len(), 1);
}

#[test]
fn repeated_maintenance_does_not_hide_a_job_that_never_runs() {
    const DAY_S: u64 = 86_400;
    for (keys, days) in [("every = '24h'", 2), ("cron = '0 8 * * *'", 1)] {
        let mut hub = Hub::new(keys);
        hub.maintenance = (1..4).map(|day| day * DAY_S - 600..day * DAY_S + 3 * 3_600).collect();
        hub.ping(Signal::Success, "", "");
        hub.until(days * DAY_S + 3 * 3_600 - 1);
        assert_eq!(hub.notified().len(), 0, "{keys}");
        hub.until(days * DAY_S + 5 * 3_600 + 5);
        assert_eq!(hub.notified().len(), 1, "{keys}");
    }
}

/// A daily job that has run once, after a backup from 20 s is restored. Since the backup, another
/// process has seen the maintenance `later` and has run until `until_s`, two minutes ago.
fn restored(before: &Range<u64>, later: &[Range<u64>], until_s: u64) -> Hub {
    let [mut restored, mut hub] = [(); 2].map(|()| {
        let mut hub = Hub::new("every = '24h'");
        hub.maintenance.push(before.clone());
        hub.ping(Signal::Success, "", "");
        hub.until(20);
        hub
    });
    hub.engine.jobs.stored();
    hub.maintenance = later.to_vec();
    hub.until(until_s);

    let now_s = until_s + 120;
    (restored.now_s, restored.receiving_since_s) = (now_s, Some(now_s));
    restored.maintenance = later.to_vec();
    hub.reported().apply_to(&mut restored.engine, &[], ms(now_s), &mut restored.alerts);
    restored.until(now_s + 1);
    restored
}

#[test]
fn a_restore_does_not_prolong_maintenance_that_was_cancelled() {
    let hub = restored(&(10..200_000), &[], 86_400);
    assert_eq!(hub.status().next_ms, Some(ms(86_401)));
}

#[test]
fn a_restore_does_not_let_maintenance_postpone_a_job_twice() {
    let nights = [1, 2].map(|day| day * 86_400 - 600..day * 86_400 + 3 * 3_600);
    let mut hub = restored(&(0..0), &nights, nights[1].end - 60);
    hub.until(nights[1].end + 2 * 3_600 + 5);
    assert_eq!(hub.notified().len(), 1);
}

#[test]
fn an_edit_after_a_restore_counts_from_the_maintenance_that_postponed_the_job() {
    let mut hub = restored(&(0..0), slice::from_ref(&(86_000..100_000)), 100_060);
    hub.reload(rules("every = '25h'"));
    assert_eq!(hub.status().next_ms, Some(ms(100_000 + 25 * 3_600)));
}

#[test]
fn a_daily_job_with_the_default_grace_time_survives_a_day_of_25_hours() {
    let mut hub = Hub::new("every = '24h'");
    hub.ping(Signal::Success, "", "");
    hub.until(25 * 3_600 + 600);
    assert_eq!(hub.notified().len(), 0);
}

#[test]
fn the_alert_of_a_job_has_its_times_and_its_name_and_is_repeated() {
    let mut hub = Hub::new(&format!("{EVERY}\nrepeat = '1m'\ndisplay_name = 'Backup'"));
    hub.ping(Signal::Success, "", "");
    hub.until(190);
    hub.deliver(ms(185), Some(ping(Signal::Success, "", "")), false);
    let [raised, reminder, end] = &*hub.alerts else { panic!("{:?}", hub.alerts) };
    assert_eq!(
        (raised.since_ms, reminder.timestamp_ms, end.ended_ms),
        (ms(121), ms(182), Some(ms(185)))
    );
    assert_eq!(end.display_name, "Backup".parse().ok());
}

#[test]
fn a_job_keeps_the_time_of_its_verdict_while_that_stays() {
    let mut hub = Hub::new(EVERY);
    let signals = [Signal::Success, Signal::Success, Signal::Failure(None), Signal::Failure(None)];
    let since_ms = signals.map(|signal| {
        hub.ping(signal, "", "");
        hub.status().since_ms
    });
    assert_eq!(since_ms, [1, 1, 3, 3].map(ms));
}

#[test]
fn a_run_has_its_own_duration_and_output_and_an_empty_log_is_no_run() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Log, "", "");
    hub.deliver(
        ms(2),
        Some(Ping { duration_ms: Some(7_000), ..ping(Signal::Success, "", "done") }),
        false,
    );
    assert_eq!(hub.runs(), "2 Success 7s");
    let JobUpdate::Job { runs, .. } = &hub.engine.jobs.reports.last().unwrap().jobs else {
        panic!()
    };
    assert_eq!(runs[0].output, Some(Output("done".into())));
}

#[test]
fn a_second_start_leaves_the_first_run_unfinished() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Start, "", "");
    hub.ping(Signal::Start, "", "");
    assert_eq!(
        (&*hub.runs(), hub.status().running_since_ms),
        ("1 Unfinished, 2 Running", Some(ms(2)))
    );
    hub.until(30);
    assert_eq!((hub.status().running_since_ms, hub.status().is_paused), (None, false));
}

#[test]
fn a_redelivered_ping_that_is_older_than_all_remembered_ones_is_a_duplicate() {
    for (pings, at_ms, is_redelivered, counts) in [
        (17, ms(1), true, false),
        (17, ms(1), false, true),
        (16, ms(1), false, false),
        (17, ms(2) + 1, true, true),
        (15, ms(0), true, true),
    ] {
        let mut hub = Hub::new(EVERY);
        (0..pings).for_each(|_| hub.ping(Signal::Success, "", ""));
        hub.deliver(at_ms, Some(ping(Signal::Failure(None), "", "")), is_redelivered);
        assert_eq!(hub.notified().len(), usize::from(counts), "{pings} {at_ms} {is_redelivered}");
    }
}

#[test]
fn a_job_waits_again_when_the_clock_is_set_back_by_over_a_minute() {
    for (now_s, next_s) in [(40, 200), (39, 139)] {
        let mut hub = Hub::new(EVERY);
        hub.until(99);
        hub.ping(Signal::Success, "", "");
        hub.engine.evaluate_time(ms(now_s), &mut hub.alerts);
        assert_eq!(hub.status().next_ms, Some(ms(next_s)));
    }
}

#[test]
fn a_run_that_started_by_a_clock_that_was_ahead_does_not_hang() {
    let mut hub = Hub::new("every = '1h'\ntimeout = '30s'");
    hub.until(10);
    hub.deliver(ms(200), Some(ping(Signal::Start, "", "")), false);
    hub.until(300);
    assert_eq!((hub.notified().len(), hub.status().next_ms), (0, Some(ms(3_600))));
}

#[test]
fn a_late_job_is_not_raised_while_old_heartbeats_keep_arriving() {
    use resources_model::jobs::HEARTBEAT_MS;
    for (age_s, waits) in [(60, false), (61, true)] {
        let mut hub = Hub::new(EVERY);
        hub.receiving_since_s = None;
        hub.until(200);
        hub.receiving_since_s = Some(0);
        hub.deliver(ms(200 - age_s), None, false);
        let until_ms = ms(200) + HEARTBEAT_MS / 2;
        for now_ms in (ms(200)..=until_ms).step_by(100) {
            hub.engine.evaluate_time(now_ms, &mut hub.alerts);
        }
        assert_eq!(hub.alerts[0].timestamp_ms, if waits { until_ms } else { ms(200) });
    }
}

#[test]
fn a_job_is_stored_when_its_alert_is_raised_after_quiet_hours() {
    let mut hub = Hub::new(&format!("{EVERY}\n[[default.quiet]]\nfrom = '08:00'\nto = '08:03'"));
    hub.until(170);
    hub.engine.stored();
    hub.until(179);
    assert_eq!((hub.alerts.len(), hub.engine.jobs.to_store().count()), (0, 0));
    hub.until(180);
    let stored = hub.engine.jobs.to_store().map(|(name, job)| (name.to_owned(), job.unwrap()));
    let stored = serde_json::to_string(&BTreeMap::from_iter(stored)).unwrap();
    hub.engine = Engine::new(Rules::default());
    hub.engine.jobs.restore(serde_json::from_str(&stored).unwrap());
    hub.reload(rules(EVERY));
    hub.ping(Signal::Success, "", "");
    assert_eq!(hub.notified(), [LATE, "Recovered"]);
}

#[test]
fn pausing_a_job_ends_its_alert_and_says_so() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Failure(None), "", "");
    hub.reload(rules(&format!("{EVERY}\nenabled = false")));
    assert!(hub.alerts[1].progress().paused && hub.status().is_paused);
}

#[test]
fn a_shorter_period_counts_from_the_last_run_even_if_it_has_passed() {
    for (every_s, next_s) in [(50, 51), (49, 50), (48, 49)] {
        let mut hub = Hub::new(EVERY);
        hub.ping(Signal::Success, "", "");
        hub.until(50);
        hub.reload(rules(&format!("every = '{every_s}s'")));
        assert_eq!(hub.status().next_ms, Some(ms(next_s)), "{every_s}");
    }
}

#[test]
fn an_unconfirmed_run_keeps_its_time_and_a_late_one_after_it_is_worse() {
    let mut hub = Hub::new("every = '20m'\ngrace = '20s'");
    hub.web_is_down(1_190, 1_230);
    hub.web_is_down(2_420, 2_460);
    hub.until(2_470);
    assert_eq!((hub.status().since_ms, hub.alerts.len()), (ms(1_200), 1));
    let problem = hub.alerts[0].item.as_ref().unwrap().problem.as_deref();
    assert_eq!(problem, Some("has an unconfirmed run"));
    hub.until(3_700);
    assert!(hub.alerts.last().unwrap().progress().worse_revision.is_some());
}

#[test]
fn the_end_of_an_unconfirmed_run_is_that_of_a_warning_unless_a_run_was_late() {
    for (until_s, level) in [(1_300, Some(Level::Medium)), (2_500, None)] {
        let mut hub = Hub::new("every = '20m'\ngrace = '20s'");
        hub.web_is_down(1_190, 1_230);
        hub.until(until_s);
        hub.ping(Signal::Success, "", "");
        let end = hub.alerts.last().unwrap();
        assert_eq!((end.end_reason(), end.level), (Some(EndReason::Recovered), level));
    }
}

#[test]
fn a_restored_backup_takes_the_status_of_a_job_from_the_later_process() {
    let failed = || {
        let mut hub = Hub::new(EVERY);
        hub.ping(Signal::Failure(None), "", "");
        hub
    };
    let (mut backup, mut later) = (failed(), failed());
    later.until(50);
    later.ping(Signal::Success, "", "");
    let messages =
        LaterMessages { ids: [backup.alerts.remove(0).alert.id].into(), ..later.reported() };
    messages.apply_to(&mut backup.engine, &[], ms(51), &mut backup.alerts);
    backup.until(171);
    assert_eq!(backup.notified(), [""; 0]);
    backup.until(172);
    assert_eq!(backup.notified(), [LATE]);
}

#[test]
fn a_restored_job_that_is_unconfirmed_in_the_later_status_gets_that_alert() {
    let keys = "every = '20m'\ngrace = '20s'";
    let (mut backup, mut later) = (Hub::new(keys), Hub::new(keys));
    later.web_is_down(1_190, 1_230);
    later.until(1_240);
    later.reported().apply_to(&mut backup.engine, &[], ms(1_240), &mut backup.alerts);
    backup.now_s = 1_240;
    backup.until(1_260);
    assert_eq!(backup.notified(), ["the hub could not receive pings when the last run was due"]);
}

#[test]
fn a_restored_job_that_is_unconfirmed_raises_no_warning_if_its_next_run_is_near() {
    let keys = "every = '5m'\ngrace = '20s'";
    let (mut backup, mut later) = (Hub::new(keys), Hub::new(keys));
    for run_s in [300, 600] {
        later.until(run_s);
        later.ping(Signal::Success, "", "");
    }
    later.web_is_down(890, 930);
    later.until(940);
    assert_eq!((later.status().verdict, later.notified().len()), (Verdict::Unknown, 0));
    later.reported().apply_to(&mut backup.engine, &[], ms(940), &mut backup.alerts);
    backup.now_s = 940;
    backup.until(960);
    assert_eq!(backup.notified(), [""; 0]);
}

#[test]
fn a_job_whose_run_is_postponed_by_maintenance_reports_its_new_time() {
    let mut hub = Hub::new("cron = '*/2 * * * *'\ngrace = '20s'");
    hub.maintenance.push(100..200);
    hub.until(200);
    assert_eq!((hub.status().next_ms, hub.alerts.len()), (Some(ms(240)), 0));
}

#[test]
fn a_run_is_unconfirmed_without_an_alert_if_the_next_one_comes_within_ten_minutes() {
    for (every_s, count) in [(600, 0), (601, 1)] {
        let mut hub = Hub::new(&format!("every = '{every_s}s'\ngrace = '20s'"));
        hub.web_is_down(590, 630);
        hub.until(640);
        assert_eq!((hub.status().verdict, hub.alerts.len()), (Verdict::Unknown, count));
    }
}

#[test]
fn an_earlier_failure_does_not_make_an_unknown_run_an_alert() {
    let mut hub = Hub::new(EVERY);
    hub.ping(Signal::Failure(None), "", "");
    hub.ping(Signal::Success, "", "");
    hub.notified();
    hub.web_is_down(90, 130);
    hub.until(140);
    assert_eq!((hub.status().verdict, hub.alerts.len()), (Verdict::Unknown, 0));
}

/// A job that has succeeded at 1 s. With `is_running`, its next run has started at 100 s.
fn job_at(now_s: u64, is_running: bool) -> Hub {
    let mut hub = Hub::new(&format!("{EVERY}\ntimeout = '30s'"));
    hub.ping(Signal::Success, "", "");
    if is_running {
        hub.until(99);
        hub.ping(Signal::Start, "", "");
    }
    hub.until(now_s);
    hub.alerts.clear();
    hub
}

impl Hub {
    /// The titles of the ten seconds after an edit.
    fn edit(&mut self, keys: &str) -> Vec<String> {
        self.reload(rules(keys));
        self.until(self.now_s + 10);
        self.alerts
            .drain(..)
            .filter(AlertMessage::notifies)
            .map(|it| resources_model::alert_text::title(&it))
            .collect()
    }
}

#[test]
fn an_edit_that_gives_a_job_more_time_ends_its_alert_until_it_is_undone() {
    let in_time = "a is not overdue by its new schedule";
    for (keys, is_running) in [
        ("every = '1h'\ngrace = '20s'", false),
        ("every = '100s'\ngrace = '1h'", false),
        ("cron = '0 12 * * *'\ngrace = '20s'", false),
        ("every = '100s'\ngrace = '20s'\ntimeout = '1h'", true),
    ] {
        for (now_s, expected) in [(115, &[][..]), (200, &[in_time])] {
            let mut hub = job_at(now_s, is_running);
            assert_eq!(hub.edit(keys), expected, "{keys}");
            hub.until(300);
            assert_eq!((hub.status().verdict, hub.notified().len()), (Verdict::Up, 0), "{keys}");
            assert_eq!(hub.edit(&format!("{EVERY}\ntimeout = '30s'")), ["a is down"], "{keys}");
            assert_eq!(hub.status().since_ms, ms(300), "its past stays as it was");
        }
    }
}

#[test]
fn undoing_an_edit_brings_back_the_warning_about_an_unconfirmed_run() {
    let keys = "every = '1000s'\ngrace = '20s'";
    for edited in ["every = '1h'\ngrace = '20s'", "every = '1000s'\ngrace = '1h'"] {
        let mut hub = Hub::new(keys);
        hub.ping(Signal::Success, "", "");
        hub.web_is_down(990, 1_010);
        hub.until(1_100);
        assert_eq!(hub.notified().len(), 1);
        assert_eq!(hub.edit(edited), ["a is not overdue by its new schedule"]);
        assert_eq!(hub.edit(keys), ["a has an unconfirmed run"], "{edited}");
    }
}

#[test]
fn an_edit_by_which_a_job_is_still_overdue_or_has_failed_keeps_its_alert() {
    for keys in [
        "every = '110s'\ngrace = '20s'",
        "every = '100s'\ngrace = '30s'",
        "cron = '* * * * *'\ngrace = '20s'",
        &format!("{EVERY}\ndisplay_name = 'Backup'\ngroup = 'nightly'\npost_only = true"),
    ] {
        assert_eq!(job_at(200, false).edit(keys), [""; 0], "{keys}");
    }
    let mut hub = job_at(50, false);
    hub.ping(Signal::Failure(None), "", "");
    hub.alerts.clear();
    assert_eq!(hub.edit("every = '1h'"), [""; 0]);
}

#[test]
fn a_shorter_period_applies_at_once_and_a_new_schedule_to_future_times() {
    assert_eq!(job_at(90, false).edit("every = '30s'\ngrace = '20s'"), ["a is down"]);
    assert_eq!(job_at(90, false).edit("cron = '* * * * *'\ngrace = '20s'"), [""; 0]);
}

#[test]
fn a_shorter_period_does_not_make_the_time_around_an_earlier_restart_unknown() {
    let mut hub = job_at(20, false);
    hub.web_is_down(50, 60);
    hub.until(90);
    hub.edit("every = '30s'\ngrace = '20s'");
    assert_eq!(hub.status().since_ms, ms(90));
}

#[test]
fn the_end_of_a_job_that_is_paused_or_removed_says_so() {
    assert_eq!(job_at(200, false).edit(&format!("{EVERY}\nenabled = false")), ["a is paused"]);
    let mut hub = job_at(200, false);
    hub.reload(Rules::default());
    assert_eq!(resources_model::alert_text::title(&hub.alerts[0]), "a was removed");
}

#[test]
fn the_alert_of_a_job_follows_its_group_without_a_notification() {
    let mut hub = job_at(200, false);
    hub.reload(rules(&format!("{EVERY}\ngroup = 'Backups'")));
    hub.until(210);
    assert!(!hub.alerts.iter().any(AlertMessage::notifies));
    let labels = hub.alerts.last().and_then(|alert| alert.labels.as_deref());
    assert_eq!(labels.and_then(|labels| labels.get("group")), Some("Backups"));
}
