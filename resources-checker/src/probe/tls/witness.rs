//! The verifier of one handshake. It notes the certificate before it judges it.

use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use resources_service::trust::Trust;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};
use x509_cert::der::asn1::AnyRef;
use x509_cert::der::{Decode as _, Reader as _, SliceReader, Tagged as _};
use x509_cert::time::{Time, Validity};

use super::Authority;
use crate::outcome::Certificate;

/// The system's authorities are read again after this time, as updates change them.
const SYSTEM_KEPT: Duration = Duration::from_secs(600);

/// Verifies the signatures of handshakes, which needs no authority.
static SIGNATURES: LazyLock<Trust> = LazyLock::new(|| Trust::new(Vec::new()));

fn system() -> Arc<Trust> {
    static SYSTEM: Mutex<Option<(Instant, Arc<Trust>)>> = Mutex::new(None);
    let mut kept = SYSTEM.lock().unwrap_or_else(PoisonError::into_inner);
    // Reading also fails for lack of descriptors, so an empty result is not kept for long.
    let time = |trust: &Trust| match trust.certificates() {
        [] => Duration::from_secs(1),
        _ => SYSTEM_KEPT,
    };
    kept.take_if(|(read, trust)| read.elapsed() > time(trust));
    Arc::clone(&kept.get_or_insert_with(|| (Instant::now(), Arc::new(Trust::of_system()))).1)
}

/// The fields at the start of a certificate. Its extensions are not read, so odd ones do no harm.
pub(in crate::probe) struct Fields<'a> {
    validity: Certificate,
    issuer: AnyRef<'a>,
    subject: AnyRef<'a>,
}

impl<'a> Fields<'a> {
    pub(in crate::probe) fn of(der: &'a [u8]) -> Option<Self> {
        let inside = |any: AnyRef<'a>| SliceReader::new(any.value()).ok();
        let mut fields = inside(inside(AnyRef::from_der(der).ok()?)?.decode().ok()?)?;
        // Version 1 has no field for its version.
        let has_version = AnyRef::decode(&mut fields).ok()?.tag().is_context_specific();
        for _serial_and_algorithm in 0..1 + u8::from(has_version) {
            AnyRef::decode(&mut fields).ok()?;
        }
        let issuer = fields.decode().ok()?;
        let Validity { not_before, not_after } = fields.decode().ok()?;
        let ms = |time: Time| time.to_unix_duration().as_secs() * 1000;
        let validity = Certificate { from_ms: ms(not_before), until_ms: ms(not_after) };
        Some(Self { validity, issuer, subject: fields.decode().ok()? })
    }
}

/// What the server sent.
#[derive(Debug, Clone, Copy)]
pub(super) struct Seen {
    /// Only the server's own certificate counts: an expired cross-signature beside it does no harm.
    pub(super) leaf: Option<Certificate>,
    pub(super) is_self_signed: bool,
    pub(super) has_intermediates: bool,
    /// Whether there was no authority to verify it with.
    pub(super) lacks_authorities: bool,
}

#[derive(Debug)]
pub(super) struct Witness {
    authority: Option<Arc<Authority>>,
    verifies: bool,
    seen: OnceLock<Seen>,
}

impl Witness {
    pub(super) const fn new(authority: Option<Arc<Authority>>, verifies: bool) -> Self {
        Self { authority, verifies, seen: OnceLock::new() }
    }

    pub(super) fn seen(&self) -> Option<Seen> {
        self.seen.get().copied()
    }
}

impl ServerCertVerifier for Witness {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let fields = Fields::of(leaf);
        let mut seen = Seen {
            leaf: fields.as_ref().map(|it| it.validity),
            is_self_signed: fields.is_some_and(|it| it.issuer == it.subject),
            has_intermediates: !intermediates.is_empty(),
            lacks_authorities: false,
        };
        let verify = |trust: &Trust| trust.verify_server_cert(leaf, intermediates, name, ocsp, now);
        let result = match self.authority.as_ref().filter(|_| self.verifies).map(|it| verify(&it.0))
        {
            _ if !self.verifies => Ok(ServerCertVerified::assertion()),
            None => {
                let system = system();
                seen.lacks_authorities = system.certificates().is_empty();
                verify(&system)
            }
            Some(Err(Error::InvalidCertificate(CertificateError::UnknownIssuer))) => {
                verify(&system())
            }
            Some(result) => result,
        };
        self.seen.set(seen).ok();
        result
    }

    // Without verification a signature proves nothing, and old devices sign with keys that are refused.
    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if !self.verifies {
            return Ok(HandshakeSignatureValid::assertion());
        }
        SIGNATURES.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if !self.verifies {
            return Ok(HandshakeSignatureValid::assertion());
        }
        SIGNATURES.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        SIGNATURES.supported_verify_schemes()
    }
}
