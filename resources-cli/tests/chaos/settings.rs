//! Reads the settings of a run from the environment variables that `make chaos` sets.

use std::str::FromStr;
use std::time::Duration;

use resources_tracker::SendEvery;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerKind {
    RabbitMq,
    Nats,
}

/// In a run of this length, a fraction of all planned episodes must have an alert. A shorter run
/// needs only one.
pub(crate) const LONG_RUN: Duration = Duration::from_secs(5 * 60);

/// About how long a calm period takes.
const CALM: Duration = Duration::from_secs(60);

#[derive(Debug, Clone)]
pub(crate) struct Settings {
    /// How long faults occur.
    pub(crate) duration: Duration,
    /// How long the broker is down in the test of a long outage.
    pub(crate) outage: Duration,
    /// The same seed gives the same faults in the same order.
    pub(crate) seed: u64,
    /// Simulated hosts.
    pub(crate) hosts: u32,
    /// Time between two samples of a host, as an argument of the programs.
    pub(crate) interval: String,
    /// `--send-every` of the simulation and of one tracker.
    pub(crate) send_every: SendEvery,
    /// For how long simulated hosts have planned episodes, if they have any.
    pub(crate) episodes: Option<Duration>,
    pub(crate) broker: BrokerKind,
    /// The number of broker nodes. The programs connect to a cluster's nodes directly, with a URL
    /// that names them all.
    pub(crate) nodes: usize,
}

impl Settings {
    /// A short run. The environment decides only its broker.
    pub(crate) fn short() -> Self {
        Self {
            duration: Duration::from_secs(45),
            outage: Duration::from_secs(30),
            seed: 1,
            hosts: 20,
            interval: "200ms".to_owned(),
            send_every: SendEvery::SAMPLE,
            episodes: None,
            broker: broker_kind(),
            nodes: 1,
        }
    }

    /// The run that the environment asks for, by default a short one.
    pub(crate) fn from_environment() -> Self {
        let minutes = |name: &str, default: Duration| {
            Duration::from_secs_f64(variable(name, default.as_secs_f64() / 60.0) * 60.0)
        };
        let short = Self::short();
        let send_every = SendEvery::parse(&variable("CHAOS_SEND_EVERY", "0s".to_owned()));
        Self {
            duration: minutes("CHAOS_MINUTES", short.duration),
            outage: minutes("CHAOS_OUTAGE_MINUTES", short.outage),
            seed: variable("CHAOS_SEED", short.seed),
            hosts: variable("CHAOS_HOSTS", short.hosts),
            interval: variable("CHAOS_INTERVAL", short.interval),
            send_every: send_every.unwrap_or_else(|error| panic!("CHAOS_SEND_EVERY: {error}")),
            ..short
        }
    }

    /// Adds planned episodes, which continue for a while after the last fault.
    pub(crate) fn with_episodes(self) -> Self {
        let after = after(self.duration);
        Self { episodes: Some(self.duration + CALM * self.calms() + after), ..self }
    }

    /// The number of calm periods between faults. Another one follows the last fault.
    pub(crate) fn calms(&self) -> u32 {
        if self.duration + after(self.duration) >= LONG_RUN { 2 } else { 0 }
    }
}

/// For how long episodes go on after faults of this `duration`.
fn after(duration: Duration) -> Duration {
    (duration / 3).max(Duration::from_secs(45))
}

/// The broker that the environment asks for.
pub(crate) fn broker_kind() -> BrokerKind {
    match variable("CHAOS_BROKER", "rabbitmq".to_owned()).as_str() {
        "rabbitmq" => BrokerKind::RabbitMq,
        "nats" => BrokerKind::Nats,
        other => panic!("CHAOS_BROKER={other:?} is no broker: use rabbitmq or nats"),
    }
}

fn variable<T: FromStr>(name: &str, default: T) -> T {
    match std::env::var(name) {
        Err(_) => default,
        Ok(text) if text.is_empty() => default,
        Ok(text) => match text.parse() {
            Ok(value) => value,
            Err(_) => panic!("{name}={text:?} cannot be used"),
        },
    }
}
