//! Decodes a message on [`Report::KEY`] into the one thing that it carries.
//!
//! Several kinds of message share that key, so that none needs a permission of its own.

use crate::contract::{
    AlertMessage, ConfigError, Heartbeat, HostSettings, OtherFields, Rejection, Removal, Report,
};
use crate::jobs::JobUpdate;

/// A message on [`Report::KEY`].
#[derive(Debug, Clone, PartialEq)]
pub struct DecodedReport {
    /// The fields that every such message has. Only [`ReportContent::Rules`] comes with hosts.
    pub report: Report,
    /// What the message is about.
    pub content: ReportContent,
}

/// What a report carries.
#[derive(Debug, Clone, PartialEq)]
pub enum ReportContent {
    /// The rules of the report's hosts, with their settings. Older observers send no settings.
    Rules(Option<HostSettings>),
    /// The observer's heartbeat.
    Heartbeat(Heartbeat),
    /// The errors in an analyzer's settings files; empty once they are fixed.
    AnalyzerErrors(Vec<ConfigError>),
    /// The current state of an open alert.
    AlertUpdate(Box<AlertMessage>),
    /// A removal or rename that the observer has applied.
    Removal(Removal),
    /// The state of jobs.
    Jobs(JobUpdate),
}

impl DecodedReport {
    /// Reads and checks `body`. Content that cannot be read, as from a newer observer, is ignored,
    /// so that the report still counts as it does for older readers.
    ///
    /// # Errors
    /// Says why the body is not a [`Report`].
    pub fn decode(body: &[u8]) -> Result<Self, Rejection> {
        let report = Report::decode(body)?;
        let (fields, update) = OtherFields::decode(body).unwrap_or_default();
        let jobs = fields.jobs.and_then(|jobs| serde_json::from_str(jobs.get()).ok());
        let content = (update.map(ReportContent::AlertUpdate))
            .or(fields.removal.map(ReportContent::Removal))
            .or(fields.sign_of_life.map(ReportContent::Heartbeat))
            .or(fields.analyzer_mistakes.map(ReportContent::AnalyzerErrors))
            .or(jobs.map(ReportContent::Jobs))
            .unwrap_or(ReportContent::Rules(fields.host_settings));
        Ok(Self { report, content })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn content(fields: &str) -> ReportContent {
        let body = format!(
            r#"{{"hosts":[],"rules":[],"notifications":[],"known_since_ms":0,
                "timestamp_ms":1790000000000,{fields}}}"#
        );
        DecodedReport::decode(body.as_bytes()).unwrap().content
    }

    #[test]
    fn a_report_is_the_kind_that_its_field_names() {
        let paused = HostSettings { paused: true, ..HostSettings::default() };
        assert_eq!(
            content(r#""host_settings":{"paused":true}"#),
            ReportContent::Rules(Some(paused))
        );
        assert_eq!(content(r#""analyzer_mistakes":[]"#), ReportContent::AnalyzerErrors(Vec::new()));
        let names = JobUpdate::Names(vec!["backup".into()]);
        assert_eq!(content(r#""jobs":{"names":["backup"]}"#), ReportContent::Jobs(names));
    }

    #[test]
    fn unreadable_content_leaves_a_plain_report() {
        let deep = "[".repeat(12_800) + &"]".repeat(12_800);
        for name in ["newer", "sign_of_life", "alert_update", "removal", "jobs"] {
            for value in ["7", &deep] {
                assert_eq!(content(&format!(r#""{name}":{value}"#)), ReportContent::Rules(None));
            }
        }
        assert!(DecodedReport::decode(b"{}").is_err());
    }
}
