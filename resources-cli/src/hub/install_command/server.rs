//! Accepts the HTTP connections of hosts that run an install command, and limits their number and
//! duration.

use std::convert::Infallible;
use std::net::{Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http_body_util::Full;
use hyper::Response;
use hyper::body::Bytes;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use rcgen::{CertificateParams, PublicKeyData as _};
use resources_core::service::Failure;
use ring::digest::{SHA256, digest};
use rustls::ServerConfig;
use rustls::pki_types::PrivatePkcs8KeyDer;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use super::HttpHandler;
use crate::hub::certificate_authority::generate_key;

/// The limit for concurrent connections. Further ones are closed.
pub(super) const MAX_CONNECTIONS: usize = 16;

/// How long a client may take for the TLS handshake, and again for its request headers.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a connection may last. The installer has a few megabytes, and `sudo` may prompt for a
/// password before it reads the script.
const LIFETIME: Duration = Duration::from_secs(600);

/// Generates a TLS key. Returns the acceptor, and the key's hash in the form that curl's
/// `--pinnedpubkey` takes.
pub(super) fn pinned_tls() -> Result<(TlsAcceptor, String), Failure> {
    let key = generate_key()?;
    let certificate = CertificateParams::new(Vec::new())
        .and_then(|params| params.self_signed(&key))
        .map_err(Failure::failed)?;
    let pin = STANDARD.encode(digest(&SHA256, &key.subject_public_key_info()));
    let private_key = PrivatePkcs8KeyDer::from(key.serialize_der());
    let provider = Arc::new(resources_service::trust::crypto_provider());
    let config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .and_then(|builder| {
            let chain = vec![certificate.der().clone()];
            builder.with_no_client_auth().with_single_cert(chain, private_key.into())
        })
        .map_err(Failure::failed)?;
    Ok((TlsAcceptor::from(Arc::new(config)), format!("sha256//{pin}")))
}

pub(super) async fn listen(port: u16) -> Result<TcpListener, Failure> {
    // This socket also accepts IPv4 connections.
    let listener = match TcpListener::bind(SocketAddr::from((Ipv6Addr::UNSPECIFIED, port))).await {
        Ok(listener) => Ok(listener),
        // Fall back to IPv4, as this host may have no IPv6.
        Err(_) => TcpListener::bind(("0.0.0.0", port)).await,
    };
    listener.map_err(|error| {
        failure!(
            "cannot listen on port {port}: {error}; another `resources host` may be waiting \
             there, or an install command from the dashboard, which you can cancel under Settings \
             > Hosts"
        )
    })
}

pub(super) async fn serve(
    listener: TcpListener,
    tls: Option<TlsAcceptor>,
    handler: Arc<HttpHandler>,
) {
    let permits = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(Duration::from_millis(100)).await;
            continue;
        };
        let Ok(permit) = Arc::clone(&permits).try_acquire_owned() else { continue };
        let (tls, handler) = (tls.clone(), Arc::clone(&handler));
        tokio::spawn(async move {
            // A client that times out can repeat its request.
            timeout(LIFETIME, accept(stream, tls, handler)).await.ok();
            drop(permit);
        });
    }
}

async fn accept(stream: TcpStream, tls: Option<TlsAcceptor>, handler: Arc<HttpHandler>) {
    let Some(tls) = tls else { return connection(stream, handler).await };
    if let Ok(Ok(stream)) = timeout(REQUEST_TIMEOUT, tls.accept(stream)).await {
        connection(stream, handler).await;
    }
}

async fn connection(stream: impl AsyncRead + AsyncWrite + Unpin, handler: Arc<HttpHandler>) {
    let (_open, closed) = watch::channel(());
    let respond = service_fn(move |request| {
        let (handler, closed) = (Arc::clone(&handler), closed.clone());
        async move {
            let response = handler.respond(&request, closed).await;
            Ok::<_, Infallible>(Response::new(Full::new(Bytes::from(response))))
        }
    });
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(REQUEST_TIMEOUT).keep_alive(false);
    if let Err(error) = http.serve_connection(TokioIo::new(stream), respond).await {
        tracing::debug!(%error, "a host disconnected");
    }
}
