//! Implements the flash storage setting, with which the broker keeps its messages on a size-limited
//! tmpfs.
//!
//! The broker's credentials and permissions stay on disk, as does everything that the services
//! store. The setting belongs to the host, so a backup of the package does not carry it to another
//! host.

use std::os::unix::fs::{PermissionsExt as _, chown};
use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use resources_model::text::parse_switch;

use super::{PackageBroker, nats, rabbitmq};
use crate::hub::credentials::rabbitmq::services::RabbitMqInventory;
use crate::hub::files::{cannot_write, create_dir, delete, empty, list, read, update};
use crate::hub::paths::{
    BROKER_URL_FILE, NATS_DATA, NATS_SERVICE, RABBITMQ_DATA, RABBITMQ_UNIT, SETTINGS_DIR,
};
use crate::hub::system::{IdTable, systemctl};
use crate::hub::variables::variable;

/// Where the package and Compose mount the tmpfs.
pub(crate) const DIRECTORY: &str = "/run/resources/broker";

const UNITS: &str = "/etc/systemd/system";
const MOUNT_UNIT: &str = "run-resources-broker.mount";

/// A node's directories that hold messages, with the environment variables that relocate them.
const RABBITMQ_MESSAGES: [(&str, &str); 2] =
    [("quorum", "RABBITMQ_QUORUM_DIR"), ("stream", "RABBITMQ_STREAM_DIR")];

/// The size limit of each queue and stream. RabbitMQ enforces it by deleting whole segment files of
/// 64 MiB, so the limit must be larger than one segment. Otherwise the stream that holds the recent
/// samples would be emptied whenever a segment is full.
pub(super) const QUEUE_BYTES: u64 = 96 << 20;

/// Whether the setting is on for the package on this host.
pub(crate) fn is_on() -> bool {
    Path::new(UNITS).join(MOUNT_UNIT).exists()
}

/// Whether the setting is on for a container, where an environment variable controls it.
pub(in crate::hub) fn is_on_in_container() -> Result<bool, Failure> {
    const NAME: &str = "RESOURCES_FLASH_STORAGE";
    parse_switch(&variable(NAME, "false")).map_err(|error| settings_failure!("{NAME}: {error}"))
}

/// Checks that the package's broker holds no messages of other programs.
pub(crate) async fn check() -> Result<(), Failure> {
    match PackageBroker::read()? {
        PackageBroker::External => Err(settings_failure!(
            "{BROKER_URL_FILE} names your own broker, which --flash-storage cannot configure; see \
             docs/flash-storage.md"
        )),
        PackageBroker::RabbitMq(_) if RabbitMqInventory::read().await?.has_foreign_queues() => {
            Err(settings_failure!(
                "RabbitMQ has queues of other programs, whose messages a change of the flash storage \
             setting would delete; move them to another broker first",
            ))
        }
        _ => Ok(()),
    }
}

/// Turns the package's setting on or off, and restarts the broker, which loses its queued messages.
/// The hub must be [prepared](super::package) afterwards.
pub(crate) async fn switch(is_on: bool) -> Result<(), Failure> {
    let is_nats = PackageBroker::read()? == PackageBroker::Nats;
    let (unit, user) =
        if is_nats { (NATS_SERVICE, nats::GROUP) } else { (RABBITMQ_UNIT, rabbitmq::GROUP) };
    systemctl("stop", &[unit]).await?;
    let configured = async {
        let _lock = super::lock_preparation()?;
        if is_nats { configure_nats(is_on) } else { configure_rabbitmq(is_on) }?;
        if is_on {
            write_units(unit, user)?;
        } else {
            systemctl("stop", &[MOUNT_UNIT]).await?;
            delete_units()?;
        }
        systemctl("daemon-reload", &[]).await
    };
    // Restart the broker even after an error.
    configured.await.and(systemctl("start", &[unit]).await)
}

fn write_units(broker_unit: &str, user: &str) -> Result<(), Failure> {
    let service = if broker_unit == NATS_SERVICE {
        format!("ReadWritePaths={DIRECTORY}\n")
    } else {
        rabbitmq_environment().map(|(name, path)| format!("Environment={name}={path}\n")).concat()
    };
    let file = drop_in(broker_unit);
    file.parent().map_or(Ok(()), create_dir)?;
    update(
        &file,
        &format!("[Unit]\nRequiresMountsFor={DIRECTORY}\n\n[Service]\n{service}"),
        0o644,
    )?;
    let mount = format!(
        "[Unit]\nDescription=Resources broker: messages in memory\n\n[Mount]\nWhat=tmpfs\n\
         Where={DIRECTORY}\nType=tmpfs\nOptions=size=768M,mode=0700,uid={},nosuid,nodev,noexec\n",
        IdTable::users().id(user)?
    );
    update(&Path::new(UNITS).join(MOUNT_UNIT), &mount, 0o644).map(drop)
}

pub(super) fn delete_units() -> Result<(), Failure> {
    for file in [RABBITMQ_UNIT, NATS_SERVICE].map(drop_in) {
        delete(&file)?;
        // This fails, as intended, if the directory contains the operator's own drop-ins.
        file.parent().map(std::fs::remove_dir);
    }
    delete(&Path::new(UNITS).join(MOUNT_UNIT))
}

fn drop_in(unit: &str) -> PathBuf {
    Path::new(UNITS).join(format!("{unit}.service.d/resources-flash.conf"))
}

/// Checks that a container was given the tmpfs, as it lacks the privilege to mount one.
pub(in crate::hub) fn check_tmpfs() -> Result<(), Failure> {
    let mounts = read(Path::new("/proc/self/mounts"))?.unwrap_or_default();
    if mounts.contains(&format!(" {DIRECTORY} tmpfs ")) {
        return Ok(());
    }
    Err(settings_failure!(
        "RESOURCES_FLASH_STORAGE needs a tmpfs; start the container with --tmpfs {DIRECTORY}:size=768m"
    ))
}

/// Gives a container's tmpfs to the broker's `user`, or empties it when the setting is off.
pub(in crate::hub) fn prepare_volume(is_on: bool, user: &str) -> Result<(), Failure> {
    let directory = Path::new(DIRECTORY);
    if !is_on {
        return empty(directory);
    }
    chown(directory, Some(IdTable::users().id(user)?), None)
        .and_then(|()| std::fs::set_permissions(directory, std::fs::Permissions::from_mode(0o700)))
        .map_err(|error| cannot_write(directory, &error))
}

pub(super) fn rabbitmq_environment() -> [(&'static str, String); 2] {
    RABBITMQ_MESSAGES.map(|(name, variable)| (variable, format!("{DIRECTORY}/{name}")))
}

/// Prepares RabbitMQ's files for the setting. RabbitMQ must be stopped.
pub(super) fn configure_rabbitmq(is_on: bool) -> Result<(), Failure> {
    if !is_on {
        return Ok(());
    }
    // Delete the messages on disk, which would be delivered again once the setting is turned off.
    for node in list(Path::new(RABBITMQ_DATA))?.iter().filter(|path| path.is_dir()) {
        RABBITMQ_MESSAGES.iter().try_for_each(|(name, _)| delete(&node.join(name)))?;
    }
    Ok(())
}

/// Writes the NATS configuration for the setting. It takes effect when NATS next starts.
pub(in crate::hub) fn configure_nats(is_on: bool) -> Result<(), Failure> {
    edit_nats_files(&Path::new(SETTINGS_DIR).join("nats"), is_on)?;
    // Delete the messages on disk, which would be delivered again once the setting is turned off.
    if is_on { empty(Path::new(NATS_DATA)) } else { Ok(()) }
}

/// Switches the flash storage setting in `accounts.conf` and `server.conf`. Only one setting in
/// each is replaced, because the operator may have edited the files.
fn edit_nats_files(directory: &Path, is_on: bool) -> Result<(), Failure> {
    let limited = format!("jetstream: {{ disk_max_stream_bytes: {QUEUE_BYTES} }}");
    let mut edits = Vec::new();
    for (name, [off, on]) in [
        ("accounts.conf", ["jetstream: enabled".to_owned(), limited]),
        ("server.conf", [NATS_DATA, DIRECTORY].map(|path| format!("store_dir: \"{path}\""))),
    ] {
        let file = directory.join(name);
        let text = read(&file)?.unwrap_or_default();
        let (old, new) = if is_on { (off, on) } else { (on, off) };
        if text.contains(&old) {
            edits.push((file, text.replace(&old, &new)));
        } else if is_on && !text.contains(&new) {
            return Err(settings_failure!(
                "the flash storage setting needs the line `{old}` in {}; put it back",
                file.display()
            ));
        }
    }
    edits.iter().try_for_each(|(file, text)| update(file, text, 0o640).map(drop))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn nats_files_change_together_and_can_be_changed_back() {
        let directory = tempfile::tempdir().unwrap();
        let files = ["accounts.conf", "server.conf"].map(|name| directory.path().join(name));
        let texts = || files.each_ref().map(|file| fs::read_to_string(file).unwrap());
        fs::write(&files[0], nats::accounts("a", "b")).unwrap();
        fs::write(&files[1], nats::SERVER).unwrap();
        let before = texts();
        for _ in 0..2 {
            edit_nats_files(directory.path(), true).unwrap();
            let [accounts, server] = texts();
            assert!(accounts.contains("disk_max_stream_bytes") && server.contains(DIRECTORY));
        }
        edit_nats_files(directory.path(), false).unwrap();
        assert_eq!(texts(), before);

        fs::write(&files[1], "jetstream { store_dir: /elsewhere }").unwrap();
        let error = edit_nats_files(directory.path(), true).unwrap_err().to_string();
        assert!(error.contains("server.conf"), "{error}");
        assert_eq!(texts()[0], before[0]);
        edit_nats_files(directory.path(), false).unwrap();
    }
}
