//! Carries messages between services, with the same API over three transports.
//!
//! A [`Bus`] is opened from a URL: `amqp://` and `amqps://` connect to RabbitMQ, `nats://` and
//! `tls://` to NATS, and `memory:` stays inside the process. All three have the same topics, queues
//! and acknowledgements.
//!
//! A bus creates [`Publisher`]s, which wait for the broker's confirms, and [`Subscription`]s, whose
//! deliveries are acknowledged. Each uses a *link*: a supervised connection that is made again
//! after an error. One TCP connection of a link is a *session*.
//!
//! Delivery is at least once. A confirmed message is in every queue that is bound to its key, and a
//! delivery that was not acknowledged is delivered again.
//!
//! The module `session` decides when a link is retried. The module `topology` sets how much each
//! queue holds, and for how long.

mod access;
pub(crate) mod amqp;
mod backoff;
mod broker_url;
mod catch_up;
mod confirm;
mod files;
mod findings;
mod host;
pub mod inspect;
mod link;
mod memory;
mod message;
mod nats;
mod pattern;
mod publisher;
pub(crate) mod relay;
mod remote;
mod restart_advice;
mod session;
mod settings;
mod settings_error;
mod source;
mod subscription;
mod tls;
mod topology;
mod via;

use std::num::NonZeroU16;

use tokio::sync::watch;

#[doc(hidden)]
pub use amqp::{MeasuresQueue, QueueType};
pub use backoff::{Backoff, BackoffError};
pub use broker_url::{BrokerUrl, BrokerUrlError, Protocol};
pub use catch_up::CatchUp;
pub use confirm::PublishError;
pub use files::BusFiles;
pub use link::{Link, LinkState};
pub use message::{Delivery, Message, Position, Receipt};
pub use nats::{NatsServer, inbox_prefix};
pub use pattern::{Pattern, PatternError};
pub use publisher::Publisher;
pub use resources_model::fingerprint;
pub(crate) use resources_service::lock;
pub use settings::{BusArgs, BusConfig};
pub use settings_error::BusSettingsError;
pub use source::{Source, Start};
pub use subscription::Subscription;
pub use tls::TlsFiles;
pub use topology::{ListenerName, ListenerNameError, Names};
pub use via::{RELAY_PATH, Via};

/// A bus, publisher or subscription of one of the transports, which all have the same methods.
#[derive(Debug, Clone)]
enum Transport<A, N, M> {
    /// RabbitMQ.
    Amqp(A),
    /// NATS.
    Nats(N),
    /// Inside this process.
    Memory(M),
}

/// Evaluates an expression with the value inside a [`Transport`], whichever variant it is.
macro_rules! over_transport {
    ($transport:expr, $inner:ident => $expression:expr) => {
        match $transport {
            $crate::bus::Transport::Amqp($inner) => $expression,
            $crate::bus::Transport::Nats($inner) => $expression,
            $crate::bus::Transport::Memory($inner) => $expression,
        }
    };
}
use over_transport;

/// A handle to the broker. Cloning is cheap, and all clones are the same bus.
#[derive(Debug, Clone)]
pub struct Bus(Transport<remote::Bus<amqp::RabbitMq>, remote::Bus<nats::Nats>, memory::Bus>);

impl Bus {
    /// Opens the bus, and returns immediately. A background task connects when a publisher or
    /// subscription needs it, so the broker may start later.
    ///
    /// A `memory:` URL creates a new in-process broker. Clone the bus to share it.
    #[must_use]
    pub fn open(config: BusConfig) -> Self {
        Self(match config.url.server().cloned() {
            Some(url) => match url.protocol {
                Protocol::Amqp => Transport::Amqp(remote::Bus::new(amqp::RabbitMq { config, url })),
                Protocol::Nats => Transport::Nats(remote::Bus::new(nats::Nats { config, url })),
            },
            None => Transport::Memory(memory::Bus::new()),
        })
    }

    /// A publisher over this bus.
    #[must_use]
    pub fn publisher(&self) -> Publisher {
        Publisher(match &self.0 {
            Transport::Amqp(bus) => Transport::Amqp(bus.publisher()),
            Transport::Nats(bus) => Transport::Nats(bus.publisher()),
            Transport::Memory(bus) => Transport::Memory(bus.publisher()),
        })
    }

    /// A publisher with a separate link, for routing keys that the broker may refuse. A refusal is
    /// reported for the message that caused it ([`PublishError::Refused`]). Over RabbitMQ, messages
    /// that were in flight at the same time are published again, so they may arrive twice. The
    /// state of this link does not affect [`link`](Self::link).
    #[must_use]
    pub fn isolated_publisher(&self) -> Publisher {
        Publisher(match &self.0 {
            Transport::Amqp(bus) => Transport::Amqp(bus.isolated_publisher()),
            Transport::Nats(bus) => Transport::Nats(bus.isolated_publisher()),
            Transport::Memory(bus) => Transport::Memory(bus.publisher()),
        })
    }

    /// The former name of [`isolated_publisher`](Self::isolated_publisher).
    #[doc(hidden)]
    #[must_use]
    #[deprecated(note = "use `isolated_publisher`")]
    pub fn publisher_apart(&self) -> Publisher {
        self.isolated_publisher()
    }

    /// This bus, for subscriptions that the broker may refuse. They are retried, and their state
    /// does not affect [`link`](Self::link).
    #[doc(hidden)]
    #[must_use]
    pub fn isolated(&self) -> Self {
        Self(match &self.0 {
            Transport::Amqp(bus) => Transport::Amqp(bus.isolated()),
            Transport::Nats(bus) => Transport::Nats(bus.isolated()),
            Transport::Memory(bus) => Transport::Memory(bus.clone()),
        })
    }

    /// Starts receiving messages from `source`. At most `prefetch` deliveries are unacknowledged at
    /// a time.
    #[must_use]
    pub fn subscribe(&self, source: Source, prefetch: NonZeroU16) -> Subscription {
        let patterns = match &source {
            Source::Patterns(patterns) => patterns.clone(),
            _ => Vec::new(),
        };
        let subscription = match &self.0 {
            Transport::Amqp(bus) => Transport::Amqp(Box::new(bus.subscribe(source, prefetch))),
            Transport::Nats(bus) => Transport::Nats(bus.subscribe(source, prefetch)),
            Transport::Memory(bus) => Transport::Memory(bus.subscribe(source, prefetch)),
        };
        Subscription::new(subscription, patterns)
    }

    /// Watches the state of this bus, which is the worst state among its links.
    #[must_use]
    pub fn link(&self) -> watch::Receiver<Link> {
        over_transport!(&self.0, bus => bus.link())
    }

    /// Resolves with the broker's reason when the broker refuses a link at startup, for example
    /// because of wrong credentials or a missing virtual host. Waiting would not help, so the
    /// service should exit.
    ///
    /// A later refusal is retried instead, and does not resolve this future. A refusal counts as
    /// later if the link has been up before, or if the link was added after all other links were
    /// up.
    pub async fn refused(&self) -> String {
        let mut link = self.link();
        loop {
            if let LinkState::Refused { reason } = &link.borrow_and_update().state {
                return reason.clone();
            }
            if link.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        }
    }

    /// The settings with which an [`Inspector`](inspect::Inspector) can connect to this bus's
    /// broker; `None` for an in-process broker.
    #[must_use]
    pub fn inspectable(&self) -> Option<&BusConfig> {
        match &self.0 {
            Transport::Amqp(bus) => Some(&bus.connector().config),
            Transport::Nats(bus) => Some(&bus.connector().config),
            Transport::Memory(_) => None,
        }
    }

    /// Closes every link within a few seconds. Messages in flight fail with
    /// [`PublishError::Closed`] or `LinkDown`, and subscriptions end.
    pub async fn close(&self) {
        over_transport!(&self.0, bus => bus.close().await);
    }
}
