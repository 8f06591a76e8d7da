//! Binds Erlang's ports 4369 and 25672 to loopback, for a RabbitMQ that the package has set up.
//!
//! Anybody who has the Erlang cookie can run arbitrary code as RabbitMQ through these ports. Only a
//! cluster needs them.

use std::path::Path;

use resources_core::service::Failure;

use super::{LOOPBACK, Part, RABBITMQ_DIR, configure, has_part, is_configured, remove};
use crate::hub::credentials::rabbitmq::services::is_only_node;
use crate::hub::files::{create_dir, delete, read, update, update_operator_file};
use crate::hub::system::systemctl;

const UNIT: &str = "rabbitmq-server";

const DISTRIBUTION: Part<'_> = (
    "distribution.conf",
    include_str!("../../../../../deploy/broker/15-resources-distribution.conf"),
);

const DROP_INS: [(&str, &str); 2] = [
    (
        "/etc/systemd/system/epmd.socket.d/resources-loopback.conf",
        include_str!("../../../../../deploy/broker/epmd.socket.conf"),
    ),
    (
        "/etc/systemd/system/rabbitmq-server.service.d/resources-loopback.conf",
        include_str!("../../../../../deploy/broker/rabbitmq-server.service.conf"),
    ),
];

/// The file with RabbitMQ's environment variables. The hub has to edit this file itself, because
/// `rabbitmqctl` reads its environment from no other file, and there is no directory for drop-ins.
const ENVIRONMENT: &str = "/etc/rabbitmq/rabbitmq-env.conf";

/// The line that the hub adds to that file. `ERL_EPMD_ADDRESS` is for Erlang's port mapper
/// (`epmd`), in case Erlang starts it rather than systemd.
pub(super) const VARIABLES: &str =
    "export ERL_INETRC=/run/resources-rabbitmq.inetrc ERL_EPMD_ADDRESS=127.0.0.1 # for Resources";

/// If RabbitMQ's settings contain any of these words, the operator has configured Erlang's ports or
/// node name, and the hub leaves the ports alone.
const OPERATORS_SETTINGS: [&str; 9] = [
    "distribution",
    "inet_dist",
    "cluster_formation",
    "cluster_nodes",
    "ERL_EPMD",
    "ERL_INETRC",
    "DIST_PORT",
    "NODENAME",
    "USE_LONGNAME",
];

fn are_closed() -> bool {
    Path::new(DROP_INS[0].0).exists()
}

/// Binds the ports to loopback, or undoes that if the operator has since configured them. Either
/// change restarts RabbitMQ.
pub(in crate::hub::prepare) async fn prepare() -> Result<(), Failure> {
    if !has_part(LOOPBACK) || !Path::new("/run/systemd/system").is_dir() {
        return Ok(());
    }
    let warn = |cause: &str| {
        tracing::warn!(
            "RabbitMQ's ports 4369 and 25672 are left to you, as {cause}; close them in the firewall"
        );
    };
    let is_set = |word: &&str| is_configured(Path::new(RABBITMQ_DIR), &[word]);
    if let Some(word) = OPERATORS_SETTINGS.into_iter().find(is_set) {
        warn(&format!("a file in {RABBITMQ_DIR} sets {word}"));
        return withdraw().await;
    }
    if are_closed() && has_part(DISTRIBUTION) {
        return Ok(());
    }
    if !is_only_node().await? {
        warn("it is in a cluster, or this host has other Erlang nodes");
    } else if let Err(failure) = switch(true, true).await {
        warn(&format!("it does not start with them on loopback ({failure})"));
        switch(false, true).await?;
    }
    Ok(())
}

/// Reopens the ports. A running RabbitMQ is restarted, because `rabbitmqctl` uses the changed
/// settings at once, and could not reach a RabbitMQ that still runs with the old ones.
pub(crate) async fn withdraw() -> Result<(), Failure> {
    if !are_closed() {
        return Ok(());
    }
    switch(false, systemctl("is-active", &[UNIT]).await.is_ok()).await
}

async fn switch(closes: bool, restarts: bool) -> Result<(), Failure> {
    if restarts {
        // Stop RabbitMQ before the files change. systemd stops it with `rabbitmqctl`, which could
        // not reach it with the new settings.
        systemctl("stop", &[UNIT]).await?;
    }
    write_files(closes)?;
    // Ignore errors, as these commands fail without a running systemd, or where Erlang has no such
    // units.
    systemctl("daemon-reload", &[]).await.ok();
    systemctl("stop", &["epmd.service"]).await.ok();
    systemctl("try-restart", &["epmd.socket"]).await.ok();
    if restarts {
        // Starting RabbitMQ normally makes systemd run `resources hub prepare` too. Skip that
        // dependency, which would prepare the hub a second time.
        systemctl("start", &["--job-mode=ignore-requirements", UNIT]).await?;
    }
    Ok(())
}

fn write_files(closes: bool) -> Result<(), Failure> {
    let environment = Path::new(ENVIRONMENT);
    let before = read(environment)?;
    if closes || before.is_some() {
        update_operator_file(environment, &with_variables(&before.unwrap_or_default(), closes))?;
    }
    if closes { configure(DISTRIBUTION) } else { remove(DISTRIBUTION) }?;
    for (file, text) in DROP_INS {
        let file = Path::new(file);
        let directory = file.parent().unwrap_or(file);
        if closes {
            create_dir(directory)?;
            update(file, text, 0o644)?;
        } else {
            delete(file)?;
            // This fails, as intended, if the directory contains other files.
            std::fs::remove_dir(directory).ok();
        }
    }
    Ok(())
}

fn with_variables(text: &str, are_wanted: bool) -> String {
    let others = text.lines().filter(|line| *line != VARIABLES);
    others.chain(are_wanted.then_some(VARIABLES)).map(|line| format!("{line}\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_own_settings_are_not_taken_for_the_operators() {
        let dir = tempfile::tempdir().unwrap();
        let write = |name, text: &str| std::fs::write(dir.path().join(name), text).unwrap();
        let before = "#NODENAME=rabbit\n";
        let closed = with_variables(&with_variables(before, true), true);
        assert_eq!(closed.lines().count(), 2);
        assert_eq!(with_variables(&closed, false), before);
        write("rabbitmq-env.conf", &closed);
        write("15-resources-distribution.conf", DISTRIBUTION.1);
        write("rabbitmq.conf", "cluster_name = hub");
        write("rabbitmq.conf.bak", DISTRIBUTION.1);
        assert!(!is_configured(dir.path(), &OPERATORS_SETTINGS));
        write("rabbitmq.conf", "distribution.listener.interface = 0.0.0.0");
        assert!(is_configured(dir.path(), &OPERATORS_SETTINGS));
    }
}
