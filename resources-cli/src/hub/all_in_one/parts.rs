//! Describes the processes of the all-in-one image, each of which is called a *part*: their
//! commands, users and environment variables. The `Dockerfile` creates the users.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;

use crate::hub::paths::{CHECKER_SERVICE, DASHBOARD_SETTINGS_DIR, HUB_SERVICE, NATS_SERVICE};
use crate::hub::prepare::NATS_PORT;

/// The directory for health files and check results. Every container has a tmpfs there, so these
/// frequent writes do not wear a disk.
pub(super) const RUNTIME_DIR: &str = "/dev/shm/resources";

pub(super) const WEB_PORT: u16 = 8888;

/// Prefixes of the container's environment variables that every part inherits. Other variables may
/// be secrets for the rules or checks, so only the observer and the checker get them.
const SHARED: [&str; 10] = [
    "RESOURCES_",
    "OTEL_",
    "SSL_CERT_",
    "PATH",
    "TZ",
    "NO_COLOR",
    "HTTPS_PROXY",
    "NO_PROXY",
    "GOGC",
    "MIMALLOC_",
];

/// Prefixes of environment variables that no part inherits. They would disconnect the parts from
/// the broker, or make them share a file or port.
const IGNORED: [&str; 3] = ["RESOURCES_BROKER_", "RESOURCES_HEALTH_", "RESOURCES_METRICS_LISTEN"];

/// One process of the all-in-one image.
#[derive(Debug)]
pub(crate) struct Part {
    /// The name of the part's systemd unit in the package, and of its directory in `/var/lib`.
    pub(crate) name: &'static str,
    pub(super) user: &'static str,
    command: &'static [&'static str],
    /// Default environment variables, which the container's environment overrides.
    defaults: &'static [(&'static str, &'static str)],
    /// How long the supervisor waits for this part to exit before it stops the next one. The time
    /// counts from the container's stop signal, and must be below the 10 s after which Docker kills
    /// the container.
    pub(super) stop_deadline: Duration,
}

pub(super) const NATS: Part = Part {
    name: NATS_SERVICE,
    user: "nats",
    command: &["nats-server", "-c", "/etc/resources/nats/server.conf"],
    // With this setting, NATS uses a third less heap than with Go's default.
    defaults: &[("GOGC", "30")],
    stop_deadline: Duration::from_secs(9),
};

pub(super) const WEB: Part = Part::service(
    &["resources-web"],
    8,
    &[
        ("RESOURCES_LISTEN", "0.0.0.0:8888"),
        ("RESOURCES_ALLOW_REMOTE", "true"),
        ("RESOURCES_LOGIN", "required"),
        ("RESOURCES_TLS_CERTIFICATE", "/etc/resources/tls/page/certificate.pem"),
        ("RESOURCES_TLS_KEY", "/etc/resources/tls/page/key.pem"),
        ("RESOURCES_STATUS_PAGE", "/etc/resources/status.toml"),
        ("RESOURCES_ADD_HOST_COMMAND", "docker exec -it resources resources host add"),
    ],
);

const OBSERVER: Part = Part::service(
    &["resources-observer"],
    5,
    &[
        ("RESOURCES_DEFAULT_RULES", "/etc/resources/rules.toml"),
        ("RESOURCES_OBSERVER_STATE", "/var/lib/resources-observer/alerts.sqlite"),
    ],
);

const ANALYZER: Part = Part::service(
    &["resources-analyzer"],
    3,
    &[("RESOURCES_HOSTS_FILE", "/etc/resources/hosts.toml")],
);

const TRACKER: Part = Part::service(
    &["resources-tracker"],
    2,
    &[("RESOURCES_SPOOL_DIR", "/var/lib/resources-tracker")],
);

/// All parts, in start order. They stop in reverse order, so each can finish processing the output
/// of the parts that stopped before it.
pub(crate) const PARTS: [&Part; 7] = [
    &NATS,
    &WEB,
    &OBSERVER,
    &ANALYZER,
    &TRACKER,
    &Part::service(&[CHECKER_SERVICE], 1, &[]),
    &Part {
        name: HUB_SERVICE,
        user: "root",
        ..Part::service(&["resources", "hub", "serve"], 1, &[])
    },
];

impl Part {
    const fn service(
        command: &'static [&'static str],
        stop_seconds: u64,
        defaults: &'static [(&'static str, &'static str)],
    ) -> Self {
        let stop_deadline = Duration::from_secs(stop_seconds);
        Self { name: command[0], user: command[0], command, defaults, stop_deadline }
    }

    pub(crate) fn runtime_directory(&self) -> PathBuf {
        Path::new(RUNTIME_DIR).join(self.name)
    }

    pub(super) fn state_directory(&self) -> PathBuf {
        Path::new("/var/lib").join(self.name)
    }

    pub(super) fn socket(&self) -> PathBuf {
        self.runtime_directory().join("api")
    }

    pub(crate) fn health_file(&self) -> Option<PathBuf> {
        let has_one = [OBSERVER.name, ANALYZER.name, TRACKER.name].contains(&self.name);
        has_one.then(|| self.runtime_directory().join("health"))
    }

    /// The file with this part's copy of the broker URL, or `None` if it does not use the broker.
    pub(super) fn url_file(&self) -> Option<PathBuf> {
        let has_one = ![NATS.name, CHECKER_SERVICE].contains(&self.name);
        has_one.then(|| self.runtime_directory().join("broker-url"))
    }

    /// The command that starts this part as its own user.
    pub(super) fn command(&self) -> Command {
        // Use `setpriv`, because the standard library cannot set supplementary groups.
        let mut command = Command::new("setpriv");
        command.args(["--reuid", self.user, "--regid", self.user, "--init-groups"]);
        command.arg("--no-new-privs").args(self.command).env_clear();
        command.envs(self.default_variables());
        command.envs(std::env::vars_os().filter(|variable| self.inherits(variable)));
        command.envs(self.path_variables());
        // Use a separate process group, so that Ctrl-C in a terminal does not stop all parts at
        // once.
        command.process_group(0).stdin(Stdio::null());
        command
    }

    /// The environment variables that the container's environment can override.
    fn default_variables(&self) -> impl Iterator<Item = (&'static str, String)> {
        let common = [
            // Log little, so that the dashboard's URL and the code for creating the first admin
            // stay visible at the end of the container's log.
            ("RESOURCES_LOG", "warn".into()),
            // Return freed memory immediately. An idle process would otherwise keep it.
            ("MIMALLOC_PURGE_DELAY", "0".into()),
            ("RESOURCES_SETTINGS_DIR", DASHBOARD_SETTINGS_DIR.into()),
            ("RESOURCES_RELAY", format!("127.0.0.1:{NATS_PORT}")),
        ];
        common
            .into_iter()
            .chain(self.defaults.iter().map(|(name, value)| (*name, (*value).to_owned())))
    }

    /// The environment variables that name this part's files. They cannot be overridden.
    fn path_variables(&self) -> impl Iterator<Item = (&'static str, PathBuf)> {
        let files = [
            ("STATE_DIRECTORY", Some(self.state_directory())),
            ("RESOURCES_CHECKER_DIR", Some(Path::new(RUNTIME_DIR).join(CHECKER_SERVICE))),
            ("RESOURCES_LOCAL_SOCKET", Some(WEB.socket())),
            ("RESOURCES_HEALTH_FILE", self.health_file()),
            ("RESOURCES_BROKER_URL_FILE", self.url_file()),
        ];
        files.into_iter().filter_map(|(name, path)| Some((name, path?)))
    }

    /// Whether this part gets a variable from the container's environment.
    fn inherits(&self, (name, value): &(OsString, OsString)) -> bool {
        let name = name.to_string_lossy().to_ascii_uppercase();
        let is_among = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
        if value.is_empty() || is_among(&IGNORED) {
            false
        } else if name.starts_with("RESOURCES_OIDC_") {
            self.name == WEB.name
        } else {
            is_among(&SHARED) || [OBSERVER.name, CHECKER_SERVICE].contains(&self.name)
        }
    }
}

#[cfg(test)]
mod tests;
