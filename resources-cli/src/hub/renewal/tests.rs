use std::fs;

use super::super::certificate_authority::{is_valid_for, public_key};
use super::super::record::RecordEditor;
use super::*;

#[test]
fn a_new_address_renews_the_certificate_once() {
    let dir = tempfile::tempdir().unwrap();
    let tls = dir.path().join("tls");
    let due = || renew(&tls, Renew::Due).unwrap().len();
    let has = |name| is_valid_for(&fs::read(tls.join("broker/certificate.pem")).unwrap(), name);
    assert_eq!((due(), due()), (1, 0));

    let mut editor = RecordEditor::open(&tls).unwrap();
    editor.record.address = Some("hub.example.com".to_owned());
    editor.store().unwrap();
    assert!(!has("hub.example.com"));
    assert_eq!((due(), due()), (1, 0));
    assert!(has("hub.example.com") && has("localhost"));

    fs::write(tls.join("broker/names"), "2001:db8::7\n").unwrap();
    assert_eq!((due(), due()), (1, 0));
    assert!(has("2001:db8::7"));
}

#[test]
fn the_list_for_the_observer_follows_the_certificates() {
    let dir = tempfile::tempdir().unwrap();
    let tls = dir.path().join("tls");
    let text = |name| fs::read_to_string(tls.join(name)).unwrap();
    for which in [Renew::Due, Renew::All] {
        renew(&tls, which).unwrap();
        assert_eq!(text("issued.pem"), text("broker/certificate.pem"));
    }
    fs::remove_file(tls.join("issued.pem")).unwrap();
    assert!(renew(&tls, Renew::Due).unwrap().is_empty());
    assert_eq!(text("issued.pem"), text("broker/certificate.pem"));
}

#[test]
fn the_daily_renewal_replaces_a_damaged_certificate_and_keeps_its_key() {
    let dir = tempfile::tempdir().unwrap();
    let tls = dir.path().join("tls");
    let text = |name| fs::read_to_string(tls.join(name)).unwrap();
    renew(&tls, Renew::Due).unwrap();
    for name in ["broker/certificate.pem", "authority.pem", "issued.pem"] {
        let whole = text(name);
        for damaged in [&whole.as_bytes()[..100], b"", b"\xff"] {
            fs::write(tls.join(name), damaged).unwrap();
            renew(&tls, Renew::Due).unwrap();
            assert_eq!(public_key(&text(name)).unwrap(), public_key(&whole).unwrap(), "{name}");
        }
    }
    assert_ne!(public_key(&text("authority.pem")), public_key(&text("issued.pem")));
}

#[test]
fn the_dashboard_gets_renewed_files_only_when_they_fit() {
    let dir = tempfile::tempdir().unwrap();
    let tls = dir.path().join("tls");
    let [certificate, key] = ["own.pem", "own.key"].map(|name| dir.path().join(name));
    let mut editor = RecordEditor::open(&tls).unwrap();
    editor.record.operator_certificate =
        Some(OperatorCertificate { certificate: certificate.clone(), key: key.clone() });
    editor.store().unwrap();
    fs::create_dir(operator_certificate_dir(&tls)).unwrap();
    let [old, new] = [(); 2].map(|()| rcgen::generate_simple_self_signed([]).unwrap());
    for (signed, signing, expected) in [(&old, &old, &old), (&new, &old, &old), (&new, &new, &new)]
    {
        fs::write(&certificate, signed.cert.pem()).unwrap();
        fs::write(&key, signing.signing_key.serialize_pem()).unwrap();
        renew(&tls, Renew::Due).unwrap();
        let copy =
            fs::read_to_string(operator_certificate_dir(&tls).join("certificate.pem")).unwrap();
        assert_eq!(copy, expected.cert.pem());
    }
}
