//! Configures this host's broker for use by a hub. Every step is idempotent, and runs at each
//! start.
//!
//! The modules `rabbitmq` and `nats` write each broker's configuration, and `flash` makes a broker
//! keep its messages in memory. In the Debian package, [`package`] runs at boot, and whenever
//! RabbitMQ starts. With Compose, the module `container` is the entry point of the broker's
//! container: it prepares the broker, and then runs it.

pub(crate) mod container;
pub(crate) mod flash;
pub(crate) mod measures_queue;
pub(crate) mod nats;
pub(crate) mod rabbitmq;

use std::fs::File;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use resources_accounts::Secret;
use resources_core::bus::{BusConfig, Protocol};
use resources_core::service::Failure;
pub(super) use resources_service::hub_layout::NATS_PORT;

use self::rabbitmq::{Opening, erlang_ports, erlang_threads};
use super::certificate_authority::TLS_DIR;
use super::credentials::rabbitmq::services::{
    RabbitMqInventory, USER, VIRTUAL_HOST, prepare_queues,
};
use super::credentials::{CredentialStore, reload_nats};
use super::files::{cannot_write, create_dir, delete, list, lock, name, read, write};
use super::paths::{
    BROKER_URL_FILE, CHECKER_SERVICE, HUB_SERVICE, SERVICES, SETTINGS_DIR, read_bus_config,
};
use super::record::Record;
use super::renewal::{Renew, renew, renew_dashboard};
use super::system::has_program;

/// The file that is locked while the hub is being prepared. It is on a tmpfs, as the disk may be
/// full.
const LOCK: &str = "/run/resources-hub.lock";

/// Which broker the package manages for its services.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PackageBroker {
    /// This host's RabbitMQ, with the password that the package generated.
    RabbitMq(String),
    /// `resources-nats.service`.
    Nats,
    /// The operator has configured a broker, which the package does not manage.
    External,
}

impl PackageBroker {
    pub(crate) fn read() -> Result<Self, Failure> {
        let url = read(Path::new(BROKER_URL_FILE))?.unwrap_or_default();
        let nats = Path::new(SETTINGS_DIR).join("nats");
        let is_nats = nats.join("server.conf").exists()
            && read(&nats.join("services-url"))?.is_some_and(|own| own == url);
        Ok(match password_in(&url) {
            Some(password) => Self::RabbitMq(password.to_owned()),
            None if is_nats => Self::Nats,
            None => Self::External,
        })
    }
}

fn rabbitmq_url(password: &str) -> String {
    format!("amqp://{USER}:{password}@localhost:5672/{VIRTUAL_HOST}\n")
}

/// Extracts the password, if `url` was made by [`rabbitmq_url`].
fn password_in(url: &str) -> Option<&str> {
    let (_, password) = url.rsplit_once('@')?.0.rsplit_once(':')?;
    (rabbitmq_url(password).trim() == url.trim()).then_some(password)
}

/// Takes the lock that prevents other commands from preparing the hub.
pub(crate) fn lock_preparation() -> Result<File, Failure> {
    lock(Path::new(LOCK))
}

/// Gives the package's services a broker and credentials, opens the broker to other hosts, and
/// gives the broker the hosts' credentials from `hub.json`.
pub(crate) async fn package() -> Result<(), Failure> {
    let _lock = lock_preparation()?;
    create_dir(Path::new(SETTINGS_DIR))?;
    if !Path::new(BROKER_URL_FILE).exists() {
        choose_broker().await?;
    }
    for service in
        SERVICES.into_iter().filter(|service| ![CHECKER_SERVICE, HUB_SERVICE].contains(service))
    {
        // Each service reads the broker URL from its own file, which by default is a symbolic link
        // to the common one. An existing file is kept, so that the operator can give a service
        // other credentials.
        let file = url_file(service);
        if !file.exists() {
            link(&file, "broker-url")?;
        }
    }
    let tls_dir = Path::new(TLS_DIR);
    match PackageBroker::read()? {
        PackageBroker::RabbitMq(password) => {
            // Restrict Erlang's ports to loopback. Only warn if that fails, because the services
            // must get their credentials in any case.
            if let Err(failure) = erlang_ports::prepare().await {
                tracing::warn!("RabbitMQ's ports 4369 and 25672 were not checked: {failure}");
            }
            let contents = RabbitMqInventory::read().await?;
            contents.create_user(&password).await?;
            // Only warn, as on a full disk. The services do not depend on these limits.
            if let Err(failure) = rabbitmq::limit_messages(&contents).and(rabbitmq::limit_wal()) {
                tracing::warn!("RabbitMQ's size limits are not set: {failure}");
            }
            erlang_threads::prepare(contents.is_shared()).await;
            if let Err(failure) = rabbitmq::update_tls(&contents).await {
                tracing::warn!("RabbitMQ's new TLS settings do not apply yet: {failure}");
            }
            let max_bytes = flash::is_on().then_some(flash::QUEUE_BYTES);
            prepare_queues(VIRTUAL_HOST, max_bytes).await?;
            let config = read_bus_config(BROKER_URL_FILE)?;
            synchronize(tls_dir, &config).await?;
            if Record::read(tls_dir)?.relay {
                rabbitmq::disable_guest(&contents).await?;
            }
            // Only warn, as `resources hub serve` keeps trying.
            if let Err(failure) = measures_queue::prepare(&config, flash::is_on()).await {
                tracing::warn!("the queue of measures keeps its type for now: {failure}");
            }
        }
        PackageBroker::Nats => {
            // Apply this host's flash storage setting again, as the NATS configuration may have
            // been restored from another host's backup.
            flash::configure_nats(flash::is_on())?;
            nats::make_server(Path::new(SETTINGS_DIR), NATS_PORT)?;
            synchronize(tls_dir, &read_bus_config(BROKER_URL_FILE)?).await?;
        }
        PackageBroker::External => {
            renew_dashboard(tls_dir);
            return synchronize_operator_broker().await;
        }
    }
    // Renew the certificates that are due. Only warn if that fails, as on a full disk, because the
    // services must start in any case.
    match renew(tls_dir, Renew::Due) {
        Ok(renewed) if renewed.is_empty() => {}
        Ok(_) => drop(reload_nats(tls_dir).await?),
        Err(failure) => tracing::warn!("the certificates were not renewed: {failure}"),
    }
    Ok(())
}

/// Chooses the package's broker at its first start, and writes the services' broker URL.
async fn choose_broker() -> Result<(), Failure> {
    let (settings, file) = (Path::new(SETTINGS_DIR), Path::new(BROKER_URL_FILE));
    if url_file("resources-analyzer").exists() {
        // The analyzer already has a broker URL, so the services were installed by hand before the
        // package. Keep their broker, to which other hosts may already send.
        link(file, "analyzer-broker-url")
    } else if settings.join("nats").is_dir() || !has_program("rabbitmqctl") {
        use_own_nats()
    } else {
        // Open RabbitMQ to other hosts before creating the user, as opening may restart it.
        rabbitmq::open(Opening::IfUnshared).await?;
        let password = Secret::random().map_err(Failure::failed)?;
        RabbitMqInventory::read().await?.create_user(password.reveal()).await?;
        write(file, &rabbitmq_url(password.reveal()), 0o600)
    }
}

/// Configures a NATS server for this hub alone, and makes it the services' broker.
pub(super) fn use_own_nats() -> Result<(), Failure> {
    let (settings, file) = (Path::new(SETTINGS_DIR), Path::new(BROKER_URL_FILE));
    nats::make(settings, NATS_PORT, nats::GROUP)?;
    nats::make_server(settings, NATS_PORT)?;
    if file.exists() { Ok(()) } else { link(file, "nats/services-url") }
}

/// Gives the broker exactly the hosts' credentials that `hub.json` lists. If the hub was
/// [closed](super::closure) to its hosts for a move to another server, this reopens it.
pub(crate) async fn synchronize(tls_dir: &Path, config: &BusConfig) -> Result<(), Failure> {
    let missing = CredentialStore::beside(tls_dir, config).synchronize().await?;
    if missing > 0 {
        tracing::info!(missing, "added the missing host credentials to the broker");
    }
    super::closure::end(tls_dir)
}

/// Synchronizes the credentials at a broker that the operator configured, if it runs on this host
/// and can be managed from here.
async fn synchronize_operator_broker() -> Result<(), Failure> {
    let config = read_bus_config(BROKER_URL_FILE)?;
    let has_tools = match config.url.protocol() {
        Some(Protocol::Nats) => Path::new(SETTINGS_DIR).join("nats/system-url").exists(),
        _ => has_program("rabbitmqctl"),
    };
    let synchronized = async {
        CredentialStore::new(&config).check_broker().await?;
        synchronize(Path::new(TLS_DIR), &config).await
    };
    if has_tools
        && config.url.is_local()
        && let Err(failure) = synchronized.await
    {
        tracing::warn!("the broker may lack the credentials of hosts: {failure}");
    }
    Ok(())
}

/// Removes the services' credentials and the hub's RabbitMQ settings. All data is kept.
pub(crate) async fn withdraw() -> Result<(), Failure> {
    rabbitmq::unconfigure()?;
    flash::delete_units()?;
    let owned = PackageBroker::read()?;
    for file in list(Path::new(SETTINGS_DIR))? {
        if name(&file).ends_with("broker-url") && file.is_symlink() {
            delete(&file)?;
        }
    }
    if let PackageBroker::RabbitMq(_) = owned {
        delete(Path::new(BROKER_URL_FILE))?;
        if RabbitMqInventory::delete_user().await.is_err() {
            tracing::warn!(
                "RabbitMQ does not respond; once it runs: rabbitmqctl delete_user {USER}"
            );
        }
    }
    erlang_threads::withdraw().await?;
    // Only warn, so that a broker that fails to restart does not block the package's removal.
    if let Err(failure) = erlang_ports::withdraw().await {
        tracing::warn!("RabbitMQ was not restarted with its own settings: {failure}");
    }
    Ok(())
}

fn url_file(service: &str) -> PathBuf {
    Path::new(SETTINGS_DIR).join(format!("{}-broker-url", service.trim_start_matches("resources-")))
}

fn link(path: &Path, target: &str) -> Result<(), Failure> {
    delete(path)?;
    symlink(target, path).map_err(|error| cannot_write(path, &error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_url_of_the_package_has_its_password() {
        assert_eq!(password_in(&rabbitmq_url("a-b_c")), Some("a-b_c"));
        for url in [
            "",
            "amqp://resources-services:a@broker:5672/resources",
            "amqp://other:a@localhost:5672/resources",
            "nats://resources-services:a@localhost:4223",
        ] {
            assert_eq!(password_in(url), None, "{url}");
        }
    }
}
