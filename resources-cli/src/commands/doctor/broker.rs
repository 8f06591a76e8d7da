//! Checks the broker: whether it answers, what is declared there, and the rights of this user.

use std::path::Path;
use std::time::Duration;

use resources_core::bus::inspect::{
    Backlog, Declaration, Fault, Flow, Glimpse, InspectError, Inspector, Part, PartState, Presence,
    Right,
};
use resources_core::bus::{BrokerUrl, BusConfig, ListenerName, Protocol};
use resources_core::service::now_ms;

use super::finding::Findings;
use super::measures::ReceivedMeasures;
use super::words::{Words, cause_and_remedy};
use super::{alerts, certificates, flow, hub, measures, shared_names, unreadable, version};

/// At most this many analyses are read.
const MAX_ANALYSES: usize = 2_000;

/// At most this many alerts are read. A short wait is enough, as stored alerts arrive immediately.
const MAX_ALERTS: usize = 1_000;
const ALERTS_WATCH: Duration = Duration::from_secs(1);

/// A queue with this many messages has a backlog.
const BACKLOG: u32 = 5_000;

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
            certificates::judge_files(config, now_ms(), findings);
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
            return;
        }
    };
    findings.ok("broker", format!("{url} responds and accepts the credentials"));
    for (host, reason) in Inspector::silent_hosts(config).await {
        findings.warning(
            "broker",
            format!("its host {host} does not respond: {reason}"),
            "start it: while one node is down, the loss of another can stop all messages",
        );
    }
    version::check(config, findings).await;
    judge_login(url, findings);
    certificates::check_broker(config, now_ms(), findings).await;
    certificates::judge_files(config, now_ms(), findings);
    certificates::judge_hub(Path::new(certificates::HUB_CERTIFICATE), now_ms(), findings);
    #[cfg(unix)]
    super::addresses::check(findings);
    if let Err(error) = inspect(config, &mut inspector, listeners, watch, findings).await {
        findings.wrong(
            "broker",
            format!("the connection broke during the checks: {error}"),
            "run this again; if the problem persists, read the broker's log",
        );
    }
    inspector.close().await;
}

async fn inspect(
    config: &BusConfig,
    inspector: &mut Inspector,
    listeners: &[ListenerName],
    watch: Duration,
    findings: &mut Findings,
) -> Result<(), InspectError> {
    let words = Words::of(&config.url);
    let (parts, faults) = (inspector.topology().await?, inspector.faults().await?);
    judge_topology(&parts, &faults, words, findings);
    let is_there =
        |part| parts.iter().any(|seen| seen.part == part && seen.presence != Presence::Missing);
    if is_there(Part::Exchange) {
        judge_publishing(&inspector.may_publish().await?, findings);
    }
    judge_queues(&parts, words, findings);
    for listener in listeners {
        judge_listeners(&inspector.named(listener).await?, listener, words, findings);
    }
    // Subscribe only if the topology is complete, because a subscription would declare the missing
    // parts.
    let is_whole = faults.is_empty() && parts.iter().all(|seen| is_there(seen.part));
    let mut published = 0;
    if is_there(Part::Analyses) {
        // Skip this for a NATS user that cannot see the streams. It would be advised to get
        // permission for all measures.
        let is_confined = config.url.protocol() == Some(Protocol::Nats)
            && parts.iter().all(|seen| matches!(seen.presence, Presence::Hidden(_)));
        let measures = async {
            if is_whole && !is_confined { measures::receive(config, watch).await } else { None }
        };
        let (measures, analyses) = tokio::join!(measures, inspector.glimpse(watch, MAX_ANALYSES));
        published = measures.as_ref().map_or(0, ReceivedMeasures::count);
        match analyses? {
            Glimpse::Seen(seen) => {
                let analyses = flow::times(&seen);
                flow::judge(&analyses, now_ms(), findings);
                shared_names::judge(&seen, findings);
                unreadable::judge_analyses(&seen, findings);
                // In a large fleet the analyses reach their limit before the observed measures are
                // analysed.
                let has_analyzers = backlog(&parts).is_some_and(|backlog| backlog.consumers > 0);
                let is_comparable = has_analyzers && seen.len() < MAX_ANALYSES;
                if let Some(measures) = measures.filter(|_| is_comparable) {
                    measures::judge(&measures, &analyses, findings);
                }
            }
            Glimpse::Denied(reason) => findings.warning(
                "reading",
                format!("this user cannot read the stream of analyses: {reason}"),
                "a web server needs this permission; a tracker does not",
            ),
        }
    }
    // Read the queue again, because it appears empty for a moment while it elects a leader.
    if backlog(&parts).is_some_and(|backlog| !backlog.is_certain())
        && let Some(backlog) = inspector.backlog().await?
    {
        judge_analyzers(backlog, published, words, findings);
    }
    if is_there(Part::Alerts) {
        match inspector.glimpse_alerts(watch.min(ALERTS_WATCH), MAX_ALERTS).await? {
            Glimpse::Seen(seen) => {
                let last: Vec<_> = seen.into_iter().map(|(_, delivery)| delivery).collect();
                if is_whole {
                    alerts::check(config, last, findings).await;
                } else {
                    alerts::judge_seen(&last, findings);
                }
            }
            Glimpse::Denied(reason) => findings.warning(
                "alerts",
                format!("this user cannot read the stream of alerts: {reason}"),
                "an observer that sends notifications needs this permission, and so does a web \
                 server",
            ),
        }
    }
    // Check this last: while the broker blocks publishers, it responds to nothing else on this
    // connection.
    let flow = inspector.flow().await?;
    // NATS is probed through its stream of events, so the result means nothing if that is missing.
    let is_probed = parts.iter().all(|seen| seen.part != Part::Named) || is_there(Part::Named);
    if is_probed || flow != Flow::Free {
        measures::judge_flow(&flow, hub::free_mb(config).await, words, findings);
    }
    Ok(())
}

/// Warns if the broker URL uses a tracker's credentials, which are recognised by their user name.
fn judge_login(url: &BrokerUrl, findings: &mut Findings) {
    if let Some(user) = url.user().filter(|user| user.starts_with("tracker-")) {
        findings.warning(
            "login",
            format!("`{user}` is a tracker's user"),
            "use it for that tracker only, and give every other program its own credentials",
        );
    }
}

/// Checks the declared exchanges, queues and streams, and whether this user may declare them.
fn judge_topology(parts: &[PartState], faults: &[Fault], words: &Words, findings: &mut Findings) {
    for Fault { reason, .. } in faults {
        let (cause, remedy) = cause_and_remedy(reason, "see the log of an analyzer");
        findings.wrong("topology", cause, remedy);
    }
    let mut is_correct = faults.is_empty();
    let mut forbidden = None;
    let has_no_fault = |seen: &&PartState| faults.iter().all(|fault| fault.part != seen.part);
    for PartState { name, presence, part } in parts.iter().filter(has_no_fault) {
        let noun = noun(*part, words);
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
                let text = format!("{noun} `{name}` {}: {cause}", words.differs);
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
            format!("no permission to declare, so {} were not checked: {reason}", words.topology),
            "this is expected for a tracker; run this again with an analyzer's credentials",
        ),
        None if is_correct => {
            findings.ok("topology", format!("{} are as the services declare them", words.topology));
        }
        None => {}
    }
}

fn judge_publishing(right: &Right, findings: &mut Findings) {
    match right {
        Right::Granted => findings.ok("permissions", "this user has permission to publish"),
        Right::Denied(reason) => findings.wrong(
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

/// Checks the analyzers and the rejected messages, as far as the queues give a reliable answer.
fn judge_queues(parts: &[PartState], words: &Words, findings: &mut Findings) {
    if let Some(backlog) = backlog(parts).filter(Backlog::is_certain) {
        judge_analyzers(backlog, 0, words, findings);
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
                format!("this user is not allowed to see the {} `{name}`: {reason}", words.queue),
                &format!(
                    "this is expected for a tracker; other programs need {}",
                    words.right_to_see
                ),
            ),
            (Part::Rejected, Presence::There { messages: 0, .. }) => {
                findings.ok(check, "no message was rejected");
            }
            (Part::Rejected, Presence::There { messages, .. }) => findings.warning(
                check,
                format!("{messages} messages were rejected"),
                "see the reasons with `resources rejected list`",
            ),
            _ => {}
        }
    }
}

/// Checks that analyzers consume the measures queue. `published` is how many measures were observed
/// during the watch.
fn judge_analyzers(
    Backlog { measures, consumers }: Backlog,
    published: usize,
    words: &Words,
    findings: &mut Findings,
) {
    let Words { queue, at_least, .. } = words;
    match (measures, consumers) {
        (0, 0) if published > 0 => findings.wrong(
            "analyzers",
            format!("{published} measures were published, and their {queue} shows none of them"),
            words.queue_stays_empty,
        ),
        (_, 0) => findings.wrong(
            "analyzers",
            format!("no analyzer is receiving measures; {measures} are waiting"),
            "start resources-analyzer",
        ),
        (BACKLOG.., _) => findings.warning(
            "analyzers",
            format!("{measures} measures are waiting for {at_least}{consumers} analyzers"),
            "after an outage the backlog clears by itself; otherwise start another analyzer",
        ),
        _ => {
            let receive = if consumers == 1 { "receives" } else { "receive" };
            let text = format!("{at_least}{consumers} {receive} measures; {measures} wait");
            findings.ok("analyzers", text);
        }
    }
}

/// Checks the queue of a named listener.
fn judge_listeners(
    PartState { name, presence, .. }: &PartState,
    listener: &ListenerName,
    Words { named_queue: queue, at_least, differs, .. }: &Words,
    findings: &mut Findings,
) {
    let load = |consumers, messages| {
        format!("listeners named `{listener}`: {at_least}{consumers}; events that wait: {messages}")
    };
    match presence {
        Presence::Missing => findings.wrong(
            "listeners",
            format!(
                "`{listener}` has no {queue}, so no events wait for it: `{name}` does not exist"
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
            format!("no program listens as `{listener}`; events that wait in `{name}`: {messages}"),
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

const fn noun(part: Part, words: &Words) -> &'static str {
    match part {
        Part::Exchange | Part::RejectedExchange => "exchange",
        Part::Measures | Part::Rejected | Part::Named => words.queue,
        Part::Analyses | Part::Alerts => "stream",
    }
}

#[cfg(test)]
mod tests;
