use resources_core::bus::Message;
use resources_model::contract::{AlertMessage, TraceParent};
use resources_rules::Rules;
use serde_json::json;

use super::*;

/// An evaluator of five hosts, which is driven as the service does it.
struct Hub {
    evaluator: Evaluator,
    now: Now,
    writes: u32,
    /// Each published message, with the time that it has waited.
    published: Vec<(AlertMessage, Duration)>,
}

impl Hub {
    fn new() -> Self {
        let rules = "default.cpu = { raise = 40, clear = 30, hold = '5s', clear_hold = '5s' }";
        let config = ActiveConfig { rules: Rules::parse("r.toml", rules).unwrap(), channels: None };
        let now = Now { ms: 1_800_000_000_000, instant: Instant::now() };
        let mut evaluator = Evaluator::open(&config, &Location::Memory, false, now).unwrap();
        evaluator.catch_up(&PastAlerts::default(), &config, now);
        Self { evaluator, now, writes: 0, published: Vec::new() }
    }

    /// Runs for `seconds`, while each host uses the `cpu` for that second.
    fn run(&mut self, seconds: u64, cpu: impl Fn(u64) -> u64) {
        for (second, host) in (0..seconds).flat_map(|second| (0..5).map(move |it| (second, it))) {
            self.now = Now { ms: self.now.ms + 200, instant: self.now.instant + TICK / 5 };
            let (evaluator, now) = (&mut self.evaluator, self.now);
            let body = json!({
                "host": format!("h{host}"), "timestamp_ms": now.ms, "cpu_percentage": cpu(second),
                "cpu_result": "LOW", "level": "LOW",
                "resources": [{"name": "cpu", "percentage": cpu(second), "level": "LOW"}],
            });
            let topic = format!("h{host}.analysis").parse().unwrap();
            let message = Message::json(topic, &body, now.ms, TraceParent::begin()).unwrap();
            let chunk = Chunk { deliveries: vec![Delivery::from(&message)], link_is_up: true };
            evaluator.receive_analyses(&chunk, now);
            if evaluator.is_store_due(now) {
                evaluator.store(now).unwrap();
                self.writes += 1;
            }
            for stored in evaluator.take_unpublished().unwrap() {
                evaluator.confirm(stored.number);
                let waited = Duration::from_millis(now.ms - stored.timestamp_ms);
                self.published.push((serde_json::from_slice(&stored.body).unwrap(), waited));
            }
        }
    }
}

/// A usage above the threshold that differs from second to second, and from minute to minute.
const fn changing(second: u64) -> u64 {
    50 + second % 7 * 7
}

#[test]
fn alerts_whose_values_keep_changing_add_few_writes() {
    let mut hub = Hub::new();
    hub.run(60, changing);
    assert!(hub.published[5..15].iter().all(|(it, waited)| it.is_update && waited.is_zero()));

    (hub.writes, hub.published) = (0, Vec::new());
    hub.run(600, changing);
    assert!(hub.writes <= 20 + 2, "{} writes", hub.writes);
    assert!(hub.published.len() >= 45, "{} updates", hub.published.len());
    assert!(hub.published.iter().all(|(_, waited)| *waited <= COMMIT_INTERVAL));
}

#[test]
fn only_routine_updates_wait_for_the_routine_write() {
    let mut hub = Hub::new();
    hub.run(3_000, |second| if second % 300 < 200 { changing(second) } else { 5 });
    let of_host = hub.published.iter().filter(|(alert, _)| alert.host.as_str() == "h0");
    let (mut episode, mut episode_updates, mut delayed) = (None, 0, 0);
    for (alert, waited) in of_host {
        let before = std::mem::replace(&mut episode, alert.progress().recurrence);
        assert!(waited.is_zero() || (alert.is_update && episode == before), "{alert:?}");
        episode_updates += u32::from(alert.is_update && episode != before);
        delayed += u32::from(!waited.is_zero() && episode.is_some());
    }
    assert!(episode_updates >= 2 && delayed > 0, "{episode_updates} and {delayed}");
}

#[test]
fn its_own_alert_is_not_adopted_after_the_clock_was_set_back() {
    let config = ActiveConfig { rules: Rules::default(), channels: None };
    let directory = tempfile::tempdir().unwrap();
    let state = Location::File(directory.path().join("state"));
    let (start_ms, instant) = (1_800_000_000_000, Instant::now());
    let at = |minute: u64| Now { ms: start_ms + minute * 60_000, instant };
    let mut evaluator = Evaluator::open(&config, &state, false, at(0)).unwrap();
    evaluator.catch_up(&PastAlerts::default(), &config, at(0));
    evaluator.store(at(0)).unwrap();
    drop(evaluator);

    let mut evaluator = Evaluator::open(&config, &state, false, at(70)).unwrap();
    let mut past = evaluator.empty_past(false);
    evaluator.tick(&BrokerState::Unknown, at(10));
    for (id, minute) in [("predecessor", 5), ("own", 11)] {
        let body = json!({
            "id": id, "host": id, "kind": "silent", "state": "raised",
            "since_ms": at(minute).ms, "timestamp_ms": at(minute).ms,
        });
        let topic = format!("{id}.alert").parse().unwrap();
        past.receive(&(&Message::json(topic, &body, 1, TraceParent::begin()).unwrap()).into());
    }
    assert_eq!(Vec::from_iter(past.active().iter().map(|it| &*it.id)), ["predecessor"]);
}

#[test]
fn a_pending_alert_is_due_when_it_is_then_raised() {
    let mut hub = Hub::new();
    hub.run(2, |_| 5);
    assert_eq!(hub.evaluator.persistent.engine.pending(), []);
    hub.run(2, |_| 99);
    let pending = hub.evaluator.persistent.engine.pending();
    hub.run(5, |_| 99);
    let raised: Vec<_> = hub.published.iter().map(|(it, _)| (&it.host, it.timestamp_ms)).collect();
    assert_eq!(raised.len(), 5);
    assert_eq!(pending.iter().map(|it| (&it.host, it.due_ms)).collect::<Vec<_>>(), raised);
    assert_eq!(hub.evaluator.persistent.engine.pending(), []);
}
