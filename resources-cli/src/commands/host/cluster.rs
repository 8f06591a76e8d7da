//! Implements `resources host add --kubernetes`, which creates one credential for all nodes of a
//! cluster and prints it as the Secret that `deploy/kubernetes` expects.

use resources_core::service::Failure;
use resources_model::contract::HostName;
use serde_json::json;

use super::in_use::NamesInUse;
use super::provisioner::Provisioner;
use crate::hub::address;
use crate::hub::installer::Relay;
use crate::output::print;

/// Prints the Secret with a new credential for the hosts `<cluster>.<node>`.
pub(super) async fn print_secret(
    hub: &Provisioner<'_>,
    cluster: &HostName,
    replaces: bool,
) -> Result<(), Failure> {
    let hub_address = hub.required_address()?;
    hub.open_broker().await?;
    hub.check_relay().await?;
    let mut names = NamesInUse::new(hub.credentials.list().await?);
    if !replaces {
        names.read_senders(hub.config, hub.credentials).await?;
    }
    names.check_cluster(cluster, replaces).map_err(Failure::failed)?;
    let credential = hub.credentials.generate_shared(cluster)?;
    let (name, relay) = (hub.broker_name(&hub_address), hub.relay()?);
    let address = format!("{}:{}", address::for_url(name), hub.broker_port());
    let (url, authority) =
        (hub.credentials.url(&credential, &address), hub.trusted_certificates(name).await?);
    // Store the new credentials last, as that revokes the cluster's previous ones.
    hub.credentials.commit(&credential).await?;
    print(&secret(cluster, &url, &authority, relay.as_ref()))
}

/// Formats the Secret as JSON, which `kubectl` accepts like YAML. Its keys become the files in
/// `/etc/resources`.
fn secret(cluster: &HostName, url: &str, authority: &str, relay: Option<&Relay>) -> String {
    let secret = json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": { "name": "resources-tracker", "namespace": "resources" },
        "stringData": {
            "cluster": cluster.as_str(),
            "tracker-broker-url": url.to_owned() + &relay.map(Relay::query).unwrap_or_default(),
            "hub-ca.pem": authority,
            "relay-headers": relay.map(|relay| relay.headers.join("\n")).unwrap_or_default(),
        },
    });
    format!("{secret:#}\n")
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    const DAEMON_SET: &str = include_str!("../../../../deploy/kubernetes/tracker.yaml");

    #[test]
    fn the_secret_has_what_the_daemon_set_reads() {
        let secret = secret(&HostName::new("prod").unwrap(), "tls://a:b@hub", "PEM", None);
        let secret: Value = serde_json::from_str(&secret).unwrap();
        let after = |start| DAEMON_SET.lines().filter_map(move |it| it.trim().strip_prefix(start));
        let keys = after("value: /etc/resources/").chain(after("key: "));
        let values: Vec<_> = keys.map(|key| &secret["stringData"][key]).collect();
        assert_eq!(values, ["tls://a:b@hub", "PEM", "prod"]);
        assert_eq!(secret["metadata"]["name"].as_str(), after("secretName: ").next());
        assert_eq!(secret["metadata"]["namespace"].as_str(), after("namespace: ").next());
    }
}
