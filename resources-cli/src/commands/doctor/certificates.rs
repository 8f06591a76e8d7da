//! Checks when certificates are valid and whether the hub's certificate includes all of the hub's
//! addresses, and explains TLS errors.

use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BusConfig, Protocol};
use resources_service::hub_layout::{DASHBOARD_CA_FILE, EARLIER_CA_MARKER, RENEWAL_OVERDUE};
use resources_service::trust::{validities_ms, validity_ms};

use super::findings::{Findings, format_duration};
#[cfg(unix)]
use crate::hub::certificate_authority::{
    NEW_DEVICES_FAIL, TLS_DIR, is_valid_for, remedy_for_names,
};
#[cfg(unix)]
use crate::hub::record::Record;
#[cfg(unix)]
use crate::hub::renewal::addresses;

/// The file of the certificate that a hub's broker presents to other hosts. It is checked on disk,
/// because the hub's own programs, including this one, connect without TLS and so never receive it.
pub(super) const HUB_CERTIFICATE: &str = "/etc/resources/tls/broker/certificate.pem";

/// The advice for a certificate that has expired, or soon will.
const RENEW: &str = "renew it, on a hub with `resources certificate renew`";

/// The advice for a server's certificate that begins in the future.
const NOT_VALID_YET: &str = "correct this host's clock, or renew the server's certificate";

/// The advice for a certificate error for which there is no more specific advice.
const CHECK_CERTIFICATES: &str =
    "check the server's certificate and the certificate files on this host";

/// The advice for a broker whose CA is not trusted.
pub(super) const TRUST_BROKER: &str = "name the broker's CA certificate with --broker-ca-file";

/// The advice for a web server whose CA is not trusted.
pub(super) const TRUST_WEB: &str =
    "name the server's CA certificate in the environment variable SSL_CERT_FILE";

/// Checks the expiry of the certificates in `--broker-ca-file` and `--broker-cert-file`.
pub(super) fn check_files(config: &BusConfig, now_ms: u64, findings: &mut Findings) {
    if !may_use_tls(config) {
        return;
    }
    // One valid CA certificate is enough, as the file may also contain its predecessors and
    // successors.
    let best = |pem: &[u8]| validities_ms(pem).max_by_key(|it| (it.contains(&now_ms), it.end));
    let authorities = config.tls.authorities.as_ref().and_then(|pem| best(pem.as_bytes()));
    let identity = config.tls.identity.as_ref().and_then(|(chain, _)| chain_validity_ms(chain));
    for (name, validity_ms) in [
        ("the certificate in --broker-ca-file", authorities),
        ("the certificate in --broker-cert-file", identity),
    ] {
        if let Some(validity_ms) = validity_ms {
            check_validity(name, validity_ms, now_ms, findings);
        }
    }
}

/// A chain is valid only while all of its certificates are.
fn chain_validity_ms(pem: &[u8]) -> Option<Range<u64>> {
    validities_ms(pem).reduce(|one, other| one.start.max(other.start)..one.end.min(other.end))
}

/// Checks the validity of `file`, normally [`HUB_CERTIFICATE`], and of the dashboard's and the CA's
/// certificates beside it. Does nothing on a host that has issued no certificates.
pub(super) fn check_hub_file(file: &Path, now_ms: u64, findings: &mut Findings) {
    let Some(validity_ms) = read_hub_file(file, findings) else { return };
    check_validity("the hub's certificate for other hosts", validity_ms, now_ms, findings);
    let Some(tls_dir) = file.ancestors().nth(2) else { return };
    for (name, path) in [
        ("the hub's certificate for the dashboard", "page/certificate.pem"),
        ("the certificate of the hub's CA", "authority.pem"),
    ] {
        let validity_ms = read_hub_file(&tls_dir.join(path), findings);
        if let Some(wrong_ms) = validity_ms.filter(|it| !it.contains(&now_ms)) {
            check_validity(name, wrong_ms, now_ms, findings);
        }
    }
}

/// Checks the CA that browsers trust, on the hub that has `file`, normally [`HUB_CERTIFICATE`].
pub(super) fn check_dashboard_ca(file: &Path, findings: &mut Findings) {
    let Some(tls_dir) = file.ancestors().nth(2) else { return };
    if tls_dir.join("page/certificate.pem").exists() {
        read_hub_file(&tls_dir.join(DASHBOARD_CA_FILE), findings);
    }
    #[cfg(unix)]
    if let Some(remedy) = remedy_for_names(tls_dir) {
        findings.warning("certificate", NEW_DEVICES_FAIL, &remedy);
    }
    let marker = tls_dir.join(EARLIER_CA_MARKER);
    if marker.exists() {
        findings.warning(
            "certificate",
            "devices may trust a CA certificate from before the upgrade, whose key can sign for any website",
            &format!(
                "remove \"Resources hub\" and \"Resources dashboard\" from them, trust the certificate \
                 from the sign-in page instead, and then delete {}",
                marker.display()
            ),
        );
    }
}

/// Reads when a certificate of the hub is valid. Warns if that fails although its directory exists.
fn read_hub_file(file: &Path, findings: &mut Findings) -> Option<Range<u64>> {
    let validity_ms = std::fs::read(file).ok().and_then(|pem| chain_validity_ms(&pem));
    if validity_ms.is_none() && file.parent().is_some_and(Path::exists) {
        let text = format!("{} is missing, unreadable or damaged", file.display());
        findings.warning("certificate", text, &format!("run this as root, or {RENEW}"));
    }
    validity_ms
}

/// Checks the expiry of the certificate that the broker presents.
pub(super) async fn check_broker(config: &BusConfig, now_ms: u64, findings: &mut Findings) {
    if !may_use_tls(config) {
        return;
    }
    match Inspector::certificate(config).await {
        Ok(Some(der)) => check_presented("the broker's certificate", &der, now_ms, findings),
        Ok(None) => {}
        Err(error) => findings.warning(
            "certificate",
            format!("the expiry date of the broker's certificate is unknown: {error}"),
            "run this again",
        ),
    }
}

/// Checks the expiry of a certificate that a server has presented.
pub(super) fn check_presented(name: &str, der: &[u8], now_ms: u64, findings: &mut Findings) {
    if let Some(validity_ms) = validity_ms(der) {
        check_validity(name, validity_ms, now_ms, findings);
    }
}

fn check_validity(name: &str, validity_ms: Range<u64>, now_ms: u64, findings: &mut Findings) {
    let Range { start: begins_ms, end: expires_ms } = validity_ms;
    let left = Duration::from_secs(expires_ms.saturating_sub(now_ms) / 1_000);
    if now_ms < begins_ms {
        let wait = format_duration(Duration::from_secs((begins_ms - now_ms) / 1_000));
        let text = format!("{name} is not valid yet, and begins only in {wait}");
        findings.wrong("certificate", text, &format!("check this host's clock, and then {RENEW}"));
    } else if left.is_zero() {
        let ago = Duration::from_secs(now_ms.saturating_sub(expires_ms) / 1_000);
        let text = format!("{name} expired {} ago", format_duration(ago));
        findings.wrong("certificate", text, RENEW);
    } else if left < RENEWAL_OVERDUE {
        let text = format!("{name} expires in {}", format_duration(left));
        findings.warning("certificate", text, RENEW);
    } else {
        findings.ok("certificate", format!("{name} is valid for {}", format_duration(left)));
    }
}

/// The advice for a connection that failed with `reason`, or `None` if TLS is not the cause.
/// `trust` is the advice for an untrusted CA.
pub(super) fn advice(reason: &str, trust: &'static str) -> Option<&'static str> {
    // These are the messages of rustls, and the names of its error variants.
    let causes = [
        // This comes first, because the server's TLS alert may also contain the other words.
        (
            "received fatal alert",
            "see the server's log: this client's certificate may be missing, expired or unknown",
        ),
        ("InvalidContentType", "this port has no TLS: give another one, or a URL without TLS"),
        ("certificate expired", "renew the server's certificate, or correct this host's clock"),
        ("Expired", "renew the server's certificate, or correct this host's clock"),
        ("not valid yet", NOT_VALID_YET),
        ("NotValidYet", NOT_VALID_YET),
        ("UnknownIssuer", trust),
        ("not valid for name", "use one of the certificate's names in the URL"),
        ("NotValidForName", "use one of the certificate's names in the URL"),
        ("invalid peer certificate", CHECK_CERTIFICATES),
        ("invalid certificate revocation list", CHECK_CERTIFICATES),
        ("peer sent no certificates", CHECK_CERTIFICATES),
        ("system's CA certificates", CHECK_CERTIFICATES),
    ];
    causes.into_iter().find_map(|(words, advice)| reason.contains(words).then_some(advice))
}

/// Whether the connection to the broker may use TLS. A NATS server can require TLS whatever the
/// URL's scheme is.
fn may_use_tls(config: &BusConfig) -> bool {
    config.url.protocol() == Some(Protocol::Nats) || config.url.to_string().starts_with("amqps:")
}

/// Checks that the broker's certificate includes every address of this hub. Only root on a hub can
/// read the files, so this does nothing elsewhere.
#[cfg(unix)]
pub(super) fn check_hub_addresses(findings: &mut Findings) {
    let Ok(pem) = std::fs::read(HUB_CERTIFICATE) else { return };
    match Record::read(Path::new(TLS_DIR)) {
        Ok(record) => check_names(&pem, &addresses(&record), findings),
        Err(failure) => {
            findings.wrong(
                "logins",
                failure.to_string(),
                "until then no credentials can be changed",
            );
        }
    }
}

#[cfg(unix)]
fn check_names(pem: &[u8], addresses: &[String], findings: &mut Findings) {
    for address in addresses.iter().filter(|address| !is_valid_for(pem, address)) {
        findings.warning(
            "certificate",
            format!("the hub's certificate lacks {address}, so hosts that use this address cannot connect"),
            &format!("run `resources certificate add {address}`"),
        );
    }
}

#[cfg(test)]
mod tests;
