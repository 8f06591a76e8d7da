//! Runs this host's system programs, and looks up its users and groups.

use std::fs;
use std::os::unix::fs::chown;
use std::path::Path;
use std::process::Stdio;

use resources_core::service::Failure;
use tokio::process::Command;

use super::files::{cannot_write, update};

/// Runs a program and waits for it. If it fails, the error quotes the first line of its standard
/// error.
pub(crate) async fn run(program: &str, arguments: &[&str]) -> Result<(), Failure> {
    let output = Command::new(program).args(arguments).stdin(Stdio::null()).output().await;
    let reason = match output {
        Ok(output) if output.status.success() => return Ok(()),
        Ok(output) => {
            let text = String::from_utf8_lossy(&output.stderr);
            text.lines().next().map_or_else(|| output.status.to_string(), str::to_owned)
        }
        Err(error) => error.to_string(),
    };
    Err(failure!("`{program} {}` failed: {reason}", arguments.join(" ")))
}

pub(crate) async fn systemctl(action: &str, units: &[&str]) -> Result<(), Failure> {
    run("systemctl", &[&[action], units].concat()).await
}

/// Selects the `units` that start at boot. An operator may have disabled the others.
pub(crate) async fn enabled<'a>(units: &[&'a str]) -> Vec<&'a str> {
    let mut enabled = Vec::new();
    for unit in units {
        enabled.extend(systemctl("is-enabled", &[unit]).await.ok().map(|()| *unit));
    }
    enabled
}

pub(crate) fn has_program(name: &str) -> bool {
    // Some shells lack `/usr/sbin` in their `PATH`.
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut dirs = std::env::split_paths(&path).chain(["/usr/sbin".into()]);
    dirs.any(|dir| dir.join(name).is_file())
}

/// Writes a file that only `user` may read.
pub(super) fn write_for(user: &str, path: &Path, text: &str) -> Result<(), Failure> {
    update(path, text, 0o400)?;
    chown(path, Some(IdTable::users().id(user)?), None).map_err(|error| cannot_write(path, &error))
}

/// The entries of `/etc/passwd` or `/etc/group`. Other sources, such as LDAP, are not consulted.
#[derive(Debug)]
pub(crate) struct IdTable(Vec<(String, u32)>);

impl IdTable {
    pub(crate) fn users() -> Self {
        Self::read(Path::new("/etc/passwd"))
    }

    pub(crate) fn groups() -> Self {
        Self::read(Path::new("/etc/group"))
    }

    fn read(file: &Path) -> Self {
        let entry = |line: &str| {
            let mut fields = line.split(':');
            Some((fields.next()?.to_owned(), fields.nth(1)?.parse().ok()?))
        };
        Self(fs::read_to_string(file).unwrap_or_default().lines().filter_map(entry).collect())
    }

    pub(crate) fn name(&self, id: u32) -> Option<&str> {
        self.0.iter().find(|(_, known)| *known == id).map(|(name, _)| name.as_str())
    }

    /// Looks up the id of `name`. A name that is a number stands for itself.
    pub(crate) fn id(&self, name: &str) -> Result<u32, Failure> {
        let found = self.0.iter().find(|(known, _)| known == name).map(|(_, id)| *id);
        found.or_else(|| name.parse().ok()).ok_or_else(|| {
            failure!(
                "this host has no user or group {name}; install the program that it belongs to"
            )
        })
    }
}
