//! Manages the *dashboard CA*, which browsers are asked to trust. Its name constraints let it vouch
//! only for the names and addresses of the dashboard's certificate.
//!
//! It signs no server certificate itself, but a cross-certificate for the hub's CA, which the
//! dashboard sends after its own. So one chain serves both the browsers, and the trackers and programs
//! that trust the hub's CA.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use rcgen::{
    CertificateParams, CidrSubnet, ExtendedKeyUsagePurpose, GeneralSubtree, Issuer, KeyPair,
    NameConstraints,
};
use resources_core::service::{Failure, now_ms};
use resources_service::hub_layout::DASHBOARD_CA_FILE;
use ring::digest::{SHA256, digest};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

use super::{
    CA_NAME, Certificate, CertificateAuthority, KEY_FILE, NAMES_FILE, ca_params, key, validity_of,
};
use crate::hub::files::{read_lossy, write};

/// The name of the dashboard's certificate.
pub(crate) const DASHBOARD_CERTIFICATE: &str = "page";

const CA_KEY_FILE: &str = "dashboard-authority-key.pem";

/// What the operator must know when the dashboard CA has been replaced.
pub(crate) const TRUST_AGAIN: &str = "Devices must trust a new CA certificate, also for the hub's \
    former names. Remove \"Resources dashboard\" from them, and download the new one on the sign-in \
    page.";

/// The dashboard CA for one set of names.
pub(super) struct DashboardCa {
    key: KeyPair,
    /// Ends with a hash of the key and the names, so that a certificate shows whether it is current,
    /// and devices tell it from earlier ones.
    name: String,
    constraints: NameConstraints,
    /// The names that have another of the names below them.
    parents: Vec<String>,
    /// The stored certificate, of any names.
    stored: Option<String>,
}

impl CertificateAuthority {
    /// Gives a hub without one a dashboard CA, from the next renewal of the dashboard's certificate.
    pub(crate) fn create_dashboard_ca(&self) -> Result<(), Failure> {
        key(&self.dir.join(CA_KEY_FILE), 0o600).map(drop)
    }

    /// The CA that vouches for `certificate`. `None` unless that is the dashboard's, and for a hub
    /// whose dashboard had its certificate before there were such CAs: devices trust the hub's CA.
    pub(super) fn dashboard_ca(
        &self,
        certificate: &Certificate,
    ) -> Result<Option<DashboardCa>, Failure> {
        let (key_file, stored) =
            (self.dir.join(CA_KEY_FILE), read_lossy(&self.dir.join(DASHBOARD_CA_FILE))?);
        let is_older =
            certificate.dir.join(KEY_FILE).exists() && !key_file.exists() && stored.is_none();
        if certificate.name() != DASHBOARD_CERTIFICATE || is_older {
            return Ok(None);
        }
        let key = key(&key_file, 0o600)?;
        let names: String = certificate.names.iter().flat_map(|name| [name, "\n"]).collect();
        let hash = digest(&SHA256, &[key.public_key_raw(), names.as_bytes()].concat());
        let id = hash.as_ref()[..4].iter().fold(0_u32, |id, byte| id << 8 | u32::from(*byte));
        let name = format!("Resources dashboard {id:08X}");
        let (constraints, parents) = constraints(&certificate.names);
        Ok(Some(DashboardCa { key, name, constraints, parents, stored }))
    }

    /// Stores the certificate of `ca` unless it is current, and returns the cross-certificate.
    pub(super) fn cross_certificate(&self, ca: &DashboardCa) -> Result<String, Failure> {
        let wrong_ms =
            ca.stored.as_deref().and_then(validity_of).filter(|it| !it.contains(&now_ms()));
        let own = ca.restrict(ca_params(&ca.name, 1, wrong_ms)?);
        let pem = match ca.stored.clone().filter(|_| ca.is_stored()) {
            Some(pem) => pem,
            None => {
                let pem = own.self_signed(&ca.key).map_err(Failure::failed)?.pem();
                write(&self.dir.join(DASHBOARD_CA_FILE), &pem, 0o644)?;
                if ca.stored.is_some() {
                    tracing::warn!("{TRUST_AGAIN}");
                }
                for name in &ca.parents {
                    tracing::warn!(
                        "the CA for browsers can sign for all names below {name}, as the hub has one \
                         of them; to avoid that, remove either name from {}, and run `resources \
                         certificate renew`",
                        self.dir.join(DASHBOARD_CERTIFICATE).join(NAMES_FILE).display()
                    );
                }
                pem
            }
        };
        // The constraints are repeated for clients that ignore those of a trusted certificate.
        let mut cross = ca.restrict(ca_params(CA_NAME, 0, validity_of(&pem))?);
        cross.use_authority_key_identifier_extension = true;
        let signed = cross.signed_by(self.issuer.key(), &Issuer::from_params(&own, &ca.key));
        Ok(signed.map_err(Failure::failed)?.pem())
    }
}

impl DashboardCa {
    /// Whether both the stored certificate and the dashboard's `chain` are those of this CA.
    pub(super) fn is_current(&self, chain: &str) -> bool {
        self.is_stored() && self.is_named_in(chain)
    }

    fn is_stored(&self) -> bool {
        self.stored.as_deref().is_some_and(|pem| {
            self.is_named_in(pem) && validity_of(pem).is_some_and(|it| it.contains(&now_ms()))
        })
    }

    fn is_named_in(&self, pem: &str) -> bool {
        let mut all = CertificateDer::pem_slice_iter(pem.as_bytes()).flatten();
        all.any(|der| der.windows(self.name.len()).any(|it| it == self.name.as_bytes()))
    }

    fn restrict(&self, mut params: CertificateParams) -> CertificateParams {
        params.name_constraints = Some(self.constraints.clone());
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params
    }
}

/// Permits exactly `names`. Constraints restrict only the types of names that they mention, and a
/// permitted hostname includes all below it, which for a hub called `dev` is a whole top-level domain.
/// Also returns the names for which that cannot be prevented.
fn constraints(names: &BTreeSet<String>) -> (NameConstraints, Vec<String>) {
    let addresses: Vec<IpAddr> = names.iter().filter_map(|name| name.parse().ok()).collect();
    let hosts = names.iter().filter(|name| name.parse::<IpAddr>().is_err());
    let mut hosts: Vec<_> = hosts.map(|name| name.trim_end_matches('.').to_owned()).collect();
    if hosts.is_empty() {
        hosts.push("invalid".to_owned());
    }
    let is_parent = |it: &String| hosts.iter().any(|name| name.ends_with(&format!(".{it}")));
    let (parents, others): (Vec<_>, Vec<_>) = hosts.iter().cloned().partition(is_parent);
    let below = others.iter().map(|name| format!(".{name}"));
    let subnet =
        |address, prefix| GeneralSubtree::IpAddress(CidrSubnet::from_addr_prefix(address, prefix));
    let families: [IpAddr; 2] = [Ipv4Addr::UNSPECIFIED.into(), Ipv6Addr::UNSPECIFIED.into()];
    let unused = families
        .into_iter()
        .filter(|all| !addresses.iter().any(|it| it.is_ipv4() == all.is_ipv4()));
    let own = addresses.iter().map(|it| subnet(*it, if it.is_ipv4() { 32 } else { 128 }));
    let constraints = NameConstraints {
        excluded_subtrees: below
            .map(GeneralSubtree::DnsName)
            .chain(unused.map(|all| subnet(all, 0)))
            .collect(),
        permitted_subtrees: hosts.iter().cloned().map(GeneralSubtree::DnsName).chain(own).collect(),
    };
    (constraints, parents)
}

#[cfg(test)]
mod tests;
