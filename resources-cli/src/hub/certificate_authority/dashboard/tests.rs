use std::fs;
use std::process::Command;

use resources_service::test_support::skip;
use resources_service::trust::Trust;
use rustls::client::danger::ServerCertVerifier as _;
use rustls::pki_types::UnixTime;
use tempfile::TempDir;

use super::super::{CA_FILE, params};
use super::*;
use crate::hub::renewal::{Renew, renew, renew_dashboard};

const LEAF_FILE: &str = "page/certificate.pem";

const KINDS_OF_NAMES: [&[&str]; 4] = [
    &["hub.example.com"],
    &["192.0.2.1"],
    &["2001:db8::1"],
    &["nas", "127.0.0.1", "::1", "hub.lan", "lan"],
];

const OTHER_NAMES: [&str; 5] =
    ["bank.example", "example.com", "192.0.2.2", "2001:db8::2", "::ffff:192.0.2.2"];

/// The TLS directory of a hub.
struct Hub(TempDir);

impl Hub {
    fn new(names: &[&str]) -> Self {
        let hub = Self(tempfile::tempdir().unwrap());
        hub.certify(names);
        hub
    }

    /// A hub as version 0.5.0 left it: its dashboard has a certificate of the hub's CA alone.
    fn of_0_5(names: &[&str]) -> Self {
        let hub = Self::new(names);
        for file in [CHAIN_FILE, DASHBOARD_CA_FILE] {
            fs::remove_file(hub.path(file)).unwrap();
        }
        hub.write(LEAF_FILE, split_last(&hub.text(LEAF_FILE)).0);
        hub
    }

    /// A hub as version 0.6.0 left it.
    fn of_0_6(names: &[&str]) -> Self {
        let (hub, key) = (Self::of_0_5(names), generate_key().unwrap());
        let names = names.iter().map(ToString::to_string).collect();
        let (mut constraints, _) = constraints(&names);
        let all = CidrSubnet::from_addr_prefix(Ipv6Addr::UNSPECIFIED.into(), 0);
        if !names.iter().any(|name| name.contains(':')) {
            constraints.excluded_subtrees.push(GeneralSubtree::IpAddress(all));
        }
        let own = constrained_params(&ca_name(key.public_key_raw(), &names), 1, &constraints);
        let own = own.unwrap();
        hub.write(DASHBOARD_CA_FILE, &own.self_signed(&key).unwrap().pem());
        hub.write(FORMER_CA_KEY_FILE, &key.serialize_pem());
        let issuer = Issuer::new(own, key);
        let cross = cross_sign(CA_NAME, 0, hub.authority().issuer.key(), &constraints, &issuer);
        hub.write(LEAF_FILE, &(hub.text(LEAF_FILE) + &cross.unwrap()));
        hub
    }

    fn dir(&self) -> PathBuf {
        self.0.path().join("tls")
    }

    fn path(&self, file: &str) -> PathBuf {
        self.dir().join(file)
    }

    fn text(&self, file: &str) -> String {
        fs::read_to_string(self.path(file)).unwrap()
    }

    fn write(&self, file: &str, text: &str) {
        fs::create_dir_all(self.path(file).parent().unwrap()).unwrap();
        fs::write(self.path(file), text).unwrap();
    }

    fn root(&self) -> String {
        self.text(DASHBOARD_CA_FILE)
    }

    fn authority(&self) -> CertificateAuthority {
        CertificateAuthority::open(&self.dir()).unwrap()
    }

    /// Adds `names` to the dashboard's certificate if it is due, and returns its chain.
    fn certify(&self, names: &[&str]) -> String {
        let authority = self.authority();
        let mut certificate = authority.certificate(DASHBOARD_CERTIFICATE).unwrap();
        certificate.names.extend(names.iter().map(ToString::to_string));
        if authority.is_due(&certificate).unwrap() {
            authority.renew(&mut certificate).unwrap();
        }
        assert!(!authority.is_due(&certificate).unwrap());
        certificate.pem
    }

    /// A chain for `name` that somebody makes with the key of the hub's CA.
    fn forge(&self, name: &str) -> String {
        let mut params = params(vec![name.to_owned()], 3_600_000, None).unwrap();
        params.distinguished_name.push(rcgen::DnType::OrganizationName, "Forged");
        let forged = params.signed_by(&generate_key().unwrap(), &self.authority().issuer);
        forged.unwrap().pem() + split_last(&self.text(CHAIN_FILE)).0
    }

    /// Whether any file in `dir` has the private key of the certificate `root`.
    fn has_key(dir: &Path, root: &str) -> bool {
        fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()).any(|path| {
            if path.is_dir() {
                return Self::has_key(&path, root);
            }
            let key = KeyPair::from_pem(&fs::read_to_string(path).unwrap());
            key.is_ok_and(|key| Some(key.subject_public_key_info()) == public_key(root))
        })
    }
}

fn is_accepted_at(root: &str, chain: &str, name: &str, now: UnixTime) -> bool {
    let parse =
        |pem: &str| CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().collect::<Vec<_>>();
    let (trust, sent) = (Trust::new(parse(root)), parse(chain));
    trust.verify_server_cert(&sent[0], &sent[1..], &name.try_into().unwrap(), &[], now).is_ok()
}

/// Whether rustls accepts `chain` for `name`, if it trusts only `root`.
fn is_accepted(root: &str, chain: &str, name: &str) -> bool {
    is_accepted_at(root, chain, name, UnixTime::now())
}

/// Compares the verdicts of rustls, OpenSSL, GnuTLS and Java with the expected ones.
#[derive(Default)]
struct Clients {
    /// Java is slow to start, so it gets all cases at the end.
    for_java: Vec<(TempDir, String, bool)>,
}

impl Clients {
    fn expect(&mut self, root: &str, chain: &str, name: &str, expected: bool) {
        assert_eq!(is_accepted(root, chain, name), expected, "rustls: {name}");
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("root"), root).unwrap();
        fs::write(dir.path().join("chain"), chain).unwrap();
        let kind = if name.parse::<IpAddr>().is_ok() { "ip" } else { "hostname" };
        let openssl = format!(
            "verify -purpose sslserver -trusted root -untrusted chain -verify_{kind} {name} chain"
        );
        let gnutls =
            format!("--verify --load-ca-certificate root --infile chain --verify-hostname {name}");
        for (program, arguments) in [("openssl", openssl), ("certtool", gnutls)] {
            match Command::new(program).args(arguments.split(' ')).current_dir(&dir).output() {
                Ok(output) => assert_eq!(output.status.success(), expected, "{name}: {output:?}"),
                Err(_) => skip(&format!("{program} is missing")),
            }
        }
        self.for_java.push((dir, name.to_owned(), expected));
    }

    /// Expects that a client with the hub's dashboard CA accepts the names `own`, and no others.
    fn expect_only(&mut self, hub: &Hub, own: &[&str]) {
        self.expect(&hub.root(), &hub.text(LEAF_FILE), own[0], true);
        self.expect(&hub.text(CA_FILE), &hub.text(LEAF_FILE), own[0], true);
        self.expect(&hub.root(), &hub.forge(own[0]), own[0], true);
        for name in OTHER_NAMES {
            self.expect(&hub.root(), &hub.forge(name), name, false);
        }
    }

    fn finish(self) {
        let dir = tempfile::tempdir().unwrap();
        let source = dir.path().join("Verify.java");
        fs::write(&source, include_str!("Verify.java")).unwrap();
        let dirs = self.for_java.iter().map(|(dir, ..)| dir.path());
        let Ok(output) = Command::new("java").arg(source).args(dirs).output() else {
            return skip("java is missing");
        };
        let verdicts = String::from_utf8_lossy(&output.stdout);
        assert_eq!(verdicts.lines().count(), self.for_java.len(), "{output:?}");
        for (verdict, (_, name, expected)) in verdicts.lines().zip(&self.for_java) {
            assert_eq!(verdict == "accepted", *expected, "Java: {name}: {verdict}");
        }
    }
}

#[test]
fn clients_accept_the_dashboard_and_nothing_else_that_the_hub_can_sign() {
    let mut clients = Clients::default();
    for own in KINDS_OF_NAMES {
        let hub = Hub::new(own);
        clients.expect_only(&hub, own);
        assert!(Hub::has_key(hub.0.path(), &hub.text(CA_FILE)));
        assert!(!Hub::has_key(hub.0.path(), &hub.root()));
        assert!(!hub.path(EARLIER_CA_MARKER).exists());
    }
    clients.finish();
}

#[test]
fn the_hub_cannot_sign_for_a_name_below_its_own() {
    let (hub, below) = (Hub::new(&["hub.example.com"]), "www.hub.example.com");
    // Java is not asked, as its verdict depends on its version.
    Clients::default().expect(&hub.root(), &hub.forge(below), below, false);
}

#[test]
fn the_new_ca_leaves_out_a_top_level_domain_that_earlier_devices_keep_using() {
    let mut clients = Clients::default();
    for (hub, full) in [
        (Hub::of_0_5(&["dev"]), "dev.lan"),
        (Hub::of_0_6(&["dev", "hub.dev"]), "hub.dev"),
        (Hub::of_0_6(&["dev", "192.0.2.1"]), "192.0.2.1"),
    ] {
        let former = fs::read_to_string(hub.path(DASHBOARD_CA_FILE));
        let former = former.unwrap_or_else(|_| hub.text(CA_FILE));
        let (chain, root) = (hub.certify(&[]), hub.root());
        clients.expect(&former, &chain, "dev", true);
        for name in ["dev", "web.dev"] {
            clients.expect(&root, &hub.forge(name), name, false);
        }
        let remedy = || remedy_for_names(&hub.dir()).unwrap_or_default();
        assert!(remedy().contains("replace dev with"));

        hub.write("page/names", full);
        renew(&hub.dir(), Renew::Due).unwrap();
        assert_eq!(remedy(), "");
        clients.expect_only(&hub, &[full]);
    }
    clients.finish();
}

#[test]
fn only_the_dashboard_gets_no_new_name_below_which_others_have_sites() {
    let refused = ["dev", "Cloud.", "co.uk", "np", "xn--p1ai"];
    let allowed = ["app", "nas", "localhost", "hub.dev", "a.compute-1.amazonaws.com", "192.0.2.1"];
    let hub = Hub::of_0_6(&["app"]);
    let authority = hub.authority();
    for name in refused.iter().chain(&allowed) {
        let add = |to| authority.certificate(to).unwrap().add(name.to_string()).is_ok();
        assert_eq!(add(DASHBOARD_CERTIFICATE), allowed.contains(name), "{name}");
        assert!(add("broker"), "{name}");
    }
}

#[test]
fn devices_need_a_new_certificate_only_for_a_new_name_or_after_a_loss() {
    let hub = Hub::new(&["hub.lan"]);
    let first = hub.root();
    for lost in [LEAF_FILE, DASHBOARD_CA_FILE] {
        fs::remove_file(hub.path(lost)).unwrap();
        assert!(is_accepted(&first, &hub.certify(&[]), "hub.lan") && hub.root() == first);
    }

    let chain = hub.certify(&["192.0.2.1", "dotted.lan."]);
    assert!(!is_accepted(&first, &chain, "192.0.2.1"));
    assert!(is_accepted(&hub.root(), &chain, "192.0.2.1"));
    let whole = hub.text(CHAIN_FILE);
    let (cross, root) = split_last(&whole);
    for damaged in ["", cross, root, &whole[..whole.len() - 100], &whole[100..]] {
        hub.write(CHAIN_FILE, damaged);
        let chain = hub.certify(&[]);
        assert!(is_accepted(&hub.root(), &chain, "hub.lan"), "{damaged}");
    }
}

#[test]
fn the_ca_is_valid_in_any_year_in_which_the_dashboard_is_renewed() {
    let hub = Hub::new(&["hub.lan"]);
    for year in [1980, 2100] {
        let mut params = CertificateParams::new(["hub.lan".to_owned()]).unwrap();
        (params.not_before, params.not_after) =
            (date_time_ymd(year, 1, 1), date_time_ymd(year, 3, 1));
        let now = params.not_before.unix_timestamp().try_into().unwrap();
        let now = UnixTime::since_unix_epoch(std::time::Duration::from_secs(now));
        let leaf = params.signed_by(&generate_key().unwrap(), &hub.authority().issuer).unwrap();
        let chain = leaf.pem() + split_last(&hub.text(LEAF_FILE)).1;
        assert!(is_accepted_at(&hub.root(), &chain, "hub.lan", now), "{year}");
    }
}

#[test]
fn a_hub_that_offered_its_own_ca_changes_over() {
    let mut clients = Clients::default();
    let hub = Hub::of_0_5(&["192.0.2.1"]);
    renew(&hub.dir(), Renew::Due).unwrap();
    clients.expect_only(&hub, &["192.0.2.1"]);
    clients.finish();

    fs::remove_file(hub.path(EARLIER_CA_MARKER)).unwrap();
    renew(&hub.dir(), Renew::All).unwrap();
    hub.certify(&["hub.lan"]);
    assert!(!hub.path(EARLIER_CA_MARKER).exists());
}

#[test]
fn a_hub_that_stored_the_key_gets_another_ca_and_devices_with_the_former_keep_working() {
    let mut clients = Clients::default();
    for own in KINDS_OF_NAMES {
        let hub = Hub::of_0_6(own);
        let (former, key) = (hub.root(), hub.text(FORMER_CA_KEY_FILE));
        for left_by_a_restore in [".replaced", "../.replaced/tls"] {
            hub.write(&format!("{left_by_a_restore}/{FORMER_CA_KEY_FILE}"), &key);
        }
        renew(&hub.dir(), Renew::Due).unwrap();
        let root = hub.root();
        assert_ne!(public_key(&root), public_key(&former));
        assert!(!Hub::has_key(hub.0.path(), &former) && !Hub::has_key(hub.0.path(), &root));
        assert!(hub.path(EARLIER_CA_MARKER).exists());

        renew(&hub.dir(), Renew::All).unwrap();
        assert_eq!(hub.root(), root);
        clients.expect_only(&hub, own);
        clients.expect(&former, &hub.text(LEAF_FILE), own[0], true);

        // The former key, from an old backup, is no better than that of the hub's CA.
        let names = own.iter().map(ToString::to_string).collect();
        let key = KeyPair::from_pem(&key).unwrap();
        let issuer = ca_params(&ca_name(key.public_key_raw(), &names), 1, None).unwrap();
        let (issuer, chain) = (Issuer::new(issuer, key), hub.text(CHAIN_FILE));
        for (name, expected) in [(own[0], true), ("bank.example", false)] {
            let mut forged = params(vec![name.to_owned()], 3_600_000, None).unwrap();
            forged.distinguished_name.push(rcgen::DnType::OrganizationName, "Forged");
            let forged = forged.signed_by(&generate_key().unwrap(), &issuer).unwrap();
            clients.expect(&root, &(forged.pem() + split_last(&chain).0), name, expected);
        }
    }
    clients.finish();
}

#[test]
fn a_backup_made_before_the_change_needs_no_former_key() {
    let mut clients = Clients::default();
    for own in KINDS_OF_NAMES {
        let hub = Hub::of_0_6(own);
        let (former, served) = (hub.root(), hub.text(LEAF_FILE));
        CertificateAuthority::prepare_backup(&hub.dir()).unwrap();
        assert!(hub.root() == former && hub.text(LEAF_FILE) == served);
        fs::remove_file(hub.path(FORMER_CA_KEY_FILE)).unwrap();
        let chain = hub.certify(&[]);
        assert!(hub.root() != former && hub.path(EARLIER_CA_MARKER).exists());
        clients.expect_only(&hub, own);
        clients.expect(&former, &chain, own[0], true);
    }
    clients.finish();
}

#[test]
fn the_former_key_is_deleted_also_without_a_dashboard_certificate() {
    let hub = Hub::of_0_6(&["hub.lan"]);
    fs::remove_dir_all(hub.path(DASHBOARD_CERTIFICATE)).unwrap();
    renew(&hub.dir(), Renew::Due).unwrap();
    assert!(!hub.path(FORMER_CA_KEY_FILE).exists());
}

#[test]
fn the_restore_of_a_backup_from_before_the_upgrade_keeps_the_present_ca() {
    for replaced in [".replaced", "../.replaced/tls"] {
        let hub = Hub::of_0_6(&["hub.lan"]);
        let former = hub.root();
        let backup =
            [DASHBOARD_CA_FILE, FORMER_CA_KEY_FILE, LEAF_FILE].map(|it| (it, hub.text(it)));
        hub.certify(&[]);
        let present = hub.root();

        hub.write(&format!("{replaced}/{CHAIN_FILE}"), &hub.text(CHAIN_FILE));
        fs::remove_file(hub.path(CHAIN_FILE)).unwrap();
        for (file, text) in backup {
            hub.write(file, &text);
        }
        renew_dashboard(&hub.dir());
        assert!(hub.root() == present && !Hub::has_key(hub.0.path(), &former));
        for root in [former, present] {
            assert!(is_accepted(&root, &hub.text(LEAF_FILE), "hub.lan"));
        }
    }
}

#[test]
fn the_restore_of_another_hub_does_not_keep_the_present_ca() {
    let (present, restored) = (Hub::new(&["hub.lan"]), Hub::of_0_5(&["hub.lan"]));
    restored.write(&format!(".replaced/{CHAIN_FILE}"), &present.text(CHAIN_FILE));
    renew_dashboard(&restored.dir());
    assert!(is_accepted(&restored.root(), &restored.text(LEAF_FILE), "hub.lan"));
}
