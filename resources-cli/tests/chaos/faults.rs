//! Causes faults in an order that the seed determines. Three sequences run concurrently: for the
//! broker, for the observer, and for the other programs and connections.
//!
//! Together they stop the flow of samples most of the time, so that no single host can be reported
//! offline. A long run therefore has calm periods, in which all three pause.

use std::time::Duration;

use fastrand::Rng;
use resources_core::service::now_ms;
use tokio::time::Instant;

use super::broker::Broker;
use super::pass;
use super::processes::Program;
use super::settings::Settings;
use super::stage::{Line, Stage};
use resources_core::test_support::{Mode, Proxy};

/// The longest fault. It lasts long enough for both sides to consider a silent connection dead.
const MAX_FAULT_DURATION: Duration = Duration::from_secs(30);

#[derive(Debug, Clone, Copy)]
enum AtBroker {
    Kill,
    CloseConnections,
    MemoryAlarm,
    FullStore,
    Stop,
    Freeze,
}

#[derive(Debug, Clone, Copy)]
enum Elsewhere {
    KillAnalyzer(usize),
    KillWeb,
    Disturb(Line, Mode),
}

#[derive(Debug, Clone, Copy)]
enum AtObserver {
    /// The program is killed, and restarted immediately.
    Kill,
    /// The program is killed, and restarted later.
    KillForLong,
    Disturb(Mode),
}

const AT_RABBITMQ: [AtBroker; 3] =
    [AtBroker::Kill, AtBroker::CloseConnections, AtBroker::MemoryAlarm];

/// NATS has no alarm that blocks publishers. Instead, it refuses messages when its store is full.
const AT_NATS: [AtBroker; 5] = [
    AtBroker::Kill,
    AtBroker::CloseConnections,
    AtBroker::FullStore,
    AtBroker::Stop,
    AtBroker::Freeze,
];

const ELSEWHERE: [Elsewhere; 12] = [
    Elsewhere::KillAnalyzer(0),
    Elsewhere::KillAnalyzer(1),
    Elsewhere::KillWeb,
    Elsewhere::Disturb(Line::Trackers, Mode::Cut),
    Elsewhere::Disturb(Line::Trackers, Mode::Stall),
    Elsewhere::Disturb(Line::Trackers, Mode::Slow),
    Elsewhere::Disturb(Line::Analyzers, Mode::Cut),
    Elsewhere::Disturb(Line::Analyzers, Mode::Stall),
    Elsewhere::Disturb(Line::Analyzers, Mode::Slow),
    Elsewhere::Disturb(Line::Web, Mode::Cut),
    Elsewhere::Disturb(Line::Web, Mode::Stall),
    Elsewhere::Disturb(Line::Web, Mode::Slow),
];

const AT_OBSERVER: [AtObserver; 8] = [
    AtObserver::Kill,
    AtObserver::Kill,
    AtObserver::Kill,
    AtObserver::Kill,
    AtObserver::KillForLong,
    AtObserver::Disturb(Mode::Cut),
    AtObserver::Disturb(Mode::Stall),
    AtObserver::Disturb(Mode::Slow),
];

/// The time of a fault, in milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Span {
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
    /// Whether a slow connection let through the samples of only some hosts.
    pub(crate) starves: bool,
}

impl Span {
    pub(crate) fn since(from_ms: u64) -> Self {
        Self { from_ms, until_ms: now_ms(), starves: false }
    }

    /// Whether it overlaps the time from `from_ms` to `until_ms`.
    pub(crate) const fn touches(&self, from_ms: u64, until_ms: u64) -> bool {
        self.from_ms <= until_ms && from_ms <= self.until_ms
    }
}

#[derive(Debug)]
pub(crate) struct Faults {
    duration: Duration,
    /// Longest fault of this run.
    longest: Duration,
    /// The number of calm periods between rounds.
    calms: u32,
    /// The faults of each sequence that come before any is repeated.
    bags: (Vec<AtBroker>, Vec<Elsewhere>, Vec<AtObserver>),
    rng: Rng,
}

impl Faults {
    pub(crate) fn new(settings: &Settings) -> Self {
        let longest = (settings.duration / 15).clamp(Duration::from_secs(1), MAX_FAULT_DURATION);
        let rng = Rng::with_seed(settings.seed);
        Self {
            duration: settings.duration,
            longest,
            calms: settings.calms(),
            bags: Default::default(),
            rng,
        }
    }

    /// Causes faults until the time is over, with calm periods between rounds. All faults have ended
    /// when this returns.
    pub(crate) async fn run(mut self, stage: &mut Stage) {
        for _ in 0..self.calms {
            self.run_round(stage).await;
            stage.be_calm().await;
        }
        self.run_round(stage).await;
    }

    async fn run_round(&mut self, stage: &mut Stage) {
        let (longest, end) = (self.longest, Instant::now() + self.duration / (self.calms + 1));
        let mut sequence = |longest_pause: Duration| FaultSequence {
            rng: self.rng.fork(),
            end,
            longest,
            longest_pause,
            spans: Vec::new(),
        };
        let Stage { broker, programs, lines, faults, .. } = stage;
        let (observer, others) = programs.split_last_mut().expect("there are some");
        let (one, two, three) = tokio::join!(
            sequence(longest / 2).at_broker(broker, &mut self.bags.0),
            sequence(longest / 2).elsewhere(others, lines, &mut self.bags.1),
            // Longer pauses, in which the observer can detect offline hosts.
            sequence(longest * 3 / 2).at_observer(observer, lines, &mut self.bags.2),
        );
        faults.extend([one, two, three].concat());
    }
}

struct FaultSequence {
    rng: Rng,
    /// The end of this round.
    end: Instant,
    longest: Duration,
    /// Longest time between two faults.
    longest_pause: Duration,
    /// Faults that may keep analyses from the observer.
    spans: Vec<Span>,
}

impl FaultSequence {
    async fn at_broker(mut self, broker: &mut Broker, bag: &mut Vec<AtBroker>) -> Vec<Span> {
        let all = match broker {
            Broker::RabbitMq(_) => &AT_RABBITMQ[..],
            Broker::Nats(_) => &AT_NATS[..],
        };
        while let Some((fault, time)) = self.next(bag, all).await {
            let from_ms = now_ms();
            match fault {
                AtBroker::Kill => {
                    say(&format_args!("broker: killed for {time:.1?}"));
                    broker.be_down_for(time).await;
                }
                AtBroker::CloseConnections => {
                    say(&"broker: closes every connection");
                    broker.close_connections().await;
                }
                AtBroker::MemoryAlarm => {
                    say(&format_args!("broker: memory alarm for {time:.1?}"));
                    broker.rabbitmq().raise_memory_alarm(time).await;
                }
                AtBroker::FullStore => {
                    say(&format_args!("broker: store full for {time:.1?}"));
                    broker.nats().be_full_for(time).await;
                }
                AtBroker::Stop => {
                    say(&format_args!("broker: stopped for {time:.1?}"));
                    broker.nats().be_stopped_for(time).await;
                }
                AtBroker::Freeze => {
                    say(&format_args!("broker: frozen for {time:.1?}"));
                    broker.nats().be_frozen_for(time).await;
                }
            }
            self.spans.push(Span::since(from_ms));
        }
        self.spans
    }

    async fn at_observer(
        mut self,
        observer: &mut Program,
        lines: &[(Line, Proxy)],
        bag: &mut Vec<AtObserver>,
    ) -> Vec<Span> {
        while let Some((fault, time)) = self.next(bag, &AT_OBSERVER).await {
            say(&format_args!("observer: {fault:?} for {time:.1?}"));
            let from_ms = now_ms();
            match fault {
                AtObserver::Kill => kill_for(observer, Duration::ZERO).await,
                AtObserver::KillForLong => kill_for(observer, time).await,
                AtObserver::Disturb(mode) => disturb(lines, Line::Observer, mode, time).await,
            }
            self.spans.push(Span::since(from_ms));
        }
        self.spans
    }

    async fn elsewhere(
        mut self,
        programs: &mut [Program],
        lines: &[(Line, Proxy)],
        bag: &mut Vec<Elsewhere>,
    ) -> Vec<Span> {
        while let Some((fault, time)) = self.next(bag, &ELSEWHERE).await {
            say(&format_args!("elsewhere: {fault:?} for {time:.1?}"));
            let from_ms = now_ms();
            match fault {
                Elsewhere::KillAnalyzer(number) => {
                    kill_for(named(programs, &format!("analyzer-{number}")), time).await;
                }
                Elsewhere::KillWeb => kill_for(named(programs, "web"), time).await,
                Elsewhere::Disturb(line, mode) => disturb(lines, line, mode, time).await,
            }
            if !matches!(fault, Elsewhere::KillWeb | Elsewhere::Disturb(Line::Web, _)) {
                let starves = matches!(fault, Elsewhere::Disturb(Line::Trackers, Mode::Slow));
                self.spans.push(Span { starves, ..Span::since(from_ms) });
            }
        }
        self.spans
    }

    /// Pauses, and returns the next fault with its duration, or `None` when the time is over. Each
    /// fault in `all` occurs once in random order before any is repeated.
    async fn next<T: Copy>(&mut self, bag: &mut Vec<T>, all: &[T]) -> Option<(T, Duration)> {
        let pause = self.longest_pause.mul_f64(self.rng.f64());
        let time = self.longest.mul_f64(0.1 + 0.9 * self.rng.f64());
        if bag.is_empty() {
            bag.extend(all);
            self.rng.shuffle(bag);
        }
        pass(pause).await;
        if Instant::now() >= self.end {
            return None;
        }
        bag.pop().map(|fault| (fault, time))
    }
}

fn named<'a>(programs: &'a mut [Program], name: &str) -> &'a mut Program {
    let found = programs.iter_mut().find(|program| program.name == name);
    found.expect("it is one of the programs")
}

async fn kill_for(program: &mut Program, time: Duration) {
    program.kill().await;
    pass(time).await;
    program.restart();
}

async fn disturb(lines: &[(Line, Proxy)], line: Line, mode: Mode, time: Duration) {
    let found = lines.iter().find(|(of, _)| *of == line);
    let (_, proxy) = found.expect("every line has a proxy");
    proxy.set(mode);
    pass(time).await;
    proxy.set(Mode::Pass);
}

#[expect(clippy::print_stdout, reason = "shown when a test fails, and by `make chaos`")]
pub(crate) fn say(text: &dyn std::fmt::Display) {
    println!("{text}");
}
