//! Implements the span exporter's HTTP client. It runs on the exporter's thread, so it may block.

use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::BoxFuture;
use opentelemetry_http::{Bytes, HttpClient, HttpError, Request, Response};
use ureq::Agent;
use ureq::tls::{RootCerts, TlsConfig};
use url::Url;

/// How long a collector may take to accept a batch.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// How many bytes of the collector's response are read at most.
const MAX_RESPONSE_BYTES: u64 = 64 * 1024;

#[derive(Debug)]
pub(super) struct Client {
    agent: Agent,
    collector: String,
    /// Whether the last batch failed. Only the first of several failures in a row is logged.
    is_failing: AtomicBool,
}

impl Client {
    pub(super) fn new(traces: &Url) -> Self {
        let provider = Arc::new(resources_service::trust::crypto_provider());
        let tls = TlsConfig::builder()
            .root_certs(RootCerts::PlatformVerifier)
            .unversioned_rustls_crypto_provider(provider)
            .build();
        let config = Agent::config_builder()
            .timeout_global(Some(REQUEST_TIMEOUT))
            .http_status_as_error(false)
            .max_redirects(0)
            .tls_config(tls)
            .build();
        let (agent, collector) = (config.new_agent(), shown(traces));
        Self { agent, collector, is_failing: AtomicBool::new(false) }
    }

    fn send(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        let (head, body) = request.into_parts();
        let response = self.agent.run(Request::from_parts(head, &body[..]))?;
        let (head, mut body) = response.into_parts();
        let body = body.with_config().limit(MAX_RESPONSE_BYTES).read_to_vec()?;
        Ok(Response::from_parts(head, body.into()))
    }

    /// Logs the first failure, and the first success after it.
    fn log(&self, failure: Option<String>) {
        let was_failing = self.is_failing.swap(failure.is_some(), Ordering::Relaxed);
        let collector = &self.collector;
        match failure {
            Some(reason) if !was_failing => tracing::warn!(
                collector,
                reason,
                "spans are dropped: {collector} does not accept them: {reason}"
            ),
            None if was_failing => tracing::info!(collector, "{collector} accepts spans again"),
            _ => {}
        }
    }
}

impl HttpClient for Client {
    // This is the signature that the trait's `async_trait` macro generates.
    fn send_bytes<'life0, 'async_trait>(
        &'life0 self,
        request: Request<Bytes>,
    ) -> BoxFuture<'async_trait, Result<Response<Bytes>, HttpError>>
    where
        'life0: 'async_trait,
        Self: 'async_trait,
    {
        let sent = self.send(request);
        self.log(match &sent {
            Ok(response) if response.status().is_success() => None,
            Ok(response) => Some(format!("it responds with {}", response.status())),
            Err(error) => Some(error.to_string()),
        });
        Box::pin(ready(sent))
    }
}

/// Formats a URL without its credentials.
pub(super) fn shown(url: &Url) -> String {
    let port = url.port().map(|port| format!(":{port}")).unwrap_or_default();
    format!("{}://{}{port}{}", url.scheme(), url.host_str().unwrap_or_default(), url.path())
}
