//! Tests `/relay`: a bus that connects through it to each broker, its limits, and the installer.

use std::net::SocketAddr;
use std::num::NonZeroU16;
use std::sync::Arc;

use futures_util::{SinkExt as _, StreamExt as _};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use resources_core::bus::inspect::Inspector;
use resources_core::bus::{Bus, BusConfig, Message, Source, TlsFiles};
use resources_core::test_support::{
    Nats, bus_config, eventually, in_time, shared_broker, unique_exchange,
};
use resources_model::contract::{Topic, TraceParent};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::{self, Message as Frame};
use tokio_tungstenite::{WebSocketStream, client_async};
use url::Url;

use crate::dashboard::Dashboard;

/// A CA, and the certificate that it issued for `127.0.0.1` and `broker.invalid`.
struct Certificates {
    ca: String,
    dir: TempDir,
}

impl Certificates {
    fn new() -> Self {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let ca = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
        let names = ["127.0.0.1", "broker.invalid"].map(String::from);
        let mut params = CertificateParams::new(names).unwrap();
        params.distinguished_name.push(DnType::CommonName, "hub");
        let (key, dir) = (KeyPair::generate().unwrap(), tempfile::tempdir().unwrap());
        let this = Self { ca: ca.pem(), dir };
        std::fs::write(this.path("chain"), params.signed_by(&key, &ca).unwrap().pem()).unwrap();
        std::fs::write(this.path("key"), key.serialize_pem()).unwrap();
        this
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).to_str().unwrap().to_owned()
    }

    async fn dashboard(&self, args: &[&str]) -> Dashboard {
        let (chain, key) = (self.path("chain"), self.path("key"));
        let own = ["--tls-certificate", &chain, "--tls-key", &key, "--base-path", "/monitor"];
        Dashboard::start(&[&own, args].concat()).await
    }

    fn config(&self, url: &str, dashboard: &Dashboard) -> BusConfig {
        let url = format!("{url}?via=https://{}/monitor", dashboard.address);
        let tls = TlsFiles { authorities: Some(self.ca.clone()), identity: None };
        BusConfig { tls, ..bus_config(&url, &unique_exchange()) }
    }

    /// A TLS listener in front of a `plain` one.
    async fn listen_before(&self, plain: String) -> SocketAddr {
        let chain = vec![CertificateDer::from_pem_file(self.path("chain")).unwrap()];
        let key = PrivateKeyDer::from_pem_file(self.path("key")).unwrap();
        let provider = Arc::new(resources_service::trust::crypto_provider());
        let config = rustls::ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, key));
        let acceptor = TlsAcceptor::from(Arc::new(config.unwrap()));
        serve(move |tcp| {
            let (acceptor, plain) = (acceptor.clone(), plain.clone());
            async move {
                let Ok(mut tls) = acceptor.accept(tcp).await else { return };
                let mut plain = TcpStream::connect(plain).await.unwrap();
                tokio::io::copy_bidirectional(&mut tls, &mut plain).await.ok();
            }
        })
        .await
    }
}

async fn serve<F>(connection: impl Fn(TcpStream) -> F + Send + 'static) -> SocketAddr
where
    F: Future<Output = ()> + Send + 'static,
{
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((tcp, _)) = listener.accept().await {
            tokio::spawn(connection(tcp));
        }
    });
    address
}

/// A broker that repeats what it receives.
pub(crate) async fn echo() -> String {
    let repeat = async |mut tcp: TcpStream| {
        let (mut from, mut to) = tcp.split();
        tokio::io::copy(&mut from, &mut to).await.ok();
    };
    serve(repeat).await.to_string()
}

/// Opens the WebSocket at `path`, or returns the status of the error response.
pub(crate) async fn open(
    dashboard: &Dashboard,
    path: &str,
    headers: &[(&'static str, &str)],
) -> Result<WebSocketStream<TcpStream>, u16> {
    let mut request = format!("ws://{}{path}", dashboard.address).into_client_request().unwrap();
    for (name, value) in headers {
        request.headers_mut().insert(*name, value.parse().unwrap());
    }
    let tcp = TcpStream::connect(dashboard.address).await.unwrap();
    match in_time("an answer", client_async(request, tcp)).await {
        Ok((socket, _)) => Ok(socket),
        Err(tungstenite::Error::Http(response)) => Err(response.status().as_u16()),
        Err(error) => panic!("{error}"),
    }
}

/// Whether `bytes` come back from [`echo`].
pub(crate) async fn is_carried(socket: &mut WebSocketStream<TcpStream>, bytes: &[u8]) -> bool {
    socket.send(Frame::binary(bytes.to_vec())).await.unwrap();
    let response = async {
        loop {
            match socket.next().await {
                Some(Ok(Frame::Ping(_))) => {}
                other => return matches!(other, Some(Ok(Frame::Binary(back))) if back == bytes),
            }
        }
    };
    in_time("an answer or the end", response).await
}

/// Sends a measure through a relay to `broker`, and receives it. The host of `url` has no address,
/// so there is no direct way.
async fn carries_a_measure(certificates: &Certificates, broker: &str, url: &str) {
    let dashboard = certificates.dashboard(&["--relay", broker]).await;
    let config = certificates.config(url, &dashboard);
    assert!(Inspector::certificate(&config).await.unwrap().is_some());
    let bus = Bus::open(config);
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    let message = Message {
        topic: Topic::new("web.measure").unwrap(),
        // Many frames, both ways.
        body: vec![b' '; 200_000].into(),
        timestamp_ms: 0,
        trace: TraceParent::begin(),
    };
    in_time("the confirm", bus.publisher().publish_until_confirmed(&message)).await.unwrap();
    assert_eq!(in_time("the measure", measures.next()).await.unwrap().body, message.body);
    dashboard.stop().await;
    let mut link = bus.link();
    in_time("the link ends", link.wait_for(|link| !link.state.is_up())).await.unwrap();
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bus_reaches_nats_through_the_relay() {
    let certificates = Certificates::new();
    let (chain, key) = (certificates.path("chain"), certificates.path("key"));
    let tls = format!("tls {{ cert_file: {chain:?}, key_file: {key:?}, timeout: 60 }}");
    let nats = Nats::start_with(&format!("allow_non_tls: true\n{tls}"));
    let broker = format!("127.0.0.1:{}", nats.port());
    carries_a_measure(&certificates, &broker, "tls://broker.invalid").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bus_reaches_rabbitmq_through_the_relay() {
    let (certificates, url) = (Certificates::new(), Url::parse(shared_broker()).unwrap());
    let plain = format!("{}:{}", url.host_str().unwrap(), url.port().unwrap());
    let broker = certificates.listen_before(plain).await.to_string();
    let (user, password) = (url.username(), url.password().unwrap());
    let url = format!("amqps://{user}:{password}@broker.invalid{}", url.path());
    carries_a_measure(&certificates, &broker, &url).await;
}

#[tokio::test]
async fn a_tracker_learns_that_the_relay_is_off_or_its_broker_is_down() {
    let certificates = Certificates::new();
    for (args, words) in [(&[][..], "setup --relay"), (&["--relay", "127.0.0.1:1"], "is down")] {
        let dashboard = certificates.dashboard(args).await;
        let config = certificates.config("amqps://broker.invalid", &dashboard);
        let error = Inspector::certificate(&config).await.unwrap_err().to_string();
        assert!(error.contains(words), "{error}");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn the_relay_needs_no_sign_in_but_refuses_plain_text_long_messages_and_pages() {
    let dir = tempfile::tempdir().unwrap();
    let users = dir.path().join("users.sqlite");
    let login = ["--login", "required", "--users", users.to_str().unwrap()];
    let dashboard = Dashboard::start(&[&["--relay", &echo().await][..], &login].concat()).await;
    assert_eq!(dashboard.get("/api/v1/hosts").await.status, 401);
    for (bytes, expected) in [(&b"\x16\x03"[..], true), (b"AMQP", false), (&[0x16; 17_000], false)]
    {
        let mut socket = open(&dashboard, "/relay", &[]).await.unwrap();
        assert_eq!(is_carried(&mut socket, bytes).await, expected);
    }
    let page = format!("http://{}", dashboard.address);
    assert_eq!(open(&dashboard, "/relay", &[("origin", &page)]).await.unwrap_err(), 403);
    assert_eq!(dashboard.get("/relay").await.status, 400);
    dashboard.stop().await;
}

#[tokio::test]
async fn connections_are_limited_in_all_and_for_each_client_behind_a_proxy() {
    let limits = ["--relay-max-connections", "2", "--relay-max-per-address", "1"];
    let dashboard = Dashboard::start(&[&["--relay", &echo().await][..], &limits].concat()).await;
    let from = async |client| {
        let mut socket = open(&dashboard, "/relay", &[("x-forwarded-for", client)]).await?;
        assert!(is_carried(&mut socket, b"\x16").await);
        Ok::<_, u16>(socket)
    };
    let first = from("192.0.2.1").await.unwrap();
    assert_eq!(from("192.0.2.1").await.unwrap_err(), 429);
    let _second = from("192.0.2.2").await.unwrap();
    assert_eq!(from("192.0.2.3").await.unwrap_err(), 503);
    drop(first);
    eventually("its slot is free", async || from("192.0.2.1").await.is_ok()).await;
    let metrics = String::from_utf8(dashboard.get("/metrics").await.whole()).unwrap();
    for reason in ["full", "address_full"] {
        let name = format!("resources_web_relay_refused_total{{reason=\"{reason}\"}} ");
        assert!(metrics.contains(&name) && !metrics.contains(&format!("{name}0")), "{metrics}");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn an_installer_is_passed_on_as_bytes_and_gets_only_the_query() {
    let host_add = serve(async |tcp| {
        let (mut tcp, mut request) = (BufReader::new(tcp), String::new());
        while !request.ends_with("\r\n\r\n") {
            assert!(tcp.read_line(&mut request).await.unwrap() > 0);
        }
        let response = format!("HTTP/1.0 200 OK\r\ncontent-type: text/html\r\n\r\n{request}");
        tcp.write_all(response.as_bytes()).await.unwrap();
    });
    let port = host_add.await.port().to_string();
    let start = async |port| {
        Dashboard::start(&["--relay", "127.0.0.1:1", "--relay-installer-port", port]).await
    };
    let dashboard = start(&port).await;
    let response = dashboard.request("GET", "/relay?start", &[("cookie", "a=b")]).await;
    assert_eq!(response.header("content-type"), Some("application/octet-stream"));
    assert_eq!(response.whole(), b"GET /?start HTTP/1.0\r\n\r\n");
    dashboard.stop().await;

    let dashboard = start("1").await;
    let response = dashboard.get("/relay?start").await;
    assert!(
        response.status == 404 && response.text().contains("host add --via"),
        "{}",
        response.text()
    );
    dashboard.stop().await;
}
