//! Judges certificates: how long they are still valid, and why a connection refused one.

use std::path::Path;
use std::time::Duration;

use resources_core::bus::inspect::{Inspector, certificate_end_ms, certificate_ends_ms};
use resources_core::bus::{BusConfig, Protocol};
use resources_service::hub_kind::RENEWAL_OVERDUE;

use super::finding::{Findings, in_words};

/// The certificate that a hub's broker presents to other hosts. The hub's own programs connect
/// without TLS, so they never see it.
pub(super) const HUB_CERTIFICATE: &str = "/etc/resources/tls/broker/certificate.pem";

/// The advice for a certificate that has expired, or soon will.
const RENEW: &str = "renew it, on a hub with `resources certificate renew`";

/// The advice for a broker whose CA is not trusted.
pub(super) const TRUST_BROKER: &str = "name the broker's CA certificate with --broker-ca-file";

/// The advice for a web server whose CA is not trusted.
pub(super) const TRUST_WEB: &str =
    "name the server's CA certificate in the environment variable SSL_CERT_FILE";

/// Checks the expiry of the certificates in `--broker-ca-file` and `--broker-cert-file`.
pub(super) fn judge_files(config: &BusConfig, now_ms: u64, findings: &mut Findings) {
    if !may_use_tls(config) {
        return;
    }
    let ends = |pem: &[u8]| certificate_ends_ms(pem).into_iter();
    // One valid CA certificate is enough, as the file may also contain its predecessors and
    // successors.
    let authorities = config.tls.authorities.as_ref().and_then(|pem| ends(pem.as_bytes()).max());
    // A chain is valid only until its first certificate expires.
    let identity = config.tls.identity.as_ref().and_then(|(chain, _)| ends(chain).min());
    for (name, end_ms) in [
        ("the certificate in --broker-ca-file", authorities),
        ("the certificate in --broker-cert-file", identity),
    ] {
        if let Some(end_ms) = end_ms {
            judge(name, end_ms, now_ms, findings);
        }
    }
}

/// Checks the expiry of `file`, normally [`HUB_CERTIFICATE`]. Only root on a hub can read it, so
/// this does nothing elsewhere.
pub(super) fn judge_hub(file: &Path, now_ms: u64, findings: &mut Findings) {
    let Ok(pem) = std::fs::read(file) else { return };
    if let Some(end_ms) = certificate_ends_ms(&pem).into_iter().min() {
        judge("the hub's certificate for other hosts", end_ms, now_ms, findings);
    }
}

/// Checks the expiry of the certificate that the broker presents.
pub(super) async fn check_broker(config: &BusConfig, now_ms: u64, findings: &mut Findings) {
    if !may_use_tls(config) {
        return;
    }
    match Inspector::certificate(config).await {
        Ok(Some(der)) => judge_shown("the broker's certificate", &der, now_ms, findings),
        Ok(None) => {}
        Err(error) => findings.warning(
            "certificate",
            format!("the expiry date of the broker's certificate is unknown: {error}"),
            "run this again",
        ),
    }
}

/// Checks the expiry of a certificate that a server has presented.
pub(super) fn judge_shown(name: &str, der: &[u8], now_ms: u64, findings: &mut Findings) {
    if let Some(end_ms) = certificate_end_ms(der) {
        judge(name, end_ms, now_ms, findings);
    }
}

fn judge(name: &str, end_ms: u64, now_ms: u64, findings: &mut Findings) {
    let left = Duration::from_secs(end_ms.saturating_sub(now_ms) / 1_000);
    if left.is_zero() {
        let ago = Duration::from_secs(now_ms.saturating_sub(end_ms) / 1_000);
        let text = format!("{name} expired {} ago", in_words(ago));
        findings.wrong("certificate", text, RENEW);
    } else if left < RENEWAL_OVERDUE {
        let text = format!("{name} expires in {}", in_words(left));
        findings.warning("certificate", text, RENEW);
    } else {
        findings.ok("certificate", format!("{name} is valid for {}", in_words(left)));
    }
}

/// The advice for a connection that failed with `reason`, or `None` if TLS is not the cause.
/// `trust` is the advice for an untrusted CA.
pub(super) fn advice(reason: &str, trust: &'static str) -> Option<&'static str> {
    // These are the messages of rustls, and the names of its error variants.
    let causes = [
        // This comes first, because the server's alert may also contain the other words.
        (
            "received fatal alert",
            "see the server's log: this client's certificate may be missing, expired or unknown",
        ),
        ("InvalidContentType", "this port has no TLS: give another one, or a URL without TLS"),
        ("certificate expired", "renew the server's certificate, or correct this host's clock"),
        ("Expired", "renew the server's certificate, or correct this host's clock"),
        ("not valid yet", "correct this host's clock, or wait until the certificate begins"),
        ("NotValidYet", "correct this host's clock, or wait until the certificate begins"),
        ("UnknownIssuer", trust),
        ("not valid for name", "use a name in the URL that the certificate has"),
        ("NotValidForName", "use a name in the URL that the certificate has"),
        ("certificate", "check the server's certificate and the certificate files on this host"),
    ];
    causes.into_iter().find_map(|(words, advice)| reason.contains(words).then_some(advice))
}

/// A NATS server can require TLS whatever the URL's scheme is.
fn may_use_tls(config: &BusConfig) -> bool {
    config.url.protocol() == Some(Protocol::Nats) || config.url.to_string().starts_with("amqps:")
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

    #[test]
    fn a_certificate_is_to_be_renewed_in_its_last_two_weeks() {
        const DAY_MS: u64 = 24 * 3_600_000;
        let now_ms = 1_800_000_000_000;
        for (end_ms, status, words) in [
            (now_ms + 80 * DAY_MS, Status::Ok, "the broker's certificate is valid for 80 days"),
            (now_ms + 3 * DAY_MS + 7_200_000, Status::Warning, "expires in 3days 2h"),
            (now_ms - DAY_MS, Status::Wrong, "expired 1day ago"),
        ] {
            let mut findings = Findings::default();
            judge("the broker's certificate", end_ms, now_ms, &mut findings);
            let finding = &findings.all()[0];
            assert_eq!(finding.status, status);
            assert!(finding.text.contains(words), "{}", finding.text);
        }
    }

    #[test]
    fn on_a_hub_the_certificate_for_other_machines_is_judged() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("certificate.pem");
        let mut findings = Findings::default();
        judge_hub(&file, 0, &mut findings);
        assert!(findings.all().is_empty(), "this is no hub");
        let made = rcgen::generate_simple_self_signed(["hub".to_owned()]).unwrap();
        std::fs::write(&file, made.cert.pem()).unwrap();
        judge_hub(&file, u64::MAX, &mut findings);
        let [finding] = findings.all() else { panic!("{findings:?}") };
        assert!(finding.status == Status::Wrong && finding.text.contains("hub"), "{finding:?}");
    }

    #[test]
    fn each_reason_of_tls_has_its_advice() {
        let invalid = |cause| format!("TLS: invalid peer certificate: {cause}");
        for (reason, expected) in [
            (invalid("certificate expired: verification time 9 (UNIX)"), "renew the server's"),
            (invalid("UnknownIssuer"), "--broker-ca-file"),
            (invalid("certificate not valid for name \"a\""), "a name in the URL"),
            (invalid("certificate not valid yet: 9"), "clock"),
            (invalid("BadEncoding"), "check the server's certificate"),
            ("received fatal alert: CertificateExpired".to_owned(), "this client's certificate"),
            ("received corrupt message of type InvalidContentType".to_owned(), "has no TLS"),
        ] {
            let found = advice(&reason, TRUST_BROKER).unwrap();
            assert!(found.contains(expected), "{reason}: {found}");
        }
        assert_eq!(advice("cannot connect: Connection refused (os error 111)", TRUST_BROKER), None);
    }
}
