//! Defines the flags and settings of a bus, and validates them before it is opened.

use std::path::PathBuf;

use clap::Args;

use super::broker_url::{BrokerUrl, BrokerUrlError, Protocol};
use super::files::BusFiles;
use super::settings_error::BusSettingsError;
use super::tls::TlsFiles;
use super::topology::Names;
use crate::telemetry::Exchanges;

/// How to reach the broker.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Broker")]
pub struct BusArgs {
    /// The broker URL: `amqp://…` for RabbitMQ, `nats://…` for NATS, or `memory:` for an in-process
    /// broker.
    ///
    /// The full forms are `amqp://user:password@host:5672/vhost` and
    /// `nats://user:password@host:4222`. Use `amqps://` and `tls://` for TLS. Separate the nodes of
    /// a cluster with commas, as in `amqp://user:password@node-1,node-2/vhost`.
    ///
    /// RabbitMQ: the default virtual host is `/`, written `%2f`. The query may set `heartbeat`
    /// (seconds), `frame_max` (bytes, at least 8192) and `auth_mechanism` (`plain` or `external`).
    ///
    /// NATS: `nats://token@host` authenticates with a token. The query may set `inbox` (a prefix)
    /// and `replicas` (of new streams; 3 in a cluster).
    ///
    /// Both: `via=https://hub.example.com` in the query connects through the relay of that
    /// dashboard, and honours `HTTPS_PROXY`. It requires TLS and `--broker-ca-file`. `via_headers`
    /// names a file with extra headers for that request.
    // This is a plain string, because an error from the argument parser would print the password.
    #[arg(
        long,
        value_name = "URL",
        env = "RESOURCES_BROKER_URL",
        hide_env_values = true,
        default_value = "amqp://guest:guest@localhost:5672/%2f",
        hide_default_value = false
    )]
    pub broker_url: String,

    /// Read the broker URL from this file instead of `--broker-url`.
    ///
    /// This keeps the password out of the environment and the process list. New credentials in the
    /// file take effect without a restart.
    // Both at once are an error, because one of them would be ignored.
    #[arg(
        long,
        value_name = "FILE",
        env = "RESOURCES_BROKER_URL_FILE",
        conflicts_with = "broker_url"
    )]
    pub broker_url_file: Option<PathBuf>,

    /// A PEM file with CA certificates to trust in addition to the system's.
    ///
    /// It is read again for each connection, as are the client certificate and its key.
    #[arg(long, value_name = "FILE", env = "RESOURCES_BROKER_CA_FILE")]
    pub broker_ca_file: Option<PathBuf>,

    /// A PEM file with the client certificate chain, for mutual TLS.
    #[arg(
        long,
        value_name = "FILE",
        env = "RESOURCES_BROKER_CERT_FILE",
        requires = "broker_key_file"
    )]
    pub broker_cert_file: Option<PathBuf>,

    /// A PEM file with the private key of `--broker-cert-file`.
    #[arg(
        long,
        value_name = "FILE",
        env = "RESOURCES_BROKER_KEY_FILE",
        requires = "broker_cert_file"
    )]
    pub broker_key_file: Option<PathBuf>,

    /// The name of the topic exchange, or the subject prefix on NATS. Queues and streams are named
    /// after it.
    #[arg(long, value_name = "NAME", env = "RESOURCES_EXCHANGE", default_value = "resources")]
    pub exchange: String,
}

/// The validated settings of a bus.
#[derive(Debug, Clone)]
pub struct BusConfig {
    /// Where the broker is.
    pub url: BrokerUrl,
    /// Certificates and key for TLS.
    pub tls: TlsFiles,
    /// The files from which the credentials, certificates and key were read.
    pub files: BusFiles,
    /// Names of exchanges and queues.
    pub names: Names,
    /// The name of the program in the broker's list of connections and in each message.
    pub application: String,
}

impl From<&BusConfig> for Exchanges {
    fn from(config: &BusConfig) -> Self {
        let names = &config.names;
        let system =
            if config.url.protocol() == Some(Protocol::Nats) { "nats" } else { "rabbitmq" };
        Self { messages: names.exchange().to_owned(), rejected: names.rejected(), system }
    }
}

impl BusArgs {
    /// Reads the files, checks everything, and returns the settings of a bus for `application`.
    ///
    /// # Errors
    /// Names the setting that cannot be used, never a password.
    pub fn config(&self, application: &str) -> Result<BusConfig, BusSettingsError> {
        let identity = self.broker_cert_file.clone().zip(self.broker_key_file.clone());
        let files =
            BusFiles::new(self.broker_url_file.clone(), self.broker_ca_file.clone(), identity);
        let url = match files.read_url()? {
            Some(url) => url,
            None => BrokerUrl::parse(&self.broker_url)?,
        };
        let tls = TlsFiles {
            authorities: files.read_ca_certificates()?,
            identity: files.read_identity()?,
        };
        if let Some(via) = url.server().and_then(|url| url.via.as_ref()) {
            super::relay::check(via, &tls).map_err(BrokerUrlError)?;
        }
        let names = Names::new(&self.exchange)
            .ok_or_else(|| BusSettingsError::Exchange(self.exchange.clone()))?;
        let application = application.to_owned();
        Ok(BusConfig { url, tls, files: files.readable_again(), names, application })
    }
}

impl BusConfig {
    /// The settings for an in-process broker, with the default names.
    #[must_use]
    pub fn in_memory(application: &str) -> Self {
        Self {
            url: BrokerUrl::Memory,
            tls: TlsFiles::default(),
            files: BusFiles::default(),
            names: Names::default(),
            application: application.to_owned(),
        }
    }
}

#[cfg(test)]
mod tests;
