use super::*;

#[test]
fn a_key_needs_its_line_breaks() {
    let key = "-----BEGIN PRIVATE KEY-----\nAAECAw==\n-----END PRIVATE KEY-----\n";
    assert!(holds_private_key(key.as_bytes()));
    for damaged in [
        key.replace('\n', "\\n"),
        key.replace('\n', " "),
        key.replace("==", "=?"),
        key.replace("PRIVATE KEY", "CERTIFICATE"),
        key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"),
        String::new(),
    ] {
        assert!(!holds_private_key(damaged.as_bytes()), "{damaged}");
    }
}

#[test]
fn the_expiry_of_a_certificate_is_read() {
    let ends_in = |year| {
        let mut params = rcgen::CertificateParams::new(vec!["localhost".to_owned()]).unwrap();
        params.not_after = rcgen::date_time_ymd(year, 1, 1);
        params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap()
    };
    let (first, second) = (ends_in(2031), ends_in(2030));
    assert_eq!(certificate_expiry_ms(first.der()), Some(1_924_992_000_000));
    let both = first.pem() + &second.pem();
    assert_eq!(certificate_expiries_ms(both.as_bytes()), [1_924_992_000_000, 1_893_456_000_000]);
    assert_eq!((certificate_expiry_ms(b"x"), certificate_expiries_ms(b"x")), (None, vec![]));
}

#[test]
fn one_damaged_certificate_spoils_the_file() {
    let certificate = "-----BEGIN CERTIFICATE-----\nAAECAw==\n-----END CERTIFICATE-----\n";
    assert!(holds_certificates(certificate.repeat(2).as_bytes()));
    let damaged = certificate.replace("AAEC", "A?EC");
    assert!(!holds_certificates(format!("{certificate}{damaged}").as_bytes()));
    assert!(!holds_certificates(b""));
}

#[tokio::test]
async fn a_named_self_signed_certificate_is_trusted_although_it_is_a_ca() {
    let key = rcgen::KeyPair::generate().unwrap();
    let mut params = rcgen::CertificateParams::new(["hub".to_owned()]).unwrap();
    params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let certificate = params.self_signed(&key).unwrap();
    let server = rustls::ServerConfig::builder_with_provider(
        resources_service::trust::crypto_provider().into(),
    )
    .with_safe_default_protocol_versions()
    .unwrap()
    .with_no_client_auth()
    .with_single_cert(vec![certificate.der().clone()], key.into());
    let server = tokio_rustls::TlsAcceptor::from(std::sync::Arc::new(server.unwrap()));
    for (is_named, host, expected) in
        [(true, "hub", true), (true, "other", false), (false, "hub", false)]
    {
        let files = TlsFiles { authorities: is_named.then(|| certificate.pem()), identity: None };
        let client =
            tokio_rustls::TlsConnector::from(std::sync::Arc::new(files.client_config().unwrap()));
        let (near, far) = tokio::io::duplex(1 << 16);
        let (connected, _) =
            tokio::join!(client.connect(host.try_into().unwrap(), near), server.accept(far));
        assert_eq!(connected.is_ok(), expected, "{host}: {connected:?}");
    }
}
