//! The configuration that opens RabbitMQ to other machines over TLS.

pub(crate) mod erlang_ports;

use std::fs;
use std::path::{Path, PathBuf};

use resources_core::service::Failure;

use crate::hub::authority::{BROKER, FOLDER};
use crate::hub::files::{delete, list, make_folder, name, share_folder, update};
use crate::hub::logins::rabbitmq::services::Contents;
use crate::hub::renewal::{Renew, renew};
use crate::hub::system::{Names, run};

pub(super) const GROUP: &str = "rabbitmq";

const SETTINGS: &str = "/etc/rabbitmq";
const CONFIGURATION: &str = "/etc/rabbitmq/conf.d";

/// How the names of our files there begin.
const PREFIX: &str = "15-resources-";

/// The end of a file's name, and its text.
pub(super) type Part<'a> = (&'a str, &'a str);

pub(super) const TLS: Part<'_> =
    ("tls.conf", include_str!("../../../../deploy/broker/15-resources-tls.conf"));
pub(super) const DISK: Part<'_> =
    ("disk.conf", include_str!("../../../../deploy/broker/15-resources-disk.conf"));
pub(super) const FLASH: Part<'_> =
    ("flash.conf", include_str!("../../../../deploy/broker/15-resources-flash.conf"));
const LOOPBACK: Part<'_> =
    ("loopback.conf", include_str!("../../../../deploy/broker/15-resources-loopback.conf"));
const GUEST: Part<'_> =
    ("guest.conf", include_str!("../../../../deploy/broker/15-resources-guest.conf"));

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Opening {
    /// Only if no other program uses RabbitMQ. Its port for plain text is then closed to others.
    IfAlone,
    /// In any case. Its other ports stay as they are.
    Always,
}

pub(crate) fn is_open() -> bool {
    has_part(TLS)
}

fn has_part((name, _): Part<'_>) -> bool {
    Path::new(CONFIGURATION).join(format!("{PREFIX}{name}")).exists()
}

/// Has the RabbitMQ of this machine accept others over TLS, which restarts it.
pub(crate) async fn open(opening: Opening) -> Result<(), Failure> {
    if is_open() {
        return Ok(());
    }
    let has = |words: &[&str]| is_configured(Path::new(SETTINGS), words);
    let mut parts = vec![TLS];
    match opening {
        Opening::Always if has(&["ssl"]) => {
            return Err(Failure::failed(format_args!(
                "RabbitMQ already has TLS settings, in {SETTINGS}; see docs/internals/brokers.md"
            )));
        }
        Opening::Always => {}
        Opening::IfAlone => {
            let is_shared = Contents::read().await?.is_shared();
            if is_shared || has(&["listeners", "NODE_IP_ADDRESS", "NODE_PORT"]) {
                tracing::warn!(
                    "RabbitMQ has settings or data of others, so its ports stay as they are; to \
                     open it to other hosts over TLS, run `resources hub open`"
                );
                return Ok(());
            }
            parts.push(LOOPBACK);
        }
    }
    // A limit of others stays.
    parts.extend((!has(&["disk_free_limit"])).then_some(DISK));
    make_certificate()?;
    parts.iter().copied().try_for_each(configure)?;
    let restart = || run("service", &["rabbitmq-server", "restart"]);
    if restart().await.is_err() {
        parts.into_iter().try_for_each(remove)?;
        restart().await?;
        tracing::warn!("RabbitMQ did not start with TLS, so it runs without; its log says why");
    }
    Ok(())
}

/// RabbitMQ does not start while its configuration names a certificate that it cannot read.
pub(super) fn make_certificate() -> Result<(), Failure> {
    let certificates = Path::new(FOLDER);
    share_folder(&certificates.join(BROKER), Names::groups().id(GROUP)?)?;
    renew(certificates, Renew::Due).map(drop)
}

pub(super) fn configure((name, text): Part<'_>) -> Result<(), Failure> {
    let folder = Path::new(CONFIGURATION);
    make_folder(folder)?;
    update(&folder.join(format!("{PREFIX}{name}")), text, 0o644).map(drop)
}

pub(super) fn remove((name, _): Part<'_>) -> Result<(), Failure> {
    delete(&Path::new(CONFIGURATION).join(format!("{PREFIX}{name}")))
}

/// Deletes our configuration, which RabbitMQ follows when it restarts.
pub(crate) fn unconfigure() -> Result<(), Failure> {
    let files = list(Path::new(CONFIGURATION))?;
    files.iter().filter(|file| name(file).starts_with(PREFIX)).try_for_each(|file| delete(file))
}

/// Checks that the relay would not open RabbitMQ to everybody. It accepts the login `guest` from this
/// machine, and the relay connects from there.
pub(crate) fn check_guest(contents: &Contents) -> Result<(), Failure> {
    if contents.has_guest() && contents.is_shared() {
        return Err(Failure::failed(
            "the relay would let everybody use RabbitMQ as `guest`, and other programs may need that \
             user; run `rabbitmqctl change_password guest` or `rabbitmqctl delete_user guest` first",
        ));
    }
    Ok(())
}

pub(super) async fn shut_out_guest(contents: &Contents) -> Result<(), Failure> {
    check_guest(contents)?;
    if contents.has_guest() {
        contents.delete_guest().await?;
    }
    if contents.is_shared() { Ok(()) } else { configure(GUEST) }
}

/// Whether a configuration file in or below `path` has one of `words`, apart from comments and our settings.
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
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("conf.d")).unwrap();
        let text = "# listeners.tcp = 1\n%% {ssl, []}\ndisk_free_limit.relative = 1 # ssl\n";
        fs::write(folder.path().join("conf.d/own.conf"), text).unwrap();
        assert!(!is_configured(folder.path(), &["listeners", "ssl"]));
        assert!(is_configured(folder.path(), &["listeners", "disk_free_limit"]));
    }
}
