//! Models RabbitMQ's definitions, the JSON format in which it exports and imports users and
//! permissions.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use resources_core::service::Failure;
use ring::digest::{SHA256, digest};
use ring::rand::{SystemRandom, generate};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::hub::logins::{Found, Held, PREFIX, Stored};
use crate::hub::stored_login::{Password, RabbitMqLogin, Rights, TopicRights};

/// The tag that marks a user as managed by the hub's record.
const TAG: &str = "resources-hub";

const SALTED_SHA256: &str = "rabbit_password_hashing_sha256";
const SALT_BYTES: usize = 4;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Definitions {
    pub(super) vhosts: Vec<Named>,
    pub(super) users: Vec<User>,
    pub(super) permissions: Vec<Granted<Rights>>,
    pub(super) topic_permissions: Vec<Granted<TopicRights>>,
    #[serde(skip_serializing)]
    pub(super) queues: Vec<Queue>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Named {
    pub(super) name: String,
}

#[derive(Debug, Deserialize)]
pub(super) struct Queue {
    pub(super) vhost: String,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct User {
    pub(super) name: String,
    #[serde(flatten)]
    pub(super) password: Password,
    /// A list, or in older versions a comma-separated string.
    pub(super) tags: Value,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Granted<T> {
    pub(super) user: String,
    pub(super) vhost: String,
    #[serde(flatten)]
    pub(super) rights: T,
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

impl User {
    fn tags(&self) -> Vec<&str> {
        match &self.tags {
            Value::Array(tags) => tags.iter().filter_map(Value::as_str).collect(),
            Value::String(tags) => tags.split(',').filter(|tag| !tag.is_empty()).collect(),
            _ => Vec::new(),
        }
    }
}

impl Definitions {
    pub(super) fn user(&self, name: &str) -> Option<&User> {
        self.users.iter().find(|user| user.name == name)
    }

    pub(super) fn rights(&self, user: &str, vhost: &str) -> Option<&Rights> {
        let found = self.permissions.iter().find(|one| one.user == user && one.vhost == vhost);
        found.map(|granted| &granted.rights)
    }

    /// The trackers' credentials on `vhost`. Users that have other tags, or permissions only on
    /// other virtual hosts, are ignored.
    pub(super) fn trackers(&self, vhost: &str) -> Held {
        let found = |user: &User| {
            let host = user.name.strip_prefix(PREFIX)?;
            let is_marked = match user.tags()[..] {
                [] => false,
                [TAG] => true,
                _ => return None,
            };
            let topics = self.topic_permissions.iter();
            let topics = topics.filter(|one| one.user == user.name && one.vhost == vhost);
            let login = self.rights(&user.name, vhost).map(|rights| {
                Stored::RabbitMq(RabbitMqLogin {
                    password: user.password.clone(),
                    rights: rights.clone(),
                    topics: topics.map(|granted| granted.rights.clone()).collect(),
                })
            });
            let has_rights = || self.permissions.iter().any(|one| one.user == user.name);
            let is_ours = login.is_some() || (is_marked && !has_rights());
            is_ours.then(|| (host.to_owned(), Found { login, is_marked }))
        };
        self.users.iter().filter_map(found).collect()
    }

    /// Adds a tracker's user, tagged as managed by the hub.
    pub(super) fn add_tracker(&mut self, user: &str, vhost: &str, login: &RabbitMqLogin) {
        self.add(user, vhost, login, &[TAG]);
    }

    pub(super) fn add(&mut self, user: &str, vhost: &str, login: &RabbitMqLogin, tags: &[&str]) {
        fn grant<T: Clone>(user: &str, vhost: &str, rights: &T) -> Granted<T> {
            Granted { user: user.to_owned(), vhost: vhost.to_owned(), rights: rights.clone() }
        }
        let password = login.password.clone();
        self.users.push(User { name: user.to_owned(), password, tags: json!(tags) });
        self.permissions.push(grant(user, vhost, &login.rights));
        self.topic_permissions.extend(login.topics.iter().map(|topic| grant(user, vhost, topic)));
    }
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

    #[test]
    fn users_of_others_are_not_taken_for_trackers() {
        let user =
            |name: &str, tags: Value| json!({"name": name, "password_hash": "", "tags": tags});
        let right = |user: &str, vhost: &str| json!({"user": user, "vhost": vhost, "configure": "", "write": "", "read": ""});
        let definitions: Definitions = serde_json::from_value(json!({
            "users": [
                user("guest", json!([])),
                user("tracker-old", json!("")),
                user("tracker-new", json!([TAG])),
                user("tracker-half", json!(TAG)),
                user("tracker-admin", json!(["administrator"])),
                user("tracker-elsewhere", json!([TAG])),
                user("tracker-unused", json!([])),
            ],
            "permissions": [
                right("guest", "ours"),
                right("tracker-old", "ours"),
                right("tracker-new", "ours"),
                right("tracker-admin", "ours"),
                right("tracker-elsewhere", "theirs"),
            ],
        }))
        .unwrap();
        let held = definitions.trackers("ours");
        let found = held.iter().map(|(host, one)| (&**host, one.is_marked, one.login.is_some()));
        let expected = [("half", true, false), ("new", true, true), ("old", false, true)];
        assert_eq!(found.collect::<Vec<_>>(), expected);
    }
}
