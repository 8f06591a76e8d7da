use std::path::Path;

use super::*;

fn args() -> BusArgs {
    BusArgs {
        broker_url: "memory:".into(),
        broker_url_file: None,
        broker_ca_file: None,
        broker_cert_file: None,
        broker_key_file: None,
        exchange: "resources".into(),
    }
}

#[test]
fn exchange_names_are_checked() {
    assert!(args().config("test").is_ok());
    let args = BusArgs { exchange: "two words".into(), ..args() };
    assert!(matches!(args.config("test"), Err(BusSettingsError::Exchange(_))));
}

#[test]
fn a_missing_file_is_named() {
    let args = BusArgs { broker_url_file: Some("/nonexistent/url".into()), ..args() };
    let error = args.config("test").unwrap_err().to_string();
    assert!(error.contains("/nonexistent/url"), "{error}");
}

#[test]
fn files_that_cannot_be_parsed_are_named_and_never_quoted() {
    let dir = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| {
        let path = dir.path().join(name);
        std::fs::write(&path, text).unwrap();
        Some(path)
    };
    let pem = |label| format!("-----BEGIN {label}-----\nc2VjcmV0\n-----END {label}-----\n");
    let (certificate, key) = (pem("CERTIFICATE"), pem("PRIVATE KEY"));
    let valid = BusArgs {
        broker_ca_file: file("ca", &certificate),
        broker_cert_file: file("cert", &certificate),
        broker_key_file: file("key", &key),
        ..args()
    };
    assert!(valid.config("test").is_ok());
    for (name, args) in [
        ("url", BusArgs { broker_url_file: file("url", "a:b\nc2VjcmV0"), ..args() }),
        ("bad-ca", BusArgs { broker_ca_file: file("bad-ca", &key), ..args() }),
        (
            "one-line",
            BusArgs { broker_key_file: file("one-line", &key.replace('\n', " ")), ..valid.clone() },
        ),
        (
            "escaped",
            BusArgs { broker_key_file: file("escaped", &key.replace('\n', "\\n")), ..valid },
        ),
    ] {
        let error = args.config("test").unwrap_err();
        let text = format!("{error} {error:?}");
        assert!(!text.contains("c2VjcmV0"), "{text}");
        assert!(text.contains(name) || name == "url", "{text}");
    }
}

#[tokio::test]
async fn files_are_read_again_and_one_that_cannot_be_used_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let (url_file, ca_file) = (dir.path().join("url"), dir.path().join("ca"));
    let write = |path: &Path, text: &str| std::fs::write(path, text).unwrap();
    let ca = |body| format!("-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n");
    write(&url_file, "amqps://anna:first@hub");
    write(&ca_file, &ca("Zmlyc3Q="));
    let config = BusArgs {
        broker_url_file: Some(url_file.clone()),
        broker_ca_file: Some(ca_file.clone()),
        ..args()
    }
    .config("test")
    .unwrap();
    let BrokerUrl::Amqp(url) = &config.url else { panic!("{}", config.url) };

    for (url_text, body, password, expected_body) in [
        ("amqps://anna:first@hub", "Zmlyc3Q=", "first", "Zmlyc3Q="),
        ("amqps://anna:second@hub", "c2Vjb25k", "second", "c2Vjb25k"),
        // A file that is being written, and another broker.
        ("", "dGhpcmQ=", "second", "dGhpcmQ="),
        ("amqps://anna:third@elsewhere", "?", "second", "dGhpcmQ="),
        ("amqps://anna:third@hub", "?", "third", "dGhpcmQ="),
    ] {
        write(&url_file, url_text);
        write(&ca_file, &ca(body));
        let access = config.clone().files.access(url, &config.tls).await;
        assert_eq!(access.url.password, password, "{url_text}");
        assert_eq!(access.tls.authorities, Some(ca(expected_body)), "{body}");
    }
    drop(dir);
    assert_eq!(config.files.access(url, &config.tls).await.url.password, "third");
}
