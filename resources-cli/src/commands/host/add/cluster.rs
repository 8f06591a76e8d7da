//! Implements `resources host add --kubernetes`, which creates one credential for all nodes of a
//! cluster and prints it as the Secret that `deploy/kubernetes` expects.

use resources_core::contract::HostName;
use resources_core::service::Failure;
use serde_json::json;

use super::Hub;
use crate::commands::host::in_use::NamesInUse;
use crate::hub::address;
use crate::hub::installer::Relay;
use crate::output::print;

impl Hub<'_> {
    /// Prints the Secret with a new credential for the hosts `<cluster>.<node>`.
    pub(in crate::commands::host) async fn print_secret(
        &self,
        cluster: &HostName,
        replaces: bool,
    ) -> Result<(), Failure> {
        let hub = self.required_address()?;
        self.open_broker().await?;
        self.check_relay().await?;
        let mut names = NamesInUse::new(self.logins.list().await?);
        if !replaces {
            names.read_senders(self.config, self.logins).await?;
        }
        names.check_cluster(cluster, replaces).map_err(Failure::failed)?;
        let login = self.logins.draft_shared(cluster)?;
        let (name, relay) = (self.broker_name(&hub), self.relay()?);
        let address = format!("{}:{}", address::in_url(name), self.broker_port());
        let (url, authority) = (self.logins.url(&login, &address), self.authority(name).await?);
        // Do this last, as it revokes the cluster's previous credentials.
        self.logins.keep(&login).await?;
        print(&secret(cluster, &url, &authority, relay.as_ref()))
    }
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

    const DAEMON_SET: &str = include_str!("../../../../../deploy/kubernetes/tracker.yaml");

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
