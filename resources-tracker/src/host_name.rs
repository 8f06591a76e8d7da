//! Reads the system's hostname, and warns if it is not unique or if it changes.

use std::path::Path;

use resources_model::contract::HostName;

/// The current hostname.
///
/// sysinfo is not used, as it fails on a name of 64 bytes, the maximum on Linux.
#[cfg(target_os = "linux")]
pub(crate) fn current() -> Result<String, String> {
    let name = rustix::system::uname().nodename().to_str().map(ToOwned::to_owned);
    name.map_err(|error| error.to_string())
}

/// The current hostname.
#[cfg(not(target_os = "linux"))]
pub(crate) fn current() -> Result<String, String> {
    sysinfo::System::host_name().map_err(|error| error.to_string())
}

/// Warns if `host`, the current hostname, is unlikely to identify this host.
pub(crate) fn warn_if_shared(host: &HostName) {
    if is_default(host.as_str()) {
        tracing::warn!(
            %host,
            "this host has the default name {host}, so it could be confused with other hosts. \
             Name it with --host or RESOURCES_HOST"
        );
    } else if cfg!(unix) && in_container() && is_container_id(host.as_str()) {
        tracing::warn!(
            %host,
            "running in a container under its id {host}; name the host with --host or \
             RESOURCES_HOST"
        );
    }
}

/// Whether `name` is the placeholder of a host that has not been named.
fn is_default(name: &str) -> bool {
    name.split('.').next().is_some_and(|first| first.eq_ignore_ascii_case("localhost"))
}

/// Whether `name` looks like a container's default hostname: its id, or the first 12 digits of it.
fn is_container_id(name: &str) -> bool {
    matches!(name.len(), 12 | 64) && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Whether this process runs in a container, judging by the files and environment variables that
/// container engines create.
fn in_container() -> bool {
    let marks = ["/.dockerenv", "/run/.containerenv", "/run/systemd/container"];
    let variables = ["KUBERNETES_SERVICE_HOST", "container"];
    marks.iter().any(|mark| Path::new(mark).exists())
        || variables.iter().any(|name| std::env::var_os(name).is_some())
        // Every engine bind-mounts `/etc/hostname`.
        || std::fs::read_to_string("/proc/self/mountinfo")
            .is_ok_and(|mounts| mounts.contains(" /etc/hostname "))
}

/// Warns when the hostname changes while the tracker reports under the old one.
#[derive(Debug)]
pub(crate) struct Watch {
    /// The last hostname seen; `None` if the host is reported under another name anyway.
    name: Option<String>,
}

impl Watch {
    /// Starts watching a host that is reported as `host`.
    pub(crate) fn new(host: &HostName) -> Self {
        Self { name: current().ok().filter(|name| name == host.as_str()) }
    }

    /// Logs each change of the hostname once.
    pub(crate) fn check(&mut self, host: &HostName) {
        if self.name.is_some()
            && let Ok(name) = current()
            && self.is_another(&name)
            && name != host.as_str()
        {
            tracing::warn!(
                %host,
                new_name = name,
                "this host is now called {name}, and still reported as {host}. To report it as \
                 {name}, change --host or RESOURCES_HOST if one is set, and restart the tracker"
            );
        }
    }

    fn is_another(&mut self, name: &str) -> bool {
        let is_another = self.name.as_ref().is_some_and(|last| last != name);
        if is_another {
            self.name = Some(name.to_owned());
        }
        is_another
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_many_hosts_have_are_recognised() {
        for name in ["localhost", "localhost.localdomain", "Localhost"] {
            assert!(is_default(name), "{name}");
        }
        assert!(!is_default("localhost-7") && !is_default("web.localhost"));
        assert!(is_container_id("3f9a1c5e7b2d") && is_container_id(&"0f".repeat(32)));
        assert!(!is_container_id("web-frontend") && !is_container_id("3f9a1c5e7b2d4086"));
    }

    #[test]
    fn another_name_is_noticed_once() {
        let mut watch = Watch { name: Some("localhost".to_owned()) };
        assert!(!watch.is_another("localhost"));
        assert!(watch.is_another("web-1") && !watch.is_another("web-1"));
        let mut given = Watch::new(&HostName::new("surely.not.the.name.of.this.machine").unwrap());
        assert!(!given.is_another("web-1"), "a chosen name stays");
    }

    #[test]
    fn this_host_has_a_name() {
        assert!(!current().unwrap().is_empty());
    }
}
