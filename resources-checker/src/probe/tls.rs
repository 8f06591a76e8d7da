//! Performs the TLS handshake, and records the server's certificate. If the handshake fails, finds
//! out whether the server is broken or only needs something that the checker does not support.

mod cause;
pub(crate) mod certificate;
mod chain;
mod renegotiation;
pub(crate) mod survey;
mod verifier;

use std::sync::{Arc, LazyLock, OnceLock};
use std::time::{Duration, UNIX_EPOCH};

use resources_service::trust::Trust;
use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::sign::CertifiedKey;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use url::Host;

use self::certificate::Fields;
pub(crate) use self::chain::CaCertificates;
pub(crate) use self::renegotiation::Watched;
use self::survey::{SUPPORTED_CIPHERS, SUPPORTED_GROUPS, TLS_1_2};
pub(crate) use self::verifier::Verification;
use self::verifier::{KEY_TYPE, RecordingVerifier};
use super::route::Route;
use super::starttls::{self, StartTls};
use super::trace::{Phase, Trace, unknown, unsupported};
use crate::outcome::{Certificate, Status};

/// The base configuration. Each handshake uses a copy with its own verifier.
static CONFIG: LazyLock<ClientConfig> = LazyLock::new(|| {
    let mut config = Trust::new(Vec::new()).into_client_config();
    // Never resume a session, because the server would then not send its certificate.
    config.resumption = Resumption::disabled();
    config
});

/// A client certificate with its key.
#[derive(Debug)]
pub(crate) struct Identity(Arc<CertifiedKey>);

impl Identity {
    pub(crate) fn from_pem(certificates: &str, key: &str) -> Result<Self, &'static str> {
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
        // Reject only a key mismatch. The other errors of `keys_match` mean that rustls cannot
        // parse a version 1 certificate, which servers may still accept.
        if identity.keys_match() == Err(rustls::InconsistentKeys::KeyMismatch.into()) {
            return Err("the private key belongs to another certificate; correct `client_key`");
        }
        Ok(Self(Arc::new(identity)))
    }
}

/// Comparing the certificates is enough, as a certificate has only one key.
impl PartialEq for Identity {
    fn eq(&self, other: &Self) -> bool {
        self.0.cert == other.0.cert
    }
}

#[derive(Clone, PartialEq)]
pub(crate) struct Tls {
    pub(crate) identity: Option<Arc<Identity>>,
    /// The CAs that are trusted in addition to the system's.
    pub(crate) authority: Option<Arc<CaCertificates>>,
    pub(crate) verification: Verification,
    /// Replaces the host name, both in SNI and when the certificate is verified.
    pub(crate) server_name: Option<ServerName<'static>>,
}

impl Tls {
    pub(crate) fn describe(&self) -> String {
        let expected = match (self.verification, &self.server_name) {
            (Verification::None | Verification::Key, _) => "any certificate".to_owned(),
            (Verification::OwnCa, _) if self.authority.is_some() => {
                "a valid certificate, for any name if it is from `authority`".to_owned()
            }
            (_, None) => "a valid certificate".to_owned(),
            (_, Some(name)) => format!("a valid certificate for {}", name.to_str()),
        };
        if self.identity.is_some() { expected + ", sends a client certificate" } else { expected }
    }

    /// Connects and performs the handshake. `protocol` is offered through ALPN.
    pub(crate) async fn connect(
        &self,
        route: &Route,
        starttls: Option<StartTls>,
        protocol: Option<&[u8]>,
        trace: &mut Trace,
    ) -> Result<TlsStream<TcpStream>, Status> {
        let stream = starttls::connect(route, starttls, trace).await?;
        let name = self.name(route)?;
        let handshake = Handshake { tls: self, route, starttls, protocol, name };
        // Box the handshake's large future, so that its memory is allocated only during the
        // handshake.
        Box::pin(handshake.run(stream, trace)).await
    }

    /// Performs the handshake within a protocol's own dialogue, and opens no further connection. The
    /// handshake is completed even with an invalid certificate, so that the dialogue can end properly.
    /// The second value is the result of the verification: after an error, no secret may be sent.
    pub(crate) async fn upgrade(
        &self,
        stream: TcpStream,
        route: &Route,
        trace: &mut Trace,
    ) -> Result<(TlsStream<TcpStream>, Result<(), Status>), Status> {
        let name = self.name(route)?;
        let handshake = Handshake { tls: self, route, starttls: None, protocol: None, name };
        let deferred_error = Some(OnceLock::new());
        let verifier = handshake.verifier(self.verification == Verification::None);
        let verifier = Arc::new(RecordingVerifier { deferred_error, ..verifier });
        trace.begin(Phase::Tls);
        let stream = Box::pin(handshake.connect(stream, &verifier, trace)).await;
        let stream = stream.map_err(|error| cause::handshake_status(&error, &verifier, trace))?;
        trace.end();
        let error = verifier.deferred_error.as_ref().and_then(OnceLock::get);
        Ok((stream, error.map_or(Ok(()), |error| Err(cause::tls_status(error, &verifier, trace)))))
    }

    fn name(&self, route: &Route) -> Result<ServerName<'static>, Status> {
        Ok(match (&self.server_name, &route.host) {
            (Some(name), _) => name.clone(),
            (None, Host::Ipv4(address)) => (*address).into(),
            (None, Host::Ipv6(address)) => (*address).into(),
            (None, Host::Domain(name)) => ServerName::try_from(name.clone())
                .map_err(|_| unknown("the host is not a valid name for TLS; set `server_name`"))?,
        })
    }
}

struct Handshake<'a> {
    tls: &'a Tls,
    route: &'a Route,
    starttls: Option<StartTls>,
    protocol: Option<&'a [u8]>,
    name: ServerName<'static>,
}

impl Handshake<'_> {
    /// Performs the handshake. If the server rejects it, up to two more connections find out
    /// whether the server is broken or needs something that the checker lacks. The first is a retry
    /// that also offers the rare signature schemes that the checker cannot verify. The second is a
    /// *survey*, which offers everything that curl does, only to see what the server chooses.
    async fn run(
        &self,
        mut stream: TcpStream,
        trace: &mut Trace,
    ) -> Result<TlsStream<TcpStream>, Status> {
        trace.begin(Phase::Tls);
        let mut rejection = None;
        loop {
            let verifier = Arc::new(self.verifier(rejection.is_some()));
            let error = match (self.connect(stream, &verifier, trace).await, &rejection) {
                // The retry succeeded although the checker cannot verify rare schemes, so the
                // server did not need one. The first rejection was therefore the server's fault.
                (Ok(_), Some(first)) if self.tls.verification != Verification::None => {
                    return Err(Status::clone(first));
                }
                (Ok(stream), _) => {
                    trace.end();
                    return Ok(stream);
                }
                (Err(error), _) => error,
            };
            let status = cause::handshake_status(&error, &verifier, trace);
            if verifier.seen.get().is_some() || !cause::may_be_mismatch(&error) {
                return Err(status);
            }
            trace.timeout_status = Some(status.clone());
            let Ok(next) =
                starttls::connect(self.route, self.starttls, &mut trace.detached()).await
            else {
                return Err(status);
            };
            match rejection.replace(status) {
                Some(first) => return Err(self.survey(next, trace).await.unwrap_or(first)),
                None => stream = next,
            }
        }
    }

    fn verifier(&self, offers_rare_schemes: bool) -> RecordingVerifier {
        RecordingVerifier {
            authority: self.tls.authority.clone(),
            verification: self.tls.verification,
            identity: self.tls.identity.as_ref().map(|it| Arc::clone(&it.0)),
            offers_rare_schemes,
            ..RecordingVerifier::default()
        }
    }

    async fn connect(
        &self,
        stream: TcpStream,
        verifier: &Arc<RecordingVerifier>,
        trace: &mut Trace,
    ) -> std::io::Result<TlsStream<TcpStream>> {
        let mut config = CONFIG.clone();
        config.dangerous().set_certificate_verifier(Arc::clone(verifier) as _);
        config.client_auth_cert_resolver = Arc::clone(verifier) as _;
        config.alpn_protocols.extend(self.protocol.map(Vec::from));
        let _recorder = CertificateRecorder { verifier, trace };
        TlsConnector::from(Arc::new(config)).connect(self.name.clone(), stream).await
    }

    /// Offers the server everything that curl does, and derives the cause from its choice. Returns
    /// `None` if that explains nothing.
    async fn survey(&self, mut stream: TcpStream, trace: &mut Trace) -> Option<Status> {
        let verifier = self.verifier(true);
        let schemes: Vec<_> =
            verifier.supported_verify_schemes().into_iter().map(u16::from).collect();
        stream.write_all(&survey::hello(&self.name, &schemes)).await.ok()?;
        let choice = survey::choice(&mut stream).await?;
        let verified = choice.chain.split_first().map(|(leaf, intermediates)| {
            let _recorder = CertificateRecorder { verifier: &verifier, trace };
            verifier.verify_server_cert(leaf, intermediates, &self.name, &[], UnixTime::now())
        });
        let leaf = choice.chain.first().and_then(|it| Fields::parse(it));
        Some(if choice.version < TLS_1_2 {
            cause::old_tls_status(&verifier, trace)
        } else if let Some(flaw @ Status::Failed(_)) =
            verified.and_then(Result::err).map(|it| cause::tls_status(&it, &verifier, trace))
        {
            flaw
        } else if !SUPPORTED_CIPHERS.contains(&choice.cipher) {
            unsupported(
                "the server's ciphers (CBC, DHE or RSA key exchange)",
                "enable ECDHE with AES-GCM on it",
            )
        } else if choice.group.is_some_and(|it| !SUPPORTED_GROUPS.contains(&it)) {
            unsupported("the server's key exchange groups", "enable X25519, P-256 or P-384 on it")
        } else if leaf.is_some_and(|it| !it.has_supported_key()) {
            unsupported(KEY_TYPE, "give it a key of RSA, P-256 or P-384")
        } else {
            return None;
        })
    }
}

/// Records the certificate in the trace when this guard is dropped. The certificate is thus
/// recorded even if the deadline cancels the handshake.
struct CertificateRecorder<'a> {
    verifier: &'a RecordingVerifier,
    trace: &'a mut Trace,
}

impl Drop for CertificateRecorder<'_> {
    fn drop(&mut self) {
        let Some(seen) = self.verifier.seen.get() else { return };
        let time = |ms| humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(ms));
        let Certificate { mut from_ms, mut until_ms } = seen.leaf;
        self.trace.step(format!(
            "the certificate is valid from {} until {}",
            time(from_ms),
            time(until_ms)
        ));
        if let Some(earlier) = seen.earlier {
            // An issuer expires before the server's certificate. Report the issuer's end with the
            // earlier of the two starts, so that the remaining share of the lifetime is no larger
            // than that of either certificate.
            (from_ms, until_ms) =
                (from_ms.min(earlier.validity.from_ms), earlier.validity.until_ms);
            self.trace.step(format!(
                "its {} is valid only until {}",
                earlier.name(),
                time(until_ms)
            ));
        }
        self.trace.see(Certificate { from_ms, until_ms });
    }
}
