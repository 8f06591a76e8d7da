//! Verifies a certificate chain, and finds out when it expires.
//!
//! The standard verifier, webpki, decides. It ignores some flaws for which OpenSSL refuses a chain,
//! so it gets only the issuers without them. If it rejects a chain, this module searches for a path
//! itself, to tell a bad chain from one that webpki merely does not support. Only
//! [`is_home_made_and_valid`] accepts what webpki rejects.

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
    /// Without `needs_name`, it may be for any name.
    pub(super) fn verify(
        authorities: &[&Self],
        leaf: &Fields<'_>,
        intermediates: &[CertificateDer<'_>],
        (name, needs_name): (&ServerName<'_>, bool),
        now: UnixTime,
    ) -> Verified {
        let now_ms = now.as_secs() * 1000;
        let may_issue = |it: &Fields<'_>| it.may_issue() && it.validity.from_ms <= now_ms;
        let sent: Vec<_> = intermediates.iter().filter_map(|it| Fields::parse(it)).collect();
        let related = authorities.iter().flat_map(|it| &it.0).filter(|(subject, der)| {
            **der == *leaf.der || sent.iter().chain([leaf]).any(|it| *it.issuer == **subject)
        });
        let trusted = related.filter_map(|(_, der)| Fields::parse(der));
        let trusted: Vec<_> = trusted.filter(|it| it.der == leaf.der || may_issue(it)).collect();
        let sent: Vec<_> = sent.iter().filter(|it| it.is_ca() && it.may_issue()).collect();
        let current = trusted.iter().filter(|it| it.validity.until_ms >= now_ms);
        let trust = Trust::new(current.map(|it| it.der.to_vec().into()).collect());
        let chain: Vec<_> = sent.iter().map(|it| it.der.into()).collect();
        let result = match trust.verify_server_cert(&leaf.der.into(), &chain, name, &[], now) {
            // The name is verified last.
            Err(error) if needs_name || !is_about_name(&error) => Err(error),
            _ if !leaf.is_for_servers() => Err(CertificateError::InvalidPurpose.into()),
            _ if !leaf.is_understood() => Err(CertificateError::UnhandledCriticalExtension.into()),
            _ => Ok(()),
        };
        let rest_of_leaf = now_ms..leaf.validity.until_ms;
        let mut all = sent.iter().copied().chain(&trusted);
        let may_expire_earlier = all.any(|it| rest_of_leaf.contains(&it.validity.until_ms));
        // webpki does not limit the length of a path by its trusted certificate.
        let may_be_too_long = trusted.iter().any(|it| it.max_intermediates() < sent.len());
        let is_trusted_itself = trusted.iter().any(|it| it.der == leaf.der);
        if result.is_ok() && (is_trusted_itself || !(may_expire_earlier || may_be_too_long)) {
            return Verified { result, earlier: None };
        }
        let path = if is_trusted_itself {
            let first_to_expire = Link { validity: leaf.validity, is_trusted: true };
            Some(Path {
                first_to_expire,
                is_proven: true,
                is_direct: true,
                has_critical_policy: false,
            })
        } else {
            let begun = sent.into_iter().filter(|it| may_issue(it)).map(|it| (it, false));
            let issuers: Vec<_> = trusted.iter().map(|it| (it, true)).chain(begun).collect();
            longest_lasting(leaf, &issuers, 0, &mut { MAX_SIGNATURES })
        };
        let earlier = path.as_ref().map(|it| it.first_to_expire);
        let name = needs_name.then_some(name);
        let result = match (result, &path) {
            (Ok(()), None) if may_be_too_long => Err(CertificateError::UnknownIssuer.into()),
            (Ok(()), _) => Ok(()),
            (Err(error), Some(path))
                if is_home_made_and_valid(&error, leaf, path, name, now_ms) =>
            {
                Ok(())
            }
            (Err(error), path) => Err(explain(error, leaf, path.as_ref(), name, now_ms)),
        };
        Verified {
            result,
            earlier: earlier.filter(|it| it.validity.until_ms < leaf.validity.until_ms),
        }
    }
}

const fn is_about_name(error: &Error) -> bool {
    use CertificateError::{NotValidForName, NotValidForNameContext};
    matches!(error, Error::InvalidCertificate(NotValidForName | NotValidForNameContext { .. }))
}

/// Finds the paths from the certificate `from` to a trusted certificate, and returns the path that
/// stays valid longest. An expiring cross-signature is harmless if there is another path. `issuers`
/// has the candidates, each with whether it is trusted. `below` is the number of intermediate
/// certificates up to `from`, and `budget` that of the signatures that may still be verified.
fn longest_lasting(
    from: &Fields<'_>,
    issuers: &[(&Fields<'_>, bool)],
    below: usize,
    budget: &mut u8,
) -> Option<Path> {
    let named = issuers.iter().filter(|(it, _)| it.subject == from.issuer && it.der != from.der);
    let paths = named.filter(|(it, _)| below <= it.max_intermediates()).filter_map(
        |&(issuer, is_trusted)| {
            *budget = budget.checked_sub(1)?;
            let is_signed = from.is_signed_by(issuer);
            if is_signed == Some(false) {
                return None;
            }
            // A certificate for a CA's own new key does not count.
            let below = below + usize::from(issuer.subject != issuer.issuer);
            let rest = if is_trusted {
                None
            } else {
                Some(longest_lasting(issuer, issuers, below, budget)?)
            };
            let earlier = rest.as_ref().map(|it| it.first_to_expire);
            let earlier = earlier.filter(|it| it.validity.until_ms < issuer.validity.until_ms);
            Some(Path {
                first_to_expire: earlier.unwrap_or(Link { validity: issuer.validity, is_trusted }),
                is_proven: is_signed.is_some() && rest.as_ref().is_none_or(|it| it.is_proven),
                is_direct: is_trusted && issuer.is_unrestricted(),
                has_critical_policy: from.has_critical_policy()
                    || rest.is_some_and(|it| it.has_critical_policy),
            })
        },
    );
    paths.max_by_key(|it| (it.first_to_expire.validity.until_ms, it.is_proven, it.is_direct))
}

/// Whether `leaf` is valid although webpki has rejected it with `error`: it comes from a short
/// `openssl` recipe (see `Fields::is_home_made`), and a trusted certificate has signed it directly.
fn is_home_made_and_valid(
    error: &Error,
    leaf: &Fields<'_>,
    path: &Path,
    name: Option<&ServerName<'_>>,
    now_ms: u64,
) -> bool {
    // webpki has no variants for a certificate of version 1 or with CA:TRUE.
    let is_other = matches!(error, Error::InvalidCertificate(CertificateError::Other(_)));
    (is_about_name(error) || is_other)
        && leaf.is_home_made()
        && leaf.is_unrestricted()
        && path.is_direct
        && flaw(leaf, path, name, now_ms).is_none()
}

/// The first reason why `leaf` is not valid on this `path`.
fn flaw(
    leaf: &Fields<'_>,
    path: &Path,
    name: Option<&ServerName<'_>>,
    now_ms: u64,
) -> Option<Error> {
    let Certificate { from_ms, until_ms } = leaf.validity;
    Some(if until_ms.min(path.first_to_expire.validity.until_ms) < now_ms {
        CertificateError::Expired.into()
    } else if from_ms > now_ms {
        CertificateError::NotValidYet.into()
    } else if name.is_some_and(|name| !leaf.is_for(name)) {
        CertificateError::NotValidForName.into()
    } else if !leaf.is_for_servers() {
        CertificateError::InvalidPurpose.into()
    } else if !path.is_proven {
        unsupported("a signature in the chain, such as one with P-521 or ECDSA with SHA-512")
    } else if path.has_critical_policy {
        unsupported("a critical policy in the chain")
    } else {
        return None;
    })
}

/// Finds the real cause behind an `error` of webpki, which stops at the first thing that it cannot
/// parse.
fn explain(
    error: Error,
    leaf: &Fields<'_>,
    path: Option<&Path>,
    name: Option<&ServerName<'_>>,
    now_ms: u64,
) -> Error {
    match path {
        None if leaf.has_weak_signature() => CertificateError::BadSignature.into(),
        None if leaf.is_home_made() || leaf.has_critical_policy() => {
            CertificateError::UnknownIssuer.into()
        }
        None => error,
        Some(path) => flaw(leaf, path, name, now_ms).unwrap_or_else(|| match leaf.is_home_made() {
            true => {
                unsupported("a certificate without subjectAltName or with CA:TRUE in this chain")
            }
            false => error,
        }),
    }
}

fn unsupported(need: &str) -> Error {
    Error::General(need.to_owned())
}
