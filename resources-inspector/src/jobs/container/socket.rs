//! Finds the sockets of container engines, and connects to them.

use std::io;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::time::Duration;

use resources_model::contract::Item;
use rustix::net::sockopt::{self, Timeout};
use rustix::net::{AddressFamily, SocketAddrUnix, SocketFlags, SocketType};

use crate::host::Host;

/// Each engine, and the path of its socket below `/run` or `/run/user/UID`.
const ENGINES: [(&str, &str); 2] = [("Docker", "docker.sock"), ("Podman", "podman/podman.sock")];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Socket {
    /// `Docker` or `Podman`.
    pub(super) engine: &'static str,
    pub(super) path: PathBuf,
    /// The id and the name of the user, if the engine is rootless.
    pub(super) user: Option<(u32, String)>,
    /// The symbolic link that systemd keeps while the engine's unit runs. It is set only for an
    /// engine that systemd would start when somebody connects to its socket.
    invocation: Option<PathBuf>,
}

impl Socket {
    /// The state of a socket-activated engine, which systemd starts for any connection. Returns
    /// `None` if the engine is not socket-activated.
    pub(super) fn activation(&self) -> Option<Activation> {
        match self.invocation.as_ref()?.read_link() {
            Ok(run) => Some(Activation::Running(run)),
            // Docker was started without systemd.
            Err(_) if self.path.with_file_name("docker.pid").exists() => None,
            Err(_) => Some(Activation::Stopped),
        }
    }

    fn is_stopped(&self) -> bool {
        self.activation() == Some(Activation::Stopped)
    }

    /// The maximum number of watched containers. The limit is lower for a rootless engine, because
    /// any user can create such a socket and report made-up containers on it.
    pub(super) const fn max_containers(&self) -> usize {
        if self.user.is_some() { 256 } else { 2048 }
    }

    /// The size limit of an event, and of a response about one container.
    pub(super) const fn max_bytes(&self) -> u64 {
        self.max_containers() as u64 * 2048
    }

    /// The start of the names of the engine's containers, such as `ada/`.
    pub(super) fn prefix(&self) -> String {
        self.user.as_ref().map(|(_, name)| format!("{name}/")).unwrap_or_default()
    }

    /// An item for the engine itself.
    pub(super) fn item(&self) -> Item {
        let name = format!("{}{} engine", self.prefix(), self.engine);
        Item::new(&name).with_fact("engine", self.engine)
    }

    /// Opens a connection on which connecting and each write end after `timeout`.
    pub(super) fn connect(&self, timeout: Duration) -> io::Result<UnixStream> {
        if self.is_stopped() {
            return Err(io::Error::other("it is stopped"));
        }
        let (family, kind) = (AddressFamily::UNIX, SocketType::STREAM);
        let socket = rustix::net::socket_with(family, kind, SocketFlags::CLOEXEC, None)?;
        // The send timeout also applies to `connect`, which blocks while the listener's queue is
        // full.
        sockopt::set_socket_timeout(&socket, Timeout::Send, Some(timeout))?;
        rustix::net::connect(&socket, &SocketAddrUnix::new(&self.path)?)?;
        // For a rootless engine, check that its own user is listening. That user could have
        // replaced the path with a link to a socket that only root may use, and the inspector runs
        // as root.
        let listener = sockopt::socket_peercred(&socket).map(|peer| peer.uid.as_raw());
        if self.user.as_ref().is_some_and(|(uid, _)| listener != Ok(*uid)) {
            return Err(io::Error::other("another user listens on its socket"));
        }
        Ok(socket.into())
    }
}

/// The state of an engine that systemd starts through socket activation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Activation {
    Stopped,
    /// The unit is running or shutting down. The value is the id of this invocation.
    Running(PathBuf),
}

/// Finds this host's engine sockets, those of root before the rootless ones. Symbolic links are
/// skipped, because such a link usually just makes Podman appear as Docker. An engine that runs as
/// root and is named in `in_use` is included for as long as it is installed, even if it is stopped.
pub(super) fn find(host: &Host, in_use: &[String]) -> Vec<Socket> {
    let users = host.names("/run/user").into_iter().filter_map(|name| name.parse().ok());
    let mut sockets = Vec::new();
    for uid in [None].into_iter().chain(users.map(Some::<u32>)) {
        let dir = uid.map_or_else(|| "/run".to_owned(), |uid| format!("/run/user/{uid}"));
        for (engine, name) in ENGINES {
            let path = host.path(&format!("{dir}/{name}"));
            let is_there = path.symlink_metadata().is_ok_and(|file| {
                file.file_type().is_socket() && uid.is_none_or(|uid| uid == file.uid())
            });
            let is_expected = uid.is_none()
                && in_use.iter().any(|name| name == engine)
                && (is_there || is_installed(host, engine));
            if !is_there && !is_expected {
                continue;
            }
            let user = uid.map(|uid| (uid, user_name(host, uid)));
            let invocation = (engine == "Docker" && uid.is_none() && has_socket_unit(host))
                .then(|| host.path("/run/systemd/units/invocation:docker.service"));
            let socket = Socket { engine, path, user, invocation };
            if is_expected || !socket.is_stopped() {
                sockets.push(socket);
            }
        }
    }
    sockets
}

pub(super) fn is_installed(host: &Host, engine: &str) -> bool {
    host.program(if engine == "Docker" { "dockerd" } else { "podman" }).is_some()
}

/// Whether systemd may be holding Docker's socket. This only checks that `docker.socket` is
/// installed, as no file shows whether it is active.
fn has_socket_unit(host: &Host) -> bool {
    let has_unit = |top| host.path(&format!("{top}/systemd/system/docker.socket")).exists();
    host.path("/run/systemd/units").exists()
        && ["/etc", "/lib", "/usr/lib"].into_iter().any(has_unit)
}

fn user_name(host: &Host, uid: u32) -> String {
    let (users, uid) = (host.text("/etc/passwd").unwrap_or_default(), uid.to_string());
    let line = users.lines().find(|line| line.split(':').nth(2) == Some(&uid));
    line.and_then(|line| line.split(':').next()).map_or_else(|| uid.clone(), str::to_owned)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;
    use std::os::unix::net::UnixListener;

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(60);

    #[test]
    fn a_rootless_socket_counts_only_for_its_own_user() {
        let uid = rustix::process::geteuid().as_raw();
        let (_root, host) = Host::with_files(&[("/etc/passwd", &format!("ada:x:{uid}:0::/:"))]);
        let _listeners = [uid, uid + 1].map(|uid| {
            host.write(&format!("/run/user/{uid}/podman/x"), "");
            UnixListener::bind(host.path(&format!("/run/user/{uid}/podman/podman.sock"))).unwrap()
        });
        symlink(format!("user/{uid}/podman/podman.sock"), host.path("/run/docker.sock")).unwrap();
        let [mut socket] = find(&host, &[]).try_into().unwrap();
        assert_eq!((socket.engine, &socket.user), ("Podman", &Some((uid, "ada".into()))));
        assert!(socket.connect(TIMEOUT).is_ok());
        socket.user = Some((uid + 1, "other".into()));
        assert!(socket.connect(TIMEOUT).is_err());
    }

    #[test]
    fn a_stopped_docker_is_not_started_through_its_socket() {
        let (_root, host) = Host::with_files(&[
            ("/run/systemd/units/x", ""),
            ("/lib/systemd/system/docker.socket", ""),
        ]);
        let _listener = UnixListener::bind(host.path("/run/docker.sock")).unwrap();
        let invocation = host.path("/run/systemd/units/invocation:docker.service");
        symlink("1", &invocation).unwrap();
        let [socket] = find(&host, &[]).try_into().unwrap();
        std::fs::remove_file(invocation).unwrap();
        assert!(socket.connect(TIMEOUT).is_err() && find(&host, &[]).is_empty());
        assert_eq!(
            find(&host, &["Docker".into(), "Podman".into()]),
            std::slice::from_ref(&socket),
            "it is missed"
        );
        host.write("/run/docker.pid", "7");
        assert!(socket.connect(TIMEOUT).is_ok(), "it was started by hand");
    }
}
