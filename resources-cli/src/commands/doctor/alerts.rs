//! Reports the newest alert, and checks that the observer is running and that its notifications are
//! delivered. It reads the broker's stream of alerts, which also carries the observer's heartbeats
//! and reports.

use std::collections::VecDeque;
use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::{Bus, BusConfig, Delivery, Source, Start};
use resources_core::service::now_ms;
use resources_model::alert_text::one_line;
use resources_model::contract::{
    AlertKind, AlertMessage, AlertState, ChannelStatus, ConfigError, Heartbeat, Kind, Report,
    RoutingKey,
};
use resources_model::decoded_report::{DecodedReport, ReportContent};
use resources_model::time_text::in_table;
use resources_web::protocol::{Alerting, AlertingState};
use tokio::time::timeout;

use super::findings::{Findings, format_duration};
use super::{settings, storage};
use crate::output::time;

/// How far back to search for alerts. Reading only the stream's last messages is not enough,
/// because most of them are heartbeats.
const LOOK_BACK: Duration = Duration::from_hours(1);

/// The name of the check that reports whether the observer is running.
pub(super) const ALERTING_CHECK: &str = "alerting";

/// The longest time for which a heartbeat can be valid.
const MAX_HEARTBEAT_AGE: Duration = Duration::from_millis(3 * Heartbeat::EVERY_MS);

const START_OBSERVER: &str = "start resources-observer; if it runs, see its log and its \
                              --health-check, and update it if it is older than this program";

/// At most this many messages are kept. Older ones are dropped.
const MAX_KEPT: NonZeroU16 = NonZeroU16::new(1_000).expect("above zero");

/// If nothing arrives for this long, the end of the stream has been reached.
const QUIET: Duration = Duration::from_secs(1);

/// The timeout for reading the stream.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// Reports the newest alerts and the observer's state. `last` holds the stream's last messages,
/// which the caller has already read.
pub(super) async fn check(config: &BusConfig, last: Vec<Delivery>, findings: &mut Findings) {
    let bus = Bus::open(config.clone());
    let end = last.last().and_then(|delivery| delivery.offset);
    let (recent, heartbeat) =
        tokio::join!(read_recent(&bus, LOOK_BACK, end, |_| true), valid_heartbeat(&bus, end));
    bus.close().await;
    let seen = [recent.messages, last].concat();
    check_seen(&seen, findings);
    check_heartbeat(heartbeat, last_heartbeat(&seen).is_some(), findings);
}

/// Reports the alerts among `seen`. The stream also holds acknowledgements, silences and reports.
pub(super) fn check_seen(seen: &[Delivery], findings: &mut Findings) {
    let decode = |delivery: &Delivery| AlertMessage::decode(&delivery.topic, &delivery.body).ok();
    let alerts: Vec<_> = seen.iter().filter_map(decode).collect();
    storage::check_alerts(&alerts, findings);
    report_newest(&alerts, newest_event(seen).as_deref(), now_ms(), findings);
}

/// Describes the newest message that is not an alert, such as `silence of web-1`.
fn newest_event(seen: &[Delivery]) -> Option<String> {
    let keys = seen.iter().rev().filter_map(|delivery| delivery.topic.parse().ok());
    let mut events = keys.filter(|key: &RoutingKey| key.kind != Kind::Alert);
    events.next().map(|RoutingKey { host, kind }| format!("{kind} of {host}")).or_else(|| {
        let is_report = |delivery: &Delivery| &*delivery.topic == Report::KEY;
        seen.iter().any(is_report).then(|| "observer's report".to_owned())
    })
}

/// Reports the newest of `alerts`, which are in stream order. If there is none, it mentions
/// `newest_event` instead.
fn report_newest(
    alerts: &[AlertMessage],
    newest_event: Option<&str>,
    now_ms: u64,
    findings: &mut Findings,
) {
    let Some(last) = alerts.last() else {
        let text = match newest_event {
            Some(event) => {
                format!("the newest message is the {event}; see the dashboard for earlier alerts")
            }
            None => "none so far".to_owned(),
        };
        findings.ok("alerts", text);
        return;
    };
    let age = Duration::from_secs(now_ms.saturating_sub(last.timestamp_ms) / 1000);
    let text = format!("the latest was {} ago: {}", format_duration(age), describe(last));
    let pipeline = alerts.iter().rev().find(|alert| alert.kind == AlertKind::Pipeline);
    if pipeline.is_some_and(|alert| alert.state == AlertState::Raised) {
        findings.warning(
            "alerts",
            format!("the observer is not receiving samples from any host; {text}"),
            "see the other checks",
        );
    } else {
        findings.ok("alerts", text);
    }
}

fn describe(alert: &AlertMessage) -> String {
    one_line(alert, |time_ms| in_table(time_ms / 1_000) + " UTC")
}

/// The observer's newest heartbeat among `messages`.
fn last_heartbeat(messages: &[Delivery]) -> Option<Heartbeat> {
    let mut reports = messages.iter().rev().filter(|delivery| &*delivery.topic == Report::KEY);
    reports.find_map(|delivery| match DecodedReport::decode(&delivery.body).ok()?.content {
        ReportContent::Heartbeat(heartbeat) => Some(heartbeat),
        _ => None,
    })
}

/// Finds a heartbeat that is still valid. Returns `Err` if the stream could not be read in time.
///
/// The heartbeat's own timestamp is not used, because the clocks of the observer and of this host
/// may differ. Instead the broker is asked for the messages that it has stored recently, by its own
/// clock. `end` is the offset of the stream's last message.
async fn valid_heartbeat(bus: &Bus, end: Option<u64>) -> Result<Option<Heartbeat>, ()> {
    let within = async |age| {
        let is_report = |delivery: &Delivery| &*delivery.topic == Report::KEY;
        let Recent { messages, is_whole } = read_recent(bus, age, end, is_report).await;
        Some(last_heartbeat(&messages))
            .filter(|heartbeat| heartbeat.is_some() || is_whole)
            .ok_or(())
    };
    // An observer with a shorter interval has heartbeats that expire sooner, so search again within
    // that shorter time.
    match within(MAX_HEARTBEAT_AGE).await? {
        Some(heartbeat) if heartbeat.every_ms < Heartbeat::EVERY_MS => {
            within(Duration::from_millis(heartbeat.valid_for_ms())).await
        }
        heartbeat => Ok(heartbeat),
    }
}

/// Reports the observer's state from the heartbeat found at the broker. `has_run` is whether the
/// stream contains any heartbeat, even an expired one.
fn check_heartbeat(valid: Result<Option<Heartbeat>, ()>, has_run: bool, findings: &mut Findings) {
    match valid {
        Ok(Some(heartbeat)) => report_on(&heartbeat.targets, &heartbeat.mistakes, findings),
        Ok(None) => report_off(has_run, findings),
        Err(()) => findings.warning(
            ALERTING_CHECK,
            "is unknown: the stream of alerts was not read in time",
            "run this again",
        ),
    }
}

/// Reports the observer's state as the web server sees it.
pub(super) fn check_alerting_state(alerting: &Alerting, findings: &mut Findings) {
    match alerting.state {
        AlertingState::On => {
            report_on(
                &alerting.targets,
                alerting.mistakes.as_deref().unwrap_or_default(),
                findings,
            );
        }
        AlertingState::Off => report_off(alerting.last_sign_ms.is_some(), findings),
        AlertingState::Unknown => findings.warning(
            ALERTING_CHECK,
            "is unknown: the web server is not connected to the broker, or has just started",
            "see the other checks, or run this again in a minute",
        ),
    }
}

/// Reports that alerting is off. If an observer `has_run` and then stopped, that is an error. If
/// none has ever run, it is only a warning, because an installation may deliberately have no
/// observer.
fn report_off(has_run: bool, findings: &mut Findings) {
    if has_run {
        let text = "is off: the observer's heartbeats have stopped, so no alerts are raised";
        findings.wrong(ALERTING_CHECK, text, START_OBSERVER);
    } else {
        let text = "is off: no observer is sending heartbeats, so no alerts are raised";
        findings.warning(ALERTING_CHECK, text, START_OBSERVER);
    }
}

fn report_on(targets: &[ChannelStatus], errors: &[ConfigError], findings: &mut Findings) {
    findings.ok(ALERTING_CHECK, "is on: the observer is sending heartbeats");
    settings::report_errors(errors, findings);
    if targets.is_empty() && errors.is_empty() {
        findings.ok(
            "notification",
            "no notification channel is set up: alerts appear only in the \
                                     dashboard",
        );
    }
    for target in targets {
        let name = format!("{} ({})", target.name, target.kind);
        let cause = target.last_failure.as_deref().unwrap_or("the cause is unknown");
        let has_just_failed = target.last_failure_ms > target.last_success_ms;
        let advice = "check that notification channel, and test it in the dashboard or with \
                      `resources observer test-reaction`";
        if let Some(since_ms) = target.failing_since_ms {
            let text = format!("{name} has been failing since {}: {cause}", time(Some(since_ms)));
            findings.wrong("notification", text, advice);
        } else if has_just_failed {
            let text = format!("{name} failed at {}: {cause}", time(target.last_failure_ms));
            findings.warning("notification", text, advice);
        } else if let Some(at_ms) = target.last_success_ms {
            findings.ok("notification", format!("{name} last delivered at {}", time(Some(at_ms))));
        } else {
            findings.ok("notification", format!("{name} has had nothing to send"));
        }
    }
}

/// The recent messages of the alerts stream.
struct Recent {
    /// Oldest first.
    messages: Vec<Delivery>,
    /// Whether the stream was read to its end.
    is_whole: bool,
}

/// Reads the wanted messages that the alerts stream has stored within `age`, at least up to the
/// offset `end`.
async fn read_recent(
    bus: &Bus,
    age: Duration,
    end: Option<u64>,
    is_wanted: impl Fn(&Delivery) -> bool,
) -> Recent {
    let mut stream = bus.subscribe(Source::Alerts(Start::Ago(age)), MAX_KEPT);
    let mut kept = VecDeque::new();
    let reading = async {
        if !stream.ready().await {
            return false;
        }
        loop {
            let Ok(delivery) = timeout(QUIET, stream.next()).await else { return true };
            let Some(delivery) = delivery else { return false };
            let (receipt, is_last) = (delivery.receipt, end.is_some() && delivery.offset >= end);
            if is_wanted(&delivery) {
                kept.push_back(delivery);
            }
            if kept.len() > usize::from(MAX_KEPT.get()) {
                kept.pop_front();
            }
            if is_last {
                return true;
            }
            stream.acknowledge_through(receipt).await;
        }
    };
    let is_whole = timeout(READ_TIMEOUT, reading).await.unwrap_or(false);
    Recent { messages: kept.into(), is_whole }
}

#[cfg(test)]
mod tests;
