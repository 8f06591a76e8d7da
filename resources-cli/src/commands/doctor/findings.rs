//! Collects the findings of `resources doctor`, and formats them as lines or as JSON.

use std::borrow::Borrow;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::time::Duration;

use serde::Serialize;

use crate::output::json_line;

/// One finding names at most this many hosts.
const MAX_NAMED: usize = 5;

/// How severe a finding is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Status {
    Ok,
    /// It works, but should be looked at.
    Warning,
    /// It does not work.
    Wrong,
}

impl Status {
    const fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warning => "warning",
            Self::Wrong => "wrong",
        }
    }
}

/// One line of `resources doctor`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct Finding {
    /// The name of the check. It is part of the JSON output.
    pub(super) check: &'static str,
    pub(super) status: Status,
    pub(super) text: String,
    /// What to do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) advice: Option<String>,
}

/// All findings, in the order of the checks.
#[derive(Debug, Default)]
pub(super) struct Findings {
    list: Vec<Finding>,
    /// The hosts for which a finding already says that their tracker cannot read some data source.
    /// Both the broker's and the web server's checks find this problem, and it is reported only
    /// once.
    pub(super) hosts_with_unreadable: BTreeSet<String>,
}

/// The findings as `--json` prints them. `help/doctor.txt` documents the format.
#[derive(Serialize)]
struct Shown<'a> {
    healthy: bool,
    checks: &'a [Finding],
}

impl Findings {
    pub(super) fn ok(&mut self, check: &'static str, text: impl Into<String>) {
        self.list.push(Finding { check, status: Status::Ok, text: text.into(), advice: None });
    }

    pub(super) fn warning(&mut self, check: &'static str, text: impl Into<String>, advice: &str) {
        let advice = Some(advice.to_owned());
        self.list.push(Finding { check, status: Status::Warning, text: text.into(), advice });
    }

    pub(super) fn wrong(&mut self, check: &'static str, text: impl Into<String>, advice: &str) {
        let advice = Some(advice.to_owned());
        self.list.push(Finding { check, status: Status::Wrong, text: text.into(), advice });
    }

    /// Adds to the advice of the first of these `checks` that has found something wrong.
    pub(super) fn add_advice(&mut self, checks: &[&str], more: &str) {
        let mut wrong = self.list.iter_mut().filter(|finding| finding.status == Status::Wrong);
        let first = wrong.find(|finding| checks.contains(&finding.check));
        if let Some(advice) = first.and_then(|finding| finding.advice.as_mut()) {
            advice.extend(["; ", more]);
        }
    }

    pub(super) fn remove(&mut self, check: &str) {
        self.list.retain(|finding| finding.check != check);
    }

    pub(super) fn has(&self, is_such: impl Fn(&Finding) -> bool) -> bool {
        self.list.iter().any(is_such)
    }

    pub(super) fn count_wrong(&self) -> usize {
        self.list.iter().filter(|finding| finding.status == Status::Wrong).count()
    }

    pub(super) fn lines(&self) -> String {
        let mut lines = String::new();
        for Finding { check, status, text, advice } in &self.list {
            let advice = advice.as_ref().map(|advice| format!("; {advice}")).unwrap_or_default();
            // Writing to a string does not fail.
            let _written =
                writeln!(lines, "{:8} {check:12} {}", status.as_str(), one_line(text) + &advice);
        }
        lines
    }

    pub(super) fn json(&self) -> String {
        json_line(&Shown { healthy: self.count_wrong() == 0, checks: &self.list })
    }

    #[cfg(test)]
    pub(super) fn all(&self) -> &[Finding] {
        &self.list
    }
}

/// Formats a duration as alerts do, such as `3 h 5 min`.
pub(super) fn format_duration(time: Duration) -> String {
    resources_model::alert_text::duration(time.as_secs().saturating_mul(1_000))
}

/// Names the first few `hosts`, and counts the rest.
pub(super) fn list_some(hosts: &[impl Borrow<str>]) -> String {
    let (named, others) = hosts.split_at(hosts.len().min(MAX_NAMED));
    match others.len() {
        0 => named.join(", "),
        more => format!("{} and {more} more", named.join(", ")),
    }
}

/// Replaces newlines and other control characters, which the broker's messages may contain.
fn one_line(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_time_is_in_days() {
        assert_eq!(format_duration(Duration::from_secs(89 * 86_400 + 7_200)), "89 days");
        assert_eq!(format_duration(Duration::from_secs(2 * 86_400 + 7_260)), "2 days");
    }

    #[test]
    fn each_finding_is_one_line_with_its_advice() {
        let mut findings = Findings::default();
        findings.ok("broker", "answers");
        findings.wrong("analyzers", "none\nruns", "start one");
        let lines = findings.lines();
        assert_eq!(
            lines.lines().collect::<Vec<_>>(),
            ["ok       broker       answers", "wrong    analyzers    none runs; start one"]
        );
        let json: serde_json::Value = serde_json::from_str(&findings.json()).unwrap();
        assert_eq!(json["healthy"], false);
        assert_eq!(json["checks"][1]["status"], "wrong");
        assert_eq!(json["checks"][1]["advice"], "start one");
        assert_eq!(findings.count_wrong(), 1);
    }
}
