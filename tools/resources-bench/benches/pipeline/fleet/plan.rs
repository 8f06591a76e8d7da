//! Describes the fleet of one row as a [`Plan`], and parses the names of rows in `--rows`.

use std::fmt::{self, Display};
use std::num::{NonZeroU64, NonZeroUsize};
use std::str::FromStr;

use resources_tracker::SendEvery;
use serde::{Deserialize, Serialize};

/// A fleet, and how long it is measured.
#[derive(Debug, Clone, Copy)]
pub(super) struct Plan {
    pub(super) spec: RowSpec,
    pub(super) has_open_dashboard: bool,
    pub(super) warm_up_seconds: u64,
    pub(super) seconds: u64,
}

/// The programs that publish the measures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Senders {
    /// One simulation, whose hosts are evenly spread over the interval.
    Spread,
    /// One simulation, whose hosts sample at the same moment.
    Aligned,
}

/// One value of `--rows`, such as `nats-1000-5s` or `rabbitmq-1000-1s-spread`. Its hosts sample
/// every second.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RowSpec {
    pub(super) transport: Transport,
    pub(super) hosts: usize,
    /// Longest time between two messages of a host.
    pub(super) send_seconds: u64,
    /// Whether hosts use `--send-every auto`, and so may send more often than `send_seconds`.
    pub(super) is_auto: bool,
    pub(super) senders: Senders,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Transport {
    RabbitMq,
    Nats,
}

impl Display for Transport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::RabbitMq => "RabbitMQ",
            Self::Nats => "NATS",
        })
    }
}

impl Display for RowSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let senders = match self.senders {
            Senders::Spread => "spread hosts",
            Senders::Aligned => "hosts",
        };
        write!(f, "{} simulated {senders} over {}", self.hosts, self.transport)?;
        match self.send_seconds {
            _ if self.is_auto => write!(f, ", `--send-every auto`"),
            1 => Ok(()),
            seconds => write!(f, ", sent every {seconds} s"),
        }
    }
}

impl RowSpec {
    fn parse(text: &str) -> Option<Self> {
        let mut words = text.split('-');
        let transport = match words.next()? {
            "rabbitmq" => Transport::RabbitMq,
            "nats" => Transport::Nats,
            _ => return None,
        };
        let hosts = words.next()?.parse::<NonZeroUsize>().ok()?.get();
        let send_every = SendEvery::parse(words.next()?).ok()?;
        let send_seconds = NonZeroU64::new(send_every.max_period().as_secs())?.get();
        let is_auto = send_every == SendEvery::Auto;
        let senders = match words.next() {
            None => Senders::Aligned,
            Some("spread") => Senders::Spread,
            Some(_) => return None,
        };
        words.next().is_none().then_some(Self { transport, hosts, send_seconds, is_auto, senders })
    }
}

impl FromStr for RowSpec {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::parse(text).ok_or(
            "write broker, hosts and the time between messages, such as `rabbitmq-1000-1s` or \
             `nats-3000-auto`; `-spread` may follow",
        )
    }
}
