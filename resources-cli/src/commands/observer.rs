//! Implements `resources observer`, which validates a rules file and tests its notification
//! channels.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Subcommand};
use resources_core::bus::{BusArgs, BusConfig};
use resources_core::service::Failure;
use resources_model::contract::{HostName, Labels};
use resources_observer::{Checked, check_rules_with_dashboard};
use resources_service::editing::SettingsDir;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::broker::{self, Broker};
use crate::hub::layout::is_all_in_one;
use crate::hub::paths::{DASHBOARD_SETTINGS_DIR, SETTINGS_DIR};
use crate::output::print;

/// The timeout for testing a channel that has no timeout of its own.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(60);

/// The extra time beyond its own timeout that a channel gets to clean up.
const SLACK: Duration = Duration::from_secs(5);

/// Validate alert rules and test notification channels.
#[derive(Debug, Args)]
pub(crate) struct ObserverArgs {
    #[command(subcommand)]
    command: ObserverCommand,
}

#[derive(Debug, Subcommand)]
enum ObserverCommand {
    /// Validate a rules file, and explain which alerts it raises and who is notified.
    ///
    /// If the file is invalid, the exit code is 2 and one line names the file, the line, the error
    /// and what is allowed.
    Check(CheckArgs),

    /// Send a test alert through one notification channel, and show the request and the response.
    ///
    /// Exit codes: 0 the notification was sent, 1 it was not, 2 invalid configuration.
    #[command(name = "test-reaction")]
    TestChannel(TestArgs),
}

#[derive(Debug, Args)]
struct CheckArgs {
    /// The rules file; by default that of resources-observer.service, or otherwise the default
    /// rules.
    #[arg(value_name = "FILE")]
    rules: Option<PathBuf>,

    /// Show the rules of this host instead of explaining every rule.
    #[arg(long, value_name = "NAME")]
    host: Option<HostName>,

    /// A label of that host, such as `role=db`, or a tag. May be repeated or comma-separated.
    #[arg(long = "label", value_name = "NAME[=VALUE]", requires = "host", value_delimiter = ',')]
    labels: Vec<String>,

    #[command(flatten)]
    dashboard_settings: SettingsDir,
}

#[derive(Debug, Args)]
struct TestArgs {
    /// The notification channel, as in `[reaction.NAME]`.
    #[arg(value_name = "NAME")]
    name: String,

    /// The rules file that defines it; by default that of resources-observer.service.
    #[arg(long, value_name = "FILE", env = "RESOURCES_RULES")]
    rules: Option<PathBuf>,

    #[command(flatten)]
    dashboard_settings: SettingsDir,

    /// The broker, for a notification channel that publishes.
    #[command(flatten)]
    bus: BusArgs,
}

pub(crate) async fn run(args: ObserverArgs, stop: CancellationToken) -> Result<(), Failure> {
    match args.command {
        ObserverCommand::Check(args) => check(&args),
        ObserverCommand::TestChannel(args) => tokio::select! {
            outcome = test(&args) => outcome,
            () = stop.cancelled() => Ok(()),
        },
    }
}

/// Reads the rules from `named`, or else the rules that this hub's observer uses. The all-in-one
/// image has no systemd unit that names the file, so its fixed paths are used.
fn read_rules(named: Option<&Path>, dashboard_settings: &SettingsDir) -> Result<Checked, Failure> {
    if named.is_some() || !is_all_in_one() {
        return check_rules_with_dashboard(named, None, dashboard_settings);
    }
    let settings_dir =
        dashboard_settings.settings_dir.clone().or_else(|| Some(DASHBOARD_SETTINGS_DIR.into()));
    let file = Path::new(SETTINGS_DIR).join("rules.toml");
    let mut checked = check_rules_with_dashboard(None, Some(&file), &SettingsDir { settings_dir })?;
    checked.is_of_service = true;
    Ok(checked)
}

fn check(args: &CheckArgs) -> Result<(), Failure> {
    let CheckArgs { rules, host, labels, dashboard_settings } = args;
    let Checked { rules, reactions, heading, is_of_service, .. } =
        read_rules(rules.as_deref(), dashboard_settings)?;
    let labels = Labels::parse(labels.iter().map(String::as_str))
        .map_err(|error| settings_failure!("--label: {error}"))?;
    if is_of_service {
        print(&heading)?;
    }
    print(&match host {
        Some(host) => {
            rules.explain_host(host, &labels) + &reactions.explain_host_with(host, &labels, &rules)
        }
        None => rules.explain() + &reactions.explain(),
    })
}

async fn test(args: &TestArgs) -> Result<(), Failure> {
    let Checked { reactions, is_of_service, .. } =
        read_rules(args.rules.as_deref(), &args.dashboard_settings)?;
    if args.rules.is_none() && args.dashboard_settings.settings_dir.is_none() && !is_of_service {
        return Err(settings_failure!("name the rules file with --rules <FILE>"));
    }
    let config = if reactions.needs_broker(&args.name) {
        broker::config(&args.bus)?
    } else {
        BusConfig::in_memory(crate::NAME)
    };
    let broker = Broker::open(config);
    let publisher = broker.bus.isolated_publisher();
    let limit = reactions.max_test_time(&args.name).map_or(DEFAULT_TIMEOUT, |own| own + SLACK);
    let outcome = timeout(limit, reactions.test(&args.name, &publisher)).await;
    let result = outcome.unwrap_or_else(|_| {
        let problem = broker::problem(&publisher.link().borrow().state);
        let problem = problem.unwrap_or_else(|| "it takes too long".to_owned());
        Err(failure!("not sent within {limit:?}: {problem}"))
    });
    broker.close().await;
    print(&format!("{}: {}\n", args.name, result?))
}
