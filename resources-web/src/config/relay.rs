//! Defines the settings of the relay, which carries trackers' connections to the broker over HTTPS.

use std::fmt;

use clap::Args;
use resources_model::text::clean;
use url::Host;

use crate::defaults::{MAX_RELAYED, MAX_RELAYED_PER_ADDRESS};

/// The port on which `resources host add` serves the installer by default.
pub const INSTALLER_PORT: u16 = 5670;

/// Settings of the relay as given on the command line or in the environment.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Relay")]
pub struct RelayArgs {
    /// Relay trackers that can only use HTTPS to this TLS listener of the broker, such as
    /// `127.0.0.1:5671`, through a WebSocket at `/relay`. Off by default.
    ///
    /// The path requires no sign-in, because the broker authenticates each client. The broker sees
    /// all these clients at this server's address, so delete RabbitMQ's `guest` user first.
    #[arg(long, value_name = "HOST:PORT", env = "RESOURCES_RELAY", value_parser = RelayTarget::parse)]
    pub(crate) relay: Option<RelayTarget>,

    /// The maximum number of relayed connections, 1–100000. Each tracker uses one, which takes two
    /// file descriptors.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_RELAY_MAX_CONNECTIONS",
        default_value_t = MAX_RELAYED,
        value_parser = clap::value_parser!(u32).range(1..=100_000)
    )]
    pub(crate) relay_max_connections: u32,

    /// The maximum number of relayed connections from one address, 1–100000. All hosts behind a
    /// corporate proxy share one address.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_RELAY_MAX_PER_ADDRESS",
        default_value_t = MAX_RELAYED_PER_ADDRESS,
        value_parser = clap::value_parser!(u32).range(1..=100_000)
    )]
    pub(crate) relay_max_per_address: u32,

    /// The `--port` of `resources host add` on the host in `--relay`. The relay forwards installer
    /// downloads to it.
    #[arg(
        long,
        value_name = "PORT",
        env = "RESOURCES_RELAY_INSTALLER_PORT",
        default_value_t = INSTALLER_PORT
    )]
    pub(crate) relay_installer_port: u16,
}

/// The address to which the relay connects: the broker's TLS listener, or the installer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RelayTarget {
    /// A name or an IP address. An IPv6 address is in brackets.
    pub(crate) host: String,
    pub(crate) port: u16,
}

impl RelayTarget {
    fn parse(text: &str) -> Result<Self, String> {
        let target = clean(text).rsplit_once(':').and_then(|(host, port)| {
            let port = port.parse().ok().filter(|port| *port > 0)?;
            Some(Self { host: Host::parse(host).ok()?.to_string(), port })
        });
        target.ok_or_else(|| {
            "write host and port of the broker's TLS listener, such as 127.0.0.1:5671, or leave \
             the setting out for no relay"
                .to_owned()
        })
    }
}

impl fmt::Display for RelayTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_has_a_host_and_a_port() {
        for text in ["127.0.0.1:5671", "[::1]:4223", "rabbitmq:5671"] {
            assert_eq!(RelayTarget::parse(text).unwrap().to_string(), text);
        }
        for text in ["", "true", "5671", "broker", ":5671", "broker:0", "amqps://broker:5671"] {
            assert!(RelayTarget::parse(text).unwrap_err().contains("127.0.0.1:5671"), "{text}");
        }
    }
}
