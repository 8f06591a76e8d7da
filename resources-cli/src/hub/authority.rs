//! The authority of the hub, and the certificates that it signs.
//!
//! Each certificate has a folder with `certificate.pem`, `key.pem` and `names`, the names and addresses
//! it is for. The group of that folder may read the key. A renewed certificate keeps its key, so that
//! one file changes and no reader ever sees a pair that does not fit.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, SerialNumber,
};
use resources_core::bus::inspect::certificate_ends_ms;
use resources_core::service::{Failure, now_ms};
use resources_service::hub_kind::ISSUED_CERTIFICATES;
use ring::digest::{SHA256, digest};
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;

use super::files::{cannot_read, cannot_write, lock, name, read, update, write};

/// Where the hub has them.
pub(crate) const FOLDER: &str = "/etc/resources/tls";

/// The broker's certificate, which every hub has.
pub(crate) const BROKER: &str = "broker";

pub(crate) const AUTHORITY: &str = "authority.pem";
const AUTHORITY_KEY: &str = "authority-key.pem";
const CERTIFICATE: &str = "certificate.pem";
const KEY: &str = "key.pem";
const NAMES: &str = "names";
const LOCK: &str = "lock";

const DAY: Duration = Duration::from_secs(24 * 3_600);

/// Trackers would have to be added again after that.
const AUTHORITY_LENGTH: Duration = DAY.saturating_mul(20 * 365);

const LENGTH: Duration = DAY.saturating_mul(90);

/// A certificate is renewed when less than this is left.
const RENEWED_BEFORE: Duration = DAY.saturating_mul(30);

/// Valid since then, for machines whose clock is behind.
const BEGUN_BEFORE: Duration = DAY;

/// One process at a time has it open, so that none undoes the changes of another.
pub(crate) struct Authority {
    folder: PathBuf,
    /// For those who are to trust its certificates.
    pub(crate) pem: String,
    issuer: Issuer<'static, KeyPair>,
    _lock: File,
}

/// A certificate of the hub.
#[derive(Debug)]
pub(crate) struct Certificate {
    folder: PathBuf,
    pub(crate) names: BTreeSet<String>,
    /// When it ends; `None` before it is made, or when its file is damaged.
    pub(crate) ends_ms: Option<u64>,
    pem: String,
}

impl Authority {
    /// Opens the authority in `folder`, and makes it when there is none. Waits while another process has
    /// it open.
    pub(crate) fn open(folder: &Path) -> Result<Self, Failure> {
        let mut params = params(Vec::new(), AUTHORITY_LENGTH)?;
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params.distinguished_name.push(DnType::CommonName, "Resources hub");
        fs::create_dir_all(folder).map_err(|error| cannot_write(folder, &error))?;
        let lock = lock(&folder.join(LOCK))?;
        let key = key(&folder.join(AUTHORITY_KEY), 0o600)?;
        let path = folder.join(AUTHORITY);
        let pem = match read(&path)? {
            Some(pem) => pem,
            None => {
                let pem = params.self_signed(&key).map_err(Failure::failed)?.pem();
                write(&path, &pem, 0o644)?;
                pem
            }
        };
        let issuer = Issuer::new(params, key);
        Ok(Self { folder: folder.to_owned(), pem, issuer, _lock: lock })
    }

    /// The certificate of this name, which may not be made yet.
    pub(crate) fn certificate(&self, name: &str) -> Result<Certificate, Failure> {
        Certificate::open(self.folder.join(name))
    }

    /// Makes a new certificate for the same key.
    pub(crate) fn renew(&self, certificate: &mut Certificate) -> Result<(), Failure> {
        let folder = &certificate.folder;
        fs::create_dir_all(folder).map_err(|error| cannot_write(folder, &error))?;
        let key = key(&folder.join(KEY), 0o640)?;
        let mut params = params(certificate.names.iter().cloned().collect(), LENGTH)?;
        params.use_authority_key_identifier_extension = true;
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params.distinguished_name.push(DnType::CommonName, "Resources");
        let signed = params.signed_by(&key, &self.issuer).map_err(Failure::failed)?;
        write(&folder.join(CERTIFICATE), &signed.pem(), 0o644)?;
        // Last: a name that is there counts as one of the certificate.
        let names: String = certificate.names.iter().map(|name| format!("{name}\n")).collect();
        write(&folder.join(NAMES), &names, 0o644)?;
        certificate.ends_ms = certificate_ends_ms(signed.pem().as_bytes()).first().copied();
        certificate.pem = signed.pem();
        self.list_issued()
    }

    /// Copies all certificates into one file for the observer, which cannot enter their directories.
    pub(crate) fn list_issued(&self) -> Result<(), Failure> {
        let all: String = certificates(&self.folder)?.into_iter().map(|one| one.pem).collect();
        let file = self.folder.join(&*name(Path::new(ISSUED_CERTIFICATES)));
        update(&file, &all, 0o644).map(drop)
    }

    /// The SHA-256 of its certificate, as browsers show it.
    pub(crate) fn fingerprint(&self) -> Result<String, Failure> {
        let certificate = CertificateDer::from_pem_slice(self.pem.as_bytes()).map_err(|_| {
            Failure::failed(format_args!("{} is damaged", self.folder.join(AUTHORITY).display()))
        })?;
        let hash = digest(&SHA256, &certificate);
        Ok(hash.as_ref().iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":"))
    }
}

impl Certificate {
    fn open(folder: PathBuf) -> Result<Self, Failure> {
        let names = read(&folder.join(NAMES))?.unwrap_or_default();
        let names = names.lines().map(str::trim).filter(|name| !name.is_empty());
        let pem = read(&folder.join(CERTIFICATE))?.unwrap_or_default();
        Ok(Self {
            names: names.map(str::to_owned).collect(),
            ends_ms: certificate_ends_ms(pem.as_bytes()).first().copied(),
            pem,
            folder,
        })
    }

    /// The name of its folder.
    pub(crate) fn name(&self) -> String {
        name(&self.folder).into_owned()
    }

    /// Whether it is missing, ends soon, or lacks one of its names.
    pub(crate) fn is_due(&self) -> bool {
        let left_ms = self.ends_ms.unwrap_or_default().saturating_sub(now_ms());
        Duration::from_millis(left_ms) < RENEWED_BEFORE
            || self.names.iter().any(|name| is_server(name) && !is_for(self.pem.as_bytes(), name))
    }
}

/// Whether a client could ask for `name` at all. Others would be missing after each renewal.
fn is_server(name: &str) -> bool {
    ServerName::try_from(name).is_ok()
}

/// Whether clients accept the first certificate in `pem` for this name or address.
pub(crate) fn is_for(pem: &[u8], name: &str) -> bool {
    let accepted = || {
        let certificate = CertificateDer::from_pem_slice(pem).ok()?;
        let certificate = ParsedCertificate::try_from(&certificate).ok()?;
        verify_server_name(&certificate, &ServerName::try_from(name).ok()?).ok()
    };
    accepted().is_some()
}

/// The certificates in `folder`, in the order of their names.
pub(crate) fn certificates(folder: &Path) -> Result<Vec<Certificate>, Failure> {
    let unreadable = |error| cannot_read(folder, &error);
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).map_err(unreadable)? {
        let folder = entry.map_err(unreadable)?.path();
        // A restore leaves a hidden folder.
        if folder.is_dir() && !name(&folder).starts_with('.') {
            found.push(Certificate::open(folder)?);
        }
    }
    found.sort_unstable_by(|one, other| one.folder.cmp(&other.folder));
    Ok(found)
}

/// What both kinds of certificates have.
fn params(names: Vec<String>, length: Duration) -> Result<CertificateParams, Failure> {
    let mut params = CertificateParams::new(names).map_err(|error| {
        Failure::settings(format_args!("a certificate cannot have these names: {error}"))
    })?;
    params.distinguished_name = DistinguishedName::new();
    let now = SystemTime::now();
    params.not_before = (now - BEGUN_BEFORE).into();
    params.not_after = (now + length).into();
    params.serial_number = Some(SerialNumber::from(now_ms()));
    Ok(params)
}

/// The key in the file `path`, which is made when it does not exist.
fn key(path: &Path, mode: u32) -> Result<KeyPair, Failure> {
    if let Some(pem) = read(path)? {
        // The error could quote the key.
        return KeyPair::from_pem(&pem).map_err(|_| {
            Failure::failed(format_args!("{} has no private key that can be read", path.display()))
        });
    }
    let key = KeyPair::generate().map_err(Failure::failed)?;
    write(path, &key.serialize_pem(), mode)?;
    Ok(key)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    fn mode(path: PathBuf) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    #[test]
    fn a_renewed_certificate_keeps_its_key_and_its_authority() {
        let folder = tempfile::tempdir().unwrap();
        let files = |name: &str| fs::read_to_string(folder.path().join(BROKER).join(name)).unwrap();
        let (pem, names) = {
            let authority = Authority::open(folder.path()).unwrap();
            let mut broker = authority.certificate(BROKER).unwrap();
            assert!(broker.is_due());
            broker.names.extend(["hub.example.com".to_owned(), "192.0.2.1".to_owned()]);
            authority.renew(&mut broker).unwrap();
            assert!(!broker.is_due());
            (authority.pem, broker.names)
        };
        let before = [files(KEY), files(CERTIFICATE)];

        let again = Authority::open(folder.path()).unwrap();
        assert_eq!(again.pem, pem);
        let [mut found] = <[_; 1]>::try_from(certificates(folder.path()).unwrap()).unwrap();
        assert_eq!((found.name(), &found.names), (BROKER.to_owned(), &names));
        again.renew(&mut found).unwrap();
        assert_eq!(files(KEY), before[0]);
        assert_ne!(files(CERTIFICATE), before[1]);

        assert_eq!(mode(folder.path().join(AUTHORITY_KEY)), 0o600);
        assert_eq!(mode(folder.path().join(BROKER).join(KEY)), 0o640);
    }

    #[test]
    fn names_that_are_added_at_the_same_time_are_all_stored() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path();
        let added = ["a", "b", "c", "d", "e", "f"];
        std::thread::scope(|scope| {
            for name in added {
                scope.spawn(move || {
                    let authority = Authority::open(path).unwrap();
                    let mut broker = authority.certificate(BROKER).unwrap();
                    broker.names.insert(name.to_owned());
                    authority.renew(&mut broker).unwrap();
                });
            }
        });
        assert!(certificates(path).unwrap()[0].names.iter().eq(&added));
    }

    #[test]
    fn a_name_is_stored_only_with_its_certificate() {
        let folder = tempfile::tempdir().unwrap();
        let authority = Authority::open(folder.path()).unwrap();
        let mut broker = authority.certificate(BROKER).unwrap();
        broker.names.insert("hub".to_owned());
        // In place of the file that would become the certificate.
        fs::create_dir_all(folder.path().join(BROKER).join(".next-certificate.pem.tmp")).unwrap();
        assert!(authority.renew(&mut broker).is_err());
        assert!(authority.certificate(BROKER).unwrap().names.is_empty());
    }

    #[test]
    fn a_damaged_key_is_named_and_not_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(AUTHORITY_KEY);
        fs::write(&path, "secret").unwrap();
        let error = Authority::open(folder.path()).err().unwrap().to_string();
        assert!(error.contains(AUTHORITY_KEY) && !error.contains("secret"), "{error}");
        assert_eq!(fs::read_to_string(path).unwrap(), "secret");
    }
}
