//! Simulates the tracker of one host, and on the hub also the checker. Its samples already have
//! their levels, so they can enter the stream of analyses without a real analyzer.

use std::collections::VecDeque;
use std::fmt::Write as _;

use resources_core::bus::Message;
use resources_model::contract::TraceParent;

use crate::story::{DAY, Host, Setup};
use crate::world::{EPOCH_MS, STARTING, State};

/// How many samples a tracker buffers while it cannot send. More would change nothing, as the
/// observer ignores a backlog of any length.
const BUFFERED: usize = 6;

/// How many confirmed samples it sends again after a broken link: 90 s at the shortest interval.
const RECENT: usize = 9;

#[derive(Debug)]
pub(crate) struct Tracker {
    host: Host,
    run: u32,
    sequence: u64,
    /// The last result of each check.
    checks: Vec<CheckResult>,
    unsent: VecDeque<Message>,
    recent: VecDeque<Message>,
    /// Whether its link has broken since it last sent.
    pub(crate) has_lost_link: bool,
}

#[derive(Debug, Clone, Copy, Default)]
struct CheckResult {
    fails: bool,
    since_ms: u64,
    read_ms: u64,
}

/// The time of a sample, and what the sample announces about the next one.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Sampling {
    pub(crate) time: u64,
    /// The time until the next sample.
    pub(crate) interval: u64,
    /// Whether the tracker stops after this sample.
    pub(crate) is_last: bool,
}

impl Tracker {
    pub(crate) fn new(host: Host, setup: &Setup) -> Self {
        let checks = vec![CheckResult::default(); if host == Host::Hub { setup.checks } else { 0 }];
        let (unsent, recent) = Default::default();
        Self { host, run: 0, sequence: 0, checks, unsent, recent, has_lost_link: false }
    }

    pub(crate) fn restart(&mut self) {
        (self.run, self.sequence) = (self.run + 1, 0);
        self.unsent.clear();
        self.recent.clear();
    }

    /// Like [`restart`](Self::restart), but the checker starts again too.
    pub(crate) fn boot(&mut self) {
        self.restart();
        self.checks.fill(CheckResult::default());
    }

    pub(crate) fn sample(&mut self, sampling: Sampling, state: &State, setup: &Setup) {
        let Sampling { time, interval, is_last } = sampling;
        let (host_state, name) = (state.host(self.host), state.name(self.host));
        let clock_ms =
            if self.host == Host::Hub { state.hub_ms(time) } else { EPOCH_MS + time * 1_000 };
        // Another sample may be taken in the same second, so the last one is a millisecond later.
        let timestamp_ms = clock_ms + u64::from(is_last);
        let (run, sequence, interval_ms) = (self.run, self.sequence, interval * 1_000);
        let uptime = host_state.booted.map_or(time + 30 * DAY, |booted| time - booted + 10);
        let (cpu, disk) =
            (if host_state.has_full_cpu { 97 } else { 5 }, host_state.disk_percentage.max(40));
        let level = |percentage| if percentage >= 90 { "HIGH" } else { "LOW" };
        let (cpu_level, disk_level, worst) = (level(cpu), level(disk), level(cpu.max(disk)));
        let mut body = format!(
            r#"{{"host":"{name}","run":"r{run}","sequence":{sequence},"timestamp_ms":{timestamp_ms},"interval_ms":{interval_ms},"uptime_seconds":{uptime},"stopping":{is_last},"cpu_percentage":{cpu},"cpu_result":"{cpu_level}","level":"{worst}","resources":[{{"name":"cpu","percentage":{cpu},"level":"{cpu_level}"}},{{"name":"disk:/","percentage":{disk},"level":"{disk_level}"}}]"#
        );
        let list = match self.host {
            Host::Hub => Some(("check", self.check_items(sampling, clock_ms, state))),
            Host::Nas if !host_state.lacks_containers => {
                Some(("container", container_items(time, state, setup)))
            }
            _ => None,
        };
        if let Some((kind, items)) = list {
            let items = items.join(",");
            let paused = match (self.host, state.settings.is_check_paused) {
                (Host::Hub, true) => r#","paused":["site0"]"#,
                (Host::Hub, false) => r#","paused":[]"#,
                _ => "",
            };
            write!(
                body,
                r#","lists":[{{"kind":"{kind}","every_ms":{interval_ms},"items":[{items}]{paused}}}]"#
            )
            .expect("a string takes it");
        }
        body.push('}');
        let topic = format!("{name}.analysis").parse().expect("a routing key");
        let message =
            Message { topic, body: body.into(), timestamp_ms, trace: TraceParent::begin() };
        self.unsent.push_front(message);
        self.unsent.truncate(BUFFERED);
        self.sequence += 1;
    }

    /// Each check runs every 30 s, or with each sample where those are rarer.
    fn check_items(&mut self, sampling: Sampling, now_ms: u64, state: &State) -> Vec<String> {
        let item = |(number, result): (usize, &mut CheckResult)| {
            if sampling.interval > 10
                || (self.sequence + number as u64).is_multiple_of(3)
                || result.read_ms == 0
            {
                let is_served =
                    state.host(Host::Nas).is_online() || state.host(Host::Nas).is_removed;
                let lacks_server =
                    number > 0 && (!is_served || is_starting(number, sampling.time, state));
                let fails = state.check_fails.get(number) == Some(&true) || lacks_server;
                let is_same = fails == result.fails && result.read_ms > 0;
                let since_ms = if is_same { result.since_ms } else { now_ms };
                *result = CheckResult { fails, since_ms, read_ms: now_ms };
            }
            let CheckResult { fails, since_ms, read_ms } = *result;
            // The text keeps changing, so that the alert has updates that wait to be stored.
            let status = 500 + read_ms / 30_000 % 5;
            let is_moved = number == 0 && state.settings.is_check_moved;
            let facts = format!(r#"{{"group":"{}"}}"#, if is_moved { "Tests" } else { "Sites" });
            let state = match fails {
                true => &format!(r#""failed","text":"status {status}""#),
                false => r#""ok""#,
            };
            format!(
                r#"{{"name":"site{number}","state":{state},"since_ms":{since_ms},"read_ms":{read_ms},"facts":{facts}}}"#
            )
        };
        let expires_ms = now_ms + DAY * if state.is_domain_due { 14_500 } else { 365_000 };
        let domain = format!(
            r#"{{"name":"example.com","state":"ok","read_ms":{now_ms},"facts":{{"domain_days":"21","expires_ms":"{expires_ms}"}}}}"#
        );
        let paused = usize::from(state.settings.is_check_paused);
        self.checks[..paused].fill(CheckResult::default());
        self.checks.iter_mut().enumerate().skip(paused).map(item).chain([domain]).collect()
    }

    /// Takes the unsent samples: the newest first, and then the backlog from its oldest sample on.
    /// After a broken link, the recent samples follow, in groups from the newest to the oldest.
    pub(crate) fn send(&mut self) -> Vec<Message> {
        let Some(newest) = self.unsent.pop_front() else { return Vec::new() };
        let sent: Vec<_> = std::iter::once(newest).chain(self.unsent.drain(..).rev()).collect();
        let resent = std::mem::take(&mut self.has_lost_link)
            .then(|| self.recent.make_contiguous().rchunks(3).collect::<Vec<_>>().concat());
        self.recent.extend(sent.iter().cloned());
        self.recent.drain(..self.recent.len().saturating_sub(RECENT));
        sent.into_iter().chain(resent.into_iter().flatten()).collect()
    }
}

/// Whether the container `number` has yet to start after a boot.
fn is_starting(number: usize, time: u64, state: &State) -> bool {
    let takes = STARTING - 10 - number as u64 * 17 % (STARTING - 20);
    state.host(Host::Nas).booted.is_some_and(|booted| time < booted + takes)
}

fn container_items(time: u64, state: &State, setup: &Setup) -> Vec<String> {
    let item = |number| {
        let fails =
            state.container_fails.get(number) == Some(&true) || is_starting(number, time, state);
        format!(r#"{{"name":"app{number}","state":"{}"}}"#, if fails { "failed" } else { "ok" })
    };
    (0..setup.containers).map(item).collect()
}
