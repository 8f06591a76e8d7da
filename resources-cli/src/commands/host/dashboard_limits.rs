//! Restricts requests from the dashboard. Root in a terminal is not subject to these checks.

use std::path::Path;

use resources_core::service::Failure;

use crate::hub::certificate_authority::{BROKER_CERTIFICATE, CertificateAuthority};
use crate::hub::{address, closure};

/// The dashboard cannot add a name to the broker's certificate once the certificate has this many
/// names.
const MAX_CERTIFICATE_NAMES: usize = 64;

/// Fails while the hub is closed, which means that it refuses all hosts because it is being moved
/// to another server. A change at that time would be missing from the final backup.
pub(super) fn check_open(tls_dir: &Path) -> Result<(), Failure> {
    if !closure::is_closed(tls_dir) {
        return Ok(());
    }
    Err(failure!(
        "this hub is closed for a move; use the new hub, or open this one with `resources hub prepare`",
    ))
}

/// Checks that the broker's certificate already includes `name`, or that the dashboard may add it.
pub(super) fn check_hub_name(tls_dir: &Path, name: &str) -> Result<(), Failure> {
    let names = CertificateAuthority::open(tls_dir)?.certificate(BROKER_CERTIFICATE)?.names;
    if names.contains(name) {
        return Ok(());
    }
    if address::strict(name).is_none() {
        return Err(failure!(
            "{name} is not a valid name or address for the hub; use one such as hub.example.com"
        ));
    }
    if names.len() < MAX_CERTIFICATE_NAMES {
        return Ok(());
    }
    Err(failure!(
        "the broker's certificate has {} names, and {name} is not among them; use one of them, or add \
         it on the hub with `resources certificate`",
        names.len()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_certificate_takes_only_the_names_that_it_has() {
        let dir = tempfile::tempdir().unwrap();
        let tls_dir = dir.path().join("tls");
        assert!(check_hub_name(&tls_dir, "new").is_ok());
        assert!(check_hub_name(&tls_dir, "10.1").is_err());
        let authority = CertificateAuthority::open(&tls_dir).unwrap();
        let mut certificate = authority.certificate(BROKER_CERTIFICATE).unwrap();
        certificate.names.extend((0..MAX_CERTIFICATE_NAMES).map(|index| format!("hub-{index}")));
        authority.renew(&mut certificate).unwrap();
        drop(authority);
        assert!(check_hub_name(&tls_dir, "hub-7").is_ok());
        assert!(check_hub_name(&tls_dir, "new").is_err());
    }
}
