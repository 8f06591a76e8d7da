//! Serves `/metrics` over HTTP, with limits on connections, sizes and times.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::header::{ALLOW, CACHE_CONTROL, CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_util::task::AbortOnDropHandle;

use super::{TelemetryError, metrics};

/// The maximum number of concurrent connections. Further ones wait to be accepted.
const MAX_CONNECTIONS: usize = 8;

/// How long a client may take to send the head of a request.
const HEAD_TIMEOUT: Duration = Duration::from_secs(10);

/// The maximum size of a request's head. hyper allows no smaller limit.
const MAX_HEAD_BYTES: usize = 8 * 1024;

/// The maximum lifetime of a connection. Prometheus keeps its connection open between scrapes.
const LIFETIME: Duration = Duration::from_secs(120);

/// The wait after a failed `accept`, which most likely means too many open files.
const ACCEPT_RETRY_WAIT: Duration = Duration::from_millis(100);

/// Binds `address` and serves metrics on it until the handle is dropped.
pub(super) fn listen(address: SocketAddr) -> Result<AbortOnDropHandle<()>, TelemetryError> {
    let bound = std::net::TcpListener::bind(address).and_then(|listener| {
        listener.set_nonblocking(true)?;
        let listener = TcpListener::from_std(listener)?;
        let address = listener.local_addr()?;
        Ok((listener, address))
    });
    let (listener, bound_to) = bound.map_err(|error| {
        let reason = match error.kind() {
            std::io::ErrorKind::AddrInUse => {
                "the port is in use; stop what uses it or choose another".to_owned()
            }
            _ => error.to_string(),
        };
        TelemetryError::Listen(format!("--metrics-listen {address}: {reason}"))
    })?;
    tracing::info!(metrics = %bound_to, "serving metrics on http://{bound_to}/metrics");
    Ok(AbortOnDropHandle::new(tokio::spawn(accept(listener))))
}

async fn accept(listener: TcpListener) {
    let slots = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    // The semaphore is never closed.
    while let Ok(slot) = Arc::clone(&slots).acquire_owned().await {
        match listener.accept().await {
            Ok((stream, _)) => {
                tokio::spawn(async move {
                    serve(stream).await;
                    drop(slot);
                });
            }
            Err(error) => {
                tracing::debug!(%error, "a connection for metrics was not accepted");
                sleep(ACCEPT_RETRY_WAIT).await;
            }
        }
    }
}

async fn serve(stream: TcpStream) {
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(HEAD_TIMEOUT).max_buf_size(MAX_HEAD_BYTES);
    let service = service_fn(async |request| Ok::<_, Infallible>(handle(&request)));
    let connection = http.serve_connection(TokioIo::new(stream), service);
    if let Ok(Err(error)) = timeout(LIFETIME, connection).await {
        tracing::debug!(%error, "a connection for metrics ended early");
    }
}

fn handle(request: &Request<Incoming>) -> Response<Full<Bytes>> {
    if request.uri().path() != "/metrics" {
        return respond(StatusCode::NOT_FOUND, "only /metrics exists here\n");
    }
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        let mut response = respond(StatusCode::METHOD_NOT_ALLOWED, "use GET\n");
        response.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
        return response;
    }
    respond(StatusCode::OK, metrics::render())
}

fn respond(status: StatusCode, text: impl Into<Bytes>) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(text.into()));
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(metrics::CONTENT_TYPE));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}
