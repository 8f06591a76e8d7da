//! The script that installs or upgrades a tracker on another machine. Everything it needs is inside.
//!
//! Its last line starts it, so one that arrives in part changes nothing. Only what the machine needs is
//! checked before the rest arrives.

mod programs;
pub(crate) mod windows;

use resources_core::bus::{RELAY_PATH, Via};
use resources_core::contract::HostName;

pub(crate) use self::programs::Programs;
use super::place::Place;
use super::platform::static_trackers_advice;

const COMMON: &str = include_str!("installer/common.sh");
const INSPECTOR: &str = include_str!("../../../deploy/packages/inspector.sh");
const CHECKER: &str = include_str!("installer/checker.sh");
const HUB: &str = include_str!("installer/hub.sh");
const SERVICE_FILES: &str = include_str!("installer/service_files.sh");
const SERVICES: &str = include_str!("installer/services.sh");
const CONTAINERS: &str = include_str!("installer/containers.sh");
const PROGRAMS: &str = include_str!("installer/programs.sh");

// A script has one of these. Each defines `check_machine` and `main`.
const NATIVE: &str = include_str!("installer/native.sh");
const DOCKER: &str = include_str!("installer/docker.sh");
const UPGRADE: &str = include_str!("installer/upgrade.sh");

const CHECKS: &str = include_str!("../../../deploy/packages/checks.toml");

/// The files that a script writes, by their placeholders.
const FILES: [(&str, &str); 8] = [
    ("@UNIT@", include_str!("../../../deploy/resources-tracker.service")),
    ("@INSPECTOR_UNIT@", include_str!("../../../deploy/resources-inspector.service")),
    ("@CHECKER_UNIT@", include_str!("../../../deploy/resources-checker.service")),
    ("@USER@", include_str!("../../../deploy/resources-tracker.sysusers")),
    ("@CHECKER_USER@", include_str!("../../../deploy/resources-checker.sysusers")),
    ("@CHECKS@", CHECKS),
    ("@LAUNCHER@", include_str!("installer/launcher.sh")),
    ("@UNINSTALLER@", include_str!("installer/uninstall.sh")),
];

/// Where an installer leaves the script that removes the tracker again.
pub(crate) const UNINSTALLER_PATH: &str = "/etc/resources/uninstall-tracker";

/// Where an installer writes the headers for the relay.
const HEADERS_PATH: &str = "/etc/resources/relay-headers";

/// What starts the tracker on the other machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Runner {
    /// systemd, OpenRC or neither; the script finds that out.
    Linux,
    Docker,
    Launchd,
    Windows,
}

impl Runner {
    /// The last part of a request for the script.
    pub(crate) const fn word(self) -> Option<&'static str> {
        match self {
            Self::Linux => None,
            Self::Docker => Some("docker"),
            Self::Launchd => Some("launchd"),
            Self::Windows => Some("windows"),
        }
    }

    /// As in the name of a platform.
    pub(crate) const fn system(self) -> &'static str {
        match self {
            Self::Linux | Self::Docker => "linux",
            Self::Launchd => "macos",
            Self::Windows => "windows",
        }
    }

    /// A system's first runner is the one of a printed installer.
    pub(crate) const ALL: [Self; 4] = [Self::Linux, Self::Docker, Self::Launchd, Self::Windows];
}

/// What a script needs.
pub(crate) struct Installer<'a> {
    pub(crate) task: Task<'a>,
    pub(crate) runner: Runner,
    /// The hub's authority, in PEM.
    pub(crate) authority: &'a str,
    pub(crate) programs: &'a Programs,
    pub(crate) relay: Option<&'a Relay>,
    /// `None` for an installer whose login is valid already.
    pub(crate) reports: Option<Reports<'a>>,
}

pub(crate) enum Task<'a> {
    Install {
        host: &'a HostName,
        /// The URL of the broker, with the host's login.
        broker_url: &'a str,
        declines_inspector: bool,
        sends_logs: bool,
    },
    /// The script is the same for all hosts, and has no login.
    Upgrade,
}

/// Stands in the broker's URL for the password, which the script derives from the key and the nonce.
pub(crate) const DERIVED_PASSWORD: &str = "@PASSWORD@";

/// The relay through which a machine reaches the hub.
pub(crate) struct Relay {
    pub(crate) via: Via,
    /// For a proxy in front of it, each as `Name: value`.
    pub(crate) headers: Vec<String>,
}

/// How an installer reports to the command that waits for it.
pub(crate) struct Reports<'a> {
    pub(crate) url: &'a str,
    pub(crate) nonce: &'a str,
    /// The hash of the hub's TLS key, and the key of the line. Behind a relay the script has no
    /// secret: the line sets its variables `key` and `headers`.
    pub(crate) direct: Option<(&'a str, &'a str)>,
}

impl Relay {
    pub(crate) fn url(&self) -> String {
        format!("{}{RELAY_PATH}", self.via)
    }

    /// Sets the variable `headers` of a shell, in one line, for `printf %b`.
    pub(crate) fn headers_variable(&self) -> String {
        let lines: Vec<_> = self.headers.iter().map(|line| line.replace('\\', r"\\")).collect();
        format!("headers={}", quoted(&lines.join(r"\n")))
    }

    /// The query of the tracker's URL.
    pub(crate) fn query(&self) -> String {
        let headers = if self.headers.is_empty() {
            String::new()
        } else {
            format!("&via_headers={HEADERS_PATH}")
        };
        format!("?via={}{headers}", self.via)
    }
}

/// `text` as one word of a shell.
pub(crate) fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

impl Installer<'_> {
    /// The whole script.
    pub(crate) fn script(&self) -> String {
        if self.runner == Runner::Windows {
            return windows::script(self);
        }
        let (host, url, choice, flow) = match self.task {
            Task::Install { host, broker_url, declines_inspector, sends_logs } => {
                let url = broker_url.replace(DERIVED_PASSWORD, r#"'"$(derive password)"'"#)
                    + &self.relay.map(Relay::query).unwrap_or_default();
                let choice = match (declines_inspector, sends_logs) {
                    (true, _) => "RESOURCES_INSPECTOR=off\n",
                    (false, true) => {
                        "RESOURCES_INSPECTOR=${RESOURCES_INSPECTOR:-on}\nsends_logs=yes\n"
                    }
                    (false, false) => "",
                };
                let flow = if self.runner == Runner::Docker { DOCKER } else { NATIVE };
                (host.as_str(), url, choice, flow)
            }
            Task::Upgrade => ("", String::new(), "", UPGRADE),
        };
        let parts =
            [COMMON, choice, INSPECTOR, CHECKER, HUB, SERVICE_FILES, SERVICES, CONTAINERS, flow];
        let with_file =
            |script: String, (name, file): (_, &str)| script.replace(name, file.trim_end());
        let Programs { tracker, inspector, checker, libraries } = self.programs;
        let has = |packed: &str| if packed.is_empty() { "" } else { "yes" };
        let functions = FILES
            .into_iter()
            .fold(parts.join("\n"), with_file)
            .replace("@HOST@", host)
            .replace("@BROKER_URL@", &url)
            .replace("@AUTHORITY@", self.authority.trim_end())
            .replace("@UNINSTALLER_PATH@", UNINSTALLER_PATH)
            .replace("@HAS_INSPECTOR@", has(inspector))
            .replace("@HAS_CHECKER@", has(checker))
            .replace("@HAS_LIBRARIES@", has(libraries))
            .replace("@STATIC_TRACKERS_ADVICE@", &quoted(static_trackers_advice(Place::find())))
            // The last one, as a header may look like any of the others.
            .replacen("@VARIABLES@", &self.variables(), 1);
        let programs = PROGRAMS
            .replace("@LIBRARIES@", libraries)
            .replace("@INSPECTOR@", inspector)
            .replace("@CHECKER@", checker)
            .replace("@PROGRAM@", tracker);
        functions + &programs
    }

    fn variables(&self) -> String {
        let via = self.relay.map(|relay| relay.via.to_string()).unwrap_or_default();
        let rest = match &self.reports {
            Some(Reports { url, nonce, direct: Some((pin, key)), .. }) => {
                format!("hub_url='{url}'\nnonce={nonce}\npin='{pin}'\nkey={key}\nheaders=")
            }
            Some(Reports { url, nonce, .. }) => format!("hub_url='{url}'\nnonce={nonce}"),
            None => {
                format!(
                    "hub_url=\n{}",
                    self.relay.map_or("headers=".into(), Relay::headers_variable)
                )
            }
        };
        format!("via='{via}'\n{rest}")
    }
}

/// A script that only says why nothing is installed.
pub(crate) fn refusal(runner: Runner, reason: &str) -> String {
    if runner == Runner::Windows {
        return windows::refusal(reason);
    }
    // A terminal would obey control characters.
    let message = format!("resources: {}", reason.replace(char::is_control, "?"));
    format!("printf '%s\\n' {} >&2\nexit 1\n", quoted(&message))
}

#[cfg(test)]
#[cfg(unix)]
mod checker_tests;
#[cfg(test)]
#[cfg(unix)]
mod inspector_tests;
#[cfg(test)]
#[cfg(unix)]
mod shellcheck_tests;
#[cfg(test)]
#[cfg(unix)]
mod test_machine;
#[cfg(test)]
#[cfg(unix)]
mod uninstall_tests;
#[cfg(test)]
#[cfg(unix)]
mod upgrade_tests;

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_prints_its_reason_as_written() {
        let script = refusal(Runner::Linux, "the hub's `clone` $HOME \\n\x1b");
        let output = std::process::Command::new("sh").args(["-c", &script]).output().unwrap();
        assert_eq!(output.stderr, b"resources: the hub's `clone` $HOME \\n?\n");
        assert_eq!(output.status.code(), Some(1));
    }
}
