//! Adds or renames a host: shows the install command, gives the host an installer and credentials,
//! and waits until the host is *live*, which means that its first sample has arrived.

mod handshake;
mod request;

use std::pin::{Pin, pin};
use std::time::Duration;

use resources_core::service::Failure;
use resources_model::contract::HostName;
use tokio::time::sleep;

use self::handshake::wait_until_ready;
pub(super) use self::request::AddRequest;
use super::dashboard_limits::check_open;
use super::in_use::NamesInUse;
use super::progress::Progress;
use super::provisioner::{Provisioner, analyses, unless_interrupted};
use super::removal::announce;
use super::terminal::name_advice;
use crate::broker::{Broker, closed};
use crate::hub::install_command::{COMMAND_VALIDITY, Purpose, Step};
use crate::hub::installer::Runner;
use crate::hub::platform::Platform;
use crate::output::print;

/// If a newly installed host sends nothing for this long, a warning says where to look.
const FIRST_SAMPLE_TIMEOUT: Duration = Duration::from_secs(60);

const LOG_ADVICE: &str = "see `journalctl -u resources-tracker` there, or with Docker \
                          `docker logs resources-tracker`";

/// Prints the installer for `host`. Unlike the install command, this replaces the credentials of a
/// connected host without `--replace`. Automation scripts rely on that.
pub(super) async fn print_installer(
    hub: &Provisioner<'_>,
    host: &HostName,
    request: &AddRequest,
    platform: &Platform,
) -> Result<(), Failure> {
    let hub_address = hub.required_address()?;
    let tracker = hub.tracker(platform, hub.args.checker).map_err(Failure::failed)?;
    let runner = Runner::ALL.into_iter().find(|runner| runner.system() == platform.system());
    let runner = runner.unwrap_or(Runner::Linux);
    hub.open_broker().await?;
    hub.check_relay().await?;
    request.check(&names_in_use(hub, request).await?).map_err(Failure::failed)?;
    let credential = hub.credentials.generate(host)?;
    let script = hub.script(host, &credential, &hub_address, (runner, &tracker), None).await?;
    // Store the new credentials last, as that revokes the host's previous ones.
    hub.credentials.commit(&credential).await?;
    if let Some(advice) = name_advice(&hub_address) {
        tracing::warn!("{advice}");
    }
    print(&script)
}

/// Shows the install command, unless the host already reports under its new name, and waits
/// until the host is live.
pub(super) async fn run(
    hub: &Provisioner<'_>,
    request: &AddRequest,
    stopped: impl Future<Output = ()>,
) -> Result<(), Failure> {
    let broker = Broker::open(hub.config.clone());
    let interrupted = async {
        tokio::select! {
            () = sleep(COMMAND_VALIDITY) => {
                let expired = || request.unfinished("no host went live within an hour");
                (hub.report)(Progress::Expired).err().unwrap_or_else(expired)
            }
            failure = broker.refused() => failure,
            () = stopped => request.unfinished("stopped before the host was live"),
        }
    };
    let outcome = run_steps(hub, &broker, request, pin!(interrupted)).await;
    broker.close().await;
    outcome
}

/// Runs the steps of adding a host. `interrupted` can cancel a wait, but never a change of
/// credentials.
async fn run_steps(
    hub: &Provisioner<'_>,
    broker: &Broker,
    request: &AddRequest,
    mut interrupted: Pin<&mut impl Future<Output = Failure>>,
) -> Result<(), Failure> {
    let names = unless_interrupted(&mut interrupted, check(hub, broker, request)).await?;
    if let (Some(host), true) = (&request.host, request.is_live) {
        (hub.report)(Progress::Waiting(host))?;
        unless_interrupted(&mut interrupted, wait_for_sample(broker, host)).await?;
        return unless_interrupted(&mut interrupted, finish(hub, host, request, broker)).await;
    }
    let opening = hub
        .start_server(Purpose::Install, request.previous_name.as_ref().or(request.host.as_ref()));
    let mut server = unless_interrupted(&mut interrupted, opening).await?;
    let (pending, ready) =
        unless_interrupted(&mut interrupted, wait_until_ready(hub, request, &names, &mut server))
            .await?;
    if request.is_from_dashboard {
        check_open(hub.tls_dir)?;
    }
    (hub.report)(Progress::Waiting(&pending.host))?;
    // The new credentials are on trial: the broker accepts them, but the hub stores them only once
    // the host is live. After a failure, the previous credentials are restored.
    let trial = async {
        hub.credentials.activate_on_trial(&pending.credential).await?;
        let live = pending.wait_until_live(ready, &mut server, broker, request);
        let waiting = unless_interrupted(&mut interrupted, live).await?;
        hub.credentials.commit(&pending.credential).await.map(|()| waiting)
    };
    match trial.await {
        Ok(waiting) => waiting.send_last(server.approval(Step::Started, &pending.nonce)).await,
        Err(failure) => {
            drop(server);
            if let Err(error) = hub.credentials.revert(&pending.host).await {
                let host = &pending.host;
                tracing::error!(
                    "{host} gets its previous credentials back only after a restart of the \
                     hub: {error}"
                );
            }
            return Err(failure);
        }
    }
    unless_interrupted(&mut interrupted, finish(hub, &pending.host, request, broker)).await
}

/// Detects an unreachable broker or a name conflict before anybody runs the install command.
async fn check(
    hub: &Provisioner<'_>,
    broker: &Broker,
    request: &AddRequest,
) -> Result<NamesInUse, Failure> {
    hub.credentials.between_reloads(broker.reach()).await?;
    let names = names_in_use(hub, request).await?;
    if let Err(reason) = request.check(&names).and_then(|()| request.check_connected(&names)) {
        (hub.report)(Progress::NameRefused)?;
        return Err(Failure::failed(reason));
    }
    Ok(names)
}

async fn names_in_use(hub: &Provisioner<'_>, request: &AddRequest) -> Result<NamesInUse, Failure> {
    let mut names = NamesInUse::new(hub.credentials.list().await?);
    // Finding the hosts that have sent samples takes seconds, so skip it when it cannot affect the
    // result.
    let has_credentials = request.host.as_ref().is_some_and(|host| names.has_credentials(host));
    if !has_credentials && !request.replaces && !request.is_live {
        names.read_senders(hub.config, hub.credentials).await?;
    }
    Ok(names)
}

/// Finishes once `host` is live. After a rename, this revokes the old name's credentials and
/// moves its history.
async fn finish(
    hub: &Provisioner<'_>,
    host: &HostName,
    request: &AddRequest,
    broker: &Broker,
) -> Result<(), Failure> {
    if let Some(previous_name) = &request.previous_name {
        hub.credentials.remove(previous_name).await?;
        announce(broker, previous_name, Some(host.clone())).await?;
    }
    hub.remember_relay();
    (hub.report)(Progress::Live(host))
}

/// Waits for an analysis of `host`, and logs advice if none arrives for a while.
async fn wait_for_sample(broker: &Broker, host: &HostName) -> Result<(), Failure> {
    let mut analyses = analyses(broker, host).await?;
    let delivery = tokio::select! {
        delivery = analyses.next() => delivery,
        () = sleep(FIRST_SAMPLE_TIMEOUT) => {
            tracing::warn!("{host} is not sending samples; {LOG_ADVICE}");
            analyses.next().await
        }
    };
    delivery.map(drop).ok_or_else(closed)
}
