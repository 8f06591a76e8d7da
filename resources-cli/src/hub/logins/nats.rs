//! The trackers' accounts at NATS: lines in a file that its configuration includes.
//!
//! The server reads the file, and its certificate, when the login of its system account asks it to.
//! `deploy/nats/nats-setup` makes both, in the folder `nats` beside that of the certificates.
//!
//! A reload refuses every connection that is logging in at that moment. So commands take one lock, both
//! to reload and to connect.

mod trackers;

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use resources_core::bus::inspect::InspectError;
use resources_core::bus::{BrokerUrl, BusConfig, NatsServer, TlsFiles};
use resources_core::contract::{HostName, Kind, RoutingKey};
use resources_core::service::{Failure, read_text};
use resources_web::users::Secret;

use super::{Connections, user};
use crate::hub::authority::AUTHORITY;
use crate::hub::files::{cannot_read, lock, read, write};

const FOLDER: &str = "nats";
const TRACKERS: &str = "trackers.conf";
const SYSTEM_URL: &str = "system-url";
const LOCK: &str = "lock";

/// The lowest cost of bcrypt. Passwords are 256 random bits, and the server checks those of all
/// connections again at each reload.
const HASH_COST: u32 = 4;

/// Where the remedy is for a server that was not set up by the package or by Compose.
const MANUAL: &str = "see \"A NATS server of your own\" in docs/add-machines.md";

#[derive(Debug)]
pub(super) struct Accounts {
    folder: PathBuf,
    /// How the services reach the broker.
    services: BusConfig,
}

impl Accounts {
    pub(super) fn new(certificates: &Path, services: &BusConfig) -> Self {
        Self { folder: certificates.with_file_name(FOLDER), services: services.clone() }
    }

    pub(super) async fn make(&self, host: &HostName, password: &Secret) -> Result<(), Failure> {
        let key = RoutingKey::new(host.clone(), Kind::Measure).to_string();
        let subject = self.services.names.subject(&key);
        let subject = subject
            .ok_or_else(|| Failure::failed(format_args!("NATS has no subject for {key}")))?;
        let hash = bcrypt::hash(password.reveal(), HASH_COST).map_err(Failure::failed)?;
        let user = user(host);
        self.replace(&user, Some(&trackers::line(&user, &hash, &subject))).await.map(drop)
    }

    pub(super) async fn remove(&self, host: &HostName) -> Result<bool, Failure> {
        self.replace(&user(host), None).await
    }

    pub(super) fn users(&self) -> Result<Vec<String>, Failure> {
        Ok(trackers::users(&self.read(TRACKERS)?))
    }

    pub(super) async fn connections(&self) -> Result<Connections, Failure> {
        let (server, _lock) = self.system().await?;
        let connections = server.connections().await;
        connections.map_err(|error| {
            Failure::failed(format_args!("NATS does not list its connections: {error}"))
        })
    }

    /// Checks that the services use this server.
    pub(super) async fn check(&self) -> Result<(), Failure> {
        let (own, _lock) = self.system().await?;
        let url = &self.services.url;
        let used = NatsServer::connect(&self.services).await.map_err(|error| {
            Failure::failed(format_args!("cannot use the broker at {url}: {error}"))
        })?;
        if own.id() == used.id() {
            return Ok(());
        }
        Err(Failure::failed(format_args!(
            "{url} is another server than that of {}; run this beside it",
            self.folder.join(SYSTEM_URL).display()
        )))
    }

    pub(super) async fn reload(&self) -> Result<(), Failure> {
        let (server, _lock) = self.system().await?;
        reload(&server).await
    }

    /// Keeps other commands from reloading. `None` on a machine without these files, where none does.
    pub(super) fn lock(&self) -> Option<File> {
        lock(&self.folder.join(LOCK)).ok()
    }

    /// NATS has one port, with and without TLS.
    pub(super) fn port(&self) -> u16 {
        self.services.url.port().unwrap_or_default()
    }

    /// Gives `user` this line, or none, and has the server follow. Returns whether it had one.
    async fn replace(&self, user: &str, line: Option<&str>) -> Result<bool, Failure> {
        let (server, _lock) = self.system().await?;
        if let Some(cluster) = server.cluster() {
            return Err(Failure::failed(format_args!(
                "NATS is a node of the cluster {cluster}, whose other nodes would not get the change; \
                 change the accounts on all of them by hand: {MANUAL}"
            )));
        }
        let (path, before) = (self.folder.join(TRACKERS), self.read(TRACKERS)?);
        write(&path, &(trackers::without(&before, user) + line.unwrap_or_default()), 0o640)?;
        // Also when the text is the same: an earlier command may have been stopped at this point.
        if let Err(failure) = self.apply(&server, user, line.is_some()).await {
            // The server would not start again with a file that it refuses.
            write(&path, &before, 0o640)?;
            return Err(failure);
        }
        Ok(trackers::users(&before).iter().any(|known| known == user))
    }

    /// Has the server read the file, and checks that the account of `user` then `exists` or not.
    async fn apply(&self, server: &NatsServer, user: &str, exists: bool) -> Result<(), Failure> {
        reload(server).await?;
        if exists {
            // The imports of a new account work only after the next reload (seen with 2.10 and 2.15).
            reload(server).await?;
        }
        let accounts = server.accounts().await.map_err(|error| {
            Failure::failed(format_args!("NATS does not show its accounts: {error}"))
        })?;
        if accounts.contains(&trackers::account(user)) == exists {
            return Ok(());
        }
        Err(Failure::failed(format_args!(
            "NATS does not take the account of {user} from {}; include that file among its \
             accounts: {MANUAL}",
            self.folder.join(TRACKERS).display()
        )))
    }

    /// Takes the lock, and connects with the login of the system account.
    async fn system(&self) -> Result<(NatsServer, File), Failure> {
        let config = system_config(&self.folder, self.services.tls.clone())?;
        let lock = lock(&self.folder.join(LOCK))?;
        let server = NatsServer::connect(&config).await;
        Ok((server.map_err(|error| unusable(&self.folder, &error))?, lock))
    }

    fn read(&self, name: &str) -> Result<String, Failure> {
        let path = self.folder.join(name);
        fs::read_to_string(&path).map_err(|error| not_a_hub(&path, &error))
    }
}

/// Has the NATS of this hub, if there is one, read its certificate again. It does not by itself.
pub(crate) async fn reload_nats(certificates: &Path) -> Result<(), Failure> {
    let folder = certificates.with_file_name(FOLDER);
    if !folder.join(SYSTEM_URL).exists() {
        return Ok(());
    }
    let tls = TlsFiles { authorities: read(&certificates.join(AUTHORITY))?, identity: None };
    let config = system_config(&folder, tls)?;
    let _lock = lock(&folder.join(LOCK))?;
    match NatsServer::connect(&config).await {
        Ok(server) => reload(&server).await,
        Err(InspectError::Unreachable(reason)) => {
            tracing::warn!(
                "NATS cannot be reached, so it reads its certificate at its next start or reload: \
                 {reason}"
            );
            Ok(())
        }
        Err(error) => Err(unusable(&folder, &error)),
    }
}

async fn reload(server: &NatsServer) -> Result<(), Failure> {
    server.reload().await.map_err(|error| {
        Failure::failed(format_args!("NATS did not reload its configuration: {error}; {MANUAL}"))
    })
}

fn system_config(folder: &Path, tls: TlsFiles) -> Result<BusConfig, Failure> {
    let path = folder.join(SYSTEM_URL);
    let text = read_text(&path).map_err(|error| not_a_hub(&path, &error))?;
    let url = BrokerUrl::parse(&text)
        .map_err(|error| Failure::failed(format_args!("the URL in {}: {error}", path.display())))?;
    Ok(BusConfig { url, tls, ..BusConfig::in_memory(crate::NAME) })
}

fn not_a_hub(path: &Path, error: &std::io::Error) -> Failure {
    let problem = cannot_read(path, error);
    Failure::failed(format_args!("{problem}; run this as root beside the broker, and {MANUAL}"))
}

fn unusable(folder: &Path, error: &InspectError) -> Failure {
    let path = folder.join(SYSTEM_URL);
    Failure::failed(format_args!("cannot use NATS with the URL in {}: {error}", path.display()))
}
