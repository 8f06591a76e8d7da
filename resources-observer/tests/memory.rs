//! Measures the resident memory that a very large fleet needs. This test has a process of its own,
//! so that no other test adds to it.

use resources_core::contract::{Alert, AlertKind, AlertState, Analysis};
use resources_observer::alerts::{Engine, Rules};

const HOSTS: usize = 40_000;
const SECOND_MS: u64 = 1_000;
const START_MS: u64 = 1_800_000_000_000;

/// The most bytes for one host, including its share of the tables and of the allocator's overhead.
/// The second term is for its awaited event, which has space for a schedule, and the third for the
/// second timescale of `unusual`.
const HOST_BYTES: usize = 1_536 + 32 + 112;

const FULL: &[u8] = include_bytes!("../../resources-core/tests/golden/analysis_full.json");
const ALL_RULES: &str = include_str!("all-rules.toml");
const KEY: &str = "web-1.eu.example.com.analysis";

/// Resident memory of this process, in bytes.
fn resident() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").expect("Linux");
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).expect("a line of it");
    line.split_whitespace().next().and_then(|word| word.parse::<usize>().ok()).expect("a number")
        << 10
}

/// Gives the engine one sample from each of these hosts.
fn sample(engine: &mut Engine, sample: &mut Analysis, hosts: std::ops::Range<usize>, at_s: u64) {
    let mut alerts = Vec::new();
    for host in hosts {
        sample.host = format!("host-{host:05}.eu.example.com").parse().expect("a host name");
        sample.sequence = Some(at_s);
        sample.timestamp_ms = START_MS + at_s * SECOND_MS;
        engine.observe(sample, sample.timestamp_ms, &mut alerts);
        assert!(alerts.iter().all(|alert| alert.state == AlertState::Cleared));
        alerts.clear();
    }
}

/// Lets all hosts but the last be offline for a minute. Returns how many alerts that raises.
fn silence(engine: &mut Engine, analysis: &mut Analysis, from_s: u64) -> usize {
    let mut alerts: Vec<Alert> = Vec::new();
    for second in from_s + 1..from_s + 60 {
        sample(engine, analysis, HOSTS..HOSTS + 1, second);
        engine.tick(START_MS + second * SECOND_MS, &mut alerts);
    }
    let raised =
        |alert: &&Alert| (alert.kind, alert.state) == (AlertKind::Silent, AlertState::Raised);
    alerts.iter().filter(raised).count()
}

#[test]
fn a_host_needs_about_one_and_a_half_kibibytes_also_after_many_silences() {
    let mut analysis = Analysis::decode(KEY, FULL).expect("the golden file");
    let before = resident();
    let mut engine = Engine::new(Rules::parse("all", ALL_RULES).expect("rules"));
    engine.tick(START_MS, &mut Vec::new());
    let mut taken = Vec::new();
    for round in 0..6 {
        let from_s = 1 + round * 100;
        sample(&mut engine, &mut analysis, 0..HOSTS + 1, from_s);
        taken.push(resident() - before);
        // From the fourth round on the hosts are flapping, and raise no alert for each outage.
        let raised = if round < 3 { HOSTS } else { 0 };
        assert_eq!(silence(&mut engine, &mut analysis, from_s), raised);
    }
    println!("{taken:?} bytes for {HOSTS} hosts: {} a host", taken[0] / HOSTS);
    assert!(taken[0] <= HOSTS * HOST_BYTES, "{taken:?}");
    // All alerts of a round are in memory at once here. Each host keeps six changes, which are
    // those of three outages.
    let (fourth, last) = (taken[3], taken[5]);
    assert!(last <= fourth + fourth / 20, "{taken:?}");
}
