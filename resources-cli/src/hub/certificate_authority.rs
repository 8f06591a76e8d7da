//! Manages the hub's certificate authority (CA) and the certificates that it issues.
//!
//! Each certificate has a directory with `certificate.pem`, `key.pem` and `names`, which lists its
//! hostnames and addresses. The directory's group may read the key. Renewal keeps the key, so a
//! reader never sees a certificate and a key that do not match. The module `dashboard` has the
//! second CA, which browsers trust.

mod dashboard;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, SerialNumber,
};
use resources_core::service::{Failure, now_ms};
pub(crate) use resources_service::hub_layout::CA_FILE;
use resources_service::hub_layout::{DASHBOARD_CA_FILE, ISSUED_CERTIFICATES};
use resources_service::trust::validities_ms;
use ring::digest::{SHA256, digest};
use ring::rand::{SystemRandom, generate};
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;

pub(crate) use self::dashboard::{
    DASHBOARD_CERTIFICATE, NEW_DEVICES_FAIL, TRUST_AGAIN, is_public_suffix, remedy_for_names,
};
use super::files::{cannot_read, cannot_write, lock, name, read, read_lossy, update, write};

/// The directory with the hub's CA and certificates. Other hub directories are found relative to
/// it, so tests can move them all.
pub(crate) const TLS_DIR: &str = "/etc/resources/tls";

/// The name of the broker's certificate, which every hub has.
pub(crate) const BROKER_CERTIFICATE: &str = "broker";

const CA_NAME: &str = "Resources hub";
const CA_KEY_FILE: &str = "authority-key.pem";
const CERTIFICATE_FILE: &str = "certificate.pem";
const KEY_FILE: &str = "key.pem";
const NAMES_FILE: &str = "names";
const LOCK: &str = "lock";

const DAY_MS: u64 = 24 * 3_600_000;

/// How long the CA is valid.
const CA_VALIDITY_MS: u64 = 20 * 365 * DAY_MS;

const VALIDITY_MS: u64 = 90 * DAY_MS;

/// A certificate is renewed when it expires within this time.
const RENEWAL_MARGIN_MS: u64 = 30 * DAY_MS;

/// Certificates are backdated by this much, for hosts whose clock is behind.
const BACKDATING_MS: u64 = DAY_MS;

/// The hub's CA. It holds a file lock, so that concurrent commands cannot undo each other's
/// changes.
pub(crate) struct CertificateAuthority {
    dir: PathBuf,
    /// The CA's own certificate, which clients must trust.
    pub(crate) pem: String,
    issuer: Issuer<'static, KeyPair>,
    _lock: File,
}

/// A server certificate that the hub's CA has issued, or is about to issue.
#[derive(Debug)]
pub(crate) struct Certificate {
    dir: PathBuf,
    pub(crate) names: BTreeSet<String>,
    /// When it is valid. `None` if it has not been issued yet, or if its file is damaged.
    pub(crate) validity_ms: Option<Range<u64>>,
    pem: String,
}

impl CertificateAuthority {
    /// Opens the CA in `dir`, and creates it if there is none. Blocks while another process has
    /// it open.
    ///
    /// A CA that is not valid now was made under a wrong clock. Its certificate is then signed again
    /// for a longer period, and a damaged one is signed again too. Key and name stay, so clients with
    /// the old certificate keep working.
    pub(crate) fn open(dir: &Path) -> Result<Self, Failure> {
        fs::create_dir_all(dir).map_err(|error| cannot_write(dir, &error))?;
        let lock = lock(&dir.join(LOCK))?;
        let key = key(&dir.join(CA_KEY_FILE), 0o600)?;
        let path = dir.join(CA_FILE);
        let stored = read_lossy(&path)?.filter(|pem| validity_of(pem).is_some());
        let wrong_ms = stored.as_deref().and_then(validity_of).filter(|it| !it.contains(&now_ms()));
        let params = ca_params(CA_NAME, 0, wrong_ms.clone())?;
        let pem = match stored.filter(|_| wrong_ms.is_none()) {
            Some(pem) => pem,
            None => {
                let pem = params.self_signed(&key).map_err(Failure::failed)?.pem();
                write(&path, &pem, 0o644)?;
                pem
            }
        };
        let issuer = Issuer::new(params, key);
        Ok(Self { dir: dir.to_owned(), pem, issuer, _lock: lock })
    }

    /// Loads the certificate with this name, which may not have been issued yet.
    pub(crate) fn certificate(&self, name: &str) -> Result<Certificate, Failure> {
        Certificate::open(self.dir.join(name))
    }

    /// Whether `certificate` [is due](Certificate::is_due), or lacks the current dashboard CA.
    pub(crate) fn is_due(&self, certificate: &Certificate) -> Result<bool, Failure> {
        Ok(certificate.is_due()
            || (certificate.name() == DASHBOARD_CERTIFICATE
                && !self.has_dashboard_ca(certificate)?))
    }

    /// Issues `certificate` for its present names. An existing key is kept.
    pub(crate) fn renew(&self, certificate: &mut Certificate) -> Result<(), Failure> {
        let dir = &certificate.dir;
        fs::create_dir_all(dir).map_err(|error| cannot_write(dir, &error))?;
        let is_dashboard = certificate.name() == DASHBOARD_CERTIFICATE;
        // A name in a certificate has no final dot.
        let names =
            certificate.names.iter().map(|it| it.trim_end_matches('.').to_owned()).collect();
        let names = if is_dashboard { dashboard::with_hostname(names) } else { names };
        let future_ms = certificate.validity_ms.clone().filter(|it| now_ms() < it.start);
        let mut params = params(names, VALIDITY_MS, future_ms)?;
        // This comes before the certificate's key, whose absence shows that a hub is new.
        let cross = is_dashboard.then(|| self.cross_certificates(certificate)).transpose()?;
        let key = key(&dir.join(KEY_FILE), 0o640)?;
        params.use_authority_key_identifier_extension = true;
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params.distinguished_name.push(DnType::CommonName, "Resources");
        let signed = params.signed_by(&key, &self.issuer).map_err(Failure::failed)?;
        let chain = signed.pem() + &cross.unwrap_or_default();
        write(&dir.join(CERTIFICATE_FILE), &chain, 0o644)?;
        // Write the file `names` last, so that after an interruption it lists no name that the
        // certificate lacks.
        let names: String = certificate.names.iter().map(|name| format!("{name}\n")).collect();
        write(&dir.join(NAMES_FILE), &names, 0o644)?;
        certificate.validity_ms = validity_of(&chain);
        certificate.pem = chain;
        if is_dashboard {
            self.discard_former_key()?;
        }
        self.list_issued()
    }

    /// Copies all certificates into one file, from which the observer learns when they expire. The
    /// observer has no permission to enter the certificates' own directories.
    pub(crate) fn list_issued(&self) -> Result<(), Failure> {
        let all: String = certificates(&self.dir)?.into_iter().map(|one| one.pem).collect();
        let file = self.dir.join(&*name(Path::new(ISSUED_CERTIFICATES)));
        update(&file, &all, 0o644).map(drop)
    }

    /// The SHA-256 fingerprint of the certificate that browsers trust, formatted as they show it.
    pub(crate) fn fingerprint(&self) -> Result<String, Failure> {
        let file = self.dir.join(DASHBOARD_CA_FILE);
        let certificate = CertificateDer::from_pem_file(&file)
            .map_err(|_| failure!("{} is damaged", file.display()))?;
        let hash = digest(&SHA256, &certificate);
        Ok(hash.as_ref().iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":"))
    }
}

impl Certificate {
    fn open(dir: PathBuf) -> Result<Self, Failure> {
        let names = read(&dir.join(NAMES_FILE))?.unwrap_or_default();
        let names = names.lines().map(str::trim).filter(|name| !name.is_empty());
        let pem = read_lossy(&dir.join(CERTIFICATE_FILE))?.unwrap_or_default();
        Ok(Self {
            names: names.map(str::to_owned).collect(),
            validity_ms: validity_of(&pem),
            pem,
            dir,
        })
    }

    /// The certificate's name, which is also the name of its directory.
    pub(crate) fn name(&self) -> String {
        name(&self.dir).into_owned()
    }

    /// Adds `name` for the next renewal, unless that would let the dashboard CA sign for the sites of
    /// others.
    pub(crate) fn add(&mut self, name: String) -> Result<(), Failure> {
        if self.name() == DASHBOARD_CERTIFICATE
            && !self.names.contains(&name)
            && is_public_suffix(&name)
        {
            return Err(settings_failure!(
                "the dashboard's certificate cannot have the name {name}, as its CA could then sign \
                 for public sites that end in .{name}; use the hub's full name or its IP address"
            ));
        }
        self.names.insert(name);
        Ok(())
    }

    /// Whether it needs renewal because it is missing, is not yet valid, expires soon or lacks one
    /// of its names. One that was issued for longer than usual is renewed at the usual age.
    fn is_due(&self) -> bool {
        let Range { start, end } = self.validity_ms.clone().unwrap_or_default();
        let end = end.min(start + BACKDATING_MS + VALIDITY_MS);
        !(start..end.saturating_sub(RENEWAL_MARGIN_MS)).contains(&now_ms())
            || self
                .names
                .iter()
                .any(|name| is_server_name(name) && !is_valid_for(self.pem.as_bytes(), name))
    }
}

/// Whether `name` is a valid TLS server name. `is_due` ignores invalid names. Such a name would
/// seem to be missing from the certificate even after a renewal, so the certificate would always be
/// due.
fn is_server_name(name: &str) -> bool {
    ServerName::try_from(name).is_ok()
}

/// Whether clients accept the first certificate in `pem` for this name or address.
pub(crate) fn is_valid_for(pem: &[u8], name: &str) -> bool {
    let accepted = || {
        let certificate = CertificateDer::from_pem_slice(pem).ok()?;
        let certificate = ParsedCertificate::try_from(&certificate).ok()?;
        verify_server_name(&certificate, &ServerName::try_from(name).ok()?).ok()
    };
    accepted().is_some()
}

/// The public key of the first certificate in `pem`. It identifies a CA, whose certificate may have
/// been signed again.
pub(crate) fn public_key(pem: &str) -> Option<Vec<u8>> {
    let certificate = CertificateDer::from_pem_slice(pem.as_bytes()).ok()?;
    Some(ParsedCertificate::try_from(&certificate).ok()?.subject_public_key_info().to_vec())
}

/// Whether two hubs' CA certificates show different CAs. A damaged certificate shows nothing.
pub(crate) fn is_other_authority(one: Option<&str>, other: Option<&str>) -> bool {
    let keys = [one, other].map(|pem| pem.map(public_key));
    let is_damaged = keys.contains(&Some(None));
    !is_damaged && keys[0] != keys[1]
}

/// Loads all certificates in `dir`, sorted by name.
pub(crate) fn certificates(dir: &Path) -> Result<Vec<Certificate>, Failure> {
    let unreadable = |error| cannot_read(dir, &error);
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).map_err(unreadable)? {
        let dir = entry.map_err(unreadable)?.path();
        // Skip hidden directories, which a restore leaves.
        if dir.is_dir() && !name(&dir).starts_with('.') {
            found.push(Certificate::open(dir)?);
        }
    }
    found.sort_unstable_by(|one, other| one.dir.cmp(&other.dir));
    Ok(found)
}

fn validity_of(pem: &str) -> Option<Range<u64>> {
    validities_ms(pem.as_bytes()).next()
}

/// The parameters that the CA's certificate and server certificates have in common.
///
/// `other_ms` is the validity of a predecessor that disagrees with the clock. The new certificate
/// covers that period too, because the clock may be wrong now rather than then, as on a host that
/// has just booted without a hardware clock.
fn params(
    names: Vec<String>,
    validity_ms: u64,
    other_ms: Option<Range<u64>>,
) -> Result<CertificateParams, Failure> {
    let mut params = CertificateParams::new(names)
        .map_err(|error| settings_failure!("a certificate cannot have these names: {error}"))?;
    params.distinguished_name = DistinguishedName::new();
    let usual_ms = now_ms().saturating_sub(BACKDATING_MS)..now_ms() + validity_ms;
    let other_ms = other_ms.unwrap_or_else(|| usual_ms.clone());
    let time = |ms| (UNIX_EPOCH + Duration::from_millis(ms)).into();
    params.not_before = time(usual_ms.start.min(other_ms.start));
    params.not_after = time(usual_ms.end.max(other_ms.end));
    let random = generate::<[u8; 16]>(&SystemRandom::new());
    let random = random.map_err(|_| failure!("the system provides no random numbers"))?;
    params.serial_number = Some(SerialNumber::from_slice(&random.expose()));
    Ok(params)
}

/// The parameters of a CA's certificate, below which `intermediates` more may stand.
fn ca_params(
    name: &str,
    intermediates: u8,
    other_ms: Option<Range<u64>>,
) -> Result<CertificateParams, Failure> {
    let mut params = params(Vec::new(), CA_VALIDITY_MS, other_ms)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(intermediates));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params.distinguished_name.push(DnType::CommonName, name);
    Ok(params)
}

/// Loads the private key from `path`, or generates and stores one if the file does not exist.
fn key(path: &Path, mode: u32) -> Result<KeyPair, Failure> {
    if let Some(pem) = read(path)? {
        // Discard the parser's error, which could quote the key.
        return KeyPair::from_pem(&pem)
            .map_err(|_| failure!("{} has no private key that can be read", path.display()));
    }
    let key = generate_key()?;
    write(path, &key.serialize_pem(), mode)?;
    Ok(key)
}

/// Generates a P-256 key. rcgen's default, P-384, makes each handshake several times as expensive,
/// and all hosts connect at once when the hub returns.
pub(super) fn generate_key() -> Result<KeyPair, Failure> {
    KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).map_err(Failure::failed)
}

#[cfg(test)]
mod tests;
