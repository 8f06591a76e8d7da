//! Manages the *dashboard CA*, which browsers are asked to trust. Its name constraints let it vouch
//! only for the names and addresses of the dashboard's certificate.
//!
//! It signs no server certificate itself, but a cross-certificate for the hub's CA, which the
//! dashboard sends after its own. So one chain serves both the browsers, and the trackers and programs
//! that trust the hub's CA.
//!
//! Java and Android ignore the constraints of a trusted certificate, but apply those of a
//! cross-certificate. So the CA's key signs once and is never stored, and other names need another CA.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};

use rcgen::{
    CertificateParams, CidrSubnet, ExtendedKeyUsagePurpose, GeneralSubtree, Issuer, KeyPair,
    NameConstraints, PublicKeyData, SignatureAlgorithm, date_time_ymd,
};
use resources_core::service::{Failure, now_ms};
use resources_service::hub_layout::{DASHBOARD_CA_FILE, EARLIER_CA_MARKER, FORMER_CA_KEY_FILE};
use resources_service::trust::validities_ms;
use ring::digest::{SHA256, digest};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

use super::{
    CA_NAME, Certificate, CertificateAuthority, KEY_FILE, NAMES_FILE, RENEWAL_MARGIN_MS, ca_params,
    generate_key, public_key,
};
use crate::hub::backup::contents::REPLACED_SUFFIX;
use crate::hub::files::{delete, name, read_lossy, update};

/// The name of the dashboard's certificate.
pub(crate) const DASHBOARD_CERTIFICATE: &str = "page";

/// The cross-certificates, followed by the dashboard CA's own certificate. None of them can be signed
/// again, so they are stored in one atomic write.
const CHAIN_FILE: &str = "dashboard-chain.pem";

/// The hostname of a dashboard that has only addresses. It is reserved, and never resolves.
const NO_HOSTNAME: &str = "invalid";

const PEM_BEGIN: &str = "-----BEGIN";

/// What the operator must know when the dashboard CA has been replaced.
pub(crate) const TRUST_AGAIN: &str = "Devices must trust a new CA certificate, also for the hub's \
    former names. Remove \"Resources dashboard\" from them, and download the new one on the sign-in \
    page.";

/// What happens while there is a [`remedy_for_names`].
pub(crate) const NEW_DEVICES_FAIL: &str = "devices that trust the CA from the sign-in page refuse \
    the dashboard, as one of its names is a suffix of public sites";

/// The dashboard CA of version 0.6.0. Its key is in old backups, so new devices must not trust it. It
/// becomes an intermediate CA, which keeps the devices that do trust it working. A second
/// cross-certificate beside its own would not: OpenSSL and GnuTLS try only the first.
struct FormerCa {
    name: String,
    /// A point on the curve P-256.
    public_key: Vec<u8>,
    /// Its cross-certificate for the hub's CA.
    cross: String,
    /// Another one, which ends the chain. GnuTLS looks for a trusted CA only among the subject and the
    /// issuer of the last certificate, unless the chain has led to one before. It skips exact copies.
    last: String,
}

impl PublicKeyData for FormerCa {
    fn der_bytes(&self) -> &[u8] {
        &self.public_key
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        &rcgen::PKCS_ECDSA_P256_SHA256
    }
}

impl CertificateAuthority {
    /// Whether the dashboard's `certificate` and the stored files are those of one dashboard CA that
    /// fits its names.
    pub(super) fn has_dashboard_ca(&self, certificate: &Certificate) -> Result<bool, Failure> {
        let Some(chain) = self.current_chain(&self.dir, certificate)? else { return Ok(false) };
        let (cross, root) = split_last(&chain);
        Ok(certificate.pem.ends_with(cross)
            && read_lossy(&self.dir.join(DASHBOARD_CA_FILE))?.as_deref() == Some(root))
    }

    /// Provides a dashboard CA that fits the dashboard's `certificate`, and returns the
    /// cross-certificates that lead to it.
    pub(super) fn cross_certificates(&self, certificate: &Certificate) -> Result<String, Failure> {
        let chain = self.store_chain(certificate)?;
        let (cross, root) = split_last(&chain);
        update(&self.dir.join(DASHBOARD_CA_FILE), root, 0o644)?;
        Ok(cross.to_owned())
    }

    /// Signs all that needs the key that version 0.6.0 stored, so that a backup can leave it out
    /// before the hub has changed over. That version may still be running, so its files stay.
    pub(crate) fn prepare_backup(dir: &Path) -> Result<(), Failure> {
        if dir.join(FORMER_CA_KEY_FILE).exists() {
            let authority = Self::open(dir)?;
            authority.store_chain(&authority.certificate(DASHBOARD_CERTIFICATE)?)?;
        }
        Ok(())
    }

    /// Makes [`CHAIN_FILE`] fit the dashboard's `certificate`, and returns its content.
    fn store_chain(&self, certificate: &Certificate) -> Result<String, Failure> {
        let is_upgrade = self.dir.join(FORMER_CA_KEY_FILE).exists()
            || (certificate.dir.join(KEY_FILE).exists() && !self.dir.join(CHAIN_FILE).exists());
        if is_upgrade {
            update(&self.dir.join(EARLIER_CA_MARKER), "", 0o644)?;
        }
        // After the restore of a backup from before the upgrade, the replaced files have the CA that
        // devices have changed to since.
        let stored =
            self.present_and_replaced_dirs().map(|dir| self.current_chain(&dir, certificate));
        let chain = stored.into_iter().find_map(Result::transpose);
        let chain = chain.unwrap_or_else(|| self.new_chain(certificate))?;
        update(&self.dir.join(CHAIN_FILE), &chain, 0o644)?;
        Ok(chain)
    }

    /// Deletes the key that version 0.6.0 stored. Renew the dashboard's certificate first.
    pub(crate) fn discard_former_key(&self) -> Result<(), Failure> {
        let dirs = self.present_and_replaced_dirs();
        dirs.iter().try_for_each(|dir| delete(&dir.join(FORMER_CA_KEY_FILE)))
    }

    /// The CA's directory, and where a restore has moved its previous files: with Compose, and in the
    /// other layouts.
    fn present_and_replaced_dirs(&self) -> [PathBuf; 3] {
        let beside = self.dir.with_file_name(REPLACED_SUFFIX).join(&*name(&self.dir));
        [self.dir.clone(), self.dir.join(REPLACED_SUFFIX), beside]
    }

    /// The chain in `dir`, if it is undamaged and vouches for this CA and for `certificate`'s names.
    fn current_chain(
        &self,
        dir: &Path,
        certificate: &Certificate,
    ) -> Result<Option<String>, Failure> {
        Ok(read_lossy(&dir.join(CHAIN_FILE))?.filter(|chain| {
            let (_, root) = split_last(chain);
            let lasting = validities_ms(chain.as_bytes());
            let lasting = lasting.filter(|it| now_ms() + RENEWAL_MARGIN_MS < it.end).count();
            lasting == chain.matches(PEM_BEGIN).count().max(2)
                && public_key(root).is_some_and(|key| {
                    is_named_in(root, &self.dashboard_ca_name(&key, certificate))
                })
        }))
    }

    fn dashboard_ca_name(&self, public_key: &[u8], certificate: &Certificate) -> String {
        let keys = [public_key, &self.issuer.key().subject_public_key_info()].concat();
        ca_name(&keys, &certificate.names)
    }

    /// Creates a dashboard CA, and returns the content of [`CHAIN_FILE`].
    fn new_chain(&self, certificate: &Certificate) -> Result<String, Failure> {
        // An earlier version may have given the certificate a public suffix. It keeps that name for
        // the hosts and devices that use it.
        let permitted = certificate.names.iter().filter(|name| !is_public_suffix(name));
        let (constraints, parents) = constraints(&permitted.cloned().collect());
        let previous = read_lossy(&self.dir.join(DASHBOARD_CA_FILE))?;
        let former = self.former_ca(previous.as_deref().unwrap_or_default(), certificate)?;
        let key = generate_key()?;
        let name = self.dashboard_ca_name(&key.subject_public_key_info(), certificate);
        let own = constrained_params(&name, 1 + u8::from(former.is_some()), &constraints)?;
        let root = own.self_signed(&key).map_err(Failure::failed)?.pem();
        let issuer = Issuer::new(own, key);
        let cross = match &former {
            Some(former) => {
                let link = cross_sign(&former.name, 1, former, &constraints, &issuer)?;
                format!("{}{link}{}", former.cross, former.last)
            }
            None => cross_sign(CA_NAME, 0, self.issuer.key(), &constraints, &issuer)?,
        };
        if previous.is_some() && former.is_none() {
            tracing::warn!("{TRUST_AGAIN}");
        }
        if let Some(remedy) = remedy_for_names(&self.dir) {
            tracing::warn!("{NEW_DEVICES_FAIL}; {remedy}");
        }
        for name in parents {
            tracing::warn!(
                "the CA for browsers can sign for names below {name}; to avoid that, remove that \
                 name from {}, and run `resources certificate renew`",
                certificate.dir.join(NAMES_FILE).display()
            );
        }
        Ok(cross + &root)
    }

    /// The CA of the certificate `root`, if version 0.6.0 made it for `certificate`'s present names,
    /// and its key is still there.
    fn former_ca(
        &self,
        root: &str,
        certificate: &Certificate,
    ) -> Result<Option<FormerCa>, Failure> {
        let key = read_lossy(&self.dir.join(FORMER_CA_KEY_FILE))?;
        let Some(key) = key.and_then(|pem| KeyPair::from_pem(&pem).ok()) else { return Ok(None) };
        let public_key = key.public_key_raw().to_vec();
        let name = ca_name(&public_key, &certificate.names);
        if !is_named_in(root, &name) {
            return Ok(None);
        }
        // Its cross-certificate has constraints that Java cannot evaluate, so sign others.
        let issuer = Issuer::new(ca_params(&name, 1, None)?, key);
        let (constraints, _) = constraints(&certificate.names);
        let sign = || cross_sign(CA_NAME, 0, self.issuer.key(), &constraints, &issuer);
        Ok(Some(FormerCa { cross: sign()?, last: sign()?, name, public_key }))
    }
}

/// The name of a dashboard CA. It ends with a hash, so that a certificate shows whether it is current,
/// and devices tell it from earlier ones.
fn ca_name(keys: &[u8], names: &BTreeSet<String>) -> String {
    let names: String = names.iter().flat_map(|name| [name, "\n"]).collect();
    let hash = digest(&SHA256, &[keys, names.as_bytes()].concat());
    let id = hash.as_ref()[..4].iter().fold(0_u32, |id, byte| id << 8 | u32::from(*byte));
    format!("Resources dashboard {id:08X}")
}

/// Whether the first certificate in `pem` has `name` as its subject or issuer.
fn is_named_in(pem: &str, name: &str) -> bool {
    CertificateDer::from_pem_slice(pem.as_bytes())
        .is_ok_and(|der| der.windows(name.len()).any(|it| it == name.as_bytes()))
}

/// Splits `pem` before its last certificate.
fn split_last(pem: &str) -> (&str, &str) {
    pem.split_at(pem.rfind(PEM_BEGIN).unwrap_or(0))
}

fn cross_sign(
    name: &str,
    intermediates: u8,
    key: &impl PublicKeyData,
    constraints: &NameConstraints,
    issuer: &Issuer<'_, KeyPair>,
) -> Result<String, Failure> {
    let mut params = constrained_params(name, intermediates, constraints)?;
    params.use_authority_key_identifier_extension = true;
    Ok(params.signed_by(key, issuer).map_err(Failure::failed)?.pem())
}

fn constrained_params(
    name: &str,
    intermediates: u8,
    constraints: &NameConstraints,
) -> Result<CertificateParams, Failure> {
    let mut params = ca_params(name, intermediates, None)?;
    // No key remains to sign it again, so neither age nor a wrong clock may make it invalid.
    (params.not_before, params.not_after) = (date_time_ymd(1975, 1, 1), date_time_ymd(4096, 1, 1));
    params.name_constraints = Some(constraints.clone());
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    Ok(params)
}

/// The names in the dashboard's certificate. Without a hostname, GnuTLS and Java would check its
/// common name against the constraints.
pub(super) fn with_hostname(mut names: Vec<String>) -> Vec<String> {
    if names.iter().all(|name| name.parse::<IpAddr>().is_ok()) {
        names.push(NO_HOSTNAME.to_owned());
    }
    names
}

/// Whether anybody can register domains below `name`, as below `dev` or `co.uk`. Java 11 cannot be
/// told to permit a name without those below it, so the dashboard must not get such a name.
pub(crate) fn is_public_suffix(name: &str) -> bool {
    let name = name.trim_matches('.').to_ascii_lowercase();
    psl::suffix(format!("x.{name}").as_bytes()).is_some_and(|suffix| {
        suffix.typ() == Some(psl::Type::Icann) && suffix.as_bytes().len() >= name.len()
    })
}

/// Says how to replace the dashboard's names that are public suffixes, if it has any.
pub(crate) fn remedy_for_names(tls_dir: &Path) -> Option<String> {
    let certificate = Certificate::open(tls_dir.join(DASHBOARD_CERTIFICATE)).ok()?;
    let names: Vec<_> = certificate.names.into_iter().filter(|it| is_public_suffix(it)).collect();
    (!names.is_empty()).then(|| {
        format!(
            "replace {} with the hub's full name or IP address, wherever you set the hub's address \
             and in {}; then run `resources certificate renew`, and trust its new CA on all devices",
            names.join(" and "),
            certificate.dir.join(NAMES_FILE).display()
        )
    })
}

/// Permits exactly `names`. Constraints restrict only the types of names that they mention, and a
/// permitted hostname includes all below it. Also returns the names for which that cannot be prevented.
fn constraints(names: &BTreeSet<String>) -> (NameConstraints, Vec<String>) {
    let mut hosts = with_hostname(names.iter().map(|it| it.trim_end_matches('.').into()).collect());
    let mut addresses: Vec<IpAddr> = hosts.iter().filter_map(|name| name.parse().ok()).collect();
    hosts.retain(|name| name.parse::<IpAddr>().is_err());
    let is_parent = |it: &String| hosts.iter().any(|name| name.ends_with(&format!(".{it}")));
    let (parents, others): (Vec<_>, Vec<_>) = hosts.iter().cloned().partition(is_parent);
    // GnuTLS admits every address of a family that is not mentioned, and Java throws if a whole family
    // is excluded. So permit an address that no server has. It is not 0.0.0.0, which Java takes for a
    // prefix of the IPv4-mapped addresses.
    for unusable in [IpAddr::from(Ipv4Addr::BROADCAST), Ipv6Addr::UNSPECIFIED.into()] {
        if !addresses.iter().any(|it| it.is_ipv4() == unusable.is_ipv4()) {
            addresses.push(unusable);
        }
    }
    let single = |it: IpAddr| CidrSubnet::from_addr_prefix(it, if it.is_ipv4() { 32 } else { 128 });
    let addresses = addresses.into_iter().map(single).map(GeneralSubtree::IpAddress);
    let below = others.iter().map(|name| format!(".{name}"));
    let constraints = NameConstraints {
        excluded_subtrees: below.map(GeneralSubtree::DnsName).collect(),
        permitted_subtrees: hosts
            .into_iter()
            .map(GeneralSubtree::DnsName)
            .chain(addresses)
            .collect(),
    };
    (constraints, parents)
}

#[cfg(test)]
mod tests;
