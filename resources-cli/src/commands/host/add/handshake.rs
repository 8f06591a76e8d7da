//! Conducts the hub's side of the handshake with the installer on a new host.
//!
//! The broker gets the new credentials only after the installer has passed its checks. The hub
//! stores them only once the host is live, which means that its first sample has arrived. After any
//! other outcome, both sides return to the previous credentials.
//!
//! The installer reports three steps: `Ready` once it has passed its checks, and later either
//! `Started` or `Failed`. `hub::install_command` receives these reports, and sets how long the
//! install command is valid.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_accounts::Secret;
use resources_core::service::Failure;
use resources_model::contract::HostName;
use tokio::time::{Instant, sleep_until};

use super::{AddRequest, LOG_ADVICE};
use crate::broker::{Broker, closed};
use crate::commands::host::dashboard_limits::check_hub_name;
use crate::commands::host::in_use::NamesInUse;
use crate::commands::host::progress::Progress;
use crate::commands::host::provisioner::{Provisioner, analyses};
use crate::hub::credentials::NewCredential;
use crate::hub::install_command::{
    InstallServer, Request, Requester, Responder, Step, USED_OR_EXPIRED,
};
use crate::hub::installer::{Reports, error_script};

/// How many downloaded installers are remembered while the hub waits for one of them to report that
/// it is ready. Beyond that, the oldest is forgotten.
const MAX_SERVED: usize = 16;

/// How long a host may take to become live after its previous credentials were revoked.
const LIVE_TIMEOUT: Duration = Duration::from_secs(120);

/// How long the hub holds back its response to an installer that waits for the host to become live.
/// After this time the installer is told to ask again. It must be shorter than a proxy's timeout.
const LONG_POLL_TIMEOUT: Duration = Duration::from_secs(20);

/// A host that has downloaded an installer, and is not yet live.
pub(super) struct PendingHost {
    pub(super) host: HostName,
    pub(super) credential: NewCredential,
    /// Unique to each installer. The password is derived from it.
    pub(super) nonce: String,
}

/// Serves installers until one of them reports that it is ready. No credentials change
/// meanwhile.
pub(super) async fn wait_until_ready(
    hub: &Provisioner<'_>,
    request: &AddRequest,
    names: &NamesInUse,
    server: &mut InstallServer,
) -> Result<(PendingHost, Responder), Failure> {
    let mut served = VecDeque::new();
    loop {
        let (requester, responder) = match server.next().await {
            (Request::Installer(requester), responder) => (requester, responder),
            (Request::Step(proof), responder) => {
                let is_ready =
                    |one: &PendingHost| server.step(&proof, &one.nonce) == Some(Step::Ready);
                let ready = served.iter().position(is_ready);
                match ready.and_then(|index| served.remove(index)) {
                    Some(pending) => return Ok((pending, responder)),
                    None => {
                        responder.send(
                            "the hub does not know this installer; run the install \
                                    command again",
                        );
                    }
                }
                continue;
            }
        };
        let (host, tracker) = match admit(hub, request, names, &requester) {
            Ok(found) => found,
            Err(reason) => {
                tracing::warn!("{} was refused: {reason}", requester.name);
                responder.send(error_script(requester.runner, &reason));
                (hub.report)(Progress::Refused(&reason))?;
                continue;
            }
        };
        match installer_for(hub, host, &tracker, &requester, server).await {
            Ok((pending, script)) => {
                (hub.report)(Progress::Fetched(&pending.host))?;
                served.truncate(MAX_SERVED - 1);
                served.push_front(pending);
                responder.send(script);
            }
            Err(failure) => {
                let user_interface = request.remedy("terminal", "dashboard");
                let reason =
                    format!("the hub cannot create the installer; its {user_interface} says why");
                responder.send_last(error_script(requester.runner, &reason)).await;
                return Err(failure);
            }
        }
    }
}

async fn installer_for(
    hub: &Provisioner<'_>,
    host: HostName,
    tracker: &Path,
    requester: &Requester,
    server: &InstallServer,
) -> Result<(PendingHost, String), Failure> {
    let nonce = Secret::random().map_err(Failure::failed)?.reveal().to_owned();
    let password = server.key().derive("password", &nonce);
    let credential = hub.credentials.generate_with_password(&host, &password)?;
    let direct = server.pin().map(|pin| (pin, server.key().reveal()));
    let reports = Some((Reports { url: &requester.url, nonce: &nonce, direct }, &*password));
    let script = hub
        .script(&host, &credential, &requester.hub, (requester.runner, tracker), reports)
        .await?;
    Ok((PendingHost { host, credential, nonce }, script))
}

/// Decides whether the requesting host may be added. Returns its name and the tracker for its
/// platform.
fn admit(
    hub: &Provisioner<'_>,
    request: &AddRequest,
    names: &NamesInUse,
    requester: &Requester,
) -> Result<(HostName, PathBuf), String> {
    let tracker = hub.tracker(&requester.platform(), hub.args.checker)?;
    if request.is_from_dashboard {
        // Validate the name by which the host reached the hub. Whoever runs the install command
        // chooses that name, and it is added to the broker's certificate.
        let name = hub.broker_name(&requester.hub);
        check_hub_name(hub.tls_dir, name).map_err(|failure| failure.to_string())?;
    }
    Ok((request.choose_name(&requester.name, names)?, tracker))
}

impl PendingHost {
    /// Lets the installer continue, and waits until it has started the tracker and a sample of the
    /// host has arrived. `ready` responds to the installer's report `Ready`. The result responds to
    /// its report `Started`, which the caller answers once it has stored the credentials.
    pub(super) async fn wait_until_live(
        &self,
        ready: Responder,
        server: &mut InstallServer,
        broker: &Broker,
        request: &AddRequest,
    ) -> Result<Responder, Failure> {
        let Self { host, nonce, .. } = self;
        // Subscribe only now that the host's credentials have been replaced. Until then, an old
        // tracker on the host could still send, and its sample would be mistaken for the first of
        // the new tracker.
        let mut analyses = analyses(broker, host).await?;
        ready.send(server.approval(Step::Ready, nonce));
        let deadline = Instant::now() + LIVE_TIMEOUT;
        let (mut is_live, mut waiting, mut respond_at) = (false, None, deadline);
        loop {
            if let Some(responder) =
                waiting.take_if(|responder: &mut Responder| is_live && responder.is_awaited())
            {
                return Ok(responder);
            }
            tokio::select! {
                analysis = analyses.next(), if !is_live => {
                    analysis.ok_or_else(closed)?;
                    is_live = true;
                }
                (incoming, responder) = server.next() => match incoming {
                    Request::Installer(requester) => {
                        responder.send(error_script(requester.runner, USED_OR_EXPIRED));
                    }
                    Request::Step(proof) => match server.step(&proof, nonce) {
                        Some(Step::Started) => {
                            waiting = Some(responder);
                            respond_at = Instant::now() + LONG_POLL_TIMEOUT;
                        }
                        Some(Step::Failed) => {
                            let reason = format!("the installer on {host} failed, and says why there");
                            return Err(request.unfinished(&reason));
                        }
                        Some(Step::Ready) => responder.send(server.approval(Step::Ready, nonce)),
                        None => responder.send(USED_OR_EXPIRED),
                    },
                },
                () = sleep_until(respond_at), if waiting.is_some() => {
                    if let Some(responder) = waiting.take() {
                        responder.send("wait");
                    }
                }
                () = sleep_until(deadline) => {
                    return Err(request.unfinished(&format!(
                        "{host} was not live within {LIVE_TIMEOUT:?}; {LOG_ADVICE}, and \
                         `resources doctor` on the hub"
                    )));
                }
            }
        }
    }
}
