//! Reports the last log lines of the systemd units that failed most recently. It runs only with
//! `--failure-logs`.
//!
//! The journal itself records the failures, so the inspector needs neither D-Bus nor input from the
//! tracker. The tracker knows which of these units are still failed, and attaches the lines to
//! them.

use std::time::Duration;

use resources_model::contract::{Item, LogLines};
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::host::Host;
use crate::job::{Job, JobError, MAX_WITH_LOGS};
use crate::log_text;
use crate::program::Program;

/// Matches systemd's message "Failed with result…". No other process can forge `_PID`.
const FAILURES: [&str; 2] = ["_PID=1", "MESSAGE_ID=d9b373ed55a64feb8242e02dbe79a49c"];

const FIELDS: &str = "--output-fields=MESSAGE,UNIT,INVOCATION_ID,_SYSTEMD_INVOCATION_ID";

/// The timeout for `journalctl`.
const TIMEOUT: Duration = Duration::from_secs(8);

/// The maximum number of entries that one query reads.
const MAX_ENTRIES: usize = 1000;

/// One line of the output of `journalctl`.
#[derive(Deserialize)]
#[serde(rename_all = "UPPERCASE")]
struct Entry {
    message: Option<Box<RawValue>>,
    unit: Option<String>,
    invocation_id: Option<String>,
    #[serde(rename = "_SYSTEMD_INVOCATION_ID")]
    sender_invocation_id: Option<String>,
    #[serde(rename = "__REALTIME_TIMESTAMP")]
    microseconds: Option<String>,
}

pub(super) struct Journal {
    is_enabled: bool,
    /// The last failure of each unit, newest first.
    failures: Vec<FailedRun>,
}

#[derive(Default)]
struct FailedRun {
    unit: String,
    /// The id that systemd gave to the run that failed.
    invocation: String,
    at_ms: u64,
    lines: LogLines,
    /// How often the log lines of this failure have been read.
    readings: u8,
}

impl Job for Journal {
    fn kind(&self) -> &'static str {
        "journal"
    }

    fn columns(&self) -> &'static [&'static str] {
        &[]
    }

    fn period(&self) -> Duration {
        Duration::from_secs(10)
    }

    fn detect(&self, host: &Host) -> Option<String> {
        self.program(host).map(|_| "the logs of failed services".to_owned())
    }

    fn inspect(&mut self, host: &Host) -> Result<Vec<Item>, JobError> {
        let journalctl = self.program(host).ok_or(JobError::Absent)?;
        // Read far back at the start, so that a unit in a restart loop does not hide older
        // failures.
        let count = if self.failures.is_empty() { MAX_ENTRIES } else { 64 };
        let entries = query(&journalctl, count, &FAILURES).map_err(JobError::Failed)?;
        let mut before = std::mem::take(&mut self.failures);
        for run in entries.iter().filter_map(FailedRun::parse) {
            if self.failures.iter().all(|newer| newer.unit != run.unit) {
                let known = before.extract_if(.., |it| it.unit == run.unit).next();
                self.failures.push(known.filter(|it| it.at_ms == run.at_ms).unwrap_or(run));
            }
        }
        self.failures.append(&mut before);
        self.failures.truncate(MAX_WITH_LOGS);
        // Read each failure twice, as its last lines can reach the journal after the failure
        // itself.
        for run in self.failures.iter_mut().filter(|run| run.readings < 2) {
            run.readings += 1;
            if let Ok(lines) = run.read(&journalctl) {
                run.lines = lines;
            }
        }
        Ok(self.failures.iter().map(FailedRun::item).collect())
    }
}

impl Journal {
    pub(super) const fn new(is_enabled: bool) -> Self {
        Self { is_enabled, failures: Vec::new() }
    }

    fn program(&self, host: &Host) -> Option<Program> {
        self.is_enabled.then(|| host.program("journalctl"))?
    }
}

impl FailedRun {
    fn parse(entry: &Entry) -> Option<Self> {
        Some(Self {
            unit: entry.unit.clone()?,
            invocation: entry.invocation_id.clone().unwrap_or_default(),
            at_ms: time_ms(entry)?,
            ..Self::default()
        })
    }

    fn read(&self, journalctl: &Program) -> Result<LogLines, String> {
        let Self { unit, invocation, at_ms, .. } = self;
        // Match the unit's field directly. `--unit` would add systemd's own lines about the unit,
        // which crowd out the program's lines in a restart loop.
        let (unit, until) =
            (format!("_SYSTEMD_UNIT={unit}"), format!("--until=@{}", at_ms / 1000 + 3));
        let mut entries = query(journalctl, 2 * LogLines::MAX_COUNT, &[&until, &unit])?;
        entries.retain(|entry| match &entry.sender_invocation_id {
            Some(id) => id == invocation,
            // An entry has no invocation id if its process had exited before the journal could look
            // the id up. Keep such an entry if it is close in time to the failure.
            None => time_ms(entry).is_some_and(|ms| ms.abs_diff(*at_ms) < 5_000),
        });
        if entries.is_empty() {
            // No line of this run was found. Either the next run has logged too much, or the
            // program never started and only systemd says why. So search by the run's invocation
            // id, and include systemd's lines.
            let [from_unit, about_unit] =
                ["_SYSTEMD_", ""].map(|it| format!("{it}INVOCATION_ID={invocation}"));
            entries =
                query(journalctl, LogLines::MAX_COUNT, &[&from_unit, "+", &about_unit, "_UID=0"])?;
        }
        Ok(lines(&entries))
    }

    fn item(&self) -> Item {
        let mut item = Item::new(&self.unit);
        (item.since_ms, item.log_lines) = (Some(self.at_ms), self.lines.clone());
        item
    }
}

/// Reads the `count` newest entries, newest first. Errors never quote the output.
fn query(journalctl: &Program, count: usize, filter: &[&str]) -> Result<Vec<Entry>, String> {
    let count = format!("--lines={count}");
    // Do not use `--boot`. In a system container such as LXC, the inspector's systemd sandbox sees
    // the outer host's boot id, which is not the id in the container's journal.
    let options = ["--quiet", "--all", "--reverse", "--output=json", FIELDS, &count];
    let output = journalctl.run(&[&options, filter].concat(), TIMEOUT)?;
    if output.code != Some(0) && !output.stderr.is_empty() {
        return Err("`journalctl` fails; run it as root to see why".to_owned());
    }
    Ok(entries(&output.stdout))
}

fn entries(output: &str) -> Vec<Entry> {
    output.lines().filter_map(|line| serde_json::from_str(line).ok()).take(MAX_ENTRIES).collect()
}

fn time_ms(entry: &Entry) -> Option<u64> {
    Some(entry.microseconds.as_ref()?.parse::<u64>().ok()? / 1000)
}

fn lines(newest_first: &[Entry]) -> LogLines {
    let messages = newest_first.iter().rev().filter_map(|entry| {
        let message = entry.message.as_ref()?.get();
        let text = serde_json::from_str(message).map(String::into_bytes);
        // A message with colours or invalid UTF-8 is an array of bytes.
        text.or_else(|_| serde_json::from_str(message)).ok()
    });
    log_text::tail(&messages.collect::<Vec<_>>().join(&b'\n'))
}

/// Parses arbitrary text as the output of `journalctl`, for the fuzzer.
pub(crate) fn fuzz(output: &str) -> LogLines {
    let entries = entries(output);
    entries.iter().filter_map(FailedRun::parse).for_each(drop);
    lines(&entries)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use serde_json::json;

    use super::*;

    const JOURNALCTL: &str = r#"#!/bin/sh
case "$*" in
*_PID=1*) echo '{"UNIT": "a.service", "INVOCATION_ID": "2", "__REALTIME_TIMESTAMP": "9000000"}
{"UNIT": "a.service", "INVOCATION_ID": "1", "__REALTIME_TIMESTAMP": "1000"}';;
*UNIT=a.service) echo '{"MESSAGE": "disk full", "__REALTIME_TIMESTAMP": "9001000"}
{"MESSAGE": "copying", "_SYSTEMD_INVOCATION_ID": "2"}
{"MESSAGE": "an earlier run", "_SYSTEMD_INVOCATION_ID": "1"}';;
esac"#;

    #[test]
    fn the_lines_of_the_last_failed_run_are_read_only_after_opting_in() {
        let (_root, host) = Host::with_files(&[("/bin/journalctl", JOURNALCTL)]);
        assert_eq!(Journal::new(false).inspect(&host), Err(JobError::Absent));
        let [item] = Journal::new(true).inspect(&host).unwrap().try_into().unwrap();
        assert_eq!((&*item.name, item.since_ms), ("a.service", Some(9000)));
        assert_eq!(item.log_lines.lines().join("|"), "copying|disk full");
    }

    #[test]
    fn an_entry_of_a_hundred_times_the_depth_limit_affects_no_other() {
        let deep = format!("{}{}", "[".repeat(12_800), "]".repeat(12_800));
        let entries = ["MESSAGE", "UNIT", "OTHER"].map(|field| format!(r#"{{"{field}": {deep}}}"#));
        let output = format!("{}\n{}", entries.join("\n"), json!({"MESSAGE": "disk full"}));
        assert_eq!(fuzz(&output).lines().concat(), "disk full");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_message_reads_the_same_as_text_and_as_bytes(text: String, noise: String) {
            for message in [json!(text), json!(text.as_bytes())] {
                let output = format!("{noise}\n{}", json!({"MESSAGE": message}));
                prop_assert_eq!(fuzz(&output), log_text::tail(text.as_bytes()));
            }
        }
    }
}
