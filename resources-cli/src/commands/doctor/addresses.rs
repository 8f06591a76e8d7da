//! Whether the broker's certificate has the addresses by which machines reach this hub.

use std::path::Path;

use super::certificates::HUB_CERTIFICATE;
use super::finding::Findings;
use crate::hub::authority::{FOLDER, is_for};
use crate::hub::record::Record;
use crate::hub::renewal::addresses;

/// Checks that the broker's certificate includes every address of this hub. Only root on a hub can
/// read the files, so this does nothing elsewhere.
pub(super) fn check(findings: &mut Findings) {
    let Ok(pem) = std::fs::read(HUB_CERTIFICATE) else { return };
    match Record::read(Path::new(FOLDER)) {
        Ok(record) => judge(&pem, &addresses(&record), findings),
        Err(failure) => {
            findings.wrong(
                "logins",
                failure.to_string(),
                "until then no credentials can be changed",
            );
        }
    }
}

fn judge(pem: &[u8], addresses: &[String], findings: &mut Findings) {
    for address in addresses.iter().filter(|address| !is_for(pem, address)) {
        findings.warning(
            "certificate",
            format!("the hub's certificate lacks {address}, so hosts that use this address cannot connect"),
            &format!("run `resources certificate add {address}`"),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_that_the_certificate_lacks_is_named() {
        let [name, old, new] = ["hub.example.com", "192.0.2.1", "192.0.2.9"].map(str::to_owned);
        let made = rcgen::generate_simple_self_signed([name.clone(), old]).unwrap();
        let mut findings = Findings::default();
        judge(made.cert.pem().as_bytes(), &[name, new], &mut findings);
        let [finding] = findings.all() else { panic!("{findings:?}") };
        assert!(finding.text.contains("lacks 192.0.2.9"), "{finding:?}");
    }
}
