//! Judges the newest alerts of their stream.

use std::time::Duration;

use resources_core::bus::{Bus, BusConfig, Delivery};
use resources_core::contract::{AlertKind, AlertMessage, AlertState, Kind, Report, RoutingKey};
use resources_core::service::now_ms;
use resources_model::alert_text::sentence;
use resources_model::time_text::in_table;

use super::finding::{Findings, in_words};
use super::{alerting, recent};

/// How far back to search for alerts. The stream's last messages are mostly heartbeats.
const LOOK_BACK: Duration = Duration::from_hours(1);

/// Reports the newest alerts and the observer's state. `last` holds the stream's last messages.
pub(super) async fn check(config: &BusConfig, last: Vec<Delivery>, findings: &mut Findings) {
    let bus = Bus::open(config.clone());
    let end = last.last().and_then(|delivery| delivery.offset);
    let (recent, sign) =
        tokio::join!(recent::read(&bus, LOOK_BACK, end, |_| true), alerting::valid_sign(&bus, end));
    bus.close().await;
    let seen = [recent.messages, last].concat();
    judge_seen(&seen, findings);
    alerting::judge_sign(sign, alerting::last_sign(&seen).is_some(), findings);
}

/// Reports the alerts among `seen`. The stream also holds acknowledgements, silences and reports.
pub(super) fn judge_seen(seen: &[Delivery], findings: &mut Findings) {
    let decode = |delivery: &Delivery| AlertMessage::decode(&delivery.topic, &delivery.body).ok();
    let alerts: Vec<_> = seen.iter().filter_map(decode).collect();
    super::storage::judge_alerts(&alerts, findings);
    judge(&alerts, newest_event(seen).as_deref(), now_ms(), findings);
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
fn judge(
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
    let text = format!("the last one is {} old: {}", in_words(age), describe(last));
    let pipeline = alerts.iter().rev().find(|alert| alert.kind == AlertKind::Pipeline);
    if pipeline.is_some_and(|alert| alert.state == AlertState::Raised) {
        findings.warning(
            "alerts",
            format!("the observer receives no samples from any host; {text}"),
            "see the other checks",
        );
    } else {
        findings.ok("alerts", text);
    }
}

fn describe(alert: &AlertMessage) -> String {
    sentence(alert, |time_ms| in_table(time_ms / 1_000) + " UTC")
}

#[cfg(test)]
mod tests {
    use resources_core::contract::{Alert, EndReason};

    use super::super::finding::Status;
    use super::*;

    const NOW_MS: u64 = 1_800_000_000_000;

    fn alert(host: &str, kind: &str, state: &str, age_ms: u64) -> AlertMessage {
        let body = serde_json::json!({
            "id": "1", "host": host, "kind": kind, "state": state, "since_ms": 1,
            "timestamp_ms": NOW_MS - age_ms,
        });
        serde_json::from_value(body).unwrap()
    }

    fn judged(alerts: &[AlertMessage]) -> (Status, String) {
        let mut findings = Findings::default();
        judge(alerts, None, NOW_MS, &mut findings);
        let finding = &findings.all()[0];
        (finding.status, finding.text.clone())
    }

    #[test]
    fn the_newest_alert_is_shown_with_its_age() {
        let (status, text) = judged(&[
            alert("web", "silent", "raised", 100_000_000),
            alert("web", "silent", "cleared", 93_784_000),
        ]);
        assert_eq!(status, Status::Ok);
        assert!(text.starts_with("the last one is 1day 2h old: web sends samples again"), "{text}");
        assert_eq!(judged(&[]).0, Status::Ok);
    }

    #[test]
    fn an_end_that_is_no_recovery_says_why() {
        let mut ended = alert("nas", "silent", "cleared", 1_000);
        (ended.reason, ended.note) = (Some(EndReason::HostRemoved), Some("by Ada".into()));
        let text = describe(&ended);
        assert!(text.contains("the host was removed") && text.ends_with("by Ada"), "{text}");
    }

    #[test]
    fn a_silence_does_not_mean_that_there_was_no_alert() {
        let mut findings = Findings::default();
        judge(&[], Some("silence of web"), NOW_MS, &mut findings);
        let text = &findings.all()[0].text;
        assert!(text.contains("silence of web") && !text.contains("none so far"), "{text}");
    }

    #[test]
    fn a_pipeline_alert_is_a_warning_until_it_is_cleared() {
        let pipeline = |state| alert(Alert::PIPELINE, "pipeline", state, 5_000);
        assert_eq!(
            judged(&[pipeline("raised"), alert("a", "clock", "raised", 1)]).0,
            Status::Warning
        );
        assert_eq!(judged(&[pipeline("raised"), pipeline("cleared")]).0, Status::Ok);
    }
}
