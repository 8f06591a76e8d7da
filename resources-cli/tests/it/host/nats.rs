//! Tests a hub with NATS, set up with the same command and configuration as in the package and
//! Compose.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use async_nats::{Client, ConnectOptions, RequestErrorKind};
use futures_util::StreamExt as _;
use futures_util::future::join_all;
use resources_core::bus::inspect::Inspector;
use resources_core::bus::{TlsFiles, inbox_prefix};
use resources_core::test_support::{Nats, bus_config, in_time, open_bus};
use url::Url;

use super::{Broker, Hub, add_rename_and_remove, in_installer, printed, publish};
use crate::support::{errors, must_fit_nats, run};

const DEPLOY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/nats");

/// A user in the services' account that is confined by permissions alone.
const PLAIN_USER: &str = r#"users: [{user: plain, password: plain, permissions: {
    publish: ["resources.measure.web-1.eu"], subscribe: ["_INBOX_plain.>"]}}, {user: resources-services"#;

pub(super) struct Server {
    nats: Nats,
    services_url: String,
}

impl Broker for Server {
    fn services_url(&self) -> String {
        self.services_url.clone()
    }
}

/// Replaces `old` in a file, which must have it. Returns the new text.
fn edit(path: impl AsRef<Path>, old: &str, new: &str) -> String {
    let text = fs::read_to_string(&path).expect("a file");
    assert!(text.contains(old), "no {old} in {text}");
    let text = text.replace(old, new);
    fs::write(path, &text).expect("written");
    text
}

impl Hub<Server> {
    pub(super) async fn with_nats() -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let root = dir.path().to_str().expect("UTF-8");
        let group = dir.path().metadata().expect("a folder").gid().to_string();
        // The port is known only when the server runs.
        let output = run(&["hub", "nats", "1", root, "--group", &group]).await;
        assert!(output.status.success(), "{}", errors(&output));

        // NATS takes every included path as relative to the including file.
        let accounts = format!("{}{root}/nats/accounts.conf", "../".repeat(20));
        let config = fs::read_to_string(format!("{DEPLOY}/server.conf"))
            .expect("a file")
            .replace("port: 4222\n", "")
            .replace("/var/lib/resources-nats", root)
            .replace("/etc/resources", root)
            .replace("accounts.conf", &accounts);
        let nats = Nats::start_plain(&config);
        let address = format!("@127.0.0.1:{}", nats.port());
        let [services_url, _] = ["services-url", "system-url"].map(|name| {
            edit(format!("{root}/nats/{name}"), "@localhost:1", &address).trim().to_owned()
        });
        Self::new(Server { nats, services_url }, dir)
    }

    /// Adds `host`, and returns its installer.
    async fn add(&self, host: &str) -> String {
        self.installer(&["add", host, "--print"], &self.path("tls")).await
    }

    /// A raw NATS client, without the bus's checks, that uses the credentials in `url`.
    async fn client(&self, url: &str) -> Client {
        let url = Url::parse(url).expect("a URL");
        let (user, password) = (url.username(), url.password().expect("a password"));
        let options = ConnectOptions::with_user_and_password(user.into(), password.into())
            .custom_inbox_prefix(inbox_prefix(user))
            .request_timeout(None);
        let address = format!("127.0.0.1:{}", self.broker.nats.port());
        in_time("a connection", options.connect(address)).await.expect("the login is accepted")
    }

    pub(super) async fn make_streams(&self) {
        let services = open_bus(&self.broker.services_url, "resources");
        let publisher = services.publisher();
        in_time("a confirm", publish(&publisher, "hub", 0)).await.expect("a stream takes it");
        services.close().await;
    }

    pub(super) fn trackers(&self) -> String {
        fs::read_to_string(self.path("nats/trackers.conf")).expect("a file")
    }
}

async fn url_in(installer: &str) -> String {
    in_installer(installer, r#"printf %s "$broker_url""#).await
}

/// Publishes a measure of `host`, and checks that JetStream acknowledges it.
async fn measure(client: &Client, host: &str) {
    let request = client.request(format!("resources.measure.{host}"), "{}".into());
    let response = in_time("an acknowledgement", request).await.expect("an answer");
    assert!(response.payload.starts_with(br#"{"stream":"resources_measures""#), "{response:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_host_is_added_renamed_and_removed() {
    add_rename_and_remove(&Hub::with_nats().await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_publishes_only_its_own_nodes() {
    let hub = Hub::with_nats().await;
    hub.make_streams().await;
    super::a_cluster_publishes_only_its_own_nodes(&hub).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_server_is_synchronized_with_the_record() {
    super::record::the_broker_is_synchronized_with_the_record(&Hub::with_nats().await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_tracker_cannot_direct_acknowledgements_to_subjects_of_others() {
    const OTHERS: [&str; 4] = [
        "resources.measure.db-1",
        "resources.alert.db-1",
        "terminator_detected",
        "$JS.API.STREAM.PURGE.resources_alerts",
    ];
    let hub = Hub::with_nats().await;
    edit(hub.path("nats/accounts.conf"), "users: [{user: resources-services", PLAIN_USER);
    let tracker = hub.client(&url_in(&hub.add("web-1.eu").await).await).await;
    let request = tracker.request("resources.measure.web-1.eu", "{}".into());
    let without_stream = in_time("an answer", request).await.expect_err("there is no stream");
    assert_eq!(without_stream.kind(), RequestErrorKind::NoResponders);

    hub.make_streams().await;
    let services = hub.client(&hub.broker.services_url).await;
    let mut all = services.subscribe(">").await.expect("a subscription");
    // Once the server has acknowledged this later message, it also has the subscription.
    measure(&services, "hub").await;
    let mut reached_by = async |client: &Client| {
        for reply in OTHERS {
            let published =
                client.publish_with_reply("resources.measure.web-1.eu", reply, "{}".into());
            published.await.expect("sent");
        }
        // A stream acknowledges in order, so the others are delivered before the end.
        measure(client, "web-1.eu").await;
        services.publish("end", "".into()).await.expect("sent");
        let mut reached = Vec::new();
        loop {
            let subject = in_time("the end", all.next()).await.expect("a message").subject;
            match subject.as_str() {
                "end" => return reached,
                subject => reached.extend(OTHERS.into_iter().find(|other| *other == subject)),
            }
        }
    };
    assert_eq!(reached_by(&tracker).await, [""; 0]);
    // Without an account of its own, a user does reach those subjects.
    assert_eq!(reached_by(&hub.client("nats://plain:plain@hub").await).await, OTHERS);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_credential_ends_the_connections_of_the_old_one_and_no_others() {
    let hub = Hub::with_nats().await;
    hub.make_streams().await;
    let old = hub.connect_as(&hub.add("db").await).await;
    let publisher = old.publisher();
    in_time("a confirm", publish(&publisher, "db", 0)).await.expect("it may publish");
    let other = hub.client(&url_in(&hub.add("db.eu").await).await).await;
    let connection = other.server_info().client_id;

    let url = url_in(&hub.add("db").await).await;
    let mut link = old.link();
    in_time("its connection ends", link.wait_for(|link| !link.state.is_up()))
        .await
        .expect("a link");
    measure(&hub.client(&url).await, "db").await;
    hub.run(&["remove", "db"]).await;
    measure(&other, "db.eu").await;
    assert_eq!(other.server_info().client_id, connection);
    old.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hosts_that_are_added_at_once_all_get_a_credential_with_a_hashed_password() {
    let hub = Hub::with_nats().await;
    hub.make_streams().await;
    let hosts = ["a", "b", "c", "d"];
    for (host, installer) in hosts.into_iter().zip(join_all(hosts.map(|host| hub.add(host))).await)
    {
        let url = url_in(&installer).await;
        measure(&hub.client(&url).await, host).await;
        let url = Url::parse(&url).expect("a URL");
        assert_eq!(url.scheme(), "tls");
        assert!(!hub.trackers().contains(url.password().expect("a password")));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_credential_that_cannot_work_is_not_made() {
    let hub = Hub::with_nats().await;
    let (print, before) = (["add", "db", "--print"], hub.trackers());
    let refused = async |more: &[&str], tls_dir: &str, reason: &str| {
        let rejection = hub.rejection(&[&print, more].concat(), &hub.path(tls_dir)).await;
        assert!(rejection.contains(reason) && rejection.lines().count() == 1, "{rejection}");
        must_fit_nats(&rejection);
        assert_eq!(hub.trackers(), before);
    };
    refused(&[], "elsewhere/tls", "elsewhere/nats/system-url").await;
    let other = Nats::start();
    refused(&["--broker-url", &other.url()], "tls", "is not the server of").await;
    // The services' account exports no subject with this prefix.
    refused(&["--exchange", "other"], "tls", "did not reload its configuration").await;
    edit(hub.path("nats/accounts.conf"), r#"include "trackers.conf""#, "");
    refused(&[], "tls", "include that file among its accounts").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_renewed_certificate_is_used_without_a_restart() {
    let mut hub = Hub::with_nats().await;
    let mut config =
        bus_config(&format!("tls://127.0.0.1:{}", hub.broker.nats.port()), "resources");
    let authorities = Some(fs::read_to_string(hub.path("tls/authority.pem")).expect("a PEM file"));
    config.tls = TlsFiles { authorities, identity: None };
    let shown =
        async || Inspector::certificate(&config).await.expect("TLS").expect("a certificate");
    let (before, dir) = (shown().await, hub.path("tls"));
    let renew = ["certificate", "--folder", &dir, "renew"];
    printed(crate::support::resources(&renew)).await;
    assert_ne!(shown().await, before);

    hub.broker.nats.stop();
    let output = run(&renew).await;
    assert!(output.status.success() && errors(&output).contains("at its next start"), "{output:?}");
}
