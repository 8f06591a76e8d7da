//! Waits for a machine that wants to be added, gives it a login and an installer, and waits until its
//! first analysis arrives.

mod cluster;
mod machine;
mod relay;

use std::fs;
use std::net::IpAddr;
use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use std::pin::{Pin, pin};
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BrokerUrl, BusConfig, Protocol, Source, Subscription, TlsFiles};
use resources_core::contract::{HostName, Kind, RoutingKey};
use resources_core::service::Failure;
use tokio::net::TcpStream;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::in_use::NamesInUse;
use super::{OfferArgs, remove};
use crate::broker::Broker;
use crate::hub::address;
use crate::hub::authority::{Authority, BROKER};
use crate::hub::installer::{Installer, Program, Reports, Runner, checker, tracker};
use crate::hub::logins::{Draft, Logins};
use crate::hub::offer::{Asked, Offer, Step};
use crate::hub::record::Record;
use crate::output::print;

/// How long the printed command works.
const OFFER_LENGTH: Duration = Duration::from_secs(3_600);

/// A machine that sends nothing for so long after its installation has a problem.
const FIRST_SAMPLE_LIMIT: Duration = Duration::from_secs(60);

const LOG_ADVICE: &str = "see `journalctl -u resources-tracker` there, or with Docker \
                          `docker logs resources-tracker`";

/// How long this machine may take to reach itself.
const CONNECT_LIMIT: Duration = Duration::from_secs(3);

/// The machine that is to be added.
#[derive(Debug)]
pub(super) struct Wanted {
    /// Its name; `None` for what it calls itself.
    pub(super) host: Option<HostName>,
    /// The name it had before.
    pub(super) before: Option<HostName>,
    /// Whether it sends under its new name already, so that only its history is missing there.
    pub(super) is_live: bool,
    /// Whether it may take a name that is in use.
    pub(super) replaces: bool,
}

impl Wanted {
    /// Checks that the name does not mix two machines.
    ///
    /// # Errors
    /// Says what to do.
    fn check(&self, names: &NamesInUse) -> Result<(), String> {
        let Some(host) = &self.host else { return Ok(()) };
        let Some(before) = &self.before else {
            return names.other_user(host).filter(|_| !self.replaces).map_or(Ok(()), |user| {
                Err(format!(
                    "{user}, and two machines under one name hide each other's problems; take \
                     another name, or add --replace if it is that machine"
                ))
            });
        };
        // A machine that has its new name already, or gets another case of it, uses that name itself.
        let is_own = self.is_live || before.as_str().eq_ignore_ascii_case(host.as_str());
        if let Some(user) = names.other_user(host).filter(|_| !is_own || names.is_hub(host)) {
            return Err(format!(
                "{user}; take another name, or run `resources host remove` first for a machine \
                 that is gone"
            ));
        }
        if !self.is_live && names.has_login(host) {
            return Err(format!(
                "{host} was added before; if it is {before}, which has its new name already, run this \
                 again with --merge; if not, take another name or remove {host} first"
            ));
        }
        if self.is_live
            && let Some(address) = names.connected_from(before)
        {
            return Err(format!(
                "{before} is still connected from {address}, so it is not {host}; stop its tracker first \
                 if you want to merge them for good"
            ));
        }
        Ok(())
    }

    /// Checks that no machine that is connected now would lose its login by accident.
    ///
    /// # Errors
    /// Says what to do.
    fn check_connected(&self, names: &NamesInUse) -> Result<(), String> {
        let host = self.host.as_ref().filter(|_| self.before.is_none() && !self.replaces);
        let Some(host) = host else { return Ok(()) };
        names.connected_from(host).map_or(Ok(()), |address| {
            Err(format!(
                "{host} is connected from {address}, and would lose its login; take another name, or \
                 add --replace if it is that machine"
            ))
        })
    }

    /// The failure of a command that ended too early, for this `reason`. Says how to go on.
    fn unfinished(&self, reason: &str) -> Failure {
        let merge = match (&self.before, &self.host) {
            (Some(before), Some(host)) => format!(
                ", or `resources host rename {before} {host} --merge` if the machine sends \
                 under its new name"
            ),
            _ => String::new(),
        };
        Failure::failed(format_args!("{reason}; run this again{merge}"))
    }

    /// The name of a machine that calls itself `name`, beside the `names` in use.
    ///
    /// # Errors
    /// When it is probably another machine; says what to do.
    fn judge(&self, name: &str, names: &NamesInUse) -> Result<HostName, String> {
        let Some(host) = &self.host else {
            let host = HostName::new(name).map_err(|error| {
                format!("{error}; run `resources host add NAME` on the hub with another name")
            })?;
            // It would take the login of that machine away, as many are called `localhost` or `debian`.
            if names.has_login(&host) {
                return Err(format!(
                    "a machine called {name} was added before; on the hub, run `resources host add \
                     {name} --replace` if it is this one, and take another name if not"
                ));
            }
            if let Some(user) = names.other_user(&host) {
                return Err(format!(
                    "{user}; run `resources host add NAME` on the hub with another name, or \
                     `resources host add {name} --replace` if it is that machine"
                ));
            }
            return Ok(host);
        };
        let is = |known: &HostName| is_same(known.as_str(), name);
        if is(host) || self.before.as_ref().is_some_and(is) {
            return Ok(host.clone());
        }
        Err(format!(
            "this machine calls itself {name}, but the command is for {host}; if it is the right one, \
             write {host} in place of $(uname -n) and run the command again"
        ))
    }
}

/// Whether two names are the same, or one is the other without its domain.
fn is_same(one: &str, other: &str) -> bool {
    let extends = |long: &str, short: &str| {
        long.strip_prefix(short).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let (one, other) = (one.to_ascii_lowercase(), other.to_ascii_lowercase());
    extends(&one, &other) || extends(&other, &one)
}

/// What installers are made from.
pub(super) struct Hub<'a> {
    pub(super) config: &'a BusConfig,
    pub(super) logins: &'a Logins,
    /// The folder with the hub's certificates.
    pub(super) certificates: &'a Path,
    pub(super) args: &'a OfferArgs,
}

impl Hub<'_> {
    /// Prints the installer for `host`. It renews the login of a connected machine, too: scripts rely
    /// on that.
    pub(super) async fn print_installer(
        &self,
        host: &HostName,
        wanted: &Wanted,
    ) -> Result<(), Failure> {
        let hub = self.required_address()?;
        self.open_broker().await?;
        self.check_relay().await?;
        wanted.check(&self.names_in_use(wanted).await?).map_err(Failure::failed)?;
        let login = self.logins.draft(host)?;
        let script = self.script(host, &login, &hub, Runner::Systemd, None).await?;
        // Late, as it ends the login that the machine may have.
        self.logins.keep(&login).await?;
        if let Some(advice) = name_advice(&hub) {
            tracing::warn!("{advice}");
        }
        print(&script)
    }

    /// Prints the line for the other machine, unless that is live already, and waits until it is.
    pub(super) async fn add(
        &self,
        wanted: &Wanted,
        stop: CancellationToken,
    ) -> Result<(), Failure> {
        // A closed terminal would end this program before it has reverted the login.
        let is_detached =
            fs::read_to_string("/proc/self/status").is_ok_and(|it| ignores_hangups(&it));
        let mut hangups = signal(SignalKind::hangup()).map_err(Failure::failed)?;
        let broker = Broker::open(self.config.clone());
        let interrupted = async {
            let stopped = || wanted.unfinished("stopped before the machine was live");
            tokio::select! {
                () = sleep(OFFER_LENGTH) => wanted.unfinished("an hour is over and no machine is live"),
                failure = broker.refused() => failure,
                () = stop.cancelled() => stopped(),
                _ = hangups.recv(), if !is_detached => stopped(),
            }
        };
        let outcome = self.add_over(&broker, wanted, pin!(interrupted)).await;
        broker.close().await;
        outcome
    }

    /// Only waits are `interrupted`, never a change of a login.
    async fn add_over(
        &self,
        broker: &Broker,
        wanted: &Wanted,
        mut interrupted: Pin<&mut impl Future<Output = Failure>>,
    ) -> Result<(), Failure> {
        let names = unless(&mut interrupted, self.check(broker, wanted)).await?;
        if let (Some(host), true) = (&wanted.host, wanted.is_live) {
            print("waiting … ")?;
            unless(&mut interrupted, wait_for_sample(broker, host)).await?;
            return unless(&mut interrupted, self.finish(host, wanted, broker)).await;
        }
        let mut offer = unless(&mut interrupted, self.open_offer(wanted)).await?;
        let (machine, ready) =
            unless(&mut interrupted, self.wait_until_ready(wanted, &names, &mut offer)).await?;
        print("waiting … ")?;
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
                        "{host} has its former login only after a restart of the hub: {error}"
                    );
                }
                return Err(failure);
            }
        }
        unless(&mut interrupted, self.finish(&machine.host, wanted, broker)).await
    }

    /// What cannot work shows before anybody has run the line.
    async fn check(&self, broker: &Broker, wanted: &Wanted) -> Result<NamesInUse, Failure> {
        self.logins.between_reloads(broker.reach()).await?;
        let names = self.names_in_use(wanted).await?;
        wanted.check(&names).map_err(Failure::failed)?;
        wanted.check_connected(&names).map_err(Failure::failed)?;
        Ok(names)
    }

    async fn open_offer(&self, wanted: &Wanted) -> Result<Offer, Failure> {
        self.programs()?;
        let relay = self.relay()?;
        self.open_broker().await?;
        self.check_relay().await?;
        let offer = Offer::open(self.args.port, relay).await?;
        self.print_lines(wanted, &offer)?;
        Ok(offer)
    }

    async fn names_in_use(&self, wanted: &Wanted) -> Result<NamesInUse, Failure> {
        let mut names = NamesInUse::new(self.logins.list().await?);
        // Reading the stream takes seconds, and changes nothing for these.
        let has_login = wanted.host.as_ref().is_some_and(|host| names.has_login(host));
        if !has_login && !wanted.replaces && !wanted.is_live {
            names.read_senders(self.config, self.logins).await?;
        }
        Ok(names)
    }

    fn print_lines(&self, wanted: &Wanted, offer: &Offer) -> Result<(), Failure> {
        let machine = wanted.before.as_ref().or(wanted.host.as_ref());
        let machine = machine.map_or("the new machine", HostName::as_str);
        let own = self.address_for_machine();
        let hub = own.as_deref().unwrap_or(address::UNKNOWN);
        let note = match own {
            Some(_) => name_advice(hub).map(|advice| format!("Note: {advice}.\n\n")),
            None => Some(
                "HUB is the name or address of this machine. Prefer a name: it can move with the hub.\n\n"
                    .to_owned(),
            ),
        };
        print(&format!(
            "Run this on {machine} within an hour:\n\n    {}\n\n\
             Or, with Docker instead of systemd:\n\n    {}\n\n{}",
            offer.line(hub, Runner::Systemd),
            offer.line(hub, Runner::Docker),
            note.unwrap_or_default()
        ))
    }

    /// Gives `host`, which is live, the history of its former name.
    async fn finish(
        &self,
        host: &HostName,
        wanted: &Wanted,
        broker: &Broker,
    ) -> Result<(), Failure> {
        if let Some(before) = &wanted.before {
            self.logins.remove(before).await?;
            remove(broker, before, Some(host.clone())).await?;
        }
        print(&format!("{host} is live\n"))
    }

    fn judge(
        &self,
        wanted: &Wanted,
        names: &NamesInUse,
        asked: &Asked,
    ) -> Result<HostName, String> {
        // As `uname -m` has it on Linux.
        let own = std::env::consts::ARCH;
        if asked.processor != own && self.args.tracker.is_none() {
            return Err(format!(
                "the hub has a tracker for {own} only, not for {}; run `resources host add` there with \
                 --tracker and the path of one for it",
                asked.processor
            ));
        }
        wanted.judge(&asked.name, names)
    }

    /// The tracker for the machine, and the checker if it is to get one.
    fn programs(&self) -> Result<(PathBuf, Option<PathBuf>), Failure> {
        let tracker = tracker(self.args.tracker.as_deref())?;
        let checker = self.args.checker.then(|| checker(&tracker)).transpose()?;
        Ok((tracker, checker))
    }

    /// The installer with this `login`, for a machine that reaches this one by `hub`.
    async fn script(
        &self,
        host: &HostName,
        login: &Draft,
        hub: &str,
        runner: Runner,
        reports: Option<Reports<'_>>,
    ) -> Result<String, Failure> {
        let (tracker, checker) = self.programs()?;
        let program = &Program::read(&tracker, checker, runner).await?;
        let (name, relay) = (self.broker_name(hub), self.relay()?);
        let authority = &self.authority(name).await?;
        let address = format!("{}:{}", address::in_url(name), self.broker_port());
        let (broker_url, relay) = (&self.logins.url(login, &address), relay.as_ref());
        let declines_inspector = self.args.no_inspector;
        Ok(Installer { host, broker_url, authority, program, declines_inspector, relay, reports }
            .script())
    }

    /// Gives the broker a certificate for the name or address `hub`, if it has none, and returns the
    /// authority that signed it, in PEM, with those of `--broker-ca-file`: an operator's own certificate
    /// may be in its place.
    async fn authority(&self, hub: &str) -> Result<String, Failure> {
        let authority = Authority::open(self.certificates)?;
        let mut certificate = authority.certificate(BROKER)?;
        if certificate.names.insert(hub.to_owned()) || certificate.is_due() {
            authority.renew(&mut certificate)?;
        }
        // Also for one that `resources certificate` renewed a moment ago.
        self.logins.use_new_certificates().await?;
        let others = self.config.tls.authorities.as_deref().unwrap_or_default();
        Ok(format!("{}\n{others}", authority.pem.trim_end()))
    }

    /// The name or address by which other machines reach this one, if it is known.
    fn address(&self) -> Option<String> {
        let own = || address::own().map(|address| address.to_string());
        // A record that cannot be read fails where the logins need it.
        let stored = || Record::read(self.certificates).ok()?.address;
        self.args.address.clone().or_else(stored).or_else(own)
    }

    /// The same for the machine that is added, which may use the relay.
    fn address_for_machine(&self) -> Option<String> {
        self.args.via.as_ref().map(|via| via.host().to_owned()).or_else(|| self.address())
    }

    /// The same for a command that prints the login, where nobody can fill the address in.
    fn required_address(&self) -> Result<String, Failure> {
        self.address_for_machine().ok_or_else(|| {
            Failure::settings(
                "this machine does not know its address for others; give it with --address",
            )
        })
    }

    /// The port by which other machines reach the broker.
    fn broker_port(&self) -> u16 {
        self.args.broker_port.unwrap_or_else(|| self.logins.tls_port())
    }

    /// Has the broker of this machine accept others over TLS, if it does not, and checks that they trust
    /// its certificate.
    async fn open_broker(&self) -> Result<(), Failure> {
        self.logins.check_broker().await?;
        let mut way = self.way_to_broker().await;
        if way.is_none() && self.config.url.protocol() == Some(Protocol::Amqp) {
            crate::hub::prepare::open_rabbitmq(self.certificates).await?;
            way = self.way_to_broker().await;
        }
        let (host, port) = way.ok_or_else(|| {
            Failure::failed(format_args!(
                "the broker of this machine is closed to others: nothing listens for TLS on port {}; if \
                 it uses another one, name that with --broker-port",
                self.broker_port()
            ))
        })?;
        let url = format!("{}://{}:{port}", self.logins.tls_scheme(), address::in_url(&host));
        let url = BrokerUrl::parse(&url).map_err(Failure::failed)?;
        let tls = TlsFiles { authorities: Some(self.authority(&host).await?), identity: None };
        let config = BusConfig { url, tls, ..BusConfig::in_memory(crate::NAME) };
        let shown = self.logins.between_reloads(Inspector::certificate(&config)).await;
        shown.map(drop).map_err(|error| {
            Failure::failed(format_args!(
                "other machines could not use the broker at {host}:{port}: {error}; if it has a \
                 certificate of yours, give the name in it with --address, and the file of its authority \
                 with --broker-ca-file"
            ))
        })
    }

    /// Host and port where others reach the broker, as far as this machine can see.
    async fn way_to_broker(&self) -> Option<(String, u16)> {
        let own = self.address().map(|address| (address, self.broker_port()));
        // A container may not reach its machine, which has the address.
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

/// The outcome of `work`, or the failure with which it is `interrupted`.
async fn unless<T>(
    interrupted: impl Future<Output = Failure>,
    work: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    tokio::select! {
        outcome = work => outcome,
        failure = interrupted => Err(failure),
    }
}

/// Whether the process with this `status` was started to outlive its terminal, as by `nohup`.
fn ignores_hangups(status: &str) -> bool {
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    mask.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok())
        .is_some_and(|mask| mask & 1 == 1)
}

/// What to do about a `hub` that is a bare address.
fn name_advice(hub: &str) -> Option<String> {
    hub.parse::<IpAddr>().is_ok().then(|| {
        format!(
            "the machine will reach the hub by the address {hub}, and must be added again if that \
             changes. A name can move with the hub: `sudo resources setup --address hub.example.com`"
        )
    })
}

/// Waits for an analysis of `host`, and says where to look when none comes.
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

/// The analyses of `host` from now on.
async fn analyses(broker: &Broker, host: &HostName) -> Result<Subscription, Failure> {
    let pattern = RoutingKey::new(host.clone(), Kind::Analysis).to_string();
    let patterns = vec![pattern.parse().map_err(Failure::failed)?];
    let mut analyses = broker.bus.subscribe(Source::Patterns(patterns), NonZeroU16::MIN);
    if analyses.ready().await { Ok(analyses) } else { Err(closed()) }
}

fn closed() -> Failure {
    Failure::failed("the link to the broker was closed")
}

#[cfg(test)]
mod tests;
