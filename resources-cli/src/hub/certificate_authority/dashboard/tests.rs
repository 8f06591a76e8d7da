use std::fs;
use std::path::Path;
use std::process::Command;

use resources_service::hub_layout::ca_for_browsers;
use resources_service::test_support::skip;
use resources_service::trust::Trust;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::UnixTime;

use super::super::{CA_FILE, params};
use super::*;

/// Adds `names` to the dashboard's certificate if it is due, and returns its chain.
fn certify(dir: &Path, names: &[&str]) -> String {
    let authority = CertificateAuthority::open(dir).unwrap();
    let mut certificate = authority.certificate(DASHBOARD_CERTIFICATE).unwrap();
    certificate.names.extend(names.iter().map(ToString::to_string));
    if authority.is_due(&certificate).unwrap() {
        authority.renew(&mut certificate).unwrap();
    }
    assert!(!authority.is_due(&certificate).unwrap());
    certificate.pem
}

fn text(dir: &Path, file: &str) -> String {
    fs::read_to_string(dir.join(file)).unwrap()
}

/// Whether a client that trusts only `root` accepts `chain` for `name`. A tracker and OpenSSL must
/// agree on that.
fn is_accepted(root: &str, chain: &str, name: &str) -> bool {
    let parse =
        |pem: &str| CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().collect::<Vec<_>>();
    let (trust, sent) = (Trust::new(parse(root)), parse(chain));
    let server = name.try_into().unwrap();
    let verdict = trust.verify_server_cert(&sent[0], &sent[1..], &server, &[], UnixTime::now());
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("root"), root).unwrap();
    fs::write(dir.path().join("chain"), chain).unwrap();
    let kind = if name.parse::<IpAddr>().is_ok() { "ip" } else { "hostname" };
    let verify = format!(
        "verify -purpose sslserver -trusted root -untrusted chain -verify_{kind} {name} chain"
    );
    match Command::new("openssl").args(verify.split(' ')).current_dir(dir.path()).output() {
        Ok(output) => {
            assert_eq!(output.status.success(), verdict.is_ok(), "{name}: {output:?} {verdict:?}");
        }
        Err(_) => skip("openssl is missing"),
    }
    verdict.is_ok()
}

#[test]
fn neither_key_of_the_hub_can_sign_for_another_name_or_address() {
    let others = [
        "bank.example",
        "www.hub.example.com",
        "example.com",
        "web.dev",
        "192.0.2.2",
        "2001:db8::2",
    ];
    for own in [&["hub.example.com"][..], &["192.0.2.1"], &["dev", "2001:db8::1", "hub.lan", "lan"]]
    {
        let dir = tempfile::tempdir().unwrap();
        let chain = certify(dir.path(), own);
        let [root, hub_root] = [DASHBOARD_CA_FILE, CA_FILE].map(|file| text(dir.path(), file));
        let authority = CertificateAuthority::open(dir.path()).unwrap();
        let dashboard = authority.certificate(DASHBOARD_CERTIFICATE).unwrap();
        let ca = authority.dashboard_ca(&dashboard).unwrap().unwrap();
        let direct = Issuer::new(ca_params(&ca.name, 1, None).unwrap(), ca.key);
        let cross = &chain[chain.rfind("-----BEGIN").unwrap()..];
        for name in own.iter().chain(&others) {
            let is_own = own.contains(name);
            assert_eq!(is_accepted(&root, &chain, name), is_own, "{name}");
            assert_eq!(is_accepted(&hub_root, &chain, name), is_own, "{name}");
            for (issuer, rest) in [(&direct, ""), (&authority.issuer, cross)] {
                let mut params = params(vec![name.to_string()], 3_600_000, None).unwrap();
                params.distinguished_name.push(rcgen::DnType::CommonName, "Forged");
                let forged = params.signed_by(&KeyPair::generate().unwrap(), issuer).unwrap();
                assert_eq!(is_accepted(&root, &(forged.pem() + rest), name), is_own, "{name}");
            }
        }
    }
}

#[test]
fn devices_need_a_new_certificate_only_for_a_new_name_or_after_a_loss() {
    let dir = tempfile::tempdir().unwrap();
    let (dir, root) = (dir.path(), || text(dir.path(), DASHBOARD_CA_FILE));
    certify(dir, &["hub.lan"]);
    let (first, hub_root) = (root(), text(dir, CA_FILE));
    fs::remove_file(dir.join("page/certificate.pem")).unwrap();
    assert!(is_accepted(&first, &certify(dir, &[]), "hub.lan") && root() == first);

    let chain = certify(dir, &["192.0.2.1", "dotted.lan."]);
    assert!(!is_accepted(&first, &chain, "192.0.2.1") && is_accepted(&root(), &chain, "192.0.2.1"));
    for lost in [CA_KEY_FILE, DASHBOARD_CA_FILE] {
        fs::remove_file(dir.join(lost)).unwrap();
        let chain = certify(dir, &[]);
        assert!(
            is_accepted(&root(), &chain, "hub.lan") && is_accepted(&hub_root, &chain, "hub.lan")
        );
    }
}

#[test]
fn an_older_hub_keeps_its_ca_until_it_is_told_to_change() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    certify(dir, &["hub.lan"]);
    for file in [CA_KEY_FILE, DASHBOARD_CA_FILE] {
        fs::remove_file(dir.join(file)).unwrap();
    }
    assert_eq!(certify(dir, &["192.0.2.1"]).matches("BEGIN").count(), 1);
    assert_eq!(ca_for_browsers(dir), dir.join(CA_FILE));

    CertificateAuthority::open(dir).unwrap().create_dashboard_ca().unwrap();
    let chain = certify(dir, &[]);
    assert_eq!(ca_for_browsers(dir), dir.join(DASHBOARD_CA_FILE));
    for file in [CA_FILE, DASHBOARD_CA_FILE] {
        assert!(is_accepted(&text(dir, file), &chain, "hub.lan"), "{file}");
    }
}
