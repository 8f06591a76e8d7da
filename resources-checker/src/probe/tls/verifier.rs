//! Verifies the server's certificate during one handshake, and records what it saw, so that the
//! certificate's dates are known even if verification fails.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use rustls::client::ResolvesClientCert;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::verify_tls13_signature_with_raw_key;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::sign::CertifiedKey;
use rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};

use super::certificate::{ALGORITHMS, Fields};
use super::chain::{CaCertificates, Link, Verified};
use crate::outcome::Certificate;

pub(super) const KEY_TYPE: &str = "the server's key type, such as P-521, Ed448 or RSA-PSS";

/// The signature schemes that the checker cannot verify: P-521, Ed448, RSA-PSS keys, and SHA-1.
const RARE_SCHEMES: [u16; 7] = [0x603, 0x808, 0x809, 0x80a, 0x80b, 0x201, 0x203];

/// How much a server has to prove.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verification {
    None,
    /// That it has the key of the certificate that it sends, whatever that says.
    Key,
    /// Like `Full`, but a certificate from the check's own CAs may be for any name. The system's CAs
    /// sign for anybody, so theirs may not.
    OwnCa,
    #[default]
    Full,
}

/// The facts about the certificates that the server sent.
#[derive(Debug, Clone, Copy)]
pub(super) struct Seen {
    pub(super) leaf: Certificate,
    /// The issuer on the verified path that expires first, if it expires before the leaf.
    pub(super) earlier: Option<Link>,
    pub(super) is_self_signed: bool,
    pub(super) has_intermediates: bool,
    /// Whether there was no CA at all to verify the chain with.
    pub(super) lacks_authorities: bool,
}

#[derive(Debug, Default)]
pub(super) struct RecordingVerifier {
    pub(super) authority: Option<Arc<CaCertificates>>,
    pub(super) verification: Verification,
    pub(super) identity: Option<Arc<CertifiedKey>>,
    /// Whether `RARE_SCHEMES` are offered too. That is done only in a retry, because a server might
    /// prefer a rare scheme to one that we can verify.
    pub(super) offers_rare_schemes: bool,
    /// If set, the handshake continues after a failed verification, whose error is stored here.
    pub(super) deferred_error: Option<OnceLock<Error>>,
    pub(super) seen: OnceLock<Seen>,
    pub(super) was_asked_for_identity: AtomicBool,
}

impl RecordingVerifier {
    fn reject(&self, error: impl Into<Error>) -> Result<(), Error> {
        let Some(deferred) = &self.deferred_error else { return Err(error.into()) };
        deferred.get_or_init(|| error.into());
        Ok(())
    }

    fn verify_signature(
        &self,
        certificate: &CertificateDer<'_>,
        scheme: SignatureScheme,
        is_valid: impl FnOnce(&Fields<'_>) -> bool,
    ) -> Result<HandshakeSignatureValid, Error> {
        // With `verify = false` the signature is not checked. It would prove nothing without a
        // verified certificate, and old devices sign with keys that we reject.
        if self.verification != Verification::None {
            let leaf = Fields::parse(certificate).ok_or(CertificateError::BadEncoding)?;
            if !leaf.has_supported_key() {
                self.reject(Error::General(KEY_TYPE.to_owned()))?;
            }
            if RARE_SCHEMES.contains(&scheme.into()) {
                self.reject(Error::General(
                    "handshakes that are signed with SHA-1 or SHA-512".to_owned(),
                ))?;
            }
            if !is_valid(&leaf) {
                self.reject(CertificateError::ApplicationVerificationFailure)?;
            }
        }
        Ok(HandshakeSignatureValid::assertion())
    }
}

impl ServerCertVerifier for RecordingVerifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let verifies = self.verification >= Verification::OwnCa;
        let leaf = match Fields::parse(leaf) {
            Some(leaf) => leaf,
            None if verifies => return Err(CertificateError::BadEncoding.into()),
            None => return Ok(ServerCertVerified::assertion()),
        };
        let verify = |all: &[&CaCertificates], needs_name| {
            CaCertificates::verify(all, &leaf, intermediates, (name, needs_name), now)
        };
        let (configured, mut lacks_authorities) = (self.authority.as_deref(), false);
        let Verified { result, earlier } = if !verifies {
            Verified { result: Ok(()), earlier: None }
        } else {
            // The system's CAs take memory, so they are loaded only if the check's own CAs are not
            // enough.
            configured
                .map(|configured| verify(&[configured], self.verification == Verification::Full))
                .filter(|it| it.result.is_ok())
                .unwrap_or_else(|| {
                    let system = CaCertificates::system();
                    lacks_authorities = configured.is_none() && system.is_empty();
                    verify(&configured.into_iter().chain([&*system]).collect::<Vec<_>>(), true)
                })
        };
        self.seen.get_or_init(|| Seen {
            leaf: leaf.validity,
            earlier,
            is_self_signed: leaf.issuer == leaf.subject,
            has_intermediates: !intermediates.is_empty(),
            lacks_authorities,
        });
        result.or_else(|error| self.reject(error)).map(|()| ServerCertVerified::assertion())
    }

    // The next two functions extract the key from the certificate themselves, because rustls cannot
    // parse version 1 certificates.
    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let fitting = ALGORITHMS.mapping.iter().filter(|(scheme, _)| *scheme == signed.scheme);
        let mut fitting = fitting.flat_map(|(_, algorithms)| *algorithms);
        self.verify_signature(certificate, signed.scheme, |leaf| {
            fitting.any(|it| leaf.has_signed(*it, message, signed.signature()))
        })
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.verify_signature(certificate, signed.scheme, |leaf| {
            verify_tls13_signature_with_raw_key(message, &leaf.key_info.into(), signed, &ALGORITHMS)
                .is_ok()
        })
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let mut schemes = ALGORITHMS.supported_schemes();
        if self.offers_rare_schemes {
            schemes.extend(RARE_SCHEMES.map(SignatureScheme::from));
        }
        schemes
    }
}

impl ResolvesClientCert for RecordingVerifier {
    fn resolve(&self, _issuers: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.was_asked_for_identity.store(true, Ordering::Relaxed);
        self.identity.clone()
    }

    fn has_certs(&self) -> bool {
        self.identity.is_some()
    }
}
