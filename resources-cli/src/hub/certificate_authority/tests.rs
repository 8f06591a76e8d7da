use std::os::unix::fs::PermissionsExt as _;

use super::*;

fn mode(path: PathBuf) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn a_renewed_certificate_keeps_its_key_and_its_ca() {
    let dir = tempfile::tempdir().unwrap();
    let files =
        |name: &str| fs::read_to_string(dir.path().join(BROKER_CERTIFICATE).join(name)).unwrap();
    let (pem, names) = {
        let authority = CertificateAuthority::open(dir.path()).unwrap();
        let mut broker = authority.certificate(BROKER_CERTIFICATE).unwrap();
        assert!(broker.is_due());
        broker.names.extend(["hub.example.com".to_owned(), "192.0.2.1".to_owned()]);
        authority.renew(&mut broker).unwrap();
        assert!(!broker.is_due());
        (authority.pem, broker.names)
    };
    let before = [files(KEY_FILE), files(CERTIFICATE_FILE)];

    let again = CertificateAuthority::open(dir.path()).unwrap();
    assert_eq!(again.pem, pem);
    let [mut found] = <[_; 1]>::try_from(certificates(dir.path()).unwrap()).unwrap();
    assert_eq!((found.name(), &found.names), (BROKER_CERTIFICATE.to_owned(), &names));
    again.renew(&mut found).unwrap();
    assert_eq!(files(KEY_FILE), before[0]);
    assert_ne!(files(CERTIFICATE_FILE), before[1]);

    assert_eq!(mode(dir.path().join(CA_KEY_FILE)), 0o600);
    assert_eq!(mode(dir.path().join(BROKER_CERTIFICATE).join(KEY_FILE)), 0o640);
}

#[test]
fn names_that_are_added_at_the_same_time_are_all_stored() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path();
    let added = ["a", "b", "c", "d", "e", "f"];
    std::thread::scope(|scope| {
        for name in added {
            scope.spawn(move || {
                let authority = CertificateAuthority::open(path).unwrap();
                let mut broker = authority.certificate(BROKER_CERTIFICATE).unwrap();
                broker.names.insert(name.to_owned());
                authority.renew(&mut broker).unwrap();
            });
        }
    });
    assert!(certificates(path).unwrap()[0].names.iter().eq(&added));
}

#[test]
fn a_name_is_stored_only_with_its_certificate() {
    let dir = tempfile::tempdir().unwrap();
    let authority = CertificateAuthority::open(dir.path()).unwrap();
    let mut broker = authority.certificate(BROKER_CERTIFICATE).unwrap();
    broker.names.insert("hub".to_owned());
    // A directory in place of the temporary file makes writing the certificate fail.
    fs::create_dir_all(dir.path().join(BROKER_CERTIFICATE).join(".next-certificate.pem.tmp"))
        .unwrap();
    assert!(authority.renew(&mut broker).is_err());
    assert!(authority.certificate(BROKER_CERTIFICATE).unwrap().names.is_empty());
}

#[test]
fn a_damaged_key_is_named_and_not_replaced() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(CA_KEY_FILE);
    fs::write(&path, "secret").unwrap();
    let error = CertificateAuthority::open(dir.path()).err().unwrap().to_string();
    assert!(error.contains(CA_KEY_FILE) && !error.contains("secret"), "{error}");
    assert_eq!(fs::read_to_string(path).unwrap(), "secret");
}
