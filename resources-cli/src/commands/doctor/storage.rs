//! Judges the hub's own disk and databases, by what the web server and the observer report.

use resources_core::contract::{Alert, AlertMessage, AlertState};
use resources_model::alert_subject::AlertSubject;
use resources_web::protocol::{AlertList, StorageProblem, StorageProblemKind};
use serde::Deserialize;

use super::finding::Findings;
use crate::http::ApiClient;

/// The field that is used here from `GET /api/v1/history`.
#[derive(Debug, Deserialize)]
struct Answer {
    #[serde(default)]
    storage: Vec<StorageProblem>,
}

/// Asks the web server about the hub's disk and databases. The other checks report a server that
/// does not respond.
pub(super) async fn check(client: &ApiClient, findings: &mut Findings) {
    if let Ok(Answer { storage }) = client.get(&["api", "v1", "history"]).await {
        if storage.iter().any(|problem| problem.kind != StorageProblemKind::Damaged) {
            // Replace the finding from the alert, because the web server's values are newer.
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

/// Reports active alerts about the hub's disk and databases. `alerts` are in stream order.
pub(super) fn judge_alerts(alerts: &[AlertMessage], findings: &mut Findings) {
    for subject in [AlertSubject::HubDisk, AlertSubject::HubDatabase] {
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
        _ => return,
    };
    report(kind, note.unwrap_or_default(), findings);
}

fn report(kind: StorageProblemKind, text: &str, findings: &mut Findings) {
    let (cause, remedy) = text.rsplit_once("; ").unwrap_or((text, "see the log of the hub"));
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn alert(resource: &str, state: &str, note: &str) -> AlertMessage {
        let alert = json!({
            "id": resource, "host": Alert::PIPELINE, "resource": resource, "kind": "failed",
            "state": state, "since_ms": 1, "timestamp_ms": 2, "note": note,
        });
        serde_json::from_value(alert).unwrap()
    }

    #[test]
    fn raised_alerts_about_the_hub_are_findings_with_their_remedy() {
        let alerts = [
            alert("hub-disk", "raised", "2 GB are free; make room"),
            alert("hub-database", "raised", "a.sqlite is damaged; run `resources repair`"),
            alert("hub-disk", "cleared", ""),
        ];
        let mut findings = Findings::default();
        judge_alerts(&alerts, &mut findings);
        let damage = "wrong    database     a.sqlite is damaged; run `resources repair`\n";
        assert_eq!(findings.lines(), damage);
        judge_alerts(&alerts[..2], &mut findings);
        let disk = "warning  hub disk     is nearly full: 2 GB are free; make room\n";
        assert_eq!(findings.lines(), [damage, disk].concat());
    }
}
