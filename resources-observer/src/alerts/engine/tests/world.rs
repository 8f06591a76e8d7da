//! Simulates hosts with trackers and checkers, second by second.

use resources_model::checks::{self, Number};
use resources_model::contract::{Item, ItemState};
use serde_json::json;

use super::*;

/// How often each location runs its checks and sends their list.
const EVERY_S: u64 = 10;

#[derive(Debug, Default)]
pub(super) struct SimulatedHost {
    pub(super) checks: BTreeMap<String, Option<Item>>,
    /// The causes of the checks that fail here; `*` stands for all.
    pub(super) failing: BTreeMap<&'static str, &'static str>,
    pub(super) certificate: Option<f64>,
    /// When the domain of the check `example.com` expires.
    pub(super) expires_ms: Option<u64>,
    /// Further facts of every check.
    pub(super) facts: Vec<(&'static str, &'static str)>,
    pub(super) error: Option<&'static str>,
    /// The names of its paused checks, if its checker says them.
    pub(super) paused: Option<Vec<Box<str>>>,
    pub(super) labels: Vec<&'static str>,
    pub(super) clock_ms: i64,
    /// Whether it cannot reach the hub. On its return it sends its spool after its next sample.
    pub(super) is_away: bool,
    pub(super) is_stopping: bool,
    /// Whether its checker makes no further attempt.
    pub(super) is_stuck: bool,
    /// The second, out of each ten, in which it runs its checks.
    pub(super) phase_s: u64,
    kept: Vec<(Analysis, Vec<List>)>,
}

pub(super) struct World {
    pub(super) stage: Stage,
    pub(super) hosts: BTreeMap<&'static str, SimulatedHost>,
    pub(super) now_s: u64,
    /// While the observer is down, the samples that wait in the stream.
    pub(super) stream: Option<Vec<(Analysis, Vec<List>)>>,
    /// All messages so far, for an engine that adopts alerts.
    pub(super) published: Vec<AlertMessage>,
    rules: String,
}

impl SimulatedHost {
    fn attempt(&mut self, time_ms: u64) {
        for (name, item) in &mut self.checks {
            let cause = self.failing.get(&**name).or(self.failing.get("*"));
            let state = match cause {
                None => ItemState::Ok,
                Some(&("cannot check" | checks::DISCONNECTED)) => ItemState::Unknown,
                Some(_) => ItemState::Failed,
            };
            let same = item.as_ref().filter(|item| item.state == Some(state));
            let value = |number| match number {
                Number::Duration if cause.is_none() => Some(80.0),
                Number::Connect if cause.is_none_or(|it| it.starts_with("status")) => Some(1.0),
                Number::CertificateLeft => self.certificate,
                Number::CertificateDays => self.certificate.map(|percent| percent * 0.9),
                _ => None,
            };
            let new = json!({
                "name": name, "state": state, "text": cause, "read_ms": time_ms,
                "since_ms": same.and_then(|item| item.since_ms).unwrap_or(time_ms),
                "values": Number::ALL.map(value), "facts": {"target": format!("https://{name}.test")},
            });
            let mut new: Item = serde_json::from_value(new).unwrap();
            if name == "example.com" {
                let expires_ms = self.expires_ms.map(|ms| ms.to_string()).unwrap_or_default();
                new = new
                    .with_fact(checks::DOMAIN_DAYS, "21")
                    .with_fact(checks::EXPIRES_MS, &expires_ms);
            }
            *item =
                Some(self.facts.iter().fold(new, |new, (fact, text)| new.with_fact(fact, text)));
        }
    }

    fn list(&self) -> List {
        let mut list = checks::outline(EVERY_S * SECOND_MS);
        for (name, item) in &self.checks {
            let first =
                || serde_json::from_value(json!({"name": name, "state": "unknown"})).unwrap();
            list.items.push(item.clone().unwrap_or_else(first));
        }
        list.paused.clone_from(&self.paused);
        self.error.map_or(list.clone(), |error| list.with_error(error))
    }

    fn sample(&mut self, name: &str, second: u64) -> (Analysis, Vec<List>) {
        let mut analysis = sample(name, second, second * SECOND_MS, 1.0);
        analysis.timestamp_ms = analysis.timestamp_ms.saturating_add_signed(self.clock_ms);
        analysis.stopping = self.is_stopping;
        if !self.labels.is_empty() {
            let system = json!({"os": "test", "cores": 1});
            analysis.system = Some(serde_json::from_value(system).unwrap());
            analysis.labels = Labels::parse(self.labels.iter().copied()).unwrap();
        }
        let is_due = second % EVERY_S == self.phase_s && !self.checks.is_empty();
        if is_due && !self.is_stuck {
            self.attempt(analysis.timestamp_ms);
        }
        (analysis, is_due.then(|| self.list()).into_iter().collect())
    }
}

impl World {
    /// `hosts` are names with their checks, such as `hub: shop mail`. The world starts after a
    /// minute in which everything has worked.
    pub(super) fn new(rules: &str, hosts: &[&'static str]) -> Self {
        let mut world = Self::at_start(rules, hosts);
        assert_eq!(world.run(60), [""; 0]);
        world
    }

    pub(super) fn at_start(rules: &str, hosts: &[&'static str]) -> Self {
        let host = |(at, text): (u64, &&'static str)| {
            let (name, checks) = text.split_once(':').unwrap_or((text, ""));
            let checks = checks.split_whitespace().map(|name| (name.to_owned(), None)).collect();
            (
                name,
                SimulatedHost {
                    checks,
                    phase_s: (1 + 3 * at) % EVERY_S,
                    ..SimulatedHost::default()
                },
            )
        };
        let rules = format!("default.clock.enabled = false\n{rules}");
        let (stage, hosts) = (Stage::new(&rules), (0..).zip(hosts).map(host).collect());
        Self { stage, hosts, now_s: 0, stream: None, published: Vec::new(), rules }
    }

    pub(super) fn at(&mut self, name: &str) -> &mut SimulatedHost {
        self.hosts.get_mut(name).unwrap()
    }

    /// Makes `check` fail at these locations. An empty `cause` makes it pass again.
    pub(super) fn fail(&mut self, locations: &str, check: &'static str, cause: &'static str) {
        for location in locations.split(' ') {
            self.at(location).failing.insert(check, cause);
            self.at(location).failing.retain(|_, cause| !cause.is_empty());
        }
    }

    pub(super) fn set_away(&mut self, hosts: &str, is_away: bool) {
        hosts.split(' ').for_each(|host| self.at(host).is_away = is_away);
    }

    pub(super) const fn now_ms(&self) -> u64 {
        START_MS + self.now_s * SECOND_MS
    }

    pub(super) fn receive(&mut self, samples: impl IntoIterator<Item = (Analysis, Vec<List>)>) {
        let (now_ms, Stage { engine, alerts, .. }) = (self.now_ms(), &mut self.stage);
        for (analysis, lists) in samples {
            engine.evaluate_sample(&ReceivedSample::alone(&analysis, &lists), now_ms, alerts);
        }
    }

    /// The samples of the next second.
    pub(super) fn step(&mut self) -> Vec<(Analysis, Vec<List>)> {
        self.now_s += 1;
        let mut sent = Vec::new();
        for (name, host) in &mut self.hosts {
            let sample = host.sample(name, self.now_s);
            if host.is_away {
                host.kept.push(sample);
            } else {
                sent.push(sample);
                sent.append(&mut host.kept);
            }
            host.is_away |= std::mem::take(&mut host.is_stopping);
        }
        sent
    }

    /// The alerts of the next `seconds`.
    pub(super) fn run(&mut self, seconds: u64) -> Vec<String> {
        for _ in 0..seconds {
            let sent = self.step();
            if let Some(stream) = &mut self.stream {
                stream.extend(sent);
                continue;
            }
            self.receive(sent);
            self.stage.tick(self.now_s * SECOND_MS);
        }
        self.take()
    }

    /// The alerts since the last call, such as `+check:shop`, `-paris silent` or
    /// `-paris cut-off Replaced`.
    pub(super) fn take(&mut self) -> Vec<String> {
        let describe = |alert: &AlertMessage| {
            let sign = if alert.state == AlertState::Raised { '+' } else { '-' };
            let kind = format!("{:?}", alert.kind).to_lowercase();
            let what = alert.resource.as_deref().unwrap_or(&kind);
            let host = Some(&alert.host).filter(|host| !Alert::is_reserved_host(host.as_str()));
            let host = host.map(|host| format!("{host} ")).unwrap_or_default();
            let end = alert.reason.filter(|it| !it.is_recovery()).map(|it| format!(" {it:?}"));
            format!("{sign}{host}{what}{}", end.unwrap_or_default())
        };
        let descriptions =
            self.stage.alerts.iter().filter(|alert| !alert.is_update).map(describe).collect();
        self.published.append(&mut self.stage.alerts);
        descriptions
    }

    /// The note of the last alert.
    pub(super) fn note(&self) -> &str {
        self.published.last().unwrap().note.as_deref().unwrap_or_default()
    }

    fn new_engine(&self) -> Engine {
        Engine::new(Rules::parse("r.toml", &self.rules).unwrap())
    }

    /// Replaces the engine by one with its stored state.
    pub(super) fn restart(&mut self) {
        fn stored<T: serde::Serialize + serde::de::DeserializeOwned>(state: &T) -> T {
            serde_json::from_slice(&serde_json::to_vec(state).unwrap()).unwrap()
        }
        let (old, mut new) = (&self.stage.engine, self.new_engine());
        new.restore_fleet(stored(&old.fleet));
        new.restore_checks(stored(&old.checks));
        old.hosts
            .by_name
            .iter()
            .for_each(|(name, host)| new.restore_host(name.clone(), stored(host)));
        self.stage.engine = new;
    }

    /// Replaces the engine by one that only has the raised alerts.
    pub(super) fn lose_state(&mut self) {
        self.stage.engine = self.new_engine();
        for alert in self.published.iter().rev() {
            if self.published.iter().all(|it| it.id != alert.id || it.reason.is_none()) {
                self.stage.engine.adopt(alert, self.now_ms());
            }
        }
    }

    /// Brings the observer back. It reads `per_second` samples of the stream each second.
    pub(super) fn catch_up(&mut self, per_second: usize) -> Vec<String> {
        let mut stream = self.stream.take().unwrap();
        while !stream.is_empty() {
            stream.extend(self.step());
            self.receive(stream.drain(..per_second.min(stream.len())).collect::<Vec<_>>());
            self.stage.tick(self.now_s * SECOND_MS);
        }
        self.take()
    }
}
