//! Implements `resources simulate`, which publishes the samples (*measures*) of many simulated
//! hosts. It uses the tracker's outbox, which buffers messages until the broker confirms them.

mod episodes;
pub(crate) mod fleet;
pub(crate) mod lists;
mod metrics;
mod progress;

use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use resources_core::bus::BusArgs;
use resources_core::service::{Failure, file_parser, parse_duration};
use resources_model::text::parse_percentage;
use resources_tracker::{Outbox, OutboxSettings, SendEvery};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

use self::fleet::{FleetPlan, SimulatedFleet};
use self::lists::ListPlan;
use self::progress::Progress;
use crate::broker::{self, Broker};
use crate::ledger::LedgerWriter;
use crate::output::were;

/// Simulate a fleet of hosts.
///
/// Each host sends one measure of 1–2 KB per interval, as a tracker does. With the default
/// thresholds 86 % of the hosts are LOW, 10 % MEDIUM and 4 % HIGH. Their labels are role, zone and
/// stage.
///
/// Sampling continues while the broker is slow or unreachable: measures are buffered and sent
/// later. Progress goes to standard error; `behind` counts measures that are due but not confirmed.
#[derive(Debug, Args)]
pub(crate) struct SimulateArgs {
    /// The number of hosts, 1–1000000.
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    hosts: u32,

    /// The sampling interval of each host, at least 10ms.
    #[arg(long, value_name = "DURATION", default_value = "1s", value_parser = interval)]
    interval: Duration,

    /// Batch each host's uneventful samples, like the tracker's flag of the same name; at most 1m,
    /// or `auto` [default: one message per sample]
    #[arg(long, value_name = "DURATION", value_parser = SendEvery::parse)]
    send_every: Option<SendEvery>,

    /// Sample all hosts at the same moment, as trackers with synchronised clocks do. Like trackers,
    /// they stagger their messages within --send-every [default: spread evenly over the interval]
    #[arg(long)]
    aligned: bool,

    /// Exit after this time [default: run until stopped]
    #[arg(long = "for", value_name = "DURATION", value_parser = parse_duration)]
    duration: Option<Duration>,

    /// The prefix of the host names, which is followed by a number from 0001.
    #[arg(long, value_name = "PREFIX", default_value = "sim-")]
    name_prefix: String,

    /// The random seed; the same seed gives the same values.
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    seed: u64,

    /// For this long, hosts have planned incidents: they are busy, with the CPU at 95 % or more, or
    /// offline. Otherwise they are calm. The same seed gives the same incidents.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    episodes: Option<Duration>,

    /// Write the planned incidents to this new file, one line of JSON each, for comparison with the
    /// alerts.
    #[arg(long, value_name = "FILE", requires = "episodes", value_parser = file_parser())]
    episode_list: Option<PathBuf>,

    /// The percentage of hosts that also send the collector data of a typical host, 0–100. Real
    /// trackers all send it, so use 100 to size a hub.
    #[arg(
        long,
        value_name = "PERCENT",
        default_value_t = ListPlan::DEFAULT.hosts_percentage,
        value_parser = parse_percentage
    )]
    with_lists: f64,

    /// Those hosts also report containers, RAID arrays, ZFS pools, drives, GPUs, a UPS and monthly
    /// traffic.
    #[arg(long)]
    all_lists: bool,

    /// The percentage of their containers, drives and other items that are not `ok`, 0–100. Each
    /// gets a new state every 2 minutes.
    #[arg(
        long,
        value_name = "PERCENT",
        default_value_t = ListPlan::DEFAULT.failing_percentage,
        value_parser = parse_percentage
    )]
    failing_items: f64,

    /// The number of measures that may await the broker's confirmation, 2–65535.
    #[arg(
        long,
        value_name = "COUNT",
        default_value_t = 512,
        value_parser = clap::value_parser!(u16).range(2..)
    )]
    window: u16,

    /// The number of unconfirmed measures to buffer for all hosts together, at about 1.2 KB each;
    /// beyond it the oldest are dropped.
    #[arg(
        long,
        value_name = "COUNT",
        default_value_t = 250_000,
        value_parser = clap::value_parser!(u32).range(1..=100_000_000)
    )]
    buffer: u32,

    /// Buffered measures that each host sends per second after an outage, in addition to new ones.
    #[arg(long, value_name = "PER_SECOND", default_value_t = OutboxSettings::REPLAY_RATE)]
    replay_rate: NonZeroU32,

    /// Append every sample to this file when it is taken, one line of JSON each, for
    /// `resources audit`.
    #[arg(long, value_name = "FILE", value_parser = file_parser())]
    ledger: Option<PathBuf>,

    /// How long to wait for outstanding confirmations before exiting.
    #[arg(long, value_name = "DURATION", default_value = "8s", value_parser = parse_duration)]
    drain: Duration,

    #[command(flatten)]
    bus: BusArgs,
}

fn interval(text: &str) -> Result<Duration, String> {
    let interval = parse_duration(text)?;
    if interval >= Duration::from_millis(10) {
        Ok(interval)
    } else {
        Err("an interval is at least 10ms; simulate more hosts instead".to_owned())
    }
}

pub(crate) async fn run(args: SimulateArgs, stop: CancellationToken) -> Result<(), Failure> {
    let broker = Broker::open(broker::config(&args.bus)?);
    let plan = FleetPlan {
        hosts: args.hosts,
        interval: args.interval,
        send_every: args.send_every.unwrap_or(SendEvery::SAMPLE),
        is_aligned: args.aligned,
        name_prefix: &args.name_prefix,
        seed: args.seed,
        episodes: args.episodes,
        lists: ListPlan {
            hosts_percentage: args.with_lists,
            has_all_kinds: args.all_lists,
            failing_percentage: args.failing_items,
        },
    };
    let mut fleet = SimulatedFleet::new(&plan, broker.bus.link())?;
    if let Some(path) = &args.episode_list {
        episodes::write(path, fleet.episodes())
            .map_err(|error| settings_failure!("--episode-list {}: {error}", path.display()))?;
    }
    if let Some(path) = &args.ledger {
        fleet.ledger = Some(
            LedgerWriter::append(path)
                .map_err(|error| settings_failure!("--ledger {}: {error}", path.display()))?,
        );
    }
    let mut progress = Progress::new(fleet.len());
    let mut outbox =
        Outbox::open(&broker.bus, outbox_settings(&args)).map_err(Failure::settings)?;
    let outcome = tokio::select! {
        outcome = publish(&args, &mut fleet, &mut outbox, &mut progress, stop) => outcome,
        failure = broker.refused() => Err(failure),
    };
    let counts = if outcome.is_ok() { outbox.finish().await } else { outbox.counts() };
    progress.finish(fleet.sampled(), counts);
    let problem = broker.problem();
    broker.close().await;
    outcome?;
    match (counts.buffered + counts.dropped, problem) {
        (0, _) => Ok(()),
        (count, None) => Err(failure!("{} not confirmed", were(count, "measure"))),
        (count, Some(reason)) => Err(failure!(
            "{} not confirmed; the broker at {}: {reason}",
            were(count, "measure"),
            broker.url
        )),
    }
}

/// A tracker's outbox settings, scaled to the number of hosts.
fn outbox_settings(args: &SimulateArgs) -> OutboxSettings {
    let capacity = usize::try_from(args.buffer).unwrap_or(usize::MAX);
    let replay_rate = args.replay_rate.get().saturating_mul(args.hosts);
    let single_tracker =
        OutboxSettings { replay_rate: args.replay_rate, ..OutboxSettings::new(capacity) };
    OutboxSettings {
        replay_rate: NonZeroU32::new(replay_rate).unwrap_or(args.replay_rate),
        window: usize::from(args.window),
        recent_bytes: OutboxSettings::RECENT_BYTES.saturating_mul(args.hosts as usize),
        is_for_fleet: true,
        ..single_tracker.sending_every(args.send_every.unwrap_or(SendEvery::SAMPLE).max_period())
    }
}

/// Publishes until the duration has passed or `stop` is signalled, and then waits for the
/// outstanding confirmations.
async fn publish(
    args: &SimulateArgs,
    fleet: &mut SimulatedFleet,
    outbox: &mut Outbox,
    progress: &mut Progress,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let end = Instant::now() + args.duration.unwrap_or_default();
    let mut tick = progress.ticks();
    loop {
        tokio::select! {
            biased;
            () = stop.cancelled() => break,
            () = sleep_until(end), if args.duration.is_some() => break,
            _ = tick.tick() => progress.show(fleet.sampled(), fleet.due_by_now(), outbox),
            outcome = fleet.publish(outbox) => return outcome,
        }
    }
    let end = Instant::now() + args.drain;
    loop {
        tokio::select! {
            drained = outbox.drained() => return drained.map_err(Failure::failed),
            _ = tick.tick() => progress.show(fleet.sampled(), 0, outbox),
            () = sleep_until(end) => return Ok(()),
        }
    }
}
