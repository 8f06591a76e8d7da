use super::super::findings::Status;
use super::*;

#[test]
fn a_certificate_is_to_be_renewed_in_its_last_two_weeks() {
    const DAY_MS: u64 = 24 * 3_600_000;
    let now_ms = 1_800_000_000_000;
    for (expires_ms, status, words) in [
        (now_ms + 80 * DAY_MS, Status::Ok, "the broker's certificate is valid for 80 days"),
        (now_ms + 3 * DAY_MS + 7_200_000, Status::Warning, "expires in 3 days"),
        (now_ms - DAY_MS, Status::Wrong, "expired 24 h ago"),
    ] {
        let mut findings = Findings::default();
        check_validity("the broker's certificate", 0..expires_ms, now_ms, &mut findings);
        let finding = &findings.all()[0];
        assert_eq!(finding.status, status);
        assert!(finding.text.contains(words), "{}", finding.text);
    }
}

#[test]
fn on_a_hub_the_certificate_for_other_hosts_is_checked() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("broker/certificate.pem");
    let mut findings = Findings::default();
    check_hub_file(&file, 0, &mut findings);
    assert!(findings.all().is_empty(), "this is no hub");
    std::fs::create_dir(dir.path().join("broker")).unwrap();
    check_hub_file(&file, 0, &mut findings);
    assert!(findings.has(|found| found.status != Status::Ok && found.text.contains("is missing")));
    findings.remove("certificate");
    let made = rcgen::generate_simple_self_signed(["hub".to_owned()]).unwrap();
    std::fs::write(&file, made.cert.pem()).unwrap();
    check_hub_file(&file, u64::MAX, &mut findings);
    let [finding, authority] = findings.all() else { panic!("{findings:?}") };
    assert!(finding.status == Status::Wrong && finding.text.contains("hub"), "{finding:?}");
    assert!(authority.text.contains("authority.pem is missing"), "{authority:?}");
}

fn write_hub_files(dir: &Path) -> [std::path::PathBuf; 3] {
    let files = ["broker/certificate.pem", "page/certificate.pem", "authority.pem"];
    let files = files.map(|file| dir.join(file));
    for file in &files {
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        // It is valid from 1975.
        let made = rcgen::generate_simple_self_signed(["hub".to_owned()]).unwrap();
        std::fs::write(file, made.cert.pem()).unwrap();
    }
    files
}

#[test]
fn each_damaged_certificate_of_a_hub_is_named() {
    let dir = tempfile::tempdir().unwrap();
    for damaged in write_hub_files(dir.path()) {
        let [broker, ..] = write_hub_files(dir.path());
        std::fs::write(&damaged, "").unwrap();
        let mut findings = Findings::default();
        check_hub_file(&broker, 1_800_000_000_000, &mut findings);
        let text = format!("{} is missing, unreadable or damaged", damaged.display());
        assert!(findings.has(|it| it.status == Status::Warning && it.text == text), "{findings:?}");
    }
}

#[test]
fn each_certificate_of_a_hub_that_begins_in_the_future_is_named() {
    let dir = tempfile::tempdir().unwrap();
    let files = write_hub_files(dir.path());
    let mut findings = Findings::default();
    check_hub_file(&files[0], 0, &mut findings);
    assert_eq!(findings.all().len(), 3);
    for (finding, name) in findings.all().iter().zip(["other hosts", "dashboard", "CA"]) {
        let is_named = finding.text.contains(&format!("{name} is not valid yet"));
        assert!(finding.status == Status::Wrong && is_named, "{finding:?}");
    }
}

#[test]
fn devices_are_to_replace_an_earlier_ca_until_the_operator_deletes_the_marker() {
    let dir = tempfile::tempdir().unwrap();
    let findings = || {
        let mut findings = Findings::default();
        check_dashboard_ca(&dir.path().join("broker/certificate.pem"), &mut findings);
        format!("{:?}", findings.all())
    };
    assert_eq!(findings(), "[]");
    let [.., authority] = write_hub_files(dir.path());
    assert!(findings().contains("dashboard-authority.pem is missing"));
    std::fs::copy(authority, dir.path().join(DASHBOARD_CA_FILE)).unwrap();
    assert_eq!(findings(), "[]");
    let marker = dir.path().join(EARLIER_CA_MARKER);
    std::fs::write(&marker, "").unwrap();
    assert!(findings().contains(&format!("and then delete {}", marker.display())));
    std::fs::write(dir.path().join("page/names"), "dev\nnas\n").unwrap();
    assert_eq!(findings().contains("replace dev with"), cfg!(unix));
}

#[test]
fn each_reason_of_tls_has_its_advice() {
    let invalid = |cause| format!("TLS: invalid peer certificate: {cause}");
    for (reason, expected) in [
        (invalid("certificate expired: verification time 9 (UNIX)"), "renew the server's"),
        (invalid("UnknownIssuer"), "--broker-ca-file"),
        (invalid("certificate not valid for name \"a\""), "names in the URL"),
        (invalid("certificate not valid yet: 9"), "clock"),
        (invalid("BadEncoding"), "check the server's certificate"),
        (rustls::Error::NoCertificatesPresented.to_string(), "check the server's certificate"),
        ("received fatal alert: CertificateExpired".to_owned(), "this client's certificate"),
        ("received corrupt message of type InvalidContentType".to_owned(), "has no TLS"),
    ] {
        let found = advice(&reason, TRUST_BROKER).unwrap();
        assert!(found.contains(expected), "{reason}: {found}");
    }
    assert_eq!(advice("cannot connect: Connection refused (os error 111)", TRUST_BROKER), None);
}

#[test]
fn a_reason_that_only_mentions_a_certificate_gets_no_advice_about_tls() {
    let reason = "cannot reach https://certificate.example.com/: connection refused";
    assert_eq!(advice(reason, TRUST_WEB), None);
}

#[cfg(unix)]
#[test]
fn an_address_that_the_certificate_lacks_is_named() {
    let [name, old, new] = ["hub.example.com", "192.0.2.1", "192.0.2.9"].map(str::to_owned);
    let made = rcgen::generate_simple_self_signed([name.clone(), old]).unwrap();
    let mut findings = Findings::default();
    check_names(made.cert.pem().as_bytes(), &[name, new], &mut findings);
    let [finding] = findings.all() else { panic!("{findings:?}") };
    assert!(finding.text.contains("lacks 192.0.2.9"), "{finding:?}");
}
