//! Converts the modules of blackbox_exporter. Each target becomes one check.

mod module;
mod scrape;
mod targets;

use serde_json::Value;

use self::targets::Target;
use crate::Targets;
use crate::fields::Fields;
use crate::report::Report;

pub(crate) fn convert(file: &Value, given: &Targets) -> Result<Report, String> {
    let mut report = Report::new("blackbox_exporter");
    let modules = file["modules"].as_object().filter(|modules| !modules.is_empty());
    let modules = modules.ok_or("`modules` has no module")?;
    let names = modules.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
    if let Some(module) = given.module.as_ref().filter(|module| !modules.contains_key(*module)) {
        return Err(format!("it has no module {module}; choose one of: {names}"));
    }
    if given.named.is_empty() && given.file.is_none() {
        return Err("the file of blackbox_exporter has no targets; name them behind it, or with \
                    --targets a list or the configuration of Prometheus"
            .into());
    }
    let mut targets: Vec<_> = given.named.iter().map(|it| Target::at(it)).collect();
    if let Some(path) = &given.file {
        targets.extend(targets::read(path, &mut report)?);
    }
    let default = given.module.as_ref().or(modules.keys().next().filter(|_| modules.len() == 1));
    let named = |target: &Target| target.module.as_ref().or(default).cloned();
    let wanted: Option<Vec<String>> = targets.iter().map(named).collect();
    let wanted =
        wanted.ok_or(format!("choose the module of the targets with --module: {names}"))?;
    let has_several = given.module.is_none() && wanted.iter().any(|name| *name != wanted[0]);
    for (target, name) in targets.iter().zip(&wanted) {
        let title = if has_several { format!("{} {name}", target.host()) } else { target.host() };
        match modules.get(name).cloned().and_then(Fields::new) {
            _ if given.module.as_ref().is_some_and(|chosen| chosen != name) => {
                report
                    .leave_out(&title, &format!("it has the module {name}, not that of --module"));
            }
            Some(module) => report.add(&title, |draft| module::fill(draft, module, target)),
            None => report.leave_out(&title, &format!("the file has no module {name}")),
        }
    }
    if targets.iter().any(|target| target.every.is_none()) {
        report.note("all checks", "a target without a job of Prometheus is checked every 1m");
    }
    report.note(
        "all checks",
        "a first failure is tried again before it counts (retry); both families of addresses are \
         tried unless `family` is set; a DNS check also fails without a record",
    );
    Ok(report)
}

/// Parses arbitrary text as a targets file, for the fuzzer.
pub(crate) fn fuzz_targets(text: &str) {
    for target in targets::parse(text, None, &mut Report::default()).unwrap_or_default() {
        drop(target.host());
    }
}

#[cfg(test)]
mod tests;
