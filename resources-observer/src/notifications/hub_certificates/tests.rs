use std::fs;
use std::path::Path;

use super::*;

const DAY_MS: u64 = 24 * 3_600_000;
const START_OF_2030_MS: u64 = 1_893_456_000_000;

fn expiring(year: i32) -> String {
    let mut params = rcgen::CertificateParams::new(["hub".to_owned()]).unwrap();
    params.not_after = rcgen::date_time_ymd(year, 1, 1);
    params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap().pem()
}

fn note_at(certificates: &mut HubCertificates, now_ms: u64) -> String {
    certificates.problem(now_ms).map(|problem| problem.note.clone()).unwrap_or_default()
}

#[test]
fn the_first_certificate_to_expire_is_a_problem_from_its_last_two_weeks_until_it_is_renewed() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("issued.pem");
    let certificates = &mut HubCertificates::new(&file);
    fs::write(&file, expiring(2031) + &expiring(2030)).unwrap();
    assert_eq!(note_at(certificates, START_OF_2030_MS - 15 * DAY_MS), "");
    assert!(
        note_at(certificates, START_OF_2030_MS - 13 * DAY_MS).contains("after 2030-01-01; run")
    );
    assert!(note_at(certificates, START_OF_2030_MS).contains("expired on 2030-01-01"));
    fs::write(&file, expiring(2031)).unwrap();
    assert_eq!(note_at(certificates, START_OF_2030_MS + READ_EVERY_MS), "");
    assert!(note_at(certificates, 0).contains("not yet valid"));
}

#[test]
fn a_missing_or_damaged_file_is_a_problem_only_where_certificates_were_issued() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("issued.pem");
    let is_unreadable = |file: &Path| {
        note_at(&mut HubCertificates::new(file), START_OF_2030_MS).contains("damaged")
    };
    fs::write(dir.path().join("authority.pem"), expiring(2031)).unwrap();
    assert_eq!(note_at(&mut HubCertificates::new(&file), 0), "", "it only trusts a hub's CA");

    let cut = expiring(2031) + &expiring(2031)[..100];
    for text in ["", "garbage", &cut] {
        fs::write(&file, text).unwrap();
        assert!(is_unreadable(&file), "{text}");
    }

    fs::write(&file, expiring(2031)).unwrap();
    let running = &mut HubCertificates::new(&file);
    assert_eq!(note_at(running, START_OF_2030_MS), "");
    fs::remove_file(&file).unwrap();
    assert!(note_at(running, START_OF_2030_MS + READ_EVERY_MS).contains("missing"));
    fs::create_dir(dir.path().join("broker")).unwrap();
    assert!(is_unreadable(&file), "also after a restart");
}
