//! Creates the configuration files that a NATS server needs to serve a hub. Existing files are
//! kept.

use std::path::Path;

use resources_accounts::Secret;
use resources_core::service::Failure;
use resources_model::contract::MAX_MESSAGE_BYTES;

use super::rabbitmq;
use crate::hub::certificate_authority::BROKER_CERTIFICATE;
use crate::hub::credentials::nats;
use crate::hub::files::{create_shared_dir, read, update, write};
use crate::hub::paths::SETTINGS_DIR;
use crate::hub::renewal::{Renew, renew};
use crate::hub::system::{IdTable, has_program};

/// The name of both the user and the group that the server runs as.
pub(crate) const GROUP: &str = "nats";

pub(super) const SERVER: &str = include_str!("../../../../deploy/nats/server.conf");

const NO_TRACKERS: &str =
    "# One account for each host, on one line. `resources host` changes this file.\n";

/// Creates the certificate and the accounts below `settings`, for a server that listens on `port`
/// and runs as `group`.
pub(crate) fn make(settings: &Path, port: u16, group: &str) -> Result<(), Failure> {
    let (dir, tls_dir) = (settings.join("nats"), settings.join("tls"));
    // Only one group can read the key of the broker's certificate. Refuse to give the key to the
    // group of NATS while the hub's RabbitMQ still uses it.
    let is_new = settings == Path::new(SETTINGS_DIR) && !dir.is_dir();
    if is_new && has_program("rabbitmqctl") && rabbitmq::is_open() {
        return Err(failure!(
            "RabbitMQ would lose the key of the hub's certificate; first run `resources hub withdraw`",
        ));
    }
    let group = IdTable::groups().id(group)?;
    create_shared_dir(&dir, group)?;
    create_shared_dir(&tls_dir.join(BROKER_CERTIFICATE), group)?;
    if let Err(failure) = renew(&tls_dir, Renew::Due) {
        if !dir.join("accounts.conf").exists() {
            return Err(failure);
        }
        // A hub that is already set up must start even on a full disk.
        tracing::warn!("the certificates were not renewed: {failure}");
    }
    if !dir.join("trackers.conf").exists() {
        write(&dir.join("trackers.conf"), NO_TRACKERS, 0o640)?;
    }
    if dir.join("accounts.conf").exists() {
        let url = read(&dir.join("system-url"))?.unwrap_or_default();
        if !url.trim_end().ends_with(&format!(":{port}")) {
            let dir = dir.display();
            tracing::warn!(
                "the credentials exist for another port; to use {port}, write it into \
                 {dir}/*-url"
            );
        }
        return Ok(());
    }
    let credential = |name: &str| {
        let password = Secret::random().map_err(Failure::failed)?.reveal().to_owned();
        let url = format!("nats://resources-{name}:{password}@localhost:{port}\n");
        write(&dir.join(format!("{name}-url")), &url, 0o600)?;
        nats::hash(&password)
    };
    // Write this file last, because its presence means that the others are complete.
    write(
        &dir.join("accounts.conf"),
        &accounts(&credential("system")?, &credential("services")?),
        0o640,
    )
}

/// Creates `server.conf` for a server that only Resources uses, or completes an existing file.
pub(super) fn make_server(settings: &Path, port: u16) -> Result<(), Failure> {
    let file = settings.join("nats/server.conf");
    let Some(text) = read(&file)? else {
        return write(&file, &SERVER.replace("port: 4222\n", &format!("port: {port}\n")), 0o640);
    };
    // Only warn, as a hub that is already set up must start even on a full disk.
    if let Err(failure) = update(&file, &with_limits(text), 0o640) {
        tracing::warn!("the broker's limits on messages and on TLS are not set: {failure}");
    }
    Ok(())
}

/// Limits the size of messages and the version of TLS, unless the configuration `text` does.
fn with_limits(mut text: String) -> String {
    const TLS: &str = "\ntls {\n";
    if !text.contains("max_payload") {
        text = format!("{text}\nmax_payload: {MAX_MESSAGE_BYTES}\n");
    }
    if !text.contains("cipher_suites") && !text.contains("min_version") {
        let (_, block) = SERVER.split_once(TLS).unwrap_or_default();
        let (version, _) = block.split_once("  cert_file").unwrap_or_default();
        text = text.replacen(TLS, &format!("{TLS}{version}"), 1);
    }
    text
}

/// The text of `accounts.conf`, with the password hashes of the two users.
pub(super) fn accounts(system: &str, services: &str) -> String {
    format!(
        r#"system_account: SYS
accounts {{
  SYS {{
    users: [{{user: resources-system, password: "{system}"}}]
  }}
  RESOURCES {{
    jetstream: enabled
    users: [{{user: resources-services, password: "{services}"}}]
    exports: [{{service: "resources.measure.>"}}]
  }}
  include "trackers.conf"
}}
"#
    )
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_new_and_an_older_configuration_limit_messages_unless_the_operator_does() {
        let settings = tempfile::tempdir().unwrap();
        let file = settings.path().join("nats/server.conf");
        fs::create_dir(settings.path().join("nats")).unwrap();
        let prepared = |before: Option<&str>| {
            before.inspect(|text| fs::write(&file, text).unwrap());
            make_server(settings.path(), 4223).unwrap();
            fs::read_to_string(&file).unwrap()
        };
        let limit = format!("\nmax_payload: {MAX_MESSAGE_BYTES}\n");
        assert_eq!(prepared(None).matches(&limit).count(), 1);
        assert_eq!(prepared(Some("port: 1")), format!("port: 1{limit}"));
        assert_eq!(prepared(Some("max_payload: 1MB")), "max_payload: 1MB");
    }

    #[test]
    fn an_older_configuration_gets_only_tls_1_3_unless_the_operator_chooses() {
        let lines = SERVER.split_inclusive('\n');
        let older: String =
            lines.filter(|line| !line.contains("TLS_") && !line.contains("1.3")).collect();
        assert_ne!(older, SERVER);
        assert_eq!(with_limits(older.clone()), SERVER);
        let own = older.replace("tls {", "tls {\n  min_version: \"1.2\"");
        assert_eq!(with_limits(own.clone()), own);
    }
}
