//! Adds or renames a host: shows the install command, gives the host an installer and credentials,
//! and waits for its first analysis.

mod cluster;
mod machine;
mod relay;
mod upgrade;
mod wanted;

use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use std::pin::{Pin, pin};
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BrokerUrl, BusConfig, Protocol, Source, Subscription, TlsFiles};
use resources_core::contract::{HostName, Kind, RoutingKey};
use resources_core::service::Failure;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

pub(super) use self::wanted::Wanted;
use super::in_use::NamesInUse;
use super::offer_args::OfferArgs;
use super::page_limits::{check_hub_name, check_open};
use super::progress::{Progress, Report};
use super::removal::announce;
use super::terminal::name_advice;
use crate::broker::{Broker, closed};
use crate::hub::address;
use crate::hub::authority::{Authority, BROKER};
use crate::hub::installer::{DERIVED_PASSWORD, Installer, Programs, Reports, Runner, Task};
use crate::hub::logins::{Draft, Logins};
use crate::hub::offer::{Asked, Offer, Purpose, Step};
use crate::hub::platform::Platform;
use crate::output::print;

/// How long an install or upgrade command is valid.
pub(super) const OFFER_LENGTH: Duration = Duration::from_secs(3_600);

/// If a newly installed host sends nothing for this long, a warning says where to look.
const FIRST_SAMPLE_LIMIT: Duration = Duration::from_secs(60);

const LOG_ADVICE: &str = "see `journalctl -u resources-tracker` there, or with Docker \
                          `docker logs resources-tracker`";

/// The timeout for connecting from this host to its own broker.
const CONNECT_LIMIT: Duration = Duration::from_secs(3);

/// The hub's broker, credentials and certificates, together with the flags of one `host` command.
pub(super) struct Hub<'a> {
    pub(super) config: &'a BusConfig,
    pub(super) logins: &'a Logins,
    /// The directory with the hub's certificates.
    pub(super) certificates: &'a Path,
    pub(super) args: &'a OfferArgs,
    pub(super) report: Report<'a>,
}

impl Hub<'_> {
    /// Prints the installer for `host`. It also replaces the credentials of a connected host, which
    /// scripts rely on.
    pub(super) async fn print_installer(
        &self,
        host: &HostName,
        wanted: &Wanted,
        platform: &Platform,
    ) -> Result<(), Failure> {
        let hub = self.required_address()?;
        let tracker = self.tracker(platform, self.args.checker).map_err(Failure::failed)?;
        let runner = Runner::ALL.into_iter().find(|runner| runner.system() == platform.system());
        let runner = runner.unwrap_or(Runner::Linux);
        self.open_broker().await?;
        self.check_relay().await?;
        wanted.check(&self.names_in_use(wanted).await?).map_err(Failure::failed)?;
        let login = self.logins.draft(host)?;
        let script = self.script(host, &login, &hub, (runner, &tracker), None).await?;
        // Do this last, as it revokes the host's previous credentials.
        self.logins.keep(&login).await?;
        if let Some(advice) = name_advice(&hub) {
            tracing::warn!("{advice}");
        }
        print(&script)
    }

    /// Shows the install command, unless the host already reports under its new name, and waits
    /// until the host is live.
    pub(super) async fn add(
        &self,
        wanted: &Wanted,
        stopped: impl Future<Output = ()>,
    ) -> Result<(), Failure> {
        let broker = Broker::open(self.config.clone());
        let interrupted = async {
            tokio::select! {
                () = sleep(OFFER_LENGTH) => {
                    let expired = || wanted.unfinished("an hour is over and no host is live");
                    (self.report)(Progress::Expired).err().unwrap_or_else(expired)
                }
                failure = broker.refused() => failure,
                () = stopped => wanted.unfinished("stopped before the host was live"),
            }
        };
        let outcome = self.add_over(&broker, wanted, pin!(interrupted)).await;
        broker.close().await;
        outcome
    }

    /// Runs the steps of adding a host. `interrupted` can cancel a wait, but never a change of
    /// credentials.
    async fn add_over(
        &self,
        broker: &Broker,
        wanted: &Wanted,
        mut interrupted: Pin<&mut impl Future<Output = Failure>>,
    ) -> Result<(), Failure> {
        let names = unless(&mut interrupted, self.check(broker, wanted)).await?;
        if let (Some(host), true) = (&wanted.host, wanted.is_live) {
            (self.report)(Progress::Waiting(host))?;
            unless(&mut interrupted, wait_for_sample(broker, host)).await?;
            return unless(&mut interrupted, self.finish(host, wanted, broker)).await;
        }
        let opening =
            self.open_offer(Purpose::Install, wanted.before.as_ref().or(wanted.host.as_ref()));
        let mut offer = unless(&mut interrupted, opening).await?;
        let (machine, ready) =
            unless(&mut interrupted, self.wait_until_ready(wanted, &names, &mut offer)).await?;
        if wanted.is_from_page {
            check_open(self.certificates)?;
        }
        (self.report)(Progress::Waiting(&machine.host))?;
        let trial = async {
            self.logins.try_out(&machine.login).await?;
            let live = machine.wait_until_live(ready, &mut offer, broker, wanted);
            let waiting = unless(&mut interrupted, live).await?;
            self.logins.keep(&machine.login).await.map(|()| waiting)
        };
        match trial.await {
            Ok(waiting) => waiting.send_last(offer.consent(Step::Started, &machine.nonce)).await,
            Err(failure) => {
                drop(offer);
                if let Err(error) = self.logins.revert(&machine.host).await {
                    let host = &machine.host;
                    tracing::error!(
                        "{host} gets its previous credentials back only after a restart of the \
                         hub: {error}"
                    );
                }
                return Err(failure);
            }
        }
        unless(&mut interrupted, self.finish(&machine.host, wanted, broker)).await
    }

    /// Detects an unreachable broker or a name conflict before anybody runs the install command.
    async fn check(&self, broker: &Broker, wanted: &Wanted) -> Result<NamesInUse, Failure> {
        self.logins.between_reloads(broker.reach()).await?;
        let names = self.names_in_use(wanted).await?;
        if let Err(reason) = wanted.check(&names).and_then(|()| wanted.check_connected(&names)) {
            (self.report)(Progress::NameRefused)?;
            return Err(Failure::failed(reason));
        }
        Ok(names)
    }

    /// Starts serving an install or upgrade command, and shows it. `machine` is the present name of
    /// the host that should run it.
    async fn open_offer(
        &self,
        purpose: Purpose,
        machine: Option<&HostName>,
    ) -> Result<Offer, Failure> {
        self.tracker(&Platform::own(), self.args.checker).map_err(Failure::failed)?;
        let relay = self.relay()?;
        self.open_broker().await?;
        self.check_relay().await?;
        let offer = Offer::open(purpose, self.args.port, relay).await?;
        let own = self.address_for_machine();
        let hub = own.as_deref().unwrap_or(address::UNKNOWN);
        (self.report)(Progress::Lines {
            purpose,
            machine,
            address: own.as_deref(),
            ports: offer.port().map(|port| [port, self.broker_port()]),
            lines: offer.lines(hub),
        })?;
        Ok(offer)
    }

    async fn names_in_use(&self, wanted: &Wanted) -> Result<NamesInUse, Failure> {
        let mut names = NamesInUse::new(self.logins.list().await?);
        // Reading the stream takes seconds, so skip it when it cannot affect the result.
        let has_login = wanted.host.as_ref().is_some_and(|host| names.has_login(host));
        if !has_login && !wanted.replaces && !wanted.is_live {
            names.read_senders(self.config, self.logins).await?;
        }
        Ok(names)
    }

    /// Finishes once `host` is live. After a rename, this revokes the old name's credentials and
    /// moves its history.
    async fn finish(
        &self,
        host: &HostName,
        wanted: &Wanted,
        broker: &Broker,
    ) -> Result<(), Failure> {
        if let Some(before) = &wanted.before {
            self.logins.remove(before).await?;
            announce(broker, before, Some(host.clone())).await?;
        }
        self.remember_relay();
        (self.report)(Progress::Live(host))
    }

    /// Decides whether the requesting host may be added. Returns its name and the tracker for its
    /// platform.
    fn judge(
        &self,
        wanted: &Wanted,
        names: &NamesInUse,
        asked: &Asked,
    ) -> Result<(HostName, PathBuf), String> {
        let tracker = self.tracker(&asked.platform(), self.args.checker)?;
        if wanted.is_from_page {
            // Whoever runs the install command chooses this name, and it is added to the broker's
            // certificate.
            let name = self.broker_name(&asked.hub);
            check_hub_name(self.certificates, name).map_err(|failure| failure.to_string())?;
        }
        Ok((wanted.judge(&asked.name, names)?, tracker))
    }

    fn tracker(&self, platform: &Platform, needs_checker: bool) -> Result<PathBuf, String> {
        if needs_checker && platform.system() != "linux" {
            return Err("the checker runs only on Linux; add this host without it".to_owned());
        }
        let tracker = self.args.tracker.clone().map_or_else(|| platform.tracker(), Ok)?;
        Programs::check(&tracker, needs_checker).map(|()| tracker)
    }

    /// Assembles the installer with `login`, for a host that reaches this hub at `hub`. `reports`
    /// comes with the password, which is then left out of the script because the host derives it.
    async fn script(
        &self,
        host: &HostName,
        login: &Draft,
        hub: &str,
        (runner, tracker): (Runner, &Path),
        reports: Option<(Reports<'_>, &str)>,
    ) -> Result<String, Failure> {
        let programs =
            &Programs::read(tracker, self.args.checker, runner == Runner::Docker).await?;
        let (name, relay) = (self.broker_name(hub), self.relay()?);
        let authority = &self.authority(name).await?;
        let address = format!("{}:{}", address::in_url(name), self.broker_port());
        let mut broker_url = self.logins.url(login, &address);
        if let Some((_, password)) = reports {
            broker_url = broker_url.replace(password, DERIVED_PASSWORD);
        }
        let (declines_inspector, sends_logs) = (self.args.no_inspector, self.args.failure_logs);
        let task = Task::Install { host, broker_url: &broker_url, declines_inspector, sends_logs };
        let (relay, reports) = (relay.as_ref(), reports.map(|(reports, _)| reports));
        Ok(Installer { task, runner, authority, programs, relay, reports }.script())
    }

    /// Ensures that the broker's certificate includes the name or address `hub`, and returns the CA
    /// certificates that a host must trust, in PEM. These include `--broker-ca-file`, because the
    /// broker may use the operator's own certificate.
    async fn authority(&self, hub: &str) -> Result<String, Failure> {
        let authority = Authority::open(self.certificates)?;
        let mut certificate = authority.certificate(BROKER)?;
        if certificate.names.insert(hub.to_owned()) || certificate.is_due() {
            authority.renew(&mut certificate)?;
        }
        // Reload in any case, as `resources certificate` may have just renewed the certificate.
        self.logins.use_new_certificates().await?;
        let others = self.config.tls.authorities.as_deref().unwrap_or_default();
        Ok(format!("{}\n{others}", authority.pem.trim_end()))
    }

    /// The address at which a new host reaches this hub. With `--via` that is the relay's.
    fn address_for_machine(&self) -> Option<String> {
        self.args
            .via
            .as_ref()
            .map(|via| via.host().to_owned())
            .or_else(|| self.args.known_address(self.certificates))
    }

    /// Like `address_for_machine`, for commands that print credentials, where nobody can fill in an
    /// unknown address.
    fn required_address(&self) -> Result<String, Failure> {
        self.address_for_machine().ok_or_else(|| {
            settings_failure!(
                "this host does not know its address for others; give it with --address",
            )
        })
    }

    /// The port at which other hosts reach the broker.
    fn broker_port(&self) -> u16 {
        self.args.broker_port.unwrap_or_else(|| self.logins.tls_port())
    }

    /// Opens this hub's broker to other hosts over TLS if necessary, and verifies that they can
    /// trust its certificate.
    async fn open_broker(&self) -> Result<(), Failure> {
        self.logins.check_broker().await?;
        let mut way = self.way_to_broker().await;
        if way.is_none() && self.config.url.protocol() == Some(Protocol::Amqp) {
            crate::hub::layout::open_rabbitmq(self.certificates).await?;
            way = self.way_to_broker().await;
        }
        let (host, port) = way.ok_or_else(|| {
            failure!(
                "other hosts cannot reach this hub's broker: nothing listens for TLS on port {}; \
                 if it uses another port, name that with --broker-port",
                self.broker_port()
            )
        })?;
        let url = format!("{}://{}:{port}", self.logins.tls_scheme(), address::in_url(&host));
        let url = BrokerUrl::parse(&url).map_err(Failure::failed)?;
        let tls = TlsFiles { authorities: Some(self.authority(&host).await?), identity: None };
        let config = BusConfig { url, tls, ..BusConfig::in_memory(crate::NAME) };
        let shown = self.logins.between_reloads(Inspector::certificate(&config)).await;
        shown.map(drop).map_err(|error| {
            failure!(
                "other hosts could not use the broker at {host}:{port}: {error}; if it uses your \
                 own certificate, give the name in it with --address, and its CA certificate with \
                 --broker-ca-file"
            )
        })
    }

    /// Finds an address and port at which the broker's TLS listener accepts a connection from here.
    async fn way_to_broker(&self) -> Option<(String, u16)> {
        let own = self.args.known_address(self.certificates);
        let own = own.map(|address| (address, self.broker_port()));
        // Fall back to loopback, because a container may be unable to reach its host's address.
        let inside = ("127.0.0.1".to_owned(), self.logins.tls_port());
        for (host, port) in own.into_iter().chain([inside]) {
            let connecting = TcpStream::connect((host.as_str(), port));
            if matches!(timeout(CONNECT_LIMIT, connecting).await, Ok(Ok(_))) {
                return Some((host, port));
            }
        }
        None
    }
}

/// Returns the result of `work`, or the failure from `interrupted` if that resolves first.
async fn unless<T>(
    interrupted: impl Future<Output = Failure>,
    work: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    tokio::select! {
        outcome = work => outcome,
        failure = interrupted => Err(failure),
    }
}

/// Waits for an analysis of `host`, and logs advice if none arrives for a while.
async fn wait_for_sample(broker: &Broker, host: &HostName) -> Result<(), Failure> {
    let mut analyses = analyses(broker, host).await?;
    let delivery = tokio::select! {
        delivery = analyses.next() => delivery,
        () = sleep(FIRST_SAMPLE_LIMIT) => {
            tracing::warn!("{host} sends nothing; {LOG_ADVICE}");
            analyses.next().await
        }
    };
    delivery.map(drop).ok_or_else(closed)
}

/// Subscribes to new analyses of `host`.
async fn analyses(broker: &Broker, host: &HostName) -> Result<Subscription, Failure> {
    let pattern = RoutingKey::new(host.clone(), Kind::Analysis).to_string();
    let patterns = vec![pattern.parse().map_err(Failure::failed)?];
    let mut analyses = broker.bus.subscribe(Source::Patterns(patterns), NonZeroU16::MIN);
    if analyses.ready().await { Ok(analyses) } else { Err(closed()) }
}
