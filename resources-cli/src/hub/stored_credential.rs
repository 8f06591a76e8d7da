//! Defines the form in which `hub.json`, the hub's list of hosts, stores a tracker's credentials.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use resources_core::service::Failure;
use ring::digest::{SHA256, digest};
use ring::rand::{SystemRandom, generate};
use serde::{Deserialize, Serialize};

/// A tracker's password hash and permissions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "broker", rename_all = "lowercase")]
pub(crate) enum StoredCredential {
    RabbitMq(RabbitMqCredential),
    Nats(NatsCredential),
}

/// The ending of RabbitMQ's routing-key pattern for a single host, and for all nodes of a
/// Kubernetes cluster.
const ONE_HOST: &str = r"\.measure$";
const ANY_NODE: &str = r"\..+\.measure$";

/// The ending of the NATS subject for a cluster.
const ANY_SUBJECT: &str = ".>";

impl StoredCredential {
    /// Widens the permissions from one host to all hosts `<host>.<node>`.
    pub(super) fn share(&mut self) {
        match self {
            Self::RabbitMq(credential) => {
                for topic in &mut credential.topics {
                    topic.write = topic.write.replace(ONE_HOST, ANY_NODE);
                }
            }
            Self::Nats(credential) => credential.subject += ANY_SUBJECT,
        }
    }

    pub(crate) fn is_shared(&self) -> bool {
        match self {
            Self::RabbitMq(credential) => {
                credential.topics.iter().any(|it| it.write.ends_with(ANY_NODE))
            }
            Self::Nats(credential) => credential.subject.ends_with(ANY_SUBJECT),
        }
    }

    pub(super) fn has_password_of(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::RabbitMq(one), Self::RabbitMq(other)) => one.password == other.password,
            (one, other) => one == other,
        }
    }
}

/// A RabbitMQ user's password hash, and its permissions on one virtual host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RabbitMqCredential {
    #[serde(flatten)]
    pub(super) password: Password,
    #[serde(rename = "rights")]
    pub(super) permissions: Permissions,
    pub(super) topics: Vec<TopicPermissions>,
}

const SALTED_SHA256: &str = "rabbit_password_hashing_sha256";
const SALT_BYTES: usize = 4;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Password {
    pub(super) password_hash: String,
    pub(super) hashing_algorithm: Option<String>,
}

impl Password {
    pub(super) fn hash(password: &str) -> Result<Self, Failure> {
        let salt = generate::<[u8; SALT_BYTES]>(&SystemRandom::new());
        let salt = salt.map_err(|_| failure!("this host has no random numbers"))?;
        Ok(Self::salted(&salt.expose(), password))
    }

    fn salted(salt: &[u8], password: &str) -> Self {
        let hash = digest(&SHA256, &[salt, password.as_bytes()].concat());
        Self {
            password_hash: STANDARD.encode([salt, hash.as_ref()].concat()),
            hashing_algorithm: Some(SALTED_SHA256.to_owned()),
        }
    }

    /// Whether this is the hash of `password`. Returns `None` if the algorithm is not RabbitMQ's
    /// default.
    pub(super) fn is_of(&self, password: &str) -> Option<bool> {
        let bytes = STANDARD.decode(&self.password_hash).unwrap_or_default();
        let is_same = |salt| Self::salted(salt, password) == *self;
        let is_known = self.hashing_algorithm.as_deref() == Some(SALTED_SHA256);
        is_known.then(|| bytes.get(..SALT_BYTES).is_some_and(is_same))
    }
}

/// Regular expressions for the names of exchanges and queues.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Permissions {
    pub(super) configure: String,
    pub(super) write: String,
    pub(super) read: String,
}

/// Regular expressions for the routing keys on one exchange.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TopicPermissions {
    pub(super) exchange: String,
    pub(super) write: String,
    pub(super) read: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NatsCredential {
    pub(super) password_hash: String,
    /// The subject on which the tracker may publish its samples.
    pub(super) subject: String,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hash_is_recognised_by_its_password_alone() {
        let hash = Password::hash("guest").unwrap();
        assert_eq!((hash.is_of("guest"), hash.is_of("Guest")), (Some(true), Some(false)));
        assert_ne!(hash, Password::hash("guest").unwrap(), "each has its own salt");
        let other = Password { hashing_algorithm: Some("md5".to_owned()), ..hash };
        assert_eq!(other.is_of("guest"), None);
    }
}
