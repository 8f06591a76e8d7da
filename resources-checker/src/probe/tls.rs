//! The handshake of TLS, and the certificate that it shows.

mod cause;
pub(super) mod witness;

use std::sync::{Arc, LazyLock};
use std::time::{Duration, UNIX_EPOCH};

use resources_service::trust::Trust;
use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::sign::CertifiedKey;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use url::Host;

pub(super) use self::cause::of_connection;
use self::witness::Witness;
use super::trace::{Phase, Trace, failed};
use crate::outcome::Status;

/// Each handshake has a copy with its own verifier.
static CONFIG: LazyLock<ClientConfig> = LazyLock::new(|| {
    let mut config = Trust::new(Vec::new()).into_client_config();
    // A resumed session shows no certificate.
    config.resumption = Resumption::disabled();
    config
});

/// Certificates that are trusted beside those of the system.
#[derive(Debug)]
pub(crate) struct Authority(Trust);

impl Authority {
    /// `None` unless `pem` has certificates, and all can be read.
    pub(crate) fn of_pem(pem: &str) -> Option<Self> {
        let certificates = CertificateDer::pem_slice_iter(pem.as_bytes());
        let certificates = certificates.collect::<Result<Vec<_>, _>>().ok()?;
        let are_valid = certificates.iter().all(|it| witness::Fields::of(it).is_some());
        (are_valid && !certificates.is_empty()).then(|| Self(Trust::new(certificates)))
    }
}

impl PartialEq for Authority {
    fn eq(&self, other: &Self) -> bool {
        self.0.certificates() == other.0.certificates()
    }
}

/// A client certificate with its key.
#[derive(Debug)]
pub(crate) struct Identity(pub(crate) CertifiedKey);

impl Identity {
    pub(crate) fn of_pem(certificates: &str, key: &str) -> Result<Self, &'static str> {
        let chain = CertificateDer::pem_slice_iter(certificates.as_bytes());
        let chain = chain.collect::<Result<Vec<_>, _>>().ok().filter(|it| !it.is_empty());
        let chain = chain.ok_or("the file has no valid certificate; name a file in PEM")?;
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(
            |_| "no private key was found; set `client_key` to a PEM file without a passphrase",
        )?;
        let key = CONFIG.crypto_provider().key_provider.load_private_key(key).map_err(|_| {
            "the private key is not supported; use RSA with 2048 to 4096 bits, P-256, P-384 or Ed25519"
        })?;
        let identity = CertifiedKey::new(chain, key);
        // Other errors are those of parsing a version 1 certificate, which servers may accept.
        if identity.keys_match() == Err(rustls::InconsistentKeys::KeyMismatch.into()) {
            return Err("the private key belongs to another certificate; correct `client_key`");
        }
        Ok(Self(identity))
    }
}

/// A certificate has only one key.
impl PartialEq for Identity {
    fn eq(&self, other: &Self) -> bool {
        self.0.cert == other.0.cert
    }
}

#[derive(Clone, PartialEq)]
pub(crate) struct Tls {
    pub(crate) identity: Option<Arc<Identity>>,
    pub(crate) authority: Option<Arc<Authority>>,
    pub(crate) verify: bool,
    /// Stands in for the host, in the handshake and in the certificate.
    pub(crate) server_name: Option<ServerName<'static>>,
}

impl Tls {
    pub(super) fn describe(&self) -> String {
        match (self.verify, &self.server_name) {
            (false, _) => "any certificate".to_owned(),
            (true, None) => "a valid certificate".to_owned(),
            (true, Some(name)) => format!("a valid certificate for {}", name.to_str()),
        }
    }

    pub(super) async fn handshake(
        &self,
        stream: TcpStream,
        host: &Host,
        trace: &mut Trace,
    ) -> Result<TlsStream<TcpStream>, Status> {
        let name = match (&self.server_name, host) {
            (Some(name), _) => name.clone(),
            (None, Host::Ipv4(address)) => (*address).into(),
            (None, Host::Ipv6(address)) => (*address).into(),
            (None, Host::Domain(name)) => ServerName::try_from(name.clone())
                .map_err(|_| failed("the host is no valid name for TLS"))?,
        };
        trace.begin(Phase::Tls);
        let witness = Arc::new(Witness::new(self.authority.clone(), self.verify));
        let mut config = CONFIG.clone();
        config.dangerous().set_certificate_verifier(Arc::clone(&witness) as _);
        let report = Report { witness: &witness, trace };
        let result = TlsConnector::from(Arc::new(config)).connect(name, stream).await;
        if result.is_ok() {
            report.trace.end();
        }
        drop(report);
        result.map_err(|error| {
            let (status, remedy) = cause::of_handshake(error, witness.seen());
            trace.outcome.steps.extend(remedy.map(str::to_owned));
            status
        })
    }
}

/// Hands the certificate to the trace, also when the deadline ends the handshake.
struct Report<'a> {
    witness: &'a Witness,
    trace: &'a mut Trace,
}

impl Drop for Report<'_> {
    fn drop(&mut self) {
        let Some(leaf) = self.witness.seen().and_then(|seen| seen.leaf) else { return };
        self.trace.see(leaf);
        let time = |ms| humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(ms));
        let (from, until) = (time(leaf.from_ms), time(leaf.until_ms));
        self.trace.step(format!("the certificate is valid from {from} until {until}"));
    }
}
