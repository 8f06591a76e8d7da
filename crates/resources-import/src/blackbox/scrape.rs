//! Finds the targets that a Prometheus scrape job passes to blackbox_exporter.
//!
//! A job's relabelling rules decide which label is the target and which is the module. Rules that
//! only copy labels are applied. A job with any other rule for these labels is left out.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_model::glob::Glob;
use resources_model::text::parse_duration;
use resources_service::read_text;
use serde_json::Value;
use url::Url;

use crate::draft::in_url;
use crate::fields::Fields;
use crate::report::Report;
use crate::yaml;

type Labels = BTreeMap<String, String>;

const ADDRESS: &str = "__address__";
const TARGET: &str = "__param_target";
const MODULE: &str = "__param_module";

/// The default scrape interval and timeout of Prometheus.
pub(super) const INTERVAL: Duration = Duration::from_secs(60);
pub(super) const TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Default)]
pub(super) struct Target {
    pub(super) address: String,
    pub(super) module: Option<String>,
    pub(super) every: Option<Duration>,
    pub(super) timeout: Option<Duration>,
    /// The name for the `Host` header and for TLS.
    pub(super) hostname: Option<String>,
}

impl Target {
    pub(super) fn at(address: &str) -> Self {
        Self { address: address.to_owned(), ..Self::default() }
    }

    fn from_labels(address: &str, labels: &Labels) -> Self {
        let time = |label| parse_duration(labels.get(label)?).ok();
        Self {
            address: address.to_owned(),
            module: labels.get(MODULE).cloned(),
            every: time("__scrape_interval__"),
            timeout: time("__scrape_timeout__"),
            hostname: labels.get("__param_hostname").cloned(),
        }
    }

    /// The target's host and port. The rest of a URL is left out, as it may be secret.
    pub(super) fn host(&self) -> String {
        let rest = self.address.split_once("://").map_or(&*self.address, |(_, rest)| rest);
        let url = Url::parse(&format!("any://{}", in_url(rest))).ok();
        let Some((url, host)) = url.as_ref().and_then(|url| Some((url, url.host_str()?))) else {
            return "a target that is not an address".into();
        };
        url.port().map_or(host.to_owned(), |port| format!("{host}:{port}"))
    }
}

/// The targets of a group (a table with `targets` and `labels`) that is given without its scrape
/// job. The job's relabelling rules are then unknown, so this assumes the usual rule, which takes
/// the module from the label `module`.
pub(super) fn targets_of_group(group: Value, report: &mut Report) -> Option<Vec<Target>> {
    let (addresses, mut labels) = read_group(group, report)?;
    if let Some(module) = labels.remove("module") {
        labels.entry(MODULE.into()).or_insert(module);
    }
    Some(addresses.iter().map(|address| Target::from_labels(address, &labels)).collect())
}

fn read_group(group: Value, report: &mut Report) -> Option<(Vec<String>, Labels)> {
    group.get("targets")?;
    let mut group = Fields::new(group)?;
    let (addresses, labels) = (group.texts("targets"), Labels::from_iter(group.pairs("labels")));
    if labels.keys().any(|label| !label.starts_with("__") && label != "module") {
        report.note("the labels of targets", "not imported; rules select checks by name");
    }
    group.rest(1).is_empty().then_some((addresses, labels))
}

/// The scrape interval and timeout that a job uses unless it sets its own.
#[derive(Debug, Clone, Copy)]
pub(super) struct Job {
    every: Duration,
    timeout: Duration,
}

impl Job {
    pub(super) fn defaults(file: &mut Fields) -> Self {
        let every = file.duration("global.scrape_interval").unwrap_or(INTERVAL);
        Self { every, timeout: file.duration("global.scrape_timeout").unwrap_or(TIMEOUT) }
    }

    pub(super) fn targets_of_job(
        self,
        job: Value,
        dir: Option<&Path>,
        report: &mut Report,
    ) -> Vec<Target> {
        let mut job = Fields::new(job).unwrap_or_default();
        let title = format!("job {}", job.text("job_name").unwrap_or_default());
        if !job.text("metrics_path").is_some_and(|path| path.ends_with("/probe")) {
            report.note(&title, "skipped, as its metrics_path is not /probe");
            return Vec::new();
        }
        self.targets(&mut job, &title, dir, report).unwrap_or_else(|reason| {
            report.leave_out(&title, &reason);
            Vec::new()
        })
    }

    fn targets(
        self,
        job: &mut Fields,
        title: &str,
        dir: Option<&Path>,
        report: &mut Report,
    ) -> Result<Vec<Target>, String> {
        let every = job.duration("scrape_interval").unwrap_or(self.every);
        let timeout = job.duration("scrape_timeout").unwrap_or(self.timeout);
        let mut job_labels = Labels::from([(MODULE.into(), "http_2xx".into())]);
        for name in ["module", "target", "hostname"] {
            let value = job.texts(&format!("params.{name}")).into_iter().next();
            job_labels.extend(value.map(|value| (format!("__param_{name}"), value)));
        }
        let rules = rules(job.list("relabel_configs"))?;
        let mut groups = job.list("static_configs");
        for files in job.list("file_sd_configs") {
            for pattern in Fields::new(files).unwrap_or_default().texts("files") {
                match dir.map_or(Ok(Vec::new()), |dir| groups_in(&dir.join(&pattern))) {
                    Ok(more) => groups.extend(more),
                    Err(reason) => report.leave_out(&format!("{title}, {pattern}"), &reason),
                }
            }
        }
        for key in job.rest(1).iter().filter(|key| key.ends_with("_sd_configs")) {
            report.leave_out(&format!("{title}, {key}"), "the checker discovers no targets");
        }
        let mut targets = Vec::new();
        for group in groups {
            let (addresses, group_labels) =
                read_group(group, report).ok_or("a group has no list `targets`")?;
            for address in addresses {
                let mut labels = job_labels.clone();
                labels.extend(group_labels.clone().into_iter().chain([(ADDRESS.into(), address)]));
                rules.iter().try_for_each(|rule| rule.apply(&mut labels))?;
                let address = labels.get(TARGET).ok_or("no rule of it sets __param_target")?;
                let mut target = Target::from_labels(address, &labels);
                target.every.get_or_insert(every);
                target.timeout.get_or_insert(timeout);
                targets.push(target);
            }
        }
        Ok(targets)
    }
}

/// The size limit of a label's value. Rules that join a label with itself could otherwise exhaust
/// memory.
const MAX_LABEL_BYTES: usize = 8_192;

/// A relabelling rule that sets `label` to `replacement`, in which `$1` is the joined `sources`.
struct Rule {
    sources: Vec<String>,
    separator: String,
    label: String,
    replacement: String,
}

impl Rule {
    fn apply(&self, labels: &mut Labels) -> Result<(), &'static str> {
        let values =
            self.sources.iter().map(|source| labels.get(source).map_or("", String::as_str));
        let joined = values.collect::<Vec<_>>().join(&self.separator);
        if joined.len() * self.replacement.matches("${1}").count() > MAX_LABEL_BYTES {
            return Err("its rules make a label that is too long");
        }
        match self.replacement.replace("${1}", &joined) {
            value if value.is_empty() => labels.remove(&self.label),
            value => labels.insert(self.label.clone(), value),
        };
        Ok(())
    }
}

/// Extracts the rules that copy labels.
///
/// # Errors
/// When any other rule may affect which targets are probed, or how.
fn rules(rules: Vec<Value>) -> Result<Vec<Rule>, String> {
    let mut needed = Vec::new();
    let mut copies = Vec::new();
    // Work backwards, since a rule for an ordinary label matters only if a later rule reads that
    // label.
    for (index, rule) in rules.into_iter().enumerate().rev() {
        let mut rule = Fields::new(rule).unwrap_or_default();
        let label = rule.text("target_label");
        let is_special =
            |label: &String| label.starts_with("__param_") || label.starts_with("__scrape_");
        if label.as_ref().is_some_and(|label| !is_special(label) && !needed.contains(label)) {
            continue;
        }
        rule.allow("action", &["replace"]);
        rule.allow("regex", &["(.*)", "^(.*)$"]);
        let replacement = rule.text("replacement").unwrap_or("$1".into()).replace("$1", "${1}");
        let (sources, separator) =
            (rule.texts("source_labels"), rule.text("separator").unwrap_or(";".into()));
        let is_copy = rule.rest(1).is_empty() && !replacement.replace("${1}", "").contains('$');
        let label = label.filter(|_| is_copy).ok_or(format!(
            "rule {} of its relabel_configs does more than copy labels; give its targets as a list",
            index + 1
        ))?;
        needed.extend(sources.clone());
        copies.push(Rule { sources, separator, label, replacement });
    }
    copies.reverse();
    Ok(copies)
}

/// Reads the target groups in the files that match `pattern`, whose file name may contain `*`.
fn groups_in(pattern: &Path) -> Result<Vec<Value>, String> {
    let name = pattern.file_name().unwrap_or_default().to_string_lossy();
    let name = Glob::new(&name).map_err(|error| error.to_string())?;
    let dir = pattern.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let entries = dir.read_dir().map_err(|error| error.to_string())?.flatten();
    let entries = entries.filter(|entry| name.matches(&entry.file_name().to_string_lossy()));
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    files.sort();
    if files.is_empty() {
        return Err("there is no such file".into());
    }
    let mut groups = Vec::new();
    for file in files {
        let in_file = |reason: String| format!("{}: {reason}", file.display());
        let text = read_text(&file).map_err(|error| in_file(error.to_string()))?;
        match yaml::parse(&text).map_err(in_file)? {
            Value::Array(more) => groups.extend(more),
            Value::Null => {}
            _ => return Err(in_file("it is not a list of groups".into())),
        }
    }
    Ok(groups)
}
