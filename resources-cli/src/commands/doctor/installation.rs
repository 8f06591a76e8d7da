//! Reads the hub's systemd units, so that `doctor` uses the same broker and settings as the
//! services.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use resources_core::bus::{BusArgs, BusConfig};
use resources_core::service::{Failure, Unit, read_text};

use super::findings::Findings;
use crate::broker::{self, HUB_URL_FILE};

const SERVICES: [&str; 3] = ["resources-analyzer", "resources-observer", "resources-web"];

const URL_FILE: &str = "RESOURCES_BROKER_URL_FILE";

const DEFAULT_EXCHANGE: &str = "resources";

/// The hub's systemd units. There are none on other hosts, or if the user chose a broker.
#[derive(Debug, Default)]
pub(super) struct Installation {
    units: Vec<Unit>,
}

impl Installation {
    /// Reads the units. On a hub this fails without root, because every finding would misleadingly
    /// be about missing permissions.
    pub(super) fn find(bus: &BusArgs) -> Result<Self, Failure> {
        if broker::is_named(bus) {
            return Ok(Self::default());
        }
        let units = SERVICES.map(Unit::read);
        let is_denied = std::fs::File::open(HUB_URL_FILE)
            .is_err_and(|error| error.kind() == ErrorKind::PermissionDenied);
        let has_unit = units.iter().any(|it| matches!(it, Ok(Some(_)) | Err(Failure::Settings(_))));
        if (is_denied || has_unit) && !is_root() {
            return Err(settings_failure!("run as root: sudo resources doctor"));
        }
        let units = units.into_iter().filter_map(Result::transpose);
        Ok(Self { units: units.collect::<Result<_, _>>()? })
    }

    pub(super) fn unit(&self, service: &str) -> Option<&Unit> {
        self.units.iter().find(|unit| unit.name().strip_suffix(".service") == Some(service))
    }

    /// The settings for the broker that the services use. Flags such as `--exchange` take
    /// precedence.
    pub(super) fn broker(&self, given: &BusArgs) -> Result<BusConfig, Failure> {
        let running = self.units.iter().find_map(Unit::running);
        match running.as_ref().or(self.units.first()) {
            Some(unit) => broker::config(&bus_args(unit, given, Path::new(HUB_URL_FILE))),
            None => broker::config(given),
        }
    }

    /// Reports services that started before their settings changed, or that use another broker than
    /// the first service.
    pub(super) fn check(&self, findings: &mut Findings) {
        let mut first = None;
        for unit in &self.units {
            let Some(running) = unit.running() else { continue };
            let name = unit.name();
            let mut changed = unit.changed_since_start();
            // The broker URL may be a systemd credential, which is a file that systemd copies for
            // the service at its start. Compare that copy with the original file, to see whether
            // the URL has changed since.
            if let Some(source) = unit.path(URL_FILE).filter(|_| changed.is_empty())
                && read_text(&source).ok() != broker_url(&running)
            {
                changed.push(source.display().to_string());
            }
            if !changed.is_empty() {
                let text =
                    format!("{name} was started before the last change to {}", changed.join(", "));
                findings.warning("settings", text, &format!("run `systemctl restart {name}`"));
            }
            let exchange = running.variable("RESOURCES_EXCHANGE").unwrap_or(DEFAULT_EXCHANGE);
            let used =
                (broker_url(&running).as_deref().map(without_credentials), exchange.to_owned());
            let (first_name, first_used) = first.get_or_insert((name, used.clone()));
            if *first_used != used {
                findings.warning(
                    "settings",
                    format!(
                        "{name} has a different broker URL or RESOURCES_EXCHANGE than {first_name}"
                    ),
                    "all services must use the same ones; the other checks use those of the latter",
                );
            }
        }
    }
}

/// Whether the broker of `config` belongs to a hub on this host.
#[cfg(unix)]
pub(super) fn is_local_hub(config: &BusConfig) -> bool {
    config.url.is_local() && Path::new(super::certificates::HUB_CERTIFICATE).exists()
}

#[cfg(unix)]
fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}

/// Hubs exist only on Unix.
#[cfg(not(unix))]
fn is_root() -> bool {
    true
}

/// The file that the service reads for `variable`. If that is a systemd credential, systemd gives
/// the running service a copy of it. The result is then that copy while it exists, and otherwise
/// the original file.
fn configured_file(unit: &Unit, variable: &str) -> Option<PathBuf> {
    let own = unit.variable(variable).map(|path| Path::new("/").join(path));
    own.filter(|own| own.exists()).or_else(|| unit.path(variable))
}

fn broker_url(unit: &Unit) -> Option<String> {
    match configured_file(unit, URL_FILE) {
        Some(file) => read_text(&file).ok(),
        None => unit.variable("RESOURCES_BROKER_URL").map(str::to_owned),
    }
}

/// The part of a broker URL that has the nodes and the virtual host, without credentials or query.
fn without_credentials(url: &str) -> String {
    let url = url.trim().rsplit_once('@').map_or(url.trim(), |(_, nodes)| nodes);
    url.split('?').next().unwrap_or_default().to_owned()
}

fn bus_args(unit: &Unit, given: &BusArgs, hub_url_file: &Path) -> BusArgs {
    let mut bus = given.clone();
    // Prefer the hub's credentials, because a service's own may lack permission to see the other
    // services' queues.
    let hub_broker = read_text(hub_url_file).ok().as_deref().map(without_credentials);
    if hub_broker.is_some() && hub_broker == broker_url(unit).as_deref().map(without_credentials) {
        bus.broker_url_file = Some(hub_url_file.to_owned());
    } else if let Some(file) = configured_file(unit, URL_FILE) {
        bus.broker_url_file = Some(file);
    } else if let Some(url) = unit.variable("RESOURCES_BROKER_URL") {
        url.clone_into(&mut bus.broker_url);
    }
    for (file, variable) in [
        (&mut bus.broker_ca_file, "RESOURCES_BROKER_CA_FILE"),
        (&mut bus.broker_cert_file, "RESOURCES_BROKER_CERT_FILE"),
        (&mut bus.broker_key_file, "RESOURCES_BROKER_KEY_FILE"),
    ] {
        *file = file.take().or_else(|| configured_file(unit, variable));
    }
    let exchange = unit.variable("RESOURCES_EXCHANGE").filter(|_| bus.exchange == DEFAULT_EXCHANGE);
    if let Some(exchange) = exchange {
        exchange.clone_into(&mut bus.exchange);
    }
    bus
}

#[cfg(test)]
mod tests {
    use clap::{Args as _, FromArgMatches as _};

    use super::*;

    #[test]
    fn the_broker_is_that_of_the_service_with_the_credential_of_the_hub_if_that_fits() {
        let dir = tempfile::tempdir().unwrap();
        let [own, hub] = ["own", "hub"].map(|name| dir.path().join(name));
        let shown = format!(
            "LoadState=loaded\nEnvironment={URL_FILE}={} RESOURCES_EXCHANGE=fleet \
             RESOURCES_BROKER_CA_FILE=/etc/ca.pem",
            own.display()
        );
        let unit = Unit::from_properties("resources-web.service", &shown).unwrap().unwrap();
        let command = BusArgs::augment_args(clap::Command::new("doctor"));
        let command = command.mut_args(|argument| argument.env(None::<&str>));
        let given = BusArgs::from_arg_matches(&command.get_matches_from(["doctor"])).unwrap();
        std::fs::write(&hub, "amqp://all:a@localhost/resources\n").unwrap();
        for (url, used) in
            [("amqp://web:b@other/resources", &own), ("amqp://web:b@localhost/resources", &hub)]
        {
            std::fs::write(&own, url).unwrap();
            let bus = bus_args(&unit, &given, &hub);
            assert_eq!(bus.broker_url_file.as_ref(), Some(used));
            assert_eq!((&*bus.exchange, bus.broker_ca_file), ("fleet", Some("/etc/ca.pem".into())));
        }
    }
}
