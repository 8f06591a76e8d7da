use std::os::unix::fs::PermissionsExt as _;

use super::*;

fn mode(path: PathBuf) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn a_new_key_is_on_the_curve_p256() {
    let dir = tempfile::tempdir().unwrap();
    let new = key(&dir.path().join(KEY_FILE), 0o600).unwrap();
    assert_eq!(new.algorithm(), &rcgen::PKCS_ECDSA_P256_SHA256);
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

/// Replaces the certificate at `path` with one that is valid in these years.
fn replace_with_years(path: &Path, years: Range<i32>) -> Range<u64> {
    let mut params = CertificateParams::new(["hub".to_owned()]).unwrap();
    params.not_before = rcgen::date_time_ymd(years.start, 1, 1);
    params.not_after = rcgen::date_time_ymd(years.end, 1, 1);
    let pem = params.self_signed(&KeyPair::generate().unwrap()).unwrap().pem();
    fs::write(path, &pem).unwrap();
    validity_of(&pem).unwrap()
}

#[test]
fn a_certificate_from_the_future_is_replaced_by_one_that_is_valid_by_both_clocks() {
    let dir = tempfile::tempdir().unwrap();
    let authority = CertificateAuthority::open(dir.path()).unwrap();
    fs::create_dir(dir.path().join("page")).unwrap();
    let future_ms = replace_with_years(&dir.path().join("page").join(CERTIFICATE_FILE), 2200..2201);
    let mut page = authority.certificate("page").unwrap();
    page.names.insert("hub".to_owned());
    assert!(page.is_due());
    authority.renew(&mut page).unwrap();
    let validity_ms = page.validity_ms.clone().unwrap();
    assert!(validity_ms.contains(&now_ms()) && validity_ms.end == future_ms.end && !page.is_due());

    page.validity_ms = Some(now_ms() - 62 * DAY_MS..future_ms.end);
    assert!(page.is_due());
    authority.renew(&mut page).unwrap();
    assert!(page.validity_ms.unwrap().end <= now_ms() + VALIDITY_MS);
}

#[test]
fn a_ca_that_was_made_under_a_wrong_clock_becomes_valid_and_keeps_its_key() {
    let dir = tempfile::tempdir().unwrap();
    let pem = || CertificateAuthority::open(dir.path()).unwrap().pem;
    let key = || fs::read(dir.path().join(CA_KEY_FILE)).unwrap();
    pem();
    let first_key = key();
    for years in [2200..2220, 1970..1990] {
        replace_with_years(&dir.path().join(CA_FILE), years);
        let corrected = pem();
        assert!(validity_of(&corrected).unwrap().contains(&now_ms()));
        assert_eq!((pem(), key()), (corrected, first_key.clone()));
    }
}

#[test]
fn serial_numbers_are_long_and_differ_within_a_millisecond() {
    let serial = || params(Vec::new(), VALIDITY_MS, None).unwrap().serial_number.unwrap();
    let serials: BTreeSet<_> = (0..100).map(|_| serial().to_bytes()).collect();
    assert!(serials.len() == 100 && serials.iter().all(|serial| serial.len() == 16));
}

#[test]
fn a_damaged_or_replaced_certificate_is_not_that_of_another_authority() {
    let [dir, other_dir] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let pem_in = |dir: &Path| CertificateAuthority::open(dir).unwrap().pem;
    let first = pem_in(dir.path());
    fs::remove_file(dir.path().join(CA_FILE)).unwrap();
    assert!(!is_other_authority(Some(&pem_in(dir.path())), Some(&first)));
    assert!(!is_other_authority(Some("damaged"), Some(&first)));
    assert!(is_other_authority(Some(&pem_in(other_dir.path())), Some(&first)));
    assert!(is_other_authority(None, Some(&first)));
}
