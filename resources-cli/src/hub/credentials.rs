//! Manages the credentials with which trackers connect to the hub's broker.
//!
//! The user `tracker-<host>` can only publish `<host>.measure`. A Kubernetes cluster has one shared
//! user, `tracker-<cluster>`, which can publish `<cluster>.<node>.measure` for any node.
//!
//! The hub's [`Record`], the file `hub.json`, is the authoritative list of credentials, and the
//! broker is synchronized with it. Each credential that the hub creates at the broker is marked as
//! managed by the hub. An unmarked credential was created by hand or by an older version, and is
//! imported into the record.

pub(super) mod nats;
pub(crate) mod rabbitmq;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use resources_accounts::Secret;
use resources_core::bus::{BusConfig, Protocol};
use resources_core::service::Failure;
use resources_model::contract::HostName;
use serde::Serialize;

pub(crate) use self::nats::reload_nats;
pub(crate) use self::rabbitmq::free_bytes;
use super::certificate_authority::TLS_DIR;
use super::record::{Record, RecordEditor};
use super::stored_credential::StoredCredential;

const PREFIX: &str = "tracker-";

/// Maps each connected user to the address that it is connected from.
type Connections = BTreeMap<String, String>;

/// The credentials that the broker currently has, by host.
type BrokerCredentials = BTreeMap<String, BrokerEntry>;

/// The credential that each listed host should have at the broker. `None` removes it.
type CredentialChanges<'a> = BTreeMap<&'a str, Option<&'a StoredCredential>>;

/// Changes the trackers' credentials both at the broker and in the hub's record.
#[derive(Debug)]
pub(crate) struct CredentialStore {
    broker: Broker,
    tls_dir: PathBuf,
}

#[derive(Debug)]
enum Broker {
    RabbitMq(Box<rabbitmq::Users>),
    Nats(Box<nats::Accounts>),
}

/// A tracker's user as the broker has it.
#[derive(Debug)]
struct BrokerEntry {
    /// `None` for a user without permissions, which an interrupted command has left.
    credential: Option<StoredCredential>,
    /// Whether the user is marked as managed by the hub.
    is_marked: bool,
}

/// A newly generated credential, which neither the broker nor the record has yet.
pub(crate) struct NewCredential {
    host: HostName,
    password: String,
    stored: StoredCredential,
}

/// A host that has credentials, and the address from which its tracker is connected.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct RegisteredHost {
    pub(crate) host: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) connected_from: Option<String>,
    /// Whether `host` names a cluster, whose nodes share one credential.
    #[serde(rename = "shared", skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_shared: bool,
}

impl CredentialStore {
    /// Manages the credentials at the broker that the services reach with `config`.
    pub(crate) fn new(config: &BusConfig) -> Self {
        Self::beside(Path::new(TLS_DIR), config)
    }

    /// Like [`new`](Self::new), for a hub whose certificates are in `tls_dir`.
    pub(crate) fn beside(tls_dir: &Path, config: &BusConfig) -> Self {
        let broker = if config.url.protocol() == Some(Protocol::Nats) {
            Broker::Nats(Box::new(nats::Accounts::new(tls_dir, config)))
        } else {
            Broker::RabbitMq(Box::new(rabbitmq::Users::new(config)))
        };
        Self { broker, tls_dir: tls_dir.to_owned() }
    }

    /// Generates a credential for `host` with a random password, without storing it.
    pub(crate) fn generate(&self, host: &HostName) -> Result<NewCredential, Failure> {
        self.generate_with_password(host, Secret::random().map_err(Failure::failed)?.reveal())
    }

    /// Like [`generate`](Self::generate), with a given `password`, which must be random and safe in
    /// a URL.
    pub(crate) fn generate_with_password(
        &self,
        host: &HostName,
        password: &str,
    ) -> Result<NewCredential, Failure> {
        let stored = match &self.broker {
            Broker::RabbitMq(users) => StoredCredential::RabbitMq(users.generate(host, password)?),
            Broker::Nats(accounts) => StoredCredential::Nats(accounts.generate(host, password)?),
        };
        Ok(NewCredential { host: host.clone(), password: password.to_owned(), stored })
    }

    /// Generates one credential for all hosts `<cluster>.<node>`, without storing it.
    pub(crate) fn generate_shared(&self, cluster: &HostName) -> Result<NewCredential, Failure> {
        let mut credential = self.generate(cluster)?;
        credential.stored.share();
        Ok(credential)
    }

    /// Whether `host` names a cluster with a shared credential.
    pub(crate) fn is_shared(&self, host: &HostName) -> Result<bool, Failure> {
        let record = Record::read(&self.tls_dir)?;
        Ok(record.credentials.get(host.as_str()).is_some_and(StoredCredential::is_shared))
    }

    /// The broker URL for a tracker that uses `credential` and reaches the broker at `address`.
    pub(crate) fn url(&self, credential: &NewCredential, address: &str) -> String {
        let path = match &self.broker {
            Broker::RabbitMq(users) => users.url_path(),
            Broker::Nats(_) => String::new(),
        };
        let (scheme, user) = (self.tls_scheme(), user(credential.host.as_str()));
        format!("{scheme}://{user}:{}@{address}{path}", credential.password)
    }

    /// Activates `credential` at the broker without storing it in the record, so the hub's next
    /// start reverts it. Connections with the host's previous credential are closed.
    pub(crate) async fn activate_on_trial(
        &self,
        credential: &NewCredential,
    ) -> Result<(), Failure> {
        let (mut editor, current) = self.open().await?;
        // Make sure that the record file exists. Without that file, the next start would import all
        // of the broker's credentials, including this one, instead of reverting it.
        editor.write()?;
        self.apply(&current, &[(credential.host.as_str(), Some(&credential.stored))].into()).await
    }

    /// Activates `credential` at the broker, and stores it in the record.
    pub(crate) async fn commit(&self, credential: &NewCredential) -> Result<(), Failure> {
        let (mut editor, current) = self.open().await?;
        self.apply(&current, &[(credential.host.as_str(), Some(&credential.stored))].into())
            .await?;
        editor.record.credentials.insert(credential.host.to_string(), credential.stored.clone());
        editor.store()
    }

    /// Gives `host` its recorded credential at the broker again. If the record has none, the host's
    /// credential is removed from the broker.
    pub(crate) async fn revert(&self, host: &HostName) -> Result<(), Failure> {
        let (editor, current) = self.open().await?;
        self.apply(
            &current,
            &[(host.as_str(), editor.record.credentials.get(host.as_str()))].into(),
        )
        .await
    }

    /// Removes the credential of `host`, which closes its connections. Returns whether it had one.
    pub(crate) async fn remove(&self, host: &HostName) -> Result<bool, Failure> {
        let (mut editor, current) = self.open().await?;
        let was_at_broker = self.users().await?.contains(&user(host.as_str()));
        if was_at_broker || matches!(self.broker, Broker::Nats(_)) {
            self.apply(&current, &[(host.as_str(), None)].into()).await?;
        }
        let was_stored = editor.record.credentials.remove(host.as_str()).is_some();
        editor.store()?;
        Ok(was_at_broker || was_stored)
    }

    /// Makes the broker have exactly the recorded credentials, and returns how many it lacked. NATS
    /// does not have to be running.
    pub(crate) async fn synchronize(&self) -> Result<usize, Failure> {
        let (editor, current) = self.open().await?;
        let wanted = differences(&editor.record, &current);
        match &self.broker {
            _ if wanted.is_empty() => {}
            Broker::RabbitMq(users) => users.apply(&current, &wanted).await?,
            Broker::Nats(accounts) => accounts.apply_if_running(&wanted).await?,
        }
        Ok(wanted.keys().filter(|host| !current.contains_key(**host)).count())
    }

    /// Makes the broker refuse all hosts, until it is next synchronized with the record.
    pub(crate) async fn refuse_all(&self) -> Result<(), Failure> {
        let (_editor, current) = self.open().await?;
        self.apply(&current, &current.keys().map(|host| (host.as_str(), None)).collect()).await
    }

    /// All hosts that have credentials, sorted by name.
    pub(crate) async fn list(&self) -> Result<Vec<RegisteredHost>, Failure> {
        let mut users = self.users().await?;
        let connections = match &self.broker {
            Broker::RabbitMq(_) => rabbitmq::connections().await?,
            Broker::Nats(accounts) => accounts.connections().await?,
        };
        let record = Record::read(&self.tls_dir)?;
        users.extend(record.credentials.keys().map(|host| user(host)));
        Ok(registered_hosts(&users, &connections, &record))
    }

    async fn users(&self) -> Result<Vec<String>, Failure> {
        match &self.broker {
            Broker::RabbitMq(_) => rabbitmq::users().await,
            Broker::Nats(accounts) => accounts.users(),
        }
    }

    /// Locks the record, reads the broker's credentials, and imports those that were created
    /// elsewhere.
    async fn open(&self) -> Result<(RecordEditor, BrokerCredentials), Failure> {
        let mut editor = RecordEditor::open(&self.tls_dir)?;
        let current = match &self.broker {
            Broker::RabbitMq(users) => users.current().await?,
            Broker::Nats(accounts) => accounts.current()?,
        };
        // If the record file is missing, the broker has the only copy of each credential.
        let imports_all = editor.is_missing();
        import_into(&mut editor.record, &current, imports_all);
        editor.store()?;
        Ok((editor, current))
    }

    async fn apply(
        &self,
        current: &BrokerCredentials,
        wanted: &CredentialChanges<'_>,
    ) -> Result<(), Failure> {
        match &self.broker {
            Broker::RabbitMq(users) => users.apply(current, wanted).await,
            Broker::Nats(accounts) => accounts.apply(wanted).await,
        }
    }

    /// Checks that the services use this host's broker, which is the one that gets the credentials.
    pub(crate) async fn check_broker(&self) -> Result<(), Failure> {
        match &self.broker {
            Broker::RabbitMq(users) => users.check().await,
            Broker::Nats(accounts) => accounts.check().await,
        }
    }

    /// Makes the broker load renewed certificates immediately.
    pub(crate) async fn use_new_certificates(&self) -> Result<(), Failure> {
        match &self.broker {
            Broker::RabbitMq(_) => rabbitmq::use_new_certificates().await,
            Broker::Nats(accounts) => accounts.reload().await,
        }
    }

    /// Awaits `connecting` while no other command can reload the broker, as a reload would abort
    /// the connection attempt.
    pub(crate) async fn between_reloads<T>(&self, connecting: impl Future<Output = T>) -> T {
        let _lock = match &self.broker {
            Broker::RabbitMq(_) => None,
            Broker::Nats(accounts) => accounts.lock(),
        };
        connecting.await
    }

    /// The scheme of a broker URL that requires TLS.
    pub(crate) const fn tls_scheme(&self) -> &'static str {
        match self.broker {
            Broker::RabbitMq(_) => "amqps",
            Broker::Nats(_) => "tls",
        }
    }

    /// The local port on which the broker accepts TLS connections.
    pub(crate) fn tls_port(&self) -> u16 {
        match &self.broker {
            Broker::RabbitMq(_) => rabbitmq::TLS_PORT,
            Broker::Nats(accounts) => accounts.port(),
        }
    }
}

/// Copies credentials from the broker into `record`: those that are not marked as managed by the
/// hub, or all of them with `imports_all`. It also copies a credential that the record has with the
/// same password, in case an operator has changed its permissions at the broker.
fn import_into(record: &mut Record, current: &BrokerCredentials, imports_all: bool) {
    for (host, BrokerEntry { credential, is_marked }) in current {
        let Some(credential) = credential else { continue };
        let is_stored =
            record.credentials.get(host).is_some_and(|one| one.has_password_of(credential));
        if imports_all || is_stored || !is_marked {
            record.credentials.insert(host.clone(), credential.clone());
        }
    }
}

/// The changes that make the broker match `record`.
fn differences<'a>(record: &'a Record, current: &'a BrokerCredentials) -> CredentialChanges<'a> {
    let hosts = record.credentials.keys().chain(current.keys());
    let wanted = hosts.map(|host| (host.as_str(), record.credentials.get(host)));
    wanted.filter(|(host, credential)| !has(current, host, *credential)).collect()
}

/// Whether the broker already has `credential` for `host`, marked as managed by the hub. If
/// `credential` is `None`, whether the broker has no credential for that host.
fn has(current: &BrokerCredentials, host: &str, credential: Option<&StoredCredential>) -> bool {
    match (current.get(host), credential) {
        (Some(found), Some(_)) => found.is_marked && found.credential.as_ref() == credential,
        (found, credential) => found.is_none() && credential.is_none(),
    }
}

fn user(host: &str) -> String {
    format!("{PREFIX}{host}")
}

fn registered_hosts(
    users: &[String],
    connections: &Connections,
    record: &Record,
) -> Vec<RegisteredHost> {
    let registered = |user: &String| {
        let host = user.strip_prefix(PREFIX)?.to_owned();
        let is_shared = record.credentials.get(&host).is_some_and(StoredCredential::is_shared);
        Some(RegisteredHost { host, connected_from: connections.get(user).cloned(), is_shared })
    };
    let mut hosts: Vec<_> = users.iter().filter_map(registered).collect();
    hosts.sort_unstable_by(|one, other| one.host.cmp(&other.host));
    hosts.dedup();
    hosts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stored(hash: &str) -> StoredCredential {
        StoredCredential::Nats(crate::hub::stored_credential::NatsCredential {
            password_hash: hash.to_owned(),
            subject: "a".to_owned(),
        })
    }

    #[test]
    fn the_record_overrides_marked_credentials_and_imports_the_others() {
        let mut record = Record::default();
        for host in ["same", "lost", "tried", "renewed-by-hand"] {
            record.credentials.insert(host.to_owned(), stored("old"));
        }
        let current = [
            ("same", "old", true),
            ("tried", "new", true),
            ("removed", "old", true),
            ("renewed-by-hand", "new", false),
            ("made-by-hand", "new", false),
        ];
        let found = |(host, hash, is_marked): (&str, &str, bool)| {
            (host.to_owned(), BrokerEntry { credential: Some(stored(hash)), is_marked })
        };
        let current: BrokerCredentials = current.map(found).into();
        import_into(&mut record, &current, false);
        let (old, new) = (stored("old"), stored("new"));
        let expected = [
            ("lost", Some(&old)),
            ("tried", Some(&old)),
            ("removed", None),
            ("renewed-by-hand", Some(&new)),
            ("made-by-hand", Some(&new)),
        ];
        assert_eq!(differences(&record, &current), expected.into());
    }

    #[test]
    fn only_trackers_are_listed_with_their_connection() {
        let users = ["guest", "tracker-web-01", "tracker-old"].map(str::to_owned);
        let connections = [("guest", "127.0.0.1"), ("tracker-web-01", "192.0.2.7")];
        let connections = connections.map(|(user, from)| (user.to_owned(), from.to_owned()));
        assert_eq!(
            registered_hosts(&users, &connections.into(), &Record::default()),
            [
                RegisteredHost { host: "old".into(), connected_from: None, is_shared: false },
                RegisteredHost {
                    host: "web-01".into(),
                    connected_from: Some("192.0.2.7".into()),
                    is_shared: false
                },
            ]
        );
    }
}
