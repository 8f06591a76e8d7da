use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair, date_time_ymd};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{RootCertStore, ServerConfig};
use tempfile::NamedTempFile;

use super::*;

const YEAR_2000_MS: u64 = 946_684_800_000;
const YEAR_2010_MS: u64 = 1_262_304_000_000;
const YEAR_3000_MS: u64 = 32_503_680_000_000;

/// A certificate with its key, valid from the year 2000.
pub(super) struct Party {
    params: CertificateParams,
    key: KeyPair,
    pub(super) certificate: rcgen::Certificate,
}

impl Party {
    /// A name that begins with `ca` makes it a CA.
    pub(super) fn new(name: &str, until_year: i32, issuer: Option<&Self>) -> Self {
        Self::changed(name, until_year, issuer, |_| {})
    }

    pub(super) fn changed(
        name: &str,
        until_year: i32,
        issuer: Option<&Self>,
        change: impl FnOnce(&mut CertificateParams),
    ) -> Self {
        let mut params = CertificateParams::new([name.to_owned()]).unwrap();
        params.distinguished_name.push(DnType::CommonName, name);
        params.not_before = date_time_ymd(2000, 1, 1);
        params.not_after = date_time_ymd(until_year, 1, 1);
        if name.starts_with("ca") {
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        }
        change(&mut params);
        let key = KeyPair::generate().unwrap();
        let certificate = match issuer {
            Some(it) => params.signed_by(&key, &Issuer::from_params(&it.params, &it.key)),
            None => params.self_signed(&key),
        };
        Self { params, key, certificate: certificate.unwrap() }
    }

    pub(super) fn file(&self) -> NamedTempFile {
        let file = NamedTempFile::new().unwrap();
        std::fs::write(&file, self.certificate.pem()).unwrap();
        file
    }

    /// Writes `path` with the extensions `pem` and `key`.
    pub(super) fn save(&self, path: &std::path::Path) {
        std::fs::write(path.with_extension("pem"), self.certificate.pem()).unwrap();
        std::fs::write(path.with_extension("key"), self.key.serialize_pem()).unwrap();
    }

    /// Another certificate for the same name and key.
    fn reissued(&self, until_year: i32, issuer: &Self) -> Self {
        let mut params = self.params.clone();
        params.not_after = date_time_ymd(until_year, 1, 1);
        let certificate =
            params.signed_by(&self.key, &Issuer::from_params(&issuer.params, &issuer.key));
        Self {
            params,
            key: KeyPair::from_pem(&self.key.serialize_pem()).unwrap(),
            certificate: certificate.unwrap(),
        }
    }

    /// With `client_authority`, the server requires a client certificate.
    fn config(&self, chain: &[&Self], client_authority: Option<&Self>) -> ServerConfig {
        let der = |party: &&Self| -> CertificateDer<'static> { party.certificate.der().clone() };
        let chain = [self].iter().chain(chain).map(der).collect();
        let key = PrivateKeyDer::try_from(self.key.serialize_der()).unwrap();
        let provider = Arc::new(resources_service::trust::crypto_provider());
        let clients = client_authority.map_or_else(WebPkiClientVerifier::no_client_auth, |it| {
            let mut roots = RootCertStore::empty();
            roots.add(der(&it)).unwrap();
            WebPkiClientVerifier::builder_with_provider(roots.into(), Arc::clone(&provider))
                .build()
                .unwrap()
        });
        // `with_single_cert` would refuse a certificate that webpki cannot parse.
        let key = CertifiedKey::new(chain, provider.key_provider.load_private_key(key).unwrap());
        let builder =
            ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        builder
            .unwrap()
            .with_client_cert_verifier(clients)
            .with_cert_resolver(Arc::new(SingleCertAndKey::from(key)))
    }

    pub(super) async fn serve(&self, chain: &[&Self], response: String) -> Server {
        serve(self.config(chain, None), response).await
    }
}

async fn serve(config: ServerConfig, response: String) -> Server {
    Server::start(Some(Arc::new(config).into()), move |_| response.clone()).await
}

pub(crate) fn any_certificate() -> Vec<u8> {
    Party::new("127.0.0.1", 3000, None).certificate.der().to_vec()
}

pub(super) fn trusting(file: &NamedTempFile) -> String {
    format!("authority = '{}'\n", file.path().display())
}

#[tokio::test]
async fn each_flaw_of_a_certificate_is_named_and_its_date_is_known() {
    let root = Party::new("ca-root", 3000, None);
    let [middle, old] = [3000, 2010].map(|year| Party::new("ca-middle", year, Some(&root)));
    let foreign = Party::new("ca-foreign", 3000, None);
    let leaf = |year, issuer| Party::new("127.0.0.1", year, issuer);
    let missing = "intermediate certificate missing, or certificate authority unknown";
    let file = root.file();
    for (leaf, chain, cause) in [
        (leaf(3000, Some(&middle)), vec![&middle], ""),
        (leaf(3000, Some(&middle)), vec![&old, &middle], ""),
        (leaf(2010, Some(&middle)), vec![&middle], "certificate expired"),
        (leaf(3000, Some(&old)), vec![&old], "intermediate certificate expired"),
        (leaf(3000, Some(&middle)), vec![], missing),
        (leaf(3000, Some(&foreign)), vec![&foreign], "certificate authority unknown"),
        (leaf(3000, None), vec![], "certificate is self-signed"),
        (Party::new("other.test", 3000, Some(&root)), vec![], "certificate is for another name"),
    ] {
        let server = leaf.serve(&chain, ok("")).await;
        let until_ms = if cause.ends_with("expired") { YEAR_2010_MS } else { YEAR_3000_MS };
        let certificate = Some(crate::Certificate { from_ms: YEAR_2000_MS, until_ms });
        let status = if cause.is_empty() { Status::Passed } else { failed(cause) };
        for scheme in ["https", "tls"] {
            let outcome = attempt(&server.url(scheme), &trusting(&file)).await;
            assert_eq!((&outcome.status, outcome.certificate), (&status, certificate));
            assert_eq!(outcome.phases.tls.is_some(), cause.is_empty());
        }
        assert_eq!(server.requests().is_empty(), !cause.is_empty(), "{cause}");
        let outcome = attempt(&server.url("https"), "verify = false").await;
        let until_ms = if cause == "certificate expired" { YEAR_2010_MS } else { YEAR_3000_MS };
        let own = Some(crate::Certificate { from_ms: YEAR_2000_MS, until_ms });
        assert_eq!((outcome.status, outcome.certificate), (Status::Passed, own));
    }
}

#[tokio::test]
async fn a_home_made_certificate_is_valid_only_for_its_names_and_from_an_issuer_that_is_a_ca() {
    let bare = |name, issuer: Option<&Party>| {
        Party::changed(name, 3000, issuer, |it| it.subject_alt_names.clear())
    };
    let (root, wildcard) = (Party::new("ca-root", 3000, None), bare("*.home.test", None));
    let damaged = |extension: u64| {
        Party::changed("nas.home.test", 3000, Some(&root), |it| {
            it.subject_alt_names.clear();
            // A list of names with a DNS name that is not ASCII.
            let (id, value) = ([2, 5, 29, extension], vec![0x30, 3, 0x82, 1, 0xff]);
            it.custom_extensions.push(rcgen::CustomExtension::from_oid_content(&id, value));
        })
    };
    let server = Party::new("printer.test", 3000, None);
    let marked = Party::changed("printer.test", 3000, None, |it| {
        it.subject_alt_names.clear();
        it.is_ca = IsCa::ExplicitNoCa;
    });
    let issued = bare("printer.test", Some(&root));
    let constrained = Party::changed("ca-other", 3000, None, |it| {
        let permitted_subtrees = vec![rcgen::GeneralSubtree::DnsName("other.test".into())];
        it.name_constraints =
            Some(rcgen::NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    });
    let status = async |leaf: &Party, trusted: &Party| {
        let (url, file) = (leaf.serve(&[], ok("")).await.url("https"), trusted.file());
        attempt(&url, &(trusting(&file) + "server_name = 'nas.home.test'")).await.status
    };
    let other_name = failed("certificate is for another name");
    assert_eq!(status(&wildcard, &wildcard).await, Status::Passed);
    assert_eq!(status(&marked, &marked).await, other_name);
    assert_eq!(status(&damaged(17), &root).await, other_name);
    assert_eq!(status(&damaged(37), &root).await, failed("certificate is not for servers"));
    for (issuer, is_ca) in [
        (&root, true),
        (&bare("unmarked", None), false),
        (&server, false),
        (&marked, false),
        (&issued, false),
        (&constrained, false),
    ] {
        let name = "nas.home.test";
        for leaf in [Party::new(name, 3000, Some(issuer)), bare(name, Some(issuer))] {
            let status = status(&leaf, issuer).await;
            assert_eq!(status == Status::Passed, is_ca, "{:?}: {status}", issuer.params);
        }
    }
}

#[tokio::test]
async fn the_earliest_expiry_on_the_longest_lasting_path_counts() {
    let [root, former] = ["ca-root", "ca-former"].map(|name| Party::new(name, 5000, None));
    let middle = Party::new("ca-middle", 5000, Some(&root));
    let leaf = Party::new("127.0.0.1", 4000, Some(&middle));
    let (short, cross) = (middle.reissued(3000, &root), root.reissued(2010, &former));
    let [short_root, old_root] = [3000, 2010].map(|year| root.reissued(year, &root));
    let namesake = Party::new("ca-middle", 5000, Some(&root));
    for (chain, trusted, year, status) in [
        (vec![&short], &root, 3000, Status::Passed),
        (vec![&namesake, &short], &root, 3000, Status::Passed),
        (vec![&short, &middle], &root, 4000, Status::Passed),
        (vec![&middle, &cross], &root, 4000, Status::Passed),
        (vec![&middle], &short_root, 3000, Status::Passed),
        (vec![&middle], &old_root, 2010, failed("CA certificate expired")),
    ] {
        let outcome =
            attempt(&leaf.serve(&chain, ok("")).await.url("tls"), &trusting(&trusted.file())).await;
        let until_ms = date_time_ymd(year, 1, 1).unix_timestamp() as u64 * 1000;
        assert_eq!((outcome.status, outcome.certificate.unwrap().until_ms), (status, until_ms));
    }
}

#[tokio::test]
async fn a_client_certificate_goes_only_to_the_host_of_the_url_and_its_rejection_is_noticed() {
    let (root, directory) = (Party::new("ca-root", 3000, None), tempfile::tempdir().unwrap());
    let keys = |until_year| {
        let path = directory.path().join("client");
        Party::new("client", until_year, Some(&root)).save(&path);
        format!(
            "verify = false\nclient_certificate = '{0}.pem'\nclient_key = '{0}.key'",
            path.display()
        )
    };
    let server = serve(root.config(&[], Some(&root)), ok("")).await;
    for url in [server.url("https"), server.url("tls")] {
        assert_eq!(attempt(&url, &keys(3000)).await.status, Status::Passed);
        assert_eq!(attempt(&url, &keys(2010)).await.status, failed("client certificate rejected"));
    }
    let first = Server::saying(redirect(302, &server.url("https"))).await;
    let outcome = attempt(&format!("http://localhost:{}", first.address.port()), &keys(3000)).await;
    assert_eq!(outcome.status, failed("client certificate required"));
}

#[tokio::test]
async fn a_server_of_only_http2_is_unknown_and_a_broken_one_is_down() {
    for (protocols, response, expected) in [
        (&["h2"][..], "", "cannot run: the server speaks only HTTP/2"),
        (
            &["h2", "http/1.1"],
            "HTTP/1.1 505 No\r\n\r\n",
            "cannot run: the server speaks only HTTP/2",
        ),
        (&["h2", "http/1.1"], "", "fails: connection closed without a response"),
        (&["h2", "http/1.1"], "HTTP/1.1 426 WebSocket\r\n\r\n", "fails: status 426"),
        (&[], "", "fails: connection closed without a response"),
        (&["imap"], "", "fails: the server does not offer HTTP"),
    ] {
        let mut config = Party::new("127.0.0.1", 3000, None).config(&[], None);
        config.alpn_protocols = protocols.iter().map(|it| Vec::from(*it)).collect();
        let outcome =
            attempt(&serve(config, response.into()).await.url("https"), "verify = false").await;
        assert!(outcome.status.to_string().starts_with(expected), "{protocols:?}: {outcome:?}");
    }
}

#[tokio::test]
async fn a_self_signed_certificate_is_its_own_authority_and_is_seen_at_each_attempt() {
    let own = Party::new("ca.test", 3000, None);
    // The body ends with the connection, and without TLS's close_notify.
    let (server, file) = (own.serve(&[], "HTTP/1.0 200 OK\r\n\r\nfine".into()).await, own.file());
    let keys = trusting(&file) + "server_name = 'ca.test'\ncontains = 'fine'";
    let check = check(&server.url("https"), &keys);
    for _ in 0..2 {
        let outcome = check.attempt().await;
        assert!(outcome.status == Status::Passed && outcome.certificate.is_some(), "{outcome:?}");
    }
}

#[tokio::test]
async fn of_all_hops_the_certificate_with_the_least_lifetime_left_counts() {
    let (mut response, mut url) = (ok(""), String::new());
    for year in [4000, 3000, 5000] {
        url = Party::new("127.0.0.1", year, None).serve(&[], response).await.url("https");
        response = redirect(302, &url);
    }
    let outcome = attempt(&url, "verify = false").await;
    assert_eq!(outcome.status, Status::Passed);
    assert_eq!(outcome.certificate.unwrap().until_ms, YEAR_3000_MS);
}

#[tokio::test]
async fn the_authority_applies_after_a_redirect_to_https() {
    let own = Party::new("127.0.0.1", 3000, None);
    let (secure, file) = (own.serve(&[], ok("")).await, own.file());
    let plain = Server::saying(redirect(301, &secure.url("https"))).await;
    assert_eq!(attempt(&plain.url("http"), &trusting(&file)).await.status, Status::Passed);
}

#[tokio::test]
async fn a_server_without_a_current_tls_is_named() {
    let hello_of_tls_1_0 =
        [&[22, 3, 1, 0, 42, 2, 0, 0, 38, 3, 1][..], &[9; 32], &[0, 0, 0x2f, 0]].concat();
    for (response, cause) in [
        (hello_of_tls_1_0, "TLS older than 1.2"),
        (vec![21, 3, 1, 0, 2, 2, 70], "TLS older than 1.2"),
        (b"HTTP/1.1 400 Bad Request\r\n\r\n".to_vec(), "the port does not speak TLS"),
        (Vec::new(), "connection closed in the TLS handshake"),
    ] {
        let outcome = attempt(&Server::saying(response).await.url("tls"), "").await;
        assert_eq!((outcome.status, outcome.certificate), (failed(cause), None));
    }
}
