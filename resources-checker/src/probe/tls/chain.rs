//! Verifies a certificate chain, and finds out when it expires.
//!
//! The standard verifier, webpki, decides first. If it rejects a chain, this module searches for a
//! path to a trusted certificate itself, to tell a bad chain from one that webpki merely does not
//! support.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use resources_service::trust::Trust;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{CertificateError, Error};

use super::certificate::Fields;
use crate::outcome::Certificate;

/// The system's CAs are read again after this time, as package updates change them.
const SYSTEM_KEPT: Duration = Duration::from_secs(600);

/// The maximum number of signatures that the path search verifies, since a server could send a
/// chain that is designed to waste time.
const MAX_SIGNATURES: u8 = 20;

/// A set of trusted certificates, each with its subject.
#[derive(Debug, PartialEq)]
pub(crate) struct CaCertificates(Vec<(Box<[u8]>, CertificateDer<'static>)>);

/// The verdict on a chain. An [`Error::General`] names a feature that the checker does not support.
pub(super) struct Verified {
    pub(super) result: Result<(), Error>,
    /// The issuer that expires first, if it expires before the server's certificate.
    pub(super) earlier: Option<Link>,
}

/// One issuer in a certificate chain.
#[derive(Debug, Clone, Copy)]
pub(super) struct Link {
    pub(super) validity: Certificate,
    is_trusted: bool,
}

impl Link {
    pub(super) const fn name(self) -> &'static str {
        if self.is_trusted { "CA certificate" } else { "intermediate certificate" }
    }
}

/// A summary of the issuers that lead from a certificate to a trusted one.
struct Path {
    first_to_expire: Link,
    /// Whether every signature could be verified.
    is_proven: bool,
    /// Whether the path is a single trusted certificate without restrictions.
    is_direct: bool,
    has_critical_policy: bool,
}

impl CaCertificates {
    /// Returns `None` unless `pem` has at least one certificate, and all of them can be parsed.
    pub(crate) fn from_pem(pem: &str) -> Option<Self> {
        let certificates = CertificateDer::pem_slice_iter(pem.as_bytes());
        let certificates = certificates.collect::<Result<Vec<_>, _>>().ok()?;
        let authority = Self::new(&certificates);
        (authority.0.len() == certificates.len() && !authority.is_empty()).then_some(authority)
    }

    fn new(certificates: &[CertificateDer<'static>]) -> Self {
        let entry =
            |der: &CertificateDer<'static>| Some((Fields::parse(der)?.subject.into(), der.clone()));
        Self(certificates.iter().filter_map(entry).collect())
    }

    pub(super) fn system() -> Arc<Self> {
        static SYSTEM: Mutex<Option<(Instant, Arc<CaCertificates>)>> = Mutex::new(None);
        let mut kept = SYSTEM.lock().unwrap_or_else(PoisonError::into_inner);
        // An empty result may only mean that the process had no free file descriptor, so it is
        // cached only briefly.
        let time = |it: &Self| if it.is_empty() { Duration::from_secs(1) } else { SYSTEM_KEPT };
        kept.take_if(|(read, authority)| read.elapsed() > time(authority));
        let read = || (Instant::now(), Arc::new(Self::new(Trust::of_system().certificates())));
        Arc::clone(&kept.get_or_insert_with(read).1)
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Decides whether a certificate is trusted, including a self-signed one in `authorities`.
    pub(super) fn verify(
        authorities: &[&Self],
        leaf: &Fields<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        now: UnixTime,
    ) -> Verified {
        let now_ms = now.as_secs() * 1000;
        let sent: Vec<_> = intermediates.iter().filter_map(|it| Fields::parse(it)).collect();
        let related = authorities.iter().flat_map(|it| &it.0).filter(|(subject, der)| {
            **der == *leaf.der || sent.iter().chain([leaf]).any(|it| *it.issuer == **subject)
        });
        // webpki ignores the purpose and the dates of trusted issuers, but curl checks them. To
        // match curl, give webpki only the issuers that may issue certificates and have not
        // expired.
        let trusted = related.filter_map(|(_, der)| Fields::parse(der));
        let trusted: Vec<_> = trusted.filter(|it| it.der == leaf.der || it.may_issue()).collect();
        let current = trusted.iter().filter(|it| it.validity.until_ms >= now_ms);
        let trust = Trust::new(current.map(|it| it.der.to_vec().into()).collect());
        let result =
            trust.verify_server_cert(&leaf.der.into(), intermediates, name, &[], now).map(drop);
        let rest_of_leaf = now_ms..leaf.validity.until_ms;
        let may_expire_earlier =
            sent.iter().chain(&trusted).any(|it| rest_of_leaf.contains(&it.validity.until_ms));
        if trusted.iter().any(|it| it.der == leaf.der) {
            let first_to_expire = Link { validity: leaf.validity, is_trusted: true };
            let path = Path {
                first_to_expire,
                is_proven: true,
                is_direct: true,
                has_critical_policy: false,
            };
            let result = result.or_else(|error| reconsider(error, leaf, Some(path), name, now_ms));
            return Verified { result, earlier: None };
        }
        if result.is_ok() && !may_expire_earlier {
            return Verified { result, earlier: None };
        }
        let issuers = trusted.iter().map(|it| (it, true));
        let issuers = issuers.chain(sent.iter().filter(|it| it.is_ca()).map(|it| (it, false)));
        let issuers: Vec<_> = issuers.filter(|(it, _)| it.validity.from_ms <= now_ms).collect();
        let path = longest_lasting(leaf, &issuers, &mut { MAX_SIGNATURES });
        let earlier = path.as_ref().map(|it| it.first_to_expire);
        Verified {
            result: result.or_else(|error| reconsider(error, leaf, path, name, now_ms)),
            earlier: earlier.filter(|it| it.validity.until_ms < leaf.validity.until_ms),
        }
    }
}

/// Finds the paths from the certificate `from` to a trusted certificate, and returns the path that
/// stays valid longest. An expiring cross-signature is harmless if there is another path. `issuers`
/// has the candidates, each with whether it is trusted. `budget` is the number of signatures that
/// may still be verified.
fn longest_lasting(
    from: &Fields<'_>,
    issuers: &[(&Fields<'_>, bool)],
    budget: &mut u8,
) -> Option<Path> {
    let named = issuers.iter().filter(|(it, _)| it.subject == from.issuer && it.der != from.der);
    let paths = named.filter_map(|&(issuer, is_trusted)| {
        *budget = budget.checked_sub(1)?;
        let is_signed = from.is_signed_by(issuer);
        if is_signed == Some(false) {
            return None;
        }
        let rest = if is_trusted { None } else { Some(longest_lasting(issuer, issuers, budget)?) };
        let earlier = rest.as_ref().map(|it| it.first_to_expire);
        let earlier = earlier.filter(|it| it.validity.until_ms < issuer.validity.until_ms);
        Some(Path {
            first_to_expire: earlier.unwrap_or(Link { validity: issuer.validity, is_trusted }),
            is_proven: is_signed.is_some() && rest.as_ref().is_none_or(|it| it.is_proven),
            is_direct: is_trusted && issuer.is_unrestricted(),
            has_critical_policy: from.has_critical_policy()
                || rest.is_some_and(|it| it.has_critical_policy),
        })
    });
    paths.max_by_key(|it| (it.first_to_expire.validity.until_ms, it.is_proven, it.is_direct))
}

/// Finds the real cause behind an `error` of webpki, which stops at the first thing that it cannot
/// parse. In one case it overrules webpki: a home-made certificate (see `Fields::is_home_made`) is
/// accepted if a trusted certificate has signed it directly.
fn reconsider(
    error: Error,
    leaf: &Fields<'_>,
    path: Option<Path>,
    name: &ServerName<'_>,
    now_ms: u64,
) -> Result<(), Error> {
    let Certificate { from_ms, until_ms } = leaf.validity;
    let unsupported = |need: &str| Error::General(need.to_owned());
    Err(match path {
        None if leaf.has_weak_signature() => CertificateError::BadSignature.into(),
        None if leaf.is_home_made() || leaf.has_critical_policy() => {
            CertificateError::UnknownIssuer.into()
        }
        None => error,
        Some(path) if until_ms.min(path.first_to_expire.validity.until_ms) < now_ms => {
            CertificateError::Expired.into()
        }
        _ if from_ms > now_ms => CertificateError::NotValidYet.into(),
        _ if !leaf.is_for(name) => CertificateError::NotValidForName.into(),
        _ if !leaf.is_for_servers() => CertificateError::InvalidPurpose.into(),
        Some(path) if !path.is_proven => {
            unsupported("a signature in the chain, such as one with P-521 or ECDSA with SHA-512")
        }
        Some(path) if path.has_critical_policy => unsupported("a critical policy in the chain"),
        _ if !leaf.is_home_made() => error,
        Some(path) if path.is_direct && leaf.is_unrestricted() => return Ok(()),
        _ => unsupported("a certificate without subjectAltName or with CA:TRUE in this chain"),
    })
}
