//! Tests of the states of items, and of lists that are unknown.

use std::ops::Range;

use resources_model::contract::EndReason::{Gone, Recovered, Replaced, RuleRemoved};
use resources_model::contract::{Column, Item, ItemState};
use serde_json::{Value, json};

use super::fields::{about, sample_with, script_sample};
use super::*;
use crate::defaults::{DAY_MS, HOUR_MS, MAX_PROBLEMS};

const FAILED: AlertKind = AlertKind::Failed;

/// A list that comes every 10 s.
pub(super) fn list(kind: &str, items: impl IntoIterator<Item = Item>) -> List {
    let mut list = List::new(kind, 10 * SECOND_MS);
    list.items.extend(items);
    list
}

fn db(state: ItemState) -> List {
    list("machine", [Item::new("db").with_state(state)])
}

fn shortened(kind: &str) -> List {
    let mut list = list(kind, []);
    list.omitted = 1;
    list
}

fn daily(mut list: List) -> List {
    list.every_ms = DAY_MS;
    list
}

impl Stage {
    pub(super) fn observe_lists(&mut self, analysis: &Analysis, lists: &[List], second: u64) {
        let now_ms = START_MS + second * SECOND_MS;
        self.engine.evaluate_sample(
            &ReceivedSample::alone(analysis, lists),
            now_ms,
            &mut self.alerts,
        );
    }

    /// Sends a sample in each of these seconds. Every tenth has the `lists`.
    pub(super) fn send(&mut self, seconds: Range<u64>, lists: &[List]) {
        self.send_with(seconds, &json!({}), lists);
    }

    fn send_with(&mut self, seconds: Range<u64>, fields: &Value, lists: &[List]) {
        for second in seconds {
            let lists = if second % 10 == 0 { lists } else { &[] };
            self.observe_lists(&sample_with(second, fields), lists, second);
        }
    }

    /// A sample without lists in each of these hours.
    fn send_hourly(&mut self, hours: Range<u64>) {
        for second in hours.map(|hour| hour * 3_600) {
            self.observe_lists(
                &sample_with(second, &json!({"interval_ms": 3_600_000})),
                &[],
                second,
            );
        }
    }

    /// The text of the line `name` in the host's report, if a new report is due.
    pub(super) fn reported(&mut self, name: &str) -> Option<String> {
        let Reported { rules, findings, .. } = self.engine.take_unreported(1).pop()?;
        let line = rules.lines(&findings).into_iter().find(|line| *line.name == *name);
        Some(line.map(|line| line.text.into()).unwrap_or_default())
    }
}

#[test]
fn a_failed_item_raises_an_alert_with_its_text_and_time() {
    let mut stage = Stage::new("");
    let mut mail = Item::new("mail").with_state(ItemState::Failed).with_text("exited with 137");
    mail.since_ms = Some(START_MS - MINUTE_MS);
    let lists =
        [list("machine", [mail, Item::new("numbers"), Item::new("db").with_state(ItemState::Ok)])];
    stage.send(0..60, &lists);
    assert_eq!(stage.take(), []);
    stage.send(60..200, &lists);
    let raised = &stage.alerts[0];
    assert_eq!((raised.kind, raised.level, raised.since_ms), (FAILED, None, START_MS - MINUTE_MS));
    assert_eq!(raised.note.as_deref(), Some("exited with 137"));
    assert_eq!(stage.take_resources(), about("machine:mail", true));
    stage.send(200..300, &[list("machine", [Item::new("mail").with_state(ItemState::Ok)])]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))]);
}

#[test]
fn an_unknown_item_or_list_clears_no_alert() {
    let with_error = list("machine", []).with_error("no socket");
    for unknown in
        [vec![], vec![db(ItemState::Unknown)], vec![with_error], vec![shortened("machine")]]
    {
        let mut stage = Stage::new("");
        stage.send(0..100, &[db(ItemState::Failed)]);
        stage.send(100..500, &unknown);
        assert_eq!(stage.take_ends(), [(FAILED, None)], "{unknown:?}");
        stage.send(500..600, &[db(ItemState::Ok)]);
        assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))], "{unknown:?}");
    }
}

#[test]
fn a_stale_list_ends_neither_a_hold_nor_a_clear_hold() {
    let mut stage = Stage::new("");
    stage.send(0..1, &[db(ItemState::Failed)]);
    stage.send(1..300, &[]);
    assert_eq!(stage.take_ends(), []);
    stage.send(300..400, &[db(ItemState::Failed)]);
    stage.send(400..401, &[db(ItemState::Ok)]);
    stage.send(401..700, &[]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
}

#[test]
fn an_item_is_gone_when_a_whole_list_lacks_it_or_the_list_ends() {
    let mut ended = list("machine", []);
    ended.ended = true;
    for last in [list("machine", []), ended, list("machine", [Item::new("db")])] {
        let mut stage = Stage::new("");
        stage.send(0..100, &[db(ItemState::Failed)]);
        stage.send(100..101, std::slice::from_ref(&last));
        stage.send(101..200, &[]);
        assert_eq!(stage.take_ends(), episode(FAILED, Gone), "{last:?}");
    }
}

#[test]
fn an_item_that_is_gone_after_an_error_has_its_whole_clear_hold() {
    let mut stage = Stage::new("");
    stage.send(0..100, &[db(ItemState::Failed)]);
    stage.send(100..300, &[list("machine", []).with_error("no socket")]);
    stage.send(300..360, &[list("machine", [])]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
    stage.send(360..361, &[]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Gone))]);
}

#[test]
fn an_omitted_item_is_gone_after_a_week_only_if_its_list_has_room_for_problems() {
    let mut with_room = shortened("machine");
    with_room.items.push(Item::new("web").with_state(ItemState::Ok));
    for (list, ends) in
        [(with_room, episode(FAILED, Gone)), (shortened("machine"), vec![(FAILED, None)])]
    {
        let mut stage = Stage::new("");
        stage.send(0..100, &[daily(db(ItemState::Failed))]);
        let lists = [daily(list)];
        for hour in 1..=170 {
            let sample = sample_with(hour * 3_600, &json!({"interval_ms": 3_600_000}));
            stage.observe_lists(&sample, &lists, hour * 3_600);
            assert!(hour > 168 || stage.alerts.len() == 1, "{hour}");
        }
        assert_eq!(stage.take_ends(), ends);
    }
}

#[test]
fn a_list_that_omits_only_stopped_items_ends_the_alert_of_a_removed_one() {
    let (mut stage, mut list) = (Stage::new(""), shortened("machine"));
    let mut share = Column::new("cpu", "%");
    share.part_of = Some("cpu".into());
    list.columns.push(share);
    list.items.push(Item::new("finished"));
    stage.send(0..100, &[db(ItemState::Failed)]);
    stage.send(100..300, &[list]);
    assert_eq!(stage.take_ends(), episode(FAILED, Gone));
}

#[test]
fn an_unknown_item_ends_no_alert_about_an_unusual_value() {
    let mut lost = Stage::new("");
    lost.send(0..100, &[db(ItemState::Failed)]);
    let (kind, resource) = (AlertKind::Unusual, Some("machine:db:cpu".into()));
    let raised = Alert { kind, resource, ..lost.alerts.remove(0).alert };
    let mut stage = Stage::new(
        "default.unusual = { enabled = true, metrics = ['machine:db:cpu'], clear_hold = '1m' }",
    );
    stage.adopt(&[raised], 100 * SECOND_MS);
    stage.send(100..300, &[db(ItemState::Unknown)]);
    assert_eq!(stage.take_ends(), []);
    stage.send(300..400, &[list("machine", [])]);
    assert_eq!(stage.take_ends(), [(kind, Some(Gone))]);
}

#[test]
fn holds_end_between_two_daily_lists_also_after_a_restart() {
    let mut stage = Stage::new("");
    stage.send(0..1, &[daily(db(ItemState::Failed))]);
    stage.engine = properties::restored(&stage.engine, "");
    stage.send(1..70, &[]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
    stage.send(70..71, &[daily(db(ItemState::Ok))]);
    stage.send(71..140, &[]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))]);
}

#[test]
fn a_list_that_stays_stale_is_forgotten_after_a_week() {
    let mut stage = Stage::new("default.lists.machine = {}");
    stage.send(0..1, &[daily(db(ItemState::Failed))]);
    stage.send_hourly(1..72);
    assert_eq!(stage.take_resources(), about("machine:db", true));
    stage.send_hourly(72..240);
    assert_eq!(stage.take_resources(), about("list:machine", true));
    stage.send_hourly(240..244);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Gone)); 2]);
}

#[test]
fn an_unreadable_list_raises_an_alert_only_by_a_rule() {
    let broken = [list("backup", []).with_error("line 3 has no value")];
    let mut stage = Stage::new("default.repeat = '1h'");
    stage.send(0..200, &broken);
    assert_eq!(stage.take(), []);
    stage.engine.set_rules(Rules::parse("r", "default.lists.'back*'.hold = '30s'").unwrap());
    stage.send(200..240, &broken);
    assert_eq!(stage.alerts[0].note.as_deref(), Some("line 3 has no value"));
    assert_eq!(stage.take_resources(), about("list:backup", true));
    stage.send(240..320, &[list("backup", [])]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))]);
}

#[test]
fn a_warning_raises_an_alert_only_by_a_rule_and_a_failure_replaces_it() {
    let mut stage = Stage::new("");
    stage.send(0..200, &[db(ItemState::Warning)]);
    assert_eq!(stage.take(), []);
    let mut stage = Stage::new("default.states.machine.raise = 'warning'");
    for (from, state) in [
        (0, ItemState::Warning),
        (700, ItemState::Failed),
        (1_400, ItemState::Warning),
        (2_100, ItemState::Ok),
    ] {
        stage.send(from..from + 700, &[db(state)]);
    }
    let alerts: Vec<_> = stage.alerts.iter().map(|alert| (alert.level, alert.reason)).collect();
    let medium = Some(Level::Medium);
    assert_eq!(
        alerts,
        [
            (medium, None),
            (medium, Some(Replaced)),
            (None, None),
            (None, Some(Replaced)),
            (medium, None),
            (medium, Some(Recovered))
        ]
    );
}

#[test]
fn patterns_turn_states_off_and_set_hold_and_repeat() {
    let rules = "[default.states]\n'machine:*' = { hold = '0s', repeat = '1m' }\n'machine:ci-*'.enabled = false";
    let mut stage = Stage::new(rules);
    let lists =
        [list("machine", ["db", "ci-1"].map(|name| Item::new(name).with_state(ItemState::Failed)))];
    stage.send(0..1, &lists);
    assert_eq!(stage.take_resources(), about("machine:db", true));
    stage.send(1..61, &lists);
    assert_eq!(stage.alerts.drain(..).map(|alert| alert.repeat).collect::<Vec<_>>(), [Some(1)]);
    stage.engine.set_rules(Rules::parse("r", "host.web.states.'*'.enabled = false").unwrap());
    stage.tick(61 * SECOND_MS);
    assert_eq!(stage.take_ends(), [(FAILED, Some(RuleRemoved))]);
}

fn unit(name: &str) -> Item {
    Item::new(name).with_state(ItemState::Failed).with_text("exit code 1")
}

#[test]
fn a_unit_in_both_sources_has_one_alert_that_ends_as_recovered() {
    let mut stage = Stage::new("default.services = { ignore = ['motd'], hold = '5s' }");
    let failed = json!({"failed_services": [{"name": "nginx.service"}, {"name": "motd.service"}]});
    stage.send_with(
        0..20,
        &failed,
        &[list("service", ["nginx.service", "motd.service"].map(unit))],
    );
    assert_eq!(stage.alerts[0].note.as_deref(), Some("exit code 1"));
    assert_eq!(stage.take_resources(), about("service:nginx.service", true));
    stage.send(20..200, &[list("service", []).with_error("no D-Bus")]);
    assert_eq!(stage.take(), []);
    stage.send(200..300, &[list("service", [])]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))]);
}

#[test]
fn a_wanted_unit_is_not_cleared_by_failed_services() {
    let mut stage = Stage::new("");
    stage.send(0..100, &[list("service", [unit("sshd.service")])]);
    stage.send(100..400, &[]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
    stage.send(400..500, &[list("service", [])]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Gone))]);
}

#[test]
fn a_wanted_unit_that_was_reset_does_not_recover_when_its_list_is_stale() {
    let mut stage = Stage::new("");
    let lists = [list("service", [unit("sshd.service")])];
    stage.send_with(0..100, &json!({"failed_services": [{"name": "sshd.service"}]}), &lists);
    stage.send(100..200, &lists);
    stage.send(200..500, &[]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
    let running = Item::new("sshd.service").with_state(ItemState::Ok);
    stage.send(500..600, &[list("service", [running])]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))]);
}

#[test]
fn failed_services_clear_a_unit_that_its_shortened_list_omits() {
    let mut stage = Stage::new("");
    let lists = [shortened("service")];
    stage.send_with(0..100, &json!({"failed_services": [{"name": "cron.service"}]}), &lists);
    stage.send(100..200, &lists);
    assert_eq!(stage.take_ends(), episode(FAILED, Recovered));
}

#[test]
fn a_late_sample_brings_a_list_but_replaces_no_newer_one() {
    let mut stage = Stage::new("");
    stage.send(0..1, &[daily(db(ItemState::Ok))]);
    stage.send(1_000..1_001, &[]);
    stage.observe_lists(&sample_with(500, &json!({})), &[daily(db(ItemState::Failed))], 1_001);
    stage.observe_lists(&sample_with(400, &json!({})), &[daily(db(ItemState::Ok))], 1_001);
    assert_eq!(stage.take(), []);
    stage.send(1_001..1_100, &[]);
    assert_eq!(stage.take_resources(), about("machine:db", true));
}

#[test]
fn a_gap_or_a_step_of_the_clock_ends_no_hold_and_makes_no_list_stale() {
    for step_ms in [-3_600_000, 3_600_000] {
        let mut stage = Stage::new("default.clock.enabled = false\ndefault.lists.'*'.hold = '0s'");
        stage.send(0..31, &[db(ItemState::Failed)]);
        for second in 31..70 {
            let mut sample = sample_with(second, &json!({}));
            sample.timestamp_ms = sample.timestamp_ms.saturating_add_signed(step_ms);
            stage.observe_lists(&sample, &[], second);
            assert!(second > 58 || stage.alerts.is_empty(), "{step_ms} {second}");
        }
        assert_eq!(stage.take_resources(), about("machine:db", true), "{step_ms}");
    }
}

#[test]
fn a_failure_in_quiet_hours_is_raised_after_them() {
    let mut stage = Stage::new("default.quiet = [{ from = '07:00', to = '08:05' }]");
    stage.send(0..1, &[daily(db(ItemState::Failed))]);
    stage.send(1..300, &[]);
    assert_eq!(stage.take(), []);
    stage.send(300..301, &[]);
    assert_eq!(stage.take_resources(), about("machine:db", true));
}

#[test]
fn a_healthy_twin_neither_hides_nor_clears_a_failed_item() {
    for sick in [0, 1] {
        let mut stage = Stage::new("default.shared_name.enabled = false");
        let play = |stage: &mut Stage, seconds: Range<u64>, hosts: &[usize]| {
            for (second, at) in seconds.flat_map(|second| hosts.iter().map(move |at| (second, *at)))
            {
                let fields = json!({"run": (["a", "b"][at]), "uptime_seconds": ([90_000, 300][at] + second)});
                let lists = [db(if at == sick && second >= 40 {
                    ItemState::Failed
                } else {
                    ItemState::Ok
                })];
                stage.observe_lists(
                    &sample_with(second, &fields),
                    &lists[..usize::from(second % 10 == 0)],
                    second,
                );
            }
        };
        play(&mut stage, 0..110, &[0, 1]);
        assert_eq!(stage.take_ends(), [(FAILED, None)], "{sick}");
        play(&mut stage, 110..300, &[0, 1]);
        assert_eq!(stage.take_ends(), [], "{sick}");
        play(&mut stage, 300..450, &[1 - sick]);
        assert_eq!(stage.take_ends(), [(FAILED, Some(Gone))], "{sick}");
    }
}

#[test]
fn adopted_alerts_of_lists_wait_for_their_list() {
    let rules = "[default]\nstates.machine.raise = 'warning'\nlists.backup = {}\nmetrics.'machine:*:cpu'.raise = 50";
    let lists = |state, cpu, backup: List| {
        let mut hosts = list("machine", [Item::new("a:b").with_state(state).with_value(cpu)]);
        hosts.columns.push(Column::new("cpu", "%"));
        [hosts, backup]
    };
    let sick = lists(ItemState::Warning, 99.0, list("backup", []).with_error("no file"));
    let mut lost = Stage::new(rules);
    lost.send(0..100, &sick);
    let raised: Vec<Alert> = lost.alerts.into_iter().map(|message| message.alert).collect();
    assert_eq!(raised.len(), 3);
    let mut stage = Stage::new(rules);
    stage.adopt(&raised, 100 * SECOND_MS);
    stage.send(100..300, &[]);
    stage.send(300..500, &sick);
    assert_eq!(stage.take(), []);
    stage.send(500..600, &lists(ItemState::Ok, 1.0, list("backup", [])));
    let ends: HashSet<_> = stage.alerts.iter().map(|alert| (&alert.id, alert.reason)).collect();
    assert_eq!(ends, raised.iter().map(|alert| (&alert.id, Some(Recovered))).collect());
}

#[test]
fn an_adopted_alert_that_is_older_than_a_week_waits_for_its_list() {
    let mut lost = Stage::new("");
    lost.send(0..100, &[db(ItemState::Failed)]);
    let (mut stage, second) = (Stage::new(""), 2 * WEEK_MS / SECOND_MS);
    stage.adopt(&[lost.alerts.remove(0).alert], second * SECOND_MS);
    stage.send(second..second + 200, &[]);
    assert_eq!(stage.take_ends(), []);
    stage.send(second + 200..second + 300, &[db(ItemState::Ok)]);
    assert_eq!(stage.take_ends(), [(FAILED, Some(Recovered))]);
}

#[test]
fn lists_of_a_host_without_a_tracker_are_evaluated_by_time() {
    let mut stage = Stage::new("default.lists.machine.hold = '0s'");
    let mut failed = db(ItemState::Failed);
    failed.every_ms = MINUTE_MS;
    stage.observe_lists(&script_sample(0, 1.0), &[failed], 0);
    stage.wait(0, 100);
    assert_eq!(stage.take_resources(), about("machine:db", true));
    stage.wait(100, 400);
    assert_eq!(stage.take_resources(), about("list:machine", true));
}

#[test]
fn a_host_without_a_tracker_is_kept_until_its_list_is_forgotten() {
    let mut stage = Stage::new("default.lists.backup = {}");
    stage.observe_lists(&script_sample(0, 1.0), &[List::new("backup", 3 * DAY_MS)], 0);
    for at_ms in (0..9 * DAY_MS + WEEK_MS + 27 * HOUR_MS).step_by(10_000) {
        stage.tick(at_ms);
    }
    assert_eq!(stage.take_ends(), episode(FAILED, Gone));
    assert!(stage.engine.hosts.by_name.is_empty());
}

#[test]
fn the_report_says_when_there_are_too_many_problems_or_lists() {
    let failed = |kind: usize, count: usize| {
        let items =
            (0..count).map(|item| Item::new(&item.to_string()).with_state(ItemState::Failed));
        list(&format!("kind{kind}"), items)
    };
    for (kinds, items, raised) in
        [(3, List::MAX_ITEMS, MAX_PROBLEMS), (List::MAX_LISTS + 1, 1, List::MAX_LISTS)]
    {
        let mut stage = Stage::new("default.states.'*'.hold = '0s'");
        stage.send(0..1, &[]);
        assert_eq!(stage.reported("too many").as_deref(), Some(""));
        stage.send(10..11, &(0..kinds).map(|kind| failed(kind, items)).collect::<Vec<_>>());
        assert_eq!(stage.take().len(), raised);
        assert!(stage.reported("too many").unwrap().contains("further ones raise no alert"));
    }
}

#[test]
fn the_report_keeps_the_threshold_of_a_metric_while_its_list_has_an_error() {
    let mut stage = Stage::new("default.metrics.'pool:*:errors'.raise = 50");
    let mut pools = list("pool", [Item::new("tank").with_value(Some(1.0))]);
    pools.columns.push(Column::new("errors", ""));
    stage.send(0..70, &[pools]);
    assert_ne!(stage.reported("pool:tank:errors").unwrap(), "");
    stage.send(70..190, &[list("pool", []).with_error("timed out")]);
    assert_ne!(stage.reported("pool:tank:errors").as_deref(), Some(""));
}
