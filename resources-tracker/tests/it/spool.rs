//! Tests that spooled samples survive the tracker process that took them.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead as _, BufReader};
use std::num::NonZeroU16;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use resources_core::bus::{Message, Source, Subscription};
use resources_core::test_support::{
    Mode, Proxy, eventually, in_time, open_bus, shared_broker, unique_exchange,
};
use resources_model::contract::{HostName, Measure, Topic, TraceParent};
use tempfile::TempDir;

use crate::over_the_bus::samples_of;
use crate::program::{kill, tracker};

const PREFETCH: NonZeroU16 = NonZeroU16::new(64).unwrap();

/// A running tracker with a spool.
struct Tracker(Child);

impl Tracker {
    fn start(url: &str, exchange: &str, dir: &Path, replay_rate: u32) -> Self {
        let line = format!(
            "--host me --interval 100ms --replay-rate {replay_rate} --broker-url {url} \
             --exchange {exchange}"
        );
        let mut command = tracker(&line);
        command.arg("--spool-dir").arg(dir).stderr(Stdio::null());
        Self(command.spawn().unwrap())
    }

    /// Starts a tracker whose files cannot grow beyond `blocks` of 512 bytes. Also returns its log
    /// lines.
    fn start_on_a_full_disk(
        url: &str,
        exchange: &str,
        dir: &Path,
        blocks: u32,
    ) -> (Self, mpsc::Receiver<String>) {
        let line = format!(
            "--host me --interval 100ms --replay-rate 1000 --broker-url {url} --exchange {exchange}"
        );
        let mut tracker = tracker(&line);
        tracker.arg("--spool-dir").arg(dir);
        // A write beyond the limit fails, as on a full disk.
        let script = "trap '' XFSZ; ulimit -f \"$0\"; exec \"$@\"";
        let mut command = Command::new("/bin/sh");
        command.args(["-c", script, &blocks.to_string()]);
        command.arg(tracker.get_program()).args(tracker.get_args()).env_clear();
        let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
        let log = BufReader::new(child.stderr.take().unwrap());
        let (sender, lines) = mpsc::channel();
        std::thread::spawn(move || log.lines().try_for_each(|line| sender.send(line.unwrap())));
        (Self(child), lines)
    }

    /// Kills the tracker as `kill -9` does.
    fn kill_at_once(mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }

    fn stop(mut self) {
        kill(self.0.id());
        assert!(self.0.wait().unwrap().success());
    }
}

impl Drop for Tracker {
    /// Ends the tracker even if the test fails.
    fn drop(&mut self) {
        self.0.kill().ok();
        self.0.wait().ok();
    }
}

/// How many samples are in `dir`. A running tracker may delete a segment after it was listed.
fn on_disk(dir: &Path) -> usize {
    let paths = std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    paths
        .filter(|path| path.extension().is_some_and(|extension| extension == "segment"))
        .map(|path| match std::fs::read(path) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => 0,
            bytes => resources_tracker::fuzz::spool_segment(&bytes.unwrap()),
        })
        .sum()
}

/// The samples that were received from one run of the tracker.
#[derive(Default)]
struct Run {
    sequences: BTreeSet<u64>,
    newest_ms: u64,
}

impl Run {
    /// Whether no sample is missing from the first to the last one received.
    fn is_contiguous(&self) -> bool {
        self.sequences.last().is_some_and(|last| self.sequences.len() as u64 == last + 1)
    }
}

/// Receives measures until the marker from the host `end` arrives.
async fn receive_all(measures: &mut Subscription, runs: &mut BTreeMap<Box<str>, Run>) {
    while receive(measures, runs).await {}
}

/// Receives one measure. Returns `false` if it is the marker from the host `end`.
async fn receive(measures: &mut Subscription, runs: &mut BTreeMap<Box<str>, Run>) -> bool {
    let delivery = in_time("a measure arrives", measures.next()).await.unwrap();
    measures.acknowledge_through(delivery.receipt).await;
    for measure in samples_of(&delivery) {
        assert_eq!(measure.dropped, None, "no sample was dropped");
        let Some(run) = measure.run else { return false };
        let run = runs.entry(run).or_default();
        run.sequences.insert(measure.sequence.unwrap());
        run.newest_ms = run.newest_ms.max(measure.timestamp_ms);
    }
    true
}

/// The marker that is published after all other measures.
fn end() -> Message {
    let measure = Measure::new(HostName::new("end").unwrap(), 1, 1.0);
    let topic = Topic::new("end.measure").unwrap();
    Message::json(topic, &measure, 1, TraceParent::begin()).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn every_sample_of_trackers_killed_during_an_outage_arrives_after_it() {
    let proxy = Proxy::of_shared_broker().await;
    let (url, exchange) = (proxy.url(""), unique_exchange());
    let dir = TempDir::new().unwrap();
    let reader = open_bus(shared_broker(), &exchange);
    let mut measures = reader.subscribe(Source::Measures, PREFETCH);
    assert!(in_time("the queue is there", measures.ready()).await);
    proxy.set(Mode::Cut);

    let mut stored = 0;
    for samples in [20, 40] {
        let tracker = Tracker::start(&url, &exchange, dir.path(), 10);
        eventually("samples are on disk", || async { on_disk(dir.path()) >= samples }).await;
        tracker.kill_at_once();
        let now = on_disk(dir.path());
        assert!(now > stored, "the samples of the run before are still there");
        stored = now;
    }

    proxy.set(Mode::Pass);
    let mut runs = BTreeMap::new();
    // This tracker is killed during the replay.
    let tracker = Tracker::start(&url, &exchange, dir.path(), 10);
    while runs.len() < 3 || runs.values().map(|run: &Run| run.sequences.len()).sum::<usize>() < 20 {
        receive(&mut measures, &mut runs).await;
    }
    tracker.kill_at_once();

    let tracker = Tracker::start(&url, &exchange, dir.path(), 1000);
    while runs.len() < 4 {
        receive(&mut measures, &mut runs).await;
    }
    eventually("confirmed samples are deleted from the disk", || async {
        on_disk(dir.path()) == 0
    })
    .await;
    tracker.stop();
    reader.publisher().publish_until_confirmed(&end()).await.unwrap();
    receive_all(&mut measures, &mut runs).await;
    reader.close().await;

    assert_eq!(runs.len(), 4, "samples keep the number of their run");
    assert!(runs.values().all(Run::is_contiguous));
    let mut by_age: Vec<&Run> = runs.values().collect();
    by_age.sort_by_key(|run| run.newest_ms);
    let of_the_outage: usize = by_age.iter().take(2).map(|run| run.sequences.len()).sum();
    assert_eq!(of_the_outage, stored, "every stored sample arrived once");
}

#[tokio::test(flavor = "multi_thread")]
async fn with_a_full_disk_samples_stay_in_memory_and_one_line_is_logged() {
    const WARNING: &str = "cannot write samples to";
    let proxy = Proxy::of_shared_broker().await;
    let (url, exchange) = (proxy.url(""), unique_exchange());
    let reader = open_bus(shared_broker(), &exchange);
    let mut measures = reader.subscribe(Source::Measures, PREFETCH);
    assert!(in_time("the queue is there", measures.ready()).await);
    proxy.set(Mode::Cut);

    // One disk has no space at all. The other has space for a few samples and part of the next.
    let dirs = [TempDir::new().unwrap(), TempDir::new().unwrap()];
    let trackers = [(1, &dirs[0]), (20, &dirs[1])]
        .map(|(blocks, dir)| Tracker::start_on_a_full_disk(&url, &exchange, dir.path(), blocks));
    let mut logs = Vec::new();
    for (_, lines) in &trackers {
        let limit = Duration::from_secs(60);
        let mut log = vec![lines.recv_timeout(limit).unwrap()];
        while !log.last().is_some_and(|line| line.contains(WARNING)) {
            log.push(lines.recv_timeout(limit).unwrap());
        }
        logs.push(log);
    }
    assert_eq!(on_disk(dirs[0].path()), 0);
    assert!(on_disk(dirs[1].path()) > 0, "samples written before it was full are intact");

    proxy.set(Mode::Pass);
    let mut runs = BTreeMap::new();
    // A tracker that stops has only a few seconds for its backlog.
    let is_whole = |run: &Run| run.is_contiguous() && run.sequences.len() > 20;
    let begun = Instant::now();
    while runs.len() < 2 || !runs.values().all(is_whole) {
        assert!(begun.elapsed() < Duration::from_secs(120), "samples are missing");
        receive(&mut measures, &mut runs).await;
    }
    for ((tracker, lines), log) in trackers.into_iter().zip(&mut logs) {
        tracker.stop();
        log.extend(lines);
    }
    reader.publisher().publish_until_confirmed(&end()).await.unwrap();
    receive_all(&mut measures, &mut runs).await;
    reader.close().await;

    assert_eq!(runs.len(), 2);
    assert!(runs.values().all(is_whole));
    let warnings = logs[0].iter().filter(|line| line.contains(WARNING)).count();
    assert_eq!(warnings, 1, "{:#?}", logs[0]);
}

#[test]
fn a_directory_in_use_is_refused_in_one_line() {
    let dir = TempDir::new().unwrap();
    let lock = std::fs::File::create(dir.path().join("lock")).unwrap();
    lock.lock().unwrap();
    let run = |line: &str| tracker(line).arg("--spool-dir").arg(dir.path()).output().unwrap();
    let refused = run("--host me --broker-url memory:");
    let error = String::from_utf8(refused.stderr).unwrap();
    assert_eq!(refused.status.code(), Some(1), "the other one may end: {error}");
    assert_eq!(error.lines().count(), 1, "{error}");
    assert!(error.contains("--spool-dir") && error.contains("another tracker uses it"), "{error}");
    assert!(run("--host me --once").status.success(), "--once does not lock the folder");
}

/// The disk is a tmpfs without a free inode, in a namespace of its own.
#[cfg(target_os = "linux")]
#[test]
fn a_tracker_starts_on_a_full_disk_and_spools_when_there_is_space() {
    let dir = TempDir::new().unwrap();
    let script = r#"
        mount -t tmpfs -o nr_inodes=4 none "$1/disk" || exit 0
        echo mounted
        touch "$1/disk/a" "$1/disk/b" "$1/disk/c"
        "$0" --host me --interval 100ms --broker-url amqp://127.0.0.1:1 \
            --spool-dir "$1/disk" 2>"$1/log" &
        trap 'kill -9 $!' EXIT
        until grep -qs 'stay in memory' "$1/log"; do kill -0 $! || exit 1; sleep 0.1; done
        rm "$1/disk/"[abc]
        until ls "$1/disk/"*.segment; do kill -0 $! || exit 1; sleep 0.1; done
        ls "$1/disk/lock"
    "#;
    std::fs::create_dir(dir.path().join("disk")).unwrap();
    let output = Command::new("timeout")
        .args(["120", "unshare", "--mount", "sh", "-c", script])
        .arg(env!("CARGO_BIN_EXE_resources-tracker"))
        .arg(dir.path())
        .env_clear()
        .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
        .output()
        .unwrap();
    if !output.stdout.starts_with(b"mounted") {
        resources_core::test_support::skip("only root can mount a full disk");
        return;
    }
    assert!(output.status.success(), "{:?}", std::fs::read_to_string(dir.path().join("log")));
}
