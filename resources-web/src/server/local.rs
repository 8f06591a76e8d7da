//! Serves the API on a Unix socket, where `resources doctor` reads it as root without signing in.
//!
//! The kernel identifies the user at the other end. So no secret is stored or sent, and neither
//! another local user nor a proxy on a loopback address can pose as root.

use std::net::Ipv4Addr;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _, PermissionsExt as _};
use std::path::Path;
use std::{fs, io};

use axum::{Extension, Router};
use tokio::net::UnixListener;
use tokio::task::JoinSet;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::accept::{FAILURE_PAUSE, serve};
use crate::access::{LocalSocketOwner, Peer};

/// The maximum number of connections; further ones wait to be accepted.
const MAX_CONNECTIONS: usize = 16;

/// Serves on a socket at `path` until `stop`. If the socket cannot be bound, the rest of the server
/// still runs.
pub(super) async fn run(path: &Path, router: Router, stop: CancellationToken) {
    let (listener, own_user) = match bind(path) {
        Ok(bound) => bound,
        Err(error) => {
            tracing::warn!(
                "cannot listen on {}: {error}; `resources doctor` needs a token until --local-socket \
                 (RESOURCES_LOCAL_SOCKET) is corrected",
                path.display()
            );
            return stop.cancelled().await;
        }
    };
    let router = router.layer(Extension(LocalSocketOwner));
    let peer = Peer { address: Ipv4Addr::LOCALHOST.into(), is_tls: false, is_owner: true };
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            () = stop.cancelled() => break,
            Some(_) = connections.join_next() => {}
            accepted = listener.accept(), if connections.len() < MAX_CONNECTIONS => match accepted {
                // Accept only root and the server's own user, who can read all the server's files
                // anyway.
                Ok((stream, _)) if stream.peer_cred().is_ok_and(|it| [0, own_user].contains(&it.uid())) => {
                    connections.spawn(serve(stream, peer, router.clone(), stop.clone()));
                }
                Ok(_) => {}
                Err(_) => sleep(FAILURE_PAUSE).await,
            },
        }
    }
    fs::remove_file(path).ok();
}

/// Returns the listener and the user who owns it.
fn bind(path: &Path) -> io::Result<(UnixListener, u32)> {
    // A server that was killed leaves its socket behind.
    let is_socket = path.symlink_metadata().is_ok_and(|found| found.file_type().is_socket());
    if is_socket && std::os::unix::net::UnixStream::connect(path).is_err() {
        fs::remove_file(path)?;
    }
    let listener = UnixListener::bind(path)?;
    fs::set_permissions(path, fs::Permissions::from_mode(0o600))?;
    Ok((listener, path.symlink_metadata()?.uid()))
}
