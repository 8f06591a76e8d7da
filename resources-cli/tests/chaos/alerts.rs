//! Reads the observer's alerts from their stream, and checks that they match what happened.

mod levels;
mod verify;

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::{Message, Source, Start};
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time, open_bus, past_reports};
use resources_model::contract::{Alert, AlertKind, AlertState, Topic, TraceParent};
use serde_json::json;
use tokio::time::timeout;

use super::faults::say;
use super::hook::{self, Hook};

pub(crate) use levels::Levels;
pub(crate) use verify::{Verdict, offline_due_ms, verify};

/// The rules of a run: short holds, and no alert that depends on chance.
const RULES: &str = r#"
[default]
cpu = { raise = 90, clear = 80, hold = "2s", clear_hold = "2s" }
memory = { enabled = false }
swap = { enabled = false }
disk = { enabled = false }
flapping = { enabled = false }
silent = { intervals = 10, at_least = "8s" }

[pipeline]
after = "5s"

# The CPU of this machine depends on the other tests.
[[group]]
hosts = ["tracker-*"]
rules.cpu = { enabled = false }

[[group]]
hosts = ["end-of-alerts-*"]
rules.cpu = { raise = 90, clear = 80, hold = "0s", clear_hold = "0s" }

[[route]]
where = "host!=end-of-alerts-*"
to = ["hook"]
group = "0s"
"#;

/// The rules file, with a webhook that receives every notification.
pub(crate) fn rules(hook_url: &str) -> String {
    let reaction = "[reaction.hook]\ntype = \"webhook\"\nrate = \"off\"\nlist = 1000";
    format!("{RULES}\n{reaction}\nurl = \"{hook_url}\"\n")
}

/// How long alerts may take to be cleared after the last fault and episode.
const CLEAR_TIMEOUT: Duration = Duration::from_secs(180);

/// The prefix of the hosts whose alerts mark the present end of the stream.
pub(crate) const END: &str = "end-of-alerts";

/// The prefix of the ids of the notifier's own alerts. The engine's pipeline alert may replace such
/// an alert, and either may be published first.
const NOTIFIER_ID_PREFIX: &str = "reactions-";

/// One alert, from raised to cleared.
#[derive(Debug, Clone)]
struct AlertEpisode {
    raised: Alert,
    cleared: Option<Alert>,
}

/// All alerts of the stream.
#[derive(Debug, Default)]
pub(crate) struct Alerts {
    /// The episodes in order, by host, resource and kind.
    episodes: BTreeMap<(String, String, String), Vec<AlertEpisode>>,
    seen: BTreeSet<(Box<str>, bool, Option<u64>)>,
    /// The number of duplicate messages, which readers drop.
    repeated: u64,
}

impl Alerts {
    /// Adds one message; panics unless raised and cleared alternate.
    fn add(&mut self, alert: Alert) {
        if alert.host.as_str().starts_with(END) {
            return;
        }
        let is_raised = alert.state == AlertState::Raised;
        if !self.seen.insert((alert.id.clone(), is_raised, alert.repeat)) {
            self.repeated += 1;
            return;
        }
        // This repeat reports that a stall turned out to be a lost link.
        if alert.repeat.is_some() && alert.host.as_str() == Alert::PIPELINE {
            return;
        }
        assert_eq!(alert.repeat, None, "the rules have no reminders: {alert:?}");
        let own = alert.id.starts_with(NOTIFIER_ID_PREFIX).then_some(NOTIFIER_ID_PREFIX);
        let resource = alert.resource.as_deref().or(own).unwrap_or_default().to_owned();
        let key = (alert.host.to_string(), resource, format!("{:?}", alert.kind));
        let episodes = self.episodes.entry(key).or_default();
        let active = episodes.last_mut().filter(|episode| episode.cleared.is_none());
        match (active, is_raised) {
            (None, true) => episodes.push(AlertEpisode { raised: alert, cleared: None }),
            (Some(episode), false) => {
                assert_eq!(episode.raised.id, alert.id, "{alert:?} does not clear {episode:?}");
                episode.cleared = Some(alert);
            }
            (active, _) => panic!("{alert:?} after {active:?}"),
        }
    }

    fn of(&self, host: &str, kind: AlertKind) -> &[AlertEpisode] {
        let of = |(name, _, found): &&(String, String, String)| {
            name == host && *found == format!("{kind:?}")
        };
        let key = self.episodes.keys().find(of);
        key.and_then(|key| self.episodes.get(key)).map_or(&[], Vec::as_slice)
    }

    fn active(&self) -> Vec<&AlertEpisode> {
        let last = self.episodes.values().filter_map(|episodes| episodes.last());
        last.filter(|episode| episode.cleared.is_none()).collect()
    }
}

/// Waits until a simulated host has an alert for being busy.
pub(crate) async fn first_busy(url: &str) {
    let bus = open_bus(url, "resources");
    let mut stream = bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
    let raised = async {
        loop {
            let delivery = past_reports(&mut stream).await.expect("the bus is open");
            stream.acknowledge_through(delivery.receipt).await;
            if decode(&delivery.topic, &delivery.body).kind == AlertKind::Level {
                return;
            }
        }
    };
    in_time("a busy host has an alert", raised).await;
    bus.close().await;
}

/// Waits until every alert is cleared.
pub(crate) async fn all_cleared(url: &str) {
    let bus = open_bus(url, "resources");
    let mut stream = bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
    let mut alerts = Alerts::default();
    let cleared = async {
        loop {
            // Stored alerts arrive without pauses, but a busy broker may be slow to send the first.
            match timeout(Duration::from_secs(5), past_reports(&mut stream)).await {
                Ok(delivery) => {
                    let delivery = delivery.expect("the bus is open");
                    stream.acknowledge_through(delivery.receipt).await;
                    alerts.add(decode(&delivery.topic, &delivery.body));
                }
                Err(_) if !alerts.episodes.is_empty() && alerts.active().is_empty() => return,
                Err(_) => {}
            }
        }
    };
    let ended = timeout(CLEAR_TIMEOUT, cleared).await;
    assert!(ended.is_ok(), "never cleared: {:?}", alerts.active());
    bus.close().await;
}

fn decode(key: &str, body: &[u8]) -> Alert {
    Alert::decode(key, body).expect("an alert of the observer")
}

/// Reads the stream of alerts until it includes all that result from the analyses so far.
pub(crate) async fn read(url: &str) -> Alerts {
    let bus = open_bus(url, "resources");
    let mut stream = bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
    let mut alerts = Alerts::default();
    let run = now_ms().to_string();
    let host = format!("{END}-{run}");
    // Two alerts mark the end. Alerts of different hosts are published concurrently, but this
    // host's second alert waits until its first and all earlier ones are confirmed.
    for (sequence, cpu) in [99.0, 1.0].into_iter().enumerate() {
        let body = json!({
            "host": host, "run": run, "sequence": sequence,
            "timestamp_ms": now_ms(), "cpu_percentage": cpu, "cpu_result": "LOW", "level": "LOW",
            "resources": [{"name": "cpu", "percentage": cpu, "level": "LOW"}],
        });
        let message = Message {
            topic: Topic::new(&format!("{host}.analysis")).expect("a topic"),
            body: body.to_string().into(),
            timestamp_ms: now_ms(),
            trace: TraceParent::begin(),
        };
        bus.publisher().publish_until_confirmed(&message).await.expect("the stream stores it");
        loop {
            let next = timeout(CLEAR_TIMEOUT, past_reports(&mut stream)).await;
            let delivery = next.expect("the observer reads to the end").expect("the bus is open");
            stream.acknowledge_through(delivery.receipt).await;
            let alert = decode(&delivery.topic, &delivery.body);
            if alert.host.as_str() == host {
                break;
            }
            alerts.add(alert);
        }
    }
    bus.close().await;
    alerts
}

/// Panics unless the webhook receives every alert, each in exactly one notification.
pub(crate) async fn must_reach(hook: &Hook, alerts: &Alerts) {
    let episodes = || alerts.episodes.values().flatten();
    let all: BTreeSet<hook::Key> = episodes()
        .flat_map(|episode| std::iter::once(&episode.raised).chain(&episode.cleared))
        .map(hook::key)
        .collect();
    eventually("the web hook receives every alert", || async {
        hook.look(|received| {
            let received = received.alerts();
            all.iter().all(|key| received.contains_key(key))
        })
    })
    .await;
    // Alerts after the end of `alerts` may have arrived, too.
    let last_ms = episodes().map(|episode| episode.raised.timestamp_ms).max().unwrap_or_default();
    hook.look(|received| {
        for (key, alert) in received.alerts() {
            let was_published = all.contains(&key) || alert.timestamp_ms >= last_ms;
            assert!(was_published, "{alert:?} is not in the stream");
        }
        say(&format_args!("{} alerts, each in one of {received}", all.len()));
    });
}
