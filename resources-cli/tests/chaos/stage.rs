//! Runs a whole installation: the broker, the programs, and the proxies between them.

use std::fs::File;
use std::io::Write as _;
use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_core::bus::{Pattern, Source};
use resources_core::service::now_ms;
use resources_core::test_support::{Proxy, free_port, in_time, open_bus};
use resources_tracker::SendEvery;
use serde_json::json;

use super::aftermath;
use super::alerts::{self, Verdict};
use super::broker::Broker;
use super::faults::{Span, say};
use super::hook::Hook;
use super::ledger::{Stream, audit, sampled};
use super::pass;
use super::processes::Program;
use super::settings::{LONG_RUN, Settings};
use super::stalls::Stalls;

/// A queue of measures is stuck when it does not get shorter for this long.
const STUCK: Duration = Duration::from_secs(90);

/// The interval for polling the measures queue.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The name of the file that lists the planned episodes, in the run's directory.
const EPISODES: &str = "episodes";

/// Programs that reach the broker through the same proxy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Line {
    Trackers,
    Analyzers,
    Web,
    Observer,
}

/// An installation on the loopback, for one run.
#[derive(Debug)]
pub(crate) struct Stage {
    pub(crate) broker: Broker,
    /// Empty with a cluster.
    pub(crate) lines: Vec<(Line, Proxy)>,
    /// The last one is the observer.
    pub(crate) programs: Vec<Program>,
    /// Faults that may keep analyses from the observer.
    pub(crate) faults: Vec<Span>,
    /// The times in which there was neither a fault nor a backlog.
    calms: Vec<Span>,
    stalls: Stalls,
    /// The list of planned episodes, if there are any.
    episodes: Option<PathBuf>,
    /// When the last planned episode is over.
    episodes_end: Option<Instant>,
    send_every: Duration,
    /// Receives every alert.
    hook: Hook,
    /// Address of the web server.
    pub(crate) dashboard: String,
    dir: PathBuf,
}

impl Stage {
    /// Starts everything and waits until analyses of every tracker and of the simulation arrive.
    pub(crate) async fn start(settings: &Settings) -> Self {
        say(&format_args!("{settings:?}"));
        let dir = tempfile::Builder::new()
            .prefix("chaos-")
            .tempdir_in(env!("CARGO_TARGET_TMPDIR"))
            .expect("a folder")
            .keep();
        let broker = Broker::start(settings.broker, settings.nodes).await;
        let mut lines = Vec::new();
        if settings.nodes == 1 {
            for line in [Line::Trackers, Line::Analyzers, Line::Web, Line::Observer] {
                lines.push((line, Proxy::start(broker.port()).await));
            }
        }
        let url = |wanted: Line| {
            let found = lines.iter().find(|(line, _)| *line == wanted);
            found.map_or_else(|| broker.url(), |(_, proxy)| broker.url_behind(proxy))
        };
        let listen = format!("127.0.0.1:{}", free_port());
        let hook = Hook::listen().await;
        // Start the observer first, because without state it evaluates only the analyses from its
        // start on.
        let observer = observer(&dir, &url(Line::Observer), &hook.url);
        observer.must_log("is up", "analyses link").await;
        let mut programs = programs(settings, &dir, url, &listen);
        programs.push(observer);
        let dashboard = format!("http://{listen}/");
        let episodes = settings.episodes.map(|_| dir.join(EPISODES));
        let episodes_end = settings.episodes.map(|time| Instant::now() + time);
        let faults = Vec::new();
        let stalls = Stalls::watch();
        let mut stage = Self {
            broker,
            lines,
            programs,
            faults,
            calms: Vec::new(),
            stalls,
            episodes,
            episodes_end,
            send_every: settings.send_every.max_period(),
            hook,
            dashboard,
            dir,
        };
        stage.receive_analyses_of_all().await;
        stage.broker.settle().await;
        // A slow test host may spend a whole short run restarting the broker twice. Late samples
        // raise no alert, so the faults wait for the first alert.
        if settings.episodes.is_some_and(|time| time < LONG_RUN) {
            alerts::first_busy(&stage.broker.url()).await;
        }
        stage.record_resident();
        stage
    }

    /// Kills the broker and restarts it after `time`.
    pub(crate) async fn stop_broker_for(&mut self, time: Duration) {
        let from_ms = now_ms();
        self.broker.be_down_for(time).await;
        self.faults.push(Span::since(from_ms));
    }

    /// Stops everything in order. Panics unless every sample arrived and counts once, and the
    /// alerts match what happened.
    pub(crate) async fn finish(mut self) -> Verdict {
        match self.episodes_end {
            Some(end) => self.end_episodes(end).await,
            None => self.receive_analyses_of_all().await,
        }
        let ended_ms = now_ms();
        self.record_resident();
        let resident: Vec<_> = self.programs.iter().map(Program::resident).collect();
        for name in ["simulate", "tracker-0", "tracker-1"] {
            self.program(name).end().await;
        }
        self.drain().await;
        let ledger = self.ledger();
        let sampled = sampled(&ledger);
        let rejected = self.broker.messages("rejected").await;
        assert_eq!(rejected, 0, "messages were rejected");
        let stream = Stream::read(&self.broker.url()).await;
        stream.must_hold(&sampled);
        let mut ledgers = vec![ledger];
        for host in ["tracker-0", "tracker-1"] {
            stream.must_be_gapless(host);
            let path = self.dir.join(format!("{host}.ledger"));
            stream.write_ledger(host, &path);
            ledgers.push(path);
        }
        let alerts = alerts::read(&self.broker.url()).await;
        self.faults.extend(self.stalls.so_far());
        let episodes = self.episodes.as_deref();
        let (faults, period) = (&self.faults, self.send_every);
        let verdict = alerts::verify(
            &alerts,
            &stream.levels,
            episodes,
            faults,
            &self.calms,
            period,
            ended_ms,
        );
        alerts::must_reach(&self.hook, &alerts).await;
        audit(&self.dashboard, &ledgers, "5m").await;
        for name in ["analyzer-0", "analyzer-1", "web", "observer"] {
            self.program(name).end().await;
        }
        let count: usize = sampled.values().map(std::collections::BTreeSet::len).sum();
        say(&format_args!(
            "{count} simulated samples, all in the stream and in history; of the {} samples in \
             the {} analyses of the stream {} came twice; the broker was killed {} times",
            stream.read,
            stream.messages,
            stream.repeated,
            self.broker.kills()
        ));
        for line in resident {
            say(&line);
        }
        std::fs::remove_dir_all(&self.dir).expect("its own folder");
        verdict
    }

    /// Waits until the hub has caught up, and then takes each tracker offline for just so long that
    /// its alert is due.
    pub(crate) async fn be_calm(&mut self) {
        let url = self.broker.url();
        let backlog = aftermath::backlog(&url, self.send_every).await;
        alerts::read(&url).await;
        let began_ms = now_ms();
        self.faults.push(Span { until_ms: began_ms, ..backlog });
        say(&format_args!("calm, after a backlog of {} ms", began_ms - backlog.from_ms));
        for host in ["tracker-1", "tracker-0"] {
            let from_ms = now_ms();
            self.program(host).signal("STOP").await;
            let due_ms = alerts::offline_due_ms(now_ms(), began_ms, self.send_every);
            pass(Duration::from_millis(due_ms.saturating_sub(now_ms()))).await;
            let line =
                json!({"host": host, "kind": "away", "from_ms": from_ms, "until_ms": now_ms()});
            self.program(host).signal("CONT").await;
            let list = File::options().append(true).open(self.dir.join(EPISODES));
            writeln!(list.expect("a list"), "{line}").expect("room on the disk");
        }
        self.receive_analyses_of_all().await;
        self.calms.push(Span::since(began_ms));
    }

    /// Adds a last calm period, and waits until all episodes and their alerts are over.
    async fn end_episodes(&mut self, end: Instant) {
        let url = self.broker.url();
        self.be_calm().await;
        pass(end.saturating_duration_since(Instant::now())).await;
        self.receive_analyses_of_all().await;
        alerts::all_cleared(&url).await;
    }

    fn ledger(&self) -> PathBuf {
        self.dir.join("ledger")
    }

    pub(crate) fn program(&mut self, name: &str) -> &mut Program {
        let found = self.programs.iter_mut().find(|program| program.name == name);
        found.expect("it is one of the programs")
    }

    /// Waits until new analyses of the simulation and of each tracker arrive.
    async fn receive_analyses_of_all(&mut self) {
        let bus = open_bus(&self.broker.url(), "resources");
        for host in ["tracker-0", "tracker-1", "sim-0001"] {
            let pattern = Pattern::new(&format!("{host}.analysis")).expect("a pattern");
            let mut analyses = bus.subscribe(Source::Patterns(vec![pattern]), NonZeroU16::MIN);
            let waited = format!("analyses of {host} arrive; see {}", self.dir.display());
            in_time(&waited, analyses.next()).await.expect("the bus is open");
        }
        bus.close().await;
    }

    /// Waits until the analyzers have acknowledged every measure.
    async fn drain(&mut self) {
        let mut left = u64::MAX;
        let mut progress = Instant::now();
        loop {
            let now_left = self.broker.messages("measures").await;
            if now_left == 0 {
                return;
            }
            if now_left < left {
                (left, progress) = (now_left, Instant::now());
            }
            assert!(progress.elapsed() < STUCK, "{left} measures stay in the queue");
            pass(POLL_INTERVAL).await;
        }
    }

    fn record_resident(&mut self) {
        self.programs.iter_mut().for_each(Program::record_resident);
    }
}

fn programs(
    settings: &Settings,
    dir: &Path,
    url: impl Fn(Line) -> String,
    listen: &str,
) -> Vec<Program> {
    let file = |name: &str| path_in(dir, name);
    let (trackers, analyzers, web) = (url(Line::Trackers), url(Line::Analyzers), url(Line::Web));
    let mut programs = Vec::new();
    let mut start = |name: &str, program: &str, url: &str, arguments: &[&str]| {
        let arguments = [arguments, &["--broker-url", url]].concat();
        programs.push(Program::start(dir, name, program, &arguments));
    };
    for name in ["analyzer-0", "analyzer-1"] {
        start(name, "resources-analyzer", &analyzers, &[]);
    }
    let history = file("history.sqlite");
    start("web", "resources-web", &web, &["--listen", listen, "--history", &history]);
    let send_every = match settings.send_every {
        SendEvery::Fixed(period) => format!("--send-every={}ms", period.as_millis()),
        SendEvery::Auto => "--send-every=auto".to_owned(),
    };
    for (name, send_every) in [("tracker-0", "--send-every=0s"), ("tracker-1", &send_every)] {
        let interval = &settings.interval;
        let arguments =
            ["--host", name, "--interval", interval, send_every, "--collectors-exclude=*"];
        start(name, "resources-tracker", &trackers, &arguments);
    }
    let (hosts, ledger) = (settings.hosts.to_string(), file("ledger"));
    let arguments = [
        &["simulate", "--hosts", &hosts, "--interval", &settings.interval][..],
        &["--ledger", &ledger, &send_every],
        // Large enough that the simulation itself never loses a sample.
        &["--buffer", "10000000", "--drain", "10m"],
    ];
    let mut arguments = arguments.concat();
    let time = settings.episodes.map(|time| format!("{}ms", time.as_millis()));
    let (list, seed) = (file(EPISODES), settings.seed.to_string());
    if let Some(time) = &time {
        arguments.extend(["--episodes", time, "--episode-list", &list, "--seed", &seed]);
        // A host's buffered measures must be sent before its outage begins.
        arguments.extend(["--replay-rate", "1000"]);
    }
    start("simulate", "resources", &trackers, &arguments);
    programs
}

fn observer(dir: &Path, url: &str, hook_url: &str) -> Program {
    let [rules, state] = ["rules.toml", "alerts.sqlite"].map(|name| path_in(dir, name));
    std::fs::write(&rules, alerts::rules(hook_url)).expect("a file");
    let arguments = ["--rules", &rules, "--state", &state, "--broker-url", url];
    Program::start(dir, "observer", "resources-observer", &arguments)
}

fn path_in(dir: &Path, name: &str) -> String {
    dir.join(name).to_str().expect("a path of this test").to_owned()
}
