//! Accepts connections and serves HTTP/1.1 on them. Limits and timeouts keep a client from holding
//! a connection for long.
//!
//! With a certificate, one port serves both HTTPS and plain HTTP; the first byte of a connection
//! decides which.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::{Service as _, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::tls::Acceptors;
use crate::access::{Peer, is_from_owner};
use crate::defaults::{CONNECTION_LIFETIME, HEAD_TIMEOUT, MAX_CONNECTIONS};
use crate::security::TLS_HANDSHAKE;

/// The maximum size of a request's head. It has room for other applications' cookies.
const MAX_HEAD_BYTES: usize = 64 * 1024;

/// The maximum number of headers in a request.
const MAX_HEADERS: usize = 64;

/// How long an unfinished response may take once its connection is being closed.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// The pause after `accept` fails, which most likely means that the limit of open files is reached.
pub(super) const FAILURE_PAUSE: Duration = Duration::from_millis(100);

/// Serves until `stop`, then finishes the open responses. Without `tls` it serves only plain HTTP.
/// `has_owner` says whether it matters which account a connection comes from.
pub(super) async fn run(
    listener: TcpListener,
    router: Router,
    tls: Option<Acceptors>,
    has_owner: bool,
    stop: CancellationToken,
) {
    let permits = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    let connections = TaskTracker::new();
    loop {
        let permit = Arc::clone(&permits).acquire_owned();
        let Some(permit) = stop.run_until_cancelled(permit).await else { break };
        let Some(accepted) = stop.run_until_cancelled(listener.accept()).await else { break };
        match accepted {
            Ok((stream, address)) => {
                let (router, tls, stop) = (router.clone(), tls.clone(), stop.clone());
                connections.spawn(async move {
                    let is_owner = has_owner && is_from_owner(&stream).await;
                    let peer = Peer { address: address.ip(), is_tls: false, is_owner };
                    accept(stream, peer, router, tls, stop).await;
                    drop(permit);
                });
            }
            // The client left before it was accepted.
            Err(error) if is_client_fault(&error) => {}
            Err(error) => {
                tracing::error!(%error, "cannot accept a connection; is the limit of open files reached?");
                sleep(FAILURE_PAUSE).await;
            }
        }
    }
    drop(listener);
    connections.close();
    connections.wait().await;
}

fn is_client_fault(error: &std::io::Error) -> bool {
    use std::io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}

async fn accept(
    stream: TcpStream,
    peer: Peer,
    router: Router,
    tls: Option<Acceptors>,
    stop: CancellationToken,
) {
    // WebSocket updates are small, and must be sent at once.
    if let Err(error) = stream.set_nodelay(true) {
        tracing::debug!(%error, "a connection broke as it was accepted");
        return;
    }
    let Some(tls) = tls else {
        return serve(stream, peer, router, stop).await;
    };
    let mut first = [0];
    let peek = stop.run_until_cancelled(timeout(HEAD_TIMEOUT, stream.peek(&mut first))).await;
    if !matches!(peek, Some(Ok(Ok(1)))) {
        return;
    }
    if first[0] != TLS_HANDSHAKE {
        return serve(stream, peer, router, stop).await;
    }
    let handshake = timeout(HEAD_TIMEOUT, tls.acceptor().accept(stream));
    match stop.run_until_cancelled(handshake).await {
        Some(Ok(Ok(stream))) => serve(stream, Peer { is_tls: true, ..peer }, router, stop).await,
        Some(Ok(Err(error))) => tracing::debug!(%error, "a TLS handshake failed"),
        Some(Err(_)) | None => {}
    }
}

/// Serves HTTP on one connection, until it closes, reaches its maximum lifetime, or the server
/// stops.
pub(super) async fn serve(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    peer: Peer,
    router: Router,
    stop: CancellationToken,
) {
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new())
        .header_read_timeout(HEAD_TIMEOUT)
        .max_buf_size(MAX_HEAD_BYTES)
        .max_header_size(MAX_HEAD_BYTES)
        .max_headers(MAX_HEADERS);
    let router = TowerToHyperService::new(router);
    let service = service_fn(move |mut request: hyper::Request<Incoming>| {
        request.extensions_mut().insert(peer);
        router.call(request)
    });
    let connection = http.serve_connection(TokioIo::new(stream), service).with_upgrades();
    tokio::pin!(connection);
    let served = tokio::select! {
        served = &mut connection => Ok(served),
        _ = stop.run_until_cancelled(sleep(CONNECTION_LIFETIME)) => {
            connection.as_mut().graceful_shutdown();
            timeout(DRAIN_TIMEOUT, connection).await
        }
    };
    if let Ok(Err(error)) = served {
        tracing::debug!(%error, "a connection ended early");
    }
}
