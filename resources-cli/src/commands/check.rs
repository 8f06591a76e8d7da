//! Implements `resources check`, which runs checks once and explains their results.

mod import;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use futures_util::stream::{self, StreamExt as _};
use resources_checker::{Check, ChecksFile, DEFAULT_FILE, Outcome, Status, allow_open_files};
use resources_core::service::reload::Source;
use resources_core::service::{Failure, Unit, now_ms};
use resources_model::checks::{CERTIFICATE_LEFT_PERCENT, Number};
use resources_model::quantity::counted;
use resources_model::text::number;
use resources_service::editing::{self, SettingsDir};
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use crate::hub::layout::is_all_in_one;
use crate::hub::paths::DASHBOARD_SETTINGS_DIR;
use crate::output::{json_line, print, printable};

/// How many checks run concurrently. More would delay each other and inflate the response times.
const MAX_CONCURRENT: usize = 64;

/// Run checks once and explain the results.
///
/// The checks run from this host. The exit code is 1 if a check fails or cannot be run, and 2 if
/// the file has an error.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct CheckArgs {
    #[arg(value_name = "FILE|URL", default_value = DEFAULT_FILE)]
    #[arg(help = format!("A checks file, or a URL: `{}`", resources_checker::url_forms()))]
    target: String,

    /// Run only these checks of the file.
    #[arg(value_name = "NAME")]
    names: Vec<String>,

    /// Also run the checks that were created in the dashboard, from this settings directory. With
    /// the default checks file, the directory of resources-checker.service is used.
    #[arg(long, value_name = "DIR")]
    settings_dir: Option<PathBuf>,

    /// Print one line of JSON for each check.
    #[arg(long)]
    json: bool,

    #[command(subcommand)]
    action: Option<Action>,
}

#[derive(Debug, Subcommand)]
enum Action {
    Import(import::ImportArgs),
}

pub(crate) async fn run(args: CheckArgs, stop: CancellationToken) -> Result<(), Failure> {
    if let Some(Action::Import(args)) = &args.action {
        return import::run(args);
    }
    let checks = select(&args)?;
    allow_open_files();
    let attempts = stream::iter(&checks).map(async |check| (check, check.attempt().await));
    let mut attempts =
        std::pin::pin!(attempts.buffered(MAX_CONCURRENT).take_until(stop.cancelled()));
    let mut not_passed = 0;
    while let Some((check, outcome)) = attempts.next().await {
        let passes = matches!(outcome.status, Status::Passed | Status::Degraded(_));
        not_passed += usize::from(!passes);
        print(&if args.json {
            json_line(&as_json(check, &outcome))
        } else {
            explain(check, &outcome, !passes || checks.len() == 1)
        })?;
    }
    match (not_passed, checks.len()) {
        _ if stop.is_cancelled() => Err(failure!("stopped before all checks had a result")),
        (0, _) => Ok(()),
        (_, 1) => Err(failure!("the check did not pass")),
        (_, all) => Err(failure!("{not_passed} of {all} checks did not pass")),
    }
}

/// Reads the checks that the arguments name, from a URL or from a file.
fn select(
    CheckArgs { target, names, settings_dir, .. }: &CheckArgs,
) -> Result<Vec<Check>, Failure> {
    let mut checks = if target.contains("://") {
        vec![Check::from_url(target).map_err(Failure::settings)?]
    } else if target != DEFAULT_FILE && Path::new(target).try_exists().is_ok_and(|exists| !exists) {
        // A target with `?` or `@` may be a URL whose scheme was left out, and may contain a
        // secret. Do not print such a target.
        let file = target.split(['?', '@']).next().filter(|file| file == target);
        return Err(settings_failure!(
            "{} does not exist; name a checks file, or a URL with its scheme, such as \
             https://shop.example.com/",
            file.map_or_else(|| "this file".to_owned(), printable)
        ));
    } else {
        // Use the service's environment, because the checks file may refer to secrets in it.
        let unit = Unit::adopt("resources-checker.service", true)?;
        let mut source = Source::new(target);
        source.is_optional = target == DEFAULT_FILE;
        let unit_dir =
            unit.filter(|_| source.is_optional).and_then(|it| it.path("RESOURCES_SETTINGS_DIR"));
        let is_container = source.is_optional && is_all_in_one();
        let hub_dir = unit_dir.or_else(|| is_container.then(|| DASHBOARD_SETTINGS_DIR.into()));
        let dashboard_settings = SettingsDir { settings_dir: settings_dir.clone().or(hub_dir) };
        editing::read(&ChecksFile, Some(&source), &dashboard_settings)?.enabled
    };
    let is_known = |name: &&String| checks.iter().any(|check| *check.name == ***name);
    if let Some(name) = names.iter().find(|name| !is_known(name)) {
        return Err(settings_failure!(
            "no enabled check is called {name:?}; leave out the name to run all"
        ));
    }
    checks.retain(|check| names.is_empty() || names.iter().any(|name| **name == *check.name));
    if checks.is_empty() {
        return Err(settings_failure!(
            "{} has no check; add the two lines [check.shop] and url = \"https://shop.example.com/\"",
            printable(target)
        ));
    }
    Ok(checks)
}

fn as_json(check: &Check, outcome: &Outcome) -> Value {
    let status = &outcome.status;
    let mut line = json!({"name": check.name, "target": check.target, "state": status.state()});
    if let Some(cause) = status.cause() {
        line["text"] = cause.into();
    }
    if let Some(expires_ms) = outcome.expires_ms {
        line["expires_ms"] = expires_ms.into();
    }
    for column in Number::ALL {
        if let Some(value) = outcome.number(column, now_ms()) {
            line[column.name()] = value.into();
        }
    }
    line
}

fn explain(check: &Check, outcome: &Outcome, in_detail: bool) -> String {
    let value = |column| outcome.number(column, now_ms());
    let mut lines = vec![format!("{} {}", check.name, outcome.status)];
    if let Some(ms) = value(Number::Duration) {
        write!(lines[0], " ({} ms)", number(ms, 0)).ok();
    }
    if in_detail {
        lines.push(format!("  {}", check.describe()));
        lines.extend(outcome.steps.iter().map(|step| format!("  {step}")));
        let phases =
            [Number::Lookup, Number::Connect, Number::Tls, Number::Answer, Number::Transfer];
        let time =
            |phase: &Number| Some(format!("{} {} ms", phase.name(), number(value(*phase)?, 0)));
        let times: Vec<String> = phases.iter().filter_map(time).collect();
        lines.extend((!times.is_empty()).then(|| format!("  {}", times.join(", "))));
    }
    if let Some((left, days)) = value(Number::CertificateLeft).zip(value(Number::CertificateDays)) {
        let expiry = check.expiry(outcome, now_ms());
        let expires_soon = expiry.is_some_and(|it| it.margin(CERTIFICATE_LEFT_PERCENT) < 1.0);
        let (share, days) = (number(left, 0), counted(&number(days.abs(), 0), "day"));
        if left < 0.0 {
            lines.push(format!("  the certificate expired {days} ago"));
        } else if expires_soon || in_detail {
            let advice = if expires_soon { "; renew it" } else { "" };
            lines.push(format!(
                "  the certificate has {days} left, {share}% of its lifetime{advice}"
            ));
        }
    }
    lines.iter().map(|line| printable(line) + "\n").collect()
}
