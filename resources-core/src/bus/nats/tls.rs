//! Sets up TLS for async-nats.
//!
//! The library reads the system's CA certificates even when it gets a whole configuration, and fails
//! if one file among them is unreadable, such as a private key in `/etc/ssl/certs`. On such a host it
//! gets the path of the broker's CA instead, and then reads and trusts nothing else.

use std::sync::Once;

use async_nats::ConnectOptions;
use resources_model::remedy;
use rustls_native_certs::load_native_certs;

use crate::bus::BusFiles;
use crate::bus::access::Access;
use crate::bus::session::SessionError;

/// Adds what `access` says about TLS to `options`. `files` are those that `access` was read from.
pub(super) fn configure(
    options: ConnectOptions,
    access: &Access,
    files: &BusFiles,
) -> Result<ConnectOptions, SessionError> {
    let Access { url, tls } = access;
    if !url.tls && tls.authorities.is_none() && tls.identity.is_none() {
        return Ok(options);
    }
    let options = if url.tls { options.require_tls(true) } else { options.tls_optional() };
    // A certificate that came from a pipe has no path.
    if let Some(ca_file) = &files.ca_file
        && tls.identity.is_some() == files.identity.is_some()
        && let Some(error) = load_native_certs().errors.first()
    {
        static WARNING: Once = Once::new();
        WARNING.call_once(|| {
            let problem = unreadable_system_ca(&error.to_string());
            tracing::warn!(%error, "trusting only {}, as {problem}", ca_file.display());
        });
        let options = options.add_root_certificates(ca_file.clone());
        return Ok(match files.identity.clone() {
            Some((chain, key)) => options.add_client_certificate(chain, key),
            None => options,
        });
    }
    let config = access.client_config();
    let config =
        config.map_err(|reason| SessionError::unreachable(format_args!("TLS: {reason}")))?;
    Ok(options.tls_client_config(config))
}

/// The message for an `error` among the system's CA certificates, with the remedy.
pub(super) fn unreadable_system_ca(error: &str) -> String {
    remedy::join(
        &format!("the system's CA certificates cannot all be read: {error}"),
        "make that file readable or move it away, or correct SSL_CERT_DIR",
    )
}
