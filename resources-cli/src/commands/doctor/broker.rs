//! Checks the broker: whether it is reachable and accepts messages, its version, its exchanges and
//! queues, and this user's permissions. It also runs the checks of `certificates`, `samples` and
//! `alerts`, which need the same connection.
//!
//! A *measure* is a sample as a tracker sends it. An analyzer takes it from the queue of measures,
//! adds the levels, and publishes it as an *analysis*.

mod cluster;
mod terms;

use std::path::Path;
use std::time::Duration;

use resources_core::bus::inspect::{
    Backlog, Declaration, Fault, Flow, Glimpse, InspectError, Inspector, Part, PartState,
    Permission, Presence, Product,
};
use resources_core::bus::{BrokerUrl, BusConfig, ListenerName, Protocol};
use resources_core::service::now_ms;
use resources_model::quantity::{counted, size};
use resources_model::remedy;
use resources_service::hub_layout::HubLayout;

use self::terms::{BrokerTerms, cause_and_remedy};
use super::findings::Findings;
#[cfg(unix)]
use super::installation::is_local_hub;
use super::samples::ReceivedMeasures;
use super::{alerts, certificates, samples};
use crate::output::were;

/// At most this many analyses are read.
const MAX_ANALYSES: usize = 2_000;

/// At most this many alerts are read.
const MAX_ALERTS: usize = 1_000;

/// How long to wait for alerts. A short wait is enough, as stored alerts arrive immediately.
const ALERTS_WATCH: Duration = Duration::from_secs(1);

/// A queue with this many messages has a backlog.
const BACKLOG: u32 = 5_000;

/// With less free disk space than this, in MB, the broker may soon block publishers, as its queues
/// can grow by gigabytes.
const LOW_MB: u64 = 1_000;

/// The first RabbitMQ version that checks a publisher's permissions for the headers `CC` and `BCC`.
/// These headers list further routing keys, under which the broker delivers copies of the message.
const CHECKS_COPIES: [u32; 3] = [4, 0, 3];

/// The checks that fail when a full disk has stopped the broker's queues. Which of them does depends
/// on the broker, and on what it was writing.
const SYMPTOMS: [&str; 6] = ["broker", "topology", "analyzers", "measures", "store", "reading"];

/// Runs all checks that use the broker. This takes little longer than `watch`.
pub(super) async fn check(
    config: &BusConfig,
    listeners: &[ListenerName],
    watch: Duration,
    findings: &mut Findings,
) {
    let url = &config.url;
    let mut inspector = match Inspector::connect(config).await {
        Ok(inspector) => inspector,
        Err(InspectError::Unreachable(reason)) => {
            let advice = certificates::advice(&reason, certificates::TRUST_BROKER);
            findings.wrong(
                "broker",
                format!("{url} cannot be reached: {reason}"),
                advice.unwrap_or("start it, or name another with --broker-url"),
            );
            certificates::check_files(config, now_ms(), findings);
            return;
        }
        Err(InspectError::Refused(reason)) => {
            let usual = "check user, password and virtual host of the broker URL";
            let (cause, remedy) = cause_and_remedy(&reason, usual);
            let verdict = match url.protocol() {
                // With NATS the cause may also be a server that is too old, or lacks JetStream.
                Some(Protocol::Nats) => "cannot be used",
                _ => "rejected the credentials",
            };
            findings.wrong("broker", format!("{url} {verdict}: {cause}"), remedy);
            return advise_restart(url, findings);
        }
    };
    findings.ok("broker", format!("{url} is reachable and accepts the credentials"));
    for (host, reason) in Inspector::unreachable_hosts(config).await {
        findings.warning(
            "broker",
            format!("its host {host} is not responding: {reason}"),
            "start it: while one node is down, the loss of another can stop all messages",
        );
    }
    check_version(config, findings).await;
    check_user_name(url, findings);
    certificates::check_broker(config, now_ms(), findings).await;
    certificates::check_files(config, now_ms(), findings);
    certificates::check_hub_file(Path::new(certificates::HUB_CERTIFICATE), now_ms(), findings);
    certificates::check_dashboard_ca(Path::new(certificates::HUB_CERTIFICATE), findings);
    #[cfg(unix)]
    certificates::check_hub_addresses(findings);
    if let Err(error) = inspect(config, &mut inspector, listeners, watch, findings).await {
        findings.wrong(
            "broker",
            format!("the connection broke during the checks: {error}"),
            "run this again; if the problem persists, read the broker's log",
        );
    }
    inspector.close().await;
    advise_restart(url, findings);
}

/// Names the broker and the command that restarts it, if it may be stuck.
fn advise_restart(url: &BrokerUrl, findings: &mut Findings) {
    if let Some(advice) = url.restart_advice(HubLayout::detect()) {
        findings.add_advice(&SYMPTOMS, &advice);
    }
}

/// Runs the checks that need the open connection of `inspector`.
async fn inspect(
    config: &BusConfig,
    inspector: &mut Inspector,
    listeners: &[ListenerName],
    watch: Duration,
    findings: &mut Findings,
) -> Result<(), InspectError> {
    let terms = BrokerTerms::of(&config.url);
    let (parts, faults) = (inspector.topology().await?, inspector.faults().await?);
    check_topology(&parts, &faults, terms, findings);
    cluster::check(config, findings).await;
    let exists =
        |part| parts.iter().any(|seen| seen.part == part && seen.presence != Presence::Missing);
    if exists(Part::Exchange) {
        check_publishing(&inspector.may_publish().await?, findings);
    }
    check_queues(&parts, terms, findings);
    for listener in listeners {
        check_listeners(&inspector.named(listener).await?, listener, terms, findings);
    }
    // The checks below subscribe to messages only if all exchanges, queues and streams exist.
    // Subscribing would create the missing ones, and `doctor` must change nothing.
    let is_complete = faults.is_empty() && parts.iter().all(|seen| exists(seen.part));
    let published = if exists(Part::Analyses) {
        watch_samples(config, inspector, &parts, is_complete, watch, findings).await?
    } else {
        0
    };
    // If the queue of measures showed neither messages nor consumers at first, read its counts
    // again. A healthy queue also looks like that for a moment while the broker's nodes elect the
    // queue's leader.
    if backlog(&parts).is_some_and(|backlog| !backlog.is_certain())
        && let Some(backlog) = inspector.backlog().await?
    {
        check_analyzers(backlog, published, terms, findings);
    }
    if exists(Part::Alerts) {
        check_alert_stream(config, inspector, is_complete, watch, findings).await?;
    }
    // Check last whether the broker accepts messages. The check publishes one, and if the broker
    // blocks it, the broker responds to nothing else on this connection.
    let flow = inspector.flow().await?;
    // On NATS, this check probes the stream of events (`Part::Named`). If that stream is missing, a
    // good result means nothing, and is not reported.
    let is_probed = parts.iter().all(|seen| seen.part != Part::Named) || exists(Part::Named);
    if is_probed || flow != Flow::Free {
        check_accepts_messages(&flow, free_disk_mb(config).await, terms, findings);
    }
    Ok(())
}

/// Watches measures and analyses for the time `watch`, and checks them. Returns how many measures
/// were published meanwhile.
async fn watch_samples(
    config: &BusConfig,
    inspector: &mut Inspector,
    parts: &[PartState],
    is_complete: bool,
    watch: Duration,
    findings: &mut Findings,
) -> Result<usize, InspectError> {
    // A NATS user that cannot see any stream is probably a tracker's. Do not subscribe to measures
    // as such a user. The broker would refuse, and the error would wrongly advise giving that user
    // permission to read all measures.
    let is_confined = config.url.protocol() == Some(Protocol::Nats)
        && parts.iter().all(|seen| matches!(seen.presence, Presence::Hidden(_)));
    let measures = async {
        if is_complete && !is_confined {
            samples::receive_measures(config, watch).await
        } else {
            None
        }
    };
    let (measures, analyses) = tokio::join!(measures, inspector.glimpse(watch, MAX_ANALYSES));
    let published = measures.as_ref().map_or(0, ReceivedMeasures::count);
    match analyses? {
        Glimpse::Seen(seen) => {
            let analyses = samples::analysis_times(&seen);
            samples::check_flow(&analyses, now_ms(), findings);
            samples::check_shared_names(&seen, findings);
            samples::check_unreadable(&seen, findings);
            // Compare measures with analyses only if fewer than `MAX_ANALYSES` were read. In a
            // large fleet, reading stops at that limit before the analyses of the observed measures
            // arrive.
            let has_analyzers = backlog(parts).is_some_and(|backlog| backlog.consumers > 0);
            let is_comparable = has_analyzers && seen.len() < MAX_ANALYSES;
            if let Some(measures) = measures.filter(|_| is_comparable) {
                samples::check_analysed(&measures, &analyses, findings);
            }
        }
        Glimpse::Denied(reason) => {
            let need = "a web server needs this permission; a tracker does not";
            report_unreadable("reading", "analyses", &reason, need, findings);
        }
    }
    Ok(published)
}

/// Reads the last messages of the alerts stream, and checks them. Older messages are read only if
/// all exchanges, queues and streams exist (`is_complete`). Reading them needs a subscription, and
/// subscribing would create the missing ones.
async fn check_alert_stream(
    config: &BusConfig,
    inspector: &mut Inspector,
    is_complete: bool,
    watch: Duration,
    findings: &mut Findings,
) -> Result<(), InspectError> {
    match inspector.glimpse_alerts(watch.min(ALERTS_WATCH), MAX_ALERTS).await? {
        Glimpse::Seen(seen) => {
            let last: Vec<_> = seen.into_iter().map(|(_, delivery)| delivery).collect();
            if is_complete {
                alerts::check(config, last, findings).await;
            } else {
                alerts::check_seen(&last, findings);
            }
        }
        Glimpse::Denied(reason) => {
            let need = "an observer that sends notifications needs this permission, and so does a \
                        web server";
            report_unreadable("alerts", "alerts", &reason, need, findings);
        }
    }
    Ok(())
}

/// Reports a stream that cannot be read. A `reason` with a remedy of its own is a fault of the broker.
/// Otherwise a permission is missing, and `need` says who needs it.
fn report_unreadable(
    check: &'static str,
    stream: &str,
    reason: &str,
    need: &str,
    findings: &mut Findings,
) {
    if let (cause, Some(remedy)) = remedy::split(reason) {
        findings.wrong(
            "reading",
            format!("the stream of {stream} cannot be read: {cause}"),
            remedy,
        );
    } else {
        let text = format!("this user cannot read the stream of {stream}: {reason}");
        findings.warning(check, text, need);
    }
}

/// Warns if the broker URL uses a tracker's credentials, which are recognised by their user name.
fn check_user_name(url: &BrokerUrl, findings: &mut Findings) {
    if let Some(user) = url.user().filter(|user| user.starts_with("tracker-")) {
        findings.warning(
            "login",
            format!("`{user}` is a tracker's user"),
            "use it for that tracker only, and give every other program its own credentials",
        );
    }
}

/// Checks the declared exchanges, queues and streams, and whether this user may declare them.
fn check_topology(
    parts: &[PartState],
    faults: &[Fault],
    terms: &BrokerTerms,
    findings: &mut Findings,
) {
    for Fault { reason, .. } in faults {
        let (cause, remedy) = cause_and_remedy(reason, "see the log of an analyzer");
        findings.wrong("topology", cause, remedy);
    }
    let mut is_correct = faults.is_empty();
    let mut forbidden = None;
    let has_no_fault = |seen: &&PartState| faults.iter().all(|fault| fault.part != seen.part);
    for PartState { name, presence, part } in parts.iter().filter(has_no_fault) {
        let noun = noun(*part, terms);
        match presence {
            Presence::Missing => {
                is_correct = false;
                findings.wrong(
                    "topology",
                    format!("{noun} `{name}` does not exist"),
                    "start an analyzer with the same --exchange: it declares everything",
                );
            }
            Presence::There { declaration: Declaration::Different(reason), .. } => {
                is_correct = false;
                let usual =
                    "it is used as it is; if this is not intended, delete it and start an analyzer";
                let (cause, remedy) = cause_and_remedy(reason, usual);
                let text = format!("{noun} `{name}` {}: {cause}", terms.differs);
                findings.warning("topology", text, remedy);
            }
            Presence::Hidden(reason)
            | Presence::There { declaration: Declaration::Forbidden(reason), .. } => {
                forbidden.get_or_insert(reason);
            }
            Presence::There { declaration: Declaration::Same, .. } => {}
        }
    }
    match forbidden {
        Some(reason) => findings.warning(
            "permissions",
            format!("no permission to declare, so {} were not checked: {reason}", terms.topology),
            "this is expected for a tracker; run this again with an analyzer's credentials",
        ),
        None if is_correct => {
            findings.ok("topology", format!("{} are as the services declare them", terms.topology));
        }
        None => {}
    }
}

fn check_publishing(right: &Permission, findings: &mut Findings) {
    match right {
        Permission::Granted => findings.ok("permissions", "this user has permission to publish"),
        Permission::Denied(reason) => findings.wrong(
            "permissions",
            format!("this user has no permission to publish: {reason}"),
            "grant it write access to the exchange: rabbitmqctl set_permissions",
        ),
    }
}

/// The state of the measures queue, or `None` if this user cannot see it.
fn backlog(parts: &[PartState]) -> Option<Backlog> {
    parts.iter().find_map(|seen| match (seen.part, &seen.presence) {
        (Part::Measures, &Presence::There { messages: measures, consumers, .. }) => {
            Some(Backlog { measures, consumers })
        }
        _ => None,
    })
}

/// Checks that analyzers are running and that nothing was rejected. The analyzers are skipped if
/// the counts of their queue may be unreliable; `inspect` then reads those again later.
fn check_queues(parts: &[PartState], terms: &BrokerTerms, findings: &mut Findings) {
    if let Some(backlog) = backlog(parts).filter(Backlog::is_certain) {
        check_analyzers(backlog, 0, terms, findings);
    }
    for PartState { part, name, presence } in parts {
        let check = match part {
            Part::Measures => "analyzers",
            Part::Rejected => "rejected",
            _ => continue,
        };
        match (part, presence) {
            (_, Presence::Hidden(reason)) => findings.warning(
                check,
                format!("this user is not allowed to see the {} `{name}`: {reason}", terms.queue),
                &format!(
                    "this is expected for a tracker; other programs need {}",
                    terms.permission_to_see
                ),
            ),
            (Part::Rejected, Presence::There { messages: 0, .. }) => {
                findings.ok(check, "no messages were rejected");
            }
            (Part::Rejected, Presence::There { messages, .. }) => findings.warning(
                check,
                format!("{} rejected", were(*messages, "message")),
                "see the reasons with `resources rejected list`",
            ),
            _ => {}
        }
    }
}

/// Checks that analyzers consume the measures queue. `published` is how many measures were observed
/// during the watch.
fn check_analyzers(
    Backlog { measures, consumers }: Backlog,
    published: usize,
    terms: &BrokerTerms,
    findings: &mut Findings,
) {
    let BrokerTerms { queue, at_least, .. } = terms;
    let analyzers = format!("{at_least}{}", counted(consumers, "analyzer"));
    let waiting = if measures == 0 { String::new() } else { format!("; {measures} waiting") };
    match (measures, consumers) {
        (0, 0) if published > 0 => findings.wrong(
            "analyzers",
            format!("{} published, but the {queue} is empty", were(published, "measure")),
            terms.queue_stays_empty,
        ),
        (_, 0) => findings.wrong(
            "analyzers",
            format!("no analyzer is receiving measures{waiting}"),
            "start resources-analyzer",
        ),
        (BACKLOG.., _) => findings.warning(
            "analyzers",
            format!("{measures} measures are waiting for {analyzers}"),
            "after an outage the backlog clears by itself; otherwise start another analyzer",
        ),
        _ => {
            let are = if consumers == 1 { "is" } else { "are" };
            let text = format!("{analyzers} {are} receiving measures{waiting}");
            findings.ok("analyzers", text);
        }
    }
}

/// Checks the queue of a named listener.
fn check_listeners(
    PartState { name, presence, .. }: &PartState,
    listener: &ListenerName,
    BrokerTerms { named_queue: queue, at_least, differs, .. }: &BrokerTerms,
    findings: &mut Findings,
) {
    let load = |consumers, messages| {
        format!("listeners named `{listener}`: {at_least}{consumers}; events waiting: {messages}")
    };
    match presence {
        Presence::Missing => findings.wrong(
            "listeners",
            format!(
                "`{listener}` has no {queue}, so no events are kept for it: `{name}` does not exist"
            ),
            &format!("start the program with this name; it declares the {queue}"),
        ),
        Presence::Hidden(reason) => findings.warning(
            "listeners",
            format!("no permission to see the {queue} `{name}`: {reason}"),
            "run this again with that program's credentials",
        ),
        Presence::There { messages, consumers: 0, .. } => findings.wrong(
            "listeners",
            format!(
                "no program is listening as `{listener}`; events waiting in `{name}`: {messages}"
            ),
            &format!("start the program; if it is no longer used, delete the {queue}"),
        ),
        Presence::There { messages: messages @ BACKLOG.., consumers, .. } => findings.warning(
            "listeners",
            load(consumers, messages),
            "after an outage the backlog clears by itself; otherwise start another one",
        ),
        Presence::There { declaration: Declaration::Different(reason), .. } => findings.warning(
            "listeners",
            format!("{queue} `{name}` {differs}: {reason}"),
            "it is used as it is; if this is not intended, delete it and restart the program",
        ),
        Presence::There { messages, consumers, .. } => {
            findings.ok("listeners", load(consumers, messages));
        }
    }
}

const fn noun(part: Part, terms: &BrokerTerms) -> &'static str {
    match part {
        Part::Exchange | Part::RejectedExchange => "exchange",
        Part::Measures | Part::Rejected | Part::Named => terms.queue,
        Part::Analyses | Part::Alerts => "stream",
    }
}

/// Checks that the broker accepts messages. `free_mb` is the disk space that it can use before it
/// stops accepting them.
fn check_accepts_messages(
    flow: &Flow,
    free_mb: Option<u64>,
    terms: &BrokerTerms,
    findings: &mut Findings,
) {
    let BrokerTerms { flow_check: check, resources, blocks, capacity_advice, .. } = terms;
    let left = |mb: u64| format!("{} of disk space is left", size(mb.saturating_mul(1_000_000)));
    match (flow, free_mb) {
        (Flow::Free, None) => findings.ok(
            check,
            format!("the broker accepts messages; how much {resources} is left is unknown here"),
        ),
        (Flow::Free, Some(mb @ LOW_MB..)) => {
            findings.ok(check, format!("the broker accepts messages; {}", left(mb)));
        }
        (Flow::Free, Some(mb)) => findings.warning(
            check,
            format!("only {} until the broker {blocks}", left(mb)),
            "free disk space on its host",
        ),
        (Flow::HeldBack(reason), _) => {
            let (cause, remedy) = cause_and_remedy(reason, capacity_advice);
            findings.wrong(check, format!("the broker {blocks}: {cause}"), remedy);
        }
        (Flow::Denied(reason), _) => findings.warning(
            check,
            format!("no permission to check whether the broker {blocks}: {reason}"),
            "this is expected for a tracker; run this again with an analyzer's credentials",
        ),
    }
}

/// How much more disk space this hub's RabbitMQ can use before it blocks publishers. Only root on a
/// hub can find that out.
#[cfg(unix)]
async fn free_disk_mb(config: &BusConfig) -> Option<u64> {
    if !is_local_hub(config) || config.url.protocol() != Some(Protocol::Amqp) {
        return None;
    }
    crate::hub::credentials::free_bytes().await.ok().map(|bytes| bytes / 1_000_000)
}

#[cfg(not(unix))]
async fn free_disk_mb(_config: &BusConfig) -> Option<u64> {
    None
}

/// Checks the version that the broker reports.
async fn check_version(config: &BusConfig, findings: &mut Findings) {
    match Inspector::product(config).await {
        Ok(Some(product)) => check_product(&product, findings),
        Ok(None) => {}
        Err(error) => findings.warning(
            "version",
            format!("the broker's version is unknown: {error}"),
            "run this again",
        ),
    }
}

fn check_product(Product { name, version }: &Product, findings: &mut Findings) {
    if name == "RabbitMQ" && numbers(version).is_some_and(|numbers| numbers < CHECKS_COPIES) {
        findings.warning(
            "version",
            format!(
                "on {name} {version}, anyone who steals a tracker's credentials can put messages \
                 into any queue of the exchange"
            ),
            "update it to 4.0.3 or newer",
        );
    } else {
        findings.ok("version", format!("the broker is {name} {version}"));
    }
}

/// The first three numbers of a version such as `4.1.0-rc.2`.
fn numbers(version: &str) -> Option<[u32; 3]> {
    let mut numbers = version.split(|c: char| !c.is_ascii_digit()).map(|part| part.parse().ok());
    Some([numbers.next()??, numbers.next()??, numbers.next()??])
}

#[cfg(test)]
mod tests;
