//! Implements `resources up`, which runs the tracker, checker, analyzer, observer and web server in
//! one process over one bus, optionally with simulated hosts.

mod directories;

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::builder::ArgPredicate;
use clap::{Arg, Args};
use futures_util::FutureExt as _;
use resources_analyzer::AnalyzerArgs;
use resources_checker::Checker;
use resources_core::bus::{BrokerUrl, BusArgs};
use resources_core::service::reload::Source;
use resources_core::service::{self, Failure, GRACE};
use resources_core::telemetry::TelemetryArgs;
use resources_model::checks;
use resources_observer::ObserverArgs;
use resources_store::Location;
use resources_tracker::{SendEvery, TrackerArgs};
use resources_web::{Server, WebArgs};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use self::directories::Directories;
use super::simulate::fleet::{self, FleetPlan, SimulatedFleet};
use super::simulate::lists::ListPlan;
use crate::broker::Broker;
use crate::output::print;

/// The default of `--checker-dir` in this command. The tracker's own default is the directory of
/// the checker service. With that default, this command could not tell whether the user has named
/// that directory or has left the flag out.
const ANY_CHECKER: &str = "auto";

/// The default of `--state` without a broker.
const AUTO: &str = "auto";

/// At shutdown, how long to wait for the tracker's last sample to reach the observer. That sample
/// says that the tracker is stopping. Without a broker, it would be lost if all parts stopped at
/// once. An observer that stores its state would then take the next start for a recovery from a
/// crash.
const LAST_SAMPLE: Duration = Duration::from_millis(250);

/// The running parts, such as the tracker and the web server. Each task returns its part's name
/// with its result.
type Parts = JoinSet<(&'static str, Result<(), Failure>)>;

/// Monitor this host and serve the dashboard, all in one process.
///
/// It runs the tracker, checker, analyzer, observer and web server, needs no other program, and
/// prints the dashboard's URL. With `--broker-url amqp://…` or `nats://…` it joins that broker's
/// fleet: it reports this host, raises alerts for all hosts, and shows all of them.
#[derive(Debug, Args)]
#[command(
    // Ignore these environment variables, because they may hold a fleet's settings. Unless the
    // command line asks for it, this host must not join that fleet or notify its operators.
    mut_arg("broker_url", |url| {
        url.env(None::<&str>).default_value("memory:").visible_alias("broker")
    }),
    mut_arg("broker_url_file", |file| file.env(None::<&str>)),
    mut_arg("rules", |rules| rules.env(None::<&str>)),
    mut_arg("settings_dir", settings_as_history),
    // Ignore these too, as a trial run must not publish a status page by accident.
    mut_arg("status_page", |file| file.env(None::<&str>)),
    mut_arg("status_listen", |address| address.env(None::<&str>)),
    mut_arg("checker_dir", any_checker),
    mut_arg("state", state_as_history),
    mut_arg("history", history_in_memory),
    mut_arg("add_host_command", |command| command.env(None::<&str>))
)]
pub(crate) struct UpArgs {
    /// Also simulate this many hosts, 1–10000, to try the dashboard with a fleet.
    ///
    /// They are named `sim-0001`, `sim-0002` …, are sampled once a second, and exist only inside
    /// this process. `resources simulate` sends samples to a broker instead.
    #[arg(
        long,
        value_name = "COUNT",
        help_heading = "Simulation",
        value_parser = clap::value_parser!(u32).range(1..=10_000)
    )]
    simulate_hosts: Option<u32>,

    /// Also run the checks in this file, which is reloaded when it changes.
    #[arg(long, value_name = "FILE", help_heading = "Checks")]
    checks: Option<PathBuf>,

    #[command(flatten)]
    tracker: TrackerArgs,

    #[command(flatten)]
    analyzer: AnalyzerArgs,

    #[command(flatten)]
    observer: ObserverArgs,

    /// Raise no alerts in this process. Use it if the fleet already has an observer, because two
    /// would raise every alert twice.
    #[arg(long, help_heading = "Alerts", conflicts_with_all = ["rules", "state", "dry_run"])]
    no_observer: bool,

    #[command(flatten)]
    web: WebArgs,

    #[command(flatten)]
    bus: BusArgs,

    #[command(flatten)]
    telemetry: TelemetryArgs,
}

/// Keeps history in memory by default, so that a trial run leaves no file behind.
fn history_in_memory(history: Arg) -> Arg {
    history.default_value("memory").long_help(
        "Where to store history: a file, `memory` (lost on exit) or `off`.\n\n\
         The file is created if it does not exist. Without a broker, a crash loses up to the last \
         30 s of samples",
    )
}

fn any_checker(dir: Arg) -> Arg {
    dir.default_value(ANY_CHECKER).help(format!(
        "The directory in which another checker writes its results, or `off`. With `auto` that is \
         {} if it has results; otherwise this program runs the dashboard's checks",
        checks::DEFAULT_DIR
    ))
}

fn settings_as_history(dir: Arg) -> Arg {
    dir.env(None::<&str>).help(
        "The directory for settings that are changed in the dashboard. By default `settings` next \
         to the --history file; without such a file they are lost on exit",
    )
}

/// Stores the alert state next to history by default. With a broker the default is always a file,
/// because alerts raised there outlive this process.
fn state_as_history(state: Arg) -> Arg {
    state
        .env(None::<&str>)
        .default_value(AUTO)
        .default_value_ifs([
            // clap uses the first condition that matches. This one must come first, because
            // `broker_url` has the default `memory:`, which would match the next one even if a file
            // is given.
            ("broker_url_file", ArgPredicate::IsPresent, ObserverArgs::STATE_FILE),
            ("broker_url", ArgPredicate::Equals("memory:".into()), AUTO),
            ("broker_url", ArgPredicate::IsPresent, ObserverArgs::STATE_FILE),
        ])
        .help("Where to keep alert state across restarts: a file, `memory` or `auto`")
        .long_help(format!(
            "Where to keep alert state across restarts: a file, which is created if it does not \
             exist, or `memory` (lost on exit). With `auto` it is next to the --history file, if \
             there is one. With --broker-url the default is {}, because that broker's alerts \
             outlive this program",
            ObserverArgs::STATE_FILE
        ))
}

/// Runs all parts until `stop`, or until one of them ends.
pub(crate) async fn run(mut args: UpArgs, stop: CancellationToken) -> Result<(), Failure> {
    let config = args.bus.config(crate::NAME).map_err(Failure::settings)?;
    let is_standalone = matches!(config.url, BrokerUrl::Memory);
    if args.simulate_hosts.is_some() && !is_standalone {
        return Err(settings_failure!(
            "--simulate-hosts cannot be combined with --broker-url; to send simulated measures to \
             a broker, use `resources simulate`",
        ));
    }
    service::survive_hangup_signal(stop.clone()).map_err(Failure::failed)?;
    let dirs = Directories::new(&args.web)?;
    let settings = dirs.settings();
    args.web.edit.dir = settings.clone();
    // Read the web server's settings before the other parts create their directories. A missing
    // directory is a sign that the path of the users file is mistyped, and another part might
    // otherwise create that directory first.
    let web = args.web.settings()?.personal().with_temporary_settings(dirs.is_temporary());
    let (analyzer, thresholds) = args.analyzer.editable(&settings)?;
    if args.observer.state == Path::new(AUTO) {
        // Store the observer's state in a file whenever history is in one, because the pings of
        // jobs in history are of use only together with that state. Do not store it with simulated
        // hosts, because the observer would remember them, and report them as offline at the next
        // start.
        let history = args.web.history.file()?.filter(|_| args.simulate_hosts.is_none());
        args.observer.state =
            history.map_or_else(|| "memory".into(), |file| file.with_added_extension("observer"));
    }
    let needs_last_sample = is_standalone && args.observer.location()? != Location::Memory;
    let observer =
        if args.no_observer { None } else { Some(args.observer.editable(None, &settings)?) };
    let checker = open_checker(&args, &dirs, Path::new(checks::DEFAULT_DIR))?;
    if args.tracker.checker_dir == Path::new(ANY_CHECKER) {
        args.tracker.checker_dir = checks::DEFAULT_DIR.into();
    }
    // Read the tracker's settings last, as that may log a warning. If another setting is invalid,
    // its error should be the only line of output.
    let mut tracker = args.tracker.settings()?;
    let telemetry = args.telemetry.start(crate::NAME, &config)?;
    let broker = Broker::open(config);
    let bus = &broker.bus;
    // Bind before starting any part, so that a port in use is reported immediately.
    let server = Server::bind(web, bus.clone()).await?;
    if is_standalone && observer.is_none() {
        server.expect_no_observer();
    }
    let dashboard_url = format!("http://{}{}", reachable(server.address()), server.base_path());
    let status_page = server.has_status_page().then(|| match server.status_address() {
        Some(address) => format!("The status page is at http://{}/\n", reachable(address)),
        None => format!("The status page is at {dashboard_url}status/\n"),
    });

    let stop_parts = CancellationToken::new();
    let mut parts = Parts::new();
    parts.spawn(named("web", server.run(stop_parts.clone())));
    parts.spawn(named(
        "analyzer",
        resources_analyzer::run_reloading(
            analyzer,
            thresholds,
            Duration::ZERO,
            bus.clone(),
            stop_parts.clone(),
        ),
    ));
    if let Some(observer) = observer {
        let observing =
            resources_observer::run_reloading(observer, bus.clone(), stop_parts.clone());
        parts.spawn(named("observer", observing));
    }
    if let Some((checker, results)) = checker {
        tracker.collect.checker_dir = Some(results.to_owned());
        parts.spawn(named("checker", checker.run(stop_parts.clone())));
    }
    let (tracker_ended, stop_tracker) = (CancellationToken::new(), stop.child_token());
    let tracking = resources_tracker::run(tracker, bus.clone(), stop_tracker.clone());
    let ends = tracker_ended.clone().drop_guard();
    parts.spawn(named("tracker", tracking.inspect(move |_| drop(ends))));
    if let Some(hosts) = args.simulate_hosts {
        let fleet = SimulatedFleet::new(&plan(hosts), bus.link())?;
        let simulation = fleet::run(fleet, bus.clone(), stop_parts.clone());
        parts.spawn(named("simulation", simulation));
    }
    print(&format!("Open {dashboard_url}\n{}{}", status_page.unwrap_or_default(), dirs.note()))?;

    let early = wait_for_stop(&mut parts, &broker, &stop).await;
    stop_tracker.cancel();
    if needs_last_sample {
        timeout(LAST_SAMPLE * 4, tracker_ended.cancelled()).await.ok();
        sleep(LAST_SAMPLE).await;
    }
    stop_parts.cancel();
    let late = join_all(parts).await;
    broker.close().await;
    telemetry.finish().await;
    early.and(late)
}

/// Waits for `stop`. Fails if a part ends before that, or if the broker rejects the credentials.
async fn wait_for_stop(
    parts: &mut Parts,
    broker: &Broker,
    stop: &CancellationToken,
) -> Result<(), Failure> {
    tokio::select! {
        () = stop.cancelled() => Ok(()),
        Some(ended) = parts.join_next() => match ended {
            _ if stop.is_cancelled() => Ok(()),
            Ok((_, Err(failure))) => Err(failure),
            Ok((name, Ok(()))) => Err(failure!("the {name} stopped unexpectedly")),
            Err(panic) => Err(Failure::failed(panic)),
        },
        failure = broker.refused() => Err(failure),
    }
}

/// Waits for the parts to stop, within the grace period. Returns the last failure among them.
async fn join_all(mut parts: Parts) -> Result<(), Failure> {
    let mut outcome = Ok(());
    service::within(GRACE, "stopping all parts", async {
        while let Some(ended) = parts.join_next().await {
            if let Ok((_, Err(failure))) = ended {
                outcome = Err(failure);
            }
        }
    })
    .await;
    outcome
}

/// Opens the checker, and returns it with the directory in which the tracker finds its results.
///
/// Returns `None` if `--checks` is not given and one of these applies: `--checker-dir` names
/// another checker's directory, the checker service has recent results in the directory
/// `installed`, or there is no temporary directory.
fn open_checker<'a>(
    args: &UpArgs,
    dirs: &'a Directories,
    installed: &Path,
) -> Result<Option<(Checker, &'a Path)>, Failure> {
    // A running checker writes its results every 10 s. The file remains when it stops, so check its
    // age.
    let written = installed.join(checks::FILE).metadata().and_then(|file| file.modified());
    let is_running = written.is_ok_and(|at| at.elapsed().unwrap_or_default().as_secs() < 60);
    let has_other = args.tracker.checker_dir != Path::new(ANY_CHECKER) || is_running;
    if args.checks.is_none() && (has_other || dirs.results().is_err()) {
        return Ok(None);
    }
    let (source, results) = (args.checks.as_ref().map(Source::new), dirs.results()?);
    Ok(Some((Checker::open(source, &dirs.settings(), results)?, results)))
}

/// The same fleet as `resources simulate` creates with its default settings.
const fn plan(hosts: u32) -> FleetPlan<'static> {
    let interval = Duration::from_secs(1);
    FleetPlan {
        hosts,
        interval,
        send_every: SendEvery::SAMPLE,
        is_aligned: false,
        name_prefix: "sim-",
        seed: 1,
        episodes: None,
        lists: ListPlan::DEFAULT,
    }
}

async fn named<T>(
    name: &'static str,
    part: impl Future<Output = Result<T, Failure>>,
) -> (&'static str, Result<T, Failure>) {
    (name, part.await)
}

/// Replaces an unspecified listen address with loopback, so that a local browser can open it.
pub(super) fn reachable(address: SocketAddr) -> SocketAddr {
    match address {
        SocketAddr::V4(v4) if v4.ip().is_unspecified() => {
            (Ipv4Addr::LOCALHOST, address.port()).into()
        }
        SocketAddr::V6(v6) if v6.ip().is_unspecified() => {
            (Ipv6Addr::LOCALHOST, address.port()).into()
        }
        address => address,
    }
}

#[cfg(test)]
mod tests;
