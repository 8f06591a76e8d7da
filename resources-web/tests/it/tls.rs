//! Tests HTTPS with the operator's certificate.

use std::path::Path;
use std::sync::Arc;

use rcgen::{CertifiedKey, generate_simple_self_signed};
use resources_core::test_support::{eventually, in_time};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use crate::dashboard::{Dashboard, HttpResponse, settings};

const NAME: &str = "dashboard.example.com";

/// Writes a new certificate and its key.
fn write_certificate(dir: &Path) -> CertificateDer<'static> {
    let CertifiedKey { cert, signing_key } =
        generate_simple_self_signed([NAME.to_owned()]).unwrap();
    // Replace each file by renaming a new one, as renewal tools do.
    for (name, text) in [("cert.pem", cert.pem()), ("key.pem", signing_key.serialize_pem())] {
        let written = dir.join("new");
        std::fs::write(&written, text).unwrap();
        std::fs::rename(written, dir.join(name)).unwrap();
    }
    cert.der().clone()
}

async fn serve(dir: &TempDir, args: &[&str]) -> Dashboard {
    serve_files(&dir.path().join("cert.pem"), &dir.path().join("key.pem"), args).await
}

async fn serve_files(certificate: &Path, key: &Path, args: &[&str]) -> Dashboard {
    let (certificate, key) = (certificate.to_str().unwrap(), key.to_str().unwrap());
    let tls = ["--tls-certificate", certificate, "--tls-key", key, "--allowed-host", NAME];
    Dashboard::start(&[&tls[..], args].concat()).await
}

/// Requests a path over HTTPS, trusting `certificate` alone.
async fn get(
    dashboard: &Dashboard,
    certificate: &CertificateDer<'static>,
    path: &str,
) -> std::io::Result<HttpResponse> {
    let mut roots = RootCertStore::empty();
    roots.add(certificate.clone()).unwrap();
    let provider = Arc::new(resources_service::trust::crypto_provider());
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    let stream = TcpStream::connect(dashboard.address).await?;
    let name = ServerName::try_from(NAME).unwrap();
    let mut stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await?;
    let request = format!("GET {path} HTTP/1.1\r\nhost: {NAME}\r\nconnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await?;
    let mut bytes = Vec::new();
    // A server may close the connection without a TLS close notification.
    in_time("an answer", stream.read_to_end(&mut bytes)).await.ok();
    Ok(HttpResponse::read(&bytes))
}

#[tokio::test]
async fn a_new_certificate_is_used_without_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let first = write_certificate(dir.path());
    let dashboard = serve(&dir, &["--login", "optional"]).await;
    assert_eq!(get(&dashboard, &first, "/healthz").await.unwrap().status, 200);
    let second = write_certificate(dir.path());
    let is_new = async || get(&dashboard, &second, "/healthz").await.is_ok();
    eventually("the new certificate is used", is_new).await;
    assert!(get(&dashboard, &first, "/healthz").await.is_err());

    std::fs::write(dir.path().join("key.pem"), "damaged").unwrap();
    assert_eq!(get(&dashboard, &second, "/api/v1/hosts").await.unwrap().status, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn this_host_may_use_http_and_others_are_sent_to_https() {
    let dir = tempfile::tempdir().unwrap();
    write_certificate(dir.path());
    let dashboard = serve(&dir, &["--base-path", "/monitor"]).await;
    assert_eq!(dashboard.get("/monitor/api/v1/hosts").await.status, 200);
    let other = [("host", NAME), ("x-forwarded-for", "192.0.2.7")];
    let sent = dashboard.request("GET", "/monitor/?a=b", &other).await;
    let target = format!("https://{NAME}/monitor/?a=b");
    assert_eq!((sent.status, sent.header("location")), (307, Some(&*target)));
    assert_eq!(dashboard.request("POST", "/monitor/api/v1/session", &other).await.status, 403);
    assert_eq!(dashboard.request("GET", "/healthz", &other).await.status, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_damaged_key_ends_the_start_without_being_quoted() {
    let dir = tempfile::tempdir().unwrap();
    write_certificate(dir.path());
    let [certificate, key] = ["cert.pem", "key.pem"].map(|name| dir.path().join(name));
    std::fs::write(&key, "-----BEGIN PRIVATE KEY-----\nhunter2\n").unwrap();
    let args = [
        ["--listen", "127.0.0.1:0"],
        ["--tls-certificate", certificate.to_str().unwrap()],
        ["--tls-key", key.to_str().unwrap()],
    ];
    let bus = resources_core::bus::Bus::open(resources_core::bus::BusConfig::in_memory("test"));
    let error = resources_web::Server::bind(settings(&args.concat()).unwrap(), bus).await;
    let error = error.map(|_| ()).unwrap_err().to_string();
    assert!(error.contains("key.pem") && !error.contains("hunter2"), "{error}");
}

#[tokio::test]
async fn only_a_hub_with_its_own_ca_offers_the_ca_certificate() {
    for (file, is_own) in [("page/certificate.pem", true), ("cert.pem", false)] {
        let dir = tempfile::tempdir().unwrap();
        let path = |name: &str| dir.path().join(name);
        let certificate = write_certificate(dir.path());
        let read = |name| std::fs::read_to_string(path(name)).unwrap();
        std::fs::write(path("authority.pem"), read("cert.pem")).unwrap();
        let ca_file = path("dashboard-authority.pem");
        std::fs::write(&ca_file, read("key.pem") + &read("cert.pem")).unwrap();
        std::fs::create_dir(path("page")).unwrap();
        std::fs::rename(path("cert.pem"), path(file)).unwrap();
        let users = path("users.sqlite");
        let args = ["--login", "required", "--users", users.to_str().unwrap()];
        let dashboard = serve_files(&path(file), &path("key.pem"), &args).await;
        let get = async |path| get(&dashboard, &certificate, path).await.unwrap();

        assert_eq!(get("/api/v1/session").await.json()["has_own_ca"] == true, is_own);
        let socket = get("/api/v1/socket-problem").await.json();
        assert_eq!(socket["needs_ca"], is_own);
        assert_eq!(socket["problem"].as_str().unwrap().contains("proxy"), !is_own);
        let download = get("/resources-ca.crt").await;
        assert_eq!(download.status, if is_own { 200 } else { 404 });
        if is_own {
            assert_eq!(download.header("content-type"), Some("application/x-x509-ca-cert"));
            let pem = download.text();
            assert_eq!(CertificateDer::from_pem_slice(pem.as_bytes()).unwrap(), certificate);
            assert!(!pem.contains("KEY"));
            // The CA for trackers can sign for any name, so it is never offered instead.
            std::fs::remove_file(ca_file).unwrap();
            assert_eq!(get("/resources-ca.crt").await.status, 404);
        }

        let proxy = [("x-forwarded-for", "192.0.2.7"), ("x-forwarded-proto", "https")];
        let socket = dashboard.request("GET", "/api/v1/socket-problem", &proxy).await.json();
        assert!(socket["problem"].as_str().unwrap().contains("reverse proxy"));
        dashboard.stop().await;
    }
}
