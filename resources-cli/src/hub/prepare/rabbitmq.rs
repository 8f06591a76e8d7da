//! Writes the configuration that *opens* RabbitMQ, that is, makes it accept TLS connections from
//! other hosts. The hub's settings are separate files in RabbitMQ's directory `conf.d`, each of
//! which is called a *part*.
//!
//! This module also disables RabbitMQ's default user `guest` when the relay is on. The *relay* is
//! the part of the web server that forwards connections to the broker, for hosts that can only
//! reach the dashboard's port.

pub(crate) mod erlang_ports;
pub(crate) mod erlang_threads;

use std::fs;
use std::path::{Path, PathBuf};

use resources_core::service::Failure;

use crate::hub::certificate_authority::{BROKER_CERTIFICATE, TLS_DIR};
use crate::hub::credentials::rabbitmq::services::RabbitMqInventory;
use crate::hub::files::{create_dir, create_shared_dir, delete, list, name, read, update};
use crate::hub::paths::RABBITMQ_UNIT;
use crate::hub::renewal::{Renew, renew};
use crate::hub::system::{IdTable, run, systemctl};

/// The name of both the user and the group that RabbitMQ runs as.
pub(super) const GROUP: &str = "rabbitmq";

const RABBITMQ_DIR: &str = "/etc/rabbitmq";
const CONFIGURATION_DIR: &str = "/etc/rabbitmq/conf.d";

/// The prefix of the hub's files in `conf.d`.
const PREFIX: &str = "15-resources-";

/// The key that the part [`SIZE`] sets.
const SIZE_KEY: &str = "max_message_size";

/// The key that the part [`WAL`] sets.
const WAL_KEY: &str = "wal_max_size_bytes";

/// A file for `conf.d`: its name without the prefix, and its text.
pub(super) type Part<'a> = (&'a str, &'a str);

/// Adds the TLS listener for other hosts.
pub(super) const TLS: Part<'_> =
    ("tls.conf", include_str!("../../../../deploy/broker/15-resources-tls.conf"));
/// Raises the amount of free disk space below which RabbitMQ blocks publishers.
pub(super) const DISK: Part<'_> =
    ("disk.conf", include_str!("../../../../deploy/broker/15-resources-disk.conf"));
/// Makes RabbitMQ refuse messages that no reader would accept.
pub(super) const SIZE: Part<'_> =
    ("size.conf", include_str!("../../../../deploy/broker/15-resources-size.conf"));
/// Shrinks the write-ahead log, which takes as much memory as disk space.
pub(super) const WAL: Part<'_> =
    ("wal.conf", include_str!("../../../../deploy/broker/15-resources-wal.conf"));
/// Up to version 0.5.0, only the flash storage setting had that limit, in this file.
const FORMER_WAL: Part<'_> = ("flash.conf", "");
/// Keeps routine messages out of the output of Compose.
pub(super) const LOG: Part<'_> =
    ("log.conf", include_str!("../../../../deploy/broker/15-resources-log.conf"));
/// Binds the plain-text port to loopback.
const LOOPBACK: Part<'_> =
    ("loopback.conf", include_str!("../../../../deploy/broker/15-resources-loopback.conf"));
/// Gives `guest` no permissions, in case RabbitMQ loses its data and creates that user again.
const GUEST: Part<'_> =
    ("guest.conf", include_str!("../../../../deploy/broker/15-resources-guest.conf"));

/// Under which condition RabbitMQ is opened to other hosts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Opening {
    /// Open RabbitMQ only if no other program uses it, and bind its plain-text port to loopback.
    IfUnshared,
    /// Open RabbitMQ in any case, and leave its other ports unchanged.
    Always,
}

pub(crate) fn is_open() -> bool {
    has_part(TLS)
}

fn path_of((name, _): Part<'_>) -> PathBuf {
    Path::new(CONFIGURATION_DIR).join(format!("{PREFIX}{name}"))
}

fn has_part(part: Part<'_>) -> bool {
    path_of(part).exists()
}

/// Makes this host's RabbitMQ accept TLS connections from other hosts. This restarts it.
pub(crate) async fn open(opening: Opening) -> Result<(), Failure> {
    if is_open() {
        return Ok(());
    }
    let has = |words: &[&str]| is_configured(Path::new(RABBITMQ_DIR), words);
    let mut parts = vec![TLS];
    match opening {
        Opening::Always if has(&["ssl"]) => {
            return Err(failure!(
                "RabbitMQ already has TLS settings, in {RABBITMQ_DIR}; see docs/internals/brokers.md"
            ));
        }
        Opening::Always => {}
        Opening::IfUnshared => {
            let is_shared = RabbitMqInventory::read().await?.is_shared();
            if is_shared || has(&["listeners", "NODE_IP_ADDRESS", "NODE_PORT"]) {
                tracing::warn!(
                    "RabbitMQ has settings or data of others, so its ports stay as they are; to \
                     open it to other hosts over TLS, run `resources hub open`"
                );
                return Ok(());
            }
            parts.push(LOOPBACK);
            parts.extend((!has(&[SIZE_KEY])).then_some(SIZE));
            parts.extend((!has(&[WAL_KEY])).then_some(WAL));
        }
    }
    // Keep a disk limit that the operator has configured.
    parts.extend((!has(&["disk_free_limit"])).then_some(DISK));
    make_certificate()?;
    parts.iter().copied().try_for_each(configure)?;
    erlang_threads::prepare(false).await;
    let restart = || run("service", &["rabbitmq-server", "restart"]);
    if restart().await.is_err() {
        parts.into_iter().try_for_each(remove)?;
        restart().await?;
        tracing::warn!("RabbitMQ did not start with TLS, so it runs without; its log says why");
    }
    Ok(())
}

/// Brings the TLS settings of an opened RabbitMQ up to date. A change restarts it, unless other
/// programs use it.
pub(super) async fn update_tls(contents: &RabbitMqInventory) -> Result<(), Failure> {
    if !is_open() || read(&path_of(TLS))?.as_deref() == Some(TLS.1) {
        return Ok(());
    }
    configure(TLS)?;
    if contents.is_shared() {
        return Err(failure!("other programs use RabbitMQ, so restart it yourself"));
    }
    // Without this mode, systemd would prepare the hub a second time.
    systemctl("try-restart", &["--job-mode=ignore-requirements", RABBITMQ_UNIT]).await
}

/// Limits the size of messages from RabbitMQ's next start. Takes the limit back if other programs
/// have begun to use this RabbitMQ, or if the operator has set one.
pub(super) fn limit_messages(contents: &RabbitMqInventory) -> Result<(), Failure> {
    let is_ours = !contents.is_shared() && !is_configured(Path::new(RABBITMQ_DIR), &[SIZE_KEY]);
    if is_ours { configure(SIZE) } else { remove(SIZE) }
}

/// Limits the write-ahead log from RabbitMQ's next start, unless the operator has set a limit.
pub(super) fn limit_wal() -> Result<(), Failure> {
    if is_configured(Path::new(RABBITMQ_DIR), &[WAL_KEY]) { remove(WAL) } else { configure(WAL) }?;
    remove(FORMER_WAL)
}

/// Issues the broker's certificate, and lets RabbitMQ read it. Call this before adding the part
/// `TLS`, because RabbitMQ does not start if its configuration names an unreadable certificate.
pub(super) fn make_certificate() -> Result<(), Failure> {
    let tls_dir = Path::new(TLS_DIR);
    create_shared_dir(&tls_dir.join(BROKER_CERTIFICATE), IdTable::groups().id(GROUP)?)?;
    renew(tls_dir, Renew::Due).map(drop)
}

pub(super) fn configure(part @ (_, text): Part<'_>) -> Result<(), Failure> {
    create_dir(Path::new(CONFIGURATION_DIR))?;
    update(&path_of(part), text, 0o644).map(drop)
}

pub(super) fn remove(part: Part<'_>) -> Result<(), Failure> {
    delete(&path_of(part))
}

/// Deletes the hub's configuration files. This takes effect when RabbitMQ restarts.
pub(crate) fn unconfigure() -> Result<(), Failure> {
    let files = list(Path::new(CONFIGURATION_DIR))?;
    files.iter().filter(|file| name(file).starts_with(PREFIX)).try_for_each(|file| delete(file))
}

/// Checks that the user `guest` does not stand in the way of turning on the relay.
///
/// `guest` has a well-known password, so RabbitMQ accepts it only from this host. But connections
/// through the relay also come from this host, so anybody could use `guest` through the relay. The
/// hub therefore deletes that user. If other programs use this RabbitMQ, they may need `guest`, so
/// it cannot be deleted and this check fails.
pub(crate) fn check_guest(contents: &RabbitMqInventory) -> Result<(), Failure> {
    if contents.has_guest() && contents.is_shared() {
        return Err(failure!(
            "the relay would let everybody use RabbitMQ as `guest`, and other programs may need that \
             user; run `rabbitmqctl change_password guest` or `rabbitmqctl delete_user guest` first",
        ));
    }
    Ok(())
}

/// Deletes the user `guest`, with which anybody could connect through the relay. Unless other
/// programs use this RabbitMQ, it also adds the part `GUEST`.
pub(super) async fn disable_guest(contents: &RabbitMqInventory) -> Result<(), Failure> {
    check_guest(contents)?;
    if contents.has_guest() {
        contents.delete_guest().await?;
    }
    if contents.is_shared() { Ok(()) } else { configure(GUEST) }
}

/// Whether a configuration file at or below `path` contains one of `words`. Comments and the hub's
/// own settings are ignored.
fn is_configured(path: &Path, words: &[&str]) -> bool {
    if path.is_dir() {
        let is_foreign = |path: &PathBuf| !name(path).starts_with(PREFIX);
        let mut files = list(path).unwrap_or_default().into_iter().filter(is_foreign);
        return files.any(|path| is_configured(&path, words));
    }
    if !path.extension().is_some_and(|extension| extension == "conf" || extension == "config") {
        return false;
    }
    let text = fs::read_to_string(path).unwrap_or_default();
    let lines = text.lines().filter(|line| *line != erlang_ports::VARIABLES);
    let mut settings = lines.filter_map(|line| line.split(['#', '%']).next());
    settings.any(|setting| words.iter().any(|word| setting.contains(word)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_in_a_comment_does_not_count() {
        let dir = tempfile::tempdir().unwrap();
        fs::create_dir(dir.path().join("conf.d")).unwrap();
        let text = "# listeners.tcp = 1\n%% {ssl, []}\ndisk_free_limit.relative = 1 # ssl\n";
        fs::write(dir.path().join("conf.d/own.conf"), text).unwrap();
        assert!(!is_configured(dir.path(), &["listeners", "ssl"]));
        assert!(is_configured(dir.path(), &["listeners", "disk_free_limit"]));
    }
}
