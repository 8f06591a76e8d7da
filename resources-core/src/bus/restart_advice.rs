//! Words the advice to restart a broker, for notifications and `resources doctor`.

use resources_service::hub_layout::{HubLayout, NATS_PORT};

use super::{BrokerUrl, Protocol};

impl BrokerUrl {
    /// Advice for when no samples are stored, with this broker's name and the command that restarts
    /// it. `layout` is that of the hub on this host. `None` for an in-process broker.
    #[doc(hidden)]
    #[must_use]
    pub fn restart_advice(&self, layout: Option<HubLayout>) -> Option<String> {
        let server = self.server()?;
        let (host, is_local) = (server.hosts.first()?, self.is_local());
        let (name, service) = match server.protocol {
            Protocol::Amqp => ("RabbitMQ", "rabbitmq"),
            Protocol::Nats => ("NATS", "nats"),
        };
        let command = match layout {
            Some(HubLayout::Compose) if is_local || host.name == service => {
                format!("with `docker compose restart {service}`")
            }
            Some(HubLayout::Container) if is_local => "with `docker restart resources`".to_owned(),
            Some(HubLayout::Package) if is_local && host.port == NATS_PORT => {
                "with `sudo systemctl restart resources-nats`".to_owned()
            }
            _ => format!("on its host, as with `sudo systemctl restart {service}-server`"),
        };
        Some(format!(
            "if this lasts after a full disk was freed, restart the broker {name} {command}"
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_fits_the_broker_and_how_it_is_installed() {
        for (layout, url, command) in [
            (Some(HubLayout::Compose), "amqp://rabbitmq", "docker compose restart rabbitmq"),
            (Some(HubLayout::Compose), "nats://localhost", "docker compose restart nats"),
            (Some(HubLayout::Compose), "amqp://mq.example.com", "restart rabbitmq-server"),
            (Some(HubLayout::Container), "nats://localhost:4223", "docker restart resources"),
            (Some(HubLayout::Package), "nats://localhost:4223", "restart resources-nats"),
            (Some(HubLayout::Package), "nats://localhost", "restart nats-server"),
            (None, "amqp://localhost", "restart rabbitmq-server"),
        ] {
            let advice = BrokerUrl::parse(url).unwrap().restart_advice(layout).unwrap();
            assert!(advice.ends_with(&format!("{command}`")), "{url}: {advice}");
        }
        assert_eq!(BrokerUrl::parse("memory:").unwrap().restart_advice(None), None);
    }
}
