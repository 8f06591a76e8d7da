//! Implements `resources doctor`, which finds problems in an installation and says what to do about
//! them.
//!
//! Each module checks one subject, and adds its results to [`Findings`]. `installation` finds the
//! settings that the hub's services use. `broker` and `web` then run most of the other checks.

mod alerts;
mod broker;
mod certificates;
mod findings;
mod hosts;
mod installation;
mod samples;
mod services;
mod settings;
mod storage;
mod web;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use resources_core::bus::{BusArgs, ListenerName};
use resources_core::service::{Failure, parse_duration};
use tokio_util::sync::CancellationToken;
use url::Url;

use self::findings::Findings;
use self::installation::Installation;
use crate::http::{ApiClient, TokenArgs, parse_base};
use crate::output::print;

/// Diagnose problems with the hub, the broker and the hosts.
///
/// Prints one line for each check: ok, warning or wrong, and what to do about it. It changes
/// nothing. The exit code is 1 if something is wrong.
///
/// On a hub, run it as root: it then finds the broker and the web server from the services'
/// configuration, and needs no token.
#[derive(Debug, Args)]
pub(crate) struct DoctorArgs {
    /// Also check the web server at this URL, its history and its hosts, and list the hosts that
    /// are offline or late.
    #[arg(long, value_name = "URL", value_parser = parse_base)]
    web: Option<Url>,

    #[command(flatten)]
    token: TokenArgs,

    /// Also check the listeners with this name, such as `pager` for an observer that is
    /// `named("pager")`. May be repeated.
    #[arg(long, value_name = "NAME")]
    listener: Vec<ListenerName>,

    /// Also check a service on this host by its --health-file. May be repeated.
    ///
    /// For root, the services of the supplied systemd units are checked without this flag.
    #[arg(long, value_name = "FILE")]
    health_file: Vec<PathBuf>,

    /// How long to watch for new analyses.
    #[arg(long, value_name = "DURATION", default_value = "3s", value_parser = parse_duration)]
    watch: Duration,

    /// Print one JSON object instead of lines.
    #[arg(long)]
    json: bool,

    #[command(flatten)]
    bus: BusArgs,
}

pub(crate) async fn run(args: DoctorArgs, stop: CancellationToken) -> Result<(), Failure> {
    let installation = Installation::find(&args.bus)?;
    let config = installation.broker(&args.bus)?;
    let web = args.web.map(|base| ApiClient::with_token(base, &args.token)).transpose()?;
    let checks = async {
        let mut findings = Findings::default();
        broker::check(&config, &args.listener, args.watch, &mut findings).await;
        let unit = installation.unit("resources-web");
        let web = web::client(web, unit, &args.token, &mut findings).await?;
        #[cfg(unix)]
        let web = web.or(services::check_all_in_one(&mut findings).await);
        let web = web.or_else(|| web::compose_client(&mut findings));
        if web.is_none() {
            let advice = "run this on the hub while its web server runs, with Compose in the \
                          broker's container; or name the server with --web";
            findings.warning("hosts", "the dashboard, history and hosts were not checked", advice);
        }
        if let Some(web) = &web
            && web::check_sign_in(web, &mut findings).await
        {
            web::check(web, &config, &mut findings).await;
        }
        services::check_health_files(&args.health_file, &mut findings);
        services::check_units(&mut findings).await;
        settings::check_files(&installation, &mut findings).await;
        if let Some(web) = &web {
            settings::check_editing(web, unit, &mut findings).await;
        }
        installation.check(&mut findings);
        Ok::<_, Failure>(findings)
    };
    let findings = tokio::select! {
        findings = checks => findings?,
        () = stop.cancelled() => return Err(failure!("stopped before all checks had finished")),
    };
    print(&if args.json { findings.json() } else { findings.lines() })?;
    match findings.count_wrong() {
        0 => Ok(()),
        1 => Err(failure!("found 1 problem")),
        count => Err(failure!("found {count} problems")),
    }
}
