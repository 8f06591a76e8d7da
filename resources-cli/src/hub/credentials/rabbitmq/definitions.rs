//! Models RabbitMQ's definitions, the JSON format in which it exports and imports users and
//! permissions.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::hub::credentials::{BrokerCredentials, BrokerEntry, PREFIX, StoredCredential};
use crate::hub::stored_credential::{Password, Permissions, RabbitMqCredential, TopicPermissions};

/// The tag that marks a user as managed by the hub, which keeps the authoritative credentials in
/// `hub.json`.
const TAG: &str = "resources-hub";

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Definitions {
    pub(super) vhosts: Vec<Named>,
    pub(super) users: Vec<User>,
    pub(super) permissions: Vec<Granted<Permissions>>,
    pub(super) topic_permissions: Vec<Granted<TopicPermissions>>,
    #[serde(skip_serializing)]
    pub(super) queues: Vec<Queue>,
    #[serde(skip_serializing)]
    pub(super) bindings: Vec<Binding>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Named {
    pub(super) name: String,
}

#[derive(Debug, Deserialize)]
pub(super) struct Queue {
    pub(super) vhost: String,
    #[serde(default)]
    pub(super) name: String,
}

#[derive(Debug, Deserialize)]
pub(super) struct Binding {
    pub(super) source: String,
    pub(super) destination: String,
    pub(super) routing_key: String,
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
    pub(super) permissions: T,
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

    pub(super) fn permissions(&self, user: &str, vhost: &str) -> Option<&Permissions> {
        let found = self.permissions.iter().find(|one| one.user == user && one.vhost == vhost);
        found.map(|granted| &granted.permissions)
    }

    /// The trackers' credentials on `vhost`. Users that have other tags, or permissions only on
    /// other virtual hosts, are ignored.
    pub(super) fn trackers(&self, vhost: &str) -> BrokerCredentials {
        let found = |user: &User| {
            let host = user.name.strip_prefix(PREFIX)?;
            let is_marked = match user.tags()[..] {
                [] => false,
                [TAG] => true,
                _ => return None,
            };
            let topics = self.topic_permissions.iter();
            let topics = topics.filter(|one| one.user == user.name && one.vhost == vhost);
            let credential = self.permissions(&user.name, vhost).map(|permissions| {
                StoredCredential::RabbitMq(RabbitMqCredential {
                    password: user.password.clone(),
                    permissions: permissions.clone(),
                    topics: topics.map(|granted| granted.permissions.clone()).collect(),
                })
            });
            let has_permissions = || self.permissions.iter().any(|one| one.user == user.name);
            let is_ours = credential.is_some() || (is_marked && !has_permissions());
            is_ours.then(|| (host.to_owned(), BrokerEntry { credential, is_marked }))
        };
        self.users.iter().filter_map(found).collect()
    }

    /// Adds a tracker's user, tagged as managed by the hub.
    pub(super) fn add_tracker(&mut self, user: &str, vhost: &str, credential: &RabbitMqCredential) {
        self.add(user, vhost, credential, &[TAG]);
    }

    pub(super) fn add(
        &mut self,
        user: &str,
        vhost: &str,
        credential: &RabbitMqCredential,
        tags: &[&str],
    ) {
        fn grant<T: Clone>(user: &str, vhost: &str, permissions: &T) -> Granted<T> {
            Granted {
                user: user.to_owned(),
                vhost: vhost.to_owned(),
                permissions: permissions.clone(),
            }
        }
        let password = credential.password.clone();
        self.users.push(User { name: user.to_owned(), password, tags: json!(tags) });
        self.permissions.push(grant(user, vhost, &credential.permissions));
        self.topic_permissions
            .extend(credential.topics.iter().map(|topic| grant(user, vhost, topic)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn users_of_other_programs_are_not_treated_as_trackers() {
        let user =
            |name: &str, tags: Value| json!({"name": name, "password_hash": "", "tags": tags});
        let grant = |user: &str, vhost: &str| json!({"user": user, "vhost": vhost, "configure": "", "write": "", "read": ""});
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
                grant("guest", "ours"),
                grant("tracker-old", "ours"),
                grant("tracker-new", "ours"),
                grant("tracker-admin", "ours"),
                grant("tracker-elsewhere", "theirs"),
            ],
        }))
        .unwrap();
        let current = definitions.trackers("ours");
        let found =
            current.iter().map(|(host, one)| (&**host, one.is_marked, one.credential.is_some()));
        let expected = [("half", true, false), ("new", true, true), ("old", false, true)];
        assert_eq!(found.collect::<Vec<_>>(), expected);
    }
}
