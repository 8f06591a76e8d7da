//! Reads a targets file. It contains a plain list of targets, target groups as in
//! `file_sd_configs`, or Prometheus scrape jobs.

use std::path::Path;

use resources_service::read_text;
use serde_json::Value;

pub(super) use super::scrape::Target;
use super::scrape::{self, Job};
use crate::fields::Fields;
use crate::report::Report;
use crate::yaml;

pub(super) fn read(path: &Path, report: &mut Report) -> Result<Vec<Target>, String> {
    let text = read_text(path).map_err(|error| error.to_string());
    let targets = text.and_then(|text| parse(&text, path.parent(), report));
    targets.map_err(|reason| format!("the targets in {}: {reason}", path.display()))
}

/// Parses a targets file. Files that a job names are looked up in `dir`, and are not read if it is
/// `None`.
pub(super) fn parse(
    text: &str,
    dir: Option<&Path>,
    report: &mut Report,
) -> Result<Vec<Target>, String> {
    let lines = text.lines().map(|line| line.split(" #").next().unwrap_or_default().trim());
    let lines: Vec<_> = lines.filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    // Tell a plain list from YAML and JSON. `[::1]:22` is a target, but `[{` begins JSON.
    let is_target = |line: &&str| {
        !line.contains(char::is_whitespace)
            && !line.contains(['{', '"'])
            && !line.ends_with(':')
            && *line != "[]"
    };
    if lines.iter().all(is_target) {
        return Ok(lines.into_iter().map(Target::at).collect());
    }
    let file = yaml::parse(text)?;
    let (mut global, entries) = match &file {
        Value::Array(entries) => (Fields::default(), entries.clone()),
        _ if file.get("job_name").is_some() => (Fields::default(), vec![file]),
        _ if file.get("scrape_configs").is_some() => {
            let mut file = Fields::new(file).unwrap_or_default();
            if file.remove("scrape_config_files") {
                report.note(
                    "scrape_config_files",
                    "not read; import each of these files with --targets",
                );
            }
            if file.remove("rule_files") {
                report.note(
                    "rule_files",
                    "not imported; a check that is down raises an alert by itself",
                );
            }
            let jobs = file.list("scrape_configs");
            (file, jobs)
        }
        _ => {
            return Err("write one target on each line, or name a file of file_sd_configs or the \
                        configuration of Prometheus"
                .into());
        }
    };
    let defaults = Job::defaults(&mut global);
    let mut targets = Vec::new();
    for (number, entry) in (1..).zip(entries) {
        if entry.get("job_name").is_some() {
            targets.extend(defaults.targets_of_job(entry, dir, report));
        } else if let Some(address) = entry.as_str() {
            targets.push(Target::at(address));
        } else {
            let group = scrape::targets_of_group(entry, report);
            targets.extend(
                group.ok_or(format!("entry {number} has no list `targets` and no `job_name`"))?,
            );
        }
    }
    Ok(targets)
}
