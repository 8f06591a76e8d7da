//! Checks the hub's storage: whether history keeps up and is complete, whether the disk is full,
//! and whether a database is damaged.

use reqwest::StatusCode;
use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{Alert, AlertMessage, AlertState};
use resources_model::quantity::{counted, size};
use resources_model::remedy;
use resources_web::protocol::{
    AlertList, HistoryExtent, LeftOut, LeftOutReason, StorageProblem, StorageProblemKind,
};
use serde::Deserialize;

use super::findings::Findings;
use crate::http::{ApiClient, ApiError};

/// History is not keeping up if it is further behind than this.
const LATE_MS: u64 = 10_000;

const HISTORY_CHECK: &str = "history";

/// One finding names at most this many hosts.
const MAX_NAMED: usize = 5;

/// The field that is used here from `GET /api/v1/history`.
#[derive(Debug, Deserialize)]
struct StorageResponse {
    #[serde(default)]
    storage: Vec<StorageProblem>,
}

/// Asks the web server about its history, and about the hub's disk and databases. The other checks
/// report a server that does not respond.
pub(super) async fn check(client: &ApiClient, findings: &mut Findings) {
    check_history_state(client.get(&["api", "v1", "history"]).await, findings);
    if let Ok(StorageResponse { storage }) = client.get(&["api", "v1", "history"]).await {
        if storage.iter().any(|problem| problem.kind != StorageProblemKind::Damaged) {
            // An earlier check may have reported the disk from the observer's alert. Replace that
            // finding, because the web server's values are newer.
            findings.remove("hub disk");
        }
        storage.iter().for_each(|problem| report(problem.kind, &problem.text, findings));
    }
    let own = [("host", Alert::PIPELINE), ("kind", "failed")];
    if let Ok(list) = client.get_with::<AlertList>(&["api", "v1", "alerts"], &own).await {
        for alert in &list.alerts {
            report_alert(alert.subject(), alert.note.as_deref(), findings);
        }
    }
}

/// Reports active alerts about the hub's disk, databases and observers. `alerts` are in stream order.
pub(super) fn check_alerts(alerts: &[AlertMessage], findings: &mut Findings) {
    for subject in [AlertSubject::HubDisk, AlertSubject::HubDatabase, AlertSubject::HubObservers] {
        let last = alerts.iter().rfind(|alert| AlertSubject::of(alert) == subject);
        if let Some(alert) = last.filter(|alert| alert.state == AlertState::Raised) {
            report_alert(subject, alert.note.as_deref(), findings);
        }
    }
}

fn report_alert(subject: AlertSubject<'_>, note: Option<&str>, findings: &mut Findings) {
    let kind = match subject {
        AlertSubject::HubDisk if !findings.has(|found| found.check == "hub disk") => {
            StorageProblemKind::DiskLow
        }
        AlertSubject::HubDatabase => StorageProblemKind::Damaged,
        AlertSubject::HubObservers if !findings.has(|found| found.check == "observers") => {
            let (cause, remedy) = remedy::split(note.unwrap_or_default());
            let text = format!("more than one observer is running: {cause}");
            return findings.wrong("observers", text, remedy.unwrap_or("stop all but one"));
        }
        _ => return,
    };
    report(kind, note.unwrap_or_default(), findings);
}

fn report(kind: StorageProblemKind, text: &str, findings: &mut Findings) {
    let (cause, remedy) = remedy::split(text);
    let remedy = remedy.unwrap_or("see the log of the hub");
    match kind {
        StorageProblemKind::DiskLow => {
            findings.warning("hub disk", format!("is nearly full: {cause}"), remedy);
        }
        StorageProblemKind::DiskFull => {
            findings.wrong("hub disk", format!("is full: {cause}"), remedy);
        }
        StorageProblemKind::Damaged if findings.has(|found| found.text == cause) => {}
        StorageProblemKind::Damaged => findings.wrong("database", cause, remedy),
    }
}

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

/// Checks that history is enabled and keeps up.
fn check_history_state(response: Result<History, ApiError>, findings: &mut Findings) {
    let history = match response {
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
                None => "with nothing new since the server started".to_owned(),
            };
            findings.ok("history", format!("is stored for {}, {behind}", counted(hosts, "host")));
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
        check_history_extent(extent, findings);
    }
}

/// Reports a running migration, an exceeded size limit, and samples that history has left out.
fn check_history_extent(extent: &HistoryExtent, findings: &mut Findings) {
    if let Some(percentage) = extent.migrated_percentage {
        let text = format!("is being migrated to a new format in the background: {percentage}%");
        findings.ok(HISTORY_CHECK, text);
    }
    if extent.is_above_limit {
        let limit = extent.max_bytes.map(|bytes| format!(" of {}", size(bytes)));
        findings.warning(
            HISTORY_CHECK,
            format!(
                "exceeds its size limit{}, and the data is too new to delete",
                limit.unwrap_or_default()
            ),
            "raise --history-max-size, or store fewer hosts or metrics",
        );
    }
    for (reason, cause, remedy) in [
        (LeftOutReason::TooManyHosts, "too many hosts are sending", "raise --max-hosts"),
        (
            LeftOutReason::ImpossibleTime,
            "their time is more than a day ahead, or older than the retention",
            "correct the clock of the host or of the server",
        ),
        (
            LeftOutReason::TooManyValues,
            "a sample or a list has too many values, or a name is too long",
            "send fewer items or columns, or shorter names",
        ),
    ] {
        let all: Vec<_> = extent.left_out.iter().filter(|one| one.reason == reason).collect();
        if all.is_empty() {
            continue;
        }
        let named = all
            .iter()
            .take(MAX_NAMED)
            .map(|one| describe_left_out(one))
            .collect::<Vec<_>>()
            .join(", ");
        let more = if all.len() > MAX_NAMED { " and more from other hosts" } else { "" };
        findings.warning(HISTORY_CHECK, format!("left out {named}{more}: {cause}"), remedy);
    }
}

fn describe_left_out(LeftOut { host, resource, count, .. }: &LeftOut) -> String {
    match (resource, count) {
        (Some(resource), 0 | 1) => format!("{resource} of {host}"),
        (Some(resource), _) => format!("{resource} and {} more of {host}", count - 1),
        (None, 1) => format!("1 sample of {host}"),
        (None, _) => format!("{count} samples of {host}"),
    }
}

#[cfg(test)]
mod tests;
