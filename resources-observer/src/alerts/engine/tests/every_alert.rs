//! Takes every kind of alert that a host can cause through the same changes: reminders, quiet
//! hours, a pause, a rename, a removal, a restart, a lost state and a restore.

use resources_model::contract::{Column, Item, ItemState};
use serde_json::json;

use super::fields::sample_with;
use super::lists::list;
use super::*;

const RULES: &str = "[default]
cpu.hold = '20s'
load.hold = '20s'
services.hold = '20s'
lists.ups.hold = '20s'
metrics.'container:*:memory' = { raise = 50, hold = '20s' }
metrics.'figure:queue'.raise = 50
unusual = { enabled = true, metrics = ['figure:rate'], clear_hold = '1m' }
events.done = { every = '20s', grace = '10s' }
";

/// A problem begins at this second. Its alert is raised within `SETTLED_S`, and so is its end.
const BEGAN_S: u64 = 60;
const SETTLED_S: u64 = 100;

const OTHERS: [&str; 2] = ["gw", "nas"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Problem {
    Cpu,
    Load,
    Service,
    Container,
    ContainerMemory,
    UnknownList,
    CustomMetric,
    Unusual,
    Clock,
    SharedName,
    Offline,
    Stopped,
    MissingEvent,
}

const PROBLEMS: [Problem; 13] = {
    use Problem::*;
    [
        Cpu,
        Load,
        Service,
        Container,
        ContainerMemory,
        UnknownList,
        CustomMetric,
        Unusual,
        Clock,
        SharedName,
        Offline,
        Stopped,
        MissingEvent,
    ]
};

/// A host with one problem, and two healthy ones beside it.
struct Home {
    stage: Stage,
    rules: String,
    name: &'static str,
    problem: Option<Problem>,
    /// Whether the host sends nothing, whatever its problem is.
    is_away: bool,
    now_s: u64,
}

/// The fields of a tracker's samples.
fn fields(problem: Option<Problem>) -> Analysis {
    let value = |wanted| if problem == Some(wanted) { 99 } else { 1 };
    let failed = (problem == Some(Problem::Service)).then(|| json!({"name": "a.service"}));
    sample_with(
        0,
        &json!({
            "resources": [{"name": "cpu", "percentage": value(Problem::Cpu), "level": "LOW"}],
            "cores_percentage": [1],
            "load_average": [value(Problem::Load), 0, 0],
            "failed_services": Vec::from_iter(failed),
            "figures": [
                {"name": "queue", "value": value(Problem::CustomMetric)},
                {"name": "rate", "value": value(Problem::Unusual) * value(Problem::Unusual)},
            ],
        }),
    )
}

fn lists(problem: Option<Problem>) -> [List; 2] {
    let state = if problem == Some(Problem::Container) { ItemState::Failed } else { ItemState::Ok };
    let memory = if problem == Some(Problem::ContainerMemory) { 99.0 } else { 1.0 };
    let mut containers =
        list("container", [Item::new("db").with_state(state).with_value(Some(memory))]);
    containers.columns.push(Column::new("memory", "%"));
    let ups = match problem {
        Some(Problem::UnknownList) => list("ups", []).with_error("refused"),
        _ => list("ups", [Item::new("rack").with_state(ItemState::Ok)]),
    };
    [containers, ups]
}

impl Home {
    /// A home in which `problem` has just begun.
    fn new(problem: Problem, more_rules: &str) -> Self {
        let rules = [RULES, more_rules].concat();
        let stage = Stage::new(&rules);
        let mut home = Self { stage, rules, name: "web", problem: None, is_away: false, now_s: 0 };
        assert_eq!(home.run(BEGAN_S), []);
        home.problem = Some(problem);
        home
    }

    /// A home in which `problem` has its alert, and that alert.
    fn raised(problem: Problem, more_rules: &str) -> (Self, AlertMessage) {
        let mut home = Self::new(problem, more_rules);
        let raised = only(home.run(SETTLED_S), problem);
        assert_eq!(raised.state, AlertState::Raised);
        (home, raised)
    }

    const fn now_ms(&self) -> u64 {
        START_MS + self.now_s * SECOND_MS
    }

    /// The notifications of the next `seconds`.
    fn run(&mut self, seconds: u64) -> Vec<AlertMessage> {
        let (fields, lists) = (fields(self.problem), lists(self.problem));
        self.stage.engine.set_events_link(true, self.now_ms());
        for _ in 0..seconds {
            let at_ms = self.now_s * SECOND_MS;
            for other in OTHERS {
                self.stage.observe(&sample(other, self.now_s, at_ms, 1.0), at_ms);
                self.send_event(other);
            }
            self.send(fields.clone(), &lists);
            if self.problem != Some(Problem::MissingEvent) {
                self.send_event(self.name);
            }
            self.stage.tick(at_ms);
            self.now_s += 1;
        }
        self.stage.alerts.drain(..).filter(|alert| !alert.is_update).collect()
    }

    fn send(&mut self, mut analysis: Analysis, lists: &[List]) {
        (analysis.host, analysis.sequence) = (self.name.parse().unwrap(), Some(self.now_s));
        analysis.timestamp_ms = self.now_ms();
        match self.problem {
            _ if self.is_away => return,
            Some(Problem::Offline) => return,
            Some(Problem::Stopped) if self.now_s > BEGAN_S => return,
            Some(Problem::Stopped) => analysis.stopping = true,
            Some(Problem::Clock) => analysis.timestamp_ms += 10 * MINUTE_MS,
            _ => {}
        }
        let twin = (self.problem == Some(Problem::SharedName))
            .then(|| Analysis { run: Some("twin".into()), ..analysis.clone() });
        let (now_ms, Stage { engine, alerts, .. }) = (self.now_ms(), &mut self.stage);
        for analysis in [&analysis].into_iter().chain(&twin) {
            let mut sample = ReceivedSample::alone(analysis, lists);
            sample.was_evaluated = engine.fleet.was_evaluated(analysis);
            engine.evaluate_sample(&sample, now_ms, alerts);
        }
        if let Some(host) = engine.hosts.by_name.get_mut(&analysis.host) {
            host.set_bands("figure:rate", [Some(0.0..=1_000.0), None]);
        }
    }

    fn send_event(&mut self, host: &str) {
        let (now_ms, Stage { engine, alerts, .. }) = (self.now_ms(), &mut self.stage);
        engine.receive_event(&host.parse().unwrap(), "done", now_ms, now_ms, alerts);
    }

    fn remove(&mut self, host: &str, successor: Option<&str>) {
        let (host, successor) = (host.parse().unwrap(), successor.map(|it| it.parse().unwrap()));
        let (now_ms, Stage { engine, alerts, .. }) = (self.now_ms(), &mut self.stage);
        engine.evaluate_removal(&Removal { host, successor, timestamp_ms: now_ms }, now_ms, alerts);
    }

    /// Ends the problem, and expects the end of its alert `raised`.
    #[track_caller]
    fn assert_recovers(&mut self, raised: &AlertMessage) -> AlertMessage {
        let problem = self.problem.take().unwrap();
        let seconds = if problem == Problem::Unusual { 15 * 60 } else { SETTLED_S };
        let end = only(self.run(seconds), problem);
        assert_eq!((&end.id, end.reason), (&raised.id, Some(EndReason::Recovered)), "{problem:?}");
        end
    }
}

#[track_caller]
fn only(mut alerts: Vec<AlertMessage>, problem: Problem) -> AlertMessage {
    let briefly = |it: &AlertMessage| (it.kind, it.resource.clone(), it.reason);
    assert_eq!(alerts.len(), 1, "{problem:?}: {:?}", Vec::from_iter(alerts.iter().map(briefly)));
    alerts.remove(0)
}

#[test]
fn an_alert_has_the_times_of_its_problem_and_ends_after_its_clear_hold() {
    for problem in PROBLEMS {
        let (mut home, raised) = Home::raised(problem, "");
        let end = home.assert_recovers(&raised);
        let second = |ms: u64| ((ms - START_MS) / SECOND_MS).cast_signed();
        let began_s = second(raised.since_ms) - BEGAN_S.cast_signed();
        let [ended_s, cleared_s] = [end.end_ms(), end.timestamp_ms]
            .map(|ms| second(ms) - (BEGAN_S + SETTLED_S).cast_signed());
        match problem {
            // These count from the last sample or event.
            Problem::Offline | Problem::MissingEvent => {
                assert_eq!([began_s, ended_s, cleared_s], [-1, 0, 0]);
            }
            Problem::Stopped | Problem::CustomMetric => {
                assert_eq!([began_s, ended_s, cleared_s], [0, 0, 0]);
            }
            // An average changes slowly.
            Problem::Unusual => assert_eq!(cleared_s - ended_s, 60),
            Problem::SharedName => assert_eq!([began_s, cleared_s], [1, 23]),
            _ => assert_eq!([began_s, ended_s, cleared_s], [0, 0, 60], "{problem:?}"),
        }
    }
}

#[test]
fn an_alert_is_repeated() {
    for problem in PROBLEMS {
        let (mut home, raised) = Home::raised(problem, "repeat = '2m'");
        let reminder = only(home.run(2 * 60), problem);
        assert_eq!((&reminder.id, reminder.repeat), (&raised.id, Some(1)), "{problem:?}");
        let waited_ms = reminder.timestamp_ms - raised.timestamp_ms;
        assert_eq!(waited_ms, 2 * MINUTE_MS, "{problem:?}");
    }
}

#[test]
fn an_alert_waits_for_the_end_of_quiet_hours() {
    for problem in PROBLEMS {
        let mut home = Home::new(problem, "quiet = [{ from = '07:00', to = '08:03' }]");
        assert_eq!(home.run(3 * 60 - BEGAN_S), [], "{problem:?}");
        assert_eq!(only(home.run(11), problem).state, AlertState::Raised);
    }
}

#[test]
fn a_pause_ends_an_alert_even_if_the_host_sends_nothing() {
    for problem in PROBLEMS {
        let (mut home, raised) = Home::raised(problem, "");
        let paused = format!("{RULES}[host.web]\npaused = true");
        home.stage.engine.set_rules(Rules::parse("r.toml", &paused).unwrap());
        home.is_away = true;
        let end = only(home.run(SETTLED_S), problem);
        assert_eq!((&end.id, end.reason), (&raised.id, Some(EndReason::RuleRemoved)));
    }
}

#[test]
fn a_removal_ends_an_alert() {
    for problem in PROBLEMS {
        let (mut home, raised) = Home::raised(problem, "");
        (home.is_away, home.now_s) = (true, home.now_s + 1);
        home.remove("web", None);
        let end = only(home.run(SETTLED_S), problem);
        assert_eq!((&end.id, end.reason), (&raised.id, Some(EndReason::HostRemoved)));
    }
}

#[test]
fn an_alert_continues_under_a_new_name_whether_or_not_that_has_sent_samples() {
    // The alert about twins is about the name itself.
    for problem in PROBLEMS.into_iter().filter(|it| *it != Problem::SharedName) {
        for early_s in [0, 3] {
            let (mut home, raised) = Home::raised(problem, "");
            home.name = "shop";
            let mut early = home.run(early_s);
            home.remove("web", Some("shop"));
            early.extend(home.run(SETTLED_S));
            // Without a hold time, the new name has an alert of its own until the rename arrives.
            let replaced =
                early.extract_if(.., |it| it.reason == Some(EndReason::Replaced)).count();
            assert!(early.len() == replaced && replaced <= 1, "{problem:?} {early_s}: {early:?}");
            assert_eq!(home.assert_recovers(&raised).host.as_str(), "shop");
        }
    }
}

#[test]
fn an_alert_is_stored_when_it_is_raised_and_continues_after_a_restart() {
    for problem in PROBLEMS {
        let mut home = Home::new(problem, "");
        let raised = loop {
            home.stage.engine.stored();
            assert_eq!(home.stage.engine.stored_hosts().count(), 0);
            if let Some(raised) = home.run(1).pop() {
                break raised;
            }
            assert!(home.now_s < BEGAN_S + SETTLED_S, "{problem:?}");
        };
        assert_eq!(home.stage.engine.stored_hosts().count(), 3, "{problem:?}");
        home.stage.engine = properties::restored(&home.stage.engine, &home.rules);
        assert_eq!(home.run(SETTLED_S), [], "{problem:?}");
        home.assert_recovers(&raised);
    }
}

#[test]
fn an_engine_without_a_state_continues_an_alert() {
    for problem in PROBLEMS {
        let (mut home, raised) = Home::raised(problem, "");
        home.stage.engine = Engine::new(Rules::parse("r.toml", RULES).unwrap());
        home.stage.engine.adopt(&raised, home.now_ms());
        assert_eq!(home.run(SETTLED_S), [], "{problem:?}");
        home.assert_recovers(&raised);
    }
}

#[test]
fn a_restored_backup_does_not_end_an_alert_a_second_time() {
    for problem in PROBLEMS {
        let (mut home, raised) = Home::raised(problem, "");
        let backup = properties::restored(&home.stage.engine, RULES);
        let end = home.assert_recovers(&raised);
        home.stage.engine = backup;
        let (ids, last_alert_ms, last_ms) =
            ([end.alert.id].into(), end.alert.timestamp_ms, home.now_ms());
        let later = LaterMessages { ids, last_alert_ms, last_ms, ..LaterMessages::default() };
        later.apply_to(&mut home.stage.engine, &[], last_ms, &mut home.stage.alerts);
        assert_eq!(home.run(SETTLED_S), [], "{problem:?}");
    }
}

#[test]
fn a_restored_backup_raises_no_alert_for_the_samples_since() {
    use Problem::{Clock, MissingEvent, Offline, Stopped};
    // The times of a wrong clock lie outside of that period, and the others come from no sample.
    for problem in
        PROBLEMS.into_iter().filter(|it| !matches!(it, Clock | MissingEvent | Offline | Stopped))
    {
        let mut home = Home::new(problem, "");
        let ids = ["an alert of that time".into()].into();
        let last_ms = home.now_ms() + SETTLED_S * SECOND_MS - 1;
        let later =
            LaterMessages { ids, last_alert_ms: last_ms, last_ms, ..LaterMessages::default() };
        later.apply_to(&mut home.stage.engine, &[], last_ms, &mut Vec::new());
        assert_eq!(home.run(SETTLED_S), [], "{problem:?}");
        assert_eq!(only(home.run(SETTLED_S), problem).state, AlertState::Raised);
    }
}

#[test]
fn a_host_with_an_alert_is_not_forgotten() {
    let is_kept = |it: &Problem| !matches!(it, Problem::Offline | Problem::CustomMetric);
    for problem in PROBLEMS.into_iter().filter(is_kept) {
        let (mut home, _) = Home::raised(problem, "silent.enabled = false");
        (home.is_away, home.now_s) = (true, home.now_s + 2 * WEEK_MS / SECOND_MS);
        home.run(30);
        assert_eq!(home.stage.engine.host_count(), 3, "{problem:?}");
    }
}
