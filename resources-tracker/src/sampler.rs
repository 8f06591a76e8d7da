//! Takes a sample at each tick of the wall clock, and encodes it as a message for the outbox.

mod timer;

use std::cmp::Reverse;
use std::time::{Duration, Instant};

use resources_core::bus::{Link, Message};
use resources_core::service::now_ms;
use resources_core::telemetry::begin_trace;
use resources_model::contract::{
    Coverage, HostName, Kind, Labels, List, MAX_BODY_BYTES, Measure, MeasureMessage, RoutingKey,
    Topic,
};
use tokio::sync::watch;

use self::timer::Timer;
use crate::collect::{HostReader, cut};
use crate::config::Settings;
use crate::lists::{self, Lists};
use crate::sample::Sample;
use crate::send_schedule::SendSchedule;
use crate::{host_name, sources};

/// How often a sample includes the system description and the labels, which rarely change.
const SYSTEM_PERIOD: Duration = Duration::from_secs(60);

/// The maximum sleep before the wall clock is checked again. Timers do not notice when the clock is
/// set or the host is suspended.
const MAX_SLEEP_MS: u64 = 10_000;

/// The first sample waits at least half an interval, capped at this time, so that its rates are
/// meaningful.
const FIRST_WAIT_MS: u64 = 500;

/// The sampling times, which are the multiples of the interval in Unix time.
#[derive(Debug)]
struct Grid {
    interval_ms: u64,
    next_ms: u64,
}

#[derive(Debug, PartialEq, Eq)]
enum Step {
    Sample,
    /// Check the clock again after this many milliseconds.
    Wait(u64),
}

impl Grid {
    /// Creates a grid whose first tick is far enough from `now_ms` to give meaningful rates.
    fn new(interval_ms: u64, now_ms: u64) -> Self {
        let earliest_ms = now_ms.saturating_add((interval_ms / 2).min(FIRST_WAIT_MS));
        Self { interval_ms, next_ms: tick_from(earliest_ms, interval_ms) }
    }

    /// Returns the next step when the clock shows `now_ms`. Skips missed ticks, and a tick less
    /// than half an interval after a late sample, since rates over so short a time mean little.
    fn step(&mut self, now_ms: u64) -> Step {
        if now_ms >= self.next_ms {
            self.next_ms = next_tick(now_ms, self.interval_ms);
            return Step::Sample;
        }
        // The clock was set back, so move the next tick back too. If the clock went back by less
        // than an interval, just wait, so that no tick is sampled twice.
        if self.next_ms - now_ms > 2 * self.interval_ms {
            self.next_ms = next_tick(now_ms, self.interval_ms);
        }
        Step::Wait((self.next_ms - now_ms).min(MAX_SLEEP_MS))
    }
}

/// The tick after a sample taken at `now_ms`: at least half an interval later.
fn next_tick(now_ms: u64, interval_ms: u64) -> u64 {
    tick_from(now_ms.saturating_add((interval_ms / 2).max(1)), interval_ms)
}

/// The first tick at or after `ms`.
fn tick_from(ms: u64, interval_ms: u64) -> u64 {
    ms.div_ceil(interval_ms).saturating_mul(interval_ms)
}

/// Decides which samples include the system description and the labels: one sample per minute, and
/// the first sample after the link (the connection to the broker) came up.
#[derive(Debug, Default)]
pub struct SystemSchedule {
    /// The elapsed time at the last such sample, and since when the link had been up then.
    last: Option<(Duration, Option<u64>)>,
}

impl SystemSchedule {
    /// Whether the sample that is taken `elapsed` after the start includes them. `up_since_ms` is
    /// when the link came up, or `None` while it is down. Call this once for each sample.
    ///
    /// `wait_after` is [`SendSchedule::wait_after`] for the sample, which is `Some` only if the
    /// sample is published immediately anyway. The description is repeated only in such a sample,
    /// so that it causes no extra message with `--send-every`.
    pub fn is_due(
        &mut self,
        elapsed: Duration,
        up_since_ms: Option<u64>,
        wait_after: Option<Duration>,
    ) -> bool {
        let is_due = self.last.is_none_or(|(last, up_before_ms)| {
            let came_up = up_since_ms.is_some() && up_since_ms != up_before_ms;
            came_up || wait_after.is_some_and(|wait| elapsed - last + wait >= SYSTEM_PERIOD)
        });
        if is_due {
            self.last = Some((elapsed, up_since_ms));
        }
        is_due
    }
}

/// The fields that all samples of this run have in common.
#[derive(Debug)]
struct Identity {
    host: HostName,
    topic: Topic,
    run: Box<str>,
    labels: Labels,
}

impl Identity {
    fn new(settings: &Settings) -> Self {
        let host = settings.host.clone();
        let topic = RoutingKey::new(host.clone(), Kind::Measure).into();
        let run = format!("{:016x}", fastrand::u64(..)).into();
        Self { host, topic, run, labels: settings.labels.clone() }
    }

    fn mark(&self, measure: &mut Measure, sequence: u64) {
        measure.run = Some(self.run.clone());
        measure.sequence = Some(sequence);
    }
}

/// Takes samples at the ticks of its grid.
#[derive(Debug)]
pub(crate) struct Sampler {
    host_reader: HostReader,
    lists: Lists,
    identity: Identity,
    grid: Grid,
    timer: Timer,
    sequence: u64,
    link: watch::Receiver<Link>,
    /// When the link came up, as of the last sample that was taken while it was up.
    up_since_ms: Option<u64>,
    started: Instant,
    system_schedule: SystemSchedule,
    send_schedule: SendSchedule,
    /// The CPU usage of the last sample; NaN if it was unknown.
    cpu_percentage: Option<f64>,
    /// The sources that the last reading could not read.
    coverage: Coverage,
    host_name: host_name::Watch,
    problems: Problems,
}

impl Sampler {
    pub(crate) fn new(settings: &Settings, link: watch::Receiver<Link>) -> Self {
        let host_reader = HostReader::new(&settings.collect);
        Self {
            lists: sources::lists(settings, &host_reader, &store(settings)),
            host_reader,
            identity: Identity::new(settings),
            grid: Grid::new(settings.interval_ms, now_ms()),
            timer: Timer::default(),
            sequence: 0,
            link,
            up_since_ms: None,
            started: Instant::now(),
            system_schedule: SystemSchedule::default(),
            send_schedule: send_schedule(settings),
            cpu_percentage: None,
            coverage: Coverage::default(),
            host_name: host_name::Watch::new(&settings.host),
            problems: Problems::default(),
        }
    }

    /// Resolves at the next tick, and starts the readings of lists ahead of it. It is cancel safe.
    pub(crate) async fn tick(&mut self) {
        while let Step::Wait(ms) = self.grid.step(now_ms()) {
            let left = Duration::from_millis(self.grid.next_ms.saturating_sub(now_ms()));
            // The readings of lists start `lists::TIMEOUT` before the tick, so wake up at that
            // time. Once they have started, wake up every second in case a reading is queued behind
            // a slow one. With an interval of up to 1 s, neither case needs an extra wake-up.
            let max_sleep = match left.checked_sub(lists::TIMEOUT) {
                Some(until_readings) if !until_readings.is_zero() => until_readings,
                _ if self.lists.prepare(Instant::now()) && ms > 1_500 => Duration::from_secs(1),
                _ => Duration::MAX,
            };
            self.timer.sleep(Duration::from_millis(ms).min(max_sleep)).await;
        }
    }

    /// See [`SendSchedule::adapt`].
    pub(crate) fn adapt(&mut self, confirm_delay: Option<Duration>) {
        let changed = self.send_schedule.adapt(self.sequence, confirm_delay);
        if let Some((period, delay)) = changed.zip(confirm_delay) {
            tracing::info!("the broker confirms after {delay:?}; now sending every {period:?}");
        }
    }

    /// Takes a sample that reports `dropped` earlier samples; `None` if there is nothing to report.
    pub(crate) fn sample(&mut self, dropped: u64) -> Option<Sample> {
        self.host_name.check(&self.identity.host);
        let Some(mut measure) = self.host_reader.read(&self.identity.host, now_ms()) else {
            tracing::debug!("no new figure of the CPU at this tick; no sample");
            return None;
        };
        self.coverage = self.host_reader.coverage(&measure);
        let up_since_ms = self.link.borrow().up_since_ms();
        let wait_after = self.send_schedule.wait_after(self.sequence);
        if self.system_schedule.is_due(self.started.elapsed(), up_since_ms, wait_after) {
            measure.system = Some(self.host_reader.system().clone());
            measure.labels = self.identity.labels.clone();
        }
        let cpu_percentage = measure.cpu_percentage;
        let lists = self.lists.take(Instant::now());
        // If the link has come up again, send all lists again. Lists are sent only now and then,
        // and the samples with the latest ones are in the backlog or were dropped.
        if up_since_ms.is_some_and(|now| self.up_since_ms.replace(now).is_some_and(|it| it != now))
        {
            self.lists.send_again();
        }
        let sample = self.finish_sample(measure, lists, dropped)?;
        self.cpu_percentage = Some(cpu_percentage);
        Some(sample)
    }

    /// Takes the final sample of this run, which lets the hub distinguish a stopped tracker from an
    /// offline host. Returns `None` if there was no earlier sample.
    pub(crate) fn last_sample(&mut self, dropped: u64) -> Option<Sample> {
        let cpu_percentage = self.cpu_percentage?;
        let (host, timestamp_ms) = (&self.identity.host, now_ms());
        let measure = self.host_reader.read(host, timestamp_ms);
        let mut measure =
            measure.unwrap_or_else(|| Measure::new(host.clone(), timestamp_ms, cpu_percentage));
        // Rates over the short time since the last tick mean little. So repeat the last CPU usage,
        // and omit the other rates.
        measure.cpu_percentage = cpu_percentage;
        measure.cores_percentage.clear();
        measure.cpu_modes_percentage = None;
        measure.block_devices.clear();
        measure.networks.clear();
        measure.stopping = true;
        self.finish_sample(measure, Vec::new(), dropped)
    }

    /// Lets collectors store what the next run needs.
    pub(crate) fn stop(self) {
        self.lists.stop();
    }

    /// Numbers `measure` as the next sample of this run, adds `lists`, and encodes it.
    fn finish_sample(
        &mut self,
        mut measure: Measure,
        lists: Vec<List>,
        dropped: u64,
    ) -> Option<Sample> {
        self.identity.mark(&mut measure, self.sequence);
        measure.dropped = (dropped > 0).then_some(dropped);
        let mut sample = MeasureMessage::new(measure, self.coverage.clone());
        sample.lists = lists;
        self.send_schedule.promise(&mut sample);
        let can_wait = self.send_schedule.can_wait(&sample);
        let message = encode(&self.identity.topic, sample, &mut self.problems)?;
        self.sequence += 1;
        Some(Sample { message, dropped, can_wait })
    }
}

/// Collectors store their state in the spool directory, whose lock keeps other trackers out.
fn store(settings: &Settings) -> lists::Store {
    lists::Store::new(settings.outbox.spool.as_ref().map(|spool| spool.dir.clone()))
}

/// Creates the send schedule. Its phase is random, so that trackers that start together do not
/// publish together.
fn send_schedule(settings: &Settings) -> SendSchedule {
    SendSchedule::new(settings.interval_ms, settings.send_every, fastrand::u32(..))
}

/// The problems with samples that were already logged. A problem recurs with every sample, but is
/// logged only once.
#[derive(Debug, Default)]
struct Problems(Vec<String>);

impl Problems {
    /// The maximum number of different problems that are logged.
    const MAX_LOGGED: usize = 32;

    fn log(&mut self, problem: String) {
        if self.0.len() < Self::MAX_LOGGED && !self.0.contains(&problem) {
            tracing::warn!("{problem}");
            self.0.push(problem);
        }
    }
}

/// Encodes `sample`, leaving out invalid values and whatever exceeds the size limit. Returns `None`
/// if nothing is left.
fn encode(topic: &Topic, mut sample: MeasureMessage, problems: &mut Problems) -> Option<Message> {
    let measure = &mut sample.measure;
    if measure.validate().is_err() {
        for reason in measure.remove_invalid() {
            problems.log(format!("an invalid value is omitted from samples: {reason}"));
        }
        if let Err(error) = measure.validate() {
            tracing::error!(%error, "sample skipped: it breaks the contract");
            return None;
        }
    }
    if !measure.has_usage() {
        problems.log("no sample: neither CPU nor memory nor disks can be read".to_owned());
        return None;
    }
    encode_within_limit(topic, sample, problems)
}

/// Encodes `sample`, and drops its least important parts until the message is small enough.
fn encode_within_limit(
    topic: &Topic,
    mut sample: MeasureMessage,
    problems: &mut Problems,
) -> Option<Message> {
    let to_message = |sample: &MeasureMessage| {
        Message::json(topic.clone(), sample, sample.measure.timestamp_ms, begin_trace())
            .inspect_err(|error| tracing::error!(%error, "sample skipped: encoding failed"))
            .ok()
    };
    loop {
        let message = to_message(&sample)?;
        if fits_with_analysis(&message, &sample.measure) {
            return Some(message);
        }
        if drop_log_lines(&mut sample.lists) {
            problems.log("samples are too large: their log lines are left out".to_owned());
        } else if List::shorten_longest(&mut sample.lists) {
            problems.log("samples are too large: their longest lists are shortened".to_owned());
        } else if !sample.measure.disks.is_empty() {
            problems.log(
                "samples are too large: disks with long names are left out. Select disks with \
                 --disks-include and --disks-exclude"
                    .to_owned(),
            );
            drop_half_of_disks(&mut sample);
        } else {
            problems.log(
                "samples are too large: networks, temperatures, processes and disk I/O are \
                 omitted. Report fewer with --networks-exclude"
                    .to_owned(),
            );
            let measure = &mut sample.measure;
            let sources = &mut sample.coverage.unreadable;
            cut::count_omitted(sources, "block_devices", measure.block_devices.drain(..).count());
            cut::count_omitted(sources, "networks", measure.networks.drain(..).count());
            cut::count_omitted(sources, "temperatures", measure.temperatures.drain(..).count());
            cut::fit(sources);
            measure.processes.clear();
            return to_message(&sample).filter(|message| message.body.len() <= MAX_BODY_BYTES);
        }
    }
}

/// Removes the log lines of all items. Returns whether there were any.
fn drop_log_lines(lists: &mut [List]) -> bool {
    let items = lists.iter_mut().flat_map(|list| &mut list.items);
    items.map(|item| std::mem::take(&mut item.log_lines).lines().len()).sum::<usize>() > 0
}

/// Keeps half of the disks: the full ones, and then those with the shorter names.
fn drop_half_of_disks(sample: &mut MeasureMessage) {
    let (disks, sources) = (&mut sample.measure.disks, &mut sample.coverage.unreadable);
    disks.sort_by_key(|disk| (Reverse(cut::urgency(disk)), disk.mount_point.len()));
    cut::count_omitted(sources, "disks", disks.split_off(disks.len() / 2).len());
    cut::fit(sources);
    disks.sort_by(|a, b| a.mount_point.cmp(&b.mount_point));
}

/// The maximum number of bytes that the analyzer adds for one level, not counting a disk's name.
const LEVEL_BYTES: usize = 256;

/// Whether the analyzer's message for `measure` will also fit within the size limit. That message
/// contains the measure, adds the levels, and names each disk two more times.
fn fits_with_analysis(encoded: &Message, measure: &Measure) -> bool {
    let bytes = encoded.body.len();
    let level_bytes = LEVEL_BYTES * (measure.disks.len() + 3);
    // The disks' names are part of the message, so they cannot be larger than it. If three times
    // the message fits, there is no need to measure the names.
    if 3 * bytes + level_bytes <= MAX_BODY_BYTES {
        return true;
    }
    let names = measure.disks.iter().map(|disk| &disk.mount_point);
    let names_bytes = serde_json::to_vec(&names.collect::<Vec<_>>()).map_or(bytes, |it| it.len());
    bytes + 2 * names_bytes + level_bytes <= MAX_BODY_BYTES
}

/// Returns the first measure that a tracker with these settings would publish, or `None` if neither
/// CPU nor memory nor disks can be read.
///
/// Blocks for one interval but at most a second, or for a few seconds if the CPU counters stand
/// still.
pub fn measure_once(settings: &Settings) -> Option<Measure> {
    message_once(settings).map(|message| message.measure)
}

/// Like [`measure_once`], but also returns the lists and the sources that cannot be read.
pub fn message_once(settings: &Settings) -> Option<MeasureMessage> {
    let wait = Duration::from_millis(settings.interval_ms).min(Duration::from_secs(1));
    let identity = Identity::new(settings);
    let mut host_reader = HostReader::new(&settings.collect);
    let mut lists = sources::lists(settings, &host_reader, &store(settings).read_only());
    lists.prepare(Instant::now());
    let mut measure = loop {
        std::thread::sleep(wait);
        if let Some(measure) = host_reader.read(&identity.host, now_ms()) {
            break measure;
        }
    };
    identity.mark(&mut measure, 0);
    measure.system = Some(host_reader.system().clone());
    measure.labels = identity.labels;
    measure.remove_invalid();
    let coverage = host_reader.coverage(&measure);
    let mut sample = MeasureMessage::new(measure, coverage);
    send_schedule(settings).promise(&mut sample);
    lists.wait();
    sample.lists = lists.take(Instant::now());
    sample.lists.retain(|list| !list.ended);
    sample.measure.has_usage().then_some(sample)
}

#[cfg(test)]
mod tests;
