//! Tests that the hub's record is the authoritative list of credentials.

use std::fs;

use resources_core::test_support::{in_time, open_bus};

use super::{Broker, Hub, printed, publish};
use crate::support::resources;

impl<B: Broker> Hub<B> {
    /// Runs `resources hub ACTION`.
    async fn act(&self, action: &str) {
        let mut command = resources(&["hub", action, "--certificates", &self.path("tls")]);
        command.env("RESOURCES_BROKER_URL", self.broker.services_url());
        self.broker.prepare(&mut command);
        printed(command).await;
    }

    /// Whether the broker accepts a sample of `host` with the credentials in `installer`.
    async fn accepts(&self, host: &str, installer: &str) -> bool {
        let bus = self.connect_as(installer).await;
        let publisher = bus.publisher();
        let outcome = async {
            tokio::select! {
                published = publish(&publisher, host, 0) => published.is_ok(),
                _ = bus.refused() => false,
            }
        };
        let is_accepted = in_time("an answer", outcome).await;
        bus.close().await;
        is_accepted
    }
}

pub(super) async fn the_broker_is_synchronized_with_the_record(hub: &Hub<impl Broker>) {
    // The services' connection declares the measures queue.
    let services = open_bus(&hub.broker.services_url(), "resources");
    in_time("a confirm", publish(&services.publisher(), "hub", 0)).await.expect("it is stored");
    services.close().await;
    let (tls_dir, file) = (hub.path("tls"), hub.path("hub/hub.json"));
    let add = async |host| hub.installer(&["add", host, "--print", "--replace"], &tls_dir).await;
    let kept = add("kept.eu").await;
    let record = fs::read(&file).expect("the record");
    let later = add("later").await;

    // As after the restore of an older backup.
    fs::write(&file, record).expect("written");
    hub.act("prepare").await;
    assert!(!hub.accepts("later", &later).await);

    // The broker now has the only copy, which must be imported before the next step.
    fs::remove_file(&file).expect("it is there");
    hub.act("prepare").await;

    // The broker then has no credentials, as after the loss of its data.
    hub.act("close").await;
    assert!(!hub.accepts("kept.eu", &kept).await);
    hub.act("prepare").await;
    assert!(hub.accepts("kept.eu", &kept).await);
}
