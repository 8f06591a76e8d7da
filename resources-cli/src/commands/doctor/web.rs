//! Checks the web server: whether it is ready, whether its history keeps up, and the hosts that it
//! knows.

use reqwest::StatusCode;
use resources_core::bus::BusConfig;
use resources_core::contract::AlertMessage;
use resources_core::service::now_ms;
use resources_web::protocol::{AlertList, HistoryExtent};
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::finding::Findings;
use super::{alerting, certificates, history_extent, hosts, hub, shared_names};
use crate::http::{ApiClient, ApiError};

/// History is not keeping up if it is further behind than this.
const LATE_MS: u64 = 10_000;

/// The fields that are used from `GET /api/v1/history`.
#[derive(Debug, Deserialize)]
struct History {
    state: String,
    reason: Option<String>,
    hosts: Option<u64>,
    behind_ms: Option<u64>,
    /// Missing if history is off, or if the server is older.
    #[serde(flatten)]
    extent: Option<HistoryExtent>,
}

pub(super) async fn check(client: &ApiClient, config: &BusConfig, findings: &mut Findings) {
    let known = client.get::<hosts::Hosts>(&["api", "v1", "hosts"]).await;
    match &known {
        Err(error @ ApiError::Unreachable { .. }) => {
            let reason = error.to_string();
            let advice = certificates::advice(&reason, certificates::TRUST_WEB);
            let advice = advice.unwrap_or("start resources-web, or name it with --web");
            findings.wrong("web", reason, advice);
            return;
        }
        // A server with a base path also serves `/readyz` at the root, but has no API there. A
        // server with HTTPS redirects other hosts to it.
        Err(ApiError::Status { status, .. })
            if *status == StatusCode::NOT_FOUND || status.is_redirection() =>
        {
            let text = format!("there is no API of resources-web at {}", client.base());
            findings.wrong("web", text, &client.address_advice().await);
            return;
        }
        _ => {}
    }
    match client.get::<IgnoredAny>(&["readyz"]).await {
        Ok(_) => findings.ok("web", "is ready and connected to the broker"),
        Err(error) => findings.wrong(
            "web",
            format!("is not ready: {error}"),
            "check its broker URL and its log",
        ),
    }
    if let Some(der) = client.certificate().await {
        certificates::judge_shown("the web server's certificate", &der, now_ms(), findings);
    }
    if known.as_ref().is_err_and(|error| error.status() == Some(StatusCode::UNAUTHORIZED)) {
        let advice = "create a token with `resources user token`, and pass it with --token-file";
        findings.wrong(
            "hosts",
            "the server requires sign-in, and no valid token was given",
            advice,
        );
        return;
    }
    judge(client.get(&["api", "v1", "history"]).await, findings);
    super::storage::check(client, findings).await;
    check_alerts(client, findings).await;
    match known {
        Ok(known) => {
            let connections = hub::connections(config).await;
            hosts::judge(&known, &connections, findings);
        }
        Err(error) => findings.wrong("hosts", error.to_string(), "check the server's log"),
    }
}

/// Reports the host names that the observer has found to be shared. Also reports the observer's
/// state, unless the broker's checks have done so.
async fn check_alerts(client: &ApiClient, findings: &mut Findings) {
    let shared = [("kind", "failed"), ("resource", AlertMessage::SHARED_NAME), ("limit", "1000")];
    match client.get_with::<AlertList>(&["api", "v1", "alerts"], &shared).await {
        Ok(list) => {
            if !findings.has(|finding| finding.check == alerting::CHECK) {
                alerting::judge_answer(&list.alerting, findings);
            }
            list.alerts.iter().for_each(|alert| shared_names::report(&alert.host, findings));
        }
        Err(error) => findings.wrong("alerts", error.to_string(), "check the server's log"),
    }
}

fn judge(answer: Result<History, ApiError>, findings: &mut Findings) {
    let history = match answer {
        Ok(history) => history,
        Err(error) if error.status() == Some(StatusCode::NOT_FOUND) => {
            findings.warning(
                "history",
                "history is disabled on this server",
                "update resources-web",
            );
            return;
        }
        Err(error) => {
            findings.wrong("history", error.to_string(), "check the server's log");
            return;
        }
    };
    let reason = history.reason.map(|reason| format!(": {reason}")).unwrap_or_default();
    let behind_ms = history.behind_ms.unwrap_or(0);
    let behind = history.behind_ms.map(|ms| format!(", {} s behind", ms / 1000));
    match &*history.state {
        "on" if behind_ms <= LATE_MS => {
            let hosts = history.hosts.unwrap_or(0);
            let behind = match history.behind_ms {
                Some(behind_ms) => format!("{behind_ms} ms behind"),
                None => "nothing stored since its start".to_owned(),
            };
            findings.ok("history", format!("is stored for {hosts} hosts, {behind}"));
        }
        "on" => findings.warning(
            "history",
            format!("is {} s behind{reason}", behind_ms / 1000),
            "after an outage it catches up by itself; otherwise check the disk and the server's log",
        ),
        "off" => findings.warning(
            "history",
            format!("is off{reason}"),
            "start the server with --history to store it",
        ),
        state => findings.wrong(
            "history",
            format!("is {state}{}{reason}", behind.unwrap_or_default()),
            "fix the cause, or see the server's log; then it catches up by itself",
        ),
    }
    if let Some(extent) = &history.extent {
        history_extent::judge(extent, findings);
    }
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

    fn judged(answer: &str) -> Status {
        found(answer).all()[0].status
    }

    fn found(answer: &str) -> Findings {
        let mut findings = Findings::default();
        judge(Ok(serde_json::from_str(answer).unwrap()), &mut findings);
        findings
    }

    #[test]
    fn history_is_ok_only_when_it_is_on_and_keeps_up() {
        assert_eq!(judged(r#"{"state":"on","hosts":3,"behind_ms":20}"#), Status::Ok);
        assert_eq!(judged(r#"{"state":"on","hosts":3,"behind_ms":null}"#), Status::Ok);
        assert_eq!(judged(r#"{"state":"on","hosts":3,"behind_ms":60000}"#), Status::Warning);
        assert_eq!(judged(r#"{"state":"off","behind_ms":null}"#), Status::Warning);
        assert_eq!(judged(r#"{"state":"lagging","reason":"disk full"}"#), Status::Wrong);
    }

    #[test]
    fn the_extent_of_history_is_judged_when_the_server_reports_it() {
        let answer = r#"{"state":"on","tiers":[],"is_above_limit":true,"left_out":[]}"#;
        assert_eq!(found(answer).all()[1].status, Status::Warning);
        assert_eq!(found(r#"{"state":"on"}"#).all().len(), 1);
    }

    #[test]
    fn how_far_history_is_behind_is_shown_only_when_it_is_known() {
        let text = |answer| format!("{:?}", found(answer).all()[0]);
        let lagging = text(r#"{"state":"lagging","reason":"another program holds the database"}"#);
        assert!(lagging.contains("is lagging: another program"), "{lagging}");
        assert!(!lagging.contains("behind") && !lagging.contains("room"), "{lagging}");
        let lagging = text(r#"{"state":"lagging","reason":"disk full","behind_ms":7000}"#);
        assert!(lagging.contains("7 s behind: disk full"), "{lagging}");
        let on = text(r#"{"state":"on","hosts":3,"behind_ms":null}"#);
        assert!(on.contains("nothing stored since its start"), "{on}");
    }
}
