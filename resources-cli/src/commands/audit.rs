//! Implements `resources audit`, which compares the samples in ledgers with those in history. A
//! ledger is a file in which `resources simulate` lists every sample that it took.

mod counts;
mod report;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use reqwest::StatusCode;
use resources_core::service::{Failure, parse_duration};
use serde::de::IgnoredAny;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use url::Url;

use self::counts::{HostHistory, SampleCounts};
use self::report::Report;
use crate::http::{ApiClient, ApiError, TokenArgs, parse_base};
use crate::ledger::Ledger;
use crate::output::{json_line, print};

/// How often history is polled while it catches up. The API has no event for that.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Verify that history has every sample of a simulation.
///
/// Compares the ledgers of `resources simulate` with history. For each host it counts the samples
/// that were taken, stored, missing and duplicated.
#[derive(Debug, Args)]
pub(crate) struct AuditArgs {
    /// Files written by `resources simulate --ledger`.
    #[arg(value_name = "LEDGER", required = true)]
    ledgers: Vec<PathBuf>,

    /// The URL of `resources-web`, which must have history enabled.
    #[arg(
        long,
        value_name = "URL",
        default_value = "http://127.0.0.1:8888/",
        value_parser = parse_base
    )]
    web: Url,

    #[command(flatten)]
    token: TokenArgs,

    /// Wait up to this long for history to catch up before a sample counts as missing.
    #[arg(long, value_name = "DURATION", default_value = "0s", value_parser = parse_duration)]
    within: Duration,

    /// Print one JSON object instead of a table.
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(args: AuditArgs, stop: CancellationToken) -> Result<(), Failure> {
    let mut ledger = Ledger::default();
    for path in &args.ledgers {
        ledger.read(path).map_err(Failure::settings)?;
    }
    if ledger.hosts.is_empty() {
        return Err(settings_failure!("the ledger is empty: it has no sample to look for"));
    }
    let web = ApiClient::with_token(args.web, &args.token)?;
    let report = tokio::select! {
        report = audit(&ledger, &web, args.within) => report.map_err(Failure::failed)?,
        () = stop.cancelled() => {
            return Err(failure!("stopped before the audit was done"));
        }
    };
    print(&if args.json { json_line(&report) } else { report.table() })?;
    if report.exact { Ok(()) } else { Err(Failure::failed(report.verdict())) }
}

/// Waits until history has caught up or `within` has passed, and then compares every host. The
/// history of every host is requested again for the report, even of those that caught up early,
/// because history may have stored one of their samples a second time since then.
async fn audit(ledger: &Ledger, web: &ApiClient, within: Duration) -> Result<Report, ApiError> {
    let deadline = Instant::now() + within;
    let mut caught_up = BTreeSet::new();
    while Instant::now() + POLL_INTERVAL < deadline {
        let mut behind = false;
        for (host, runs) in &ledger.hosts {
            if caught_up.contains(host) {
                continue;
            }
            match request_history(host, web).await {
                Ok(found) if SampleCounts::new(runs, &found).missing == 0 => {
                    caught_up.insert(host);
                }
                Ok(_) => behind = true,
                // The server may be starting.
                Err(ApiError::Unreachable { .. }) => {
                    behind = true;
                    break;
                }
                Err(error) => return Err(error),
            }
        }
        if !behind {
            break;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    let mut report = Report::default();
    for (host, runs) in &ledger.hosts {
        report.add(host, SampleCounts::new(runs, &request_history(host, web).await?));
    }
    Ok(report)
}

/// Requests the history of `host`. It is empty if the server does not know the host.
async fn request_history(host: &str, web: &ApiClient) -> Result<HostHistory, ApiError> {
    let is_missing = |error: &ApiError| error.status() == Some(StatusCode::NOT_FOUND);
    let history: HostHistory = match web.get(&["api", "v1", "hosts", host, "runs"]).await {
        Err(error) if is_missing(&error) => {
            // A wrong base path also gives 404, so check that the API exists.
            let state = web.get::<IgnoredAny>(&["api", "v1", "history"]).await;
            if state.is_err_and(|error| is_missing(&error)) {
                let (base, advice) = (web.base().clone(), web.address_advice().await);
                return Err(ApiError::NoApi { base, advice });
            }
            HostHistory::default()
        }
        history => history?,
    };
    if history.truncated {
        tracing::warn!(
            host,
            "the server sent only a part of its runs: samples of the others count as missing, and \
             duplicates cannot be seen"
        );
    }
    Ok(history)
}
