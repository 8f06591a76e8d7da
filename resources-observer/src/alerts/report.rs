//! Publishes the rules of each host in a message called a *report*, so that the dashboard can show
//! them.
//!
//! The web server cannot get the rules otherwise: only the observer has the rules file, and
//! services do not call each other. A report also says how far back the engine knows alerts
//! (`known_since_ms`). The engine will never clear an older alert, so the readers of the report end
//! such alerts themselves.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::{Message, PublishError, Publisher};
use resources_core::service::now_ms;
use resources_core::telemetry::begin_trace;
use resources_model::contract::{
    HostSettings, MAX_BODY_BYTES, Report, ReportMessage, RuleText, Topic,
};
use resources_rules::{Findings, HostRules};
use tokio::sync::{mpsc, watch};

use super::engine::Reported;
use crate::broker::publish_until_accepted;
use crate::notifications::{ActiveConfig, Channels};

/// The maximum number of hosts in one report. It is also the most that are reported each second.
/// This many fit into a message even with the longest names.
pub(super) const MAX_HOSTS: usize = 500;

/// How often all hosts are reported again. The stream keeps a report for a week, so a web server
/// that starts without history always finds one.
pub(super) const REPEAT_EVERY: Duration = Duration::from_secs(24 * 60 * 60);

/// Hosts whose rules must be reported.
pub(super) struct UnreportedHosts {
    pub(super) hosts: Vec<Reported>,
    pub(super) known_since_ms: u64,
}

/// Publishes reports about `hosts` until that queue closes. `publisher` must have its own
/// connection: older broker credentials lack the permission to publish reports, and the broker's
/// refusal must not affect alerts.
pub(super) async fn publish(
    mut hosts: mpsc::Receiver<UnreportedHosts>,
    active_config: watch::Receiver<ActiveConfig>,
    publisher: Publisher,
) -> Option<()> {
    let topic = Topic::new(Report::KEY).ok()?;
    loop {
        let UnreportedHosts { hosts, known_since_ms } = hosts.recv().await?;
        let channels = active_config.borrow().channels.clone().unwrap_or_default();
        for report in reports(hosts, &channels, known_since_ms) {
            let message = Message::json(topic.clone(), &report, now_ms(), begin_trace()).ok()?;
            // No reader would accept it, and retrying would hold up the reports of other hosts.
            if message.body.len() > MAX_BODY_BYTES {
                let host = &report.report.hosts[0];
                tracing::warn!(
                    %host,
                    "the dashboard cannot show the rules of {host}, as they take more than \
                     {MAX_BODY_BYTES} bytes; replace rules for single names by patterns"
                );
                continue;
            }
            let warn = |error: &PublishError| {
                tracing::warn!(
                    %error,
                    "the dashboard cannot show the rules of hosts: {error}. Allow this broker user \
                     to publish {}, and restart an analyzer, which binds that key",
                    Report::KEY
                );
            };
            publish_until_accepted(&publisher, &message, warn).await?;
        }
    }
}

/// Makes one report for each set of hosts that have the same settings, rules and notifications.
fn reports(hosts: Vec<Reported>, channels: &Channels, known_since_ms: u64) -> Vec<ReportMessage> {
    let mut lines: HashMap<*const HostRules, Vec<RuleText>> = HashMap::new();
    let mut messages: Vec<ReportMessage> = Vec::new();
    for Reported { host, labels, rules, findings } in &hosts {
        if findings.is_over_capacity {
            tracing::warn!(%host, "{host}: {}", Findings::over_capacity_message());
        }
        let settings = Some(host_settings(rules));
        let notifications = channels.lines_of_host(host, labels, rules);
        let rules = match findings.is_empty() {
            true => &*lines.entry(Arc::as_ptr(rules)).or_insert_with(|| rules.lines(findings)),
            false => &rules.lines(findings),
        };
        let is_same = |message: &&mut ReportMessage| {
            message.host_settings == settings
                && message.report.rules == *rules
                && message.report.notifications == notifications
        };
        if let Some(message) = messages.iter_mut().find(is_same) {
            message.report.hosts.push(host.clone());
            continue;
        }
        let report = Report {
            hosts: vec![host.clone()],
            rules: rules.clone(),
            notifications,
            known_since_ms,
            timestamp_ms: now_ms(),
        };
        let mut message = ReportMessage::new(report, None);
        message.host_settings = settings;
        messages.push(message);
    }
    messages
}

fn host_settings(rules: &HostRules) -> HostSettings {
    let mut settings = HostSettings::default();
    settings.paused = rules.paused;
    settings.expected_offline = rules.expected_offline;
    settings.display_name.clone_from(&rules.display_name);
    settings.dismissed = rules.dismissed.keys().cloned().collect();
    settings
}

#[cfg(test)]
mod tests {
    use resources_model::contract::{HostName, Labels};
    use resources_rules::Rules;
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn a_report_has_the_settings_of_its_hosts_as_fields() {
        let text = "host.a = { paused = true, display_name = 'NAS', dismissed.'smart:A2' = true }\n\
                    host.b = { dismissed.'smart:A1' = true, expected_offline = true }";
        let rules = Rules::parse("r.toml", text).unwrap();
        let hosts = ["a", "b", "c", "d"].map(|name| {
            let (host, labels) = (HostName::new(name).unwrap(), Labels::default());
            let rules = Arc::new(rules.for_host(&host, &labels));
            Reported { host, labels, rules, findings: Findings::default() }
        });
        let found: Vec<Value> = reports(hosts.into(), &Channels::default(), 0)
            .iter()
            .map(|message| json!([message.report.hosts, message.host_settings]))
            .collect();
        let expected = [
            json!([["a"], {
                "paused": true, "expected_offline": true, "display_name": "NAS",
                "dismissed": ["smart:A2"],
            }]),
            json!([["b"], {"dismissed": ["smart:A1"], "expected_offline": true}]),
            json!([["c", "d"], {}]),
        ];
        assert_eq!(found, expected);
    }
}
