//! Formats the result of an audit as a table or as JSON.

use resources_model::quantity::counted;
use std::fmt::{Display, Write as _};

use serde::Serialize;

use super::counts::SampleCounts;

/// The table lists at most this many of the hosts that differ.
const MAX_LISTED: usize = 50;

/// The comparison of all hosts. `help/audit.txt` documents its JSON form.
#[derive(Debug, Default, Serialize)]
pub(super) struct Report {
    /// Whether history has every sample exactly once.
    pub(super) exact: bool,
    #[serde(flatten)]
    total: SampleCounts,
    hosts: Vec<HostCounts>,
}

#[derive(Debug, Serialize)]
struct HostCounts {
    host: String,
    #[serde(flatten)]
    counts: SampleCounts,
}

impl Report {
    pub(super) fn add(&mut self, host: &str, counts: SampleCounts) {
        self.total.expected += counts.expected;
        self.total.found += counts.found;
        self.total.missing += counts.missing;
        self.total.duplicated += counts.duplicated;
        self.exact = self.total.is_exact();
        self.hosts.push(HostCounts { host: host.to_owned(), counts });
    }

    /// The error message for an audit that found missing or duplicated samples.
    pub(super) fn verdict(&self) -> String {
        let SampleCounts { expected, missing, duplicated, .. } = self.total;
        format!(
            "not exact: {missing} missing and {duplicated} duplicated, out of {expected} expected"
        )
    }

    /// A table of the hosts that differ, followed by the total.
    pub(super) fn table(&self) -> String {
        let different = || self.hosts.iter().filter(|host| !host.counts.is_exact());
        let total = format!("total of {}", counted(self.hosts.len(), "host"));
        let width = different().take(MAX_LISTED).map(|line| line.host.len()).max().unwrap_or(0);
        let width = width.max(total.len());
        let mut text = String::new();
        let mut row = |name: &str, columns: [&dyn Display; 4]| {
            let [expected, found, missing, duplicated] = columns;
            // Writing to a string does not fail.
            let _written = writeln!(
                text,
                "{name:width$}  {expected:>12}  {found:>12}  {missing:>9}  {duplicated:>10}"
            );
        };
        row("host", [&"expected", &"found", &"missing", &"duplicated"]);
        for HostCounts { host, counts } in different().take(MAX_LISTED) {
            row(host, columns(counts));
        }
        let more = different().count().saturating_sub(MAX_LISTED);
        if more > 0 {
            row(&format!("… {more} more"), [&""; 4]);
        }
        row(&total, columns(&self.total));
        text
    }
}

fn columns(counts: &SampleCounts) -> [&dyn Display; 4] {
    let SampleCounts { expected, found, missing, duplicated } = counts;
    [expected, found, missing, duplicated]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(expected: u64, found: u64, duplicated: u64) -> SampleCounts {
        SampleCounts { expected, found, missing: expected - found, duplicated }
    }

    fn report() -> Report {
        let mut report = Report::default();
        report.add("sim-0001", counts(100, 100, 0));
        report.add("sim-0002", counts(100, 98, 0));
        report.add("sim-0003", counts(100, 100, 1));
        report
    }

    #[test]
    fn the_table_has_the_hosts_that_differ_and_the_total() {
        let text = report().table();
        let rows: Vec<Vec<&str>> =
            text.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(rows[0], ["host", "expected", "found", "missing", "duplicated"]);
        assert_eq!(rows[1], ["sim-0002", "100", "98", "2", "0"]);
        assert_eq!(rows[2], ["sim-0003", "100", "100", "0", "1"]);
        assert_eq!(rows[3], ["total", "of", "3", "hosts", "300", "298", "2", "1"]);
        assert_eq!(rows.len(), 4);
        assert!(report().verdict().contains("2 missing and 1 duplicated"));
    }

    #[test]
    fn json_has_every_host() {
        let value: serde_json::Value = serde_json::to_value(report()).unwrap();
        assert_eq!(value["exact"], false);
        assert_eq!(value["missing"], 2);
        assert_eq!(value["hosts"].as_array().unwrap().len(), 3);
        assert_eq!(value["hosts"][0]["host"], "sim-0001");
        assert_eq!(value["hosts"][0]["found"], 100);
    }

    #[test]
    fn a_long_list_is_cut() {
        let mut report = Report::default();
        for number in 0..60 {
            report.add(&format!("h{number}"), counts(2, 1, 0));
        }
        assert_eq!(report.table().lines().count(), 1 + MAX_LISTED + 1 + 1);
    }
}
