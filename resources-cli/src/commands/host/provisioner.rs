//! Provides the steps that adding and upgrading hosts have in common: making the broker reachable
//! over TLS or through the relay, serving the install command, and assembling the installer.
//!
//! The relay is the part of the web server that forwards connections to the broker, for hosts that
//! can only reach the dashboard's port. `--via` gives its URL.

use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BrokerUrl, BusConfig, Protocol, Source, Subscription, TlsFiles, Via};
use resources_core::service::{Failure, Unit};
use resources_model::contract::{HostName, Kind, RoutingKey};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use super::install_args::InstallArgs;
use super::progress::{Progress, Report};
use crate::broker::{Broker, closed};
use crate::hub::certificate_authority::{BROKER_CERTIFICATE, CertificateAuthority};
use crate::hub::credentials::{CredentialStore, NewCredential};
use crate::hub::install_command::{InstallServer, Purpose};
use crate::hub::installer::{DERIVED_PASSWORD, Installer, Programs, Relay, Reports, Runner, Task};
use crate::hub::layout::{is_all_in_one, open_rabbitmq};
use crate::hub::platform::Platform;
use crate::hub::{HubLayout, address, all_in_one};

/// The timeout for connecting from this host to its own broker.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// How long the web server may take to load a new certificate.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(10);

const RETRY: Duration = Duration::from_millis(200);

/// The hub's broker, credentials and certificates, together with the flags of one `host` command.
pub(super) struct Provisioner<'a> {
    pub(super) config: &'a BusConfig,
    pub(super) credentials: &'a CredentialStore,
    /// The directory with the hub's certificates.
    pub(super) tls_dir: &'a Path,
    pub(super) args: &'a InstallArgs,
    pub(super) report: Report<'a>,
}

impl Provisioner<'_> {
    /// Starts serving an install or upgrade command, and shows it. `current_name` is the present
    /// name of the host that should run it.
    pub(super) async fn start_server(
        &self,
        purpose: Purpose,
        current_name: Option<&HostName>,
    ) -> Result<InstallServer, Failure> {
        self.tracker(&Platform::local(), self.args.checker).map_err(Failure::failed)?;
        let relay = self.relay()?;
        self.open_broker().await?;
        self.check_relay().await?;
        let server = InstallServer::open(purpose, self.args.port, relay).await?;
        let known = self.address_for_host();
        let hub_address = known.as_deref().unwrap_or(address::UNKNOWN);
        (self.report)(Progress::Commands {
            purpose,
            current_name,
            address: known.as_deref(),
            ports: server.port().map(|port| [port, self.broker_port()]),
            commands: server.commands(hub_address),
        })?;
        Ok(server)
    }

    /// Assembles the installer with `credential`, for a host that reaches this hub at
    /// `hub_address`.
    ///
    /// For an installer that reports its steps to the hub, `reports` holds the settings for those
    /// reports, and the password of `credential`. The password is needed only to replace it with a
    /// placeholder in the broker URL, as such a script derives it from the install command's key.
    pub(super) async fn script(
        &self,
        host: &HostName,
        credential: &NewCredential,
        hub_address: &str,
        (runner, tracker): (Runner, &Path),
        reports: Option<(Reports<'_>, &str)>,
    ) -> Result<String, Failure> {
        let programs =
            &Programs::read(tracker, self.args.checker, runner == Runner::Docker).await?;
        let (name, relay) = (self.broker_name(hub_address), self.relay()?);
        let authority = &self.trusted_certificates(name).await?;
        let address = format!("{}:{}", address::for_url(name), self.broker_port());
        let mut broker_url = self.credentials.url(credential, &address);
        if let Some((_, password)) = reports {
            broker_url = broker_url.replace(password, DERIVED_PASSWORD);
        }
        let (declines_inspector, sends_logs) = (self.args.no_inspector, self.args.failure_logs);
        let task = Task::Install { host, broker_url: &broker_url, declines_inspector, sends_logs };
        let (relay, reports) = (relay.as_ref(), reports.map(|(reports, _)| reports));
        Ok(Installer { task, runner, authority, programs, relay, reports }.script())
    }

    /// Finds the tracker for `platform`, and checks that the other needed programs are there.
    pub(super) fn tracker(
        &self,
        platform: &Platform,
        needs_checker: bool,
    ) -> Result<PathBuf, String> {
        if needs_checker && platform.system() != "linux" {
            return Err("the checker runs only on Linux; add this host without it".to_owned());
        }
        let tracker = self.args.tracker.clone().map_or_else(|| platform.tracker(), Ok)?;
        Programs::check(&tracker, needs_checker).map(|()| tracker)
    }

    /// Ensures that the broker's certificate includes the name or address `hub_address`, and
    /// returns the CA certificates that a host must trust, in PEM. These include
    /// `--broker-ca-file`, because the broker may use the operator's own certificate.
    pub(super) async fn trusted_certificates(&self, hub_address: &str) -> Result<String, Failure> {
        let authority = CertificateAuthority::open(self.tls_dir)?;
        let mut certificate = authority.certificate(BROKER_CERTIFICATE)?;
        if certificate.names.insert(hub_address.to_owned()) || authority.is_due(&certificate)? {
            authority.renew(&mut certificate)?;
        }
        // Make the broker reload its certificate even if it was not renewed here, as
        // `resources certificate` may have just renewed the certificate.
        self.credentials.use_new_certificates().await?;
        let others = self.config.tls.authorities.as_deref().unwrap_or_default();
        Ok(format!("{}\n{others}", authority.pem.trim_end()))
    }

    /// Like `address_for_host`, but an unknown address is an error. This is for commands that print
    /// credentials, where the user gets no chance to fill in the address.
    pub(super) fn required_address(&self) -> Result<String, Failure> {
        self.address_for_host().ok_or_else(|| {
            settings_failure!(
                "this host does not know its address for others; give it with --address",
            )
        })
    }

    /// The port at which other hosts reach the broker.
    pub(super) fn broker_port(&self) -> u16 {
        self.args.broker_port.unwrap_or_else(|| self.credentials.tls_port())
    }

    /// Opens this hub's broker to other hosts over TLS if necessary, and verifies that they can
    /// trust its certificate.
    pub(super) async fn open_broker(&self) -> Result<(), Failure> {
        self.credentials.check_broker().await?;
        let mut endpoint = self.find_tls_endpoint().await;
        if endpoint.is_none() && self.config.url.protocol() == Some(Protocol::Amqp) {
            open_rabbitmq(self.tls_dir).await?;
            endpoint = self.find_tls_endpoint().await;
        }
        let (host, port) = endpoint.ok_or_else(|| {
            failure!(
                "other hosts cannot reach this hub's broker: nothing listens for TLS on port {}; \
                 if it uses another port, name that with --broker-port",
                self.broker_port()
            )
        })?;
        let url = format!("{}://{}:{port}", self.credentials.tls_scheme(), address::for_url(&host));
        let url = BrokerUrl::parse(&url).map_err(Failure::failed)?;
        let tls =
            TlsFiles { authorities: Some(self.trusted_certificates(&host).await?), identity: None };
        let config = BusConfig { url, tls, ..BusConfig::in_memory(crate::NAME) };
        let shown = self.credentials.between_reloads(Inspector::certificate(&config)).await;
        shown.map(drop).map_err(|error| {
            failure!(
                "other hosts could not use the broker at {host}:{port}: {error}; if it uses your \
                 own certificate, give the name in it with --address, and its CA certificate with \
                 --broker-ca-file"
            )
        })
    }

    /// The address at which a new host reaches this hub. With `--via` that is the hostname in the
    /// relay's URL.
    fn address_for_host(&self) -> Option<String> {
        self.args
            .via
            .as_ref()
            .map(|via| via.host().to_owned())
            .or_else(|| self.args.known_address(self.tls_dir))
    }

    /// Finds an address and port at which the broker's TLS listener accepts a connection from here.
    async fn find_tls_endpoint(&self) -> Option<(String, u16)> {
        let known = self.args.known_address(self.tls_dir);
        let known = known.map(|address| (address, self.broker_port()));
        // Fall back to loopback, because a container may be unable to reach its host's address.
        let inside = ("127.0.0.1".to_owned(), self.credentials.tls_port());
        for (host, port) in known.into_iter().chain([inside]) {
            let connecting = TcpStream::connect((host.as_str(), port));
            if matches!(timeout(CONNECT_TIMEOUT, connecting).await, Ok(Ok(_))) {
                return Some((host, port));
            }
        }
        None
    }

    /// The relay that `--via` names, with its headers.
    pub(super) fn relay(&self) -> Result<Option<Relay>, Failure> {
        let Some(via) = self.args.via.clone() else { return Ok(None) };
        let headers = self.args.via_headers.as_deref().map(Via::read_headers).transpose();
        Ok(Some(Relay { via, headers: headers.map_err(Failure::settings)?.unwrap_or_default() }))
    }

    /// With `--via`, connects to the broker through the relay as a host would, and explains a
    /// failure.
    pub(super) async fn check_relay(&self) -> Result<(), Failure> {
        let Some(via) = &self.args.via else { return Ok(()) };
        let name = self.broker_name(via.host());
        let mut query = url::form_urlencoded::Serializer::new(String::new());
        query.append_pair("via", &via.to_string());
        if let Some(file) = self.args.via_headers.as_deref().map(Path::to_string_lossy) {
            query.append_pair("via_headers", &file);
        }
        let (scheme, query) = (self.credentials.tls_scheme(), query.finish());
        let url = BrokerUrl::parse(&format!("{scheme}://{}?{query}", address::for_url(name)));
        let tls =
            TlsFiles { authorities: Some(self.trusted_certificates(name).await?), identity: None };
        let config = BusConfig {
            url: url.map_err(Failure::failed)?,
            tls,
            ..BusConfig::in_memory(crate::NAME)
        };
        let layout = HubLayout::detect();
        let is_renewed =
            is_all_in_one() && all_in_one::certify_url(via, self.args.is_via_from_dashboard)?;
        // If the dashboard has just got a new certificate, retry until the web server has loaded
        // it.
        let reloaded = Instant::now() + RELOAD_TIMEOUT;
        let error = loop {
            match self.credentials.between_reloads(Inspector::certificate(&config)).await {
                Ok(_) => return Ok(()),
                Err(error)
                    if is_renewed
                        && !Via::is_unreachable(&error.to_string())
                        && Instant::now() < reloaded =>
                {
                    sleep(RETRY).await;
                }
                Err(error) => break error,
            }
        };
        // The connection has failed. Before interpreting the error, check in the web server's
        // systemd unit whether the relay is on at all. The error is an unreliable sign of that, as
        // a reverse proxy may respond with anything.
        let web = Unit::read("resources-web").ok().flatten();
        if web.is_some_and(|web| web.variable("RESOURCES_RELAY").is_none()) {
            return Err(failure!(
                "the relay of this hub is off; turn it on with `sudo resources setup --relay`",
            ));
        }
        let reason = error.to_string();
        if !Via::is_unreachable(&reason) {
            let has_url = std::env::var_os("RESOURCES_HUB_URL").is_some_and(|url| !url.is_empty());
            return Err(failure!(
                "hosts could not use {via}: {reason}{}",
                remedy_in_container(layout, &reason, has_url)
            ));
        }
        // Only warn, because a hub often cannot reach its own public address.
        let once = match layout {
            Some(HubLayout::Container) => "",
            Some(HubLayout::Compose) => " once `./open-hub.sh ADDRESS --relay` has turned it on",
            _ => " once `resources setup --relay` has turned it on",
        };
        tracing::warn!("this host {reason}; going on, as others may reach it{once}");
        Ok(())
    }

    /// In the all-in-one image, stores the dashboard's URL once a host has reached the hub through
    /// it.
    pub(super) fn remember_relay(&self) {
        let via = self.args.via.as_ref().filter(|_| is_all_in_one());
        if let Some(Err(failure)) = via.map(all_in_one::remember_url) {
            tracing::warn!("the dashboard's URL was not stored: {failure}");
        }
    }

    /// The name that the broker's certificate must include for a host that reaches the hub at
    /// `hub_address`. Normally that is `hub_address` itself.
    ///
    /// A host that uses the relay never connects to this name, and only compares it with the
    /// certificate. So with `--via`, `--address` can give another name. That allows a broker to use
    /// the operator's own certificate, whatever names it has.
    pub(super) fn broker_name<'a>(&'a self, hub_address: &'a str) -> &'a str {
        self.args.address.as_deref().filter(|_| self.args.via.is_some()).unwrap_or(hub_address)
    }
}

/// The advice for a hub in containers whose relay responded, but failed with `reason`.
fn remedy_in_container(layout: Option<HubLayout>, reason: &str, has_url: bool) -> &'static str {
    // This is the name of an error variant of rustls.
    let has_private_certificate = reason.contains("UnknownIssuer");
    match layout {
        Some(HubLayout::Container | HubLayout::Compose) if has_private_certificate => {
            ", on each host and on the hub, which needs the file mounted in /etc/ssl/certs of its \
             container; see docs/reverse-proxy.md"
        }
        Some(HubLayout::Container) if !has_url => "; set RESOURCES_HUB_URL to the dashboard's URL",
        _ => "",
    }
}

/// Returns the result of `work`, or the failure from `interrupted` if that resolves first.
pub(super) async fn unless_interrupted<T>(
    interrupted: impl Future<Output = Failure>,
    work: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    tokio::select! {
        outcome = work => outcome,
        failure = interrupted => Err(failure),
    }
}

/// Subscribes to new analyses of `host`.
pub(super) async fn analyses(broker: &Broker, host: &HostName) -> Result<Subscription, Failure> {
    let pattern = RoutingKey::new(host.clone(), Kind::Analysis).to_string();
    let patterns = vec![pattern.parse().map_err(Failure::failed)?];
    let mut analyses = broker.bus.subscribe(Source::Patterns(patterns), NonZeroU16::MIN);
    if analyses.ready().await { Ok(analyses) } else { Err(closed()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hubs_url_is_the_remedy_only_while_it_is_missing_and_tls_works() {
        let remedy =
            |reason, has_url| remedy_in_container(Some(HubLayout::Container), reason, has_url);
        assert!(remedy("status 404", false).contains("RESOURCES_HUB_URL"));
        assert_eq!(remedy("status 404", true), "");
        for has_url in [false, true] {
            assert!(
                remedy("invalid peer certificate: UnknownIssuer", has_url).contains("/etc/ssl")
            );
        }
    }
}
