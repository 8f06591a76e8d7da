//! Implements `resources host upgrade`, which serves the upgrade script to every host that requests
//! it, and tells each whether its new tracker's samples arrive.
//!
//! The hub never starts an upgrade. Somebody must run the upgrade command on each host.

use std::collections::VecDeque;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt as _};
use resources_core::bus::Subscription;
use resources_core::service::Failure;
use resources_model::contract::{AnalysedSample, AnalysisMessage, HostName};
use tokio::time::{Instant, sleep, timeout};

use super::progress::Progress;
use super::provisioner::{Provisioner, analyses, unless_interrupted};
use crate::broker::Broker;
use crate::hub::certificate_authority::CertificateAuthority;
use crate::hub::install_command::{
    COMMAND_VALIDITY, InstallServer, Purpose, Request, Requester, Step,
};
use crate::hub::installer::{Installer, Programs, Reports, Runner, Task, error_script};
use crate::output::printable;

/// The limit for concurrent upgrades. Further hosts are refused before they change anything.
const MAX_UPGRADES: usize = 256;

/// How long to wait for a new tracker's sample. The script rolls back sooner than this.
const LIVE_TIMEOUT: Duration = Duration::from_secs(180);

/// The tolerance in `Upgrade::is_from_new_tracker`, which checks that a tracker has started since
/// the hub began to wait for it. It allows for the delay between the host's request and the
/// beginning of that wait.
const SLACK: Duration = Duration::from_secs(2);

/// Shows the upgrade command, and serves it for an hour or until `stopped`.
pub(super) async fn run(
    hub: &Provisioner<'_>,
    stopped: impl Future<Output = ()>,
) -> Result<(), Failure> {
    let broker = Broker::open(hub.config.clone());
    let outcome = tokio::select! {
        outcome = unless_interrupted(broker.refused(), serve_upgrades(hub, &broker)) => outcome,
        () = sleep(COMMAND_VALIDITY) => (hub.report)(Progress::Expired),
        () = stopped => Ok(()),
    };
    broker.close().await;
    outcome
}

async fn serve_upgrades(hub: &Provisioner<'_>, broker: &Broker) -> Result<(), Failure> {
    hub.credentials.between_reloads(broker.reach()).await?;
    let mut server = hub.start_server(Purpose::Upgrade, None).await?;
    let mut waits = FuturesUnordered::new();
    // The nonces of the most recent upgrades whose new tracker has sent a sample.
    let mut live = VecDeque::new();
    loop {
        let (request, responder) = tokio::select! {
            request = server.next() => request,
            Some(sent) = waits.next() => {
                if let Some(Upgrade { host, version, nonce }) = sent {
                    (hub.report)(Progress::Upgraded { host: &host, version: &version })?;
                    live.truncate(MAX_UPGRADES - 1);
                    live.push_front(nonce);
                }
                continue;
            }
        };
        let text = match request {
            Request::Step(text) => text,
            Request::Installer(requester) => {
                responder.send(upgrade_script(hub, &requester, &server).await?);
                continue;
            }
        };
        match Upgrade::read(&text, &server) {
            Some((Step::Ready, _)) if waits.len() >= MAX_UPGRADES => {
                responder.send("too many hosts are being upgraded; run the command again");
            }
            Some((Step::Ready, upgrade)) => {
                // Subscribe before the script replaces the tracker, so that the new tracker's first
                // sample is not missed. That sample has its version, which is then repeated only
                // once a minute.
                let analyses = analyses(broker, &upgrade.host).await?;
                responder.send(server.approval(Step::Ready, &upgrade.nonce));
                waits.push(upgrade.wait(analyses));
            }
            Some((Step::Started, Upgrade { nonce, .. })) if live.contains(&nonce) => {
                responder.send(server.approval(Step::Started, &nonce));
            }
            Some(_) => responder.send("wait"),
            None => responder.send(Purpose::Upgrade.unknown()),
        }
    }
}

/// The upgrade script for this host, or a script that prints why there is none.
async fn upgrade_script(
    hub: &Provisioner<'_>,
    requester: &Requester,
    server: &InstallServer,
) -> Result<String, Failure> {
    let tracker = match hub.tracker(&requester.platform(), false) {
        Ok(tracker) => tracker,
        Err(reason) => {
            tracing::warn!("{} was refused: {reason}", requester.name);
            (hub.report)(Progress::Refused(&reason))?;
            return Ok(error_script(requester.runner, &reason));
        }
    };
    // Include the checker, and on Linux the libraries for containers, because only the script can
    // tell whether its host runs a checker or containers.
    let programs = &Programs::read(&tracker, true, requester.runner == Runner::Linux).await?;
    let direct = server.pin().map(|pin| (pin, server.key().reveal()));
    let authority = CertificateAuthority::open(hub.tls_dir)?.pem;
    Ok(Installer {
        task: Task::Upgrade,
        runner: requester.runner,
        authority: &authority,
        programs,
        relay: hub.relay()?.as_ref(),
        reports: Some(Reports { url: &requester.url, nonce: "", direct }),
    }
    .script())
}

/// One run of the upgrade script.
struct Upgrade {
    host: HostName,
    /// The version that the new tracker reports.
    version: String,
    /// The text that identifies this run of the script in all its reports.
    nonce: String,
}

impl Upgrade {
    /// Parses and verifies `text`, which is `PROOF/HOST/VERSION/RUN`. Everything after the proof is
    /// the nonce.
    fn read(text: &str, server: &InstallServer) -> Option<(Step, Self)> {
        let (proof, nonce) = text.split_once('/')?;
        let step = server.step(proof, nonce)?;
        let mut parts = nonce.split('/');
        let (host, version) = (parts.next()?.parse().ok()?, printable(parts.next()?));
        Some((step, Self { host, version, nonce: nonce.to_owned() }))
    }

    /// Returns `self` if a newly started tracker of this version sends a sample in time.
    async fn wait(self, mut analyses: Subscription) -> Option<Self> {
        let began = Instant::now();
        let sent = async {
            while let Some(delivery) = analyses.next().await {
                // Acknowledge every message, because the broker sends the next one only then, and
                // the old tracker's samples arrive first.
                analyses.acknowledge_through(delivery.receipt).await;
                let Ok(message) = AnalysisMessage::decode(&delivery.topic, &delivery.body) else {
                    continue;
                };
                let mut samples = message.earlier.iter().chain([&message.newest]);
                if samples.any(|sample| self.is_from_new_tracker(sample, began.elapsed())) {
                    return true;
                }
            }
            false
        };
        timeout(LIVE_TIMEOUT, sent).await.unwrap_or(false).then_some(self)
    }

    /// Whether `sample` comes from the new tracker. The old tracker may have the same version, so
    /// the tracker must also have started within the last `elapsed`.
    fn is_from_new_tracker(&self, sample: &AnalysedSample, elapsed: Duration) -> bool {
        let version = sample.analysis.system.as_ref().and_then(|it| it.tracker_version.as_deref());
        let age_ms = sample
            .analysis
            .sequence
            .unwrap_or(0)
            .saturating_mul(sample.sample_interval_ms.unwrap_or(0));
        version == Some(&self.version) && Duration::from_millis(age_ms) <= elapsed + SLACK
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_tracker_of_the_new_version_that_has_just_started_counts() {
        let upgrade = Upgrade {
            host: HostName::new("a").unwrap(),
            version: "2".into(),
            nonce: String::new(),
        };
        let counts = |version: &str, sequence: u64, elapsed_s| {
            let body = json!({
                "host": "a", "run": "3f9a1c5e7b2d4086", "sequence": sequence, "timestamp_ms": 1,
                "interval_ms": 1000, "cpu_percentage": 1, "cpu_result": "LOW", "level": "LOW",
                "system": {"tracker_version": version},
            });
            let message = AnalysisMessage::decode("a.analysis", body.to_string().as_bytes());
            upgrade.is_from_new_tracker(&message.unwrap().newest, Duration::from_secs(elapsed_s))
        };
        assert!(counts("2", 0, 1) && counts("2", 60, 61));
        assert!(!counts("1", 0, 1) && !counts("2", 60, 1));
    }
}
