//! Manages the trackers' accounts on NATS, which are lines in a file that the server's
//! configuration includes.
//!
//! The server reloads that file and its certificate when the system account requests it.
//! `prepare/nats` creates the file and the system account, in the directory `nats` next to the
//! certificates.
//!
//! A reload rejects every client that is authenticating at that moment. Commands therefore take the
//! same lock to reload and to connect.

mod trackers;

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use resources_core::bus::inspect::InspectError;
use resources_core::bus::{BrokerUrl, BusConfig, NatsServer, TlsFiles};
use resources_core::service::{Failure, read_text};
use resources_model::contract::{HostName, Kind, RoutingKey};

use super::{BrokerCredentials, Connections, CredentialChanges, StoredCredential, user};
use crate::hub::certificate_authority::CA_FILE;
use crate::hub::files::{cannot_read, lock, read, write};
use crate::hub::stored_credential::NatsCredential;

const NATS_DIR: &str = "nats";
const TRACKERS: &str = "trackers.conf";
const SYSTEM_URL: &str = "system-url";
const LOCK: &str = "lock";

/// The lowest cost that bcrypt allows. A low cost is safe here, because the passwords are 256
/// random bits. It is also needed, because the server verifies the password of every connection
/// again at each reload.
const HASH_COST: u32 = 4;

/// Points to the instructions for a server that neither the package nor Compose has set up.
const MANUAL: &str = "see docs/internals/brokers.md";

/// The trackers' accounts on the hub's NATS server.
#[derive(Debug)]
pub(super) struct Accounts {
    dir: PathBuf,
    /// How the services reach the broker.
    services: BusConfig,
}

impl Accounts {
    pub(super) fn new(tls_dir: &Path, services: &BusConfig) -> Self {
        Self { dir: tls_dir.with_file_name(NATS_DIR), services: services.clone() }
    }

    pub(super) fn generate(
        &self,
        host: &HostName,
        password: &str,
    ) -> Result<NatsCredential, Failure> {
        let key = RoutingKey::new(host.clone(), Kind::Measure).to_string();
        let subject = self.services.names.subject(&key);
        let subject = subject.ok_or_else(|| failure!("NATS has no subject for {key}"))?;
        Ok(NatsCredential { password_hash: hash(password)?, subject })
    }

    pub(super) fn current(&self) -> Result<BrokerCredentials, Failure> {
        Ok(trackers::current(&self.read(TRACKERS)?))
    }

    pub(super) fn users(&self) -> Result<Vec<String>, Failure> {
        Ok(trackers::users(&self.read(TRACKERS)?))
    }

    pub(super) async fn connections(&self) -> Result<Connections, Failure> {
        let (server, _lock) = self.system().await?;
        let connections = server.connections().await;
        connections.map_err(|error| failure!("NATS does not list its connections: {error}"))
    }

    /// Checks that the services use this server.
    pub(super) async fn check(&self) -> Result<(), Failure> {
        let (own, _lock) = self.system().await?;
        let url = &self.services.url;
        let used = NatsServer::connect(&self.services)
            .await
            .map_err(|error| failure!("cannot use the broker at {url}: {error}"))?;
        if own.id() == used.id() {
            return Ok(());
        }
        Err(failure!(
            "{url} is not the server of {}; run this on that server's host",
            self.dir.join(SYSTEM_URL).display()
        ))
    }

    pub(super) async fn reload(&self) -> Result<(), Failure> {
        let (server, _lock) = self.system().await?;
        reload(&server).await
    }

    /// Takes the lock that prevents other commands from reloading the server. Returns `None` on a
    /// host without the hub's NATS files, where no command reloads it.
    pub(super) fn lock(&self) -> Option<File> {
        lock(&self.dir.join(LOCK)).ok()
    }

    /// NATS uses one port for connections with and without TLS.
    pub(super) fn port(&self) -> u16 {
        self.services.url.port().unwrap_or_default()
    }

    /// Changes the accounts file, and makes the running server load it.
    pub(super) async fn apply(&self, wanted: &CredentialChanges<'_>) -> Result<(), Failure> {
        let (server, _lock) = self.system().await?;
        if let Some(cluster) = server.cluster() {
            return Err(failure!(
                "NATS is a node of the cluster {cluster}, whose other nodes would not get the change; \
                 change the accounts on all of them by hand: {MANUAL}"
            ));
        }
        self.replace(Some(&server), wanted).await
    }

    /// Like [`apply`](Self::apply), but also works before the server has started. A NATS cluster is
    /// left unchanged, as its operator manages the accounts.
    pub(super) async fn apply_if_running(
        &self,
        wanted: &CredentialChanges<'_>,
    ) -> Result<(), Failure> {
        let config = system_config(&self.dir, self.services.tls.clone())?;
        let _lock = lock(&self.dir.join(LOCK))?;
        match NatsServer::connect(&config).await {
            Ok(server) if server.cluster().is_some() => Ok(()),
            Ok(server) => self.replace(Some(&server), wanted).await,
            Err(InspectError::Unreachable(_)) => self.replace(None, wanted).await,
            Err(error) => Err(unusable(&self.dir, &error)),
        }
    }

    async fn replace(
        &self,
        server: Option<&NatsServer>,
        wanted: &CredentialChanges<'_>,
    ) -> Result<(), Failure> {
        let credentials = wanted.iter().filter_map(|(host, stored)| match stored {
            Some(StoredCredential::Nats(credential)) => Some((user(host), Some(credential))),
            Some(StoredCredential::RabbitMq(_)) => None,
            None => Some((user(host), None)),
        });
        let credentials: trackers::Changes<'_> = credentials.collect();
        let (path, before) = (self.dir.join(TRACKERS), self.read(TRACKERS)?);
        write(&path, &trackers::changed(&before, &credentials), 0o640)?;
        let Some(server) = server else { return Ok(()) };
        // Reload even if the text is unchanged, because an earlier command may have been
        // interrupted after writing the file and before reloading.
        if let Err(failure) = self.reload_and_verify(server, &credentials).await {
            // Restore the old file. If the server has rejected the new one, that file would also
            // keep it from starting the next time.
            write(&path, &before, 0o640)?;
            return Err(failure);
        }
        Ok(())
    }

    /// Reloads the server, and verifies that it has added or removed each account in `credentials`.
    async fn reload_and_verify(
        &self,
        server: &NatsServer,
        credentials: &trackers::Changes<'_>,
    ) -> Result<(), Failure> {
        reload(server).await?;
        if credentials.values().any(Option::is_some) {
            // Reload a second time after adding an account. Each account imports the subject on
            // which its tracker publishes, and a new import works only after another reload (seen
            // with NATS 2.10 and 2.15).
            reload(server).await?;
        }
        let accounts = server
            .accounts()
            .await
            .map_err(|error| failure!("NATS does not show its accounts: {error}"))?;
        let differs = |(user, credential): &(&String, &Option<&NatsCredential>)| {
            accounts.contains(&trackers::account(user)) != credential.is_some()
        };
        let Some((user, _)) = credentials.iter().find(differs) else { return Ok(()) };
        Err(failure!(
            "NATS does not take the account of {user} from {}; include that file among its \
             accounts: {MANUAL}",
            self.dir.join(TRACKERS).display()
        ))
    }

    /// Takes the reload lock, and connects as the system account.
    async fn system(&self) -> Result<(NatsServer, File), Failure> {
        let config = system_config(&self.dir, self.services.tls.clone())?;
        let lock = lock(&self.dir.join(LOCK))?;
        let server = NatsServer::connect(&config).await;
        Ok((server.map_err(|error| unusable(&self.dir, &error))?, lock))
    }

    fn read(&self, name: &str) -> Result<String, Failure> {
        let path = self.dir.join(name);
        fs::read_to_string(&path).map_err(|error| not_a_hub(&path, &error))
    }
}

/// Hashes a random `password` for the server's configuration.
pub(crate) fn hash(password: &str) -> Result<String, Failure> {
    bcrypt::hash(password, HASH_COST).map_err(Failure::failed)
}

/// Makes the hub's NATS server, if it has one, reload its certificate, which NATS does not do by
/// itself. Returns `Some(reason)` if the server is unreachable.
pub(crate) async fn reload_nats(tls_dir: &Path) -> Result<Option<String>, Failure> {
    let dir = tls_dir.with_file_name(NATS_DIR);
    if !dir.join(SYSTEM_URL).exists() {
        return Ok(None);
    }
    let tls = TlsFiles { authorities: read(&tls_dir.join(CA_FILE))?, identity: None };
    let config = system_config(&dir, tls)?;
    let _lock = lock(&dir.join(LOCK))?;
    match NatsServer::connect(&config).await {
        Ok(server) => reload(&server).await.map(|()| None),
        Err(InspectError::Unreachable(reason)) => Ok(Some(reason)),
        Err(error) => Err(unusable(&dir, &error)),
    }
}

async fn reload(server: &NatsServer) -> Result<(), Failure> {
    server
        .reload()
        .await
        .map_err(|error| failure!("NATS did not reload its configuration: {error}; {MANUAL}"))
}

fn system_config(dir: &Path, tls: TlsFiles) -> Result<BusConfig, Failure> {
    let path = dir.join(SYSTEM_URL);
    let text = read_text(&path).map_err(|error| not_a_hub(&path, &error))?;
    let url = BrokerUrl::parse(&text)
        .map_err(|error| failure!("the URL in {}: {error}", path.display()))?;
    Ok(BusConfig { url, tls, ..BusConfig::in_memory(crate::NAME) })
}

fn not_a_hub(path: &Path, error: &std::io::Error) -> Failure {
    let problem = cannot_read(path, error);
    failure!("{problem}; run this as root beside the broker, and {MANUAL}")
}

fn unusable(dir: &Path, error: &InspectError) -> Failure {
    let path = dir.join(SYSTEM_URL);
    failure!("cannot use NATS with the URL in {}: {error}", path.display())
}
