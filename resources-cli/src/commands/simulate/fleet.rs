//! Schedules the samples of a fleet of simulated hosts, and passes them to the tracker's outbox,
//! which publishes them and buffers them until the broker confirms them.

use std::time::Duration;

use resources_core::bus::{Bus, Link, Message};
use resources_core::service::{Failure, now_ms};
use resources_core::telemetry::begin_trace;
use resources_model::contract::{Coverage, HostName, Kind, MeasureMessage, RoutingKey, Topic};
use resources_tracker::{Outbox, OutboxSettings, Sample, SendEvery};
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::episodes::{EpisodeKind, Episodes};
use super::lists::{ListPlan, SimulatedLists};
use super::metrics::{CpuLoad, SimulatedHost};
use crate::ledger::LedgerWriter;

/// How many samples may await confirmation at once.
const WINDOW: usize = 512;

/// How many samples are buffered per host while the bus does not accept them.
const BUFFERED_PER_HOST: usize = 10;

/// Which hosts to simulate.
#[derive(Debug)]
pub(crate) struct FleetPlan<'a> {
    /// The number of hosts, at least 1.
    pub(crate) hosts: u32,
    /// Time between two samples of one host.
    pub(crate) interval: Duration,
    /// Longest time between two messages of one host.
    pub(crate) send_every: SendEvery,
    /// Whether all hosts sample at the same moment, instead of spread evenly over the interval.
    pub(crate) is_aligned: bool,
    /// A host's name is this prefix followed by a number from 0001.
    pub(crate) name_prefix: &'a str,
    /// The same seed gives the same metrics.
    pub(crate) seed: u64,
    /// The period in which hosts have planned episodes of high load or downtime, or `None` for no
    /// episodes.
    pub(crate) episodes: Option<Duration>,
    /// Which hosts report containers, services and other collector data.
    pub(crate) lists: ListPlan,
}

/// Samples the hosts one after another, each once per interval.
#[derive(Debug)]
pub(crate) struct SimulatedFleet {
    hosts: Vec<SimulatedHost>,
    /// Each host's episodes. This is empty if none are planned.
    episodes: Vec<Episodes>,
    lists: SimulatedLists,
    /// Time between two samples of the fleet, in seconds.
    spacing: f64,
    /// How many samples are due at the same moment.
    together: u64,
    start: Instant,
    /// How many due samples have been taken or skipped so far.
    handled: u64,
    /// How many of those were skipped because their host was offline.
    skipped: u64,
    link: watch::Receiver<Link>,
    /// The file in which each sample is listed before it is published, for `resources audit`.
    pub(crate) ledger: Option<LedgerWriter>,
}

impl SimulatedFleet {
    /// Creates a fleet whose first sample is due now. Like trackers, its hosts resend their system
    /// information whenever `link`, the connection to the broker, comes up. Fails if the prefix
    /// does not give valid host names.
    pub(crate) fn new(plan: &FleetPlan<'_>, link: watch::Receiver<Link>) -> Result<Self, Failure> {
        let run = format!("{:016x}", fastrand::u64(..));
        let host = |number| {
            let name = HostName::new(&format!("{}{number:04}", plan.name_prefix))
                .map_err(|error| settings_failure!("--name-prefix: {error}"))?;
            let host = SimulatedHost::new(name, &run, plan.interval, plan.seed, number);
            Ok(host.sending_every(plan.send_every, number))
        };
        let start_ms = now_ms();
        let episodes = plan.episodes.into_iter().flat_map(|time| {
            (1..=plan.hosts).map(move |number| Episodes::new(plan.seed, number, start_ms, time))
        });
        Ok(Self {
            hosts: (1..=plan.hosts).map(host).collect::<Result<_, Failure>>()?,
            episodes: episodes.collect(),
            lists: SimulatedLists::new(plan.lists, plan.seed, plan.interval),
            spacing: plan.interval.as_secs_f64() / f64::from(plan.hosts),
            together: if plan.is_aligned { plan.hosts.into() } else { 1 },
            start: Instant::now(),
            handled: 0,
            skipped: 0,
            link,
            ledger: None,
        })
    }

    /// The planned episodes of each host.
    pub(crate) fn episodes(&self) -> impl Iterator<Item = (&HostName, &Episodes)> {
        self.hosts.iter().map(SimulatedHost::name).zip(&self.episodes)
    }

    pub(crate) const fn len(&self) -> usize {
        self.hosts.len()
    }

    pub(crate) const fn sampled(&self) -> u64 {
        self.handled - self.skipped
    }

    /// When the next sample is due. Sample `n` of the fleet is due `n * spacing` after the start,
    /// however late the earlier ones were. If all hosts sample at the same moment, each round of
    /// samples is due when its first sample is.
    fn next_due(&self) -> Instant {
        #[expect(clippy::cast_precision_loss, reason = "far below 2^53")]
        let handled = (self.handled - self.handled % self.together) as f64;
        self.start + Duration::from_secs_f64(self.spacing * handled)
    }

    /// How many samples should have been taken by now.
    pub(crate) fn due_by_now(&self) -> u64 {
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a count")]
        let due = (self.start.elapsed().as_secs_f64() / self.spacing) as u64;
        (due + 1).next_multiple_of(self.together).saturating_sub(self.skipped)
    }

    /// Publishes each sample when it is due, and returns only with an error. It is cancel-safe.
    pub(crate) async fn publish(&mut self, outbox: &mut Outbox) -> Result<(), Failure> {
        loop {
            tokio::select! {
                biased;
                // Drive the outbox first. With too many hosts a sample is always due, and the
                // outbox would otherwise never run.
                closed = outbox.drive() => return Err(Failure::failed(closed)),
                () = tokio::time::sleep_until(self.next_due()) => {
                    if let Some(sample) = self.sample(outbox.confirm_delay())? {
                        outbox.push(sample);
                    }
                }
            }
        }
    }

    /// Takes the next sample. Returns `None` if its host is offline. `confirm_delay` is the time
    /// from taking a recent sample until the broker confirmed it.
    fn sample(&mut self, confirm_delay: Option<Duration>) -> Result<Option<Sample>, Failure> {
        let up_since_ms = self.link.borrow().up_since_ms();
        let index = usize::try_from(self.handled % self.hosts.len() as u64).unwrap_or_default();
        let host = self.hosts.get_mut(index).ok_or_else(|| failure!("no host"))?;
        self.handled += 1;
        let at_ms = now_ms();
        let load = match self.episodes.get(index).map(|episodes| episodes.at(at_ms)) {
            None => CpuLoad::Normal,
            Some(None) => CpuLoad::Calm,
            Some(Some(EpisodeKind::Busy)) => CpuLoad::Busy,
            Some(Some(EpisodeKind::Offline)) => {
                self.skipped += 1;
                return Ok(None);
            }
        };
        host.adapt(confirm_delay);
        let measure = host.sample(at_ms, up_since_ms, load);
        if let Some(ledger) = &mut self.ledger {
            ledger.write(&measure).map_err(|error| failure!("cannot write the ledger: {error}"))?;
        }
        let topic = Topic::from(RoutingKey::new(measure.host.clone(), Kind::Measure));
        let mut whole = MeasureMessage::new(measure, Coverage::default());
        let number = u32::try_from(index + 1).unwrap_or(u32::MAX);
        whole.lists = self.lists.of(number, whole.measure.sequence.unwrap_or_default());
        host.send_schedule.promise(&mut whole);
        let can_wait = host.send_schedule.can_wait(&whole);
        let message =
            Message::json(topic, &whole, at_ms, begin_trace()).map_err(Failure::failed)?;
        Ok(Some(Sample { message, dropped: 0, can_wait }))
    }
}

/// Samples `fleet` and publishes over `bus` until `stop`. Fails if the bus is closed first.
pub(crate) async fn run(
    mut fleet: SimulatedFleet,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let settings = OutboxSettings {
        window: WINDOW,
        // These hosts lose power together with their hub.
        recent_bytes: 0,
        ..OutboxSettings::new(fleet.len().saturating_mul(BUFFERED_PER_HOST).max(2 * WINDOW))
    };
    let mut outbox = Outbox::open(&bus, settings).map_err(Failure::settings)?;
    tokio::select! {
        biased;
        () = stop.cancelled() => {}
        outcome = fleet.publish(&mut outbox) => return outcome,
    }
    outbox.finish().await;
    Ok(())
}

#[cfg(test)]
mod tests;
