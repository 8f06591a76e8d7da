//! Verifies the TLS certificates of servers: brokers, notification channels, identity providers and
//! the targets of checks.

use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{
    WantsClientCert, verify_server_cert_signed_by_trust_anchor, verify_server_name,
};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, ring, verify_tls12_signature, verify_tls13_signature,
};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, ClientConfig, ConfigBuilder, DigitallySignedStruct, Error, RootCertStore,
    SignatureScheme,
};
use x509_cert::Certificate;
use x509_cert::der::Decode as _;
use x509_cert::der::oid::db::rfc4519::COMMON_NAME;
use x509_cert::ext::pkix::SubjectAltName;

/// The cryptography of every TLS connection.
///
/// rustls deprecates `ring`, as it has no post-quantum key exchange. The alternative, AWS-LC, is a
/// large C library, which every tracker would contain beside `ring`.
#[expect(deprecated)]
#[must_use]
pub fn crypto_provider() -> CryptoProvider {
    ring::default_provider()
}

/// A verifier that accepts a set of trusted certificates, and every certificate that they signed.
/// By default the set is the system's, or that of `SSL_CERT_FILE` and `SSL_CERT_DIR`.
///
/// This custom verifier is needed because the standard one rejects a server certificate that is
/// marked as a CA, and `openssl req -x509` marks every self-signed certificate in that way.
#[derive(Debug)]
pub struct Trust {
    certificates: Vec<CertificateDer<'static>>,
    roots: RootCertStore,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Trust {
    /// Reads the certificates of the system.
    pub fn of_system() -> Self {
        Self::new(rustls_native_certs::load_native_certs().certs)
    }

    /// Like [`of_system`](Self::of_system), but shared among clients that are created together, such
    /// as the channels of one rules file. Later ones see a CA that was installed since.
    pub fn shared() -> Arc<Self> {
        const SHARED_FOR: Duration = Duration::from_secs(3);
        static LAST: Mutex<Option<(Instant, Weak<Trust>)>> = Mutex::new(None);
        let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
        let recent = last.as_ref().filter(|(read, _)| read.elapsed() < SHARED_FOR);
        recent.and_then(|(_, trust)| trust.upgrade()).unwrap_or_else(|| {
            let trust = Arc::new(Self::of_system());
            *last = Some((Instant::now(), Arc::downgrade(&trust)));
            trust
        })
    }

    /// Trusts `certificates` instead of the system's.
    pub fn new(certificates: Vec<CertificateDer<'static>>) -> Self {
        let mut roots = RootCertStore::empty();
        // A certificate that cannot be parsed is skipped.
        roots.add_parsable_certificates(certificates.iter().cloned());
        let algorithms = crypto_provider().signature_verification_algorithms;
        Self { certificates, roots, algorithms }
    }

    /// The certificates that are trusted.
    pub fn certificates(&self) -> &[CertificateDer<'static>] {
        &self.certificates
    }

    /// The TLS configuration for a client without a client certificate.
    pub fn into_client_config(self) -> ClientConfig {
        self.into_builder().with_no_client_auth()
    }

    /// A TLS configuration builder, to which a client certificate can be added.
    pub fn into_builder(self) -> ConfigBuilder<ClientConfig, WantsClientCert> {
        Arc::new(self).builder()
    }

    /// Like [`into_builder`](Self::into_builder), for a verifier that is [shared](Self::shared).
    pub fn builder(self: Arc<Self>) -> ConfigBuilder<ClientConfig, WantsClientCert> {
        ClientConfig::builder_with_provider(Arc::new(crypto_provider()))
            .with_safe_default_protocol_versions()
            .unwrap_or_else(|_| unreachable!("the provider has the usual versions"))
            .dangerous()
            .with_custom_certificate_verifier(self)
    }
}

/// When the certificate `der` is valid, in milliseconds since the Unix epoch; `None` if it cannot
/// be parsed.
#[must_use]
pub fn validity_ms(der: &[u8]) -> Option<Range<u64>> {
    let validity = *Certificate::from_der(der).ok()?.tbs_certificate().validity();
    let ms = |time: x509_cert::time::Time| time.to_unix_duration().as_secs() * 1_000;
    Some(ms(validity.not_before)..ms(validity.not_after))
}

/// When each certificate in `pem` is valid.
pub fn validities_ms(pem: &[u8]) -> impl Iterator<Item = Range<u64>> {
    CertificateDer::pem_slice_iter(pem).filter_map(|der| validity_ms(&der.ok()?))
}

/// Verifies a certificate that is itself trusted. Only its validity period and its name remain to
/// be checked.
fn verify_trusted(
    der: &CertificateDer<'_>,
    name: &ServerName<'_>,
    now: UnixTime,
) -> Result<(), Error> {
    let certificate = Certificate::from_der(der).map_err(|_| CertificateError::BadEncoding)?;
    let fields = certificate.tbs_certificate();
    if now.as_secs() < fields.validity().not_before.to_unix_duration().as_secs() {
        return Err(CertificateError::NotValidYet.into());
    }
    if now.as_secs() > fields.validity().not_after.to_unix_duration().as_secs() {
        return Err(CertificateError::Expired.into());
    }
    // Accept a matching common name if there is no subject alternative name, because by default
    // `openssl req` writes only the former.
    let mut attributes = fields.subject().iter();
    let has_common_name = attributes.any(|attribute| {
        attribute.oid == COMMON_NAME
            && attribute.value.value().eq_ignore_ascii_case(name.to_str().as_bytes())
    });
    if has_common_name && matches!(fields.get_extension::<SubjectAltName>(), Ok(None)) {
        return Ok(());
    }
    verify_server_name(&ParsedCertificate::try_from(der)?, name)
}

impl ServerCertVerifier for Trust {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.certificates.iter().any(|trusted| trusted == end_entity) {
            verify_trusted(end_entity, name, now)?;
        } else {
            let (end_entity, all) = (ParsedCertificate::try_from(end_entity)?, self.algorithms.all);
            verify_server_cert_signed_by_trust_anchor(
                &end_entity,
                &self.roots,
                intermediates,
                now,
                all,
            )?;
            verify_server_name(&end_entity, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, KeyPair, date_time_ymd};

    use super::*;

    /// A certificate like that of `openssl req -x509 -subj /CN=mail.example.com`.
    fn self_signed(names: &[&str], until_year: i32) -> CertificateDer<'static> {
        let names: Vec<String> = names.iter().map(ToString::to_string).collect();
        let mut params = CertificateParams::new(names).unwrap();
        params.distinguished_name.push(DnType::CommonName, "mail.example.com");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.not_after = date_time_ymd(until_year, 1, 1);
        params.self_signed(&KeyPair::generate().unwrap()).unwrap().der().clone()
    }

    fn is_accepted(
        trusted: &CertificateDer<'static>,
        end_entity: &CertificateDer<'_>,
        name: &str,
    ) -> bool {
        let (trust, name) = (Trust::new(vec![trusted.clone()]), name.try_into().unwrap());
        trust.verify_server_cert(end_entity, &[], &name, &[], UnixTime::now()).is_ok()
    }

    #[test]
    fn clients_that_are_created_together_share_the_systems_certificates() {
        let all = [(); 100].map(|()| Trust::shared());
        assert!(all.windows(2).filter(|it| !Arc::ptr_eq(&it[0], &it[1])).count() < 10);
    }

    #[test]
    fn a_self_signed_certificate_is_accepted_if_it_is_trusted_current_and_for_the_name() {
        let named = self_signed(&["chat.example.com"], 3000);
        assert!(is_accepted(&named, &named, "chat.example.com"));
        assert!(!is_accepted(&named, &named, "mail.example.com"), "its other names count alone");
        let plain = self_signed(&[], 3000);
        assert!(is_accepted(&plain, &plain, "mail.example.com"));
        assert!(!is_accepted(&plain, &plain, "chat.example.com"));
        assert!(!is_accepted(&plain, &self_signed(&[], 3000), "mail.example.com"), "not trusted");
        let expired = self_signed(&[], 2001);
        assert!(!is_accepted(&expired, &expired, "mail.example.com"));
    }
}
