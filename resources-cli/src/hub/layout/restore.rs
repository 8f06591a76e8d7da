//! Implements the steps of a restore that depend on the layout (package, Compose or all-in-one
//! image): stopping the services, swapping the staged files in, and starting the restored hub.

use std::fs::TryLockError;
use std::path::{Path, PathBuf};

use resources_core::service::{Failure, FileLock};
use resources_model::contract::HostName;

use super::{LocalHub, open_rabbitmq};
use crate::hub::backup::Manifest;
use crate::hub::backup::staging::StagedFiles;
use crate::hub::certificate_authority::{CA_FILE, TLS_DIR, is_other_authority};
use crate::hub::credentials::CredentialStore;
use crate::hub::credentials::rabbitmq::services::RabbitMqInventory;
use crate::hub::files::{cannot_read, empty, list, name, read_lossy};
use crate::hub::paths::{
    BROKER_URL_FILE, NATS_DATA, NATS_SERVICE, OBSERVER_STATE_DIR, SERVICES, SETTINGS_DIR,
    TRACKER_SPOOL_DIR, WEB_STATE_DIR, read_bus_config,
};
use crate::hub::prepare::{self, PackageBroker, rabbitmq};
use crate::hub::system::{enabled, run, systemctl};
use crate::hub::variables::set_variables;

/// The shell commands that create missing example settings files, as the package's installation
/// does.
const ADD_EXAMPLES: &str = "set -e; . /usr/lib/resources/checker.sh; prepare_checker; \
                            add_example hosts.toml 640 resources-settings-analyzer; \
                            add_example rules.toml 640 resources-rules; \
                            add_example status.toml 640 resources-settings-web";

/// Stops the package's services, replaces the hub's files and starts the restored hub. Returns a
/// note for the operator.
pub(super) async fn into_package(
    hub: LocalHub,
    manifest: &Manifest,
    staged: StagedFiles,
) -> Result<String, Failure> {
    hub.stop_services(&SERVICES).await?;
    if manifest.layout.is_none() {
        // The data of `resources up` changes nothing about the broker.
        staged.swap_in()?;
        return systemctl("start", &enabled(&SERVICES).await).await.map(|()| String::new());
    }
    hub.stop_services(&[NATS_SERVICE]).await?;
    let lock = prepare::lock_preparation()?;
    let previous_broker = PackageBroker::read()?;
    swap_in(manifest, staged, &previous_broker).await?;
    // Release the lock, because starting the hub takes it again.
    drop(lock);

    start_package(hub, manifest, &previous_broker).await.map_err(|failure| {
        failure!("{failure}. The files are restored: correct that, then restart this host")
    })
}

/// Replaces the files of the all-in-one image, after pausing its processes if it `is_running`.
/// Returns a note for the operator.
pub(super) async fn into_container(
    hub: LocalHub,
    manifest: &Manifest,
    staged: StagedFiles,
    is_running: bool,
) -> Result<String, Failure> {
    if is_running {
        hub.stop_services(&SERVICES).await?;
        hub.stop_services(&[NATS_SERVICE]).await?;
    }
    swap_in(manifest, staged, &PackageBroker::Nats).await?;
    Ok(format!("{}Now start or restart the hub's container.\n", keep_name(hub, manifest)?))
}

/// Prepares the restored broker and starts the services. Returns a note for the operator.
async fn start_package(
    hub: LocalHub,
    manifest: &Manifest,
    previous_broker: &PackageBroker,
) -> Result<String, Failure> {
    systemctl("daemon-reload", &[]).await?;
    // An older backup lacks the directories for the dashboard's settings, and files such as
    // `hosts.toml`.
    run("systemd-tmpfiles", &["--create", "resources.conf"]).await?;
    run("sh", &["-c", ADD_EXAMPLES]).await?;
    let note = keep_name(hub, manifest)?;
    match PackageBroker::read()? {
        PackageBroker::RabbitMq(_) => open_rabbitmq(Path::new(TLS_DIR)).await?,
        // The hub used RabbitMQ before the restore, and uses another broker now. Remove the hub's
        // settings from RabbitMQ, which can no longer read the key of the certificate that they
        // name.
        _ if matches!(previous_broker, PackageBroker::RabbitMq(_)) => {
            rabbitmq::unconfigure()?;
            rabbitmq::erlang_threads::withdraw().await?;
            rabbitmq::erlang_ports::withdraw().await?;
        }
        _ => {}
    }
    prepare::package().await?;
    match PackageBroker::read()? {
        PackageBroker::RabbitMq(_) => {
            CredentialStore::new(&read_bus_config(BROKER_URL_FILE)?).use_new_certificates().await?;
        }
        PackageBroker::Nats => systemctl("start", &[NATS_SERVICE]).await?,
        PackageBroker::External => {}
    }
    systemctl("start", &enabled(&SERVICES).await).await?;
    Ok(note)
}

/// Locks the services' databases, which succeeds only if the services are stopped.
pub(super) fn lock_databases() -> Result<Vec<FileLock>, Failure> {
    let files = [list(Path::new(WEB_STATE_DIR))?, list(Path::new(OBSERVER_STATE_DIR))?].concat();
    let take = |file: &PathBuf| {
        FileLock::take(file).map_err(|error| match error {
            TryLockError::WouldBlock => {
                failure!("the hub is running; first run `docker compose down`")
            }
            TryLockError::Error(error) => cannot_read(file, &error),
        })
    };
    files.iter().filter(|file| name(file).ends_with(".lock")).map(take).collect()
}

/// Replaces the files of a stopped hub that uses `broker`.
async fn swap_in(
    manifest: &Manifest,
    staged: StagedFiles,
    broker: &PackageBroker,
) -> Result<(), Failure> {
    // Keep the broker's messages if the backup may be of this same hub, which the CA's
    // public key shows. They then fill the gap in history since the backup. Otherwise they are
    // about hosts that the restored hub does not have. With the data of `resources up`, the hub
    // keeps its CA and its hosts.
    let authority = read_lossy(&Path::new(TLS_DIR).join(CA_FILE))?;
    if manifest.layout.is_some()
        && is_other_authority(authority.as_deref(), manifest.authority.as_deref())
    {
        delete_messages(broker).await?;
    }
    staged.swap_in()
}

/// Deletes the samples that wait at the broker and in the disk buffer of the hub's tracker.
async fn delete_messages(broker: &PackageBroker) -> Result<(), Failure> {
    empty(Path::new(TRACKER_SPOOL_DIR))?;
    match broker {
        PackageBroker::RabbitMq(_) => RabbitMqInventory::read().await?.delete_messages().await,
        PackageBroker::Nats => {
            empty(Path::new(NATS_DATA)).and(empty(Path::new(prepare::flash::DIRECTORY)))
        }
        PackageBroker::External => Ok(()),
    }
}

/// Makes this host report under the old hub's name, which would otherwise be shown as offline.
/// Returns a note for the operator.
fn keep_name(hub: LocalHub, manifest: &Manifest) -> Result<String, Failure> {
    let old = manifest.host.as_deref().and_then(|host| HostName::new(host).ok());
    let own = hub.host_name()?;
    let Some(old) = old.filter(|old| Some(old.as_str()) != own.as_deref()) else {
        return Ok(String::new());
    };
    let file = Path::new(SETTINGS_DIR).join("tracker.env");
    set_variables(&file, &[("RESOURCES_HOST", Some(old.to_string()))])?;
    Ok(format!("The dashboard still calls this host {old}, as set in {}.\n", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restore_adds_every_missing_file_that_the_installation_adds() {
        let installation = include_str!("../../../../deploy/packages/resources.postinst");
        let adds = |line: &&str| line.starts_with("add_example ") || *line == "prepare_checker";
        let lines: Vec<&str> = installation.lines().filter(adds).collect();
        assert!(lines.iter().any(|line| line.contains("hosts.toml")));
        assert_eq!(ADD_EXAMPLES.split("; ").skip(2).collect::<Vec<_>>(), lines);
    }
}
