//! Implements `resources setup` for Docker Compose. It writes the settings to `.env`, and
//! `open-hub.sh` then applies them.

use std::fs::{self, Permissions};
use std::net::{IpAddr, SocketAddr};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown};
use std::path::Path;

use resources_core::service::Failure;
use resources_web::Network;

use super::dashboard::{DashboardAccess, Https};
use super::questions::DEFAULT_LISTEN;
use super::{HUB_URL, SetupArgs, Source, hosts, provide_certificate, warn_of_bare_address};
use crate::hub::address::for_url;
use crate::hub::certificate_authority::TLS_DIR;
use crate::hub::files::{cannot_write, read, write};
use crate::hub::paths::COMPOSE_DIR;
use crate::hub::record::{Record, RecordEditor};
use crate::hub::variables::{set_variables, value_in, variable};
use crate::output::{print, say};

/// For each kind of broker, the address to which the web server's relay forwards the connections of
/// hosts.
const RABBITMQ: &str = "rabbitmq:5671";
const NATS: &str = "nats:4222";

/// Looks up a current setting. Compose passes the settings from `.env` or the shell to this
/// container.
type Settings<'a> = &'a dyn Fn(&str) -> Option<String>;

type Variables = Vec<(&'static str, Option<String>)>;

pub(super) fn run(args: &SetupArgs) -> Result<(), Failure> {
    let (project, tls_dir) = (Path::new(COMPOSE_DIR), Path::new(TLS_DIR));
    if !project.is_dir() {
        return Err(failure!(
            "with Docker Compose, run `./open-hub.sh ADDRESS` in the directory of docker-compose.yml",
        ));
    }
    let settings = |name: &str| Some(variable(name, "")).filter(|value| !value.is_empty());
    let record = Record::read(tls_dir)?;
    let address = args.address.clone().or(record.address.clone());
    let dashboard =
        dashboard(args, address.ok_or_else(|| settings_failure!("give --address"))?, &settings)?;
    warn_of_bare_address(&dashboard.address);
    let variables = variables(args, &dashboard, &settings)?;

    let trust = provide_certificate(&dashboard, tls_dir)?;
    let mut editor = RecordEditor::open(tls_dir)?;
    editor.record.address = Some(dashboard.address.clone());
    editor.store()?;
    let file = project.join(".env");
    prepare_file(&file, project)?;
    let before = read(&file)?.unwrap_or_default();
    let advice = hosts::advice(&record, value_in(&before, HUB_URL), &dashboard);
    set_variables(&file, &variables)?;
    say("Saved the settings in .env. They apply from the next `docker compose up -d`.\n");
    print(&(advice + &summary(&dashboard, &trust)))
}

/// Takes each setting from its flag, or else keeps its current value.
fn dashboard(
    args: &SetupArgs,
    address: String,
    settings: Settings<'_>,
) -> Result<DashboardAccess, Failure> {
    if args.admin.is_some() {
        return Err(settings_failure!(
            "with Docker Compose, leave out --admin: the hub prints a code, with which you create the \
             first admin in the dashboard",
        ));
    }
    let bind = settings("RESOURCES_WEB_BIND");
    let bind = bind.and_then(|text| text.trim_matches(['[', ']']).parse::<IpAddr>().ok());
    let port = settings("RESOURCES_WEB_PORT").and_then(|text| text.parse().ok());
    let former =
        SocketAddr::new(bind.unwrap_or(DEFAULT_LISTEN.ip()), port.unwrap_or(DEFAULT_LISTEN.port()));
    let proxy = settings("RESOURCES_TRUSTED_PROXY");
    let had_proxy = proxy.is_some() && settings("RESOURCES_TLS_CERTIFICATE").is_none();
    let https = match args.source()?.unwrap_or(if had_proxy { Source::Proxy } else { Source::Hub })
    {
        Source::Hub => Https::Hub,
        Source::Proxy => {
            // If the port was published only on loopback, the reverse proxy must be on this host,
            // so the configured proxy address is ignored.
            let remote = proxy.filter(|_| !former.ip().is_loopback());
            let trusted = args.trusted_proxy.clone().or(remote);
            Https::Proxy { trusted: trusted.filter(|proxy| proxy != Network::LOCAL_SUBNETS) }
        }
        Source::Files => {
            return Err(settings_failure!(
                "with Docker Compose, leave out the certificate files here, and mount them in \
                 docker-compose.override.yml: see docs/users.md",
            ));
        }
    };
    Ok(DashboardAccess {
        address,
        https,
        port: args.port.unwrap_or(former.port()),
        former,
        relay: args.relay || (settings("RESOURCES_RELAY").is_some() && !args.no_relay),
        allowed_hosts: settings("RESOURCES_ALLOWED_HOST"),
        base_path: args.base_path.clone().or_else(|| settings("RESOURCES_BASE_PATH")),
    })
}

/// The variables for `.env`. A value of `None` removes the variable.
fn variables(
    args: &SetupArgs,
    dashboard: &DashboardAccess,
    settings: Settings<'_>,
) -> Result<Variables, Failure> {
    let broker = settings("BROKER_TLS_ADDRESS").unwrap_or_else(|| RABBITMQ.to_owned());
    // `RESOURCES_RELAY` is the broker's address for the relay. Keep its present value only if the
    // operator has chosen a custom one. A standard value is chosen anew, because the hub may have
    // switched between RabbitMQ and NATS since it was set.
    let own = settings("RESOURCES_RELAY").filter(|it| ![RABBITMQ, NATS].contains(&it.as_str()));
    let relay = dashboard.relay.then(|| own.unwrap_or(broker));
    let proxy = match &dashboard.https {
        Https::Proxy { trusted } => trusted.clone().or(Some(Network::LOCAL_SUBNETS.to_owned())),
        // The dashboard is to be used without a reverse proxy. If its port was published only on
        // loopback, the trusted proxy was on this host, and connected through Docker's gateway.
        // Stop trusting that address, because once the port is open to other hosts, any client can
        // appear to come from the gateway.
        _ => settings("RESOURCES_TRUSTED_PROXY").filter(|_| !dashboard.former.ip().is_loopback()),
    };
    let mut variables = vec![
        ("RESOURCES_HUB_ADDRESS", Some(dashboard.address.clone())),
        (HUB_URL, Some(dashboard.url())),
        ("RESOURCES_WEB_BIND", Some(for_url(&dashboard.listen().ip().to_string()))),
        ("RESOURCES_WEB_PORT", Some(dashboard.port.to_string())),
        ("RESOURCES_TRUSTED_PROXY", proxy),
        ("RESOURCES_RELAY", relay),
    ];
    variables.extend(dashboard.access_variables(Path::new(TLS_DIR), true));
    if args.flash_storage || args.no_flash_storage {
        variables.push(("RESOURCES_FLASH_STORAGE", Some(args.flash_storage.to_string())));
    }
    Ok(variables)
}

/// Creates `file` for the project's owner, because Compose reads it as the operator, who is usually
/// not root. Makes it private, as it may have secrets.
fn prepare_file(file: &Path, project: &Path) -> Result<(), Failure> {
    let unwritable = |error| cannot_write(file, &error);
    if !file.exists() {
        write(file, "", 0o600)?;
        let project = project.metadata().map_err(unwritable)?;
        chown(file, Some(project.uid()), Some(project.gid())).map_err(unwritable)?;
    }
    fs::set_permissions(file, Permissions::from_mode(0o600)).map_err(unwritable)
}

fn summary(dashboard: &DashboardAccess, trust: &str) -> String {
    let port = dashboard.port;
    let https = match dashboard.https {
        Https::Proxy { .. } if dashboard.is_local() => format!(
            "Let the reverse proxy forward to 127.0.0.1:{port}, or from a container to \
             resources-web:8888; see docs/reverse-proxy.md."
        ),
        Https::Proxy { .. } => {
            format!("Let the reverse proxy forward to port {port} of this host.")
        }
        _ => trust.trim_end().to_owned(),
    };
    format!("Hosts that you add from now on connect to {}.\n{https}\n", dashboard.address)
}

#[cfg(test)]
mod tests;
