//! Compares our verdicts on generated certificate chains with those of `openssl verify`.

use std::path::Path;
use std::process::Command;

use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::KeyUsagePurpose::{DigitalSignature, KeyCertSign};
use rcgen::{
    BasicConstraints, CertificateParams, CustomExtension, DnType, GeneralSubtree, IsCa,
    NameConstraints, SanType, date_time_ymd,
};
use resources_service::test_support::skip;

use super::tls::{Party, trusting};
use super::*;

const NAME: &str = "nas.home.test";
const CHAINS: u64 = 400;

/// Runs `openssl` in `dir`, and returns its output or its error. `None` if it is not installed.
pub(crate) fn openssl(arguments: &str, dir: &Path) -> Option<Result<Vec<u8>, String>> {
    let output = Command::new("openssl").args(arguments.split(' ')).current_dir(dir).output();
    let output = output.inspect_err(|_| skip("openssl is missing")).ok()?;
    let error = || String::from_utf8_lossy(&output.stderr).into_owned();
    Some(output.status.success().then(|| output.stdout.clone()).ok_or_else(error))
}

fn constrain(params: &mut CertificateParams, name: &str) {
    let permitted_subtrees = vec![GeneralSubtree::DnsName(name.into())];
    params.name_constraints =
        Some(NameConstraints { permitted_subtrees, excluded_subtrees: vec![] });
}

/// Each is applied to any certificate of a chain.
const CHANGES: [fn(&mut CertificateParams); 19] = [
    |it| it.subject_alt_names.clear(),
    |it| it.subject_alt_names = vec![SanType::DnsName("other.test".try_into().unwrap())],
    |it| it.subject_alt_names = vec![SanType::DnsName("*.home.test".try_into().unwrap())],
    |it| it.distinguished_name.push(DnType::CommonName, "other.test"),
    |it| it.is_ca = IsCa::Ca(BasicConstraints::Unconstrained),
    |it| it.is_ca = IsCa::Ca(BasicConstraints::Constrained(0)),
    |it| it.is_ca = IsCa::Ca(BasicConstraints::Constrained(1)),
    |it| it.is_ca = IsCa::ExplicitNoCa,
    |it| it.is_ca = IsCa::NoCa,
    |it| it.key_usages = vec![KeyCertSign],
    |it| it.key_usages = vec![DigitalSignature],
    |it| it.extended_key_usages = vec![ClientAuth],
    |it| it.extended_key_usages = vec![ServerAuth],
    |it| it.not_after = date_time_ymd(2010, 1, 1),
    |it| it.not_before = date_time_ymd(2900, 1, 1),
    |it| constrain(it, "home.test"),
    |it| constrain(it, "other.test"),
    |it| it.custom_extensions.push(CustomExtension::from_oid_content(&[1, 2, 3], vec![5, 0])),
    |it| {
        let mut unknown = CustomExtension::from_oid_content(&[1, 2, 4], vec![5, 0]);
        unknown.set_criticality(true);
        it.custom_extensions.push(unknown);
    },
];

#[tokio::test]
async fn no_chain_passes_that_openssl_refuses() {
    let (dir, mut passed, mut home_made, mut wrong) =
        (tempfile::tempdir().unwrap(), 0, 0, Vec::new());
    for seed in 0..CHAINS {
        let (mut random, mut chain, mut story) =
            (fastrand::Rng::with_seed(seed), Vec::new(), Vec::new());
        let issuers = [0, 1, 1, 1, 2, 2, 3][random.usize(..7)];
        // Half of the servers have a certificate for which our own code decides.
        let home_made_by = [Some(0), Some(4), None, None][random.usize(..4)];
        for name in ["ca-a", "ca-b", "ca-c"][..issuers].iter().chain([&NAME]) {
            let mut changes: Vec<_> = home_made_by.filter(|_| *name == NAME).into_iter().collect();
            changes.extend((0..random.usize(..5) / 2).map(|_| random.usize(..CHANGES.len())));
            let change =
                |it: &mut CertificateParams| changes.iter().for_each(|at| CHANGES[*at](it));
            chain.push(Party::changed(name, 3000, chain.last(), change));
            story.push(changes);
        }
        let trusted_at = if random.u8(..4) == 0 { random.usize(..chain.len()) } else { 0 };
        let (trusted, (leaf, sent)) = (chain[trusted_at].file(), chain.split_last().unwrap());
        // A certificate that is trusted itself needs no issuer. OpenSSL would examine any that is
        // sent with it, and we do not.
        let sent: Vec<_> = sent.iter().skip(1).rev().filter(|_| trusted_at < issuers).collect();
        let url = leaf.serve(&sent, ok("")).await.url("https");
        let keys = format!("{}server_name = '{NAME}'", trusting(&trusted));
        if attempt(&url, &keys).await.status != Status::Passed {
            continue;
        }
        let pem: String = [leaf].into_iter().chain(sent).map(|it| it.certificate.pem()).collect();
        std::fs::write(dir.path().join("chain"), pem).unwrap();
        // curl, too, trusts a certificate that is not self-signed.
        let verify = format!(
            "verify -partial_chain -purpose sslserver -verify_hostname {NAME} -trusted {} -untrusted \
             chain chain",
            trusted.path().display()
        );
        let Some(verdict) = openssl(&verify, dir.path()) else { return };
        wrong.extend(verdict.err().map(|error| format!("seed {seed}, {story:?}: {error}")));
        (passed, home_made) = (passed + 1, home_made + u64::from(home_made_by.is_some()));
    }
    assert!(wrong.is_empty(), "{} of {passed}:\n{}", wrong.len(), wrong.join("\n"));
    assert!(
        passed > CHAINS / 5 && home_made > CHAINS / 20,
        "{passed} and {home_made} prove little"
    );
}
