//! Defines the form in which the hub's record stores a tracker's credentials.

use serde::{Deserialize, Serialize};

/// A tracker's password hash and permissions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "broker", rename_all = "lowercase")]
pub(crate) enum Stored {
    RabbitMq(RabbitMqLogin),
    Nats(NatsLogin),
}

/// The ending of RabbitMQ's routing-key pattern for a single host, and for a cluster.
const ONE_HOST: &str = r"\.measure$";
const ANY_NODE: &str = r"\..+\.measure$";

/// The ending of the NATS subject for a cluster.
const ANY_SUBJECT: &str = ".>";

impl Stored {
    /// Widens the permissions from one host to all hosts `<host>.<node>`.
    pub(super) fn share(&mut self) {
        match self {
            Self::RabbitMq(login) => {
                for topic in &mut login.topics {
                    topic.write = topic.write.replace(ONE_HOST, ANY_NODE);
                }
            }
            Self::Nats(login) => login.subject += ANY_SUBJECT,
        }
    }

    pub(crate) fn is_shared(&self) -> bool {
        match self {
            Self::RabbitMq(login) => login.topics.iter().any(|it| it.write.ends_with(ANY_NODE)),
            Self::Nats(login) => login.subject.ends_with(ANY_SUBJECT),
        }
    }
}

/// A RabbitMQ user's password hash, and its permissions on one virtual host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RabbitMqLogin {
    #[serde(flatten)]
    pub(super) password: Password,
    pub(super) rights: Rights,
    pub(super) topics: Vec<TopicRights>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Password {
    pub(super) password_hash: String,
    pub(super) hashing_algorithm: Option<String>,
}

/// Regular expressions for the names of exchanges and queues.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Rights {
    pub(super) configure: String,
    pub(super) write: String,
    pub(super) read: String,
}

/// Regular expressions for the routing keys on one exchange.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TopicRights {
    pub(super) exchange: String,
    pub(super) write: String,
    pub(super) read: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NatsLogin {
    pub(super) password_hash: String,
    /// The subject on which the tracker may publish its measures.
    pub(super) subject: String,
}
