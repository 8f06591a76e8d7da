//! Builds the TLS configuration for a broker from PEM certificates and keys.

use std::fmt;

use resources_service::trust::{Trust, validities_ms, validity_ms};
use rustls::ClientConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls_native_certs::load_native_certs;

/// A client's certificate chain and its private key, as PEM texts.
pub(super) type Identity = (Vec<u8>, Vec<u8>);

/// The contents of the PEM files for TLS.
#[derive(Clone, Default)]
pub struct TlsFiles {
    /// CA certificates to trust in addition to the system's.
    pub authorities: Option<String>,
    /// The client certificate chain and its private key.
    pub identity: Option<Identity>,
}

impl TlsFiles {
    /// The TLS configuration for a client. It trusts the system's CA certificates and
    /// [`authorities`](Self::authorities). The system need not have any, as in a container.
    ///
    /// # Errors
    /// If a certificate or the private key cannot be used. The error quotes no PEM text, so that it
    /// cannot reveal the key.
    pub(super) fn client_config(&self) -> Result<ClientConfig, String> {
        self.config_with(load_native_certs().certs)
    }

    /// Like [`client_config`](Self::client_config), but without the system's CAs, for a broker
    /// behind a relay. The relay's reverse proxy has a publicly trusted certificate for the hub's
    /// name, so it could pose as the broker if the system's CAs were trusted.
    pub(super) fn pinned_config(&self) -> Result<ClientConfig, String> {
        if self.authorities.is_none() {
            return Err(
                "through a relay (via), only the broker's own certificate authority is trusted; \
                 name its file with --broker-ca-file"
                    .to_owned(),
            );
        }
        self.config_with(Vec::new())
    }

    fn config_with(
        &self,
        mut trusted: Vec<CertificateDer<'static>>,
    ) -> Result<ClientConfig, String> {
        let invalid = || "a certificate or the private key is not valid PEM text".to_owned();
        if let Some(pem) = &self.authorities {
            trusted.extend(certificates(pem.as_bytes()).ok_or_else(invalid)?);
        }
        let builder = Trust::new(trusted).into_builder();
        let Some((chain, key)) = &self.identity else { return Ok(builder.with_no_client_auth()) };
        let chain = certificates(chain).ok_or_else(invalid)?;
        let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| invalid())?;
        builder.with_client_auth_cert(chain, key).map_err(|error| error.to_string())
    }
}

impl fmt::Debug for TlsFiles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TlsFiles")
            .field("authorities", &self.authorities.is_some())
            .field("identity", &self.identity.is_some())
            .finish()
    }
}

/// The certificates in `pem`; `None` when there is none, or when one is damaged.
fn certificates(pem: &[u8]) -> Option<Vec<CertificateDer<'static>>> {
    let all: Vec<_> = CertificateDer::pem_slice_iter(pem).collect::<Result<_, _>>().ok()?;
    (!all.is_empty()).then_some(all)
}

/// Whether `pem` holds at least one certificate and none that is damaged.
pub(super) fn holds_certificates(pem: &[u8]) -> bool {
    certificates(pem).is_some()
}

/// When the certificate `der` expires, in milliseconds since the Unix epoch; `None` if it cannot be
/// parsed.
#[must_use]
pub fn certificate_expiry_ms(der: &[u8]) -> Option<u64> {
    Some(validity_ms(der)?.end)
}

/// When each certificate in `pem` expires, in milliseconds since the Unix epoch.
#[must_use]
pub fn certificate_expiries_ms(pem: &[u8]) -> Vec<u64> {
    validities_ms(pem).map(|validity| validity.end).collect()
}

/// Whether `pem` holds a private key without a passphrase.
pub(super) fn holds_private_key(pem: &[u8]) -> bool {
    PrivateKeyDer::from_pem_slice(pem).is_ok()
}

#[cfg(test)]
mod tests;
