//! The login of a tracker as the hub's record has it.

use serde::{Deserialize, Serialize};

/// A login as the record has it: the hash of its password, and its rights.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "broker", rename_all = "lowercase")]
pub(crate) enum Stored {
    RabbitMq(RabbitMqLogin),
    Nats(NatsLogin),
}

/// How the pattern of RabbitMQ ends in the login of one host, and in that of a cluster.
const ONE_HOST: &str = r"\.measure$";
const ANY_NODE: &str = r"\..+\.measure$";

/// How the subject of NATS ends in the login of a cluster.
const ANY_SUBJECT: &str = ".>";

impl Stored {
    /// Changes the rights for one host into those for all hosts `<host>.<node>`.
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

/// A user with its rights on one virtual host.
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

/// Patterns of names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Rights {
    pub(super) configure: String,
    pub(super) write: String,
    pub(super) read: String,
}

/// Patterns of routing keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TopicRights {
    pub(super) exchange: String,
    pub(super) write: String,
    pub(super) read: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NatsLogin {
    pub(super) password_hash: String,
    /// The subject of its measures.
    pub(super) subject: String,
}
